import { describe, expect, it } from "vitest";
import {
  outcomeOf,
  outvotedInBoth,
  type Round,
} from "../../../../src/process/integrity/verdict.ts";

/** Each letter is the hash of one member, and a dash is a member that gave none. */
function round(hashes: string, voterCount: number = hashes.length): Round {
  const members = hashes
    .split("")
    .map((hash, at) => ({ nodeId: at + 1, hash: hash === "-" ? "" : hash, problem: "" }));
  return { index: 1, members, voters: members.slice(0, voterCount).map(({ nodeId }) => nodeId) };
}

describe("the verdict of a comparison", () => {
  it.each([
    ["aaa", "equal"],
    ["aa-", "incomplete"],
    ["ab-", "different"],
    ["---", "incomplete"],
  ])("for the hashes %s is %s", (hashes, outcome) => {
    expect(outcomeOf(round(hashes))).toBe(outcome);
  });

  it.each([
    ["a majority has another hash twice", round("aab"), round("ccd"), [3]],
    ["the second round finds no difference", round("aab"), round("ccc"), []],
    ["the rounds blame different members", round("aab"), round("cdc"), []],
    ["the third voter is silent", round("a-b"), round("a-b"), []],
    ["all three differ", round("abc"), round("abc"), []],
    ["half of the voters are no majority", round("aab-"), round("aab-"), []],
    ["learners have no vote", round("abaa", 2), round("abaa", 2), []],
    ["a learner can be outvoted", round("aaab", 3), round("aaab", 3), [4]],
    ["a silent member is not outvoted", round("aaab-"), round("aaab-"), [4]],
    ["the voters have changed", round("aab"), { ...round("aab"), voters: null }, []],
  ])("is right where %s", (_, first, second, outvoted) => {
    expect(outvotedInBoth(first, second)).toEqual(outvoted);
  });
});
