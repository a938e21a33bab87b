import { compareBytes } from "../../bytes.ts";
import { type Compaction, isSwept } from "../rows/compaction.ts";
import type { ForgottenDeletions } from "../rows/forgotten-deletions.ts";
import { keyAfter, type KeyBounds, toStringBounds } from "../rows/key-bounds.ts";
import { type PastRecords, recordsAt } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";

/**
 * The search for changes gives up after this many pages (about a thousand keys), because it blocks
 * the member.
 */
const PAGES_MAX = 16;

/**
 * Returns true only if it is certain that no key within `bounds` was put or deleted between
 * `revision` and the compacted revision. A put shows in the key's record at the compacted revision,
 * unless the key was deleted afterwards.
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
