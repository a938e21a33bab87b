import type { LogIndex } from "../raft/types.ts";
import { assert } from "../utils/assert.ts";
import type { KeyValueView, KeyValueWrite, RowRead, RowsRequest } from "../model/key-value.ts";
import { OrderedRows } from "../model/ordered-rows.ts";
import type { StateBatch, StateStage, StateStore } from "./types.ts";

/** Collects the writes of one apply batch, for `MemoryStateStore.commit`. */
export class MemoryStateBatch implements StateBatch {
  readonly #writes: KeyValueWrite[] = [];

  get writes(): readonly KeyValueWrite[] {
    return this.#writes;
  }

  write(write: KeyValueWrite): void {
    this.#writes.push(write);
  }
}

/** The rows of a snapshot that is being received, for `MemoryStateStore.install`. */
export class MemoryStateStage implements StateStage {
  #rows = OrderedRows.EMPTY;

  get rows(): OrderedRows {
    return this.#rows;
  }

  write(writes: readonly KeyValueWrite[]): Promise<void> {
    this.#rows = this.#rows.written(writes);
    return Promise.resolve();
  }
}

/**
 * The reference implementation of StateStore. It keeps everything in memory and does in one atomic
 * step what a real store does in one write batch. It keeps the bytes that it receives, so the
 * caller must not change them.
 */
export class MemoryStateStore implements StateStore {
  #rows = OrderedRows.EMPTY;
  #appliedIndex: LogIndex = 0;

  view(): KeyValueView & { readonly appliedIndex: LogIndex } {
    const rows = this.#rows;
    let isOpen = true;
    return {
      appliedIndex: this.#appliedIndex,
      get: (key) => {
        assert(isOpen, "a read from a closed view");
        return rows.get(key);
      },
      // This batched read uses the store's latest rows instead of the view's point-in-time rows, to
      // behave like the store of a real node.
      getWrittenOnce: this.readRows,
      scan: (range) => {
        assert(isOpen, "a scan of a closed view");
        return rows.scan(range);
      },
      close: () => {
        isOpen = false;
      },
    };
  }

  readonly readRows = ({ keys, bytesMax }: RowsRequest): readonly RowRead[] => {
    let bytes = 0;
    return keys.map((key) => {
      const value = bytes < bytesMax ? this.#rows.get(key) : undefined;
      bytes += value?.byteLength ?? 0;
      return value;
    });
  };

  /** Makes the rows of an applied batch and the applied index visible together, as a node does. */
  commit(batch: { readonly writes: readonly KeyValueWrite[] }, appliedIndex: LogIndex): void {
    this.#rows = this.#rows.written(batch.writes);
    this.#appliedIndex = appliedIndex;
  }

  /** Makes the rows of a received snapshot the current state. Open views keep the old state. */
  install(stage: MemoryStateStage, appliedIndex: LogIndex): void {
    this.#rows = stage.rows;
    this.#appliedIndex = appliedIndex;
  }
}
