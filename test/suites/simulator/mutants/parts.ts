import { type Mutant, MutantError, type MutantProfile } from "./mutant.ts";

/** One of `count` shares of a run. The first has the number 1. */
export interface Part {
  readonly number: number;
  readonly count: number;
}

/** Something that the unbroken program must pass: suites, or else the seeds of a profile. */
export interface Baseline {
  readonly suites: readonly string[];
  readonly profile: MutantProfile | null;
  /** The simulated mutants of the profile, whose hinted seeds the program must pass too. */
  readonly mutants: readonly Mutant[];
}

/** @throws MutantError unless the text has the form of `2/4`. */
export function parsePart(text: string): Part {
  const match = /^([1-9]\d*)\/([1-9]\d*)$/.exec(text);
  if (match === null || Number(match[1]) > Number(match[2])) {
    throw new MutantError(
      `--part must be a part and the number of parts, as in 2/4, found ${text}`,
    );
  }
  return { number: Number(match[1]), count: Number(match[2]) };
}

/** Deals the items out in turn, because neighbours tend to take a similar time. */
export function shareOf<Item>(items: readonly Item[], { number, count }: Part): readonly Item[] {
  return items.filter((_, at) => at % count === number - 1);
}

/** The unbroken program must pass the suites of these mutants, and the seeds of their profiles. */
export function baselinesOf(mutants: readonly Mutant[]): readonly Baseline[] {
  const suites = [...new Set(mutants.flatMap((mutant) => mutant.suites))].sort();
  const simulated = mutants.filter(({ killedBy }) => killedBy === "sim");
  const profiles = [...new Set(simulated.map(({ profile }) => profile))];
  return [
    ...(suites.length > 0 ? [{ suites, profile: null, mutants: [] }] : []),
    ...profiles.map((profile) => ({
      suites: [],
      profile,
      mutants: simulated.filter((mutant) => mutant.profile === profile),
    })),
  ];
}
