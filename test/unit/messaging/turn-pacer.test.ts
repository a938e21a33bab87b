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
});
