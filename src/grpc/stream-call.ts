import { Buffer } from "node:buffer";
import { isLimited } from "../fairness/party.ts";
import type { IterationAllowance } from "../utils/iteration-allowance.ts";
import { onSharedAbort } from "../utils/on-abort.ts";
import { WakeUp } from "../utils/wake-up.ts";
import { MessageReader, ownedPart, wholeMessage, type WireMessage } from "./grpc-wire.ts";
import { Http2Call, type Http2CallDependencies, type Http2CallOptions } from "./http2-call.ts";
import { messageUnits } from "./limits.ts";
import type { PiecedResponse, WriteResponse } from "./rpc.ts";
import { RPC_CODE, RpcError, toInternalError } from "./rpc-error.ts";

/**
 * The most received chunks of a request body that may wait to be read. Beyond this number they are
 * merged, because tiny chunks take far more memory than flow control accounts for.
 */
export const PIECES_MAX = 256;
/**
 * The estimated memory overhead of one received chunk of a request body, in addition to its data.
 */
const PIECE_BYTES = 256;
/** During a graceful stop, a stream is ended if its client reads nothing for this long. */
const STOPPING_TAKE_MS = 1000;
const NOTHING = new Uint8Array(0);

export interface StreamCallDependencies extends Http2CallDependencies {
  readonly messageAllowance: IterationAllowance;
  /** Limits how long the client may leave a response unread, until the result is disposed of. */
  readonly limitWait: () => Disposable;
}

/** A call with any number of requests and answers. */
export class StreamCall extends Http2Call {
  readonly #messageAllowance: IterationAllowance;
  readonly #limitWait: () => Disposable;
  readonly #mayContinue: StreamCallDependencies["connection"]["mayContinue"];
  readonly #reader: MessageReader;
  /**
   * The chunks of the request body that were received but not read yet. They are limited by flow
   * control, and by the memory budget that all streams on the listening port share.
   */
  #pieces: Buffer[] = [];
  #piecesBytes = 0;
  /**
   * The memory of the message that the method's handler is working on, and of the received chunk
   * that contained it.
   */
  #messagesBytes = 0;
  #inflatedBytes = 0;
  #isArriving = false;
  readonly #arrived = new WakeUp();
  readonly #taken = new WakeUp();
  #isWhole = false;
  #isWaitingForRequest = false;
  #take: ((request: Uint8Array) => boolean) | null = null;
  #onPart: (() => void) | null = null;
  /**
   * True once the streaming call's remaining request messages will never be read, so that they can
   * be discarded.
   */
  #isAbandoned = false;
  #takingLimit: Disposable | null = null;
  /**
   * True if the process is stopping and this stream's client has read no response for one second.
   * The call then fails with UNAVAILABLE instead of waiting longer.
   */
  #isGivenUp = false;

  constructor(options: Http2CallOptions, dependencies: StreamCallDependencies) {
    super(options, dependencies);
    this.#messageAllowance = dependencies.messageAllowance;
    this.#limitWait = dependencies.limitWait;
    this.#mayContinue = dependencies.connection.mayContinue;
    this.#reader = new MessageReader(options);
  }

  /** Yields the requests one at a time. Flow control holds back those that are not read yet. */
  async *readRequests(): AsyncIterable<Uint8Array> {
    let isInBurst = false;
    try {
      for (;;) {
        const piece = this.#pieces.shift();
        if (piece !== undefined) {
          this.#piecesBytes -= piece.length;
          this.stream.consume(piece.length);
          for (const message of this.#reader.read(piece)) {
            this.#messagesBytes = piece.length + message.bytes.length;
            this.#count();
            const request = message.isCompressed ? await this.#inflate(message) : message.bytes;
            while (!this.#messageAllowance.take(messageUnits(request.length))) {
              await this.#messageAllowance.renewal();
            }
            // Only streams that count against a share are paced, which spares lease renewals.
            if (isInBurst && this.share !== null) {
              await this.#waitForPermit();
            }
            isInBurst = true;
            this.traffic.receivedBytes += request.byteLength;
            yield request;
            this.#inflatedBytes = 0;
          }
          this.#messagesBytes = 0;
          this.#count();
          if (this.#reader.heldBytes > 0) {
            this.#onPart?.();
          }
        } else if (this.#isWhole) {
          return;
        } else if (this.isClosed || this.#isAbandoned) {
          throw new RpcError(RPC_CODE.CANCELLED, "the client ended the stream");
        } else {
          isInBurst = false;
          this.#isWaitingForRequest = true;
          await this.#arrived.wait();
          this.#isWaitingForRequest = false;
        }
      }
    } finally {
      this.#abandon();
    }
  }

  /**
   * Sends one response message of a streaming call. Returns null if it can be sent at once.
   * Otherwise it returns a promise that resolves when the client has read enough. It fails if the
   * stream has closed, or if the process is stopping and the client reads nothing.
   */
  readonly write: WriteResponse = (answer) => {
    if (this.stream.isOpen) {
      if (answer instanceof Uint8Array) {
        this.send(answer);
      } else {
        this.#sendPieces(answer);
      }
      if (this.stream.queuedBytes > 0) {
        return this.#untilTaken();
      }
    }
    this.#checkNotClosed();
    return null;
  };

