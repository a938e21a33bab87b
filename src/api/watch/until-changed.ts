import { InnerWatches, type InnerWatchesDependencies, type Since } from "./inner-watches.ts";
import type { KeyRange } from "./range-tree.ts";
import { isPending, type Watch, type WatchHub } from "./watch-hub.ts";

/**
 * A call that waits for a key to change, such as Lock, first searches the event history for a
 * change that has already happened. After this many reads of the history it assumes that there was
 * one, and reads the current state again.
 */
const READS_MAX = 16;

/**
 * Resolves when a key in one of the ranges has changed after `since.revision`, or when that
 * revision is too old to tell. Changes to other keys do not wake the caller, because many callers
 * may be waiting for a lock, and each would read its whole queue again.
 *
 * @throws the signal's abort reason; what `check` throws; RaftError PROPOSAL_DROPPED (queueFull) if
 * watches take too much memory already.
 */
export async function untilChanged(
  ranges: readonly KeyRange[],
  since: Since,
  dependencies: InnerWatchesDependencies,
): Promise<void> {
  using watches = new InnerWatches(ranges, since, dependencies);
  for (;;) {
    watches.throwIfOver();
    if (watches.all.some((watch) => readToChange(watch, dependencies.hub))) {
      return;
    }
    await watches.wait();
  }
}

/**
 * Reads the watch's pending history, and returns true if a watched key has changed or may have.
 * Being woken does not prove a change, because a watch that starts in the past is woken for all
 * revisions since its start.
 */
function readToChange(watch: Watch, hub: Pick<WatchHub, "read">): boolean {
  for (let reads = 0; isPending(watch); reads += 1) {
    const answer = reads < READS_MAX ? hub.read(watch, Number.POSITIVE_INFINITY) : null;
    if (answer === null || answer.kind === "compacted" || answer.events.length > 0) {
      return true;
    }
  }
  return false;
}
