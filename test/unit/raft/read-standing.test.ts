import { describe, expect, it } from "vitest";
import { TestCluster } from "./support/test-cluster.ts";

function elected(): TestCluster {
  const cluster = new TestCluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  return cluster;
}

describe("a node's standing for reads", () => {
  it("gives a settled leader's commit index, and a follower's leader", () => {
    const cluster = elected();

    expect(cluster.node(1).raw.readStanding()).toMatchObject({
      role: "leader",
      term: 2,
      commit: 2,
    });
    expect(cluster.node(2).raw.readStanding()).toEqual({ role: "follower", term: 2, leader: 1 });
  });

  it("is missing while no leader is known, and during a campaign", () => {
    const { raw } = new TestCluster({ voters: [1, 2, 3] }).node(1);
    expect(raw.readStanding()).toBeNull();

    raw.campaign();
    expect(raw.readStanding()).toBeNull();
  });

  it("is missing until a follower has persisted the term of its new leader", () => {
    const follower = new TestCluster({ voters: [1, 2, 3] }).node(2);
    const append = elected().delivered.find(({ type, to }) => type === "append" && to === 2);

    follower.raw.step(append!);
    expect(follower.raw.readStanding()).toBeNull();

    follower.settle();
    expect(follower.raw.readStanding()).toEqual({ role: "follower", term: 2, leader: 1 });
  });

  it("is missing until a leader has committed an entry of its term", () => {
    const cluster = new TestCluster({ voters: [1, 2, 3] });
    cluster.isLost = ({ type }) => type === "append";

    expect(cluster.elect(1).raw.readStanding()).toBeNull();
  });

  it("is missing while a leader hands over", () => {
    const { raw } = elected().node(1);
    raw.transferLeader(2);

    expect(raw.readStanding()).toBeNull();
  });
});

describe("agreement with the leader's log", () => {
  it("is claimed only by a follower", () => {
    const cluster = elected();

    expect(cluster.node(2).raw.agreesUpTo(2)).toBe(true);
    expect(cluster.node(1).raw.agreesUpTo(2)).toBe(false);
  });

  it("is not claimed for an index before the follower's log", () => {
    expect(elected().node(2).raw.agreesUpTo(0)).toBe(false);
  });
});
