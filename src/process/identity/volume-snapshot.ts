import { snapshotFile, SNAPSHOT_CHUNK_BYTES } from "../../api/maintenance/snapshot-file.ts";
import { FORMAT_VERSIONS, formatVersionOfBackup } from "../../model/format-versions.ts";
import { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { hideSessionRows } from "../../state-machine/sessions/session-rows.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../storage/rocksdb-storage.ts";
import { StorageError } from "../../storage/types.ts";
import { createBackupSource } from "../hosting/machine-backups.ts";
import { withTrialMachine } from "../hosting/trial-machine.ts";
import type { StateMachineChoice } from "../options.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { readVersion } from "../version.ts";

/** Returns true if the error says that a volume is locked, damaged or of an unknown format. */
export function isUnreadableVolume(error: unknown): error is Error {
  return error instanceof StorageError;
}

/** The volume of a member that does not run. */
export interface StoppedVolume {
  /** It is null if the volume has no state of a cluster. */
  readonly clusterId: string | null;
  readonly appliedIndex: number;
  /** Passes the applied state to `save`, as the pieces of a snapshot file. */
  snapshot<T>(save: (pieces: AsyncIterable<Uint8Array>) => Promise<T>): Promise<T>;
}

/** @throws StorageError, LOCKED if a node runs on the volume. */
export async function withStoppedVolume<T>(
  from: {
    readonly dataDir: string;
    readonly choice: StateMachineChoice;
    readonly signal: AbortSignal;
  },
  use: (volume: StoppedVolume) => Promise<T>,
): Promise<T> {
  const { dataDir: path, choice, signal } = from;
  const hasValueFiles = choice.kind === "kv";
  const storage = await RocksDbStorage.open({
    ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
    path,
    hasValueFiles,
  });
  try {
    const identity = storage.identity();
    const appliedIndex = storage.appliedIndex();
    const hasState = identity.kind === "assigned" && appliedIndex > 0 && !storage.isStateMissing();
    const clusterId = hasState ? identity.clusterId : null;
    const store = { view: () => storage.stateView() };
    const formatVersion = storage.memberBook().formatVersion ?? FORMAT_VERSIONS.min;
    const header = { program: readVersion(), clusterId: clusterId ?? "", formatVersion };
    const snapshot: StoppedVolume["snapshot"] = async (save) => {
      if (choice.kind === "kv") {
        const machine = new KvStateMachine({}, { store: hideSessionRows(store) });
        const reading = {
          chunkBytesMax: SNAPSHOT_CHUNK_BYTES,
          signal,
          reader: { kind: "client" },
        } as const;
        const { chunks, revision } = machine.openSnapshot(reading);
        const facts = { ...header, formatVersion: formatVersionOfBackup(formatVersion), revision };
        return await save(snapshotFile(facts, chunks));
      }
      return await withTrialMachine(choice, store, async (machine) => {
        const source = createBackupSource(choice, { node: NO_NODE, store, machine });
        await using backup = await source.open(signal);
        const facts = { ...header, revision: backup.index, stateMachine: source.describe() };
        return await save(snapshotFile(facts, backup.chunks));
      });
    };
    return await use({ clusterId, appliedIndex, snapshot });
  } finally {
    await storage.close();
  }
}

/** Only a state machine with its own store is saved through its node. */
const NO_NODE = {
  openSnapshot: () =>
    Promise.reject(
      new ConfigurationError("the state machine keeps its own store, which is not on this volume"),
    ),
};
