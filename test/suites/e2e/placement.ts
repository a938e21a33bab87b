import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { type ClusterRef, raftCluster } from "./clients.ts";
import { podsOf } from "./membership-watch.ts";
import { check, type ScenarioContext } from "./scenario.ts";

export const ZONE = "topology.kubernetes.io/zone";

/**
 * Returns a resource with the placement of the production manifest. Somebody else's Kubernetes
 * cluster may have fewer than three zones, so the resource gets the default placement there.
 */
export function zonalCluster(
  { root, testCluster }: ScenarioContext,
  cluster: ClusterRef,
  spec: Readonly<Record<string, unknown>>,
): unknown {
  const sample = readFileSync(join(root, "manifests/samples/production.yaml"), "utf8");
  const [production] = parseAllDocuments(sample);
  const podTemplate: unknown = production?.toJS().spec.podTemplate;
  return raftCluster(cluster, testCluster === null ? spec : { podTemplate, ...spec });
}

/** Returns the spec of small volumes that every Kubernetes node can use, and that have no size. */
export function sharedStorage({ testCluster }: ScenarioContext, size = "1Gi"): object {
  return testCluster === null ? { size } : { size, storageClassName: "shared" };
}

/** Checks how many of the members are in each zone, such as "1+2+2", in ascending order. */
export async function checkSpread(
  context: ScenarioContext,
  cluster: ClusterRef,
  wanted: string,
): Promise<void> {
  if (context.testCluster === null) {
    return;
  }
  const { members = [] } = (await context.kubernetes.raftCluster(cluster))?.status ?? {};
  const pods = (await podsOf(context, cluster)).filter(({ name }) =>
    members.some(({ podName }) => podName === name),
  );
  // Each Kubernetes node of the test cluster is a zone.
  const machines = pods.map(({ machine }) => machine);
  const counts = [...new Set(machines)].map((one) => machines.filter((m) => m === one).length);
  check(
    counts.toSorted((one, other) => one - other).join("+") === wanted,
    `the members are not spread ${wanted}: ${pods.map((pod) => `${pod.name} on ${pod.machine}`).join(", ")}`,
  );
}
