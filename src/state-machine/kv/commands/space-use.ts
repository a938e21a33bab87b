import { LOSS_MARK } from "../../../model/after-loss.ts";
import { decodeKvCommand } from "./command.ts";
import { mayPut } from "./txn-contents.ts";

/**
 * Returns whether a command is allowed when space is short, because it may free space. As in etcd,
 * that is every command that contains no put and grants no lease. It includes lease checkpoints,
 * which are small, and without which a long lease could not be renewed. It also includes
 * the loss mark, without which a full cluster could not be opened after a loss.
 */
export function freesSpace(data: Uint8Array): boolean {
  const command = decodeKvCommand(data);
  if (command.type === "copyToSpace") {
    const { changes, leases } = command;
    return (
      changes.every(({ record }) => record === null) &&
      leases.every(({ id, ttl }) => ttl === 0 || id === LOSS_MARK.id)
    );
  }
  return command.type === "txn"
    ? !mayPut(command)
    : command.type !== "put" && command.type !== "leaseGrant";
}

/**
 * Returns whether the command is a compaction or a sweep (which removes compacted rows from disk).
 * These commands reclaim the space of old records.
 */
export function compacts(data: Uint8Array): boolean {
  const { type } = decodeKvCommand(data);
  return type === "compact" || type === "sweep";
}
