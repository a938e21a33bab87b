import type { Buffer } from "node:buffer";
import { setImmediate as nextIteration } from "node:timers/promises";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";
import { isSealIntact, sealChunk } from "../utils/sealed-chunks.ts";
import { asBuffer } from "./bytes.ts";
import { corruptSnapshot, StateMachineError } from "./errors.ts";
import { RowDecoder, RowEncoder, type RowLayout, stageBatches } from "./row-stream.ts";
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
const LAYOUT: RowLayout = "length-before-value";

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
  const { format, chunkBytesMax, signal } = options;
  if (chunkBytesMax <= HEADER_BYTES) {
    throw new RangeError(
      `chunkBytesMax of a snapshot must be above ${HEADER_BYTES}, found ${chunkBytesMax}`,
    );
  }
  let number = 0;
  const encoder = new RowEncoder({ layout: LAYOUT, headerBytes: HEADER_BYTES, chunkBytesMax });
  for (const page of pages) {
    for (const chunk of encoder.add(page)) {
      yield seal(chunk, { format, number, isLast: false });
      number += 1;
      await nextIteration();
      signal.throwIfAborted();
    }
  }
  yield seal(encoder.take(), { format, number, isLast: true });
}

interface RowChecks {
  readonly format: ChunkFormat;
  /** The size of the largest possible row. A longer row can only come from corruption. */
  readonly rowBytesMax: number;
  /** Throws if the row does not belong to the component whose snapshot chunks are being read. */
  readonly checkRow: (row: KeyValue, chunk: number) => void;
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
  options: RowChecks & { readonly stage: StateStage },
): Promise<void> {
  await stageBatches(checkedRows(chunks, options), options.stage);
}

/** Yields the rows that each chunk completes. */
async function* checkedRows(
  chunks: AsyncIterator<Uint8Array>,
  { format, rowBytesMax, checkRow }: RowChecks,
): AsyncGenerator<readonly KeyValueWrite[], void, void> {
  let number = 0;
  const rows: KeyValueWrite[] = [];
  const decoder = new RowDecoder({
    layout: LAYOUT,
    // The limit is applied below, to the bytes of a row that have actually arrived.
    rowBytesMax: Infinity,
    fail: (reason) => corruptSnapshot(number, reason),
    take: (key, value) => {
      const row = { op: "put", key, value } as const;
      checkRow(row, number);
      rows.push(row);
    },
  });
  for (; ; number += 1) {
    const step = await chunks.next();
    if (step.done === true) {
      throw corruptSnapshot(number, `it is missing: the snapshot ends within the ${format.owner}`);
    }
    const { payload, isLast } = readChunk(step.value, { format, number });
    decoder.read(payload);
    if (decoder.heldBytes > rowBytesMax) {
      throw corruptSnapshot(number, `a row of the ${format.owner} has no end`);
    }
    yield rows.splice(0);
    if (isLast) {
      break;
    }
  }
  if (decoder.heldBytes > 0) {
    throw corruptSnapshot(0, `the last row of the ${format.owner} is cut off`);
  }
}

function seal(
  chunk: Buffer,
  options: { readonly format: ChunkFormat; readonly number: number; readonly isLast: boolean },
): Uint8Array {
  chunk.write(options.format.mark, MARK_OFFSET, "latin1");
  chunk[FORMAT_OFFSET] = options.format.version;
  chunk[LAST_OFFSET] = options.isLast ? 1 : 0;
  chunk.writeUInt32LE(options.number, NUMBER_OFFSET);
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
