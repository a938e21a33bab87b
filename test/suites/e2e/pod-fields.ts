/**
 * Values for the fields that a RaftCluster passes on to its pods and volumes, each with the API
 * server's verdict on the resulting StatefulSet. The definition and `raftctl local` must agree with
 * it.
 */
export interface PodFieldForm {
  readonly what: string;
  readonly spec: Readonly<Record<string, unknown>>;
  readonly verdict: "accepted" | "refused";
}

type Value = Readonly<Record<string, unknown>>;
type Row = readonly [what: string, verdict: PodFieldForm["verdict"], value: unknown];

const DNS_253 = Array.from({ length: 4 }, () => "a".repeat(63))
  .join(".")
  .slice(0, 253);

const podSpec = (spec: Value): Value => ({ podTemplate: { spec } });

function forms(
  field: string,
  specOf: (value: unknown) => Value,
  rows: readonly Row[],
): readonly PodFieldForm[] {
  return rows.map(([what, verdict, value]) => ({
    what: `${field}: ${what}`,
    verdict,
    spec: specOf(value),
  }));
}

const LABEL_KEYS: readonly Row[] = [
  ["a plain key", "accepted", "pool"],
  ["a key with a prefix", "accepted", "example.com/pool"],
  ["the longest key", "accepted", `${DNS_253}/${"k".repeat(63)}`],
  ["an empty key", "refused", ""],
  ["a key with a space", "refused", "a b"],
  ["a key that ends with a dash", "refused", "a-"],
  ["a key that begins with a dot", "refused", ".a"],
  ["a key with two slashes", "refused", "a/b/c"],
  ["a key without a name", "refused", "example.com/"],
  ["a key with an empty prefix", "refused", "/a"],
  ["a prefix with capitals", "refused", "Example.com/a"],
  ["a prefix with two dots", "refused", "a..b/c"],
  ["a prefix of 254 characters", "refused", `${DNS_253}b/k`],
  ["a name of 64 characters", "refused", "k".repeat(64)],
];

const LABEL_VALUES: readonly Row[] = [
  ["a plain value", "accepted", "ssd"],
  ["an empty value", "accepted", ""],
  ["a value with inner signs", "accepted", "a-b_c.D9"],
  ["the longest value", "accepted", "v".repeat(63)],
  ["a value with a space", "refused", "big disks"],
  ["a value that ends with a dot", "refused", "a."],
  ["a value with a slash", "refused", "a/b"],
  ["a value with an umlaut", "refused", "schön"],
  ["a value of 64 characters", "refused", "v".repeat(64)],
];

const DNS_NAMES: readonly Row[] = [
  ["a plain name", "accepted", "fast"],
  ["a name with dots", "accepted", "fast.ssd-2"],
  ["the longest name", "accepted", DNS_253],
  ["a name with capitals", "refused", "Fast"],
  ["a name with an underscore", "refused", "fast_ssd"],
  ["a name that ends with a dash", "refused", "fast-"],
  ["a name with two dots", "refused", "fast..ssd"],
  ["a name with a space", "refused", "fast ssd"],
];

const TOLERATIONS: readonly Row[] = [
  ["Exists with a key", "accepted", { key: "a", operator: "Exists" }],
  ["Exists without a key", "accepted", { operator: "Exists" }],
  ["Exists with an empty value", "accepted", { key: "a", operator: "Exists", value: "" }],
  ["Exists with a value", "refused", { key: "dedicated", operator: "Exists", value: "true" }],
  ["Equal with a value", "accepted", { key: "a", operator: "Equal", value: "b" }],
  ["Equal without a value", "accepted", { key: "a", operator: "Equal" }],
  ["no operator", "accepted", { key: "a", value: "b" }],
  ["an empty operator", "accepted", { key: "a", operator: "", value: "b" }],
  ["Equal without a key", "refused", { operator: "Equal", value: "b" }],
  ["an empty key without an operator", "refused", { key: "" }],
  ["nothing", "refused", {}],
  ["a key with a space", "refused", { key: "a b", operator: "Exists" }],
  ["a value with a space", "refused", { key: "a", value: "b c" }],
  ["every effect", "accepted", { key: "a", effect: "" }],
  ["an unknown effect", "refused", { key: "a", effect: "NoRun" }],
  ["seconds with NoExecute", "accepted", { key: "a", effect: "NoExecute", tolerationSeconds: 9 }],
  ["seconds below 0", "accepted", { key: "a", effect: "NoExecute", tolerationSeconds: -1 }],
  ["seconds with NoSchedule", "refused", { key: "a", effect: "NoSchedule", tolerationSeconds: 9 }],
  ["seconds without an effect", "refused", { key: "a", tolerationSeconds: 9 }],
];

