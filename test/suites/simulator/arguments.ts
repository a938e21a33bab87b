import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Seeds, seedsFromCommit } from "./commit-seeds.ts";
import {
  ALL_PROFILES,
  isOwnProfile,
  isProfile,
  type OwnProfile,
  type Profile,
} from "./profiles.ts";
import { DEFAULT_STEPS, type RunDescription } from "./run.ts";

/** What the command line asks for. */
export interface SimArguments {
  /** Returns the seeds of a profile, or for null the seeds that draw their own profile. */
  readonly seedsOf: (profile: Profile | OwnProfile | null) => Seeds;
  readonly steps: number;
  /** Of a single seed, as a shrunk failure needs it. */
  readonly skippedFaults: readonly number[];
  readonly skippedClients: readonly number[];
  /** Processes that share the seeds. */
  readonly jobs: number;
  /** A file with the finished seeds, so that a long range can be continued later. */
  readonly resume: string | null;
  /** Where what failed is described. */
  readonly failures: string;
  readonly failuresMax: number;
  readonly shrink: boolean;
  readonly trace: string | null;
  readonly html: string | null;
  readonly traceTla: string | null;
  /** Null: as each seed draws it. */
  readonly profile: Profile | null;
  /** This takes the place of `profile` for a simulation of its own. */
  readonly ownProfile: OwnProfile | null;
  /** Whether to run all profiles in turn. */
  readonly isEveryProfile: boolean;
  readonly isVerbose: boolean;
}

export const USAGE: string = `npm run sim -- --seeds A..B [--steps N] [--jobs N] [--resume FILE] [--failures FOLDER] [--failures-max N] [--no-shrink] [--profile ${ALL_PROFILES.join("|")}] [--verbose]
npm run sim -- --every-profile (--seeds A..B | --seeds-from COMMIT --count N) [--jobs N]
npm run sim -- --seeds A [--steps N] [--profile NAME] [--skip-faults 1,2,5..9] [--skip-clients 2] [--trace FILE] [--html FILE] [--trace-tla FILE]`;

/** @throws RangeError with a sentence that says which argument is wrong. */
export function parseArguments(args: readonly string[]): SimArguments {
  const { values } = parseArgs({
    args: [...args],
    strict: true,
    options: {
      seeds: { type: "string" },
      "seeds-from": { type: "string" },
      count: { type: "string" },
      "every-profile": { type: "boolean", default: false },
      steps: { type: "string", default: String(DEFAULT_STEPS) },
      "skip-faults": { type: "string", default: "" },
      "skip-clients": { type: "string", default: "" },
      jobs: { type: "string", default: "1" },
      resume: { type: "string" },
      failures: { type: "string", default: join(tmpdir(), "raft-sim") },
      "failures-max": { type: "string", default: "10" },
      "no-shrink": { type: "boolean", default: false },
      profile: { type: "string" },
      trace: { type: "string" },
      html: { type: "string" },
      "trace-tla": { type: "string" },
      verbose: { type: "boolean", default: false },
    },
  });
  const parsed: SimArguments = {
    seedsOf: parseSeeds(values.seeds, values["seeds-from"], values.count),
    steps: parseInteger("--steps", values.steps),
    skippedFaults: parseList("--skip-faults", values["skip-faults"]),
    skippedClients: parseList("--skip-clients", values["skip-clients"]),
    jobs: Math.max(1, parseInteger("--jobs", values.jobs)),
    resume: values.resume ?? null,
    failures: values.failures,
    failuresMax: parseInteger("--failures-max", values["failures-max"]),
    shrink: !values["no-shrink"],
    trace: values.trace ?? null,
    html: values.html ?? null,
    traceTla: values["trace-tla"] ?? null,
    profile:
      values.profile === undefined || isOwnProfile(values.profile)
        ? null
        : parseProfile(values.profile),
    ownProfile: isOwnProfile(values.profile) ? values.profile : null,
    isEveryProfile: values["every-profile"],
    isVerbose: values.verbose,
  };
  const isForOne = parsed.trace ?? parsed.html ?? parsed.traceTla;
  const { first, last } = parsed.seedsOf(parsed.profile);
  if (isForOne !== null && first !== last) {
    throw new RangeError("--trace, --html and --trace-tla describe one run: give one seed");
  }
  if (parsed.ownProfile !== null && (isForOne ?? parsed.resume) !== null) {
    throw new RangeError(
      `--profile ${parsed.ownProfile} cannot be combined with --resume, --trace, --html or --trace-tla: use --verbose to print its steps`,
    );
  }
  if (parsed.isEveryProfile && (isForOne ?? values.profile ?? parsed.resume) !== null) {
    throw new RangeError(
      "--every-profile cannot be combined with --profile, --resume, --trace, --html or --trace-tla",
    );
  }
  return parsed;
}

