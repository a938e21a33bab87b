import { join } from "node:path";
import { deleteCluster, expectValue, put, raftCluster, waitReady } from "../clients.ts";
import { mustRun } from "../command.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario } from "../scenario.ts";
import { applySample } from "./sample.ts";

const PAIR = { key: "between", value: "two operators" };

/**
 * Installs by `kubectl apply -f manifests/install.yaml`, without Helm. It also shows that
 * uninstalling the operator deletes no cluster.
 */
export const INSTALL_BY_MANIFEST: Scenario = {
  name: "helm uninstall keeps clusters; kubectl apply -f manifests/install.yaml",
  run: async (context) => {
    const { kubernetes, operator, step } = context;
    const namespace = await context.createNamespace("manifest");
    const cluster = { namespace, name: "before" };
    const stuck = { namespace: await context.createNamespace("stuck"), name: "stuck" };

    await step("helm uninstall: a warning; definition and clusters stay", async () => {
      await kubernetes.apply(raftCluster(cluster));
      await kubernetes.apply(raftCluster(stuck));
      await waitReady(context, cluster);
      await waitReady(context, stuck);
      const said = await operator.helmUninstall();
      check(said.includes("raftctl force-delete"), `helm uninstall does not warn: ${said}`);
      check((await kubernetes.raftCluster(cluster)) !== null, "the cluster was deleted");
      await put(context, cluster, PAIR);
    });

    await step("a namespace with a cluster in it, deleted without an operator", async () => {
      await kubernetes.kubectl(["delete", "namespace", stuck.namespace, "--wait=false"]);
      // `force-delete` only releases resources whose deletion has begun.
      await waitFor("the cluster and its user to be deleted", 60_000, async () => {
        const left = await kubernetes.list("raftclusters,raftusers", {
          namespace: stuck.namespace,
        });
        const isDeleted = left.every(({ metadata }) => metadata.deletionTimestamp !== undefined);
        return isDeleted && left.length > 0 ? true : null;
      });
      await mustRun({
        program: process.execPath,
        args: [
          "--import",
          "tsx",
          join(context.root, "src/cli/raftctl.ts"),
          "force-delete",
          "--namespace",
          stuck.namespace,
        ],
        environment: kubernetes.command.environment,
      });
      await kubernetes.kubectl([
        "wait",
        "--for=delete",
        `namespace/${stuck.namespace}`,
        "--timeout=120s",
      ]);
    });

    await step("kubectl apply -f manifests/install.yaml", () => operator.applyManifest());

    await applySample(context, namespace);

    await step("the cluster of before is taken over", async () => {
      await waitReady(context, cluster);
      await expectValue(context, cluster, PAIR);
      await deleteCluster(context, cluster);
    });
  },
};
