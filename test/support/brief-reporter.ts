import { DefaultReporter, type TestModule, type TestSpecification } from "vitest/node";

/** A log gets this many lines of progress, because it cannot show the live summary. */
const PROGRESS_LINES = 5;

/**
 * Vitest's default reporter, cut down to one screen for a passing run of several files. It leaves
 * out the files that pass and what they log, and counts the skipped tests by their reason.
 */
export class BriefReporter extends DefaultReporter {
  #files = 0;
  #endedFiles = 0;

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications);
    this.#files = specifications.length;
    this.#endedFiles = 0;
    this.silent = this.ctx.config.silent || (this.#files > 1 && "passed-only");
  }

  protected override printTestModule(module: TestModule): void {
    if (this.#files === 1 || module.state() === "failed") {
      super.printTestModule(module);
    }
  }

  override onTestModuleEnd(module: TestModule): void {
    super.onTestModuleEnd(module);
    this.#endedFiles += 1;
    const step = Math.ceil(this.#files / (PROGRESS_LINES + 1));
    if (!this.isTTY && this.#endedFiles % step === 0 && this.#endedFiles < this.#files) {
      const seconds = Math.round((performance.now() - this.start) / 1000);
      this.log(` ${this.#endedFiles} of ${this.#files} files after ${seconds} s`);
    }
  }

  override reportTestSummary(...summary: Parameters<DefaultReporter["reportTestSummary"]>): void {
    // Vitest also counts the tests that a name filter leaves out as skipped.
    if (this.ctx.config.testNamePattern === undefined) {
      const skipped = this.ctx.state.getTestModules().flatMap((module) => skipsOf(module));
      // `.ci/run` collects these lines, and repeats them at its end.
      const lines =
        process.env["RAFT_NAME_SKIPS"] === "1"
          ? skipped.map(({ file, name }) => `SKIPPED ${file} > ${name}`)
          : describeSkips(skipped);
      for (const line of lines) {
        this.log(` ${line}`);
      }
    }
    super.reportTestSummary(...summary);
  }
}

/** Returns the skipped tests of a file. A reason that a test gave as it ran follows its name. */
export function skipsOf(
  module: TestModule,
): readonly { readonly file: string; readonly name: string }[] {
  return [...module.children.allTests("skipped")].map((test) => {
    const result = test.result();
    const note = result.state === "skipped" ? result.note : undefined;
    const name = note === undefined ? test.fullName : `${test.fullName} (${note})`;
    return { file: module.relativeModuleId, name };
  });
}

/**
 * Returns one line for each reason to skip tests. A test gives its reason in its own name or in
 * that of a suite around it, as in "the chart (needs helm)". Others are counted by their file.
 */
export function describeSkips(
  tests: readonly { readonly file: string; readonly name: string }[],
): readonly string[] {
  const counts = new Map<string, number>();
  for (const { file, name } of tests) {
    const need = [...name.matchAll(/\(needs ([^)]+)\)/g)].at(-1)?.[1];
    const reason = need === undefined ? `in ${file}` : `for lack of ${need}`;
    counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  return [...counts]
    .sort(([left], [right]) => left.localeCompare(right))
    .map(([reason, count]) => `Skipped ${count} ${count === 1 ? "test" : "tests"} ${reason}`);
}
