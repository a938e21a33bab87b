import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { Examiner } from "./examine.ts";
import { Hints } from "./hints.ts";
import { type Mutant, MutantError, readMutants } from "./mutant.ts";
import { type Baseline, baselinesOf, parsePart, shareOf } from "./parts.ts";
import { PrivateCopy } from "./private-copy.ts";
import { describeAsMarkdown, describeExamined, describeTotals, type Examined } from "./table.ts";
import type { Verdict } from "./verdict.ts";

const USAGE = `npm run mutants -- [--quick] [--only NAME]... [--group NAME]... [--part I/N] [--seeds N] [--steps N] [--jobs N] [--no-compile] [--no-baseline] [--json] [--markdown FILE] [--write-hints]`;
/**
 * Most mutants die at one of the first; those that need rare events are what the others are for.
 */
const SEEDS_DEFAULT = 1000;
/**
 * For the unbroken program in a quick run: every build simulates seeds of its own. The mutants keep
 * the whole budget, since a search ends with the kill, and a hint is stale once the program draws
 * otherwise.
 */
const BASELINE_SEEDS_QUICK = 30;
const STEPS_DEFAULT = 3000;

interface MutantsOptions {
  readonly mutants: readonly Mutant[];
  readonly seeds: number;
  readonly baselineSeeds: number;
  readonly steps: number;
  readonly jobs: number;
  readonly compile: boolean;
  readonly json: boolean;
  readonly markdown: string | null;
  readonly writeHints: boolean;
  /** What the unbroken program must pass in this run. */
  readonly baselines: readonly Baseline[];
}

/** @throws MutantError | TypeError for what cannot be done. */
function readOptions(args: readonly string[]): MutantsOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      quick: { type: "boolean", default: false },
      only: { type: "string", multiple: true, default: [] },
      group: { type: "string", multiple: true, default: [] },
      part: { type: "string", default: "1/1" },
      seeds: { type: "string" },
      steps: { type: "string", default: String(STEPS_DEFAULT) },
      jobs: { type: "string", default: "2" },
      "no-compile": { type: "boolean", default: false },
      "no-baseline": { type: "boolean", default: false },
      json: { type: "boolean", default: false },
      markdown: { type: "string" },
      "write-hints": { type: "boolean", default: false },
    },
  });
  const all = readMutants();
  const { only, group } = values;
  const unknown = only.find((name) => !all.some((mutant) => mutant.name === name));
  if (unknown !== undefined) {
    throw new MutantError(
      `no mutant is named ${unknown}; see the YAML files in test/suites/simulator/mutants`,
    );
  }
  const seeds = checkCount("seeds", values.seeds ?? String(SEEDS_DEFAULT));
  const isNamed = only.length > 0 || group.length > 0;
  const chosen = all.filter(({ name, group: of, quick }) =>
    isNamed ? only.includes(name) || group.includes(of) : quick || !values.quick,
  );
  const part = parsePart(values.part);
  return {
    mutants: shareOf(chosen, part),
    seeds,
    baselineSeeds: values.quick && values.seeds === undefined ? BASELINE_SEEDS_QUICK : seeds,
    steps: checkCount("steps", values.steps),
    jobs: checkCount("jobs", values.jobs),
    compile: !values["no-compile"],
    json: values.json,
    markdown: values.markdown ?? null,
    writeHints: values["write-hints"],
    baselines: values["no-baseline"] ? [] : shareOf(baselinesOf(chosen), part),
  };
}

function checkCount(field: string, text: string): number {
  const count = Number(text);
  if (!Number.isSafeInteger(count) || count < 1) {
    throw new MutantError(`--${field} must be an integer from 1, found ${text}`);
  }
  return count;
}

interface RunDependencies {
  readonly hints: Hints;
  readonly tell: (line: string) => void;
  /** Aborted: what runs is killed and the copies are removed. */
  readonly signal: AbortSignal;
}

/**
 * Each job has a copy of the sources of its own, and takes the next item when it is done with one.
 */
