import type { Entry, LogIndex } from "../../raft/types.ts";
import { entryPayloadBytes } from "./log-bounds.ts";

/**
 * Approximate memory of an entry object besides its payload, so that many small entries stay within
 * the limit.
 */
const ENTRY_OVERHEAD_BYTES = 200;
/**
 * Removing the oldest cached log entries leaves unused slots at the front of the cache's array. The
 * array is shortened once there are this many.
 */
const DROPPED_MAX = 1024;

/**
 * The newest entries of the durable log, as many as fit into `bytesMax`, so that the next ones to
 * be applied are not read from disk.
 *
 * Invariant: it contains exactly the log's entries from `firstIndex` to `lastIndex`. Every append
 * truncates it first, even if the new entries are too large to be kept; otherwise entries that the
 * log has replaced could be replicated.
 */
export class EntryWindow {
  readonly #bytesMax: number;
  readonly #lentBytes: () => number;
  /**
   * The cached Raft log entries, oldest first. The slots of entries that were removed from the
   * front are set to undefined, so that their memory can be freed.
   */
  #entries: (Entry | undefined)[] = [];
  /** The position in `#entries` of the oldest cached log entry. */
  #head = 0;
  #bytes = 0;

  /** `lentBytes` returns how much of `bytesMax` another cache uses at the moment. */
  constructor(
    options: { readonly bytesMax: number },
    { lentBytes }: { readonly lentBytes: () => number } = { lentBytes: () => 0 },
  ) {
    this.#bytesMax = options.bytesMax;
    this.#lentBytes = lentBytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The index of the oldest cached log entry, or null if the cache is empty. */
  get firstIndex(): LogIndex | null {
    return this.#entries[this.#head]?.index ?? null;
  }

  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) {
      return;
    }
    this.#truncate(first.index);
    for (const entry of entries) {
      this.#entries.push(entry);
      this.#bytes += costOf(entry);
    }
    const bytesMax = this.#bytesMax - this.#lentBytes();
    while (this.#bytes > bytesMax) {
      this.#dropFirst();
    }
  }

  /** Removes the log entries below `firstIndex` from this in-memory cache. */
  compact(firstIndex: LogIndex): void {
    while ((this.firstIndex ?? firstIndex) < firstIndex) {
      this.#dropFirst();
    }
  }

  clear(): void {
    this.#entries = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  /**
   * Returns the log entries from `low` to `high` (exclusive), or null if this cache lacks some,
   * which must then be read from disk.
   */
  read(low: LogIndex, high: LogIndex): readonly Entry[] | null {
    const first = this.firstIndex;
    if (first === null || low < first) {
      return null;
    }
    const start = this.#head + low - first;
    return this.#entries.slice(start, start + high - low).filter((entry) => entry !== undefined);
  }

  #truncate(from: LogIndex): void {
    while ((this.#last()?.index ?? -1) >= from) {
      const dropped = this.#entries.pop();
      this.#bytes -= dropped === undefined ? 0 : costOf(dropped);
    }
    if (this.#head >= this.#entries.length) {
      this.clear();
    }
  }

  #last(): Entry | null {
    return this.#entries.length > this.#head ? (this.#entries.at(-1) ?? null) : null;
  }

  #dropFirst(): void {
    const dropped = this.#entries[this.#head];
    this.#bytes -= dropped === undefined ? 0 : costOf(dropped);
    this.#entries[this.#head] = undefined;
    this.#head += 1;
    if (this.#head >= this.#entries.length) {
      this.clear();
    } else if (this.#head >= DROPPED_MAX) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
  }
}

function costOf(entry: Entry): number {
  return entryPayloadBytes(entry) + ENTRY_OVERHEAD_BYTES;
}
