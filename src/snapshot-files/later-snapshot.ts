import { LaterRevisionStage } from "../state-machine/kv/snapshots/later-revision.ts";
import { FORMAT_VERSION_COMPACTION } from "../model/format-versions.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * Returns a snapshot with the same keys and values, whose current revision is higher by `later`
 * revisions. All history before that new revision is marked as compacted. A custom state
 * machine has no revisions in its rows, so only the index at which its log begins changes.
 */
export function laterSnapshot(snapshot: Snapshot, { later }: { readonly later: number }): Snapshot {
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
