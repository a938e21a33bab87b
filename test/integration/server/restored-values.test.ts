import { randomBytes } from "node:crypto";
import { cp, mkdtemp, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { joinPieces, onePiece } from "../../../src/backup/backup-destination.ts";
import { FORMAT_VERSION_LARGE_RANGES } from "../../../src/model/format-versions.ts";
import type { KeyValueView } from "../../../src/model/key-value.ts";
import { earlierSnapshot } from "../../../src/snapshot-files/earlier-snapshot.ts";
import { exportToEtcd } from "../../../src/snapshot-files/etcd/etcd-export.ts";
import { laterSnapshot } from "../../../src/snapshot-files/later-snapshot.ts";
import { openSnapshot, openUnverified } from "../../../src/snapshot-files/open-snapshot.ts";
import { replayedSnapshot } from "../../../src/snapshot-files/replayed-snapshot.ts";
import { restoreVolume, stageRestored } from "../../../src/snapshot-files/restored-volume.ts";
import { restoredHash } from "../../../src/snapshot-files/scratch-store.ts";
import type { Snapshot } from "../../../src/snapshot-files/snapshot.ts";
import { plainRows } from "../../../src/state-machine/kv/snapshots/plain-rows.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { fullOnly } from "../../support/full-only.ts";
import { hex, KvDriver, put, remove } from "../../support/kv-driver.ts";
import { canMount } from "../../support/raftctl-process.ts";
import { dataFolder, newFolder, spawnNode, startNode } from "../../support/test-members.ts";
import { SnapshotShell } from "../local/snapshot-shell.ts";
import { bootstrap, TestClient } from "./grpc-client.ts";

const signal = new AbortController().signal;
const VALUE_BYTES = 8000;
const COMPACTED = 6;
const NEWEST = 11;
const values = Array.from({ length: 10 }, () => randomBytes(VALUE_BYTES / 2).toString("hex"));

let kv: KvDriver;
let bytes: Buffer;

beforeAll(async () => {
  kv = new KvDriver({ mayStoreOnce: () => true });
  await kv.apply(
    { type: "leaseGrant", id: 7, ttl: 600 },
    put("kept", values[0]),
    put("leased", values[1], { lease: 7 }),
    put("replaced", values[2]),
    put("deleted", values[3]),
    put("small", "x"),
    { type: "compact", revision: COMPACTED },
    { type: "sweep" },
    put("replaced", values[4]),
    remove("deleted"),
    put("replaced", values[5]),
    put("new", values[6]),
    put("small", "y"),
  );
  bytes = await fileOf(kv);
});

async function fileOf({ machine }: KvDriver): Promise<Buffer> {
  const formatVersion = FORMAT_VERSION_LARGE_RANGES;
  const header = { program: "1.2.3", formatVersion, clusterId: "c", revision: machine.revision() };
  const chunks = machine.createSnapshot({ chunkBytesMax: 10_000, signal });
  return Buffer.from(await joinPieces(snapshotFile(header, chunks)));
}

function saved(): Promise<Snapshot> {
  return openSnapshot({ kind: "object", name: "backup", read: () => onePiece(bytes) });
}

function rowsIn(view: KeyValueView): readonly string[] {
  try {
    return [...plainRows(view)].map(({ key, value }) => `${hex(key)}=${hex(value)}`);
  } finally {
    view.close();
  }
}

/**
 * Restores a snapshot, and expects the same rows as in a store without value files. Returns the
 * number of values in the volume's value files.
 */
async function restoreAndCompare(snapshot: Snapshot): Promise<number> {
  const [stage, reference] = [new MemoryStateStage(), new MemoryStateStore()];
  await stageRestored(snapshot, stage);
  reference.install(stage, 1);
  const path = dataFolder(await newFolder());

  await restoreVolume(path, { snapshot, signal });
  // A Job that runs again opens the volume, and must leave its value files alone.
  await restoreVolume(path, { snapshot, signal });

  const storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
  try {
    expect(rowsIn(storage.stateView())).toEqual(rowsIn(reference.view()));
  } finally {
    await storage.close();
  }
  const files = (await readdir(path)).filter((name) => name.endsWith(".values"));
  const sizes = await Promise.all(files.map(async (name) => (await stat(join(path, name))).size));
  return sizes.reduce((sum, size) => sum + size, 0) / VALUE_BYTES;
}

describe("a restore writes large values straight into value files", () => {
  // These are the two compacted current records and the three overwritten ones.
  const MOVED = 5;

  it("with the revision kept or raised", async () => {
    expect(await restoreAndCompare(await saved())).toBe(MOVED);
    expect(await restoreAndCompare(laterSnapshot(await saved(), { later: 1000 }))).toBe(MOVED);
  });

  it.each([
    { revision: COMPACTED, moved: 4 },
    { revision: COMPACTED + 2, moved: 4 },
    { revision: COMPACTED + 3, moved: MOVED },
  ])("at revision $revision", async ({ revision, moved }) => {
    const earlier = await earlierSnapshot(await saved(), { revision });

    expect(await restoreAndCompare(laterSnapshot(earlier, { later: 1000 }))).toBe(moved);
  });

  it("from a snapshot of etcd", async () => {
    const parent = await newFolder();
    const file = join(parent, "etcd.db");
    await exportToEtcd({ snapshot: await saved(), parent, signal }, (all) => writeFile(file, all));

    expect(await restoreAndCompare(await openSnapshot(file))).toBe(MOVED);
  });

  it("but not at a point in time, whose changes overwrite and delete the keys", async () => {
    const record = { createRevision: 2, version: 2, lease: 0, value: Buffer.from(values[7] ?? "") };
    const changes = [
      { revision: NEWEST + 1, key: Buffer.from("kept"), record },
      { revision: NEWEST + 2, key: Buffer.from("leased"), record: null },
    ];
    const replayed = replayedSnapshot(await saved(), {
      revision: NEWEST + 2,
      formatVersion: FORMAT_VERSION_LARGE_RANGES,
      users: [],
      groups: () =>
        ReadableStream.from([
          { first: NEWEST + 1, last: NEWEST + 2, leases: [], changes: () => changes },
        ]),
      note: () => undefined,
    });

    expect(await restoreAndCompare(laterSnapshot(replayed, { later: 1000 }))).toBe(0);
  });

  it("and a trial restore finds the hash of the saved cluster", async () => {
    const hash = await restoredHash({ snapshot: await saved(), parent: await newFolder(), signal });

    expect(await kv.machine.hashInTurns(NEWEST, { signal })).toMatchObject({ hash });
  });

  it("and a member serves and overwrites them, also after a restart", async () => {
    const folder = await newFolder();
    const snapshot = laterSnapshot(await saved(), { later: 1000 });
    await restoreVolume(dataFolder(folder), { snapshot, signal });
    const first = await startNode({ folder });
    const admin = new TestClient(first.addresses.admin);
    const before = new TestClient(first.addresses.client);
    onTestFinished(() => [admin, before].forEach((client) => client.close()));
    await bootstrap(admin);
    expect(await before.get("kept")).toBe(values[0]);
    await before.put("leased", values[8] ?? "");
    await first.stop();

    const after = new TestClient((await startNode({ folder })).addresses.client);
    onTestFinished(() => after.close());

    const found = await Promise.all(["kept", "leased", "replaced"].map((key) => after.get(key)));
    expect(found).toEqual([values[0], values[8], values[5]]);
  });
});

describe("a restore of an unverified file", () => {
  /** Opens a source that has these contents at successive reads, the first of which is a peek. */
  const opened = (...contents: Buffer[]): ReturnType<typeof openUnverified> =>
    openUnverified({
      kind: "object",
      name: "backup",
      read: () => onePiece(contents.shift() ?? expect.unreachable("the file is read once more")),
    });
  const emptyFolder = async (): Promise<string> => await mkdtemp(join(await newFolder(), "empty-"));
  const withWrongDigest = (): Buffer => Buffer.from(bytes).fill(0, bytes.length - 32);

  it("reads it once, and records the same origin as after a verification", async () => {
    const path = dataFolder(await newFolder());

    await restoreVolume(path, { snapshot: await opened(bytes, bytes), signal });

    const origin = await readFile(join(path, "restored-snapshot"), "utf8");
    expect(origin).toBe(`${(await saved()).sha256} ${NEWEST}\n`);
  });

  it("leaves nothing if only the digest is wrong", async () => {
    const folder = await emptyFolder();
    const snapshot = await opened(bytes, withWrongDigest());

    const restored = restoreVolume(join(folder, "new/data"), { snapshot, signal });

    await expect(restored).rejects.toThrow("backup is damaged or cut off");
    expect(await readdir(folder)).toEqual([]);
  });

  it("has no volume that a member starts from if it is killed before the digest", async () => {
    const [running, killed] = [dataFolder(await newFolder()), await newFolder()];
    const snapshot = await openUnverified({
      kind: "object",
      name: "backup",
      read: async function* () {
        yield bytes.subarray(0, -32);
        // A killed process leaves its files as they are at this moment.
        await cp(running, dataFolder(killed), { recursive: true });
        yield bytes.subarray(-32);
      },
    });
    await restoreVolume(running, { snapshot, signal });

    const node = await spawnNode({ folder: killed });

    expect(await node.exited).toMatchObject({ code: 78 });
    expect(node.logLines.join("\n")).toContain("was not finished");
    await restoreVolume(dataFolder(killed), { snapshot: await saved(), signal });
    expect(await readdir(dataFolder(killed))).not.toContain("unfinished-restore");
  });

  fullOnly?.it.skipIf(!canMount)(
    "leaves nothing on a full disk (needs root on Linux)",
    async () => {
      const large = new KvDriver();
      const value = "x".repeat(1_000_000);
      await large.apply(...Array.from({ length: 40 }, (_, at) => put(`key/${at}`, value)));
      await large.apply({ type: "compact", revision: 41 }, { type: "sweep" });
      const file = join(await newFolder(), "backup");
      await writeFile(file, await fileOf(large));
      const shell = await SnapshotShell.create({ diskMib: 16 });

      await shell.fails(`raftctl snapshot restore ${file} --data-dir volume`, 74, "full");

      await shell.ok("test ! -e volume");
    },
  );

  it("deletes nothing that was in the folder if the file is damaged", async () => {
    const folder = await emptyFolder();
    const names = ["notes", "unfinished-restore"];
    await Promise.all(names.map((name) => writeFile(join(folder, name), "")));
    const snapshot = await opened(bytes, withWrongDigest());

    await expect(restoreVolume(folder, { snapshot, signal })).rejects.toThrow("is damaged");
    expect((await readdir(folder)).toSorted()).toEqual(names);
  });

  it("fails if another backup has replaced the file since its header was read", async () => {
    const earlier = Buffer.from(bytes);
    earlier.write("9.9.9", earlier.indexOf("1.2.3"));
    const snapshot = await opened(earlier, bytes);

    const restored = restoreVolume(dataFolder(await newFolder()), { snapshot, signal });

    await expect(restored).rejects.toThrow("was changed while it was read");
  });
});
