import { describe, expect, it, vi } from "vitest";
import { HeapGuard } from "../../../../src/process/poison/heap-guard.ts";
import { WatchdogMemory } from "../../../../src/process/poison/watchdog-memory.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";

const INTERRUPTED = new Error("the time limit has interrupted the call");

/** A member whose guard has its mark at 100 MiB, and promises 20 MiB. All sizes are in MiB. */
function memberOf(own: number) {
  const sizes = { own, call: 0, buffers: 0, garbage: 0 };
  const memory = new WatchdogMemory();
  const guard = new HeapGuard({
    memory,
    logger: SILENT_LOGGER,
    plan: { guardBytes: 100 * MIB, callBytes: 20 * MIB },
    heap: {
      measure: () => ({
        used: (sizes.own + sizes.call + sizes.garbage) * MIB,
        external: sizes.buffers * MIB,
      }),
      collect: () => void (sizes.garbage = 0),
    },
  });
  /** Runs a call that adds `step` to one of the sizes before each of twenty checks. */
  const run = (grows: keyof typeof sizes, step: number): string => {
    using _wait = vi.spyOn(Atomics, "wait").mockImplementation(() => {
      throw INTERRUPTED;
    });
    guard.begin();
    guard.next("a query", 1e9);
    try {
      for (let check = 0; check < 20; check += 1) {
        sizes[grows] += step;
        memory.moveCheck("idle", "asked");
        guard.check();
      }
    } catch (error) {
      expect(error).toBe(INTERRUPTED);
    }
    const reached = sizes.own + sizes.call + sizes.buffers;
    Object.assign(sizes, { call: 0, buffers: 0, garbage: sizes.garbage + sizes.call });
    const isBlamed = guard.end();
    const fault = isBlamed ? "call" : guard.whyNotFinished() && "member";
    return fault === null ? "passed" : `the ${fault}'s fault at ${reached}`;
  };
  return { sizes, run };
}

describe("the guard of the heap", () => {
  it("lets a call pass that only leaves garbage", () => {
    expect(memberOf(95).run("garbage", 10)).toBe("passed");
  });

  it.each(["call", "buffers", "own"] as const)("blames a call that keeps adding to %s", (size) => {
    expect(memberOf(50).run(size, 5)).toMatch(/^the call's fault at (105|110)$/);
  });

  it("blames a call that took its memory before the first check", () => {
    expect(memberOf(50).run("call", 60)).toBe("the call's fault at 110");
  });

  it("does not blame a call that held less than it is promised", () => {
    expect(memberOf(90).run("call", 5)).toBe("the member's fault at 105");
  });

  it("stops a full member only once for calls that keep nothing, but still ends endless ones", () => {
    const { run } = memberOf(110);

    expect(run("garbage", 10)).toBe("the member's fault at 110");
    expect(run("garbage", 10)).toBe("passed");
    expect(run("call", 5)).toBe("the member's fault at 120");
    expect(run("call", 5)).toBe("the member's fault at 120");
  });

  it("returns to its mark once the member has shrunk", () => {
    const { run, sizes } = memberOf(120);
    run("garbage", 10);

    sizes.own = 50;

    expect(run("call", 5)).toBe("the call's fault at 105");
  });
});
