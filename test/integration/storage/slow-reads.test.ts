import { randomBytes } from "node:crypto";
import { rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import { createKvServiceHarness, type KvServiceHarness } from "../../support/kv-service-harness.ts";
import { callUnary, fakeContext } from "../../support/service-fakes.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const { SortOrder, SortTarget } = pb.RangeRequest;
const KEYS = 500;
const keyOf = (at: number): Buffer => Buffer.from(`k${String(at).padStart(3, "0")}`);
const ONE = { key: keyOf(7) };
const FEW = { key: keyOf(0), rangeEnd: keyOf(100) };
const ALL = { key: keyOf(0), rangeEnd: keyOf(KEYS) };

let folder: string;
let storage: RocksDbStorage;
let onDisk: KvServiceHarness;
let inMemory: KvServiceHarness;

beforeEach(async () => {
  folder = await createTempFolder("raft-slow-reads-");
  storage = await RocksDbStorage.open({
    ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
    path: folder,
    hasValueFiles: true,
  });
  const memory = { keyBytesMax: 2 * MIB, rangeBytesMax: 16 * MIB };
  onDisk = await createKvServiceHarness({ ...memory, storage });
  inMemory = await createKvServiceHarness(memory);
  // Each key is written, and every third one again. Every tenth value is short.
  const numbers = Array.from({ length: KEYS }, (_, at) => at);
  const written = [...numbers, ...numbers.filter((at) => at % 3 === 0)];
  while (written.length > 0) {
    const success = written.splice(0, 50).map((at) => ({
      requestPut: { key: keyOf(at), value: randomBytes(at % 10 === 0 ? 100 : 12_000 + at) },
    }));
    for (const { service } of [onDisk, inMemory]) {
      await callUnary(service, "Txn", pb.TxnRequest.encode({ success }).finish());
    }
  }
});

afterEach(async () => {
  vi.restoreAllMocks();
  await storage.close();
  await rm(folder, { recursive: true });
});

async function range(
  { service }: KvServiceHarness,
  request: pb.RangeRequest.$Properties,
): Promise<Buffer> {
  const context = fakeContext({});
  try {
    const message = pb.RangeRequest.encode(request).finish();
    return Buffer.from(await callUnary(service, "Range", message, context));
  } finally {
    context.end();
  }
}

/** Returns the reads in other threads from now on. */
async function noticeSlowDisk(): Promise<ReturnType<typeof slowDownDisk>> {
  const handedOver = slowDownDisk();
  await range(onDisk, { ...FEW, limit: 10 });
  handedOver.mockClear();
  return handedOver;
}

describe("large values on a slow disk", () => {
  it.each([
    ["a key", ONE],
    ["a short list", FEW],
    ["a short list at an older revision", { ...FEW, revision: 11 }],
    ["a short list in reverse", { ...FEW, sortOrder: SortOrder.DESCEND }],
    ["a short list of some revisions", { ...FEW, minModRevision: 3 }],
    ["a long list", ALL],
    ["a page of it", { ...ALL, limit: 450 }],
    ["a long list at an older revision", { ...ALL, revision: 11 }],
  ])("are read by other threads for %s", async (_, request) => {
    const handedOver = await noticeSlowDisk();
    const expected = await range(inMemory, request);

    // A list that is repeated fills the cache, and then uses it.
    for (let round = 0; round < 3; round += 1) {
      expect((await range(onDisk, request)).equals(expected)).toBe(true);
    }
    const { kvs } = pb.RangeResponse.decode(expected);
    const values = handedOver.mock.calls.flatMap(([run]) => run);
    expect(values.length).toBeGreaterThan(2 * kvs.length);
  });

  it.each([
    ["sorted by value", { ...FEW, sortTarget: SortTarget.VALUE, sortOrder: SortOrder.ASCEND }],
    ["of keys, sorted by value", { ...FEW, sortTarget: SortTarget.VALUE, keysOnly: true }],
    ["of some revisions, and long", { ...ALL, minModRevision: 3 }],
    ["of one key at an older revision", { ...ONE, revision: 11 }],
  ])("are right in a list %s", async (_, request) => {
    await noticeSlowDisk();

    expect((await range(onDisk, request)).equals(await range(inMemory, request))).toBe(true);
  });

  it("are not read for a list of keys", async () => {
    const reads = vi.spyOn(ValueFiles.prototype, "readInto");
    const request = { ...ALL, keysOnly: true };

    expect((await range(onDisk, request)).equals(await range(inMemory, request))).toBe(true);
    expect(reads).not.toHaveBeenCalled();
  });

  it.each([
    ["a key", ONE],
    ["a short list", FEW],
    ["a long list", ALL],
  ])("give %s no answer if they are damaged, and do not stop the node", async (_, request) => {
    const handedOver = await noticeSlowDisk();
    await truncate(join(folder, "000001.values"), 0);

    await expect(range(onDisk, request)).rejects.toMatchObject({
      message: expect.stringContaining("a stored value is damaged"),
      cause: { message: expect.stringContaining("do not match their checksum") },
    });
    expect(handedOver).toHaveBeenCalled();
    expect(onDisk.fatalErrors).toEqual([]);
  });
});
