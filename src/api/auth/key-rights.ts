import type { AuthTable } from "../../state-machine/kv/auth/auth-table.ts";
import type { RequestedKeys } from "../../state-machine/kv/auth/command-rights.ts";
import { whyNotValidKey } from "../../state-machine/kv/commands/command-check.ts";
import type { KvCommand, LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import { ANONYMOUS, type Caller } from "../../model/caller.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { ServedNode } from "../served-node.ts";
import { rejectionError } from "../status.ts";
import { checkStorage, type MeasuredMachine } from "../tenants/storage-limit.ts";
import { whyNotCall } from "./callers.ts";

/** The part of a call that says on whose behalf it is made. */
export interface CalledBy {
  readonly caller: Caller | null;
}

/** A machine with users and roles. */
interface Authorizing {
  readonly auth: Pick<AuthTable, "state" | "whyNotRead" | "whyNotCommand" | "whyNotUseLeases">;
}

/**
 * The caller of a call that may have begun before clients had to be users.
 *
 * @throws RpcError UNAVAILABLE in that case: the client must call again, to be identified.
 */
export function knownCaller({ caller }: CalledBy, { state }: Pick<AuthTable, "state">): Caller {
  if (caller === null && state.mode !== "Off") {
    throw new RpcError(
      RPC_CODE.UNAVAILABLE,
      "etcdserver: users have been enabled since the call began",
    );
  }
  return caller ?? ANONYMOUS;
}

/**
 * To be called right before the keys are read: then the rights are at least as new as the state. As
 * in etcd, a wrong request is refused as such before its permissions count.
 *
 * @throws RpcError
 */
export function checkRead(keys: RequestedKeys, call: CalledBy, { auth }: Authorizing): void {
  throwIf(whyNotValidKey(keys.key) ?? auth.whyNotRead(keys, knownCaller(call, auth)));
}

/** The same for a transaction that only reads. */
export function checkReadCommand(command: KvCommand, call: CalledBy, { auth }: Authorizing): void {
  throwIf(auth.whyNotCommand(command, knownCaller(call, auth)));
}

/** The same for all keys of leases. */
export function checkLeases(
  ids: Iterable<LeaseId>,
  call: CalledBy & { readonly use: "read" | "write" },
  { auth }: Authorizing,
): void {
  throwIf(auth.whyNotUseLeases(ids, knownCaller(call, auth), call.use));
}

/** @throws RpcError unless the caller may do everything. */
export function checkRoot(
  call: CalledBy,
  { auth }: { readonly auth: Pick<AuthTable, "state"> },
): void {
  const refusal = whyNotCall("root", knownCaller(call, auth), auth.state);
  if (refusal !== null) {
    throw refusal;
  }
}

/**
 * Spares the log what its members would refuse. If this member refuses it, it first learns what
 * others have confirmed. The members check again when they apply the command, but not the limit of
 * a tenant's bytes.
 *
 * @throws RpcError
 */
export async function checkWrite(
  command: KvCommand,
  call: CalledBy & { readonly deadlineMs: number },
  { machine, node }: { readonly machine: MeasuredMachine; readonly node: Pick<ServedNode, "read"> },
): Promise<void> {
  const { auth } = machine;
  const by = knownCaller(call, auth);
  if (auth.whyNotCommand(command, by) !== null) {
    await node.read({ deadlineMs: call.deadlineMs });
    throwIf(auth.whyNotCommand(command, by));
  }
  checkStorage(command, by, machine);
}

function throwIf(refusal: ProposalRefusal | null): void {
  if (refusal !== null) {
    throw rejectionError(refusal.code, refusal.message);
  }
}
