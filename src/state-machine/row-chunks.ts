import { Buffer } from "node:buffer";
import { setImmediate as nextIteration } from "node:timers/promises";
import { ByteReader, ByteWriter } from "../utils/bytes.ts";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";
import { isSealIntact, sealChunk } from "../utils/sealed-chunks.ts";
import { asBuffer, undecodable } from "./bytes.ts";
import { corruptSnapshot, StateMachineError } from "./errors.ts";
import type { StateStage } from "./types.ts";

/**
 * Rows as the chunks of a snapshot. Each chunk is
 *
 * | bytes | what |
 * |---|---|
 * | 4 | CRC-32C of all that follows, little-endian |
 * | 3 | the mark of the rows' owner |
 * | 1 | format version |
 * | 1 | 1 on the last one, else 0 |
 * | 4 | number of the chunk from 0, little-endian |
 * | rest | a part of the stream of rows, {key, value} each with its length; a row may span chunks |
 */
export interface ChunkFormat {
  /**
   * Three characters in each snapshot chunk that identify which component its rows belong to, such
   * as "ses" for client sessions.
   */
  readonly mark: string;
  readonly version: number;
  /** What error messages call the rows, in the plural, such as "client sessions". */
  readonly owner: string;
}

const HEADER_BYTES = 13;
const MARK_OFFSET = 4;
const FORMAT_OFFSET = 7;
const LAST_OFFSET = 8;
const NUMBER_OFFSET = 9;
/** The most rows of a received snapshot that are written to its staging area in one call. */
const STAGED_ROWS_MAX = 1000;

/**
 * Encodes pages of rows as snapshot chunks of at most `chunkBytesMax`. It yields at least one
 * chunk.
 */
export async function* rowChunks(
  pages: Iterable<readonly KeyValue[]>,
  options: {
    readonly format: ChunkFormat;
    readonly chunkBytesMax: number;
    readonly signal: AbortSignal;
  },
): AsyncGenerator<Uint8Array, void, void> {
  const { format, signal } = options;
  const payloadMax = options.chunkBytesMax - HEADER_BYTES;
  if (payloadMax < 1) {
    throw new RangeError(
      `chunkBytesMax of a snapshot must be above ${HEADER_BYTES}, found ${options.chunkBytesMax}`,
    );
  }
  let number = 0;
  let rest: Buffer = Buffer.alloc(0);
  for (const page of pages) {
    rest = Buffer.concat([rest, rowsStream(page)]);
    while (rest.length > payloadMax) {
      yield chunkOf(rest.subarray(0, payloadMax), { format, number, isLast: false });
      rest = rest.subarray(payloadMax);
      number += 1;
      await nextIteration();
      signal.throwIfAborted();
    }
  }
  yield chunkOf(rest, { format, number, isLast: true });
}

/**
 * Reads the snapshot chunks of one component, such as the client sessions, from the front of
 * `chunks`, and writes their rows to the staging area `stage`. Later chunks are left in the
 * iterator.
 *
 * @throws StateMachineError CORRUPT_SNAPSHOT or NEWER_FORMAT, and the errors of `checkRow`.
 */
export async function stageRowChunks(
  chunks: AsyncIterator<Uint8Array>,
  options: {
    readonly format: ChunkFormat;
    readonly stage: StateStage;
    /** The size of the largest possible row. A longer row can only come from corruption. */
    readonly rowBytesMax: number;
    /** Throws if the row does not belong to the component whose snapshot chunks are being read. */
    readonly checkRow: (row: KeyValue, chunk: number) => void;
  },
): Promise<void> {
  const { format, stage, rowBytesMax, checkRow } = options;
  let rest: Buffer = Buffer.alloc(0);
  for (let number = 0; ; number += 1) {
    const step = await chunks.next();
    if (step.done === true) {
      throw corruptSnapshot(number, `it is missing: the snapshot ends within the ${format.owner}`);
    }
    const { payload, isLast } = readChunk(step.value, { format, number });
    const parsed = parseRows(Buffer.concat([rest, payload]));
    rest = parsed.rest;
    for (const row of parsed.rows) {
      checkRow(row, number);
    }
    if (rest.length > rowBytesMax) {
      throw corruptSnapshot(number, `a row of the ${format.owner} has no end`);
    }
    for (let at = 0; at < parsed.rows.length; at += STAGED_ROWS_MAX) {
      await stage.write(parsed.rows.slice(at, at + STAGED_ROWS_MAX));
    }
    if (isLast) {
      break;
    }
  }
  if (rest.length > 0) {
    throw corruptSnapshot(0, `the last row of the ${format.owner} is cut off`);
  }
}

