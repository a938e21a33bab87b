import { describe, expect, it } from "vitest";
import {
  headline,
  viewOfAnswers,
  viewOfResource,
  viewToJson,
} from "../../../../../src/cli/raftctl/status/cluster-view.ts";
import type { NodeAnswer } from "../../../../../src/cli/raftctl/status/cluster-view.ts";
import type {
  AssignedNodeStatus,
  NodeMember,
} from "../../../../../src/operator/admin/admin-client.ts";
import type { RaftCluster } from "../../../../../src/operator/crd/api-types.ts";
import { PLAIN_MEMBER, PLAIN_NODE } from "../../../../support/plain-observation.ts";

function book(nodeId: number, given: Partial<NodeMember> = {}): NodeMember {
  return {
    nodeId,
    address: `peer-${nodeId}`,
    storeId: "s",
    role: "Voter",
    matchIndex: 0,
    recentlyActive: true,
    receivingSnapshot: false,
    ...given,
  };
}

function assigned(nodeId: number, given: Partial<AssignedNodeStatus> = {}): NodeAnswer {
  return answer(nodeId, {
    ...PLAIN_MEMBER,
    state: "Assigned",
    stopping: false,
    storeId: "s",
    clusterId: "c",
    nodeId,
    leading: false,
    leaderId: 1,
    term: 2,
    commitIndex: 90,
    appliedIndex: 90,
    members: [book(1), book(2), book(3)],
    configurationIndex: 5,
    highestNodeId: 3,
    joint: false,
    changePending: false,
    leadTransfereeId: null,
    ready: true,
    notReadyReason: "",
    ...given,
  });
}

function answer(nodeId: number, status: NodeAnswer["status"]): NodeAnswer {
  const name = `demo-${nodeId - 1}`;
  const endpoint = { name, address: `admin-${nodeId}`, peerAddress: `peer-${nodeId}`, token: "" };
  return { endpoint, status, problem: status === null ? "gone" : "" };
}

const LEADER = assigned(1, {
  leading: true,
  commitIndex: 100,
  appliedIndex: 99,
  members: [
    book(1, { matchIndex: 100 }),
    book(2, { matchIndex: 80 }),
    book(3, { role: "Learner", matchIndex: 7, receivingSnapshot: true }),
  ],
});

describe("one picture of what the nodes say", () => {
  it("has the leader's lag of each member, of a silent one too", () => {
    const seen = viewOfAnswers(
      "demo",
      [LEADER, answer(2, null), assigned(3, { appliedIndex: 5, ready: false })],
      null,
    );

    expect(seen.members.map(({ nodeId, role, lag }) => [nodeId, role, lag])).toEqual([
      ["1", "Leader", 1],
      ["2", "Voter", 20],
      ["3", "Learner", 93],
    ]);
    expect(seen.members.map(({ problem }) => problem)).toEqual([
      "",
      "gone",
      "is receiving a snapshot",
    ]);
    expect(headline(seen)).toBe("demo: 1 of 2 voters ready, demo-0 leads in term 2");
  });

  it("passes no verdict on the majority if the user has named only one member", () => {
    const named = (one: NodeAnswer): NodeAnswer => ({
      ...one,
      endpoint: { ...one.endpoint, peerAddress: null },
    });
    const [follower, silent] = [named(assigned(2)), named(answer(1, null))];

    expect(headline(viewOfAnswers("demo", [follower], null))).toBe(
      "demo: 1 of 3 voters ready, 2 not asked, no leader known",
    );
    const survivor = named(assigned(2, { ready: false }));
    expect(headline(viewOfAnswers("demo", [survivor, silent, silent], null))).toContain(
      "writes fail without a majority",
    );
  });

  it("does not count what a member applied as missing, though a new leader has not heard of it", () => {
    const seen = viewOfAnswers("demo", [LEADER, assigned(2, { appliedIndex: 98 })], null);

    expect(seen.members[1]?.lag).toBe(2);
  });

  it("believes the leader of the highest term, and says so of the other", () => {
    const old = assigned(2, { leading: true, term: 1 });

    const seen = viewOfAnswers("demo", [old, LEADER], null);

    expect(seen.members[0]).toMatchObject({
      role: "Voter",
      problem: "still believes it leads, in term 1",
    });
    expect(seen.members[1]?.role).toBe("Leader");
  });

  it("names the hung disk of a former leader", () => {
    const notReadyReason = "the disk has not finished a write for 9000 ms";
    const old = assigned(2, { leading: true, term: 1, ready: false, notReadyReason });

    expect(viewOfAnswers("demo", [old, LEADER], null).members[0]?.problem).toBe(
      `${notReadyReason}; it still believes it leads, in term 1`,
    );
  });

  it("does not count a voter that the leader does not see keep up, and says why", () => {
    const members = [book(1), book(2, { shortfall: "stalled" }), book(3, { shortfall: "silent" })];
    const hung = assigned(3, { ready: false, notReadyReason: "the disk hangs" });

    const seen = viewOfAnswers(
      "demo",
      [assigned(1, { leading: true, members }), assigned(2), hung],
      null,
    );

    expect(headline(seen)).toBe("demo: 1 of 3 voters ready, demo-0 leads in term 2");
    expect(viewToJson(seen)["members"]).toMatchObject([
      { ready: true, problem: "" },
      { ready: false, problem: "it responds to the leader, but its log does not advance" },
      { ready: false, problem: "the disk hangs" },
    ]);
  });

  it("shows members that nobody was asked for, and nodes that are no members", () => {
    const seen = viewOfAnswers("demo", [LEADER, assigned(9), assigned(3)], null);
    const removed = viewOfAnswers(
      "demo",
      [assigned(1, { leading: true, members: [book(1)], highestNodeId: 3 }), assigned(3)],
      null,
    );

    expect(seen.members.map(({ pod, role }) => [pod, role])).toEqual([
      ["demo-0", "Leader"],
      ["demo-8", "Joining"],
      ["demo-2", "Learner"],
      ["peer-2", "Voter"],
    ]);
    expect(removed.members[1]?.role).toBe("Removed");
  });

  it("knows no lag while nobody leads", () => {
    const seen = viewOfAnswers("demo", [assigned(1), answer(2, null)], null);

    expect(seen.members.map(({ lag }) => lag)).toEqual([null, null, null]);
    expect(headline(viewOfAnswers("demo", [answer(1, null)], null))).toBe("demo: no voter known");
  });

  it("says that writes fail if no majority is left", () => {
    const survivor = assigned(1, { ready: false });
    const seen = viewOfAnswers("demo", [survivor, answer(2, null), answer(3, null)], null);

    expect(headline(seen)).toBe(
      "demo: 0 of 3 voters ready, no leader known; writes fail without a majority",
    );
  });

  it("counts all voters by the newest configuration that a survivor has", () => {
    const outdated = assigned(3, { configurationIndex: 2, members: [book(3)] });

    const seen = viewOfAnswers("demo", [outdated, assigned(1), answer(2, null)], null);

    expect(headline(seen)).toBe("demo: 2 of 3 voters ready, no leader known");
    expect(seen.members.map(({ nodeId, role }) => [nodeId, role])).toEqual([
      ["3", "Voter"],
      ["1", "Voter"],
      ["2", "Voter"],
    ]);
  });

  it("does not know the lag of a member that was away before the leader was elected", () => {
    const leader = assigned(1, { leading: true, commitIndex: 100, members: [book(1), book(2)] });

    const seen = viewOfAnswers("demo", [leader, answer(2, null)], null);

    expect(seen.members.map(({ nodeId, lag }) => [nodeId, lag])).toEqual([
      ["1", 10],
      ["2", null],
    ]);
  });

  it("names a node that has no identity", () => {
    const unassigned = answer(1, { state: "Unassigned", storeId: "s", ...PLAIN_NODE });

    expect(viewOfAnswers("demo", [unassigned], null).members[0]).toMatchObject({
      nodeId: null,
      role: "Unassigned",
      problem: "waits for an identity",
    });
  });
});

