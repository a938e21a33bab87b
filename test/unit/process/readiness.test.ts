import { describe, expect, it } from "vitest";
import {
  type NodeCondition,
  Readiness,
  type ReadinessFacts,
} from "../../../src/process/readiness.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const FACTS: ReadinessFacts = {
  nodeId: 1,
  leader: 1,
  serving: { kind: "serving" },
  memberIds: [1],
  incomingSnapshot: null,
  isStateMissing: false,
};

function setup() {
  let condition: NodeCondition = { kind: "running", facts: FACTS };
  const clock = new ManualClock();
  const readiness = new Readiness({ clock, condition: () => condition });
  return {
    check: () => readiness.check(),
    leaderlessMs: () => readiness.leaderlessMs(),
    at: (timeMs: number) => clock.advance(timeMs - clock.now()),
    become: (next: Partial<ReadinessFacts>) => {
      condition = { kind: "running", facts: { ...FACTS, ...next } };
    },
    enter: (kind: "unassigned" | "starting" | "stopping") => {
      condition = { kind };
    },
  };
}

describe("readiness", () => {
  it("holds with a leader, a membership and everything applied", () => {
    expect(setup().check()).toEqual({ ready: true });
  });

  it.each(["unassigned", "starting", "stopping"] as const)("is refused while %s", (kind) => {
    const node = setup();
    node.enter(kind);

    expect(node.check().ready).toBe(false);
  });

  it.each([
    { kind: "waiting", reason: "the disk has not finished a write for 3 s" },
    { kind: "refusing", reason: "no leader for 4 s", forMs: 0 },
  ] as const)("names the cause while the node cannot serve and is $kind", (serving) => {
    const node = setup();
    node.become({ serving });

    expect(node.check()).toEqual({ ready: false, reason: serving.reason });
  });

  it("outlives a change of leaders, and measures the time without one", () => {
    const node = setup();
    node.check();
    node.become({ leader: null });
    node.at(2000);

    expect(node.check().ready).toBe(true);
    expect(node.leaderlessMs()).toBe(2000);
  });

  it("is refused outside of the committed configuration", () => {
    const node = setup();
    node.become({ memberIds: [2, 3] });

    expect(node.check()).toMatchObject({
      ready: false,
      reason: expect.stringContaining("configuration"),
    });
  });

  it("says first that a member was removed, as a leader it will never see again", () => {
    const node = setup();
    node.become({ memberIds: [2, 3], leader: null });

    expect(node.check()).toMatchObject({
      ready: false,
      reason: expect.stringContaining(
        "node 1 is not in the committed configuration: it was removed",
      ),
    });
  });

  it("is refused before a leader has brought a configuration", () => {
    const node = setup();
    node.become({ memberIds: [] });

    expect(node.check()).toMatchObject({
      ready: false,
      reason: expect.stringContaining("waits for the cluster's configuration"),
    });
  });

  it("tells how much has come of the state that brings the configuration", () => {
    const node = setup();
    node.become({ memberIds: [], incomingSnapshot: { from: 2, index: 70, bytesReceived: 4096 } });

    expect(node.check()).toMatchObject({
      ready: false,
      reason: expect.stringMatching(/index 70 by node 2, 4096 bytes/),
    });
  });
});
