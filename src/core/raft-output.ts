import type { ReadState, RoleName } from "../raft/index.ts";
import type { Entry, NodeId, Snapshot, Term } from "../raft/index.ts";
import type { Message } from "../raft/index.ts";
import type { PersistOperations } from "../storage/types.ts";

/** A Raft message, and whether it must wait for a disk write before it is sent. */
export interface OutboundMessage {
  readonly to: NodeId;
  readonly message: Message;
  /**
   * True if the message may be sent only after the writes of its Ready and of all earlier Readies
   * are durable.
   */
  readonly requirePersistence: boolean;
}

/**
 * The work of one Ready, or of the LightReady that follows once the Ready is persisted (as in
 * raft-rs). OutputProcessor does it in this order: immediate messages, `snapshot`, `persistOps`,
 * the other messages, `committedEntries`.
 */
export interface RaftOutput {
  /**
   * An `append` only adds commands to the log, so light outputs may be processed during its sync.
   */
  readonly kind: "ready" | "append" | "light";
  /** The sequence number of the Ready. The LightReady that follows it has the same number. */
  readonly number: number;
  /** The node's Raft role at the time of this Ready. */
  readonly role: RoleName;
  readonly term: Term;
  readonly outboundMessages: readonly OutboundMessage[];
  /**
   * The log entries and Raft state that must be written in one atomic batch. The `snapshot` field
   * of these operations is always null here: OutputProcessor fills it in from the snapshot data
   * that was received and written to disk beforehand.
   */
  readonly persistOps: PersistOperations;
  readonly committedEntries: readonly Entry[];
  readonly snapshot: Snapshot | null;
  readonly readStates: readonly ReadState[];
}

/**
 * Returns true if there is nothing to write. A new commit index alone must be written too, because
 * otherwise the applied index could be above the commit index after a restart.
 */
export function isPersistEmpty(operations: PersistOperations): boolean {
  return (
    operations.entries.length === 0 &&
    operations.hardState === null &&
    operations.snapshot === null &&
    operations.commitIndex === null
  );
}
