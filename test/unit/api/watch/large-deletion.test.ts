import { Buffer } from "node:buffer";
import { expect, it } from "vitest";
import { REVISION_CHANGES_MAX } from "../../../../src/state-machine/kv/reading/changes.ts";
import type { WatchClient } from "../../../support/watch-client.ts";
import { put } from "../../../support/kv-driver.ts";
import { WatchDriver } from "./watch-driver.ts";

/** The events of their deletion are read in two parts. */
const KEYS = REVISION_CHANGES_MAX + 10;

function name(number: number): string {
  return `k${String(number).padStart(6, "0")}`;
}

/**
 * One response as etcd's Go client puts it together from fragments: it would drop what comes
 * between them.
 */
async function receiveWhole(client: WatchClient): Promise<{
  readonly watchId: number;
  /** `revision:key` of each event. */
  readonly events: readonly string[];
  readonly fragments: number;
}> {
  const events: string[] = [];
  let watchId: number | null = null;
  for (let fragments = 1; ; fragments += 1) {
    const response = await client.receive();
    watchId ??= response!.watchId;
    expect(response!.watchId).toBe(watchId);
    for (const { kv } of response!.events) {
      events.push(`${kv!.modRevision}:${Buffer.from(kv!.key!).toString()}`);
    }
    if (!response!.fragment) {
      return { watchId, events, fragments };
    }
  }
}

/** Deletes all keys at one revision, which is returned. */
async function deleteAll({ kv }: WatchDriver): Promise<number> {
  const revision = kv.machine.revision();
  const counted = { revision, keys: KEYS };
  const range = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };
  expect(await kv.done({ type: "deleteLargeRange", ...range, counted })).toMatchObject({
    deleted: KEYS,
  });
  return revision + 1;
}

const ALL_KEYS = Array.from({ length: KEYS }, (_, number) => name(number));

it("all deletions of a large range reach a watch as one revision, in fragments if it likes", async () => {
  // A shortage of memory is no reason to split a revision.
  const watch = await WatchDriver.create({ messagesBytesMax: 100_000 });
  const { kv } = watch;
  await kv.apply(...ALL_KEYS.map((key) => put(key)));
  const client = watch.open();
  client.create({ watchId: 1, key: "a", rangeEnd: "z" });
  client.create({ watchId: 2, key: name(7) });
  client.create({ watchId: 3, key: "z" });
  client.create({ watchId: 4, key: "k", rangeEnd: "l", fragment: true });
  await client.take(4);

  const deleted = await deleteAll(watch);
  await kv.apply(put(name(9), "new"), put("z", "new"));
  await kv.sweep();

  const told = new Map<number, string[]>([1, 2, 3, 4].map((id) => [id, []]));
  const fragmentsMost = new Map<number, number>();
  for (let left = 2 * KEYS + 4; left > 0;) {
    const { watchId, events, fragments } = await receiveWhole(client);
    told.get(watchId)!.push(...events);
    fragmentsMost.set(watchId, Math.max(fragmentsMost.get(watchId) ?? 0, fragments));
    left -= events.length;
  }

  expect(Object.fromEntries(fragmentsMost)).toEqual({ 1: 1, 2: 1, 3: 1, 4: 2 });
  for (const id of [1, 4]) {
    expect(told.get(id)!.slice(0, KEYS).toSorted()).toEqual(
      ALL_KEYS.map((key) => `${deleted}:${key}`),
    );
    expect(told.get(id)!.slice(KEYS)).toEqual([`${deleted + 1}:${name(9)}`]);
  }
  expect(told.get(2)).toEqual([`${deleted}:${name(7)}`]);
  expect(told.get(3)).toEqual([`${deleted + 2}:z`]);
});

it("a deletion of many small keys arrives whole, even beyond 4 MiB and without memory", async () => {
  const watch = await WatchDriver.create({ messagesBytesMax: 1000 });
  const { kv } = watch;
  // The first page of the deletion is small, and its last ten events take 5 MB.
  const large = "x".repeat(500_000);
  await kv.apply(...ALL_KEYS.map((key, at) => put(key, at < REVISION_CHANGES_MAX ? "" : large)));
  await kv.apply(put("other"));
  const deleted = await deleteAll(watch);
  await kv.sweep();

  const client = watch.open();
  client.create({ key: "k", rangeEnd: "l", startRevision: deleted, prevKv: true });
  await client.next();
  const { events, fragments } = await receiveWhole(client);

  expect(fragments).toBe(1);
  expect(events.toSorted()).toEqual(ALL_KEYS.map((key) => `${deleted}:${key}`));
});

it.each(["range", "lease"])("deleting a large %s delays only overlapping watches", async (kind) => {
  const watch = await WatchDriver.create({ messagesBytesMax: 16 * 1024 * 1024 });
  const { kv } = watch;
  await kv.apply({ type: "leaseGrant", id: 7, ttl: 60 });
  await kv.apply(...ALL_KEYS.map((key) => put(key, "1", { lease: kind === "lease" ? 7 : 0 })));
  const [inside, outside] = [watch.open(), watch.open()];
  inside.create({ key: name(KEYS - 1), rangeEnd: "zz" });
  outside.create({ key: "z" });
  await Promise.all([inside.next(), outside.next()]);

  const deleted = kv.machine.revision() + 1;
  await (kind === "lease" ? kv.apply({ type: "leaseRevoke", id: 7 }) : deleteAll(watch));
  await kv.apply(put("z", "new"));
  const after = deleted + 1;
  expect(await outside.next()).toBe(`0 r${after} | z=new@${after}`);
  outside.requestProgress();
  expect(await outside.next()).toBe(`-1 r${after}`);
  inside.requestProgress();
  expect(await inside.next()).toBe(`-1 r${deleted - 1}`);

  await kv.sweep();
  const events: string[] = [];
  while (events.length < 2) {
    events.push(...(await receiveWhole(inside)).events);
  }
  expect(events).toEqual([`${deleted}:${name(KEYS - 1)}`, `${after}:z`]);
  outside.requestProgress();
  expect(await outside.next()).toBe(`-1 r${after}`);
});
