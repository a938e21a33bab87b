import { randomBytes } from "node:crypto";
import type * as Fs from "node:fs";
import { cp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Storage, StagedState } from "../../../src/storage/types.ts";
import type * as DurableFile from "../../../src/utils/durable-file.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../../src/model/format-versions.ts";
import { splitPut } from "../../../src/model/key-value.ts";
import { CONF_STATE, MEMBER_BOOK, NOTHING } from "../../compliance/storage.ts";
import {
  filesIn,
  get,
  HEAD,
  open,
  openMember,
  put,
  rowOf,
  VALUE_BYTES,
} from "../../support/value-store.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const syncs = vi.hoisted(() => ({ finished: 0, durableNames: new Set<string>() }));

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof Fs>();
  const fdatasync = (descriptor: number, done: (error: Error | null) => void): void =>
    fs.fdatasync(descriptor, (error) => {
      // The write-ahead log is synced by the same call, but it stays much smaller in these tests.
      syncs.finished += fs.fstatSync(descriptor).size > 200_000 ? 1 : 0;
      done(error);
    });
  return { ...fs, fdatasync };
});

vi.mock("../../../src/utils/durable-file.ts", async (original) => {
  const durable = await original<typeof DurableFile>();
  const syncFolder = async (path: string): Promise<void> => {
    const names = await readdir(path);
    await durable.syncFolder(path);
    for (const name of names) {
      syncs.durableNames.add(join(path, name));
    }
  };
  return { ...durable, syncFolder };
});

const formatVersion = FORMAT_VERSION_VALUE_FILES;
/** These values fill two files of the test store and a part of a third. */
const VALUES = Array.from({ length: 150 }, () => randomBytes(VALUE_BYTES));

let scratch: string;
let folder: string;

beforeEach(async () => {
  scratch = await createTempFolder("raft-staged-values-");
  folder = join(scratch, "data");
});

afterEach(() => rm(scratch, { recursive: true, force: true }));

async function stageValues(storage: Storage, version = formatVersion): Promise<StagedState> {
  const staged = await storage.stage({ formatVersion: version });
  for (const [at, tail] of VALUES.entries()) {
    await staged.write([splitPut(Buffer.from(`key ${at}`), { head: HEAD, tail })]);
  }
  return staged;
}

function install(storage: Storage, { generation }: StagedState): Promise<void> {
  const metadata = { index: 1000, term: 1, confState: CONF_STATE };
  const memberBook = { ...MEMBER_BOOK, formatVersion };
  return storage.writeBatch({ ...NOTHING, snapshot: { metadata, memberBook, generation } });
}

/** Opens the store as a tool does, which learns only from the volume that rows are split. */
async function expectValuesIn(path: string): Promise<void> {
  const storage = await open(path, { hasValueFiles: false });
  const wrong = VALUES.filter((value, at) => !get(storage, `key ${at}`).equals(rowOf(value)));
  await storage.close();
  expect(wrong).toHaveLength(0);
}

describe("the large values of a staged snapshot", () => {
  it("go to value files, which are each synced once before the snapshot is installed", async () => {
    const storage = await open(folder);
    await storage.assign({ clusterId: "test", nodeId: 1, initial: null });
    syncs.finished = 0;
    const staged = await stageValues(storage);
    expect(storage.space().usedBytes).toBeGreaterThan(VALUES.length * VALUE_BYTES);
    await install(storage, staged);

    expect(syncs.finished).toBe(3);
    expect(await filesIn(folder)).toHaveLength(3);
    await storage.close();
    await expectValuesIn(folder);
  });

  it("are in files whose names survive a power failure once the snapshot is installed", async () => {
    const storage = await open(folder);
    await storage.assign({ clusterId: "test", nodeId: 1, initial: null });
    await install(storage, await stageValues(storage));

    const names = await filesIn(folder);
    const durable = names.filter((name) => syncs.durableNames.has(join(folder, name)));
    await storage.close();
    expect(durable).toHaveLength(3);
  });

  it("go to value files when a new volume is filled", async () => {
    const storage = await open(folder);
    const { generation } = await stageValues(storage);
    await storage.fillWith({ generation, formatVersion });
    await storage.close();

    expect(await filesIn(folder)).toHaveLength(3);
    await expectValuesIn(folder);
  });

  it("stay in RocksDB while the cluster uses an older format", async () => {
    const storage = await openMember(folder);
    await install(storage, await stageValues(storage, formatVersion - 1));
    await storage.close();

    expect(await filesIn(folder)).toEqual([]);
    await expectValuesIn(folder);
  });

  it("are kept when the collector runs and when the old state is given up", async () => {
    const storage = await openMember(folder);
    const staged = await stageValues(storage);
    for (let iteration = 0; iteration < 20; iteration += 1) {
      await storage.reclaim();
    }
    await storage.giveUpState();
    await install(storage, staged);
    await storage.close();

    await expectValuesIn(folder);
  });

  it("are deleted when the stage is discarded, or at the start after a crash", async () => {
    const storage = await openMember(folder);
    await put(storage, { key: "kept", value: randomBytes(VALUE_BYTES) });
    const before = await filesIn(folder);
    const staged = await stageValues(storage);
    const crashed = join(scratch, "crashed");
    await cp(folder, crashed, { recursive: true });
    await staged.discard();
    await storage.close();
    await (await open(crashed)).close();

    expect(await filesIn(folder)).toEqual(before);
    expect(await filesIn(crashed)).toEqual(before);
  });

  it("replace the files of the old state as soon as they are installed", async () => {
    const storage = await openMember(folder);
    for (const value of VALUES) {
      await put(storage, { key: "old", value });
    }
    const [oldest] = await filesIn(folder);
    await install(storage, await stageValues(storage));

    expect(await filesIn(folder)).not.toContain(oldest);
    await storage.close();
    await expectValuesIn(folder);
  });
});
