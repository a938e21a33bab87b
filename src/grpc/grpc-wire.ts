import { inflate, gunzip } from "node:zlib";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

const PREFIX_BYTES = 5;
const NOTHING = Buffer.alloc(0);
/** Encodings accepted for requests. Answers are never compressed. */
export const ACCEPTED_ENCODINGS: readonly string[] = ["identity", "deflate", "gzip"];
/**
 * The most bytes of unrelated memory that a received message may keep from being garbage collected,
 * by being a view of a larger buffer.
 */
const SHARED_BYTES_MAX = 16 * 1024;
/** Units of `grpc-timeout`, in milliseconds. */
const TIMEOUT_UNITS: ReadonlyMap<string, number> = new Map([
  ["H", 3_600_000],
  ["M", 60_000],
  ["S", 1000],
  ["m", 1],
  ["u", 0.001],
  ["n", 0.000_001],
]);

/** A message as received, without its prefix; still compressed if the flag is set. */
export interface WireMessage {
  readonly isCompressed: boolean;
  readonly bytes: Buffer;
}

/** Parses `grpc-timeout` into milliseconds. @throws RpcError INTERNAL, as other gRPC servers do. */
export function parseTimeout(value: string): number {
  const match = /^(\d{1,8})([HMSmun])$/.exec(value);
  const unitMs = TIMEOUT_UNITS.get(match?.[2] ?? "");
  if (match?.[1] === undefined || unitMs === undefined) {
    throw new RpcError(RPC_CODE.INTERNAL, `Invalid grpc-timeout value "${value}"`);
  }
  return Number(match[1]) * unitMs;
}

/** Returns the five bytes that precede an uncompressed gRPC message: the flag and the length. */
export function messagePrefix({ byteLength }: { readonly byteLength: number }): Buffer {
  const prefix = Buffer.allocUnsafe(PREFIX_BYTES);
  prefix[0] = 0;
  prefix[1] = byteLength >>> 24;
  prefix[2] = byteLength >>> 16;
  prefix[3] = byteLength >>> 8;
  prefix[4] = byteLength;
  return prefix;
}

/**
 * Returns the gRPC message if `bytes` holds exactly one, as the body of most requests does. Returns
 * null if it does not, or if the message exceeds `messageBytesMax`; the caller must then use a
 * MessageReader. The result shares the memory of `bytes`, unless `bytes` is a small view of a much
 * larger buffer.
 */
export function wholeMessage(bytes: Buffer, messageBytesMax: number): WireMessage | null {
  const messageBytes = bytes.byteLength - PREFIX_BYTES;
  if (
    messageBytes < 0 ||
    messageBytes > messageBytesMax ||
    bytes.readUInt32BE(1) !== messageBytes
  ) {
    return null;
  }
  return { isCompressed: bytes[0] === 1, bytes: ownedPart(bytes.subarray(PREFIX_BYTES)) };
}

/** Copies the bytes if they are a small view of a large buffer, so that it can be freed. */
export function ownedPart(bytes: Buffer): Buffer {
  const sharedBytes = bytes.buffer.byteLength;
  return sharedBytes > SHARED_BYTES_MAX && bytes.length * 4 < sharedBytes
    ? Buffer.from(bytes)
    : bytes;
}

/**
 * Some clients drop a response whose headers have more than 8 KiB, and then never see its status.
 */
const STATUS_MESSAGE_BYTES_MAX = 4096;
const CUT_MARK = "...";

/**
 * Encodes a status message for the header `grpc-message`: `%` and everything outside printable
 * ASCII become %XX, one for each UTF-8 byte. A long message is cut between two characters.
 */
export function encodeStatusMessage(text: string): string {
  if (text.length <= STATUS_MESSAGE_BYTES_MAX && /^[ -$&-~]*$/.test(text)) {
    return text;
  }
  let encoded = "";
  let cutAt = 0;
  for (const byte of Buffer.from(text.slice(0, STATUS_MESSAGE_BYTES_MAX + 1), "utf8")) {
    const beginsCharacter = (byte & 0xc0) !== 0x80;
    if (beginsCharacter && encoded.length + CUT_MARK.length <= STATUS_MESSAGE_BYTES_MAX) {
      cutAt = encoded.length;
    }
    const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== 0x25;
    encoded += isPlain
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }
  return encoded.length > STATUS_MESSAGE_BYTES_MAX ? encoded.slice(0, cutAt) + CUT_MARK : encoded;
}

/** Reverses `encodeStatusMessage`; text with an invalid escape is returned as it is. */
export function decodeStatusMessage(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (error instanceof URIError) {
      return text;
    }
    throw error;
  }
}

/**
 * Splits the body of a call into gRPC messages. It buffers at most twice the maximum message size,
 * plus one chunk. It does not trust an announced length: the buffer grows to at most twice the size
 * that a message has actually reached.
 */
export class MessageReader {
  readonly #messageBytesMax: number;
  /**
   * The received part of an incomplete message. It is copied, because a chunk shares memory with
   * everything else that the connection read at once.
   */
  #held: Buffer = NOTHING;
  #heldBytes = 0;
  /** The size of the longest complete message so far. */
  #longestBytes = 0;

