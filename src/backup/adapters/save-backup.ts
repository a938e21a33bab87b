import { MAINTENANCE } from "../../gen/methods.ts";
import { EtcdError, type EtcdFailure } from "../../etcd-client/etcd-error.ts";
import { archiveIndexOf } from "../archive/archive-index.ts";
import { WrongKeysError } from "../archive/encryption-check.ts";
import { FolderContents } from "../archive/folder-contents.ts";
import { indexOf } from "../archive/list-archive.ts";
import { recentNames } from "../archive/recent-archive.ts";
import { onePiece } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import { claimFolder } from "../cluster-claims.ts";
import { withOriginalNames } from "../original-names.ts";
import { writeHash } from "../snapshot-hash.ts";
import { REWOUND_SUFFIX, snapshotName } from "../snapshot-names.ts";
import type { Snapshot } from "../../snapshot-files/snapshot.ts";
import { readSnapshotStream, type SnapshotStream } from "../../snapshot-files/snapshot-stream.ts";
import { withoutKeptFolder } from "../../utils/kept-backups.ts";
import { errorText } from "../../utils/thrown.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import {
  currentRevision,
  saveFromAnyMember,
  type SnapshotRequest,
  type SnapshotSender,
} from "./member-snapshot.ts";
import { isFolderKey, readObject, type SnapshotObject, writeChecked } from "./snapshot-object.ts";

/**
 * The timeout of the HashKV call that accompanies a backup. It is long because the member reads all
 * keys, as it does for a snapshot.
 */
const HASH_MAX_MS = 3_600_000;

interface SavedObject {
  readonly key: string;
  readonly saved: Snapshot;
}

interface SavedBackup extends SavedObject {
  /**
   * Why the hash of all keys, which is used to verify a backup, was not saved beside a snapshot in
   * a folder. Null if it was saved, or is not needed.
   */
  readonly noHash: string | null;
}

/** How the saving of a backup tells the user about failures that do not end it. */
export interface BackupNotes extends Pick<SnapshotRequest, "startingOver"> {
  readonly note: (sentence: string) => void;
  readonly describe: (failure: EtcdFailure) => string;
}

interface BackupRequest extends SnapshotRequest, BackupNotes {
  /**
   * A callback that gets the file name of a snapshot that is being saved to a backup folder. It is
   * called once the snapshot's revision, which is part of the name, is known, and before the file
   * is written.
   */
  readonly begun?: (name: string) => Promise<void>;
  /** Chooses the backup folder, once the snapshot's cluster is known. The default is the target. */
  readonly folderFor?: (header: SnapshotStream["header"]) => Promise<SnapshotObject>;
  /** Returns the time for the snapshot's name. The default is this machine's time. */
  readonly timeAt?: (member: PinnedConnection) => Promise<number>;
}

/**
 * Saves the snapshot of the first member that delivers a complete one. In a folder, the cluster's
 * hash of all keys is saved beside it, so that a test restore can be verified.
 */
export async function saveBackup(
  target: SnapshotObject,
  request: BackupRequest,
): Promise<SavedBackup> {
  return await saveFromAnyMember(request, (pieces, sender) =>
    saveWithHash(target, { pieces, sender }, request),
  );
}

/** Returns the hash of all keys at a revision. @throws EtcdError */
export async function askHash(member: PinnedConnection, revision: number): Promise<number> {
  return (await member.call(MAINTENANCE.HashKV, { revision }, { timeoutMs: HASH_MAX_MS })).hash;
}

