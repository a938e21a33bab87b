import { crc32 } from "node:zlib";
import type { EntriesResult } from "../../../../src/raft/storage.ts";
import type { MemoryImage } from "../../../../src/storage/memory/memory-disk.ts";
import type {
  CheckSteps,
  DamagedValue,
  RepairOutcome,
  StoreChecks,
} from "../../../../src/storage/store-checks.ts";
import { StorageError } from "../../../../src/storage/types.ts";
import { assert } from "../../../../src/utils/assert.ts";
import type {
  KeyValue,
  KeyValueView,
  KeyValueWrite,
  RowHead,
} from "../../../../src/model/key-value.ts";
import { type Flip, hasEntry, hasRow, isSame, type VolumeDamage } from "./volume-damage.ts";

const FILES = 3;
const STEP_BYTES = 4096;

/** The row or the entry that a flip has damaged. */
interface Report {
  readonly flip: Flip;
  readonly kind: "row" | "entry";
}

export interface SimChecksDependencies {
  readonly damage: VolumeDamage;
  readonly image: () => MemoryImage;
  readonly isFull: () => boolean;
  /** Takes the time of one access to the disk. */
  readonly access: () => Promise<void>;
}

/** One process's view of the damage on its volume, which it finds only by reading. */
export class SimChecks implements StoreChecks {
  readonly #dependencies: SimChecksDependencies;
  readonly #reports = new Map<string, Report>();
  /** Every report so far, by the id of its value. */
  readonly #known = new Map<string, Report>();
  #listener: (() => void) | null = null;

  constructor(dependencies: SimChecksDependencies) {
    this.#dependencies = dependencies;
  }

  /** `generation` is that of a staged state, if the writes belong to one. */
  noteWrites(writes: readonly KeyValueWrite[], generation?: number): void {
    const { damage, image } = this.#dependencies;
    damage.noteWrites(generation ?? image().state.log.generation, writes);
  }

  /** Ends the entries before the first damaged one. */
  checkEntries(read: EntriesResult): EntriesResult {
    const { damage, image } = this.#dependencies;
    if (damage.flips.size === 0 || read.kind !== "entries") {
      return read;
    }
    for (const [at, { index }] of read.entries.entries()) {
      for (const flip of damage.flips) {
        if (flip.entry?.index === index && hasEntry(image(), flip)) {
          this.#report({ flip, kind: "entry" });
          return at === 0 ? { kind: "damaged" } : { ...read, entries: read.entries.slice(0, at) };
        }
      }
    }
    return read;
  }

  /** Makes the reads of damaged rows fail, unless their heads are enough. */
  checkView<View extends KeyValueView>(view: View): View {
    const { damage, image } = this.#dependencies;
    const { generation } = image().state.log;
    const check = (row: KeyValue, isHeadEnough: boolean): KeyValue => {
      for (const flip of damage.flips) {
        const hit = flip.generation === generation ? flip.row : null;
        if (hit !== null && isSame(hit.key, row.key) && isSame(hit.value, row.value)) {
          if (isHeadEnough) {
            return { key: row.key, value: row.value.subarray(0, -hit.tail.length) };
          }
          const valueId = this.#report({ flip, kind: "row" });
          throw new StorageError(`value ${valueId} is damaged`, { code: "VALUE_DAMAGED", valueId });
        }
      }
      return row;
    };
    const reads: Pick<KeyValueView, "get" | "getHead" | "scan"> = {
      get: (key) => {
        const value = view.get(key);
        return value === null ? null : check({ key, value }, false).value;
      },
      getHead: (key) => {
        const value = view.get(key);
        return value === null ? null : headOf(value, check({ key, value }, true).value);
      },
      scan: (range) => {
        if (damage.flips.size === 0) {
          return view.scan(range);
        }
        const isHeadEnough = range.areHeadsEnough === true;
        // A page that has shrunk below its limit of bytes would look like the last one.
        const page = isHeadEnough ? { ...range, bytesMax: Number.POSITIVE_INFINITY } : range;
        return view.scan(page).map((row) => check(row, isHeadEnough));
      },
    };
    return { ...view, ...reads };
  }

  /** The flip that has damaged a reported value. */
  flipOf({ id }: DamagedValue): Flip {
    return this.#reportOf(id).flip;
  }

  observe(listener: () => void): void {
    this.#listener = listener;
  }

  takeReports(count: number): readonly DamagedValue[] | null {
    const taken = [...this.#reports.values()].slice(0, count);
    for (const report of taken) {
      this.#reports.delete(idOf(report));
    }
    return taken.length === 0 ? null : taken.filter((one) => this.#isInUse(one)).map(describe);
  }

  incompleteFiles(): readonly number[] {
    return [];
  }

  isStillDamaged({ id }: DamagedValue): boolean {
    const report = this.#reportOf(id);
    return this.#dependencies.damage.flips.has(report.flip) && this.#isInUse(report);
  }

  async repair(value: DamagedValue, copy: Uint8Array): Promise<RepairOutcome> {
    const { damage, isFull, access } = this.#dependencies;
    if (copy.length !== value.length || crc32(copy) !== value.checksum) {
      return "wrongCopy";
    }
    if (!this.isStillDamaged(value)) {
      return "unneeded";
    }
    await access();
    if (isFull()) {
      return "noSpace";
    }
    damage.flips.delete(this.flipOf(value));
    return "repaired";
  }

  checkFile(file: number): CheckSteps {
    return this.#check(file, ["row"]);
  }

  async *scrub(): CheckSteps {
    for (let file = 0; file < FILES; file++) {
      yield* this.#check(file, ["entry", "row"]);
    }
  }

  /** The simulated store has no tables whose checksums would have to be learned. */
  async *prepareScrub(): CheckSteps {
    yield 0;
  }

  async *#check(file: number, kinds: readonly Report["kind"][]): CheckSteps {
    const { damage, access } = this.#dependencies;
    await access();
    for (const flip of damage.flips) {
      for (const kind of kinds) {
        if (fileOf(flip) === file && this.#isInUse({ flip, kind })) {
          this.#report({ flip, kind });
        }
      }
    }
    yield STEP_BYTES;
  }

  #isInUse({ flip, kind }: Report): boolean {
    return (kind === "row" ? hasRow : hasEntry)(this.#dependencies.image(), flip);
  }

  #report(report: Report): string {
    const id = idOf(report);
    this.#reports.set(id, report);
    this.#known.set(id, report);
    this.#listener?.();
    return id;
  }

  #reportOf(id: string): Report {
    const report = this.#known.get(id);
    assert(report !== undefined, "value {} was never reported", id);
    return report;
  }
}

function headOf(whole: Uint8Array, head: Uint8Array): RowHead {
  const tailBytes = whole.length - head.length;
  return tailBytes === 0 ? { value: whole } : { value: head, tailBytes };
}

function idOf({ flip, kind }: Report): string {
  return `${kind}-${flip.number}`;
}

function fileOf({ number }: Flip): number {
  return number % FILES;
}

function describe(report: Report): DamagedValue {
  const { row, entry, number } = report.flip;
  const place = { id: idOf(report), file: fileOf(report.flip), offset: number };
  if (report.kind === "row" && row !== null) {
    const { key, value, tail } = row;
    const owner = { kind: "row", key, head: value.subarray(0, -tail.length) } as const;
    return { ...place, owner, length: tail.length, checksum: crc32(tail) };
  }
  assert(entry !== null, "flip {} has damaged no entry", number);
  const { index, data } = entry;
  return { ...place, owner: { kind: "entry", index }, length: data.length, checksum: crc32(data) };
}
