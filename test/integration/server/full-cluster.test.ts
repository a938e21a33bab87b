import { truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { KV } from "../../../src/gen/methods.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { bytes, TestClient } from "./grpc-client.ts";
import { NO_SPACE, SpaceCalls } from "./space-calls.ts";

const VOLUME_MIB = 256;
/** What something else takes of it, to fill it sooner. */
const BALLAST_BYTES = 128 * 1024 * 1024;
const VALUE_BYTES = 900_000;
const MEMBERS = [1, 2, 3] as const;
const COMPACTOR_KEY = Buffer.from("compact_rev_key");

describe("three members whose volumes are full of old values", () => {
  let cluster: RaftCluster;
  let calls: SpaceCalls;

  beforeEach(async () => {
    cluster = await RaftCluster.bootstrap({
      size: 3,

      args: [`--disk-limit-mb=${VOLUME_MIB}`],
    });
    calls = new SpaceCalls(cluster);
    for (const nodeId of MEMBERS) {
      // Without bytes in it, the file takes nothing of the disk under the test.
      const ballast = join(cluster.dataFolder(nodeId), "ballast");
      await writeFile(ballast, "");
      await truncate(ballast, BALLAST_BYTES);
    }
    let answer = "ok";
    while (answer !== NO_SPACE) {
      answer = await calls.put(1, "big", VALUE_BYTES);
    }
  });

  afterEach(async () => {
    await cluster.close();
  });

  /** As a kube-apiserver does: it notes the revision in a key of its own, then compacts. */
  async function noteRevision(nodeId: number, version: number): Promise<string> {
    const { CompareResult, CompareTarget } = etcdserverpb.Compare;
    // Each call has only one attempt, so it cannot have the short deadline of `SpaceCalls`.
    const client = new TestClient(cluster.node(nodeId).addresses.client);
    try {
      const { header } = await client.unary(KV.Range, { key: bytes("a"), countOnly: true });
      const revision = header?.revision ?? 0;
      await client.unary(KV.Txn, {
        compare: [
          {
            target: CompareTarget.VERSION,
            result: CompareResult.EQUAL,
            key: COMPACTOR_KEY,
            version,
          },
        ],
        success: [{ requestPut: { key: COMPACTOR_KEY, value: Buffer.from(String(revision)) } }],
        failure: [{ requestRange: { key: COMPACTOR_KEY } }],
      });
      await client.unary(KV.Compact, { revision });
      return "ok";
    } catch (error) {
      return String(error);
    } finally {
      client.close();
    }
  }

  it("say so, and all take writes again after an apiserver's compactor has been there, amid other small writes", async () => {
    const short = await eventually(async () => {
      expect(await calls.put(1, "big", VALUE_BYTES)).toBe(NO_SPACE);
      const members = await calls.alarms(1);
      expect(members).not.toEqual([]);
      return members;
    });
    for (const nodeId of MEMBERS) {
      await eventually(async () => {
        expect(await calls.alarms(nodeId)).toEqual(expect.arrayContaining([...short]));
        await calls.expectHealth(nodeId, "ALARM NOSPACE");
      });
    }
    const over = new AbortController();
    const others = Array.from({ length: 8 }, async (_, at) => {
      for (let count = 0; !over.signal.aborted; count += 1) {
        await calls.put(1, `other-${at}-${count}`, 20);
      }
    });

    const said = await noteRevision(1, 0);

    over.abort();
    await Promise.all(others);
    expect(said).toBe("ok");
    for (let count = 0; count < 10; count += 1) {
      await calls.expectPuts(MEMBERS, "ok", VALUE_BYTES);
    }
    await calls.expectAlarms([]);
  });
});
