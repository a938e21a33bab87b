import { expect, it, vi } from "vitest";
import type { ApplicationPort } from "../../../../src/api/node-access.ts";
import { LiveQueryStreams } from "../../../../src/api/services/live-query-streams.ts";
import { FairBudget } from "../../../../src/fairness/fair-budget.ts";
import type { NodeStatus } from "../../../../src/node.ts";
import type { RowInspection } from "../../../../src/state-machine/row-inspection.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../../support/service-fakes.ts";

const CAPACITY = 100_000;

/** A member whose only query returns as many bytes as its request says. */
function startMember({ capacity = CAPACITY } = {}) {
  const clock = new ManualClock();
  const status = { applied: 1, serving: { kind: "serving" }, leader: 1 as number | null };
  const follow: RowInspection["follow"] = (request) => ({
    run: () => ({ index: 1, result: new Uint8Array(Number(Buffer.from(request).toString())) }),
    [Symbol.dispose]: () => undefined,
  });
  const access = fakeAccess({
    node: { read: vi.fn(), status: () => status as NodeStatus },
    application: { rows: { follow } } as ApplicationPort,
  });
  const liveBudget = new FairBudget(
    { name: "memory", unit: "bytes", capacity },
    fakeFairness(clock),
  );
  const streams = new LiveQueryStreams({ requestTimeoutMs: 1000 }, { access, clock, liveBudget });
  const settle = async (): Promise<void> => {
    for (let round = 0; round < 5; round += 1) {
      await yieldToIo();
      clock.advance(0);
    }
  };
  /** Opens a live query whose client never finishes reading the first result. */
  const open = async (bytes: number) => {
    const context = fakeContext({ deadlineMs: Infinity });
    const results = streams.serve(Buffer.from(`${bytes}`), context)[Symbol.asyncIterator]();
    const query = { results, outcome: "waiting" };
    void results.next().then(
      () => (query.outcome = "answered"),
      (error: unknown) => (query.outcome = String(error)),
    );
    await settle();
    return query;
  };
  return { clock, status, liveBudget, open, settle };
}

it("delays only large results while unread ones fill the memory", async () => {
  const { liveBudget, open, settle } = startMember();
  const unread = await open(CAPACITY);

  const [large, small] = [await open(20_000), await open(10_000)];

  expect([large.outcome, small.outcome]).toEqual(["waiting", "answered"]);
  await unread.results.return?.();
  await settle();
  expect([large.outcome, liveBudget.used]).toEqual(["answered", 20_000]);
});

it("limits the memory of unread small results too", async () => {
  const { open } = startMember();
  await open(CAPACITY);

  const [first, second, third] = [await open(10_000), await open(10_000), await open(10_000)];

  expect([second.outcome, third.outcome]).toEqual(["answered", "waiting"]);
  await first.results.return?.();
  expect((await open(10_000)).outcome).toBe("answered");
});

it("lets no large result pass one that is already waiting", async () => {
  const { open, settle } = startMember();
  const [first, second] = [await open(CAPACITY / 2), await open(CAPACITY / 2)];
  const waiting = await open(CAPACITY);
  await first.results.return?.();

  const later = await open(20_000);

  expect([waiting.outcome, later.outcome]).toEqual(["waiting", "waiting"]);
  await second.results.return?.();
  await settle();
  expect([waiting.outcome, later.outcome]).toEqual(["answered", "waiting"]);
});

it("lets results of medium size pass too, but keeps memory for the smallest", async () => {
  const capacity = 64 * 20_000;
  const { open } = startMember({ capacity });
  await open(capacity);

  const queries = [await open(20_000), await open(20_000), await open(16_000)];

  expect(queries.map(({ outcome }) => outcome)).toEqual(["answered", "waiting", "answered"]);
});
