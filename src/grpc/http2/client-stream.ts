import type { Duplex } from "node:stream";
import { totalBytes } from "../../utils/bytes.ts";
import { toError } from "../../utils/thrown.ts";
import { HEADER_LIST_BYTES_MAX } from "../limits.ts";
import { FrameOutput } from "./frame-output.ts";
import { FrameReader } from "./frame-reader.ts";
import { HeaderAssembly } from "./header-assembly.ts";
import { HpackDecoder } from "./hpack-decoder.ts";
import { HeaderBlock, type ResponseField } from "./hpack-encoder.ts";
import { connectionError } from "./http2-error.ts";
import { parseSettings } from "./peer-settings.ts";
import {
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_HEADER_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  ERROR_CODE,
  FLAG,
  FRAME,
  PREFACE,
  SETTING,
} from "./protocol.ts";
import type { SlabPool } from "./slab-pool.ts";

/** The id of a client's first stream. This client never opens a second one on a connection. */
const STREAM_ID = 1;
/**
 * While the connection has this many bytes of frames that are not yet written to its socket,
 * further messages stay in the stream's queue and are not put into frames.
 */
const OUTPUT_HIGH_BYTES = 512 * 1024;

export type HeaderFields = ReadonlyMap<string, string>;

/** Receives the events of a stream. It is never called from the constructor, `write` or `end`. */
export interface ClientStreamListener {
  /** Called with the response's headers, and again with its trailers if it has any. */
  receiveHeaders(fields: HeaderFields): void;
  /** Called with a part of the response body. The bytes are a view of the socket's read buffer. */
  receiveData(bytes: Buffer): void;
  /** Called last, when the connection has closed. `error` is null if no error was reported. */
  closed(error: Error | null): void;
}

interface Message {
  readonly pieces: Uint8Array[];
  readonly written: () => void;
  leftBytes: number;
}

/**
 * An HTTP/2 client (RFC 9113, with prior knowledge) for one streaming request on a dedicated
 * connection. The request stays open until `end` is called. Each message is sent in one socket
 * write if the server's flow control windows allow that.
 */
