/**
 * `npm run roll -- [--seed N] [--short] [--release COMMIT]...`: opens the volumes, backups and
 * archives of each release, or of the given ones. The supported release also runs beside this
 * version in one cluster, under writes. `--short` shortens that part.
 *
 * Exit codes: 0 passed, 1 something was lost or did not work, 64 wrong option.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import {
  FORMAT_VERSION_CHECKS,
  FORMAT_VERSION_STAMPS,
} from "../../../src/model/format-versions.ts";
import { Random } from "../../support/random.ts";
import { changeIndexAfterUpgrade } from "./changed-index.ts";
import { restoreOldBackups } from "./old-backups.ts";
import { restoreOldCounter } from "./counter-backup.ts";
import { counterLoad, keyLoad } from "./loads.ts";
import { restoreEarlierVersion } from "./earlier-version.ts";
import { openOldVolumes } from "./old-volumes.ts";
import { keepPastRevisions } from "./past-revisions.ts";
import { RELEASES, type Release, releasedBuild, SUPPORTED_RELEASE } from "./released-build.ts";
import { RollingCluster } from "./rolling-cluster.ts";
import { applySameDefinition } from "./same-definition.ts";
import { applySameLog } from "./same-log.ts";
import { rollUnderWrites } from "./scenario.ts";
import { Writers } from "./writers.ts";

const PROGRAM = "dist/cli/raft-node.js";
const PRESENT = fileURLToPath(new URL(`../../../${PROGRAM}`, import.meta.url));

interface Options {
  readonly seed: number;
  readonly isShort: boolean;
  readonly releases: readonly Release[];
}

function readOptions(): Options | string {
  try {
    const { values } = parseArgs({
      options: {
        seed: { type: "string", default: String(1 + (Date.now() % 1_000_000)) },
        short: { type: "boolean", default: false },
        release: { type: "string", multiple: true, default: [] },
      },
    });
    const seed = Number(values.seed);
    if (!Number.isSafeInteger(seed) || seed < 1) {
      return `--seed is ${JSON.stringify(values.seed)}: it must be an integer from 1`;
    }
    const unknown = values.release.find((start) =>
      RELEASES.every(({ commit }) => !commit.startsWith(start)),
    );
    if (unknown !== undefined) {
      const known = RELEASES.map(({ commit }) => commit.slice(0, 7)).join(" or ");
      return `--release is ${JSON.stringify(unknown)}: it must be ${known}`;
    }
    const releases = RELEASES.filter(({ commit }) =>
      values.release.some((start) => commit.startsWith(start)),
    );
    return {
      seed,
      isShort: values.short,
      releases: releases.length === 0 ? RELEASES : releases,
    };
  } catch (error) {
    // parseArgs says which option it does not know.
    return error instanceof Error ? error.message : String(error);
  }
}

async function tryRelease(
  release: Release,
  { seed, isShort }: { readonly seed: number; readonly isShort: boolean },
): Promise<void> {
  const startMs = performance.now();
  const report = (line: string): void => {
    console.error(`${((performance.now() - startMs) / 1000).toFixed(1).padStart(6)} s  ${line}`);
  };
  const releasedFolder = await releasedBuild(release, report);
  const commands = await applySameLog({ releasedFolder, seed });
  report(`both versions apply the same log of ${commands} commands alike`);
  if (release.formatVersionMax >= FORMAT_VERSION_STAMPS) {
    const entries = await applySameDefinition({ releasedFolder, seed });
    report(`both versions apply the same ${entries} entries of a definition alike`);
  }
  const programs = { released: `${releasedFolder}/${PROGRAM}`, present: PRESENT };
  if (release.formatVersionMax >= FORMAT_VERSION_CHECKS) {
    await changeIndexAfterUpgrade({ release, programs }, report);
    await restoreEarlierVersion(programs.released, report);
  }
  await keepPastRevisions({ release, programs }, report);
  await restoreOldBackups({ release, programs }, report);
  const counter = `--state-machine=${releasedFolder}/samples/counter/counter.js`;
  if (release.formatVersionMax >= FORMAT_VERSION_STAMPS) {
    await restoreOldCounter({ released: programs.released, args: [counter] }, report);
  }
  const random = new Random(seed);
  const withCluster = async (
    args: readonly string[],
    use: (cluster: RollingCluster) => Promise<void>,
  ): Promise<void> => {
    const cluster = await RollingCluster.start({ programs, args }, { random, report });
    try {
      await use(cluster);
    } finally {
      await cluster.close();
    }
  };
  // The mixed cluster kills members of the supported release too, which is enough for a short run.
  if (!isShort || release !== SUPPORTED_RELEASE) {
    await withCluster([], (cluster) =>
      openOldVolumes({ cluster, release, load: keyLoad({ cluster, release, random }) }, report),
    );
    await withCluster([counter], (cluster) =>
      openOldVolumes({ cluster, release, load: counterLoad({ cluster, release, random }) }, report),
    );
  }
  if (release === SUPPORTED_RELEASE) {
    await withCluster([], (cluster) => {
      const writers = new Writers({ addresses: () => cluster.clientAddresses, random });
      return rollUnderWrites({ cluster, writers, random, report, isShort });
    });
  }
}

const options = readOptions();
if (typeof options === "string") {
  console.error(`roll: ${options}`);
  process.exitCode = 64;
} else {
  const { seed, releases } = options;
  console.error(`roll: seed ${seed}`);
  try {
    for (const release of releases) {
      console.error(`roll: release ${release.version} (${release.commit.slice(0, 7)})`);
      await tryRelease(release, options);
    }
    console.error("roll: passed");
  } catch (error) {
    console.error(
      `roll: FAILED with seed ${seed}: ${error instanceof Error ? error.stack : String(error)}`,
    );
    // The clients of the failed step would otherwise keep writing to a cluster that is gone.
    process.exit(1);
  }
}
