import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CHECKS, CLIENT, ROWS } from "../../../src/gen/methods.ts";
import { connect } from "../../../src/index.ts";
import { AdminClient, type AdminTarget, call } from "../../../src/operator/admin/admin-client.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { type Finished, startRaftctl } from "../../support/raftctl-child.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster } from "../../support/test-members.ts";

const YEAR_MS = 365 * 86_400_000;
const LIMITS = { deadlineMs: WAIT_MAX_MS, signal: new AbortController().signal };
const MODULE = `
export * from "./version.mjs";
export function apply({ put = [], odd, timers = {}, fail }, rows, context) {
  if (fail) throw new Error("as planned");
  for (const [key, value] of put) rows.put(key, value);
  if (odd) rows.put("odd", process.env.ODD ?? "usual");
  for (const [name, inMs] of Object.entries(timers)) {
    context.timers.set(name, context.now + inMs, { fail: true });
  }
  return { index: context.index, now: context.now };
}
export const query = (key, rows) => rows.get(key);
`;
const YEAR_AHEAD = `const { now } = Date; Date.now = () => now() + ${YEAR_MS};`;

/** Three processes. Node 3 has a clock that is a year ahead, and writes other rows if asked to. */
class Scene {
  readonly cluster: RaftCluster;
  readonly #folder: string;

  private constructor(cluster: RaftCluster, folder: string) {
    this.cluster = cluster;
    this.#folder = folder;
  }

  static async start(): Promise<Scene> {
    const folder = await createTestFolder("observed-");
    await writeFile(join(folder, "machine.mjs"), MODULE);
    await writeFile(join(folder, "version.mjs"), "export const version = 1;");
    await writeFile(join(folder, "ahead.cjs"), YEAR_AHEAD);
    const odd = ["env", "ODD=odd", `NODE_OPTIONS=--require=${join(folder, "ahead.cjs")}`];
    const cluster = await startCluster({
      size: 3,
      args: [`--state-machine=${join(folder, "machine.mjs")}`],
      wrapperOf: (nodeId) => (nodeId === 3 ? odd : []),
    });
    await writeFile(join(folder, "token"), cluster.node(1).token);
    return new Scene(cluster, folder);
  }

  admin(nodeId: number): AdminTarget {
    const { addresses, token } = this.cluster.node(nodeId);
    return { address: addresses.admin, token };
  }

