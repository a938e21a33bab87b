import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { KeyValue, KeyValueView } from "../model/key-value.ts";
import { KIB, MIB } from "../utils/byte-units.ts";
import { corruptSnapshot } from "./errors.ts";
import { type ChunkFormat, rowChunks, stageRowChunks } from "./row-chunks.ts";
import type { StateStage } from "./types.ts";

/**
 * The backup of a custom state machine holds all rows of the node's store as they are, including
 * those of the client sessions. It can therefore be restored and verified without the machine's
 * module, which in Kubernetes only the entrypoint of the members' image knows.
 */
const FORMAT: ChunkFormat = { mark: "all", version: 1, owner: "stored rows" };
export const BACKUP_CHUNK_BYTES: number = 256 * KIB;
const PAGE_ROWS = 256;
const ROW_BYTES_MAX: number = 128 * MIB;

/** The hash of a state, with which a trial restore is compared. */
export class BackupHash {
  readonly #digest = createHash("sha256");

  add(part: Uint8Array): void {
    this.#digest.update(`${part.length} `).update(part);
  }

  addRows(rows: readonly KeyValue[]): void {
    for (const { key, value } of rows) {
      this.add(key);
      this.add(value);
    }
  }

  finish(): number {
    return this.#digest.digest().readUInt32BE();
  }
}

/** Yields all rows of a store in pages, so that a state of any size needs little memory. */
export function* storedPages(view: KeyValueView): Generator<readonly KeyValue[], void, void> {
  let start: Uint8Array = new Uint8Array(0);
  for (;;) {
    const page = view.scan({ start, end: null, limit: PAGE_ROWS, bytesMax: MIB });
    const last = page.at(-1);
    if (last === undefined) {
      return;
    }
    yield page;
    start = Buffer.concat([last.key, Uint8Array.of(0)]);
  }
}

/** Encodes all rows of a store as the chunks of a backup, and adds them to `hash`. */
export function storeChunks(
  view: KeyValueView,
  { hash, signal }: { readonly hash: BackupHash; readonly signal: AbortSignal },
): AsyncIterable<Uint8Array> {
  function* pages(): Generator<readonly KeyValue[], void, void> {
    for (const page of storedPages(view)) {
      const bytes = Math.max(...page.map(({ key, value }) => key.length + value.length));
      if (bytes >= ROW_BYTES_MAX) {
        throw new RangeError(`a row in a backup must be below ${ROW_BYTES_MAX} bytes: ${bytes}`);
      }
      hash.addRows(page);
      yield page;
    }
  }
  return rowChunks(pages(), { format: FORMAT, chunkBytesMax: BACKUP_CHUNK_BYTES, signal });
}

/** Writes the rows in the chunks of `storeChunks` to `stage`. @throws StateMachineError */
export async function stageStoreChunks(
  chunks: AsyncIterable<Uint8Array>,
  stage: StateStage,
): Promise<void> {
  const iterator = chunks[Symbol.asyncIterator]();
  await stageRowChunks(iterator, {
    format: FORMAT,
    stage,
    rowBytesMax: ROW_BYTES_MAX + KIB,
    checkRow: () => undefined,
  });
  // The source checks its digest when it is read to the end.
  if ((await iterator.next()).done !== true) {
    throw corruptSnapshot(0, "there are chunks after the last one");
  }
}

/**
 * Wraps a chunk of a state machine with its own store for a backup. Such a chunk may be empty,
 * which in a snapshot file would mark the end, so it gets a leading byte.
 */
export function wrapOwnChunk(chunk: Uint8Array): Uint8Array {
  return Buffer.concat([Uint8Array.of(0), chunk]);
}

export function unwrapOwnChunk(wrapped: Uint8Array): Uint8Array {
  return wrapped.subarray(1);
}
