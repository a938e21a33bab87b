import type { ReadState, RoleName } from "../raft/index.ts";
import type { Entry, NodeId, Snapshot, Term } from "../raft/index.ts";
import type { Message } from "../raft/index.ts";
import type { PersistOperations } from "../storage/types.ts";

/** A message, with the condition for sending it. */
export interface OutboundMessage {
  readonly to: NodeId;
  readonly message: Message;
  /** True if the message may be sent only after its output and all earlier outputs are durable. */
  readonly requirePersistence: boolean;
}

/**
 * The work of one Ready, or of the light Ready that follows it. OutputProcessor does it in this
 * order: immediate messages, `snapshot`, `persistOps`, the other messages, `committedEntries`.
 */
export interface RaftOutput {
  readonly kind: "ready" | "light";
  /** The sequence number of the Ready. Its light Ready has the same number. */
  readonly number: number;
  /** The node's role as of this output. */
  readonly role: RoleName;
  readonly term: Term;
  readonly outboundMessages: readonly OutboundMessage[];
  /**
   * The writes that must be made in one atomic batch. Their `snapshot` is always null here: the
   * output processor fills it in from the staged snapshot data.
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
