import { join } from "node:path";
import { expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { INITIAL_POLICY, PLAINTEXT_WARNING } from "../../../src/tls/policy.ts";
import { eventually } from "../../support/eventually.ts";
import { addLearnerRequest, assignToCluster } from "../../support/joining.ts";
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster, startNode } from "../../support/test-members.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";

const NODES = [1, 2, 3];
const VALUE = "a confidential value";
const { PEERS_OFF, PEERS_PREFER, PEERS_REQUIRE } = raft.v1.TlsPolicy.PeerMode;

async function createCertificates() {
  const tlsDir = join(await createTestFolder("peer-tls-"), "tls");
  const authority = await TestCa.create("cluster");
  const pair = await authority.issue();
  await writeCertificates(tlsDir, { pair, trusted: [authority] });
  return { withTls: `--tls-dir=${tlsDir}`, authority, pair };
}

async function modeOf(node: RaftNodeProcess) {
  return (await node.status()).tls?.policy?.peers;
}

/** Starts a plaintext cluster. Its first member gets a certificate later, and the others join. */
async function prepare() {
  const { withTls, authority, pair } = await createCertificates();
  const argsOf = new Map<number, readonly string[]>([
    [2, [withTls]],
    [3, [withTls]],
  ]);
  const cluster = await startCluster({ size: 3, argsOf });
  /** Checks that the others serve while the member is down, and that it has their write later. */
  const restart = async (id: number, ...args: readonly string[]): Promise<void> => {
    const value = `${id} ${args.join(" ")}`;
    argsOf.set(id, [withTls, ...args]);
    const node = await cluster.restart(id, () => cluster.put((id % 3) + 1, "meanwhile", value));
    node.tls = tlsOptions(authority, pair);
    await cluster.put(id, "after", value);
    expect(await cluster.get(id, "meanwhile")).toBe(value);
  };
  const switchToTls = async (): Promise<void> => {
    for (const mode of ["Prefer", "Require"]) {
      for (const id of NODES) {
        await restart(id, `--peer-tls=${mode}`);
      }
    }
  };
  return { cluster, restart, switchToTls };
}

it("encrypts a new cluster, also if a member restarts while it joins", async () => {
  const { withTls } = await createCertificates();
  const cluster = await startCluster({ args: [withTls] });
  const joiner = await cluster.start(2);
  const peerAddress = cluster.proxies.get(2)!.address;
  const member = await assignToCluster(joiner, { clusterId: "test", nodeId: 2, peerAddress });
  await cluster.restart(2);
  let traffic = "";
  for (const proxy of cluster.proxies.values()) {
    proxy.tamper((bytes) => {
      traffic += bytes.toString("latin1");
      return bytes;
    }, "forward");
  }

  await cluster.change("AddLearnerNode", (index) => addLearnerRequest(member, index));
  await cluster.allApplied();
  await cluster.put(1, "key", VALUE);
  await cluster.restart(2);

  expect(await eventually(() => cluster.get(2, "key"))).toBe(VALUE);
  expect(traffic).not.toBe("");
  expect([TOKEN, VALUE].filter((secret) => traffic.includes(secret))).toEqual([]);
});

it("does not found a plaintext cluster because its certificate is missing", async () => {
  const node = await startNode({ args: [`--tls-dir=${await createTestFolder("no-files-")}`] });

  await node.lead();

  expect(await modeOf(node)).toBe(PEERS_PREFER);
});

it("leaves the mode to an operator that has sent no policy yet, also after a restart", async () => {
  const args = [`--tls-dir=${await createTestFolder("no-files-")}`];
  const first = await startNode({ args });
  const request = raft.v1.StatusRequest.encode({ scaleCommand: "kubectl scale" }).finish();
  const status = await first.admin("Status", request, (bytes) =>
    raft.v1.StatusResponse.decode(bytes),
  );
  await first.stop();
  const node = await startNode({ args, folder: first.folder });

  await node.lead();

  expect([status?.tls?.policy?.peers, await modeOf(node)]).toEqual([PEERS_OFF, PEERS_OFF]);
});

it("founds a plaintext cluster if it was sent that policy", async () => {
  const node = await startNode({ args: [(await createCertificates()).withTls] });
  await tellPolicy(node, INITIAL_POLICY);

  await node.lead();

  expect(await modeOf(node)).toBe(PEERS_OFF);
});

it("keeps a plaintext cluster as it is, warns, and switches by the manual's steps", async () => {
  const { cluster, restart, switchToTls } = await prepare();
  await restart(1);
  for (const node of cluster.nodes.values()) {
    expect(await modeOf(node)).toBe(PEERS_OFF);
  }
  await eventually(() => expect(cluster.node(2).logLines.join("\n")).toContain(PLAINTEXT_WARNING));

  await switchToTls();

  for (const id of NODES) {
    expect(await modeOf(cluster.node(id))).toBe(PEERS_REQUIRE);
  }
});
