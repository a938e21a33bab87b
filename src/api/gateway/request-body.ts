import { Buffer } from "node:buffer";
import type { HttpExchange, LocalCalls } from "../../grpc/http/http-exchange.ts";
import { type Arriving, CALL_BYTES } from "../../grpc/request-memory.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Clock } from "../../utils/clock.ts";

/** How long a request body may take to arrive, for methods that take a single request. */
const BODY_TIMEOUT_MS = 60_000;

/**
 * The allowance for field names, quotes and white space in a JSON body, on top of the largest
 * message in base64.
 */
const OVERHEAD_BYTES = 64 * 1024;
const WHITESPACE: ReadonlySet<number> = new Set([0x20, 0x09, 0x0a, 0x0d]);
const [OPENS, CLOSES, QUOTES, ESCAPES] = Buffer.from('{}"\\');

/**
 * Reads the JSON body of an HTTP request. Until this object is disposed of, its buffered bytes
 * count against the memory limit that all requests share.
 */
export class RequestBody implements Arriving, Disposable {
  readonly #exchange: HttpExchange;
  readonly #calls: LocalCalls;
  readonly #bytesMax: number;
  readonly #part = new Part();
  /**
   * The size of the received chunk of the HTTP body that is currently being split into JSON
   * documents.
   */
  #pieceBytes = 0;
  #heldBytes = 0;
  #isArriving = false;
  #isDisposed = false;
  older: Arriving | null = null;
  newer: Arriving | null = null;

  constructor(dependencies: { readonly exchange: HttpExchange; readonly calls: LocalCalls }) {
    this.#exchange = dependencies.exchange;
    this.#calls = dependencies.calls;
    this.#bytesMax = Math.ceil((this.#calls.messageBytesMax * 4) / 3) + OVERHEAD_BYTES;
  }

  /**
   * Reads the whole body, for a method that takes a single request.
   *
   * @throws RpcError
   */
  async readWhole(clock: Pick<Clock, "after">): Promise<Buffer> {
    let timer: Disposable | null = null;
    const late = new Promise<never>((_resolve, reject) => {
      timer = clock.after(BODY_TIMEOUT_MS, () => {
        const sentence = `the body of the request was not complete after ${BODY_TIMEOUT_MS} ms`;
        reject(new RpcError(RPC_CODE.DEADLINE_EXCEEDED, sentence));
      });
    });
    using _timer = timer;
    return await Promise.race([this.#readAll(), late]);
  }

  async #readAll(): Promise<Buffer> {
    this.#check(Number(this.#exchange.header("content-length") ?? 0));
    this.#count({ isArriving: true });
    for await (const piece of this.#exchange.readBody()) {
      this.#add(piece);
      this.#count({ isArriving: true });
    }
    this.#count({ isArriving: false });
    return this.#part.take();
  }

  /**
   * Yields each JSON object of the body as soon as it is complete, for a method that takes a stream
   * of requests.
   *
   * @throws RpcError
   */
  async *readDocuments(): AsyncIterable<string> {
    const ends = new DocumentEnds();
    for await (const piece of this.#exchange.readBody()) {
      let from = 0;
      this.#pieceBytes = piece.length;
      for (const at of ends.in(piece)) {
        if (at.isEnd) {
          this.#add(piece.subarray(from, at.next));
          this.#count({ isArriving: false });
          yield this.#part.take().toString();
        }
        from = at.next;
      }
      this.#pieceBytes = 0;
      this.#add(piece.subarray(from));
      this.#count({ isArriving: this.#part.bytes > 0 });
    }
    if (this.#part.bytes > 0) {
      throw new RpcError(RPC_CODE.INVALID_ARGUMENT, "the body ends within a JSON object");
    }
  }

  giveUp(error: RpcError): void {
    this[Symbol.dispose]();
    this.#exchange.stopBody(error);
  }

  [Symbol.dispose](): void {
    const { requestMemory } = this.#calls;
    this.#isDisposed = true;
    requestMemory.leave(this);
    requestMemory.take(-this.#heldBytes);
    this.#heldBytes = 0;
  }

  #add(piece: Uint8Array): void {
    this.#check(this.#part.bytes + piece.length);
    this.#part.add(piece);
  }

  /**
   * Updates how much this body counts against the memory budget that all requests on this listening
   * port share. While a JSON document is incomplete (`isArriving`), the body may be aborted to free
   * its memory for other requests.
   *
   * @throws RpcError RESOURCE_EXHAUSTED.
   */
  #count({ isArriving }: { readonly isArriving: boolean }): void {
    if (this.#isDisposed) {
      return;
    }
    const { requestMemory } = this.#calls;
    const bytes = CALL_BYTES + this.#part.memoryBytes + this.#pieceBytes;
    requestMemory.take(bytes - this.#heldBytes, this);
    this.#heldBytes = bytes;
    if (isArriving && !this.#isArriving) {
      requestMemory.enter(this);
    } else if (!isArriving) {
      requestMemory.leave(this);
    }
    this.#isArriving = isArriving;
  }

  /** @throws RpcError RESOURCE_EXHAUSTED if `bytes` exceeds the size limit of a request body. */
  #check(bytes: number): void {
    if (bytes > this.#bytesMax) {
      throw new RpcError(
        RPC_CODE.RESOURCE_EXHAUSTED,
        `the body of a request may have ${this.#bytesMax} bytes, found ${bytes} or more`,
      );
    }
  }
}

