import { randomUUID } from "node:crypto";
import { raft } from "../../../../../src/gen/proto.js";
import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { startCheck } from "../integrity.ts";
import type { Stage } from "../stage.ts";

const { Outcome } = raft.v1.Comparison;

/**
 * Has the members compare their states. A comparison may be incomplete while there are faults, but
 * it must never find a difference, and no member may ever consider itself diverged.
 */
export function comparisons(stage: Stage): Feature {
  const { cluster } = stage;
  const random = stage.random("comparisons");
  const equal = stage.tally.required("comparisons that found all members equal");

  /** Returns true if all members gave the same hash. */
  const compare = async (): Promise<boolean> => {
    const [id, place] = [randomUUID(), random.pick(cluster.places)];
    await startCheck(stage, place, { method: "StartComparison", id });
    const { isEqual } = await stage.until(`the comparison at place ${place} ends`, async () => {
      const statuses = await cluster.statuses();
      for (const [at, { divergence, integrity }] of statuses) {
        if (divergence || integrity?.lastComparison?.outcome === Outcome.DIFFERENT) {
          const found = JSON.stringify({ divergence, comparison: integrity?.lastComparison });
          throw new ChaosViolation(`place ${at} has found a difference: ${found}`);
        }
      }
      const { runningComparison, lastComparison } = statuses.get(place)?.integrity ?? {};
      if (runningComparison?.ids?.includes(id) === true) {
        return null;
      }
      const hasEnded = lastComparison?.ids?.includes(id) === true;
      return { isEqual: hasEnded && lastComparison?.outcome === Outcome.EQUAL };
    });
    (isEqual ? equal : stage.tally.optional("comparisons incomplete or interrupted")).add();
    return isEqual;
  };

  return {
    run: async (signal) => {
      while (!signal.aborted) {
        await pause(equal.count === 0 ? 2000 : random.between(5000, 20_000), signal);
        await compare();
      }
    },
    finish: async () => {
      await stage.until("a comparison finds all members equal", compare);
    },
  };
}
