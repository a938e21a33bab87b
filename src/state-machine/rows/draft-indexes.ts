import { Buffer } from "node:buffer";
import { MIB } from "../../utils/byte-units.ts";
import { ApplicationError } from "./application-error.ts";
import { shownKey } from "./checks.ts";
import type { DraftRows } from "./draft-rows.ts";
import {
  type Catalog,
  catalogKey,
  encodeIndex,
  type IndexFault,
  inForce,
  type StoredIndex,
} from "./index-catalog.ts";
import { allEntries, entryOf, type IndexEntry } from "./index-keys.ts";
import { type IndexSpec, isSameIndex, nameOfIndex } from "./index-spec.ts";
import { decodeFields } from "./json-scan.ts";
import { keyOfRow, rangeOf } from "./row-layout.ts";
import { ruleError } from "./row-refusal.ts";

/** One step of a build reads this much. Like the next two limits, it is part of the format. */
const STEP = { rows: 500, bytes: MIB };
const FAULTS_NAMED = 10;
const KEY_CHARACTERS_NAMED = 200;

interface Budget {
  rows: number;
  bytes: number;
}

/**
 * The indexes as a batch changes them. Every write to a table maintains all of its indexes, even
 * those that are not ready. So an index is complete once a build has passed over all rows without
 * a fault.
 */
export class DraftIndexes {
  /** This is replaced with each change, so a command is undone by assigning the earlier one. */
  catalog: Catalog;
  readonly #rows: DraftRows;

  constructor(rows: DraftRows, catalog: Catalog) {
    this.#rows = rows;
    this.catalog = catalog;
  }

