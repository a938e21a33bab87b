import type { KeyValueWrite } from "../../model/key-value.ts";
import { KIB, MIB } from "../../utils/byte-units.ts";
import { rowKey } from "../key-layout.ts";
import { paddingBatch, type RetainedLogs } from "../rocksdb/retained-logs.ts";
import type { RocksDb, WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import { hasRoomToFlush } from "../space/reclaim-rule.ts";
import type { SpaceWatch } from "../space/space-watch.ts";
import type { WriteLatch } from "../write-latch.ts";
import type { BatchWriter } from "../writer/batch-writer.ts";
import { type DeletedSpan, DeletedSpans } from "./deleted-spans.ts";

/** No further span is begun after this time, because the node waits meanwhile. */
const STEP_MS = 15;
/** A span with at most this many rows is covered, with one range tombstone for each gap. */
const ROWS_MAX = 32;
/**
 * A read that takes this long has crossed far more tombstones than a span usually has, such as
 * those from before a restart. What it has crossed is covered, however many rows follow.
 */
const VERY_SLOW_MS = 50;
/**
 * A memtable is sealed with padding once enough spans wait for that. A larger one needs more spans
 * to justify its padding. The two limits take about 100 and 300 ms to cross.
 */
const WAITING_SPANS_MIN = 48;
const WAITING_SPANS_MAX = 144;
const PADDING_BYTES_PER_SPAN = 512 * KIB;
/** Padding is written in pieces, because the next sync of the log has to wait for it. */
const PADDING_BYTES_PER_STEP = 2 * MIB;

interface Dependencies {
  readonly db: RocksDb;
  readonly writer: BatchWriter;
  readonly latch: WriteLatch;
  readonly retainedLogs: RetainedLogs;
  readonly spaceWatch: SpaceWatch;
}

/**
 * Covers long runs of tombstones with range tombstones, which an iterator skips in one step.
 * Otherwise a single read would block the thread for about a second for each million deleted rows,
 * and the binding can neither interrupt such a read nor compact a range.
 *
 * A span is covered only once the memtable with its tombstones is sealed. Within one memtable, an
 * iterator steps over every version of every covered key, even beyond its own bounds, so a cover
 * there would make each short scan as slow as a scan of the whole span.
 */
export class TombstoneCovers {
  readonly #dependencies: Dependencies;
  readonly #spans = new DeletedSpans();
  /** Padding is written until the memtables of the rows have reached this position. */
  #padUntil = 0;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  applied(writes: readonly KeyValueWrite[]): void {
    this.#spans.wrote(writes, this.#dependencies.retainedLogs.position("state"));
  }

  /**
   * Covers a few spans of this generation. Returns the padding that the caller must now write,
   * which is usually none.
   *
   * @throws StorageError
   */
  step(generation: number): readonly WriteOperation[] {
    const { writer, latch, retainedLogs, spaceWatch } = this.#dependencies;
    // Another thread could put a row into a gap just before the gap is covered.
    if (!writer.isIdle || latch.failure !== null) {
      return [];
    }
    const due = this.#spans.due(performance.now());
    latch.run(() => {
      this.#examineSome(due, generation);
      return null;
    });
    if (this.#paddingLeft === 0) {
      this.#planPadding(due.filter((span) => span.wantsSeal && !this.#isSealed(span)));
    }
    const bytes = Math.min(this.#paddingLeft, PADDING_BYTES_PER_STEP);
    return bytes > 0 && hasRoomToFlush(spaceWatch.space, retainedLogs.flushBytes("state"))
      ? paddingBatch("state", bytes)
      : [];
  }

  get #paddingLeft(): number {
    return Math.max(0, this.#padUntil - this.#dependencies.retainedLogs.position("state"));
  }

  #isSealed({ deletedAt }: DeletedSpan): boolean {
    const { retainedLogs } = this.#dependencies;
    return retainedLogs.position("state") - deletedAt >= retainedLogs.sealBytes("state");
  }

  #examineSome(due: readonly DeletedSpan[], generation: number): void {
    const startedAtMs = performance.now();
    for (const span of due) {
      if (this.#isSealed(span) || (!span.wantsSeal && this.#paddingLeft === 0)) {
        this.#examine(span, generation);
        if (performance.now() - startedAtMs >= STEP_MS) {
          return;
        }
      }
    }
  }

  /** Tries to cover a sealed span. Any other is only read, to see whether it is worth padding. */
  #examine(span: DeletedSpan, generation: number): void {
    const { db } = this.#dependencies;
    const [start, end] = [rowKey(generation, span.start), rowKey(generation, span.end)];
    const range = { column: "state", start, end } as const;
    const startedAtMs = performance.now();
    if (!this.#isSealed(span)) {
      const rows = db.queryKeys(range, { limit: ROWS_MAX + 1 }).length;
      const nowMs = performance.now();
      span.postpone(nowMs, { wantsSeal: rows <= ROWS_MAX || nowMs - startedAtMs >= VERY_SLOW_MS });
    } else if (db.coverGaps(range, { rowsMax: ROWS_MAX, slowMs: VERY_SLOW_MS }) === "none") {
      span.postpone(startedAtMs, { wantsSeal: false });
    } else {
      // A span that was very slow is not read again, because it might be just as slow.
      span.finish();
    }
  }

  #planPadding(waiting: readonly DeletedSpan[]): void {
    const { retainedLogs } = this.#dependencies;
    const sealBytes = retainedLogs.sealBytes("state");
    const needed = Math.min(sealBytes / PADDING_BYTES_PER_SPAN, WAITING_SPANS_MAX);
    if (waiting.length < Math.max(WAITING_SPANS_MIN, needed)) {
      return;
    }
    this.#padUntil = retainedLogs.position("state") + sealBytes;
    for (const span of waiting) {
      span.padded();
    }
  }
}
