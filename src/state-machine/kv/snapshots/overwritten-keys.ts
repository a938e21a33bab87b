import type { KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { type ChangePosition, isAfter } from "../rows/change-rows.ts";
import { PAGE_ROWS_MAX } from "../rows/pages.ts";
import { latestRows, type LocatedRecord } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";

/**
 * While a snapshot scans the current records, it remembers the keys that also have older records.
 * This is the memory limit for those keys; any beyond it are found by a second scan.
 */
const KEYS_BYTES_MAX: number = 4 * 1024 * 1024;
const KEY_OVERHEAD_BYTES = 96;

/**
 * A key whose latest record has replaced another one, by a put that the cleanup after compaction
 * has not reached yet.
 */
export interface OverwrittenKey {
  readonly key: Uint8Array;
  /** Where in the store's history this key was last written. */
  readonly position: ChangePosition;
}

/**
 * Finds the keys whose latest record points back to an older record that it replaced, so that a
 * snapshot can include those older records. A snapshot reads all latest records before the history,
 * so it notes these keys on the way instead of looking each one up.
 */
export class OverwrittenKeys {
  readonly #view: KeyValueView;
  readonly #next: ChangePosition;
  /**
   * The keys found so far whose current record has replaced an older one. They are byte strings, so
   * that they do not keep the memory of the scanned rows alive.
   */
  readonly #noted: { readonly key: string; readonly position: ChangePosition }[] = [];
  #bytes = 0;
  /**
   * Overwritten keys are remembered in key order until a memory limit is reached. This is the first
   * key that did not fit, from which a second scan finds the rest; null if all have fitted.
   */
  #rest: string | null = null;

  /**
   * `next` is the position in the revision history at which the cleanup after compaction continues.
   */
  constructor(view: KeyValueView, next: ChangePosition) {
    this.#view = view;
    this.#next = next;
  }

  /**
   * Remembers those keys among `rows` whose current record has replaced an older one. It must be
   * called with all rows of the LATEST table (the current records) in key order, before the
   * remembered keys are read.
   */
  note(rows: readonly LocatedRecord[]): void {
    for (const { key, position } of this.#rest === null ? this.#among(rows) : []) {
      this.#bytes += key.length + KEY_OVERHEAD_BYTES;
      if (this.#bytes > KEYS_BYTES_MAX) {
        this.#rest = toByteString(key);
        return;
      }
      this.#noted.push({ key: toByteString(key), position });
    }
  }

  /**
   * Yields the keys whose current record has replaced an older one, in key order and in pages. A
   * page may be empty.
   */
  *pages(): Generator<readonly OverwrittenKey[], void, void> {
    for (let at = 0; at < this.#noted.length; at += PAGE_ROWS_MAX) {
      yield this.#noted
        .slice(at, at + PAGE_ROWS_MAX)
        .map(({ key, position }) => ({ key: fromByteString(key), position }));
    }
    if (this.#rest !== null) {
      for (const rows of latestRows(this.#view, { start: fromByteString(this.#rest), end: null })) {
        yield this.#among(rows);
      }
    }
  }

  #among(rows: readonly LocatedRecord[]): readonly OverwrittenKey[] {
    const found: OverwrittenKey[] = [];
    for (const { key, record } of rows) {
      const { modRevision: revision, sub, version } = decodeHead(record);
      // Keep only keys whose current record points to an older one. A record with version 1 created
      // its key and replaced nothing. If the cleanup after compaction has already passed the
      // record's put, it has removed the older record.
      if (sub !== null && version > 1 && !isAfter(this.#next, { revision, sub })) {
        found.push({ key, position: { revision, sub } });
      }
    }
    return found;
  }
}
