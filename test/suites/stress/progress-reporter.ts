import process from "node:process";
import { stripVTControlCharacters } from "node:util";
import type { Reporter, SerializedError, TestModule } from "vitest/node";
import { skipsOf } from "../../support/brief-reporter.ts";
import { needsRealTime } from "./real-time.ts";

/** What a test run tells the process that started it. */
export type Progress =
  | { readonly kind: "start"; readonly files: number }
  | {
      readonly kind: "end";
      /** Null for what failed outside of all files. */
      readonly file: string | null;
      readonly ms: number;
      /** One for each error; empty if the file passed. */
      readonly failures: readonly string[];
      /** The tests that opt out of pauses. */
      readonly realTime: readonly string[];
      readonly skipped: readonly string[];
    };

function tell(progress: Progress): void {
  process.send?.(progress);
}

function textOf(error: {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly diff?: string | undefined;
}): string {
  return stripVTControlCharacters(`${error.stack ?? error.message}\n${error.diff ?? ""}`).trimEnd();
}

function failuresOf(module: TestModule): readonly string[] {
  const tests = [...module.children.allTests("failed")].flatMap((test) =>
    (test.result().errors ?? []).map((error) => `${test.fullName}\n${textOf(error)}`),
  );
  const suites = [module, ...module.children.allSuites()];
  const outside = suites.flatMap((suite) => suite.errors().map((error) => textOf(error)));
  const failures = [...outside, ...tests];
  return failures.length === 0 && !module.ok() ? ["it gives no reason"] : failures;
}

/** Tells who started the test run about each file as soon as it is done, and ends with it. */
export class ProgressReporter implements Reporter {
  onInit(): void {
    process.once("disconnect", () => process.kill(process.pid, "SIGTERM"));
  }

  onTestRunStart(specifications: readonly unknown[]): void {
    tell({ kind: "start", files: specifications.length });
  }

  onTestModuleEnd(module: TestModule): void {
    const { collectDuration, duration } = module.diagnostic();
    const file = module.relativeModuleId;
    const ms = collectDuration + duration;
    const names = [...module.children.allTests()].map((test) => test.fullName);
    const realTime = names.filter((name) => needsRealTime(name));
    const skipped = skipsOf(module).map(({ name }) => name);
    tell({ kind: "end", file, ms, failures: failuresOf(module), realTime, skipped });
  }

  onTestRunEnd(_modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    if (errors.length > 0) {
      const failures = errors.map((error) => textOf(error));
      tell({ kind: "end", file: null, ms: 0, failures, realTime: [], skipped: [] });
    }
  }
}
