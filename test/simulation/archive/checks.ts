import { expect } from "vitest";
import { type ArchiveIndex, fileId } from "../../../src/backup/archive/archive-index.ts";
import { listTimedArchive } from "../../../src/backup/archive/list-archive.ts";
import { lostFiles } from "../../../src/backup/archive/lost-files.ts";
import { historiesOf } from "../../../src/backup/archive/histories.ts";
import type { RestoreTarget } from "../../../src/backup/archive/restore-plan.ts";
import { type Timeline, timelineOf } from "../../../src/backup/archive/timeline.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import {
  type ArchivedState,
  openArchivedState,
} from "../../../src/cli/raftctl/snapshot/archived-state.ts";
import { ConfigurationError } from "../../../src/process/process-outcome.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import type { Int64 } from "../../../src/utils/bytes.ts";
import { stagedDriver } from "../../support/staged-driver.ts";
import { ALL, type KvDriver, show } from "../../support/kv-driver.ts";
import type { ModelCluster } from "./model-cluster.ts";
import { MapDestination } from "./world.ts";
import { FOLDER, LATENCY_MAX_MS, LONG_FOLDER, type World } from "./writer.ts";

/** What a restore to a time may lack, unless it says so. */
const EARLY_MAX_MS = 3000;
/** Between the state of a snapshot or a mark, and the time that it gets. */
const NAMED_LATER_MAX_MS = 1000 + LATENCY_MAX_MS;

/** Returns the index with single files, and checks that an index with spans says the same. */
export async function indexIn(bucket: Map<string, Buffer>): Promise<ArchiveIndex> {
  const destination = new MapDestination(new Map(bucket));
  const index = await listTimedArchive({ destination, key: FOLDER, shortFilesMax: Infinity });
  const folded = await listTimedArchive({ destination, ...LONG_FOLDER });
  expect(timelineOf(historiesOf(folded))).toEqual(timelineOf(historiesOf(index)));
  expect(lostFiles(folded)).toEqual(lostFiles(index));
  return index;
}

export async function timelineIn(bucket: Map<string, Buffer>): Promise<Timeline> {
  return timelineOf(historiesOf(await indexIn(bucket)));
}

export type Outcome =
  | {
      readonly kind: "restored";
      readonly revision: number;
      readonly users: readonly string[];
      /** The time to live of each lease. */
      readonly leases: ReadonlyMap<Int64, number>;
    }
  | { readonly kind: "refused"; readonly message: string };

/** A restore may be refused. Otherwise it must give exactly the model's state for the target. */
export async function restoreAndCompare(
  { cluster: present, abandoned, bucket }: Pick<World, "cluster" | "abandoned" | "bucket">,
  target: RestoreTarget,
  timeline?: string,
): Promise<Outcome> {
  const notes: string[] = [];
  const { signal } = new AbortController();
  const request = { target, timeline, signal, note: notes.push.bind(notes) };
  const folder = { destination: new MapDestination(bucket), ...LONG_FOLDER };
  const state = await openArchivedState(folder, request).catch((error: unknown) => {
    if (error instanceof BackupError || error instanceof ConfigurationError) {
      return error;
    }
    throw error;
  });
  if (state instanceof Error) {
    return { kind: "refused", message: state.message };
  }
  const restored = { target, notes, snapshot: state.snapshot, timeMs: state.timeMs };
  // A restored time, or the time that is reported, says which history the cluster had then.
  const atMs = target.kind === "time" ? target.timeMs : state.timeMs;
  const failures: unknown[] = [];
  for (const cluster of [...abandoned, present]) {
    const isIdle = notes.some((note) => note.startsWith("nothing was recorded"));
    const endedMs = cluster.endedMs + EARLY_MAX_MS + NAMED_LATER_MAX_MS;
    if (cluster.startedMs <= atMs && (isIdle ? state.timeMs : atMs) <= endedMs) {
      try {
        return await compare(cluster, restored);
      } catch (error) {
        failures.push(error);
      }
    }
  }
  throw failures.at(-1);
}

