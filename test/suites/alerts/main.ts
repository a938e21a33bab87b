/**
 * `npm run alerts -- [--only TEXT]`: a real Prometheus scrapes members and an operator as the chart
 * tells it to, with the chart's alerts. Causes faults, and waits until exactly the alerts for each
 * fire; --only does so for faults with that text in their names. The rules' durations are shortened
 * for that; promtool tests the real ones. No alert may be without a fault, and no query of the
 * dashboard without data. With Go, the same for the alerts and the dashboard of etcd.
 *
 * Exit codes: 0 all passed, 1 something failed, 64 wrong option, 78 there is no Prometheus.
 */
import { spawnSync } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { inParallel } from "../../support/in-parallel.ts";
import { enterOwnNetwork } from "../../support/own-network.ts";
import { setup } from "../../support/run-folder.ts";
import { installS3Server } from "../../support/s3-server.ts";
import { ARCHIVE_ALERTS, faultsOfArchive } from "./archive-faults.ts";
import { faultsOfClusters } from "./cluster-faults.ts";
import { DAMAGE_FAULTS, ONLY_IN_RULE_TESTS } from "./damage-faults.ts";
import { wellCluster } from "./well-cluster.ts";
import { type EtcdMixin, loadEtcdMixin, NEVER_HERE } from "./etcd-mixin.ts";
import { type Fault, faultsOf, OTHER_FAULTS, startCluster } from "./member-faults.ts";
import { MIRROR_POD_ALERTS, mirrorWithoutPod } from "./mirror-faults.ts";
import { faultsOfOperator } from "./operator-faults.ts";
import { Prometheus } from "./prometheus.ts";
import { Scene } from "./scene.ts";
import { SLOW_FAULTS } from "./slow-faults.ts";
import { USER_LIMITS, userWithoutCluster } from "./user-faults.ts";
import { VOLUMES_SET_BACK } from "./volumes-set-back.ts";
import {
  ALERTS_FILES,
  hurried,
  memberJobs,
  operatorJob,
  type RuleFile,
  shippedRules,
} from "./shipped.ts";
import { WatchedOperator } from "./watched-operator.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const RULE_TESTS = [
  "rules",
  "user-rules",
  "archive-rules",
  "damage-rules",
  "mirror-rules",
  "gray-rules",
].map((name) => join(import.meta.dirname, `${name}.test.yaml`));

/** Each track has its own cluster. All of them together would starve each other on two cores. */
const TRACKS_AT_ONCE = 3;

interface Downloads {
  readonly mixin: EtcdMixin | null;
  readonly s3Program: string | null;
}

let failed = 0;

async function check(name: string, run: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  const outcome = await run().then(
    () => null,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
  failed += outcome === null ? 0 : 1;
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(
    outcome === null ? `ok    ${name} (${seconds} s)` : `FAIL  ${name} (${seconds} s): ${outcome}`,
  );
}

function promtool(...args: readonly string[]): () => Promise<void> {
  return async () => {
    const { status, stdout, stderr } = spawnSync("promtool", args, { encoding: "utf8" });
    if (status !== 0) {
      throw new Error(`${stdout}${stderr}`);
    }
  };
}

async function main(only: string, { mixin, s3Program }: Downloads): Promise<void> {
  const folder = await createTempFolder("raft-alerts-");
  if (mixin === null) {
    console.log("SKIPPED: etcd's alerts and dashboard, which Go would download");
  }
  const rules: readonly RuleFile[] = [shippedRules(), ...(mixin === null ? [] : [mixin.rules])];
  const jobs = memberJobs();
  const job = operatorJob();
  const prometheus = await Prometheus.start({
    folder,
    jobs: [...jobs, job],
    rules: rules.map((file) => JSON.stringify(hurried(file))),
  });
  const demo = await startCluster();
  const operator = await WatchedOperator.start(folder, { prometheus, job });
  try {
    const scene = new Scene({ prometheus, jobs, rules });
    /** Faults of the same subject one by one, the others side by side. */
    const runAll = (tracks: readonly (readonly Fault[])[]): Promise<void> =>
      inParallel(tracks, TRACKS_AT_ONCE, async (faults) => {
        for (const { name, run } of faults.filter((fault) => fault.name.includes(only))) {
          await check(name, () => run(scene));
        }
      });
    await scene.follow("demo", demo);
    const ofClusters = [
      wellCluster(operator, { prometheus, mixin }),
      ...faultsOfClusters(operator),
      userWithoutCluster(operator),
      mirrorWithoutPod(operator),
      ...(s3Program === null ? [] : [faultsOfArchive(operator, s3Program)]),
    ].map((fault) => [fault]);
    await Promise.all([
      runAll(ofClusters).then(() => runAll([faultsOfOperator(operator)])),
      runAll([
        faultsOf(demo),
        ...[...OTHER_FAULTS, ...SLOW_FAULTS, ...DAMAGE_FAULTS, VOLUMES_SET_BACK, USER_LIMITS].map(
          (fault) => [fault],
        ),
      ]),
    ]);
    if (only === "") {
      await check("each alert has been raised by its fault", async () =>
        scene.expectAllSeen([
          ...Object.keys(NEVER_HERE),
          ...ONLY_IN_RULE_TESTS,
          ...MIRROR_POD_ALERTS,
          ...(s3Program === null ? ARCHIVE_ALERTS : []),
        ]),
      );
    }
  } finally {
    await operator.stop();
    await demo.close();
    await prometheus.stop();
    await rm(folder, { recursive: true });
  }
}

let only = "";
try {
  ({ only } = parseArgs({ options: { only: { type: "string", default: "" } } }).values);
} catch (error) {
  console.error(`alerts: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(64);
}
if (spawnSync("promtool", ["--version"]).status !== 0) {
  console.error("alerts: Prometheus is needed (Debian: apt-get install prometheus)");
  process.exit(78);
}
const downloads = enterOwnNetwork(() => ({ mixin: loadEtcdMixin(), s3Program: installS3Server() }));
await check("the rules are valid", promtool("check", "rules", ...ALERTS_FILES));
await check("each alert fires after its time", promtool("test", "rules", ...RULE_TESTS));
const endRun = setup();
try {
  await main(only, downloads);
} finally {
  await endRun();
}
console.log(failed === 0 ? "\nall passed" : `\n${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
