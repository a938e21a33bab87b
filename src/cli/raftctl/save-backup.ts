import type { BackupDestination } from "../../backup/backup-destination.ts";
import { BackupError } from "../../backup/backup-error.ts";
import { writeHash } from "../../backup/snapshot-hash.ts";
import { snapshotName } from "../../backup/snapshot-names.ts";
import { etcdserverpb } from "../../gen/proto.js";
import { clientMethod } from "../../grpc/unary-client.ts";
import type { Snapshot } from "../../process/snapshots/snapshot.ts";
import {
  readSnapshotStream,
  type SnapshotStream,
} from "../../process/snapshots/snapshot-stream.ts";
import { errorText } from "../../utils/thrown.ts";
import type { MemberConnection } from "./member-connection.ts";
import { saveFromAnyMember, type SnapshotRequest } from "./member-snapshot.ts";
import type { SnapshotObject } from "./snapshot-destination.ts";
import { readObject } from "./snapshot-status.ts";

const HASH_KV = clientMethod<etcdserverpb.HashKVRequest.$Shape, etcdserverpb.HashKVResponse>(
  "etcdserverpb.Maintenance",
  "HashKV",
  { request: etcdserverpb.HashKVRequest, response: etcdserverpb.HashKVResponse },
);
/** The member reads all keys, as for the snapshot. */
const HASH_MAX_MS = 3_600_000;

export interface SavedObject {
  readonly key: string;
  readonly saved: Snapshot;
}

interface SavedBackup extends SavedObject {
  /** Why no hash was saved beside a snapshot in a folder. Null if one was, or none is needed. */
  readonly noHash: string | null;
}

/**
 * Saves the snapshot of the first member that delivers a complete one. In a folder, the cluster's
 * hash is saved beside it, for trial restores.
 */
export async function saveBackup(
  target: SnapshotObject,
  request: SnapshotRequest,
): Promise<SavedBackup> {
  return await saveFromAnyMember(request, (pieces, member) =>
    saveWithHash(target, { pieces, member }, request.options.signal),
  );
}

async function saveWithHash(
  target: SnapshotObject,
  from: { readonly pieces: AsyncIterable<Uint8Array>; readonly member: MemberConnection },
  signal: AbortSignal,
): Promise<SavedBackup> {
  const { pieces, member } = from;
  const source = await readSnapshotStream("the member's snapshot", pieces);
  if (!isFolder(target.key)) {
    return { ...(await saveObject(target, source, signal)), noHash: null };
  }
  // At once, since the revision may soon be compacted.
  const { revision } = source.header;
  const hashing = Promise.allSettled([
    member.call(HASH_KV, { revision }, { timeoutMs: HASH_MAX_MS }),
  ]);
  const written = await saveObject(target, source, signal);
  const [answer] = await hashing;
  signal.throwIfAborted();
  if (answer.status === "rejected") {
    return { ...written, noHash: errorText(answer.reason) };
  }
  try {
    await writeHash(target.destination, written.key, answer.value.hash);
    return { ...written, noHash: null };
  } catch (error) {
    if (!(error instanceof BackupError)) {
      throw error;
    }
    return { ...written, noHash: error.message };
  }
}

/** What was written is read again, so that a complete backup is one that can be restored. */
export async function saveObject(
  { destination, key }: SnapshotObject,
  { header, pieces }: SnapshotStream,
  signal: AbortSignal,
): Promise<SavedObject> {
  const written = isFolder(key) ? `${key}${snapshotName(Date.now(), header.revision)}` : key;
  await destination.write(written, pieces);
  try {
    return { key: written, saved: await readObject({ destination, key: written }, signal) };
  } catch (error) {
    await removeDamaged(destination, written, error);
    throw error;
  }
}

function isFolder(key: string): boolean {
  return key === "" || key.endsWith("/");
}

/** A bucket may not let it go, but why it is damaged matters more. */
async function removeDamaged(
  destination: BackupDestination,
  key: string,
  reason: unknown,
): Promise<void> {
  try {
    await destination.delete(key);
  } catch (error) {
    if (!(error instanceof BackupError && reason instanceof Error)) {
      throw error;
    }
    reason.message += `; it cannot be deleted either: ${error.message}`;
  }
}
