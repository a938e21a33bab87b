import { expect } from "vitest";
import { namedSeeds } from "../../support/differential-seeds.ts";
import { Random } from "../../support/random.ts";
import { restoreAndCompare } from "./checks.ts";
import { ModelCluster } from "./model-cluster.ts";
import { VirtualTime } from "../../support/virtual-time.ts";
import { sized } from "../../support/test-size.ts";
import type { World, Writer, WriterSettings } from "./writer.ts";

const RUNS = Number(process.env["ARCHIVE_RUNS"] ?? sized({ short: 1, full: 6 }));
/** `ARCHIVE_SEEDS=7,8` repeats these; `ARCHIVE_RUNS=1000` plays more. */
export const SEEDS: readonly number[] =
  namedSeeds(process.env["ARCHIVE_SEEDS"]) ?? Array.from({ length: RUNS }, (_, at) => at + 1);
export const ROOMY: WriterSettings = {
  bufferBytes: 1e9,
  keepMs: Infinity,
  snapshotAgeMaxMs: Infinity,
};

export function createWorld(seed: number): World {
  const time = new VirtualTime();
  const cluster = new ModelCluster(time);
  const random = new Random(seed);
  const clocks = { memberAheadMs: 0, storageAheadMs: 0 };
  return { time, cluster, abandoned: [], random, bucket: new Map(), lostPercent: 0, ...clocks };
}

/** Creates the world of a randomized test. With two of three seeds, its revision often jumps. */
export function createRandomWorld(seed: number): World {
  const world = createWorld(seed);
  world.cluster.jumpPercent = 10 * (seed % 3);
  return world;
}

export async function write({ time, random, cluster }: World, seconds: number): Promise<void> {
  for (const endMs = time.now() + seconds * 1000; time.now() < endMs;) {
    await cluster.change(random);
    await time.advance(random.below(500));
  }
}

/** The newest state in the folder must be the cluster's present one, with all its leases. */
export async function expectNewest(world: World): Promise<void> {
  const { revision, userSets, leases } = world.cluster;
  expect(await restoreAndCompare({ ...world, abandoned: [] }, { kind: "newest" })).toEqual({
    kind: "restored",
    revision,
    users: userSets.at(-1)!.names,
    leases,
  });
}

/** Stops the members, and starts them again with an earlier state of one of the histories. */
export async function goBack(
  world: World,
  to: { readonly stepCount: number; readonly of?: ModelCluster; readonly clusterId?: string },
): Promise<void> {
  const { cluster, time } = world;
  const { stepCount, of = cluster, clusterId = cluster.clusterId } = to;
  await time.advance(2000);
  cluster.endedMs = time.now();
  world.abandoned.push(cluster);
  world.cluster = await of.copyAt(stepCount, clusterId);
}

export async function stop(world: World, writer: Writer): Promise<void> {
  writer.stop();
  await world.time.advance(21_000);
}
