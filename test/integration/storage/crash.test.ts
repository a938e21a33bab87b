import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { builtLibrary } from "../../support/programs.ts";
import { append, apply, codeOf, entriesOf, readAll, readState } from "../../compliance/storage.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const CHILD = fileURLToPath(new URL("./writer-child.mjs", import.meta.url));
const SNAPSHOT_CHILD = fileURLToPath(new URL("./snapshot-child.mjs", import.meta.url));
/** With this many rows, RocksDB deletes some of its write-ahead log while the snapshot arrives. */
const SNAPSHOT_ROWS = 120;

describe("RocksDbStorage and other processes", () => {
  let path: string;

  beforeEach(async () => {
    path = await createTempFolder("raft-storage-");
  });

  afterEach(() => rm(path, { recursive: true, force: true }));

  function open(): Promise<RocksDbStorage> {
    return RocksDbStorage.open({
      path,
      persistIn: "thread",
      memoryBudgetBytes: 16 * MIB,
      windowBytesMax: 0,
    });
  }

  function spawnWriter(form: string): ChildProcess {
    const args = [CHILD, builtLibrary(), path, form];
    return spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  }

  /**
   * Kills it without warning once it has acknowledged `count` batches; the last acknowledged index,
   * all output read.
   */
  async function killAfter(child: ChildProcess, count: number): Promise<number> {
    let acked = 0;
    let lines = 0;
    for await (const line of createInterface({ input: child.stdout! })) {
      acked = Number(line.split(" ")[1]);
      lines += 1;
      if (lines === count) {
        child.kill("SIGKILL");
      }
    }
    return acked;
  }

  it.each(["thread", "worker"])(
    "keeps every acknowledged entry when the process is killed, written in the %s",
    async (form) => {
      let rounds = 0;
      for (const count of [1, 13, 150, 40]) {
        const acked = await killAfter(spawnWriter(form), count);

        const storage = await open();
        const { commit } = storage.initialState().hardState;
        const [first, last, applied] = [
          storage.firstIndex(),
          storage.lastIndex(),
          storage.appliedIndex(),
        ];

        expect(last).toBeGreaterThanOrEqual(acked);
        expect(readAll(storage, first, last + 1)).toHaveLength(last + 1 - first);
        expect(applied).toBeLessThanOrEqual(commit);
        expect(commit).toBeLessThanOrEqual(last);
        expect(readState(storage)).toEqual(applied === 0 ? [] : [`last=${applied}`]);
        await storage.close();
        rounds += 1;
      }
      expect(rounds).toBe(4);
    },
  );

  it("has its old log and state, or else the whole snapshot, if it is killed on receiving one", async () => {
    const killWhen = async (until: "staged" | "installed"): Promise<RocksDbStorage> => {
      const args = [SNAPSHOT_CHILD, builtLibrary(), path, until, `${SNAPSHOT_ROWS}`];
      const child = spawn(process.execPath, args, { stdio: "inherit" });
      expect(await once(child, "exit")).toEqual([null, "SIGKILL"]);
      return await open();
    };
    const first = await open();
    await append(first, entriesOf(1, 3, 1), { term: 1, vote: 1, commit: 2 });
    await apply(first, 2, [["old", "row"]]);
    await first.close();

    const old = await killWhen("staged");

    expect(readState(old)).toEqual(["old=row"]);
    expect(readAll(old, 1, 4)).toHaveLength(3);
    await old.close();

    const replaced = await killWhen("installed");

    const view = replaced.stateView();
    const rows = view.scan({ start: new Uint8Array(0), end: null, limit: 1000 });
    const intact = rows.filter(({ value }, row) => Buffer.alloc(MIB / 4, row).equals(value));
    expect([view.appliedIndex, rows.length, intact.length]).toEqual([
      100,
      SNAPSHOT_ROWS,
      SNAPSHOT_ROWS,
    ]);
    view.close();
    await replaced.close();
  });

  it("refuses a folder that another process has open, then takes it when that one is gone", async () => {
    const child = spawnWriter("thread");
    await once(child.stdout!, "data");

    const refused = await codeOf(open());
    child.kill("SIGKILL");
    await once(child, "exit");
    const storage = await open();

    expect(refused).toBe("LOCKED");
    expect(storage.lastIndex()).toBeGreaterThan(0);
    await storage.close();
  });

  it("refuses a folder that this process has open already", async () => {
    const storage = await open();

    expect(await codeOf(open())).toBe("LOCKED");
    await storage.close();
  });
});
