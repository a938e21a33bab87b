import { Metadata, status as grpcStatus } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { worded } from "../../../src/cli/raftctl/connect/failure-texts.ts";
import { KvClient } from "../../../src/etcd-client/kv-client.ts";
import { saveFromAnyMember } from "../../../src/backup/adapters/member-snapshot.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { serve, serveHalfSnapshot } from "../../support/fake-kv-server.ts";
import type { Answer } from "../../support/fake-kv-server.ts";
import { freeAddress, freePort } from "../../support/free-port.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { useRunningTime } from "./running-time.ts";

const SIGNAL = new AbortController().signal;
const KEY = Buffer.from("k");

/** Returns the failure of a call, with the sentence and the exit code that raftctl gives it. */
function failureOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(() => expect.unreachable("the call has succeeded"), worded);
}

describe("the key-value client", () => {
  it.each([
    [grpcStatus.UNKNOWN, 75],
    [grpcStatus.UNAVAILABLE, 75],
    [grpcStatus.DEADLINE_EXCEEDED, 75],
    [grpcStatus.RESOURCE_EXHAUSTED, 1],
    [grpcStatus.INVALID_ARGUMENT, 1],
  ])("after code %i of a write ends with %i, and asks once", async (code, exitCode) => {
    let asked = 0;
    const endpoint = await serve({
      Put: (_call, done) => {
        asked += 1;
        done({ code, details: "so it is" });
      },
    });
    const client = new KvClient({ endpoints: [endpoint], timeoutMs: WAIT_MAX_MS, signal: SIGNAL });

    const message = exitCode === 75 ? /may or may not have taken effect/ : /so it is$/;
    expect(await failureOf(client.put(KEY, KEY))).toMatchObject({
      exitCode,
      message: expect.stringMatching(message) as string,
    });
    expect(asked).toBe(1);
  });

  it.each([
    [grpcStatus.UNAVAILABLE, 69],
    [grpcStatus.INVALID_ARGUMENT, 1],
  ])("after code %i of a read ends with %i", async (code, exitCode) => {
    const endpoint = await serve({ Range: (_call, done) => done({ code, details: "no" }) });
    const client = new KvClient({ endpoints: [endpoint], timeoutMs: WAIT_MAX_MS, signal: SIGNAL });
    const request = { key: KEY, prefix: false, limit: 1, serializable: false };

    expect(await failureOf(client.get(request))).toMatchObject({ exitCode });
  });

  it("asks the first endpoint that takes a connection", async () => {
    useRunningTime();
    const endpoint = await serve({ DeleteRange: (_call, done) => done(null, { deleted: 3 }) });
    const client = new KvClient({
      endpoints: ["127.0.0.1:1", endpoint],
      timeoutMs: 3000,
      signal: SIGNAL,
    });

    expect(await client.delete(KEY, { prefix: true })).toBe(3);
  });

  it("does not wait for an endpoint that refuses while another one accepts", async () => {
    const endpoint = await serve({ DeleteRange: (_call, done) => done(null, { deleted: 3 }) });
    // The first endpoint's share of this timeout is longer than any test may run.
    const options = { timeoutMs: 100 * WAIT_MAX_MS, signal: SIGNAL };
    const client = new KvClient({ ...options, endpoints: [await freeAddress(), endpoint] });

    expect(await client.delete(KEY, { prefix: true })).toBe(3);
  });

  it("returns to an endpoint that has refused, in case its member was starting", async () => {
    const endpoint = await serve({ DeleteRange: (_call, done) => done(null, { deleted: 3 }) });
    let attempts = 0;
    const [port, nowhere] = [Number(endpoint.split(":").at(-1)), await freePort()];
    const starting = await TcpProxy.start(() => {
      attempts += 1;
      return { host: "127.0.0.1", port: attempts === 1 ? nowhere : port };
    });
    onTestFinished(() => starting.close());
    const endpoints = [starting.address, await freeAddress()];
    const client = new KvClient({ endpoints, timeoutMs: WAIT_MAX_MS, signal: SIGNAL });

    expect(await client.delete(KEY, { prefix: true })).toBe(3);
  });

  it("sends a write to the next endpoint where one says that it has done nothing", async () => {
    const metadata = new Metadata();
    metadata.set("raft-not-done", "true");
    const error = { code: grpcStatus.UNAVAILABLE, details: "etcdserver: no leader", metadata };
    const without = await serve({ Put: (_call, done) => done(error) });
    const endpoint = await serve({ Put: (_call, done) => done(null, { header: { revision: 5 } }) });
    const options = { timeoutMs: WAIT_MAX_MS, signal: SIGNAL };

    const client = new KvClient({ endpoints: [without, endpoint], ...options });
    expect(await client.put(KEY, KEY)).toBe(5);

    const last = new KvClient({ endpoints: [without, without], ...options });
    expect(await failureOf(last.put(KEY, KEY))).toMatchObject({
      exitCode: 69,
      message: expect.stringMatching(/etcdserver: no leader$/) as string,
    });
  });

  it("never sends a write again whose answer was lost", async () => {
    let asked = 0;
    const count: Answer = (_call, done) => {
      asked += 1;
      done({ code: grpcStatus.UNAVAILABLE, details: "connection lost" });
    };
    const endpoints = [await serve({ Put: count }), await serve({ Put: count })];
    const client = new KvClient({ endpoints, timeoutMs: WAIT_MAX_MS, signal: SIGNAL });

    expect(await failureOf(client.put(KEY, KEY))).toMatchObject({ exitCode: 75 });
    expect(asked).toBe(1);
  });

  it("asks the next endpoint for a read whenever one is not available", async () => {
    const failing = await serve({
      Range: (_call, done) => done({ code: grpcStatus.UNAVAILABLE, details: "no" }),
    });
    const kvs = [{ key: KEY, value: KEY, modRevision: 3 }];
    const endpoint = await serve({ Range: (_call, done) => done(null, { kvs }) });
    const client = new KvClient({
      endpoints: [failing, endpoint],
      timeoutMs: WAIT_MAX_MS,
      signal: SIGNAL,
    });

    const rows = await client.get({ key: KEY, prefix: false, limit: 1, serializable: false });
    expect(rows.map(({ modRevision }) => modRevision)).toEqual([3]);
  });

  it("asks the next endpoint for a read if the machine of the first is gone", async () => {
    useRunningTime();
    const silent = await serve({ Range: () => proxy.blackHole() });
    const port = Number(silent.split(":")[1]);
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
    onTestFinished(() => proxy.close());
    const endpoint = await serve({ Range: (_call, done) => done(null, { kvs: [] }) });
    const client = new KvClient({
      endpoints: [proxy.address, endpoint],
      timeoutMs: 60_000,
      silenceMaxMs: 1000,
      signal: SIGNAL,
    });

    const request = { key: KEY, prefix: false, limit: 1, serializable: false };
    expect(await client.get(request)).toEqual([]);
  });

  it("waits for no end of a snapshot from a machine that is gone", async () => {
    const port = Number((await serveHalfSnapshot(KEY)).split(":")[1]);
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
    onTestFinished(() => proxy.close());
    const options = { endpoints: [proxy.address], timeoutMs: 60_000, signal: SIGNAL };
    const request = {
      options: { ...options, silenceMaxMs: 10_000 },
      serializable: true,
      startingOver: () => undefined,
      roundPausesMs: [],
    };

    const saving = saveFromAnyMember(request, async (pieces) => {
      for await (const piece of pieces) {
        expect(piece).toEqual(KEY);
        proxy.blackHole();
      }
    });

    expect(await failureOf(saving)).toMatchObject({
      exitCode: 69,
      message: expect.stringMatching(/^Snapshot at .*: ./) as string,
    });
  });

  it("ends at once when it is stopped, and says that a write may have been done", async () => {
    const stop = new AbortController();
    const endpoint = await serve({ Put: () => stop.abort(new Error("enough")) });
    const client = new KvClient({
      endpoints: [endpoint],
      timeoutMs: 60_000,
      signal: stop.signal,
    });

    expect(await failureOf(client.put(KEY, KEY))).toMatchObject({ exitCode: 75 });
  });
});
