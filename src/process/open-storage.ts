import type { Logger } from "../utils/logger.ts";
import type { RecoverableStorage } from "./identity/recover-storage.ts";
import type { MachineKind } from "./machines/machine-kind.ts";
import type { MemoryPlan } from "./memory/memory-plan.ts";
import type { NodeProcessOptions } from "./options.ts";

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
