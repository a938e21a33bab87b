import { afterEach, describe, expect, it } from "vitest";
import { FakeTransport } from "../../support/fake-transport.ts";
import {
  bytes,
  NEVER_MS,
  type NodeHarness,
  settle,
  startLeader,
  TICK_MS,
} from "../../support/node-harness.ts";

let harness: NodeHarness;
let transport: FakeTransport;

function propose(client: number): Promise<unknown> {
  return harness.node.propose(bytes("a"), { deadlineMs: NEVER_MS, client: `${client}` });
}

/** The clients write round-robin, once for each tick, and each tick is `delayMs` late. */
async function run({ clients, delayMs }: { clients: number; delayMs: number }): Promise<void> {
  for (let tick = 0; tick < 60; tick += 1) {
    await propose(tick % clients);
    harness.clock.stall(TICK_MS + delayMs);
    await settle();
  }
}

async function start(load: Parameters<typeof run>[0]): Promise<void> {
  transport = new FakeTransport();
  harness = await startLeader({ transport });
  await run(load);
}

/** Returns true if the second of two consecutive writes has to wait for the clock. */
async function isPaced(): Promise<boolean> {
  await propose(0);
  const second = propose(0);
  await settle();
  const isWaiting = harness.node.status().pendingProposals > 0;
  harness.clock.advance(20);
  await second;
  harness.clock.advance(20);
  return isWaiting;
}

afterEach(() => harness.node.close());

describe("a leader that is short of CPU time", () => {
  it("appends the writes of independent clients together, and still answers reads at once", async () => {
    await start({ clients: 30, delayMs: 3 });
    const { node, clock, storage } = harness;
    await propose(1);
    const { lastIndex, term } = node.status();

    const waiting = [propose(2), propose(3)];
    const entries = [
      { type: "normal", term: 0, index: 0, data: bytes("b"), context: bytes("") } as const,
    ];
    transport.receiver.receive({ type: "propose", from: 2, to: 1, term, entries });
    expect(await node.read({ deadlineMs: NEVER_MS })).toBe(lastIndex);
    await settle();
    expect(storage.lastIndex()).toBe(lastIndex);

    clock.advance(20);
    await Promise.all(waiting);
    expect(storage.appliedIndex()).toBe(lastIndex + 3);
    expect(await harness.registry.metrics()).toMatch(/^raft_paced_batches_total [1-9]/m);
  });

  it.each([1, 8])("never makes %d clients wait", async (clients) => {
    await start({ clients, delayMs: 8 });

    expect(await isPaced()).toBe(false);
  });

  it("stops pacing when one client writes rapidly", async () => {
    await start({ clients: 30, delayMs: 3 });

    await Promise.all(Array.from({ length: 21 }, () => propose(0)));

    expect(await isPaced()).toBe(false);
  });

  it("stops pacing when the shortage is over", async () => {
    await start({ clients: 30, delayMs: 3 });
    expect(await isPaced()).toBe(true);

    await run({ clients: 30, delayMs: 0.5 });

    expect(await isPaced()).toBe(false);
  });
});
