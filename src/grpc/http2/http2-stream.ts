import type { ReadCheck, ResponseReader } from "../unread-limit.ts";
import type { HeaderBlock } from "./hpack-encoder.ts";
import { ERROR_CODE, type Http2ErrorCode } from "./protocol.ts";

/**
 * Receives a request and answers it. It is called synchronously while the socket is read, and must
 * not throw.
 */
export interface Http2StreamListener {
  /**
   * Called with a part of the request body. The listener must pass the byte count to `consume`, or
   * flow control stops the client.
   */
  receiveData(bytes: Buffer): void;
  /** Called when the request is complete. */
  receiveEnd(): void;
  /** Called when everything written so far has been put into frames, so more can be written. */
  drained(): void;
  /**
   * Called when nothing more can be received or sent on the stream, because it was answered or
   * reset, or the connection has closed.
   */
  closed(): void;
  /** Called once, after `closed`, when no part of the response is held in memory any more. */
  left(): void;
}

/**
 * The server's side of a stream, used to send the response. Writes to a closed stream are dropped.
 */
export interface ResponseStream extends ResponseReader {
  /**
   * True if one gRPC message of the response may be written to this stream in several parts,
   * instead of in a single write.
   */
  readonly takesParts: boolean;
  /** Sets the receiver of the request. Without a listener it is ignored. */
  listen(listener: Http2StreamListener): void;
  readonly isOpen: boolean;
  readonly isRemoteEnded: boolean;
  /**
   * The bytes of the response that were written to this stream but are not in DATA frames yet,
   * because the client's flow control windows are used up or the socket is full.
   */
  readonly queuedBytes: number;
  /** Sends the response headers. It must be called once, before anything is written. */
  respond(block: HeaderBlock): void;
  /**
   * Writes `head`, then `body`, to the response body. They may be sent without being copied, so
   * neither may be modified until the stream calls its listener's `left` method.
   */
  write(part: { readonly head: Uint8Array; readonly body: Uint8Array }): void;
  /**
   * Calls back when the socket has sent everything that is in frames now, or when the connection
   * has closed. Only if the stream is still open then may those bytes be modified.
   */
  afterWrite(callback: () => void): void;
  /**
   * Ends the answer after everything written, with or without trailers. A client that is still
   * sending is told to stop.
   */
  end(trailers: HeaderBlock | null): void;
  /** Sends a response that has headers but no body. */
  respondAndEnd(block: HeaderBlock): void;
  reset(code: Http2ErrorCode): void;
  /** Drops the unsent data, and then resets the stream unless `sendStatus` has ended it. */
  abortResponse(sendStatus?: () => void): ReadCheck | null;
  /** Reopens the client's flow control window by this many processed bytes of the request. */
  consume(bytes: number): void;
  /**
   * Tells the connection that the server has finished working on this stream's request. Until then
   * the request counts against the connection's limit of cancelled calls that still run, once its
   * stream is closed.
   */
  release(): void;
}

/** The operations of a connection that its streams use. */
export interface StreamOwner {
  readonly peerName: string;
  reset(stream: Http2Stream, code: Http2ErrorCode): void;
  consume(stream: Http2Stream, bytes: number): void;
  destroy(): void;
}

/** The operations of a connection's `FrameSender` that its streams use. */
export interface StreamSender {
  readonly sentBytes: number;
  respond(stream: Http2Stream, block: HeaderBlock): void;
  respondAndEnd(stream: Http2Stream, block: HeaderBlock): void;
  write(stream: Http2Stream, part: { readonly head: Uint8Array; readonly body: Uint8Array }): void;
  afterWrite(callback: () => void): void;
  end(stream: Http2Stream, trailers: HeaderBlock | null): void;
  forget(stream: Http2Stream): void;
  beginReadCheck(): ReadCheck;
}

/** The parts of a connection that all of its streams share. */
export interface Http2StreamDependencies {
  readonly owner: StreamOwner;
  readonly sender: StreamSender;
  readonly streams: { countFinished(): void };
}

/**
 * The server's state of one HTTP/2 stream, which carries a request and its response. Only the
 * connection's own code may use the public fields. Request handlers see the stream through the
 * `ResponseStream` interface.
 */
