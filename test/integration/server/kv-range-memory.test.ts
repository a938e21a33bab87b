import type { ClientHttp2Stream } from "node:http2";
import { readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { heapFlags } from "../../../src/process/memory/heap-restart.ts";
import { planMemory } from "../../../src/process/memory/memory-plan.ts";
import { imageEnvironment } from "../../bench/cluster/default-pod.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { CODE, type NodeProbe, startProbed } from "../bad-input/bad-input-node.ts";
import { type GrpcProbe, answerOf, framed } from "../bad-input/grpc-probe.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { note } from "../../support/note.ts";
import { newFolder } from "../../support/test-members.ts";

const MEMORY_LIMIT_MIB = 256;
/** As many as a large Kubernetes has, and as many clients as read all of them after a restart. */
const LISTED_KEYS = 300_000;
const LISTING_CLIENTS = 100;
const LISTING_LIMIT_MIB = 512;
/** One more than the member reads at a time, so that it has used the same memory again. */
const LISTS_DONE = 8;
const RANGES = 40;
const CONNECTIONS = 4;
const VALUES = 8;
const VALUE_BYTES = MIB / 2;
const RANGE = {
  path: "/etcdserverpb.KV/Range",
  body: framed(
    etcdserverpb.RangeRequest.encode({
      key: Buffer.from("big-"),
      rangeEnd: Buffer.from("big."),
    }).finish(),
  ),
};

/** Highest resident memory as Linux tells it; null elsewhere. */
async function peakMib(pid: number): Promise<number | null> {
  const text = await readFile(`/proc/${pid}/status`, "utf8").catch(() => null);
  return text === null ? null : Math.round(Number(/VmHWM:\s+(\d+) kB/.exec(text)?.[1]) / 1024);
}

async function start(
  folder: string,
  args: readonly string[] = [],
  limitMib = MEMORY_LIMIT_MIB,
): Promise<NodeProbe> {
  const planned = planMemory({ limitBytes: limitMib * MIB, heapLimitBytes: 64 * limitMib * MIB });
  if (planned.kind !== "heapTooLarge") {
    throw new Error(`a heap of 64 times the limit fits: ${planned.kind}`);
  }
  return await startProbed(folder, {
    args: [`--memory-limit-mb=${limitMib}`, ...args],
    // What the node advises where Node.js cannot restart itself with a smaller heap.
    environment: { ...imageEnvironment(), NODE_OPTIONS: heapFlags(planned.oldSpaceMib).join(" ") },
  });
}

async function putValues(node: NodeProbe, count: number): Promise<void> {
  for (let number = 0; number < count; number += 1) {
    await eventually(async () => {
      const { code } = await node.put(`big-${number}`, new Uint8Array(VALUE_BYTES));
      expect(code).toBe(CODE.ok);
    });
  }
}

async function startWithValues(args: readonly string[] = []): Promise<NodeProbe> {
  const node = await start(await newFolder(), args);
  await putValues(node, VALUES);
  return node;
}

function openRange(probe: GrpcProbe): ClientHttp2Stream {
  const stream = probe.request(RANGE.path);
  stream.end(RANGE.body);
  return stream;
}

async function bytesInFlight(node: NodeProbe): Promise<number> {
  const response = await fetchPage(`http://${node.process.addresses.http}/metrics`);
  const found = /^raft_server_range_bytes_in_flight (\d+)$/m.exec(await response.text());
  return Number(found?.[1]);
}

it("answers or refuses 40 ranges of 4 MiB at once within its memory limit, and serves on", async () => {
  const node = await startWithValues();
  const before = await peakMib(node.process.pid);
  const probes = Array.from({ length: CONNECTIONS }, () => node.connect("client"));

  const answers = await Promise.all(
    Array.from({ length: RANGES }, async (_, number) => {
      const { code, sentence, messages } = await answerOf(openRange(probes[number % CONNECTIONS]!));
      return { code, sentence, bytes: messages[0]?.byteLength ?? 0 };
    }),
  );

  const answered = answers.filter(({ code }) => code === CODE.ok);
  const refused = answers.filter(({ code }) => code === CODE.resourceExhausted);
  const peak = await peakMib(node.process.pid);
  note(
    `${RANGES} ranges at once: ${answered.length} answered, ${refused.length} refused, highest RSS ${before} MiB before, ${peak} MiB after`,
  );
  expect(answered.length + refused.length).toBe(RANGES);
  expect(answered.length).toBeGreaterThan(0);
  expect(answered.every(({ bytes }) => bytes > VALUES * VALUE_BYTES)).toBe(true);
  expect(refused.every(({ sentence }) => sentence === "etcdserver: too many requests")).toBe(true);
  expect(peak ?? 0).toBeLessThan(MEMORY_LIMIT_MIB);
  await eventually(async () => expect(await bytesInFlight(node)).toBe(0));
  expect((await node.put("after", "1")).code).toBe(CODE.ok);
  expect(await node.get("after")).toBe("1");
});

it("holds the memory of answers that no client takes until the clients are gone, and lets the rest wait", async () => {
  // Nothing that only waits for memory is refused after this time.
  const node = await startWithValues(["--request-timeout-ms=1000"]);
  const idle = node.connect("client");
  const streams = Array.from({ length: RANGES }, () => openRange(idle));
  const codes: number[] = [];
  for (const stream of streams) {
    // Nobody reads: flow control keeps every answer but its first 64 KiB in the node.
    stream.on("error", () => undefined);
    stream.on("response", (headers) => {
      if (headers["grpc-status"] !== undefined) {
        codes.push(Number(headers["grpc-status"]));
      }
    });
  }
  await eventually(async () =>
    expect(await bytesInFlight(node)).toBeGreaterThan(VALUES * VALUE_BYTES),
  );
  const waiting = answerOf(openRange(node.connect("client")));

  // One key is read beside them.
  expect(await node.get("big-none")).toBeNull();
  const held = await bytesInFlight(node);
  const peak = await peakMib(node.process.pid);
  note(
    `${RANGES} ranges that nobody takes: ${Math.round(held / MIB)} MiB held, highest RSS ${peak} MiB`,
  );
  expect(codes).toEqual([]);
  expect(held).toBeLessThan(0.07 * MEMORY_LIMIT_MIB * MIB);
  expect(peak ?? 0).toBeLessThan(MEMORY_LIMIT_MIB);

  idle.close();
  expect((await waiting).code).toBe(CODE.ok);
  await eventually(async () => expect(await bytesInFlight(node)).toBe(0));
});

it.each([
  ["RangeStream", VALUES],
  ["Range", VALUES / 2],
])("ends only paused calls of %s when a list needs their memory", async (method, values) => {
  const node = await start(await newFolder(), ["--request-timeout-ms=240000"]);
  await putValues(node, values);
  const probe = node.connect("client");
  const path = `/etcdserverpb.KV/${method}`;
  const trailers: object[] = [];
  for (let count = 0; count < 6; count += 1) {
    probe
      .request(path)
      .on("error", () => undefined)
      .on("trailers", (fields) => trailers.push(fields))
      .end(RANGE.body);
  }

  expect((await probe.send(path, RANGE.body)).code).toBe(CODE.ok);

  expect(trailers[0]).toMatchObject({ "grpc-status": "14" });
  expect(trailers[0]).not.toHaveProperty("raft-not-done");
  await eventually(() => expect(node.process.logLines.join()).toMatch(/"timeoutMs":3000\b/));
  probe.close();
  await eventually(async () => expect(await bytesInFlight(node)).toBe(0));
});

fullOnly?.it(
  "answers with a hundred megabytes within its memory limit, to several clients in turn",
  async () => {
    const folder = await newFolder();
    const writer = await start(folder);
    const all = 200;
    await putValues(writer, all);
    await writer.process.stop();
    const node = await start(folder);
    const before = await peakMib(node.process.pid);
    const probes = Array.from({ length: 3 }, () => node.connect("client"));

    const answers = await Promise.all(
      probes.map(async (probe) => await answerOf(openRange(probe))),
    );

    const peak = await peakMib(node.process.pid);
    note(
      `${answers.length} ranges of ${(all * VALUE_BYTES) / MIB} MiB: highest RSS ${before} MiB before, ${peak} MiB after`,
    );
    for (const { code, sentence, messages } of answers) {
      expect([code, sentence]).toEqual([CODE.ok, ""]);
      const { kvs, count } = etcdserverpb.RangeResponse.decode(messages[0]!);
      expect([kvs.length, count]).toEqual([all, all]);
    }
    expect(peak ?? 0).toBeLessThan(MEMORY_LIMIT_MIB);
    await eventually(async () => expect(await bytesInFlight(node)).toBe(0));
  },
);

/** Keys as long as those of Kubernetes; its objects are larger, but no page holds more bytes. */
async function putMany(node: NodeProbe): Promise<void> {
  const perTxn = 5000;
  for (let from = 0; from < LISTED_KEYS; from += perTxn) {
    const success = Array.from({ length: perTxn }, (_, at) => ({
      requestPut: {
        key: Buffer.from(`many/namespace/${String(from + at).padStart(9, "0")}`),
        value: Buffer.alloc(100, from + at),
      },
    }));
    const txn = etcdserverpb.TxnRequest.encode({ success }).finish();
    expect((await node.client.call("/etcdserverpb.KV/Txn", txn)).code).toBe(CODE.ok);
  }
}

/** The records that a client receives, without keeping any of them. */
async function listAll(probe: GrpcProbe, method: "Range" | "RangeStream"): Promise<number> {
  const request = { key: Buffer.from("many/"), rangeEnd: Buffer.from("many0") };
  const stream = probe.request(`/etcdserverpb.KV/${method}`);
  stream.end(framed(etcdserverpb.RangeRequest.encode(request).finish()));
  let bytes = 0;
  let code: unknown = null;
  stream.on("trailers", (headers) => {
    code = headers["grpc-status"];
  });
  stream.on("data", (piece: Buffer) => {
    bytes += piece.length;
  });
  stream.on("error", () => undefined);
  await new Promise((resolve) => stream.on("close", resolve));
  return code === "0" ? bytes : 0;
}

fullOnly?.it(
  "goes on working within its memory limit while 100 clients list 300,000 keys at once",
  async () => {
    const node = await start(await newFolder(), [], LISTING_LIMIT_MIB);
    await putMany(node);
    const before = await peakMib(node.process.pid);
    const probes = Array.from({ length: LISTING_CLIENTS }, () => node.connect("client"));
    const sizes: number[] = [];
    const lists = probes.map(async (probe, number) => {
      sizes.push(await listAll(probe, number % 2 === 0 ? "Range" : "RangeStream"));
    });

    let others = 0;
    while (sizes.length < LISTS_DONE) {
      others += 1;
      expect((await node.put("other", String(others))).code).toBe(CODE.ok);
      expect(await node.get("other")).toBe(String(others));
      const few = await node.range({
        key: Buffer.from("many/"),
        rangeEnd: Buffer.from("n"),
        limit: 500,
      });
      expect(etcdserverpb.RangeResponse.decode(few.messages[0]!).kvs).toHaveLength(500);
    }

    const peak = await peakMib(node.process.pid);
    note(
      `${LISTING_CLIENTS} clients list ${LISTED_KEYS} keys: ${sizes.length} done when others had ${others} puts, gets and short lists; highest RSS ${before} MiB before, ${peak} MiB after`,
    );
    const bytesMin = LISTED_KEYS * (100 + "many/namespace/000000000".length);
    expect(sizes.every((bytes) => bytes > bytesMin)).toBe(true);
    expect(peak ?? 0).toBeLessThan(LISTING_LIMIT_MIB);
    for (const probe of probes) {
      probe.close();
    }
    await Promise.all(lists);
    await eventually(async () => expect(await bytesInFlight(node)).toBe(0));
  },
);
