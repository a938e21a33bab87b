import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { areRangesWithin, commonRanges, type UserRange } from "../../model/user-ranges.ts";
import { StateMachineError } from "../../state-machine/errors.ts";
import { type AuthState, ITEM_PARTS_MAX } from "../../state-machine/kv/auth/auth-state.ts";
import type { Permission } from "../../state-machine/kv/commands/auth-change.ts";
import { decodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import type {
  Access,
  ManagedChange,
  UserLimits,
} from "../../state-machine/kv/commands/managed-change.ts";
import { decodeSessionEnvelope } from "../../state-machine/sessions/session-envelope.ts";
import { checkLimits, checkRange, toUserRange } from "./user-messages.ts";

export interface Restriction {
  readonly name: string;
  readonly maxLimits: UserLimits;
  readonly ranges?: readonly UserRange[];
}

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkRestriction(request: raft.v1.RestrictUserRequest): Restriction {
  return {
    name: request.name,
    maxLimits: checkLimits(request.maxLimits, "max_limits"),
    ...(request.narrowsRanges && { ranges: checkRanges(request.ranges).map(toUserRange) }),
  };
}

/**
 * Returns the change that restricts a user, or null if there is no such user. The change repeats
 * the user's credentials, so it must not enter the log after one for which `mayChangeUser` holds.
 */
export function restrictingChange(
  state: AuthState,
  { name, maxLimits, ranges }: Restriction,
): ManagedChange | null {
  const user = state.users.get(name);
  if (user?.managed === undefined) {
    return null;
  }
  const { previous: _previous, access, limits: own, ...login } = user.managed;
  const inForce = state.limitsOf(name);
  const capped = (limit: keyof UserLimits): number =>
    (inForce[limit] || Infinity) > (maxLimits[limit] || Infinity) ? maxLimits[limit] : own[limit];
  const limits = {
    storageBytes: access.kind === "tenant" ? capped("storageBytes") : 0,
    watches: capped("watches"),
    callsPerSecond: capped("callsPerSecond"),
  };
  const declaration = { ...login, limits, access: narrowed(access, ranges) };
  return { type: "putUser", name, declaration, hash: user.hash, overlapUntilSeconds: 0, secret: 0 };
}

/** Returns true unless an encoded command certainly leaves this user alone. */
export function mayChangeUser(data: Uint8Array, name: string): boolean {
  try {
    const envelope = decodeSessionEnvelope(data);
    if (envelope.kind === "open") {
      return false;
    }
    const command = decodeKvCommand(envelope.data);
    return command.type === "auth"
      ? "name" in command.change && command.change.name === name
      : command.type === "copyToSpace" && command.users.length > 0;
  } catch (error) {
    if (error instanceof StateMachineError) {
      return true;
    }
    throw error;
  }
}

function narrowed(access: Access, bounds: Restriction["ranges"]): Access {
  if (access.kind !== "ranges" || bounds === undefined) {
    return access;
  }
  const present = access.permissions.map(toUserRange);
  return areRangesWithin(present, bounds)
    ? access
    : { kind: "ranges", permissions: checkRanges(commonRanges(present, bounds)) };
}

function checkRanges(ranges: readonly raft.v1.UserRange.$Properties[]): readonly Permission[] {
  if (ranges.length > ITEM_PARTS_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `ranges may leave a user with at most ${ITEM_PARTS_MAX} ranges, found ${ranges.length}`,
    );
  }
  return ranges.map((range, at) => checkRange(range, `ranges[${at}]`));
}
