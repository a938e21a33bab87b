import type { FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { CallTrace } from "../model/call-trace.ts";
import { UNPROVEN } from "../model/caller.ts";
import type { Identity } from "../tls/policy.ts";
import type { Clock } from "../utils/clock.ts";
import type { DeadlineTimers } from "../utils/deadline.ts";
import { IterationAllowance } from "../utils/iteration-allowance.ts";
import type { Logger } from "../utils/logger.ts";
import { consume } from "../utils/relay.ts";
import type { CallMetrics, MessageTraffic, MethodCalls } from "./call-metrics.ts";
import type { CallCharge, ClientMemory } from "./client-memory.ts";
import { type CallPrice, CLIENT_PRICES, USUAL_PRICES } from "./client-prices.ts";
import type { CallerConnection } from "./connection-shares.ts";
import { parseTimeout } from "./grpc-wire.ts";
import { HeaderBlock } from "./http2/hpack-encoder.ts";
import type { Http2StreamListener, ResponseStream } from "./http2/http2-stream.ts";
import { ERROR_CODE } from "./http2/protocol.ts";
import type { RequestHeaders } from "./http2/request-headers.ts";
import { Http2Call, type Http2CallOptions } from "./http2-call.ts";
import { InflateQueue } from "./inflate-queue.ts";
import { MESSAGE_UNITS_PER_ITERATION } from "./limits.ts";
import { RequestMemory } from "./request-memory.ts";
import type { RpcMethod, RpcService, TracedCall } from "./rpc.ts";
import { RPC_CODE, RpcError, toInternalError } from "./rpc-error.ts";
import { StreamCall } from "./stream-call.ts";
import { UnaryCall, type UnaryListener } from "./unary-call.ts";
import { disconnectIfUnread, type UnreadLimit } from "./unread-limit.ts";

/**
 * The most bytes of unread responses that one connection may hold. Beyond this limit, new calls on
 * that connection are refused.
 */
const CONNECTION_ANSWERS_BYTES_MAX = 64 * 1024 * 1024;
/**
 * The memory budget that all requests on a listening port share always has room for at least this
 * many messages of the maximum size.
 */
const MESSAGES_MIN = 2;
const NOT_GRPC = new HeaderBlock({
  fields: [
    { name: ":status", value: "415" },
    { name: "content-type", value: "text/plain" },
  ],
  isShared: true,
});
const NOT_GRPC_TEXT = Buffer.from("this port speaks gRPC: content-type must be application/grpc\n");
const NOTHING = Buffer.alloc(0);

type UnaryMethod = Extract<RpcMethod, { readonly kind: "unary" }>;
type StreamMethod = Extract<RpcMethod, { readonly kind: "stream" }>;

export interface CallServerOptions {
  /** The port's name in metrics: "client", "admin" or "peer". */
  readonly port: string;
  readonly messageBytesMax: number;
  /**
   * The memory limit for all unary requests on a port together. A request counts from its first
   * byte until it is answered. Streaming calls have a separate limit of the same size.
   */
  readonly requestsBytesMax: number;
  readonly requestTimeoutMs: number;
  /**
   * The most calls on one connection that the client has cancelled but that still run. Beyond this
   * limit, new calls on that connection are refused.
   */
  readonly unfinishedMax: number;
}

export interface CallServerDependencies {
  readonly clock: Clock;
  readonly timers: DeadlineTimers;
  /** Aborted when the process stops. */
  readonly stopping: AbortSignal;
  readonly metrics: CallMetrics;
  readonly logger: Logger;
  readonly unread: UnreadLimit;
  /** Lets the port share its memory among users. It is missing on a port without users. */
  readonly fairness: FairBudgetDependencies | undefined;
  readonly clients?: ClientMemory | undefined;
  /**
   * Serves requests that are not gRPC and whose path is not that of a gRPC method. Without this
   * callback, such requests fail.
   */
  readonly onOther?: (stream: ResponseStream, request: IncomingRequest) => void;
  /** Called when a call on the connection fails with UNAVAILABLE. */
  readonly onUnavailable?: (connection: CallerConnection) => void;
  /** Called when the last running call that a graceful stop waits for has been answered. */
  readonly onIdle: () => void;
}

/** What the server knows about each method that it serves, whether unary or streaming. */
interface ServedMethod {
  readonly path: string;
  readonly calls: MethodCalls;
  readonly price: CallPrice;
  /**
   * True if a graceful stop of the server waits until the running calls of this gRPC method have
   * been answered.
   */
  readonly isCounted: boolean;
  readonly toStatus: (error: unknown) => RpcError;
  readonly admit: RpcService["admit"];
  readonly trace: ((call: TracedCall, nowMs?: number) => CallTrace) | undefined;
  /** How long a client may read nothing of a response. */
  readonly unreadRule: "idle" | "paused";
}

/** The method that a request path leads to. */
type Route = ServedMethod &
  (
    | { readonly kind: "unary"; readonly listener: UnaryListener }
    | { readonly kind: "stream"; readonly method: StreamMethod }
  );

/** A connection, and the resources that earlier requests still occupy on it. */
interface ConnectionLoad {
  readonly connection: CallerConnection;
  /** Bytes of answers on this connection that the client has not read yet. */
  readonly answersQueuedBytes: number;
  /** Calls on this connection that the client has cancelled but that still run. */
  readonly unfinishedCount: number;
}

/** A new request, together with the load of the connection that it arrived on. */
export interface IncomingRequest extends ConnectionLoad {
  readonly headers: RequestHeaders;
  /** Who the client's certificate says it is. It is missing on a plaintext connection. */
  readonly identity?: Identity;
  /**
   * Called once the service has checked a call's headers, such as its token, and accepted the call.
   */
  readonly onAdmitted?: () => void;
  /** True for the call that an HTTP request has become, which pays for that request too. */
  readonly isFromHttp?: boolean;
}

/**
 * Turns requests on HTTP/2 streams into calls of RpcServices, and takes care of their deadlines,
 * limits, status codes and metrics.
 */
export class CallServer {
  /** Spreads the requests of all streams over iterations of the event loop. */
  readonly messageAllowance: IterationAllowance = new IterationAllowance({
    units: MESSAGE_UNITS_PER_ITERATION,
  });
  readonly #options: CallServerOptions;
  readonly #dependencies: CallServerDependencies;
  readonly #routes = new Map<string, Route>();
  readonly #requestMemory: RequestMemory;
  /** Streams have their own memory limit, because they may stay open indefinitely. */
  readonly #streamMemory: RequestMemory;
  readonly #inflateQueue = new InflateQueue();
  readonly #traffic: MessageTraffic;
  readonly #streams = new Set<StreamCall>();
  #callsInFlight = 0;

  constructor(options: CallServerOptions, dependencies: CallServerDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    const { requestsBytesMax, messageBytesMax } = options;
    const bytesMax = Math.max(requestsBytesMax, MESSAGES_MIN * messageBytesMax);
    const { fairness, clients } = dependencies;
    const memory = (name: string): RequestMemory =>
      new RequestMemory(
        { bytesMax },
        fairness === undefined ? undefined : { name, fairness, clients },
      );
    this.#requestMemory = memory("memory for requests");
    this.#streamMemory = memory("memory for streams");
    this.#traffic = dependencies.metrics.trafficOf(options.port);
    dependencies.metrics.observeInFlight(options.port, () => this.#callsInFlight);
  }

  get isIdle(): boolean {
    return this.#callsInFlight === 0;
  }

  /** The streaming calls that are open. The set stays up to date. */
  get streams(): ReadonlySet<StreamCall> {
    return this.#streams;
  }

  get messageBytesMax(): number {
    return this.#options.messageBytesMax;
  }

  get requestMemory(): RequestMemory {
    return this.#requestMemory;
  }

  add(services: readonly RpcService[], kind: { readonly isCounted: boolean }): void {
    for (const { name, methods, admit, tracerOf, toStatus = toInternalError } of services) {
      for (const method of methods) {
        const shape = method.kind === "unary" ? "unary" : (method.shape ?? "bidi_stream");
        const mayPause = shape === "bidi_stream" || (method.kind === "stream" && method.mayPause);
        const path = `/${name}/${method.name}`;
        const served: ServedMethod = {
          path,
          price: this.#dependencies.clients?.methodPrices?.get(path) ?? USUAL_PRICES[method.kind],
          calls: this.#dependencies.metrics.methodCalls({
            port: this.#options.port,
            service: name,
            method: method.name,
            shape,
          }),
          toStatus,
          admit,
          trace: tracerOf?.(method),
          unreadRule: mayPause === true ? "paused" : "idle",
          ...kind,
        };
        this.#routes.set(
          served.path,
          method.kind === "unary"
            ? { ...served, kind: "unary", listener: this.#unaryListener(served, method) }
            : { ...served, kind: "stream", method },
        );
      }
    }
  }

  streamsOf(connection: CallerConnection | undefined): readonly StreamCall[] {
    return [...this.#streams].filter((call) => call.connection === connection);
  }

  /** Returns true for a stream in both directions, such as a watch, which clients resume. */
  isBidi({ path }: StreamCall): boolean {
    const route = this.#routes.get(path);
    return route?.kind === "stream" && (route.method.shape ?? "bidi_stream") === "bidi_stream";
  }

  receive(stream: ResponseStream, request: IncomingRequest): void {
    const { headers } = request;
    if (headers.get("content-type")?.startsWith("application/grpc") !== true) {
      const { onOther } = this.#dependencies;
      if (onOther === undefined || this.#routes.has(headers.path)) {
        this.#refuseNotGrpc(stream);
      } else if (request.answersQueuedBytes > CONNECTION_ANSWERS_BYTES_MAX) {
        stream.reset(ERROR_CODE.ENHANCE_YOUR_CALM);
        stream.release();
      } else {
        onOther(stream, request);
      }
      return;
    }
    try {
      this.#openCall(stream, request);
    } catch (error) {
      const { timers, stopping, unread } = this.#dependencies;
      const call = new Http2Call(
        { path: headers.path, deadlineMs: 0, messageBytesMax: 0 },
        {
          connection: request.connection,
          stream,
          headers,
          timers,
          stopping,
          traffic: this.#traffic,
          memory: null,
          inflateQueue: this.#inflateQueue,
          unread,
          identity: null,
        },
      );
      call.fail(this.#failure(error, call, toInternalError));
      call.close();
    }
  }

  /** The client decides how long it takes to send such a request, so it counts as a stream. */
  #refuseNotGrpc(stream: ResponseStream): void {
    try {
      const charge = this.#requestMemory.admit("stream", CLIENT_PRICES.call);
      charge?.keepWithoutUser();
      stream.listen(new NotGrpcRequest(stream, charge));
    } catch (error) {
      if (!(error instanceof RpcError)) {
        throw error;
      }
      stream.reset(ERROR_CODE.REFUSED_STREAM);
      stream.release();
    }
  }

  /** @throws RpcError if the request cannot be accepted. */
  #openCall(stream: ResponseStream, request: IncomingRequest): void {
    const { headers, answersQueuedBytes, unfinishedCount } = request;
    const { path } = headers;
    const timeout = headers.get("grpc-timeout");
    const timeoutMs = timeout === null ? Number.POSITIVE_INFINITY : parseTimeout(timeout);
    const route = this.#routes.get(path);
    if (route === undefined) {
      const sentence = `The server does not implement the method ${path}`;
      throw new RpcError(RPC_CODE.UNIMPLEMENTED, sentence);
    }
    admit(route, request, stream.peerName);
    if (answersQueuedBytes > CONNECTION_ANSWERS_BYTES_MAX) {
      throw new RpcError(
        RPC_CODE.RESOURCE_EXHAUSTED,
        `the connection has ${answersQueuedBytes} bytes of answers that its client does not read, at most ${CONNECTION_ANSWERS_BYTES_MAX} allowed`,
      );
    }
    const { unfinishedMax } = this.#options;
    if (unfinishedCount >= unfinishedMax) {
      throw new RpcError(
        RPC_CODE.RESOURCE_EXHAUSTED,
        `the node still works on ${unfinishedCount} cancelled calls of the connection, at most ${unfinishedMax} allowed: try again later`,
      );
    }
    const httpBytes = request.isFromHttp === true ? CLIENT_PRICES.httpRequest : 0;
    const { kind, bytes } = route.price;
    const charge = this.#requestMemory.admit(kind, bytes + httpBytes + headers.bytes);
    try {
      // The health and reflection services never ask who their caller is.
      if (kind !== "call" && !route.isCounted) {
        charge?.keepWithoutUser();
      }
      this.#startCall(stream, request, { route, charge, timeoutMs });
    } catch (error) {
      charge?.release();
      throw error;
    }
  }

  /** @throws RpcError if there is no memory for the request. */
  #startCall(
    stream: ResponseStream,
    request: IncomingRequest,
    admitted: {
      readonly route: Route;
      readonly charge: CallCharge | null;
      readonly timeoutMs: number;
    },
  ): void {
    const { route, charge, timeoutMs } = admitted;
    const { headers } = request;
    const { path } = headers;
    const now = this.#dependencies.clock.now();
    // A stream stays open as long as its client wants, so the server's request timeout applies to
    // each request on it, not to the whole stream.
    const isUnary = route.kind === "unary";
    const ownMs = isUnary ? this.#options.requestTimeoutMs : Number.POSITIVE_INFINITY;
    const options: Http2CallOptions = {
      path,
      deadlineMs: now + Math.min(timeoutMs, ownMs),
      messageBytesMax: this.#options.messageBytesMax,
    };
    const clientDeadlineMs = now + timeoutMs;
    const { timers, stopping, unread } = this.#dependencies;
    const shared = {
      connection: request.connection,
      stream,
      headers,
      timers,
      stopping,
      traffic: this.#traffic,
      memory: isUnary ? this.#requestMemory : this.#streamMemory,
      charge,
      inflateQueue: this.#inflateQueue,
      unread,
      identity: request.identity ?? null,
    };
    if (isUnary) {
      const { listener } = route;
      new UnaryCall(options, shared, listener).limitBy(clientDeadlineMs);
    } else {
      // V8 is slow to extend an object that it has copied by spreading.
      const call: StreamCall = new StreamCall(
        options,
        Object.assign(shared, {
          messageAllowance: this.messageAllowance,
          limitWait: () => this.#limitUnread(call, route),
        }),
      );
      call.limitBy(clientDeadlineMs);
      this.#serveStream(call, route).catch((error: unknown) => this.#tellNotEnded(call, error));
    }
  }

  #unaryListener(served: ServedMethod, method: UnaryMethod): UnaryListener {
    return {
      requested: (call, request) => {
        this.#serveUnary(call, { request, served, method }).catch((error: unknown) =>
          this.#tellNotEnded(call, error),
        );
      },
      failed: (call, error) => {
        call.fail(this.#failure(error, call, served.toStatus));
        call.close();
      },
    };
  }

  async #serveUnary(
    call: UnaryCall,
    called: {
      readonly request: Uint8Array;
      readonly served: ServedMethod;
      readonly method: UnaryMethod;
    },
  ): Promise<void> {
    const { request, served, method } = called;
    const { clock } = this.#dependencies;
    const startedAtMs = clock.now();
    // The time that a large request has needed on a thin link is not the server's.
    call.restartTimeout(startedAtMs + this.#options.requestTimeoutMs);
    this.#begin(served);
    call.trace = served.trace?.(call, startedAtMs);
    let code: number = RPC_CODE.INTERNAL;
    let endedAtMs: number | undefined;
    try {
      let response: Awaited<ReturnType<UnaryMethod["call"]>>;
      try {
        response = await method.call(request, call);
      } catch (error) {
        const failure = this.#failure(error, call, served.toStatus);
        served.calls.end(failure.code, (clock.now() - startedAtMs) / 1000);
        ({ code } = failure);
        call.fail(failure);
        return;
      }
      const answeredAtMs = clock.now();
      served.calls.end(RPC_CODE.OK, (answeredAtMs - startedAtMs) / 1000);
      if (response instanceof Uint8Array) {
        call.answer(response);
        code = RPC_CODE.OK;
        endedAtMs = answeredAtMs;
      } else {
        call.trace?.enter("sending");
        const isSent = await call.answerInParts(response, () => this.#limitUnread(call, served));
        code = isSent ? RPC_CODE.OK : RPC_CODE.CANCELLED;
      }
    } finally {
      this.#end(call, served);
      if (call.trace !== undefined) {
        call.trace.bytes += request.byteLength;
        call.trace.end(code, endedAtMs);
      }
    }
  }

  async #serveStream(
    call: StreamCall,
    route: ServedMethod & { readonly method: StreamMethod },
  ): Promise<void> {
    this.#begin(route);
    this.#streams.add(call);
    try {
      call.trace = route.trace?.(call);
      let failure: RpcError | null = null;
      try {
        await runStream(call, route.method);
      } catch (error) {
        failure = this.#failure(error, call, route.toStatus);
      }
      const code = failure?.code ?? RPC_CODE.OK;
      route.calls.end(code, null);
      if (failure === null) {
        call.end();
      } else {
        call.fail(failure);
      }
      call.trace?.end(code);
    } finally {
      this.#streams.delete(call);
      this.#end(call, route);
    }
  }

  #tellNotEnded(call: Http2Call, error: unknown): void {
    this.#dependencies.logger.error("call not ended", { path: call.path, error });
  }

  #begin({ calls, isCounted }: ServedMethod): void {
    calls.started += 1;
    if (isCounted) {
      this.#callsInFlight += 1;
    }
  }

  #end(call: Http2Call, served: ServedMethod): void {
    call.close();
    if (call.isAnswerHeld || call.stream.queuedBytes > 0) {
      const limit = call.isAnswerHeld
        ? disconnectIfUnread(call, "heldResponse", this.#dependencies.timers)
        : this.#limitUnread(call, served);
      call.onEnd(() => limit[Symbol.dispose]());
    }
    if (served.isCounted) {
      this.#callsInFlight -= 1;
      if (this.#callsInFlight === 0) {
        this.#dependencies.onIdle();
      }
    }
  }

  #limitUnread(call: Http2Call, { path, unreadRule }: ServedMethod): Disposable {
    return this.#dependencies.unread.watch(call, path, unreadRule);
  }

  #failure(error: unknown, call: Http2Call, toStatus: ServedMethod["toStatus"]): RpcError {
    const { path, connection } = call;
    const rpcError = toStatus(error);
    if (rpcError.code === RPC_CODE.UNAVAILABLE) {
      this.#dependencies.onUnavailable?.(connection);
    }
    // Failures with the status INTERNAL or DATA_LOSS are logged, because they need an
    // administrator's attention and the client may not report them.
    if (rpcError.code === RPC_CODE.INTERNAL || rpcError.code === RPC_CODE.DATA_LOSS) {
      this.#dependencies.logger.error("call failed", { path, error: rpcError.cause ?? rpcError });
    }
    return rpcError;
  }
}

