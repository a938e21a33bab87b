import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";

describe("inParallel", () => {
  it("visits each item once, and no more of them at a time than allowed", async () => {
    const visited: number[] = [];
    let [running, mostRunning] = [0, 0];
    await inParallel(numbersBelow(50, 10), 2, async (number) => {
      running += 1;
      mostRunning = Math.max(mostRunning, running);
      await nextTurn();
      running -= 1;
      visited.push(number);
    });
    expect(visited).toEqual([0, 10, 20, 30, 40]);
    expect(mostRunning).toBe(2);
  });

  it("starts no more visits after one has failed", async () => {
    const started: string[] = [];
    const all = inParallel(["fails", "slow", "late"], 2, async (item) => {
      started.push(item);
      if (item === "fails") {
        throw new Error("the visit failed");
      }
      await nextTurn();
    });
    await expect(all).rejects.toThrow("the visit failed");
    await nextTurn();
    expect(started).toEqual(["fails", "slow"]);
  });
});
