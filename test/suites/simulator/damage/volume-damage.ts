import { Buffer } from "node:buffer";
import type { Entry } from "../../../../src/raft/types.ts";
import type { MemoryImage } from "../../../../src/storage/memory/memory-disk.ts";
import { type KeyValueWrite, LARGE_VALUE_BYTES } from "../../../../src/model/key-value.ts";
import { asBuffer } from "../../../../src/state-machine/bytes.ts";

/** A row whose last bytes a real store would keep in a value file. */
export interface LargeRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly tail: Uint8Array;
}

/**
 * One flipped bit. A row refers to its value inside the log entry that wrote it, so one bit may
 * damage both, and the repair of either mends both.
 */
export interface Flip {
  readonly number: number;
  /** A snapshot begins a new generation, which has none of the old bytes. */
  readonly generation: number;
  readonly row: LargeRow | null;
  readonly entry: Entry | null;
}

/** The large values of a volume, and which of them are damaged. It outlives the processes. */
export class VolumeDamage {
  readonly flips: Set<Flip> = new Set();
  /** The files that the member has noted as damaged, for its next start. */
  suspectFiles: readonly number[] = [];
  readonly #splits = new Map<string, { readonly headBytes: number; readonly bytes: number }>();
  #count = 0;

  /** The number of the latest flip. */
  get count(): number {
    return this.#count;
  }

  noteWrites(generation: number, writes: readonly KeyValueWrite[]): void {
    for (const write of writes) {
      if (write.op === "put" && write.split !== undefined) {
        const { head, tail } = write.split;
        const sizes = { headBytes: head.length, bytes: head.length + tail.length };
        this.#splits.set(nameOf(generation, write.key), sizes);
      }
    }
  }

  largeRows({ rows, state }: MemoryImage): readonly LargeRow[] {
    return rows.scan(ALL_ROWS).flatMap(({ key, value }) => {
      const split = this.#splits.get(nameOf(state.log.generation, key));
      return split?.bytes === value.length
        ? [{ key, value, tail: value.subarray(split.headBytes) }]
        : [];
    });
  }

  add(flip: Omit<Flip, "number">): void {
    this.#count += 1;
    this.flips.add({ ...flip, number: this.#count });
  }

  /** The flips in a row or an entry that the image has. */
  flipsIn(image: MemoryImage | null): readonly Flip[] {
    return [...this.flips].filter(
      (flip) => image !== null && (hasRow(image, flip) || hasEntry(image, flip)),
    );
  }

  /** What a crash has taken away is written anew, and is then intact. */
  crashed(image: MemoryImage | null): void {
    const kept = this.flipsIn(image);
    for (const flip of this.flips) {
      if (!kept.includes(flip)) {
        this.flips.delete(flip);
      }
    }
  }
}

const ALL_ROWS = { start: Uint8Array.of(0), end: null, limit: Number.MAX_SAFE_INTEGER } as const;

export function largeEntries({ entries, entryCount }: MemoryImage): readonly Entry[] {
  return entries.slice(0, entryCount).filter(({ data }) => data.length >= LARGE_VALUE_BYTES);
}

export function hasRow({ rows, state }: MemoryImage, { generation, row }: Flip): boolean {
  return (
    row !== null && generation === state.log.generation && isSame(rows.get(row.key), row.value)
  );
}

export function hasEntry(image: MemoryImage, { generation, entry }: Flip): boolean {
  return entry !== null && generation === image.state.log.generation && holdsEntry(image, entry);
}

export function holdsEntry({ entries, state }: MemoryImage, { index, term }: Entry): boolean {
  return index <= state.log.lastIndex && entries[index - state.log.firstIndex]?.term === term;
}

/** Members store a value in different rows, but each written value occurs only once in a run. */
export function holdsValue({ rows }: MemoryImage, tail: Uint8Array): boolean {
  // A session's stored response may quote a value, but no member looks for a copy there.
  const keyValueRows = { ...ALL_ROWS, end: Uint8Array.of(0xff) };
  return rows.scan(keyValueRows).some(({ value }) => isSame(value.subarray(-tail.length), tail));
}

export function isSame(left: Uint8Array | null | undefined, right: Uint8Array): boolean {
  return left !== null && left !== undefined && Buffer.compare(left, right) === 0;
}

function nameOf(generation: number, key: Uint8Array): string {
  return `${generation}/${asBuffer(key).toString("hex")}`;
}
