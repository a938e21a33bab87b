import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import {
  API_GROUP,
  API_VERSION,
  KIND,
  PLURAL,
  type RaftClusterSpec,
  type RaftClusterStatus,
} from "../../../src/operator/crd/api-types.ts";
import { repositoryPath } from "./repository.ts";

interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly default?: unknown;
  readonly "x-kubernetes-preserve-unknown-fields"?: boolean;
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
}

const crd = parse(readFileSync(repositoryPath("crds/raftclusters.raft.crabmq.io.yaml"), "utf8"));
const backupCrd = parse(
  readFileSync(repositoryPath("crds/raftbackups.raft.crabmq.io.yaml"), "utf8"),
);
const version = crd.spec.versions[0];
const schema: Schema = version.schema.openAPIV3Schema;
const specSchema = schema.properties!["spec"]!;
const statusSchema = schema.properties!["status"]!;

const NODE_TERM = {
  matchExpressions: [{ key: "a", operator: "In" as const, values: ["b"] }],
  matchFields: [{ key: "metadata.name", operator: "In" as const, values: ["b"] }],
};
const SELECTOR = {
  matchLabels: { a: "b" },
  matchExpressions: [{ key: "a", operator: "In" as const, values: ["b"] }],
};
const POD_TERM = {
  topologyKey: "a",
  labelSelector: SELECTOR,
  namespaceSelector: SELECTOR,
  namespaces: ["a"],
};
const POD_AFFINITY = {
  requiredDuringSchedulingIgnoredDuringExecution: [POD_TERM],
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: POD_TERM }],
};

const LIMITS = { storage: "1Gi", watches: 1, callsPerSecond: 1 };

const VARIABLES = [
  {
    name: "A",
    value: "b",
    valueFrom: {
      secretKeyRef: { name: "x", key: "y", optional: true },
      configMapKeyRef: { name: "x", key: "y", optional: true },
    },
  },
];
const ACCESS = { prefix: "x", endpoint: "x", credentialsSecretName: "x", authoritySecretName: "x" };
const DESTINATION = {
  azure: { account: "x", container: "x", ...ACCESS },
  gcs: { bucket: "x", ...ACCESS },
  s3: {
    bucket: "x",
    prefix: "x",
    endpoint: "https://x",
    region: "x",
    forcePathStyle: true,
    credentialsSecretName: "x",
    authoritySecretName: "x",
    serverSideEncryption: "aws:kms" as const,
    kmsKeyId: "x",
  },
  volume: { claimName: "x", path: "x" },
};

