import { describe, expect, it, vi } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { poll } from "../../support/poll.ts";
import { reportUnexpectedExit } from "../../support/unexpected-exits.ts";

const never = (): Promise<null> => new Promise(() => undefined);

describe("a wait", () => {
  it("names its condition when the time is over, even if the attempt hangs", async () => {
    const wait = poll("an answer", never, { waitMs: 10, explain: () => "; saw nothing" });
    await expect(wait).rejects.toThrow(
      "gave up after 0.01 s waiting for this: an answer; saw nothing",
    );
  });

  it("does not count the time in which its process could not run", async () => {
    let attempts = 0;
    const stallOnce = (): boolean => {
      attempts += 1;
      if (attempts === 2) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
      }
      return attempts === 4;
    };
    await expect(poll("four attempts", stallOnce, { waitMs: 1000, everyMs: 1 })).resolves.toBe(
      true,
    );
  });

  it("starts its time again after each step of progress, and ends when the steps stop", async () => {
    let steps = 0;
    const progress = (): number => {
      steps = Math.min(steps + 1, 9);
      return steps;
    };
    await expect(poll("an answer", never, { waitMs: 10, progress })).rejects.toThrow("gave up");
    expect(steps).toBe(9);
  });

  it("keeps going under fake timers", async () => {
    vi.useFakeTimers();
    try {
      await expect(poll("nothing", () => null, { waitMs: 10 })).rejects.toThrow("gave up");
    } finally {
      vi.useRealTimers();
    }
  });

  it("ends as soon as a member exits, with the last failed assertion as its cause", async () => {
    const failure = new Error("no leader");
    const wait = eventually(() => {
      throw failure;
    });
    using _exit = reportUnexpectedExit("node 2 exited with code 70");
    await expect(wait).rejects.toMatchObject({
      message: expect.stringContaining("node 2 exited with code 70") as unknown,
      cause: failure,
    });
  });

  it("ends because of an earlier exit only once, and not after the member was cleaned up", async () => {
    using _exit = reportUnexpectedExit("node 2 exited");
    await expect(poll("a leader", never)).rejects.toThrow("node 2 exited");
    await expect(poll("a leader", () => 1)).resolves.toBe(1);

    reportUnexpectedExit("node 3 exited")[Symbol.dispose]();
    await expect(poll("a leader", () => 1)).resolves.toBe(1);
  });
});
