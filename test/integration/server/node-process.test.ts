import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { connect } from "node:net";
import { renameSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import {
  type RaftNodeProcess,
  type RaftNodeProcessOptions,
  TOKEN,
} from "../../support/raft-node-process.ts";
import { newFolder, startNode } from "../../support/test-members.ts";
import { join } from "node:path";
import { fetchPage, pageText } from "../../support/fetch-page.ts";
import { TestClient, bootstrap, bytes, leading } from "./grpc-client.ts";

interface StartedNode {
  readonly node: RaftNodeProcess;
  readonly admin: TestClient;
  readonly client: TestClient;
}

async function start(folder: string, options: RaftNodeProcessOptions = {}): Promise<StartedNode> {
  const node = await startNode({ ...options, folder });
  const admin = new TestClient(node.addresses.admin);
  const client = new TestClient(node.addresses.client);
  onTestFinished(() => {
    admin.close();
    client.close();
  });
  return { node, admin, client };
}

async function startBootstrapped(
  options: RaftNodeProcessOptions = {},
): Promise<StartedNode & { readonly folder: string }> {
  const folder = await newFolder();
  const started = await start(folder, options);
  await bootstrap(started.admin);
  return { ...started, folder };
}

describe("a node process", () => {
  it("keeps what it acknowledged over SIGKILL", async () => {
    const { node, client, folder } = await startBootstrapped();
    await client.put("a", "1");
    await client.put("b", "2");

    expect(await node.stop("SIGKILL")).toEqual({ code: null, signal: "SIGKILL" });
    const again = await start(folder);
    const status = await leading(again.admin);

    expect(status).toMatchObject({
      clusterId: "test",
      nodeId: 1,
      state: raft.v1.NodeState.RUNNING,
    });
    expect(await again.client.get("a")).toBe("1");
    expect(await again.client.get("b")).toBe("2");
  });

  it("answers only admin and health before it has an identity", async () => {
    const { admin, client, node } = await start(await newFolder());

    const status = await admin.status();

    expect(status).toMatchObject({
      state: raft.v1.NodeState.UNASSIGNED,
      clusterId: "",
      ready: false,
    });
    expect(status.storeId).not.toBe("");
    await expect(client.put("a", "1")).rejects.toMatchObject({ code: GRPC_STATUS.UNAVAILABLE });
    expect((await fetchPage(`http://${node.addresses.http}/readyz`)).status).toBe(503);
    expect((await fetchPage(`http://${node.addresses.http}/livez`)).status).toBe(200);
  });

  it("takes Bootstrap once, and the same again", async () => {
    const { admin } = await start(await newFolder());
    const request = await bootstrap(admin);

    await admin.bootstrap(request);
    await expect(admin.bootstrap({ ...request, clusterId: "other" })).rejects.toMatchObject({
      code: GRPC_STATUS.ALREADY_EXISTS,
    });
    await expect(admin.bootstrap({ ...request, nodeId: 2 })).rejects.toMatchObject({
      code: GRPC_STATUS.ALREADY_EXISTS,
    });
    await expect(admin.bootstrap({ ...request, storeId: "other" })).rejects.toMatchObject({
      code: GRPC_STATUS.FAILED_PRECONDITION,
    });
    await expect(
      admin.join({ clusterId: "other", nodeId: 2, storeId: request.storeId ?? "" }),
    ).rejects.toMatchObject({
      code: GRPC_STATUS.ALREADY_EXISTS,
    });
  });

  it("keeps a joined identity over SIGKILL and refuses to bootstrap it", async () => {
    const folder = await newFolder();
    const first = await start(folder);
    const { storeId } = await first.admin.status();
    await first.admin.join({ clusterId: "test", nodeId: 4, storeId });
    await first.node.stop("SIGKILL");

    const { admin } = await start(folder);

    expect(await admin.status()).toMatchObject({ clusterId: "test", nodeId: 4, ready: false });
    await expect(
      admin.bootstrap({ clusterId: "test", nodeId: 4, storeId, peerAddress: "h:1" }),
    ).rejects.toMatchObject({ code: GRPC_STATUS.FAILED_PRECONDITION });
  });

  it.each(["", "wrong-token-0123456789"])("refuses the admin token %j", async (token) => {
    const { admin } = await start(await newFolder());

    await expect(admin.status(token)).rejects.toMatchObject({ code: GRPC_STATUS.UNAUTHENTICATED });
  });

  it("takes a new admin token without a restart", async () => {
    const folder = await newFolder();
    const { admin } = await start(folder);
    const other = "another-token-0123456789";
    writeFileSync(join(folder, "token.new"), other);
    renameSync(join(folder, "token.new"), join(folder, "token"));

    await eventually(async () => expect((await admin.status(other)).version).not.toBe(""));
    await expect(admin.status(TOKEN)).rejects.toMatchObject({ code: GRPC_STATUS.UNAUTHENTICATED });
  });

  it("ends with 0 at SIGTERM and has everything at its next start", async () => {
    const { node, client, folder } = await startBootstrapped({
      args: ["--shutdown-grace-ms=150000"],
    });
    const puts = Array.from({ length: 50 }, async (_, number) => {
      await client.put(`k${number}`, String(number));
      return number;
    });
    await puts[0];

    const exit = await node.stop("SIGTERM");
    const outcomes = await Promise.allSettled(puts);
    const acknowledged = outcomes.flatMap((outcome) =>
      outcome.status === "fulfilled" ? [outcome.value] : [],
    );
    const again = await start(folder);
    await leading(again.admin);

    expect(exit).toEqual({ code: 0, signal: null });
    for (const number of acknowledged) {
      expect(await again.client.get(`k${number}`)).toBe(String(number));
    }
  });

  it("refuses requests that are too large as etcd does, and goes on", async () => {
    const { client } = await startBootstrapped();

    await expect(client.put("a", new Uint8Array(1.6 * 1024 * 1024))).rejects.toMatchObject({
      code: GRPC_STATUS.INVALID_ARGUMENT,
      details: "etcdserver: request is too large",
    });
    await expect(client.put("a", new Uint8Array(10 * 1024 * 1024))).rejects.toMatchObject({
      code: GRPC_STATUS.RESOURCE_EXHAUSTED,
    });
    await client.put("a", new Uint8Array(1024 * 1024));
  });

  it("serves on after garbage and half requests on every port", async () => {
    const { node, admin, client } = await startBootstrapped();
    const half = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\x12\x04";
    const sockets = (["client", "http", "admin"] as const).flatMap((name) =>
      ["\x16\x03\x01garbage", "GET / HT", half, "\0".repeat(100_000), ""].map((data) => {
        const socket = connect(node.port(name), "127.0.0.1");
        socket.on("error", () => undefined);
        socket.write(data);
        return socket;
      }),
    );
    onTestFinished(() => sockets.forEach((socket) => void socket.destroy()));

    await client.put("a", "1");

    expect(await client.get("a")).toBe("1");
    expect((await admin.status()).ready).toBe(true);
    expect((await fetchPage(`http://${node.addresses.http}/readyz`)).status).toBe(200);
    expect(node.child.exitCode).toBeNull();
  });

  it("serves a part of its status without a login", async () => {
    const { node, admin, client } = await startBootstrapped();
    await client.put("a", "1");

    const shown = JSON.parse(await pageText(`http://${node.addresses.http}/status`)) as {
      readonly diskBytes: number;
      readonly diskLimitBytes: number;
    };

    const { nodeId, term } = await admin.status();
    expect(shown).toMatchObject({ nodeId, term, role: raft.v1.Role.LEADER, ready: true });
    expect(shown.diskLimitBytes).toBeGreaterThan(shown.diskBytes);
    expect(shown).not.toHaveProperty("credentials");
  });

  it("refuses calls that it does not have as UNIMPLEMENTED", async () => {
    const { client } = await startBootstrapped();

    for (const path of [
      "/etcdserverpb.KV/Nothing",
      "/etcdserverpb.Nothing/Watch",
      "/raft.v1.Admin/Status",
    ]) {
      await expect(client.unary({ ...ADMIN.Status, path }, {})).rejects.toMatchObject({
        code: GRPC_STATUS.UNIMPLEMENTED,
      });
    }
  });

  it("measures what it does", async () => {
    const { node, client } = await startBootstrapped();
    await client.put("a", "1");

    // A call is counted when its answer has left, which its client may see first.
    const text = await eventually(async () => {
      const metrics = await pageText(`http://${node.addresses.http}/metrics`);
      expect(metrics).toContain('grpc_method="Put",grpc_code="OK"} 1');
      return metrics;
    });

    for (const name of [
      "raft_proposals_total",
      "raft_messages_sent_total",
      "raft_messages_received_total",
      "raft_persist_duration_seconds",
      "raft_apply_duration_seconds",
      "nodejs_eventloop_lag_seconds",
      "process_resident_memory_bytes",
      "rocksdb_disk_bytes",
      "grpc_server_in_flight",
    ]) {
      expect(text).toContain(name);
    }
  });

  it("streams proposals and answers each", async () => {
    const { client } = await startBootstrapped();
    const { ProposeRequest, ProposeResponse } = raft.v1;
    const call = client.grpc.makeBidiStreamRequest(
      "/raft.v1.Client/ProposeStream",
      (request: raft.v1.ProposeRequest.$Shape) =>
        Buffer.from(ProposeRequest.encode(request).finish()),
      (answer: Buffer) => ProposeResponse.decode(answer),
    );
    for (let sequence = 1; sequence <= 20; sequence += 1) {
      call.write({ sequence, data: bytes("not a command of the key-value machine") });
    }
    call.end();

    const answers: raft.v1.ProposeResponse[] = [];
    for await (const answer of call) {
      answers.push(answer);
    }

    expect(answers.map((answer) => answer.sequence).sort((a, b) => a - b)).toEqual(
      Array.from({ length: 20 }, (_, number) => number + 1),
    );
    expect(new Set(answers.map((answer) => answer.code))).toEqual(
      new Set([GRPC_STATUS.INVALID_ARGUMENT]),
    );
  });
});
