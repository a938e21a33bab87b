import { stat } from "node:fs/promises";
import { join } from "node:path";
import { whyNotRecoverable } from "../../core/members/cluster-recovery.ts";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_STAMPS,
  isKvFormat,
} from "../../model/format-versions.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../storage/rocksdb-storage.ts";
import { SystemClock } from "../../utils/clock.ts";
import { SILENT_LOGGER } from "../../utils/logger.ts";
import { errorCode } from "../../utils/thrown.ts";
import { AbandonedClusters } from "./abandoned-clusters.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { recoverStorage } from "./recover-storage.ts";
import { mayBeClosed } from "./recovery-plan.ts";
import { checkNoUnfinishedRestore } from "./unfinished-restore.ts";

/** Every RocksDB database has this file, so it shows that a folder holds a database. */
const DATABASE_FILE = "CURRENT";

/** Describes the volume of a stopped member, from which a cluster may be recovered. */
export interface SurvivingVolume {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly address: string;
  readonly lastIndex: number;
  readonly formatVersion: number;
  /**
   * The state of the key-value store. It is `unknown` if the volume has an older format, in which
   * its rows cannot be told from those of a custom state machine, and `none` if it certainly has
   * a custom state machine.
   */
  readonly keys: "open" | "closed" | "unknown" | "none";
  /**
   * The other members in the last Raft configuration that is stored on the volume, each as "node ID
   * at ADDRESS".
   */
  readonly others: readonly string[];
}

/**
 * Recovers a cluster offline from the volume of a stopped node. It passes a description of the
 * volume to `decide`. If that returns a cluster id, the volume becomes the only member of a new
 * cluster with that id, which is durable when this function resolves. The revision is raised if
 * the volume's `keys` are open, and so is the log index of a custom state machine, unless
 * `keepsRevision` is true.
 *
 * @throws ConfigurationError if no cluster can begin with this volume; StorageError, LOCKED if the
 * node runs.
 */
export async function recoverVolume(
  dataDir: string,
  decide: (found: SurvivingVolume) => Promise<string | null>,
  { keepsRevision }: { readonly keepsRevision: boolean },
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
    const { members, formatVersion = FORMAT_VERSION_FIRST } = storage.memberBook();
    const isKv = isKvFormat(formatVersion);
    const other = formatVersion >= FORMAT_VERSION_STAMPS ? "none" : "unknown";
    const keys = isKv ? (mayBeClosed(storage) ? "closed" : "open") : other;
    const chosen = await decide({
      clusterId,
      nodeId,
      address: members.find((member) => member.nodeId === nodeId)?.address ?? "",
      lastIndex: storage.lastIndex(),
      formatVersion,
      keys,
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
      const raise = keepsRevision ? null : { highestKnown: 0, nowMs: Date.now() };
      const raised = isKv ? "revision" : "index";
      await recoverStorage(storage, { dataDir, clusterId: chosen, raised, raise });
    }
  } finally {
    await storage.close();
  }
}

/**
 * Throws a ConfigurationError unless the folder holds a database. Opening any other folder would
 * create a new volume in it.
 */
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
