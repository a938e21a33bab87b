/**
 * `npm run test:stress -- FILE... [options]`: the test files again and again on a machine that has
 * too much to do. What fails here guesses how fast, how often or in which order something happens.
 *
 *     --times N     how often each file runs; 20
 *     --busy N      busy loops beside the tests; 4
 *     --at-once N   how many files run at the same time; 4
 *     --bail        stop at the first failure
 *     --pauses      pause processes; the defaults become --times 1 --busy 0 --at-once 2
 *
 * `npm run test:stress -- --pauses` runs all integration files of the gate once, and
 * `npm run test:stress -- --pauses FILE...` only those named. Every 10 to 15 seconds, one process
 * of each running file is stopped for three seconds: its worker, or anything that it has started.
 * The output of a failed run lists the pauses. A test whose subject is real time opts out with
 * "(real time)" in its name or in that of its `describe`, and the result lists it. This mode needs
 * Linux.
 *
 * Ends with a table, also when it is interrupted. Keeps what failed runs have printed.
 * Exit codes: 0, 1 where a run failed or was interrupted, 64 for wrong options.
 */
import { existsSync, readdirSync } from "node:fs";
import process from "node:process";
import { parseArgs } from "node:util";
import { FULL_ONLY } from "../../support/test-selection.ts";
import { Stress, type StressOptions } from "./stress.ts";

function integer(name: string, text: string, min: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < min || text.trim() === "") {
    throw new Error(`--${name} is ${JSON.stringify(text)}: it must be an integer from ${min}`);
  }
  return value;
}

function integrationFilesOfGate(): readonly string[] {
  return readdirSync("test/integration", { recursive: true, encoding: "utf8" })
    .map((name) => `test/integration/${name}`)
    .filter((file) => file.endsWith(".test.ts") && !FULL_ONLY.includes(file));
}

function readOptions(): StressOptions {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      times: { type: "string" },
      busy: { type: "string" },
      "at-once": { type: "string" },
      bail: { type: "boolean", default: false },
      pauses: { type: "boolean", default: false },
    },
  });
  const { pauses } = values;
  if (pauses && process.platform !== "linux") {
    throw new Error("--pauses needs Linux, because it finds the processes in /proc");
  }
  const files = pauses && positionals.length === 0 ? integrationFilesOfGate() : positionals;
  const missing = files.find((file) => !existsSync(file));
  if (files.length === 0 || missing !== undefined) {
    throw new Error(missing === undefined ? "name the test files" : `there is no file ${missing}`);
  }
  return {
    files,
    times: integer("times", values.times ?? (pauses ? "1" : "20"), 1),
    busy: integer("busy", values.busy ?? (pauses ? "0" : "4"), 0),
    atOnce: integer("at-once", values["at-once"] ?? (pauses ? "2" : "4"), 1),
    pauses,
    stopAtFailure: values.bail,
  };
}

async function main(): Promise<number> {
  let options: StressOptions;
  try {
    options = readOptions();
  } catch (error) {
    // parseArgs says which option it does not know.
    console.error(`test:stress: ${error instanceof Error ? error.message : String(error)}`);
    return 64;
  }
  const stress = new Stress(options);
  process.once("SIGINT", () => stress.stop()).once("SIGTERM", () => stress.stop());
  return (await stress.run()) ? 0 : 1;
}

process.exitCode = await main();
