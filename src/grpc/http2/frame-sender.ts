import { NumberMap } from "../../utils/number-map.ts";
import { DATA_FRAME_BYTES_MAX, OUTPUT_HIGH_BYTES } from "../limits.ts";
import type { ReadCheck } from "../unread-limit.ts";
import type { FrameOutput } from "./frame-output.ts";
import { type HeaderBlock, HpackEncoder } from "./hpack-encoder.ts";
import { connectionError, streamError } from "./http2-error.ts";
import type { Http2Stream } from "./http2-stream.ts";
import type { PeerSettings } from "./peer-settings.ts";
import {
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_WINDOW_BYTES,
  ERROR_CODE,
  FLAG,
  FRAME,
  type Http2ErrorCode,
  WINDOW_BYTES_MAX,
} from "./protocol.ts";

/**
 * A client can force us to send tiny DATA frames by keeping its flow control window small. So each
 * DATA frame that we send below this size counts against the client's rate limit for frame floods,
 * unless it carries the last of the stream's queued data.
 */
const SMALL_FRAME_BYTES = 64;
/**
 * The payload of the PING with which grpc-go probes whether its flow control window is too small.
 * It sends a probe after every response unless one is unanswered, and has no timeout for it. For an
 * idle watch, reading and answering the probe costs more than the progress notification itself.
 */
const WINDOW_PROBE = Buffer.from([2, 4, 16, 16, 9, 14, 7, 7]);
/**
 * A probe is answered once this much data has been sent since the previous answer. That is a
 * quarter of the smallest window, so a client whose window matters gets its answers without delay.
 */
const PROBED_BYTES = 16 * 1024;

export interface FrameSenderDependencies {
  readonly output: FrameOutput;
  /**
   * Called when the client's small flow control window forces us to send a very small DATA frame.
   */
  readonly onSmallFrame: () => void;
  /** Called when the frame that ends a stream (END_STREAM) has been added to the output. */
  readonly onEnded: (stream: Http2Stream) => void;
}

/**
 * The sending side of a connection. It keeps header blocks in order, sends data as far as the
 * client's windows and the socket allow, and serves streams round-robin.
 */
export class FrameSender {
  readonly #output: FrameOutput;
  readonly #onSmallFrame: () => void;
  readonly #onEnded: (stream: Http2Stream) => void;
  readonly #encoder = new HpackEncoder();
  /** The streams that have queued data and an open window, in round-robin order. */
  readonly #ready = new NumberMap<Http2Stream>();
  #window = DEFAULT_WINDOW_BYTES;
  #initialWindow = DEFAULT_WINDOW_BYTES;
  #frameBytesMax = DEFAULT_FRAME_BYTES_MAX;
  #queuedBytes = 0;
  #sentBytes = 0;
  #isProbeUnanswered = false;
  /** The value of `#sentBytes` from which on a window probe is answered. */
  #probeDueBytes = PROBED_BYTES;

  constructor(dependencies: FrameSenderDependencies) {
    this.#output = dependencies.output;
    this.#onSmallFrame = dependencies.onSmallFrame;
    this.#onEnded = dependencies.onEnded;
  }

  /** The send window of a new stream. */
  get initialWindow(): number {
    return this.#initialWindow;
  }

  /**
   * The bytes of response data, over all streams of the connection, that are queued and not yet put
   * into DATA frames.
   */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** The bytes of response data that were put into DATA frames so far. */
  get sentBytes(): number {
    return this.#sentBytes;
  }

  /**
   * Applies the client's SETTINGS, and resizes the send windows of all open streams.
   *
   * @throws Http2Error FLOW_CONTROL_ERROR for the connection (RFC 9113 section 6.9.2).
   */
  applySettings(settings: PeerSettings, streams: Iterable<Http2Stream>): void {
    if (settings.headerTableBytes !== null) {
      this.#encoder.limitTable(settings.headerTableBytes);
    }
    if (settings.frameBytesMax !== null) {
      this.#frameBytesMax = settings.frameBytesMax;
    }
    if (settings.initialWindowBytes === null) {
      return;
    }
    const change = settings.initialWindowBytes - this.#initialWindow;
    this.#initialWindow = settings.initialWindowBytes;
    for (const stream of streams) {
      stream.sendWindow += change;
      if (stream.sendWindow > WINDOW_BYTES_MAX) {
        throw connectionError(
          ERROR_CODE.FLOW_CONTROL_ERROR,
          `INITIAL_WINDOW_SIZE ${settings.initialWindowBytes} takes a stream's window above 2^31-1`,
        );
      }
      this.#makeReady(stream);
    }
    this.pump();
  }

  /**
   * Enlarges the connection's send window.
   *
   * @throws Http2Error FLOW_CONTROL_ERROR for the connection if the window overflows.
   */
  widen(bytes: number): void {
    this.#window += bytes;
    if (this.#window > WINDOW_BYTES_MAX) {
      throw connectionError(ERROR_CODE.FLOW_CONTROL_ERROR, "the window is above 2^31-1");
    }
    this.pump();
  }

