import type { EntriesResult, LogReadFailure } from "../../raft/storage.ts";
import type { Entry, LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { LogBounds } from "../store-state.ts";

/**
 * Returns the size of an entry that counts towards a read's `maxBytes`: its data and context,
 * without the overhead of any encoding.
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

/**
 * Returns the first entries that together fit into `maxBytes`, but at least one if there is any.
 */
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
