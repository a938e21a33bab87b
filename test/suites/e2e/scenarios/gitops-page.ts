import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { readVersion } from "../../../../src/process/version.ts";
import { listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { readBlocks } from "../../../support/manual.ts";
import { ARGO_NAMESPACE, whyNoArgoCd, withArgoCd } from "../argo-cd.ts";
import { isReady, waitFor } from "../kubernetes.ts";
import { forThisCluster, inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { putWith, secretOf } from "../user-secrets.ts";
import { unableToUninstall, withoutOperator } from "./install-pages.ts";

const PAGE = "docs/operating/gitops.md";
const CLUSTER = { namespace: "databases", name: "demo" };
const WAIT_MAX_MS = 300_000;
const COMMIT = `git init --quiet --initial-branch=main
git add --all
git -c user.name=test -c user.email=test@example.com commit --quiet --message=change`;

export const GITOPS_PAGE: Scenario = {
  name: "Argo CD deploys the operator and a cluster with the page's Applications",
  unable: (context) => unableToUninstall(context) ?? whyNoArgoCd(),
  run: (context) =>
    withoutOperator(context, () =>
      inManualFolder(context, async (folder) => {
        const [health = ""] = blocksWith("resource.customizations.health");
        const settings = Object.assign(
          {},
          ...["_RaftCluster", "_RaftUser"].map((kind) =>
            valueAt(parse(health.replace("_RaftCluster", kind)), "data"),
          ),
        );
        try {
          await withArgoCd(context, { folder, settings }, () => followPage(context, folder));
        } finally {
          await context.kubernetes.try([
            "delete",
            "namespace",
            CLUSTER.namespace,
            "--timeout=120s",
          ]);
        }
      }),
    ),
};

function blocksWith(part: string): readonly string[] {
  return readBlocks(PAGE).flatMap(({ text }) => (text.includes(part) ? [text] : []));
}

async function followPage(context: ScenarioContext, folder: string): Promise<void> {
  const { kubernetes, root, step } = context;
  const { namespace, name } = CLUSTER;
  const run = (script: string): Promise<string> =>
    runManual(context, { script, folder, namespace, cwd: folder });
  const commit = async (...resources: readonly object[]): Promise<string> => {
    const path = join(folder, "config.git/raft-clusters");
    await mkdir(path, { recursive: true });
    await writeFile(join(path, "all.yaml"), resources.map((one) => stringify(one)).join("---\n"));
    return (await run(`cd config.git\n${COMMIT}\ngit rev-parse HEAD`)).trim();
  };
  const annotations = valueAt(parse(blocksWith("Prune=false").join("")), "metadata", "annotations");
  const apiVersion = "raft.crabmq.io/v1alpha1";
  const home = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, annotations } };
  const user = {
    apiVersion,
    kind: "RaftUser",
    metadata: { name: "app" },
    spec: { clusterName: name },
  };
  const cluster = (suspend: boolean): object => ({
    apiVersion,
    kind: "RaftCluster",
    metadata: { name, annotations },
    spec: { replicas: 3, suspend },
  });
  const first = await commit(home, cluster(false), user);
  await run(
    `mkdir raftcluster.git\ncd raftcluster.git\ncp -r "${root}/charts" .\n${COMMIT}\ngit tag v${readVersion()}`,
  );

  await step("both Applications are applied at once, and become healthy", async () => {
    const printed = blocksWith("kind: Application").join("---\n");
    const local = printed.replaceAll("https://git.example.com", `file://${folder}`);
    await kubernetes.kubectl(["apply", "--filename=-"], forThisCluster(context, local, namespace));
    await untilShown(context, "raft-operator", "Synced Healthy");
    await untilShown(context, "raft-clusters", `Synced Healthy ${first}`);
    const found = await kubernetes.get<RaftCluster>("raft", CLUSTER);
    check(found !== null && isReady(found), "Argo CD calls a cluster healthy that is not ready");
  });
  await step("a rotation is no difference from Git", async () => {
    await run(`kubectl raft rotate admin-token --cluster ${name}`);
    await untilShown(context, "raft-clusters", `Synced Healthy ${first}`);
  });
  await step("a cluster that disappears from Git is not pruned", async () => {
    await untilShown(context, "raft-clusters", `OutOfSync Healthy ${await commit(user)}`);
    // The second user is the operator's, and was never in Git.
    for (const userName of ["app", `${name}-app`]) {
      const secret = await secretOf(context, userName, namespace);
      const result = await putWith(context, CLUSTER, { secret, key: "a" });
      check(result === "OK", `${userName}: ${result}`);
    }
  });
  await step("a suspended cluster is shown as suspended", async () => {
    const last = await commit(home, cluster(true), user);
    await untilShown(context, "raft-clusters", `Synced Suspended ${last}`);
  });
}

/** Waits for an Application's sync status and health, and optionally its synchronized commit. */
async function untilShown(
  { kubernetes }: ScenarioContext,
  name: string,
  expected: string,
): Promise<void> {
  const refresh = "argocd.argoproj.io/refresh";
  await kubernetes.kubectl([
    "annotate",
    `--namespace=${ARGO_NAMESPACE}`,
    `application/${name}`,
    `${refresh}=normal`,
  ]);
  await waitFor(`${name} to be ${expected}`, WAIT_MAX_MS, async () => {
    const found = await kubernetes.get("application", { namespace: ARGO_NAMESPACE, name });
    const status = valueAt(found, "status");
    const operation = valueAt(status, "operationState");
    const shown = [
      textAt(status, "sync", "status"),
      textAt(status, "health", "status"),
      textAt(operation, "syncResult", "revision"),
    ].join(" ");
    const differing = listAt(status, "resources").filter(
      (one) => textAt(one, "status") !== "Synced",
    );
    check(
      textAt(found, "metadata", "annotations", refresh) === null &&
        textAt(operation, "phase") === "Succeeded" &&
        shown.startsWith(expected),
      JSON.stringify([
        shown,
        textAt(operation, "message"),
        valueAt(status, "conditions"),
        differing,
      ]),
    );
    return true;
  });
}
