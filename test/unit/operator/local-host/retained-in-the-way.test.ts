import { describe, expect, it } from "vitest";
import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { isInTheWay } from "../../../../src/operator/local-host/retained-in-the-way.ts";
import { FakeWorld, makeSpec } from "../reconcile/fake-world.ts";
import { RETAIN } from "../reconcile/scaling-world.ts";

const VOLUME = { ordinal: 4, uid: "retained", name: "data-demo-4" };
const operation = { type: "AddMember", nodeID: "6", ordinal: 3, startedAt: "" } as const;
const GROWING = { operation, upcomingPods: [] };

describe("the retained volume after that of the member being added", () => {
  it.each<[string, number, RaftClusterStatus, boolean]>([
    ["is set aside if its pod comes next", 5, GROWING, true],
    ["stays if its ordinal is not wanted", 4, GROWING, false],
    ["stays while pods start one at a time", 5, { operation }, false],
    ["stays if it is an upcoming pod's", 5, { operation, upcomingPods: [{ ordinal: 4 }] }, false],
    [
      "stays if a recovery has left it",
      5,
      { ...GROWING, abandoned: { clusterIDs: [], volumes: [VOLUME] } },
      false,
    ],
  ])("%s", (_what, replicas, status, expected) => {
    const cluster = new FakeWorld(makeSpec({ replicas, ...RETAIN })).current();

    expect(isInTheWay(VOLUME, { ...cluster, status }, 4)).toBe(expected);
  });
});
