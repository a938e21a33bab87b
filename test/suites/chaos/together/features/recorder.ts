import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { at, CompactedError, unlessInterrupted, watchAll } from "../readers.ts";
import type { Stage } from "../stage.ts";

const RECONNECT_MS = 100;

/**
 * Fills the chronicle from a watch of all keys, which continues at another member after each break.
 * At the end, every acknowledged write must be in the chronicle, at the revision of its response.
 */
export function recorder(stage: Stage): Feature {
  const { chronicle, acknowledged, cluster } = stage;
  const random = stage.random("recorder");
  const record = async (signal: AbortSignal): Promise<void> => {
    const options = { ...at(stage, random.pick(cluster.places)), signal };
    try {
      for await (const write of watchAll(chronicle.revision + 1, options)) {
        chronicle.add(write);
      }
    } catch (error) {
      throw error instanceof CompactedError
        ? new ChaosViolation(`nobody compacted beyond ${chronicle.revision}: ${error.message}`)
        : error;
    }
  };
  return {
    serve: async (signal) => {
      while (!signal.aborted) {
        await unlessInterrupted(stage, "the recording watch", record(signal));
        await pause(RECONNECT_MS, signal);
      }
    },
    finish: async () => {
      await stage.untilRecorded(acknowledged.lastRevision);
      for (const write of acknowledged.writes) {
        chronicle.checkWrite("the response to a write", write);
      }
      stage.tally
        .optional("acknowledged writes found in the history")
        .add(acknowledged.writes.length);
    },
  };
}
