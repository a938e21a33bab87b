import { Buffer } from "node:buffer";
import { WakeUp } from "../../utils/wake-up.ts";
import { ownedPart } from "../grpc-wire.ts";
import { HeaderBlock } from "../http2/hpack-encoder.ts";
import type { Http2StreamListener, ResponseStream } from "../http2/http2-stream.ts";
import type { RequestHeaders } from "../http2/request-headers.ts";
import { CALL_BYTES, type RequestMemory } from "../request-memory.ts";
import { RPC_CODE, RpcError } from "../rpc-error.ts";
import type { ReadCheck } from "../unread-limit.ts";
import { PIECES_MAX } from "../stream-call.ts";
import type { HttpExchange, HttpHead } from "./http-exchange.ts";

const NOTHING = Buffer.alloc(0);

/** An HTTP/2 request that is not gRPC, and its response. */
export class Http2Exchange implements HttpExchange, Http2StreamListener {
  readonly method: string;
  readonly target: string;
  readonly peerName: string;
  readonly #headers: RequestHeaders;
  readonly #stream: ResponseStream;
  /** Pieces of the body that were received but not read yet. Flow control limits their size. */
  #pieces: Buffer[] = [];
  readonly #arrived = new WakeUp();
  readonly #taken = new WakeUp();
  readonly #closedCallbacks: (() => void)[] = [];
  readonly #memory: RequestMemory;
  #heldBytes = 0;
  #bodyFault: RpcError | null = null;
  #isWhole = false;
  #isClosed = false;
  /** True when nobody will read the rest of the body. */
  #isAbandoned = false;

  constructor(dependencies: {
    readonly stream: ResponseStream;
    readonly headers: RequestHeaders;
    readonly memory: RequestMemory;
  }) {
    const { stream, headers } = dependencies;
    this.#memory = dependencies.memory;
    this.#stream = stream;
    this.#headers = headers;
    this.method = headers.method;
    this.target = headers.path;
    this.peerName = stream.peerName;
    stream.listen(this);
    this.#count();
  }

  get progress(): number {
    return this.#stream.progress;
  }

  header(name: string): string | null {
    return this.#headers.get(name === "host" ? ":authority" : name) ?? this.#headers.get(name);
  }

  async *readBody(): AsyncIterable<Uint8Array> {
    try {
      for (;;) {
        if (this.#bodyFault !== null) {
          throw this.#bodyFault;
        }
        const piece = this.#pieces.shift();
        if (piece !== undefined) {
          this.#stream.consume(piece.length);
          this.#count();
          yield piece;
        } else if (this.#isWhole) {
          return;
        } else if (this.#isClosed) {
          throw new RpcError(RPC_CODE.CANCELLED, "the client ended the request before its end");
        } else {
          await this.#arrived.wait();
        }
      }
    } finally {
      this.#abandon();
    }
  }

  stopBody(error: RpcError): void {
    this.#bodyFault = error;
    this.#abandon();
    this.#arrived.ring();
  }

  answer(head: HttpHead, body: string): void {
    const bytes = Buffer.from(body);
    this.begin({
      status: head.status,
      fields: { ...head.fields, "content-length": String(bytes.length) },
    });
    this.#writeBody(bytes);
    this.#stream.end(null);
  }

  begin({ status, fields }: HttpHead): void {
    const all = { ":status": String(status), ...fields };
    this.#stream.respond(
      new HeaderBlock({
        fields: Object.entries(all).map(([name, value]) => ({ name, value })),
        isShared: false,
      }),
    );
  }

  write(piece: string): Promise<void> | null {
    this.#writeBody(Buffer.from(piece));
    return this.#stream.isOpen && this.#stream.queuedBytes > 0 ? this.#untilTaken() : null;
  }

  end(): void {
    this.#stream.end(null);
  }

  onClosed(callback: () => void): void {
    if (this.#isClosed) {
      callback();
    } else {
      this.#closedCallbacks.push(callback);
    }
  }

  get sentBytes(): number {
    return this.#stream.sentBytes ?? 0;
  }

  get isPaused(): boolean {
    return this.#stream.isPaused === true;
  }

  abortResponse(): ReadCheck | null {
    return this.#stream.abortResponse();
  }

  destroyConnection(): void {
    this.#stream.destroyConnection();
  }

  receiveData(bytes: Buffer): void {
    if (this.#isAbandoned) {
      this.#stream.consume(bytes.length);
      return;
    }
    this.#pieces.push(ownedPart(bytes));
    if (this.#pieces.length > PIECES_MAX) {
      this.#pieces = [Buffer.concat(this.#pieces)];
    }
    this.#count();
    this.#arrived.ring();
  }

  receiveEnd(): void {
    this.#isWhole = true;
    this.#arrived.ring();
  }

  drained(): void {
    this.#taken.ring();
  }

  closed(): void {
    this.#isClosed = true;
    this.#abandon();
    this.#memory.take(-this.#heldBytes);
    this.#heldBytes = 0;
    this.#arrived.ring();
    this.#taken.ring();
    for (const callback of this.#closedCallbacks.splice(0)) {
      callback();
    }
  }

  left(): void {
    return;
  }

  /**
   * Updates how much this request takes of the memory budget that all requests on the listening
   * port share. If that budget is used up, reading the body fails, so the client gets a status.
   */
  #count(): void {
    if (this.#isClosed) {
      return;
    }
    const unreadBytes = this.#pieces.reduce((sum, { length }) => sum + length, 0);
    const bytes = CALL_BYTES + this.#headers.bytes + unreadBytes;
    try {
      this.#memory.take(bytes - this.#heldBytes);
      this.#heldBytes = bytes;
    } catch (error) {
      if (!(error instanceof RpcError)) {
        throw error;
      }
      this.stopBody(error);
    }
  }

  /** Clients treat a body in the response to HEAD as a protocol error, so it is left out. */
  #writeBody(bytes: Buffer): void {
    if (this.method !== "HEAD") {
      this.#stream.write({ head: bytes, body: NOTHING });
    }
  }

  #abandon(): void {
    this.#isAbandoned = true;
    for (const piece of this.#pieces.splice(0)) {
      this.#stream.consume(piece.length);
    }
  }

  async #untilTaken(): Promise<void> {
    while (this.#stream.isOpen && this.#stream.queuedBytes > 0) {
      await this.#taken.wait();
    }
  }
}
