import type { ConfState, Entry, EntryId, HardState, LogIndex, Term } from "../raft/types.ts";
import { EMPTY_CONF_STATE, INITIAL_HARD_STATE } from "../raft/types.ts";
import { assert } from "../utils/assert.ts";
import { FORMAT_VERSION_FIRST } from "../model/format-versions.ts";
import {
  type ApplyOperations,
  type ClusterRecovery,
  EMPTY_MEMBER_BOOK,
  type IdentityAssignment,
  type MemberBook,
  type PersistOperations,
  type StoreIdentity,
} from "./types.ts";

/**
 * Everything about a store except its entries and rows. It is small, immutable and kept in memory,
 * and all implementations share it. Each durable write is a pure function from one StoreState to
 * the next; the difference between the two is what must be written.
 *
 * Invariants: `firstIndex <= lastIndex + 1`; `firstIndex - 1 <= applied.index <= hardState.commit
 * <= lastIndex`.
 */
export interface StoreState {
  readonly identity: StoreIdentity;
  readonly hardState: HardState;
  readonly log: LogBounds;
  readonly applied: AppliedState;
}

/**
 * The bounds of the log, and the generation (a key prefix that changes with each installed
 * snapshot) under which it is stored. The last index is stored, never found by scanning.
 */
export interface LogBounds {
  readonly generation: number;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** Term of the entry at `firstIndex - 1`, which has been removed. */
  readonly previousTerm: Term;
}

/**
 * The index and term of the last entry that was applied to the state machine's rows, with the
 * cluster's configuration and member list as of that entry.
 */
export interface AppliedState extends EntryId {
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
  /**
   * Set if the state machine's rows were deleted to make disk space for an incoming snapshot. The
   * applied index, term and configuration still describe the last applied entry.
   */
  readonly isMissing?: true;
}

/**
 * The first generation. A generation is a number that prefixes the keys of the log and the state
 * machine, and each installed snapshot begins a new one.
 */
export const FIRST_GENERATION = 1;

export function createStoreState(storeId: string): StoreState {
  return {
    identity: { kind: "unassigned", storeId },
    hardState: INITIAL_HARD_STATE,
    log: { generation: FIRST_GENERATION, firstIndex: 1, lastIndex: 0, previousTerm: 0 },
    applied: {
      index: 0,
      term: 0,
      confState: EMPTY_CONF_STATE,
      memberBook: EMPTY_MEMBER_BOOK,
    },
  };
}

/**
 * The first stored entry that must be removed before `entries` are appended; null if there is none.
 */
export function truncatedFrom(bounds: LogBounds, entries: readonly Entry[]): LogIndex | null {
  const first = entries[0];
  return first === undefined || first.index > bounds.lastIndex ? null : first.index;
}

/**
 * Returns true if a batch only adds entries to the end of the log. It then changes no record that
 * applying entries changes, so the two writes may overlap.
 */
export function isOnlyAppend({ log }: StoreState, operations: PersistOperations): boolean {
  const { entries, hardState, commitIndex, snapshot } = operations;
  return (
    entries[0]?.index === log.lastIndex + 1 &&
    hardState === null &&
    commitIndex === null &&
    snapshot === null
  );
}

function assertContiguous(entries: readonly Entry[], bounds: LogBounds): void {
  const first = entries[0];
  if (first === undefined) {
    return;
  }
  assert(
    first.index >= bounds.firstIndex && first.index <= bounds.lastIndex + 1,
    "entries must continue the log [{}, {}], found a first index of {}",
    bounds.firstIndex,
    bounds.lastIndex,
    first.index,
  );
  let { index, term } = { index: first.index - 1, term: first.term };
  for (const entry of entries) {
    assert(
      entry.index === index + 1 && entry.term >= term,
      "entries must be contiguous with terms that do not fall, found {}/{} after {}/{}",
      entry.term,
      entry.index,
      term,
      index,
    );
    ({ index, term } = entry);
  }
}

/**
 * The state after `operations` are written: first the snapshot, then the entries, then HardState
 * and commit index.
 *
 * @throws InvariantError if they would break an invariant of the log; nothing may be written then.
 */
