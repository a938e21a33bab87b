import { Registry } from "prom-client";
import { expect, it } from "vitest";
import { BeatClock } from "../../../src/process/beat-clock.ts";
import { registerRuntimeMetrics } from "../../../src/process/runtime-metrics.ts";
import { ManualClock } from "../../support/manual-clock.ts";

function started() {
  const time = new ManualClock();
  const clock = new BeatClock(time);
  const timesOf = (intervalMs: number): readonly number[] => {
    const times: number[] = [];
    clock.every(intervalMs, () => void times.push(time.now()));
    return times;
  };
  return { time, clock, timesOf };
}

it("runs periodic work at the nearest beat of one timer", () => {
  const { time, timesOf } = started();
  time.advance(30);
  const first = timesOf(500);
  time.advance(40);
  const second = timesOf(500);

  time.advance(1100);

  expect({ first, second }).toEqual({ first: [500, 1000], second: [600, 1100] });
  expect(time.timerCount).toBe(1);
});

it("keeps the exact interval of a custom tick", () => {
  const { time, timesOf } = started();
  const ticks = timesOf(250);

  time.advance(800);

  expect(ticks).toEqual([250, 500, 750]);
});

it("merges the calls that a stall has missed, and makes none after the end", () => {
  const { time, clock } = started();
  let calls = 0;
  const timer = clock.every(200, () => void (calls += 1));

  time.stall(5000);
  time.advance(100);
  timer[Symbol.dispose]();
  time.advance(1000);

  expect(calls).toBe(1);
});

it("reports a stall as the event loop's delay until the next scrape", async () => {
  const { time, clock } = started();
  const registry = new Registry();
  using _sampling = registerRuntimeMetrics(registry, clock);
  const longest = async (): Promise<number> =>
    Number(/^nodejs_eventloop_lag_max_seconds (.*)/m.exec(await registry.metrics())?.[1]);

  time.advance(500);
  time.stall(2100);
  time.advance(500);
  expect(await longest()).toBeCloseTo(2);

  time.advance(500);
  expect(await longest()).toBeCloseTo(0);
});
