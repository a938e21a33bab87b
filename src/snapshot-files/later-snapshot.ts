import { LaterRevisionStage } from "../state-machine/kv/snapshots/later-revision.ts";
import { FORMAT_VERSION_COMPACTION } from "../model/format-versions.ts";
import type { Snapshot } from "./snapshot.ts";

/** The same state at a revision that is higher by `later`, with all before it compacted. */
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
