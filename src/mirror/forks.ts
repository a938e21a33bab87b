/**
 * A source that is restored from older data reuses its revisions for other writes. Following it
 * would mix two histories, and copying it again would destroy what may be the only newer data. So
 * the mirror stops for good, and its copy can still be promoted.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { type CopiedChange, type CopyContents, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { LOST_REVISIONS } from "../model/raised-revision.ts";
import { toByteString } from "../state-machine/bytes.ts";
import { HistoryLost } from "./change-feed.ts";
import { type Difference, isCopy, keyText } from "./differences.ts";
import type { MirrorNote } from "./plans.ts";
import type { Store } from "./ports.ts";
import { hasReason, MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";
import { tenantGatesIn } from "./tenant-gates.ts";

/** A longer key would make the note of every entry too large. */
const KEY_BYTES_MAX = 300;
/** No etcd or RaftCluster commits 100,000 revisions a second. */
const REVISIONS_PER_MS_MAX = 100;
/** A smaller rise of the revision is never suspicious, even if the mirror's clock was set back. */
const JUMP_MIN = 1_000_000;
/** A larger rise is suspicious after any time. Restores usually add a billion to an older state. */
const JUMP_MAX = LOST_REVISIONS / 2;

/** Returns the part of a note by which the last of these puts can be found at the source again. */
export function landmarkOf({
  changes,
  part,
}: Pick<CopyContents, "changes" | "part">): Pick<MirrorNote, "landmark"> {
  const put = changes.findLast(({ key, record }) => record !== null && key.length <= KEY_BYTES_MAX);
  if (put === undefined || part !== "whole") {
    return {};
  }
  const key = Buffer.from(put.key).toString("base64");
  return { landmark: { key, revision: put.revision, digest: digestOf(put) } };
}

/** Stores that the source has been set back. @throws MirrorProblem */
export async function stopAtFork({ log }: Run, evidence: string): Promise<never> {
  await log.write({}, { fork: evidence });
  throw forked(evidence);
}

export function forked(evidence: string): MirrorProblem {
  return new MirrorProblem(
    "SourceChanged",
    `the source has been set back: ${evidence}. To keep the newer data of the copy, promote it with --source-is-gone`,
  );
}

/** Returns the last revision that the copy has had in full, or 0 during the first copy. */
export function copiedRevision({ position, formerPosition }: MirrorNote): number {
  return position ?? formerPosition ?? 0;
}

/**
 * Checks that the source's history leads through the copy's state, before a run changes anything.
 * The source must have reached the mirror's position.
 *
 * @throws HistoryLost if only a comparison of all keys can tell.
 */
export async function checkHistory(run: Run): Promise<void> {
  const { position, landmark, isComplete } = run.log.note;
  await checkReopened(run);
  const hasLandmark = (await unlessCompacted(checkLandmark(run))) === true;
  if (position === null || (hasLandmark && (landmark?.revision === position || !isComplete))) {
    return;
  }
  if (!isComplete || (await unlessCompacted(checkStateAt(run, position))) === null) {
    throw new HistoryLost(`its history no longer has revision ${position}`);
  }
}

/** A recovery, a failover and the restore of a tenant all hide the history from before them. */
async function checkReopened(run: Run): Promise<void> {
  const copied = copiedRevision(run.log.note);
  const historyFrom = (await run.source.gate())?.historyFrom ?? 0;
  if (copied > 0 && historyFrom > copied + 1) {
    await stopAtFork(run, `it was restored, recovered or emptied after revision ${copied}`);
  }
}

/** Returns true if the source's history has the last copied put, and false if none is known. */
async function checkLandmark(run: Run): Promise<boolean> {
  const { landmark } = run.log.note;
  if (landmark === undefined) {
    return false;
  }
  if (!(await isInHistory(run.source, landmark))) {
    await stopAtFork(run, `its revision ${landmark.revision} is not the one that was copied`);
  }
  return true;
}