async function examineEach<Item>(
  items: readonly Item[],
  { jobs, signal }: { readonly jobs: number; readonly signal: AbortSignal },
  examine: (copy: PrivateCopy, item: Item) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  const work = async (): Promise<void> => {
    const copy = new PrivateCopy({ root: process.cwd() });
    try {
      for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) {
        signal.throwIfAborted();
        await examine(copy, item);
      }
    } finally {
      copy.remove();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, items.length) }, work));
}

async function examineMutants(
  options: MutantsOptions,
  dependencies: RunDependencies,
): Promise<readonly Examined[]> {
  const { hints, tell, signal } = dependencies;
  const { mutants, jobs } = options;
  const examiner = new Examiner(options, dependencies);
  const examined: Examined[] = [];
  await examineEach(mutants, { jobs, signal }, async (copy, mutant) => {
    copy.become(mutant);
    const budget = {
      first: 1,
      last: options.seeds,
      steps: options.steps,
      profile: mutant.profile,
      hints: hints.seedsFor([mutant]),
    };
    const verdict = await examiner.examine(copy, mutant.suites, budget);
    signal.throwIfAborted();
    if (verdict.kind === "killed" && verdict.seed !== null) {
      hints.remember(mutant.name, verdict.seed);
      if (options.writeHints) {
        hints.write();
      }
    }
    examined.push({ mutant, verdict });
    tell(describeExamined({ mutant, verdict }));
  });
  const order = new Map(mutants.map(({ name }, at) => [name, at]));
  return examined.toSorted(
    (left, right) => (order.get(left.mutant.name) ?? 0) - (order.get(right.mutant.name) ?? 0),
  );
}

/**
 * The program as it is must pass what the mutants are measured by: their seeds, of each profile,
 * and their suites.
 */
async function examineBaseline(
  options: MutantsOptions,
  dependencies: RunDependencies,
): Promise<readonly Verdict[]> {
  const { hints, tell, signal } = dependencies;
  const { baselines, jobs, baselineSeeds, steps } = options;
  const examiner = new Examiner(options, dependencies);
  const verdicts: Verdict[] = [];
  await examineEach(baselines, { jobs, signal }, async (copy, { suites, profile, mutants }) => {
    const hinted = hints.seedsFor(mutants);
    const budget = { first: 1, last: baselineSeeds, steps, profile, hints: hinted };
    const verdict = await examiner.examine(copy, suites, budget);
    signal.throwIfAborted();
    verdicts.push(verdict);
    tell(
      verdict.kind === "survived"
        ? `the unbroken program passes ${verdict.budget}${profile === null ? "" : ` of profile ${profile}`} (${verdict.seconds.toFixed(1)} s)`
        : `the unbroken program does not pass ${profile ?? "its suites or seeds"}: ${JSON.stringify(verdict)}`,
    );
  });
  return verdicts;
}

async function main(args: readonly string[]): Promise<number> {
  let options: MutantsOptions;
  try {
    options = readOptions(args);
  } catch (error) {
    if (error instanceof MutantError || error instanceof TypeError) {
      console.error(`${error.message}\n${USAGE}`);
      return 2;
    }
    throw error;
  }
  const hints = new Hints();
  const tell = options.json ? (line: string) => console.error(line) : console.log;
  const ending = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const) {
    process.once(name, () => ending.abort(new Error(`ended by ${name}`)));
  }
  const { signal } = ending;
  const baseline = await examineBaseline(options, { hints, tell, signal });
  const examined = await examineMutants(options, { hints, tell, signal });
  if (options.json) {
    console.log(
      JSON.stringify({
        baseline,
        mutants: examined.map(({ mutant: { name, group }, verdict }) => ({
          name,
          group,
          ...verdict,
        })),
      }),
    );
  }
  if (options.markdown !== null) {
    writeFileSync(resolve(options.markdown), `${describeAsMarkdown(examined)}\n`);
  }
  tell(describeTotals(examined));
  const isClean = examined.every(({ verdict }) => verdict.kind === "killed");
  return isClean && baseline.every(({ kind }) => kind === "survived") ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
