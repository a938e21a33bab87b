import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import type { Random } from "../../support/random.ts";
import { useCheckpoints } from "./long-lease.ts";
import { sendNewerRequests } from "./newer-requests.ts";
import type { RollingCluster, Version } from "./rolling-cluster.ts";
import type { Writers } from "./writers.ts";

export interface RollParts {
  readonly cluster: RollingCluster;
  readonly writers: Writers;
  readonly random: Random;
  readonly report: (line: string) => void;
  readonly isShort: boolean;
}

/**
 * Upgrades three members of the supported release one at a time under writes, and takes members
 * back after the cluster has used all its formats. Leaders move meanwhile, each version sends the
 * other a snapshot, and the mixed cluster applies every kind of request.
 *
 * Without `isShort`, the cluster is also rolled back and forth, and members come and go.
 *
 * @throws Error with what was lost or differs.
 */
export async function rollUnderWrites(parts: RollParts): Promise<void> {
  const { cluster, writers, random, report, isShort } = parts;
  if (!isShort) {
    await roll(parts, "present");
    await roll(parts, "released");
  }
  await cluster.restartBySnapshot(random.pick(cluster.members), "present");
  if (!isShort) {
    await changeMembers(parts);
  }
  const checkStored = await sendNewerRequests(cluster, {
    formatMax: FORMAT_VERSION_CHECKPOINTS,
    round: 1,
  });
  report("the mixed cluster has applied every kind of request");
  for (const nodeId of shuffled(cluster.membersOf("released"), random)) {
    await cluster.untilWritten(writers);
    await cluster.restart(nodeId, "present");
  }
  await useCheckpoints(cluster, report);
  if (!isShort) {
    await goBackAtLast(parts);
  }
  const last = random.pick(isShort ? cluster.members : cluster.membersOf("released"));
  await cluster.restartBySnapshot(last, "released");
  await cluster.lead(last);
  await cluster.untilWritten(writers);
  await writers.stop();
  await checkStored();
  await writers.check(cluster);
  const { index, hash } = await cluster.equalHash();
  report(`all members hold every write, and the same at index ${index}: ${hash.slice(0, 16)}`);
  report(writers.summary);
}

/**
 * One member after the other, in a random order; one of them by a snapshot of the other version.
 */
async function roll(parts: RollParts, version: Version): Promise<void> {
  const { cluster, random } = parts;
  const order = shuffled(cluster.members, random);
  // Not the last one: nobody of the other version would be left to send it.
  const bySnapshot = order[random.below(order.length - 1)];
  for (const nodeId of order) {
    await cluster.lead(random.pick(cluster.members));
    await cluster.untilWritten(parts.writers);
    if (nodeId === bySnapshot) {
      await cluster.restartBySnapshot(nodeId, version);
    } else {
      await cluster.restart(nodeId, version);
    }
    await cluster.untilWritten(parts.writers);
  }
}

/** While mixed: one member of each version joins, under leaders of both, and two others leave. */
async function changeMembers(parts: RollParts): Promise<void> {
  const { cluster, random } = parts;
  const leaving = shuffled(cluster.members, random).slice(0, 2);
  const highest = Math.max(...cluster.members);
  await cluster.lead(random.pick(cluster.membersOf("released")));
  await cluster.add(highest + 1, "present");
  await cluster.lead(random.pick(cluster.membersOf("present")));
  await cluster.add(highest + 2, "released");
  for (const nodeId of leaving) {
    await cluster.untilWritten(parts.writers);
    await cluster.remove(nodeId);
  }
}

/**
 * Puts the release back on volumes that only this version has written. A new member receives large
 * values in a snapshot, and is killed as soon as it has joined. Then the other members go back, and
 * a compaction makes the release collect the value files of this version.
 */
async function goBackAtLast(parts: RollParts): Promise<void> {
  const { cluster, random, report } = parts;
  const others = shuffled(cluster.members, random);
  const nodeId = Math.max(...others) + 1;
  const cold = await cluster.putLargeValues("cold/");
  await cluster.addBySnapshot(nodeId, "present");
  await cluster.restart(nodeId, "released", "SIGKILL");
  await expectRows(parts, { nodeId, cold });
  for (const other of others) {
    await cluster.restart(other, "released");
  }
  await cluster.lead(nodeId);
  await cluster.untilWritten(parts.writers);
  await cluster.until("the history is compacted", async () => {
    return (await cluster.compact(nodeId)).kind === "answered";
  });
  await cluster.remove(random.pick(others));
  await cluster.restart(nodeId, "released");
  await expectRows(parts, { nodeId, cold });
  await cluster.restart(nodeId, "present");
  await expectRows(parts, { nodeId, cold });
  report("the released version runs on all volumes, also on one that a snapshot has filled");
}

async function expectRows(
  { cluster }: RollParts,
  { nodeId, cold }: { readonly nodeId: number; readonly cold: ReadonlyMap<string, Buffer> },
): Promise<void> {
  const rows = await cluster.read(nodeId, "cold/");
  const intact = rows.filter(({ key, value }) =>
    cold.get(Buffer.from(key ?? []).toString())?.equals(value ?? Buffer.alloc(0)),
  );
  if (intact.length !== cold.size) {
    throw new Error(`node ${nodeId} has ${intact.length} of ${cold.size} large values`);
  }
}

function shuffled(members: readonly number[], random: Random): readonly number[] {
  return random.take(members, members.length);
}
