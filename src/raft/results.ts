import type { EntryId, NodeId } from "./types.ts";

/**
 * Why a leader replaced a configuration change by an empty normal entry with the same context.
 * `pending`: another change may be unapplied. `malformed`: its bytes cannot be read. `invalid`: the
 * resulting configuration would be invalid, for example without voters.
 */
export type ConfChangeRefusal = "pending" | "alreadyJoint" | "notJoint" | "malformed" | "invalid";

/**
 * Why a proposal was dropped:
 * - `noLeader`: there is no leader to forward it to.
 * - `logFull`: `maxUncommittedBytes` is reached.
 * - `transferring`: leadership is being transferred.
 * - `notMember`: this leader has been removed.
 * - `forwardingDisabled`: this node does not lead and may not forward.
 */
export type DropReason =
  "noLeader" | "logFull" | "transferring" | "notMember" | "forwardingDisabled";

export type ProposeResult =
  | {
      readonly kind: "appended";
      /**
       * The term and index of the first entry that the proposal appended. If several entries were
       * proposed together, the others follow at consecutive indexes.
       */
      readonly entry: EntryId;
      /** Why the configuration change was replaced by an empty normal entry; null if it was not. */
      readonly refusal: ConfChangeRefusal | null;
    }
  | { readonly kind: "forwarded"; readonly to: NodeId }
  | { readonly kind: "dropped"; readonly reason: DropReason };

/**
 * Why the algorithm ignored an input:
 * - `localMessage`: its type is never sent between nodes.
 * - `unknownPeer`: it is a response from a node outside the configuration.
 * - `alreadyLeader`, `notPromotable` (not a voter, or its snapshot is not installed),
 *   `unappliedConfChange`: no election is started.
 * - `snapshotPending`: a snapshot was already requested.
 * - `logNotCommitted`: a snapshot cannot be requested now; try again.
 * - `lowerTerm`, `lease`: the message is outdated, or asks for a vote while a leader is heard from.
 * - `malformed`: no node that follows the algorithm sends such a message.
 * - `compacted`: the read index is below the start of this log.
 */
export type IgnoreReason =
  | DropReason
  | "localMessage"
  | "unknownPeer"
  | "alreadyLeader"
  | "notPromotable"
  | "unappliedConfChange"
  | "readQueueFull"
  | "snapshotPending"
  | "logNotCommitted"
  | "lowerTerm"
  | "malformed"
  | "compacted"
  | "lease";

export type StepResult =
  { readonly kind: "stepped" } | { readonly kind: "ignored"; readonly reason: IgnoreReason };

export const STEPPED: StepResult = { kind: "stepped" };

export function ignored(reason: IgnoreReason): StepResult {
  return { kind: "ignored", reason };
}
