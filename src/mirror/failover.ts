/**
 * Opens a mirror's target without its source. No mirror needs to run for that. An incomplete copy
 * first goes back to its last complete state, which is read from the target's own history.
 */
import { Buffer } from "node:buffer";
import { closureOf, storedClosure, withReason } from "../model/closure.ts";
import { type CopiedChange, type KeyspaceFacts, NEVER_CLOSED } from "../model/keyspaces.ts";
import { type LastComplete, lastCompleteOf } from "../model/last-complete-copy.ts";
import { raisedRevision } from "../model/raised-revision.ts";
import { gateKey } from "../state-machine/kv/auth/auth-rows.ts";
import { encodeGate } from "../state-machine/kv/rows/keyspace-rows.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { onAbort } from "../utils/on-abort.ts";
import { differences } from "./differences.ts";
import { entriesOf, groupsOf } from "./entries.ts";
import { copiedRevision } from "./forks.ts";
import type { KeyspaceWriterDependencies } from "./keyspace-writer.ts";
import { highestSeen, type MirrorNote, noteOf, type Promoted, textOf } from "./plans.ts";
import type { MirrorClock, Spool, Target } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";
import type { FoundMirror } from "./requests.ts";
import { storedBytesOf } from "./source-reads.ts";
import { TargetLog } from "./target-log.ts";
import { tenantGatesIn, tenantsCreatedAfter } from "./tenant-gates.ts";

export interface FailoverDependencies extends KeyspaceWriterDependencies {
  readonly port: Target;
  readonly clock: MirrorClock;
  /** Tells the entries of this attempt from those of every other writer. */
  readonly id: string;
  readonly newSpool: () => Spool;
  readonly progress: (detail: string) => void;
}

/** What a failover would do with the target as it was found. */
export interface Failover {
  readonly stage: Promoted;
  readonly note: MirrorNote;
  /** The state to go back to, or null if the copy is complete. */
  readonly back: LastComplete | null;
}

/** Returns null if the target has never had a complete copy. */
export function failoverOf({ facts, plan }: FoundMirror): Failover | null {
  const note = noteOf(facts);
  if (note?.mark !== plan.mark) {
    return null;
  }
  const back = note.isComplete ? null : lastCompleteOf(facts.progress);
  const position = note.isComplete ? note.position : (back?.position ?? null);
  const { caughtUpAtMs, fork, landmark } = note;
  if (position === null || caughtUpAtMs === null) {
    return null;
  }
  const stage: Promoted = {
    kind: "promoted",
    mode: "sourceIsGone",
    fence: facts.gate.attempt + 1,
    position,
    caughtUpAtMs,
    hidesHistory: true,
    fencedMs: 0,
    isForked: fork !== undefined,
    ...(landmark === undefined || landmark.revision > position ? {} : { landmark }),
  };
  return { stage, note, back };
}

/**
 * The users stay the newer ones when the keys go back. Returns the tenants that would thereby get
 * keys from before their creation, which may be those of a deleted tenant with the same name.
 */
export async function tenantsWithOlderKeys(
  target: Target,
  { gate }: KeyspaceFacts,
  { revision, position }: LastComplete,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const prefix of tenantsCreatedAfter(
    gate.copiesUsers ? await target.users() : [],
    position,
  )) {
    const start = Buffer.from(prefix);
    for await (const [first] of target.pages(revision, start)) {
      if (first !== undefined && start.equals(first.key.subarray(0, start.length))) {
        found.push(prefix);
      }
      break;
    }
  }
  return found;
}

/**
 * Opens the target. It can be interrupted anywhere: the note then still names the last complete
 * state for the next attempt, and makes a mirror that continues compare all keys.
 *
 * @throws Overtaken or MirrorProblem
 */
