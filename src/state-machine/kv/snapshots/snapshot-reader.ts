import { Buffer } from "node:buffer";
import { ByteReader } from "../../../utils/bytes.ts";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_VALUE_FILES,
} from "../../../model/format-versions.ts";
import type { KeyValueWrite } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import { corruptSnapshot, type StateMachineError } from "../../errors.ts";
import type { StateStage } from "../../types.ts";
import { REVISION_KEY, TABLE_CHECKPOINTS, TABLE_META } from "../rows/layout.ts";
import { decodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";
import { LargeValueStage } from "./large-value-stage.ts";
import { decodeChunk, SNAPSHOT_ROW_BYTES_MAX, type SnapshotChunk } from "./snapshot-format.ts";

/**
 * How many rows of a received snapshot are collected before they are written to its staging area.
 */
const STAGED_ROWS_MAX = 1_000;
const STAGED_BYTES_MAX = 1024 * 1024;
/** The maximum size of a row's header, which has the lengths of its key and value as varints. */
const ROW_HEADER_BYTES_MAX = 16;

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
    await stageRows(chunks, stage);
    return;
  }
  const splitting = new LargeValueStage(stage);
  await stageRows(chunks, splitting);
  await splitting.finish();
}

/**
 * Writes a snapshot's rows to `stage`, the staging area for the new state. It receives and verifies
 * the next chunks while the rows of the previous ones are being written.
 */
async function stageRows(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void> {
  const reader = new SnapshotReader();
  let writing = Promise.resolve();
  try {
    for await (const chunk of chunks) {
      reader.receive(chunk);
      if (reader.isFull) {
        await writing;
        writing = writeInGroups(reader.takeWrites(), stage);
        // The write of these snapshot rows runs in the background and is awaited later, which
        // throws its error. This handler only prevents an unhandled rejection until then.
        writing.catch(() => undefined);
      }
    }
    reader.finish();
  } finally {
    // Wait for the running write even after an error, because the caller may discard the partly
    // received snapshot only when nothing is being written to it.
    await writing;
  }
  await writeInGroups(reader.takeWrites(), stage);
}

/**
 * A chunk can hold very many rows, and each costs the store a call, so they are written in groups.
 */
async function writeInGroups(writes: readonly KeyValueWrite[], stage: StateStage): Promise<void> {
  for (let at = 0; at < writes.length; at += STAGED_ROWS_MAX) {
    await stage.write(writes.slice(at, at + STAGED_ROWS_MAX));
  }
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
  /** The pieces received so far of a row that spans chunks. */
  #parts: Buffer[] = [];
  #partsBytes = 0;
  /**
   * A snapshot row may span chunks. This is how many bytes of such a row must have arrived before
   * the next attempt to parse it.
   */
  #neededBytes = 1;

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
      this.#takeRows(chunk.payload);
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
    if (this.#partsBytes > 0) {
      throw this.#fail("the last row is cut off");
    }
    if (this.#storedRevision !== this.#revision) {
      throw this.#fail(
        `the header's revision is ${this.#revision}, that of the rows ${this.#storedRevision}`,
      );
    }
  }

  /**
   * Parses the rows in the payload of a snapshot chunk. Only a row that spans chunks is copied; the
   * others are views of the payload.
   */
  #takeRows(payload: Buffer): void {
    let rest = payload;
    while (this.#partsBytes > 0 && rest.length > 0) {
      const part = rest.subarray(0, this.#neededBytes - this.#partsBytes);
      rest = rest.subarray(part.length);
      this.#parts.push(part);
      this.#partsBytes += part.length;
      if (this.#partsBytes === this.#neededBytes) {
        this.#takeWholeRows(Buffer.concat(this.#parts));
      }
    }
    if (rest.length > 0) {
      this.#takeWholeRows(rest);
    }
  }

  /**
   * Parses the snapshot rows in `stream`, which must begin at the start of a row. An incomplete
   * last row is kept until the next chunk arrives.
   */
  #takeWholeRows(stream: Buffer): void {
    let at = 0;
    while (at < stream.length) {
      const row = this.#rowAt(stream, at);
      if (row === null || row.end > stream.length) {
        this.#neededBytes = row === null ? stream.length - at + 1 : row.end - at;
        break;
      }
      this.#takeRow(stream.subarray(row.start, row.keyEnd), stream.subarray(row.keyEnd, row.end));
      at = row.end;
    }
    const rest = stream.subarray(at);
    this.#parts = rest.length === 0 ? [] : [rest];
    this.#partsBytes = rest.length;
  }

  /**
   * Returns the offsets of the key and value of the row at `at`; null if its header is incomplete.
   */
  #rowAt(
    stream: Buffer,
    at: number,
  ): { readonly start: number; readonly keyEnd: number; readonly end: number } | null {
    const header = stream.subarray(at, at + ROW_HEADER_BYTES_MAX);
    if (!hasTwoVarints(header)) {
      if (header.length === ROW_HEADER_BYTES_MAX) {
        throw this.#fail("a row's lengths cannot be read");
      }
      return null;
    }
    const reader = new ByteReader(header, { fail: (reason) => this.#fail(reason) });
    const keyBytes = reader.varint("the length of a row's key");
    const valueBytes = reader.varint("the length of a row's value");
    if (keyBytes + valueBytes > SNAPSHOT_ROW_BYTES_MAX) {
      throw this.#fail(
        `a row of ${keyBytes + valueBytes} bytes, ${SNAPSHOT_ROW_BYTES_MAX} are allowed`,
      );
    }
    const start = at + header.length - reader.left();
    return { start, keyEnd: start + keyBytes, end: start + keyBytes + valueBytes };
  }

  #takeRow(key: Buffer, value: Buffer): void {
    const table = key[0] ?? 0;
    if (table < TABLE_META || table > TABLE_CHECKPOINTS) {
      throw this.#fail(`a row of table ${table}, known are ${TABLE_META} to ${TABLE_CHECKPOINTS}`);
    }
    if (this.#lastKey !== null && compareBytes(this.#lastKey, key) >= 0) {
      throw this.#fail("the rows are not in order");
    }
    if (compareBytes(key, REVISION_KEY) === 0) {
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

function hasTwoVarints(bytes: Uint8Array): boolean {
  let ends = 0;
  for (const byte of bytes) {
    ends += byte < 0x80 ? 1 : 0;
    if (ends === 2) {
      return true;
    }
  }
  return false;
}
