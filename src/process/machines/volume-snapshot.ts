import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../storage/rocksdb-storage.ts";
import { StorageError } from "../../storage/types.ts";
import type { StateMachineChoice } from "../options.ts";
import { readVersion } from "../version.ts";
import { kindOf } from "./choose-kind.ts";
import { formatUsedBy } from "./machine-kind.ts";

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
  const kind = kindOf(choice);
  const storage = await RocksDbStorage.open({
    ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
    path,
    hasValueFiles: kind.hasValueFiles,
  });
  try {
    const identity = storage.identity();
    const appliedIndex = storage.appliedIndex();
    const hasState = identity.kind === "assigned" && appliedIndex > 0 && !storage.isStateMissing();
    const clusterId = hasState ? identity.clusterId : null;
    const store = { view: () => storage.stateView() };
    const formatVersion = formatUsedBy(storage);
    const header = { program: readVersion(), clusterId: clusterId ?? "", formatVersion };
    const snapshot: StoppedVolume["snapshot"] = (save) =>
      kind.snapshot({ store, header, signal }, save);
    return await use({ clusterId, appliedIndex, snapshot });
  } finally {
    await storage.close();
  }
}
