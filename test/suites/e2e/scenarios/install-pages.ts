import { onlyBlockWith, readCommands } from "../../../support/manual.ts";
import { createBackup } from "../backups.ts";
import {
  type ClusterRef,
  expectValue,
  patchSpec,
  put,
  raftCluster,
  waitReady,
} from "../clients.ts";
import { type KubernetesObject, waitFor } from "../kubernetes.ts";
import { FIRST_CLUSTER_SECTION, PAGES } from "../manual-pages.ts";
import {
  commandsOf,
  forThisCluster,
  inManualFolder,
  runManual,
  unableToFollow,
} from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { runInShell } from "../shell.ts";
import { secretOf } from "../user-secrets.ts";

const [, INSTALL_PAGE, UPGRADE_PAGE] = PAGES.nothing;
const WAIT_MAX_MS = 180_000;
/** The operator runs in this namespace if it is installed without Helm. */
const MANIFEST_NAMESPACE = "raft-operator";

/** Each block of the installation page is identified by a part of its text. */
const BLOCKS = {
  installByHelm: "helm install raft-operator",
  installByManifest: "create namespace raft-operator",
  usePlugin: "kubectl raft status",
  installSecond: "helm install team-b",
  deleteResources: "delete raftmirrors",
  deleteVolumes: "delete pvc",
  removeByHelm: "helm uninstall",
  removeByManifest: "delete -f manifests/operator.yaml",
  deleteCrds: "delete -f manifests/crds.yaml",
  forceDelete: "force-delete",
} as const;

export const INSTALL_PAGES: Scenario = {
  name: "the manual's commands to install, upgrade and remove the operator",
  unable: unableToUninstall,
  run: (context) =>
    withoutOperator(context, () =>
      inManualFolder(context, (folder) => followPages(context, folder)),
    ),
};

export function unableToUninstall(context: ScenarioContext): string | null {
  return context.testCluster === null
    ? "the uninstall deletes clusters and volumes in all namespaces, so it needs the test cluster"
    : unableToFollow(context);
}

/** Removes all clusters, the operator and its CRDs, so that `work` can install them afresh. */
export async function withoutOperator(
  context: ScenarioContext,
  work: () => Promise<void>,
): Promise<void> {
  const { kubernetes, operator, root, step } = context;
  try {
    await step("Kubernetes without the operator and its CRDs", async () => {
      const script = `${blockText("deleteResources")}${blockText("deleteVolumes")}`;
      await runInShell(context, { script, folder: root, namespace: "default" });
      await operator.remove();
      await kubernetes.kubectl(["delete", "--filename", `${root}/crds`]);
    });
    await work();
  } finally {
    await kubernetes.try(["delete", "namespace", "raft-system", "--timeout=60s"]);
    // The suite needs an operator to delete what a failed step has left.
    await operator.applyManifest();
  }
}

async function followPages(context: ScenarioContext, folder: string): Promise<void> {
  const { step } = context;
  const namespace = await context.createNamespace("install");
  const demo = { namespace, name: "demo" };
  const run = (script: string): Promise<string> =>
    runManual(context, { script, folder, namespace });
  const follow = (...names: readonly (keyof typeof BLOCKS)[]): Promise<string> =>
    run(forThisCluster(context, names.map(blockText).join(""), namespace));

  const before = await allObjects(context);
  await step("install with Helm, and use the plugin", async () => {
    await follow("installByHelm");
    await createResources(context, demo);
    await follow("usePlugin");
  });
  await step(UPGRADE_PAGE, async () => {
    await patchSpec(context, demo, { rollout: { canarySeconds: 1 } });
    const printed = await run(commandsOf(context, UPGRADE_PAGE, namespace).join(""));
    check(/ demo +\S+ +\d+$/m.test(printed), `no disk format is listed: ${printed}`);
    await run("kubectl get raft demo -o yaml | grep WithinFormatLimit");
  });
  await step("a second operator", async () => {
    await follow("installSecond");
    await run("helm uninstall team-b --namespace team-b\nkubectl delete namespace team-b");
  });
  await step("the uninstall leaves nothing behind", async () => {
    await follow("deleteResources", "deleteVolumes", "removeByHelm", "forceDelete", "deleteCrds");
    await untilNothingNew(context, before);
  });
  await step("install without Helm", async () => {
    await follow("installByManifest");
    await createResources(context, demo);
  });
  await step("a cluster outlives the uninstall without Helm", () =>
    checkSurvival(context, async () => {
      await follow("removeByManifest");
    }),
  );
  await step("that uninstall leaves nothing behind either", async () => {
    await follow("deleteResources", "deleteVolumes", "removeByManifest", "deleteCrds");
    await untilNothingNew(context, before);
  });
}

