import { execFile } from "node:child_process";
import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER } from "../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../src/gen/proto.js";
import { findEtcdctl } from "../../support/etcd-process.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { TestClient } from "./grpc-client.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const etcdctl = findEtcdctl();

describe("two voters and a learner", () => {
  let cluster: RaftCluster;
  let folder: string;

  beforeAll(async () => {
    folder = await createTempFolder("etcdctl-");
    cluster = await RaftCluster.bootstrap();
    await cluster.add(2);
    await cluster.addLearner(3);
    const client = clientOf(1);
    await client.put("a", "1");
    await client.put("a", "2");
    client.close();
    // A member tells its client address when it connects, and nothing above waits for a connection
    // between two followers.
    for (const nodeId of [1, 2, 3]) {
      await cluster.until(`node ${nodeId} has heard from the others`, async () => {
        const members = await membersAt(nodeId);
        return members.every(({ clientURLs }) => clientURLs?.length === 1);
      });
    }
  });

  afterAll(async () => {
    await cluster.close();
    await rm(folder, { recursive: true });
  });

  const clientOf = (nodeId: number): TestClient =>
    new TestClient(cluster.node(nodeId).addresses.client);
  const urlOf = (nodeId: number): string => `http://${cluster.node(nodeId).addresses.client}`;

  async function membersAt(nodeId: number): Promise<readonly etcdserverpb.Member.$Properties[]> {
    const client = clientOf(nodeId);
    const { members } = await client.unary(CLUSTER.MemberList, { linearizable: true });
    client.close();
    return members;
  }

  it("list each other with addresses that clients can dial, whoever is asked", async () => {
    for (const nodeId of [1, 2, 3]) {
      expect(await membersAt(nodeId)).toMatchObject([
        { ID: 1, name: "node-1", clientURLs: [urlOf(1)], isLearner: false },
        { ID: 2, name: "node-2", clientURLs: [urlOf(2)], isLearner: false },
        { ID: 3, name: "node-3", clientURLs: [urlOf(3)], isLearner: true },
      ]);
    }
  });

  /** What etcd's own client says, and its exit code. */
  async function say(...args: readonly string[]): Promise<readonly [number, string]> {
    const endpoint = `--endpoints=${urlOf(1)}`;
    const all = [endpoint, "--command-timeout=150s", "--dial-timeout=150s", ...args];
    return await new Promise((resolve) => {
      execFile(etcdctl ?? "", all, (error, out, said) => {
        resolve([error === null ? 0 : Number(error.code), `${out}${said}`]);
      });
    });
  }

  async function json(...args: readonly string[]): Promise<unknown> {
    const [code, text] = await say(...args, "--write-out=json");
    expect(code, text).toBe(0);
    return JSON.parse(text.split("\n")[0] ?? "");
  }

  describe.skipIf(etcdctl === null)("for etcd's own client (needs etcd)", () => {
    it("are healthy, and equal", async () => {
      expect(await json("endpoint", "health", "--cluster")).toMatchObject(
        [1, 2, 3].map(() => ({ health: true })),
      );
      const [code, text] = await say("endpoint", "hashkv", "--cluster", "--rev=3");
      expect(code, text).toBe(0);
      const lines = text.trim().split("\n");
      expect(lines).toHaveLength(3);
      const hashes = new Set(lines.map((line) => line.slice(line.indexOf(", "))));
      expect([...hashes]).toEqual([expect.stringMatching(/^, [1-9]\d*, 3$/)]);
    });

    it("have a status each, the learner too", async () => {
      const leader = await cluster.leader();

      expect(await json("endpoint", "status", "--cluster")).toMatchObject([
        { Endpoint: urlOf(1), Status: { leader, header: { member_id: 1, revision: 3 } } },
        { Endpoint: urlOf(2), Status: { leader, header: { member_id: 2, revision: 3 } } },
        { Endpoint: urlOf(3), Status: { leader, isLearner: true } },
      ]);
      const [, table] = await say("endpoint", "status", "--cluster", "--write-out=table");
      expect(table.split("\n").filter((line) => line.includes("http://"))).toHaveLength(3);
    });

    it.each([
      ["defrag --cluster", 0, "Finished defragmenting etcd member"],
      ["member promote 3", 1, "MemberPromote is not accepted"],
      ["move-leader 3", 1, "etcdserver: bad leader transferee"],
    ])("answer to %s with exit code %d", async (line, code, sentence) => {
      const leader = await cluster.leader();
      const [found, text] = await say(...line.split(" "), `--endpoints=${urlOf(leader)}`);

      expect(found, text).toBe(code);
      expect(text).toContain(sentence);
    });

    it("move their leader, and give a snapshot", async () => {
      const leader = await cluster.leader();
      const other = leader === 1 ? 2 : 1;
      const endpoints = `--endpoints=${urlOf(1)},${urlOf(2)}`;

      expect(await say("move-leader", String(other), endpoints)).toEqual([
        0,
        `Leadership transferred from ${leader} to ${other}\n`,
      ]);
      const file = join(folder, "snapshot");
      const [code, text] = await say("snapshot", "save", file);
      expect(code, text).toBe(0);
      expect((await stat(file)).size % 512).toBe(32);
    });
  });
});
