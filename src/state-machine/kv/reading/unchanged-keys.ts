import { compareBytes } from "../../bytes.ts";
import { type Compaction, isSwept } from "../rows/compaction.ts";
import type { ForgottenDeletions } from "../rows/forgotten-deletions.ts";
import { keyAfter, type KeyBounds, toStringBounds } from "../rows/key-bounds.ts";
import { type PastRecords, recordsAt } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";

/** About a thousand keys. The changes of more are not looked for, since it blocks the member. */
const PAGES_MAX = 16;

/**
 * True if certainly no key within `bounds` was put or deleted from `revision` up to the compacted
 * one. A put is still visible in the record at the compacted revision, unless the key was deleted.
 */
export function areUnchanged(
  state: PastRecords & {
    readonly compaction: Compaction;
    readonly forgotten: ForgottenDeletions;
  },
  { bounds, revision }: { readonly bounds: KeyBounds; readonly revision: number },
): boolean {
  const { compaction, forgotten } = state;
  const mayHaveDeletion =
    !isSwept(compaction) || forgotten.mayHave(toStringBounds(bounds), revision);
  if (!forgotten.knowsSince(revision) || (mayHaveDeletion && !isOneKey(bounds))) {
    return false;
  }
  let pages = 0;
  let keys = 0;
  const request = { bounds, revision: compaction.revision, areHeadsEnough: true };
  for (const page of recordsAt(state, request)) {
    pages += 1;
    keys += page.length;
    if (
      pages > PAGES_MAX ||
      page.some(({ record }) => decodeHead(record).modRevision >= revision)
    ) {
      return false;
    }
  }
  // A single key that still has its old record was not deleted, whatever happened to others.
  return !mayHaveDeletion || keys > 0;
}

function isOneKey({ start, end }: KeyBounds): boolean {
  return end !== null && compareBytes(keyAfter(start), end) === 0;
}
