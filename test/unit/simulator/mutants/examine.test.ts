import { describe, expect, it } from "vitest";
import { runChild } from "../../../suites/simulator/mutants/child.ts";
import {
  explainMissingReport,
  readVitestResult,
} from "../../../suites/simulator/mutants/examine.ts";
import { WAIT_MAX_MS } from "../../../support/patience.ts";

function report(
  files: readonly { readonly status: string; readonly tests: readonly string[] }[],
): string {
  return JSON.stringify({
    testResults: files.map(({ status, tests }, at) => ({
      name: `file-${at}`,
      status,
      message: status === "failed" ? "cannot be loaded\nat x" : "",
      assertionResults: tests.map((outcome, number) => ({
        status: outcome,
        fullName: ` test ${number}`,
      })),
    })),
  });
}

describe("what a suite says of a mutant", () => {
  it("names the test that noticed", () => {
    const json = report([
      { status: "passed", tests: ["passed"] },
      { status: "failed", tests: ["passed", "failed"] },
    ]);

    expect(readVitestResult(json)).toEqual({ kind: "failed", first: "test 1" });
  });

  it("counts nothing for a file that cannot be loaded", () => {
    const json = report([{ status: "failed", tests: [] }]);

    expect(readVitestResult(json)).toEqual({
      kind: "broken",
      first: "file-0: cannot be loaded",
    });
  });

  it("counts nothing where no test was run", () => {
    const json = report([{ status: "passed", tests: ["skipped"] }]);

    expect(readVitestResult(json)).toEqual({ kind: "broken", first: "no test was run" });
  });

  it("is silent where all pass", () => {
    const json = report([{ status: "passed", tests: ["passed", "skipped"] }]);

    expect(readVitestResult(json)).toEqual({ kind: "passed", first: "" });
  });
});

describe("a simulation that dies without a report", () => {
  it.each([
    ["throw new TypeError('no row')", "exited with code 1: TypeError: no row"],
    ["Error.stackTraceLimit = 0; throw new Error('no row')", "exited with code 1: [Error: no row]"],
    [
      "await new Promise(() => {})",
      "exited with code 13: it waited for a promise that nothing could settle",
    ],
    ["process.kill(process.pid, 'SIGKILL')", "was killed by SIGKILL and printed no error"],
    ["process.exit(0)", "exited with code 0 and printed no error"],
  ])("is explained after %s", async (statement, explanation) => {
    const program = `import { writeSync } from "node:fs"; writeSync(1, "seed 6\\nseed 7\\n"); ${statement}`;

    const outcome = await runChild(
      { file: process.execPath, args: ["--input-type=module", "-e", program], folder: "." },
      { timeoutMs: WAIT_MAX_MS, signal: new AbortController().signal },
    );

    expect(explainMissingReport(outcome)).toBe(`during seed 7, the simulation ${explanation}`);
  });
});