const ZONE = { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule" };
const ANYWAY = { ...ZONE, whenUnsatisfiable: "ScheduleAnyway" };
const SELECTOR = { matchLabels: { a: "b" } };

const SPREAD_CONSTRAINTS: readonly Row[] = [
  ["none", "accepted", []],
  ["one", "accepted", [ZONE]],
  ["one key, two ways", "accepted", [ZONE, ANYWAY]],
  ["one key and one way twice", "refused", [ZONE, { ...ZONE, maxSkew: 2 }]],
  ["a key that no label has", "accepted", [{ ...ZONE, topologyKey: "a b" }]],
  ["minDomains with DoNotSchedule", "accepted", [{ ...ZONE, minDomains: 2 }]],
  ["minDomains with ScheduleAnyway", "refused", [{ ...ANYWAY, minDomains: 2 }]],
  [
    "matchLabelKeys with a selector",
    "accepted",
    [{ ...ZONE, labelSelector: SELECTOR, matchLabelKeys: ["c"] }],
  ],
  ["matchLabelKeys without a selector", "accepted", [{ ...ZONE, matchLabelKeys: ["c"] }]],
  ["empty matchLabelKeys", "accepted", [{ ...ZONE, matchLabelKeys: [] }]],
  [
    "matchLabelKeys that are no keys",
    "refused",
    [{ ...ZONE, labelSelector: SELECTOR, matchLabelKeys: ["a b"] }],
  ],
];

const SELECTORS: readonly Row[] = [
  ["an empty selector", "accepted", {}],
  ["labels", "accepted", SELECTOR],
  ["labels with a wrong key", "refused", { matchLabels: { "a b": "c" } }],
  ["labels with a wrong value", "refused", { matchLabels: { a: "b c" } }],
  ...(
    [
      ["In with values", "accepted", { operator: "In", values: ["b", "c"] }],
      ["In without values", "refused", { operator: "In" }],
      ["In with no values", "refused", { operator: "In", values: [] }],
      ["NotIn without values", "refused", { operator: "NotIn" }],
      ["NotIn with a wrong value", "refused", { operator: "NotIn", values: ["b c"] }],
      ["Exists", "accepted", { operator: "Exists" }],
      ["Exists with no values", "accepted", { operator: "Exists", values: [] }],
      ["Exists with values", "refused", { operator: "Exists", values: ["b"] }],
      ["DoesNotExist with values", "refused", { operator: "DoesNotExist", values: ["b"] }],
      ["a wrong key", "refused", { key: "a b", operator: "Exists" }],
      ["Gt", "refused", { operator: "Gt", values: ["1"] }],
    ] as const
  ).map(
    ([what, verdict, expression]): Row => [
      what,
      verdict,
      { matchExpressions: [{ key: "a", ...expression }] },
    ],
  ),
];

const NODE_EXPRESSIONS: readonly Row[] = [
  ["In with values", "accepted", { operator: "In", values: ["b", "c"] }],
  ["In without values", "refused", { operator: "In" }],
  ["NotIn with no values", "refused", { operator: "NotIn", values: [] }],
  ["Exists", "accepted", { operator: "Exists" }],
  ["Exists with values", "refused", { operator: "Exists", values: ["b"] }],
  ["DoesNotExist with values", "refused", { operator: "DoesNotExist", values: ["b"] }],
  ["Gt with one value", "accepted", { operator: "Gt", values: ["5"] }],
  ["Gt with two values", "refused", { operator: "Gt", values: ["5", "6"] }],
  ["Lt without values", "refused", { operator: "Lt" }],
  ["a wrong key", "refused", { key: "a b", operator: "Exists" }],
  ["an unknown operator", "refused", { operator: "Like", values: ["b"] }],
];

const NODE_FIELDS: readonly Row[] = [
  ["the name of one machine", "accepted", { operator: "In", values: ["machine-1"] }],
  ["all but one machine", "accepted", { operator: "NotIn", values: ["machine-1"] }],
  ["two machines", "refused", { operator: "In", values: ["machine-1", "machine-2"] }],
  ["no machine", "refused", { operator: "In" }],
  ["a name that no machine has", "refused", { operator: "In", values: ["Machine_1"] }],
  ["Exists", "refused", { operator: "Exists" }],
  ["another field", "refused", { key: "spec.unschedulable", operator: "In", values: ["true"] }],
];

const RESOURCES: readonly Row[] = [
  ["none", "accepted", {}],
  ["a part of a CPU", "accepted", { requests: { cpu: "0.5" } }],
  ["a part of a CPU as a number", "accepted", { requests: { cpu: 0.5 } }],
  ["more than a CPU as a number", "accepted", { limits: { cpu: 1.5 } }],
  ["a part of a CPU with an exponent", "accepted", both({ cpu: "1e-1" })],
  ["a very small part of a CPU", "accepted", { requests: { cpu: 1e-7 } }],
  ["a number of CPUs below 0", "refused", { requests: { cpu: -1 } }],
  ["a part of a CPU below 0", "refused", { limits: { cpu: -0.5 } }],
  ["a text below 0", "refused", { limits: { cpu: "-1" } }],
  ["an empty text", "refused", { requests: { cpu: "" } }],
  [
    "a request above its limit, in parts",
    "refused",
    { requests: { cpu: 1 }, limits: { cpu: 0.5 } },
  ],
  ["a misspelt one", "refused", { requests: { mem: "512Mi" } }],
  ["ephemeral storage", "accepted", { limits: { "ephemeral-storage": "1Gi" } }],
  ["storage", "refused", { limits: { storage: "1Gi" } }],
  ["pods", "refused", { limits: { pods: 1 } }],
  ["a vendor's", "accepted", { limits: { "example.com/disk": 2 } }],
  ["a vendor's, asked for alike", "accepted", both({ "example.com/disk": "2" })],
  ["a vendor's without a limit", "refused", { requests: { "example.com/disk": 2 } }],
  [
    "a vendor's below its limit",
    "refused",
    { requests: { "example.com/disk": 1 }, limits: { "example.com/disk": 2 } },
  ],
  ["a part of a vendor's", "refused", { limits: { "example.com/disk": "500m" } }],
  ["a vendor's without a name", "refused", { limits: { "example.com/": 1 } }],
  ["a vendor's that looks like a quota", "refused", { limits: { "requests.a.b/c": 1 } }],
  ["a native one with a prefix", "accepted", { limits: { "kubernetes.io/batch": "1500m" } }],
  ["huge pages", "accepted", { limits: { "hugepages-2Mi": "4Mi", memory: "1Gi" } }],
  ["huge pages alone", "refused", { limits: { "hugepages-2Mi": "4Mi" } }],
  ["a byte of a huge page", "refused", { limits: { "hugepages-2Mi": 0.5, memory: "1Gi" } }],
  ["part of a huge page", "refused", { limits: { "hugepages-2Mi": "3Mi", memory: "1Gi" } }],
  ["huge pages of no size", "refused", { limits: { "hugepages-big": "4Mi", memory: "1Gi" } }],
  [
    "huge pages without a limit",
    "refused",
    { requests: { "hugepages-2Mi": "4Mi", memory: "1Gi" } },
  ],
  ["a request above its limit", "refused", { requests: { cpu: 2 }, limits: { cpu: "1500m" } }],
];

const ANNOTATIONS: readonly Row[] = [
  ["any text", "accepted", { "example.com/note": "any text, even with spaces" }],
  ["a prefix with capitals", "accepted", { "Example.com/note": "x" }],
  ["a wrong key", "refused", { "a b": "c" }],
  ["a prefix with two dots", "refused", { "a..b/c": "d" }],
  ["as much as there may be", "accepted", texts(31, 8192)],
  ["too much", "refused", texts(32, 8192)],
  ["too many bytes", "refused", texts(17, 8192, "ü")],
  ["a mirror pod's", "refused", { "kubernetes.io/config.mirror": "x" }],
  ["a cost of deletion", "accepted", { "controller.kubernetes.io/pod-deletion-cost": "-10" }],
  ["no cost of deletion", "refused", { "controller.kubernetes.io/pod-deletion-cost": "low" }],
  [
    "a profile of the node",
    "accepted",
    { "container.apparmor.security.beta.kubernetes.io/node": "runtime/default" },
  ],
  [
    "a profile of a container that is not there",
    "refused",
    { "container.apparmor.security.beta.kubernetes.io/app": "runtime/default" },
  ],
];

function both(resources: Value): Value {
  return { requests: resources, limits: resources };
}

function texts(count: number, length: number, character = "x"): Value {
  return Object.fromEntries(
    Array.from({ length: count }, (_, at) => [`note-${at}`, character.repeat(length)]),
  );
}

const ID_MAX = 2_147_483_647;

const podTerm = (term: Value): Value => ({ topologyKey: "zone", ...term });
const podAffinity = (term: Value): Value =>
  podSpec({
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [podTerm(term)] } },
  });
