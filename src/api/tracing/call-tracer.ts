import { KV } from "../../gen/methods.ts";
import type { RpcMethod, TracedCall, Tracer } from "../../grpc/rpc.ts";
import { RPC_CODE, rpcCodeName } from "../../grpc/rpc-error.ts";
import type { AuditedWrite, CallPhase, CallTrace, TracedKeys } from "../../model/call-trace.ts";
import { CLUSTER, tenantOfCaller } from "../../model/caller.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { BusyTime } from "../../utils/busy-time.ts";
import type { Clock } from "../../utils/clock.ts";
import { translationOf } from "../tenants/key-translation.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import type { Activity } from "../usage/activity.ts";
import type { AuditEvent, AuditLog } from "./audit-log.ts";
import { auditCall, auditEventOf } from "./audited-calls.ts";
import { auditWrite } from "./audited-writes.ts";
import { callerFields, keyFields, type LogFields } from "./log-fields.ts";
import type { SlowLog } from "./slow-log.ts";

/** A call counts as delayed if it has waited in queues for this long. */
const DELAYED_MS = 10;

/** The causes to which a call's time is attributed. */
const CAUSES = ["queue", "consensus", "disk", "reading", "sending", "other"] as const;
type Cause = (typeof CAUSES)[number];

export interface Tracing {
  /** Calls that take longer than this are logged. 0 turns the slow-request log off. */
  readonly slowMs: number;
  readonly auditedPrefixes: readonly Uint8Array[];
  readonly clock: Pick<Clock, "now">;
  readonly diskTime: Pick<BusyTime, "totalMs">;
  readonly slow: SlowLog;
  readonly audit: AuditLog;
  readonly activity: Pick<Activity, "note">;
  readonly meters: Pick<UserMeters, "of">;
  readonly machine: () => Pick<KvStateMachine, "auth" | "hasLeaseKeyWith" | "readRows"> | null;
}

interface TracedMethod {
  readonly name: string;
  readonly port: "client" | "admin";
  readonly event: AuditEvent | null;
  readonly slowMs: number;
  readonly tracing: Tracing;
}

/** Returns the function that begins the trace of each call of a method. */
export function createTracer(
  { service, name, kind }: Pick<RpcMethod, "name" | "kind"> & { readonly service: string },
  port: TracedMethod["port"],
  tracing: Tracing,
): Tracer {
  // The other streaming methods, such as watches and locks, are meant to take long.
  const isTimed = port === "client" && (kind === "unary" || name === KV.RangeStream.name);
  const method = {
    name: `${service}/${name}`,
    port,
    event: auditEventOf(port, service, name),
    slowMs: isTimed && tracing.slowMs > 0 ? tracing.slowMs : Number.POSITIVE_INFINITY,
    tracing,
  };
  return (call, nowMs = tracing.clock.now()) => new Trace(call, method, nowMs);
}

/** Every call has a trace, so it only stores numbers and references until something is logged. */
class Trace implements CallTrace {
  keys: TracedKeys | null = null;
  rowsRead = 0;
  bytes = 0;
  readonly #call: TracedCall;
  readonly #method: TracedMethod;
  /** The milliseconds for each of CAUSES. Named fields would box each number. */
  readonly #spentMs: number[] = [0, 0, 0, 0, 0, 0];
  readonly #startMs: number;
  #phase: CallPhase = "other";
  #phaseStartMs: number;
  #diskBeforeMs = 0;
  #request: unknown = null;

  constructor(call: TracedCall, method: TracedMethod, startMs: number) {
    this.#call = call;
    this.#method = method;
    this.#startMs = startMs;
    this.#phaseStartMs = this.#startMs;
  }

  enter(phase: CallPhase, nowMs: number = this.#method.tracing.clock.now()): void {
    const diskNowMs = this.#method.tracing.diskTime.totalMs(nowMs);
    // While the run loop writes, every call that needs the loop is waiting for the disk.
    const diskMs = this.#phase === "consensus" ? diskNowMs - this.#diskBeforeMs : 0;
    this.#spend("disk", diskMs);
    this.#spend(this.#phase, nowMs - this.#phaseStartMs - diskMs);
    this.#phase = phase;
    this.#phaseStartMs = nowMs;
    this.#diskBeforeMs = diskNowMs;
  }

