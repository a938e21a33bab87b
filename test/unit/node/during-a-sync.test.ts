import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { RaftNode } from "../../../src/node.ts";
import { Gate, observe } from "../../support/gate.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";
import { bytes, nextIteration, startLeader, TICK_MS } from "../../support/node-harness.ts";

let cluster: MemoryCluster;
let leader: RaftNode;
const gates: Gate[] = [];

beforeEach(async () => {
  cluster = new MemoryCluster();
  leader = await cluster.startVoters(3);
  await cluster.tick();
});

afterEach(async () => {
  for (const gate of gates.splice(0)) {
    gate.open();
  }
  await cluster.close();
});

/** Holds these members' syncs from now on. Syncs that already wait keep their gate. */
function hold(...nodeIds: readonly number[]): Gate {
  const gate = new Gate();
  gates.push(gate);
  for (const nodeId of nodeIds) {
    cluster.syncGates.set(nodeId, gate);
  }
  return gate;
}

/** Lets everything happen that needs no time. */
async function quiesce(): Promise<void> {
  for (let iterations = 0; iterations < 60; iterations += 1) {
    await nextIteration();
  }
}

describe("while new entries are being synced", () => {
  it("a leader commits, applies and answers an earlier write, but not the one in its sync", async () => {
    const followers = hold(2, 3);
    const first = observe(leader.propose(bytes("first"), FOREVER));
    await quiesce();
    hold(1);
    const second = observe(leader.propose(bytes("second"), FOREVER));
    await quiesce();

    followers.open();
    await quiesce();

    expect([first.state, second.state]).toEqual(["resolved", "pending"]);
    expect(await leader.read(FOREVER)).toBe(leader.status().commit);
  });

  it("every member serves linearizable reads, and nothing is acknowledged", async () => {
    hold(1, 2, 3);
    const write = observe(leader.propose(bytes("held"), FOREVER));
    await quiesce();

    const reads = [1, 2, 3].map((nodeId) => observe(cluster.member(nodeId).node.read(FOREVER)));
    await quiesce();

    expect(reads.map(({ state }) => state)).toEqual(["resolved", "resolved", "resolved"]);
    expect(write.state).toBe("pending");
  });

  it.each([1, 2])(
    "member %i begins the next round of reads as soon as one has ended",
    async (nodeId) => {
      hold(1, 2, 3);
      observe(leader.propose(bytes("held"), FOREVER));
      await quiesce();
      const { node } = cluster.member(nodeId);

      const first = observe(node.read(FOREVER));
      for (let microtasks = 0; microtasks < 20; microtasks += 1) {
        await Promise.resolve();
      }
      const second = observe(node.read(FOREVER));
      await quiesce();

      expect([first.state, second.state]).toEqual(["resolved", "resolved"]);
    },
  );

  it("a follower forwards a proposal", async () => {
    hold(2);
    await leader.propose(bytes("first"), FOREVER);

    observe(cluster.member(2).node.propose(bytes("forwarded"), FOREVER));
    await quiesce();

    expect(cluster.rows(1)).toEqual(["first", "forwarded"]);
  });

  it("a leader whose sync hangs is replaced, although its clients keep reading", async () => {
    hold(1);
    observe(leader.propose(bytes("held"), FOREVER));

    await cluster.pass(() => {
      observe(leader.read(FOREVER));
      return [2, 3].some((nodeId) => cluster.member(nodeId).node.isLeader());
    });

    const successor = [2, 3].map((id) => cluster.member(id).node).find((node) => node.isLeader());
    expect(successor?.status().term).toBeGreaterThan(leader.status().term);
  });
});

it("reports a commit index that never falls behind the applied index", async () => {
  // The followers answer first, so the leader's own sync commits the entry, without a hard state.
  const ownSync = hold(1);
  const write = leader.propose(bytes("a"), FOREVER);
  await quiesce();
  ownSync.open();
  await write;
  await leader.read(FOREVER);
  await cluster.tick();

  const metrics = await cluster.member(1).registry.metrics();
  expect(metrics).toContain(`raft_commit_index ${leader.status().commit}\n`);
});

it("answers a read although every write blocks the thread for several ticks", async () => {
  const { node, storage, clock } = await startLeader();
  let writes = 0;
  storage.beforeWrite = ({ kind }) => {
    if (kind === "writeBatch" && ++writes < 20) {
      clock.advance(4 * TICK_MS);
      observe(node.propose(bytes("next"), FOREVER));
    }
  };
  observe(node.propose(bytes("first"), FOREVER));

  await node.read(FOREVER);

  expect(writes).toBeLessThan(5);
  await node.close();
});
