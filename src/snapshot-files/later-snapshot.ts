import { LaterRevisionStage } from "../state-machine/kv/snapshots/later-revision.ts";
import { FORMAT_VERSION_COMPACTION } from "../model/format-versions.ts";
import type { Loss } from "../model/after-loss.ts";
import { LOST_REVISIONS, RAISE_MIN, raisedRevision } from "../model/raised-revision.ts";
import type { SnapshotContent } from "./snapshot.ts";

/**
 * Returns a snapshot with the same keys and values, whose current revision is higher by `later`
 * revisions. All history before that new revision is marked as compacted, and the leases end. A
 * custom state machine has no revisions in its rows, so only the index at which its log begins
 * changes.
 */
export function laterSnapshot<S extends SnapshotContent>(
  snapshot: S,
  { later }: { readonly later: number },
): S {
  if (snapshot.custom !== undefined) {
    return { ...snapshot, revision: snapshot.revision + later };
  }
  return {
    ...snapshot,
    revision: snapshot.revision + later,
    formatVersion: Math.max(snapshot.formatVersion, FORMAT_VERSION_COMPACTION),
    stageTo: async (stage) => {
      const rows = new LaterRevisionStage(stage);
      const lost = await snapshot.stageTo(rows);
      await rows.finish({ later });
      return lost;
    },
  };
}

/**
 * Returns the state with which a restored cluster begins, unless its owner keeps the revision.
 * `before` is the revision that an earlier attempt has chosen, which is used again if it is enough.
 */
export function raisedSnapshot<S extends SnapshotContent>(saved: S, loss: Loss, before = 0): S {
  const highestKnown = Math.max(loss.highestKnown, saved.revision);
  const revision =
    before >= highestKnown + RAISE_MIN ? before : raisedRevision({ ...loss, highestKnown });
  // A snapshot of etcd can already be above the highest revision that the rule gives.
  const later = revision > saved.revision ? revision - saved.revision : LOST_REVISIONS;
  return { ...laterSnapshot(saved, { later }), raisedFrom: saved.revision };
}