  /** A stream may stay open for ever, so it must give way when another user needs its memory. */
  override chargeParty(options?: { readonly isExempt: boolean }): void {
    super.chargeParty(options);
    if (options?.isExempt !== true && isLimited(this.party)) {
      const evict = (sentence: string): void =>
        this.giveUp(new RpcError(RPC_CODE.UNAVAILABLE, sentence));
      this.share?.setEvictable(evict);
      this.charge?.setEvictable(evict);
    }
  }

  override fail(error: RpcError): void {
    super.fail(error);
    this.#taken.ring();
  }

  override giveUp(error: RpcError): void {
    super.giveUp(error);
    this.#abandon();
    this.#arrived.ring();
  }

  offerRequests(take: (request: Uint8Array) => boolean): void {
    this.#take = take;
  }

  onRequestPart(callback: () => void): void {
    this.#onPart = callback;
  }

  /** Returns true if the bytes are exactly the next request, and the method has taken it. */
  #offer(bytes: Buffer): boolean {
    if (this.#take === null || !this.#isWaitingForRequest || this.#isArriving) {
      return false;
    }
    const message = wholeMessage(bytes, this.messageBytesMax);
    if (message === null || message.isCompressed || !this.#take(message.bytes)) {
      return false;
    }
    this.traffic.receivedBytes += message.bytes.byteLength;
    return true;
  }

  override receiveData(bytes: Buffer): void {
    if (this.#isAbandoned || this.#offer(bytes)) {
      this.stream.consume(bytes.length);
      return;
    }
    this.#pieces.push(ownedPart(bytes));
    this.#piecesBytes += bytes.length;
    if (this.#pieces.length > PIECES_MAX) {
      this.#pieces = [Buffer.concat(this.#pieces)];
    }
    try {
      this.#count();
    } catch (error) {
      this.giveUp(toInternalError(error));
    }
    this.#arrived.ring();
  }

  override receiveEnd(): void {
    this.#isWhole = true;
    this.#arrived.ring();
  }

  override drained(): void {
    this.#taken.ring();
  }

  override closed(): void {
    super.closed();
    // The HTTP/2 stream is closed, so no response can be sent any more. Requests that were received
    // but not read yet are therefore discarded.
    this.#abandon();
    this.#arrived.ring();
    this.#taken.ring();
  }

  #sendPieces(response: PiecedResponse): void {
    if (!this.takesParts) {
      this.send(Buffer.concat(response.pieces));
      return;
    }
    this.beginMessage(response);
    for (const piece of response.pieces) {
      this.stream.write({ head: piece, body: NOTHING });
    }
  }

  #waitForPermit(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#mayContinue?.(resolve) !== false) {
        resolve();
      }
    });
  }

  async #inflate(message: WireMessage): Promise<Uint8Array> {
    return await this.decompress(message, (bytes) => {
      this.#inflatedBytes = bytes;
      this.#count();
    });
  }

  #abandon(): void {
    this.#isAbandoned = true;
    for (const piece of this.#pieces.splice(0)) {
      this.stream.consume(piece.length);
    }
    this.#piecesBytes = 0;
    this.#reader.clear();
    this.#count();
  }

  /**
   * Updates how much this call takes of the memory budget that all streams on the listening port
   * share.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if all requests together exceed that budget.
   */
  #count(): void {
    const partBytes = this.#reader.heldBytes;
    const unreadBytes = this.#piecesBytes + PIECE_BYTES * this.#pieces.length;
    const isArriving = partBytes + unreadBytes > 0;
    if (isArriving !== this.#isArriving) {
      this.#isArriving = isArriving;
      if (isArriving) {
        this.arrive();
      } else {
        this.arrived();
      }
    }
    try {
      this.reserve(partBytes + unreadBytes + this.#messagesBytes + this.#inflatedBytes);
    } catch (error) {
      // The refused message is dropped. Closing the call must not ask for its memory again.
      this.#messagesBytes = 0;
      this.#inflatedBytes = 0;
      throw error;
    }
  }

  async #untilTaken(): Promise<void> {
    using _limit = this.#limitWait();
    using _stopping = onSharedAbort(this.stopping, () => this.#limitTaking());
    if (this.stopping.aborted) {
      this.#limitTaking();
    }
    while (this.stream.isOpen && this.stream.queuedBytes > 0 && !this.#isGivenUp) {
      await this.#taken.wait();
    }
    this.#takingLimit?.[Symbol.dispose]();
    this.#takingLimit = null;
    if (this.#isGivenUp) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping", { mayHaveWritten: true });
    }
    this.#checkNotClosed();
  }

  #checkNotClosed(): void {
    if (this.isClosed) {
      throw new RpcError(RPC_CODE.CANCELLED, "the client ended the stream");
    }
  }

  #limitTaking(): void {
    this.#takingLimit = this.timers.after(STOPPING_TAKE_MS, () => {
      this.#isGivenUp = true;
      this.#taken.ring();
    });
  }
}
