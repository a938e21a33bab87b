import { createHash } from "node:crypto";

/** A range of seeds, including both ends. */
export interface Seeds {
  readonly first: number;
  readonly last: number;
}

/** The fixed seeds of the tests and the mutants lie below this one. */
const FIRST_MIN = 100_000;
/** `Random` multiplies its seed by a 32-bit number, which stays exact up to about 3.4 million. */
const FIRST_MAX = 3_000_000;

/**
 * Returns `count` consecutive seeds that depend only on the commit and the profile. Each commit
 * thus explores new runs, and anybody can repeat them. An abbreviated hash gives the same seeds.
 */
export function seedsFromCommit(commit: string, profile: string, count: number): Seeds {
  const hash = createHash("sha256")
    .update(`${commit.slice(0, 7)} ${profile}`)
    .digest();
  const first = FIRST_MIN + (hash.readUInt32BE() % (FIRST_MAX - FIRST_MIN));
  return { first, last: first + count - 1 };
}
