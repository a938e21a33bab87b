import { expect, it } from "vitest";
import { KvDriver, put } from "../../../support/kv-driver.ts";

/** Counts all keys, and returns how many views of the store that has opened. */
function viewsForCounting({ machine, store }: KvDriver): number {
  const before = store.views;
  for (let isCounting = true; isCounting;) {
    isCounting = machine.countKeys();
  }
  return store.views - before;
}

it("looks for keys to count only after the state has changed", async () => {
  const driver = new KvDriver();
  await driver.apply(put("a", "1"));
  expect(viewsForCounting(driver)).toBeGreaterThan(0);

  expect(viewsForCounting(driver)).toBe(0);

  await driver.apply(put("b", "1"));
  expect(viewsForCounting(driver)).toBeGreaterThan(0);
});
