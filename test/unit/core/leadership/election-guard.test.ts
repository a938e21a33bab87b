import { describe, expect, it } from "vitest";
import {
  ElectionGuard,
  type ElectionGuardDependencies,
} from "../../../../src/core/leadership/election-guard.ts";
import type { ConfState, Message, NodeId } from "../../../../src/raft/index.ts";
import type { PeerContact } from "../../../../src/transport/types.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeTransport } from "../../../support/fake-transport.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const TICK_MS = 100;
const ELECTION_TICKS = 10;
const ELECTION_MS = TICK_MS * ELECTION_TICKS;
const APPLIED = 30;
const VOTE = { type: "requestVote", index: APPLIED } as Message;
const APPEND = { type: "append" } as Message;

/** Node 1 of three voters. */
function setup(options: { readonly leader?: NodeId | null } = {}) {
  const world = {
    clock: new ManualClock(),
    leader: options.leader ?? null,
    contacts: new Map<NodeId, PeerContact>(),
    redialled: [] as NodeId[],
    ticks: 0,
    /** A leader that is left alone steps down after this many ticks. */
    ticksToStepDown: 2 * ELECTION_TICKS,
  };
  const confState: ConfState = {
    voters: [1, 2, 3],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const members = [1, 2, 3].map((nodeId) => ({ nodeId, address: "h:1", storeId: `s${nodeId}` }));
  const dependencies = {
    core: {
      status: () => ({ leader: world.leader, applied: APPLIED }),
      tick: () => {
        world.ticks += 1;
        if (world.ticks >= world.ticksToStepDown) {
          world.leader = null;
        }
      },
      campaignIfAlone: () => undefined,
    },
    storage: { initialState: () => ({ confState }), memberBook: () => ({ members }) },
    transport: Object.assign(new FakeTransport(), {
      contactOf: (nodeId: NodeId) => world.contacts.get(nodeId) ?? "none",
      redial: (nodeId: NodeId) => void world.redialled.push(nodeId),
    }),
    clock: world.clock,
    logger: SILENT_LOGGER,
  } as unknown as ElectionGuardDependencies;
  const guard = new ElectionGuard(
    { nodeId: 1, electionTicks: ELECTION_TICKS, tickMs: TICK_MS },
    dependencies,
  );
  guard.start();
  /** True if it may take part in an election at the end. */
  const pass = (ms: number): boolean => {
    let mayElect = false;
    for (const endMs = world.clock.now() + ms; world.clock.now() < endMs;) {
      world.clock.advance(TICK_MS);
      guard.observe();
      mayElect = guard.tick();
    }
    expect(guard.admits(VOTE)).toBe(mayElect);
    expect(guard.admits(APPEND)).toBe(true);
    return mayElect;
  };
  return { world, guard, pass };
}

describe("a member that has just started", () => {
  it("takes part in elections once all others are connected", () => {
    const { world, pass } = setup();
    expect(pass(100 * ELECTION_MS)).toBe(false);

    world.contacts.set(2, "member").set(3, "member");
    expect(pass(TICK_MS)).toBe(true);
  });

  it("waits for a missing one only for so long after a quorum is connected", () => {
    const { world, pass } = setup();
    world.contacts.set(2, "member");

    expect(pass(5 * ELECTION_MS)).toBe(false);
    expect(world.redialled).toEqual([3]);
    expect(pass(2 * TICK_MS)).toBe(true);

    // The quorum goes and comes: a new cluster may have begun meanwhile.
    world.contacts.set(2, "none");
    expect(pass(TICK_MS)).toBe(false);
    world.contacts.set(2, "member");
    expect(pass(5 * ELECTION_MS)).toBe(false);
  });

  it("waits longer for one that is in another cluster and does not say why", () => {
    const { world, pass } = setup();
    world.contacts.set(2, "member").set(3, "elsewhere");

    expect(pass(119_000)).toBe(false);
    expect(pass(2000)).toBe(true);
  });

  it.each([
    ["votes for a candidate that may know of other members, after the same wait", 1, true],
    ["does not vote without a quorum for one that knows no more than itself", 0, false],
  ])("%s", (_name, ahead, mayElect) => {
    const { guard, pass } = setup();
    const asked = (): boolean => {
      guard.admits({ type: "requestPreVote", index: APPLIED + ahead } as Message);
      return pass(2 * ELECTION_MS);
    };

    expect([asked(), asked(), asked(), asked()]).toEqual([false, false, mayElect, mayElect]);
    // The candidate is gone.
    expect(pass(5 * ELECTION_MS)).toBe(false);
  });

  it("follows a leader that it hears from", () => {
    const { world, pass } = setup();
    world.leader = 2;

    expect(pass(TICK_MS)).toBe(true);
  });
});

describe("a member that had a leader", () => {
  it("takes part in an ordinary election at once, whoever is missing", () => {
    const { world, pass } = setup({ leader: 2 });
    pass(ELECTION_MS);
    world.leader = null;

    expect(pass(4 * ELECTION_MS)).toBe(true);
    expect(pass(2 * ELECTION_MS)).toBe(false);
  });

  it("no longer believes in it after its machine stood still", () => {
    const { world, guard } = setup({ leader: 1 });
    world.contacts.set(2, "member").set(3, "member");
    world.clock.advance(60 * ELECTION_MS);

    guard.observe();

    expect(world.leader).toBeNull();
    expect(world.redialled).toEqual([1, 2, 3]);
    expect(guard.admits(VOTE)).toBe(false);
  });
});
