import { join } from "node:path";
import { raft } from "../../../src/gen/proto.js";
import { writeFiles } from "../../support/kube-apiserver.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import {
  type Running,
  type RaftctlOptions,
  runRaftctl,
  startRaftctl,
} from "../../support/raftctl-child.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { clusterLogin, type Login, UserClient, UserManager } from "../../support/user-client.ts";
import { type Certificates, tlsArguments } from "./certificates.ts";
import { retried, type Scene } from "./scene.ts";
import type { Store } from "./store.ts";

export interface RaftStoreOptions {
  readonly name: string;
  readonly size: number;
  /** With these, the members require TLS. */
  readonly certificates?: Certificates;
  /** An election takes 50 ticks. The default makes elections rare on a busy machine. */
  readonly tickMs?: number;
  readonly args?: readonly string[];
}

/** A RaftCluster of real processes, and `raftctl` as its owner. */
export class RaftStore implements Store {
  readonly addresses: readonly string[];
  readonly login: Login;
  readonly client: UserClient;
  /** The folder for `--from-secret`. */
  readonly secret: string;
  readonly #cluster: RaftCluster;
  readonly #tls: readonly string[];
  readonly #raftctl: RaftctlOptions;

  private constructor(
    cluster: RaftCluster,
    { scene, secret }: { readonly scene: Scene; readonly secret: string },
    certificates: Certificates | undefined,
  ) {
    this.#cluster = cluster;
    this.secret = secret;
    this.addresses = [...cluster.nodes.values()].map(({ addresses }) => addresses.client);
    this.login = { ...certificates?.root.login, headers: clusterLogin(cluster.node(1)) };
    this.client = new UserClient(cluster.node(1).addresses.client, this.login);
    this.#tls = tlsArguments(certificates?.root);
    this.#raftctl = { folder: scene.folder, tokenFile: join(secret, "token") };
    scene.defer(() => this.client.close());
  }

  static async start(scene: Scene, options: RaftStoreOptions): Promise<RaftStore> {
    const { name, size, certificates, tickMs = 60, args = [] } = options;
    const cluster = await RaftCluster.bootstrap({
      clusterId: name,
      size,
      isDirect: true,
      keepsClientPorts: true,
      tickMs,
      // Scenarios kill leaders, and wait for the next one.
      elections: USUAL_ELECTIONS,
      args: [...args, ...(certificates ? [`--tls-dir=${certificates.members}`] : [])],
    });
    scene.defer(() => cluster.close());
    for (const node of certificates ? cluster.nodes.values() : []) {
      await cluster.until("a member requires TLS", () =>
        tellPolicy(node, { client: "Require", clientCertificates: "None", peers: "Off" }),
      );
    }
    const secret = await scene.newFolder("secret");
    await writeFiles(secret, { ...certificates?.root.files, token: cluster.node(1).token });
    return new RaftStore(cluster, { scene, secret }, certificates);
  }

  raftctl(args: readonly string[], addresses: readonly string[] = this.addresses): Running {
    return startRaftctl([...args, ...this.#connection(addresses)], this.#raftctl);
  }

  /** Requires authentication, and declares tenants that log in with certificates. */
  async addTenants(...names: readonly string[]): Promise<void> {
    const manager = new UserManager(this.#cluster.node(1));
    try {
      await retried("the tenants are declared", async () => {
        await manager.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE);
        for (const name of names) {
          await manager.put({ name });
        }
      });
    } finally {
      manager.close();
    }
  }

  async describe(): Promise<raft.v1.DescribeSpaceResponse> {
    const codecs = [raft.v1.DescribeSpaceRequest, raft.v1.DescribeSpaceResponse] as const;
    return await retried("the cluster responds", () =>
      this.client.call("raft.v1.Spaces/Describe", codecs, {}),
    );
  }

  async killLeader(): Promise<() => Promise<unknown>> {
    const leader = await this.#cluster.leader();
    await this.#cluster.kill(leader);
    return () => this.#cluster.start(leader);
  }

  async liftFence(): Promise<void> {
    await runRaftctl(
      ["reopen", "--keep-revision", "--yes", ...this.#connection(this.addresses)],
      this.#raftctl,
    );
  }

  #connection(addresses: readonly string[]): readonly string[] {
    return [`--endpoint=${addresses.join(",")}`, ...this.#tls];
  }
}
