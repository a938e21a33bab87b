import { randomBytes } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { cp, open as openFile, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import { postponeTails } from "../../../src/model/key-value.ts";
import { NOTHING } from "../../compliance/storage.ts";
import { eventually } from "../../support/eventually.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import {
  applyPut,
  entryWith,
  filesIn,
  get,
  HEAD,
  NO_WRITES,
  open,
  openMember,
  put,
  rowOf,
  VALUE_BYTES,
} from "../../support/value-store.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const FIRST_FILE = "000001.values";

let scratch: string;
let folder: string;

beforeEach(async () => {
  scratch = await createTempFolder("raft-value-files-");
  folder = join(scratch, "data");
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(scratch, { recursive: true, force: true });
});

/** They would keep their space. Only Linux tells. */
function deletedButOpen(): readonly string[] {
  const links = process.platform === "linux" ? readdirSync("/proc/self/fd") : [];
  return links.filter((name) => {
    const stats = statSync(`/proc/self/fd/${name}`, { throwIfNoEntry: false });
    return stats?.nlink === 0 && stats.size >= MIB && stats.size < MIB + 2 * VALUE_BYTES;
  });
}

/** Overwrites a key until the first file is full, and compacts the log. */
async function fillFirstFile(storage: RocksDbStorage): Promise<void> {
  for (let bytes = 0; bytes <= MIB; bytes += VALUE_BYTES) {
    await put(storage, { key: "overwritten", value: randomBytes(VALUE_BYTES) });
  }
  await storage.compact(storage.lastIndex());
}

async function collectFirstFile(storage: RocksDbStorage): Promise<void> {
  while ((await filesIn(folder)).includes(FIRST_FILE)) {
    await storage.reclaim();
  }
}

