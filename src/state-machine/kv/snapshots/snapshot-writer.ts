import type { Buffer } from "node:buffer";
import type { LogIndex } from "../../../raft/types.ts";
import { varintBytes } from "../../../utils/bytes.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../../model/format-versions.ts";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { RowEncoder } from "../../row-stream.ts";
import type { SnapshotOptions } from "../../types.ts";
import { TABLE_CHECKPOINTS } from "../rows/layout.ts";
import { plainRowSteps } from "./plain-rows.ts";
import { type RowSteps, storedRowSteps } from "./row-steps.ts";
import {
  CHUNK_BYTES_MIN,
  CHUNK_HEADER_BYTES,
  encodeEndChunk,
  encodeHeaderChunk,
  ROW_LAYOUT,
  sealRowsChunk,
} from "./snapshot-format.ts";

/**
 * While a snapshot is encoded, other work may run after this many steps that produced no chunk. A
 * step reads about a page of rows.
 */
const STEPS_PER_PAUSE = 2;
/**
 * A snapshot receiver that must not wait long gets a chunk after this many steps, even if the chunk
 * is empty. A step reads about a page of rows.
 */
const STEPS_PER_CHUNK_MAX = 32;

/**
 * Encodes all rows of `view` as snapshot chunks. The view must stay open until the last chunk, and
 * the receiver owns each chunk's memory. Instead of a chunk, the generator may yield a promise that
 * the caller must await, or null, which means that the caller should let other work run.
 *
 * @throws RangeError if `chunkBytesMax` is below 64.
 */
export function* snapshotChunks(
  view: KeyValueView,
  options: Omit<SnapshotOptions, "signal"> & {
    readonly revision: number;
    readonly appliedIndex: LogIndex;
  },
): Generator<Uint8Array | Promise<void> | null, void, void> {
  const { chunkBytesMax, reader } = options;
  if (!Number.isSafeInteger(chunkBytesMax) || chunkBytesMax < CHUNK_BYTES_MIN) {
    throw new RangeError(
      `chunkBytesMax of a snapshot must be an integer from ${CHUNK_BYTES_MIN}, found ${chunkBytesMax}`,
    );
  }
  yield encodeHeaderChunk(options);
  const stream = new RowStream(chunkBytesMax);
  let silentSteps = 0;
  for (const step of rowStepsFor(reader, view)) {
    if (step instanceof Promise) {
      yield step;
      continue;
    }
    silentSteps += 1;
    for (const chunk of stream.add(step)) {
      silentSteps = 0;
      yield chunk;
    }
    if (reader !== undefined && silentSteps >= STEPS_PER_CHUNK_MAX) {
      silentSteps = 0;
      yield stream.takeChunk();
    } else if (silentSteps > 0 && silentSteps % STEPS_PER_PAUSE === 0) {
      yield null;
    }
  }
  yield* stream.finish();
}

/**
 * Chooses the row layout of a snapshot. A peer gets the rows as they are stored, if every member of
 * its cluster can read each layout. That takes a single scan, which reads the files of large values
 * from start to end, and it gives the peer the layout of a member that applied the log. Every
 * release stores whatever rows it is sent.
 *
 * A backup has no lease checkpoints, because a restored lease starts again with its full TTL.
 */
function rowStepsFor(reader: SnapshotOptions["reader"], view: KeyValueView): RowSteps {
  return reader?.kind === "peer" && reader.formatVersion >= FORMAT_VERSION_VALUE_FILES
    ? storedRowSteps(view)
    : plainRowSteps(view, reader?.kind === "client" ? TABLE_CHECKPOINTS : null);
}

/** Encodes the rows of a snapshot one after another, and divides the bytes into snapshot chunks. */
class RowStream {
  readonly #encoder: RowEncoder;
  #number = 0;
  #rowCount = 0;
  #streamBytes = 0;

  constructor(chunkBytesMax: number) {
    const headerBytes = CHUNK_HEADER_BYTES;
    this.#encoder = new RowEncoder({ layout: ROW_LAYOUT, headerBytes, chunkBytesMax });
  }

  /** Appends rows to the snapshot that is being encoded, and yields the chunks that they fill. */
  *add(rows: readonly KeyValue[]): Generator<Uint8Array, void, void> {
    this.#rowCount += rows.length;
    for (const { key, value } of rows) {
      this.#streamBytes +=
        varintBytes(key.length) + varintBytes(value.length) + key.length + value.length;
    }
    for (const chunk of this.#encoder.add(rows)) {
      yield this.#seal(chunk);
    }
  }

  /**
   * Returns the snapshot chunk that is being filled, even if it is not full, and begins the next
   * one.
   */
  takeChunk(): Uint8Array {
    return this.#seal(this.#encoder.take());
  }

  *finish(): Generator<Uint8Array, void, void> {
    if (!this.#encoder.isEmpty) {
      yield this.takeChunk();
    }
    yield encodeEndChunk({
      number: this.#number + 1,
      rowCount: this.#rowCount,
      streamBytes: this.#streamBytes,
    });
  }

  #seal(chunk: Buffer): Uint8Array {
    this.#number += 1;
    return sealRowsChunk(chunk, this.#number);
  }
}
