import type { Entry } from "./types.ts";

/**
 * The approximate size of a log entry besides its payload, on the wire and in memory. It is added
 * to each entry's size, because otherwise any number of empty entries would fit into a limit on
 * bytes.
 */
const ENTRY_OVERHEAD_BYTES = 24;

/**
 * Returns the size of the proposer's part of an entry, which counts towards `maxUncommittedBytes`.
 * Entries that a leader creates for itself have no payload, so they are never refused.
 */
export function payloadBytes(entry: Entry): number {
  return entry.data.length + entry.context.length;
}

export function payloadBytesOfAll(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) {
    bytes += payloadBytes(entry);
  }
  return bytes;
}

/**
 * Returns the size of an entry as it counts towards the limits on append messages and on pages of
 * committed entries.
 */
export function entryBytes(entry: Entry): number {
  return entry.data.length + entry.context.length + ENTRY_OVERHEAD_BYTES;
}

export function entryBytesOfAll(entries: readonly Entry[]): number {
  return payloadBytesOfAll(entries) + entries.length * ENTRY_OVERHEAD_BYTES;
}

/**
 * Returns how many log entries to read from storage to fill a limit of `maxBytes`. It is one more
 * than would fit if all entries were empty, so that the caller can tell that the size limit, and
 * not the count, ended the batch.
 */
export function countOfFitting(maxBytes: number): number {
  return Math.floor(Math.max(0, maxBytes) / ENTRY_OVERHEAD_BYTES) + 1;
}

/**
 * Returns the end (exclusive) of the longest run of `entries` from `start` that fits into
 * `maxBytes`. The run has at least one entry and stops before `end`. Nothing is copied here,
 * because a log that is sent in many messages would otherwise be copied as many times.
 */
export function endOfFitting(
  entries: readonly Entry[],
  run: { readonly start: number; readonly end: number; readonly maxBytes: number },
): number {
  let bytes = 0;
  for (let at = run.start; at < run.end; at += 1) {
    const entry = entries[at];
    bytes += entry === undefined ? 0 : entryBytes(entry);
    if (bytes > run.maxBytes && at > run.start) {
      return at;
    }
  }
  return run.end;
}

/** Returns the longest prefix of `entries` that fits into `maxBytes`, but at least one entry. */
export function limitBytes(entries: readonly Entry[], maxBytes: number): readonly Entry[] {
  const end = endOfFitting(entries, { start: 0, end: entries.length, maxBytes });
  return end === entries.length ? entries : entries.slice(0, end);
}