const podPreference = (term: Value): Value =>
  podSpec({
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 1, podAffinityTerm: podTerm(term) },
        ],
      },
    },
  });
const nodeAffinity = (...nodeSelectorTerms: readonly Value[]): Value =>
  podSpec({
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  });
const nodePreference = (preference: Value): Value =>
  podSpec({
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }],
      },
    },
  });
const expressionOf = (value: unknown): Value => ({
  matchExpressions: [{ key: "a", ...(value as Value) }],
});
const fieldOf = (value: unknown): Value => ({
  matchFields: [{ key: "metadata.name", ...(value as Value) }],
});

export const POD_FIELD_FORMS: readonly PodFieldForm[] = [
  ...forms(
    "label",
    (key) => ({ podTemplate: { metadata: { labels: { [String(key)]: "v" } } } }),
    LABEL_KEYS,
  ),
  ...forms(
    "label",
    (value) => ({ podTemplate: { metadata: { labels: { a: value } } } }),
    LABEL_VALUES,
  ),
  ...forms(
    "annotations",
    (annotations) => ({ podTemplate: { metadata: { annotations } } }),
    ANNOTATIONS,
  ),
  ...forms("nodeSelector", (key) => podSpec({ nodeSelector: { [String(key)]: "v" } }), LABEL_KEYS),
  ...forms("nodeSelector", (value) => podSpec({ nodeSelector: { a: value } }), LABEL_VALUES),
  ...forms("toleration", (toleration) => podSpec({ tolerations: [toleration] }), TOLERATIONS),
  ...forms(
    "spread constraints",
    (topologySpreadConstraints) => podSpec({ topologySpreadConstraints }),
    SPREAD_CONSTRAINTS,
  ),
  ...forms(
    "spread constraint's selector",
    (labelSelector) => podSpec({ topologySpreadConstraints: [{ ...ZONE, labelSelector }] }),
    SELECTORS,
  ),
  ...forms("pod affinity", (labelSelector) => podAffinity({ labelSelector }), SELECTORS),
  ...forms(
    "pod affinity's namespaces",
    (namespaceSelector) => podAffinity({ namespaceSelector }),
    SELECTORS,
  ),
  ...forms(
    "preferred pod anti-affinity",
    (labelSelector) => podPreference({ labelSelector }),
    SELECTORS,
  ),
  ...forms(
    "preferred pod anti-affinity's namespaces",
    (namespaceSelector) => podPreference({ namespaceSelector }),
    SELECTORS,
  ),
  ...forms("pod affinity", (topologyKey) => podAffinity({ topologyKey }), LABEL_KEYS),
  ...forms("preferred pod anti-affinity", (name) => podPreference({ namespaces: [name] }), [
    ["a namespace", "accepted", "team-a"],
    ["a namespace with a dot", "refused", "team.a"],
    ["a namespace of 64 characters", "refused", "a".repeat(64)],
  ]),
  ...forms("node affinity", (terms) => nodeAffinity(...(terms as readonly Value[])), [
    ["no term", "refused", []],
    ["an empty term", "accepted", [{}]],
    ["a wrong second term", "refused", [{}, expressionOf({ operator: "In" })]],
  ]),
  ...forms("node affinity", (one) => nodeAffinity(expressionOf(one)), NODE_EXPRESSIONS),
  ...forms(
    "node affinity",
    (value) => nodeAffinity(expressionOf({ operator: "In", values: [value] })),
    LABEL_VALUES,
  ),
  ...forms("node affinity's field", (one) => nodeAffinity(fieldOf(one)), NODE_FIELDS),
  ...forms("preferred node affinity", (one) => nodePreference(expressionOf(one)), NODE_EXPRESSIONS),
  ...forms("preferred node affinity's field", (one) => nodePreference(fieldOf(one)), NODE_FIELDS),
  ...forms("preferred node affinity", nodePreferenceWithValue, [
    ["a value that no label has", "accepted", "big disks"],
  ]),
  ...forms("resources", (resources) => ({ resources }), RESOURCES),
  ...forms("user", (securityContext) => podSpec({ securityContext }), [
    ["the platform's choice", "accepted", {}],
    ["the highest ids", "accepted", { runAsUser: ID_MAX, runAsGroup: ID_MAX, fsGroup: ID_MAX }],
    ["a user id that is too high", "refused", { runAsUser: ID_MAX + 1 }],
    ["a negative group id", "refused", { runAsGroup: -1 }],
    ["a negative group of files", "refused", { fsGroup: -1 }],
  ]),
  ...forms("priority class", (priorityClassName) => podSpec({ priorityClassName }), DNS_NAMES),
  ...forms("storage class", (storageClassName) => ({ storage: { storageClassName } }), DNS_NAMES),
  ...forms("pull secret", (name) => ({ imagePullSecrets: [{ name }] }), [
    ["a plain name", "accepted", "registry"],
    ["a name that no Secret has", "accepted", "My_Registry"],
  ]),
];

function nodePreferenceWithValue(value: unknown): Value {
  return nodePreference(expressionOf({ operator: "In", values: [value] }));
}
