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

/** Renewals need the leader, whether or not the client says so. */
const LEASE_STREAM = "LeaseKeepAlive";

/**
 * How often a node checks that it can serve, while streams that need a leader are open. A client
 * with a short lease has little time left to renew it elsewhere.
 */
const LOOK_INTERVAL_MS = 250;
/**
 * How long the node may know no leader before it ends the streams that require one. A normal
 * election is shorter, and ending the streams during it would only make all clients reconnect.
 */
const LEADERLESS_MAX_MS = 3000;
/**
 * A member that knows a leader, but cannot serve, refuses watches with an error after which clients
 * resume them elsewhere by themselves. A client that keeps coming back may know no other member, so
 * it is told "no leader", which Go and Java clients pass to the application. That happens once the
 * member has refused for RETURNS_MS, and one connection has tried RETURNS_MAX times in such a
 * period.
 */
const RETURNS_MS = 3000;
const RETURNS_MAX = 8;

export interface LeaderRequirementDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "now" | "every">;
}

interface StreamNeeds {
  readonly requiresLeader: boolean;
  readonly isLease: boolean;
}

/**
 * Wraps a service so that a call that requires a leader fails at once with UNAVAILABLE while this
 * node knows no leader. An open stream that requires one is aborted when the node has known no
 * leader for some time. Such streams, and all lease streams, are also refused and aborted while the
 * node refuses clients because it cannot serve.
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
  const returns = new Returns();
  const guarded = (method: RpcMethod): RpcMethod =>
    method.kind === "stream"
      ? {
          ...method,
          kind: "stream",
          call: (requests, context) => {
            const { node } = access.running();
            checkServedState(node.appliedState());
            const needs = {
              requiresLeader: requiresLeader(context),
              isLease: method.name === LEASE_STREAM,
            };
            if (!needs.requiresLeader && !needs.isLease) {
              return method.call(requests, context);
            }
            const { serving } = node.status();
            if (isRefused(context)) {
              throw noLeader();
            }
            if (serving.kind === "refusing") {
              if (!needs.requiresLeader) {
                return failFirstRequest(requests, cannotServe(serving.reason));
              }
              const isStuck =
                !needs.isLease && returns.isTooOften(context.peer ?? "", serving.forMs);
              throw isStuck ? noLeader() : cannotServe(serving.reason);
            }
            return streams.run(needs, context, (limited) => method.call(requests, limited));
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

function cannotServe(reason: string): RpcError {
  return new RpcError(
    RPC_CODE.UNAVAILABLE,
    `etcdserver: this member cannot serve, so use another one: ${reason}`,
  );
}

/**
 * Refuses a stream once its first request has arrived. Python's gRPC library reports an internal
 * error, and not the stream's status, if the stream has ended before it could write.
 */
function failFirstRequest(
  requests: AsyncIterable<Uint8Array>,
  refusal: RpcError,
): AsyncIterable<Uint8Array> {
  const next = async (): Promise<never> => {
    await requests[Symbol.asyncIterator]().next();
    throw refusal;
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

/** Counts how often each connection has been refused a stream, in periods of RETURNS_MS. */
class Returns {
  readonly #counts = new Map<string, number>();
  #period = 0;

  /** Counts one more refusal. `refusingMs` is how long this member has been refusing clients. */
  isTooOften(connection: string, refusingMs: number): boolean {
    const period = Math.floor(refusingMs / RETURNS_MS);
    if (period !== this.#period) {
      this.#period = period;
      this.#counts.clear();
    }
    const count = (this.#counts.get(connection) ?? 0) + 1;
    if (period > 0) {
      this.#counts.set(connection, count);
    }
    return count >= RETURNS_MAX;
  }
}

/** Tracks the open gRPC streams that need the leader, and ends them if this node has lost it. */
class LeaderStreams {
  readonly #dependencies: LeaderRequirementDependencies;
  readonly #open = new Map<AbortController, StreamNeeds>();
  #timer: Disposable | null = null;
  #leaderSeenMs = 0;

  constructor(dependencies: LeaderRequirementDependencies) {
    this.#dependencies = dependencies;
  }

  async *run(
    needs: StreamNeeds,
    context: RpcContext,
    call: (limited: RpcContext) => AsyncIterable<Uint8Array>,
  ): AsyncIterable<Uint8Array> {
    const leaderless = new AbortController();
    this.#add(leaderless, needs);
    try {
      const signal = AbortSignal.any([context.signal, leaderless.signal]);
      yield* call({ ...withSignal(context, signal), serverLimit: leaderless.signal });
    } finally {
      this.#remove(leaderless);
    }
  }

  #add(stream: AbortController, needs: StreamNeeds): void {
    const { clock } = this.#dependencies;
    this.#open.set(stream, needs);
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
    try {
      const status = access.running().node.status();
      checkServedState(status);
      const { leader, serving } = status;
      if (leader !== null) {
        this.#leaderSeenMs = clock.now();
      }
      const isLeaderless = clock.now() - this.#leaderSeenMs >= LEADERLESS_MAX_MS;
      if (isLeaderless || serving.kind === "refusing") {
        const other = serving.kind === "refusing" ? cannotServe(serving.reason) : null;
        this.#end(({ requiresLeader }) => (requiresLeader && leader === null ? noLeader() : other));
      }
    } catch (error) {
      this.#end(() => error);
    }
  }

  /** Aborts each stream for which `reasonOf` returns a reason. */
  #end(reasonOf: (needs: StreamNeeds) => unknown): void {
    for (const [stream, needs] of this.#open) {
      const reason = reasonOf(needs);
      if (reason !== null) {
        stream.abort(reason);
      }
    }
  }
}