/** A request that is not gRPC: it is read to its end and refused. */
class NotGrpcRequest implements Http2StreamListener {
  readonly #stream: ResponseStream;
  readonly #charge: CallCharge | null;

  constructor(stream: ResponseStream, charge: CallCharge | null) {
    this.#charge = charge;
    this.#stream = stream;
  }

  receiveData(bytes: Buffer): void {
    this.#stream.consume(bytes.length);
  }

  receiveEnd(): void {
    this.#stream.respond(NOT_GRPC);
    this.#stream.write({ head: NOT_GRPC_TEXT, body: NOTHING });
    this.#stream.end(null);
  }

  drained(): void {
    return;
  }

  closed(): void {
    this.#charge?.release();
    this.#stream.release();
  }

  left(): void {
    return;
  }
}

/** @throws RpcError if the service refuses the call. */
function admit(
  route: Route,
  { headers, onAdmitted, identity }: IncomingRequest,
  peer: string,
): void {
  if (route.admit === undefined) {
    return;
  }
  try {
    route.admit({ header: (name) => headers.get(name) });
  } catch (error) {
    route.calls.started += 1;
    const { code } = route.toStatus(error);
    route.calls.end(code, null);
    route.trace?.({ caller: UNPROVEN, identity: identity ?? null, peer }).end(code);
    throw error;
  }
  onAdmitted?.();
}

async function runStream(call: StreamCall, method: StreamMethod): Promise<void> {
  await consume(method.call(call.readRequests(), call), call.write);
}
