import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { UNREAD_MS } from "../../../../src/grpc/unread-limit.ts";
import { etcdserverpb, mvccpb } from "../../../../src/gen/proto.js";
import { LARGE_TXN } from "../../../../src/state-machine/kv/commands/operations.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { type FakeContext, fakeContext } from "../../../support/service-fakes.ts";
import type { WatchClient } from "../../../support/watch-client.ts";
import { txn, WatchDriver } from "./watch-driver.ts";

const { NOPUT, NODELETE } = etcdserverpb.WatchCreateRequest.FilterType;
const { DELETE } = mvccpb.Event.EventType;
const MEGABYTE = "x".repeat(1_000_000);

function keys(prefix: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${String(at).padStart(5, "0")}`);
}

/** Creates a watch, by default of the keys from `a` to `y` with their previous values. */
async function watching(
  watch: WatchDriver,
  request: Parameters<WatchClient["create"]>[0] = {},
  context: FakeContext = fakeContext({}),
): Promise<WatchClient> {
  const client = watch.open(context);
  client.create({ key: "a", rangeEnd: "z", prevKv: true, ...request });
  expect(await client.next()).toMatch(/created$/);
  return client;
}

/** Receives responses until one is not marked as a fragment. */
async function receiveParts(client: WatchClient): Promise<readonly etcdserverpb.WatchResponse[]> {
  const parts = [(await client.receive())!];
  while (parts.at(-1)!.fragment) {
    parts.push((await client.receive())!);
  }
  return parts;
}

/**
 * Describes each response by its header and the number of each kind of event, as in `r3: 2 put@3`.
 */
function summarize(responses: readonly etcdserverpb.WatchResponse[]): readonly string[] {
  return responses.map(({ header, events }) => {
    const counts = new Map<string, number>();
    for (const { type, kv } of events) {
      const kind = `${type === DELETE ? "delete" : "put"}@${kv!.modRevision}`;
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
    }
    const kinds = [...counts].map(([kind, count]) => `${count} ${kind}`);
    return `r${header!.revision}: ${kinds.join(", ")}`;
  });
}

async function nextRevision(client: WatchClient): Promise<readonly string[]> {
  return summarize(await receiveParts(client));
}

/** The response that ends a watch whose events of this revision are too large. */
function endedAt(revision: number): string {
  return `0 r0 canceled compacted ${revision + 1} etcdserver: the events of revision ${revision} exceed 20 MiB: read the keys again, or watch with the option fragment`;
}

async function deleteLarge({ kv }: WatchDriver, count: number): Promise<void> {
  const counted = { revision: kv.machine.revision(), keys: count };
  const range = { key: Buffer.from("a"), rangeEnd: Buffer.from("b") };
  await kv.done({ type: "deleteLargeRange", ...range, counted });
  await kv.sweep();
}

it("sends a transaction of more than one page in one response, whatever the watch selects", async () => {
  const watch = await WatchDriver.create({ messagesBytesMax: MIB });
  const { kv } = watch;
  const old = keys("b", 5000).map((key, at) => put(key, at < 4995 ? "" : MEGABYTE));
  await kv.done({ ...txn(...old), ...LARGE_TXN });
  await kv.done(put("small"));
  const requests = [{}, { prevKv: false }, { filters: [NODELETE] }, { key: "b" }];
  const live = await Promise.all(requests.map((request) => watching(watch, request)));
  const puts = keys("a", 6010).map((key) => put(key));
  await kv.done({ ...txn(...puts, remove("b", "c"), put("c")), ...LARGE_TXN });

  const all = ["r4: 6011 put@4, 5000 delete@4"];
  const expected = [all, all, ["r4: 6011 put@4"], ["r4: 5000 delete@4, 1 put@4"]];
  const receiveAndLeave = async (client: WatchClient): Promise<readonly string[]> => {
    const summary = await nextRevision(client);
    await client.leave();
    return summary;
  };
  expect(await Promise.all(live.map(receiveAndLeave))).toEqual(expected);
  // The cache of events has gone with the last watch, so these watches read from the store.
  for (const [at, request] of requests.entries()) {
    const late = await watching(watch, { ...request, startRevision: 4 });
    expect(await receiveAndLeave(late)).toEqual(expected[at]);
  }
  const deletions = await watching(watch, { filters: [NOPUT], startRevision: 4 });
  expect(await nextRevision(deletions)).toEqual(["r4: 5000 delete@4"]);
});

it("sends a deletion of just under 20 MiB in one response", async () => {
  const watch = await WatchDriver.create();
  await watch.kv.apply(...keys("a", 20).map((key) => put(key, MEGABYTE)), put("b", MEGABYTE));
  await deleteLarge(watch, 20);

  // The revision before the deletion does not count towards its size.
  const client = await watching(watch, { startRevision: 22 });
  expect(await nextRevision(client)).toEqual(["r22: 1 put@22"]);
  expect(await nextRevision(client)).toEqual(["r23: 20 delete@23"]);
});

it("ends only the watches for which a deletion exceeds 20 MiB, after their earlier events", async () => {
  const watch = await WatchDriver.create();
  await watch.kv.apply(...keys("a", 21).map((key) => put(key, MEGABYTE)), put("small", "1"));
  await deleteLarge(watch, 21);

  const client = await watching(watch, { startRevision: 23 });
  client.create({ key: "small", watchId: 1 });
  client.requestProgress();
  expect(await client.take(4)).toEqual([
    "1 r24 created",
    "0 r23 | small=1@23",
    endedAt(24),
    "-1 r24",
  ]);

  // A client that resumes after its last event is told again, instead of missing the deletion.
  expect(await (await watching(watch, { startRevision: 24 })).next()).toBe(endedAt(24));
  const atCompactRevision = await watching(watch, { startRevision: 25 });
  await watch.kv.done(put("small", "2"));
  expect(await atCompactRevision.next()).toBe("0 r25 | small=2@25 was small=1@23");
  expect(await client.next()).toBe("1 r25 | small=2@25");

  for (const [request, count] of [
    [{ prevKv: false }, 21],
    [{ key: "a00001" }, 20],
    [{ fragment: true }, 21],
  ] as const) {
    const other = await watching(watch, { rangeEnd: "b", startRevision: 24, ...request });
    const events = (await receiveParts(other)).flatMap((part) => part.events);
    expect(events.map(({ kv }) => kv!.modRevision)).toEqual(Array(count).fill(24));
    await other.leave();
  }
});

it("ends live watches at a transaction beyond 20 MiB, which it reads once for all", async () => {
  const watch = await WatchDriver.create({ messagesBytesMax: MIB, historyBytesMax: MIB });
  const hub = watch.hubs.of(watch.kv.machine);
  const after = await watching(watch, { key: "z", rangeEnd: "zz" });
  const live = await Promise.all(Array.from({ length: 4 }, () => watching(watch)));
  await watch.kv.done(txn(...keys("a", 22).map((key) => put(key, MEGABYTE))));

  expect(await Promise.all(live.map((client) => client.next()))).toEqual(Array(4).fill(endedAt(2)));
  const rowsOfAll = hub.rowsRead;
  expect(await (await watching(watch, { startRevision: 2 })).next()).toBe(endedAt(2));
  expect(rowsOfAll).toBeLessThan(2 * (hub.rowsRead - rowsOfAll));
  // The ended watches have given back the slot for large responses.
  await watch.kv.done(txn(...keys("z", 5).map((key) => put(key, MEGABYTE))));
  expect(await nextRevision(after)).toEqual(["r3: 5 put@3"]);
});

describe("a revision that exceeds the memory for undelivered events", () => {
  const WHOLE = ["r2: 9 put@2"];

  async function setup(): Promise<WatchDriver> {
    const watch = await WatchDriver.create({ messagesBytesMax: MIB, historyBytesMax: MIB });
    await watch.kv.done(txn(...keys("t/a", 9).map((key) => put(key, MEGABYTE))));
    return watch;
  }

  /** Opens a watch whose response is built and then left unread. */
  async function stall(watch: WatchDriver): Promise<{ client: WatchClient; context: FakeContext }> {
    const context = fakeContext({});
    const client = await watching(watch, { startRevision: 2 }, context);
    expect(await nextRevision(client)).toEqual(WHOLE);
    return { client, context };
  }

  async function letStreamsRun(): Promise<void> {
    for (let iteration = 0; iteration < 20; iteration += 1) {
      await yieldToIo();
    }
  }

  it("waits for one slow client at a time, which is disconnected if others wait too long", async () => {
    const watch = await setup();
    const slow = await stall(watch);
    const received: (readonly string[])[] = [];
    const waiting = await watching(watch, { startRevision: 2 });
    const receiving = nextRevision(waiting).then((summary) => received.push(summary));
    const small = await watching(watch, { key: "z", rangeEnd: "" });
    await watch.kv.done(put("z", "1"));
    expect(await small.next()).toBe("0 r3 | z=1@3");
    await letStreamsRun();
    expect(received).toEqual([]);

    watch.clock.advance(UNREAD_MS.watchMessage - 1);
    expect(slow.context.isDestroyed).toBe(false);
    watch.clock.advance(1);
    expect(slow.context.isDestroyed).toBe(true);
    await slow.client.leave();
    await receiving;
    expect(received).toEqual([["r3: 9 put@2"]]);
  });

  it("leaves a slow client alone once the watch that waited for it is cancelled", async () => {
    const watch = await setup();
    const slow = await stall(watch);
    const waiting = await watching(watch, { startRevision: 2 });
    const response = waiting.next();
    await letStreamsRun();
    waiting.cancel(0);
    expect(await response).toBe("0 r2 canceled");

    watch.clock.advance(2 * UNREAD_MS.watchMessage);
    expect(slow.context.isDestroyed).toBe(false);
  });

  it("frees its memory if a compaction ends the watch while it waits", async () => {
    const watch = await setup();
    const slow = await stall(watch);
    const response = (await watching(watch, { startRevision: 2 })).next();
    await letStreamsRun();
    await watch.kv.apply(put("z"), put("z"), { type: "compact", revision: 4 });
    await slow.client.leave();
    expect(await response).toBe("0 r0 canceled compacted 4");

    await watch.kv.done(txn(...keys("a", 5).map((key) => put(key, MEGABYTE))));
    expect(await nextRevision(await watching(watch, { startRevision: 5 }))).toEqual([
      "r5: 5 put@5",
    ]);
  });

  it("is read once for equal watches, and never shared with different ones", async () => {
    const watch = await setup();
    const slow = await stall(watch);
    const hub = watch.hubs.of(watch.kv.machine);
    const rowsOfOne = hub.rowsRead;
    // The count of rows would begin again once the last watch has ended.
    await watching(watch, { key: "z", rangeEnd: "" });
    const tenant = { prefix: "t/", secret: 1, since: 0 };
    const all = { key: "t/a", rangeEnd: "t/b", startRevision: 2 };
    const responses: Promise<string>[] = [];
    for (const [request, context] of [
      ...Array.from({ length: 4 }, () => [all, {}] as const),
      [{ ...all, key: "a", rangeEnd: "b" }, { caller: { kind: "cluster", tenant } }],
      [all, {}],
      [{ ...all, rangeEnd: "t/a00008" }, {}],
    ] as const) {
      const client = await watching(watch, request, fakeContext(context));
      responses.push(
        client.next().then(async (response) => {
          await client.leave();
          return response;
        }),
      );
      await letStreamsRun();
    }
    const rowsBefore = hub.rowsRead;
    await slow.client.leave();

    const response = (prefix: string, count: number): string =>
      ["0 r2", ...keys(prefix, count).map((key) => `${key}=1000000 bytes@2`)].join(" | ");
    expect(await Promise.all(responses)).toEqual([
      ...Array<string>(4).fill(response("t/a", 9)),
      response("a", 9),
      response("t/a", 9),
      response("t/a", 8),
    ]);
    expect(hub.rowsRead - rowsBefore).toBeLessThanOrEqual(4 * rowsOfOne);
  });
});
