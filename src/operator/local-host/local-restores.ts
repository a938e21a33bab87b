import { existsSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { writeDurably } from "../../utils/durable-file.ts";
import { integerAt, parseJson, textAt } from "../../utils/json.ts";
import type { ClusterEvent, RaftCluster, RestoreReport, RestoreStatus } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import type { ClusterKey } from "../crd/names.ts";
import { parseRestoreReport } from "../crd/restore.ts";
import type {
  FillOrder,
  RestoreHost,
  RestoreObservation,
  UserOutcome,
} from "../facts/restore-host.ts";
import { keyPrefixOf, userNameOf } from "../users/raft-user.ts";
import { localVolumes, readIfThere } from "./local-host.ts";
import { LocalStore } from "./local-store.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { identify, isRunning } from "./process-identity.ts";

const REPORT_FILE = "report.json";
const OWNER_FILE = "owner.json";

/**
 * The place in a cluster's folder where raftctl writes the backup before it asks for the restore.
 * raftctl reads the backup itself, because only it has the keys and the bucket's credentials.
 */
export class StagedRestore {
  readonly folder: string;
  readonly volumes: LocalVolumes;
  /** The uid of the volume shows which restore it belongs to. */
  readonly uid: string;

  constructor(clusterFolder: string, requestId: string) {
    this.uid = `restored-${requestId}`;
    this.folder = join(clusterFolder, `restore-${requestId}`);
    this.volumes = localVolumes(this.folder);
  }

  get dataFolder(): string {
    return this.volumes.dataFolder(0);
  }

  /** Removes the folders of commands that were killed before they asked for their restore. */
  static async removeForgotten(clusterFolder: string, requestedId?: string): Promise<void> {
    for (const name of await readdir(clusterFolder)) {
      const id = /^restore-(\w+)$/.exec(name)?.[1];
      if (id !== undefined && id !== requestedId) {
        const staged = new StagedRestore(clusterFolder, id);
        const owner = parseJson((await readIfThere(join(staged.folder, OWNER_FILE))) ?? "");
        const [pid, startTime] = [integerAt(owner, "pid"), textAt(owner, "startTime")];
        if (pid !== null && startTime !== null && !isRunning({ pid, startTime })) {
          await staged.remove();
        }
      }
    }
  }

  /** Creates the folder, and records which process fills it. */
  async begin(): Promise<void> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    await writeDurably(join(this.folder, OWNER_FILE), JSON.stringify(identify(process.pid)));
  }

  /** Makes a volume of the filled data folder. */
  async finish(report: RestoreReport): Promise<void> {
    await writeDurably(join(this.folder, REPORT_FILE), JSON.stringify(report));
    await this.volumes.ensure(0, this.uid);
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}

export interface LocalRestoresDependencies {
  readonly folder: string;
  readonly outcomeOf: (user: ClusterKey, cluster: RaftCluster) => UserOutcome;
  readonly event: (event: ClusterEvent) => void;
}

/** Provides the new volume of a restore in place by moving the folder that raftctl has filled. */
export class LocalRestores implements RestoreHost {
  readonly #dependencies: LocalRestoresDependencies;
  readonly #volumes: LocalVolumes;

  constructor(dependencies: LocalRestoresDependencies) {
    this.#dependencies = dependencies;
    this.#volumes = localVolumes(dependencies.folder);
  }

  async observe(cluster: RaftCluster, restore: RestoreStatus): Promise<RestoreObservation> {
    const { folder, outcomeOf } = this.#dependencies;
    const staged = new StagedRestore(folder, restore.id);
    const { uid } = staged;
    const isPlaced = (await this.#volumes.uid(restore.ordinal)) === uid;
    const isAwaited = restore.phase === "Restoring" && !isPlaced;
    const report = parseRestoreReport((await readIfThere(join(staged.folder, REPORT_FILE))) ?? "");
    const { users = [] } = await new LocalStore({ folder }).read();
    return {
      filling:
        isAwaited || !existsSync(staged.folder) ? { kind: "absent" } : { kind: "complete", report },
      volumeUid: isPlaced ? uid : null,
      users: users.map((user) => ({
        name: userNameOf(user),
        keyPrefix: keyPrefixOf(user),
        ...outcomeOf(user.metadata, cluster),
      })),
    };
  }

  async fill(_cluster: RaftCluster, { restore: { id, ordinal } }: FillOrder): Promise<void> {
    const staged = new StagedRestore(this.#dependencies.folder, id);
    if ((await staged.volumes.uid(0)) === null) {
      throw invalid(`${staged.folder} holds no backup: use raftctl restore`);
    }
    if (existsSync(this.#volumes.folderOf(ordinal))) {
      throw invalid(`${this.#volumes.folderOf(ordinal)} exists, and a restore never overwrites it`);
    }
    await this.#volumes.moveIn(staged.volumes.folderOf(0), ordinal);
  }

  clear(_cluster: RaftCluster, { id }: RestoreStatus): Promise<void> {
    return new StagedRestore(this.#dependencies.folder, id).remove();
  }

  async moveToFront({ metadata }: RaftCluster, restore: RestoreStatus): Promise<void> {
    for (const volume of await this.#volumes.list(metadata.name)) {
      if (volume.uid !== restore.volumeUID) {
        const path = await this.#volumes.setAside(volume);
        this.#dependencies.event({
          type: "Normal",
          reason: "VolumeSetAside",
          action: "Restore",
          message: `the volume of the earlier ${metadata.name}-${volume.ordinal} is kept in ${path}`,
        });
      }
    }
    if ((await this.#volumes.uid(restore.ordinal)) === restore.volumeUID) {
      await this.#volumes.moveIn(this.#volumes.folderOf(restore.ordinal), 0);
    }
  }
}

function invalid(message: string): HostError {
  return new HostError(message, { code: "INVALID", what: "the restore" });
}