  /**
   * Enlarges a stream's send window.
   *
   * @throws Http2Error FLOW_CONTROL_ERROR for the stream if the window overflows.
   */
  widenStream(stream: Http2Stream, bytes: number): void {
    stream.sendWindow += bytes;
    if (stream.sendWindow > WINDOW_BYTES_MAX) {
      throw streamError(
        { id: stream.id, code: ERROR_CODE.FLOW_CONTROL_ERROR },
        `the window of stream ${stream.id} is above 2^31-1`,
      );
    }
    this.#makeReady(stream);
    this.pump();
  }

  respond(stream: Http2Stream, block: HeaderBlock): void {
    this.#sendHeaders(stream, { block, isLast: false });
  }

  respondAndEnd(stream: Http2Stream, block: HeaderBlock): void {
    this.#sendHeaders(stream, { block, isLast: true });
    this.#ended(stream);
  }

  write(
    stream: Http2Stream,
    { head, body }: { readonly head: Uint8Array; readonly body: Uint8Array },
  ): void {
    const length = head.length + body.length;
    if (this.#isFree && length <= stream.sendWindow && length <= DEFAULT_FRAME_BYTES_MAX) {
      if (stream.queuedBytes === 0 && length <= this.#window) {
        this.#beginData(stream, length);
        this.#append(stream, head);
        this.#append(stream, body);
        return;
      }
    }
    stream.queue.push(head, body);
    stream.queuedBytes += length;
    this.#queuedBytes += length;
    this.#makeReady(stream);
    this.pump();
  }

  end(stream: Http2Stream, trailers: HeaderBlock | null): void {
    if (stream.queuedBytes > 0) {
      stream.ending = { trailers };
    } else {
      this.#finish(stream, trailers);
    }
  }

  afterWrite(callback: () => void): void {
    this.#output.afterWrite(callback);
  }

