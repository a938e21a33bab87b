import type { LogIndex } from "../raft/types.ts";
import { assert } from "../utils/assert.ts";
import type {
  KeyValue,
  KeyValueView,
  Postponed,
  RowRead,
  RowsRequest,
  ScanRange,
} from "../utils/key-value.ts";
import { FrozenRows } from "./frozen-rows.ts";
import type { LogStore } from "./rocksdb-log.ts";
import { rowHead, wholeRow, wholeRows } from "./values/split-row.ts";
import type { Tail } from "./values/tail-reader.ts";
import type { ValueFiles } from "./values/value-files.ts";

/** Frozen rows together with the value files that they refer to. Several readers share one. */
export class FrozenState {
  readonly appliedIndex: LogIndex;
  readonly #rows: FrozenRows;
  readonly #files: ValueFiles;
  readonly #pin: Disposable;
  #users = 1;

  constructor(
    options: { readonly generation: number },
    dependencies: Pick<LogStore, "db" | "files">,
  ) {
    this.#files = dependencies.files;
    this.#rows = new FrozenRows(options, dependencies);
    this.#pin = this.#files.pin();
    this.appliedIndex = this.#rows.appliedIndex;
  }

  /** Adds a user, who must call `release`. */
  retain(): this {
    assert(this.#users > 0, "a released state must not be used");
    this.#users += 1;
    return this;
  }

  release(): void {
    this.#users -= 1;
    if (this.#users === 0) {
      this.#rows.close();
      this.#pin[Symbol.dispose]();
    }
  }

  /** The files stay until the tails are read, even if every view is closed meanwhile. */
  readTails(tails: readonly Tail[]): Promise<void> | null {
    const reading = this.#files.tails.read(tails);
    if (reading === null) {
      return null;
    }
    this.retain();
    return reading.finally(() => this.release());
  }

  /** `postponed`, here and below, is as in `TailSource`. */
  get(key: Uint8Array, postponed: Tail[] | null): Uint8Array | null {
    const row = this.#rows.get(key);
    return row === null ? null : wholeRow(row, { files: this.#files, postponed });
  }

  getWrittenOnce(request: RowsRequest, postponed: Tail[] | null): readonly RowRead[] {
    const { bytesMax } = request;
    return wholeRows(this.#rows.getWrittenOnce(request), {
      files: this.#files,
      postponed,
      bytesMax,
    });
  }

  scan(range: ScanRange, postponed: Tail[] | null): readonly KeyValue[] {
    const files = this.#files;
    return this.#rows.scan(range, (row) =>
      range.areHeadsEnough === true ? rowHead(row, files) : wholeRow(row, { files, postponed }),
    );
  }
}

/** One reader's use of a frozen state. */
export class RocksDbStateView implements KeyValueView {
  readonly appliedIndex: LogIndex;
  #state: FrozenState | null;
  #postponed: Tail[] | null = null;

  /** Takes over one use of `state` and releases it. */
  constructor(state: FrozenState) {
    this.#state = state;
    this.appliedIndex = state.appliedIndex;
  }

  get(key: Uint8Array): Uint8Array | null {
    return this.#open().get(key, this.#postponed);
  }

  getWrittenOnce(request: RowsRequest): readonly RowRead[] {
    return this.#open().getWrittenOnce(request, this.#postponed);
  }

  scan(range: ScanRange): readonly KeyValue[] {
    return this.#open().scan(range, this.#postponed);
  }

  postponeTails<Result>(read: () => Result): Postponed<Result> {
    assert(this.#postponed === null, "tails are postponed already");
    const tails: Tail[] = [];
    this.#postponed = tails;
    try {
      return { result: read(), readTails: () => this.#open().readTails(tails) };
    } finally {
      this.#postponed = null;
    }
  }

  close(): void {
    this.#state?.release();
    this.#state = null;
  }

  #open(): FrozenState {
    assert(this.#state !== null, "a closed view must not be read");
    return this.#state;
  }
}
