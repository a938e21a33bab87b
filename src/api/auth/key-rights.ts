import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { ANONYMOUS, type Caller } from "../../model/caller.ts";
import type { AuthTable } from "../../state-machine/kv/auth/auth-table.ts";
import type { RequestedKeys } from "../../state-machine/kv/auth/command-rights.ts";
import { whyNotValidKey } from "../../state-machine/kv/commands/command-check.ts";
import type { KvCommand, LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { KvQuery } from "../../state-machine/kv/commands/query.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import type { ServedNode } from "../served-node.ts";
import { rejectionError } from "../status.ts";
import { whyNotAnonymousCall, whyNotCall } from "./callers.ts";
import type { MethodRule } from "./method-rules.ts";
import { checkOpen, type KeyspaceCall } from "../keyspaces/closed-calls.ts";

/**
 * The part of a gRPC call's context that identifies the caller. `caller` is null if authentication
 * was off when the call began.
 */
export interface CalledBy {
  readonly caller: Caller | null;
}

/** The part of the key-value state machine that checks permissions. */
interface Authorizing {
  readonly auth: Pick<AuthTable, "state" | "whyNotRead" | "whyNotCommand" | "whyNotUseLeases">;
}

interface Admitting {
  readonly auth: Pick<AuthTable, "state" | "isKeptFromTenants">;
}

/**
 * Returns the caller of a call, which is anonymous if authentication was off when the call began.
 *
 * @throws RpcError UNAVAILABLE if authentication has been turned on since the call began. The
 * client must call again, so that it can be identified.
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
 * Checks that the caller may read the keys. Call this right before the read, so that the
 * permissions are at least as new as the data. As in etcd, an invalid request is reported before
 * missing permissions.
 *
 * @throws RpcError
 */
export function checkRead(keys: RequestedKeys, call: KeyspaceCall, { auth }: Authorizing): void {
  checkOpen(call, auth.state, "unary");
  throwIf(whyNotValidKey(keys.key) ?? auth.whyNotRead(keys, knownCaller(call, auth)));
}

/** Throws an RpcError unless the caller may run this read-only transaction. */
export function checkReadCommand(
  command: KvCommand,
  call: KeyspaceCall,
  { auth }: Authorizing,
): void {
  checkOpen(call, auth.state, "unary");
  throwIf(auth.whyNotCommand(command, knownCaller(call, auth)));
}

/** Throws an RpcError unless the caller may read or write (`use`) all keys of the given leases. */
export function checkLeases(
  ids: Iterable<LeaseId>,
  call: CalledBy & { readonly use: "read" | "write" },
  { auth }: Authorizing,
): void {
  throwIf(auth.whyNotUseLeases(ids, knownCaller(call, auth), call.use));
}

/** @throws RpcError unless the caller has root permissions. */
export function checkRoot(call: CalledBy, machine: Admitting): void {
  checkCaller("root", call, machine);
}

/**
 * Checks that the caller may still call a method with this rule. A call is admitted on the state
 * that this member has at its start, so call this again before using the state after a wait.
 *
 * @throws RpcError
 */
export function checkCaller(rule: MethodRule, call: CalledBy, { auth }: Admitting): void {
  const caller = knownCaller(call, auth);
  const refusal = whyNotCall(rule, caller, auth.state) ?? whyNotAnonymousCall(rule, caller, auth);
  if (refusal !== null) {
    throw refusal;
  }
}

/**
 * Checks permissions before a write is proposed, so that a refused write never enters the log. If
 * permissions are missing, this member first catches up with a linearizable read and checks again.
 * All members check the permissions of users again when they apply the command.
 *
 * @throws RpcError
 */
export async function checkWrite(
  command: KvCommand,
  call: CalledBy & { readonly deadlineMs: number },
  { machine, node }: { readonly machine: Authorizing; readonly node: Pick<ServedNode, "read"> },
): Promise<void> {
  const { auth } = machine;
  const by = knownCaller(call, auth);
  if (auth.whyNotCommand(command, by) !== null) {
    await node.read({ deadlineMs: call.deadlineMs });
    throwIf(auth.whyNotCommand(command, by));
  }
}

/**
 * Checks that a command or query, which `decode` returns, stays away from the data of tenants if
 * its caller is kept from them. Members do not check this when they apply a command, so call it
 * right before proposing. It does nothing for other callers.
 *
 * @throws RpcError
 */
export function checkTenantShield(
  decode: () => KvCommand | KvQuery,
  { caller }: CalledBy,
  { auth }: { readonly auth: AuthTable },
): void {
  const by = caller ?? ANONYMOUS;
  if (auth.isKeptFromTenants(by)) {
    const asked = decode();
    throwIf(
      asked.type === "range" ? auth.whyNotRead(asked.request, by) : auth.whyNotCommand(asked, by),
    );
  }
}

function throwIf(refusal: ProposalRefusal | null): void {
  if (refusal !== null) {
    throw rejectionError(refusal.code, refusal.message);
  }
}
