import type { LogIndex } from "../../raft/types.ts";
import { StorageError } from "../types.ts";
import type { ValuePlace } from "./value-place.ts";

/**
 * The most reports of damaged large values that are queued for repair. Further reports are dropped,
 * and their values are reported again by the next read or check.
 */
const REPORTS_MAX = 20_000;

export interface DamageReport {
  readonly place: ValuePlace;
  /** The index of the log entry whose data is damaged, or null if the value belongs to a row. */
  readonly index: LogIndex | null;
}

export function valueIdOf({ file, offset, length }: ValuePlace): string {
  return `${file}/${offset}/${length}`;
}

export function isValueDamaged(error: unknown): boolean {
  return error instanceof StorageError && error.code === "VALUE_DAMAGED";
}

/**
 * Collects the locations in value files at which reads have found damage, until the repair code
 * takes them.
 */
export class DamageReports {
  readonly #reports = new Map<string, DamageReport>();
  #listener: (() => void) | null = null;

  observe(listener: () => void): void {
    this.#listener = listener;
  }

  /**
   * Queues a damaged large value for repair. If the value is already queued, a report with a log
   * index replaces the earlier one, because the log entry that owns a value cannot be found from
   * the value's file and offset alone.
   */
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
