import type { TokenBucket } from "../../utils/token-bucket.ts";
import {
  CONNECTION_WINDOW_BYTES,
  HEADER_LIST_BYTES_MAX,
  STREAM_WINDOW_BYTES,
  UPLOAD_WINDOW_BYTES,
} from "../limits.ts";
import { FrameReader } from "./frame-reader.ts";
import type { FrameSender } from "./frame-sender.ts";
import { HeaderAssembly, type HeaderSection } from "./header-assembly.ts";
import { HpackDecoder } from "./hpack-decoder.ts";
import { HeaderBlock } from "./hpack-encoder.ts";
import { type Http2Error, connectionError, streamError } from "./http2-error.ts";
import { Http2Stream, type Http2StreamDependencies, type ResponseStream } from "./http2-stream.ts";
import { parseSettings } from "./peer-settings.ts";
import {
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_HEADER_TABLE_BYTES,
  ERROR_CODE,
  FLAG,
  FRAME,
  type Http2ErrorCode,
  PREFACE,
  SETTING,
} from "./protocol.ts";
import { type RequestHeaders, RequestHeadersReader, trailersFault } from "./request-headers.ts";
import type { ClosedBy, StreamTable } from "./stream-table.ts";

/** The HTTP/2 flow control windows of one stream and of the whole connection. */
export interface ReceiveWindows {
  readonly streamBytes: number;
  readonly connectionBytes: number;
}

export const DEFAULT_RECEIVE_WINDOWS: ReceiveWindows = {
  streamBytes: STREAM_WINDOW_BYTES,
  connectionBytes: CONNECTION_WINDOW_BYTES,
};
/**
 * Limits the work that a connection can cause without making a call, by frames that cost the client
 * nothing (CVE-2019-9512 and similar, CVE-2023-44487).
 */
export const WORK_UNITS_PER_SECOND = 20_000;
/**
 * The units that each kind of frame costs if it starts no call. Clients that measure their
 * bandwidth send thousands of PINGs a second, but hardly any SETTINGS.
 */
export const WORK = {
  frame: 1,
  smallFrame: 5,
  refusal: 5,
  reset: 20,
  emptyData: 20,
  settings: 200,
} as const;
/**
 * A DATA frame below this size counts against the connection's rate limit for frame floods, unless
 * it ends its stream.
 */
const SMALL_DATA_BYTES = 16;
const TOO_LARGE = new HeaderBlock({ fields: [{ name: ":status", value: "431" }], isShared: true });

export interface FrameReceiverOptions {
  readonly streamsMax: number;
  readonly windows: ReceiveWindows;
}

export interface FrameReceiverDependencies extends Http2StreamDependencies {
  readonly sender: FrameSender;
  readonly streams: StreamTable;
  readonly work: TokenBucket;
  /** Called for each new request. Must not throw. */
  readonly onRequest: (stream: ResponseStream, headers: RequestHeaders) => void;
  /**
   * Called when a stream is reset because of the client, for example when it sends RST_STREAM. `by`
   * says which side has reset the stream.
   */
  readonly onReset: (stream: Http2Stream, by: ClosedBy) => void;
}

/**
 * The receiving side of a connection: checks whether each frame is allowed and acts on it, RFC 9113
 * sections 5 and 6.
 */
export class FrameReceiver {
  readonly #streamsMax: number;
  readonly #windows: ReceiveWindows;
  readonly #ofStreams: Http2StreamDependencies;
  readonly #sender: FrameSender;
  readonly #streams: StreamTable;
  readonly #work: TokenBucket;
  readonly #onRequest: FrameReceiverDependencies["onRequest"];
  readonly #onReset: FrameReceiverDependencies["onReset"];
  readonly #reader = new FrameReader({ frameBytesMax: DEFAULT_FRAME_BYTES_MAX });
  readonly #assembly = new HeaderAssembly();
  readonly #decoder: HpackDecoder;
  readonly #requests: RequestHeadersReader;
  #prefaceBytes = 0;
  #hasSettings = false;
  #lastStreamId = 0;
  /**
   * The number of streams that the client has opened and not reset. The client may send this many
   * more RST_STREAM frames before they count against the connection's rate limit for frame floods.
   */
  #resettableCount = 0;
  #window: number;
  /** The window with which a new stream begins. */
  #streamWindow: number;
  #consumedBytes = 0;
  /** True when no new requests are accepted. */
  #isDraining = false;
  /**
   * Counts the frames that have left nothing unfinished, to show that the client makes progress.
   */
  finishedCount = 0;

