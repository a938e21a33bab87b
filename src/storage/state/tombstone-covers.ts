import type { KeyValueWrite } from "../../model/key-value.ts";
import { rowKey } from "../key-layout.ts";
import type { RetainedLogs } from "../rocksdb/retained-logs.ts";
import type { KeyRange, RocksDb } from "../rocksdb/rocksdb-binding.ts";
import { hasRoomToFlush } from "../space/reclaim-rule.ts";
import type { SpaceWatch } from "../space/space-watch.ts";
import type { WriteLatch } from "../write-latch.ts";
import type { BatchWriter } from "../writer/batch-writer.ts";
import { DeletedSpans } from "./deleted-spans.ts";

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
 * An iterator still steps over the tombstones that share a memtable with their cover. Once this
 * many covered spans do, which take about 100 ms to cross, the memtables are flushed.
 */
const UNFLUSHED_SPANS_MAX = 48;
/** The oldest few of those spans are read again, to see whether RocksDB has flushed them itself. */
const SPANS_PROBED = 4;
const UNFLUSHED_SPAN_MS = 0.25;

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
 */
export class TombstoneCovers {
  readonly #dependencies: Dependencies;
  readonly #spans = new DeletedSpans();
  /** The latest covered spans, with the oldest first. */
  #covered: KeyRange[] = [];

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  applied(writes: readonly KeyValueWrite[]): void {
    this.#spans.wrote(writes);
  }

  /**
   * Covers a few spans of this generation. Returns true if the memtables of the rows should now be
   * flushed, and the volume has room for that.
   *
   * @throws StorageError
   */
  step(generation: number): boolean {
    const { writer, latch, retainedLogs, spaceWatch } = this.#dependencies;
    // Another thread could put a row into a gap just before the gap is covered.
    if (!writer.isIdle || latch.failure !== null) {
      return false;
    }
    latch.run(() => {
      this.#coverSome(generation);
      return null;
    });
    return this.#needsFlush() && hasRoomToFlush(spaceWatch.space, retainedLogs.flushBytes("state"));
  }

  #coverSome(generation: number): void {
    const startedAtMs = performance.now();
    for (let nowMs = startedAtMs; nowMs - startedAtMs < STEP_MS; nowMs = performance.now()) {
      const wasDue = this.#spans.examineNext(nowMs, ({ start, end }) =>
        this.#cover({
          column: "state",
          start: rowKey(generation, start),
          end: rowKey(generation, end),
        }),
      );
      if (!wasDue) {
        break;
      }
    }
  }

  #cover(span: KeyRange): boolean {
    const { db } = this.#dependencies;
    const covered = db.coverGaps(span, { rowsMax: ROWS_MAX, slowMs: VERY_SLOW_MS });
    if (covered === "whole") {
      this.#covered.push(span);
    }
    // A span that was very slow is not read again, because it might be just as slow.
    return covered !== "none";
  }

  #needsFlush(): boolean {
    if (this.#covered.length < UNFLUSHED_SPANS_MAX) {
      return false;
    }
    const isUnflushed = this.#covered.splice(0, SPANS_PROBED).some((span) => {
      const startedAtMs = performance.now();
      this.#dependencies.db.queryKeys(span, { limit: ROWS_MAX });
      return performance.now() - startedAtMs >= UNFLUSHED_SPAN_MS;
    });
    if (isUnflushed) {
      this.#covered = [];
    }
    return isUnflushed;
  }
}