function parseSeeds(
  range: string | undefined,
  commit: string | undefined,
  countText: string | undefined,
): SimArguments["seedsOf"] {
  if (commit === undefined && countText === undefined) {
    const seeds = parseRange("--seeds", range ?? "1..300");
    return () => ({ first: seeds[0] ?? 1, last: seeds.at(-1) ?? 1 });
  }
  if (commit === undefined || countText === undefined || range !== undefined) {
    throw new RangeError("give either --seeds, or both --seeds-from and --count");
  }
  // A name such as HEAD would give the same seeds forever.
  if (!/^[\da-f]{7,64}$/.test(commit)) {
    throw new RangeError(`--seeds-from must be the hash of a commit, found ${commit}`);
  }
  const count = parseInteger("--count", countText);
  if (count === 0) {
    throw new RangeError("--count must be at least 1");
  }
  return (profile) => seedsFromCommit(commit, profile ?? "drawn", count);
}

export function describeSeed(args: SimArguments, seed: number): RunDescription {
  return {
    seed,
    steps: args.steps,
    ...(args.profile === null ? {} : { profile: args.profile }),
    ...(args.skippedFaults.length === 0 ? {} : { skippedFaults: args.skippedFaults }),
    ...(args.skippedClients.length === 0 ? {} : { skippedClients: args.skippedClients }),
  };
}

/** The command that repeats a run. */
export function commandOf(description: RunDescription): string {
  const { seed, steps, profile, skippedFaults = [], skippedClients = [] } = description;
  const parts = [`npm run sim -- --seeds ${seed} --steps ${steps}`];
  if (profile !== undefined) {
    parts.push(`--profile ${profile}`);
  }
  if (skippedFaults.length > 0) {
    parts.push(`--skip-faults ${formatList(skippedFaults)}`);
  }
  if (skippedClients.length > 0) {
    parts.push(`--skip-clients ${formatList(skippedClients)}`);
  }
  return parts.join(" ");
}

/** Runs of numbers as `5..9`. */
export function formatList(numbers: readonly number[]): string {
  const sorted = [...new Set(numbers)].sort((left, right) => left - right);
  const runs: { first: number; last: number }[] = [];
  for (const number of sorted) {
    const run = runs.at(-1);
    if (run !== undefined && run.last === number - 1) {
      run.last = number;
    } else {
      runs.push({ first: number, last: number });
    }
  }
  return runs
    .map(({ first, last }) => (first === last ? String(first) : `${first}..${last}`))
    .join(",");
}

function parseProfile(text: string): Profile {
  if (!isProfile(text)) {
    throw new RangeError(`--profile must be one of ${ALL_PROFILES.join(", ")}, found ${text}`);
  }
  return text;
}

function parseList(name: string, text: string): readonly number[] {
  return text === "" ? [] : text.split(",").flatMap((part) => parseRange(name, part));
}

function parseRange(name: string, text: string): readonly number[] {
  const [first = "", last = first] = text.split("..");
  const from = parseInteger(name, first);
  const to = parseInteger(name, last);
  if (to < from) {
    throw new RangeError(`${name} must be a number or a range such as 1..300, found ${text}`);
  }
  return from === to ? [from] : Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

function parseInteger(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 0 || text === "") {
    throw new RangeError(`${name} must be an integer from 0, found ${text}`);
  }
  return value;
}
