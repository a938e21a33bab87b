import type { Client, Metadata, StatusObject } from "@grpc/grpc-js";
import { callUnary, type ClientMethod, isCallError } from "../grpc/unary-client.ts";
import { onAbort } from "../utils/on-abort.ts";
import { callFailed } from "./call-failure.ts";

interface Parts {
  readonly client: Client;
  readonly endpoint: string;
  /** The credentials that are sent with each call. */
  readonly metadata: Metadata;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * A dedicated connection to one member, for an operation that consists of many calls. No call is
 * retried.
 */
export class PinnedConnection implements Disposable {
  readonly client: Client;
  readonly endpoint: string;
  readonly metadata: Metadata;
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.client = parts.client;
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
    { timeoutMs = this.#parts.timeoutMs }: { readonly timeoutMs?: number } = {},
  ): Promise<Response> {
    const { client, metadata, signal } = this.#parts;
    const deadline = Date.now() + timeoutMs;
    try {
      return await callUnary(client, { method, request, deadline, signal, metadata });
    } catch (error) {
      throw this.#failure(method, error);
    }
  }

  /** Makes a unary call and returns the trailers of the response. @throws as `call` */
  async trailersOf<Request>(
    method: ClientMethod<Request, unknown>,
    request: Request,
    { timeoutMs = this.#parts.timeoutMs }: { readonly timeoutMs?: number } = {},
  ): Promise<Metadata> {
    const { client, metadata, signal } = this.#parts;
    signal.throwIfAborted();
    return await new Promise((resolve, reject) => {
      const running = client.makeUnaryRequest(
        method.path,
        (value: Request) => Buffer.from(method.request.encode(value).finish()),
        (bytes: Buffer) => bytes,
        request,
        metadata,
        { deadline: Date.now() + timeoutMs },
        // If the call fails, gRPC runs this callback before it emits the "status" event, whose
        // handler resolves the promise. The promise is therefore rejected, as it should be.
        (error) => error !== null && reject(this.#failure(method, error)),
      );
      const listening = onAbort(signal, () => running.cancel());
      running.on("status", (status: StatusObject) => {
        listening[Symbol.dispose]();
        resolve(status.metadata);
      });
    });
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
