/**
 * Term, index and node id are plain numbers, not bigints. The limit of 2^53 - 1 lasts for 285 years
 * at a million entries a second. They are validated at every boundary (decoding, disk, API) and
 * trusted inside.
 */
export type Term = number;
/**
 * Position of an entry in the replicated log. A cluster's first entry comes after its bootstrap
 * snapshot.
 */
export type LogIndex = number;
/** The id of a node: a small integer from 1 on, assigned once by the operator and never reused. */
export type NodeId = number;

/** Term and index together identify an entry; an index alone does not. */
export interface EntryId {
  readonly term: Term;
  readonly index: LogIndex;
}

export type EntryType = "normal" | "confChange" | "confChangeV2";

/**
 * One entry of the replicated log.
 *
 * Check `type` first, because `data` is empty both for a new leader's first entry and for the
 * ConfChangeV2 that leaves a joint configuration. `context` identifies the entry to its proposer (a
 * proposal id).
 */
export interface Entry {
  readonly type: EntryType;
  readonly term: Term;
  readonly index: LogIndex;
  readonly data: Uint8Array;
  readonly context: Uint8Array;
}

/** State that a node must never lose. `vote` is null if it has not voted in `term`. */
export interface HardState {
  readonly term: Term;
  readonly vote: NodeId | null;
  readonly commit: LogIndex;
}

/**
 * A membership configuration; it is joint while `votersOutgoing` is not empty. Lists are in
 * ascending order without duplicates.
 */
export interface ConfState {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly votersOutgoing: readonly NodeId[];
  readonly learnersNext: readonly NodeId[];
  readonly autoLeave: boolean;
}

export interface SnapshotMetadata {
  readonly confState: ConfState;
  readonly index: LogIndex;
  readonly term: Term;
}

/**
 * A snapshot as the algorithm sees it. `data` is a small description that only the node interprets;
 * the state itself is sent in chunks.
 */
export interface Snapshot {
  readonly metadata: SnapshotMetadata;
  readonly data: Uint8Array;
}

export type ConfChangeType = "addNode" | "removeNode" | "addLearnerNode";

export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: NodeId;
}

/**
 * How a ConfChangeV2 takes effect. `auto` uses a simple change for one member and a joint
 * configuration for more. `implicit` and `explicit` always use a joint configuration, and only
 * after `explicit` must the application itself propose to leave it.
 */
export type ConfChangeTransition = "auto" | "implicit" | "explicit";

/** A change of one member, eraftpb's ConfChange. */
export interface ConfChange {
  readonly version: "v1";
  readonly change: ConfChangeSingle;
  readonly context: Uint8Array;
}

/**
 * A change of any number of members, eraftpb's ConfChangeV2. Without any changes it leaves a joint
 * configuration.
 */
export interface ConfChangeV2 {
  readonly version: "v2";
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  readonly context: Uint8Array;
}

export type ConfChangeRequest = ConfChange | ConfChangeV2;

export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

export const EMPTY_CONF_STATE: ConfState = {
  voters: [],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

export const INITIAL_HARD_STATE: HardState = { term: 0, vote: null, commit: 0 };

/**
 * Validates a term, an index or a node id from outside (wire, disk, API).
 *
 * @throws RangeError naming `what` if the value is not an integer from 0 to 2^53 - 1.
 */
export function checkSafeInteger(value: number, what: string): number {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RangeError(`${what} must be an integer from 0 to 2^53 - 1, found ${value}`);
  }
  return value;
}