describe("large values", () => {
  it("are written once, and read by log, rows and scans, also after a restart", async () => {
    const storage = await openMember(folder);
    const values = Array.from({ length: 20 }, () => randomBytes(VALUE_BYTES));
    for (const [at, value] of values.entries()) {
      await put(storage, { key: `key ${at}`, value });
    }
    const check = (opened: RocksDbStorage): void => {
      for (const [at, value] of values.entries()) {
        expect(get(opened, `key ${at}`).equals(rowOf(value))).toBe(true);
        const read = opened.entries(at + 1, at + 2, Number.MAX_SAFE_INTEGER);
        const [entry] = read.kind === "entries" ? read.entries : [];
        expect(Buffer.from(entry?.data ?? []).equals(entryWith(at + 1, value).data)).toBe(true);
      }
      const rows = opened.readRows({
        keys: values.map((_, at) => Buffer.from(`key ${at}`)),
        bytesMax: 3 * VALUE_BYTES,
      });
      expect(rows.filter((row) => row !== undefined)).toHaveLength(3);
      const view = opened.stateView();
      const scanned = view.scan({ start: Buffer.from("key"), end: null, limit: 100 });
      expect(scanned.map(({ value }) => value.length)).toEqual(
        values.map(() => HEAD.length + VALUE_BYTES),
      );
      const heads = view.scan({
        start: Buffer.from("key"),
        end: null,
        limit: 100,
        areHeadsEnough: true,
      });
      expect(heads.every(({ value }) => HEAD.equals(value))).toBe(true);
      view.close();
    };
    check(storage);
    await storage.close();
    const sizes = await Promise.all(
      (await filesIn(folder)).map(async (name) => (await stat(join(folder, name))).size),
    );
    expect(sizes.reduce((all, size) => all + size, 0)).toBeLessThan(21 * VALUE_BYTES);

    const again = await open(folder);
    check(again);
    await again.close();
  });

  it("that were torn before they were acknowledged are cut off with their entries", async () => {
    const storage = await openMember(folder);
    const kept = randomBytes(VALUE_BYTES);
    await put(storage, { key: "kept", value: kept });
    const index = storage.lastIndex() + 1;
    const entries = [0, 1, 2].map((at) => entryWith(index + at, randomBytes(VALUE_BYTES)));
    await storage.writeBatch({ ...NOTHING, entries, commitIndex: index + 2 });
    const crashed = join(scratch, "crashed");
    await cp(folder, crashed, { recursive: true });
    await storage.close();
    const [file = ""] = await filesIn(crashed);
    const { size } = await stat(join(crashed, file));
    await truncate(join(crashed, file), size - VALUE_BYTES - 100);

    const warnings: string[] = [];
    const again = await open(crashed, { warnings });
    expect(warnings).toContainEqual(
      expect.stringContaining("a crash or power failure tore values"),
    );
    expect(again.lastIndex()).toBe(index);
    expect(again.initialState().hardState.commit).toBe(index);
    await put(again, { key: "next", value: kept });
    expect(get(again, "kept").equals(rowOf(kept))).toBe(true);
    await again.close();
    await (await open(crashed)).close();
  });

  it("that are damaged are reported, never returned", async () => {
    const storage = await openMember(folder);
    // A random value could already have the byte that is written over it.
    await put(storage, { key: "damaged", value: Buffer.alloc(VALUE_BYTES, "v") });
    await put(storage, { key: "whole", value: randomBytes(VALUE_BYTES) });
    const [file = ""] = await filesIn(folder);
    const handle = await openFile(join(folder, file), "r+");
    await handle.write(Buffer.from("x"), 0, 1, 500);
    await handle.close();
    expect(() => get(storage, "damaged")).toThrow("do not match their checksum");
    await storage.close();
    const again = await open(folder);
    const [{ owner } = { owner: null }] = again.checks.takeReports(10) ?? [];
    const index = owner?.kind === "entry" ? owner.index : 0;
    expect(again.entries(index, index + 2, Infinity)).toEqual({ kind: "damaged" });
    expect(again.entries(index + 1, index + 2, Infinity)).toMatchObject({ kind: "entries" });
    expect(() => get(again, "damaged")).toThrow("do not match their checksum");
    await again.close();
  });

  it("that are overwritten give their space back, and open views keep theirs", async () => {
    const storage = await openMember(folder);
    const values = new Map<string, Buffer>();
    const first = randomBytes(VALUE_BYTES);
    await put(storage, { key: "key 0", value: first });
    const view = storage.stateView();
    for (let round = 0; round < 1500; round += 1) {
      const key = `key ${round % 50}`;
      const value = randomBytes(VALUE_BYTES);
      await put(storage, { key, value });
      values.set(key, value);
      if (round % 100 === 99) {
        await storage.compact(storage.lastIndex() - 10);
      }
      await storage.reclaim();
    }
    expect(Buffer.from(view.get(Buffer.from("key 0")) ?? []).equals(rowOf(first))).toBe(true);
    const before = (await filesIn(folder)).length;
    view.close();
    expect((await filesIn(folder)).length).toBeLessThan(before);
    const files = await filesIn(folder);
    // 24 MB were written, of which 0.8 MB are in use.
    expect(files.length).toBeLessThan(8);
    await eventually(() => expect(deletedButOpen()).toEqual([]));
    for (const [key, value] of values) {
      expect(get(storage, key).equals(rowOf(value))).toBe(true);
    }
    await storage.close();
    const again = await open(folder);
    for (const [key, value] of values) {
      expect(get(again, key).equals(rowOf(value))).toBe(true);
    }
    await again.close();
  });

  it("that another thread is to read keep their file, although the view is closed", async () => {
    const storage = await openMember(folder);
    const value = randomBytes(VALUE_BYTES);
    await put(storage, { key: "overwritten", value });
    const view = storage.stateView();
    await fillFirstFile(storage);
    await fillFirstFile(storage);
    const removals = vi.spyOn(ValueFiles.prototype, "remove");
    while (!removals.mock.calls.some(([file]) => file === 1)) {
      await storage.reclaim();
    }
    slowDownDisk();
    const { result: rows, readTails } = postponeTails(view, () =>
      Array.from({ length: 30 }, () => view.get(Buffer.from("overwritten"))),
    );

    const reading = readTails();
    view.close();
    expect(await filesIn(folder)).toContain(FIRST_FILE);
    await reading;

    expect(rows.every((row) => row !== null && rowOf(value).equals(row))).toBe(true);
    expect(await filesIn(folder)).not.toContain(FIRST_FILE);
    await storage.close();
  });

  it("that wait for another thread are not read once the store is closed", async () => {
    const storage = await openMember(folder);
    await put(storage, { key: "key", value: randomBytes(VALUE_BYTES) });
    const view = storage.stateView();
    slowDownDisk();
    const { readTails } = postponeTails(view, () =>
      Array.from({ length: 2000 }, () => view.get(Buffer.from("key"))),
    );

    const refused = expect(readTails()).rejects.toMatchObject({ code: "CLOSED" });
    view.close();
    await storage.close();

    await refused;
  });

  it("that are being moved survive the end of the process at any moment", async () => {
    const storage = await openMember(folder);
    const values = new Map<string, Buffer>();
    for (let round = 0; round < 600; round += 1) {
      // Some stay for ever, and are moved when the others of their file are gone.
      const key = round % 5 === 0 ? `lasting ${round}` : `key ${round % 40}`;
      const value = randomBytes(VALUE_BYTES);
      await put(storage, { key, value });
      values.set(key, value);
      if (round % 50 === 49) {
        await storage.compact(storage.lastIndex() - 120);
      }
      await storage.reclaim();
      if (round >= 300 && round % 29 === 0) {
        const copy = join(scratch, `killed ${round}`);
        await cp(folder, copy, { recursive: true });
        const killed = await open(copy);
        for (const [name, last] of values) {
          expect(get(killed, name).equals(rowOf(last)), `${name} after ${round}`).toBe(true);
        }
        await killed.close();
        await rm(copy, { recursive: true });
      }
    }
    await storage.close();
  });

  it("of compacted entries are not read with the entries after them", async () => {
    const storage = await openMember(folder);
    const entries = [entryWith(1, randomBytes(MIB)), entryWith(2, Buffer.from("small"))];
    await storage.writeBatch({ ...NOTHING, entries, commitIndex: 1 });
    await storage.apply({ ...NO_WRITES, appliedIndex: 1 });
    await storage.compact(1);
    await collectFirstFile(storage);
    await storage.close();

    const again = await open(folder);
    const replacing = { ...entryWith(2, Buffer.from("other")), term: 2 };
    expect(again.entries(2, 3, MIB)).toMatchObject({ entries: [{ index: 2, term: 1 }] });
    await again.writeBatch({ ...NOTHING, entries: [replacing] });
    expect(again.term(2)).toEqual({ kind: "term", term: 2 });
    await again.close();
  });

  it("are moved for each row, also if two entries were the same memory", async () => {
    const storage = await openMember(folder);
    const value = randomBytes(VALUE_BYTES);
    const first = entryWith(1, value);
    const second = { ...first, index: 2 };
    await storage.writeBatch({ ...NOTHING, entries: [first, second], commitIndex: 2 });
    await applyPut(storage, first, "first");
    await applyPut(storage, second, "second");
    await fillFirstFile(storage);
    await collectFirstFile(storage);

    expect(get(storage, "first").equals(rowOf(value))).toBe(true);
    expect(get(storage, "second").equals(rowOf(value))).toBe(true);
    await storage.close();
  });

  it("that are being moved may be given up with the state", async () => {
    const storage = await openMember(folder);
    await put(storage, { key: "moved", value: randomBytes(VALUE_BYTES) });
    await fillFirstFile(storage);
    const read = vi.spyOn(ValueFiles.prototype, "readTogether");
    while (read.mock.calls.length === 0) {
      await storage.reclaim();
    }
    await storage.giveUpState();
    for (let iteration = 0; iteration < 20; iteration += 1) {
      await storage.reclaim();
    }

    expect(await filesIn(folder)).not.toContain(FIRST_FILE);
    await storage.close();
  });

  it("count as damaged, not torn, once any later batch was written", async () => {
    const storage = await openMember(folder);
    await storage.writeBatch({ ...NOTHING, entries: [entryWith(1, randomBytes(VALUE_BYTES))] });
    await storage.writeBatch({ ...NOTHING, entries: [entryWith(2, Buffer.from("small"))] });
    await storage.close();
    const file = join(folder, FIRST_FILE);
    for (const damage of [() => truncate(file, 100), () => rm(file)]) {
      await damage();
      const again = await open(folder);
      expect(again.lastIndex()).toBe(2);
      expect(again.entries(1, 3, Infinity)).toEqual({ kind: "damaged" });
      expect(again.checks.takeReports(10)).toMatchObject([{ owner: { kind: "entry", index: 1 } }]);
      await again.close();
    }
  });

  it("are read by a tool that opens the store without writing any", async () => {
    const storage = await openMember(folder);
    const value = randomBytes(VALUE_BYTES);
    await put(storage, { key: "key", value });
    await storage.close();
    const again = await open(folder, { hasValueFiles: false });

    expect(get(again, "key").equals(rowOf(value))).toBe(true);
    await again.close();
  });
});

it("returns another state machine's rows as they are, whatever byte they begin with", async () => {
  const storage = await openMember(folder, false);
  const rows = Array.from({ length: 256 }, (_, byte) => ({
    key: Buffer.of(byte),
    value: Buffer.alloc(40, byte),
  }));
  await storage.writeBatch({ ...NOTHING, entries: [entryWith(1, HEAD)], commitIndex: 1 });
  const stateWrites = rows.map((row) => ({ op: "put", ...row }) as const);
  await storage.apply({ ...NO_WRITES, appliedIndex: 1, stateWrites });
  const view = storage.stateView();
  const values = rows.map(({ value }) => value);
  const keys = rows.map(({ key }) => key);

  expect(keys.map((key) => view.get(key))).toEqual(values);
  expect(storage.readRows({ keys, bytesMax: MIB })).toEqual(values);
  expect(view.scan({ start: Buffer.of(0), end: null, limit: 256, areHeadsEnough: true })).toEqual(
    rows,
  );
  view.close();
  await storage.close();
});
