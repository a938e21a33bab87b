import type { Reader } from "protobufjs";
import type { Party } from "../fairness/party.ts";
import type { Identity } from "../tls/policy.ts";
import type { CallTrace } from "../model/call-trace.ts";
import type { Caller } from "../model/caller.ts";
import { limitFields } from "./field-limit.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";
import { assert } from "../utils/assert.ts";
import { relay } from "../utils/relay.ts";
import { errorText } from "../utils/thrown.ts";
import type { UnreadCall, UnreadRule } from "./unread-limit.ts";
import { UntilStopped } from "./until-stopped.ts";

/**
 * One call, as its service sees it. Services know nothing else of the protocol, so the gRPC server
 * can be replaced without changing them.
 */
export interface RpcContext extends UnreadCall {
  /**
   * The call's deadline as a time of the monotonic Clock. It is the earlier of the client's
   * deadline and the server's own. A stream has only the client's deadline, so the value can be
   * infinite.
   */
  readonly deadlineMs: number;
  /**
   * Aborted when the client has disconnected or the deadline has passed. The reason is the RpcError
   * to fail with.
   */
  readonly signal: AbortSignal;
  /**
   * Calls `callback` when the server ends a streaming call before its client does, or at once if it
   * already has. It is missing if the server never will. `signal` is aborted then too, but creating
   * an AbortSignal costs more than the rest of a short stream.
   */
  onServerEnd?(callback: (reason: unknown) => void): void;
  /** Aborted when the process stops: a stream then reads no new requests and ends. */
  readonly stopping: AbortSignal;
  /**
   * True once the client has gone, so that no response can be sent any more. It is only known for
   * unary calls.
   */
  readonly isClosed?: boolean;
  /** The IP address and port of the client's end of the connection. */
  readonly peer: string;
  /**
   * The identity in the client's TLS certificate. It is null without a certificate, and for calls
   * within the process.
   */
  readonly identity: Identity | null;
  /**
   * The authenticated user, which is set before the method is called. It is null if the port has no
   * users, or authentication is off.
   */
  caller: Caller | null;
  /**
   * On whose account the call uses shared budgets. This is the call's connection at first, and
   * becomes its user, the guests or the cluster once the caller is known.
   */
  party: Party;
  /**
   * Counts the call's connection and the memory of its requests against `party`, once that is set.
   * It is missing if the call has no connection. The memory of an exempt call is left out, so that
   * the call is neither refused nor evicted for what the party's other calls hold.
   *
   * @throws RpcError if the party has used up its share of either, or no memory is left for
   * streams.
   */
  chargeParty?(options?: { readonly isExempt: boolean }): void;
  /** Returns the first value of a text header. `name` must be in lower case. */
  header(name: string): string | null;
  /** Sets a trailer, which is sent with the status, also when the call fails. */
  setTrailer(name: string, value: string): void;
  /**
   * Calls `callback` once nothing of the gRPC call is in memory any more: its handler has returned
   * or failed, and its response was sent or never will be. If that is already so, the callback is
   * called at once.
   */
  onEnd(callback: () => void): void;
  /**
   * Offers a stream's requests to `take` as soon as they arrive, which saves several promises for
   * each. This happens only while the method waits for its next request, so the order is kept. If
   * `take` returns false, the method receives the request as usual. `take` must not throw.
   */
  offerRequests?(take: (request: Uint8Array) => boolean): void;
  /** Calls `callback` whenever a part of a stream's next request arrives that does not end it. */
  onRequestPart?(callback: () => void): void;
  /** True if a unary method may produce its response in parts (as a `DividedAnswer`). */
  readonly takesParts?: boolean;
  /** Collects what the call does. It is missing if the service is not traced. */
  readonly trace?: CallTrace | undefined;
  /** Sends a response of a streaming call. Methods get it through `writingMethod`. */
  readonly write?: WriteResponse | undefined;
}

/**
 * Sends one encoded response. Returns null if the next one may follow at once, and otherwise a
 * promise that the caller must await first. It fails with an RpcError if the call cannot continue.
 */
export type WriteResponse = (response: Uint8Array | PiecedResponse) => Promise<void> | null;

/**
 * An encoded response that is the concatenation of `pieces`. They are sent without being copied, so
 * many streams can share them, and they must never be modified.
 */
export interface PiecedResponse {
  readonly byteLength: number;
  readonly pieces: readonly Uint8Array[];
}

/** Says who makes a traced call. `caller` is set only after the trace has begun. */
export type TracedCall = Readonly<Pick<RpcContext, "caller" | "identity" | "peer">>;

/** Begins the trace of each call of one method. */
export type Tracer = (call: TracedCall, nowMs?: number) => CallTrace;