async function saveWithHash(
  target: SnapshotObject,
  from: { readonly pieces: AsyncIterable<Uint8Array>; readonly sender: SnapshotSender },
  request: BackupRequest,
): Promise<SavedBackup> {
  const { pieces, sender } = from;
  const { member } = sender;
  const { signal } = request.options;
  const source = await readSnapshotStream("the member's snapshot", pieces);
  if (!isFolderKey(target.key)) {
    return { ...(await saveObject(target, source, signal)), noHash: null };
  }
  // The cluster's hash of all keys at the snapshot's revision is saved beside the snapshot, to
  // verify it later. Request the hash before the snapshot is downloaded, because that revision may
  // be compacted in the meantime. A custom state machine's hash comes with its snapshot.
  const { revision, stateMachine } = source.header;
  const hashing = Promise.allSettled([
    stateMachine === undefined ? askHash(member, revision) : Promise.resolve(null),
  ]);
  const folder = (await request.folderFor?.(source.header)) ?? target;
  const name = snapshotName((await request.timeAt?.(member)) ?? Date.now(), revision);
  await request.begun?.(name);
  const written = await saveObject({ ...folder, key: `${folder.key}${name}` }, source, signal);
  if (!request.serializable) {
    await markAsNewest(folder, { ...source.header, name, member }, request);
  }
  const [answer] = await hashing;
  signal.throwIfAborted();
  if (answer.status === "rejected") {
    return { ...written, noHash: textOf(answer.reason, request) };
  }
  const hash = answer.value ?? sender.stateHash;
  if (hash === null) {
    return { ...written, noHash: "the member did not send it" };
  }
  try {
    await writeHash(folder.destination, written.key, hash);
    return { ...written, noHash: null };
  } catch (error) {
    if (!(error instanceof BackupError)) {
      throw error;
    }
    return { ...written, noHash: error.message };
  }
}

/**
 * Writes a marker beside the new snapshot if the folder has backups with a higher revision than the
 * cluster has reached, as after a restore. The marker makes the snapshot count as the newest
 * despite its lower revision. An encrypted folder is also claimed for the snapshot's cluster. A
 * missing permission is only reported, because an account that may only write must be able to save.
 */
async function markAsNewest(
  folder: SnapshotObject,
  saved: Pick<SnapshotStream["header"], "revision" | "clusterId"> & {
    readonly name: string;
    readonly member: PinnedConnection;
  },
  notes: BackupNotes,
): Promise<void> {
  try {
    // Kept snapshots count too, because they may outlive all others of an abandoned history.
    const whole = withoutKeptFolder(folder.key);
    const destination = withOriginalNames(folder.destination);
    const contents = await FolderContents.of({ destination, key: whole });
    const { snapshots, claims } = archiveIndexOf(
      [...contents.others.keys()].map(withoutKeptFolder),
    );
    const { files } = await indexOf(contents, { after: recentNames(contents) });
    const highest = files.reduce(
      (found, { last }) => Math.max(found, last),
      snapshots.at(-1)?.revision ?? 0,
    );
    if (highest > saved.revision && highest > (await currentRevision(saved.member))) {
      const key = `${folder.key}${saved.name}${REWOUND_SUFFIX}`;
      await folder.destination.write(key, onePiece(Buffer.from(`${highest}\n`)));
      notes.note(
        `the folder also has backups up to revision ${highest}, from a history that this cluster does not continue; the new snapshot counts as the newest`,
      );
    }
    await claimFolder(
      { ...folder, key: whole },
      { of: "snapshots", clusterId: saved.clusterId },
      claims,
    );
  } catch (error) {
    if (
      !(hasCode(error, "DENIED") || error instanceof EtcdError || error instanceof WrongKeysError)
    ) {
      throw error;
    }
    const why = textOf(error, notes);
    notes.note(`the snapshot was not compared with the folder's other backups: ${why}`);
  }
}

function textOf(error: unknown, { describe }: BackupNotes): string {
  return error instanceof EtcdError ? describe(error.failure) : errorText(error);
}

/**
 * Writes a snapshot and reads it back, so that a backup that is reported as complete can be
 * restored.
 */
async function saveObject(
  { destination, key }: SnapshotObject,
  { pieces }: SnapshotStream,
  signal: AbortSignal,
): Promise<SavedObject> {
  const object = { destination, key };
  return { key, saved: await writeChecked(object, pieces, () => readObject(object, signal)) };
}
