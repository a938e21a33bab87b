import type { RpcContext, RpcMethod, RpcService } from "../../grpc/rpc.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { CLUSTER, NEEDS_PASSWORD, REVOKED, tenantOfCaller } from "../../model/caller.ts";
import type { AuthTable } from "../../state-machine/kv/auth/auth-table.ts";
import type { Clock } from "../../utils/clock.ts";
import { type Callers, type TokenHolder, whyNotAnonymousCall, whyNotCall } from "../auth/callers.ts";
import { type MethodRule, ruleOf } from "../auth/method-rules.ts";
import { asTenant, TENANT_HEADER, withoutTenants } from "../auth/named-tenant.ts";
import { servesSpaces, whyNotEnter } from "../spaces/closed-calls.ts";
import { toResumable } from "../resumable-stream.ts";
import { pauseAtFreshFence } from "../spaces/fence-pause.ts";

/**
 * How long the watches of a refused certificate wait for their refusal. kube-apiserver opens such a
 * watch again without a pause, which would keep the member busy until it has a new certificate.
 */
const REFUSED_WATCH_MS = 1000;

export interface GuardDependencies {
  readonly access: Pick<TokenHolder, "running" | "anonymousCalls">;
  readonly callers: Pick<Callers, "identify">;
  /** Times the delay of refused watches, and of calls to a fenced key space. */
  readonly clock?: Clock;
}

/**
 * Wraps a service with authentication. The wrapper sets `context.caller` for each call, and refuses
 * the call if that caller may not use the method at all.
 */
export function guardService(service: RpcService, dependencies: GuardDependencies): RpcService {
  const guarded = (method: RpcMethod): RpcMethod => {
    const guard = new MethodGuard({ service: service.name, method }, dependencies);
    if (method.kind === "unary") {
      return {
        kind: "unary",
        name: method.name,
        // Checks the caller's permissions and then runs the method. This is not an async function,
        // because most permission checks finish at once and need no promise.
        call: (request, context) => {
          const waiting = guard.admit(context);
          return waiting === null
            ? method.call(request, context)
            : waiting.then(() => method.call(request, context));
        },
      };
    }
    return {
      ...method,
      kind: "stream",
      call: (requests, context) => {
        const waiting = guard.admit(context);
        return waiting === null
          ? method.call(requests, context)
          : after(waiting.catch(throwResumable), () =>
              method.call(guard.paced(requests, context), context),
            );
      },
    };
  };
  return { ...service, methods: service.methods.map(guarded) };
}

/**
 * Wraps a service so that every call runs as the cluster itself, which has root permissions. Use it
 * only on a port that requires the cluster's admin token.
 */
export function actAsCluster(service: RpcService): RpcService {
  return {
    ...service,
    methods: service.methods.map((method) =>
      method.kind === "unary"
        ? {
            kind: "unary",
            name: method.name,
            call: (request, context) => method.call(request, asCluster(context)),
          }
        : {
            ...method,
            kind: "stream",
            call: (requests, context) => method.call(requests, asCluster(context)),
          },
    ),
  };
}

function asCluster(context: RpcContext): RpcContext {
  context.caller = CLUSTER;
  return context;
}

/** The read that precedes a second check fails at a member that cannot serve. */
function throwResumable(error: unknown): never {
  throw toResumable(error);
}

async function* after(
  waiting: Promise<void>,
  call: () => AsyncIterable<Uint8Array>,
): AsyncIterable<Uint8Array> {
  await waiting;
  yield* call();
}

class MethodGuard {
  readonly #name: string;
  readonly #rule: MethodRule;
  /** The kind of the call, or null if the method also works while its key space is closed. */
  readonly #spaceCall: "unary" | "stream" | null;
  readonly #dependencies: GuardDependencies;

  constructor(
    { service, method }: { readonly service: string; readonly method: RpcMethod },
    dependencies: GuardDependencies,
  ) {
    this.#name = `${service}/${method.name}`;
    this.#rule = ruleOf(service, method.name);
    const kind = method.kind === "unary" || method.shape === "unary" ? "unary" : "stream";
    this.#spaceCall = servesSpaces(service, method.name) ? kind : null;
    this.#dependencies = dependencies;
  }

  /**
   * Returns null if the call may begin at once. Otherwise returns a promise that checks again after
   * a linearizable read, because this member may not yet have applied a new user or role. The
   * promise rejects with an RpcError if the call is still not allowed.
   */
  admit(context: RpcContext): Promise<void> | null {
    if (this.#rule === "open") {
      return null;
    }
    if (this.#identify(context) !== null || context.caller?.kind === "unproven") {
      return this.#admitLater(context);
    }
    this.#noteAdmitted(context);
    return null;
  }

  /**
   * Delays a stream's requests if its certificate is refused. The stream itself begins at once, so
   * that its memory counts against the share of clients without a login.
   */
  paced(requests: AsyncIterable<Uint8Array>, { caller }: RpcContext): AsyncIterable<Uint8Array> {
    const { clock } = this.#dependencies;
    if (clock === undefined || (caller !== REVOKED && caller !== NEEDS_PASSWORD)) {
      return requests;
    }
    const pause = new Promise<void>((resolve) => void clock.after(REFUSED_WATCH_MS, resolve));
    return after(pause, () => requests);
  }

  async #admitLater(context: RpcContext): Promise<void> {
    context.trace?.enter("consensus");
    await this.#dependencies.access.running().node.read({ deadlineMs: context.deadlineMs });
    context.trace?.enter("other");
    const refusal = this.#identify(context);
    if (refusal !== null) {
      this.#noteAnonymous(context);
      const { clock } = this.#dependencies;
      if (clock !== undefined) {
        await pauseAtFreshFence(refusal, this.#auth()?.state.closed ?? null, clock);
      }
      throw refusal;
    }
    this.#noteAdmitted(context);
  }

  /** Sets `context.caller`. Returns why that caller may not make the call, or null if it may. */
  #identify(context: RpcContext): RpcError | null {
    const table = this.#auth();
    const tenant = context.header(TENANT_HEADER);
    if (table === null || table.state.mode === "Off") {
      context.caller = null;
      return tenant === null ? this.#whyNotEnter(context, table) : withoutTenants();
    }
    const auth = table.state;
    context.caller = this.#dependencies.callers.identify(context, auth);
    const caller = tenant === null ? context.caller : asTenant(context.caller, tenant, auth);
    if (caller instanceof RpcError) {
      return caller;
    }
    context.caller = caller;
    return (
      whyNotCall(this.#rule, caller, auth) ??
      whyNotAnonymousCall(this.#rule, caller, table) ??
      this.#whyNotEnter(context, table)
    );
  }

  #whyNotEnter(context: RpcContext, table: AuthTable | null): RpcError | null {
    return table === null || this.#spaceCall === null
      ? null
      : whyNotEnter(context, table.state, this.#spaceCall);
  }

  #noteAdmitted(context: RpcContext): void {
    this.#noteAnonymous(context);
    const tenant = tenantOfCaller(context.caller);
    if (tenant !== null && context.header(TENANT_HEADER) !== null) {
      context.setTrailer(TENANT_HEADER, tenant.prefix);
    }
  }

  #noteAnonymous({ caller, peer }: Pick<RpcContext, "caller" | "peer">): void {
    if (caller?.kind === "anonymous") {
      this.#dependencies.access.anonymousCalls.note(this.#name, peer);
    }
  }

  /** Returns the users and roles, or null for a custom state machine, which has no users. */
  #auth(): AuthTable | null {
    return this.#dependencies.access.running().kv?.auth ?? null;
  }
}
