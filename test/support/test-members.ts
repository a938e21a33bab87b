/** Members that belong to one Vitest test, and are removed when it has finished. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { RaftCluster, type RaftClusterOptions } from "./raft-cluster.ts";
import { RaftNodeProcess, type RaftNodeProcessOptions, TOKEN } from "./raft-node-process.ts";
import { createTestFolder } from "./test-folder.ts";

/** Creates the folder of a node whose admin token is `TOKEN`. */
export async function newFolder(): Promise<string> {
  const folder = await createTestFolder("raft-node-");
  await writeFile(join(folder, "token"), `${TOKEN}\n`, { mode: 0o600 });
  return folder;
}

export function dataFolder(folder: string): string {
  return join(folder, "data");
}

/** Unlike `startNode`, this does not wait until the node listens. */
export async function spawnNode(options: RaftNodeProcessOptions = {}): Promise<RaftNodeProcess> {
  const folder = options.folder ?? (await newFolder());
  const node = await RaftNodeProcess.spawn({ ...options, folder });
  onTestFinished(async () => {
    await node.stop();
  });
  return node;
}

export async function startNode(options: RaftNodeProcessOptions = {}): Promise<RaftNodeProcess> {
  const folder = options.folder ?? (await newFolder());
  const node = await RaftNodeProcess.start({ ...options, folder });
  onTestFinished(async () => {
    await node.stop();
  });
  return node;
}

export async function startCluster(options: RaftClusterOptions = {}): Promise<RaftCluster> {
  const cluster = await RaftCluster.bootstrap(options);
  onTestFinished(() => cluster.close());
  return cluster;
}
