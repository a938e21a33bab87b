import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it, vi } from "vitest";
import { withLazyVersion } from "../../../../src/state-machine/rows/lazy-version.ts";
import { KIB, MIB } from "../../../../src/utils/byte-units.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { txn, WatchDriver } from "./watch-driver.ts";

setFlagsFromString("--expose-gc");
const collect: (options?: { type: "minor" }) => void = runInNewContext("gc");

const ROUNDS = 40;
const VALUE = "v".repeat(64 * KIB);

/** Returns how many times the value's size has survived the young collection after each round. */
async function survivors(round: () => unknown): Promise<number> {
  await round();
  // Buffers are freed in the background, which the next collection waits for.
  collect();
  collect();
  const before = process.memoryUsage().arrayBuffers;
  for (let done = 0; done < ROUNDS; done += 1) {
    await round();
    collect({ type: "minor" });
  }
  collect({ type: "minor" });
  return (process.memoryUsage().arrayBuffers - before) / VALUE.length;
}

async function watched() {
  const driver = await WatchDriver.create({ historyBytesMax: 64 * MIB }, { isNewest: true });
  const client = driver.open();
  client.create({ key: "a", prevKv: true });
  await client.next();
  return { driver, client };
}

it("frees an applied entry and its delivered event in a young collection", async () => {
  const { driver, client } = await watched();

  const count = await survivors(async () => {
    await driver.kv.done(put("a", VALUE));
    expect(await client.next()).toContain(`a=${VALUE.length} bytes`);
  });

  expect(count).toBeLessThan(ROUNDS / 4);
});

it("keeps an event for a slower watch, and reads it from the store for one that resumes", async () => {
  const { driver, client } = await watched();
  const slower = driver.open();
  slower.create({ key: "a", prevKv: true });
  await slower.next();
  const readChanges = vi.spyOn(driver.kv.machine, "readChanges");
  for (let count = 0; count < 2; count += 1) {
    await driver.kv.done(put("a", VALUE));
    await client.next();
  }
  const event = "a=65536 bytes@3 was a=65536 bytes@2";

  expect((await slower.take(2)).at(-1)).toContain(event);
  expect(readChanges).not.toHaveBeenCalled();

  for (const resumed of [driver.open(), driver.open()]) {
    resumed.create({ key: "a", prevKv: true, startRevision: 3 });
    expect((await resumed.take(2)).at(-1)).toContain(event);
  }
  expect(readChanges).toHaveBeenCalledOnce();
});

it("replays a delivered put that its own transaction has deleted", async () => {
  const { driver, client } = await watched();
  await driver.kv.done(txn(put("a", "undone"), remove("a", "\0")));
  const live = await client.next();
  const resumed = driver.open();

  resumed.create({ key: "a", prevKv: true, startRevision: 2 });

  expect(live).toContain("a=undone@2 | delete");
  expect((await resumed.take(2)).at(-1)).toBe(live);
});

it("frees what a query's context refers to in a young collection", async () => {
  const count = await survivors(() => {
    const rows = Buffer.from(VALUE);
    const { ...copy } = withLazyVersion({ caller: null }, () => rows.length);
    expect(copy).toEqual({ caller: null, version: VALUE.length });
  });

  expect(count).toBeLessThan(ROUNDS / 4);
});
