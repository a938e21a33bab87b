import type { RpcContext } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { CLUSTER, NEEDS_PASSWORD, REVOKED, tenantOfCaller } from "../../model/caller.ts";
import type { Clock } from "../../utils/clock.ts";
import { pause } from "../../utils/pause.ts";
import type { AdminToken } from "../admin-token.ts";
import { type TokenHolder, whyNotAnonymousCall, whyNotCall } from "../auth/callers.ts";
import { type MethodRule, ruleOf } from "../auth/method-rules.ts";
import { asTenant, TENANT_HEADER, withoutTenants } from "../auth/named-tenant.ts";
import { toResumable } from "../resumable-stream.ts";
import type { CallStep, Messages, StepMethod, Visit } from "./call-step.ts";

/**
 * How long the watches of a refused certificate wait for their refusal. kube-apiserver opens such a
 * watch again without a pause, which would keep the member busy until it has a new certificate.
 */
const REFUSED_WATCH_MS = 1000;

export interface AuthDependencies
  extends Pick<TokenHolder, "running" | "anonymousCalls" | "callers"> {
  readonly clock: Pick<Clock, "now" | "after">;
}

/**
 * Sets `context.caller`, and refuses a caller that may not use the method at all. It refuses only
 * after a linearizable read, because this member may not yet have applied a new user or role.
 */
export function authenticate(dependencies: AuthDependencies): CallStep {
  return {
    before: (method) => {
      const rule = ruleOf(method.service, method.name);
      const name = `${method.service}/${method.name}`;
      const conclude = (context: RpcContext, refusal: RpcError | null): null => {
        const { caller } = context;
        if (caller?.kind === "anonymous") {
          dependencies.anonymousCalls.note(name, context.peer);
        }
        if (refusal !== null) {
          throw refusal;
        }
        const tenant = tenantOfCaller(caller);
        if (tenant !== null && context.header(TENANT_HEADER) !== null) {
          context.setTrailer(TENANT_HEADER, tenant.prefix);
        }
        return null;
      };
      const checkAgain = async (context: RpcContext): Promise<Visit | null> => {
        await catchUp(context, method, dependencies);
        conclude(context, identify(context, rule, dependencies));
        const isRefused = context.caller === REVOKED || context.caller === NEEDS_PASSWORD;
        return isRefused ? delayRequests(dependencies.clock) : null;
      };
      return rule === "open"
        ? null
        : (context) =>
            identify(context, rule, dependencies) === null && context.caller?.kind !== "unproven"
              ? conclude(context, null)
              : checkAgain(context);
    },
  };
}

/** Sets `context.caller`. Returns why that caller may not make the call, or null if it may. */
export function identify(
  context: RpcContext,
  rule: MethodRule,
  dependencies: AuthDependencies,
): RpcError | null {
  // A custom state machine has no users.
  const table = dependencies.running().kv?.auth;
  const tenant = context.header(TENANT_HEADER);
  if (table === undefined || table.state.mode === "Off") {
    context.caller = null;
    return tenant === null ? null : withoutTenants();
  }
  const auth = table.state;
  context.caller = dependencies.callers.identify(context, auth);
  const caller = tenant === null ? context.caller : asTenant(context.caller, tenant, auth);
  if (caller instanceof RpcError) {
    return caller;
  }
  context.caller = caller;
  return whyNotCall(rule, caller, auth) ?? whyNotAnonymousCall(rule, caller, table);
}

/**
 * Waits until this member has applied everything that was committed before the call. That fails at
 * a member that cannot serve, and a stream then ends so that its client resumes it elsewhere.
 */
export async function catchUp(
  context: RpcContext,
  { kind }: StepMethod,
  dependencies: AuthDependencies,
): Promise<void> {
  context.trace?.enter("consensus");
  try {
    await dependencies.running().node.read({ deadlineMs: context.deadlineMs });
  } catch (error) {
    throw kind === "stream" ? toResumable(error) : error;
  }
  context.trace?.enter("other");
}

/**
 * Delays only the requests of a stream. The stream itself begins at once, so that its memory counts
 * against the share of clients without a login.
 */
function delayRequests(clock: AuthDependencies["clock"]): Visit {
  const delay = pause(REFUSED_WATCH_MS, null, clock);
  async function* delayed(requests: Messages): Messages {
    await delay;
    yield* requests;
  }
  return { around: (requests, next) => next(delayed(requests)) };
}

/** Refuses calls that do not carry the cluster's admin token. */
export function requireToken(
  token: Pick<AdminToken, "accepts">,
  trailers: () => RpcError["trailers"] = () => ({}),
): CallStep {
  return {
    checkHeaders: (call, service) => {
      if (!token.accepts(call.header("authorization"))) {
        throw new RpcError(
          RPC_CODE.UNAUTHENTICATED,
          `${service} needs the cluster's admin token as metadata "authorization: Bearer <token>"`,
          { trailers: trailers() },
        );
      }
    },
  };
}

/** Runs each call as the cluster, which has root permissions. It must follow `requireToken`. */
export function actAsCluster(): CallStep {
  return {
    before: () => (context) => {
      context.caller = CLUSTER;
      return null;
    },
  };
}
