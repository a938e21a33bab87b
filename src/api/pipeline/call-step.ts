import type { RpcContext, RpcMethod, RpcShape, Tracer } from "../../grpc/rpc.ts";

export type Messages = AsyncIterable<Uint8Array>;

/** One step of a pipeline. It has the hooks that it needs, which run in the order below. */
export interface CallStep {
  /** Begins the trace of each call of a method. The gRPC server ends it. */
  readonly tracerOf?: (method: StepMethod) => Tracer;
  /**
   * Checks a call's headers before any of its messages is read into memory.
   *
   * @throws RpcError to refuse the call.
   */
  readonly checkHeaders?: (call: Pick<RpcContext, "header">, service: string) => void;
  /** Returns what the step does before each call of a method, or null if it skips that method. */
  readonly before?: (method: StepMethod) => Enter | null;
}

/** What a step knows about a method. */
export interface StepMethod extends Pick<RpcMethod, "kind" | "name"> {
  readonly service: string;
  /** What the client sees. A unary method without a timeout, such as Lock, runs as a stream. */
  readonly shape: RpcShape;
  readonly isEtcd: boolean;
}

/**
 * Lets a call enter a step. It returns null to pass the call on, throws to refuse it, and returns a
 * promise only if the call must wait. A step that has more to do later returns a `Visit`.
 * `requestBytes` is 0 and `request` is missing for a stream, whose requests arrive later.
 */
export type Enter = (
  context: RpcContext,
  requestBytes: number,
  request?: Uint8Array,
) => Visit | null | Promise<Visit | null>;

/** What a step does during the rest of one call. */
export interface Visit {
  /** Replaces a stream's context for the later steps and the method. */
  readonly context?: RpcContext;
  /** Runs the rest of a stream, which is `next`, in order to delay its messages or to end it. */
  around?(requests: Messages, next: (requests: Messages) => Messages): Messages;
  /** Is told the size of each response, except those that a `writingMethod` sends. */
  response?(bytes: number): void;
  failed?(error: unknown): void;
  /** Is called when the call has ended, whether or not it has failed. */
  leave?(): void;
}