  constructor(options: FrameReceiverOptions, dependencies: FrameReceiverDependencies) {
    this.#streamsMax = options.streamsMax;
    this.#windows = options.windows;
    this.#window = options.windows.connectionBytes;
    this.#streamWindow = options.windows.streamBytes;
    this.#ofStreams = dependencies;
    this.#sender = dependencies.sender;
    this.#streams = dependencies.streams;
    this.#work = dependencies.work;
    this.#onRequest = dependencies.onRequest;
    this.#onReset = dependencies.onReset;
    this.#decoder = new HpackDecoder({
      tableBytesMax: DEFAULT_HEADER_TABLE_BYTES,
      listBytesMax: HEADER_LIST_BYTES_MAX,
    });
    this.#requests = new RequestHeadersReader({ decoder: this.#decoder });
  }

  /** True once the client has shown that it speaks HTTP/2. */
  get isEstablished(): boolean {
    return this.#hasSettings;
  }

  /** The number of bytes that are buffered for an incomplete frame or header block. */
  get heldBytes(): number {
    return this.#reader.heldBytes + this.#assembly.heldBytes;
  }

  get lastStreamId(): number {
    return this.#lastStreamId;
  }

  drain(): void {
    this.#isDraining = true;
  }

  /** @throws Http2Error PROTOCOL_ERROR for the connection if the client speaks another protocol. */
  push(chunk: Buffer): void {
    this.#reader.push(this.#prefaceBytes < PREFACE.length ? this.#readPreface(chunk) : chunk);
  }

  /**
   * Processes the next frame of the pushed data; returns false if there is none.
   *
   * @throws Http2Error for the connection, or for the frame's stream; after the latter the next
   * frame can be processed.
   */
  receiveNext(): boolean {
    if (!this.#reader.next()) {
      return false;
    }
    try {
      this.#receiveFrame();
    } finally {
      this.finishedCount += this.#assembly.openStreamId === null ? 1 : 0;
    }
    return true;
  }

  /**
   * Charges `units` against the connection's rate limit for frames that start no call.
   *
   * @throws Http2Error ENHANCE_YOUR_CALM for the connection if the limit is exceeded.
   */
  spend(units: number): void {
    if (!this.#work.spendLazily(units)) {
      throw connectionError(ERROR_CODE.ENHANCE_YOUR_CALM, "too many frames without a request");
    }
  }

  /**
   * Reopens the client's flow control windows by the bytes that were consumed. Small amounts are
   * collected until they are worth a WINDOW_UPDATE frame.
   */
  consume(stream: Http2Stream, bytes: number): void {
    this.#consume(bytes);
    stream.consumedBytes += bytes;
    if (stream.consumedBytes * 2 >= this.#windows.streamBytes && !stream.isRemoteEnded) {
      stream.receiveWindow += stream.consumedBytes;
      if (!stream.isClosed) {
        this.#sender.updateWindow(stream.id, stream.consumedBytes);
      }
      stream.consumedBytes = 0;
    }
  }

  #consume(bytes: number): void {
    this.#consumedBytes += bytes;
    if (this.#consumedBytes * 2 >= this.#windows.connectionBytes) {
      this.#window += this.#consumedBytes;
      this.#sender.updateWindow(0, this.#consumedBytes);
      this.#consumedBytes = 0;
    }
  }

  /** Returns the rest of the chunk after the preface, RFC 9113 section 3.4. */
  #readPreface(chunk: Buffer): Buffer {
    const length = Math.min(chunk.length, PREFACE.length - this.#prefaceBytes);
    const expected = PREFACE.subarray(this.#prefaceBytes, this.#prefaceBytes + length);
    if (!chunk.subarray(0, length).equals(expected)) {
      throw connectionError(ERROR_CODE.PROTOCOL_ERROR, "the client does not speak HTTP/2");
    }
    this.#prefaceBytes += length;
    return chunk.subarray(length);
  }

  #receiveFrame(): void {
    const { type, streamId } = this.#reader;
    const { openStreamId } = this.#assembly;
    if (openStreamId !== null && (type !== FRAME.CONTINUATION || streamId !== openStreamId)) {
      throw protocolError("a frame came within a header block");
    }
    if (!this.#hasSettings && type !== FRAME.SETTINGS) {
      throw protocolError("the first frame must be SETTINGS");
    }
    switch (type) {
      case FRAME.DATA:
        this.#receiveData();
        return;
      case FRAME.HEADERS:
        this.#receiveHeaders();
        return;
      case FRAME.PRIORITY:
        this.#receivePriority();
        return;
      case FRAME.RST_STREAM:
        this.#receiveReset();
        return;
      case FRAME.SETTINGS:
        this.#receiveSettings();
        return;
      case FRAME.PUSH_PROMISE:
        throw protocolError("a client must not push");
      case FRAME.PING:
        this.#receivePing();
        return;
      case FRAME.GOAWAY:
        this.#checkConnectionFrame({ lengthMin: 8 });
        return;
      case FRAME.WINDOW_UPDATE:
        this.#receiveWindowUpdate();
        return;
      case FRAME.CONTINUATION:
        this.#receiveContinuation();
        return;
      default:
        // RFC 9113 section 5.5: unknown frames are ignored.
        this.spend(WORK.frame);
    }
  }

  /** Processes a DATA frame, or a piece of one (RFC 9113 section 6.1). */
  #receiveData(): void {
    const { streamId, flags, bytes, restBytes, isLaterPiece } = this.#reader;
    const frameBytes = this.#reader.end - this.#reader.start;
    if (streamId === 0) {
      throw protocolError("DATA came without a stream");
    }
    this.#window -= frameBytes;
    if (this.#window < 0) {
      throw connectionError(ERROR_CODE.FLOW_CONTROL_ERROR, "DATA came beyond the window");
    }
    const { start, end } = this.#reader.unpadded(0);
    const dataBytes = end - start;
    const stream = this.#streams.get(streamId);
    if (stream === undefined || stream.isRemoteEnded) {
      this.#consume(frameBytes);
      if (!isLaterPiece) {
        this.#refuseFrameOf(streamId);
      }
      return;
    }
    stream.receiveWindow -= frameBytes;
    stream.bodyBytes += dataBytes;
    const isEnd = (flags & FLAG.END_STREAM) !== 0;
    if (stream.receiveWindow < 0) {
      this.#consume(frameBytes);
      throw ofStream(stream, ERROR_CODE.FLOW_CONTROL_ERROR, "sends beyond its window");
    }
    if (!isEnd && !isLaterPiece && dataBytes + restBytes < SMALL_DATA_BYTES) {
      this.spend(dataBytes + restBytes === 0 ? WORK.emptyData : WORK.frame);
    }
    if (frameBytes > dataBytes) {
      this.consume(stream, frameBytes - dataBytes);
    }
    if (stream.listener === null) {
      this.consume(stream, dataBytes);
    } else if (dataBytes > 0) {
      stream.listener.receiveData(bytes.subarray(start, end));
    }
    if (isEnd && restBytes === 0 && !stream.isClosed) {
      this.#endRemote(stream);
    }
  }

  /**
   * Marks a request as complete. Its body must have the announced length (RFC 9113 section 8.1.1).
   */
  #endRemote(stream: Http2Stream): void {
    if (stream.contentLength !== null && stream.contentLength !== stream.bodyBytes) {
      const text = `announces ${stream.contentLength} bytes and sends ${stream.bodyBytes}`;
      throw ofStream(stream, ERROR_CODE.PROTOCOL_ERROR, text);
    }
    stream.isRemoteEnded = true;
    if (stream.bodyBytes > this.#streamWindow && this.#streamWindow < UPLOAD_WINDOW_BYTES) {
      this.#widenForUploads();
    }
    stream.listener?.receiveEnd();
  }

  /** The setting also widens the windows of the open streams (RFC 9113 section 6.9.2). */
  #widenForUploads(): void {
    for (const stream of this.#streams.open) {
      stream.receiveWindow += UPLOAD_WINDOW_BYTES - this.#streamWindow;
    }
    this.#streamWindow = UPLOAD_WINDOW_BYTES;
    this.#sender.settings([[SETTING.INITIAL_WINDOW_SIZE, UPLOAD_WINDOW_BYTES]]);
  }

  /** Ignores or rejects a frame for a stream that is not open (RFC 9113 section 5.1). */
  #refuseFrameOf(streamId: number): void {
    if (streamId > this.#lastStreamId || streamId % 2 === 0) {
      throw protocolError(`a frame came for stream ${streamId}, which was never opened`);
    }
    const isOpen = this.#streams.get(streamId) !== undefined;
    if (!isOpen && this.#streams.closedBy(streamId) !== "peer") {
      // We closed this stream, and the client sent the frame before it learned of that, so the
      // frame is ignored. That is common: many requests may be refused before their body starts to
      // arrive.
      this.spend(WORK.frame);
      return;
    }
    throw streamError(
      { id: streamId, code: ERROR_CODE.STREAM_CLOSED },
      `stream ${streamId} is closed`,
    );
  }

  /** Processes a HEADERS frame (RFC 9113 section 6.2). */
  #receiveHeaders(): void {
    const { streamId, flags, bytes } = this.#reader;
    if (streamId === 0) {
      throw protocolError("HEADERS came without a stream");
    }
    const hasPriority = (flags & FLAG.PRIORITY) !== 0;
    const { start, end } = this.#reader.unpadded(hasPriority ? 5 : 0);
    const section = {
      streamId,
      isEndStream: (flags & FLAG.END_STREAM) !== 0,
      isSelfDependent: hasPriority && (bytes.readUInt32BE(start - 5) & 0x7fff_ffff) === streamId,
    };
    const block = bytes.subarray(start, end);
    if ((flags & FLAG.END_HEADERS) === 0) {
      this.#assembly.begin(section, block);
    } else {
      this.#completeHeaders(section, block);
    }
  }

  #receiveContinuation(): void {
    const { flags, bytes, start, end } = this.#reader;
    const isLast = (flags & FLAG.END_HEADERS) !== 0;
    const whole = this.#assembly.continue(bytes.subarray(start, end), { isLast });
    if (whole !== null) {
      this.#completeHeaders(whole.section, whole.block);
    }
  }

  /**
   * Processes a complete header block. Even a block that is not needed is decoded, because it can
   * change the HPACK table that later blocks refer to.
   */
  #completeHeaders(section: HeaderSection, block: Buffer): void {
    const { streamId } = section;
    const stream = this.#streams.get(streamId);
    if (stream !== undefined) {
      this.#receiveTrailers(stream, { section, block });
      return;
    }
    if (streamId % 2 === 0) {
      throw protocolError(`a client must not open stream ${streamId}`);
    }
    if (streamId <= this.#lastStreamId) {
      this.#decoder.decode(block);
      const by = this.#streams.closedBy(streamId);
      if (by === "us") {
        this.spend(WORK.frame);
        return;
      }
      const code = by === null ? ERROR_CODE.PROTOCOL_ERROR : ERROR_CODE.STREAM_CLOSED;
      throw connectionError(code, `stream ${streamId} is closed`);
    }
    this.#lastStreamId = streamId;
    this.#resettableCount += 1;
    this.#openStream(section, block);
  }

  #openStream(section: HeaderSection, block: Buffer): void {
    const { streamId } = section;
    const request = this.#requests.read(block);
    if (this.#isDraining || this.#streams.openCount >= this.#streamsMax) {
      this.spend(WORK.refusal);
      this.#sender.reset(streamId, ERROR_CODE.REFUSED_STREAM);
      this.#streams.remember(streamId, "us");
      return;
    }
    if (section.isSelfDependent || request.kind === "malformed") {
      this.#streams.remember(streamId, "us");
      const reason = request.kind === "malformed" ? request.reason : "depends on itself";
      throw streamError({ id: streamId, code: ERROR_CODE.PROTOCOL_ERROR }, reason);
    }
    const stream = new Http2Stream(
      {
        id: streamId,
        receiveWindow: this.#streamWindow,
        sendWindow: this.#sender.initialWindow,
        contentLength: request.kind === "request" ? request.headers.contentLength : null,
      },
      this.#ofStreams,
    );
    this.#streams.add(stream);
    if (request.kind === "tooLarge") {
      this.spend(WORK.reset);
      stream.respondAndEnd(TOO_LARGE);
      stream.release();
      return;
    }
    stream.isRemoteEnded = section.isEndStream;
    this.#onRequest(stream, request.headers);
    if (section.isEndStream && !stream.isClosed) {
      this.#endRemote(stream);
    }
  }

  #receiveTrailers(
    stream: Http2Stream,
    { section, block }: { readonly section: HeaderSection; readonly block: Buffer },
  ): void {
    const list = this.#decoder.decode(block);
    if (stream.isRemoteEnded) {
      throw ofStream(stream, ERROR_CODE.STREAM_CLOSED, "sent headers after END_STREAM");
    }
    const fault = section.isEndStream ? trailersFault(list) : "has a second header section";
    if (fault !== null || section.isSelfDependent) {
      throw ofStream(stream, ERROR_CODE.PROTOCOL_ERROR, fault ?? "depends on itself");
    }
    this.#endRemote(stream);
  }

  /** Validates a PRIORITY frame, and otherwise ignores it (RFC 9113 section 6.3). */
  #receivePriority(): void {
    const { streamId, bytes, start, end } = this.#reader;
    if (streamId === 0) {
      throw protocolError("PRIORITY came without a stream");
    }
    this.spend(WORK.frame);
    if (end - start !== 5) {
      throw streamError(
        { id: streamId, code: ERROR_CODE.FRAME_SIZE_ERROR },
        `PRIORITY is of ${end - start} bytes, not 5`,
      );
    }
    if ((bytes.readUInt32BE(start) & 0x7fff_ffff) === streamId) {
      throw streamError({ id: streamId, code: ERROR_CODE.PROTOCOL_ERROR }, "depends on itself");
    }
  }

  /**
   * Processes an RST_STREAM frame (RFC 9113 section 6.4). gRPC clients reset streams whose deadline
   * has expired, thousands of times a second if the node is slow. So one reset for each opened
   * stream does not count against the rate limit for frame floods. CallServer limits the cancelled
   * calls that still run.
   */
  #receiveReset(): void {
    const { streamId } = this.#reader;
    this.#checkLength("RST_STREAM", 4);
    if (streamId === 0 || streamId > this.#lastStreamId || streamId % 2 === 0) {
      throw protocolError(`RST_STREAM came for stream ${streamId}, which was never opened`);
    }
    if (this.#resettableCount > 0) {
      this.#resettableCount -= 1;
    } else {
      this.spend(WORK.reset);
    }
    const stream = this.#streams.get(streamId);
    if (stream !== undefined) {
      this.#onReset(stream, "peer");
    }
  }

  /** Processes a SETTINGS frame (RFC 9113 section 6.5). */
  #receiveSettings(): void {
    const { streamId, flags, bytes, start, end } = this.#reader;
    if (streamId !== 0) {
      throw protocolError("SETTINGS came on a stream");
    }
    if ((flags & FLAG.ACK) !== 0) {
      this.#checkLength("SETTINGS with ACK", 0);
      this.spend(WORK.frame);
      return;
    }
    this.spend(WORK.settings);
    const settings = parseSettings(bytes.subarray(start, end));
    this.#hasSettings = true;
    // The client's SETTINGS are acknowledged before they are applied. Applying them may enlarge
    // flow control windows and send queued data, which should follow the acknowledgement.
    this.#sender.acknowledgeSettings();
    this.#sender.applySettings(settings, this.#streams.open);
  }

  /** Processes a PING frame (RFC 9113 section 6.7). */
  #receivePing(): void {
    const { flags, bytes, start, end } = this.#reader;
    this.#checkConnectionFrame({ lengthMin: 8 });
    this.#checkLength("PING", 8);
    this.spend(WORK.frame);
    if ((flags & FLAG.ACK) === 0) {
      this.#sender.acknowledgePing(bytes.subarray(start, end));
    }
  }

  /** Processes a WINDOW_UPDATE frame (RFC 9113 section 6.9). */
  #receiveWindowUpdate(): void {
    const { streamId, bytes, start } = this.#reader;
    this.#checkLength("WINDOW_UPDATE", 4);
    this.spend(WORK.frame);
    const increment = bytes.readUInt32BE(start) & 0x7fff_ffff;
    if (streamId === 0) {
      if (increment === 0) {
        throw protocolError("WINDOW_UPDATE is of 0 bytes");
      }
      this.#sender.widen(increment);
      return;
    }
    const stream = this.#streams.get(streamId);
    if (stream === undefined) {
      if (streamId > this.#lastStreamId || streamId % 2 === 0) {
        throw protocolError(`WINDOW_UPDATE came for stream ${streamId}, which was never opened`);
      }
      return;
    }
    if (increment === 0) {
      throw ofStream(stream, ERROR_CODE.PROTOCOL_ERROR, "has a WINDOW_UPDATE of 0 bytes");
    }
    this.#sender.widenStream(stream, increment);
  }

  #checkConnectionFrame({ lengthMin }: { readonly lengthMin: number }): void {
    const { streamId, start, end, type } = this.#reader;
    if (streamId !== 0) {
      throw protocolError(`a frame of type ${type} came on stream ${streamId}`);
    }
    if (end - start < lengthMin) {
      const text = `a frame of type ${type} is of ${end - start} bytes`;
      throw connectionError(ERROR_CODE.FRAME_SIZE_ERROR, text);
    }
  }

  #checkLength(name: string, expected: number): void {
    const length = this.#reader.end - this.#reader.start;
    if (length !== expected) {
      const text = `${name} is of ${length} bytes, not ${expected}`;
      throw connectionError(ERROR_CODE.FRAME_SIZE_ERROR, text);
    }
  }
}

function protocolError(text: string): Http2Error {
  return connectionError(ERROR_CODE.PROTOCOL_ERROR, text);
}

function ofStream(stream: Http2Stream, code: Http2ErrorCode, text: string): Http2Error {
  return streamError({ id: stream.id, code }, `stream ${stream.id} ${text}`);
}
