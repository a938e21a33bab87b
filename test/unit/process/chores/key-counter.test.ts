import { expect, it } from "vitest";
import { KeyCounter } from "../../../../src/process/chores/key-counter.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

it("counts step by step, looks again later, and reports a store that cannot be read", () => {
  const clock = new ManualClock();
  const failures: unknown[] = [];
  let left = 3;
  let calls = 0;
  const broken = new Error("cannot read");
  const machine = {
    countKeys: () => {
      calls += 1;
      left -= 1;
      if (left < -1) {
        throw broken;
      }
      return left > 0;
    },
  };
  const counter = new KeyCounter({
    machine,
    isStateMissing: () => false,
    clock,
    failed: (error) => failures.push(error),
  });

  clock.advance(499);
  expect(calls).toBe(0);
  clock.advance(20);
  expect(calls).toBe(3);
  clock.advance(1000);
  expect(failures).toEqual([broken]);

  counter[Symbol.dispose]();
  clock.advance(1000);
  expect(calls).toBe(5);
});

it("counts nothing while the member has no state, and begins when it has one", () => {
  const clock = new ManualClock();
  const failures: unknown[] = [];
  let isStateMissing = true;
  let calls = 0;
  const machine = {
    countKeys: () => {
      if (isStateMissing) {
        throw new Error("none to serve");
      }
      calls += 1;
      return false;
    },
  };
  const failed = (error: unknown): number => failures.push(error);
  using _counter = new KeyCounter({
    machine,
    isStateMissing: () => isStateMissing,
    clock,
    failed,
  });
  clock.advance(5000);
  expect(calls).toBe(0);

  isStateMissing = false;
  clock.advance(500);

  expect(calls).toBe(1);
  expect(failures).toEqual([]);
});

it("leaves most of the time to clients, however slowly the disk reads", () => {
  const clock = new ManualClock();
  const startsMs: number[] = [];
  const countKeys = (): boolean => {
    startsMs.push(clock.now());
    clock.stall(20);
    return true;
  };
  const [isStateMissing, failed] = [() => false, () => undefined];
  using _counter = new KeyCounter({ machine: { countKeys }, isStateMissing, clock, failed });

  clock.advance(1000);

  expect(startsMs.slice(0, 3)).toEqual([500, 580, 660]);
});
