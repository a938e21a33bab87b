import type { KeyValueView } from "../../../model/key-value.ts";
import { changeKey, decodeChange } from "../rows/change-rows.ts";
import type { Compaction } from "../rows/compaction.ts";
import { deletedPrefix, type DeletedPrefixes } from "../rows/forgotten-deletions.ts";
import { historyKey } from "../rows/layout.ts";
import { scanPages } from "../rows/pages.ts";

/**
 * The most compacted changes that one sweep (a cleanup command in the Raft log) removes. It is part
 * of the command format, because all members must remove the same.
 */
export const SWEEP_CHANGES_MAX = 2000;
export const SWEEP_BYTES_MAX: number = 1024 * 1024;

interface Sweep {
  /** The keys of the compacted rows that this cleanup step removes. */
  readonly keys: readonly Uint8Array[];
  /**
   * The prefixes of the deleted keys whose deletions this cleanup step erases from the history,
   * each with the revision of its last deletion.
   */
  readonly deleted: DeletedPrefixes;
  /** The progress of the compaction after this step of removing its rows. */
  readonly after: Compaction;
}

/**
 * Finds the rows that the next sweep (a cleanup command after a compaction) removes. The result
 * depends only on the rows of `view`, not on how they are paged, so it is the same on all members.
 */
export function nextSweep(view: KeyValueView, compaction: Compaction): Sweep {
  const { revision, next } = compaction;
  const end = { revision: revision + 1, sub: 0 };
  const keys: Uint8Array[] = [];
  const deleted = new Map<string, number>();
  let changes = 0;
  let bytes = 0;
  const range = { start: changeKey(next), end: changeKey(end), areHeadsEnough: true };
  for (const page of scanPages(view, range)) {
    for (const row of page) {
      const change = decodeChange(row);
      const past = historyKey(change.key, change.revision);
      if (change.record === null) {
        keys.push(row.key);
      }
      if (change.replaced !== null) {
        keys.push(changeKey(change.replaced));
      }
      if (change.hasHistory) {
        keys.push(past);
      }
      if (change.kind === "delete") {
        deleted.set(deletedPrefix(change.key), change.revision);
      }
      changes += 1;
      bytes += row.key.length + past.length;
      if (changes >= SWEEP_CHANGES_MAX || bytes >= SWEEP_BYTES_MAX) {
        const after = { revision: change.revision, sub: change.sub + 1 };
        return { keys, deleted, after: { revision, next: after } };
      }
    }
  }
  return { keys, deleted, after: { revision, next: end } };
}

/** Returns true if the next sweeps remove only changes up to `revision`. */
export function sweepsEndBefore(
  view: KeyValueView,
  { next }: Compaction,
  { revision, sweeps }: { readonly revision: number; readonly sweeps: number },
): boolean {
  const end = changeKey({ revision: revision + 1, sub: 0 });
  let missing = sweeps * SWEEP_CHANGES_MAX;
  const range = { start: changeKey(next), end, areHeadsEnough: true };
  for (const page of next.revision > revision ? [] : scanPages(view, range)) {
    missing -= page.length;
    if (missing <= 0) {
      return true;
    }
  }
  return false;
}
