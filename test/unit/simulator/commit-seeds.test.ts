import { describe, expect, it } from "vitest";
import { parseArguments } from "../../suites/simulator/arguments.ts";
import { seedsFromCommit } from "../../suites/simulator/commit-seeds.ts";
import { PROFILES } from "../../suites/simulator/profiles.ts";

const COMMIT = "2744f6bae31b62cbc87f888f7d4f675fdac48bae";

describe("the seeds of a commit", () => {
  it("are the same on every machine, and for the abbreviated hash", () => {
    const seeds = { first: 1_962_579, last: 1_962_584 };

    expect(seedsFromCommit(COMMIT, "any", 6)).toEqual(seeds);
    expect(seedsFromCommit(COMMIT.slice(0, 7), "any", 6)).toEqual(seeds);
  });

  it("differ between commits and profiles, and lie above the fixed seeds", () => {
    const firsts = [COMMIT, "fca20b8", "c120983"].flatMap((commit) =>
      PROFILES.map((profile) => seedsFromCommit(commit, profile, 1).first),
    );

    expect(new Set(firsts).size).toBe(firsts.length);
    expect(Math.min(...firsts)).toBeGreaterThan(20_000);
  });

  it("are chosen by --seeds-from and --count, for each profile", () => {
    const args = parseArguments(["--every-profile", "--seeds-from", COMMIT, "--count", "5"]);

    expect(PROFILES.map(args.seedsOf)).toEqual(
      PROFILES.map((profile) => seedsFromCommit(COMMIT, profile, 5)),
    );
  });

  it.each([
    "--seeds-from HEAD --count 5",
    "--seeds-from 2744f6b",
    "--seeds-from 2744f6b --count 0",
    "--seeds-from 2744f6b --count 5 --seeds 1..5",
    "--count 5",
    "--every-profile --profile rows",
    "--every-profile --resume file",
  ])("refuses %s", (line) => {
    expect(() => parseArguments(line.split(" "))).toThrow(RangeError);
  });
});
