import { LaterRevisionStage } from "../state-machine/kv/snapshots/later-revision.ts";
import { FORMAT_VERSION_COMPACTION } from "../model/format-versions.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * Returns a snapshot of the same state with its revision raised by `later`, and all earlier history
 * compacted.
 */
export function laterSnapshot(snapshot: Snapshot, { later }: { readonly later: number }): Snapshot {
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
