import { describe, expect, it, onTestFinished } from "vitest";
import { EarlyElection } from "../../../src/core/leadership/early-election.ts";
import { RaftCore } from "../../../src/core/raft-core.ts";
import type { RaftNodeOptions } from "../../../src/node.ts";
import { DEFAULT_RAFT_CONFIG, type EntryId, type Message } from "../../../src/raft/index.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";
import { bytes, nextIteration, TICK_MS } from "../../support/node-harness.ts";

const SLOT_MS = TICK_MS / 4;
const SUSPENSION_MS = 600_000;

/** A cluster whose transports report what the test says. Node 1 leads at first. */
class Cluster extends MemoryCluster {
  static async of(size: number, options: Partial<RaftNodeOptions> = {}): Promise<Cluster> {
    const cluster = new Cluster(options);
    onTestFinished(() => cluster.close());
    await cluster.startVoters(size);
    await cluster.tick();
    return cluster;
  }

  /** Advances the time in steps that are short enough for the voters' slots. */
  async wait(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs >= 0; leftMs -= SLOT_MS) {
      for (let iterations = 0; iterations < 40; iterations += 1) {
        await nextIteration();
      }
      this.clock.advance(leftMs > 0 ? SLOT_MS : 0);
    }
  }

  /** Cuts a member off from some others, which notice it at once. */
  lose(nodeId: number, others: readonly number[]): void {
    for (const other of others) {
      this.network.cut(nodeId, other);
      this.member(other).transport.receiver?.gone?.(nodeId);
    }
  }

  regain(nodeId: number, details: { readonly isSameRun: boolean }): void {
    this.network.heal();
    for (const { transport } of this.members.values()) {
      transport.receiver?.connected?.(nodeId, details);
    }
  }

  leadersOf(nodeIds: readonly number[]): (number | null)[] {
    return nodeIds.map((nodeId) => this.member(nodeId).node.status().leader);
  }

  /** Cuts off the leader of three members, and says whether it is replaced within two ticks. */
  async failsOverEarly(leader: number): Promise<boolean> {
    const others = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    this.lose(leader, others);
    await this.wait(2 * TICK_MS);
    return this.leadersOf(others).every((known) => known !== null && known !== leader);
  }
}

describe("followers whose leader is gone", () => {
  it.each([3, 5])("of %i members serve again before the next tick", async (size) => {
    const cluster = await Cluster.of(size);
    const others = [2, 3, 4, 5].slice(0, size - 1);
    const { node } = cluster.member(3);
    for (const other of others) {
      cluster.network.cut(1, other);
    }
    const done: string[] = [];
    void node.propose(bytes("a"), FOREVER).then(() => done.push("write"));
    void node.read(FOREVER).then(() => done.push("read"));
    await cluster.wait(0);

    cluster.lose(1, others);
    await cluster.wait(SLOT_MS);

    expect(cluster.leadersOf(others)).toEqual(others.map(() => 2));
    expect(done.toSorted()).toEqual(["read", "write"]);
  });

  it("elect the next voter if the first one lacks an entry", async () => {
    const cluster = await Cluster.of(3);
    cluster.network.cut(1, 2);
    await cluster.during(cluster.member(1).node.propose(bytes("a"), FOREVER));

    cluster.lose(1, [2, 3]);
    await cluster.wait(2 * SLOT_MS);

    expect(cluster.leadersOf([2, 3])).toEqual([3, 3]);
  });

  it("answer a request that came before they noticed the loss themselves", async () => {
    const cluster = await Cluster.of(3);
    cluster.lose(1, [2]);
    await cluster.wait(SLOT_MS);
    expect(cluster.leadersOf([2, 3])).toEqual([null, 1]);

    cluster.lose(1, [3]);
    await cluster.wait(0);

    expect(cluster.leadersOf([2, 3])).toEqual([2, 2]);
  });

  it.each([
    ["they are a minority", 5, [2, 3], {}],
    ["pre-votes are off", 3, [2], { preVote: false }],
    ["the quorum is not checked", 3, [2], { checkQuorum: false }],
  ])("depose no leader if %s", async (_why, size, misled, raft) => {
    const cluster = await Cluster.of(size, { raft });
    const { term } = cluster.member(1).node.status();

    cluster.lose(1, misled);
    await cluster.wait(5 * TICK_MS);

    const terms = [...cluster.members.values()].map(({ node }) => node.status().term);
    expect(new Set(terms)).toEqual(new Set([term]));
  });
});