export function statePersisted(state: StoreState, operations: PersistOperations): StoreState {
  const { snapshot, entries, hardState, commitIndex } = operations;
  let { log, applied } = state;
  if (snapshot !== null) {
    const { index, term, confState } = snapshot.metadata;
    assert(
      (index > applied.index || (applied.isMissing === true && index === applied.index)) &&
        snapshot.generation > log.generation,
      "a snapshot must go forward from index {} and generation {}, found {} and {}",
      applied.index,
      log.generation,
      index,
      snapshot.generation,
    );
    log = {
      generation: snapshot.generation,
      firstIndex: index + 1,
      lastIndex: index,
      previousTerm: term,
    };
    applied = { index, term, confState, memberBook: snapshot.memberBook };
  }
  const commitBefore = Math.max(state.hardState.commit, applied.index);
  assertContiguous(entries, log);
  const truncated = truncatedFrom(log, entries);
  assert(
    truncated === null || truncated > commitBefore,
    "a committed entry must not be replaced: commit index {}, first new entry {}",
    commitBefore,
    truncated,
  );
  const last = entries.at(-1);
  if (last !== undefined) {
    log = { ...log, lastIndex: last.index };
  }
  const next = hardState ?? state.hardState;
  assert(
    next.term >= state.hardState.term,
    "the term must not fall: stored {}, new {}",
    state.hardState.term,
    next.term,
  );
  const commit = Math.max(commitBefore, next.commit, commitIndex ?? 0);
  assert(
    commit <= log.lastIndex,
    "the commit index must not pass the log: commit {}, last index {}",
    commit,
    log.lastIndex,
  );
  return { ...state, log, applied, hardState: withCommit(state.hardState, next, commit) };
}

/**
 * Returns the HardState `next` with the given commit index. If the result equals `stored`, it
 * returns the object `stored` itself, because the store compares objects by identity to decide
 * which to write to disk.
 */
function withCommit(stored: HardState, next: HardState, commit: LogIndex): HardState {
  return stored.term === next.term && stored.vote === next.vote && stored.commit === commit
    ? stored
    : { term: next.term, vote: next.vote, commit };
}

/**
 * Returns the store's metadata as it is after a batch of applied entries (`operations`) has been
 * written.
 *
 * @throws InvariantError if the applied index would decrease or pass the end of the log.
 */
export function stateApplied(state: StoreState, operations: ApplyOperations): StoreState {
  const { appliedIndex, appliedTerm } = operations;
  assert(state.applied.isMissing !== true, "entries cannot be applied to a state that is missing");
  assert(
    appliedIndex > state.applied.index && appliedIndex <= state.log.lastIndex,
    "an apply batch must go forward inside the log: applied {}, last index {}, found {}",
    state.applied.index,
    state.log.lastIndex,
    appliedIndex,
  );
  return {
    ...state,
    applied: {
      index: appliedIndex,
      term: appliedTerm,
      confState: operations.confState ?? state.applied.confState,
      memberBook: operations.memberBook ?? state.applied.memberBook,
    },
    hardState: withCommit(
      state.hardState,
      state.hardState,
      Math.max(state.hardState.commit, appliedIndex),
    ),
  };
}

/** The state after entries up to `index`, which has `term`, are removed. */
export function stateCompacted(
  state: StoreState,
  { index, term }: { readonly index: LogIndex; readonly term: Term },
): StoreState {
  assert(
    index >= state.log.firstIndex && index <= state.applied.index,
    "compaction must stay in [{}, {}], found {}",
    state.log.firstIndex,
    state.applied.index,
    index,
  );
  return { ...state, log: { ...state.log, firstIndex: index + 1, previousTerm: term } };
}

/**
 * Returns the store's state after the log entries from index `torn` on are removed. A power failure
 * left them partly written, so they were never acknowledged.
 */
export function stateTorn(state: StoreState, torn: LogIndex): StoreState {
  const { log, hardState, applied } = state;
  assert(
    torn > applied.index && torn <= log.lastIndex,
    "only entries that are not applied can be torn",
  );
  const commit = Math.min(hardState.commit, torn - 1);
  return { ...state, log: { ...log, lastIndex: torn - 1 }, hardState: { ...hardState, commit } };
}

/**
 * Returns the store's metadata after the state machine's rows have been deleted to make disk space
 * for an incoming snapshot. The Raft log, term and vote are kept, because other members rely on
 * them.
 */
export function stateGivenUp(state: StoreState): StoreState {
  return { ...state, applied: { ...state.applied, isMissing: true } };
}

export interface Filling {
  readonly generation: number;
  /**
   * The data format version that a program must support to read the rows that are restored onto
   * this volume.
   */
  readonly formatVersion: number;
}

/**
 * Returns the store's metadata after a volume that belongs to no cluster yet has been filled with
 * the rows of a restored snapshot. The Raft log stays empty, because the rows are only used if the
 * volume bootstraps a new cluster. If it joins an existing cluster, that cluster sends its own
 * state instead.
 */
export function stateFilled(state: StoreState, filling: Filling): StoreState {
  assert(
    state.identity.kind === "unassigned" && !isFilled(state),
    "only an empty volume without an identity is filled",
  );
  const { formatVersion } = filling;
  const memberBook =
    formatVersion > FORMAT_VERSION_FIRST
      ? { ...EMPTY_MEMBER_BOOK, formatVersion }
      : EMPTY_MEMBER_BOOK;
  return {
    ...state,
    log: { ...state.log, generation: filling.generation },
    applied: { ...state.applied, memberBook },
  };
}

