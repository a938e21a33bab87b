import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../storage/rocksdb-storage.ts";
import type { StagedState } from "../storage/types.ts";
import { writeDurably } from "../utils/durable-file.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import type { Snapshot } from "./snapshot.ts";
import {
  dataIn,
  deleteUnfinishedRestore,
  markFinished,
  markUnfinished,
} from "../process/identity/unfinished-restore.ts";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";
import { WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { compareBytes } from "../state-machine/bytes.ts";
import { gateKey } from "../state-machine/kv/auth/auth-rows.ts";
import { isProgressKey } from "../state-machine/kv/rows/keyspace-rows.ts";
import { fillCustomVolume } from "./custom-volume.ts";
import { rowsStage } from "./row-stages.ts";
import { withAncestors } from "./with-ancestors.ts";

/** This file in the data folder identifies the snapshot from which the volume was restored. */
const ORIGIN_FILE = "restored-snapshot";
const WHOLE_GATE_KEY = gateKey(WHOLE_KEYSPACE);

/**
 * Writes a volume that holds the state of a snapshot and belongs to no cluster yet. A cluster that
 * is bootstrapped on the volume begins with that state. Does nothing if the volume holds this
 * snapshot already, because a Job whose pod is lost after its work runs again.
 *
 * @returns warnings about what the restored cluster will lack.
 * @throws ConfigurationError if the folder holds other data than an unfinished restore;
 * StorageError, LOCKED if that restore still runs; StateMachineError if the snapshot is invalid;
 * the reason of the signal's abort. What was written is deleted then.
 */
export async function restoreVolume(
  dataDir: string,
  request: { readonly snapshot: Snapshot; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  await deleteUnfinishedRestore(dataDir);
  if (await isFilledWith(dataDir, request.snapshot)) {
    return [];
  }
  if ((await dataIn(dataDir)).length > 0) {
    throw new ConfigurationError(
      `${dataDir} is not empty: a snapshot is restored to a new volume only, so that no data is lost`,
    );
  }
  await markUnfinished(dataDir);
  try {
    return await fillVolume(dataDir, request);
  } catch (error) {
    await deleteUnfinishedRestore(dataDir);
    throw error;
  }
}

/** Writes the rows with which a restored key-value store begins. Returns what it will lack. */
export async function stageRestored(
  snapshot: Snapshot,
  stage: Pick<StagedState, "write">,
): Promise<readonly string[]> {
  return await withAncestors(snapshot).stageTo(rowsStage(stage, withoutMirrors));
}

async function fillVolume(
  path: string,
  { snapshot, signal }: { readonly snapshot: Snapshot; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const { custom } = snapshot;
  const storage = await RocksDbStorage.open({
    ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
    path,
    hasValueFiles: custom === undefined,
  });
  try {
    const staged = await storage.stage({ formatVersion: snapshot.formatVersion });
    const stage = abortable(staged, signal);
    let lost: readonly string[] = [];
    if (custom === undefined) {
      lost = await stageRestored(snapshot, stage);
    } else {
      await fillCustomVolume({ path, custom, signal }, { stage, index: snapshot.revision });
    }
    const { generation } = staged;
    await storage.fillWith({ ...snapshot, generation });
    await writeDurably(join(path, ORIGIN_FILE), originOf(snapshot));
    // The file that marks the restore as unfinished is removed while the database is still locked,
    // so that no other restore mistakes this one for an interrupted one.
    await markFinished(path);
    return lost;
  } finally {
    await storage.close();
  }
}

/**
 * Returns the revision to which an earlier restore of `saved` into this folder was raised, or 0.
 * A Job that runs again must choose the same revision, or it would find a volume with other data.
 */
export async function raisedBefore(dataDir: string, saved: Snapshot): Promise<number> {
  const origin = await readOrigin(dataDir);
  const revision = Number(origin?.split(" ")[1]);
  return origin === originOf({ ...saved, revision, raisedFrom: saved.revision }) ? revision : 0;
}

async function readOrigin(path: string): Promise<string | null> {
  try {
    return await readFile(join(path, ORIGIN_FILE), "utf8");
  } catch {
    // If the file that names the restored snapshot cannot be read, the folder is not the result of
    // a finished restore: it is empty or holds other data.
    return null;
  }
}

/** Returns true if the volume was restored from this snapshot and no cluster has begun on it. */
async function isFilledWith(path: string, snapshot: Snapshot): Promise<boolean> {
  if ((await readOrigin(path)) !== originOf(snapshot)) {
    return false;
  }
  const storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
  try {
    return storage.isFilled();
  } finally {
    await storage.close();
  }
}

/**
 * Returns the text that identifies a restored snapshot. It includes the revision, because the same
 * file can be restored to different revisions.
 */
function originOf({ sha256, revision, raisedFrom }: Snapshot): string {
  return `${sha256} ${revision}${raisedFrom === undefined ? "" : ` from ${raisedFrom}`}\n`;
}

function abortable(staged: StagedState, signal: AbortSignal): Pick<StagedState, "write"> {
  return {
    write: async (writes) => {
      signal.throwIfAborted();
      await staged.write(writes);
    },
  };
}

/**
 * Leaves out what tied the saved cluster to its mirrors. The restored cluster is a new one, so it
 * is open even if the saved one was fenced. A mirror into one of its tenants compares all keys
 * again, because the saved position may not fit the restored revision.
 */
function withoutMirrors(row: KeyValue): readonly KeyValueWrite[] {
  const isLeftOut = isProgressKey(row.key) || compareBytes(row.key, WHOLE_GATE_KEY) === 0;
  return isLeftOut ? [] : [{ op: "put", ...row }];
}