/** Every field of the spec as the code knows it; the compiler asks for new ones here. */
const SPEC: DeepRequired<RaftClusterSpec> = {
  replicas: 1,
  image: "x",
  rollout: { canarySeconds: 1 },
  imagePullPolicy: "Always",
  imagePullSecrets: [{ name: "x" }],
  storage: {
    size: "1Gi",
    growUpTo: "2Gi",
    storageClassName: "x",
    resizePolicy: "Replace",
    retentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" },
  },
  resources: { requests: { cpu: "1" }, limits: { memory: "1Gi" } },
  podTemplate: {
    metadata: { labels: { a: "b" }, annotations: { a: "b" } },
    spec: {
      nodeSelector: { a: "b" },
      securityContext: { runAsUser: 1, runAsGroup: 1, fsGroup: 1 },
      tolerations: [
        { key: "a", operator: "Equal", value: "b", effect: "NoExecute", tolerationSeconds: 1 },
      ],
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [NODE_TERM] },
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: NODE_TERM }],
        },
        podAffinity: POD_AFFINITY,
        podAntiAffinity: POD_AFFINITY,
      },
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "a",
          whenUnsatisfiable: "DoNotSchedule",
          minDomains: 1,
          nodeAffinityPolicy: "Honor",
          nodeTaintsPolicy: "Honor",
          matchLabelKeys: ["b"],
          labelSelector: SELECTOR,
        },
      ],
      priorityClassName: "x",
    },
  },
  raft: { tickMs: 1, electionTicks: 1, heartbeatTicks: 1 },
  membership: {
    promotionMaxLagEntries: 1,
    joinTimeoutSeconds: 60,
    runAbandonedMembers: true,
    autoReplace: { failingDisks: true, unreachableAfterSeconds: 60 },
  },
  podDisruptionBudget: { enabled: true },
  terminationGracePeriodSeconds: 1,
  logLevel: "info",
  connectionsMax: 100,
  compaction: { maxAgeSeconds: 60, maxRevisions: 1000, maxReaderLagSeconds: 7200 },
  integrityChecks: { intervalSeconds: 60, bytesPerSecond: 1_048_576 },
  deletionProtection: true,
  paused: false,
  suspend: false,
  maxFormatVersion: 17,
  maxRulesVersion: 2,
  backup: {
    schedule: "0 3 * * *",
    timeZone: "UTC",
    destination: DESTINATION,
    encryption: { secretName: "x" },
    keep: 1,
    keepDays: 1,
    timeoutSeconds: 10,
    retries: 1,
    continuous: { days: 1 },
    trialRestore: "0 5 * * 0",
    whileStandby: true,
    suspend: false,
  },
  auth: {
    mode: "Require",
    certificates: ["x"],
    namespaceSelector: SELECTOR,
    defaultLimits: LIMITS,
    maxLimits: LIMITS,
    tenants: [{ namespace: "x", name: "x", maxLimits: LIMITS, suspend: true }],
    maxCertificateDays: 1,
    maxRetained: 1,
  },
  tls: {
    client: {
      mode: "Require",
      certificates: "Require",
      authoritySecretName: "x",
      otherSiteSecretName: "x",
    },
    peers: { enabled: true },
    secretName: "x",
    additionalNames: ["db.example.com"],
    issuerRef: { name: "x", kind: "Issuer", group: "cert-manager.io" },
  },
  bootstrap: {
    ifBackupsExist: "Wait",
    ignoreBackupsOf: ["x"],
    restore: {
      backupName: "x",
      source: DESTINATION,
      encryption: { secretName: "x" },
      path: "x",
      toTime: "x",
      toRevision: 1,
      timeline: "x",
      bumpRevision: 1,
      raiseRevisionAbove: 1,
      keepRevision: false,
      skipHashCheck: true,
    },
  },
  options: {
    "request-bytes-max": 1024,
    "slow-request-ms": 0,
    "audit-write-prefixes": "a/,b/",
    "proposals-pending-max": 1,
    "proposals-pending-bytes-max": 1024,
    "reads-pending-max": 1,
    "inbox-messages-max": 16,
    "connection-streams-max": 1,
    "stream-proposals-max": 1,
    "request-timeout-ms": 10,
    "log-retain-entries": 1,
    "log-retain-bytes": 65_536,
    "watch-progress-seconds": 1,
    "command-timeout-seconds": 0,
    "query-timeout-seconds": 0,
    "new-formats-after-seconds": 0,
    "persist-mode": "thread",
  },
  env: VARIABLES,
  auxiliaryPods: {
    labels: { a: "b" },
    annotations: { a: "b" },
    env: VARIABLES,
    resources: { requests: { cpu: "1" }, limits: { cpu: "1" } },
  },
  clientService: {
    type: "LoadBalancer",
    annotations: { a: "b" },
    ipFamilyPolicy: "PreferDualStack",
    appProtocol: "tcp",
    advertisedAddress: "db.example.com:2379",
  },
  metrics: { userLabels: "Names" },
  networkPolicy: {
    metrics: [
      {
        podSelector: SELECTOR,
        namespaceSelector: SELECTOR,
        ipBlock: { cidr: "10.0.0.0/8", except: [] },
      },
    ],
    clients: [
      {
        podSelector: SELECTOR,
        namespaceSelector: SELECTOR,
        ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] },
      },
    ],
  },
};

