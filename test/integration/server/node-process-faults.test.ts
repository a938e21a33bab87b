import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { AdminToken } from "../../../src/api/admin-token.ts";
import { initialClusterState } from "../../../src/node.ts";
import { AbandonedClusters } from "../../../src/process/identity/abandoned-clusters.ts";
import { kindOf } from "../../../src/process/machines/choose-kind.ts";
import { planForLimit } from "../../../src/process/memory/memory-plan.ts";
import { NodeProcess } from "../../../src/process/node-process.ts";
import { type NodeProcessOptions, parseNodeOptions } from "../../../src/process/options.ts";
import {
  MemoryStorage,
  type BeforeMemoryWrite,
} from "../../../src/storage/memory/memory-storage.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { type Storage, StorageError } from "../../../src/storage/types.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import { dataFolder, newFolder, startNode } from "../../support/test-members.ts";
import { join } from "node:path";
import { TestClient, bootstrap } from "./grpc-client.ts";
import { PATIENT_NODE } from "../../support/patience.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { pageText } from "../../support/fetch-page.ts";

const UNUSED_ADDRESS = "127.0.0.1:1";

function optionsOf(args: readonly string[]): NodeProcessOptions {
  const parsed = parseNodeOptions({ args, environment: {} });
  if (parsed.kind !== "run") {
    throw new Error(JSON.stringify(parsed));
  }
  return parsed.options;
}

/** Makes the volume that of a voter whose only peer does not exist: it never finds a leader. */
async function assignWithoutQuorum(storage: Storage): Promise<void> {
  const { storeId } = storage.identity();
  const initial = initialClusterState(
    { nodeId: 1, address: UNUSED_ADDRESS, storeId },
    { nodeId: 2, address: UNUSED_ADDRESS, storeId: "absent" },
  );
  await storage.assign({ clusterId: "test", nodeId: 1, initial });
}

/** A NodeProcess in this process, on a store in memory that a test can break. */
async function startInProcess(
  beforeWrite: BeforeMemoryWrite,
  args: readonly string[] = [PATIENT_NODE],
  prepare: (storage: MemoryStorage) => Promise<void> = async () => undefined,
) {
  const folder = await newFolder();
  const clock = new SystemClock();
  const points: string[] = [];
  const options = optionsOf([
    `--data-dir=${dataFolder(folder)}`,
    `--admin-token-file=${join(folder, "token")}`,
    "--tick-ms=20",
    ...["client", "peer", "http", "admin"].map((port) => `--listen-${port}=127.0.0.1:0`),
    ...args,
  ]);
  const storage = new MemoryStorage({}, { beforeWrite });
  await prepare(storage);
  const node = new NodeProcess(options, {
    kind: kindOf(options.stateMachine),
    storage,
    adminToken: new AdminToken({ path: join(folder, "token") }, { clock, logger: SILENT_LOGGER }),
    abandoned: new AbandonedClusters(
      { adminTokenFile: join(folder, "token"), dataDir: dataFolder(folder) },
      { clock, logger: SILENT_LOGGER },
    ),
    memory: planForLimit(1024 * MIB),
    memoryLimitBytes: () => 1024 * MIB,
    clock,
    logger: SILENT_LOGGER,
    version: "1.0.0",
    crashPoint: (name) => points.push(name),
  });
  const addresses = await node.start();
  const admin = new TestClient(addresses.admin);
  const client = new TestClient(addresses.client);
  onTestFinished(async () => {
    admin.close();
    client.close();
    await node.stop();
  });
  return { node, admin, client, points, http: addresses.http };
}

