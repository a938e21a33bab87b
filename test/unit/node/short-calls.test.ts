import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Leadership } from "../../../src/node.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";
import { bytes, rejection } from "../../support/node-harness.ts";

let cluster = new MemoryCluster();
beforeEach(() => {
  cluster = new MemoryCluster();
});
afterEach(() => cluster.close());

const EXPIRED = { detail: { code: "PROPOSAL_DROPPED", reason: "expired" } };

describe("the short forms of a node's calls", () => {
  it("propose and read without options, and give up after ten seconds", async () => {
    const leader = await cluster.startVoters(1);
    await cluster.during(leader.propose(bytes("a")));
    await cluster.during(leader.read());
    expect(cluster.rows(1)).toEqual(["a"]);

    const { node: alone } = await cluster.start(2);
    const startMs = cluster.clock.now();
    await expect(cluster.during(alone.propose(bytes("b")))).rejects.toMatchObject({
      detail: { code: "PROPOSAL_DROPPED" },
    });
    expect(Math.round((cluster.clock.now() - startMs) / 1000)).toBe(10);
  });

  it("refuse a deadline that has passed, and do nothing", async () => {
    const leader = await cluster.startVoters(2);
    const late = { deadlineMs: cluster.clock.now() - 1 };
    const { lastIndex } = leader.status();

    expect(await rejection(leader.propose(bytes("a"), late))).toMatchObject(EXPIRED);
    expect(await rejection(leader.propose(bytes("a"), { timeoutMs: 0 }))).toMatchObject(EXPIRED);
    expect(await rejection(leader.read(late))).toMatchObject(EXPIRED);
    expect(await rejection(leader.removePeer(2, late))).toMatchObject(EXPIRED);
    await expect(leader.read({ timeoutMs: Number.NaN })).rejects.toThrow("timeoutMs must be");
    await cluster.tick();
    expect(leader.status().lastIndex).toBe(lastIndex);
  });

  it("add a peer that starts later as a voter, and remove it", async () => {
    const { node } = await cluster.start(1);
    const added = node.addPeer(2, cluster.address(2).address);
    await cluster.pass(() => node.isLeader());
    await cluster.start(2);
    await cluster.during(added);
    expect(node.status().confState).toMatchObject({ voters: [1, 2], learners: [] });
    await cluster.during(node.addPeer(2, cluster.address(2).address));

    await cluster.during(node.removePeer(2));
    expect(node.status().confState.voters).toEqual([1]);
  });

  it("add nobody if the peer is another node, is silent, or the caller does not lead", async () => {
    const leader = await cluster.startVoters(2);
    await cluster.start(3);
    const { address } = cluster.address(3);

    await expect(cluster.during(leader.addPeer(4, address))).rejects.toThrow("is node 3, not");
    await expect(leader.addPeer(0, address)).rejects.toThrow("an integer from 1, found 0");
    await expect(
      cluster.during(leader.addPeer(5, "nobody:1", { timeoutMs: 1000 })),
    ).rejects.toMatchObject(EXPIRED);
    await expect(cluster.during(cluster.member(2).node.addPeer(3, address))).rejects.toMatchObject({
      detail: { code: "NOT_LEADER", leader: 1 },
    });
    expect(leader.status().memberBook.members).toHaveLength(2);
  });

  it("stop waiting for a silent peer when the node is closed", async () => {
    const leader = await cluster.startVoters(1);
    const added = rejection(leader.addPeer(2, "nobody:1"));
    await leader.close();

    expect(await cluster.during(added)).toMatchObject({ code: "STOPPED" });
  });
});

describe("a node's leadership listeners", () => {
  it("hear the current leader and every change, until they are removed", async () => {
    const first = await cluster.startVoters(3);
    const seen: Leadership[] = [];
    const dropped: Leadership[] = [];
    cluster.member(2).node.onLeadershipChange((leadership) => seen.push(leadership));
    const stop = first.onLeadershipChange((leadership) => dropped.push(leadership));
    await cluster.tick();
    stop();

    await cluster.during(first.transferLeadership({ nodeId: 2, ...FOREVER }));
    await cluster.member(2).node.close();

    expect(seen.map(({ leader, isLeader }) => [leader, isLeader])).toEqual([
      [1, false],
      [null, false],
      [2, true],
      [null, false],
    ]);
    expect(dropped).toMatchObject([{ leader: 1, isLeader: true }]);
  });
});
