import { expect, it } from "vitest";
import { UNCOUNTED_LABEL } from "../../../../src/operator/crd/names.ts";
import type { KubeNode, Pod } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { whyStranded } from "../../../../src/operator/kubernetes-host/scheduling.ts";

const LABELS = { app: "demo" };
/** Like all constraints from before 0.6.0, this one also counts marked pods. */
const STRICT = {
  topologyKey: "zone",
  maxSkew: 1,
  whenUnsatisfiable: "DoNotSchedule",
  labelSelector: { matchLabels: LABELS },
};
const YIELDING = {
  labelSelector: {
    matchLabels: LABELS,
    matchExpressions: [{ key: UNCOUNTED_LABEL, operator: "DoesNotExist" }],
  },
};

interface Case {
  /** The machines of the pods. A machine's zone is its first letter. The first pod restarts. */
  readonly pods: string;
  readonly constraint?: object;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly cordoned?: string;
  readonly tainted?: string;
  readonly isVolumeFree?: boolean;
  readonly isOptional?: boolean;
  readonly isPodOld?: boolean;
}

function why({
  pods: places,
  constraint,
  nodeSelector = {},
  cordoned = "",
  tainted = "",
  isVolumeFree,
  isOptional = false,
  isPodOld = false,
}: Case) {
  const nodes = ["a1", "a2", "b1", "c1"].map((name) => ({
    metadata: { name, labels: { zone: name.charAt(0), pool: name === "c1" ? "other" : "db" } },
    spec: {
      unschedulable: cordoned.includes(name),
      taints: tainted.includes(name) ? [{ key: "maintenance", effect: "NoSchedule" }] : [],
    },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  })) as unknown as KubeNode[];
  const pods = places.split(" ").map((nodeName) => ({
    metadata: { labels: LABELS },
    spec: { nodeName, topologySpreadConstraints: isPodOld ? [STRICT] : [] },
  })) as unknown as Pod[];
  const zone = { key: "zone", operator: "In", values: [places.charAt(0)] };
  const terms = [isVolumeFree ? undefined : { nodeSelectorTerms: [{ matchExpressions: [zone] }] }];
  const topologySpreadConstraints = [{ ...STRICT, ...constraint }];
  const template = {
    metadata: { labels: LABELS },
    spec: { containers: [], nodeSelector, topologySpreadConstraints },
  };
  return whyStranded({ pod: pods[0]!, template, pods, terms, nodes, isOptional });
}

it.each<[string, Case]>([
  ["each zone has one", { pods: "a1 b1 c1" }],
  ["the operator can get it past the skew", { pods: "a1 a2 b1", constraint: YIELDING }],
  ["five are spread", { pods: "a1 a2 b1 b1 c1" }],
  ["it is alone in its zone", { pods: "b1 a1 a2" }],
  [
    "the spread is a preference",
    { pods: "a1 a2 b1", constraint: { whenUnsatisfiable: "ScheduleAnyway" } },
  ],
  ["the allowed skew is 2", { pods: "a1 a2 b1", constraint: { maxSkew: 2 } }],
  ["its volume can go to the empty zone", { pods: "a1 a2 b1", isVolumeFree: true }],
  ["the empty zone is not selected", { pods: "a1 a2 b1", nodeSelector: { pool: "db" } }],
  ["only its own machine is cordoned", { pods: "a1 b1 c1", cordoned: "a1" }],
  ["an autoscaler may add its pool", { pods: "a1 b1 c1", nodeSelector: { pool: "new" } }],
  ["its pool has machines only elsewhere", { pods: "a1 b1 c1", nodeSelector: { pool: "other" } }],
])("lets a pod restart if %s", (_when, given) => {
  expect(why(given)).toBeNull();
});

it.each<[string, Case, string]>([
  [
    "it shares its zone while one is empty",
    { pods: "a1 a2 b1" },
    "zone=a, where it would cause a skew of 2",
  ],
  ["the empty zone is cordoned", { pods: "a1 a2 b1", cordoned: "c1" }, "a skew of 2"],
  [
    "there are fewer zones than minDomains",
    { pods: "a1 a2 b1", nodeSelector: { pool: "db" }, constraint: { minDomains: 3 } },
    "a skew of 2",
  ],
  ["it is from before 0.6.0", { pods: "a1 a2 b1", constraint: YIELDING, isPodOld: true }, "skew"],
  ["it only moves", { pods: "a1 a2 b1", constraint: YIELDING, isOptional: true }, "skew"],
  ["no label helps", { pods: "a1 b1 c1", constraint: YIELDING, cordoned: "a1 a2" }, "cordoned"],
  ["its whole zone is cordoned", { pods: "a1 b1 c1", cordoned: "a1 a2" }, "cordoned, tainted"],
  ["its whole zone is tainted", { pods: "a1 b1 c1", tainted: "a1 a2" }, "cordoned, tainted"],
  ["another zone is selected", { pods: "a1 b1 c1", nodeSelector: { zone: "b" } }, "excludes the"],
])("foresees that a pod is stranded if %s", (_when, given, text) => {
  expect(why(given)?.why).toContain(text);
});

it.each<[Case, boolean]>([
  [{ pods: "a1 a2 b1" }, true],
  [{ pods: "a1 a2 b1", cordoned: "c1" }, false],
  [{ pods: "a1 b1 c1", cordoned: "a1 a2" }, false],
])("knows whether a new volume would find a place for %j", (given, isCured) => {
  expect(why(given)?.isCuredByNewVolume).toBe(isCured);
});
