import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { toEtcdStatus } from "../../../src/api/status.ts";
import { hashState } from "../../../src/core/state-hash.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { guardStateStore } from "../../../src/process/hosting/guarded-state-store.ts";
import type { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { SpaceWatch } from "../../../src/storage/space/space-watch.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import type { KeyValueView, KeyValueWrite } from "../../../src/model/key-value.ts";
import { NOTHING } from "../../compliance/storage.ts";
import { poll } from "../../support/poll.ts";
import {
  entryWith,
  filesIn,
  get,
  NO_WRITES,
  openMember,
  putAll,
  rowOf,
  VALUE_BYTES,
  VALUES_PER_FILE,
} from "../../support/value-store.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { fillWithBallast } from "../../support/ballast.ts";
import { bytesOf } from "../../support/file-sizes.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

// The volume has 256 MiB. Writes are refused below 32 MiB of free space, and resume at 40 MiB.
// Flushing memtables takes up to 7 MiB for a while, so the tests free that much more than needed.
const VOLUME_BYTES = 256 * MIB;
const VALUE = randomBytes(VALUE_BYTES);
const ROUND_MS = 500;

let folder: string;
let storage: RocksDbStorage;
let nowMs: number;

beforeEach(async () => {
  // Time passes only in rounds, so that a busy machine changes no decision of the store.
  nowMs = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  folder = await createTempFolder("raft-held-space-");
  storage = await openMember(folder);
});

afterEach(async () => {
  await storage.close();
  vi.restoreAllMocks();
  await rm(folder, { recursive: true, force: true });
});

async function rounds(count: number, each: () => void = () => {}): Promise<void> {
  for (let round = 0; round < count; round += 1) {
    nowMs += ROUND_MS;
    each();
    await storage.reclaim();
    await sleep(2);
  }
}

async function roundsUntil(
  isDone: () => boolean | Promise<boolean>,
  each?: () => void,
): Promise<void> {
  await poll(
    "the rounds have had their effect",
    async () => {
      if (await isDone()) {
        return true;
      }
      await rounds(1, each);
      return false;
    },
    { everyMs: 0 },
  );
}

function keysOf(prefix: string, files: number): readonly string[] {
  return Array.from({ length: files * VALUES_PER_FILE }, (_, at) => `${prefix}/${at}`);
}

/** Fills whole value files, and removes their entries from the log. */
async function write(keys: readonly string[]): Promise<void> {
  await putAll(storage, { keys, value: VALUE });
  await storage.compact(storage.lastIndex());
}

async function apply(stateWrites: readonly KeyValueWrite[]): Promise<void> {
  const index = storage.lastIndex() + 1;
  const entries = [entryWith(index, Buffer.of())];
  await storage.writeBatch({ ...NOTHING, entries, commitIndex: index });
  await storage.apply({ ...NO_WRITES, appliedIndex: index, stateWrites });
}

function remove(keys: readonly string[]): Promise<void> {
  return apply(keys.map((key) => ({ op: "delete", key: Buffer.from(key) })));
}

/** Takes all but this much of the volume with a sparse file, and waits until the store knows. */
async function leaveFree(mebibytes: number): Promise<void> {
  fillWithBallast(folder, VOLUME_BYTES - mebibytes * MIB);
  await poll(
    "the store is short of space",
    () => {
      nowMs += ROUND_MS;
      return storage.space().isShort;
    },
    { everyMs: 2 },
  );
}

function isEnded(view: KeyValueView): boolean {
  try {
    view.get(Buffer.from("missing"));
    return false;
  } catch (error) {
    expect(error).toMatchObject({ code: "READER_ENDED" });
    return true;
  }
}

function hasValues(view: KeyValueView, keys: readonly string[]): boolean {
  return keys.every((key) => rowOf(VALUE).equals(view.get(Buffer.from(key)) ?? Buffer.of()));
}

const threeQuartersOf = (keys: readonly string[]): readonly string[] =>
  keys.filter((_, at) => at % 4 !== 0);
const quarterOf = (keys: readonly string[]): readonly string[] =>
  keys.filter((_, at) => at % 4 === 0);

describe("a reader", () => {
  it("keeps neither the files that were unused when it began, nor those written later", async () => {
    const keys = keysOf("key", 2);
    await write(keys);
    await write(keys);
    const view = storage.stateView();
    await write(keys);
    await write(keys);
    const removals = vi.spyOn(ValueFiles.prototype, "remove");
    await roundsUntil(() => removals.mock.calls.length === 6);

    expect((await filesIn(folder)).map((name) => Number.parseInt(name, 10))).toEqual([3, 4, 7, 8]);
    expect(hasValues(view, keys)).toBe(true);
    view.close();
    expect(await filesIn(folder)).toHaveLength(2);
  });

  it("is ended on a nearly full volume if it holds back the most, without reading again", async () => {
    const [few, many] = [keysOf("few", 1), keysOf("many", 20)];
    await write(few);
    const small = storage.stateView();
    await remove(few);
    await write(many);
    const failed = vi.fn<(error: unknown) => void>();
    const large = guardStateStore({ storage, failed }).view();
    await remove(many);
    await rounds(30);
    expect(hasValues(large, many)).toBe(true);

    await leaveFree(30);
    await roundsUntil(() => !storage.space().isShort);

    expect(await filesIn(folder)).toHaveLength(1);
    expect(hasValues(small, few)).toBe(true);
    const chunks = (async function* () {
      yield large.get(Buffer.from("many/0")) ?? Buffer.of();
    })();
    const error: unknown = await hashState(chunks, new AbortController()).catch(
      (thrown: unknown) => thrown,
    );
    expect(toEtcdStatus(error)).toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: expect.stringMatching(
        /read was ended because the volume is nearly full.* kept 20 MiB/,
      ),
    });
    expect(failed).not.toHaveBeenCalled();
    large.close();
    small.close();
  });

  it("is not ended if writes would be refused without it, too", async () => {
    const keys = keysOf("key", 3);
    await write(keys);
    const view = storage.stateView();
    await remove(keys);
    await leaveFree(28);
    await rounds(60);

    expect(hasValues(view, keys)).toBe(true);
    view.close();
  });

  it("is spared while it reads fast, but for two minutes at most", async () => {
    const keys = keysOf("key", 20);
    await write(keys);
    await leaveFree(30);
    // The time during which the volume was full of live data does not count.
    await rounds(1);
    nowMs += 600_000;
    const view = storage.stateView();
    await remove(keys);
    const blockedAtMs = nowMs;
    // It reads 6 MB a second until it has read as much as the volume holds, and little after that.
    let readBytes = 0;
    const read = (): void => {
      const count = readBytes < VOLUME_BYTES ? 200 : 1;
      for (const key of isEnded(view) ? [] : keys.slice(0, count)) {
        readBytes += view.get(Buffer.from(key))?.length ?? 0;
      }
    };
    await roundsUntil(() => isEnded(view), read);

    expect(nowMs - blockedAtMs).toBeGreaterThanOrEqual(120_000);
    expect(nowMs - blockedAtMs).toBeLessThan(140_000);
    view.close();
  });

  it("is ended if it keeps the table files of small values that were deleted", async () => {
    const keys = Array.from({ length: 16_000 }, (_, at) => `key/${at}`);
    for (let at = 0; at < keys.length; at += 1000) {
      await apply(
        keys
          .slice(at, at + 1000)
          .map((key) => ({ op: "put", key: Buffer.from(key), value: randomBytes(1500) })),
      );
    }
    await poll(
      "the tables are written",
      () => bytesOf(folder, /\.sst$/) >= 16 * MIB && !storage.space().isSettling,
    );
    const view = storage.stateView();
    await remove(keys);
    // The deletion makes the store flush and merge its tables, but the view keeps the old ones.
    await roundsUntil(() => isEnded(view), keepShort);

    await roundsUntil(() => bytesOf(folder, /\.sst$/) < 12 * MIB);
    view.close();
  });

  it("of the current rows is never ended, and does not hold up the collector", async () => {
    const keys = keysOf("key", 26);
    await write(keys);
    await remove(threeQuartersOf(keys));
    const view = storage.stateView();
    await leaveFree(31);
    await roundsUntil(() => !storage.space().isShort);

    expect(hasValues(view, quarterOf(keys))).toBe(true);
    view.close();
  });
});

