import { RaftCluster } from "../../support/raft-cluster.ts";
import { EtcdStore } from "../mirror/etcd-store.ts";
import type { Scene } from "../mirror/scene.ts";

export type Product = "raftcluster" | "etcd";

export interface Member {
  readonly pid: number;
  /** The id of the process's group, by which the firewall recognizes its connections. */
  readonly groupId: number;
  readonly clientAddress: string;
  readonly peerPort: string;
  readonly readinessUrl: string;
  readonly log: () => string;
}

const MEMBERS = 3;
const DEFAULT_TICK_MS = 100;

function groupIdOf(number: number): number {
  return 60_000 + number;
}

export const GROUP_IDS: readonly number[] = Array.from({ length: MEMBERS }, (_, index) =>
  groupIdOf(index + 1),
);

function wrapperOf(number: number): readonly string[] {
  return ["setpriv", `--regid=${groupIdOf(number)}`, "--keep-groups"];
}

/** Starts three members with their default timers. They run until the scene ends. */
export async function startCluster(product: Product, scene: Scene): Promise<readonly Member[]> {
  return await (product === "etcd" ? startEtcd(scene) : startRaftCluster(scene));
}

async function startRaftCluster(scene: Scene): Promise<readonly Member[]> {
  const cluster = await RaftCluster.bootstrap({
    tickMs: DEFAULT_TICK_MS,
    elections: [],
    isDirect: true,
    wrapperOf,
  });
  scene.defer(() => cluster.close());
  for (let nodeId = 2; nodeId <= MEMBERS; nodeId++) {
    await cluster.add(nodeId);
  }
  return [...cluster.nodes].map(([nodeId, { pid, addresses, logLines }]) => ({
    pid,
    groupId: groupIdOf(nodeId),
    clientAddress: addresses.client,
    peerPort: new URL(`http://${addresses.peer}`).port,
    readinessUrl: `http://${addresses.http}/readyz`,
    log: () => logLines.join("\n"),
  }));
}

async function startEtcd(scene: Scene): Promise<readonly Member[]> {
  const { members } = await EtcdStore.start(scene, { size: MEMBERS, wrapperOf });
  return members.map((member, index) => ({
    pid: member.pid ?? 0,
    groupId: groupIdOf(index + 1),
    clientAddress: member.endpoint,
    peerPort: new URL(member.peerUrl).port,
    readinessUrl: `http://${member.endpoint}/readyz`,
    log: () => member.log,
  }));
}
