/** Decides which calls a closed keyspace refuses. Writes are checked again when applied. */
import { ARCHIVE, ELECTION, KV, LEASE, LOCK, MAINTENANCE, WATCH } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type Caller, tenantOfCaller } from "../../model/caller.ts";
import { type ClosedReason, closureOf, isOpen, isOwnersReason } from "../../model/closure.ts";
import { CAUSES, CLOSED_REASONS_TRAILER, toReasonsTrailer } from "../../model/closure-texts.ts";
import {
  CLOSED_KEYSPACE_HEADER,
  closedText,
  type Gate,
  WHOLE_KEYSPACE,
} from "../../model/keyspaces.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { ClosedKeyspaces, KEYSPACE_CLOSED } from "../../state-machine/kv/auth/closed-keyspaces.ts";
import type { KvCommand } from "../../state-machine/kv/commands/operations.ts";

/** The services and methods that serve a keyspace's keys or leases. */
const OF_KEYSPACES: ReadonlySet<string> = new Set([
  KV.name,
  WATCH.name,
  LEASE.name,
  MAINTENANCE.Snapshot.path,
  LOCK.name,
  ELECTION.name,
  ARCHIVE.name,
]);

/** These streams return one state, which the server or the caller has found to be complete. */
const DOWNLOADS: ReadonlySet<string> = new Set([KV.RangeStream.path, MAINTENANCE.Snapshot.path]);

type CallKind = "unary" | "stream" | "download";

export function kindOfCall(
  method: Readonly<Record<"service" | "name" | "shape", string>>,
): CallKind {
  if (method.shape === "unary") {
    return "unary";
  }
  return DOWNLOADS.has(`/${method.service}/${method.name}`) ? "download" : "stream";
}

export interface KeyspaceCall {
  readonly caller: Caller | null;
  header?(name: string): string | null;
}

export function servesKeyspaces(service: string, method: string): boolean {
  return OF_KEYSPACES.has(service) || OF_KEYSPACES.has(`/${service}/${method}`);
}

/** Returns the gates that a call must pass: the whole cluster's, and that of its tenant. */
function gatesOf({ caller }: KeyspaceCall, auth: AuthState): readonly Gate[] {
  const tenant = tenantOfCaller(caller);
  return [WHOLE_KEYSPACE, ...(tenant === null ? [] : [tenant.prefix])].map((keyspace) =>
    auth.gateOf(keyspace),
  );
}

/** Returns the first revision at which the caller may start a watch. */
export function historyFromFor(call: KeyspaceCall, auth: AuthState): number {
  return Math.max(...gatesOf(call, auth).map(({ historyFrom }) => historyFrom));
}

/**
 * Returns the error for a call to a closed keyspace, or null if the call may proceed. etcd's
 * clients move to their next endpoint after these errors, which differ for unary calls and for
 * streams.
 */
export function whyNotEnter(call: KeyspaceCall, auth: AuthState, kind: CallKind): RpcError | null {
  if (auth.gates.size === 0) {
    return null;
  }
  const whole = auth.gateOf(WHOLE_KEYSPACE);
  // Nobody may watch a whole cluster while its last revision can still change.
  if ((kind === "stream" && whole.state === "target") || barring(call, whole, auth).length > 0) {
    return failoverError(whole.state, kind, {});
  }
  const tenant = tenantOfCaller(call.caller);
  if (tenant === null) {
    return null;
  }
  const gate = auth.gateOf(tenant.prefix);
  const barred = barring(call, gate, auth);
  const [first] = barred;
  if (first === undefined) {
    return null;
  }
  const trailers = reasonsTrailer(tenant.prefix, gate);
  if (!barred.every(isOwnersReason)) {
    return failoverError(gate.state === "target" ? "target" : "fenced", kind, trailers);
  }
  // No other endpoint serves this tenant, so its calls get an error that is not retried.
  const code = kind === "unary" ? RPC_CODE.FAILED_PRECONDITION : RPC_CODE.UNAVAILABLE;
  return new RpcError(code, `etcdserver: ${CAUSES[first]}`, { trailers });
}

function failoverError(state: string, kind: CallKind, more: RpcError["trailers"]): RpcError {
  const trailers = { ...more, [CLOSED_KEYSPACE_HEADER]: state };
  return kind === "unary"
    ? new RpcError(RPC_CODE.FAILED_PRECONDITION, KEYSPACE_CLOSED.message, { trailers })
    : new RpcError(RPC_CODE.UNAVAILABLE, `etcdserver: ${closedText(state)}`, { trailers });
}

function reasonsTrailer(prefix: string, gate: Gate): RpcError["trailers"] {
  return { [CLOSED_REASONS_TRAILER]: toReasonsTrailer(closureOf(gate).reasons, prefix) };
}

/**
 * Root's write to the keys of a closed tenant is refused when it is applied, with a fixed text.
 * This adds the tenant and its reasons to such an error, and returns any other error unchanged.
 */
export function withClosedReasons(error: RpcError, command: KvCommand, auth: AuthState): RpcError {
  if (error.message !== KEYSPACE_CLOSED.message) {
    return error;
  }
  for (const [prefix, gate] of auth.gates) {
    const closed = ClosedKeyspaces.of(new Map([[prefix, gate]]), auth.tenants);
    if (prefix !== WHOLE_KEYSPACE && closed?.refuses(command, { get: () => null }) === true) {
      const trailers = { ...error.trailers, ...reasonsTrailer(prefix, gate) };
      const { code, message, mayHaveWritten } = error;
      return new RpcError(code, message, { trailers, mayHaveWritten });
    }
  }
  return error;
}

/**
 * Checks that the caller's keyspace is open. A linearizable read must call this after it has caught
 * up, because the clients may be writing to another copy by then.
 *
 * @throws RpcError
 */
export function checkOpen(call: KeyspaceCall, auth: AuthState, kind: "unary" | "stream"): void {
  const refusal = whyNotEnter(call, auth, kind);
  if (refusal !== null) {
    throw refusal;
  }
}

/** Returns the reasons of a gate that keep this call out. */
function barring(call: KeyspaceCall, gate: Gate, auth: AuthState): readonly ClosedReason[] {
  return isOpen(gate) ? [] : closureOf(gate).reasons.filter((one) => !passes(call, one, auth));
}

function passes(call: KeyspaceCall, reason: ClosedReason, auth: AuthState): boolean {
  if (isOwnersReason(reason)) {
    // Root can still act as the tenant to save its keys. The tenant's own login never passes.
    return call.caller?.kind !== "user" || auth.tenantOf(call.caller.name) === null;
  }
  const accepted = call.header?.(CLOSED_KEYSPACE_HEADER) ?? null;
  if (reason !== "fenced") {
    return accepted === "target";
  }
  // Backups use the admin token, and continue while the data is complete.
  const hasToken =
    (call.caller === null || call.caller.kind === "cluster") &&
    call.header?.("authorization")?.startsWith("Bearer ") === true;
  return accepted !== null || hasToken;
}
