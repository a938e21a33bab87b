import { parseArgs } from "node:util";
import { summarize } from "./results.ts";
import { Run } from "./run.ts";
import { GATE, PREPARATION, QUICK, SHARDS, type Stage, type Step } from "./table.ts";
import { TOOLS } from "./tools.ts";

const USAGE = `usage: .ci/run [--quick | --full [SHARD...] | --list [--json]]

  (nothing)          runs the gate, which needs root on Debian and installs what it lacks
  --quick            runs the fast tests and the static checks, which need only Node.js
  --full [SHARD...]  runs the named shards of the full run, or all of them
  --list             prints what runs when; with --json, it prints the names of the shards

The last line is "N passed, N failed, N skipped". It counts steps, and the tests that they skipped.
Exit codes: 0 all steps passed, 1 a step failed or the run was interrupted, 64 wrong option.`;

/** The caller's variables must neither shrink the run nor aim it at another build or cluster. */
const SELECTING_VARIABLES =
  /^RAFT_(?!CONFORMANCE_DIR$)|_(SEEDS?|RUNS|STEPS|REQUESTS)$|^KUBECONFIG$/;

interface Plan {
  readonly stages: readonly Stage[];
  readonly isStrict: boolean;
}

function shardStage(shard: string): Stage {
  const steps = Object.hasOwn(SHARDS, shard) ? SHARDS[shard] : undefined;
  if (steps === undefined) {
    throw new Error(`there is no shard ${shard}: the shards are ${Object.keys(SHARDS).join(", ")}`);
  }
  const named = steps.map((step) => ({ ...step, name: `${shard}: ${step.name}` }));
  return { lanes: [named], isEssential: false };
}

function list(): string {
  const row = ({ minutes, command }: Step): string =>
    `  ${`${minutes}`.padStart(3)} min  ${command}`;
  return [
    ["the gate", ...GATE.flatMap(({ lanes }) => lanes.flat()).map(row)],
    ...Object.entries(SHARDS).map(([shard, steps]) => [`--full ${shard}`, ...steps.map(row)]),
  ]
    .flat()
    .join("\n");
}

/** Returns what to run, or a text to print. @throws Error for wrong options. */
function readPlan(): Plan | string {
  const flag = { type: "boolean" } as const;
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { quick: flag, full: flag, list: flag, json: flag, help: flag },
  });
  const form = Object.keys(values).toSorted().join(" ");
  if (form === "full") {
    const shards = positionals.length === 0 ? Object.keys(SHARDS) : positionals;
    return { stages: [PREPARATION, ...shards.map(shardStage)], isStrict: true };
  }
  if (positionals.length > 0) {
    throw new Error(`${positionals.join(" ")} must follow --full`);
  }
  switch (form) {
    case "":
      return { stages: GATE, isStrict: true };
    case "quick":
      return { stages: QUICK, isStrict: false };
    case "list":
      return list();
    case "json list":
      return JSON.stringify(Object.keys(SHARDS));
    case "help":
      return USAGE;
    default:
      throw new Error(`${process.argv.slice(2).join(" ")} is not one of the forms below`);
  }
}

async function carryOut({ stages, isStrict }: Plan): Promise<number> {
  for (const name of Object.keys(process.env).filter((one) => SELECTING_VARIABLES.test(one))) {
    Reflect.deleteProperty(process.env, name);
  }
  process.env["RAFT_NAME_SKIPS"] = "1";
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => interrupted.abort());
  }
  const { signal } = interrupted;
  const run = new Run({ tools: TOOLS, isStrict, print: console.log, signal });
  await run.stages(stages);
  console.log(`\n${summarize(run.results, process.uptime() / 60)}`);
  return signal.aborted || run.results.some(({ failure }) => failure !== null) ? 1 : 0;
}

async function main(): Promise<number> {
  let plan: Plan | string;
  try {
    plan = readPlan();
  } catch (error) {
    console.error(`.ci/run: ${error instanceof Error ? error.message : String(error)}\n\n${USAGE}`);
    return 64;
  }
  if (typeof plan === "string") {
    console.log(plan);
    return 0;
  }
  return await carryOut(plan);
}

process.exitCode = await main();
