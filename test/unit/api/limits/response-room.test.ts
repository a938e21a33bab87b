import { expect, it, vi } from "vitest";
import { ResponseRoom, SmallResponses } from "../../../../src/api/limits/response-room.ts";
import { FairBudget, PATIENCE_MS } from "../../../../src/fairness/fair-budget.ts";
import { createParty, type PartyKind } from "../../../../src/fairness/party.ts";
import { onAbort } from "../../../../src/utils/on-abort.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeFairness } from "../../../support/service-fakes.ts";

const CAPACITY = 10_000_000;
const LARGE = CAPACITY / 10;
const NO_LIMIT = { signal: new AbortController().signal, deadlineMs: Infinity };

function createBudget() {
  const clock = new ManualClock();
  const budget = new FairBudget(
    { name: "memory", unit: "bytes", capacity: CAPACITY },
    fakeFairness(clock),
  );
  const memory = { budget, small: new SmallResponses(budget), clock };
  const open = (kind: PartyKind) => {
    const endUnread = vi.fn();
    const room = new ResponseRoom({ party: createParty(kind, kind), endUnread }, memory);
    return Object.assign(room, { endUnread });
  };
  return { clock, budget, open };
}

it.each([
  ["user", PATIENCE_MS],
  ["connection", 5000],
] as const)("ends the unread stream of a %s only once others wait", (kind, graceMs) => {
  const { clock, open } = createBudget();
  const [unread, other] = [open(kind), open(kind)];
  expect([unread.hold(CAPACITY), other.hold(LARGE)]).toEqual([true, false]);
  clock.advance(60_000);

  void other.wait(NO_LIMIT);

  clock.advance(graceMs - 1);
  expect(unread.endUnread).not.toHaveBeenCalled();
  clock.advance(1);
  expect(unread.endUnread).toHaveBeenCalledExactlyOnceWith("evictedResponse");
});

it("lets only one of the responses that grew during their wait overdraw the budget", async () => {
  const { budget, open } = createBudget();
  const [full, ...rooms] = [open("connection"), open("connection"), open("connection")];
  full.hold(CAPACITY);
  expect(rooms.map((room) => room.hold(LARGE))).toEqual([false, false]);
  const waits = rooms.map((room) => room.wait(NO_LIMIT));
  full[Symbol.dispose]();
  await Promise.all(waits);

  expect(rooms.map((room) => room.hold(CAPACITY))).toEqual([true, false]);
  expect(budget.used).toBe(CAPACITY);
});

it("lets small and medium responses pass large ones, within their own memory", () => {
  const { open } = createBudget();
  open("connection").hold(CAPACITY);
  const heldOf = (bytes: number) =>
    Array.from({ length: 1000 }, () => open("connection")).filter((room) => room.hold(bytes));

  const [medium, small] = [heldOf(100_000), heldOf(10_000)];

  expect([medium.length, small.length]).toEqual([10, 150]);
  small[0]?.[Symbol.dispose]();
  expect(heldOf(10_000)).toHaveLength(1);
});

it("frees the memory of a call when it ends, even if it gets that memory afterwards", async () => {
  const { clock, budget } = createBudget();
  const begin = () => {
    const ended = new AbortController();
    const onEnd = (callback: () => void) =>
      ended.signal.aborted ? callback() : void onAbort(ended.signal, callback);
    const call = { party: createParty("user", "user"), endUnread: vi.fn(), onEnd };
    return { room: ResponseRoom.ofCall(call, { budget, clock }), end: () => ended.abort() };
  };
  const [first, second] = [begin(), begin()];
  await first.room.reserve(CAPACITY, NO_LIMIT);
  const waiting = second.room.reserve(CAPACITY, NO_LIMIT);
  second.end();

  first.room.keep(LARGE);
  expect(budget.used).toBe(LARGE);
  first.end();
  (await waiting).keep(LARGE);

  expect(budget.used).toBe(0);
});
