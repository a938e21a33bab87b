import { beforeEach, describe, expect, it } from "vitest";
import { BYTES_A_CALL, CallLimit } from "../../../../src/api/tenants/call-limit.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { DeadlineTimers } from "../../../../src/utils/deadline.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { nextIteration } from "../../../support/node-harness.ts";

const TOO_MANY = { code: RPC_CODE.RESOURCE_EXHAUSTED, message: "etcdserver: too many requests" };

let clock: ManualClock;
let limit: CallLimit;

/** Calls that are answered at once. Each notes when it began, or "refused". */
function call(count: number, { bytes = 0, timeoutMs = 60_000 } = {}): (number | "refused")[] {
  const outcomes: (number | "refused")[] = [];
  const begin = (): void => {
    outcomes.push(clock.now());
    limit.leave();
  };
  for (let made = 0; made < count; made += 1) {
    const waiting = limit.enter(bytes, { deadlineMs: clock.now() + timeoutMs });
    if (waiting === null) {
      begin();
    } else {
      waiting.then(begin, () => outcomes.push("refused"));
    }
  }
  return outcomes;
}

async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 10) {
    clock.advance(10);
    await nextIteration();
  }
}

beforeEach(() => {
  clock = new ManualClock();
  limit = new CallLimit({ clock, timers: new DeadlineTimers({ stepMs: 10 }, { clock }) });
  limit.setRate(10);
});

describe("the limit of calls", () => {
  it("lets a second's calls through at once, however long it was idle, then its rate", async () => {
    await pass(3000);
    const begun = call(40);
    expect(begun).toHaveLength(10);
    await pass(1000);
    expect(begun).toHaveLength(20);
    await pass(2000);
    expect([begun.length, limit.calls, limit.refusals]).toEqual([40, 40, 0]);
    expect(limit.delayedMs / 30).toBeCloseTo(1450, -2);
  });

  it("counts the bytes of requests and answers, and lets none hold up others for long", async () => {
    call(1, { bytes: 14 * BYTES_A_CALL });
    const afterRequest = call(1);
    await pass(600);
    expect(afterRequest).toEqual([510]);

    limit.charge(1e9);
    const afterAnswer = call(1);
    await pass(2100);
    expect(afterAnswer).toEqual([2610]);
  });

  it("refuses a call that has waited for half of its time", async () => {
    const outcomes = call(30, { timeoutMs: 2000 });
    await pass(1100);
    expect(outcomes.filter((outcome) => outcome === "refused")).toHaveLength(10);
    expect([outcomes.length, limit.refusals]).toEqual([30, 10]);
  });

  it("refuses at once while waiting requests take too much memory", async () => {
    call(10);
    call(4, { bytes: 1024 * 1024 });
    expect(() => call(1)).toThrow(expect.objectContaining(TOO_MANY));
    await pass(10);
    expect(call(1)).toEqual([]);
  });

  it("runs only a few calls at once, whose answers may be large", async () => {
    const deadlineMs = 60_000;
    const entered = Array.from({ length: 9 }, () => limit.enter(0, { deadlineMs }));
    expect(entered.filter((waiting) => waiting === null)).toHaveLength(8);
    limit.leave();
    await expect(entered[8]).resolves.toBeUndefined();
  });

  it("never refuses the request of a stream, and forgets it when the stream ends", async () => {
    limit.charge(1e9);
    const [open, ended] = [new AbortController(), new AbortController()];
    const left = limit.pass(0, ended);
    const passed = limit.pass(0, open);
    ended.abort(new Error("gone"));
    await expect(left).rejects.toThrow("gone");
    const before = limit.calls;
    await pass(2100);
    await passed;
    expect([limit.calls - before, limit.refusals]).toEqual([1, 0]);
  });

  it("lets all waiting calls begin when it is lifted", async () => {
    const begun = call(100);
    limit.setRate(0);
    await nextIteration();
    expect(begun).toHaveLength(100);
  });
});