/** A response that is produced in parts, so that it is never in memory as a whole. */
export interface DividedAnswer {
  /** The total size of all parts. */
  readonly byteLength: number;
  /**
   * Yields the parts of the response. The next part is requested only when the socket has sent the
   * previous one, so it may use the same memory. It is iterated at most once.
   */
  readonly parts: AsyncIterable<Uint8Array>;
}

/** The type of a gRPC method, under the name that gRPC's standard metrics use. */
export type RpcShape = "unary" | "server_stream" | "bidi_stream";

/**
 * Requests and answers are bytes: each method encodes and decodes its own, so the gRPC server needs
 * to know no message types.
 */
export type RpcMethod =
  | {
      readonly kind: "unary";
      readonly name: string;
      call(request: Uint8Array, context: RpcContext): Promise<Uint8Array | DividedAnswer>;
    }
  | {
      readonly kind: "stream";
      readonly name: string;
      /**
       * The type under which this streaming method appears in the gRPC metrics. The default is
       * `bidi_stream`.
       */
      readonly shape?: RpcShape;
      /**
       * True if the client may stop reading for minutes instead of seconds before it is
       * disconnected. That is always so for the shape `bidi_stream`.
       */
      readonly mayPause?: boolean;
      /**
       * Handles a streaming call. The server pulls the next response from the result only when the
       * previous one was sent, and the handler pulls the requests, which gives backpressure in both
       * directions.
       */
      call(requests: AsyncIterable<Uint8Array>, context: RpcContext): AsyncIterable<Uint8Array>;
    };

export interface RpcService {
  /** The service's full name including its package, such as `etcdserverpb.KV`. */
  readonly name: string;
  readonly methods: readonly RpcMethod[];
  /**
   * Checks a call's headers before any of its messages is read into memory. It is missing if
   * anybody may call the service.
   *
   * @throws RpcError if the call is not allowed.
   */
  readonly admit?: (call: Pick<RpcContext, "header">) => void;
  /**
   * Turns what a method throws into the status of its call. If it is missing, every error but an
   * RpcError is INTERNAL.
   */
  readonly toStatus?: (error: unknown) => RpcError;
  readonly tracerOf?: (method: RpcMethod) => Tracer;
}

/**
 * What a server needs of a method in `gen/methods.ts`. A method that encodes its responses in its
 * own way replaces the codec, as in `{ ...KV.Range, response }`.
 */
interface ServerMethod<Request, Response, Shape extends RpcShape, Encoded = Uint8Array> {
  readonly name: string;
  readonly shape: Shape;
  readonly request: { readonly decode: (bytes: Uint8Array | Reader) => Request };
  readonly response: { readonly encode: (message: Response) => { finish(): Encoded } };
}

type StreamHandler<Request, Response> = (
  requests: AsyncIterable<Request>,
  context: RpcContext,
) => AsyncIterable<Response>;

function decodeRequest<Request>(
  method: ServerMethod<Request, never, RpcShape, unknown>,
  bytes: Uint8Array,
  { trace }: RpcContext,
): Request {
  try {
    const request = method.request.decode(limitFields(bytes));
    trace?.requested(request);
    return request;
  } catch (error) {
    if (error instanceof RpcError) {
      throw error;
    }
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `the request of ${method.name} is not a protobuf message of its type: ${errorText(error)}`,
      { cause: error },
    );
  }
}

/** Defines a method with one request and one response. */
export function unaryMethod<Request, Response>(
  method: ServerMethod<Request, Response, "unary", Uint8Array | DividedAnswer>,
  call: (request: Request, context: RpcContext) => Promise<Response>,
): RpcMethod {
  return {
    kind: "unary",
    name: method.name,
    call: async (bytes, context) =>
      method.response.encode(await call(decodeRequest(method, bytes, context), context)).finish(),
  };
}

/**
 * Defines a unary method that has no server-side timeout. Only the client's deadline applies, and a
 * graceful stop aborts the call instead of waiting for it.
 */
export function longUnaryMethod<Request, Response>(
  method: ServerMethod<Request, Response, "unary">,
  call: (request: Request, context: RpcContext) => Promise<Response>,
): RpcMethod {
  async function* answer(
    requests: AsyncIterable<Request>,
    context: RpcContext,
  ): AsyncIterable<Response> {
    const request = await onlyRequest(method.name, requests);
    using untilStopped = new UntilStopped(context);
    yield await call(request, new InnerContext(context, () => untilStopped.signal));
  }
  return servedAsStream(method, answer);
}

/**
 * Returns the first request of a stream.
 *
 * @throws RpcError if the client of `method` ends its side without a request.
 */
export async function onlyRequest<Request>(
  method: string,
  requests: AsyncIterable<Request>,
): Promise<Request> {
  const first = await requests[Symbol.asyncIterator]().next();
  if (first.done === true) {
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, `${method} needs one request, found none`);
  }
  return first.value;
}

