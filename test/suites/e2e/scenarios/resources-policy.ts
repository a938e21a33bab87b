import { raftCluster, waitReady, type ClusterRef } from "../clients.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const BINDING = "validatingadmissionpolicybinding";
const NAME = "raftclusters.raft.crabmq.io";
const EFFECTIVE_MS = 60_000;
// The definition itself takes it: only the policy knows the names of resources.
const WRONG = { requests: { mem: "1Gi" } };
const SENTENCE = "spec.resources.requests must have no such resource";

/** The policy beside the definition, and what the operator does on clusters that have none. */
export const RESOURCES_POLICY: Scenario = {
  name: "half a CPU without quotes; wrong resources, with the policy and without it",
  run: async (context) => {
    const namespace = await context.createNamespace("resources");
    const half = { namespace, name: "half" };
    await context.step("cpu: 0.5 becomes a pod that asks for 500m", async () => {
      await context.kubernetes.apply(raftCluster(half, { resources: { requests: { cpu: 0.5 } } }));
      await waitReady(context, half);
      await checkHalf(context, half);
    });
    await context.step("a wrong value without the policy: told in Degraded, then corrected", () =>
      goWithoutPolicy(context, { namespace, name: "wrong" }),
    );
  },
};

async function checkHalf({ kubernetes }: ScenarioContext, half: ClusterRef): Promise<void> {
  const pod = await kubernetes.kubectl([
    "get",
    "pod",
    `${half.name}-0`,
    `--namespace=${half.namespace}`,
    "-o=jsonpath={.spec.containers[0].resources.requests.cpu}",
  ]);
  check(pod === "500m", `the pod asks for "${pod}" of a CPU`);
}

async function goWithoutPolicy(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const binding = await kubernetes.get<object>(BINDING, { name: NAME });
  check(binding !== null, `there is no ${BINDING} ${NAME}`);
  const probe = { namespace: cluster.namespace, name: "probe" };
  const untilVerdict = (isTaken: boolean): Promise<true> =>
    waitFor(`a wrong value to be ${isTaken ? "taken" : "refused"}`, EFFECTIVE_MS, async () => {
      const text = JSON.stringify(raftCluster(probe, { resources: WRONG }));
      const { code, stderr } = await kubernetes.try(
        ["create", "--dry-run=server", "-f", "-"],
        text,
      );
      return (isTaken ? code === 0 : stderr.includes(SENTENCE)) || null;
    });
  await untilVerdict(false);
  await kubernetes.kubectl(["delete", BINDING, NAME]);
  try {
    await untilVerdict(true);
    await kubernetes.apply(raftCluster(cluster, { resources: WRONG }));
  } finally {
    const again = JSON.stringify(binding, (key, value: unknown) =>
      key === "resourceVersion" || key === "uid" ? undefined : value,
    );
    await kubernetes.kubectl(["create", "-f", "-"], again);
  }
  await waitFor("the operator to name the wrong value", EFFECTIVE_MS, async () => {
    const found = await kubernetes.raftCluster(cluster);
    const degraded = found === null ? null : conditionOf(found, "Degraded");
    return degraded?.status === "True" && degraded.message.includes(SENTENCE) ? found : null;
  });
  await untilVerdict(false);
  // With the policy back, what is stored still takes a status and other changes.
  const where = ["raftcluster", cluster.name, "--namespace", cluster.namespace];
  await kubernetes.kubectl(["annotate", ...where, "note=still there"]);
  await kubernetes.apply(raftCluster(cluster, { resources: { limits: { memory: "512Mi" } } }));
  await waitReady(context, cluster);
}
