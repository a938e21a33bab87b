/**
 * End to end on a real Kubernetes: `npm run e2e [-- --smoke] [-- --only=TEXT ...] [-- --on-raft]`.
 *
 * With --on-raft the test cluster keeps its objects in a RaftCluster of this machine in place of
 * etcd, and one more scenario kills its leader.
 *
 * KUBECONFIG: any cluster that runs no raft-operator; unset, the test cluster beside the repository
 * is started and ended. RAFT_IMAGE: an image that the cluster can run; unset, the Dockerfile is
 * built and loaded by the test cluster's script. RAFT_E2E_ETCDCTL_IMAGE: an image with etcdctl in
 * its PATH; unset, one is made of the test cluster's etcdctl.
 *
 * Exit codes: 0 all passed, 1 something failed, 77 nothing could be run here.
 */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "./command.ts";
import { Kubernetes } from "./kubernetes.ts";
import { Operator } from "./operator.ts";
import type { Images, Scenario } from "./scenario.ts";
import { API_SERVER_OUTAGE } from "./scenarios/api-server-outage.ts";
import { BLOCKED_SCALING } from "./scenarios/blocked-scaling.ts";
import { CLIENT_ROLL } from "./scenarios/client-roll.ts";
import { COORDINATOR, TUTORIAL_PAGE } from "./scenarios/coordinator.ts";
import { DAMAGED_MEMBER } from "./scenarios/damaged-member.ts";
import { DEAD_MACHINE } from "./scenarios/dead-machine.ts";
import { DRAINS } from "./scenarios/drains.ts";
import { FULL_SAMPLE } from "./scenarios/full-sample.ts";
import { IDENTITY } from "./scenarios/identity.ts";
import { INSTALL_BY_HELM } from "./scenarios/install-by-helm.ts";
import { INSTALL_BY_MANIFEST } from "./scenarios/install-by-manifest.ts";
import { JOB_QUEUE } from "./scenarios/job-queue.ts";
import { LIVE_PAGE } from "./scenarios/live-page.ts";
import { LOSSES } from "./scenarios/losses.ts";
import { RESTORE_IN_PLACE } from "./scenarios/restore-in-place.ts";
import { LOST_QUORUM } from "./scenarios/lost-quorum.ts";
import { MAINTENANCE } from "./scenarios/maintenance.ts";
import { MANIFEST_FILES } from "./scenarios/manifest-files.ts";
import { MANUAL } from "./scenarios/manual.ts";
import { MIRROR_CRASHES } from "./scenarios/mirror-crashes.ts";
import { MIRROR_MIGRATION } from "./scenarios/mirror-migration.ts";
import { MIRROR_MISTAKES } from "./scenarios/mirror-mistakes.ts";
import { MIRROR_STANDBY } from "./scenarios/mirror-standby.ts";
import { MIRROR_TENANT } from "./scenarios/mirror-tenant.ts";
import { OPERATOR_CRASHES_REPAIR } from "./scenarios/operator-crashes-repair.ts";
import { OPERATOR_CRASHES_SCALING } from "./scenarios/operator-crashes-scaling.ts";
import { OPERATOR_CRASHES } from "./scenarios/operator-crashes.ts";
import { OPERATOR_UPGRADE } from "./scenarios/operator-upgrade.ts";
import { ORPHANS } from "./scenarios/orphans.ts";
import { OWN_STATE_MACHINE } from "./scenarios/own-state-machine.ts";
import { POD_FIELDS } from "./scenarios/pod-fields.ts";
import { OTHER_ARCHITECTURE } from "./scenarios/other-architecture.ts";
import { GITOPS_PAGE } from "./scenarios/gitops-page.ts";
import { INSTALL_PAGES } from "./scenarios/install-pages.ts";
import { PRODUCTION } from "./scenarios/production.ts";
import { USERS_BY_ETCDCTL, USERS_PAGE } from "./scenarios/users-page.ts";
import { README } from "./scenarios/readme.ts";
import { RECOVERY_TO_THE_END } from "./scenarios/recovery-to-the-end.ts";
import { REFUSALS } from "./scenarios/refusals.ts";
import { REFUSED_FIELDS } from "./scenarios/refused-fields.ts";
import { RELEASE_UPGRADES } from "./scenarios/release-upgrade.ts";
import { RESOURCES_POLICY } from "./scenarios/resources-policy.ts";
import { COPIED_UNDER_ANOTHER_NAME, VOLUMES_SET_BACK } from "./scenarios/restored-volumes.ts";
import { RESTORED_CLAIMS } from "./scenarios/restored-claims.ts";
import { RETENTION } from "./scenarios/retention.ts";
import { S3_BACKUPS } from "./scenarios/s3-backups.ts";
import { RETURNING_MEMBERS } from "./scenarios/returning-members.ts";
import { QUOTA } from "./scenarios/quota.ts";
import { SAMPLE } from "./scenarios/sample.ts";
import { SIDECARS } from "./scenarios/sidecars.ts";
import { SLOW_WEBHOOKS } from "./scenarios/slow-webhooks.ts";
import { SNAPSHOTS } from "./scenarios/snapshots.ts";
import { storeMemberKilled } from "./scenarios/store-member-killed.ts";
import { SCALE_ALL_THE_WAY, SCALE_AND_BACK } from "./scenarios/scaling.ts";
import { SCALING_AFTER_DELETION } from "./scenarios/scaling-after-deletion.ts";
import { SECOND_OPERATOR, SLEEPING_OPERATOR, TWO_OPERATORS } from "./scenarios/two-operators.ts";
import { EXIT_REASONS } from "./scenarios/exit-reasons.ts";
import { DNS_OUTAGE } from "./scenarios/dns-outage.ts";
import { MEMORY_RESIZE } from "./scenarios/memory-resize.ts";
import { REPLACEMENTS } from "./scenarios/replacements.ts";
import { SUSPENSION } from "./scenarios/suspension.ts";
import { TENANT_BACKUPS } from "./scenarios/tenant-backups.ts";
import { CREDENTIAL_ROTATION } from "./scenarios/credential-rotation.ts";
import { TENANT_REVOCATION, TENANTS } from "./scenarios/tenants.ts";
import {
  ARCHIVE_OUTAGE,
  ARCHIVE_SUSPENSION,
  CONTINUOUS_BACKUP,
} from "./scenarios/continuous-backup.ts";
import { KEY_ROTATION } from "./scenarios/key-rotation.ts";
import { TLS } from "./scenarios/tls.ts";
import { USERS } from "./scenarios/users.ts";
import { VOLUME_GROWTH } from "./scenarios/volume-growth.ts";
import { MUTE_FOLLOWER } from "./scenarios/mute-follower.ts";
import { EVICTIONS } from "./scenarios/evictions.ts";
import { WRONG_DELETE } from "./scenarios/wrong-delete.ts";
import { WHOLE_LIFE } from "./scenarios/whole-life.ts";
import { WATCHED_NAMESPACES } from "./scenarios/watched-namespaces.ts";
import { RaftStore } from "./raft-store.ts";
import { secondsSince, Suite } from "./suite.ts";
import { TestCluster } from "./test-cluster.ts";

