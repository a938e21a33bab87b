import { connectionError } from "./http2-error.ts";
import { ERROR_CODE, FLAG, FRAME, FRAME_HEAD_BYTES } from "./protocol.ts";

const NOTHING = Buffer.alloc(0);

/**
 * Splits the bytes from a socket into frames. It works like a cursor: `push` a chunk, then read the
 * fields after each `next` that returns true. A frame that is complete in its chunk is read without
 * allocating. An incomplete DATA frame is passed on in pieces, which its stream pays for. Any other
 * incomplete frame, or one with padding, is collected in a buffer of its own size, up to the limit.
 */
export class FrameReader {
  readonly #frameBytesMax: number;
  #chunk: Buffer = NOTHING;
  #at = 0;
  /** The first octets of an incomplete frame header. */
  readonly #head: Buffer = Buffer.alloc(FRAME_HEAD_BYTES);
  #headBytes = 0;
  /**
   * Collects the payload of a frame that arrives in several chunks from the socket. It is null
   * while there is no such frame.
   */
  #cut: Buffer | null = null;
  #cutBytes = 0;
  /** The bytes of the current DATA frame that follow the current piece. */
  restBytes = 0;
  /** True if the current piece continues a DATA frame. */
  isLaterPiece = false;

  type = 0;
  flags = 0;
  streamId = 0;
  /**
   * The current frame's payload is the part of `bytes` between the offsets in the fields `start`
   * and `end`. These bytes are not overwritten when the next chunk arrives from the socket.
   */
  bytes: Buffer = NOTHING;
  start = 0;
  end = 0;

  constructor(options: { readonly frameBytesMax: number }) {
    this.#frameBytesMax = options.frameBytesMax;
  }

  /** The number of bytes that are buffered for an incomplete frame. */
  get heldBytes(): number {
    return this.#cut === null ? 0 : this.#cut.length;
  }

  /**
   * Provides the next chunk from the socket. All frames of the previous one must have been read.
   */
  push(chunk: Buffer): void {
    this.#chunk = chunk;
    this.#at = 0;
  }

  /**
   * Advances to the next frame or piece. Returns false if the rest of the chunk is an incomplete
   * frame, which is then buffered.
   *
   * @throws Http2Error FRAME_SIZE_ERROR for the connection, as soon as a frame announces a length
   * beyond the limit (RFC 9113 section 4.2).
   */
  next(): boolean {
    if (this.#cut !== null) {
      return this.#completeCut(this.#cut);
    }
    this.isLaterPiece = this.restBytes > 0;
    if (this.isLaterPiece) {
      return this.#takeLaterPiece();
    }
    const head = this.#headBytes > 0 ? this.#completeHead() : this.#takeHead();
    if (head === null) {
      return false;
    }
    const { bytes, at } = head;
    const length =
      octet(bytes, at) * 0x1_0000 + octet(bytes, at + 1) * 0x100 + octet(bytes, at + 2);
    this.type = octet(bytes, at + 3);
    this.flags = octet(bytes, at + 4);
    this.streamId =
      (octet(bytes, at + 5) & 0x7f) * 0x100_0000 +
      octet(bytes, at + 6) * 0x1_0000 +
      octet(bytes, at + 7) * 0x100 +
      octet(bytes, at + 8);
    if (length > this.#frameBytesMax) {
      throw connectionError(
        ERROR_CODE.FRAME_SIZE_ERROR,
        `a frame of type ${this.type} is of ${length} bytes, at most ${this.#frameBytesMax} allowed`,
      );
    }
    return this.#takePayload(length);
  }

  /** Returns where the frame's payload lies, without padding and `headBytes` of fixed fields. */
  unpadded(headBytes: number): { readonly start: number; readonly end: number } {
    const isPadded = (this.flags & FLAG.PADDED) !== 0;
    const start = this.start + headBytes + (isPadded ? 1 : 0);
    if (start > this.end) {
      throw connectionError(ERROR_CODE.FRAME_SIZE_ERROR, "a frame is too short for its flags");
    }
    const end = isPadded ? this.end - octet(this.bytes, this.start) : this.end;
    if (end < start) {
      throw connectionError(ERROR_CODE.PROTOCOL_ERROR, "a frame has more padding than payload");
    }
    return { start, end };
  }

  /**
   * Reads the next frame's nine-byte header, without copying if the current chunk from the socket
   * holds all of it. Returns the buffer and offset of the header, or null if it is still
   * incomplete.
   */
  #takeHead(): { readonly bytes: Buffer; readonly at: number } | null {
    const at = this.#at;
    if (this.#chunk.length - at >= FRAME_HEAD_BYTES) {
      this.#at = at + FRAME_HEAD_BYTES;
      return { bytes: this.#chunk, at };
    }
    return this.#completeHead();
  }

  #completeHead(): { readonly bytes: Buffer; readonly at: number } | null {
    const wanted = FRAME_HEAD_BYTES - this.#headBytes;
    const copied = this.#chunk.copy(this.#head, this.#headBytes, this.#at, this.#at + wanted);
    this.#at += copied;
    this.#headBytes += copied;
    if (copied < wanted) {
      this.#forgetChunk();
      return null;
    }
    this.#headBytes = 0;
    return { bytes: this.#head, at: 0 };
  }

  #takePayload(length: number): boolean {
    const isWhole = this.#at + length <= this.#chunk.length;
    if (isWhole || (this.type === FRAME.DATA && (this.flags & FLAG.PADDED) === 0)) {
      this.#takePiece(length);
      return true;
    }
    this.#cut = Buffer.allocUnsafe(length);
    this.#cutBytes = 0;
    return this.#completeCut(this.#cut);
  }

  #takeLaterPiece(): boolean {
    if (this.#at === this.#chunk.length) {
      this.#forgetChunk();
      return false;
    }
    this.#takePiece(this.restBytes);
    return true;
  }

  /** Takes as many of the next `length` bytes as the chunk has. */
  #takePiece(length: number): void {
    this.bytes = this.#chunk;
    this.start = this.#at;
    this.end = Math.min(this.#at + length, this.#chunk.length);
    this.#at = this.end;
    this.restBytes = length - (this.end - this.start);
  }

  #completeCut(cut: Buffer): boolean {
    const copied = this.#chunk.copy(cut, this.#cutBytes, this.#at);
    this.#at += copied;
    this.#cutBytes += copied;
    if (this.#cutBytes < cut.length) {
      this.#forgetChunk();
      return false;
    }
    this.#cut = null;
    this.bytes = cut;
    this.start = 0;
    this.end = cut.length;
    return true;
  }

  #forgetChunk(): void {
    this.#chunk = NOTHING;
    this.#at = 0;
    this.bytes = NOTHING;
  }
}

function octet(bytes: Buffer, at: number): number {
  return bytes[at] ?? 0;
}
