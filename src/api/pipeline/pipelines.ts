import { PEER_MODE_TRAILER, type PeerMode } from "../../tls/policy.ts";
import type { AdminToken } from "../admin-token.ts";
import type { ServiceEnvironment } from "../service-environment.ts";
import { createTracer, type Tracing } from "../tracing/call-tracer.ts";
import { admitCaller } from "./admit-caller.ts";
import { actAsCluster, authenticate, requireToken } from "./authenticate.ts";
import type { CallStep } from "./call-step.ts";
import { refuseClosed } from "./refuse-closed.ts";
import { requireLeader } from "./require-leader.ts";
import { chargeParty, limitUser, shareFairly } from "./user-steps.ts";

export type Pipelines = Readonly<
  Record<"client" | "health" | "admin" | "withdrawn" | "peer", readonly CallStep[]>
>;

/**
 * Lists, from first to last, the steps that a call passes before it reaches its method. Unary and
 * streaming calls pass the same steps, and so do JSON calls over HTTP.
 *
 * To check something for all calls of clients, write a `CallStep` and add it to the list `client`.
 */
export function createPipelines(
  environment: ServiceEnvironment,
  {
    tracing,
    token,
    peerMode = () => "Off",
  }: {
    readonly tracing: Tracing;
    readonly token: Pick<AdminToken, "accepts">;
    readonly peerMode?: () => PeerMode;
  },
): Pipelines {
  const { meters, memberAuth } = environment;
  const checkCaller =
    memberAuth === undefined ? authenticate(environment) : admitCaller(memberAuth);
  const trace = (port: "client" | "admin"): CallStep => ({
    tracerOf: (method) => createTracer(method, port, tracing),
  });
  const admin = [trace("admin"), requireToken(token)];
  return {
    client: [
      // Begin the trace, from which the slow-request log and the audit log are written.
      trace("client"),
      // Set `context.caller`, and refuse a caller that may not use the method at all.
      checkCaller,
      // Refuse the call while a migration or a restore has closed the cluster or the tenant.
      refuseClosed(environment),
      // Set `context.party`, and count the connection and the request's memory against it.
      chargeParty(meters),
      // Count the user's calls and bytes, and enforce its limits on calls per second and streams.
      limitUser(meters),
      // Delay the unary calls of a user that causes more than its share of all users' work.
      shareFairly(meters),
      // Refuse a client that requires a leader while this member knows none.
      requireLeader(environment),
    ],
    // gRPC's own health and reflection services, on the client port.
    health: [checkCaller],
    admin,
    // The client services through which the admin port reads the data of a withdrawn member.
    withdrawn: [...admin, actAsCluster()],
    peer: [requireToken(token, () => ({ [PEER_MODE_TRAILER]: peerMode() }))],
  };
}
