import { describe, expect, it } from "vitest";
import {
  LedgerWriter,
  longestPauseMs,
  type Outcome,
  outcomeOfAnswer,
  pausesBetween,
  type Write,
} from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";

const OUTCOMES: readonly Outcome[] = ["acknowledged", "refused", "unknown"];

function keysOf(writes: readonly Write[]): readonly string[] {
  return writes.map(({ key }) => key);
}

/** Returns a write function that answers with the three outcomes, round-robin. */
function cycling(): () => Promise<Outcome> {
  let calls = 0;
  return async () => OUTCOMES[calls++ % OUTCOMES.length]!;
}

describe("LedgerWriter", () => {
  it("records each attempt under its outcome", async () => {
    const writer = new LedgerWriter(cycling(), { prefix: "a", pauseMs: 0, keysMax: 4 });
    await writer.ended();
    expect([writer.acknowledged, writer.refused, writer.unknown].map(keysOf)).toEqual([
      ["a-0", "a-3"],
      ["a-1"],
      ["a-2"],
    ]);
    expect(writer.failures).toBe(2);
  });

  it("repeats a write until it is acknowledged, even the last one", async () => {
    const writer = new LedgerWriter(cycling(), { pauseMs: 0, keysMax: 2, repeats: true });
    await writer.ended();
    expect(keysOf(writer.acknowledged)).toEqual(["key-0", "key-1"]);
    expect(keysOf([...writer.refused, ...writer.unknown])).toEqual(["key-1", "key-1"]);
  });

  it("runs its loops at the same time, and records the running attempts when it stops", async () => {
    const answers: ((outcome: Outcome) => void)[] = [];
    const writer = new LedgerWriter(() => new Promise((resolve) => answers.push(resolve)), {
      loops: 3,
    });
    await poll("every loop writes", () => answers.length === 3);
    const stopped = writer.stop();
    for (const answer of answers) {
      answer("acknowledged");
    }
    await stopped;
    expect(writer.acknowledged.map(({ loop }) => loop)).toEqual([0, 1, 2]);
    expect(keysOf(writer.acknowledged)).toEqual(["key-0", "key-1", "key-2"]);
    expect(answers).toHaveLength(3);
  });

  it("gives up a repeated write when its signal is aborted", async () => {
    const stop = new AbortController();
    const options = { pauseMs: 0, repeats: true, signal: stop.signal };
    const writer = new LedgerWriter(async () => "unknown", options);
    await poll("the write is repeated", () => writer.unknown.length > 1);
    stop.abort();
    await writer.ended();
    expect(new Set(keysOf(writer.unknown))).toEqual(new Set(["key-0"]));
  });

  it("asks for the pause after each attempt", async () => {
    const seen: Outcome[] = [];
    const pauseMs = ({ outcome }: Write): number => seen.push(outcome);
    await new LedgerWriter(cycling(), { pauseMs, keysMax: 3 }).ended();
    expect(seen).toEqual(OUTCOMES);
  });

  it("finds exactly the acknowledged writes that are missing", async () => {
    await using writer = new LedgerWriter(cycling(), { pauseMs: 0 });
    await writer.untilMore(120);
    const missing = new Set([0, 1, 2, 150, 357]);
    const lost = await writer.findLost(async ({ number }) => !missing.has(number));
    expect(lost).toEqual(["key-0", "key-150", "key-357"]);
  });

  it("ends all loops and its waits with an error of the write function", async () => {
    await using writer = new LedgerWriter(
      async ({ loop }) => (loop === 0 ? "refused" : await Promise.reject(new Error("broken"))),
      { loops: 2 },
    );
    await expect(writer.untilMore()).rejects.toThrow("broken");
    await expect(writer.ended()).rejects.toThrow("broken");
    await expect(writer.findLost(() => true)).rejects.toThrow("broken");
  });

  it("throws an error that nobody has seen when it is disposed", async () => {
    let wasCalled = false;
    const writer = new LedgerWriter(() => {
      wasCalled = true;
      throw new Error("broken");
    });
    await poll("the write function is called", () => wasCalled);
    await expect(writer[Symbol.asyncDispose]()).rejects.toThrow("broken");
  });
});

describe("the outcome of a gRPC call", () => {
  it.each([
    [{ kind: "answered", message: Buffer.alloc(0) }, "acknowledged"],
    [{ kind: "failed", code: 14, message: "no leader", trailers: {} }, "refused"],
    [{ kind: "failed", code: 4, message: "timed out", trailers: {} }, "unknown"],
    [{ kind: "lost", mayBeSent: false }, "refused"],
    [{ kind: "lost", mayBeSent: true }, "unknown"],
  ] as const)("%j is %s", (answer, outcome) => {
    expect(outcomeOfAnswer(answer)).toBe(outcome);
  });
});

describe("pauses between writes", () => {
  it("are measured in the order of time", () => {
    const writes = [{ atMs: 100 }, { atMs: 450 }, { atMs: 150 }];
    expect(pausesBetween(writes)).toEqual([
      { endedAtMs: 150, ms: 50 },
      { endedAtMs: 450, ms: 300 },
    ]);
    expect(longestPauseMs(writes)).toBe(300);
    expect(longestPauseMs([{ atMs: 100 }])).toBe(0);
  });
});