const EXIT_SKIPPED = 77;
const ON_RAFT = "--on-raft";
const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
/** The image that manifests/install.yaml and the chart name by default. */
const RAFT_IMAGE_NAME = "docker.io/library/raftcluster:0.5.0";
const ETCDCTL_IMAGE_NAME = "localhost/raft-e2e-etcdctl:1";

/**
 * The order matters: the first scenario installs the operator by Helm, and one of the last replaces
 * it by the manifest. The next ones run released operators for a while, which must not find
 * clusters of today. The commands of the README, and those of the manual that install an operator,
 * need an empty cluster.
 */
const SCENARIOS: readonly Scenario[] = [
  INSTALL_BY_HELM,
  ...RELEASE_UPGRADES,
  RETURNING_MEMBERS,
  RECOVERY_TO_THE_END,
  SAMPLE,
  SCALE_AND_BACK,
  FULL_SAMPLE,
  PRODUCTION,
  USERS_PAGE,
  USERS_BY_ETCDCTL,
  OWN_STATE_MACHINE,
  JOB_QUEUE,
  COORDINATOR,
  TUTORIAL_PAGE,
  REFUSED_FIELDS,
  POD_FIELDS,
  RESOURCES_POLICY,
  MANIFEST_FILES,
  SCALE_ALL_THE_WAY,
  SCALING_AFTER_DELETION,
  CLIENT_ROLL,
  LOSSES,
  DAMAGED_MEMBER,
  ...REPLACEMENTS,
  DEAD_MACHINE,
  MUTE_FOLLOWER,
  DRAINS,
  MAINTENANCE,
  EXIT_REASONS,
  DNS_OUTAGE,
  MEMORY_RESIZE,
  EVICTIONS,
  TLS,
  USERS,
  TENANTS,
  TENANT_REVOCATION,
  CREDENTIAL_ROTATION,
  TENANT_BACKUPS,
  MIRROR_MIGRATION,
  MIRROR_STANDBY,
  MIRROR_TENANT,
  MIRROR_MISTAKES,
  MIRROR_CRASHES,
  LIVE_PAGE,
  VOLUME_GROWTH,
  SUSPENSION,
  LOST_QUORUM,
  RESTORE_IN_PLACE,
  WHOLE_LIFE,
  S3_BACKUPS,
  CONTINUOUS_BACKUP,
  ARCHIVE_OUTAGE,
  ARCHIVE_SUSPENSION,
  KEY_ROTATION,
  SIDECARS,
  QUOTA,
  IDENTITY,
  BLOCKED_SCALING,
  RETENTION,
  WRONG_DELETE,
  VOLUMES_SET_BACK,
  COPIED_UNDER_ANOTHER_NAME,
  RESTORED_CLAIMS,
  SNAPSHOTS,
  MANUAL,
  ORPHANS,
  REFUSALS,
  SLOW_WEBHOOKS,
  OTHER_ARCHITECTURE,
  TWO_OPERATORS,
  SECOND_OPERATOR,
  SLEEPING_OPERATOR,
  API_SERVER_OUTAGE,
  OPERATOR_UPGRADE,
  WATCHED_NAMESPACES,
  OPERATOR_CRASHES,
  OPERATOR_CRASHES_SCALING,
  OPERATOR_CRASHES_REPAIR,
  INSTALL_BY_MANIFEST,
  README,
  INSTALL_PAGES,
  GITOPS_PAGE,
];