/** Returns true if the source has had this put. @throws MirrorProblem if it is compacted. */
export async function isInHistory(
  source: Pick<Store, "record">,
  { key, revision, digest }: NonNullable<MirrorNote["landmark"]>,
): Promise<boolean> {
  const found = await source.record(Buffer.from(key, "base64"), revision);
  return found?.revision === revision && digestOf(found) === digest;
}

/** Compares the number of keys, and the key that was put last. */
async function checkStateAt(run: Run, position: number): Promise<void> {
  const { source, target, log } = run;
  const [wanted, present] = await Promise.all([source.count(position), target.count(0)]);
  if (wanted !== present) {
    await stopAtFork(run, `it has ${wanted} keys at revision ${position}, but had ${present}`);
  }
  if (log.note.landmark === undefined) {
    return;
  }
  const key = Buffer.from(log.note.landmark.key, "base64");
  const [original, copy] = await Promise.all([source.record(key, position), target.record(key, 0)]);
  if (original === null || copy === null ? original !== copy : !isCopy(copy, original, false)) {
    await stopAtFork(run, `its key ${keyText(key)} differs at revision ${position}`);
  }
}

/**
 * Checks a source whose history is lost. A restore raises the revision by more than clients can
 * have written meanwhile. This also finds a restore that has only removed new keys.
 */
export async function checkJump(run: Run, revision: number): Promise<void> {
  const { source, log, clock } = run;
  await checkReopened(run);
  const copied = copiedRevision(log.note);
  const absentMs = clock.now() - (log.note.caughtUpAtMs ?? Number.POSITIVE_INFINITY);
  const writable = absentMs < 0 ? JUMP_MAX : JUMP_MIN + absentMs * REVISIONS_PER_MS_MAX;
  // A restored RaftCluster has a new id, and a tenant that moves in raises its revision as well.
  if (source.etcd !== null && copied > 0 && revision - copied > Math.min(writable, JUMP_MAX)) {
    await stopAtFork(run, `its revision jumped from ${copied} to ${revision}, as in a restore`);
  }
}

/** Checks that later writes to the copied state can explain the differences. */
export async function checkRecords(run: Run, found: readonly Difference[]): Promise<void> {
  const copied = copiedRevision(run.log.note);
  const suspects = found.filter((difference) => contradicts(difference, copied));
  const refilled = suspects.length === 0 ? [] : await refilledTenants(run, copied);
  // The keys of a tenant that has moved in or was restored have the versions of its origin.
  const evidence = suspects.find(
    ({ key }) => !refilled.some((prefix) => toByteString(key).startsWith(prefix)),
  );
  if (evidence !== undefined) {
    await stopAtFork(run, `its key ${keyText(evidence.key)} contradicts what was copied earlier`);
  }
}

function contradicts({ original, copy }: Difference, copied: number): boolean {
  if (original === null || original.record === null || copied === 0) {
    return false;
  }
  const { createRevision, version } = original.record;
  // A key that existed at the copied revision is in the copy, and later puts raised its version.
  return (
    original.revision <= copied ||
    (createRevision <= copied &&
      (copy?.createRevision !== createRevision || version <= copy.version))
  );
}

/** Returns the prefixes of the source's tenants that have received a copy since the revision. */
async function refilledTenants({ source }: Run, revision: number): Promise<readonly string[]> {
  // A mirror of a prefix copies no users, but may read them if it can see the cluster's gate.
  const showsUsers =
    source.hasUsers || (source.id.space === WHOLE_KEYSPACE && (await source.gate()) !== null);
  const gates = tenantGatesIn(showsUsers ? await source.users() : []);
  return [...gates].flatMap(([prefix, { state, historyFrom }]) =>
    state === "target" || historyFrom > revision ? [prefix] : [],
  );
}

/** Returns null if the read has failed because its revision is compacted. */
async function unlessCompacted<Result>(reading: Promise<Result>): Promise<Result | null> {
  try {
    return await reading;
  } catch (error) {
    if (!hasReason(error, "SourceCompacted")) {
      throw error;
    }
    return null;
  }
}

function digestOf({ record }: CopiedChange): string {
  return createHash("sha256")
    .update(record?.value ?? "")
    .digest("base64")
    .slice(0, 16);
}