describe("the resource's own picture", () => {
  const resource = {
    metadata: { name: "demo" },
    status: {
      leader: { nodeID: "2", podName: "demo-1", term: "7" },
      members: [
        {
          nodeID: "1",
          podName: "demo-0",
          address: "a",
          role: "Voter",
          ready: false,
          lagEntries: 64,
        },
        { nodeID: "2", podName: "demo-1", address: "b", role: "Voter", ready: true },
      ],
      operation: { type: "AddMember", nodeID: "3", ordinal: 2, phase: "WaitingForPod" },
      conditions: [{ type: "Ready", status: "False", message: "waiting for demo-0" }],
    },
  } as unknown as RaftCluster;

  it("has what the operator wrote, and no more", () => {
    const seen = viewOfResource(resource, 0);

    expect(headline(seen)).toBe(
      "demo: 1 of 2 voters ready, demo-1 leads in term 7; AddMember node 3: WaitingForPod",
    );
    expect(viewToJson(seen)).toMatchObject({
      source: "resource",
      leader: "demo-1",
      term: 7,
      members: [
        { nodeID: "1", role: "Voter", term: null, commitIndex: null, lagEntries: 64, ready: false },
        { nodeID: "2", role: "Leader", term: 7, ready: true, problem: "" },
        { nodeID: "3", podName: "demo-2", role: "Joining", problem: "WaitingForPod" },
      ],
    });
  });

  it.each([
    [{ conditions: [{ type: "Ready", status: "True", message: "" }] }, ""],
    [{ conditions: [{ type: "Ready", status: "False", message: "no quorum" }] }, "no quorum"],
    [
      {
        conditions: [{ type: "ScaleBlocked", status: "True", message: "would lose the quorum" }],
        operation: { type: "RemoveMember", nodeID: "3" },
      },
      "would lose the quorum",
    ],
    [
      {
        conditions: [
          { type: "Ready", status: "True", message: "" },
          { type: "CredentialsRotated", status: "False", message: "run rotate --continue" },
        ],
      },
      "run rotate --continue",
    ],
    [{}, "the operator has not checked it yet"],
    [
      {
        conditions: [{ type: "Ready", status: "True", message: "" }],
        operator: { name: "a/b", seenAt: "1969-12-31T23:57:00Z" },
      },
      "no operator has checked it since 1969-12-31T23:57:00Z, so this may be outdated",
    ],
  ])("of %j says %j", (status, doing) => {
    expect(viewOfResource({ ...resource, status } as unknown as RaftCluster, 0).doing).toBe(doing);
  });
});
