import { mkdir, readdir, readFile, rmdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../storage/rocksdb-storage.ts";
import type { StagedState } from "../storage/types.ts";
import { MIB } from "../utils/byte-units.ts";
import { writeDurably } from "../utils/durable-file.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { type OpenedSnapshot, type Snapshot, type SnapshotContent, verified } from "./snapshot.ts";
import {
  dataIn,
  deleteUnfinishedRestore,
  markFinished,
  markUnfinished,
} from "../process/identity/unfinished-restore.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../model/format-versions.ts";
import type { KeyValue } from "../model/key-value.ts";
import { WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { compareBytes } from "../state-machine/bytes.ts";
import { gateKey } from "../state-machine/kv/auth/auth-rows.ts";
import { isProgressKey } from "../state-machine/kv/rows/keyspace-rows.ts";
import { TABLE_AUTH } from "../state-machine/kv/rows/layout.ts";
import { LargeValueStage } from "../state-machine/kv/snapshots/large-value-stage.ts";
import { fillCustomVolume } from "./custom-volume.ts";
import { withoutRows } from "./row-stages.ts";
import { withAncestors } from "./with-ancestors.ts";

/** This file in the data folder identifies the snapshot from which the volume was restored. */
const ORIGIN_FILE = "restored-snapshot";
const WHOLE_GATE_KEY = gateKey(WHOLE_KEYSPACE);
/**
 * With less memory, RocksDB's levels are so small that it writes the rows again and again. The pod
 * of a restore has 512 MiB.
 */
const MEMORY_BUDGET_BYTES = 128 * MIB;

interface RestoreRequest {
  readonly snapshot: OpenedSnapshot;
  readonly signal: AbortSignal;
}

/**
 * Writes a volume that holds the state of a snapshot and belongs to no cluster yet. A cluster that
 * is bootstrapped on the volume begins with that state. Does nothing if the volume holds this
 * snapshot already, because a Job whose pod is lost after its work runs again.
 *
 * An unverified snapshot is read only once if the folder is new or empty. The volume is marked as
 * unfinished, so that no member starts from it, until the digest has matched.
 *
 * @returns warnings about what the restored cluster will lack.
 * @throws ConfigurationError if the folder holds other data than an unfinished restore;
 * StorageError, LOCKED if that restore still runs; StateMachineError if the snapshot is invalid;
 * the reason of the signal's abort. What was written is deleted then.
 */
export async function restoreVolume(
  dataDir: string,
  request: RestoreRequest,
): Promise<readonly string[]> {
  const created = await mkdir(resolve(dataDir), { recursive: true, mode: 0o700 });
  if ((await dataIn(dataDir)).length > 0) {
    // Nothing that is in the folder may be deleted for the sake of a damaged file.
    const snapshot = await verified(request.snapshot);
    await deleteUnfinishedRestore(dataDir);
    if (await isFilledWith(dataDir, snapshot)) {
      return [];
    }
    if ((await dataIn(dataDir)).length > 0) {
      throw new ConfigurationError(
        `${dataDir} is not empty: a snapshot is restored to a new volume only, so that no data is lost`,
      );
    }
  }
  try {
    await markUnfinished(dataDir);
    return await fillVolume(dataDir, request);
  } catch (error) {
    await deleteUnfinishedRestore(dataDir);
    await removeCreated(resolve(dataDir), created);
    throw error;
  }
}

/** Removes an empty folder, and its empty parents up to the first one that `mkdir` has created. */
async function removeCreated(folder: string, created: string | undefined): Promise<void> {
  if (created !== undefined && folder.startsWith(created) && (await readdir(folder)).length === 0) {
    await rmdir(folder);
    await removeCreated(dirname(folder), created);
  }
}

/** Writes the rows with which a restored key-value store begins. Returns what it will lack. */
export async function stageRestored(
  snapshot: SnapshotContent,
  stage: Pick<StagedState, "write">,
): Promise<readonly string[]> {
  return await withAncestors(snapshot).stageTo(withoutRows(stage, isAboutMirrors));
}

async function fillVolume(
  path: string,
  { snapshot, signal }: RestoreRequest,
): Promise<readonly string[]> {
  const { custom } = snapshot;
  const hasValueFiles = custom === undefined;
  // Every new cluster uses value files, so the rows of an older backup may use them too.
  const formatVersion = Math.max(
    snapshot.formatVersion,
    hasValueFiles ? FORMAT_VERSION_VALUE_FILES : 0,
  );
  const storage = await RocksDbStorage.open({
    ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
    path,
    hasValueFiles,
    memoryBudgetBytes: MEMORY_BUDGET_BYTES,
  });
  try {
    const staged = await storage.stage({ formatVersion });
    const stage = abortable(staged, signal);
    let lost: readonly string[] = [];
    if (custom === undefined) {
      const splitting = new LargeValueStage(stage);
      lost = await stageRestored(snapshot, splitting);
      await splitting.finish();
    } else {
      await fillCustomVolume({ path, custom, signal }, { stage, index: snapshot.revision });
    }
    const origin = originOf(await verified(snapshot));
    await storage.fillWith({ formatVersion, generation: staged.generation });
    await writeDurably(join(path, ORIGIN_FILE), origin);
    // The file that marks the restore as unfinished is removed while the database is still locked,
    // so that no other restore mistakes this one for an interrupted one.
    await markFinished(path);
    return lost;
  } finally {
    await storage.close();
  }
}

/**
 * Returns the revision to which an earlier restore of `opened` into this folder was raised, or 0.
 * A Job that runs again must choose the same revision, or it would find a volume with other data.
 */
export async function raisedBefore(dataDir: string, opened: OpenedSnapshot): Promise<number> {
  const origin = await readOrigin(dataDir);
  if (origin === null) {
    return 0;
  }
  const saved = await verified(opened);
  const revision = Number(origin.split(" ")[1]);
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
 * Returns true for a row that tied the saved cluster to its mirrors. The restored cluster is a new
 * one, so it is open even if the saved one was fenced. A mirror into one of its tenants compares
 * all keys again, because the saved position may not fit the restored revision.
 */
function isAboutMirrors({ key }: KeyValue): boolean {
  return key[0] === TABLE_AUTH ? compareBytes(key, WHOLE_GATE_KEY) === 0 : isProgressKey(key);
}