  /** A connection is read if its socket takes the present frames and its window lets data pass. */
  beginReadCheck(): ReadCheck {
    const sentBefore = this.#sentBytes;
    let isWritten = false;
    this.#output.afterWrite(() => {
      isWritten = true;
    });
    return () => isWritten && (this.#window > 0 || this.#sentBytes > sentBefore);
  }

  /** Discards the unsent response data of a stream that was closed or aborted. */
  forget(stream: Http2Stream): void {
    this.#ready.delete(stream.id);
    this.#queuedBytes -= stream.queuedBytes;
    stream.queuedBytes = 0;
    stream.queue.length = 0;
  }

  reset(streamId: number, code: Http2ErrorCode): void {
    this.#output.beginFrame({ type: FRAME.RST_STREAM, flags: FLAG.NONE, streamId, length: 4 });
    this.#output.appendUint32(code);
  }

  /** Sends our SETTINGS, which must be the first frame. */
  settings(settings: readonly (readonly [number, number])[]): void {
    const length = 6 * settings.length;
    this.#output.beginFrame({ type: FRAME.SETTINGS, flags: FLAG.NONE, streamId: 0, length });
    for (const [identifier, value] of settings) {
      this.#output.appendUint16(identifier);
      this.#output.appendUint32(value);
    }
  }

  acknowledgeSettings(): void {
    this.#output.beginFrame({ type: FRAME.SETTINGS, flags: FLAG.ACK, streamId: 0, length: 0 });
  }

  ping(): void {
    this.#answerProbe();
    this.#output.beginFrame({ type: FRAME.PING, flags: FLAG.NONE, streamId: 0, length: 8 });
    this.#output.appendUint32(0);
    this.#output.appendUint32(0);
  }

  /**
   * Queues the reply to a PING. It may wait briefly, to share a socket write with other frames. The
   * reply to a window probe waits for more data, or for the next PING of either side.
   */
  acknowledgePing(payload: Uint8Array): void {
    this.#answerProbe();
    if (!WINDOW_PROBE.equals(payload)) {
      this.#replyToPing(payload);
      return;
    }
    this.#isProbeUnanswered = true;
    if (this.#sentBytes >= this.#probeDueBytes) {
      this.#answerProbe();
    }
  }

  #answerProbe(): void {
    if (this.#isProbeUnanswered) {
      this.#isProbeUnanswered = false;
      this.#probeDueBytes = this.#sentBytes + PROBED_BYTES;
      this.#replyToPing(WINDOW_PROBE);
    }
  }

  #replyToPing(payload: Uint8Array): void {
    this.#output.beginFrame({
      type: FRAME.PING,
      flags: FLAG.ACK,
      streamId: 0,
      length: 8,
      canWait: true,
    });
    this.#output.append(payload);
  }

  /** Sends a WINDOW_UPDATE frame. The stream id 0 stands for the whole connection. */
  updateWindow(streamId: number, bytes: number): void {
    this.#output.beginFrame({ type: FRAME.WINDOW_UPDATE, flags: FLAG.NONE, streamId, length: 4 });
    this.#output.appendUint32(bytes);
  }

  /** Sends a GOAWAY frame. Clients show `reason` in their errors or logs. */
  goaway(lastStreamId: number, code: Http2ErrorCode, reason = ""): void {
    const debugData = Buffer.from(reason);
    const length = 8 + debugData.length;
    this.#output.beginFrame({ type: FRAME.GOAWAY, flags: FLAG.NONE, streamId: 0, length });
    this.#output.appendUint32(lastStreamId);
    this.#output.appendUint32(code);
    this.#output.append(debugData);
  }

  /** Sends as many frames as windows and socket allow, one for each stream in turn. */
  pump(): void {
    // This loop takes streams from the front of the round-robin queue `#ready`. A stream that still
    // has data after sending one frame is put back at the end, so the loop reaches it again.
    for (let stream = this.#ready.first(); stream !== undefined; stream = this.#ready.first()) {
      if (this.#window <= 0 || this.#output.pendingBytes >= OUTPUT_HIGH_BYTES) {
        return;
      }
      this.#ready.delete(stream.id);
      this.#sendQueued(stream);
      this.#makeReady(stream);
      if (stream.queuedBytes === 0) {
        if (stream.ending === null) {
          stream.listener?.drained();
        } else {
          this.#finish(stream, stream.ending.trailers);
        }
      }
    }
  }

  get #isFree(): boolean {
    return this.#ready.size === 0 && this.#output.pendingBytes < OUTPUT_HIGH_BYTES;
  }

  #makeReady(stream: Http2Stream): void {
    if (stream.queuedBytes > 0 && stream.sendWindow > 0) {
      this.#ready.set(stream.id, stream);
    }
  }

  /**
   * Sends one DATA frame with as much of the stream's queued data as the flow control windows and
   * the frame size limit allow.
   */
  #sendQueued(stream: Http2Stream): void {
    const allowed = Math.min(this.#window, stream.sendWindow);
    const length = Math.min(allowed, this.#frameBytesMax, DATA_FRAME_BYTES_MAX, stream.queuedBytes);
    if (length < SMALL_FRAME_BYTES && length < stream.queuedBytes) {
      this.#onSmallFrame();
    }
    this.#beginData(stream, length);
    stream.queuedBytes -= length;
    this.#queuedBytes -= length;
    for (let rest = length; rest > 0;) {
      const [piece] = stream.queue;
      if (piece === undefined) {
        return;
      }
      const part = piece.length > rest ? piece.subarray(0, rest) : piece;
      rest -= part.length;
      this.#append(stream, part);
      if (part.length === piece.length) {
        stream.queue.shift();
      } else {
        stream.queue[0] = piece.subarray(part.length);
      }
    }
  }

  #beginData(stream: Http2Stream, length: number): void {
    this.#window -= length;
    stream.sendWindow -= length;
    stream.sentBytes += length;
    this.#sentBytes += length;
    if (this.#sentBytes >= this.#probeDueBytes) {
      this.#answerProbe();
    }
    this.#output.beginFrame({ type: FRAME.DATA, flags: FLAG.NONE, streamId: stream.id, length });
  }

  #append(stream: Http2Stream, bytes: Uint8Array): void {
    if (!this.#output.append(bytes)) {
      stream.isReferred = true;
    }
  }

  #finish(stream: Http2Stream, trailers: HeaderBlock | null): void {
    if (trailers === null) {
      this.#output.beginFrame({
        type: FRAME.DATA,
        flags: FLAG.END_STREAM,
        streamId: stream.id,
        length: 0,
      });
    } else {
      this.#sendHeaders(stream, { block: trailers, isLast: true });
    }
    this.#ended(stream);
  }

  #ended(stream: Http2Stream): void {
    stream.isLocalEnded = true;
    this.#onEnded(stream);
  }

  /**
   * Sends a header block. A block that is too long for one HEADERS frame continues in CONTINUATION
   * frames, with no other frame in between (RFC 9113 section 6.10).
   */
  #sendHeaders(
    { id: streamId }: Http2Stream,
    { block, isLast }: { readonly block: HeaderBlock; readonly isLast: boolean },
  ): void {
    const bytes = this.#encoder.encode(block);
    const endStream = isLast ? FLAG.END_STREAM : FLAG.NONE;
    if (bytes.length <= DEFAULT_FRAME_BYTES_MAX) {
      const flags = FLAG.END_HEADERS | endStream;
      this.#output.beginFrame({ type: FRAME.HEADERS, flags, streamId, length: bytes.length });
      this.#output.append(bytes);
      return;
    }
    for (let at = 0; at < bytes.length; at += DEFAULT_FRAME_BYTES_MAX) {
      const part = bytes.subarray(at, at + DEFAULT_FRAME_BYTES_MAX);
      const isEnd = at + part.length === bytes.length;
      this.#output.beginFrame({
        type: at === 0 ? FRAME.HEADERS : FRAME.CONTINUATION,
        flags: (isEnd ? FLAG.END_HEADERS : FLAG.NONE) | (at === 0 ? endStream : FLAG.NONE),
        streamId,
        length: part.length,
      });
      this.#output.append(part);
    }
  }
}
