import { getEventListeners } from "node:events";
import { expect, it, vi } from "vitest";
import { createDeferred } from "../../../src/utils/deferred.ts";
import { orAborted, whenAborted } from "../../../src/utils/on-abort.ts";
import { pause, waitAtMost } from "../../../src/utils/pause.ts";
import { yieldToIo } from "../../../src/utils/clock.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const NEVER = createDeferred<never>().promise;

it.each([
  ["a pause", (clock: ManualClock) => pause(100, null, clock)],
  ["a wait for endless work", (clock: ManualClock) => waitAtMost(100, NEVER, clock)],
])("ends %s when its time is over", async (_name, wait) => {
  const clock = new ManualClock();
  const ended = vi.fn();
  void wait(clock).then(ended);

  clock.advance(99);
  await yieldToIo();
  expect(ended).not.toHaveBeenCalled();
  clock.advance(1);
  await yieldToIo();
  expect(ended).toHaveBeenCalledOnce();
});

it("passes on the failure of work that ends in time", async () => {
  const work = Promise.reject(new Error("failed"));

  await expect(waitAtMost(100, work, new ManualClock())).rejects.toThrow("failed");
});

it.each(["before", "during"])("ends every wait whose signal aborts %s it", async (moment) => {
  const [controller, lasting] = [new AbortController(), new AbortController()];
  const reason = new Error("stopped");
  if (moment === "before") {
    controller.abort(reason);
  }
  const waits = Promise.allSettled([
    pause(100, controller.signal, new ManualClock()),
    whenAborted(lasting.signal, controller.signal),
    orAborted(NEVER, controller.signal),
  ]);

  controller.abort(reason);

  const ended = { status: "fulfilled", value: undefined };
  expect(await waits).toEqual([ended, ended, { status: "rejected", reason }]);
  expect(getEventListeners(lasting.signal, "abort")).toEqual([]);
});
