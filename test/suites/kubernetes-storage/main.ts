/**
 * `npm run kubernetes-storage`: the tests of Kubernetes' storage layer, which kube-apiserver uses
 * with an etcd, at three members. Needs Go.
 *
 * Exit codes: 0 all passed, or there is no Go, 1 a test failed.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { PATIENT_NODE } from "../../support/patience.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { buildStorageTests } from "./build.ts";

/** These watch from revision 1, so each needs a store that no other test has written to. */
const FROM_FIRST_REVISION: readonly string[] = [
  "^TestTooLargeResourceVersionErrorForWatchList$",
  ...["false", "true"].flatMap((isStream) =>
    ["WatchSemantics", "WatchSemanticsWithConcurrentDecode"].map(
      (test) => `^TestWatch$/^RangeStream=${isStream}$/^${test}$`,
    ),
  ),
];

interface Outcome {
  readonly passed: number;
  readonly failed: number;
}

/** `selection`: options of `go test`. */
async function runTests(
  program: string,
  { members, selection }: { readonly members: number; readonly selection: readonly string[] },
): Promise<Outcome> {
  const cluster = await RaftCluster.bootstrap({
    size: members,
    isDirect: true,
    // Longer election timeouts would raise the shortest lease beyond what the tests wait for.
    elections: USUAL_ELECTIONS,
    args: [PATIENT_NODE, "--watch-progress-seconds=1"],
  });
  try {
    const endpoints = [...cluster.nodes.values()].map(({ addresses }) => addresses.client).join();
    const args = ["-test.v", "-test.parallel=1", "-test.timeout=0", ...selection];
    const child = spawn(program, args, {
      env: { ...process.env, ETCD_ENDPOINTS: endpoints },
      stdio: ["ignore", "pipe", "inherit"],
    });
    const exited = once(child, "exit");
    let passed = 0;
    let failed = 0;
    for await (const line of createInterface({ input: child.stdout })) {
      passed += line.startsWith("--- PASS") ? 1 : 0;
      failed += line.startsWith("--- FAIL") ? 1 : 0;
      if (!/^\s*(=== |--- (PASS|SKIP))/.test(line)) {
        say(line);
      }
    }
    const [code] = await exited;
    return { passed, failed: code === 0 ? failed : Math.max(1, failed) };
  } finally {
    await cluster.close();
  }
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function hasGo(): boolean {
  try {
    execFileSync("go", ["version"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

async function main(): Promise<number> {
  if (!hasGo()) {
    process.stderr.write("SKIPPED: Kubernetes' storage tests, as there is no Go on this machine\n");
    return 0;
  }
  const program = await buildStorageTests(say);
  const outcomes = [
    await runTests(program, {
      members: 3,
      selection: [`-test.skip=${FROM_FIRST_REVISION.join("|")}`],
    }),
  ];
  for (const test of FROM_FIRST_REVISION) {
    outcomes.push(await runTests(program, { members: 1, selection: [`-test.run=${test}`] }));
  }
  const sum = (of: keyof Outcome): number =>
    outcomes.reduce((total, outcome) => total + outcome[of], 0);
  say(`${sum("passed")} passed, ${sum("failed")} failed`);
  return sum("failed") === 0 && outcomes.every(({ passed }) => passed > 0) ? 0 : 1;
}

process.exitCode = await main();
