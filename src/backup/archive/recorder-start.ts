import { BackupError, hasCode } from "../backup-error.ts";
import { isUnreadable } from "../unreadable-file.ts";
import { type ClusterClaim, newestClaims } from "../cluster-claims.ts";
import { SKEW_MAX_MS } from "../wrong-clocks.ts";
import type { ArchiveFolder, ArchiveIndex, ChangeFileEntry } from "./archive-index.ts";
import type { ChangeFile } from "./change-file.ts";
import type { ChangeSource } from "./change-source.ts";
import type { FileBuffer } from "./file-buffer.ts";
import type { ChangeRecorderOptions } from "./change-recorder.ts";
import { historiesOf } from "./histories.ts";
import { readChangeFile } from "./read-files.ts";

interface Places {
  readonly source: Pick<ChangeSource, "clusterOf">;
  readonly folder: ArchiveFolder;
  readonly buffer: FileBuffer;
}

/**
 * Finds the change file that a starting archiver tries to continue, whoever has written it. The
 * archive accepts changes from the cluster of that file, and from the cluster of its newest
 * snapshot. If one of them cannot be read, as without its key, a claim names its cluster.
 *
 * @param index Includes the files that still wait for upload.
 * @throws BackupError
 */
export async function findStart(
  index: ArchiveIndex,
  places: Places,
): Promise<Pick<ChangeRecorderOptions, "last" | "clusterIds">> {
  const histories = historiesOf(index);
  const entry = histories.find(({ timeline }) => timeline !== null)?.files.at(-1);
  const newest = histories.flatMap(({ snapshots }) => snapshots.slice(-1));
  const snapshot =
    newest.find(({ timeMs, storedMs = timeMs }) => timeMs <= storedMs + SKEW_MAX_MS) ?? newest[0];
  const file = entry && (await unlessUnreadable(readFile(entry, places)));
  const saved = snapshot && (await unlessUnreadable(places.source.clusterOf(snapshot.name)));
  const clusterId = file instanceof BackupError ? null : (file?.clusterId ?? null);
  const idsOf = (of: ClusterClaim["of"], read: unknown): readonly string[] =>
    typeof read === "string"
      ? [read]
      : newestClaims(index.claims, of).map((claim) => claim.clusterId);
  const clusterIds = [
    ...new Set([
      ...(entry === undefined ? [] : idsOf("changes", clusterId)),
      ...(snapshot === undefined ? [] : idsOf("snapshots", saved)),
    ]),
  ];
  if (entry === undefined || file === undefined) {
    return { last: null, clusterIds };
  }
  const history =
    file instanceof BackupError
      ? `the last file cannot be read: ${file.message}`
      : (file.history ?? "the last file was written by release 0.3.0, and has no hash to compare");
  return { last: { entry, history, clusterId }, clusterIds };
}

/**
 * Reads a change file from the local upload buffer, or else from the archive's folder. The buffer
 * is tried first, since a file leaves it only after its upload.
 */
async function readFile(
  entry: ChangeFileEntry,
  { folder, buffer }: Places,
): Promise<ChangeFile | BackupError> {
  const buffered = await readChangeFile(buffer.folder, entry);
  return buffered instanceof BackupError ? await readChangeFile(folder, entry) : buffered;
}

/**
 * Returns the error instead of throwing it if a file is permanently unreadable. A missing
 * encryption key must not stop new backups, which start a new history in the archive instead.
 */
async function unlessUnreadable<T>(reading: Promise<T>): Promise<T | BackupError> {
  try {
    return await reading;
  } catch (error) {
    if (isUnreadable(error) || hasCode(error, "MISSING", "DAMAGED")) {
      return error;
    }
    throw error;
  }
}
