import { assert } from "../../../utils/assert.ts";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import { changeKey, type ChangePosition, changeValue, decodeChange } from "../rows/change-rows.ts";
import { ALL_KEYS } from "../rows/key-bounds.ts";
import { latestKey, REVISION_KEY, TABLE_CHANGES, TABLE_LATEST } from "../rows/layout.ts";
import { scanPages } from "../rows/pages.ts";
import { latestRows, recordsOf } from "../rows/records-at.ts";
import { plainRecord } from "../rows/stored-record.ts";
import {
  encodeRevision,
  storedCompaction,
  storedRevision,
  storesOnce,
} from "../rows/stored-state.ts";
import { OverwrittenKeys } from "./overwritten-keys.ts";
import { plainHistorySteps } from "./plain-history.ts";
import { nextPage, type RowSteps, storedRowSteps } from "./row-steps.ts";

/**
 * All rows in the layout of the first release, in key order. They are the same on all members,
 * whichever layout each one has, so backups and the hash of the state consist of them. If `end` is
 * given, the tables from that one on are left out.
 */
export function* plainRowSteps(view: KeyValueView, end: number | null = null): RowSteps {
  if (!storesOnce(view)) {
    yield* storedRowSteps(view, { start: 0, end });
    return;
  }
  const { next } = storedCompaction(view);
  const overwritten = new OverwrittenKeys(view, next);
  yield* plainMeta(view);
  yield* plainLatest(view, overwritten);
  yield* plainHistorySteps(view, { overwritten, next });
  yield* plainChanges(view, next);
  yield* storedRowSteps(view, { start: TABLE_CHANGES + 1, end });
}

/**
 * Yields all rows in the layout of the first release, in key order and without pausing. It is meant
 * for comparing small states.
 */
export function* plainRows(view: KeyValueView): Generator<KeyValue, void, void> {
  // A store view can normally postpone reading large values from their files, in which case the row
  // iteration yields promises. This wrapper hides that ability, so large values are read at once
  // and there is never a promise to await.
  const blocking: KeyValueView = {
    get: (key) => view.get(key),
    scan: (range) => view.scan(range),
    close: () => view.close(),
  };
  for (const step of plainRowSteps(blocking)) {
    assert(!(step instanceof Promise), "a view that cannot postpone reads has none to await");
    yield* step;
  }
}

function* plainMeta(view: KeyValueView): RowSteps {
  const revision = { key: REVISION_KEY, value: encodeRevision(storedRevision(view)) };
  const bounds = { start: Uint8Array.of(0), end: Uint8Array.of(TABLE_LATEST) };
  for (const page of scanPages(view, bounds)) {
    yield page.map((row) => (compareBytes(row.key, REVISION_KEY) === 0 ? revision : row));
  }
}

function* plainLatest(view: KeyValueView, overwritten: OverwrittenKeys): RowSteps {
  for (const rows of latestRows(view, ALL_KEYS)) {
    overwritten.note(rows);
    const pages = recordsOf(view, rows);
    for (let page = yield* nextPage(view, pages); page !== null;) {
      yield page.map(({ key, record }) => ({ key: latestKey(key), value: plainRecord(record) }));
      page = yield* nextPage(view, pages);
    }
  }
}

/**
 * Yields the rows of the CHANGES table (the revision history) as the first release would store
 * them, starting at `next`, where the cleanup after compaction continues. Earlier changes are left
 * out because they are compacted. If they still have rows, those remain only to store the records
 * that their puts wrote.
 */
function* plainChanges(view: KeyValueView, next: ChangePosition): RowSteps {
  const end = Uint8Array.of(TABLE_CHANGES + 1);
  for (const page of scanPages(view, { start: changeKey(next), end, areHeadsEnough: true })) {
    yield page.map((row) => {
      const change = decodeChange(row);
      return { key: row.key, value: changeValue(change.kind, change.key) };
    });
  }
}
