import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../storage/rocksdb-storage.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { customVolumeHash } from "./custom-volume.ts";
import { restoreVolume } from "./restored-volume.ts";
import type { ScratchRequest } from "./sorted-state.ts";

/**
 * Restores a snapshot to a temporary volume, passes its store to `read`, and deletes the volume.
 *
 * @throws the errors of `restoreVolume`.
 */
async function withScratchStore<T>(
  { snapshot, parent, signal }: ScratchRequest,
  read: (storage: RocksDbStorage, path: string) => Promise<T>,
): Promise<T> {
  await mkdir(parent, { recursive: true, mode: 0o700 });
  const path = await mkdtemp(join(parent, ".raftctl-scratch-"));
  try {
    await restoreVolume(path, { snapshot, signal });
    const storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
    try {
      return await read(storage, path);
    } finally {
      await storage.close();
    }
  } finally {
    await rm(path, { recursive: true, force: true });
  }
}

/**
 * Returns the hash that `HashKV` would report in a cluster that is restored from the snapshot, or
 * the hash of the restored state of a custom state machine.
 */
export async function restoredHash(request: ScratchRequest): Promise<number> {
  return await withScratchStore(request, async (storage, path) => {
    const { custom } = request.snapshot;
    if (custom !== undefined) {
      return await customVolumeHash({ path, custom, signal: request.signal }, storage);
    }
    const machine = new KvStateMachine({}, { store: { view: () => storage.stateView() } });
    const answer = await machine.hashInTurns(request.snapshot.revision, request);
    if (answer.type === "rejected") {
      throw new ConfigurationError(`the restored state cannot be hashed: ${answer.message}`);
    }
    return answer.hash;
  });
}
