import { describe, expect, it } from "vitest";
import type {
  PendingQuery,
  QueryLimits,
  QueryWatch,
} from "../../../../src/state-machine/row-inspection.ts";
import { waitForInterruption } from "../../../../src/state-machine/rows/interruptible.ts";
import { driverIn, T0 } from "./checked-drivers.ts";

const FULL = new Error("this member is full");
const request = Buffer.from('{"query": "sum"}');

/** Like the guard of a full member, this one holds calls until their time limit. */
async function fullMember() {
  const heap = { isFull: true };
  const watch: QueryWatch = {
    begin: () => undefined,
    next: () => undefined,
    end: () => false,
    whyNotFinished: () => (heap.isFull ? FULL : null),
  };
  const sum = (): number => (heap.isFull ? (waitForInterruption(), 0) : 7);
  const driver = await driverIn("refuse", { trialRuns: true, commands: { sum }, queries: { sum } });
  const limits = (): QueryLimits => {
    const timeoutMs = heap.isFull ? 20 : 600_000;
    return { timeoutMs, roundMs: 1, clock: { now: () => 0 }, watch };
  };
  /** A starved process may be interrupted before a query has even begun. */
  const ask = (query: PendingQuery): string => {
    for (;;) {
      const [answer] = driver.inspection.answerSome!([query], limits());
      if (answer !== undefined) {
        return String(answer().result);
      }
    }
  };
  return { heap, driver, limits, ask };
}

describe("a call that a full member has interrupted", () => {
  it("fails with the member's error if it is a query, and is not remembered", async () => {
    const { heap, driver, ask } = await fullMember();

    expect(() => ask({ request })).toThrow(FULL);
    heap.isFull = false;

    expect(ask({ request })).toBe("7");
    expect(driver.logged).toEqual([]);
  });

  it("runs again if it is a live query, however often that has happened before", async () => {
    const { heap, driver, limits, ask } = await fullMember();
    using live = driver.inspection.follow(request, { changed: () => undefined });

    for (let time = 0; time < 4; time += 1) {
      heap.isFull = true;
      expect(driver.inspection.answerSome!([live], limits())).toEqual([]);
      heap.isFull = false;
      expect(ask(live)).toBe("7");
    }
  });

  it("sends a live query to another member if it never fits", async () => {
    const { driver, ask } = await fullMember();
    using live = driver.inspection.follow(request, { changed: () => undefined });

    expect(() => ask(live)).toThrow(FULL);
  });

  it("counts as not tried if it is a trial run", async () => {
    const { driver, limits } = await fullMember();
    const stamp = { timeMs: T0, caller: null, hasChecks: true };
    const command = { data: Buffer.from('{"command": "sum"}'), stamp };

    let verdicts: readonly unknown[] = [];
    while (verdicts.length === 0) {
      verdicts = driver.inspection.trials!.runSome([command], limits());
    }

    expect(verdicts).toEqual([{ kind: "starved", of: "memory" }]);
  });
});