function findTool(name: string, folder: string | null): string | null {
  return (
    [...(process.env["PATH"] ?? "").split(":"), ...(folder === null ? [] : [folder])]
      .map((place) => join(place, name))
      .find((path) => existsSync(path)) ?? null
  );
}

async function prepareImages(testCluster: TestCluster | null): Promise<Images> {
  const started = performance.now();
  const raft = process.env["RAFT_IMAGE"] ?? RAFT_IMAGE_NAME;
  const etcdctl = process.env["RAFT_E2E_ETCDCTL_IMAGE"] ?? ETCDCTL_IMAGE_NAME;
  if (process.env["RAFT_IMAGE"] === undefined) {
    if (testCluster === null) {
      throw new Error(
        "RAFT_IMAGE is not set, and only the test cluster's script can build and load the image: set RAFT_IMAGE to an image that the cluster can run",
      );
    }
    await testCluster.buildImage(ROOT, RAFT_IMAGE_NAME);
    console.log(`${secondsSince(started).padStart(11)}  image built and loaded`);
  }
  if (process.env["RAFT_E2E_ETCDCTL_IMAGE"] === undefined) {
    if (testCluster === null) {
      throw new Error(
        "RAFT_E2E_ETCDCTL_IMAGE is not set, and only the test cluster's script can load one: set it to an image with etcdctl in its PATH",
      );
    }
    await testCluster.buildEtcdctlImage(ETCDCTL_IMAGE_NAME);
  }
  return { raft, etcdctl };
}

