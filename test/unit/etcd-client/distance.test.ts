import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { ServerCredentials, type ServerWritableStream } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { codeOf, failedCall } from "../../../src/etcd-client/call-failure.ts";
import { KvClient, type KvClientOptions } from "../../../src/etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../../src/etcd-client/pinned-connection.ts";
import { KV, MAINTENANCE } from "../../../src/gen/methods.ts";
import { unaryMethod } from "../../../src/grpc/rpc.ts";
import { RPC_CODE, toInternalError } from "../../../src/grpc/rpc-error.ts";
import { openChannel } from "../../../src/grpc/unary-client.ts";
import { KIB, MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { serve, serveSnapshotCalls } from "../../support/fake-kv-server.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { type Distance, TcpProxy } from "../../support/tcp-proxy.ts";
import { TestCa } from "../../support/test-certificates.ts";
import { startTestFront } from "../../support/test-front.ts";
import { useRunningTime } from "./running-time.ts";

const THIN: Distance = { roundTripMs: 200, bytesPerSecond: 100_000 };

function sendMuch(call: ServerWritableStream<unknown, unknown>): void {
  for (let count = 0; count < 6; count++) {
    call.write({ blob: Buffer.alloc(MIB) });
  }
}

/** Starts our own server, whose Put returns the time that it has left as its revision. */
async function servePuts(clock: ManualClock): Promise<string> {
  const put = unaryMethod(KV.Put, async (_request, { deadlineMs }) => ({
    header: { revision: deadlineMs - clock.now() },
  }));
  const { front, port } = await startTestFront(
    { name: KV.name, toStatus: toInternalError, methods: [put] },
    { clock, requestBytesMax: 1536 * KIB, requestTimeoutMs: 7000 },
  );
  onTestFinished(() => front.close());
  return `127.0.0.1:${port}`;
}

async function connect(
  endpoint: string,
  distance: Distance,
  options: Partial<KvClientOptions> = {},
): Promise<{ readonly link: TcpProxy; readonly member: PinnedConnection }> {
  const link = await TcpProxy.distant(Number(endpoint.split(":")[1]), distance);
  const stop = new AbortController();
  const member = await new KvClient({
    endpoints: [link.address],
    timeoutMs: WAIT_MAX_MS,
    signal: stop.signal,
    ...options,
  }).open();
  onTestFinished(async () => {
    stop.abort();
    member[Symbol.dispose]();
    await link.close();
  });
  return { link, member };
}

describe("a client far from its member", () => {
  it("lets the member send megabytes before the first acknowledgement", async () => {
    const endpoint = await serveSnapshotCalls((call) => {
      link.pause("forward");
      sendMuch(call);
    });
    const { link, member } = await connect(endpoint, { roundTripMs: 20 });
    await member.stream(MAINTENANCE.Snapshot, {}).next();
    await eventually(() => expect(link.bytes("backward")).toBeGreaterThan(4 * MIB));
    expect(link.bytes("backward")).toBeLessThan(4.1 * MIB);
  });

  it("keeps the small window on other channels, of which the operator has thousands", async () => {
    const endpoint = await serveSnapshotCalls((call) => {
      link.pause("forward");
      sendMuch(call);
    });
    const link = await TcpProxy.distant(Number(endpoint.split(":")[1]), { roundTripMs: 20 });
    const channel = openChannel(link.address, { isShared: false });
    const same = (bytes: Buffer): Buffer => bytes;
    const call = channel.makeServerStreamRequest(
      MAINTENANCE.Snapshot.path,
      same,
      same,
      Buffer.of(),
    );
    call.on("error", () => channel.close());
    onTestFinished(async () => {
      call.cancel();
      await link.close();
    });
    await eventually(() => expect(link.bytes("backward")).toBeGreaterThan(64 * KIB));
    await sleep(50);
    expect(link.bytes("backward")).toBeLessThan(65 * KIB);
  });

  it("sends its second large request without waiting for an acknowledgement", async () => {
    const { link, member } = await connect(await servePuts(new ManualClock()), { roundTripMs: 20 });
    const value = new Uint8Array(1500 * KIB);
    for (const [bytesMin, bytesMax] of [
      [512 * KIB, 520 * KIB],
      [value.length, Infinity],
    ] as const) {
      await member.call(KV.Put, {});
      link.pause("backward");
      const bytesBefore = link.bytes("forward");
      const putting = member.call(KV.Put, { value });
      await eventually(() => expect(link.bytes("forward") - bytesBefore).toBeGreaterThan(bytesMin));
      expect(link.bytes("forward") - bytesBefore).toBeLessThan(bytesMax);
      link.heal();
      await putting;
    }
  });
});

describe("a client on a thin link", () => {
  it("waits for a response, and for the calls and pings behind it, while data arrives", async () => {
    useRunningTime();
    const value = Buffer.alloc(300_000);
    const ca = await TestCa.create("test");
    const { certificate, key } = await ca.issue();
    const endpoint = await serve(
      {
        Range: (_call, done) => done(null, { kvs: [{ value }] }),
        Put: (_call, done) => done(null, {}),
      },
      ServerCredentials.createSsl(null, [
        { cert_chain: Buffer.from(certificate), private_key: Buffer.from(key) },
      ]),
    );
    const security = { secureContext: createSecureContext({ ca: ca.certificate }) };
    const { link, member } = await connect(endpoint, THIN, { silenceMaxMs: 1500, security });

    const reading = member.call(KV.Range, {}, { timeoutMs: 1500 });
    await eventually(() => expect(link.bytes("backward")).toBeGreaterThan(10_000));
    const [{ kvs }] = await Promise.all([reading, member.call(KV.Put, {}, { timeoutMs: 1500 })]);

    expect(kvs[0]?.value).toHaveLength(value.length);
  });

  it("loses neither its own timeout nor the member's to a slow upload", async () => {
    const clock = new ManualClock();
    const distance = { roundTripMs: 20, bytesPerSecond: MIB };
    const { link, member } = await connect(await servePuts(clock), distance);
    link.tamper((bytes) => {
      // The member must have seen the call begin, or the client could not have sent this much.
      if (link.bytes("forward") > 600 * KIB && link.bytes("forward") < 900 * KIB) {
        clock.advance(100);
      }
      return bytes;
    }, "forward");

    const value = new Uint8Array(1200 * KIB);
    const { header } = await member.call(KV.Put, { value }, { timeoutMs: 100 });

    expect(header?.revision).toBe(7000);
  });

  it("gives up a call that a living member does not answer", async () => {
    const endpoint = await serve({ Put: () => undefined });
    const { member } = await connect(endpoint, THIN);

    const error = await member.call(KV.Put, {}, { timeoutMs: 500 }).catch((thrown) => thrown);

    expect(failedCall(error)).toMatchObject({
      outcome: "unavailable",
      problem: { kind: "timeout" },
    });
  });

  it("keeps an idle connection, and gives up a stream when nothing arrives any more", async () => {
    const endpoint = await serveSnapshotCalls(() => link.blackHole());
    const { link, member } = await connect(endpoint, { roundTripMs: 0 }, { silenceMaxMs: 500 });
    await sleep(800);
    expect(link.connections).toBe(1);

    const error = await member
      .stream(MAINTENANCE.Snapshot, {})
      .next()
      .catch((thrown) => thrown);

    expect(codeOf(error)).toBe(RPC_CODE.UNAVAILABLE);
  });
});
