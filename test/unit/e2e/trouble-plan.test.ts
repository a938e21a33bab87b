import { describe, expect, it } from "vitest";
import { chosenRuns, has, planRounds, settingOf } from "../../suites/e2e/trouble/plan.ts";

describe("the plan of random trouble", () => {
  it("repeats a seed's rounds, however many are played", () => {
    expect(planRounds(7, 10).slice(0, 4)).toEqual(planRounds(7, 4));
    expect(planRounds(7, 4)).not.toEqual(planRounds(9, 4));
  });

  it("overlaps two or three events, and reaches every pair of the sixteen kinds", () => {
    const rounds = planRounds(1, 2000);
    const pairs = rounds.flatMap((round) =>
      round.flatMap((one) => round.map((other) => `${one.kind} ${other.kind}`)),
    );

    expect(new Set(rounds.map(({ length }) => length))).toEqual(new Set([2, 3]));
    expect(new Set(pairs).size).toBe(16 * 16);
  });

  it("takes two volumes only from a cluster that has and keeps five members", () => {
    let { replicas } = settingOf(1);
    const sizes = new Set<number>();
    for (const round of planRounds(1, 2000)) {
      const after = round.find((event) => event.kind === "scale")?.replicas ?? replicas;
      if (has(round, "replace") && has(round, "deleteClaim")) {
        sizes.add(replicas).add(after);
      }
      replicas = after;
    }

    expect(sizes).toEqual(new Set([5]));
  });

  it("takes other seeds from another commit, and refuses seeds that it cannot read", () => {
    expect(chosenRuns({ RAFT_TROUBLE_COMMIT: "ae8b5ad" })).not.toEqual(
      chosenRuns({ RAFT_TROUBLE_COMMIT: "2744f6b" }),
    );
    expect(() => chosenRuns({ RAFT_TROUBLE_SEEDS: "1..3" })).toThrow(
      'RAFT_TROUBLE_SEEDS is "1..3"',
    );
  });
});