function chooseScenarios(args: readonly string[]): readonly Scenario[] {
  const only = args
    .filter((arg) => arg.startsWith("--only="))
    .map((arg) => arg.slice("--only=".length));
  const unknown = args.find(
    (arg) => !["--smoke", ON_RAFT].includes(arg) && !arg.startsWith("--only="),
  );
  if (unknown !== undefined) {
    throw new Error(`unknown option ${unknown}: --smoke, ${ON_RAFT} and --only=TEXT are known`);
  }
  if (args.includes("--smoke")) {
    return SCENARIOS.filter(({ smoke }) => smoke);
  }
  return only.length === 0
    ? SCENARIOS
    : SCENARIOS.filter(
        (scenario) =>
          scenario === INSTALL_BY_HELM || only.some((text) => scenario.name.includes(text)),
      );
}

async function main(args: readonly string[], signal: AbortSignal): Promise<number> {
  const scenarios = chooseScenarios(args);
  const script = join(ROOT, "../shared/cluster/cluster");
  const hasScript = existsSync(script);
  const given = process.env["KUBECONFIG"];
  if ((given === undefined || given === "") && (!hasScript || process.getuid?.() !== 0)) {
    console.log(
      `SKIPPED: nothing was tested. KUBECONFIG names no cluster, and ${hasScript ? "starting the test cluster needs root" : `${script} does not exist`}.`,
    );
    return EXIT_SKIPPED;
  }
  const testCluster = hasScript ? new TestCluster(script) : null;
  const started = performance.now();
  const owned = given === undefined || given === "";
  if (args.includes(ON_RAFT) && !owned) {
    throw new Error(`${ON_RAFT} needs a cluster of these tests: unset KUBECONFIG`);
  }
  const store = args.includes(ON_RAFT) ? await RaftStore.create(ROOT) : null;
  try {
    const storage = store === null ? {} : { storeCommand: store.command };
    const kubeconfig =
      owned && testCluster !== null ? await testCluster.up(storage) : (given ?? "");
    console.log(
      `${secondsSince(started).padStart(11)}  cluster ${owned ? "started" : "given by KUBECONFIG"}`,
    );
    const all = store === null ? scenarios : [...scenarios, storeMemberKilled(store)];
    return await runOn({ kubeconfig, testCluster, scenarios: all, signal });
  } finally {
    if (owned && testCluster !== null) {
      await testCluster.down();
    }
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
  const { kubeconfig } = input;
  const testCluster =
    input.testCluster !== null && (await input.testCluster.owns(kubeconfig))
      ? input.testCluster
      : null;
  const folder =
    input.testCluster === null
      ? null
      : (
          await runCommand({ program: join(ROOT, "../shared/cluster/cluster"), args: ["bin"] })
        ).stdout.trim();
  const [kubectl, helm] = [findTool("kubectl", folder), findTool("helm", folder)];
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
  const suite = new Suite({ runId, root: ROOT, images }, { kubernetes, operator, testCluster });
  await suite.createNamespace(operator.namespace);
  try {
    const { passed, failed, skipped } = await suite.run(input.scenarios, input.signal);
    const line = `${passed} passed, ${failed} failed, ${skipped} skipped`;
    console.log(`\n${input.signal.aborted ? "interrupted: " : ""}${line}`);
    return failed === 0 && !input.signal.aborted ? 0 : 1;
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
  process.exitCode = await main(process.argv.slice(2), interrupted.signal);
} catch (error) {
  console.error(`e2e: ${error instanceof Error ? error.message : String(error)}`);
  console.log("0 passed, 1 failed");
  process.exitCode = 1;
}
