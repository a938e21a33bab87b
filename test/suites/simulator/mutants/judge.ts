import { writeSync } from "node:fs";
import { parseArgs } from "node:util";
import { OWN_SIMULATIONS } from "../own-simulations.ts";
import { isOwnProfile, isProfile } from "../profiles.ts";
import { simulate } from "../run.ts";
import { smoke } from "./smoke.ts";
import type { JudgeReport } from "./verdict.ts";

/**
 * Simulates the program that it stands in: a smoke run, then seeds until a check is violated.
 * Prints the name of each stage as it begins, in case the process dies, and then one line of JSON.
 */

async function judge(args: readonly string[]): Promise<JudgeReport> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seeds: { type: "string", default: "1..1" },
      steps: { type: "string", default: "3000" },
      hint: { type: "string", multiple: true, default: [] },
      profile: { type: "string" },
    },
  });
  const [first = 1, last = first] = values.seeds.split("..").map(Number);
  const steps = Number(values.steps);
  const profile =
    values.profile !== undefined && isProfile(values.profile) ? { profile: values.profile } : {};
  print("the smoke run");
  const reason = await smoke();
  if (reason !== null) {
    return { kind: "smokeFailed", reason };
  }
  const inOrder = Array.from({ length: last - first + 1 }, (_, at) => first + at);
  const seeds = new Set([...values.hint.map(Number), ...inOrder]);
  for (const seed of seeds) {
    print(`seed ${seed}`);
    const { violation } = isOwnProfile(values.profile)
      ? await OWN_SIMULATIONS[values.profile](seed)
      : await simulate({ seed, steps, ...profile });
    if (violation !== null) {
      return { kind: "violated", check: violation.check, sentence: violation.sentence, seed };
    }
  }
  return { kind: "clean", seeds: seeds.size };
}

/** Writes at once, because a process that dies loses what its streams have buffered. */
function print(line: string): void {
  writeSync(process.stdout.fd, `${line}\n`);
}

print(JSON.stringify(await judge(process.argv.slice(2))));
