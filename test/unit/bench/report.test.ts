import { describe, expect, it } from "vitest";
import { formatFigures } from "../../bench/cluster/figures.ts";
import { formatRatios, formatRows, ratiosOf, summarize } from "../../bench/cluster/report.ts";
import type { Measurement, Row } from "../../bench/cluster/rounds.ts";
import { median, quantile } from "../../bench/cluster/statistics.ts";

function measurement(perSecond: number, changes: Partial<Measurement> = {}): Measurement {
  return {
    perSecond,
    p50Ms: 1,
    p99Ms: 4,
    failures: 0,
    sent: 1000,
    clientCpuSeconds: 1,
    memberCpuUs: [100, 50, 50],
    leaderMib: 200,
    writtenKb: 2,
    clientCpuShare: 0.25,
    ...changes,
  };
}

function row(measurements: Row["measurements"], clients = 64): Row {
  const generator = { name: "go", command: ["load-go"] } as const;
  return { operation: "put", clients, generator, measurements };
}

describe("the statistics of the bench", () => {
  it("finds the value below which a share of the others lies, in any order", () => {
    const values = Array.from({ length: 100 }, (_, at) => 100 - at);

    expect(quantile(values, 0.5)).toBe(51);
    expect(quantile(values, 0.99)).toBe(100);
    expect(quantile([7], 0.99)).toBe(7);
    expect(quantile([], 0.5)).toBeNaN();
  });

  it("takes the lower one of two middle values", () => {
    expect(median([9, 1, 5])).toBe(5);
    expect(median([9, 1, 5, 7])).toBe(5);
    expect(median([])).toBeNaN();
  });
});

describe("the report of the bench", () => {
  it("sums up rounds by their medians, and counts every failure", () => {
    const rounds = [
      measurement(300, { failures: 1, memberCpuUs: [9, 2] }),
      measurement(100, { failures: 2, memberCpuUs: [7, 3] }),
      measurement(200, { memberCpuUs: [8, 4] }),
    ];

    expect(summarize(rounds)).toMatchObject({
      perSecond: 200,
      failures: 3,
      memberCpuUs: [8, 3],
    });
  });

  it("divides the medians of the two sides, and gives the range of the rounds", () => {
    const ours = [measurement(200), measurement(1000), measurement(300)];
    const theirs = [measurement(100), measurement(250), measurement(300)];

    expect(ratiosOf(row([ours, theirs]))).toMatchObject({ perSecond: 1.2, perSecondRange: [1, 4] });
  });

  it("compares the CPU time of all members, and the leader's memory", () => {
    const ours = [measurement(1, { memberCpuUs: [100, 100, 100], leaderMib: 300, p99Ms: 2 })];
    const theirs = [measurement(1, { memberCpuUs: [100, 25, 25], leaderMib: 100, p99Ms: 8 })];

    expect(ratiosOf(row([ours, theirs]))).toEqual({
      perSecond: 1,
      perSecondRange: [1, 1],
      p50: 1,
      p99: 0.25,
      cpu: 2,
      memory: 3,
    });
  });

  it("has no ratio without a second side, or without calls in a round", () => {
    expect(ratiosOf(row([[measurement(1)]])).perSecond).toBeNaN();
    expect(ratiosOf(row([[measurement(1)], [measurement(0)]])).perSecond).toBeNaN();
    expect(formatRatios([row([[measurement(1)]])]).split("\n")[1]).toMatch(/put +go +64( +-){7}$/);
  });

  it("prints a line for each load, with the figures of both sides", () => {
    const rows = [
      row([[measurement(500)], [measurement(250, { leaderMib: Number.NaN })]]),
      { ...row([[measurement(1)], [measurement(1)]]), operation: "get" as const },
    ];
    const [title, owners, head, ...lines] = formatRows("put", {
      rows,
      names: ["ours", "etcd"],
    }).split("\n");

    expect(title).toContain("durable puts");
    expect(owners?.split(/\s+/).filter(Boolean)).toEqual(["ours", "etcd"]);
    expect(head).toMatch(/^client +clients +a second/);
    expect(lines).toHaveLength(1);
    expect(lines[0]?.split(/\s+/)).toEqual(
      ["go", "64"].concat(
        ["500", "1.00", "4.00", "100+50+50", "2.0", "200", "25%"],
        ["250", "1.00", "4.00", "100+50+50", "2.0", "-", "25%"],
      ),
    );
  });

  it("compares each of several builds with etcd", () => {
    const subjects = Object.entries({ new: 30, old: 60, etcd: 20 }).map(([name, ms]) => ({
      name,
      ms,
    }));
    const figures = [{ what: "ms", of: ({ ms }: { ms: number }) => ms, digits: 0 }];

    expect(formatFigures("", { subjects, figures }).split("\n")).toEqual([
      "    new  old  etcd  new/old  new/etcd  old/etcd",
      "ms   30   60    20     0.50      1.50      3.00",
    ]);
  });

  it("lines the figures of a part up, with the ratio of the first two", () => {
    const subjects = [
      { name: "ours", ms: 30 },
      { name: "etcd", ms: 20 },
    ];
    const figures = [{ what: "count them, ms", of: ({ ms }: { ms: number }) => ms, digits: 1 }];

    expect(formatFigures("5 keys", { subjects, figures })).toBe(
      ["5 keys          ours  etcd  ratio", "count them, ms  30.0  20.0   1.50"].join("\n"),
    );
    expect(formatFigures("5 keys", { subjects: subjects.slice(0, 1), figures })).toMatch(
      /30\.0 +-$/,
    );
  });
});
