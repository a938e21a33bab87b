import { expect, it, onTestFinished } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { heapFlags } from "../../../src/process/memory/heap-restart.ts";
import { planMemory } from "../../../src/process/memory/memory-plan.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { imageEnvironment } from "../../bench/cluster/default-pod.ts";
import { memoryMib } from "../../bench/cluster/process-usage.ts";
import { fullOnly } from "../../support/full-only.ts";
import { newFolder } from "../../support/test-members.ts";
import { sized } from "../../support/test-size.ts";
import { WatchClient } from "../../support/watch-client.ts";
import { CODE, type NodeProbe, startProbed } from "../bad-input/bad-input-node.ts";
import { framed } from "../bad-input/grpc-probe.ts";

const { DeleteRangeRequest, DeleteRangeResponse, TxnRequest, WatchRequest, WatchResponse } =
  etcdserverpb;
const RANGE = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };

/** Starts a member that holds `count` keys in `RANGE`. */
async function startWithKeys(options: {
  readonly count: number;
  readonly valueBytes: number;
  readonly limitMib: number;
}): Promise<NodeProbe> {
  const { count, valueBytes, limitMib } = options;
  const limitBytes = limitMib * MIB;
  const planned = planMemory({ limitBytes, heapLimitBytes: 64 * limitBytes });
  if (planned.kind !== "heapTooLarge") {
    throw new Error(`a heap of 64 times the limit fits: ${planned.kind}`);
  }
  const node = await startProbed(await newFolder(), {
    args: [`--memory-limit-mb=${limitMib}`],
    // With these flags the member does not restart itself, which would also tune its allocator.
    environment: { ...imageEnvironment(), NODE_OPTIONS: heapFlags(planned.oldSpaceMib).join(" ") },
  });
  const value = Buffer.alloc(valueBytes);
  const keysPerTxn = valueBytes === 0 ? 5000 : 500;
  for (let first = 0; first < count; first += keysPerTxn) {
    const success = Array.from({ length: keysPerTxn }, (_, at) => ({
      requestPut: { key: Buffer.from(`k/${String(first + at).padStart(12, "0")}`), value },
    }));
    const request = TxnRequest.encode({ success }).finish();
    expect(await node.client.call("/etcdserverpb.KV/Txn", request)).toMatchObject({
      code: CODE.ok,
    });
  }
  return node;
}

/** Deletes all keys, and returns the revision of the deletion. */
async function deleteAll({ client }: NodeProbe): Promise<number> {
  const request = DeleteRangeRequest.encode(RANGE).finish();
  const { code, messages } = await client.call("/etcdserverpb.KV/DeleteRange", request);
  expect(code).toBe(CODE.ok);
  return DeleteRangeResponse.decode(messages[0]!).header!.revision!;
}

/** Opens a watch with grpc-js, which refuses messages of more than 4 MiB by default. */
async function watchWithLimit(
  node: NodeProbe,
  request: Parameters<WatchClient["create"]>[0],
): Promise<WatchClient> {
  const client = WatchClient.connect(node.process.addresses.client, { hasOwnConnection: true });
  onTestFinished(async () => await client.leave());
  client.create({ key: "k", rangeEnd: "l", ...request });
  expect(await client.next()).toMatch(/created$/);
  return client;
}

/** Receives a whole revision, and returns the number of different keys in it. */
async function countKeys(client: WatchClient, revision: number): Promise<number> {
  const keys = new Set<string>();
  let count = 0;
  for (let isComplete = false; !isComplete;) {
    const { events, header, fragment } = (await client.receive())!;
    for (const { kv } of events) {
      keys.add(Buffer.from(kv!.key!).toString());
    }
    count += events.length;
    isComplete = !fragment;
    expect([header!.revision, events.at(-1)!.kv!.modRevision]).toEqual([revision, revision]);
  }
  expect(count).toBe(keys.size);
  return count;
}

