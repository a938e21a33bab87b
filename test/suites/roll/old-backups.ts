import { randomBytes } from "node:crypto";
import { mkdir, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { type RaftNodeProcess, range } from "../../support/raft-node-process.ts";
import { runRaftctl, startRaftctl } from "../../support/raftctl-child.ts";
import { restorablePeriods, withRestoredNode } from "../../support/restored-node.ts";
import { type Release, SUPPORTED_RELEASE } from "./released-build.ts";
import type { Version } from "./rolling-cluster.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** The second size is stored in a value file. */
const VALUE_BYTES = [20, 9000];
const KEYS = 5;
const WRITES_PER_STEP = 8;

interface Moment {
  readonly revision: number;
  readonly rows: string;
}

/**
 * A release saves a backup and an archive of its member. This version continues the archive after
 * an upgrade, and restores all of it. The supported release must also restore what this version
 * wrote.
 *
 * @throws Error with the restore that differs.
 */
export async function restoreOldBackups(
  options: {
    readonly release: Release;
    /** The file of `raft-node` of each version. `raftctl` is beside it. */
    readonly programs: Readonly<Record<Version, string>>;
  },
  report: (line: string) => void,
): Promise<void> {
  const { release, programs } = options;
  if (release.backups === "none") {
    return;
  }
  const folder = await createTempFolder("raft-old-backups-");
  const argsOf = new Map<number, readonly string[]>();
  const cluster = await RaftCluster.bootstrap({
    argsOf,
    isDirect: true,
    tickMs: 50,
    elections: USUAL_ELECTIONS,
    programs: new Map([[1, programs.released]]),
  });
  try {
    const backups = new Backups({ folder, programs }, cluster);
    const oldFile = await backups.save("released");
    await backups.expectRestore(oldFile, "present");
    if (release.backups !== "snapshot") {
      const oldChanges = await backups.archive("released", { snapshots: 1 });
      await cluster.kill(1);
      argsOf.set(1, ["--new-formats-after-seconds=0"]);
      cluster.programs.set(1, programs.present);
      await cluster.start(1);
      await cluster.until("the member serves", async () => (await cluster.node(1).status()).ready);
      if (release === SUPPORTED_RELEASE) {
        await writeCheckpoint(cluster);
      }
      // In a folder without timelines, this version begins a timeline with its own snapshot.
      const snapshots = release.backups === "timelines" ? 1 : 2;
      const newChanges = await backups.archive("present", { snapshots });
      await backups.expectRestore(oldChanges, "present");
      await backups.expectRestore(newChanges, "present");
      if (release === SUPPORTED_RELEASE) {
        await backups.expectRestore(newChanges, "released");
        await backups.expectRestore(await backups.save("present"), "released");
      }
    }
    report(`${backups.restoreCount} restores of the other version's backups gave the right state`);
  } finally {
    await cluster.close();
    await rm(folder, { recursive: true, force: true });
  }
}

/** Makes the only member write a lease checkpoint, which its backups must leave out. */
async function writeCheckpoint(cluster: RaftCluster): Promise<void> {
  const channel = GrpcChannel.open(cluster.node(1).addresses.client);
  try {
    const request = etcdserverpb.LeaseGrantRequest.encode({ TTL: 3600 }).finish();
    await cluster.until("a long lease is granted", async () => {
      const path = "/etcdserverpb.Lease/LeaseGrant";
      return (await channel.unary(path, request, { timeoutMs: 10_000 })).kind === "answered";
    });
  } finally {
    channel.close();
  }
  await cluster.until("the format of checkpoints is used", async () => {
    return (await cluster.node(1).status()).formatVersionUsed === FORMAT_VERSION_CHECKPOINTS;
  });
  // A member that starts with a long lease writes its first checkpoint sooner.
  await cluster.kill(1);
  await cluster.start(1);
  await cluster.until("the member serves", async () => (await cluster.node(1).status()).ready);
  await cluster.put(1, "restarted", "");
  const before = (await cluster.node(1).status()).appliedIndex;
  await cluster.until("a checkpoint is written", async () => {
    return (await cluster.node(1).status()).appliedIndex > before;
  });
}

/** A file or an archive's folder, with a state that it must be able to restore. */
interface Backup extends Moment {
  readonly source: string;
}

interface BackupsOptions {
  readonly folder: string;
  readonly programs: Readonly<Record<Version, string>>;
}

class Backups {
  readonly #options: BackupsOptions;
  readonly #cluster: RaftCluster;
  #writeCount = 0;
  restoreCount = 0;

  constructor(options: BackupsOptions, cluster: RaftCluster) {
    this.#options = options;
    this.#cluster = cluster;
  }

  async save(version: Version): Promise<Backup> {
    const { folder } = this.#options;
    const moment = await this.#write();
    const source = join(folder, `${version}.snapshot`);
    const program = this.#raftctl(version);
    await runRaftctl(["snapshot", "save", source, this.#endpoint], { folder, program });
    return { source, ...moment };
  }

  /** Returns a state that only the archived changes have, and no snapshot. */
  async archive(version: Version, { snapshots }: { readonly snapshots: number }): Promise<Backup> {
    const { folder } = this.#options;
    const source = join(folder, "archive/");
    await mkdir(source, { recursive: true });
    const program = this.#raftctl(version);
    const countSnapshots = async (): Promise<number> =>
      (await readdir(source)).filter((name) => name.endsWith(".snapshot")).length;
    const archiver = startRaftctl(["archive", source, this.#endpoint], { folder, program });
    try {
      await this.#cluster.until("the archiver has saved a snapshot", async () => {
        return (await countSnapshots()) >= snapshots;
      });
      const moment = await this.#write();
      const { revision } = await this.#write();
      await this.#cluster.until("the archive has all changes", async () => {
        const periods = await restorablePeriods(source, { folder });
        return periods.some(({ untilRevision }) => untilRevision >= revision);
      });
      return { source, ...moment };
    } finally {
      archiver.child.kill("SIGTERM");
      await archiver.finished;
    }
  }

  async expectRestore({ source, revision, rows }: Backup, version: Version): Promise<void> {
    const { folder, programs } = this.#options;
    const restored = await withRestoredNode(
      {
        source,
        revision,
        folder,
        ...(version === "released" && { options: [] }),
        programs: { raftctl: this.#raftctl(version), node: programs[version] },
      },
      readMoment,
    );
    if (restored.revision !== revision || restored.rows !== rows) {
      throw new Error(
        `the ${version} version restored another state than that of revision ${revision} from ${source}`,
      );
    }
    this.restoreCount += 1;
  }

  get #endpoint(): string {
    return `--endpoint=${this.#cluster.node(1).addresses.client}`;
  }

  #raftctl(version: Version): string {
    return join(dirname(this.#options.programs[version]), "raftctl.js");
  }

  async #write(): Promise<Moment> {
    for (let left = WRITES_PER_STEP; left > 0; left -= 1) {
      this.#writeCount += 1;
      const bytes = VALUE_BYTES[this.#writeCount % VALUE_BYTES.length] ?? 0;
      const value = randomBytes(bytes / 2).toString("hex");
      await this.#cluster.put(1, `k${this.#writeCount % KEYS}`, value);
    }
    return await readMoment(this.#cluster.node(1));
  }
}

async function readMoment(node: RaftNodeProcess): Promise<Moment> {
  const connection = await node.connectClient();
  try {
    const answer = await range(connection, { key: Buffer.from("k"), rangeEnd: Buffer.from("l") });
    if (answer === null) {
      throw new Error(`a member does not answer a read:\n${node.logLines.join("\n")}`);
    }
    return { revision: answer.header?.revision ?? 0, rows: JSON.stringify(answer.kvs) };
  } finally {
    connection.close();
  }
}
