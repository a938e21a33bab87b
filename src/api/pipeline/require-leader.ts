import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { InnerContext, type RpcContext } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import type { NodeAccess } from "../node-access.ts";
import { PolledStreams } from "../polled-streams.ts";
import { checkServedState } from "../served-state.ts";
import { NO_LEADER_TEXT } from "../status.ts";
import type { CallStep, Enter, Messages, StepMethod, Visit } from "./call-step.ts";
import { isRenewal } from "./user-steps.ts";

/**
 * Metadata of etcd clients (`clientv3.WithRequireLeader`): a node that knows no leader must refuse
 * the call at once, so that the client tries another member.
 */
const REQUIRE_LEADER_HEADER = "hasleader";

/**
 * How often a node checks that it can serve, while streams that need a leader are open. A client
 * with a short lease has little time left to renew it elsewhere.
 */
const LOOK_INTERVAL_MS = 200;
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

interface LeaderDependencies extends Pick<NodeAccess, "running"> {
  readonly clock: Pick<Clock, "now" | "every">;
}

/**
 * Refuses a call of an etcd service with UNAVAILABLE if its client requires a leader while this
 * node knows none. An open stream that requires one is aborted when the node has known no leader
 * for some time. Such streams, and all lease streams, are also refused and aborted while the node
 * refuses clients because it cannot serve.
 *
 * The step also refuses all new streams while this member has not yet received the cluster's data,
 * because a client stays with the member of its stream for a long time.
 */
export function requireLeader(dependencies: LeaderDependencies): CallStep {
  const streams = new LeaderStreams(dependencies);
  const checkLeader = (context: RpcContext): null => {
    if (requiresLeader(context) && dependencies.running().node.leadership().leader === null) {
      throw noLeader();
    }
    return null;
  };
  const beforeStream = (method: StepMethod): Enter => {
    const returns = new Returns();
    // Renewals need the leader, whether or not the client says so.
    const isLease = isRenewal(method);
    return (context) => {
      const { node } = dependencies.running();
      checkServedState(node.appliedState());
      const isRequired = requiresLeader(context);
      if (!isRequired && !isLease) {
        return null;
      }
      checkLeader(context);
      const { serving } = node.leadership();
      if (serving.kind !== "refusing") {
        return streams.add(context);
      }
      if (!isRequired) {
        return { around: (requests) => failFirstRequest(requests, cannotServe(serving.reason)) };
      }
      const isStuck = !isLease && returns.isTooOften(context.peer, serving.forMs);
      throw isStuck ? noLeader() : cannotServe(serving.reason);
    };
  };
  return {
    before: (method) => {
      const enter = method.kind === "unary" ? checkLeader : beforeStream(method);
      return method.isEtcd ? enter : null;
    },
  };
}

function requiresLeader(context: RpcContext): boolean {
  return context.header(REQUIRE_LEADER_HEADER) === "true";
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
function failFirstRequest(requests: Messages, refusal: RpcError): Messages {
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

/** The context of a stream that needs the leader, through which the server can end the stream. */
class LeaderStream extends InnerContext {
  readonly isRequired: boolean;
  #failure: { readonly reason: unknown } | null = null;
  readonly #callbacks: ((reason: unknown) => void)[] = [];

  constructor(context: RpcContext) {
    super(context, () => {
      const leaderless = new AbortController();
      this.onServerEnd((reason) => leaderless.abort(reason));
      return AbortSignal.any([context.signal, leaderless.signal]);
    });
    this.isRequired = requiresLeader(context);
  }

  onServerEnd(callback: (reason: unknown) => void): void {
    if (this.#failure === null) {
      this.#callbacks.push(callback);
    } else {
      callback(this.#failure.reason);
    }
  }

  fail(reason: unknown): void {
    this.#failure ??= { reason };
    for (const callback of this.#callbacks.splice(0)) {
      callback(reason);
    }
  }
}

/** Tracks the open gRPC streams that need the leader, and ends them if this node has lost it. */
class LeaderStreams {
  readonly #dependencies: LeaderDependencies;
  readonly #open: PolledStreams<LeaderStream>;
  #leaderSeenMs = 0;

  constructor(dependencies: LeaderDependencies) {
    this.#dependencies = dependencies;
    this.#open = new PolledStreams(LOOK_INTERVAL_MS, dependencies.clock, () => this.#look());
  }

  add(context: RpcContext): Visit {
    if (this.#open.streams.size === 0) {
      this.#leaderSeenMs = this.#dependencies.clock.now();
    }
    const stream = new LeaderStream(context);
    this.#open.add(stream);
    return { context: stream, leave: () => this.#open.delete(stream) };
  }

  #look(): void {
    const status = this.#dependencies.running().node.status();
    checkServedState(status);
    const { leader, serving } = status;
    const nowMs = this.#dependencies.clock.now();
    if (leader !== null) {
      this.#leaderSeenMs = nowMs;
    }
    const refusal = serving.kind === "refusing" ? cannotServe(serving.reason) : null;
    if (refusal === null && nowMs - this.#leaderSeenMs < LEADERLESS_MAX_MS) {
      return;
    }
    for (const stream of this.#open.streams) {
      const reason = stream.isRequired && leader === null ? noLeader() : refusal;
      if (reason !== null) {
        stream.fail(reason);
      }
    }
  }
}