export class Http2Stream implements ResponseStream {
  readonly id: number;
  readonly takesParts = true;
  readonly #owner: StreamOwner;
  readonly #sender: StreamSender;
  readonly #streams: Http2StreamDependencies["streams"];
  listener: Http2StreamListener | null = null;
  /**
   * The next three flags say whether the client has sent END_STREAM, whether we have, and whether
   * the stream is closed (RFC 9113 section 5.1).
   */
  isRemoteEnded = false;
  isLocalEnded = false;
  isClosed = false;
  #isReleased = false;
  /**
   * `receiveWindow` is how many bytes the client may still send on this stream. `consumedBytes` is
   * how many were processed since our last WINDOW_UPDATE.
   */
  receiveWindow: number;
  consumedBytes = 0;
  /**
   * `contentLength` is the body length that the request announced, and `bodyBytes` is how much of
   * the body was received.
   */
  readonly contentLength: number | null;
  bodyBytes = 0;
  /** How many bytes we may still send. It can be negative after the client reduced its windows. */
  sendWindow: number;
  readonly queue: Uint8Array[] = [];
  queuedBytes = 0;
  sentBytes = 0;
  /** Set if the stream is to end, with these trailers, once its queued data has been sent. */
  ending: { readonly trailers: HeaderBlock | null } | null = null;
  /**
   * True if the connection's output queue refers to a part of the response without having copied
   * it, so that its memory is in use until the socket write ends.
   */
  isReferred = false;

  constructor(
    options: {
      readonly id: number;
      readonly receiveWindow: number;
      readonly sendWindow: number;
      readonly contentLength: number | null;
    },
    dependencies: Http2StreamDependencies,
  ) {
    this.id = options.id;
    this.receiveWindow = options.receiveWindow;
    this.sendWindow = options.sendWindow;
    this.contentLength = options.contentLength;
    this.#owner = dependencies.owner;
    this.#sender = dependencies.sender;
    this.#streams = dependencies.streams;
  }

  get isOpen(): boolean {
    return !this.isClosed && !this.isLocalEnded && this.ending === null;
  }

  get peerName(): string {
    return this.#owner.peerName;
  }

  /**
   * A stream whose own window is open only waits behind the connection's other streams, so it makes
   * progress as long as the connection does.
   */
  get progress(): number {
    return this.sendWindow > 0 ? this.#sender.sentBytes : this.sentBytes;
  }

  get isPaused(): boolean {
    return this.queuedBytes > 0 && this.sendWindow <= 0;
  }

  listen(listener: Http2StreamListener): void {
    this.listener = listener;
  }

  get isReleased(): boolean {
    return this.#isReleased;
  }

  respond(block: HeaderBlock): void {
    if (this.isOpen) {
      this.#sender.respond(this, block);
    }
  }

  respondAndEnd(block: HeaderBlock): void {
    if (this.isOpen) {
      this.#sender.respondAndEnd(this, block);
    }
  }

  write(part: { readonly head: Uint8Array; readonly body: Uint8Array }): void {
    if (this.isOpen) {
      this.#sender.write(this, part);
    }
  }

  afterWrite(callback: () => void): void {
    this.#sender.afterWrite(callback);
  }

  end(trailers: HeaderBlock | null): void {
    if (this.isOpen) {
      this.#sender.end(this, trailers);
    }
  }

  reset(code: Http2ErrorCode): void {
    if (!this.isClosed) {
      this.#owner.reset(this, code);
    }
  }

  abortResponse(sendStatus?: () => void): ReadCheck {
    // Closing a stream runs its listeners, which must not reenter a budget that is evicting it.
    queueMicrotask(() => {
      this.#sender.forget(this);
      this.ending = null;
      sendStatus?.();
      this.reset(ERROR_CODE.INTERNAL_ERROR);
    });
    return this.#sender.beginReadCheck();
  }

  consume(bytes: number): void {
    this.#owner.consume(this, bytes);
  }

  release(): void {
    if (!this.#isReleased) {
      this.#isReleased = true;
      if (this.isClosed) {
        this.#streams.countFinished();
      }
    }
  }

  destroyConnection(): void {
    this.#owner.destroy();
  }
}
