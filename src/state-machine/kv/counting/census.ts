import { Buffer } from "node:buffer";
import { type ChangePosition, changeKey, decodeChange, isAfter } from "../rows/change-rows.ts";
import { scanPages } from "../rows/pages.ts";
import { replacedHead } from "../rows/record-rows.ts";
import { latestRows, type PastRecords } from "../rows/records-at.ts";
import { CHANGES_AT_ONCE, deletionSize, sizeOf } from "./stored-bytes.ts";

/** Where a pass over all stored data continues. It reads the current keys, and then the history. */
export type CensusPosition =
  | { readonly kind: "keys"; readonly start: Uint8Array }
  | { readonly kind: "history"; readonly start: ChangePosition; readonly end: ChangePosition };

export const CENSUS_START: CensusPosition = { kind: "keys", start: new Uint8Array(0) };

/**
 * Reports the sizes in one page of rows, by the same rules as a tenant's storage limit. Returns the
 * position of the next page, or null at the end. Each page may come from a newer view, so that a
 * long pass keeps no old rows on disk.
 */
export function censusStep(
  position: CensusPosition,
  state: PastRecords & { readonly revision: number; readonly compactedRevision: number },
  count: (key: Uint8Array, bytes: number, keys: 0 | 1) => void,
): CensusPosition | null {
  const { view, deletions } = state;
  const kept = { revision: Math.max(state.compactedRevision, 0) + 1, sub: 0 };
  if (position.kind === "keys") {
    const [page = []] = latestRows(view, { start: position.start, end: null });
    for (const { key, record } of page) {
      count(key, sizeOf(key, record), deletions.deletionOf(key, record) === null ? 1 : 0);
    }
    const last = page.at(-1);
    return last === undefined
      ? { kind: "history", start: kept, end: { revision: state.revision + 1, sub: 0 } }
      : { kind: "keys", start: Buffer.concat([last.key, Buffer.of(0)]) };
  }
  const start = isAfter(kept, position.start) ? kept : position.start;
  const bounds = { start: changeKey(start), end: changeKey(position.end), areHeadsEnough: true };
  const [page = []] = isAfter(position.end, start) ? scanPages(view, bounds, CHANGES_AT_ONCE) : [];
  let next: CensusPosition | null = null;
  for (const change of page.map(decodeChange)) {
    const { key, kind, revision, sub } = change;
    const replaced = replacedHead(view, change);
    count(key, sizeOf(key, replaced) + (kind === "delete" ? deletionSize(key) : 0), 0);
    next = { ...position, start: { revision, sub: sub + 1 } };
  }
  return next;
}