/**
 * Buffers the bytes of a JSON document that have arrived so far. The bytes are copied, because
 * received pieces may be tiny or may be views of larger buffers.
 */
class Part {
  #memory = Buffer.alloc(0);
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get memoryBytes(): number {
    return this.#memory.length;
  }

  add(piece: Uint8Array): void {
    const needed = this.#bytes + piece.length;
    if (needed > this.#memory.length) {
      const grown = Buffer.allocUnsafe(Math.max(needed, 2 * this.#memory.length));
      this.#memory.copy(grown, 0, 0, this.#bytes);
      this.#memory = grown;
    }
    this.#memory.set(piece, this.#bytes);
    this.#bytes = needed;
  }

  take(): Buffer {
    const taken = this.#memory.subarray(0, this.#bytes);
    this.#memory = Buffer.alloc(0);
    this.#bytes = 0;
    return taken;
  }
}

/** Finds the ends of JSON objects that arrive in pieces. */
class DocumentEnds {
  #depth = 0;
  #isInText = false;
  #isEscaped = false;

  /**
   * Yields the position after each complete JSON object, and after each white space character
   * between objects.
   *
   * @throws RpcError if the input contains a top-level value that is not an object.
   */
  *in(piece: Uint8Array): Iterable<{ readonly next: number; readonly isEnd: boolean }> {
    for (const [at, octet] of piece.entries()) {
      if (this.#depth === 0 && octet !== OPENS) {
        if (!WHITESPACE.has(octet)) {
          throw new RpcError(
            RPC_CODE.INVALID_ARGUMENT,
            "the body must be JSON objects, one after another",
          );
        }
        yield { next: at + 1, isEnd: false };
      } else if (this.#isEndAt(octet)) {
        yield { next: at + 1, isEnd: true };
      }
    }
  }

  #isEndAt(octet: number): boolean {
    if (this.#isInText) {
      this.#isInText = this.#isEscaped || octet !== QUOTES;
      this.#isEscaped = !this.#isEscaped && octet === ESCAPES;
    } else if (octet === QUOTES) {
      this.#isInText = true;
    } else if (octet === OPENS) {
      this.#depth += 1;
    } else if (octet === CLOSES) {
      this.#depth -= 1;
      return this.#depth === 0;
    }
    return false;
  }
}