/** Keeps 30 MiB free, whatever the store writes or deletes. */
function keepShort(): void {
  fillWithBallast(folder, VOLUME_BYTES - 30 * MIB);
}

describe("the collector", () => {
  it("copies nothing while a reader needs the file, and counts its copies afterwards", async () => {
    const keys = keysOf("key", 4);
    await write(keys);
    const before = await filesIn(folder);
    const view = storage.stateView();
    await remove(threeQuartersOf(keys));
    await rounds(30);
    expect(await filesIn(folder)).toEqual(before);

    const wrote = vi.spyOn(SpaceWatch.prototype, "wrote");
    view.close();
    await roundsUntil(async () => !(await filesIn(folder)).some((name) => before.includes(name)));

    const counted = wrote.mock.calls.reduce(
      (sum, [bytes, copies]) => sum + (copies === 1 ? bytes : 0),
      0,
    );
    expect(counted).toBe(quarterOf(keys).length * VALUE_BYTES);
    expect(get(storage, "key/0").equals(rowOf(VALUE))).toBe(true);
  });

  it("does not wait for ever for readers that overlap, if there is enough space", async () => {
    const keys = keysOf("key", 1);
    await write(keys);
    await remove(threeQuartersOf(keys));
    let view = storage.stateView();
    while ((await filesIn(folder)).includes("000001.values")) {
      const next = storage.stateView();
      await apply([]);
      nowMs += 60_000;
      await rounds(3);
      view.close();
      view = next;
    }

    expect(hasValues(view, quarterOf(keys))).toBe(true);
    view.close();
  });

  it("makes a volume writable again that a stalled reader keeps full of partly used files", async () => {
    const keys = keysOf("key", 26);
    await write(keys);
    const view = storage.stateView();
    await remove(threeQuartersOf(keys));
    await leaveFree(31);
    const valueBytes = bytesOf(folder, /\.values$/);
    let valueBytesMax = 0;
    await roundsUntil(
      () => !storage.space().isShort,
      () => (valueBytesMax = Math.max(valueBytesMax, bytesOf(folder, /\.values$/))),
    );

    expect(isEnded(view)).toBe(true);
    expect(valueBytesMax).toBeLessThan(valueBytes + MIB);
    view.close();
  });

  it("copies nothing into the last free space, but still deletes unused files", async () => {
    const [partly, unused] = [keysOf("partly", 2), keysOf("unused", 1)];
    await write([...partly, ...unused]);
    await remove([...threeQuartersOf(partly), ...unused]);
    await leaveFree(2);
    await roundsUntil(async () => !(await filesIn(folder)).includes("000003.values"));
    await rounds(30);

    expect(await filesIn(folder)).toEqual(["000001.values", "000002.values"]);
  });
});
