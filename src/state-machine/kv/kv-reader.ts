import { postponeTails } from "../../model/key-value.ts";
import type { KvRangeRequest, KvRangeResult } from "./commands/query.ts";
import type { AppliedState, KvMemory } from "./kv-memory.ts";
import { storedRecords } from "./reading/latest-records.ts";
import {
  isOfOneRecord,
  type RecordSource,
  readCachedRecord,
  readOneRecord,
} from "./reading/one-record.ts";
import { type RangeSource, rangeSteps } from "./reading/range.ts";
import type { ReadSteps } from "./reading/read-pacer.ts";
import { recentRecords } from "./reading/recent-records.ts";
import type { StoreView, StoreViews } from "./reading/store-views.ts";
import { areUnchanged } from "./reading/unchanged-keys.ts";
import { sweptRevision } from "./rows/compaction.ts";
import { ForgottenDeletions } from "./rows/forgotten-deletions.ts";
import type { KeyBounds } from "./rows/key-bounds.ts";
import { runAtOnce } from "./rows/pages.ts";

export interface KvReaderDependencies {
  readonly views: StoreViews;
  readonly memory: Pick<KvMemory, "matching" | "matchingStore" | "stateAt">;
}

/** Gives each read one consistent state of the store, with the caches if they match that state. */
export class KvReader {
  readonly resultBytesMax: number;
  readonly views: StoreViews;
  readonly #memory: KvReaderDependencies["memory"];

  constructor(resultBytesMax: number, { views, memory }: KvReaderDependencies) {
    this.resultBytesMax = resultBytesMax;
    this.views = views;
    this.#memory = memory;
  }

  read<Result>(read: (source: RangeSource) => Result): Result {
    return this.views.read((view) => read(this.sourceOf(view)));
  }

  /** Runs a long read, and pauses between its steps. It throws like `StoreViews.readInSlices`. */
  readInSlices<Result>(
    signal: AbortSignal,
    read: (source: RangeSource, view: StoreView) => ReadSteps<Result>,
  ): Promise<Result> {
    return this.views.readInSlices(signal, (view) => read(this.sourceOf(view), view));
  }

  isCurrent(view: StoreView): boolean {
    return this.#memory.matching(view.appliedIndex) !== null;
  }

  sourceOf(view: StoreView): RangeSource {
    const { revision, compaction, deletions, counts } = this.#memory.stateAt(view);
    const cache = this.#memory.matching(view.appliedIndex)?.cache;
    const past = { view, deletions, counts };
    return {
      latest:
        cache === undefined
          ? storedRecords(past)
          : recentRecords({ ...past, cache, isCurrent: () => this.isCurrent(view) }),
      past: () => past,
      revision,
      compactedRevision: compaction.revision,
      sweptRevision: sweptRevision(compaction),
      resultBytesMax: this.resultBytesMax,
    };
  }

  range(request: KvRangeRequest): KvRangeResult {
    // Open a view of the store even if the requested record is cached. Opening fails if the store
    // no longer holds this state, and the read must then fail too instead of being served from the
    // cache.
    return this.views.read(
      (view) =>
        this.#oneRecord(request, view) ?? runAtOnce(rangeSteps(request, this.sourceOf(view))),
    );
  }

  get(request: KvRangeRequest): {
    readonly result: KvRangeResult;
    readonly reading: Promise<void> | null;
  } {
    const state = this.#memory.matchingStore();
    const cached =
      state !== null && isOfOneRecord(request)
        ? readCachedRecord(request.key, this.#recordSource(state))
        : null;
    if (cached !== null) {
      return { result: cached, reading: null };
    }
    const view = this.views.open();
    try {
      const { result, readTails } = postponeTails(view, () => this.#oneRecord(request, view));
      return result === null
        ? { result: this.range(request), reading: null }
        : { result, reading: readTails() };
    } finally {
      view.close();
    }
  }

  #oneRecord(request: KvRangeRequest, view: StoreView): KvRangeResult | null {
    const state = this.#memory.matching(view.appliedIndex);
    return state !== null && isOfOneRecord(request)
      ? readOneRecord(request.key, this.#recordSource(state), view)
      : null;
  }

  #recordSource({ cache, deletions, revision }: AppliedState): RecordSource {
    return { cache, deletions, revision, resultBytesMax: this.resultBytesMax };
  }

  unchangedThrough(bounds: KeyBounds, revision: number): number | null {
    return this.views.read((view) => {
      const { compaction, deletions } = this.#memory.stateAt(view);
      const forgotten =
        this.#memory.matching(view.appliedIndex)?.forgotten ??
        ForgottenDeletions.load(view, compaction);
      const state = { view, compaction, deletions, forgotten };
      return areUnchanged(state, { bounds, revision }) ? compaction.revision : null;
    });
  }
}
