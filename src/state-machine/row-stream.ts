/**
 * What the snapshots of all state machines share: a stream of rows that is divided into chunks,
 * wherever they become full, and written to a staging area while the next chunks arrive.
 */
import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";
import { ByteReader, varintBytes, writeVarint } from "../utils/bytes.ts";
import type { StateStage } from "./types.ts";

/** The most rows that are written to a staging area in one call, which blocks the thread. */
export const STAGED_ROWS_MAX = 1000;
/** The longest varint that can hold a length. */
const LENGTH_BYTES_MAX = 8;

/**
 * Where a row has the length of its value. Every row begins with the length of its key, and both
 * lengths are varints.
 */
export type RowLayout = "length-before-key" | "length-before-value";

/** Copies rows into chunks. Each chunk begins with room for a header, which the caller fills in. */
export class RowEncoder {
  readonly #layout: RowLayout;
  readonly #headerBytes: number;
  #chunk: Buffer;
  #filled: number;

  constructor(options: {
    readonly layout: RowLayout;
    readonly headerBytes: number;
    readonly chunkBytesMax: number;
  }) {
    this.#layout = options.layout;
    this.#headerBytes = options.headerBytes;
    this.#chunk = Buffer.allocUnsafe(options.chunkBytesMax);
    this.#filled = options.headerBytes;
  }

  get isEmpty(): boolean {
    return this.#filled === this.#headerBytes;
  }

  /** Appends rows, and yields each full chunk as soon as there is a byte for the next one. */
  *add(rows: readonly KeyValue[]): Generator<Buffer, void, void> {
    for (const { key, value } of rows) {
      if (!this.#addWhole(key, value)) {
        yield* this.#addAcrossChunks(
          this.#layout === "length-before-key"
            ? [lengthOf(key), lengthOf(value), key, value]
            : [lengthOf(key), key, lengthOf(value), value],
        );
      }
    }
  }

  /** Returns the chunk that is being filled, even if it is not full, and begins the next one. */
  take(): Buffer {
    const chunk = this.#chunk.subarray(0, this.#filled);
    this.#chunk = Buffer.allocUnsafe(this.#chunk.length);
    this.#filled = this.#headerBytes;
    return chunk;
  }

  #addWhole(key: Uint8Array, value: Uint8Array): boolean {
    const chunk = this.#chunk;
    const valueAt = this.#filled + varintBytes(key.length) + varintBytes(value.length) + key.length;
    if (valueAt + value.length > chunk.length) {
      return false;
    }
    const at = writeVarint(chunk, this.#filled, key.length);
    if (this.#layout === "length-before-key") {
      chunk.set(key, writeVarint(chunk, at, value.length));
    } else {
      chunk.set(key, at);
      writeVarint(chunk, at + key.length, value.length);
    }
    chunk.set(value, valueAt);
    this.#filled = valueAt + value.length;
    return true;
  }

  *#addAcrossChunks(parts: readonly Uint8Array[]): Generator<Buffer, void, void> {
    for (const part of parts) {
      for (let at = 0; at < part.length;) {
        if (this.#filled === this.#chunk.length) {
          yield this.take();
        }
        const taken = Math.min(part.length - at, this.#chunk.length - this.#filled);
        this.#chunk.set(part.subarray(at, at + taken), this.#filled);
        at += taken;
        this.#filled += taken;
      }
    }
  }
}

function lengthOf({ length }: Uint8Array): Uint8Array {
  const encoded = Buffer.allocUnsafe(varintBytes(length));
  writeVarint(encoded, 0, length);
  return encoded;
}

export interface RowDecoderOptions {
  readonly layout: RowLayout;
  /** The size limit of a row's key and value together. */
  readonly rowBytesMax: number;
  /** Creates the error for a row whose lengths are impossible. */
  readonly fail: (reason: string) => Error;
  readonly take: (key: Buffer, value: Buffer) => void;
}

/**
 * Parses the rows in the payloads of chunks. Only a row that spans chunks is copied, and the others
 * are views of their payload.
 */
export class RowDecoder {
  readonly #options: RowDecoderOptions;
  /** The pieces received so far of a row that spans chunks. */
  #parts: Buffer[] = [];
  #partsBytes = 0;
  /** How many bytes of that row must have arrived before the next attempt to parse it. */
  #neededBytes = 0;