describe("a node whose disk fails", () => {
  it("acknowledges nothing more and ends as a storage failure", async () => {
    let isBroken = false;
    const { node, admin, client } = await startInProcess(async () => {
      if (isBroken) {
        throw new StorageError("the disk is gone", { code: "WRITE_FAILED" });
      }
    });
    await bootstrap(admin);
    await client.put("before", "1");

    isBroken = true;
    const puts = await Promise.allSettled([client.put("a", "1"), client.put("b", "2")]);

    expect(await node.outcome).toEqual({
      kind: "failed",
      reason: "storage",
      message: expect.stringContaining("the disk is gone"),
    });
    expect(puts.map((put) => put.status)).toEqual(["rejected", "rejected"]);
    await expect(client.get("before")).rejects.toMatchObject({ code: GRPC_STATUS.UNAVAILABLE });
  });

  it("does not answer a Bootstrap that is not durable", async () => {
    const { node, admin } = await startInProcess(async () => {
      throw new StorageError("the disk is gone", { code: "WRITE_FAILED" });
    });

    await expect(bootstrap(admin)).rejects.toMatchObject({
      code: expect.not.stringMatching(/^0$/),
    });

    expect(await node.outcome).toMatchObject({ kind: "failed", reason: "storage" });
  });

  it("ends when it cannot write a recovery, so that its next start can try again", async () => {
    let isBroken = false;
    const { node } = await startInProcess(
      async () => {
        if (isBroken) {
          throw new StorageError("the disk is gone", { code: "WRITE_FAILED" });
        }
      },
      [PATIENT_NODE],
      async (storage) => {
        await assignWithoutQuorum(storage);
        // Only the write of the recovery may fail, or the Raft node would end the process first.
        const recover = storage.recover.bind(storage);
        storage.recover = async (recovery) => {
          isBroken = true;
          await recover(recovery);
        };
      },
    );
    const { storeId } = node.status().identity;

    // The member refuses until it has been without a leader for long enough.
    await eventually(async () => {
      const recovery = node.recover({ clusterId: "new", abandonedClusterId: "test", storeId });
      await expect(recovery).rejects.toThrow("the disk is gone");
    });

    expect(node.status()).toMatchObject({ state: "stopping", identity: { clusterId: "test" } });
    expect(await node.outcome).toMatchObject({ kind: "failed", reason: "storage" });
  });
});

describe("more proposals than allowed", () => {
  it("are refused with etcd's words while the others are answered", async () => {
    let open: () => void = () => undefined;
    let gate: Promise<void> | null = null;
    const { admin, client } = await startInProcess(async () => {
      await gate;
    }, [PATIENT_NODE, "--proposals-pending-max=50"]);
    await bootstrap(admin);
    gate = new Promise<void>((resolve) => {
      open = resolve;
    });

    const refusals: unknown[] = [];
    const puts = Array.from({ length: 300 }, async (_, number) => {
      try {
        await client.put(`k${number}`, "1");
        return true;
      } catch (error) {
        refusals.push(error);
        if (refusals.length === 250) {
          gate = null;
          open();
        }
        return false;
      }
    });
    const outcomes = await Promise.all(puts);

    expect(outcomes.filter((isDone) => isDone)).toHaveLength(50);
    for (const refusal of refusals) {
      expect(refusal).toMatchObject({
        code: GRPC_STATUS.RESOURCE_EXHAUSTED,
        details: "etcdserver: too many requests",
      });
    }
    await client.put("after", "1");
  });
});

describe("identity requests at the same time", () => {
  it("give the volume one identity and start one node", async () => {
    let open: () => void = () => undefined;
    const gate = new Promise<void>((resolve) => {
      open = resolve;
    });
    const { admin, points, http } = await startInProcess(async () => await gate);
    const { storeId } = await admin.status();
    const request = { clusterId: "test", nodeId: 1, storeId, peerAddress: "h:1" };

    const calls = Promise.allSettled([
      admin.bootstrap(request),
      admin.bootstrap(request),
      admin.bootstrap({ ...request, clusterId: "other" }),
      admin.join({ clusterId: "test", nodeId: 2, storeId }),
    ]);
    await eventually(async () =>
      expect(await pageText(`http://${http}/metrics`)).toContain(
        'grpc_server_in_flight{port="admin"} 4',
      ),
    );
    open();
    const results = await calls;

    expect(results.map((result) => result.status)).toEqual([
      "fulfilled",
      "fulfilled",
      "rejected",
      "rejected",
    ]);
    expect(points.filter((point) => point === "after-start")).toHaveLength(1);
    expect(points.filter((point) => point === "after-bootstrap-durable")).toHaveLength(1);
  });
});

