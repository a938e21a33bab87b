import { put, remove } from "../../../support/kv-driver.ts";
import { Move } from "./move.ts";
import { CLIENT_PREFIX, SimKeyspace, SOURCE_KINDS, TARGET_KINDS } from "./keyspace.ts";
import { Workload } from "./workload.ts";
import { World } from "./world.ts";

/** This many consecutive seeds cover each pair of a kind of source and a kind of target. */
export const PAIRS: number = SOURCE_KINDS.length * TARGET_KINDS.length;

/**
 * Moves the clients of a source to a target, and between RaftClusters also back and forth. The same
 * seed always gives the same run.
 */
export async function simulateMirrors(options: {
  readonly seed: number;
  readonly hasFaults: boolean;
}): Promise<Pick<World, "violation" | "trace">> {
  const { seed, hasFaults } = options;
  const world = new World(seed);
  const { random } = world;
  const faultRate = hasFaults ? random.pick([0.5, 1, 2]) : 0;
  world.clockErrorMs = seed % 3 === 0 ? random.pick([5000, 86_400_000]) : 0;
  const kinds = SOURCE_KINDS.length;
  let source = await SimKeyspace.create(world, SOURCE_KINDS[seed % kinds]!, 1);
  let target = await SimKeyspace.create(
    world,
    TARGET_KINDS[Math.floor((seed % PAIRS) / kinds)]!,
    2,
  );
  let [oldClients, newClients] = [new Workload(world, source), new Workload(world, target)];
  oldClients.isWriting = true;
  oldClients.declaresTenants = target.kind === "cluster";
  newClients.declaresTenants = source.kind !== "tenant";
  await source.cluster.write(put(`${source.name}${CLIENT_PREFIX}first`));
  for (let writes = random.below(60); writes > 0; writes -= 1) {
    await oldClients.write();
  }
  // A target that was used before cannot give its copies their original revisions.
  for (let uses = random.pick([0, 0, 1, 20]); uses > 0; uses -= 1) {
    await target.cluster.write(put("used"));
    await target.cluster.write(remove("used"));
  }
  oldClients.start();
  newClients.start();
  await world.play(async () => {
    const moves: Move[] = [];
    const count = source.cluster.isEtcd ? 1 : random.between(2, 3);
    while (moves.length < count) {
      // The last mirror still guards its fence while the reverse mirror works.
      moves.at(-2)?.pods.delete();
      if (moves.at(-1)?.checks.mustStayFenced === false) {
        await target.discard();
      }
      const name = `mirror${moves.length + 1}`;
      world.note(`${name} leads from the ${source.kind} to the ${target.kind}`);
      const move = new Move(world, { name, source, target, faultRate, oldClients, newClients });
      moves.push(move);
      await move.play();
      [source, target, oldClients, newClients] = [target, source, newClients, oldClients];
    }
  });
  return { violation: world.violation, trace: world.trace };
}