  constructor(options: { readonly messageBytesMax: number }) {
    this.#messageBytesMax = options.messageBytesMax;
  }

  /** The size of the buffer that holds an incomplete message. */
  get heldBytes(): number {
    return this.#held.byteLength;
  }

  /**
   * Yields the messages that this chunk completes; they share the chunk's memory. The caller must
   * iterate to the end. This is a generator because 100,000 empty messages fit into one flow
   * control window.
   *
   * @throws RpcError RESOURCE_EXHAUSTED as soon as a message announces a length beyond the limit.
   */
  *read(chunk: Buffer): Generator<WireMessage, void, void> {
    let rest = chunk;
    let isRestHeld = this.#heldBytes > 0;
    if (isRestHeld) {
      this.#hold(chunk);
      rest = this.#held.subarray(0, this.#heldBytes);
    }
    for (let end = this.#endIn(rest); end !== null; end = this.#endIn(rest)) {
      // The message yielded below may be a view of this reader's buffer. The reader drops that
      // buffer, so that later chunks cannot overwrite the message.
      this.clear();
      this.#longestBytes = Math.max(this.#longestBytes, end);
      isRestHeld = false;
      yield { isCompressed: rest[0] === 1, bytes: rest.subarray(PREFIX_BYTES, end) };
      rest = rest.subarray(end);
    }
    if (!isRestHeld) {
      this.#hold(rest);
    }
  }

  /** Returns the offset at which the first message ends, or null if that message is incomplete. */
  #endIn(bytes: Buffer): number | null {
    if (bytes.byteLength < PREFIX_BYTES) {
      return null;
    }
    const messageBytes = bytes.readUInt32BE(1);
    if (messageBytes > this.#messageBytesMax) {
      throw new RpcError(
        RPC_CODE.RESOURCE_EXHAUSTED,
        `Received message larger than max (${messageBytes} vs ${this.#messageBytesMax})`,
      );
    }
    const end = PREFIX_BYTES + messageBytes;
    return bytes.byteLength < end ? null : end;
  }

  /** Drops an incomplete message. */
  clear(): void {
    this.#held = NOTHING;
    this.#heldBytes = 0;
  }

  #hold(bytes: Buffer): void {
    const needed = this.#heldBytes + bytes.byteLength;
    if (needed > this.#held.byteLength) {
      const grown = Buffer.allocUnsafe(Math.max(needed, this.#sizeAhead(bytes)));
      this.#held.copy(grown, 0, 0, this.#heldBytes);
      this.#held = grown;
    }
    bytes.copy(this.#held, this.#heldBytes);
    this.#heldBytes = needed;
  }

  /**
   * Chooses the new size of the buffer that collects an incomplete gRPC message. The size is twice
   * the buffer's present size or twice the longest earlier message, whichever is larger, but no
   * more than the current message needs. So when a stream carries messages of similar size, such as
   * a leader's entries, the buffer does not have to grow in steps and each message is copied only
   * once.
   */
  #sizeAhead(added: Buffer): number {
    const [start, known] =
      this.#heldBytes === 0 ? [added, added.byteLength] : [this.#held, this.#heldBytes];
    const before = Math.max(this.#held.byteLength, this.#longestBytes);
    return known < PREFIX_BYTES ? 0 : Math.min(2 * before, PREFIX_BYTES + start.readUInt32BE(1));
  }
}

/**
 * Decompresses a message. `encoding` is the header `grpc-encoding`.
 *
 * @throws RpcError UNIMPLEMENTED for an unknown encoding, INTERNAL if the message cannot be
 * decompressed or the header is missing, RESOURCE_EXHAUSTED beyond the limit.
 */
export async function decompress(
  message: WireMessage,
  options: { readonly encoding: string | null; readonly messageBytesMax: number },
): Promise<Uint8Array> {
  if (!message.isCompressed) {
    return message.bytes;
  }
  const { encoding, messageBytesMax } = options;
  if (encoding === null || encoding === "identity") {
    throw new RpcError(
      RPC_CODE.INTERNAL,
      "Received message whose Compressed-Flag is set, and no grpc-encoding that says how it is compressed",
    );
  }
  if (encoding !== "gzip" && encoding !== "deflate") {
    throw new RpcError(
      RPC_CODE.UNIMPLEMENTED,
      `Received message compressed with unsupported encoding "${encoding}": supported are ${ACCEPTED_ENCODINGS.join(", ")}`,
    );
  }
  return await new Promise((resolve, reject) => {
    const unzip = encoding === "gzip" ? gunzip : inflate;
    unzip(message.bytes, { maxOutputLength: messageBytesMax }, (cause, bytes) => {
      if (cause === null) {
        // A small decompressed message is a view of one of zlib's large output buffers. Copy it, so
        // that it does not keep the whole buffer in memory.
        resolve(bytes.length * 4 < bytes.buffer.byteLength ? Buffer.from(bytes) : bytes);
      } else if ("code" in cause && cause.code === "ERR_BUFFER_TOO_LARGE") {
        const sentence = `Received message that decompresses to a size larger than ${messageBytesMax}`;
        reject(new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, sentence, { cause }));
      } else {
        reject(new RpcError(RPC_CODE.INTERNAL, "Failed to decompress message", { cause }));
      }
    });
  });
}
