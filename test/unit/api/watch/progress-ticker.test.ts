import { expect, it } from "vitest";
import { ProgressTicker, TICK_MS } from "../../../../src/api/watch/progress-ticker.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const INTERVAL_MS = 10_000;

function setup() {
  const clock = new ManualClock();
  const ticker = new ProgressTicker(INTERVAL_MS, clock);
  const add = () => {
    const times: number[] = [];
    return { times, entry: ticker.add(() => void times.push(clock.now())) };
  };
  const runUntil = (endMs: number): void => {
    while (clock.now() < endMs) {
      clock.advance(TICK_MS);
    }
  };
  return { add, runUntil };
}

it("spreads streams that were opened together, and then keeps the interval of each", () => {
  const { add, runUntil } = setup();
  const streams = Array.from({ length: 4000 }, add);
  runUntil(3 * INTERVAL_MS);

  const firsts = streams.map(({ times }) => times[0]!);
  expect(Math.min(...firsts)).toBe(INTERVAL_MS);
  expect(Math.max(...firsts)).toBeLessThan(2 * INTERVAL_MS);
  expect(new Set(firsts).size).toBe(4000 / 25);
  expect(new Set(streams.map(({ times }) => times[1]! - times[0]!))).toEqual(
    new Set([INTERVAL_MS]),
  );
});

it("notifies no stream early or after its end, and starts again after the last has ended", () => {
  const { add, runUntil } = setup();
  const first = add();
  runUntil(3000);
  const second = add();
  runUntil(15_000);
  first.entry[Symbol.dispose]();
  runUntil(25_000);
  second.entry[Symbol.dispose]();
  const third = add();
  runUntil(40_000);

  expect([first.times, second.times, third.times]).toEqual([[10_000], [13_000, 23_000], [35_000]]);
});
