import { compareBytes } from "../../bytes.ts";
import { type Compaction, isSwept } from "../rows/compaction.ts";
import type { ForgottenDeletions } from "../rows/forgotten-deletions.ts";
import { keyAfter, type KeyBounds, toStringBounds } from "../rows/key-bounds.ts";
import { type PastRecords, recordsAt } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";

/**
 * To check that no key of a range changed before the compacted revision, its records are read
 * synchronously. The check gives up after this many pages (about a thousand keys), because it
 * blocks the member.
 */
const PAGES_MAX = 16;

/**
 * Returns true only if it is certain that no key within `bounds` was put or deleted between
 * `revision` and the compacted revision. Puts are detected from the mod revisions of the records
 * that existed at the compacted revision. Deleted keys have no such record, so they are looked up
 * in a summary of compacted deletions.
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
  for (const page of recordsAt(state, { bounds, revision: compaction.revision })) {
    pages += 1;
    keys += page.length;
    if (
      pages > PAGES_MAX ||
      page.some(({ record }) => decodeHead(record).modRevision >= revision)
    ) {
      return false;
    }
  }
  // No key of the range was put since `revision`, so the range is unchanged unless a key was
  // deleted. A range of several keys with a possible deletion was already rejected above. For a
  // single key, finding a record from before `revision` proves that it was not deleted.
  return !mayHaveDeletion || keys > 0;
}

function isOneKey({ start, end }: KeyBounds): boolean {
  return end !== null && compareBytes(keyAfter(start), end) === 0;
}
