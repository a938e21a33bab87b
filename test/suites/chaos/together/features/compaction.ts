import { pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import { OwnerClient } from "../owner-client.ts";
import type { Stage } from "../stage.ts";

/**
 * Compacts the history up to the revision of a few seconds ago. It never passes the chronicle, but
 * it does pass slow watches and an archiver that was down.
 */
export function compaction(stage: Stage): Feature {
  const random = stage.random("compaction");
  const compactions = stage.tally.required("compactions");
  return {
    serve: async (signal) => {
      using client = new OwnerClient(stage, random);
      let compacted = 1;
      while (!signal.aborted) {
        const { revision } = stage.chronicle;
        await pause(random.between(1000, 5000), signal);
        if (revision > compacted && (await client.compact(revision))) {
          compacted = revision;
          compactions.add();
        }
      }
    },
  };
}