function rowsStream(rows: readonly KeyValue[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { key, value } of rows) {
    writer.bytes(key).bytes(value);
  }
  return writer.finish();
}

function chunkOf(
  payload: Uint8Array,
  options: { readonly format: ChunkFormat; readonly number: number; readonly isLast: boolean },
): Uint8Array {
  const chunk = Buffer.alloc(HEADER_BYTES + payload.length);
  chunk.write(options.format.mark, MARK_OFFSET, "latin1");
  chunk[FORMAT_OFFSET] = options.format.version;
  chunk[LAST_OFFSET] = options.isLast ? 1 : 0;
  chunk.writeUInt32LE(options.number, NUMBER_OFFSET);
  chunk.set(payload, HEADER_BYTES);
  sealChunk(chunk);
  return chunk;
}

function readChunk(
  bytes: Uint8Array,
  { format, number }: { readonly format: ChunkFormat; readonly number: number },
): { readonly payload: Buffer; readonly isLast: boolean } {
  const { mark, version, owner } = format;
  const chunk = asBuffer(bytes);
  if (chunk.length < HEADER_BYTES || !isSealIntact(bytes)) {
    throw corruptSnapshot(number, "its checksum does not match");
  }
  if (chunk.toString("latin1", MARK_OFFSET, FORMAT_OFFSET) !== mark) {
    throw corruptSnapshot(number, `it does not belong to the ${owner}, which come first`);
  }
  const found = chunk.readUInt8(FORMAT_OFFSET);
  if (found !== version) {
    throw new StateMachineError(
      `the snapshot's ${owner} have format version ${found}, but this node understands ${version}: upgrade it to the version of the member that sent it`,
      { code: "NEWER_FORMAT", found, supported: version },
    );
  }
  const position = chunk.readUInt32LE(NUMBER_OFFSET);
  if (position !== number) {
    throw corruptSnapshot(
      number,
      `it says that it is chunk ${position}: one is missing or out of order`,
    );
  }
  return { payload: chunk.subarray(HEADER_BYTES), isLast: chunk[LAST_OFFSET] === 1 };
}

/**
 * Parses the complete snapshot rows at the front of `stream`. `rest` is the beginning of a row that
 * continues in the next chunk.
 */
function parseRows(stream: Buffer): {
  readonly rows: readonly (KeyValue & KeyValueWrite)[];
  readonly rest: Buffer;
} {
  const rows: (KeyValue & KeyValueWrite)[] = [];
  let rest = stream;
  for (let row = firstRow(rest); row !== null; row = firstRow(rest)) {
    rows.push({ op: "put", key: row.key, value: row.value });
    rest = rest.subarray(row.bytes);
  }
  return { rows, rest };
}

/** Parses the first row of `stream`; null if that row is incomplete. */
function firstRow(stream: Buffer): (KeyValue & { readonly bytes: number }) | null {
  const reader = new ByteReader(stream, { fail: undecodable });
  try {
    const key = reader.bytes("a row's key");
    const value = reader.bytes("a row's value");
    return { key, value, bytes: stream.length - reader.left() };
  } catch (error) {
    if (error instanceof StateMachineError && error.code === "UNDECODABLE") {
      return null;
    }
    throw error;
  }
}
