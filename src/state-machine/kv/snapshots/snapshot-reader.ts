import type { Buffer } from "node:buffer";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_VALUE_FILES,
} from "../../../model/format-versions.ts";
import type { KeyValueWrite } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import { corruptSnapshot, type StateMachineError } from "../../errors.ts";
import { RowDecoder, STAGED_ROWS_MAX, stageBatches } from "../../row-stream.ts";
import type { StateStage } from "../../types.ts";
import { REVISION_KEY, TABLE_CHECKPOINTS, TABLE_META } from "../rows/layout.ts";
import { decodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";
import { LargeValueStage } from "./large-value-stage.ts";
import {
  decodeChunk,
  ROW_LAYOUT,
  SNAPSHOT_ROW_BYTES_MAX,
  type SnapshotChunk,
} from "./snapshot-format.ts";

/** The rows of small chunks are collected until they have this size, or fill a whole write. */
const STAGED_BYTES_MAX = 1024 * 1024;

/**
 * Verifies a snapshot's chunks and writes their rows to `stage`, the staging area for the new
 * state. When it resolves, the stage holds the complete state.
 *
 * @throws StateMachineError CORRUPT_SNAPSHOT or NEWER_FORMAT; the stage must then be discarded.
 */
export async function stageSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  stage: StateStage,
): Promise<void> {
  if ((stage.formatVersion ?? FORMAT_VERSION_FIRST) < FORMAT_VERSION_VALUE_FILES) {
    await stageBatches(checkedRows(chunks), stage);
    return;
  }
  const splitting = new LargeValueStage(stage);
  await stageBatches(checkedRows(chunks), splitting);
  await splitting.finish();
}

async function* checkedRows(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly KeyValueWrite[], void, void> {
  const reader = new SnapshotReader();
  for await (const chunk of chunks) {
    reader.receive(chunk);
    if (reader.isFull) {
      yield reader.takeWrites();
    }
  }
  reader.finish();
  yield reader.takeWrites();
}

/**
 * Accepts the chunks of a received snapshot in order, and returns their rows as writes to the
 * store.
 */
class SnapshotReader {
  #state: "header" | "rows" | "end" = "header";
  #number = 0;
  /**
   * The revision that the snapshot's header states. At the end, it must equal the revision stored
   * in the snapshot's rows.
   */
  #revision = FIRST_REVISION;
  #storedRevision = FIRST_REVISION;
  #rowCount = 0;
  #streamBytes = 0;
  #lastKey: Uint8Array | null = null;
  #writes: KeyValueWrite[] = [];
  #writesBytes = 0;
  readonly #decoder = new RowDecoder({
    layout: ROW_LAYOUT,
    rowBytesMax: SNAPSHOT_ROW_BYTES_MAX,
    fail: (reason) => this.#fail(reason),
    take: (key, value) => this.#takeRow(key, value),
  });

  get isFull(): boolean {
    return this.#writes.length >= STAGED_ROWS_MAX || this.#writesBytes >= STAGED_BYTES_MAX;
  }

  takeWrites(): readonly KeyValueWrite[] {
    const writes = this.#writes;
    this.#writes = [];
    this.#writesBytes = 0;
    return writes;
  }

  receive(bytes: Uint8Array): void {
    const chunk = decodeChunk(bytes, this.#number);
    const expected = this.#state === "header" ? chunk.kind === "header" : chunk.kind !== "header";
    if (!expected || this.#state === "end") {
      throw this.#fail(`a chunk of kind ${chunk.kind} is out of place`);
    }
    this.#take(chunk);
    this.#number += 1;
  }

  /** Throws if the snapshot is incomplete. It must be called after the last chunk. */
  finish(): void {
    if (this.#state !== "end") {
      throw this.#fail("it is missing: the snapshot is incomplete");
    }
  }

  #take(chunk: SnapshotChunk): void {
    if (chunk.kind === "header") {
      this.#revision = chunk.revision;
      this.#state = "rows";
    } else if (chunk.kind === "rows") {
      this.#streamBytes += chunk.payload.length;
      this.#decoder.read(chunk.payload);
    } else {
      this.#checkEnd(chunk);
      this.#state = "end";
    }
  }

  #checkEnd(end: { readonly rowCount: number; readonly streamBytes: number }): void {
    if (end.rowCount !== this.#rowCount || end.streamBytes !== this.#streamBytes) {
      throw this.#fail(
        `${end.rowCount} rows in ${end.streamBytes} bytes were sent, ${this.#rowCount} in ${this.#streamBytes} arrived`,
      );
    }
    if (this.#decoder.heldBytes > 0) {
      throw this.#fail("the last row is cut off");
    }
    if (this.#storedRevision !== this.#revision) {
      throw this.#fail(
        `the header's revision is ${this.#revision}, that of the rows ${this.#storedRevision}`,
      );
    }
  }

  #takeRow(key: Buffer, value: Buffer): void {
    const table = key[0] ?? 0;
    if (table < TABLE_META || table > TABLE_CHECKPOINTS) {
      throw this.#fail(`a row of table ${table}, known are ${TABLE_META} to ${TABLE_CHECKPOINTS}`);
    }
    if (this.#lastKey !== null && compareBytes(this.#lastKey, key) >= 0) {
      throw this.#fail("the rows are not in order");
    }
    if (table === TABLE_META && compareBytes(key, REVISION_KEY) === 0) {
      this.#storedRevision = decodeRevision(value);
    }
    this.#lastKey = key;
    this.#rowCount += 1;
    this.#writes.push({ op: "put", key, value });
    this.#writesBytes += key.length + value.length;
  }

  #fail(reason: string): StateMachineError {
    return corruptSnapshot(this.#number, reason);
  }
}
