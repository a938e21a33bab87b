import { stat } from "node:fs/promises";
import { join } from "node:path";
import { planClusterRecovery, whyNotRecoverable } from "../../core/members/cluster-recovery.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../storage/rocksdb-storage.ts";
import { SystemClock } from "../../utils/clock.ts";
import { SILENT_LOGGER } from "../../utils/logger.ts";
import { errorCode } from "../../utils/thrown.ts";
import { AbandonedClusters } from "./abandoned-clusters.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { checkNoUnfinishedRestore } from "./unfinished-restore.ts";

/** Exists in every database of RocksDB. */
const DATABASE_FILE = "CURRENT";

/** What a volume holds, of a member whose node does not run. */
export interface SurvivingVolume {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly address: string;
  readonly lastIndex: number;
  /** The other members of its last configuration. */
  readonly others: readonly string[];
}

/**
 * Opens the volume of a node that does not run, and passes `decide` what it holds. If that resolves
 * to the id of a new cluster, the cluster begins here, durable when the result resolves.
 *
 * @throws ConfigurationError if no cluster can begin with this volume; StorageError, LOCKED if the
 * node runs.
 */
export async function recoverVolume(
  dataDir: string,
  decide: (found: SurvivingVolume) => Promise<string | null>,
): Promise<void> {
  await checkIsDatabase(dataDir);
  await checkNoUnfinishedRestore(dataDir);
  const storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path: dataDir });
  try {
    const refusal = whyNotRecoverable(storage);
    const identity = storage.identity();
    if (refusal !== null || identity.kind !== "assigned") {
      throw new ConfigurationError(`${dataDir}: ${refusal}`);
    }
    const { nodeId, clusterId } = identity;
    const { members } = storage.memberBook();
    const chosen = await decide({
      clusterId,
      nodeId,
      address: members.find((member) => member.nodeId === nodeId)?.address ?? "",
      lastIndex: storage.lastIndex(),
      others: members
        .filter((member) => member.nodeId !== nodeId)
        .map((member) => `node ${member.nodeId} at ${member.address}`),
    });
    if (chosen !== null) {
      const logger = SILENT_LOGGER;
      const abandoned = new AbandonedClusters(
        { adminTokenFile: null, dataDir },
        { clock: new SystemClock(), logger },
      );
      await abandoned.leave(clusterId);
      await storage.recover(planClusterRecovery(storage, chosen));
    }
  } finally {
    await storage.close();
  }
}

/** Opening any other folder would create a new volume in it. */
async function checkIsDatabase(dataDir: string): Promise<void> {
  try {
    await stat(join(dataDir, DATABASE_FILE));
  } catch (error) {
    if (errorCode(error) === "ENOENT" || errorCode(error) === "ENOTDIR") {
      throw new ConfigurationError(
        `${dataDir} is not the volume of a node: give the folder of its --data-dir`,
        { cause: error },
      );
    }
    throw error;
  }
}
