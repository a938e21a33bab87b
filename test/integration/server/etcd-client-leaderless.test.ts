import { execFile } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findEtcdctl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";

const REQUEST_TIMEOUT_MS = 500;

const etcdctl = findEtcdctl();

/**
 * etcd's own Go client at a member that knows no leader: what it repeats and what it does not is
 * decided by our codes and texts.
 */
describe.skipIf(etcdctl === null)("etcd's client without a leader (needs etcd)", () => {
  let cluster: RaftCluster;
  let survivor = 0;
  let stopped: readonly number[] = [];

  beforeAll(async () => {
    cluster = await RaftCluster.bootstrap({
      size: 3,
      elections: USUAL_ELECTIONS,
      args: [`--request-timeout-ms=${REQUEST_TIMEOUT_MS}`],
    });
    await put("before", 1);
    await cluster.allApplied();
    const leader = await cluster.leader();
    [survivor = 0] = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    stopped = [1, 2, 3].filter((nodeId) => nodeId !== survivor);
    for (const nodeId of stopped) {
      await cluster.kill(nodeId);
    }
    await cluster.until("nobody leads", async () => {
      return (await cluster.node(survivor).status()).leaderId === 0;
    });
  });

  afterAll(async () => {
    await cluster.close();
  });

  interface Outcome {
    readonly code: number;
    readonly out: string;
    readonly err: string;
  }

  async function run(args: readonly string[], nodeId: number): Promise<Outcome> {
    const endpoint = cluster.node(nodeId).addresses.client;
    return await new Promise<Outcome>((resolve) => {
      const child = execFile(
        etcdctl ?? "",
        [`--endpoints=${endpoint}`, "--command-timeout=150s", ...args],
        (_error, out, err) => resolve({ code: child.exitCode ?? -1, out, err }),
      );
    });
  }

  /** Until it is acknowledged: the client does not repeat a write by itself. */
  async function put(value: string, nodeId: number): Promise<void> {
    await eventually(async () => {
      expect(await run(["put", "k", value], nodeId)).toMatchObject({ code: 0, out: "OK\n" });
    });
  }

  it("reads what the member has where it asks for no more", async () => {
    expect(
      await run(["get", "k", "--consistency=s", "--print-value-only"], survivor),
    ).toMatchObject({ code: 0, out: "before\n" });
  });

  it("is told that nobody leads, and does not repeat a write by itself", async () => {
    const { code, err } = await run(["put", "k", "never"], survivor);

    expect(code).toBe(1);
    expect(err).toContain("Error: etcdserver: no leader");
    expect(err.match(/code = Unavailable desc = etcdserver: no leader/g)).toHaveLength(1);
  });

  it("repeats a read, and reads and writes once there is a leader again", async () => {
    const read = ["get", "k", "--print-value-only"];
    const { err } = await run(read, survivor);
    const attempts = err.match(/code = Unavailable desc = etcdserver: no leader/g) ?? [];
    expect(attempts.length).toBeGreaterThan(1);
    for (const nodeId of stopped) {
      await cluster.start(nodeId);
    }

    await eventually(async () => {
      expect(await run(read, survivor)).toMatchObject({ code: 0, out: "before\n" });
    });
    await put("after", survivor);
  });
});
