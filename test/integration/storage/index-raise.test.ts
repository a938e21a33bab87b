import { afterEach, beforeEach, expect, it } from "vitest";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { planClusterRecovery } from "../../../src/core/members/cluster-recovery.ts";
import { initialClusterState } from "../../../src/node.ts";
import { planIndexRaise, raiseIndex } from "../../../src/process/identity/index-raise.ts";
import { EMPTY_BYTES } from "../../../src/raft/index.ts";
import { rowStateMachine } from "../../../src/state-machine/rows/row-state-machine.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";

const RAISED = 1_000_000_050;
const createMachine = rowStateMachine({
  apply: (_command, rows, { index }) =>
    rows.put("ids", `${(rows.get("ids") as string | undefined) ?? ""}${index}`),
  query: (_request, rows) => rows.get("ids"),
});

let path = "";
let storage: RocksDbStorage;
/** What the watchdog was told during the last start. */
let watched: string[] = [];

async function append(term: number, ...indexes: readonly number[]): Promise<void> {
  const command = { type: "normal", term, data: Buffer.from("1"), context: EMPTY_BYTES } as const;
  await storage.writeBatch({
    entries: indexes.map((index) => ({ ...command, index })),
    hardState: { term, vote: null, commit: 1 },
    snapshot: null,
    commitIndex: null,
    mustSync: true,
  });
}

/** Starts like a node, and returns the indexes of the commands that are applied then. */
async function start(whyUntrusted = (): Error | null => null): Promise<string> {
  await storage.close();
  storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
  const machine = createMachine({}, { store: { view: () => storage.stateView() } });
  watched = [];
  const applyWatch = {
    begin: ({ first }: { readonly first: number }) => void watched.push(`begin ${first}`),
    end: () => void watched.push("end"),
    failed: () => void watched.push("failed"),
  };
  await raiseIndex(path, { storage, machine, logger: SILENT_LOGGER, whyUntrusted, applyWatch });
  const ids = await machine.query(EMPTY_BYTES, { signal: new AbortController().signal });
  return Buffer.from(ids).toString();
}

async function plan(): Promise<ReturnType<typeof planClusterRecovery>> {
  const recovery = planClusterRecovery(storage, "new");
  await planIndexRaise(path, { storage, recovery, raise: { highestKnown: 50, nowMs: 0 } });
  return recovery;
}

beforeEach(async () => {
  path = await mkdtemp(join(tmpdir(), "index-raise-"));
  storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
  const initial = initialClusterState({ nodeId: 1, address: "a:1", storeId: "s" });
  await storage.assign({ clusterId: "old", nodeId: 1, initial });
  await append(2, 2, 3, 4);
});

afterEach(async () => {
  await storage.close();
  await rm(path, { recursive: true, force: true });
});

it("applies each remaining command once at its own index, even if it is interrupted", async () => {
  await storage.recover(await plan());
  let calls = 0;
  await expect(start(() => (++calls === 2 ? new Error("died") : null))).rejects.toThrow("died");

  expect(await start()).toBe('"234"');
  expect(watched).toEqual(["begin 3", "end", "begin 4", "end"]);
  await append(4, RAISED + 1);
  expect(await start()).toBe('"234"');
  expect([storage.firstIndex(), storage.appliedIndex()]).toEqual([RAISED + 1, RAISED]);
});

it("changes nothing if the recovery did not happen", async () => {
  await plan();

  expect(await start()).toBe("null");
  expect(storage.lastIndex()).toBe(4);
});

it("changes nothing once an older release has run the new cluster", async () => {
  await storage.recover(await plan());
  await append(4, 5);

  expect(await start()).toBe("null");
  expect(storage.lastIndex()).toBe(5);
});
