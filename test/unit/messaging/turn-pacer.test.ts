import { describe, expect, it } from "vitest";
import { TurnPacer } from "../../../src/messaging/turn-pacer.ts";

/** Returns how often the loop yields in 160 turns, after as many turns of the same kind. */
async function yieldsOf(
  turn: (number: number) => { calls: number; hasSlept: boolean },
): Promise<number> {
  const reads = { pendingCount: 0 };
  let yields = 0;
  const pacer = new TurnPacer({
    proposals: { queuedCount: 0, pendingCount: 0 },
    reads,
    clock: { now: () => 0 },
    yieldToIo: async () => {
      yields += 1;
    },
  });
  for (let number = -160; number < 160; number += 1) {
    const { calls, hasSlept } = turn(number);
    yields = number === 0 ? 0 : yields;
    reads.pendingCount = calls;
    await pacer.beforeTurn(hasSlept);
  }
  return yields;
}

/** Returns how often the loop yields before one turn, if each yield is like the given one. */
async function gatheringsOf(iteration: { ms: number; proposals: number }): Promise<number> {
  const proposals = { queuedCount: 1, pendingCount: 2 };
  let yields = 0;
  const pacer = new TurnPacer({
    proposals,
    reads: { pendingCount: 0 },
    clock: { now: () => yields * iteration.ms },
    yieldToIo: async () => {
      yields += 1;
      proposals.queuedCount += iteration.proposals;
    },
  });
  await pacer.beforeTurn(true);
  return yields;
}

describe("the run loop", () => {
  it("rarely yields before a lone client's turns, but never starves the event loop", async () => {
    expect(await yieldsOf(() => ({ calls: 1, hasSlept: true }))).toBe(10);
  });

  it("yields before every turn while calls overlap now and then", async () => {
    expect(await yieldsOf((at) => ({ calls: at % 8 === 0 ? 2 : 1, hasSlept: true }))).toBe(160);
  });

  it("yields before every turn while it has work left, as when it catches up", async () => {
    expect(await yieldsOf(() => ({ calls: 0, hasSlept: false }))).toBe(160);
  });

  it("waits a limited number of times while many proposals arrive, even if that takes long", async () => {
    expect(await gatheringsOf({ ms: 2, proposals: 1 })).toBe(9);
    expect(await gatheringsOf({ ms: 30, proposals: 200 })).toBe(9);
  });

  it("does not wait for a trickle of proposals while other work saturates the node", async () => {
    expect(await gatheringsOf({ ms: 30, proposals: 2 })).toBe(1);
  });
});
