import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { decodeKvCommand, callerOf } from "../../state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../state-machine/kv/commands/operations.ts";
import { StateMachineError } from "../../state-machine/errors.ts";
import { assertNever } from "../../utils/assert.ts";
import { checkLeaseGrant, type LeaseGrantDependencies } from "../lease/grant-lease.ts";

/**
 * Checks a key-value command that a client has encoded itself. Commands that etcd's API offers are
 * allowed, with the same limits. Internal commands are refused, because they carry values that only
 * a member can be trusted to supply, such as which leases have expired.
 *
 * @returns the decoded command, or null if it is malformed.
 * @throws RpcError
 */
export function checkRawCommand(
  data: Uint8Array,
  dependencies: LeaseGrantDependencies,
): KvCommand | null {
  const command = decode(data);
  if (command !== null && callerOf(data).kind !== "anonymous") {
    throw new RpcError(
      RPC_CODE.PERMISSION_DENIED,
      "only members may name the user of a command: log in, and send the command alone",
    );
  }
  switch (command?.type) {
    case undefined:
    case "put":
    case "deleteRange":
    case "txn":
    case "compact":
    case "leaseRevoke":
      return command;
    case "leaseGrant":
      checkLeaseGrant(command, dependencies);
      return command;
    case "deleteLargeRange":
    case "sweep":
    case "leaseExpire":
    case "leaseCheckpoint":
    case "auth":
    case "closeSpace":
    case "copyToSpace":
    case "openSpace":
      throw new RpcError(
        RPC_CODE.PERMISSION_DENIED,
        `only members may propose the command ${command.type}: use the etcd API`,
      );
    default:
      return assertNever(command);
  }
}

/** Decodes a command. Returns null for invalid bytes, which the node will refuse itself. */
function decode(data: Uint8Array): KvCommand | null {
  try {
    return decodeKvCommand(data);
  } catch (error) {
    if (error instanceof StateMachineError) {
      return null;
    }
    throw error;
  }
}