const STATUS: DeepRequired<RaftClusterStatus> = {
  observedGeneration: 1,
  phase: "Running",
  replicas: 1,
  readyReplicas: 1,
  selector: "a=b",
  image: "x",
  rollout: {
    phase: "Canary",
    templateHash: "x",
    image: "x",
    since: "2026-01-01T00:00:00Z",
    message: "x",
    tlsHash: "x",
    admittedUntil: "2026-01-01T00:00:00Z",
    testsImage: true,
    canary: { podName: "x", podUID: "x", transfers: 1, leads: true, since: "2026-01-01T00:00:00Z" },
    proven: { templateHash: "x", image: "x", hasCertificates: true, fields: "{}" },
  },
  nodeImages: { repository: "x", architectures: ["amd64"] },
  clusterID: "x",
  bootstrap: {
    destinationHash: "x",
    listedAt: "x",
    found: [{ clusterID: "x", time: "x", revision: 1, unchangedSince: "x", grows: true }],
    problem: "x",
    isRefused: true,
  },
  metricsKey: "0123456789abcdef0123456789abcdef",
  passedRevision: 3_000_000_000_000,
  formatVersion: 13,
  nextNodeID: "2",
  compaction: { maxAgeSeconds: 60, maxRevisions: 1000 },
  tls: {
    policy: { client: "Allow", clientCertificates: "None", peers: "Off" },
    peersByDefault: true,
  },
  auth: { mode: "Allow", lastAnonymousCall: { time: "x", method: "x", address: "x" } },
  storage: { fullest: "x", grownTo: "x" },
  backup: {
    schedule: "x",
    nextTime: "x",
    retryTime: "x",
    recoverableUntil: "x",
    folder: "x",
    lastSnapshotTime: "x",
    lastSuccessTime: "x",
    lastFailureTime: "x",
    message: "x",
  },
  archive: {
    folder: "x",
    recoverableFrom: "x",
    recoverableUntil: "x",
    reason: "x",
    message: "x",
    periods: [{ from: "x", until: "x", fromRevision: 1, untilRevision: 1, timeline: "x" }],
    byRevisionOnly: [{ from: "x", until: "x", fromRevision: 1, untilRevision: 1, timeline: "x" }],
    gaps: [{ from: "x", until: "x" }],
    oldestKept: "x",
    targetRevision: 1,
    trialRestore: { schedule: "x", nextTime: "x", jobName: "x" },
    requestedTrial: { id: "x", jobName: "x" },
    lastTrialRestore: { time: "x", succeeded: true, message: "x", snapshot: "x", revision: 1 },
  },
  earlierArchives: [{ folder: "x", recoverableFrom: "x", recoverableUntil: "x" }],
  leader: { nodeID: "1", podName: "x", term: "1" },
  members: [
    {
      nodeID: "1",
      podName: "x",
      ordinal: 0,
      address: "x",
      role: "Voter",
      ready: true,
      storeID: "x",
      machine: "x",
      notReadyReason: "it is receiving a snapshot",
      lagEntries: 1,
      volume: { usedBytes: 1, capacityBytes: 2 },
      lastScrubTime: "x",
      repairedValues: 1,
    },
  ],
  quorum: {
    voters: 1,
    healthyVoters: 1,
    required: 1,
    faultTolerance: 0,
    machineFaultTolerance: 0,
  },
  operation: {
    type: "AddMember",
    phase: "Joining",
    nodeID: "1",
    ordinal: 0,
    storeID: "x",
    volumeUID: "x",
    staleVolumeUID: "x",
    abandonedBecause: "x",
    startedAt: "x",
  },
  operator: { name: "x", seenAt: "x" },
  upcomingPods: [{ ordinal: 4, volumeUID: "uid", cancelled: true }],
  joinTimeout: { generation: 1, attempts: 1, retryAt: "x", message: "x" },
  replacements: {
    unreachable: [{ nodeID: "1", time: "x" }],
    failedDisk: { firstNodeID: "2", time: "x" },
    volumeChange: { storageClassName: "x", size: "1Gi", firstNodeID: "2" },
  },
  move: { podName: "x", podUID: "x", machine: "x", startedAt: "x" },
  rotation: {
    unfinished: ["users-ca"],
    id: "r1",
    credentials: ["admin-token"],
    phase: "Trusting",
    since: "2026-01-01T00:00:00Z",
    message: "waiting",
    cause: "x",
    continuesAt: "2026-01-01T00:00:00Z",
  },
  restore: {
    id: "a1",
    phase: "Undoing",
    since: "2026-01-01T00:00:00Z",
    message: "m",
    clusterID: "new",
    replacedClusterID: "old",
    replacedRevision: 9,
    ordinal: 3,
    firstOrdinal: 0,
    size: 3,
    volumeUID: "v",
    storeID: "s",
    report: {
      backupRevision: 2,
      revision: 3_000_000_000_000,
      stateMachine: "a row state machine with rules of version 1",
      disabledUsers: ["a/b"],
      missingTenants: ["tenants/a/c/"],
      origin: "cluster a",
      authMode: "Off",
      savedAt: "2026-01-01T00:00:00Z",
      fileTime: "2026-01-01T00:00:00Z",
      bytes: 5_000_000_000,
      warnings: ["w"],
      accessWarnings: 1,
    },
    access: {
      state: "Carried",
      podName: "demo-0",
      readAt: "2026-01-01T00:00:00Z",
      version: "v",
      isCurrent: true,
      differences: ["d"],
      silentSince: "2026-01-01T00:00:00Z",
      isFinal: true,
    },
    targetRevision: 9,
    unreachable: ["demo-1"],
    failure: "f",
  },
  recovery: {
    podName: "x",
    storeID: "x",
    clusterID: "x",
    abandonedClusterID: "x",
    down: ["x"],
    startedAt: "x",
  },
  certificatesIssued: true,
  missingSecrets: ["x"],
  supportsStartOrdinal: true,
  abandoned: {
    clusterIDs: ["x"],
    survivorUID: "x",
    volumes: [{ name: "x", uid: "x", ordinal: 0 }],
  },
  conditions: [
    {
      type: "Ready",
      status: "True",
      reason: "x",
      message: "x",
      observedGeneration: 1,
      lastTransitionTime: "x",
    },
  ],
};

