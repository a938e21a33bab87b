import { describe, expect, it, vi } from "vitest";
import { PROFILES } from "../suites/simulator/profiles.ts";
import { simulate } from "../suites/simulator/run.ts";

/** Runs the function while the real monotonic clock advances by `stepMs` each time it is read. */
async function atSpeed<Result>(stepMs: number, run: () => Promise<Result>): Promise<Result> {
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += stepMs));
  try {
    return await run();
  } finally {
    clock.mockRestore();
  }
}

describe("a simulation", () => {
  it.each(PROFILES)("of %s takes the same steps on a fast and a slow machine", async (profile) => {
    const run = () => simulate({ seed: 2, steps: 1500, profile });

    const fast = await atSpeed(0, run);

    expect(await atSpeed(50, run)).toEqual(fast);
  });
});
