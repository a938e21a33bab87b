import { expect, it } from "vitest";
import { TokenBucket } from "../../../src/utils/token-bucket.ts";
import { ManualClock } from "../../support/manual-clock.ts";

it("earns at most one second's tokens, and forgives a debt beyond its limit", () => {
  const clock = new ManualClock();
  const bucket = new TokenBucket({ perSecond: 100, debtMax: 200 }, clock);
  clock.advance(5000);

  expect(bucket.spend(1000)).toBe(100);
  expect(bucket.debtMs).toBe(2000);
  clock.advance(2500);
  expect(bucket.refill()).toBe(50);
});

it("refills a lazily spent bucket when it runs out", () => {
  const clock = new ManualClock();
  const bucket = new TokenBucket({ perSecond: 100 }, clock);

  expect(bucket.spendLazily(100)).toBe(true);
  clock.advance(100);
  expect([10, 1].map((tokens) => bucket.spendLazily(tokens))).toEqual([true, false]);
});
