import { Buffer } from "node:buffer";
import { WakeUp } from "../utils/wake-up.ts";
import { handOver } from "../utils/relay.ts";
import { decodeStatusMessage, messagePrefix } from "./grpc-wire.ts";
import type { HeaderBlock } from "./http2/hpack-encoder.ts";
import type { Http2StreamListener, ResponseStream } from "./http2/http2-stream.ts";
import { RequestHeaders } from "./http2/request-headers.ts";
import { STREAM_WINDOW_BYTES } from "./limits.ts";
import { RPC_CODE, RpcError, rpcCodeOf } from "./rpc-error.ts";
import type { ReadCheck, ResponseReader } from "./unread-limit.ts";

export interface LocalCallOptions {
  /** The method to call, as `/PACKAGE.SERVICE/METHOD`. */
  readonly path: string;
  /** The call's metadata, with names in lower case. `grpc-timeout` sets the call's deadline. */
  readonly metadata: Readonly<Record<string, string>>;
  /** The HTTP client that the responses are passed on to. */
  readonly reader: ResponseReader;
}

/**
 * A gRPC call within the process. To the server it is a stream of a connection like any other, so
 * deadlines, limits, metrics and a graceful stop hold for it, too.
 */
export class LocalCall implements ResponseStream {
  readonly headers: RequestHeaders;
  readonly peerName: string;
  /**
   * A service must write each response of an in-process call in one piece, because the caller
   * converts each response to one JSON document.
   */
  readonly takesParts = false;
  readonly #reader: ResponseReader;
  #listener: Http2StreamListener | null = null;
  readonly #answers: Uint8Array[] = [];
  #queuedBytes = 0;
  #unreadBytes = 0;
  /** How the call has ended, or null while it is still running. */
  #outcome: { readonly error: RpcError | null } | null = null;
  #isRemoteEnded = false;
  #isClosed = false;
  readonly #arrived = new WakeUp();
  readonly #read = new WakeUp();
  readonly #released: Promise<void>;
  #release: () => void = () => undefined;

  constructor(options: LocalCallOptions) {
    const fields = Object.entries({
      ":method": "POST",
      ":path": options.path,
      "content-type": "application/grpc",
      ...options.metadata,
    });
    this.headers = new RequestHeaders({
      names: fields.map(([name]) => name),
      values: fields.map(([, value]) => value),
      isTooLarge: false,
    });
    this.peerName = options.reader.peerName;
    this.#reader = options.reader;
    this.#released = new Promise((resolve) => {
      this.#release = resolve;
    });
  }

  /**
   * Sends one request message to the service. Resolves when the service has read enough for another
   * one to be sent.
   */
  async send(message: Uint8Array): Promise<void> {
    if (!this.isOpen) {
      return;
    }
    const bytes = Buffer.concat([messagePrefix(message), message]);
    this.#unreadBytes += bytes.length;
    this.#listener?.receiveData(bytes);
    while (this.isOpen && this.#unreadBytes > STREAM_WINDOW_BYTES) {
      await this.#read.wait();
    }
  }

  /** Tells the service that no more requests follow. */
  endRequests(): void {
    if (this.isOpen && !this.#isRemoteEnded) {
      this.#isRemoteEnded = true;
      this.#listener?.receiveEnd();
    }
  }

  /**
   * Yields the responses. The service continues only when the next one is requested. The caller
   * must iterate exactly once, even if only the status matters; stopping early cancels the call.
   *
   * @throws RpcError after the last response if the call failed.
   */
  answers(): AsyncIterable<Uint8Array> {
    return handOver(this.#parcels());
  }

  async *#parcels(): AsyncIterable<Uint8Array[]> {
    try {
      for (;;) {
        const bytes = this.#answers[0]?.byteLength;
        if (bytes !== undefined) {
          yield this.#answers.splice(0, 1);
          this.#queuedBytes -= bytes;
          this.#listener?.drained();
        } else if (this.#outcome === null) {
          await this.#arrived.wait();
        } else if (this.#outcome.error === null) {
          return;
        } else {
          throw this.#outcome.error;
        }
      }
    } finally {
      this.cancel();
      this.#answers.length = 0;
      this.#listener?.left();
    }
  }

  /**
   * Cancels the call because its client has gone. A call that has already ended keeps its status.
   */
  cancel(): void {
    this.#finish(new RpcError(RPC_CODE.CANCELLED, "the client ended the call"));
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#listener?.closed();
      this.#read.ring();
    }
  }

  /** Resolves when the service's handler has finished all work for this call. */
  async released(): Promise<void> {
    await this.#released;
  }

  get isOpen(): boolean {
    return !this.#isClosed && this.#outcome === null;
  }

  get isRemoteEnded(): boolean {
    return this.#isRemoteEnded;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get progress(): number {
    return this.#reader.progress;
  }

  listen(listener: Http2StreamListener): void {
    this.#listener = listener;
  }

  respond(): void {
    return;
  }

  write({ body }: { readonly body: Uint8Array }): void {
    if (this.isOpen) {
      this.#answers.push(body);
      this.#queuedBytes += body.byteLength;
      this.#arrived.ring();
    }
  }

  afterWrite(callback: () => void): void {
    callback();
  }

  end(trailers: HeaderBlock | null): void {
    this.#finish(trailers === null ? null : statusOf(trailers));
  }

  respondAndEnd(block: HeaderBlock): void {
    this.#finish(statusOf(block));
  }

  /**
   * Fails this in-process call with DEADLINE_EXCEEDED, because the gRPC server resets a call's
   * stream when its deadline has passed.
   */
  reset(): void {
    this.#finish(
      new RpcError(RPC_CODE.DEADLINE_EXCEEDED, "the call was not answered before its deadline"),
    );
    this.cancel();
  }

  consume(bytes: number): void {
    this.#unreadBytes -= bytes;
    this.#read.ring();
  }

  release(): void {
    this.#release();
  }

  get sentBytes(): number {
    return this.#reader.sentBytes ?? 0;
  }

  get isPaused(): boolean {
    return this.#reader.isPaused === true;
  }

  abortResponse(): ReadCheck | null {
    return this.#reader.abortResponse?.() ?? null;
  }

  destroyConnection(): void {
    this.#reader.destroyConnection();
  }

  #finish(error: RpcError | null): void {
    if (this.#outcome === null) {
      this.#outcome = { error };
      this.#arrived.ring();
      this.#read.ring();
    }
  }
}

/** Converts gRPC trailers to an error, or to null if the status is OK. */
function statusOf({ fields }: HeaderBlock): RpcError | null {
  const find = (wanted: string): string => fields.find(({ name }) => name === wanted)?.value ?? "";
  const code = rpcCodeOf(Number(find("grpc-status"))) ?? RPC_CODE.UNKNOWN;
  if (code === RPC_CODE.OK) {
    return null;
  }
  const trailers = Object.fromEntries(fields.map(({ name, value }) => [name, value]));
  return new RpcError(code, decodeStatusMessage(find("grpc-message")), { trailers });
}