  async restart(nodeId: number, versionFile?: string): Promise<void> {
    await this.cluster.restart(nodeId, async () => {
      if (versionFile !== undefined) {
        await writeFile(join(this.#folder, "version.mjs"), versionFile);
      }
    });
  }

  async propose(nodeId: number, command: object): Promise<{ index: number; now: number }> {
    const client = connect([this.cluster.node(nodeId).addresses.client]);
    try {
      const answer = await client.session().propose(JSON.stringify(command), {
        timeoutMs: WAIT_MAX_MS,
      });
      return JSON.parse(String(answer));
    } finally {
      client.close();
    }
  }

  async metrics(nodeId: number): Promise<string> {
    return await pageText(`http://${this.cluster.node(nodeId).addresses.http}/metrics`);
  }

  /** Runs `raftctl status`, and calls the members "node 1" and so on in its output. */
  async status(...args: readonly string[]): Promise<Finished> {
    const nodeIds = [...this.cluster.nodes.keys()].toSorted((left, right) => left - right);
    const endpoints = nodeIds.map((nodeId) => this.admin(nodeId).address);
    const { code, stdout, stderr } = await startRaftctl(
      [
        "status",
        `--admin-endpoint=${endpoints.join()}`,
        `--admin-token-file=${join(this.#folder, "token")}`,
        ...args,
      ],
      { folder: this.#folder },
    ).finished;
    const named = (text: string): string =>
      endpoints.reduce((all, address, at) => all.replaceAll(address, `node ${nodeIds[at]}`), text);
    return { code, stdout: named(stdout), stderr: named(stderr) };
  }
}

describe("a custom state machine", () => {
  it("shows its rules, code, timers, clocks and rows", async () => {
    const scene = await Scene.start();
    await scene.restart(3);
    const put = ["a/1", "b/1", "b/2", "b/3", "c/1"].map((key) => [key, key.repeat(3000)]);
    const { now } = await scene.propose(3, { put, timers: { soon: 0, late: YEAR_MS / 2 } });
    expect(Math.abs(now - Date.now())).toBeLessThan(YEAR_MS / 365);

    await eventually(async () => {
      expect(await scene.metrics(2)).toMatch(/^raft_timers_pending 1$/m);
      expect(await scene.metrics(2)).toMatch(/^raft_timers_failed_total 1$/m);
    });
    await eventually(async () => {
      const { code, stdout, stderr } = await scene.status();
      expect(stdout).toContain("rules: version 1 is in force\ntimers: 1 pending, 1 failed, 1 kept");
      expect(stderr.trim()).toMatch(
        /^[^\n]*1 timer has failed[^\n]*\n[^\n]*the clock of node 3 is 365 days ahead[^\n]*$/,
      );
      expect(code).toBe(0);
    });

    const browse = (start: string, limit = 2, target = scene.admin(2)) =>
      call(target, ROWS.Browse, { prefix: "b/", start, limit }, LIMITS);
    const first = await browse("");
    expect(first).toMatchObject({ rows: [{ key: "b/1" }, { key: "b/2" }], next: "b/3" });
    expect(first.rows[0]).toMatchObject({
      isCut: true,
      value: `"${"b/1".repeat(3000)}`.slice(0, 8192),
    });
    expect(await browse(first.next)).toMatchObject({ rows: [{ key: "b/3" }], next: "" });
    await expect(browse("", 101)).rejects.toThrow("limit must be from 1 to 100, found 101");
    const stranger = browse("", 2, { ...scene.admin(2), token: "another-token-0123456789" });
    await expect(stranger).rejects.toMatchObject({ code: "UNAUTHENTICATED" });

    await scene.restart(2, "export const version = 1; // A change in an imported file.");
    await scene.restart(3, "export const version = 2, oldestVersion = 1;");
    // A member that has just started listens before it can report its state machine.
    await eventually(async () => {
      const { stateMachine } = JSON.parse((await scene.status("--json")).stdout);
      expect(stateMachine).toMatchObject({
        rulesVersion: 1,
        newerRules: [{ podName: "node 3", version: 2 }],
      });
      expect(stateMachine.warnings[1]).toMatch(/different code .* on node 1; \w{12} on node 2\)/);
    });

    // A member that cannot learn the time sends its clients elsewhere, instead of stamping.
    await scene.cluster.kill(1);
    await scene.cluster.kill(2);
    scene.cluster.elections = USUAL_ELECTIONS;
    await scene.restart(3);
    await eventually(async () => {
      const target = { ...scene.admin(3), address: scene.cluster.node(3).addresses.client };
      const proposal = call(target, CLIENT.Propose, { data: Buffer.from("{}") }, LIMITS);
      await expect(proposal).rejects.toThrow(/no leader/);
    });
  });

  it("reports writes that differ until the odd member is replaced, and withdraws nobody", async () => {
    const scene = await Scene.start();
    const { cluster } = scene;
    await scene.propose(1, { put: [["before", 1]] });
    const { index } = await scene.propose(1, { odd: true });
    await scene.propose(1, { put: [["after", 1]] });
    const expectReport = (entry: string): Promise<void> =>
      eventually(async () => {
        const { code, stderr } = await scene.status();
        expect(stderr).toContain(`${entry} (node 1, node 2 against node 3)`);
        expect(code).toBe(74);
      });
    await expectReport(`since log entry ${index}`);
    await eventually(async () =>
      expect(await scene.metrics(1)).toContain(
        `raft_writes_differ_index{peer="3",first="true"} ${index}`,
      ),
    );

    await call(scene.admin(1), CHECKS.StartComparison, { id: "daily" }, LIMITS);
    await eventually(async () => {
      const { integrity } = await cluster.node(3).status();
      expect(integrity?.lastComparison?.ids).toEqual(["daily"]);
    });
    await scene.propose(3, { put: [["still", "serves"]] });

    for (const nodeId of [1, 2, 3]) {
      await scene.restart(nodeId);
    }
    await expectReport("or an earlier one");

    await cluster.kill(3, "SIGTERM");
    await eventually(async () => {
      const leader = await cluster.leader();
      const { configurationIndex } = await cluster.node(leader).status();
      const request = { configurationIndex, nodeId: 3 };
      await new AdminClient().removeNode(scene.admin(leader), request, LIMITS);
    });
    await cluster.add(4);
    await eventually(async () =>
      expect(await scene.status()).toMatchObject({ code: 0, stderr: "" }),
    );
  });
});
