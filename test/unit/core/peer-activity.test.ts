import { describe, expect, it } from "vitest";
import { PeerActivity } from "../../../src/core/peer-activity.ts";
import { EMPTY_BYTES, type Message, type ProgressStatus } from "../../../src/raft/index.ts";

function progressOf(id: number, recentActive: boolean): ProgressStatus {
  return {
    id,
    state: "replicate",
    match: 1,
    next: 2,
    lag: 0,
    isLearner: false,
    isPaused: false,
    recentActive,
    pendingSnapshot: null,
    inflightMessages: 0,
    isInflightFull: false,
  };
}

const answer = (from: number, term: number): Message => ({
  type: "heartbeatResponse",
  from,
  to: 1,
  term,
  context: EMPTY_BYTES,
});

describe("a peer's activity", () => {
  const isActive = (activity: PeerActivity, id: number, term = 5): boolean | undefined =>
    activity.amend([progressOf(id, false)], term)[0]?.recentActive;

  it("lasts for an election timeout after an answer, whatever the algorithm has forgotten", () => {
    const activity = new PeerActivity({ recentTicks: 3, isForgotten: true });
    expect(isActive(activity, 2)).toBe(false);

    activity.received(answer(2, 5));
    expect(isActive(activity, 2)).toBe(true);
    activity.tick();
    activity.tick();
    expect(isActive(activity, 2)).toBe(true);
    activity.tick();
    expect(isActive(activity, 2)).toBe(false);
  });

  it("counts in the leader's own term only, and only as an answer", () => {
    const activity = new PeerActivity({ recentTicks: 3, isForgotten: true });
    activity.received(answer(2, 4));
    activity.received({ type: "timeoutNow", from: 3, to: 1, term: 5 });

    expect([isActive(activity, 2), isActive(activity, 3)]).toEqual([false, false]);
  });

  it("is what the algorithm says where it says so, and forgotten with the member", () => {
    const activity = new PeerActivity({ recentTicks: 3, isForgotten: true });
    expect(activity.amend([progressOf(2, true)], 5)[0]?.recentActive).toBe(true);

    activity.received(answer(2, 5));
    activity.amend([progressOf(3, true)], 5);
    expect(isActive(activity, 2)).toBe(false);
  });

  it("is not what the algorithm says where it never checks the quorum, and so never forgets", () => {
    const activity = new PeerActivity({ recentTicks: 3, isForgotten: false });
    const isActive = (): boolean | undefined =>
      activity.amend([progressOf(2, true)], 5)[0]?.recentActive;
    expect(isActive()).toBe(false);

    activity.received(answer(2, 5));
    expect(isActive()).toBe(true);
    activity.tick();
    activity.tick();
    activity.tick();
    expect(isActive()).toBe(false);
  });
});

describe("the leader's judgement of whether a member keeps up", () => {
  const TIMEOUT = 10;
  const PATIENCE = 3 * TIMEOUT;

  interface Moment {
    readonly match: number;
    readonly commit: number;
    /** The leader's last index. The default is the commit index. */
    readonly last?: number;
    readonly isSilent?: boolean;
    readonly term?: number;
  }

  /** Lets node 1 observe node 2, and returns each change of the verdict with its tick. */
  function changesOver(ticks: number, momentAt: (tick: number) => Moment): string[] {
    const activity = new PeerActivity({ recentTicks: TIMEOUT, isForgotten: true });
    const changes: string[] = [];
    let before = "keeps up";
    for (let tick = 0; tick < ticks; tick++) {
      const { match, commit, last = commit, isSilent = false, term = 5 } = momentAt(tick);
      const progress = [progressOf(1, true), { ...progressOf(2, false), match, lag: last - match }];
      activity.tick();
      if (!isSilent) {
        activity.received(answer(2, term));
      }
      activity.judge({ id: 1, term, commit, progress });
      const [own, peer] = activity.amend(progress, term);
      expect(own?.shortfall).toBeUndefined();
      const now = peer?.shortfall ?? "keeps up";
      if (now !== before) {
        changes.push(`${now} at ${tick}`);
      }
      before = now;
    }
    return changes;
  }

  it("finds a member that stops responding, even if nothing is written", () => {
    const changes = changesOver(200, (tick) => ({
      match: 7,
      commit: 7,
      isSilent: tick > 10 && tick < 100,
    }));

    expect(changes).toEqual([`silent at ${10 + PATIENCE}`, "keeps up at 100"]);
  });

  it.each([
    ["the others commit", 8],
    ["nobody can commit", 7],
  ])("finds a member that responds but lacks a single entry that %s", (_, commit) => {
    const changes = changesOver(200, (tick) =>
      tick <= 50 ? { match: 7, commit: 7 } : { match: 7, commit, last: 8 },
    );

    expect(changes).toEqual([`stalled at ${50 + PATIENCE}`]);
  });

  it("finds a member that stores entries at half the rate of the others", () => {
    const changes = changesOver(200, (tick) => ({ match: tick, commit: 2 * tick }));

    expect(changes).toEqual([`behind at ${2 * PATIENCE + 1}`]);
  });

  it("does not flap while a member's lag is near the limit", () => {
    const changes = changesOver(400, (tick) => {
      const lagTicks = tick < 300 ? PATIENCE + (tick % 4) - 1 : TIMEOUT;
      return { match: 1000 + tick - lagTicks, commit: 1000 + tick };
    });

    expect(changes).toEqual([`behind at ${PATIENCE}`, "keeps up at 300"]);
  });

  it("accepts a member that lacks many entries under heavy writes, but only recent ones", () => {
    const changes = changesOver(500, (tick) => ({
      match: 10_000 * tick,
      commit: 10_000 * (tick + 2 * TIMEOUT),
    }));

    expect(changes).toEqual([]);
  });

  it("accepts a member whose disk is as slow as the majority's, however long the queue", () => {
    const changes = changesOver(500, (tick) => {
      const match = Math.floor(tick / (2 * TIMEOUT));
      return { match, commit: match, last: 100 * tick, isSilent: tick % (2 * TIMEOUT) !== 0 };
    });

    expect(changes).toEqual([]);
  });

  it("gives each member the full time to respond after an election", () => {
    const changes = changesOver(200, (tick) =>
      tick < 100
        ? { match: 7, commit: 7, isSilent: tick > 80 }
        : { match: 0, commit: 8, term: 6, isSilent: true },
    );

    expect(changes).toEqual([`silent at ${100 + PATIENCE}`]);
  });
});
