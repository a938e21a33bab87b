export interface StepResult {
  readonly name: string;
  readonly minutes: number;
  /** The usual time, or null for an installation. */
  readonly usualMinutes: number | null;
  /** Why the step failed, or null if it passed. */
  readonly failure: string | null;
  /** The lines in which the step named what it skipped. */
  readonly skips: readonly string[];
  /** The first lines in which the step named a failed test or scenario, each with the next line. */
  readonly named: readonly string[];
  /** The end of the output. */
  readonly tail: string;
}

/** Tests and suites name each thing that they skip in a line with this word. */
export function isSkip(line: string): boolean {
  return /\bSKIPPED\b/.test(line);
}

/** Vitest and the suites name each failure in such a line, and give the error in the next one. */
export function namesFailure(line: string): boolean {
  return /^( FAIL {2}|FAILED: )/.test(line);
}

/** The reasons to skip that no installation could remove. Other shards cover the last two. */
const EXCUSES = [
  /needs etcd's Raft scripts/,
  /needs the (repository's history|history of the repository)/,
  /needs (a )?Node\.js|this release of Node\.js/,
  /needs the prebuilt RocksDB/,
];

/** Returns why a step fails although its command succeeded, or null. */
export function whyNotComplete(skips: readonly string[]): string | null {
  const count = skips.filter((line) => !EXCUSES.some((excuse) => excuse.test(line))).length;
  return count === 0 ? null : `it skipped ${count} of the tests that it must run`;
}

export function describeResult({ name, minutes, usualMinutes, failure }: StepResult): string {
  const usual = usualMinutes === null ? "" : `, usually ${usualMinutes}`;
  const time = `${minutes.toFixed(1).padStart(5)} min${usual}`;
  return failure === null
    ? `passed  ${name.padEnd(52)}${time}`
    : `FAILED  ${name.padEnd(52)}${time}: ${failure}`;
}

/** Whoever reads only the end of a long run must find there what failed and what did not run. */
export function summarize(results: readonly StepResult[], minutes: number): string {
  const failed = results.filter(({ failure }) => failure !== null);
  const skips = results.flatMap(({ name, skips }) => skips.map((line) => `${name}: ${line}`));
  return [
    ...failed.map(({ name, tail }) => `== the end of: ${name}\n${tail}`),
    ...(skips.length === 0 ? [] : [`== skipped tests\n${skips.join("\n")}`]),
    `== results, ${minutes.toFixed(1)} min in all\n${results.map(describeResult).join("\n")}`,
    ...failed
      .filter(({ named }) => named.length > 0)
      .map(({ name, named }) => `== what failed in: ${name}\n${named.join("\n")}`),
    `${results.length - failed.length} passed, ${failed.length} failed, ${skips.length} skipped`,
  ].join("\n\n");
}