/**
 * Returns true for a volume that has the rows of a restored snapshot, but belongs to no cluster
 * yet.
 */
export function isFilled({ identity, log }: StoreState): boolean {
  return identity.kind === "unassigned" && log.generation > FIRST_GENERATION;
}

/** True if the volume already has exactly this identity. */
export function isSameAssignment(
  identity: StoreIdentity,
  { clusterId, nodeId }: IdentityAssignment,
): boolean {
  return (
    identity.kind === "assigned" && identity.clusterId === clusterId && identity.nodeId === nodeId
  );
}

/**
 * Returns the state after a volume that belonged to no cluster has got its cluster id and node id.
 * A cluster starts as if from a snapshot that is committed and applied.
 */
export function stateAssigned(state: StoreState, assignment: IdentityAssignment): StoreState {
  assert(state.identity.kind === "unassigned", "only an unassigned volume is given an identity");
  const identity: StoreIdentity = {
    kind: "assigned",
    storeId: state.identity.storeId,
    clusterId: assignment.clusterId,
    nodeId: assignment.nodeId,
  };
  if (assignment.initial === null) {
    return { ...state, identity };
  }
  const { metadata, rows } = assignment.initial;
  // If the volume was filled with the rows of a restored snapshot, those rows may need a newer data
  // format version than the default. The new cluster then uses that version from its start.
  const formatVersion = Math.max(
    ...[assignment.initial.memberBook, state.applied.memberBook, rows].map(
      (part) => part?.formatVersion ?? FORMAT_VERSION_FIRST,
    ),
  );
  const memberBook = {
    ...assignment.initial.memberBook,
    ...(formatVersion > FORMAT_VERSION_FIRST ? { formatVersion } : {}),
  };
  return {
    identity,
    hardState: { term: metadata.term, vote: null, commit: metadata.index },
    log: {
      ...state.log,
      firstIndex: metadata.index + 1,
      lastIndex: metadata.index,
      previousTerm: metadata.term,
    },
    applied: {
      index: metadata.index,
      term: metadata.term,
      confState: metadata.confState,
      memberBook,
    },
  };
}

/**
 * Returns the state after a volume of a cluster that lost its quorum has begun a new cluster. All
 * entries count as committed, because the old cluster may have acknowledged any of them.
 */
export function stateRecovered(state: StoreState, recovery: ClusterRecovery): StoreState {
  const { identity, hardState, log, applied } = state;
  const { clusterId, term, confState, memberBook } = recovery;
  assert(
    identity.kind === "assigned" && identity.clusterId !== clusterId,
    "only a volume of another cluster begins a new one",
  );
  assert(applied.isMissing !== true, "a volume whose rows were given up has no state to go on");
  assert(
    term > hardState.term,
    "a new cluster begins in a later term than {}, found {}",
    hardState.term,
    term,
  );
  assert(
    recovery.replaced.every(({ index }) => index > applied.index && index <= log.lastIndex),
    "only entries that are not applied are replaced",
  );
  assertContiguous(recovery.appended, log);
  assert(truncatedFrom(log, recovery.appended) === null, "a recovery keeps the whole log");
  const lastIndex = log.lastIndex + recovery.appended.length;
  return {
    identity: { ...identity, clusterId },
    hardState: { term, vote: null, commit: lastIndex },
    log: { ...log, lastIndex },
    applied: { ...applied, confState, memberBook },
  };
}

/** Returns the state after an empty log has been moved, so that it continues after `index`. */
export function stateSkipped(state: StoreState, index: LogIndex): StoreState {
  const { log, applied, hardState } = state;
  assert(log.firstIndex > log.lastIndex && index > log.lastIndex, "only an empty log skips ahead");
  return {
    ...state,
    hardState: { ...hardState, commit: index },
    log: { ...log, firstIndex: index + 1, lastIndex: index },
    applied: { ...applied, index },
  };
}

/** Which invariant a stored state breaks, as the end of a sentence; null if it is valid. */
export function whyNotConsistent(state: StoreState): string | null {
  const { hardState, log, applied } = state;
  if (log.firstIndex > log.lastIndex + 1) {
    return `its first log index ${log.firstIndex} is more than one above its last ${log.lastIndex}`;
  }
  if (applied.index < log.firstIndex - 1) {
    return `its applied index ${applied.index} is below its first log index ${log.firstIndex}`;
  }
  if (applied.index > hardState.commit) {
    return `its applied index ${applied.index} is above its commit index ${hardState.commit}`;
  }
  if (hardState.commit > log.lastIndex) {
    return `its commit index ${hardState.commit} is above its last log index ${log.lastIndex}`;
  }
  return null;
}
