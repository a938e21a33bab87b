import { RESOURCE_SCHEMA } from "../../../../src/gen/raftcluster.js";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { buildStatefulSet } from "../../../../src/operator/kubernetes-host/manifests/stateful-set.ts";
import { withDefaults } from "../../../../src/operator/crd/schema.ts";
import { parseManifest } from "../../../../src/operator/crd/spec.ts";
import { raftCluster } from "../clients.ts";
import { type Kubernetes, waitFor } from "../kubernetes.ts";
import { POD_FIELD_FORMS } from "../pod-fields.ts";
import { check, type Scenario } from "../scenario.ts";

const EFFECTIVE_MS = 60_000;

/** The definition and the StatefulSet accept and refuse the same pod fields. */
export const POD_FIELDS: Scenario = {
  name: "what pods carry is refused where the StatefulSet would refuse it",
  run: async ({ kubernetes, step, createNamespace }) => {
    const namespace = await createNamespace("pod-fields");
    await step(`${POD_FIELD_FORMS.length} forms, one verdict for each`, () =>
      compareVerdicts(kubernetes, namespace),
    );
    await step("values stored before they were refused", () =>
      keepStoredValues(kubernetes, namespace),
    );
  },
};

/** The verdicts of the definition, of `raftctl local` and of the StatefulSet, for every value. */
export async function compareVerdicts(kubernetes: Kubernetes, namespace: string): Promise<void> {
  const clusters = POD_FIELD_FORMS.map(({ spec }, at) => ({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name: `form-${at}`, namespace },
    spec,
  }));
  const byDefinition = await acceptedOf(kubernetes, clusters);
  const bySet = await acceptedOf(kubernetes, clusters.map(statefulSetOf));
  const wrong = POD_FIELD_FORMS.flatMap(({ what, verdict }, at) => {
    const verdicts = {
      definition: byDefinition.has(`form-${at}`),
      StatefulSet: bySet.has(`form-${at}`),
      "raftctl local": parseManifest(clusters[at]).kind === "manifest",
    };
    return Object.entries(verdicts)
      .filter(([, isAccepted]) => isAccepted !== (verdict === "accepted"))
      .map(([who, isAccepted]) => `${what}: ${isAccepted ? "accepted" : "refused"} by ${who}`);
  });
  check(wrong.length === 0, `expected otherwise:\n${wrong.join("\n")}`);
}

/** As the operator would make it of the resource, were it stored. */
function statefulSetOf(cluster: object): object {
  const { metadata, spec } = withDefaults(RESOURCE_SCHEMA, cluster) as RaftCluster;
  const stored = { ...metadata, uid: "none", resourceVersion: "1", generation: 1 };
  const set = buildStatefulSet(
    { apiVersion: "raft.crabmq.io/v1alpha1", kind: "RaftCluster", metadata: stored, spec },
    { size: 1, image: "raftcluster:none" },
  );
  return { ...set, metadata: { ...set.metadata, ownerReferences: [] } };
}

/** The names of the objects that the API server would create. */
async function acceptedOf(
  kubernetes: Kubernetes,
  items: readonly object[],
): Promise<ReadonlySet<string>> {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const { stdout } = await kubernetes.try(["create", "--dry-run=server", "-f", "-"], list);
  return new Set([...stdout.matchAll(/\/(\S+) created/g)].map(([, name = ""]) => name));
}

/**
 * A resource that was stored before the definition had these rules can still get a status, be
 * corrected and be deleted.
 */
export async function keepStoredValues(kubernetes: Kubernetes, namespace: string): Promise<void> {
  const definition = await kubernetes.get("crd", { name: "raftclusters.raft.crabmq.io" });
  const wrong = {
    nodeSelector: { pool: "big disks" },
    tolerations: [{ key: "a", operator: "Exists", value: "b" }],
  };
  const cluster = (name: string): unknown =>
    raftCluster({ namespace, name }, { paused: true, podTemplate: { spec: wrong } });
  const isTaken = async (): Promise<boolean> => {
    const args = ["create", "--dry-run=server", "-f", "-"];
    return (await kubernetes.try(args, JSON.stringify(cluster("probe")))).code === 0;
  };
  const replace = async (text: string, taken: boolean): Promise<void> => {
    await kubernetes.kubectl(["replace", "-f", "-"], text);
    const what = `the definition that ${taken ? "takes" : "refuses"} the values`;
    await waitFor(what, EFFECTIVE_MS, async () => ((await isTaken()) === taken ? taken : null));
  };
  await replace(JSON.stringify(definition, withoutNewRules), true);
  try {
    await kubernetes.kubectl(["create", "-f", "-"], JSON.stringify(cluster("stored")));
  } finally {
    await replace(JSON.stringify(definition, withoutVersion), false);
  }
  const stored = ["raftcluster", "stored", "--namespace", namespace];
  const patch = (value: unknown, ...more: readonly string[]): Promise<string> => {
    const text = JSON.stringify(value);
    return kubernetes.kubectl(["patch", ...stored, "--type=merge", "--patch", text, ...more]);
  };
  await patch({ status: { phase: "Running" } }, "--subresource=status");
  await patch({ metadata: { annotations: { note: "still there" } } });
  await patch({ spec: { replicas: 3 } });
  // One value after the other.
  await patch({ spec: { podTemplate: { spec: { nodeSelector: { pool: "big-disks" } } } } });
  await kubernetes.kubectl(["delete", ...stored]);
}

/** Nor with the version of the object: each write gives it a new one. */
function withoutNewRules(key: string, value: unknown): unknown {
  return key === "x-kubernetes-validations" && Array.isArray(value)
    ? value.filter((rule: { readonly optionalOldSelf?: boolean }) => rule.optionalOldSelf !== true)
    : withoutVersion(key, value);
}

function withoutVersion(key: string, value: unknown): unknown {
  return key === "resourceVersion" ? undefined : value;
}