  #spend(cause: Cause, ms: number): void {
    if (ms > 0) {
      const at = CAUSES.indexOf(cause);
      this.#spentMs[at] = (this.#spentMs[at] ?? 0) + ms;
    }
  }

  #spentOn(cause: Cause): number {
    return this.#spentMs[CAUSES.indexOf(cause)] ?? 0;
  }

  announce(request: Readonly<Record<string, number>>): void {
    this.#method.tracing.audit.record("admin", { ...this.#origin(), outcome: "STARTED", request });
  }

  requested(message: unknown): void {
    if (this.#method.event !== null) {
      this.#request ??= message;
    }
  }

  proposing(command: Uint8Array): AuditedWrite | null {
    const { auditedPrefixes: prefixes, audit } = this.#method.tracing;
    const machine = prefixes.length === 0 ? null : this.#method.tracing.machine();
    return (
      machine &&
      auditWrite(command, {
        prefixes,
        machine,
        audit,
        translation: translationOf(this.#call),
        origin: () => this.#origin(),
      })
    );
  }

  end(code: number, nowMs?: number): void {
    const { port, event, slowMs, tracing } = this.#method;
    const { caller } = this.#call;
    this.enter("other", nowMs);
    if (code === RPC_CODE.UNAUTHENTICATED || caller?.kind === "unproven") {
      this.#audit("loginFailed", RPC_CODE.UNAUTHENTICATED);
    } else if (event !== null) {
      this.#audit(event, code);
    } else {
      this.#auditVisit(code);
    }
    if (port === "admin") {
      return;
    }
    const isDelayed = this.#spentOn("queue") >= DELAYED_MS;
    const isRefused = code === RPC_CODE.RESOURCE_EXHAUSTED;
    if (isDelayed || isRefused) {
      tracing.meters.of(caller)?.noteHeldBack(isRefused ? "refused" : "delayed");
    }
    tracing.activity.note(this, caller, isRefused ? "refused" : isDelayed ? "delayed" : null);
    if (this.#phaseStartMs - this.#startMs > slowMs) {
      tracing.slow.record(caller?.kind === "user" ? caller.name : "", () => this.#slowFields(code));
    }
  }

  /** Whoever gets past the check of the admin port has the cluster's token. */
  #identified(): TracedCall {
    const { caller, identity, peer } = this.#call;
    return { identity, peer, caller: caller ?? (this.#method.port === "admin" ? CLUSTER : null) };
  }

  #origin(): LogFields {
    return { method: this.#method.name, ...callerFields(this.#identified()) };
  }

  #audit(event: AuditEvent, code: number): void {
    const { name: method, tracing } = this.#method;
    const isUser = (name: string): boolean =>
      tracing.machine()?.auth.state.users.has(name) === true;
    const request = event === this.#method.event ? this.#request : null;
    auditCall({ event, method, call: this.#identified(), request, code }, { ...tracing, isUser });
  }

  /** Records a call in which the owner acts as a tenant, as `tenant save` and `restore` do. */
  #auditVisit(code: number): void {
    const { caller } = this.#call;
    const { audit, machine } = this.#method.tracing;
    const tenant = tenantOfCaller(caller)?.prefix;
    if (
      tenant !== undefined &&
      (caller?.kind !== "user" || machine()?.auth.state.tenantOf(caller.name) === null)
    ) {
      audit.recordRepeatable("admin", { ...this.#origin(), tenant, outcome: rpcCodeName(code) });
    }
  }

  #slowFields(code: number): LogFields {
    const spent = CAUSES.map((cause) => [cause, this.#spentOn(cause)] as const);
    return {
      ...this.#origin(),
      ...(this.keys === null ? {} : keyFields(this.keys)),
      rowsRead: this.rowsRead,
      bytes: this.bytes,
      outcome: rpcCodeName(code),
      durationMs: Math.round(this.#phaseStartMs - this.#startMs),
      cause: spent.reduce((longest, one) => (one[1] > longest[1] ? one : longest))[0],
      ...Object.fromEntries(spent.map(([phase, ms]) => [`${phase}Ms`, Math.round(ms)])),
    };
  }
}
