import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { credentials } from "@grpc/grpc-js";
import { expect } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { clusterLogin, type Login, UserClient, UserManager } from "../../support/user-client.ts";

type Declared = Parameters<UserManager["put"]>[0];

/** The users and clients of a single member, which accepts plaintext passwords and certificates. */
export class SharedNode {
  readonly node: RaftNodeProcess;
  readonly users: UserManager;
  /** With the cluster's token. */
  readonly root: UserClient;
  readonly clientCa: TestCa;
  readonly memberCa: TestCa;
  readonly #clients: UserClient[] = [];

  private constructor(node: RaftNodeProcess, cas: { member: TestCa; client: TestCa }) {
    this.node = node;
    this.memberCa = cas.member;
    this.clientCa = cas.client;
    this.users = new UserManager(node);
    this.root = this.connect({ headers: clusterLogin(node) });
  }

  static async start({
    hasUsers,
    nodeArgs = [],
    ...identity
  }: {
    readonly hasUsers: boolean;
    readonly clusterId?: string;
    readonly nodeArgs?: readonly string[];
  }): Promise<SharedNode> {
    const folder = await createNodeFolder();
    const cas = { member: await TestCa.create("members"), client: await TestCa.create("clients") };
    await writeCertificates(join(folder, "tls"), {
      pair: await cas.member.issue({ dns: ["localhost"] }),
      trusted: [cas.member],
      clientAuthorities: [cas.client],
    });
    const args = [`--tls-dir=${join(folder, "tls")}`, ...nodeArgs];
    const node = await RaftNodeProcess.start({ folder, args });
    await node.lead(identity);
    const policy = { client: "Allow", clientCertificates: "Optional", peers: "Off" } as const;
    await eventually(async () => expect(await tellPolicy(node, policy)).toBe(true));
    const shared = new SharedNode(node, cas);
    if (hasUsers) {
      await shared.users.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE);
    }
    await eventually(async () => await shared.root.status());
    return shared;
  }

  connect(login: Login = {}): UserClient {
    const client = new UserClient(this.node.addresses.client, login);
    this.#clients.push(client);
    return client;
  }

  connectWith({ certificate, key }: KeyPair): UserClient {
    const ca = Buffer.from(this.memberCa.certificate);
    const security = credentials.createSsl(ca, Buffer.from(key), Buffer.from(certificate));
    return this.connect({ security });
  }

  /** Opens a single connection, which never reconnects. The caller must close it. */
  openSession(pair: KeyPair): ClientHttp2Session {
    return connect(`https://${this.node.addresses.client}`, tlsOptions(this.memberCa, pair));
  }

  async logIn(name: string, password: string): Promise<UserClient> {
    return this.connect({ headers: { token: await this.root.authenticate(name, password) } });
  }

  /** Declares a user, and connects with its certificate. */
  async add(user: Declared): Promise<UserClient> {
    await this.users.put(user);
    return this.connectWith(await this.clientCa.issueTo(user.name));
  }

  /** As soon as they are counted. */
  async storedBytes(name: string): Promise<number> {
    return await eventually(async () => {
      const [tenant] = (await this.users.list(name)).tenants;
      expect(tenant?.isCounted).toBe(true);
      return tenant?.storedBytes ?? 0;
    });
  }

  /** The lines of the metrics port about one user, by metric and other labels. */
  async metricsOf(name: string): Promise<Readonly<Record<string, number>>> {
    const page = await pageText(`http://${this.node.addresses.http}/metrics`);
    const lines = page.matchAll(/^raft_user_(\w+)\{user="(.*?)"(?:,limit="(\w+)")?\} (\S+)$/gm);
    return Object.fromEntries(
      [...lines]
        .filter(([, , user]) => user === name)
        .map(([, metric, , limit, value]) => [[metric, limit].join(" ").trim(), Number(value)]),
    );
  }

  async close(): Promise<void> {
    for (const client of [...this.#clients, this.users]) {
      client.close();
    }
    await this.node.close();
  }
}
