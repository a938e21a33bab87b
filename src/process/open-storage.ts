import { setTimeout } from "node:timers/promises";
import { StorageError } from "../storage/types.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import type { RecoverableStorage } from "./identity/recover-storage.ts";
import type { MachineKind } from "./machines/machine-kind.ts";
import type { MemoryPlan } from "./memory/memory-plan.ts";
import type { NodeProcessOptions } from "./options.ts";

/** The predecessor gets a minute to stop by default, and the startup probe allows ten minutes. */
const LOCK_WAIT_SECONDS = 120;

/**
 * Opens the store of a pod. After a pod was deleted by force, its successor can start on the same
 * volume while the old process is still stopping. A crash would add Kubernetes' back-off to that.
 */
export async function openOnceUnlocked<Store>(
  open: () => Promise<Store>,
  { clock, logger }: { readonly clock: Pick<Clock, "now">; readonly logger: Logger },
): Promise<Store> {
  const deadlineMs = clock.now() + LOCK_WAIT_SECONDS * 1000;
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await open();
    } catch (error) {
      const isLocked = error instanceof StorageError && error.code === "LOCKED";
      if (!isLocked || clock.now() >= deadlineMs) {
        throw error;
      }
    }
    if (isFirst) {
      logger.warn("waiting for another process to close the database", {
        secondsMax: LOCK_WAIT_SECONDS,
      });
    }
    // Unlike the timers of the clock, this one keeps the process alive.
    await setTimeout(1000);
  }
}

/**
 * Opens the node's store. RocksDB is imported here and not at load time, because the process may
 * first have to restart itself with another heap limit.
 */
export async function openStorage(
  options: NodeProcessOptions,
  dependencies: {
    readonly kind: Pick<MachineKind, "hasValueFiles">;
    readonly memory: MemoryPlan;
    readonly logger: Logger;
    readonly crashPoint: (name: string) => void;
  },
): Promise<RecoverableStorage> {
  const { checkNoUnfinishedRestore } = await import("./identity/unfinished-restore.ts");
  await checkNoUnfinishedRestore(options.dataDir);
  const { RocksDbStorage } = await import("../storage/rocksdb-storage.ts");
  return await RocksDbStorage.open(
    {
      path: options.dataDir,
      persistIn: options.persistMode,
      memoryBudgetBytes: dependencies.memory.databaseBytes,
      hasValueFiles: dependencies.kind.hasValueFiles,
      windowBytesMax: dependencies.memory.entryWindowBytes,
      ...(options.diskLimitBytes === null ? {} : { diskBytesMax: options.diskLimitBytes }),
    },
    { logger: dependencies.logger, crashPoint: dependencies.crashPoint },
  );
}
