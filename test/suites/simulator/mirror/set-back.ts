import { copiedRevision } from "../../../../src/mirror/forks.ts";
import { noteOf } from "../../../../src/mirror/plans.ts";
import type { CopiedChange } from "../../../../src/model/keyspaces.ts";
import { LOST_REVISIONS } from "../../../../src/model/raised-revision.ts";
import { Administrator } from "./administrator.ts";
import { recordText } from "./checks.ts";
import { SimKeyspace, SOURCE_KINDS, TARGET_KINDS } from "./keyspace.ts";
import { Pods } from "./pods.ts";
import { DELAY_MAX_MS } from "./process.ts";
import { Workload } from "./workload.ts";
import { World } from "./world.ts";
import { put } from "../../../support/kv-driver.ts";

interface Restored {
  readonly source: SimKeyspace;
  /** The last revision that the old and the new history have in common. */
  readonly common: number;
  readonly isRaised: boolean;
}

/**
 * Replaces a mirror's source by an older state with the same cluster id, which is then written,
 * compacted or given a raised revision. The same seed always gives the same run.
 */
export async function simulateSetBack(seed: number): Promise<Pick<World, "violation" | "trace">> {
  const world = new World(seed);
  const { random, time } = world;
  const old = await SimKeyspace.create(world, SOURCE_KINDS[seed % SOURCE_KINDS.length]!, 1);
  const target = await SimKeyspace.create(world, random.pick(TARGET_KINDS), 2);
  const route = { name: "mirror", source: old, target };
  await old.cluster.write(put(`${old.name}app/first`));
  const clients = new Workload(world, old);
  clients.isWriting = true;
  clients.start();
  await world.play(async () => {
    const pods = new Pods(world, route, 1);
    const administrator = new Administrator(world, route);
    const startMs = time.now();
    await world.eventually("the mirror caught up", () => administrator.hasCaughtUp(startMs));
    world.faultRate = random.pick([0, 2]);
    await time.sleep(random.between(1000, 12_000));
    world.faultRate = 0;
    clients.isWriting = false;
    old.cluster.downUntilMs = Number.POSITIVE_INFINITY;
    await time.sleep(2 * DELAY_MAX_MS);

    const copied = copiedRevision(noteOf(target.facts())!);
    const before = target.records().map(recordText);
    const { source, common, isRaised } = await restore(world, old);
    const isStale = (record: CopiedChange): boolean =>
      record.revision <= copied && !before.includes(recordText(record));
    const hasStaleRecord = source.records().some(isStale);
    const isCompacted = source.cluster.kv.machine.compaction().revision > copied;
    const isPlain = source.cluster.revision < copied || isRaised || (hasStaleRecord && isCompacted);
    world.note(`revision ${copied} is copied, and the source went back to ${common}`);
    route.source = source;

    const sinceMs = time.now();
    const isStopped = (): boolean => pods.statuses()[0]?.reason === "SourceChanged";
    await world.eventually("it decided", () => isStopped() || administrator.hasCaughtUp(sinceMs));
    const isKept = isStopped() && target.records().map(recordText).join() === before.join();
    world.expect(isKept || !isPlain, "newer-copy-kept", "the copy was changed after a plain fork");
    await administrator.request("clientsStopped", true);
    await world.eventually("the dry run ended", () => !administrator.hasOpenRequest);
    await time.sleep(3000);
    world.expect(isStopped() || !hasStaleRecord, "newer-copy-kept", "the dry run missed a fork");
    const isSameHistory =
      !isRaised && common >= target.cluster.revision && target.kind === "cluster";
    world.expect(!isSameHistory || !isStopped(), "mirror-progress", "it stopped without a fork");
  });
  return { violation: world.violation, trace: world.trace };
}

async function restore(world: World, old: SimKeyspace): Promise<Restored> {
  const { random } = world;
  const source = await SimKeyspace.create(world, old.kind, old.cluster.id);
  const { cluster } = source;
  const { commands } = old.cluster;
  // The first client's write is kept, because a mirror refuses a prefix without keys.
  const lost = Math.min(random.pick([0, 2, 8, 30]), commands.length - cluster.commands.length - 1);
  for (const command of commands.slice(cluster.commands.length, commands.length - lost)) {
    await cluster.write(command);
  }
  const common = cluster.revision;
  const isRaised = random.chance(25);
  if (isRaised) {
    await cluster.write(
      source.next.open({ revision: common + LOST_REVISIONS, hidesHistory: true }),
    );
  }
  const clients = new Workload(world, source);
  clients.isWriting = true;
  for (let writes = random.pick([0, 5, 20, 60]); writes > 0; writes -= 1) {
    await clients.write();
  }
  if (random.chance(60)) {
    await cluster.write({ type: "compact", revision: cluster.revision - random.pick([0, 0, 3]) });
  }
  while (!cluster.kv.machine.compaction().isSwept) {
    await cluster.write({ type: "sweep" });
  }
  return { source, common, isRaised };
}
