/**
 * `npm run e2e -- [options]`: the scenarios on a real Kubernetes cluster. The operator is always
 * installed first. Without options, all scenarios run.
 *
 *     --group NAME   the scenarios of a group in scenario-groups.ts; may be repeated
 *     --smoke        the same as `--group smoke`, which the gate runs
 *     --only TEXT    the scenarios that have TEXT in their name; may be repeated
 *     --on-raft      the test cluster keeps its objects in a local cluster of ours instead of etcd,
 *                    and one more scenario kills the leader of that cluster
 *
 * KUBECONFIG names any cluster that runs no raft-operator. Without it, the cluster of test/cluster
 * is started and ended. RAFT_IMAGE names an image that the cluster can run; the test cluster builds
 * it from the Dockerfile. RAFT_E2E_ETCDCTL_IMAGE names an image with etcdctl in its PATH; the test
 * cluster builds one, and other clusters pull the image that the manual uses.
 *
 * The group `trouble` takes its seeds from the variables that trouble/README.md describes.
 *
 * Exit codes: 0 all passed, 1 something failed, 77 nothing could be run here.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { findTool } from "../../../scripts/tools.mjs";
import { readVersion } from "../../../src/process/version.ts";
import { ExitWatch } from "./exit-watch.ts";
import { Kubernetes } from "./kubernetes.ts";
import { Operator } from "./operator.ts";
import { chooseScenarios } from "./scenario-groups.ts";
import type { Images, Scenario } from "./scenario.ts";
import { storeMemberKilled } from "./scenarios/store-member-killed.ts";
import { RaftStore } from "./raft-store.ts";
import { secondsSince, Suite } from "./suite.ts";
import { TestCluster } from "./test-cluster.ts";

const EXIT_SKIPPED = 77;
const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
/** The image that manifests/install.yaml and the chart name by default. */
const RAFT_IMAGE_NAME = `docker.io/library/raftcluster:${readVersion()}`;
const ETCDCTL_IMAGE_NAME = "localhost/raft-e2e-etcdctl:1";
const PUBLIC_ETCDCTL_IMAGE = "gcr.io/etcd-development/etcd:v3.6.6";

async function prepareImages(testCluster: TestCluster | null): Promise<Images> {
  const { RAFT_IMAGE: raft, RAFT_E2E_ETCDCTL_IMAGE: etcdctl } = process.env;
  if (testCluster === null) {
    if (raft === undefined) {
      throw new Error("set RAFT_IMAGE to an image that the cluster of KUBECONFIG can run");
    }
    return { raft, etcdctl: etcdctl ?? PUBLIC_ETCDCTL_IMAGE };
  }
  const started = performance.now();
  if (raft === undefined) {
    await testCluster.buildImage(ROOT, RAFT_IMAGE_NAME);
    console.log(`${secondsSince(started).padStart(11)}  image built and loaded`);
  }
  if (etcdctl === undefined) {
    await testCluster.buildEtcdctlImage(ETCDCTL_IMAGE_NAME);
  }
  return { raft: raft ?? RAFT_IMAGE_NAME, etcdctl: etcdctl ?? ETCDCTL_IMAGE_NAME };
}

async function main(signal: AbortSignal): Promise<number> {
  const { values } = parseArgs({
    options: {
      group: { type: "string", multiple: true, default: [] },
      smoke: { type: "boolean", default: false },
      only: { type: "string", multiple: true, default: [] },
      "on-raft": { type: "boolean", default: false },
    },
  });
  const groups = values.smoke ? [...values.group, "smoke"] : values.group;
  const scenarios = chooseScenarios({ groups, only: values.only });
  const testCluster = new TestCluster();
  const kubeconfig = process.env["KUBECONFIG"] ?? "";
  if (kubeconfig !== "") {
    if (values["on-raft"]) {
      throw new Error("--on-raft needs a cluster of these tests: unset KUBECONFIG");
    }
    const isOurs = await testCluster.owns(kubeconfig);
    return await runOn({ kubeconfig, testCluster: isOurs ? testCluster : null, scenarios, signal });
  }
  if (process.getuid?.() !== 0) {
    console.log("SKIPPED: KUBECONFIG names no cluster, and starting the test cluster needs root");
    return EXIT_SKIPPED;
  }
  const started = performance.now();
  const store = values["on-raft"] ? await RaftStore.create(ROOT) : null;
  try {
    await using cluster = await testCluster.up(store?.command ?? null);
    console.log(`${secondsSince(started).padStart(11)}  cluster started`);
    const all = store === null ? scenarios : [...scenarios, storeMemberKilled(store)];
    return await runOn({ kubeconfig: cluster.kubeconfig, testCluster, scenarios: all, signal });
  } finally {
    await store?.end();
    console.log(`all in ${secondsSince(started)}`);
  }
}

async function runOn(input: {
  readonly kubeconfig: string;
  readonly testCluster: TestCluster | null;
  readonly scenarios: readonly Scenario[];
  readonly signal: AbortSignal;
}): Promise<number> {
  const { kubeconfig, testCluster } = input;
  // The test cluster's own programs fit its version, whatever else is installed.
  const find = async (name: string): Promise<string | null> =>
    testCluster === null ? findTool(name) : await testCluster.program(name);
  const [kubectl, helm] = [await find("kubectl"), await find("helm")];
  if (kubectl === null || helm === null) {
    throw new Error(
      `${kubectl === null ? "kubectl" : "helm"} is neither in PATH nor among the test cluster's programs`,
    );
  }
  const kubernetes = new Kubernetes({ kubectl, helm, kubeconfig });
  const images = await prepareImages(testCluster);
  const runId = randomUUID().slice(0, 6);
  const operator = new Operator({ root: ROOT, image: images.raft, runId }, { kubernetes });
  const foreign = await operator.foreignOperator();
  if (foreign !== null) {
    throw new Error(foreign);
  }
  const hadDefinition =
    (await kubernetes.get("crd", { name: "raftclusters.raft.crabmq.io" })) !== null;
  using exits = new ExitWatch(kubernetes);
  const suite = new Suite(
    { runId, root: ROOT, images },
    { kubernetes, operator, exits, testCluster },
  );
  await suite.createNamespace(operator.namespace);
  try {
    const { passed, failures, skipped } = await suite.run(input.scenarios, input.signal);
    // The diagnostics are long, and the end of a log may be all that is kept of it.
    for (const failure of failures) {
      console.log(`\nFAILED: ${failure}`);
    }
    const line = `${passed} passed, ${failures.length} failed, ${skipped} skipped`;
    console.log(`\n${input.signal.aborted ? "interrupted: " : ""}${line}`);
    return failures.length === 0 && !input.signal.aborted ? 0 : 1;
  } finally {
    await suite.cleanUp();
    if (!hadDefinition) {
      await kubernetes.try(["delete", "-f", join(ROOT, "crds"), "--timeout=30s"]);
    }
  }
}

const interrupted = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) {
  process.once(name, () => interrupted.abort());
}
try {
  process.exitCode = await main(interrupted.signal);
} catch (error) {
  console.error(`e2e: ${error instanceof Error ? error.message : String(error)}`);
  console.log("0 passed, 1 failed");
  process.exitCode = 1;
}
