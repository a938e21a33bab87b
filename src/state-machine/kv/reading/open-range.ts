import type { Loans } from "../../../utils/loans.ts";
import { StateMachineError } from "../../errors.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import {
  hasBounds,
  headPages,
  laidOutPages,
  type OpenRange,
  type RangeSource,
  rangeSteps,
  recordPages,
  renewListed,
} from "./range.ts";
import type { StoreView, StoreViews } from "./store-views.ts";

export interface OpenRangeOptions {
  readonly signal: AbortSignal;
  /** Lends the memory in which rows are cached. All ranges that set it must name the same one. */
  readonly loans?: Loans;
}

/** Opens a range of any size for reading in pages. See `KvStateMachine.openRange`. */
export async function openRange(
  request: KvRangeRequest,
  { signal, loans }: OpenRangeOptions,
  reader: {
    readonly views: StoreViews;
    sourceOf(view: StoreView): RangeSource;
    isCurrent(view: StoreView): boolean;
  },
): Promise<OpenRange> {
  const { views } = reader;
  const { view, release } = views.keep();
  try {
    // A view that is ahead of the state machine may show a snapshot that has just been installed.
    // There the values are in other rows than the cached references say.
    const isCached = loans !== undefined && reader.isCurrent(view);
    const source = { ...reader.sourceOf(view), listed: isCached ? views.listed(loans) : null };
    const isWhole = request.limit <= 0 && !hasBounds(request);
    // Before a range is streamed, a count-only request validates it and counts its keys. A range
    // without a limit or filter needs no such count: all its records will be read anyway, and
    // counting may take as long as reading. For such a range, the count-only request covers only
    // the start key, which is enough for validation.
    const asked = isWhole ? { ...request, rangeEnd: new Uint8Array(0) } : request;
    const steps = rangeSteps({ ...asked, countOnly: true }, source);
    const counted = await views.finishInSlices(steps, signal);
    if (counted.kind === "rejected") {
      const { code, message } = counted;
      throw new StateMachineError(message, { code: "REJECTED", rejection: code });
    }
    await views.finishInSlices(renewListed(request, source), signal);
    return {
      revision: counted.revision,
      count: isWhole ? null : counted.count,
      pages: (limit) =>
        views.inLine(recordPages({ ...request, limit }, source, request.limit), view),
      heads: (limit) => views.inLine(headPages({ ...request, limit }, source), view),
      laidOut: (limit, layOut) =>
        views.inLine(laidOutPages({ ...request, limit }, source, layOut), view),
      close: release,
    };
  } catch (error) {
    release();
    throw error;
  }
}
