import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { dataFiles, flipBit, hasPermanentDamage, scrub, unlessDeleted } from "../integrity.ts";
import { replaceVolume, untilOthersPassScrub, untilWhole } from "../operator.ts";
import type { Stage } from "../stage.ts";

/** A smaller table file has little besides its index and properties. */
const TABLE_BYTES_MIN = 8192;

/**
 * Flips a bit in one of RocksDB's table files. The member must report permanent damage and stay
 * unready, also after a restart. Like the operator, the run then replaces it once the others have
 * passed a scrub.
 */
export function damagedTables(stage: Stage): Feature {
  const { cluster } = stage;
  const random = stage.random("damaged tables");
  const replaced = stage.tally.required("members replaced because of a damaged table");

  const restart = async (place: number): Promise<void> => {
    await cluster.kill(place);
    await cluster.startNode(place);
  };

  /** Returns the path of the damaged file, or null if the member has none that is suitable. */
  const damage = async (place: number): Promise<string | null> => {
    const paths = await dataFiles(stage, place, ".sst");
    // A member learns the checksum of a new file after some seconds, or by a scrub. Until then,
    // RocksDB's cache can hide damage in that file.
    await scrub(stage, place);
    for (const path of random.take(paths, paths.length)) {
      const size = (await unlessDeleted(stat(path)))?.size ?? 0;
      // The data blocks are at the start of the file.
      if (size >= TABLE_BYTES_MIN && (await flipBit(path, random.below(size / 4)))) {
        return path;
      }
    }
    return null;
  };

  const damageAndReplace = async (): Promise<void> => {
    await untilWhole(stage);
    const place = random.pick(cluster.places);
    const path = await damage(place);
    if (path === null) {
      // RocksDB writes a table file at each start.
      await restart(place);
      return;
    }
    const flippedAtSeconds = Math.floor(Date.now() / 1000);
    stage.say(`a bit is flipped in ${basename(path)} at place ${place}`);
    if (!hasPermanentDamage(await scrub(stage, place))) {
      if ((await unlessDeleted(stat(path))) === null) {
        stage.say("RocksDB has deleted the damaged file without reading it");
        return;
      }
      throw new ChaosViolation(`a scrub missed the damage in ${path}`, cluster.logLines(place));
    }
    await restart(place);
    await untilOthersPassScrub(stage, place);
    const status = await stage.until("the damaged member answers", () => cluster.status(place));
    // Other features start scrubs too, and one that passes rightly clears the damage.
    const lastScrub = status.integrity?.lastScrub;
    const isCleared =
      !hasPermanentDamage(status) &&
      lastScrub?.passed === true &&
      (lastScrub.startedAtSeconds ?? 0) > flippedAtSeconds;
    if (isCleared && (await unlessDeleted(stat(path))) === null) {
      stage.say("RocksDB has deleted the damaged file, and the member has passed a later scrub");
      return;
    }
    if (status.ready || !hasPermanentDamage(status)) {
      throw new ChaosViolation(
        `place ${place} has forgotten its damage after a restart: ${JSON.stringify(status)}`,
        cluster.logLines(place),
      );
    }
    await replaceVolume(stage, place);
    replaced.add();
    stage.say(`the damaged member at place ${place} is being replaced`);
  };

  return {
    isDisruptive: true,
    run: async (signal) => {
      await pause(random.between(15_000, 30_000), signal);
      while (!signal.aborted) {
        await stage.serially(signal, damageAndReplace);
        await pause(replaced.count === 0 ? 1000 : random.between(60_000, 120_000), signal);
      }
    },
  };
}