/** @throws unless the state is that of this history. */
async function compare(
  cluster: ModelCluster,
  state: Pick<ArchivedState, "snapshot" | "timeMs"> & {
    readonly target: RestoreTarget;
    readonly notes: readonly string[];
  },
): Promise<Outcome> {
  const { target, notes } = state;
  const what = JSON.stringify(target);
  const { revision } = state.snapshot;
  const driver = await stagedDriver(state.snapshot);
  const { records, timeMs, leases } = cluster.at(revision)!;
  expect(driver.machine.revision(), what).toBe(revision);
  const expected = [...records].sort(([left], [right]) => (left < right ? -1 : 1));
  const lines = (isLeft: (lease: Int64) => boolean): readonly string[] =>
    expected
      .filter(([, { lease }]) => isLeft(lease))
      .map(([key, record]) => show({ ...record, key: Buffer.from(key), lease: 0 }));
  expect(shown(driver), what).toEqual(lines(() => true));
  const ttls = new Map([...driver.machine.leases().entries()].map(([id, { ttl }]) => [id, ttl]));
  // Each key belongs to its lease again.
  const ended = new Set<Int64>();
  for (const id of new Set(expected.map(([, { lease }]) => lease).filter((lease) => lease !== 0))) {
    // It has its granted time, unless the restore has said that it does not know it.
    const digits = id.toString(16).replace("-", "");
    const idText = id < 0 ? `-${digits.padStart(15, "0")}` : digits.padStart(16, "0");
    if (!notes.some((note) => note.includes(idText))) {
      expect(driver.machine.leases().get(id)?.ttl, `${what}, lease ${id}`).toBe(leases.get(id));
    }
    await driver.done({ type: "leaseRevoke", id });
    ended.add(id);
    expect(shown(driver), what).toEqual(lines((lease) => !ended.has(lease)));
  }

  const users = [...driver.machine.auth.state.users.keys()].sort();
  const sinceMs = Math.max(timeMs, state.timeMs - NAMED_LATER_MAX_MS);
  const untilMs = target.kind === "time" ? target.timeMs : state.timeMs;
  const possible = cluster.userSets.filter(
    (set, at) => set.timeMs <= untilMs && (cluster.userSets[at + 1]?.timeMs ?? Infinity) >= sinceMs,
  );
  expect(
    possible.map(({ names }) => names),
    what,
  ).toContainEqual(users);
  if (target.kind === "revision") {
    expect(revision).toBe(target.revision);
  } else if (target.kind === "time") {
    expect(timeMs, what).toBeLessThanOrEqual(target.timeMs);
    const replacedMs = cluster.after(revision)?.timeMs ?? Infinity;
    const isTold = notes.some((note) => note.startsWith("nothing was recorded"));
    const earliestMs = isTold ? state.timeMs : target.timeMs - EARLY_MAX_MS;
    expect(replacedMs, what).toBeGreaterThanOrEqual(earliestMs - NAMED_LATER_MAX_MS);
  }
  return { kind: "restored", revision, users, leases: ttls };
}

function shown({ machine }: KvDriver): readonly string[] {
  const range = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL });
  return range.kind === "rejected" ? [range.message] : range.kvs.map(show);
}

