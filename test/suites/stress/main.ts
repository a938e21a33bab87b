/**
 * `npm run test:stress -- FILE... [options]`: the test files again and again on a machine that has
 * too much to do. What fails here guesses how fast, how often or in which order something happens.
 *
 *     --times N     how often each file runs; 20
 *     --busy N      busy loops beside the tests; 4
 *     --at-once N   how many files run at the same time; 4
 *     --bail        stop at the first failure
 *
 * Ends with a table, also when it is interrupted. Keeps what failed runs have printed.
 * Exit codes: 0, 1 where a run failed or was interrupted, 64 for wrong options.
 */
import { existsSync } from "node:fs";
import process from "node:process";
import { parseArgs } from "node:util";
import { Stress, type StressOptions } from "./stress.ts";

function integer(name: string, text: string, min: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < min || text.trim() === "") {
    throw new Error(`--${name} is ${JSON.stringify(text)}: it must be an integer from ${min}`);
  }
  return value;
}

function readOptions(): StressOptions {
  const { values, positionals: files } = parseArgs({
    allowPositionals: true,
    options: {
      times: { type: "string", default: "20" },
      busy: { type: "string", default: "4" },
      "at-once": { type: "string", default: "4" },
      bail: { type: "boolean", default: false },
    },
  });
  const missing = files.find((file) => !existsSync(file));
  if (files.length === 0 || missing !== undefined) {
    throw new Error(missing === undefined ? "name the test files" : `there is no file ${missing}`);
  }
  return {
    files,
    times: integer("times", values.times, 1),
    busy: integer("busy", values.busy, 0),
    atOnce: integer("at-once", values["at-once"], 1),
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
