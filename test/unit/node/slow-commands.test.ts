import { describe, expect, it, onTestFinished } from "vitest";
import { DEFAULT_RAFT_NODE_LIMITS, type RaftNodeOptions } from "../../../src/node.ts";
import { Gate, observe } from "../../support/gate.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";
import { bytes, rejection, startLeader, TICK_MS } from "../../support/node-harness.ts";

/** Three voters, of which the given ones take a tick for each command that begins with "slow". */
async function clusterWith(
  slowIds: readonly number[],
  options: Partial<RaftNodeOptions> = {},
): Promise<MemoryCluster> {
  const cluster = new MemoryCluster(options);
  await cluster.startVoters(3);
  await cluster.tick();
  for (const id of slowIds) {
    cluster.member(id).stateMachine.work = async (command) => {
      if (command.startsWith("slow")) {
        await new Promise<void>((resolve) => void cluster.clock.after(TICK_MS, resolve));
      }
    };
  }
  onTestFinished(() => cluster.during(cluster.close()));
  return cluster;
}

function slowCommands(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `slow ${at}`);
}

function proposeAll(cluster: MemoryCluster, commands: readonly string[]): Promise<unknown> {
  const { node } = cluster.member(1);
  const all = Promise.all(commands.map((command) => node.propose(bytes(command), FOREVER)));
  observe(all);
  return all;
}

describe("a backlog of slow commands", () => {
  it("is applied once and in order, while the leader keeps its term", async () => {
    const cluster = await clusterWith([1]);
    const { term } = cluster.member(1).node.status();
    const commands = slowCommands(60);

    await cluster.during(proposeAll(cluster, commands));

    expect(cluster.member(1).node.status()).toMatchObject({ role: "leader", term });
    expect([1, 2, 3].map((id) => cluster.rows(id))).toEqual([commands, commands, commands]);
  });

  it("does not keep followers from answering the leader", async () => {
    const cluster = await clusterWith([2, 3]);
    const { term } = cluster.member(1).node.status();

    await cluster.during(proposeAll(cluster, slowCommands(40)));
    await cluster.pass(() => cluster.rows(2).length === 40);

    expect(cluster.member(1).node.status()).toMatchObject({ role: "leader", term });
  });

  it("delays a linearizable read until all of it is applied", async () => {
    const cluster = await clusterWith([2]);
    await cluster.during(proposeAll(cluster, slowCommands(20)));

    const seen = cluster
      .member(2)
      .node.read(FOREVER)
      .then(() => cluster.rows(2).length);

    expect(await cluster.during(seen)).toBe(20);
  });

  it.each([1, 2])("keeps proposals at member %i out of the log, where they expire", async (id) => {
    const cluster = await clusterWith([1, 2, 3]);
    const all = proposeAll(cluster, slowCommands(20));
    await cluster.pass(() => cluster.rows(id).length >= 2);
    const { node } = cluster.member(id);

    const patient = node.propose(bytes("patient"), FOREVER);
    const error = await cluster.during(rejection(node.propose(bytes("late"), { timeoutMs: 500 })));
    await cluster.during(Promise.all([all, patient]));

    expect(error).toMatchObject({ detail: { code: "PROPOSAL_DROPPED", reason: "expired" } });
    expect(cluster.rows(id).slice(20)).toEqual(["patient"]);
  });

  it("frees the leader's limit on unapplied bytes completely", async () => {
    const limits = { ...DEFAULT_RAFT_NODE_LIMITS, batchBytesMax: 100 };
    const cluster = await clusterWith([1], { raft: { maxUncommittedBytes: 100 }, limits });

    for (let round = 0; round < 4; round += 1) {
      await cluster.during(proposeAll(cluster, slowCommands(10)));
    }

    expect(cluster.rows(1)).toHaveLength(40);
  });

  it("is replaced by a snapshot that arrives meanwhile", async () => {
    const cluster = await clusterWith([2]);
    const [leader, slow] = [cluster.member(1), cluster.member(2)];
    await cluster.during(proposeAll(cluster, slowCommands(100)));
    await cluster.pass(() => cluster.rows(2).length >= 2);
    leader.transport.loses = ({ to, type }) => to === 2 && type === "append";
    await cluster.during(proposeAll(cluster, ["missed"]));
    await cluster.during(leader.node.compactLog());
    leader.transport.loses = () => false;

    await cluster.pass(() => slow.stateMachine.installedIndex === leader.storage.appliedIndex());
    await cluster.during(slow.node.propose(bytes("after"), FOREVER));

    expect(slow.stateMachine.commands.length).toBeLessThan(100);
    expect(cluster.rows(2)).toEqual([...slowCommands(100), "missed", "after"]);
  });

  it("has its commit index stored before a later change of membership", async () => {
    const cluster = await clusterWith([2]);
    await cluster.during(proposeAll(cluster, slowCommands(20)));
    await cluster.pass(() => cluster.rows(2).length >= 2);

    const { storage, node } = cluster.member(2);

    expect(storage.appliedIndex()).toBeLessThan(node.status().commit);
    expect(storage.initialState().hardState.commit).toBe(node.status().commit);
  });

  it("is named as the reason why a leader cannot serve", async () => {
    const cluster = await clusterWith([1]);
    const { node } = cluster.member(1);
    void proposeAll(cluster, slowCommands(200));

    await cluster.pass(() => node.status().serving.kind === "refusing");

    expect(node.status().serving).toMatchObject({
      reason: expect.stringContaining("the state machine has been behind the log"),
    });
  });
});

it("replaces a leader that hangs in the middle of a backlog", async () => {
  const cluster = await clusterWith([1]);
  const { stateMachine } = cluster.member(1);
  void proposeAll(cluster, slowCommands(20));
  await cluster.pass(() => cluster.rows(1).length >= 2);
  const hung = new Gate();
  stateMachine.beforeApply = () => hung.wait();

  await cluster.pass(() => [2, 3].some((id) => cluster.member(id).node.isLeader()));

  expect(cluster.rows(1).length).toBeLessThan(20);
  hung.open();
});

it("offers a slow state machine only a few commands at a time, and a fast one more again", async () => {
  const { node, machine, clock } = await startLeader();
  onTestFinished(() => node.close());
  const offered: number[] = [];
  machine.beforeApply = ({ length }) => void offered.push(length);
  machine.work = (command) => clock.advance(command.startsWith("slow") ? TICK_MS : 0);

  const commands = [...slowCommands(3), ...Array.from({ length: 30 }, () => "fast")];
  await Promise.all(commands.map((command) => node.propose(bytes(command), FOREVER)));

  expect(offered).toEqual([33, 2, 2, 2, 4, 8, 16]);
});

it("tells a proposer the time in the state machine, without that of the disk", async () => {
  const { node, machine, storage, clock } = await startLeader();
  onTestFinished(() => node.close());
  machine.work = () => clock.advance(TICK_MS / 4);
  storage.beforeWrite = () => clock.advance(2 * TICK_MS);
  const times: number[] = [];
  const call = { ...FOREVER, onApplied: (ticks: number) => void times.push(ticks) };

  await Promise.all([node.propose(bytes("a"), call), node.propose(bytes("b"), call)]);

  expect(times).toEqual([0.25, 0.25]);
});
