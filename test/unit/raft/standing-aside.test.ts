import { describe, expect, it } from "vitest";
import { TestCluster } from "./support/test-cluster.ts";

const VOTERS = [1, 2, 3];

describe("a leader that stands aside", () => {
  it("waits one election timeout longer than the others before it campaigns", () => {
    const cluster = new TestCluster({ voters: VOTERS, config: { electionTicks: 10 } });
    const { raw } = cluster.elect(1);
    const { term } = raw.status();
    expect([raw.leadsIn(term), raw.leadsIn(term - 1)]).toEqual([true, false]);

    raw.stepDown();
    cluster.node(2).raw.stepDown();
    cluster.tick(1, 19);
    cluster.tick(2, 10);

    expect(raw.leadsIn(term)).toBe(false);
    expect([raw.status().role, cluster.node(2).raw.status().role]).toEqual([
      "follower",
      "candidate",
    ]);
    cluster.tick(1, 1);
    expect(raw.status().role).toBe("candidate");
  });

  it("tells the voter with the longest log to campaign, if it hears from no quorum", () => {
    const config = { electionTicks: 10, checkQuorum: true, namesSuccessor: true };
    const cluster = new TestCluster({ voters: VOTERS, config });
    const leader = cluster.elect(1);
    cluster.isolate(2);
    cluster.propose(1, "a");

    cluster.tick(1, 20);

    expect(leader.raw.status().role).toBe("follower");
    const last = leader.raw.lastEntryId();
    expect(cluster.node(3).raw.lastEntryId()).toEqual(last);
    expect(cluster.node(2).raw.lastEntryId()).toEqual({ term: last.term, index: last.index - 1 });
    expect(leader.settle().filter(({ type }) => type === "timeoutNow")).toMatchObject([{ to: 3 }]);
  });
});
