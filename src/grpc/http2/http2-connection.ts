import type { Duplex } from "node:stream";
import type { Clock } from "../../utils/clock.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import type { Logger } from "../../utils/logger.ts";
import { announceReceived } from "../../utils/received-traffic.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";
import { HEADER_LIST_BYTES_MAX, OUTPUT_PAUSE_BYTES } from "../limits.ts";
import { FrameOutput } from "./frame-output.ts";
import {
  DEFAULT_RECEIVE_WINDOWS,
  FrameReceiver,
  type ReceiveWindows,
  WORK,
  WORK_UNITS_PER_SECOND,
} from "./frame-receiver.ts";
import { FrameSender } from "./frame-sender.ts";
import { Http2Error, connectionError } from "./http2-error.ts";
import type { Http2Stream, ResponseStream, StreamOwner } from "./http2-stream.ts";
import { DEFAULT_WINDOW_BYTES, ERROR_CODE, type Http2ErrorCode, SETTING } from "./protocol.ts";
import type { RequestHeaders } from "./request-headers.ts";
import type { SlabPool } from "./slab-pool.ts";
import { type ClosedBy, StreamTable } from "./stream-table.ts";

/**
 * After we have ended a connection, we still read and discard up to this many bytes from the
 * client. Closing a socket that has unread data would discard the last frames that we sent.
 */
const LINGER_BYTES_MAX = 1024 * 1024;
const LINGER_MS = 1000;
/** How long a header block, or another frame that is buffered, may take to arrive. */
export const UNFINISHED_MS = 10_000;

/**
 * How long the acknowledgement of a PING may wait to be sent together with a response, while calls
 * are open. etcd's Go client sends a PING after nearly every response to measure the link, and a
 * separate socket write costs a tenth as much as a get.
 */
const PING_WAIT_MS = 50;

export interface Http2ConnectionOptions {
  readonly streamsMax: number;
  /** The HTTP/2 flow control windows. The default is DEFAULT_RECEIVE_WINDOWS. */
  readonly windows?: ReceiveWindows;
  /** The client's address, for logs. */
  readonly peerName: string;
}

export interface Http2ConnectionDependencies {
  readonly socket: Duplex;
  readonly clock: Clock;
  readonly timers: DeadlineTimers;
  readonly slabs: SlabPool;
  /**
   * Is told how many bytes the connection holds without having processed them, and returns false if
   * the memory for clients is overdrawn.
   */
  readonly hold?: ((bytes: number) => boolean) | undefined;
  readonly logger: Logger;
  /** Called for each new request. Must not throw. */
  readonly onRequest: (stream: ResponseStream, headers: RequestHeaders) => void;
  /**
   * Called after each new request of a chunk except the first. If it returns false, the connection
   * reads nothing more until `resume` is called.
   */
  readonly mayContinue?: ((resume: () => void) => boolean) | undefined;
}

/**
 * One server-side HTTP/2 connection, RFC 9113, with prior knowledge and without push or priorities.
 * Everything that it buffers for a client is bounded: an incomplete frame, an incomplete header
 * block, the open windows and the written answers. Beyond a limit it resets a stream or ends the
 * connection by GOAWAY. It never throws, whatever a client sends.
 */
export class Http2Connection implements StreamOwner {
  readonly peerName: string;
  readonly #dependencies: Http2ConnectionDependencies;
  readonly #socket: Duplex;
  readonly #output: FrameOutput;
  readonly #sender: FrameSender;
  readonly #receiver: FrameReceiver;
  readonly #streams = new StreamTable();
  #chunkCount = 0;
  #isDraining = false;
  /** True once the connection is being closed, so that incoming data is no longer processed. */
  #isEnded = false;
  #isPaused = false;
  /** The size of the latest chunk from the socket, which stays in memory until it is processed. */
  #chunkBytes = 0;
  #chunkRequests = 0;
  #isWaitingForPermit = false;
  #lingerBytes = 0;
  #isWaitingTimed = false;
  /** The bytes that have arrived, but are not processed yet. */
  #heldBytes = 0;
  #unfinishedTimer: Disposable | null = null;

