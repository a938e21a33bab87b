import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { raft } from "../../src/gen/proto.js";
import { decodePolicy, encodePolicy } from "../../src/tls/policy-messages.ts";
import type { TlsPolicy } from "../../src/tls/policy.ts";
import { RaftCluster, type RaftClusterOptions } from "./raft-cluster.ts";
import type { RaftNodeProcess } from "./raft-node-process.ts";
import { TestCa, writeCertificates } from "./test-certificates.ts";

/** Tells a node what connections must use, as the operator does. True once it is in force. */
export async function tellPolicy(node: RaftNodeProcess, policy: TlsPolicy): Promise<boolean> {
  const request = raft.v1.StatusRequest.encode({ tlsPolicy: encodePolicy(policy) }).finish();
  const status = await node.admin("Status", request, (bytes) =>
    raft.v1.StatusResponse.decode(bytes),
  );
  const inForce = status?.tls?.policy;
  return inForce ? isDeepStrictEqual(decodePolicy(inForce), policy) : false;
}

export interface TlsCluster {
  readonly cluster: RaftCluster;
  /** What `etcdctl` needs to connect: the names of its own variables, with paths of files. */
  readonly environment: Readonly<Record<string, string>>;
}

/** Three members that require TLS of their clients, and their certificates where so told. */
export async function startTlsCluster(
  options: RaftClusterOptions & {
    /** For certificates; the caller removes it. */
    readonly folder: string;
    readonly clientCertificates: "None" | "Require";
  },
): Promise<TlsCluster> {
  const { folder, clientCertificates } = options;
  const ca = await TestCa.create("cluster");
  const clients = await TestCa.create("clients");
  const [members, client] = [join(folder, "members"), join(folder, "client")];
  await writeCertificates(members, {
    pair: await ca.issue({ dns: ["localhost"] }),
    trusted: [ca],
    clientAuthorities: [clients],
  });
  await writeCertificates(client, {
    pair: await clients.issue({ dns: ["client.example.com"], ips: [] }),
    trusted: [ca],
  });
  const cluster = await RaftCluster.bootstrap({
    ...options,
    size: 3,
    args: [...(options.args ?? []), `--tls-dir=${members}`],
  });
  for (const [nodeId, node] of cluster.nodes) {
    await cluster.until(`node ${nodeId} requires TLS`, () =>
      tellPolicy(node, { client: "Require", clientCertificates, peers: "Off" }),
    );
  }
  const certificate = {
    ETCDCTL_CERT: join(client, "tls.crt"),
    ETCDCTL_KEY: join(client, "tls.key"),
  };
  return {
    cluster,
    environment: {
      ETCDCTL_CACERT: join(client, "ca.crt"),
      ...(clientCertificates === "Require" ? certificate : {}),
    },
  };
}
