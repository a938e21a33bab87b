import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { KIB, MIB } from "../../../src/utils/byte-units.ts";
import { LogOutput } from "../../../src/utils/log-output.ts";
import type { Attempt } from "../../../src/utils/standard-streams.ts";

/** A log whose reader takes `room` more bytes. */
class Log {
  room = 0;
  text = "";
  readonly output: LogOutput;
  #count = 0;

  constructor(obstacle: Exclude<Attempt, number> = "busy") {
    this.output = new LogOutput((bytes) => {
      const part = bytes.subarray(0, Math.min(this.room, bytes.length));
      this.room -= part.length;
      this.text += Buffer.from(part).toString();
      return part.length === 0 ? obstacle : part.length;
    });
  }

  /** Writes numbered lines of 1 KiB. */
  write(count: number): void {
    for (const end = this.#count + count; this.#count < end; this.#count += 1) {
      this.output.write(`${JSON.stringify({ at: this.#count }).padEnd(KIB - 1)}\n`);
    }
  }

  /** Ends the process while the reader takes this many bytes a second. Returns the time taken. */
  exit(bytesPerSecond: (nowMs: number) => number): number {
    let nowMs = 0;
    for (const _pause of this.output.finish(() => nowMs)) {
      nowMs += 100;
      this.room += Math.floor(bytesPerSecond(nowMs) / 10);
    }
    return nowMs;
  }

  /** Checks that each line is either there or counted where it is missing. Returns the notices. */
  expectComplete(): readonly number[] {
    const counts: number[] = [];
    let next = 0;
    for (const line of this.text.trimEnd().split("\n")) {
      const { at, count } = JSON.parse(line) as { at?: number; count?: number };
      expect(at ?? next).toBe(next);
      next += count ?? 1;
      counts.push(...(count === undefined ? [] : [count]));
    }
    expect(next).toBe(this.#count);
    expect(this.text.trimEnd()).toMatch(/"at":\d+}$/);
    return counts;
  }
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("a log that cannot be written", () => {
  it.each(["busy", "failed"] as const)(
    "keeps the oldest and the newest lines while writes are %s, and counts the others",
    (obstacle) => {
      const log = new Log(obstacle);
      log.room = 100;
      log.write(10_000);
      const { droppedCount } = log.output;

      log.room = Infinity;
      vi.advanceTimersByTime(1000);

      expect(log.expectComplete()).toEqual([droppedCount]);
      expect(log.text.length).toBeGreaterThan(MIB);
      expect(log.text.length).toBeLessThan(MIB + 16 * KIB);
    },
  );

  it("reports every loss of lines if the reader stays too slow", () => {
    const log = new Log();
    for (let round = 0; round < 50; round += 1) {
      log.room = 100_001;
      log.write(200);
    }

    log.room = Infinity;
    vi.advanceTimersByTime(10);

    expect(log.expectComplete().length).toBeGreaterThan(1);
  });
});

describe("the log of a process that exits", () => {
  it("gives everything to a reader that comes back after three seconds", () => {
    const log = new Log();
    log.write(500);

    log.exit((nowMs) => (nowMs < 3000 ? 0 : MIB));

    expect(log.expectComplete()).toEqual([]);
  });

  it.each([100, 10_000])("skips to the last of %i lines for a very slow reader", (count) => {
    const log = new Log();
    log.write(count);

    log.exit(() => 1500);

    expect(log.expectComplete()).toHaveLength(1);
  });

  it.each([
    { obstacle: "failed", bytesPerSecond: 0, waitedMs: 0 },
    { obstacle: "busy", bytesPerSecond: 0, waitedMs: 5000 },
    { obstacle: "busy", bytesPerSecond: 10, waitedMs: 15_000 },
  ] as const)(
    "gives up after $waitedMs ms if writes are $obstacle and $bytesPerSecond bytes a second are read",
    ({ obstacle, bytesPerSecond, waitedMs }) => {
      const log = new Log(obstacle);
      log.write(100);

      expect(log.exit(() => bytesPerSecond)).toBe(waitedMs);
    },
  );
});
