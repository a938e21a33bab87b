import {
  ARCHIVER_HOLD_PREFIX,
  type HistoryHold,
  HOLDS_MAX,
  type HoldPolicy,
  type SharedHold,
} from "../../model/history-holds.ts";
import type { Clock } from "../../utils/clock.ts";

/** The table also has released and expired holds, so that an older version cannot come back. */
const ROWS_MAX = 2 * HOLDS_MAX;

export interface HoldTableDependencies {
  readonly policy: () => HoldPolicy;
  readonly clock: Pick<Clock, "now">;
  /** Returns the milliseconds since 1970. They only order versions, and never measure an age. */
  readonly wallMs: () => number;
}

type Row = Omit<SharedHold, "ageMs"> & { readonly renewedAtMs: number };

/** The holds that one member knows. Merging the tables of all members in any order converges. */
export class HoldTable {
  readonly #dependencies: HoldTableDependencies;
  readonly #rows = new Map<string, Row>();

  constructor(dependencies: HoldTableDependencies) {
    this.#dependencies = dependencies;
  }

  /** Includes expired holds, because the operator may yet report a longer limit. */
  all(): readonly SharedHold[] {
    const nowMs = this.#dependencies.clock.now();
    return [...this.#rows.values()].map(({ renewedAtMs, ...hold }) => ({
      ...hold,
      ageMs: Math.round(nowMs - renewedAtMs),
    }));
  }

  inForce(): readonly SharedHold[] {
    return this.all().filter((hold) => this.#isInForce(hold));
  }

  /** Records a reader's call. Returns false if there are too many holds for a new one. */
  put(hold: HistoryHold): boolean {
    const others = this.inForce().filter(({ name }) => name !== hold.name);
    if (hold.revisions.length > 0 && others.length >= HOLDS_MAX) {
      return false;
    }
    const known = this.#rows.get(hold.name)?.version ?? 0;
    this.merge([{ ...hold, version: Math.max(known + 1, this.#dependencies.wallMs()), ageMs: 0 }]);
    return true;
  }

  /** Takes the holds that are later than the known ones, and returns true if there were any. */
  merge(holds: readonly SharedHold[]): boolean {
    const nowMs = this.#dependencies.clock.now();
    const later = holds.filter(
      ({ name, version }) => version > (this.#rows.get(name)?.version ?? 0),
    );
    for (const { ageMs, ...hold } of later) {
      this.#rows.set(hold.name, { ...hold, renewedAtMs: nowMs - ageMs });
    }
    const byWorth = this.all().toSorted(
      (a, b) => Number(this.#isInForce(b)) - Number(this.#isInForce(a)) || a.ageMs - b.ageMs,
    );
    for (const { name } of byWorth.slice(ROWS_MAX)) {
      this.#rows.delete(name);
    }
    return later.length > 0;
  }

  #isInForce({ name, host, revisions, ageMs }: SharedHold): boolean {
    const { maxLagSeconds, removedArchiverHost } = this.#dependencies.policy();
    const isRemoved =
      removedArchiverHost !== "" &&
      name.startsWith(ARCHIVER_HOLD_PREFIX) &&
      host.startsWith(removedArchiverHost);
    return revisions.length > 0 && ageMs < maxLagSeconds * 1000 && !isRemoved;
  }
}
