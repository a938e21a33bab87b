import { rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { putKey, range } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const { ClientMode, ClientCertificates, PeerMode } = raft.v1.TlsPolicy;
const NODES = [1, 2, 3];

let folder: string;
let cluster: RaftCluster;

beforeAll(async () => {
  folder = await createTempFolder("raft-tls-");
  const authority = await TestCa.create("cluster");
  const pair = await authority.issue();
  const tlsDir = join(folder, "tls");
  await writeCertificates(tlsDir, { pair, trusted: [authority] });
  cluster = await RaftCluster.bootstrap({ size: 3, args: [`--tls-dir=${tlsDir}`], isDirect: true });
  for (const id of NODES) {
    // Valid whatever the node demands.
    cluster.node(id).tls = tlsOptions(authority, pair);
  }
});

afterAll(async () => {
  await cluster.close();
  await rm(folder, { recursive: true, force: true });
});

/** Tells every member, and waits until it is in force everywhere. */
async function tellAll(peers: number): Promise<void> {
  const tlsPolicy = {
    client: ClientMode.CLIENT_ALLOW,
    clientCertificates: ClientCertificates.CERTIFICATES_NONE,
    peers,
  };
  const request = raft.v1.StatusRequest.encode({ tlsPolicy }).finish();
  await eventually(async () => {
    for (const id of NODES) {
      const status = await cluster
        .node(id)
        .admin("Status", request, (bytes) => raft.v1.StatusResponse.decode(bytes));
      expect(status?.tls?.policy?.peers).toBe(peers);
    }
  });
}

it("changes from plaintext to TLS and back under writes, and loses none", async () => {
  const writing = new AbortController();
  const acknowledged: string[] = [];
  const write = async (id: number): Promise<void> => {
    const connection = await cluster.node(id).connectClient();
    for (let count = 0; !writing.signal.aborted; count += 1) {
      const key = `${id}/${count}`;
      if ((await putKey(connection, { key, value: key })) !== null) {
        acknowledged.push(key);
      }
    }
    connection.close();
  };
  const writers = NODES.map(write);
  const progress = async (): Promise<void> => {
    const before = acknowledged.length;
    await eventually(() => expect(acknowledged.length).toBeGreaterThan(before + 50));
  };

  for (const peers of [
    PeerMode.PEERS_PREFER,
    PeerMode.PEERS_REQUIRE,
    PeerMode.PEERS_PREFER,
    PeerMode.PEERS_OFF,
  ]) {
    await tellAll(peers);
    await progress();
  }
  writing.abort();
  await Promise.all(writers);

  const connection = await cluster.node(1).connectClient();
  for (const key of acknowledged) {
    const answer = await range(connection, { key: Buffer.from(key) });
    expect(Buffer.from(answer?.kvs[0]?.value ?? []).toString()).toBe(key);
  }
  connection.close();
});

it("goes on by TLS alone after every member was started again", async () => {
  await tellAll(PeerMode.PEERS_PREFER);
  await tellAll(PeerMode.PEERS_REQUIRE);
  cluster.elections = USUAL_ELECTIONS;
  for (const id of NODES) {
    const { tls } = cluster.node(id);
    await cluster.kill(id);
    const node = await cluster.start(id);
    node.tls = tls;
  }

  await cluster.put(2, "after", "1");
  const status = await cluster.node(2).status();
  expect(status.tls?.policy?.peers).toBe(PeerMode.PEERS_REQUIRE);
});