  /**
   * Must be called before a row is written, or deleted if `json` is null.
   *
   * @throws An error that refuses the write. Nothing has changed then, so it may be caught.
   */
  beforeWrite(key: string, stored: Uint8Array, json: Uint8Array | null): void {
    if (this.catalog.length === 0) {
      return;
    }
    const name = key.slice(0, Math.max(0, key.indexOf("/")));
    const indexes = this.catalog.filter(({ table, isDropped }) => table === name && !isDropped);
    if (indexes.length === 0) {
      return;
    }
    const fields = indexes.flatMap(({ on }) => on);
    const [old, row] = [this.#rows.getJson(stored), json].map(
      (one) => one && decodeFields(one, fields),
    );
    const changes = indexes
      .map((index) => ({
        index,
        from: entryOf(index, stored, old),
        to: entryOf(index, stored, row),
      }))
      .filter(({ from, to }) => !isSameEntry(from, to));
    for (const { index, to } of changes) {
      this.#check(index, key, to);
    }
    for (const { index, from, to } of changes) {
      // Until a unique index is ready, the entry may be that of another row with the same values.
      const isOwn = (entry: Uint8Array): boolean =>
        !index.unique || isComplete(index) || isSame(this.#rows.getRaw(entry), stored);
      if (from.kind === "entry" && isOwn(from.key)) {
        this.#rows.deleteRaw(from.key);
      }
      if (to.kind === "entry") {
        this.#rows.putRaw(to.key, stored);
      }
      if (index.faults.some(({ keys }) => keys.includes(namedKey(index, stored)))) {
        this.#save({ ...index, ...buildStart(index) });
      }
    }
  }

  /** Puts exactly these indexes in force. Those of small tables are ready at once. */
  switchTo(specs: readonly IndexSpec[]): void {
    for (const index of inForce(this.catalog)) {
      if (!specs.some((spec) => isSameIndex(spec, index))) {
        this.#rows.deleteRaw(catalogKey(index));
        this.#save({ ...index, isDropped: true, next: allEntries(index.id).start });
      }
    }
    for (const spec of specs) {
      if (!inForce(this.catalog).some((index) => isSameIndex(spec, index))) {
        const id = (this.catalog.at(-1)?.id ?? 0) + 1;
        this.#save({ ...spec, id, isDropped: false, ...buildStart(spec) });
      }
    }
    this.step();
  }

  /** Continues the builds, and then the deletion of dropped indexes. */
  step(): void {
    const budget = { ...STEP };
    const dropped = this.catalog.filter(({ isDropped }) => isDropped);
    for (const index of [...inForce(this.catalog), ...dropped]) {
      if (index.next !== null && !isSpent(budget)) {
        if (index.isDropped) {
          this.#delete(index, index.next, budget);
        } else {
          this.#build(index, index.next, budget);
        }
      }
    }
  }

  #build(index: StoredIndex, start: Uint8Array, budget: Budget): void {
    const { end } = rangeOf({ prefix: `${index.table}/` });
    const faults: IndexFault[] = [];
    let [rows, next]: [number, Uint8Array | null] = [index.rows, null];
    for (const { key, value } of this.#rows.scan({ start, end }, false)) {
      if (isSpent(budget)) {
        next = Uint8Array.from(key);
        break;
      }
      budget.rows -= 1;
      budget.bytes -= key.length + value.length;
      rows += 1;
      const fault = this.#add(index, key, decodeFields(value, index.on));
      faults.push(...(fault === null ? [] : [fault]));
    }
    this.#save({
      ...index,
      next,
      rows,
      faults: [...index.faults, ...faults].slice(0, FAULTS_NAMED),
      faultCount: index.faultCount + faults.length,
    });
  }

  #add(index: StoredIndex, key: Uint8Array, row: unknown): IndexFault | null {
    const entry = entryOf(index, key, row);
    if (entry.kind !== "entry") {
      return entry.kind === "unfit" ? { keys: [namedKey(index, key)], reason: entry.reason } : null;
    }
    const holder = index.unique ? this.#rows.getRaw(entry.key) : null;
    if (holder !== null && !isSame(holder, key)) {
      const keys = [namedKey(index, holder), namedKey(index, key)];
      return { keys, reason: `have the same ${index.on.join(" and ")}` };
    }
    this.#rows.putRaw(entry.key, Uint8Array.from(key));
    return null;
  }

  /**
   * The position is stored, because RocksDB would otherwise step over all deleted entries again.
   */
  #delete(index: StoredIndex, start: Uint8Array, budget: Budget): void {
    for (const { key } of this.#rows.scan({ start, end: allEntries(index.id).end }, false)) {
      if (isSpent(budget)) {
        this.#save({ ...index, next: Uint8Array.from(key) });
        return;
      }
      budget.rows -= 1;
      this.#rows.deleteRaw(Uint8Array.from(key));
    }
    this.#rows.deleteRaw(catalogKey(index));
    this.catalog = this.catalog.filter(({ id }) => id !== index.id);
  }

  /** The refusal does not name the other row, which the caller may not be allowed to know. */
  #check(index: StoredIndex, key: string, entry: IndexEntry): void {
    if (entry.kind === "unfit") {
      throw ruleError(
        "INVALID_ARGUMENT",
        `the row ${shownKey(key)} does not fit the index ${nameOfIndex(index)}: ${entry.reason}`,
      );
    }
    if (entry.kind === "entry" && index.unique && this.#rows.getRaw(entry.key) !== null) {
      const message = `another row of ${index.table} has the same ${index.on.join(" and ")}`;
      throw new ApplicationError("NOT_UNIQUE", message);
    }
  }

  #save(index: StoredIndex): void {
    this.#rows.putRaw(catalogKey(index), encodeIndex(index));
    const others = this.catalog.filter(({ id }) => id !== index.id);
    this.catalog = [...others, index].toSorted((one, other) => one.id - other.id);
  }
}

/** A build also starts over once a command has changed a row that one of its faults names. */
function buildStart({
  table,
}: IndexSpec): Pick<StoredIndex, "next" | "rows" | "faults" | "faultCount"> {
  return { next: rangeOf({ prefix: `${table}/` }).start, rows: 0, faults: [], faultCount: 0 };
}

function isComplete({ next, faultCount }: StoredIndex): boolean {
  return next === null && faultCount === 0;
}

function isSpent({ rows, bytes }: Budget): boolean {
  return rows <= 0 || bytes <= 0;
}

function namedKey({ table }: IndexSpec, stored: Uint8Array): string {
  const start = table.length + 1;
  return keyOfRow(stored).slice(start, start + KEY_CHARACTERS_NAMED);
}

function isSame(one: Uint8Array | null, other: Uint8Array): boolean {
  return one !== null && Buffer.compare(one, other) === 0;
}

/** A row that did not fit before the index existed can still be changed in other ways. */
function isSameEntry(one: IndexEntry, other: IndexEntry): boolean {
  return one.kind === "entry" && other.kind === "entry"
    ? one.key.equals(other.key)
    : one.kind === other.kind;
}
