import type { KeyValueWrite } from "../../model/key-value.ts";
import type { WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import { rowOperations } from "./split-row.ts";
import type { ValueFiles } from "./value-files.ts";
import { ValueStream } from "./value-stream.ts";

/**
 * One batch of rows of an incoming snapshot: its database operations, and the write of its large
 * values to their file.
 */
export interface StagedRows {
  readonly operations: readonly WriteOperation[];
  /** The number of bytes that go to the files of large values instead of the database. */
  readonly bytes: number;
  /**
   * Resolves when the large values of this batch of snapshot rows are written to their file, but
   * not yet synced. Rejects with a StorageError.
   */
  readonly written: Promise<void>;
}

/**
 * The files that hold the large values of a snapshot that is being received. No other writer uses
 * these files, so they can all be deleted if the snapshot is discarded.
 */
export class StagedValues {
  readonly #generation: number;
  readonly #stream: ValueStream;
  readonly #files = new Set<number>();

  constructor(
    options: { readonly generation: number; readonly fileBytesMax: number },
    dependencies: { readonly files: ValueFiles },
  ) {
    this.#generation = options.generation;
    this.#stream = new ValueStream({ ...options, syncs: "each-file" }, dependencies);
  }

  get files(): ReadonlySet<number> {
    return this.#files;
  }

  /**
   * Writes the large values in a batch of an incoming snapshot's rows to files that belong to that
   * snapshot alone. A value is written even if an existing file already contains it. The garbage
   * collector does not see references from a snapshot that is not installed yet, and could delete
   * that file.
   */
  append(writes: readonly KeyValueWrite[]): StagedRows {
    const tails = writes.flatMap((write) =>
      write.op === "put" && write.split !== undefined ? [write.split.tail] : [],
    );
    if (tails.length === 0) {
      const operations = rowOperations(this.#generation, writes, null);
      return { operations, bytes: 0, written: Promise.resolve() };
    }
    const { start, places, durable } = this.#stream.append(tails);
    this.#files.add(start.file);
    const placeOf = new Map(tails.map((tail, at) => [tail, places[at]]));
    return {
      operations: rowOperations(this.#generation, writes, {
        find: (tail) => placeOf.get(tail) ?? null,
      }),
      bytes: places.reduce((bytes, { length }) => bytes + length, 0),
      written: durable,
    };
  }

  /**
   * Syncs all large values that were written for this incoming snapshot to disk.
   *
   * @throws StorageError DISK_FULL or WRITE_FAILED.
   */
  sync(): Promise<void> {
    return this.#stream.finish();
  }

  close(): Promise<void> {
    return this.#stream.close();
  }
}
