import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Member, type MemberOptions, type RowRules, startMember } from "../../../src/index.ts";
import { pageText } from "../../support/fetch-page.ts";
import { freePort } from "../../support/free-port.ts";
import { PATIENT_CALL, propose, STEADY_NODE } from "./patient-calls.ts";

/** Counts what is added. */
const SUM: RowRules = {
  apply(command, rows) {
    if (typeof command !== "number") {
      throw new Error("a command is a number");
    }
    const sum = Number(rows.get("sum") ?? 0) + command;
    rows.put("sum", sum);
    return sum;
  },
  query: (_request, rows) => rows.get("sum"),
};

let folder = "";
let addresses: readonly string[] = [];
const started: Member[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "members-"));
  const ports = [await freePort(), await freePort(), await freePort()];
  addresses = ports.map((port) => `127.0.0.1:${port}`);
});
afterEach(async () => {
  await Promise.all(started.splice(0).map((member) => member.close().catch(() => undefined)));
  rmSync(folder, { recursive: true, force: true });
});

async function start(at: number, options: Partial<MemberOptions> = {}): Promise<Member> {
  const member = await startMember({
    folder: join(folder, String(at)),
    address: addresses[at] ?? "",
    peers: addresses,
    stateMachine: SUM,
    nodeOptions: options.peers?.length === 0 ? STEADY_NODE : { "tick-ms": "20" },
    ...options,
  });
  started.push(member);
  return member;
}

/** Founds a cluster of one, and restarts it with the peers that allow it to grow. */
async function startFirst(): Promise<Member> {
  await (await start(0, { peers: [] })).close();
  return await start(0, { nodeOptions: STEADY_NODE });
}

describe("members in a program's own process", () => {
  it("begin a cluster together, and go on after each has restarted", async () => {
    const members = await Promise.all([0, 1, 2].map((at) => start(at)));
    let sum = 0;
    for (const [at, member] of members.entries()) {
      expect(await propose(member, 1)).toBe((sum += 1));
      await member.close();
      members[at] = await start(at);
      expect(await propose(members[at], 1)).toBe((sum += 1));
    }

    expect(await Promise.all(members.map((member) => member.query(null, PATIENT_CALL)))).toEqual([
      6, 6, 6,
    ]);
    await expect(propose(members[0], "one")).rejects.toThrow("a command is a number");
    expect(new Set(members.map(({ self }) => self.nodeId))).toEqual(new Set([1, 2, 3]));
  });

  it("serve probes and metrics", async () => {
    const member = await start(0, { peers: [] });
    await propose(member, 1);
    const read = async (page: string): Promise<string> =>
      await pageText(`http://${member.addresses.http}${page}`);

    expect(await read("/readyz")).toContain("ok");
    expect(await read("/metrics")).toMatch(/^raft_/m);
  });

  it("refuse a folder that is in use, of another cluster, or a copy", async () => {
    const member = await start(0, { peers: [] });
    await expect(start(1, { peers: [], folder: join(folder, "0") })).rejects.toMatchObject({
      code: "LOCKED",
    });
    await member.close();

    await expect(start(0, { clusterId: "other" })).rejects.toThrow(
      /belongs to cluster \w{32}, not to other/,
    );
    expect(await (await start(0)).propose(1)).toBe(1);
  });

  it("refuse to take the place of a member whose folder is lost", async () => {
    const members = await Promise.all([0, 1, 2].map((at) => start(at)));
    await members[2]?.close();
    rmSync(join(folder, "2"), { recursive: true });

    await expect(start(2)).rejects.toThrow(/on another volume, and this folder is new/);
  });

  it("are not started as a copy under another address", async () => {
    const members = await Promise.all([0, 1, 2].map((at) => start(at)));
    await members[2]?.close();
    cpSync(join(folder, "2"), join(folder, "copy"), { recursive: true });
    const port = await freePort();

    await expect(
      start(2, { folder: join(folder, "copy"), address: `127.0.0.1:${port}` }),
    ).rejects.toThrow(/a copy under another name/);
  });

  it("join a cluster that exists, once another member adds them", async () => {
    const first = await startFirst();
    await propose(first, 5);
    const second = await start(1);
    const { configurationIndex } = first.node.status().memberBook;
    await first.node.addLearner({
      member: second.self,
      configurationIndex,
      deadlineMs: performance.now() + PATIENT_CALL.timeoutMs,
    });

    expect(await second.query(null, PATIENT_CALL)).toBe(5);
  });

  it("get different ids if they join together, and become voters in any order", async () => {
    const first = await startFirst();
    await propose(first, 5);
    const peers = addresses.slice(0, 1);
    const joiners = await Promise.all(
      [1, 2].map((at) => start(at, { peers, nodeOptions: STEADY_NODE, voter: false })),
    );
    const selves = joiners.map(({ self }) => self).toSorted((a, b) => b.nodeId - a.nodeId);
    expect(selves.map(({ nodeId }) => nodeId)).toEqual([3, 2]);
    const voters = (): readonly number[] => first.node.status().confState.voters;
    expect(voters()).toEqual([1]);

    await expect(first.node.addPeer(2, selves[0]?.address ?? "")).rejects.toThrow(
      `node 2 has the address ${selves[1]?.address}`,
    );
    await Promise.all(selves.map(({ nodeId, address }) => first.node.addPeer(nodeId, address)));

    expect(new Set(voters())).toEqual(new Set([1, 2, 3]));
    expect(await Promise.all(joiners.map((member) => member.query(null, PATIENT_CALL)))).toEqual([
      5, 5,
    ]);
  });

  it("do not add a member of another cluster", async () => {
    const [first, stranger] = await Promise.all([
      start(0, { peers: [] }),
      start(1, { peers: [], clusterId: "other" }),
    ]);

    await expect(first.node.addPeer(2, stranger.self.address)).rejects.toThrow(
      `belongs to cluster other, not to ${first.status().clusterId}`,
    );
    expect(first.node.status().memberBook.members).toHaveLength(1);
  });

  it("report when they begin and cease to lead", async () => {
    const member = await start(0, { peers: [] });
    const seen: boolean[] = [];
    member.onLeadershipChange(({ isLeader }) => seen.push(isLeader));
    await propose(member, 1);
    await member.close();

    expect(seen.slice(-2)).toEqual([true, false]);
  });

  it("need a token to reach other machines", async () => {
    await expect(start(0, { peers: ["10.0.0.1:2380"] })).rejects.toThrow(
      /10.0.0.1:2380 is not on this machine: set nodeOptions\["admin-token-file"\]/,
    );
  });

  it("stop waiting for their peers when asked to", async () => {
    const stopping = new AbortController();
    const starting = start(0, { signal: stopping.signal });
    stopping.abort(new Error("enough"));

    await expect(starting).rejects.toThrow("enough");
  });
});