/** What the timeline shows can be restored, and nothing else. No file counts as lost. */
export async function checkTimeline(world: World, samples: number): Promise<void> {
  const { random, cluster } = world;
  const copy = { ...world, bucket: new Map(world.bucket) };
  const { periods, byRevisionOnly } = await timelineIn(copy.bucket);
  expect(lostFiles(await indexIn(copy.bucket))).toEqual([]);
  for (let count = 0; count < samples && periods.length > 0; count += 1) {
    const revision = Math.max(1, random.pick(cluster.revisions).revision - random.below(2));
    const isShown = [...periods, ...byRevisionOnly].some(
      ({ fromRevision, untilRevision }) => fromRevision <= revision && revision <= untilRevision,
    );
    const outcome = await restoreAndCompare(copy, { kind: "revision", revision });
    expect(outcome, outcome.kind === "refused" ? outcome.message : `${revision}`).toMatchObject({
      kind: isShown ? "restored" : "refused",
    });
    const anyMs = random.between(periods[0]!.fromMs, world.time.now());
    await restoreAndCompare(copy, { kind: "time", timeMs: anyMs });
    const { fromMs, untilMs, fromRevision, untilRevision, timeline } = random.pick(periods);
    if (timeline !== null) {
      const named = {
        kind: "revision",
        revision: random.between(fromRevision, untilRevision),
      } as const;
      expect(await restoreAndCompare(copy, named, timeline)).toMatchObject({ kind: "restored" });
    }
    const timeMs = random.pick([
      fromMs,
      untilMs,
      1000 * random.between(fromMs / 1000, untilMs / 1000),
    ]);
    expect(await restoreAndCompare(copy, { kind: "time", timeMs })).toEqual(
      expect.objectContaining({ kind: "restored" }),
    );
  }
}

/** With a file less or a byte changed, a restore is exact, or names a revision that works. */
export async function checkDamage(world: World): Promise<boolean> {
  const { random, cluster } = world;
  const bucket = new Map(world.bucket);
  const key = random.pick([...bucket.keys()].filter((name) => name.endsWith(".changes")));
  const bytes = Buffer.from(bucket.get(key)!);
  const at = random.below(bytes.length);
  bytes[at] = bytes[at]! ^ 1;
  if (random.chance(50)) {
    bucket.set(key, random.chance(50) ? bytes : bytes.subarray(0, at));
  } else {
    bucket.delete(key);
  }
  const last = Number(/-(\d+)-/.exec(key)![1]);
  const revision = Math.min(cluster.revision, last + random.below(3));
  const timeMs = cluster.at(revision)!.timeMs + 1000;
  let isRefused = false;
  for (const target of [
    { kind: "revision", revision },
    { kind: "time", timeMs },
  ] as const) {
    const outcome = await restoreAndCompare({ ...world, bucket }, target);
    const good = outcome.kind === "refused" && /last good revision is (\d+)/.exec(outcome.message);
    if (good) {
      isRefused = true;
      const named = { kind: "revision", revision: Number(good[1]) } as const;
      expect((await restoreAndCompare({ ...world, bucket }, named)).kind).toBe("restored");
    }
  }
  return isRefused;
}

/**
 * Removes some consecutive change files from a copy of the folder. If that makes a revision
 * unrestorable, the loss must be noticed, unless nothing can tell that the last of them existed.
 */
export async function checkLosses({ random, bucket }: World, samples: number): Promise<void> {
  const index = await indexIn(bucket);
  const receipts = new Set(index.receipts.map(fileId));
  const histories = historiesOf(index).filter(({ files }) => files.length > 0);
  const before = timelineOf(historiesOf(index));
  const shows = ({ periods, byRevisionOnly }: Timeline, revision: number): boolean =>
    [...periods, ...byRevisionOnly].some(
      ({ fromRevision, untilRevision }) => fromRevision <= revision && revision <= untilRevision,
    );
  for (let count = 0; count < samples; count += 1) {
    const { files } = random.pick(histories);
    const start = random.pick([0, files.length - 1, random.below(files.length)]);
    const removed = files.slice(start, start + random.pick([1, 2, 10, 1000]));
    const left = new Map(bucket);
    removed.forEach(({ name }) => left.delete(`${FOLDER}${name}`));
    const after = await timelineIn(left);
    const last = removed.at(-1)!;
    const isKnown = last !== files.at(-1) || receipts.has(fileId(last.place));
    if (isKnown && removed.some((file) => shows(before, file.last) && !shows(after, file.last))) {
      expect(lostFiles(await indexIn(left)), `${removed[0]?.name} to ${last.name}`).not.toEqual([]);
    }
  }
}