  constructor(options: RowDecoderOptions) {
    this.#options = options;
  }

  /** The received size of an incomplete last row, or 0 if there is none. */
  get heldBytes(): number {
    return this.#partsBytes;
  }

  read(payload: Buffer): void {
    let rest = payload;
    while (this.#partsBytes > 0 && rest.length > 0) {
      const part = rest.subarray(0, this.#neededBytes - this.#partsBytes);
      rest = rest.subarray(part.length);
      this.#parts.push(part);
      this.#partsBytes += part.length;
      if (this.#partsBytes === this.#neededBytes) {
        this.#readRows(Buffer.concat(this.#parts));
      }
    }
    if (rest.length > 0) {
      this.#readRows(rest);
    }
  }

  /** `stream` must begin at the start of a row. An incomplete last row is kept. */
  #readRows(stream: Buffer): void {
    let at = 0;
    while (at < stream.length) {
      const end = this.#readRow(stream, at);
      if (end > stream.length) {
        this.#neededBytes = end - at;
        break;
      }
      at = end;
    }
    this.#parts = at === stream.length ? [] : [stream.subarray(at)];
    this.#partsBytes = stream.length - at;
  }

  /**
   * Passes on the row at the offset `at`, and returns the offset after it. If the row is
   * incomplete, this returns how long the stream must be for another attempt.
   */
  #readRow(stream: Buffer, at: number): number {
    const { layout, rowBytesMax, fail, take } = this.#options;
    const afterLength = varintEnd(stream, at);
    if (afterLength > stream.length) {
      return afterLength;
    }
    const keyBytes = this.#lengthAt(stream, at);
    const lengthAt = layout === "length-before-key" ? afterLength : afterLength + keyBytes;
    const afterLengths = varintEnd(stream, lengthAt);
    if (afterLengths > stream.length) {
      return afterLengths;
    }
    const valueBytes = this.#lengthAt(stream, lengthAt);
    if (keyBytes + valueBytes > rowBytesMax) {
      throw fail(`a row of ${keyBytes + valueBytes} bytes, ${rowBytesMax} are allowed`);
    }
    const keyAt = layout === "length-before-key" ? afterLengths : afterLength;
    const valueAt = layout === "length-before-key" ? afterLengths + keyBytes : afterLengths;
    const end = valueAt + valueBytes;
    if (end <= stream.length) {
      take(stream.subarray(keyAt, keyAt + keyBytes), stream.subarray(valueAt, end));
    }
    return end;
  }

  #lengthAt(stream: Buffer, start: number): number {
    return new ByteReader(stream, { start, fail: this.#unreadable }).varint("a length");
  }

  readonly #unreadable = (): Error => this.#options.fail("a row's lengths cannot be read");
}

/**
 * Returns the offset after the varint at `at`, which is beyond the stream if the varint is
 * incomplete. A varint that is too long counts as complete, so that reading it fails.
 */
function varintEnd(stream: Buffer, at: number): number {
  let end = at + 1;
  while (end <= stream.length && end - at < LENGTH_BYTES_MAX && (stream[end - 1] ?? 0) >= 0x80) {
    end += 1;
  }
  return end;
}

/**
 * Writes batches of rows to `stage`. Each batch is written while the next one is received and
 * verified, so at most two are in memory. When this settles, nothing is being written any more.
 */
export async function stageBatches(
  batches: AsyncIterable<readonly KeyValueWrite[]>,
  stage: StateStage,
): Promise<void> {
  let writing = Promise.resolve();
  try {
    for await (const writes of batches) {
      await writing;
      writing = writeInGroups(writes, stage);
      // The write is awaited later, which throws its error. This handler only prevents an unhandled
      // rejection until then.
      writing.catch(() => undefined);
    }
  } finally {
    // The caller may discard the stage only when nothing is being written to it.
    await writing;
  }
}

async function writeInGroups(writes: readonly KeyValueWrite[], stage: StateStage): Promise<void> {
  for (let at = 0; at < writes.length; at += STAGED_ROWS_MAX) {
    await stage.write(writes.slice(at, at + STAGED_ROWS_MAX));
  }
}
