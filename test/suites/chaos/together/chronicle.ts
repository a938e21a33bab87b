import { ChaosViolation } from "../violation.ts";
import type { AcknowledgedWrite, Change } from "../write-log.ts";
import { isLabel } from "./values.ts";

/** The value of a key, as its label, and the revision that wrote it. */
export interface Row {
  readonly value: string;
  readonly modRevision: number;
}

export interface State {
  readonly revision: number;
  readonly rows: ReadonlyMap<string, Row>;
}

/** The revision of an empty store. */
const FIRST_REVISION = 1;
/** How far the revision rises without a change when a restore opens its tenant. */
const OPENING_REVISIONS = 2;

/**
 * Every change that the cluster has made, by revision, so that the state at any revision is known.
 * A watch fills it, and the responses to the clients' writes confirm it.
 */
export class Chronicle {
  /** The first element has the changes of the revision after `FIRST_REVISION`. */
  readonly #changes: (readonly Change[])[] = [];
  readonly #rows = new Map<string, Row>();
  readonly #values = new Set<string>();
  /** The value that a tenant restore may write again, by key. */
  readonly #restorable = new Map<string, string>();
  #openingsLeft = 0;

  get revision(): number {
    return FIRST_REVISION + this.#changes.length;
  }

  /** The newest state that is known. */
  get rows(): ReadonlyMap<string, Row> {
    return this.#rows;
  }

  /** @throws ChaosViolation if a revision is skipped, or if a value is wrong or written twice. */
  add({ revision, changes }: AcknowledgedWrite): void {
    while (revision > this.revision + OPENING_REVISIONS && this.#openingsLeft > 0) {
      this.#openingsLeft -= 1;
      this.#changes.push(...Array.from({ length: OPENING_REVISIONS }, () => []));
    }
    if (revision !== this.revision + 1) {
      throw new ChaosViolation(`a watch of all keys went from ${this.revision} to ${revision}`);
    }
    for (const { key, value } of changes) {
      if (value !== null) {
        const isRepeated = this.#values.has(value) && this.#restorable.get(key) !== value;
        if (!isLabel(value) || isRepeated) {
          const problem = isLabel(value) ? "which was written before" : "which no client wrote";
          throw new ChaosViolation(`revision ${revision} sets ${key} to ${value}, ${problem}`);
        }
        this.#values.add(value);
      }
    }
    this.#changes.push(changes);
    apply(this.#rows, { revision, changes });
  }

  /** Allows these keys to get these earlier values again. */
  expectRestore(entries: readonly (readonly [key: string, value: string])[]): void {
    for (const [key, value] of entries) {
      this.#restorable.set(key, value);
    }
  }

  /** Allows the revisions to be skipped that one more attempt at a tenant's restore may skip. */
  expectOpening(): void {
    this.#openingsLeft += 1;
  }

  /** Allows no more skipped revisions, once a restore has been recorded to its end. */
  endRestore(): void {
    this.#openingsLeft = 0;
  }

  /** Returns the first recorded revision from `revision` on that has changes. */
  firstWrittenFrom(revision: number): number {
    let found = revision;
    while (this.#changes[found - FIRST_REVISION - 1]?.length === 0) {
      found += 1;
    }
    return found;
  }

  /** Returns the state at a revision that has been recorded. */
  rowsAt(revision: number): ReadonlyMap<string, Row> {
    const rows = new Map<string, Row>();
    for (const [at, changes] of this.#changes.slice(0, revision - FIRST_REVISION).entries()) {
      apply(rows, { revision: FIRST_REVISION + at + 1, changes });
    }
    return rows;
  }

  /** @throws ChaosViolation unless exactly these changes were made at this revision. */
  checkWrite(source: string, { revision, changes }: AcknowledgedWrite): void {
    const made = this.#changes[revision - FIRST_REVISION - 1] ?? [];
    if (JSON.stringify(made) !== JSON.stringify(changes)) {
      throw new ChaosViolation(
        `${source} has ${JSON.stringify(changes)} at revision ${revision}, but the cluster made these changes: ${JSON.stringify(made)}`,
      );
    }
  }

  /** @throws ChaosViolation unless the cluster had exactly these rows at this revision. */
  checkState(source: string, { revision, rows }: State): void {
    if (revision < FIRST_REVISION || revision > this.revision) {
      throw new ChaosViolation(`${source} has revision ${revision}, which the cluster never had`);
    }
    const expected = this.rowsAt(revision);
    const differences = [...new Set([...expected.keys(), ...rows.keys()])].flatMap((key) => {
      const [found, wanted] = [describe(rows.get(key)), describe(expected.get(key))];
      return found === wanted ? [] : [`${key} has ${found} instead of ${wanted}`];
    });
    if (differences.length > 0) {
      throw new ChaosViolation(
        `${source} differs from the state at revision ${revision} in ${differences.length} keys: ${differences.slice(0, 10).join("; ")}`,
      );
    }
  }

  /** A line for each revision, to investigate a failure. */
  lines(): readonly string[] {
    return this.#changes.map(
      (changes, at) => `${JSON.stringify({ revision: FIRST_REVISION + at + 1, changes })}\n`,
    );
  }
}

function apply(rows: Map<string, Row>, { revision, changes }: AcknowledgedWrite): void {
  for (const { key, value } of changes) {
    if (value === null) {
      rows.delete(key);
    } else {
      rows.set(key, { value, modRevision: revision });
    }
  }
}

function describe(row: Row | undefined): string {
  return row === undefined ? "nothing" : `${row.value} of revision ${row.modRevision}`;
}
