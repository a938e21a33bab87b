import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { LARGE_VALUE_BYTES } from "../../../../../src/model/key-value.ts";
import { pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import { dataFiles, flipBit, startCheck, unlessDeleted, untilScrubPasses } from "../integrity.ts";
import type { Stage } from "../stage.ts";
import { sizeOf } from "../values.ts";

/**
 * Flips bits in the value files of all members, in another value at each. Clients, snapshots, the
 * collector or a scrub then find the damage. Each value is damaged only once, and only after all
 * members have it, so a good copy is left even if another member loses its volume.
 */
export function damagedValues(stage: Stage): Feature {
  const { cluster, chronicle } = stage;
  const random = stage.random("damaged values");
  const flipped = stage.tally.required("values damaged");
  const repaired = stage.tally.required("values repaired");
  const damaged = new Set<string>();
  const repairsByVolume = new Map<string, number>();

  /** Returns the newest revision that all members have, or 0 if one of them does not answer. */
  const look = async (): Promise<number> => {
    const statuses = [...(await cluster.statuses()).values()];
    for (const { storeId, integrity } of statuses) {
      const [before, now] = [repairsByVolume.get(storeId) ?? 0, integrity?.repairedValues ?? 0];
      repaired.add(Math.max(0, now - before));
      repairsByVolume.set(storeId, Math.max(before, now));
    }
    const isComplete = statuses.length === cluster.places.length;
    return isComplete ? Math.min(...statuses.map(({ revision }) => revision)) : 0;
  };

  const damageOne = async (place: number, revision: number): Promise<void> => {
    const candidates = [...chronicle.rows]
      .filter(([, row]) => row.modRevision <= revision && !damaged.has(row.value))
      .filter(([, { value }]) => sizeOf(value) >= LARGE_VALUE_BYTES)
      .sort(([, left], [, right]) => right.modRevision - left.modRevision);
    if (candidates.length === 0) {
      return;
    }
    // The newest values are still in the log, and transactions are about to compare them.
    const [key, { value }] = random.pick(random.chance(50) ? candidates.slice(0, 5) : candidates);
    damaged.add(value);
    for (const path of await dataFiles(stage, place, ".values")) {
      const start = (await unlessDeleted(readFile(path)))?.indexOf(value) ?? -1;
      if (start >= 0 && (await flipBit(path, start + random.below(sizeOf(value))))) {
        flipped.add();
        stage.say(`a bit is flipped in ${value} of ${key} at place ${place}`);
        return;
      }
    }
  };

  return {
    run: async (signal) => {
      while (!signal.aborted) {
        await pause(random.between(3000, 12_000), signal);
        const revision = await look();
        for (const place of cluster.places) {
          await damageOne(place, revision);
        }
        const place = random.pick(cluster.places);
        // A second request would make a running scrub start over.
        if (random.chance(50) && !(await cluster.status(place))?.integrity?.runningScrub) {
          await startCheck(stage, place, { method: "StartScrub", id: randomUUID() });
        }
      }
    },
    finish: async () => {
      await Promise.all(cluster.places.map(async (place) => await untilScrubPasses(stage, place)));
      await look();
    },
  };
}
