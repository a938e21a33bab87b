import type { LogIndex } from "../../raft/types.ts";
import { StorageError } from "../types.ts";
import type { ValuePlace } from "./value-place.ts";

/** Further reports are dropped. Their values are reported again by the next read or check. */
const REPORTS_MAX = 20_000;

export interface DamageReport {
  readonly place: ValuePlace;
  /** The log entry that has its data there, or null if the place is that of a row. */
  readonly index: LogIndex | null;
}

export function valueIdOf({ file, offset, length }: ValuePlace): string {
  return `${file}/${offset}/${length}`;
}

export function isValueDamaged(error: unknown): boolean {
  return error instanceof StorageError && error.code === "VALUE_DAMAGED";
}

/** The places at which reads have found damage, until the code that repairs them takes them. */
export class DamageReports {
  readonly #reports = new Map<string, DamageReport>();
  #listener: (() => void) | null = null;

  observe(listener: () => void): void {
    this.#listener = listener;
  }

  /** A report with an index replaces one without, because only the log knows its own places. */
  add(report: DamageReport): void {
    const id = valueIdOf(report.place);
    if (this.#reports.has(id) ? report.index !== null : this.#reports.size < REPORTS_MAX) {
      this.#reports.set(id, report);
    }
    this.#listener?.();
  }

  take(count: number): readonly DamageReport[] {
    const taken: DamageReport[] = [];
    for (const [id, report] of this.#reports) {
      if (taken.length >= count) {
        break;
      }
      this.#reports.delete(id);
      taken.push(report);
    }
    return taken;
  }
}