  constructor(options: Http2ConnectionOptions, dependencies: Http2ConnectionDependencies) {
    this.#socket = dependencies.socket;
    this.peerName = options.peerName;
    this.#dependencies = dependencies;
    const windows = options.windows ?? DEFAULT_RECEIVE_WINDOWS;
    this.#output = new FrameOutput({
      socket: this.#socket,
      slabs: dependencies.slabs,
      onWritten: () => this.#written(),
    });
    this.#sender = new FrameSender({
      output: this.#output,
      onSmallFrame: () => this.#guard(() => this.#receiver.spend(WORK.smallFrame)),
      onEnded: (stream) => this.#localEnded(stream),
    });
    this.#receiver = new FrameReceiver(
      { ...options, windows },
      {
        owner: this,
        sender: this.#sender,
        streams: this.#streams,
        work: new TokenBucket({ perSecond: WORK_UNITS_PER_SECOND }, dependencies.clock),
        onRequest: (stream, headers) => this.#begin(stream, headers),
        onReset: (stream, by) => this.#close(stream, by),
      },
    );
    this.#socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    // A client that closes its sending side cannot send WINDOW_UPDATE frames any more, so its
    // pending responses are lost.
    this.#socket.once("end", () => this.#finish());
    // After a socket error it is enough to destroy the socket. Its close event follows, and the
    // handler of that event closes the connection's streams.
    this.#socket.on("error", () => this.#socket.destroy());
    this.#socket.once("close", () => this.#closed());
    this.#sender.settings([
      [SETTING.MAX_CONCURRENT_STREAMS, options.streamsMax],
      [SETTING.INITIAL_WINDOW_SIZE, windows.streamBytes],
      [SETTING.MAX_HEADER_LIST_SIZE, HEADER_LIST_BYTES_MAX],
    ]);
    this.#sender.updateWindow(0, windows.connectionBytes - DEFAULT_WINDOW_BYTES);
  }

  /** True once the client has shown that it speaks HTTP/2. */
  get isEstablished(): boolean {
    return this.#receiver.isEstablished;
  }

  /** Counts the chunks received from the client. The keepalive check uses it to detect silence. */
  get chunkCount(): number {
    return this.#chunkCount;
  }

  /** Bytes of responses that are queued because the client has not read them yet. */
  get queuedBytes(): number {
    return this.#sender.queuedBytes;
  }

  /** The number of requests that still run although their streams are closed. */
  get unfinishedCount(): number {
    return this.#streams.unfinishedCount;
  }

  /** Sends a PING, to check whether the client is alive. */
  ping(): void {
    if (!this.#isEnded) {
      this.#sender.ping();
    }
  }

  /**
   * Accepts no more requests, RFC 9113 section 6.8, and closes when the last answer is sent.
   * Idempotent.
   */
  drain(reason = ""): void {
    if (!this.#isDraining && !this.#isEnded) {
      this.#isDraining = true;
      this.#receiver.drain();
      this.#sender.goaway(this.#receiver.lastStreamId, ERROR_CODE.NO_ERROR, reason);
      this.#settleDrain();
    }
  }

  /** Closes at once: nothing more is sent. */
  destroy(): void {
    this.#isEnded = true;
    this.#socket.destroy();
  }

  reset(stream: Http2Stream, code: Http2ErrorCode): void {
    this.#sender.reset(stream.id, code);
    this.#close(stream, "us");
  }

  consume(stream: Http2Stream, bytes: number): void {
    if (!this.#isEnded) {
      this.#receiver.consume(stream, bytes);
    }
  }

  #receive(chunk: Buffer): void {
    announceReceived(chunk.length);
    this.#chunkCount += 1;
    if (this.#isEnded) {
      this.#linger(chunk);
      return;
    }
    this.#chunkBytes = chunk.length;
    this.#chunkRequests = 0;
    this.#process(chunk);
  }

  /** Processes the frames of a new chunk, or the rest of the previous one if `chunk` is null. */
  #process(chunk: Buffer | null): void {
    this.#guard(() => {
      if (chunk !== null) {
        this.#receiver.push(chunk);
      }
      while (!this.#isWaitingForPermit && this.#receiveNext()) {
        // Loops until the chunk is used up, the connection has ended, or it must wait for a permit.
      }
      const unreadBytes = this.#isWaitingForPermit ? this.#chunkBytes : 0;
      this.#hold(this.#isEnded ? 0 : this.#receiver.heldBytes + unreadBytes);
    });
    if (this.#output.isWaiting) {
      this.#sendWaitingSoon();
    }
    this.#updatePause();
  }

  #begin(stream: ResponseStream, headers: RequestHeaders): void {
    const { onRequest, mayContinue } = this.#dependencies;
    onRequest(stream, headers);
    this.#chunkRequests += 1;
    this.#isWaitingForPermit = this.#chunkRequests > 1 && mayContinue?.(this.#resume) === false;
  }

  readonly #resume = (): void => {
    this.#isWaitingForPermit = false;
    if (!this.#isEnded) {
      this.#process(null);
    }
  };

  #updatePause(): void {
    const mustPause =
      (this.#isWaitingForPermit && !this.#isEnded) ||
      this.#output.pendingBytes > OUTPUT_PAUSE_BYTES;
    if (mustPause !== this.#isPaused) {
      this.#isPaused = mustPause;
      if (mustPause) {
        this.#socket.pause();
      } else {
        this.#socket.resume();
      }
    }
  }

  /**
   * Reports what the connection holds. No shortage of memory ends a connection for one frame, so
   * only a header block beyond the limit for a request's headers can.
   *
   * @throws Http2Error ENHANCE_YOUR_CALM.
   */
  #hold(bytes: number): void {
    if (bytes === this.#heldBytes) {
      return;
    }
    this.#heldBytes = bytes;
    const fits = this.#dependencies.hold?.(bytes) ?? true;
    if (!fits && !this.#isEnded && this.#receiver.heldBytes > HEADER_LIST_BYTES_MAX) {
      throw connectionError(ERROR_CODE.ENHANCE_YOUR_CALM, "no memory is left for a header block");
    }
    this.#limitUnfinished();
  }

  /** Ends the connection if the client leaves what it has begun to send unfinished. */
  #limitUnfinished(): void {
    if (this.#unfinishedTimer !== null || this.#isEnded || this.#receiver.heldBytes === 0) {
      return;
    }
    const countBefore = this.#receiver.finishedCount;
    this.#unfinishedTimer = this.#dependencies.timers.after(UNFINISHED_MS, () => {
      this.#unfinishedTimer = null;
      if (this.#receiver.finishedCount === countBefore && !this.#isPaused) {
        this.#fail(ERROR_CODE.ENHANCE_YOUR_CALM);
      }
      this.#limitUnfinished();
    });
  }

  #sendWaitingSoon(): void {
    if (this.#streams.openCount === 0) {
      this.#output.sendWaiting();
    } else if (!this.#isWaitingTimed) {
      this.#isWaitingTimed = true;
      this.#dependencies.clock.after(PING_WAIT_MS, () => {
        this.#isWaitingTimed = false;
        this.#output.sendWaiting();
      });
    }
  }

  #receiveNext(): boolean {
    try {
      return !this.#isEnded && this.#receiver.receiveNext();
    } catch (error) {
      if (!(error instanceof Http2Error) || error.detail.scope === "connection") {
        throw error;
      }
      this.#resetFaulty(error.detail);
      return true;
    }
  }

  /**
   * Resets a stream that violated the protocol. This counts against the client's rate limit for
   * frame floods, like an excess RST_STREAM from the client.
   */
  #resetFaulty({ streamId, code }: { streamId: number; code: Http2ErrorCode }): void {
    this.#receiver.spend(WORK.reset);
    const stream = this.#streams.get(streamId);
    if (stream === undefined) {
      this.#sender.reset(streamId, code);
    } else {
      this.reset(stream, code);
    }
  }

  /**
   * Runs `step`, and ends the connection if it throws. An error that is not the client's fault is a
   * bug, and is also logged.
   */
  #guard(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof Http2Error)) {
        this.#dependencies.logger.error("HTTP/2 connection failed", { error, peer: this.peerName });
      }
      this.#fail(error instanceof Http2Error ? error.code : ERROR_CODE.INTERNAL_ERROR);
    }
  }

  /** Ends the connection with a GOAWAY frame that carries the error (RFC 9113 section 5.4.1). */
  #fail(code: Http2ErrorCode): void {
    if (!this.#isEnded) {
      this.#sender.goaway(this.#receiver.lastStreamId, code);
      this.#finish();
    }
  }

  /**
   * Sends only the frames that are already buffered, if the client reads them in time, and then
   * closes the connection.
   */
  #finish(): void {
    if (this.#isEnded) {
      return;
    }
    this.#isEnded = true;
    const { clock, timers } = this.#dependencies;
    const timer = timers.add(clock.now() + LINGER_MS, () => this.#socket.destroy());
    this.#socket.once("close", () => timer[Symbol.dispose]());
    this.#output.afterWrite(() => this.#socket.end());
    if (this.#isPaused) {
      this.#socket.resume();
    }
    this.#closeStreams();
  }

  #linger(chunk: Buffer): void {
    this.#lingerBytes += chunk.length;
    if (this.#lingerBytes > LINGER_BYTES_MAX) {
      this.#socket.destroy();
    }
  }

  #closed(): void {
    this.#isEnded = true;
    this.#hold(0);
    this.#unfinishedTimer?.[Symbol.dispose]();
    this.#closeStreams();
    this.#output.close();
  }

  #closeStreams(): void {
    for (const stream of this.#streams.open) {
      this.#close(stream, "peer");
    }
  }

  #written(): void {
    this.#sender.pump();
    if (this.#isPaused) {
      this.#updatePause();
    }
  }

  /**
   * Closes a stream whose response is complete. A client that is still sending is told to stop (RFC
   * 9113 section 8.1).
   */
  #localEnded(stream: Http2Stream): void {
    if (!stream.isRemoteEnded) {
      this.#sender.reset(stream.id, ERROR_CODE.NO_ERROR);
    }
    this.#close(stream, stream.isRemoteEnded ? "peer" : "us");
  }

  #close(stream: Http2Stream, by: ClosedBy): void {
    if (!this.#streams.close(stream, by)) {
      return;
    }
    this.#sender.forget(stream);
    stream.listener?.closed();
    if (stream.isReferred && !this.#output.isIdle) {
      this.#output.afterWrite(() => stream.listener?.left());
    } else {
      stream.listener?.left();
    }
    this.#settleDrain();
  }

  #settleDrain(): void {
    if (this.#isDraining && !this.#isEnded && this.#streams.openCount === 0) {
      this.#finish();
    }
  }
}