/**
 * Uninstalls twice: first the manual's installation, and then one from manifests/install.yaml.
 * The cluster is in the operator's own namespace, so it would be lost if that were deleted. An
 * operator runs again afterwards.
 */
async function checkSurvival(
  context: ScenarioContext,
  uninstall: () => Promise<void>,
): Promise<void> {
  const { kubernetes, root } = context;
  const cluster = { namespace: MANIFEST_NAMESPACE, name: "kept" };
  const where = ["--namespace", cluster.namespace];
  const install = ["apply", "--server-side", "--filename", `${root}/manifests/install.yaml`];
  const pair = { key: "before", value: "the uninstall" };
  await kubernetes.apply(raftCluster(cluster, { deletionProtection: true }));
  try {
    await waitReady(context, cluster, WAIT_MAX_MS);
    await put(context, cluster, pair);
    const before = await objectsOf(context, cluster);
    for (const key of ["after-operator.yaml", "after-install.yaml"]) {
      await uninstall();
      await waitFor("the operator's pods to end", WAIT_MAX_MS, async () => {
        const selector = "app.kubernetes.io/name=raft-operator";
        const pods = await kubernetes.list("pods", { namespace: MANIFEST_NAMESPACE, selector });
        return pods.length === 0 ? true : null;
      });
      const after = await objectsOf(context, cluster);
      check(after === before, `the cluster had ${before}, and now has ${after}`);
      await expectValue(context, cluster, pair);
      await put(context, cluster, { key, value: "still serving" });
      const { stderr } = await kubernetes.try([
        "delete",
        "raft/kept",
        "--dry-run=server",
        ...where,
      ]);
      check(stderr.includes("spec.deletionProtection"), `the deletion was not refused: ${stderr}`);
      await kubernetes.kubectl(install);
      const rollout = ["rollout", "status", "deployment/raft-operator", "--timeout=150s"];
      await kubernetes.kubectl([...rollout, ...where]);
    }
  } finally {
    const patch = JSON.stringify({ spec: { deletionProtection: false } });
    await kubernetes.try(["patch", "raft/kept", "--type=merge", "--patch", patch, ...where]);
  }
}

/** Names the cluster's pods, volume claims and Secrets with their uids, unless they are deleted. */
async function objectsOf({ kubernetes }: ScenarioContext, cluster: ClusterRef): Promise<string> {
  const objects = await kubernetes.list("pods,persistentvolumeclaims,secrets", {
    namespace: cluster.namespace,
    selector: `raft.crabmq.io/cluster=${cluster.name}`,
  });
  return objects
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => `${metadata.name} (${metadata.uid})`)
    .toSorted()
    .join(", ");
}

function blockText(name: keyof typeof BLOCKS): string {
  // The scenario of the README runs the section that is left out here.
  const blocks = readCommands(INSTALL_PAGE, "kubernetes").filter(
    ({ heading }) => heading !== FIRST_CLUSTER_SECTION,
  );
  check(blocks.length === Object.keys(BLOCKS).length, `BLOCKS must list all of ${INSTALL_PAGE}`);
  return onlyBlockWith(blocks, BLOCKS[name]).text;
}

/** Creates a cluster, a tenant and a backup, so that the uninstall has many kinds to remove. */
async function createResources(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const auth = { mode: "Require", certificates: ["app"] };
  await kubernetes.apply(raftCluster(cluster, { replicas: 3, auth, networkPolicy: {} }));
  await kubernetes.apply({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftUser",
    metadata: { namespace: cluster.namespace, name: "tenant" },
    spec: { clusterName: cluster.name },
  });
  await waitReady(context, cluster, WAIT_MAX_MS);
  // The claim does not exist, so the backup is still unfinished when it is deleted.
  const destination = { volume: { claimName: "missing" } };
  await createBackup(context, cluster, { name: "unfinished", destination });
  await secretOf(context, "tenant", cluster.namespace);
}

/** Lists the objects of all kinds and namespaces, except events, which expire by themselves. */
async function allObjects({ kubernetes }: ScenarioContext): Promise<readonly KubernetesObject[]> {
  const names = await kubernetes.kubectl(["api-resources", "--verbs=list,delete", "--output=name"]);
  const kinds = names.split("\n").filter((kind) => kind !== "" && !kind.startsWith("events"));
  return await kubernetes.list(kinds.join(), {});
}

async function untilNothingNew(
  context: ScenarioContext,
  before: readonly KubernetesObject[],
): Promise<void> {
  const known = new Set(before.map(({ metadata }) => metadata.uid));
  await waitFor("all new objects to be deleted", WAIT_MAX_MS, async () => {
    const left = (await allObjects(context))
      .filter(({ metadata }) => !known.has(metadata.uid))
      .map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`);
    check(left.length === 0, `these are left: ${left.join(", ")}`);
    return true;
  });
}