type DeepRequired<T> = T extends readonly (infer E)[]
  ? readonly DeepRequired<E>[]
  : T extends object
    ? { readonly [K in keyof T]-?: DeepRequired<Exclude<T[K], undefined>> }
    : T;

/** Fields of a value that the schema does not have: the API server would drop them in silence. */
function unknownFields(value: unknown, at: Schema, path: string): readonly string[] {
  if (Array.isArray(value)) {
    return value.flatMap((element) => unknownFields(element, at.items ?? {}, `${path}[]`));
  }
  if (typeof value !== "object" || value === null) {
    return [];
  }
  return Object.entries(value).flatMap(([key, inner]) => {
    const next = at.properties?.[key] ?? at.additionalProperties;
    return next === undefined ? [`${path}.${key}`] : unknownFields(inner, next, `${path}.${key}`);
  });
}

describe("the definition of RaftCluster", () => {
  it("is of the group, version and names that the code uses", () => {
    expect(crd.metadata.name).toBe(`${PLURAL}.${API_GROUP}`);
    expect(crd.spec.group).toBe(API_GROUP);
    expect(version.name).toBe(API_VERSION);
    expect(crd.spec.names).toMatchObject({
      kind: KIND,
      plural: PLURAL,
      shortNames: ["raft"],
      categories: ["all"],
    });
  });

  it("has every field of the spec that the code reads", () => {
    expect(unknownFields(SPEC, specSchema, "spec")).toEqual([]);
  });

  it("has no field that the code does not act on", () => {
    expect(Object.keys(specSchema.properties ?? {}).sort()).toEqual(Object.keys(SPEC).sort());
  });

  it("has every field of the status that the operator writes", () => {
    expect(unknownFields(STATUS, statusSchema, "status")).toEqual([]);
    expect(Object.keys(statusSchema.properties ?? {}).sort()).toEqual(Object.keys(STATUS).sort());
  });

  it("has a text for every field, which `kubectl explain` prints", () => {
    expect(fieldsWithoutText(specSchema, "spec")).toEqual([]);
    expect(fieldsWithoutText(statusSchema, "status")).toEqual([]);
  });

  it("leaves the metadata to Kubernetes, which takes no definition that describes it", () => {
    expect(schema.properties?.["metadata"]).toEqual({ type: "object" });
  });

  it("can be scaled, selects pods, and keeps conditions by type", () => {
    expect(version.subresources).toEqual({
      status: {},
      scale: {
        specReplicasPath: ".spec.replicas",
        statusReplicasPath: ".status.replicas",
        labelSelectorPath: ".status.selector",
      },
    });
    expect(statusSchema.properties?.["conditions"]?.["x-kubernetes-list-map-keys"]).toEqual([
      "type",
    ]);
  });

  it.each(["raftclusters", "raftbackups", "raftusers", "raftmirrors"])(
    "keeps %s when Helm, Argo CD or Flux removes the operator",
    (plural) => {
      const { metadata } = parse(
        readFileSync(repositoryPath(`crds/${plural}.${API_GROUP}.yaml`), "utf8"),
      );

      expect(metadata.annotations).toMatchObject({
        "helm.sh/resource-policy": "keep",
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        "kustomize.toolkit.fluxcd.io/prune": "disabled",
      });
    },
  );

  it("has the same destinations for a schedule as for one backup", () => {
    const { destination } = backupCrd.spec.versions[0].schema.openAPIV3Schema.properties.spec
      .properties as { destination: object };
    const scheduled = specSchema.properties?.["backup"]?.properties?.["destination"];

    expect(scheduled).toEqual({ ...destination, description: "Where the backups are kept." });
  });

  const rules: {
    readonly rule: string;
    readonly message?: string;
    readonly optionalOldSelf?: boolean;
  }[] = [];
  JSON.stringify(crd, (key, value) => {
    if (key === "x-kubernetes-validations") {
      rules.push(...value);
    }
    return value;
  });

  /**
   * The API server may check the whole resource at each write of its status, so a further rule here
   * would shut out those that were stored with what it refuses. It begins with `unchanged()`
   * instead.
   */
  it("has only these rules that a stored resource must keep too", () => {
    const DESTINATION_RULES = [
      "must have exactly one of s3, azure, gcs and volume",
      // This rule came together with its fields, so no stored resource can break it.
      "cannot have kmsKeyId together with serverSideEncry",
      "must be the name of a bucket; give a folder in it ",
      "must be a URL such as https://minio.storage:9000",
      // These rules came together with their fields too.
      "must be the name of a storage account: 3 to 24 low",
      "must be the name of a container: 3 to 63 lower-cas",
      "must be a URL without a user or a query, such as h",
      "must be the name of a bucket: at least 3 lower-cas",
      "must be a URL without a user or a query, such as h",
      "must not contain the path segment ..",
    ];
    const strict = rules.filter(({ rule, optionalOldSelf }) => {
      return optionalOldSelf !== true && !rule.includes("oldSelf");
    });

    expect(strict.map(({ message }) => message?.slice(0, 50))).toEqual([
      "metadata.name must have at most 40 characters: nam",
      "metadata.name must start with a letter and hold on",
      "spec.tls.client.certificates needs spec.tls.client",
      "spec.bootstrap.ifBackupsExist is Restore, which ne",
      "spec.replicas must be from 1 to 9, or 0 to suspend",
      "spec.image must be an image reference without whit",
      "spec.storage.growUpTo must be at least spec.storag",
      "spec.storage.growUpTo needs volumes that can be ex",
      "spec.storage.size must be a positive quantity, suc",
      "spec.storage.growUpTo must be a positive quantity,",
      "must have no such key: keys under raft.crabmq.io/ ",
      "must have no such key: a key must be a name of at ",
      "must have no such key: keys under raft.crabmq.io/ ",
      "must have no such key: a key must be a name of at ",
      "spec.auxiliaryPods.labels must not set app.kuberne",
      "must have no such key: keys under raft.crabmq.io/ ",
      "must have no such key: a key must be a name of at ",
      "must have no such key: keys under raft.crabmq.io/ ",
      "must have no such key: a key must be a name of at ",
      "spec.auxiliaryPods.env cannot have a name that beg",
      "spec.auxiliaryPods.env must have value or valueFro",
      "spec.raft.electionTicks must be at least 5 times s",
      // No release has stored this field without them.
      "spec.compaction.maxAgeSeconds must be 0, which is ",
      "spec.compaction.maxRevisions must be 0, which is n",
      "spec.compaction.maxReaderLagSeconds must be 0, whi",
      "spec.integrityChecks.intervalSeconds must be 0, wh",
      "spec.integrityChecks.bytesPerSecond must be from 1",
      "spec.backup.continuous needs destination.s3, azure",
      "spec.backup has both continuous and keepDays: cont",
      "spec.backup.schedule must have five fields: minute",
      ...DESTINATION_RULES,
      "spec.backup.trialRestore must have five fields: mi",
      "spec.bootstrap.restore must have either backupName",
      "spec.bootstrap.restore must have both source and p",
      "spec.bootstrap.restore has both toTime and toRevis",
      "spec.bootstrap.restore.keepRevision cannot be comb",
      "spec.bootstrap.restore.toTime needs a path that en",
      "spec.bootstrap.restore.timeline needs a path that ",
      ...DESTINATION_RULES,
      "must not contain the path segment ..",
      "spec.tls.client.certificates can only be Require i",
      "spec.tls has both issuerRef and secretName: name o",
      "spec.env cannot have POD_NAME, POD_NAMESPACE or a ",
      "spec.env must have value or valueFrom for a variab",
      "spec.clientService.advertisedAddress must be a hos",
      "must be a name of at most 64 lower-case letters, d",
      "an entry of matchExpressions must have values for ",
      "must be a quantity from 1Ki to 1Pi",
      "must be a quantity from 1Ki to 1Pi",
      "must be a quantity from 1Ki to 1Pi",
    ]);
  });

  it("has a policy beside it for what no rule of a definition sees, all of it in resources", () => {
    const file = repositoryPath("crds/raftclusters-policy.yaml");
    const [policy, binding] = parseAllDocuments(readFileSync(file, "utf8")).map((one) =>
      one.toJS(),
    );

    expect(binding.spec).toEqual({ policyName: policy.metadata.name, validationActions: ["Deny"] });
    // As the API server stores it: Helm 4 takes any difference for a change by somebody else.
    expect(policy.spec.matchConstraints).toEqual({
      matchPolicy: "Equivalent",
      namespaceSelector: {},
      objectSelector: {},
      resourceRules: [
        {
          apiGroups: [API_GROUP],
          apiVersions: [API_VERSION],
          resources: [PLURAL],
          operations: ["CREATE", "UPDATE"],
          scope: "*",
        },
      ],
    });
    expect(policy.spec.validations.length).toBeGreaterThan(10);
    for (const { expression, message } of policy.spec.validations) {
      expect(expression).not.toMatch(/\b(self|oldSelf)\b/);
      // `whyNotMeetingPolicy` looks only at the members' resources. Where there is no policy,
      // the API server refuses wrong resources of auxiliary pods in their Job or Deployment.
      expect(message).toMatch(/^spec\.(auxiliaryPods\.)?resources\S* must /);
    }
  });

  it("gives a reason for every rule", () => {
    expect(rules.length).toBeGreaterThan(10);
    for (const { rule, message } of rules) {
      expect(message, rule).toMatch(/^\S.{20,}/);
    }
  });
});

function fieldsWithoutText(field: Schema, path: string): readonly string[] {
  const { properties = {}, items } = field;
  return [
    ...((field.description ?? "") === "" ? [path] : []),
    ...Object.entries(properties).flatMap(([name, inner]) =>
      fieldsWithoutText(inner, `${path}.${name}`),
    ),
    // An entry of a list has the list's text; its own fields need theirs.
    ...(items === undefined
      ? []
      : fieldsWithoutText({ description: "an entry", ...items }, `${path}[]`)),
  ];
}
