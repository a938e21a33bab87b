import { type Client, Metadata, type StatusObject } from "@grpc/grpc-js";
import type { ConnectionTraffic } from "../grpc/connection-traffic.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import {
  BULK_DELAY_MAX_MS,
  type CallError,
  type ClientMethod,
  isCallError,
} from "../grpc/unary-client.ts";
import { onAbort, onSharedAbort } from "../utils/on-abort.ts";
import { callFailed } from "./call-failure.ts";

export interface CallLimit {
  /** How long the call may wait while its connection is not busy with data. */
  readonly timeoutMs?: number;
  /** The most time that a busy connection may add to the timeout. The default is an hour. */
  readonly delayMaxMs?: number;
}

interface Parts {
  readonly client: Client;
  readonly traffic: ConnectionTraffic;
  readonly endpoint: string;
  /** The credentials that are sent with each call. */
  readonly metadata: Metadata;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * A dedicated connection to one member, for an operation that consists of many calls. No call is
 * retried, and none times out while the connection is busy with data.
 */
export class PinnedConnection implements Disposable {
  readonly client: Client;
  readonly traffic: ConnectionTraffic;
  readonly endpoint: string;
  readonly metadata: Metadata;
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.client = parts.client;
    this.traffic = parts.traffic;
    this.endpoint = parts.endpoint;
    this.metadata = parts.metadata;
    this.#parts = parts;
  }

  /** Returns the same connection, with one more header on each call. */
  with(header: string, value: string): PinnedConnection {
    const metadata = this.metadata.clone();
    metadata.set(header, value);
    return new PinnedConnection({ ...this.#parts, metadata });
  }

  /** Makes a unary call. @throws EtcdError, or the signal's reason if it is aborted. */
  async call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    limit: CallLimit = {},
  ): Promise<Response> {
    return (await this.#unary(method, request, limit)).response;
  }

  /** Makes a unary call and returns the trailers of the response. @throws as `call` */
  async trailersOf<Request>(
    method: ClientMethod<Request, unknown>,
    request: Request,
    limit: CallLimit = {},
  ): Promise<Metadata> {
    return (await this.#unary(method, request, limit)).trailers;
  }

  /**
   * Makes a server-streaming call. It has no deadline, and continues as long as the member stays
   * connected. @throws as `call`
   */
  async *stream<Request, Response>(
    method: ClientMethod<Request, Response, "server_stream" | "bidi_stream">,
    request: Request,
  ): AsyncGenerator<Response, void, void> {
    const { client, metadata, signal } = this.#parts;
    signal.throwIfAborted();
    const running = client.makeServerStreamRequest(
      method.path,
      (value: Request) => Buffer.from(method.request.encode(value).finish()),
      (bytes: Buffer) => method.response.decode(bytes),
      request,
      metadata,
    );
    using _listening = onAbort(signal, () => running.cancel());
    try {
      yield* running as AsyncIterable<Response>;
    } catch (error) {
      throw this.#failure(method, error);
    }
  }

  [Symbol.dispose](): void {
    this.client.close();
  }

  async #unary<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    { timeoutMs = this.#parts.timeoutMs, delayMaxMs = BULK_DELAY_MAX_MS }: CallLimit,
  ): Promise<{ readonly response: Response; readonly trailers: Metadata }> {
    const { client, traffic, metadata, signal } = this.#parts;
    signal.throwIfAborted();
    const encoded = Buffer.from(method.request.encode(request).finish());
    const startMs = Date.now();
    return await new Promise((resolve, reject) => {
      let response: Response | undefined;
      const running = client.makeUnaryRequest(
        method.path,
        (bytes: Buffer) => bytes,
        (bytes: Buffer) => method.response.decode(bytes),
        encoded,
        metadata,
        { deadline: startMs + timeoutMs + delayMaxMs },
        // gRPC runs this callback before it emits the "status" event.
        (error, message) => {
          response = message;
          if (error !== null) {
            reject(this.#failure(method, error));
          }
        },
      );
      const listening = onSharedAbort(signal, () => running.cancel());
      const waiting = traffic.whenStalled({ timeoutMs, requestBytes: encoded.length }, () => {
        reject(this.#failure(method, timedOut(Date.now() - startMs)));
        running.cancel();
      });
      running.on("status", (status: StatusObject) => {
        listening[Symbol.dispose]();
        waiting[Symbol.dispose]();
        if (response !== undefined) {
          resolve({ response, trailers: status.metadata });
        }
      });
    });
  }

  #failure({ name }: { readonly name: string }, error: unknown): unknown {
    const { endpoint, signal } = this.#parts;
    if (signal.aborted) {
      return signal.reason;
    }
    return isCallError(error)
      ? callFailed({ method: name, writes: false, endpoint, error })
      : error;
  }
}

/** Returns the error that grpc-js reports for a deadline, whose text `callFailed` recognizes. */
function timedOut(waitedMs: number): CallError {
  const details = `Deadline exceeded after ${(waitedMs / 1000).toFixed(3)}s`;
  const code = RPC_CODE.DEADLINE_EXCEEDED;
  return Object.assign(new Error(details), { code, details, metadata: new Metadata() });
}