export class ClientStream {
  readonly #socket: Duplex;
  readonly #listener: ClientStreamListener;
  readonly #output: FrameOutput;
  readonly #reader = new FrameReader({ frameBytesMax: DEFAULT_FRAME_BYTES_MAX });
  readonly #assembly = new HeaderAssembly();
  readonly #decoder = new HpackDecoder({
    tableBytesMax: DEFAULT_HEADER_TABLE_BYTES,
    listBytesMax: HEADER_LIST_BYTES_MAX,
  });
  readonly #queue: Message[] = [];
  /**
   * This field and the next three hold the server's HTTP/2 limits on what we send: the connection's
   * flow control window, the stream's current window, the stream's initial window, and the largest
   * frame size.
   */
  #window = DEFAULT_WINDOW_BYTES;
  #streamWindow = DEFAULT_WINDOW_BYTES;
  #initialWindow = DEFAULT_WINDOW_BYTES;
  #frameBytesMax = DEFAULT_FRAME_BYTES_MAX;
  #receivedBytes = 0;
  #isEnding = false;
  #isEnded = false;
  #isClosed = false;
  /**
   * The first error on this connection, or null if there was none. Later errors are not kept,
   * because they are consequences of the first.
   */
  #failure: Error | null = null;

  constructor(
    options: { readonly fields: readonly ResponseField[] },
    dependencies: {
      readonly socket: Duplex;
      readonly slabs: SlabPool;
      readonly listener: ClientStreamListener;
    },
  ) {
    this.#socket = dependencies.socket;
    this.#listener = dependencies.listener;
    this.#output = new FrameOutput({ ...dependencies, onWritten: () => this.#pump() });
    this.#socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on("error", (error) => this.#fail(error));
    this.#socket.once("close", () => this.#close());
    this.#begin(new HeaderBlock({ fields: options.fields, isShared: false }));
  }

  /**
   * Queues a message. `written` is called once it was written to the socket, unless that closes
   * first.
   */
  write(pieces: readonly Uint8Array[], written: () => void): void {
    if (this.#isClosed || this.#isEnding) {
      return;
    }
    this.#queue.push({ pieces: [...pieces], written, leftBytes: totalBytes(pieces) });
    // No other stream shares this connection, so waiting to batch frames would gain nothing.
    this.#output.expectFlush();
    this.#pump();
    this.#output.flush();
  }

  /** Ends the request after the queued messages have been sent. */
  end(): void {
    this.#isEnding = true;
    this.#pump();
  }

  /** Closes the connection at once. Idempotent. */
  destroy(): void {
    this.#socket.destroy();
  }

  #begin(block: HeaderBlock): void {
    this.#output.append(PREFACE);
    this.#output.beginFrame({ type: FRAME.SETTINGS, flags: FLAG.NONE, streamId: 0, length: 6 });
    this.#output.appendUint16(SETTING.ENABLE_PUSH);
    this.#output.appendUint32(0);
    this.#output.beginFrame({
      type: FRAME.HEADERS,
      flags: FLAG.END_HEADERS,
      streamId: STREAM_ID,
      length: block.literal.length,
    });
    this.#output.append(block.literal);
  }

  #pump(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      if (this.#output.pendingBytes >= OUTPUT_HIGH_BYTES || !this.#sendPart(next)) {
        return;
      }
      if (next.leftBytes === 0) {
        this.#queue.shift();
        const { written } = next;
        // FrameOutput also runs `afterWrite` callbacks for data that it drops when it closes, and
        // such data must not be reported as written.
        this.#output.afterWrite(() => (this.#isClosed ? undefined : written()));
      }
    }
    if (this.#isEnding && !this.#isEnded) {
      this.#isEnded = true;
      this.#beginData(0, FLAG.END_STREAM);
    }
  }

  /** Sends one DATA frame of the message. Returns false if the flow control windows are used up. */
  #sendPart(message: Message): boolean {
    const length = Math.min(
      this.#window,
      this.#streamWindow,
      this.#frameBytesMax,
      message.leftBytes,
    );
    if (length <= 0 && message.leftBytes > 0) {
      return false;
    }
    this.#beginData(length, FLAG.NONE);
    message.leftBytes -= length;
    for (let rest = length; rest > 0;) {
      const piece = message.pieces[0] ?? new Uint8Array(0);
      const part = piece.length > rest ? piece.subarray(0, rest) : piece;
      rest -= part.length;
      this.#output.append(part);
      if (part.length === piece.length) {
        message.pieces.shift();
      } else {
        message.pieces[0] = piece.subarray(part.length);
      }
    }
    return true;
  }

  #beginData(length: number, flags: number): void {
    this.#window -= length;
    this.#streamWindow -= length;
    this.#output.beginFrame({ type: FRAME.DATA, flags, streamId: STREAM_ID, length });
  }

  #receive(chunk: Buffer): void {
    try {
      this.#reader.push(chunk);
      while (!this.#isClosed && this.#reader.next()) {
        this.#receiveFrame();
      }
    } catch (error) {
      this.#fail(toError(error));
      this.destroy();
    }
  }

  #receiveFrame(): void {
    const { type, flags, streamId, bytes, start, end } = this.#reader;
    switch (type) {
      case FRAME.DATA: {
        const data = this.#payload(0);
        this.#consume(end - start);
        this.#listener.receiveData(data);
        return;
      }
      case FRAME.HEADERS: {
        const block = this.#payload((flags & FLAG.PRIORITY) === 0 ? 0 : 5);
        const section = {
          streamId,
          isEndStream: (flags & FLAG.END_STREAM) !== 0,
          isSelfDependent: false,
        };
        if ((flags & FLAG.END_HEADERS) === 0) {
          this.#assembly.begin(section, block);
        } else {
          this.#receiveHeaders(block);
        }
        return;
      }
      case FRAME.CONTINUATION: {
        const isLast = (flags & FLAG.END_HEADERS) !== 0;
        const whole = this.#assembly.continue(bytes.subarray(start, end), { isLast });
        if (whole !== null) {
          this.#receiveHeaders(whole.block);
        }
        return;
      }
      case FRAME.RST_STREAM:
        throw new Error(`the peer ended the stream with HTTP/2 code ${bytes.readUInt32BE(start)}`);
      case FRAME.SETTINGS:
        if ((flags & FLAG.ACK) === 0) {
          this.#receiveSettings(bytes.subarray(start, end));
        }
        return;
      case FRAME.PING:
        if ((flags & FLAG.ACK) === 0) {
          this.#output.beginFrame({ type: FRAME.PING, flags: FLAG.ACK, streamId: 0, length: 8 });
          this.#output.append(Buffer.from(bytes.subarray(start, end)));
        }
        return;
      case FRAME.GOAWAY:
        this.#receiveGoaway(bytes.subarray(start, end));
        return;
      case FRAME.WINDOW_UPDATE:
        this.#widen(streamId, bytes.readUInt32BE(start) & 0x7fff_ffff);
        return;
      default:
        // RFC 9113 section 5.5: unknown frames are ignored, and priorities are not used.
        return;
    }
  }

  #receiveHeaders(block: Buffer): void {
    const { names, values, isTooLarge } = this.#decoder.decode(block);
    if (isTooLarge) {
      throw connectionError(
        ERROR_CODE.ENHANCE_YOUR_CALM,
        `the peer's headers are above ${HEADER_LIST_BYTES_MAX} bytes`,
      );
    }
    this.#listener.receiveHeaders(new Map(names.map((name, at) => [name, values[at] ?? ""])));
  }

  #receiveSettings(payload: Buffer): void {
    const settings = parseSettings(payload);
    this.#frameBytesMax = settings.frameBytesMax ?? this.#frameBytesMax;
    if (settings.initialWindowBytes !== null) {
      this.#streamWindow += settings.initialWindowBytes - this.#initialWindow;
      this.#initialWindow = settings.initialWindowBytes;
    }
    this.#output.beginFrame({ type: FRAME.SETTINGS, flags: FLAG.ACK, streamId: 0, length: 0 });
    this.#pump();
  }

  /**
   * Processes a GOAWAY frame. It is no error if the server stops gracefully and still serves this
   * stream.
   */
  #receiveGoaway(payload: Buffer): void {
    const lastStreamId = payload.readUInt32BE(0) & 0x7fff_ffff;
    const code = payload.readUInt32BE(4);
    if (lastStreamId < STREAM_ID || code !== ERROR_CODE.NO_ERROR) {
      throw new Error(`the peer ended the connection with HTTP/2 code ${code}`);
    }
  }

  #widen(streamId: number, bytes: number): void {
    if (streamId === 0) {
      this.#window += bytes;
    } else {
      this.#streamWindow += bytes;
    }
    this.#pump();
  }

  /**
   * Records that `bytes` of response data were processed, and sends WINDOW_UPDATE frames once half
   * of the window is used. Received data is processed at once, so the windows of the connection and
   * of its only stream grow by the same amount.
   */
  #consume(bytes: number): void {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes * 2 >= DEFAULT_WINDOW_BYTES) {
      for (const streamId of [0, STREAM_ID]) {
        const type = FRAME.WINDOW_UPDATE;
        this.#output.beginFrame({ type, flags: FLAG.NONE, streamId, length: 4 });
        this.#output.appendUint32(this.#receivedBytes);
      }
      this.#receivedBytes = 0;
    }
  }

  /**
   * Returns the current frame's payload without padding, and without `headBytes` of fixed fields.
   */
  #payload(headBytes: number): Buffer {
    const { start, end } = this.#reader.unpadded(headBytes);
    return this.#reader.bytes.subarray(start, end);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  #close(): void {
    this.#isClosed = true;
    this.#queue.length = 0;
    this.#output.close();
    this.#listener.closed(this.#failure);
  }
}
