import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseTime, plainTime } from "../../../src/operator/crd/rfc3339.ts";

const CRD = readFileSync("src/operator/crd/raftcluster.yaml", "utf8");
const CRD_PATTERN = new RegExp(/ toTime:\n[^]*?pattern: '(.*)'/.exec(CRD)?.[1] ?? "");

describe("--to-time and toTime", () => {
  it.each([
    ["2026-03-10T14:31:59Z", "2026-03-10T14:31:59Z"],
    ["2026-03-10t14:31:59z", "2026-03-10T14:31:59Z"],
    ["2026-03-10 14:31:59Z", "2026-03-10T14:31:59Z"],
    ["2026-03-10 14:31:59 UTC", "2026-03-10T14:31:59Z"],
    ["2026-03-10 16:31:59+02", "2026-03-10T14:31:59Z"],
    ["2026-03-10T16:31:59+0200", "2026-03-10T14:31:59Z"],
    ["2026-03-10 09:01:59 -0530", "2026-03-10T14:31:59Z"],
    ["2026-03-10T14:01:59-00:30", "2026-03-10T14:31:59Z"],
    ["2026-03-10 16:31:59.5+02", "2026-03-10T14:31:59.500Z"],
    ["2026-03-10T14:31:59,123999999+00:00", "2026-03-10T14:31:59.123Z"],
    ["2016-12-31T23:59:60Z", "2016-12-31T23:59:59.999Z"],
  ])("read %s as %s", (text, expected) => {
    expect(plainTime(text)).toBe(expected);
    expect(parseTime(text)).toBe(Date.parse(expected));
    expect(text).toMatch(CRD_PATTERN);
  });

  it.each([
    "",
    "2026-03-10",
    "2026-03-10 14:31:59",
    "2026-03-10T14:31Z",
    "2026-03-10T24:00:00Z",
    "2026-03-10T14:31:59+2",
    "2026-03-10T14:31:59+02:",
    "2026-03-10T14:31:59+24:00",
    "2026-03-10 14:31:59 CET",
  ])("refuse %j", (text) => {
    expect(parseTime(text)).toBeNull();
    expect(text).not.toMatch(CRD_PATTERN);
  });

  it.each([
    [2000, 366],
    [2026, 365],
    [2028, 366],
    [2100, 365],
  ])("accept the same days of %i, which has %i", (year, count) => {
    const two = (number: number): string => String(number).padStart(2, "0");
    const times = Array.from(
      { length: 14 * 33 },
      (_, at) => `${year}-${two(Math.floor(at / 33))}-${two(at % 33)}T00:00:00Z`,
    );
    const accepted = times.filter((time) => parseTime(time) !== null);

    expect(accepted).toHaveLength(count);
    expect(times.filter((time) => CRD_PATTERN.test(time))).toEqual(accepted);
  });
});
