import { type Change, changeKey, decodeChange } from "../rows/change-rows.ts";
import { ALL_KEYS } from "../rows/key-bounds.ts";
import { TABLE_CHANGES } from "../rows/layout.ts";
import { scanPages } from "../rows/pages.ts";
import { type PastRecords, recordAt, recordsAt } from "../rows/records-at.ts";
import { decodeHead, decodeRecord } from "../rows/stored-record.ts";
import type { PastEvent } from "./imported-history.ts";

/**
 * The history of a store in the order of its revisions: first the compacted records that can still
 * be read, then every change. Keeps the keys of the compacted records in memory.
 */
export function* exportedHistory(
  past: PastRecords,
  /** `compactedRevision` is -1 if there was no compaction. */
  { compactedRevision }: { readonly compactedRevision: number },
): Generator<PastEvent, void, void> {
  for (const position of compactedChanges(past, compactedRevision)) {
    yield eventAt(past, position, compactedRevision);
  }
  const bounds = {
    start: changeKey({ revision: compactedRevision + 1, sub: 0 }),
    end: Uint8Array.of(TABLE_CHANGES + 1),
    areHeadsEnough: true,
  };
  for (const page of scanPages(past.view, bounds)) {
    for (const row of page) {
      const change = decodeChange(row);
      yield eventAt(past, change, change.revision);
    }
  }
}

type Position = Pick<Change, "revision" | "sub" | "key">;

/**
 * Returns a position in the history (a revision and a sequence number within it) for each record
 * that was current at the compacted revision `revision`. Stored records do not always include their
 * original sequence number, so new ones are assigned.
 */
function compactedChanges(past: PastRecords, revision: number): readonly Position[] {
  if (revision < 0) {
    return [];
  }
  const found: { revision: number; sub: number; key: Uint8Array }[] = [];
  for (const page of recordsAt(past, { bounds: ALL_KEYS, revision })) {
    for (const { key, record } of page) {
      const { modRevision } = decodeHead(record);
      found.push({ revision: modRevision, sub: 0, key: new Uint8Array(key) });
    }
  }
  found.sort((left, right) => left.revision - right.revision);
  let before: { readonly revision: number; readonly sub: number } | null = null;
  for (const change of found) {
    change.sub = before?.revision === change.revision ? before.sub + 1 : 0;
    before = change;
  }
  return found;
}

function eventAt(past: PastRecords, { revision, sub, key }: Position, readAt: number): PastEvent {
  const record = recordAt(past, { key, revision: readAt });
  return { revision, sub, key, record: record === null ? null : decodeRecord(record) };
}
