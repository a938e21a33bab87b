import { withoutKeptFolder } from "../utils/kept-backups.ts";
import { type ArchiveFolder, archiveIndexOf, begunMs } from "./archive/archive-index.ts";
import { originalName } from "./snapshot-names.ts";
import { SKEW_MAX_MS } from "./wrong-clocks.ts";

/** The newest state in the backup folder of one cluster, as far as the file names tell. */
export interface ClusterFolder {
  /** The name of the folder. */
  readonly clusterID: string;
  /** The time of the state in Unix milliseconds, rounded down to a whole second. */
  readonly timeMs: number;
  readonly revision: number;
}

/** Other names are no cluster ids, and would not be safe in the commands that messages print. */
const IN_CLUSTER_FOLDER = /^([\w.-]{1,64})\/(.+)$/s;

/**
 * Returns the subfolders of `PREFIX/NAMESPACE/NAME/` that hold backups, with the newest first. No
 * file is read, so encrypted backups need no key.
 *
 * @throws BackupError
 */
export async function listClusterFolders({
  destination,
  key,
}: ArchiveFolder): Promise<readonly ClusterFolder[]> {
  const newest = new Map<string, ClusterFolder>();
  for await (const { key: found, storedMs } of destination.listing(key, {
    wantsAllFolders: true,
  })) {
    const [, clusterID = "", name = ""] = IN_CLUSTER_FOLDER.exec(found.slice(key.length)) ?? [];
    for (const { namedMs, revision } of statesIn(name)) {
      // A name from a clock that was far ahead must not make its folder the newest.
      const likelyMs = Math.min(namedMs, (storedMs ?? Infinity) + SKEW_MAX_MS);
      const state = { clusterID, timeMs: Math.floor(likelyMs / 1000) * 1000, revision };
      const before = newest.get(clusterID);
      if (before === undefined || newestFirst(state, before) < 0) {
        newest.set(clusterID, state);
      }
    }
  }
  return [...newest.values()].sort(newestFirst);
}

/** Returns the state that a snapshot or a change file ends with, and none for another file. */
function statesIn(name: string): readonly { namedMs: number; revision: number }[] {
  const { snapshots, files } = archiveIndexOf([originalName(withoutKeptFolder(name))]);
  return [
    ...snapshots.map((one) => ({ namedMs: begunMs(one), revision: one.revision })),
    ...files.map(({ untilMs, last }) => ({ namedMs: untilMs, revision: last })),
  ];
}

function newestFirst(one: ClusterFolder, other: ClusterFolder): number {
  return other.timeMs - one.timeMs || other.revision - one.revision;
}
