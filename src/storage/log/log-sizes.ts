import type { Entry, LogIndex } from "../../raft/types.ts";
import { entryPayloadBytes } from "./log-bounds.ts";
import type { LogSizesView } from "../types.ts";

/**
 * Approximate size of an entry besides its payload, so that a log of many small entries counts too.
 */
export const ENTRY_SIZE_OVERHEAD_BYTES = 64;
const SEGMENT_ENTRIES_MAX = 256;
const SEGMENT_BYTES_MAX: number = 64 * 1024;

/** A group of consecutive log entries, of which only the total size is kept. */
interface Segment {
  readonly firstIndex: LogIndex;
  count: number;
  bytes: number;
}

/**
 * Tracks the size of the Raft log without reading it. Entries are counted in groups (segments) of
 * which only the total size is known, so results for an index are estimates. They are wrong by at
 * most one segment: 256 entries, or 64 KiB and one entry.
 *
 * Invariant: the segments cover the indexes of the log in order, and skip none.
 */
export class LogSizes implements LogSizesView {
  #segments: Segment[] = [];
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Adds new entries to the tracked size of the Raft log. They replace all entries from the index
   * of the first one on.
   */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) {
      return;
    }
    this.#truncate(first.index);
    for (const entry of entries) {
      const bytes = entryPayloadBytes(entry) + ENTRY_SIZE_OVERHEAD_BYTES;
      const last = this.#segments.at(-1);
      if (
        last === undefined ||
        last.count >= SEGMENT_ENTRIES_MAX ||
        last.bytes >= SEGMENT_BYTES_MAX
      ) {
        this.#segments.push({ firstIndex: entry.index, count: 1, bytes });
      } else {
        last.count += 1;
        last.bytes += bytes;
      }
      this.#bytes += bytes;
    }
  }

  /**
   * Subtracts the entries below `firstIndex`, where the Raft log now begins, from the tracked size
   * of the log.
   */
  compact(firstIndex: LogIndex): void {
    const kept = this.#segments.findIndex((segment) => endOf(segment) > firstIndex);
    const dropped = this.#segments.splice(0, kept === -1 ? this.#segments.length : kept);
    for (const { bytes } of dropped) {
      this.#bytes -= bytes;
    }
    const segment = this.#segments[0];
    if (segment !== undefined && segment.firstIndex < firstIndex) {
      const rest = takeShare(segment, endOf(segment) - firstIndex);
      this.#bytes -= segment.bytes - rest.bytes;
      this.#segments[0] = { ...rest, firstIndex };
    }
  }

  clear(): void {
    this.#segments = [];
    this.#bytes = 0;
  }

  /**
   * Estimates the size of the Raft log up to and including `index`. It adds up sizes from the start
   * of the log, so it is fast for an index near the start.
   */
  bytesThrough(index: LogIndex): number {
    let sum = 0;
    for (const segment of this.#segments) {
      if (segment.firstIndex > index) {
        break;
      }
      sum +=
        endOf(segment) <= index + 1
          ? segment.bytes
          : takeShare(segment, index + 1 - segment.firstIndex).bytes;
    }
    return sum;
  }

  indexBefore(bytes: number): LogIndex | null {
    let sum = 0;
    for (let at = this.#segments.length - 1; at >= 0; at--) {
      const segment = this.#segments[at];
      sum += segment?.bytes ?? 0;
      if (segment !== undefined && sum >= bytes) {
        return segment.firstIndex - 1;
      }
    }
    return null;
  }

  #truncate(from: LogIndex): void {
    for (let last = this.#segments.at(-1); last !== undefined; last = this.#segments.at(-1)) {
      if (endOf(last) <= from) {
        return;
      }
      this.#segments.pop();
      this.#bytes -= last.bytes;
      if (last.firstIndex < from) {
        const rest = takeShare(last, from - last.firstIndex);
        this.#segments.push(rest);
        this.#bytes += rest.bytes;
      }
    }
  }
}

/** Returns the index after the segment's last entry. */
function endOf(segment: Segment): LogIndex {
  return segment.firstIndex + segment.count;
}

/**
 * Shortens a segment (a group of log entries of which only the total size is known) to `count`
 * entries, and scales its size in proportion.
 */
function takeShare(segment: Segment, count: number): Segment {
  return { ...segment, count, bytes: Math.round((segment.bytes * count) / segment.count) };
}
