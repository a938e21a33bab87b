import type { Message } from "./message.ts";
import type { Entry, HardState, LogIndex, NodeId, Snapshot } from "./types.ts";

export type RoleName = "follower" | "preCandidate" | "candidate" | "leader";

/**
 * The node's role and its known leader. As in etcd's SoftState, they are volatile and never stored.
 */
export interface SoftState {
  readonly leader: NodeId | null;
  readonly role: RoleName;
}

/** A linearizable read that may be served once `index` is applied. */
export interface ReadState {
  readonly index: LogIndex;
  /** The bytes that were passed to `readIndex`. */
  readonly context: Uint8Array;
}

/**
 * The work that the Raft algorithm asks the application to do, in raft-rs's terms. The order is:
 * send `messages`; install `snapshot`; persist `snapshot`'s metadata, `entries` and `hardState` in
 * one atomic batch, synced if `mustSync`; send `persistedMessages`; apply `committedEntries`.
 * Nothing may step the node between `ready()` and the last `advanceApply`.
 */
export type Ready = LeadingReady | WaitingReady;

/**
 * A Ready from a leader that has already persisted its current term. Its `messages` do not claim
 * that anything is on the leader's own disk, so they may be sent before the Ready is written.
 */
export interface LeadingReady extends ReadyWork {
  readonly kind: "leading";
  readonly messages: readonly Message[];
}

/**
 * A Ready from any node except a leader that has already persisted its current term. None of its
 * messages may be sent before the Ready is written to disk, so they are all in `persistedMessages`.
 */
export interface WaitingReady extends ReadyWork {
  readonly kind: "waiting";
  readonly messages: readonly [];
}

/**
 * The fields that all kinds of Ready (a batch of work for the application) have in common, in the
 * order of processing.
 */
export interface ReadyWork {
  /** The sequence number of this Ready on its node, counting from 1. */
  readonly number: number;
  /** The new leader and role; null if both are unchanged since the last Ready. */
  readonly softState: SoftState | null;
  /** The hard state to persist; null if term, vote and commit index are unchanged. */
  readonly hardState: HardState | null;
  readonly readStates: readonly ReadState[];
  /**
   * The entries to append, after removing all stored entries from the index of the first one on.
   */
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | null;
  /** The entries to apply. They are committed, and durable on this node. */
  readonly committedEntries: readonly Entry[];
  /** The messages that may be sent only when this Ready is durable. */
  readonly persistedMessages: readonly Message[];
  /**
   * True if the write must be synced, because term or vote changed or there are entries or a
   * snapshot. If it is false, a crash may undo the new commit index. That is harmless, because any
   * quorum restores it.
   */
  readonly mustSync: boolean;
}

/**
 * The additional work that `advanceAppend` returns once a Ready is durable. A leader's own copy of
 * the entries then counts towards the quorum, which may commit more entries.
 */
export interface LightReady {
  /** The new commit index, or null if it is unchanged. It need not be stored. */
  readonly commitIndex: LogIndex | null;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
}

/** A Ready that only adds commands to the log. It must be synced, and stores no HardState. */
export interface AppendReady {
  readonly number: number;
  readonly entries: readonly Entry[];
  readonly readStates: readonly ReadState[];
  /** These may be sent at once, even by a follower, because they promise only the stored term. */
  readonly messages: readonly Message[];
  readonly persistedMessages: readonly Message[];
}

/** The work that is possible while an AppendReady is being synced. */
export interface DuringSyncReady {
  readonly messages: readonly Message[];
  readonly readStates: readonly ReadState[];
  /** These entries were durable on this node before the sync began. */
  readonly committedEntries: readonly Entry[];
}