/** Opens a watch without a receive limit, and resolves with its first response that has events. */
async function firstEvents(
  node: NodeProbe,
  request: etcdserverpb.WatchCreateRequest.$Properties,
): Promise<{ readonly bytes: number; readonly events: number; readonly fragment: boolean }> {
  const stream = node.connect("client").request("/etcdserverpb.Watch/Watch");
  const createRequest = { ...RANGE, ...request };
  stream.write(framed(WatchRequest.encode({ createRequest }).finish()));
  let [chunks, length, wanted] = [[] as Buffer[], 0, 5];
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    while (length >= wanted) {
      const all = Buffer.concat(chunks);
      wanted = 5 + all.readUInt32BE(1);
      if (length >= wanted) {
        const { events, fragment } = WatchResponse.decode(all.subarray(5, wanted));
        if (events.length > 0) {
          return { bytes: wanted, events: events.length, fragment };
        }
        [chunks, length, wanted] = [[all.subarray(wanted)], length - wanted, 5];
      }
    }
  }
  throw new Error("the watch has ended without events");
}

function peakMib({ process: { pid } }: NodeProbe): number {
  return memoryMib(pid)?.peak ?? 0;
}

fullOnly?.it("sends 500,000 deletions whole or in fragments, or ends the watch", async () => {
  const count = 500_000;
  const node = await startWithKeys({ count, valueBytes: 0, limitMib: 256 });
  const fragmented = await watchWithLimit(node, { fragment: true });
  const revision = await deleteAll(node);
  expect(await countKeys(fragmented, revision)).toBe(count);

  // The events take 12 MB, and more than 20 MiB with the previous records.
  const whole = await firstEvents(node, { startRevision: revision });
  expect(whole).toMatchObject({ events: count, fragment: false });
  const ended = await watchWithLimit(node, { startRevision: revision, prevKv: true });
  expect(await ended.receive()).toMatchObject({ events: [], compactRevision: revision + 1 });
  expect(peakMib(node)).toBeLessThan(256);
});

const WATCHERS = sized({ short: 8, full: 40 });

it(`sends 20 MiB in one response to each of ${WATCHERS} watchers, within its memory limit`, async () => {
  const keys = 14_000;
  const node = await startWithKeys({ count: keys, valueBytes: 1440, limitMib: 256 });
  const revision = 2 + keys / 500;
  const watchers = Array.from({ length: WATCHERS }, (_, watchId) =>
    firstEvents(node, { startRevision: revision, watchId, prevKv: true }),
  );
  expect(await deleteAll(node)).toBe(revision);

  for (const { bytes, ...response } of await Promise.all(watchers)) {
    expect(response).toEqual({ events: keys, fragment: false });
    expect(bytes).toBeGreaterThan(19.5 * MIB);
  }
  expect(peakMib(node)).toBeLessThan(256);

  const limited = await watchWithLimit(node, { startRevision: revision, prevKv: true });
  await expect(limited.receive()).rejects.toThrow(/larger than max/);
  const request = { startRevision: revision, prevKv: true, fragment: true };
  const fragmented = await watchWithLimit(node, request);
  expect(await countKeys(fragmented, revision)).toBe(keys);
});

it("sends a large revision as one line of the JSON gateway", async () => {
  const keys = 12_000;
  const node = await startWithKeys({ count: keys, valueBytes: 500, limitMib: 256 });
  const revision = await deleteAll(node);
  const range = { key: btoa("k"), range_end: btoa("l") };
  const { body } = await fetch(`http://${node.process.addresses.client}/v3/watch`, {
    method: "POST",
    body: JSON.stringify({ create_request: { ...range, start_revision: revision, prev_kv: true } }),
  });
  let text = "";
  for await (const piece of body!.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (piece.endsWith("]}}\n")) {
      break;
    }
  }

  const { result } = JSON.parse(text.split("\n")[1]!) as { result: { events: unknown[] } };
  expect(Object.keys(result)).toEqual(["header", "events"]);
  expect(result.events).toHaveLength(keys);
});
