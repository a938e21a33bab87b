import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { restoreVolume } from "../../../src/snapshot-files/restored-volume.ts";
import { laterSnapshot } from "../../../src/snapshot-files/later-snapshot.ts";
import { openSnapshot } from "../../../src/snapshot-files/open-snapshot.ts";
import type { Snapshot } from "../../../src/snapshot-files/snapshot.ts";
import { KvDriver, put } from "../../support/kv-driver.ts";
import { bootstrap, TestClient } from "./grpc-client.ts";
import { NodeChild, NodeFolder } from "./node-child.ts";

const SIGNAL = new AbortController().signal;

describe("a volume with a restored snapshot", () => {
  let folder: NodeFolder;
  let file: string;
  const open: (() => unknown)[] = [];

  beforeEach(async () => {
    folder = new NodeFolder();
    file = join(folder.path, "snapshot");
    const kv = new KvDriver();
    await kv.apply(put("a", "1"), put("a", "2"), { type: "compact", revision: 2 });
    await kv.apply(...Array.from({ length: 3000 }, (_, at) => put(`many/${at}`, "x")));
    const header = {
      program: "1.2.3",
      formatVersion: 2,
      clusterId: "c",
      revision: 3003,
    };
    const chunks = kv.machine.createSnapshot({ chunkBytesMax: 10_000, signal: SIGNAL });
    const pieces: Uint8Array[] = [];
    for await (const piece of snapshotFile(header, chunks)) {
      pieces.push(piece);
    }
    await writeFile(file, Buffer.concat(pieces));
  });

  afterEach(async () => {
    for (const close of open.splice(0)) {
      await close();
    }
    folder.remove();
  });

  async function startNode(
    ...args: readonly string[]
  ): Promise<{ readonly admin: TestClient; readonly kv: TestClient }> {
    const node = await NodeChild.start(folder, { args });
    const admin = new TestClient(node.address("admin"));
    const kv = new TestClient(node.address("client"));
    open.push(
      () => admin.close(),
      () => kv.close(),
      () => node.kill("SIGKILL"),
    );
    return { admin, kv };
  }

  it("begins a new cluster, which uses the formats of the old one, and joins none", async () => {
    await restoreVolume(folder.dataDir, { snapshot: await openSnapshot(file), signal: SIGNAL });
    const { admin, kv } = await startNode();
    const { storeId } = await admin.status();

    await expect(admin.join({ clusterId: "test", nodeId: 2, storeId })).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      details: expect.stringContaining("holds a restored snapshot"),
    });
    await bootstrap(admin);

    expect(await kv.get("a")).toBe("2");
    expect((await kv.put("b", "")).header?.revision).toBe(3004);
    expect((await admin.status()).formatVersionUsed).toBe(2);
  });

  it("is not taken by another state machine than the key-value store", async () => {
    await restoreVolume(folder.dataDir, { snapshot: await openSnapshot(file), signal: SIGNAL });
    const counter = fileURLToPath(new URL("counter-machine.mjs", import.meta.url));
    const { admin } = await startNode(`--state-machine=${counter}`);

    await expect(bootstrap(admin)).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      details: expect.stringContaining("cannot read: empty the volume"),
    });
    expect((await admin.status()).state).toBe(raft.v1.NodeState.UNASSIGNED);
  });

  it("is not started before the restore is finished, and the next one begins anew", async () => {
    const snapshot = await openSnapshot(file);
    await mkdir(folder.dataDir);
    await writeFile(join(folder.dataDir, "unfinished-restore"), "");
    await writeFile(join(folder.dataDir, "000004.log"), "half");

    const node = NodeChild.spawn([
      `--data-dir=${folder.dataDir}`,
      `--admin-token-file=${folder.tokenFile}`,
    ]);
    expect(await node.exited).toMatchObject({ code: 78 });
    expect(node.stderr.join("\n")).toContain("was not finished: run raftctl snapshot restore");

    const later = laterSnapshot(snapshot, { later: 1_000_000 });
    await restoreVolume(folder.dataDir, { snapshot: later, signal: SIGNAL });
    const { admin, kv } = await startNode();
    await bootstrap(admin);
    expect(await kv.get("many/2999")).toBe("x");
    expect((await kv.put("b", "")).header?.revision).toBe(1_003_004);
  });

  it("is empty again where the restore ends early", async () => {
    const snapshot = await openSnapshot(file);
    const interrupted = new AbortController();
    const stageTo: Snapshot["stageTo"] = (stage) =>
      snapshot.stageTo({
        write: async (writes) => {
          await stage.write(writes);
          interrupted.abort(new Error("stopped by SIGINT"));
        },
      });

    const restored = restoreVolume(folder.dataDir, {
      snapshot: { ...snapshot, stageTo },
      signal: interrupted.signal,
    });

    await expect(restored).rejects.toThrow("stopped by SIGINT");
    expect(await readdir(folder.dataDir)).toEqual([]);
  });

  it("is left alone by a second restore while the first one runs", async () => {
    const snapshot = await openSnapshot(file);
    const stageTo: Snapshot["stageTo"] = async (stage) => {
      const lost = await snapshot.stageTo(stage);
      const second = restoreVolume(folder.dataDir, { snapshot, signal: SIGNAL });
      await expect(second).rejects.toThrow("another process has it open");
      return lost;
    };

    await restoreVolume(folder.dataDir, { snapshot: { ...snapshot, stageTo }, signal: SIGNAL });

    const { admin, kv } = await startNode();
    await bootstrap(admin);
    expect(await kv.get("many/2999")).toBe("x");
  });

  it("is left as it is by the same restore, until a cluster has begun with it", async () => {
    const request = { snapshot: await openSnapshot(file), signal: SIGNAL };
    await restoreVolume(folder.dataDir, request);

    await restoreVolume(folder.dataDir, request);
    const { admin, kv } = await startNode();
    await bootstrap(admin);
    expect(await kv.get("a")).toBe("2");
    await open.pop()?.();

    await expect(restoreVolume(folder.dataDir, request)).rejects.toThrow("is not empty");
  });

  it("is never written over other data", async () => {
    const request = { snapshot: await openSnapshot(file), signal: SIGNAL };
    await mkdir(join(folder.dataDir, "lost+found"), { recursive: true });
    await restoreVolume(folder.dataDir, request);

    const other = { ...request, snapshot: laterSnapshot(request.snapshot, { later: 1 }) };
    await expect(restoreVolume(folder.dataDir, other)).rejects.toThrow("is not empty");
    await rm(folder.dataDir, { recursive: true });
    await mkdir(folder.dataDir);
    await writeFile(join(folder.dataDir, "notes"), "");
    await expect(restoreVolume(folder.dataDir, request)).rejects.toThrow("is not empty");
    expect(await readdir(folder.dataDir)).toEqual(["notes"]);
  });
});
