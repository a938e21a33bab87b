import { execFile } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { cachedFolder } from "../../support/user-cache.ts";

export interface Release {
  /** Two releases have the version 0.1.0, so only the commit identifies a release. */
  readonly version: string;
  readonly commit: string;
  /** The newest format version that it supports. */
  readonly formatVersionMax: number;
  /**
   * What its `raftctl` can save: nothing, snapshots, also an archive of all changes, or an archive
   * that is divided into timelines.
   */
  readonly backups: "none" | "snapshot" | "archive" | "timelines";
}

export const FIRST_RELEASE: Release = {
  version: "0.1.0",
  commit: "38dc959723a8cbcf4b6ec82415f879c3c70e5f7b",
  formatVersionMax: 1,
  backups: "none",
};

/** This is the only release whose members and programs must work beside the present code. */
export const SUPPORTED_RELEASE: Release = {
  version: "0.7.0",
  commit: "60bebcef98bd9015bdffce61653a26c48a6ebacb",
  formatVersionMax: 19,
  backups: "timelines",
};

/** The present code must open the volumes, backups and archives of all these releases. */
export const RELEASES: readonly Release[] = [
  FIRST_RELEASE,
  {
    version: "0.1.0",
    commit: "df0e41b843a3c75b0814f3addd2811f7ef4eb42b",
    formatVersionMax: 6,
    backups: "snapshot",
  },
  {
    version: "0.2.0",
    commit: "69a77b2320b4101a3214d0d641d9e55bed663e0c",
    formatVersionMax: 7,
    backups: "snapshot",
  },
  {
    version: "0.3.0",
    commit: "c12098344e395c20e6688057d8ea4ddf7c050057",
    formatVersionMax: 13,
    backups: "archive",
  },
  {
    version: "0.4.0",
    commit: "fca20b86ea85ce1fcd72b6aa6cfeb96009a55949",
    formatVersionMax: 15,
    backups: "timelines",
  },
  {
    version: "0.5.0",
    commit: "2744f6bae31b62cbc87f888f7d4f675fdac48bae",
    formatVersionMax: 17,
    backups: "timelines",
  },
  {
    version: "0.6.0",
    commit: "ae8b5adacb303b9a528133ac68ac8c7cd5e08652",
    formatVersionMax: 18,
    backups: "timelines",
  },
  SUPPORTED_RELEASE,
];

const REPOSITORY = fileURLToPath(new URL("../../../", import.meta.url));
const run = promisify(execFile);

/** A released version cannot be built here: a sentence that says what to do. */
export class NoReleasedBuildError extends Error {
  override readonly name = "NoReleasedBuildError";
}

/**
 * The folder of a released version, built from this repository's own history: once on a machine,
 * into the user's cache.
 *
 * @throws NoReleasedBuildError where the clone does not hold the commit.
 */
export async function releasedBuild(
  release: Release,
  report: (line: string) => void,
): Promise<string> {
  return await cachedFolder(`released-${release.commit.slice(0, 12)}`, async (building) => {
    await checkReleasedHistory(release);
    report("building the released version: a minute or two, once");
    await unpackReleasedSource(building, release);
    await run("npm", ["ci", "--no-audit", "--no-fund", "--silent"], { cwd: building });
    await run("npm", ["run", "--silent", "build"], { cwd: building });
  });
}

/** Puts the files of a released version, as they were committed, into an existing folder. */
export async function unpackReleasedSource(
  folder: string,
  { commit }: Release = FIRST_RELEASE,
): Promise<void> {
  const archive = join(folder, "source.tar");
  await run("git", ["archive", "--output", archive, commit], { cwd: REPOSITORY });
  await run("tar", ["-xf", archive, "-C", folder]);
  await rm(archive);
}

/** @throws NoReleasedBuildError where the clone does not hold the commit. */
export async function checkReleasedHistory({ commit }: Release = FIRST_RELEASE): Promise<void> {
  try {
    await run("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: REPOSITORY });
  } catch (cause) {
    throw new NoReleasedBuildError(
      `a released version is commit ${commit}, which this copy of the repository lacks: clone it with its history, or fetch it with \`git fetch --unshallow\``,
      { cause },
    );
  }
}

/** Returns false in a shallow clone, which cannot build the releases. */
export async function hasReleasedHistory(): Promise<boolean> {
  return await checkReleasedHistory().then(
    () => true,
    (error: unknown) => (error instanceof NoReleasedBuildError ? false : Promise.reject(error)),
  );
}