export async function failOver(
  { facts, plan }: FoundMirror,
  { stage, note, back }: Failover,
  dependencies: FailoverDependencies,
): Promise<void> {
  const ended = new AbortController();
  using _stopping = onAbort(dependencies.signal, () => ended.abort(dependencies.signal.reason));
  const own = { ...note, failover: dependencies.id };
  const log = new TargetLog({ ...facts, progress: { ...facts.progress, note: textOf(own) } }, own, {
    ...dependencies,
    signal: ended.signal,
    noted: () => undefined,
  });
  const loss = {
    highestKnown: Math.max(highestSeen(note), stage.position, facts.revision),
    nowMs: dependencies.clock.now(),
  };
  const revision = raisedRevision(loss);
  try {
    if (back !== null) {
      // A paused mirror waits for as long as the note is being written.
      log.beat().catch((error: unknown) => ended.abort(error));
      await goBack({ facts, log, back, revision }, { ...dependencies, signal: ended.signal });
    }
    const promoted = { ...stage, failedOverAtMs: loss.nowMs, openedAt: revision };
    await log.openAfterLoss({ ...plan, stage: promoted }, loss);
  } finally {
    ended.abort();
  }
}

interface WayBack {
  readonly facts: KeyspaceFacts;
  readonly log: TargetLog;
  readonly back: LastComplete;
  /** The revision of the writes. The source may have given any lower one to another value. */
  readonly revision: number;
}

/** The leases need no change, because a mirror removes none while its copy is incomplete. */
async function goBack(way: WayBack, dependencies: FailoverDependencies): Promise<void> {
  const { facts, log, back } = way;
  const { port, newSpool, progress } = dependencies;
  // All earlier records are saved first, so that a compaction cannot stop the writes halfway.
  using spool = newSpool();
  const total = await spoolEarlierRecords(way, spool, dependencies);
  const foreign = await tenantsWithOlderKeys(port, facts, back);
  const changes = await spool.sorted();
  await log.write({}, { position: null, formerPosition: copiedRevision(log.note) });
  await closeAsForeign(way, port, foreign);
  let done = 0;
  for (const entry of entriesOf(changes, facts.requestBytesMax)) {
    await log.write({ changes: entry.changes, part: entry.part });
    done += entry.part === "head" ? 0 : entry.changes.length;
    progress(`going back: wrote ${done} of ${total} changes`);
  }
}

/** Returns the number of changes that lead back. */
async function spoolEarlierRecords(
  { facts, back, revision }: WayBack,
  spool: Spool,
  { port, signal, progress }: FailoverDependencies,
): Promise<number> {
  let [keys, count, bytes] = [0, 0, 0];
  async function* earlier(): AsyncGenerator<readonly CopiedChange[], void, void> {
    for await (const page of port.pages(back.revision)) {
      signal.throwIfAborted();
      keys += page.length;
      progress(`going back: compared ${keys} keys`);
      yield page;
    }
  }
  const lists = { source: earlier(), target: port.pages(0) };
  for await (const found of differences(lists, { isExact: false })) {
    const changes = found.map(({ key, original }) => ({
      revision,
      key,
      record: original?.record ?? null,
    }));
    count += changes.length;
    // A full volume still accepts deletions.
    bytes += storedBytesOf(
      changes.filter(({ record }) => record !== null),
      facts,
    );
    await spool.add(changes);
  }
  if (facts.spareBytes !== null && bytes > facts.spareBytes) {
    throw new MirrorProblem(
      "TargetTooSmall",
      `going back to the last complete copy takes ${bytesText(bytes)}, but the target's volumes have room for ${bytesText(facts.spareBytes)}: grow them, and run this command again`,
    );
  }
  return count;
}

async function closeAsForeign(
  { facts, log }: WayBack,
  target: Target,
  prefixes: readonly string[],
): Promise<void> {
  const gates = tenantGatesIn(prefixes.length === 0 ? [] : await target.users());
  const rows = prefixes.map((prefix) => {
    const gate = gates.get(prefix) ?? NEVER_CLOSED;
    const closed = storedClosure(withReason(closureOf(gate), "foreign", true));
    return { key: gateKey(prefix), value: encodeGate({ ...gate, ...closed }) };
  });
  const sizeOf = ({ key, value }: (typeof rows)[number]): number => key.length + value.length;
  for (const users of groupsOf(rows, { ...facts, sizeOf })) {
    await log.write({ users });
  }
}