/** A call's context with a different abort signal, which is created when it is first read. */
export class InnerContext implements RpcContext {
  readonly deadlineMs: number;
  readonly stopping: AbortSignal;
  readonly identity: Identity | null;
  caller: Caller | null;
  party: Party;
  readonly takesParts: boolean;
  readonly trace: CallTrace | undefined;
  readonly write: WriteResponse | undefined;
  readonly #outer: RpcContext;
  readonly #createSignal: () => AbortSignal;
  #signal: AbortSignal | null = null;

  constructor(outer: RpcContext, createSignal: () => AbortSignal) {
    this.deadlineMs = outer.deadlineMs;
    this.stopping = outer.stopping;
    this.identity = outer.identity;
    this.caller = outer.caller;
    this.party = outer.party;
    this.takesParts = outer.takesParts === true;
    this.trace = outer.trace;
    this.write = outer.write;
    this.#outer = outer;
    this.#createSignal = createSignal;
  }

  get signal(): AbortSignal {
    this.#signal ??= this.#createSignal();
    return this.#signal;
  }

  get peer(): string {
    return this.#outer.peer;
  }

  get isPaused(): boolean | undefined {
    return this.#outer.isPaused;
  }

  get takenBytes(): number | undefined {
    return this.#outer.takenBytes;
  }

  header(name: string): string | null {
    return this.#outer.header(name);
  }

  setTrailer(name: string, value: string): void {
    this.#outer.setTrailer(name, value);
  }

  onEnd(callback: () => void): void {
    this.#outer.onEnd(callback);
  }

  endUnread(rule: UnreadRule): void {
    this.#outer.endUnread(rule);
  }
}

/** Defines a streaming method, with any number of requests and responses. */
export function streamMethod<Request, Response>(
  method: ServerMethod<Request, Response, "server_stream" | "bidi_stream"> & {
    readonly mayPause?: boolean;
  },
  call: StreamHandler<Request, Response>,
): RpcMethod {
  return servedAsStream(method, call, method.mayPause);
}

function servedAsStream<Request, Response>(
  method: ServerMethod<Request, Response, RpcShape>,
  call: StreamHandler<Request, Response>,
  mayPause = false,
): RpcMethod {
  const encoding = { map: (response: Response) => method.response.encode(response).finish() };
  return {
    kind: "stream",
    name: method.name,
    shape: method.shape,
    mayPause,
    call: (requests, context) => {
      const responses = call(decoded(method, requests, context), context);
      return relay(() => responses, encoding);
    },
  };
}

/**
 * Defines a streaming method that writes its encoded responses straight to the call. The wrappers
 * of its service see only how it ends. This suits streams that are many and mostly idle: a yielded
 * response costs promises in each wrapper, and a generator keeps it in memory until the next one.
 */
export function writingMethod<Request>(
  method: ServerMethod<Request, never, "bidi_stream">,
  call: (
    requests: AsyncIterable<Request>,
    context: RpcContext,
    write: WriteResponse,
  ) => Promise<void>,
): RpcMethod {
  return {
    kind: "stream",
    name: method.name,
    shape: method.shape,
    call: (requests, context) => ({
      [Symbol.asyncIterator]: () => ({
        next: async () => {
          assert(context.write !== undefined, "a streaming call cannot write its responses");
          await call(decoded(method, requests, context), context, context.write);
          return { done: true, value: undefined };
        },
      }),
    }),
  };
}

function decoded<Request>(
  method: ServerMethod<Request, never, RpcShape>,
  requests: AsyncIterable<Uint8Array>,
  context: RpcContext,
): AsyncIterable<Request> {
  return relay(() => requests, { map: (bytes) => decodeRequest(method, bytes, context) });
}

/**
 * Checks a 64-bit number of a request. 64-bit fields are decoded to plain numbers, so one above
 * 2^53 - 1 has already lost precision.
 *
 * @throws RpcError INVALID_ARGUMENT that names the field.
 */
export function checkInteger(value: number, field: string): number {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be an integer from 0 to 9007199254740991, found ${value}`,
    );
  }
  return value;
}

/**
 * Clamps a 64-bit limit or bound to the safe integers. Clients send the largest 64-bit number to
 * mean "all", and no count or revision reaches 2^53 - 1, so clamping keeps that meaning.
 */
export function nearestInteger(value: number): number {
  return Math.min(Math.max(value, Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
}

/** Like `checkInteger`, for a field that may be negative. */
export function checkSignedInteger(value: number, field: string): number {
  if (!Number.isSafeInteger(value)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be an integer from -9007199254740991 to 9007199254740991, found ${value}`,
    );
  }
  return value;
}
