import { once } from "node:events";
import * as http2 from "node:http2";
import { connect, createServer } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { parseHostPort } from "../../../src/utils/host-port.ts";
import { errorCode } from "../../../src/utils/thrown.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { H2Connection } from "../../support/h2-client.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { startCluster, startNode } from "../../support/test-members.ts";

function endpointOf(address: string): { host: string; port: number } {
  const endpoint = parseHostPort(address);
  if (endpoint === null) {
    throw new Error(`${address} is no address`);
  }
  return endpoint;
}

/** "open", or the error's code. */
async function dial(address: string): Promise<string> {
  const socket = connect(endpointOf(address));
  try {
    await once(socket, "connect");
    return "open";
  } catch (error) {
    return String(errorCode(error));
  } finally {
    socket.destroy();
  }
}

async function remove(cluster: RaftCluster, nodeId: number): Promise<void> {
  await cluster.change("RemoveNode", (configurationIndex) =>
    raft.v1.RemoveNodeRequest.encode({ configurationIndex, nodeId }).finish(),
  );
}

describe("the client port", () => {
  it("refuses connections until the node has a cluster, while probes and admin answer", async () => {
    const node = await startNode();
    const { client, http } = node.addresses;

    expect(await dial(client)).toBe("ECONNREFUSED");
    expect((await fetchPage(`http://${http}/livez`)).status).toBe(200);
    expect((await node.status()).ready).toBe(false);
    expect(await node.bootstrap()).toBe(true);

    // Open before Bootstrap is answered.
    expect(await dial(client)).toBe("open");
  });

  it("stays closed for a node that has joined and knows no configuration yet", async () => {
    const node = await startNode();
    const { storeId } = await node.status();

    const request = raft.v1.JoinRequest.encode({ clusterId: "test", nodeId: 2, storeId }).finish();
    expect(await node.admin("Join", request, Boolean)).not.toBeNull();

    expect(await dial(node.addresses.client)).toBe("ECONNREFUSED");
    expect((await node.status()).clusterId).toBe("test");
  });

  it("says so when another program takes it before the node has a cluster", async () => {
    const node = await startNode();
    const { client } = node.addresses;
    const other = createServer().listen(endpointOf(client));
    await once(other, "listening");
    onTestFinished(() => void other.close());

    node.expectExit();
    expect(await node.bootstrap()).toBe(false);

    expect(await node.exited).toEqual({ code: 69, signal: null });
    expect(node.logLines.join("\n")).toContain(
      `cannot listen on ${client} for client gRPC: the address is in use`,
    );
  });

  it("closes, with the connections that it has, when the member is removed", async () => {
    const cluster = await startCluster({ size: 3 });
    const removed = cluster.node(3);
    const session = http2.connect(`http://${removed.addresses.client}`);
    const watch = session.request({
      ":method": "POST",
      ":path": "/etcdserverpb.Watch/Watch",
      "content-type": "application/grpc",
      te: "trailers",
    });
    const told: string[] = [];
    session.on("goaway", () => told.push("goaway"));
    const closed = once(session, "close");
    await once(session, "remoteSettings");

    await remove(cluster, 3);

    await closed;
    expect(told).toEqual(["goaway"]);
    expect(watch.closed).toBe(true);
    expect(await dial(removed.addresses.client)).toBe("ECONNREFUSED");
    expect((await removed.status()).notReadyReason).toContain("was removed");
    expect(await dial(cluster.node(2).addresses.client)).toBe("open");
  });

  it("closes when a member that was away learns from the others that it was removed", async () => {
    const cluster = await startCluster({ size: 3, elections: USUAL_ELECTIONS });
    await cluster.kill(3);
    await remove(cluster, 3);

    const removed = await cluster.start(3);

    await eventually(async () => {
      expect(await dial(removed.addresses.client)).toBe("ECONNREFUSED");
    });
    expect((await removed.status()).notReadyReason).toContain("was removed");
  });

  it("stays open without a leader", async () => {
    const cluster = await startCluster({ size: 3, elections: USUAL_ELECTIONS });
    await cluster.kill(1);
    await cluster.kill(2);

    await eventually(async () => {
      expect((await cluster.node(3).status()).notReadyReason).toContain("no leader");
    });

    const connection = await H2Connection.open(endpointOf(cluster.node(3).addresses.client));
    connection.close();
  });
});
