import { describe, expect, it } from "vitest";
import { AdminError } from "../../../../src/operator/admin/admin-client.ts";
import type {
  AdminConnection,
  AssignedNodeStatus,
  NodeStatus,
} from "../../../../src/operator/admin/admin-client.ts";
import {
  LEADER_WATCH_DEFAULTS,
  LeaderWatch,
} from "../../../../src/operator/reconcile/leader-watch.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { KEY as WORLD_KEY } from "./fake-world.ts";
import { makeReconciler, SIGNAL, startCluster } from "./scaling-world.ts";
import { PLAIN_MEMBER, PLAIN_NODE } from "../../../support/plain-observation.ts";

const KEY = { namespace: "default", name: "demo" };
const TARGET = { address: "10.0.0.1:2382", token: "t" };

function leaderStatus(active: readonly boolean[], term = 1): AssignedNodeStatus {
  return {
    ...PLAIN_MEMBER,
    state: "Assigned",
    stopping: false,
    storeId: "s1",
    clusterId: "c",
    nodeId: 1,
    leading: true,
    leaderId: 1,
    term,
    commitIndex: 5,
    appliedIndex: 5,
    members: active.map((recentlyActive, index) => ({
      nodeId: index + 1,
      address: "a",
      storeId: "s",
      role: "Voter",
      matchIndex: 5,
      recentlyActive,
      receivingSnapshot: false,
    })),
    configurationIndex: 2,
    highestNodeId: 3,
    joint: false,
    changePending: false,
    leadTransfereeId: null,
    ready: true,
    notReadyReason: "",
  };
}

/** A watch whose leader gives these answers, one after the other, and the last one for ever. */
async function newsAfter(
  answers: readonly (NodeStatus | null)[],
  ms: number,
  answering: ReadonlySet<number> = new Set([1, 2, 3]),
): Promise<number> {
  const clock = new ManualClock();
  const left = [...answers];
  const status = (): Promise<NodeStatus> => {
    const answer = left.length > 1 ? left.shift() : left[0];
    return answer === null || answer === undefined
      ? Promise.reject(new AdminError("silent", { code: "UNREACHABLE", address: "a" }))
      : Promise.resolve(answer);
  };
  let open = 0;
  const connect = (): AdminConnection => {
    open += 1;
    return {
      status,
      [Symbol.dispose]: () => {
        open -= 1;
      },
    };
  };
  const watch = new LeaderWatch(LEADER_WATCH_DEFAULTS, { connect, clock });
  watch.follow(KEY, TARGET, { status: leaderStatus([true, false, true]), answering });
  const stop = new AbortController();
  let news = 0;
  const running = watch.run(stop.signal, () => {
    news += 1;
  });
  for (let passedMs = 0; passedMs < ms; passedMs += 100) {
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    clock.advance(100);
  }
  stop.abort();
  await running;
  expect(open).toBe(0);
  return news;
}

describe("a reconcile", () => {
  it("leaves the leader of a settled cluster to be watched, and no other", async () => {
    const world = await startCluster(3);
    const told: string[] = [];
    const leaders = {
      forget: (): void => void told.push("forget"),
      follow: (_key: unknown, { address }: { readonly address: string }): void =>
        void told.push(address),
    };
    const reconciler = makeReconciler(world, { leaders });

    await reconciler.reconcile(WORLD_KEY, SIGNAL);
    expect(told).toEqual(["forget", "0"]);

    world.starting.add(0).add(1);
    await reconciler.reconcile(WORLD_KEY, SIGNAL);
    expect(told).toEqual(["forget", "0", "forget"]);
  });
});

describe("the watch over leaders", () => {
  const well = leaderStatus([true, true, true]);
  const forgotten = leaderStatus([true, false, false]);

  it("tells once of a leader that is silent, leads no more or misses a member", async () => {
    const follower = { ...well, leading: false };
    const unassigned = { state: "Unassigned", storeId: "s", ...PLAIN_NODE } as const;

    for (const answer of [null, unassigned, follower, forgotten, leaderStatus([true], 2)]) {
      expect(await newsAfter([well, answer], 4_000)).toBe(1);
    }
  });

  it("reports a member that responds but stops keeping up", async () => {
    const members = well.members.map((member) =>
      member.nodeId === 3 ? { ...member, shortfall: "stalled" as const } : member,
    );

    expect(await newsAfter([well, { ...well, members }], 4_000)).toBe(1);
  });

  it("tells nothing while all is as it was, whatever is written", async () => {
    expect(await newsAfter([well, { ...well, commitIndex: 99, appliedIndex: 99 }], 60_000)).toBe(0);
  });

  it("takes members that a leader has forgotten for a heartbeat for no news", async () => {
    expect(await newsAfter([forgotten, well, well, forgotten, forgotten, well], 10_000)).toBe(0);
  });

  it("tells when a member that was missed is back", async () => {
    const missed = new Set([1, 3]);

    expect(await newsAfter([leaderStatus([true, false, true])], 60_000, missed)).toBe(0);
    expect(await newsAfter([leaderStatus([true, false, true]), well], 4_000, missed)).toBe(1);
  });
});
