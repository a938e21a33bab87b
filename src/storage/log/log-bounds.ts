import type { EntriesResult, LogReadFailure } from "../../raft/storage.ts";
import type { Entry, LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { LogBounds } from "../store-state.ts";

/**
 * The size that counts towards a read's `maxBytes`: the proposer's bytes, not those of an encoding.
 */
export function entryPayloadBytes(entry: Entry): number {
  return entry.data.byteLength + entry.context.byteLength;
}

/** Why the entries from `low` to `high` (exclusive) cannot be read; null if they can. */
export function whyNotReadable(
  bounds: LogBounds,
  { low, high }: { readonly low: LogIndex; readonly high: LogIndex },
): LogReadFailure | null {
  assert(low <= high, "a range of entries must not end before it starts: [{}, {})", low, high);
  if (low < bounds.firstIndex) {
    return "compacted";
  }
  return high > bounds.lastIndex + 1 ? "unavailable" : null;
}

/** As many of `entries` as fit into `maxBytes`, but at least one if there is any. */
export function limitEntries(
  entries: Iterable<Entry>,
  maxBytes: number,
): Extract<EntriesResult, { kind: "entries" }> {
  const taken: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    bytes += entryPayloadBytes(entry);
    if (taken.length > 0 && bytes > maxBytes) {
      break;
    }
    taken.push(entry);
  }
  return { kind: "entries", entries: taken };
}
