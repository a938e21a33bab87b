import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { restoreVolume } from "../../../src/snapshot-files/restored-volume.ts";
import { laterSnapshot } from "../../../src/snapshot-files/later-snapshot.ts";
import { openSnapshot } from "../../../src/snapshot-files/open-snapshot.ts";
import type { Snapshot } from "../../../src/snapshot-files/snapshot.ts";
import { KvDriver, put } from "../../support/kv-driver.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { dataFolder, newFolder, spawnNode, startNode } from "../../support/test-members.ts";
import { bootstrap, TestClient } from "./grpc-client.ts";

const SIGNAL = new AbortController().signal;

describe("a volume with a restored snapshot", () => {
  let folder: string;
  let file: string;

  beforeEach(async () => {
    folder = await newFolder();
    file = join(folder, "snapshot");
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

  async function startClients(...args: readonly string[]): Promise<{
    readonly node: RaftNodeProcess;
    readonly admin: TestClient;
    readonly kv: TestClient;
  }> {
    const node = await startNode({ folder, args });
    const admin = new TestClient(node.addresses.admin);
    const kv = new TestClient(node.addresses.client);
    onTestFinished(() => [admin, kv].forEach((client) => client.close()));
    return { node, admin, kv };
  }

  it("begins a new cluster, which has the format of any new one, and joins none", async () => {
    await restoreVolume(dataFolder(folder), { snapshot: await openSnapshot(file), signal: SIGNAL });
    const { admin, kv } = await startClients();
    const { storeId } = await admin.status();

    await expect(admin.join({ clusterId: "test", nodeId: 2, storeId })).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      details: expect.stringContaining("holds a restored snapshot"),
    });
    await bootstrap(admin);

    expect(await kv.get("a")).toBe("2");
    expect((await kv.put("b", "")).header?.revision).toBe(3004);
    expect((await admin.status()).formatVersionUsed).toBe(FORMAT_VERSION_CHECKPOINTS);
  });

  it("is not taken by another state machine than the key-value store", async () => {
    await restoreVolume(dataFolder(folder), { snapshot: await openSnapshot(file), signal: SIGNAL });
    const counter = fileURLToPath(new URL("counter-machine.mjs", import.meta.url));
    const { admin } = await startClients(`--state-machine=${counter}`);

    await expect(bootstrap(admin)).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      details: expect.stringContaining("cannot read: empty the volume"),
    });
    expect((await admin.status()).state).toBe(raft.v1.NodeState.UNASSIGNED);
  });

  it("is not started before the restore is finished, and the next one begins anew", async () => {
    const snapshot = await openSnapshot(file);
    await mkdir(dataFolder(folder));
    await writeFile(join(dataFolder(folder), "unfinished-restore"), "");
    await writeFile(join(dataFolder(folder), "000004.log"), "half");

    const node = await spawnNode({ folder });
    expect(await node.exited).toMatchObject({ code: 78 });
    expect(node.logLines.join("\n")).toContain("was not finished: run raftctl snapshot restore");

    const later = laterSnapshot(snapshot, { later: 1_000_000 });
    await restoreVolume(dataFolder(folder), { snapshot: later, signal: SIGNAL });
    const { admin, kv } = await startClients();
    await bootstrap(admin);
    expect(await kv.get("many/2999")).toBe("x");
    expect((await kv.put("b", "")).header?.revision).toBe(1_003_004);
  });

  it("is empty again where the restore ends early", async () => {
    const snapshot = await openSnapshot(file);
    await mkdir(dataFolder(folder));
    const interrupted = new AbortController();
    const stageTo: Snapshot["stageTo"] = (stage) =>
      snapshot.stageTo({
        write: async (writes) => {
          await stage.write(writes);
          interrupted.abort(new Error("stopped by SIGINT"));
        },
      });

    const restored = restoreVolume(dataFolder(folder), {
      snapshot: { ...snapshot, stageTo },
      signal: interrupted.signal,
    });

    await expect(restored).rejects.toThrow("stopped by SIGINT");
    expect(await readdir(dataFolder(folder))).toEqual([]);
  });

  it("is left alone by a second restore while the first one runs", async () => {
    const snapshot = await openSnapshot(file);
    const stageTo: Snapshot["stageTo"] = async (stage) => {
      const lost = await snapshot.stageTo(stage);
      const second = restoreVolume(dataFolder(folder), { snapshot, signal: SIGNAL });
      await expect(second).rejects.toThrow("another process has it open");
      return lost;
    };

    await restoreVolume(dataFolder(folder), { snapshot: { ...snapshot, stageTo }, signal: SIGNAL });

    const { admin, kv } = await startClients();
    await bootstrap(admin);
    expect(await kv.get("many/2999")).toBe("x");
  });

  it("is left as it is by the same restore, until a cluster has begun with it", async () => {
    const request = { snapshot: await openSnapshot(file), signal: SIGNAL };
    await restoreVolume(dataFolder(folder), request);

    await restoreVolume(dataFolder(folder), request);
    const { node, admin, kv } = await startClients();
    await bootstrap(admin);
    expect(await kv.get("a")).toBe("2");
    await node.stop();

    await expect(restoreVolume(dataFolder(folder), request)).rejects.toThrow("is not empty");
  });

  it("is never written over other data", async () => {
    const request = { snapshot: await openSnapshot(file), signal: SIGNAL };
    await mkdir(join(dataFolder(folder), "lost+found"), { recursive: true });
    await restoreVolume(dataFolder(folder), request);

    const other = { ...request, snapshot: laterSnapshot(request.snapshot, { later: 1 }) };
    await expect(restoreVolume(dataFolder(folder), other)).rejects.toThrow("is not empty");
    await rm(dataFolder(folder), { recursive: true });
    await mkdir(dataFolder(folder));
    await writeFile(join(dataFolder(folder), "notes"), "");
    await expect(restoreVolume(dataFolder(folder), request)).rejects.toThrow("is not empty");
    expect(await readdir(dataFolder(folder))).toEqual(["notes"]);
  });
});
