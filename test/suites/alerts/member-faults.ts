import { rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DAY_MS } from "../../../src/tls/expiry.ts";
import { raft } from "../../../src/gen/proto.js";
import {
  RaftCluster,
  type RaftClusterOptions,
  USUAL_ELECTIONS,
} from "../../support/raft-cluster.ts";
import { putKey } from "../../support/raft-node-process.ts";
import { SecretClient } from "../../support/secret-client.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import type { Scene } from "./scene.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const VOLUME_MIB = 64;
/** Writes are refused if less is free. */
const MARGIN_MIB = 12;
/** With each write: at this rate the volume is full within hours of the rules, not in the test. */
const GROWTH_BYTES = 12 * 1024;

export interface Fault {
  readonly name: string;
  readonly run: (scene: Scene) => Promise<void>;
}

/** Starts three members. A leader that has lost its majority must step down soon. */
export function startCluster(options: RaftClusterOptions = {}): Promise<RaftCluster> {
  return RaftCluster.bootstrap({ size: 3, elections: USUAL_ELECTIONS, ...options });
}

/** Of a cluster of three that is healthy before and after each. */
export function faultsOf(demo: RaftCluster): readonly Fault[] {
  const followers = async (): Promise<readonly number[]> => {
    const leader = await demo.leader();
    return [1, 2, 3].filter((nodeId) => nodeId !== leader);
  };
  const heal = async (scene: Scene, killed: readonly number[]): Promise<void> => {
    for (const nodeId of killed) {
      await demo.start(nodeId);
    }
    await scene.follow("demo", demo);
    await scene.expectAlerts("demo");
  };
  return [
    {
      name: "a member is killed",
      run: async (scene) => {
        const [nodeId = 0] = await followers();
        await demo.kill(nodeId);
        await scene.expectAlerts("demo", {
          ours: ["RaftMemberDown"],
          etcds: ["etcdMembersDown"],
        });
        await heal(scene, [nodeId]);
      },
    },
    {
      name: "the majority is killed",
      run: async (scene) => {
        const killed = await followers();
        for (const nodeId of killed) {
          await demo.kill(nodeId);
        }
        const [last = 0] = demo.nodes.keys();
        await scene.expectAlerts("demo", {
          ours: ["RaftClusterUnavailable", "RaftMemberDown"],
          etcds: [
            "etcdNoLeader",
            "etcdInsufficientMembers",
            "etcdHighNumberOfFailedProposals",
            "etcdHighNumberOfFailedGRPCRequests",
          ],
          // More than etcd's rule for failed proposals tolerates within its time.
          sustain: () => tryPuts(demo, last, { count: 500 }),
        });
        await heal(scene, killed);
      },
    },
    {
      name: "a running member is cut off from the others",
      run: async (scene) => {
        const [nodeId = 0] = await followers();
        demo.proxies.get(nodeId)?.cut();
        await demo.put(await demo.leader(), "key", "value");
        await scene.expectAlerts("demo", { ours: ["RaftMemberBehind", "RaftMemberDown"] });
        demo.proxies.get(nodeId)?.heal();
        await heal(scene, []);
      },
    },
    {
      name: "the leader changes again and again",
      run: async (scene) => {
        await scene.expectAlerts("demo", {
          ours: ["RaftLeaderChangesOften"],
          etcds: ["etcdHighNumberOfLeaderChanges"],
          sustain: () =>
            demo.change("TransferLeadership", (configurationIndex) =>
              raft.v1.TransferLeadershipRequest.encode({ configurationIndex }).finish(),
            ),
        });
        await heal(scene, []);
      },
    },
  ];
}

/** Each has a cluster of its own. */
export const OTHER_FAULTS: readonly Fault[] = [
  {
    name: "a volume fills up",
    run: async (scene) => {
      const small = await RaftCluster.bootstrap({ args: [`--disk-limit-mb=${VOLUME_MIB}`] });
      await using _closing = closing(scene, "small", small);
      await scene.follow("small", small);
      await fill(small, 1.5 * MARGIN_MIB);
      await scene.expectAlerts("small", {
        ours: ["RaftVolumeFilling"],
        etcds: ["etcdExcessiveDatabaseGrowth"],
        sustain: () => tryPuts(small, 1, { bytes: GROWTH_BYTES }),
      });
      await fill(small, 0.5 * MARGIN_MIB);
      await scene.expectAlerts("small", {
        ours: ["RaftVolumeFull"],
        etcds: ["etcdDatabaseQuotaLowSpace"],
        sustain: () => tryPuts(small, 1),
      });
    },
  },
  {
    name: "a certificate has expired",
    run: async (scene) => {
      const folder = await createTempFolder("raft-alerts-");
      const authority = await TestCa.create("cluster");
      const pair = await authority.issueExpired();
      await writeCertificates(join(folder, "tls"), { pair, trusted: [authority] });
      const old = await RaftCluster.bootstrap({ args: [`--tls-dir=${join(folder, "tls")}`] });
      await using _closing = closing(scene, "old", old);
      await scene.follow("old", old);
      await scene.expectAlerts("old", { ours: ["RaftCertificateExpired"] });
      await rm(folder, { recursive: true });
    },
  },
  {
    name: "a client's certificate expires next week",
    run: async (scene) => {
      const folder = await createTempFolder("raft-alerts-");
      const [members, clients] = [await TestCa.create("members"), await TestCa.create("clients")];
      const pair = await members.issue();
      const tls = join(folder, "tls");
      await writeCertificates(tls, { pair, trusted: [members], clientAuthorities: [clients] });
      const cluster = await RaftCluster.bootstrap({ args: [`--tls-dir=${tls}`] });
      await using _closing = closing(scene, "copied", cluster);
      await scene.follow("copied", cluster);
      const connect = async (leftDays: number): Promise<SecretClient> => {
        const copy = await clients.issueUntil("team/a", Date.now() + leftDays * DAY_MS);
        const client = new SecretClient(cluster.node(1).addresses.client, {
          "ca.crt": members.certificate,
          "tls.crt": copy.certificate,
          "tls.key": copy.key,
        });
        await client.keys();
        return client;
      };
      using _renewed = await connect(30);
      await scene.expectAlerts("copied");
      using _copied = await connect(7);
      await scene.expectAlerts("copied", { ours: ["RaftClientCertificateExpires"] });
      await rm(folder, { recursive: true });
    },
  },
];

/** All at once, and whether they are acknowledged or not. */
export async function tryPuts(
  cluster: RaftCluster,
  nodeId: number,
  { count = 1, bytes = 1 }: { readonly count?: number; readonly bytes?: number } = {},
): Promise<void> {
  const connection = await cluster.node(nodeId).connectClient();
  const row = { key: "key", value: "v".repeat(bytes) };
  await Promise.all(Array.from({ length: count }, () => putKey(connection, row)));
  connection.close();
}

/**
 * By a file that only looks large: writes alone stop just before the volume counts as full. The
 * node looks at its volume again when it writes.
 */
async function fill(cluster: RaftCluster, leftMib: number): Promise<void> {
  const ballast = join(cluster.dataFolder(1), "ballast");
  await writeFile(ballast, "", { flag: "a" });
  await truncate(ballast, (VOLUME_MIB - leftMib) * 1024 * 1024);
}

export function closing(scene: Scene, name: string, cluster: RaftCluster): AsyncDisposable {
  return {
    [Symbol.asyncDispose]: async () => {
      await cluster.close();
      await scene.forget(name);
    },
  };
}