describe("stopping", () => {
  it("ends as stopped, however often it is asked", async () => {
    const { node, admin } = await startInProcess(async () => undefined);
    await bootstrap(admin);

    await Promise.all([node.stop(), node.stop()]);

    expect(await node.outcome).toEqual({ kind: "stopped" });
  });

  it("answers a put that is being written", async () => {
    let release: () => void = () => undefined;
    let noteWrite: () => void = () => undefined;
    let hold: Promise<void> | null = null;
    const writing = new Promise<void>((resolve) => {
      noteWrite = resolve;
    });
    const { node, admin, client } = await startInProcess(async () => {
      if (hold !== null) {
        noteWrite();
        await hold;
      }
    });
    await bootstrap(admin);
    hold = new Promise((resolve) => {
      release = resolve;
    });
    const put = client.put("a", "1");
    await writing;

    const stopped = node.stop();
    expect(node.status().state).toBe("stopping");
    expect(node.status().readiness.ready).toBe(false);
    hold = null;
    release();

    expect((await put).header?.revision).toBe(2);
    await stopped;
    expect(await node.outcome).toEqual({ kind: "stopped" });
  });

  /** A member of a cluster that it cannot reach: its linearizable reads wait. */
  async function startWaitingRead(args: readonly string[]) {
    const folder = await newFolder();
    const storage = await RocksDbStorage.open({
      path: dataFolder(folder),
      persistIn: "thread",
      memoryBudgetBytes: 16 * MIB,
      windowBytesMax: MIB,
    });
    await assignWithoutQuorum(storage);
    await storage.close();
    const node = await startNode({ folder, args, peerAddress: UNUSED_ADDRESS });
    const client = new TestClient(node.addresses.client);
    onTestFinished(() => client.close());
    const read = client.get("a").then(
      () => "answered",
      () => "failed",
    );
    await eventually(async () =>
      expect(await pageText(`http://${node.addresses.http}/metrics`)).toContain(
        'grpc_server_in_flight{port="client"} 1',
      ),
    );
    return { node, read };
  }

  it("gives up at the end of its grace with code 75", async () => {
    const { node, read } = await startWaitingRead([
      "--shutdown-grace-ms=200",
      "--request-timeout-ms=60000",
    ]);

    expect(await node.stop("SIGTERM")).toEqual({ code: 75, signal: null });
    expect(await read).toBe("failed");
    expect(node.logLines.join("\n")).toContain("--shutdown-grace-ms");
  });

  it("ends at once at the second signal", async () => {
    const { node } = await startWaitingRead([
      "--shutdown-grace-ms=60000",
      "--request-timeout-ms=60000",
    ]);
    node.kill("SIGTERM");
    await node.line("stopping");

    expect(await node.stop("SIGTERM")).toEqual({ code: 75, signal: null });
  });
});

describe("a request without a quorum", () => {
  it("fails by its deadline and leaves the node serving", async () => {
    const { client, node } = await startInProcess(
      async () => undefined,
      ["--request-timeout-ms=200"],
      assignWithoutQuorum,
    );

    await expect(client.get("a")).rejects.toMatchObject({ code: GRPC_STATUS.UNAVAILABLE });
    await expect(client.put("a", "1")).rejects.toMatchObject({ code: GRPC_STATUS.UNAVAILABLE });

    expect(node.status()).toMatchObject({ state: "running", readiness: { ready: false } });
  });
});
