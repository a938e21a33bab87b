/**
 * `npm run gray -- [--short] [--etcd] [--jobs N] [NAME...]` gives one of three members a gray
 * failure, while Go clients keep leases, watch and write. It prints a Markdown table.
 *
 * A name selects a fault, such as `hung-disk`, or one trial, such as `hung-disk@leader`. `--short`
 * selects four trials, and `--etcd` repeats each trial with etcd. A trial takes about 40 seconds,
 * and `--jobs` of them run at once (default 2). The suite needs Linux and root.
 *
 * Exit codes: 0 raftcluster passed or the suite was skipped, 1 it failed, 64 wrong option.
 */
import { execFile, spawnSync } from "node:child_process";
import { appendFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { errorText } from "../../../src/utils/thrown.ts";
import { whyNoGoModule } from "../../support/go-module.ts";
import { inParallel } from "../../support/in-parallel.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { buildEtcd } from "../etcd/build.ts";
import type { Product } from "./clusters.ts";
import { FAULT_NAMES } from "./faults.ts";
import { findMisses, type Outcome } from "./outcome.ts";
import { formatTable, type Row } from "./table.ts";
import type { Trial, TrialFiles } from "./trial.ts";

type Case = Pick<Trial, "fault" | "role">;

interface Settings {
  readonly cases: readonly Case[];
  readonly products: readonly Product[];
  readonly jobs: number;
}

const run = promisify(execFile);
const MODULE = join(import.meta.dirname, "../clients/go");
/** A trial has its own firewall, and all its processes end with it. */
const NAMESPACES = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const CASES: readonly Case[] = FAULT_NAMES.flatMap((fault) => [
  { fault, role: "leader" },
  { fault, role: "follower" },
]);
const SHORT = [
  "cannot-dial@follower",
  "received-lost@leader",
  "large-received-lost@follower",
  "hung-disk@leader",
];

function nameOf({ fault, role }: Case): string {
  return `${fault}@${role}`;
}

function select(word: string): readonly Case[] {
  const found = CASES.filter((one) => one.fault === word || nameOf(one) === word);
  if (found.length === 0) {
    throw new Error(
      `there is no trial ${word}. Choose from ${FAULT_NAMES.join(", ")}, optionally with @leader or @follower`,
    );
  }
  return found;
}

function readSettings(): Settings {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        short: { type: "boolean", default: false },
        etcd: { type: "boolean", default: false },
        jobs: { type: "string", default: "2" },
      },
    });
    if (!/^[1-9]\d*$/.test(values.jobs)) {
      throw new Error(`--jobs is ${JSON.stringify(values.jobs)}: it must be an integer from 1`);
    }
    const words = [...(values.short ? SHORT : []), ...positionals];
    return {
      cases: words.length === 0 ? CASES : [...new Set(words.flatMap(select))],
      products: values.etcd ? ["raftcluster", "etcd"] : ["raftcluster"],
      jobs: Number(values.jobs),
    };
  } catch (error) {
    console.error(`gray: ${errorText(error)}`);
    return process.exit(64);
  }
}

async function whyNotHere({ products }: Settings): Promise<string | null> {
  const tools = "ip link set lo up && iptables -L && setpriv --regid=1 --keep-groups strace -V";
  if (spawnSync("unshare", [...NAMESPACES, "sh", "-c", tools]).status !== 0) {
    return "it needs root, unshare, setpriv, ip, iptables and strace";
  }
  const etcd = products.includes("etcd") ? await buildEtcd(console.error) : null;
  return etcd?.kind === "missing" ? etcd.reason : whyNoGoModule(MODULE);
}

async function runInNamespaces(trial: Trial, files: TrialFiles, folder: string): Promise<Outcome> {
  const program = [process.execPath, "--import=tsx", join(import.meta.dirname, "trial-main.ts")];
  const { stdout, stderr } = await run(
    "unshare",
    [...NAMESPACES, ...program, JSON.stringify([trial, files])],
    { env: { ...process.env, TMPDIR: folder } },
  );
  await appendFile(files.log, `\n${stderr}`);
  return JSON.parse(stdout) as Outcome;
}

async function main({ cases, products, jobs }: Settings): Promise<number> {
  const folder = await createTempFolder("raft-gray-");
  const client = join(folder, "client");
  const source = join(import.meta.dirname, "go/main.go");
  await run("go", ["build", "-o", client, source], { cwd: MODULE });

  const rows = new Map<Case, Row>();
  const failures: string[] = [];
  const runCase = async (one: Case): Promise<void> => {
    const outcomes: Outcome[] = [];
    for (const product of products) {
      const log = join(folder, `${product}-${nameOf(one)}.log`);
      const outcome = await runInNamespaces({ ...one, product }, { client, log }, folder);
      const misses = findMisses(outcome);
      console.error(`${nameOf(one)}, ${product}: ${misses.join("; ") || "passed"}`);
      if (product === "raftcluster") {
        failures.push(...misses.map((miss) => `${nameOf(one)}: ${miss}`));
      }
      outcomes.push(outcome);
    }
    rows.set(one, { ...one, outcomes });
  };
  await inParallel(cases, jobs, (one) =>
    runCase(one).catch((error: unknown) => {
      console.error(`${nameOf(one)}: ${errorText(error)}`);
      failures.push(`${nameOf(one)}: the trial could not be run`);
    }),
  );

  console.log(formatTable(cases.flatMap((one) => rows.get(one) ?? [])));
  if (failures.length > 0) {
    console.error(`gray: FAILED. The logs are in ${folder}\n${failures.join("\n")}`);
    return 1;
  }
  await rm(folder, { recursive: true });
  console.error("gray: passed");
  return 0;
}

const settings = readSettings();
const reason = await whyNotHere(settings);
if (reason === null) {
  process.exitCode = await main(settings);
} else {
  console.error(`SKIPPED: gray failures are not tested, as ${reason}`);
}
