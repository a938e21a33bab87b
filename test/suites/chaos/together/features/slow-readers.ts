import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { at, readSnapshot, readState, trickle, unlessInterrupted, watchAll } from "../readers.ts";
import type { StreamOptions } from "../server-stream.ts";
import type { Stage } from "../stage.ts";

/** Reads to the end and checks the result. `slowness` is aborted when the client speeds up. */
type Read = (stage: Stage, options: StreamOptions, slowness: AbortSignal) => Promise<void>;

const READS: Readonly<Record<string, Read>> = {
  RangeStream: async (stage, options) => {
    const { lastRevision } = stage.acknowledged;
    const state = await readState(options);
    if (state.revision < lastRevision) {
      throw new ChaosViolation(
        `a RangeStream has revision ${state.revision}, although ${lastRevision} was acknowledged before it`,
      );
    }
    await stage.checkState("a slow RangeStream", state);
  },
  watch: async (stage, options, slowness) => {
    let expected = stage.chronicle.revision + 1;
    let last = Infinity;
    for await (const write of watchAll(expected, options)) {
      await stage.untilRecorded(expected);
      expected = stage.chronicle.firstWrittenFrom(expected);
      if (write.revision !== expected) {
        throw new ChaosViolation(`a slow watch got revision ${write.revision}, not ${expected}`);
      }
      stage.chronicle.checkWrite("a slow watch", write);
      last = slowness.aborted ? Math.min(last, stage.chronicle.revision) : last;
      if (expected >= last) {
        return;
      }
      expected += 1;
    }
  },
  "snapshot stream": async (_, options) => await readSnapshot(options),
};

/**
 * Clients that read slowly or not at all for a while, and then at full speed. A member may end such
 * a stream with a retryable error, but everything that it sends must be right.
 */
export function slowReaders(stage: Stage): Feature {
  const readers = Object.entries(READS).map(([kind, read]) => {
    const random = stage.random(`slow ${kind}`);
    const slowed = stage.tally.required(`${kind}: read slowly`);
    const stalled = stage.tally.required(`${kind}: not read for a while`);
    const completed = stage.tally.required(`${kind}: read to the end and checked`);
    return async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        const stalls = stalled.count < slowed.count;
        // Members are killed all the time, so only a short stream has a good chance to complete.
        const slowMs = completed.count === 0 ? 1000 : random.pick([2000, 8000, 20_000, 40_000]);
        const slowness = new AbortController();
        const timer = pause(slowMs, AbortSignal.any([signal, slowness.signal])).then(() =>
          slowness.abort(),
        );
        let hasBegun = false;
        const throttle = async (bytes: number): Promise<void> => {
          hasBegun = true;
          await (stalls ? pause(slowMs, slowness.signal) : trickle(bytes, slowness.signal));
        };
        const options = { ...at(stage, random.pick(stage.cluster.places)), signal, throttle };
        const reading = read(stage, options, slowness.signal);
        const result = await unlessInterrupted(stage, `a slow ${kind}`, reading);
        slowness.abort();
        await timer;
        (stalls ? stalled : slowed).add(hasBegun ? 1 : 0);
        completed.add(result === null ? 0 : 1);
        await pause(random.between(500, 3000), signal);
      }
    };
  });
  return {
    run: async (signal) => {
      await Promise.all(readers.map(async (read) => await read(signal)));
    },
  };
}
