import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcMethod, type RpcService, withSignal } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import type { NodeAccess } from "../node-access.ts";
import { checkServedState } from "../served-state.ts";
import { NO_LEADER_TEXT } from "../status.ts";

/**
 * Metadata of etcd clients (`clientv3.WithRequireLeader`): a node that knows no leader must refuse
 * the call at once, so that the client tries another member.
 */
const REQUIRE_LEADER_HEADER = "hasleader";

/** How often a node checks that it knows a leader, while streams that require a leader are open. */
const LOOK_INTERVAL_MS = 500;
/**
 * How long the node may know no leader before it ends the streams that require one. A normal
 * election is shorter, and ending the streams during it would only make all clients reconnect.
 */
const LEADERLESS_MAX_MS = 3000;

export interface LeaderRequirementDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "now" | "every">;
}

/**
 * Wraps a service so that a call that requires a leader fails at once with UNAVAILABLE while this
 * node knows no leader. An open stream that requires one is aborted when the node has known no
 * leader for some time. Other calls wait for a leader until their deadline.
 *
 * The wrapper also refuses all new streams while this member has not yet received the cluster's
 * data, because a client stays with the member of its stream for a long time.
 */
export function honorLeaderRequirement(
  service: RpcService,
  dependencies: LeaderRequirementDependencies,
): RpcService {
  const { access } = dependencies;
  const requiresLeader = (context: RpcContext): boolean =>
    context.header(REQUIRE_LEADER_HEADER) === "true";
  const isRefused = (context: RpcContext): boolean =>
    requiresLeader(context) && access.running().node.status().leader === null;
  const streams = new LeaderStreams(dependencies);
  const guarded = (method: RpcMethod): RpcMethod =>
    method.kind === "stream"
      ? {
          ...method,
          kind: "stream",
          call: (requests, context) => {
            checkServedState(access.running().node.appliedState());
            if (!requiresLeader(context)) {
              return method.call(requests, context);
            }
            if (isRefused(context)) {
              throw noLeader();
            }
            return streams.run(context, (limited) => method.call(requests, limited));
          },
        }
      : {
          kind: "unary",
          name: method.name,
          // Refuses a unary call that requires a leader while none is known. This is not an async
          // function, which saves a promise for each of the many calls that are just passed on.
          call: (request, context) =>
            isRefused(context) ? Promise.reject(noLeader()) : method.call(request, context),
        };
  return { ...service, methods: service.methods.map(guarded) };
}

function noLeader(): RpcError {
  return new RpcError(RPC_CODE.UNAVAILABLE, NO_LEADER_TEXT);
}

/**
 * Tracks the open gRPC streams whose clients require a leader (`WithRequireLeader`), and ends them
 * if this node knows no leader for too long.
 */
class LeaderStreams {
  readonly #dependencies: LeaderRequirementDependencies;
  readonly #open = new Set<AbortController>();
  #timer: Disposable | null = null;
  #leaderSeenMs = 0;

  constructor(dependencies: LeaderRequirementDependencies) {
    this.#dependencies = dependencies;
  }

  async *run(
    context: RpcContext,
    call: (limited: RpcContext) => AsyncIterable<Uint8Array>,
  ): AsyncIterable<Uint8Array> {
    const leaderless = new AbortController();
    this.#add(leaderless);
    try {
      const signal = AbortSignal.any([context.signal, leaderless.signal]);
      yield* call({ ...withSignal(context, signal), serverLimit: leaderless.signal });
    } finally {
      this.#remove(leaderless);
    }
  }

  #add(stream: AbortController): void {
    const { clock } = this.#dependencies;
    this.#open.add(stream);
    if (this.#timer === null) {
      this.#leaderSeenMs = clock.now();
      this.#timer = clock.every(LOOK_INTERVAL_MS, () => this.#look());
    }
  }

  #remove(stream: AbortController): void {
    this.#open.delete(stream);
    if (this.#open.size === 0) {
      this.#timer?.[Symbol.dispose]();
      this.#timer = null;
    }
  }

  #look(): void {
    const { access, clock } = this.#dependencies;
    let reason: unknown = null;
    try {
      const status = access.running().node.status();
      checkServedState(status);
      if (status.leader !== null) {
        this.#leaderSeenMs = clock.now();
      } else if (clock.now() - this.#leaderSeenMs >= LEADERLESS_MAX_MS) {
        reason = noLeader();
      }
    } catch (error) {
      reason = error;
    }
    if (reason !== null) {
      for (const stream of this.#open) {
        stream.abort(reason);
      }
    }
  }
}
