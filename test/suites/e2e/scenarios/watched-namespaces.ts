import { deleteCluster, expectValue, put, raftCluster, scale, waitReady } from "../clients.ts";
import { isPodReady, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAIR = { key: "elsewhere", value: "goes on" };

/** An operator with Roles in its namespaces, and no right anywhere else. */
export const WATCHED_NAMESPACES: Scenario = {
  name: "an operator of some namespaces, with Roles only",
  run: async (context) => {
    const { kubernetes, operator, step } = context;
    const inside = { namespace: await context.createNamespace("inside"), name: "inside" };
    const outside = { namespace: await context.createNamespace("outside"), name: "outside" };
    const doomed = { namespace: await context.createNamespace("doomed"), name: "doomed" };
    const empty = await context.createNamespace("empty");
    const values = rolesOnlyIn([inside.namespace, doomed.namespace, empty]);

    await step("helm upgrade with watchNamespaces", async () => {
      await operator.helm(values);
      const bindings = await kubernetes.kubectl([
        "get",
        "clusterrolebinding",
        operator.deployment,
        "--ignore-not-found",
        "-o",
        "name",
      ]);
      check(bindings.trim() === "", "the operator still has rights in all namespaces");
    });

    await step("a cluster outside them is left alone, those inside are Ready", async () => {
      await kubernetes.apply(raftCluster(outside));
      await kubernetes.apply(raftCluster(doomed, { storage: DELETES_VOLUMES }));
      await kubernetes.apply(raftCluster(inside));
      await waitReady(context, doomed);
      await waitReady(context, inside);
      await put(context, inside, PAIR);
      const untouched = await kubernetes.raftCluster(outside);
      check(untouched?.status?.observedGeneration === -1, "the cluster outside was observed");
      check(untouched?.metadata.finalizers === undefined, "the cluster outside has a finalizer");
    });

    await step("a namespace with a cluster deleted, one without, another scales", async () => {
      await hold(context, doomed.namespace);
      await deleteNamespaces(context, [doomed.namespace, empty]);
      await scale(context, inside, 2);
      await waitReady(context, inside);
      await waitGone(context, empty);
      await waitFor("the cluster to go with its namespace", 120_000, async () =>
        (await kubernetes.raftCluster(doomed)) === null ? true : null,
      );
    });

    await step(
      "helm upgrade and new operators while a namespace is still Terminating",
      async () => {
        const said = await operator.helm({ ...values, workers: "3" });
        check(said.includes("has no rights in"), `helm says nothing of the namespaces: ${said}`);
        await letGo(context, doomed.namespace);
        await waitGone(context, doomed.namespace);
      },
    );

    await step("without rights in both, every operator is ready and works", async () => {
      await waitFor("the operators to find themselves shut out", 120_000, async () => {
        const texts = await operator.metrics();
        const isTold = (text: string): boolean =>
          [doomed.namespace, empty].every((namespace) =>
            text.includes(`raft_operator_namespace_forbidden{namespace="${namespace}"} 1`),
          );
        return texts.length === 2 && texts.every(isTold) ? true : null;
      });
      check((await operator.pods()).every(isPodReady), "an operator is not ready");
      await scale(context, inside, 1);
      await waitReady(context, inside);
      await expectValue(context, inside, PAIR);
    });

    await step("a namespace made again gets its Role by helm upgrade, and a cluster", async () => {
      await kubernetes.kubectl(["create", "namespace", empty]);
      await operator.helm(values);
      const again = { namespace: empty, name: "again" };
      await kubernetes.apply(raftCluster(again));
      await waitReady(context, again);
      await deleteCluster(context, again);
    });

    await step("a namespace deleted with its own operator and a cluster in it", async () => {
      const own = { namespace: await context.createNamespace("own"), name: "own" };
      await operator.installSecond(own.namespace, {
        ...rolesOnlyIn([own.namespace]),
        "rbac.aggregateToDefaultRoles": "false",
      });
      await kubernetes.apply(raftCluster(own, { storage: DELETES_VOLUMES }));
      await waitReady(context, own);
      await deleteNamespaces(context, [own.namespace]);
      await waitGone(context, own.namespace);
    });

    await step("helm upgrade to all namespaces: the one outside is Ready", async () => {
      await operator.helm({ watchNamespaces: "null" });
      await waitReady(context, outside);
    });
  },
};

/** Returns the chart's values. Verifying the tokens of scrapers would need a ClusterRole. */
function rolesOnlyIn(namespaces: readonly string[]): Readonly<Record<string, string>> {
  return { watchNamespaces: `{${namespaces.join(",")}}`, "metrics.authentication": "false" };
}

const DELETES_VOLUMES = {
  size: "1Gi",
  retentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" },
};

/** Keeps the namespace Terminating after everything else in it is gone. */
async function hold({ kubernetes }: ScenarioContext, namespace: string): Promise<void> {
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "hold", namespace, finalizers: ["example.com/hold"] },
  });
}

async function letGo({ kubernetes }: ScenarioContext, namespace: string): Promise<void> {
  await kubernetes.kubectl([
    "patch",
    "configmap",
    "hold",
    "--namespace",
    namespace,
    "--type=merge",
    "--patch",
    '{"metadata":{"finalizers":null}}',
  ]);
}

async function deleteNamespaces(
  { kubernetes }: ScenarioContext,
  names: readonly string[],
): Promise<void> {
  await kubernetes.kubectl(["delete", "namespace", ...names, "--wait=false"]);
}

async function waitGone({ kubernetes }: ScenarioContext, namespace: string): Promise<void> {
  await kubernetes.kubectl(["wait", "--for=delete", `namespace/${namespace}`, "--timeout=150s"]);
}
