import { raft } from "../../../../src/gen/proto.js";
import type { EtcdProgram } from "../../../support/etcd-process.ts";
import type { RaftNodeProcess } from "../../../support/raft-node-process.ts";
import { H2Connection } from "../../../support/h2-client.ts";
import { tellPolicy } from "../../../support/tls-cluster.ts";
import { connectionAddress } from "../endpoint.ts";
import { EtcdCluster, PROGRESS_ARGS } from "../etcd.ts";
import { OurCluster, type OurOptions } from "../ours.ts";
import { settle, type Subject } from "../subject.ts";

const { v1 } = raft;
const LIMITS = { storageBytes: 2 ** 31, watches: 1000, callsPerSecond: 500 };

/** Three members that serve tenants by TLS. */
export interface TenantStore {
  readonly subject: Subject;
  /** Prepares the store for these tenants. */
  declare(names: readonly string[]): Promise<void>;
  /** Returns what the tenant's client must put before its keys. */
  clientPrefix(name: string): string;
}

export async function startOurs(options: Omit<OurOptions, "members">): Promise<TenantStore> {
  const spec = { resources: { limits: { memory: "1Gi" } } };
  const subject = await OurCluster.start({ ...options, members: 3, spec });
  return { subject, declare: (names) => declare(subject.nodes(), names), clientPrefix: () => "" };
}

/** etcd has no tenants, so its clients use prefixes, and it checks no permissions. */
export async function startEtcd(program: EtcdProgram, tlsDir: string): Promise<TenantStore> {
  const subject = await EtcdCluster.start({ members: 3, tlsDir, args: PROGRESS_ARGS }, program);
  return { subject, declare: () => Promise.resolve(), clientPrefix: prefixOf };
}

function prefixOf(name: string): string {
  return `tenants/team/${name}/`;
}

async function declare(nodes: readonly RaftNodeProcess[], names: readonly string[]): Promise<void> {
  const policy = { client: "Require", clientCertificates: "Require", peers: "Require" } as const;
  for (const node of nodes) {
    await settle("certificates required", async () => (await tellPolicy(node, policy)) || null);
  }
  const [first] = nodes;
  if (first === undefined) {
    throw new Error("no member is running");
  }
  const { addresses, token: bearer, tls } = first;
  const admin = await H2Connection.open(connectionAddress(addresses.admin), { bearer, tls });
  const manage = (method: string, request: Uint8Array): Promise<Buffer> =>
    settle(method, () => admin.call(`/raft.v1.${method}`, request));
  try {
    const mode = { mode: v1.AuthMode.AUTH_MODE_REQUIRE, command: "bench" };
    await manage("Admin/SetAuthMode", v1.SetAuthModeRequest.encode(mode).finish());
    for (const name of names) {
      const tenant = { access: v1.UserAccess.USER_ACCESS_TENANT, keyPrefix: prefixOf(name) };
      const user = { name, ...tenant, limits: LIMITS, acceptsCertificates: true, command: "bench" };
      await manage("ManagedUsers/PutUser", v1.PutUserRequest.encode({ user }).finish());
    }
  } finally {
    admin.close();
  }
}