describe("the limit on false alarms", () => {
  it("lasts ten minutes from the return of a replaced leader that has not restarted", async () => {
    const cluster = await Cluster.of(3);
    expect(await cluster.failsOverEarly(1)).toBe(true);
    await cluster.wait(20 * TICK_MS);
    cluster.regain(1, { isSameRun: true });
    const endMs = cluster.clock.now() + SUSPENSION_MS;

    await cluster.wait(TICK_MS);
    // The members miss the ticks of this time, as if they were all paused.
    cluster.clock.stall(endMs - 10 * TICK_MS - cluster.clock.now());
    expect(await cluster.failsOverEarly(2)).toBe(false);
    cluster.regain(2, { isSameRun: true });
    await cluster.wait(10 * TICK_MS);

    expect(await cluster.failsOverEarly(2)).toBe(true);
  });

  it("also begins if the leader returns just before it is replaced", async () => {
    const cluster = await Cluster.of(3);
    cluster.lose(1, [2, 3]);
    await cluster.wait(0);
    expect(cluster.leadersOf([2, 3])).toEqual([null, null]);
    for (const nodeId of [2, 3]) {
      cluster.member(nodeId).transport.receiver?.connected?.(1, { isSameRun: true });
    }
    await cluster.wait(TICK_MS);
    cluster.network.heal();
    await cluster.wait(2 * TICK_MS);
    expect(cluster.leadersOf([1, 2, 3])).toEqual([2, 2, 2]);

    expect(await cluster.failsOverEarly(2)).toBe(false);
  });

  it("never counts a crash, even if the restarted member connects twice", async () => {
    const cluster = await Cluster.of(3);
    for (const leader of [1, 2, 1]) {
      expect(await cluster.failsOverEarly(leader)).toBe(true);
      cluster.regain(leader, { isSameRun: false });
      cluster.regain(leader, { isSameRun: true });
      await cluster.wait(2 * TICK_MS);
    }
  });

  it("does not count an alarm that has replaced nobody", async () => {
    const cluster = await Cluster.of(3);
    cluster.lose(1, [3]);
    await cluster.wait(TICK_MS);
    cluster.regain(1, { isSameRun: true });
    await cluster.wait(11 * TICK_MS);
    const transfer = cluster.member(1).node.transferLeadership({ nodeId: 2, ...FOREVER });
    await cluster.during(transfer);
    await cluster.wait(TICK_MS);

    expect(await cluster.failsOverEarly(2)).toBe(true);
  });
});

describe("one voter in an early election", () => {
  /** Returns node 3, on its own, at the moment when it has forgotten node 1. */
  async function forgetLeader(options: { readonly isStateMissing?: boolean } = {}) {
    const cluster = await Cluster.of(3);
    const { storage } = cluster.member(3);
    await cluster.close();
    const config = { ...DEFAULT_RAFT_CONFIG, nodeId: 3, applied: storage.appliedIndex() };
    const logger = SILENT_LOGGER;
    const core = new RaftCore({ config, ...options }, { storage, random: () => 0, logger });
    const { term } = core.status();
    const context = new Uint8Array();
    core.receiveRaftMessage({ type: "heartbeat", from: 1, to: 3, term, commit: 0, context });
    const clock = new ManualClock();
    const electionGuard = { isHeld: false, admits: () => true };
    const election: EarlyElection = new EarlyElection(
      { ...config, tickMs: TICK_MS },
      { core, electionGuard, clock, wake: () => election.route(), logger },
    );
    election.reportGone(1);
    return { core, clock, electionGuard, election, term };
  }

  it("campaigns only while the election guard allows it", async () => {
    const { core, clock, electionGuard } = await forgetLeader();
    electionGuard.isHeld = true;
    clock.advance(TICK_MS);
    expect(core.status()).toMatchObject({ role: "follower", leader: null });

    electionGuard.isHeld = false;
    clock.advance(TICK_MS);
    expect(core.status().role).toBe("preCandidate");
    clock.advance(10 * TICK_MS);
    expect(clock.timerCount).toBe(0);
  });

  it("leaves the campaign to others while its applied state is missing", async () => {
    const { core, clock } = await forgetLeader({ isStateMissing: true });
    clock.advance(TICK_MS);
    expect(core.status()).toMatchObject({ role: "follower", leader: null });
  });

  it.each<[string, number, EntryId, boolean]>([
    ["a later term in a shorter log", 4, { term: 1, index: -1 }, true],
    ["an earlier term in a longer log", 2, { term: -1, index: 1 }, false],
    ["a longer log", 4, { term: 0, index: 1 }, true],
    ["a shorter log", 2, { term: 0, index: -1 }, false],
    ["the same log and a lower id", 2, { term: 0, index: 0 }, true],
    ["the same log and a higher id", 4, { term: 0, index: 0 }, false],
  ])("breaks the tie with a rival that has %s", async (_what, from, lead, yields) => {
    const { core, clock, election, term } = await forgetLeader();
    clock.advance(SLOT_MS);
    const last = core.lastEntryId();
    const common = { from, to: 3, term: term + 1, commit: 0, commitTerm: 0 };
    const granted: Message = {
      type: "requestPreVoteResponse",
      ...common,
      reject: false,
    };

    election.admits({
      type: "requestPreVote",
      ...common,
      logTerm: last.term + lead.term,
      index: last.index + lead.index,
      campaign: "election",
      priority: 0,
    });

    expect(election.admits(granted)).toBe(!yields);
    clock.advance(3 * TICK_MS);
    expect(election.admits(granted)).toBe(true);
  });
});
