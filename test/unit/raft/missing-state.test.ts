import { describe, expect, it } from "vitest";
import { EMPTY_BYTES, encodeConfChange } from "../../../src/raft/index.ts";
import { append, entry } from "./support/messages.ts";
import { TestCluster } from "./support/test-cluster.ts";
import { TestNode } from "./support/test-node.ts";

const VOTERS = [1, 2, 3];

/** Nodes 1 and 2 have written what node 3 lacks; node 3 has given up its applied state. */
function clusterWithout(): TestCluster {
  const cluster = new TestCluster({ voters: VOTERS, config: { electionTicks: 10 } });
  cluster.elect(1);
  cluster.propose(1, "a");
  expect(cluster.node(3).raw.giveUpState()).toEqual({ kind: "stepped" });
  return cluster;
}

describe("a node that has given up its applied state", () => {
  it("applies nothing until the snapshot that it asks for, and everything after it", () => {
    const cluster = clusterWithout();
    const node = cluster.node(3);
    const before = node.applied.length;

    cluster.propose(1, "b");
    expect(node.applied).toHaveLength(before);
    cluster.tick(1, 1);
    cluster.settle();
    expect(node.raw.requestSnapshot()).toEqual({ kind: "stepped" });
    // The request may be lost, so it is repeated.
    expect(node.raw.requestSnapshot()).toEqual({ kind: "stepped" });
    cluster.settle();

    expect(node.raw.isStateMissing).toBe(false);
    cluster.propose(1, "c");
    expect(node.raw.status().applied).toBe(cluster.node(1).raw.status().applied);
  });

  it("keeps what it has promised, and leaves elections to the others for four timeouts", () => {
    const cluster = clusterWithout();
    const node = cluster.node(3);
    const last = node.raw.status().lastIndex;
    cluster.isolate(3);

    cluster.tick(3, 39);
    expect(node.raw.status().role).toBe("follower");
    cluster.tick(3, 1);

    expect(node.raw.status()).toMatchObject({ role: "candidate", lastIndex: last });
  });

  it("campaigns after that time, although a candidate with an older log asks again and again", () => {
    const { raw } = clusterWithout().node(3);
    const hopeless = {
      from: 2,
      to: 3,
      index: 0,
      logTerm: 0,
      commit: 0,
      commitTerm: 0,
      priority: 0,
    };

    for (let tick = 1; tick <= 40; tick += 1) {
      if (tick % 10 === 5) {
        raw.step({ ...hopeless, type: "requestVote", campaign: "election", term: tick });
      }
      raw.tick();
    }

    expect(raw.status()).toMatchObject({ role: "candidate", term: 36 });
  });

  it("campaigns among those who vote now, though it applies no change of them", () => {
    const node = new TestNode({ voters: VOTERS, id: 3 });
    node.raw.step(append({ to: 3, term: 1, entries: [entry(1, 1)], commit: 1 }));
    node.settle();
    node.raw.giveUpState();
    const removal = encodeConfChange({
      version: "v1",
      change: { type: "removeNode", nodeId: 1 },
      context: EMPTY_BYTES,
    });
    const entries = [{ ...entry(2, 2, removal), type: "confChange" as const }, entry(2, 3)];
    node.raw.step(append({ to: 3, term: 2, logTerm: 1, index: 1, entries, commit: 3 }));
    node.settle();

    for (let tick = 0; tick < 40; tick += 1) {
      node.raw.tick();
    }

    expect(node.applied.map(({ index }) => index)).toEqual([1]);
    expect(node.raw.status()).toMatchObject({ role: "candidate", confState: { voters: [2, 3] } });
    const asked = node.settle().filter(({ type }) => type === "requestVote");
    expect(asked.map(({ to }) => to)).toEqual([2]);
  });

  it("is never a leader that gives up its state", () => {
    const cluster = new TestCluster({ voters: VOTERS });

    expect(cluster.elect(1).raw.giveUpState()).toEqual({
      kind: "ignored",
      reason: "alreadyLeader",
    });
  });

  it("takes no more entries once the leader's first is committed, or it could never ask", () => {
    const node = new TestNode({ voters: VOTERS });
    node.raw.step(append({ term: 1, entries: [entry(1, 1)], commit: 1 }));
    node.settle();
    node.raw.giveUpState();

    expect(
      node.raw.step(append({ term: 1, logTerm: 1, index: 1, entries: [entry(1, 2)] })),
    ).toEqual({ kind: "ignored", reason: "snapshotPending" });
    expect(node.raw.requestSnapshot()).toEqual({ kind: "stepped" });
  });
});
