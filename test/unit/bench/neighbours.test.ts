import { describe, expect, it } from "vitest";
import {
  failuresOf,
  formatNeighbours,
  type NeighbourRow,
} from "../../bench/cluster/neighbours/report.ts";
import {
  missesOf,
  type QuietFigures,
  ReadOrder,
  type RowFigures,
  type Variant,
} from "../../bench/cluster/neighbours/verdict.ts";
import { readOptions } from "../../bench/cluster/options.ts";

function quiet(
  p99Ms: Partial<QuietFigures["p99Ms"]>,
  more: Partial<QuietFigures> = {},
): QuietFigures {
  const p99s = { put: 10, get: 10, list: 10, event: 10, ...p99Ms };
  return { p99Ms: p99s, errors: 0, firstError: null, staleReads: 0, ...more };
}

function figures(more: Partial<RowFigures> = {}): RowFigures {
  const busy = { busyPerSecond: 1234.5, busyFailures: 0 };
  return { alone: quiet({}), beside: quiet({}), elections: 0, ...busy, ...more };
}

function row(variant: Variant, found: RowFigures | null): NeighbourRow {
  const misses = found === null ? ["no | member\nstarted"] : missesOf(found);
  return { behaviour: "puts", variant, figures: found, misses };
}

describe("the verdict on a row of --neighbours", () => {
  it.each<[string, Partial<RowFigures>]>([
    ["a p99 below 100 ms", { beside: quiet({ put: 99 }) }],
    [
      "a p99 below three times the p99 alone",
      { alone: quiet({ get: 50 }), beside: quiet({ get: 149 }) },
    ],
    ["a busy tenant that cannot make progress", { busyPerSecond: null }],
    ["a busy tenant whose calls are sometimes refused", { busyFailures: 9 }],
  ])("accepts %s", (_, more) => {
    expect(missesOf(figures(more))).toEqual([]);
  });

  it.each<[string, Partial<RowFigures>]>([
    ["event p99 100 ms, target 100 ms", { beside: quiet({ event: 100 }) }],
    [
      "get p99 150 ms, target 150 ms",
      { alone: quiet({ get: 50, put: 90 }), beside: quiet({ get: 150 }) },
    ],
    ["no event was measured", { beside: quiet({ event: null }) }],
    ["errors: 2 (late)", { beside: quiet({}, { errors: 2, firstError: "late" }) }],
    ["errors without load: 1 (late)", { alone: quiet({}, { errors: 1, firstError: "late" }) }],
    ["reads that were not linearizable: 1", { beside: quiet({}, { staleReads: 1 }) }],
    ["elections: 1", { elections: 1 }],
    ["the busy tenant made no progress", { busyPerSecond: 0 }],
  ])("reports %s", (miss, more) => {
    expect(missesOf(figures(more))).toEqual([miss]);
  });

  it("fails the run for our misses and for any row that did not run, but not for etcd's misses", () => {
    const missed = figures({ elections: 1 });
    expect(failuresOf([row("limits", figures()), row("etcd", missed)])).toEqual([]);
    expect(failuresOf([row("no-limits", missed)])).toEqual(["puts, no-limits: elections: 1"]);
    expect(failuresOf([row("etcd", null)])).toHaveLength(1);
  });

  it("prints one line of Markdown for each row", () => {
    const table = formatNeighbours([
      row("limits", figures({ beside: quiet({ put: 42.4 }) })),
      row("etcd", null),
    ]);
    expect(table.split("\n").slice(2)).toEqual([
      "| 256 workers put values of 256 bytes | limits | 42 (10) | 10 (10) | 10 (10) | 10 (10) | 0 | 0 | 1,235 puts/s | met |",
      "|  | etcd |  |  |  |  |  |  |  | missed: no member started |",
    ]);
  });
});

describe("the check that reads are linearizable", () => {
  it("counts a read that is older than a completed put or an earlier read", async () => {
    const order = new ReadOrder();
    order.notePut(5);
    order.notePut(3);
    for (const revision of [4, 5, 7, 6]) {
      await order.check(() => Promise.resolve(revision));
    }
    expect(order.staleReads).toBe(2);
  });

  it("lets a read miss a put that completes after the read began", async () => {
    const order = new ReadOrder();
    const reading = order.check(() => Promise.resolve(1));
    order.notePut(2);
    await reading;
    expect(order.staleReads).toBe(0);
  });
});

describe("the options of --neighbours", () => {
  it("select rows, variants and seconds, and measure nothing else", () => {
    expect(readOptions(["--neighbours", "--rows=puts", "--no-etcd", "--seconds=9"])).toMatchObject({
      neighbours: { behaviours: ["puts"], variants: ["limits", "no-limits"], seconds: 9 },
      operations: [],
      scales: [],
      kills: 0,
    });
  });

  it.each([
    [["--rows=puts"], "add that option"],
    [["--neighbours", "--rows=put"], "--rows must be of range-compares,"],
    [["--neighbours", "--single"], "leave out --single"],
    [["--neighbours", "--variants=etcd", "--no-etcd"], "nothing to measure"],
  ])("refuse %j", (args, text) => {
    expect(readOptions(args)).toContain(text);
  });
});
