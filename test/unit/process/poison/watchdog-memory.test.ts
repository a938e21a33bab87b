import { expect, it } from "vitest";
import { WatchdogMemory } from "../../../../src/process/poison/watchdog-memory.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";

it("lets the watchdog sleep until a query begins", async () => {
  const main = new WatchdogMemory();
  const watchdog = new WatchdogMemory(main.buffer);
  main.toggleQueries();
  await watchdog.whenQueried();
  main.toggleQueries();

  let isAwake = false;
  const waking = watchdog.whenQueried().then(() => (isAwake = true));
  await yieldToIo();
  expect(isAwake).toBe(false);

  main.toggleQueries();
  await waking;
  expect(watchdog.runningQuery()).not.toBeNull();
});
