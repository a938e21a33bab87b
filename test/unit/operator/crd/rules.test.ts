import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { RESOURCE_SCHEMA } from "../../../../src/gen/raftcluster.js";
import { evaluate } from "../../../../src/operator/crd/rules.ts";
import { isJsonObject, withDefaults } from "../../../../src/operator/crd/schema.ts";
import { listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { ACCEPTED, REFUSED } from "../../../suites/e2e/field-table.ts";
import { POD_FIELD_FORMS } from "../../../suites/e2e/pod-fields.ts";

const CLUSTER = "RaftCluster.spec";
const USER = "RaftUser.spec";
const MIRROR = "RaftMirror.spec";
const DESTINATION = "RaftBackup.spec.destination";
const TENANT = {
  clusterName: "a",
  access: "Tenant",
  authentication: { type: "Certificate" },
  retentionPolicy: { whenDeleted: "Retain" },
};
const ROOT = { ...TENANT, access: "Root" };
const DELETING = { retentionPolicy: { whenDeleted: "Delete" } };
const S3 = { s3: { bucket: "b" } };
const VOLUME = { volume: { claimName: "c" } };
const ONLY_CLUSTER = { clusterName: "a", timeoutSeconds: 60 };
const BACKUP = { ...ONLY_CLUSTER, destination: S3 };
const FOLDER = { source: S3, path: "a/" };
const SPREAD = {
  topologyKey: "zone",
  whenUnsatisfiable: "DoNotSchedule",
  labelSelector: { matchLabels: { a: "b" } },
};
const TIME = "2026-01-01T00:00:00Z";

/**
 * Values for the rules that the tables of the e2e suite do not cover. For a rule about changes, the
 * accepted value is also the previous one.
 */
const PAIRS: readonly (readonly [path: string, accepted: unknown, refused: unknown])[] = [
  ["RaftBackup", { metadata: { name: "a".repeat(56) } }, { metadata: { name: "a".repeat(57) } }],
  ["RaftBackup.spec", BACKUP, { ...BACKUP, destination: VOLUME }],
  ["RaftBackup.spec", BACKUP, ONLY_CLUSTER],
  ["RaftBackup.spec", ONLY_CLUSTER, BACKUP],
  [DESTINATION, S3, { ...S3, ...VOLUME }],
  [
    `${DESTINATION}.s3`,
    { kmsKeyId: "k", serverSideEncryption: "aws:kms" },
    { kmsKeyId: "k", serverSideEncryption: "AES256" },
  ],
  [`${DESTINATION}.s3.bucket`, "a", "a/b"],
  [`${DESTINATION}.s3.endpoint`, "https://minio:9000", "minio:9000"],
  [`${DESTINATION}.azure.account`, "acme1", "acme.test"],
  [`${DESTINATION}.azure.container`, "a-b", "a--b"],
  [`${DESTINATION}.azure.endpoint`, "http://azurite:10000/acme", "https://a.test/?sig=s"],
  [`${DESTINATION}.gcs.bucket`, "a.b_c", "gs://abc"],
  [`${DESTINATION}.volume.path`, "a/..b", "a/../b"],
  [MIRROR, { clusterName: "a" }, { clusterName: "b" }],
  [MIRROR, { clusterName: "a", tenant: "a/b" }, { clusterName: "a" }],
  [`${MIRROR}.tenant`, "team-a/vc1", "vc1"],
  [`${MIRROR}.source`, { prefix: "/a/" }, { prefix: "/a/", tenant: "a/b" }],
  [`${MIRROR}.source.endpoints`, ["http://a:1", "http://b:1"], ["http://a:1", "https://b:1"]],
  [`${MIRROR}.source.endpoints`, ["https://[::1]:65535"], ["https://a:65536"]],
  [`${MIRROR}.source.endpoints`, ["https://a:2379/"], ["https://a:2379,https://b:2379"]],
  [`${MIRROR}.scratch.size`, "10Gi", "10"],
  ["RaftCluster.metadata.namespace", "team-a", "Team"],
  ["RaftCluster.metadata.labels", { a: "b" }, { "a b": "c d" }],
  ["RaftCluster.metadata.annotations", { "A.b/c": "d" }, { "a b": "c".repeat(262_144) }],
  [
    `${CLUSTER}.auxiliaryPods`,
    { labels: { a: "b" } },
    { labels: { "app.kubernetes.io/name": "b" } },
  ],
  [`${CLUSTER}.auxiliaryPods.env`, [{ name: "NO_PROXY" }], [{ name: "RAFT_A" }]],
  [`${CLUSTER}.auxiliaryPods.resources.limits`, { cpu: 1 }, { "example.com/gpu": 1 }],
  [`${CLUSTER}.compaction.maxAgeSeconds`, 60, 59],
  [`${CLUSTER}.compaction.maxRevisions`, 1000, 999],
  [`${CLUSTER}.compaction.maxReaderLagSeconds`, 60, 59],
  [`${CLUSTER}.integrityChecks.intervalSeconds`, 60, 59],
  [`${CLUSTER}.integrityChecks.bytesPerSecond`, 2 ** 20, 2 ** 20 - 1],
  [
    `${CLUSTER}.podTemplate.metadata.annotations`,
    { "seccomp.security.alpha.kubernetes.io/pod": "runtime/default" },
    { "seccomp.security.alpha.kubernetes.io/pod": "unconfined" },
  ],
  [
    `${CLUSTER}.podTemplate.spec.topologySpreadConstraints`,
    [{ ...SPREAD, matchLabelKeys: ["b"] }],
    [{ ...SPREAD, matchLabelKeys: ["a"] }],
  ],
  [
    `${CLUSTER}.podTemplate.spec.topologySpreadConstraints`,
    [{ topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", matchLabelKeys: ["b"] }],
    [
      {
        topologyKey: "zone",
        whenUnsatisfiable: "DoNotSchedule",
        matchLabelKeys: ["raft.crabmq.io/cluster"],
      },
    ],
  ],
  [
    `${CLUSTER}.podTemplate.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution`,
    [{ topologyKey: "zone", namespaces: ["a"] }],
    [{ topologyKey: "zone", namespaces: ["A"] }],
  ],
  [`${CLUSTER}.image`, "a:1", "a 1"],
  [
    `${CLUSTER}.backup`,
    { continuous: {}, destination: S3 },
    { continuous: {}, destination: VOLUME, keepDays: 1 },
  ],
  [`${CLUSTER}.backup.schedule`, "0 3 * * *", "0 3 * *"],
  [`${CLUSTER}.bootstrap.restore`, { backupName: "a" }, { backupName: "a", source: S3 }],
  [
    `${CLUSTER}.bootstrap.restore`,
    { ...FOLDER, toTime: TIME },
    { ...FOLDER, path: "a", toTime: TIME, toRevision: 1 },
  ],
  [
    `${CLUSTER}.bootstrap.restore`,
    { ...FOLDER, timeline: "1" },
    { ...FOLDER, path: "a", timeline: "1" },
  ],
  [
    `${CLUSTER}.bootstrap.restore`,
    { ...FOLDER, keepRevision: true },
    { ...FOLDER, keepRevision: true, raiseRevisionAbove: 0 },
  ],
  [
    `${CLUSTER}.tls`,
    { client: { certificates: "Require", mode: "Require" } },
    { client: { certificates: "Require" } },
  ],
  [`${CLUSTER}.tls`, { issuerRef: {} }, { issuerRef: {}, secretName: "a" }],
  [`${CLUSTER}.env`, [{ name: "A", value: "" }], [{ name: "POD_NAME", value: "", valueFrom: {} }]],
  [`${CLUSTER}.clientService.advertisedAddress`, "a:1", "a"],
  [`${CLUSTER}.auth.certificates`, ["a.b"], ["A"]],
  [
    `${CLUSTER}.auth.namespaceSelector`,
    { matchExpressions: [{ operator: "In", values: ["a"] }] },
    { matchExpressions: [{ operator: "In" }] },
  ],
  [`${CLUSTER}.auth.defaultLimits.storage`, "1Ki", "1023"],
  [`${CLUSTER}.auth.maxLimits.storage`, "1Pi", "2Pi"],
  [`${USER}.limits.storage`, "1Gi", "much"],
  [USER, { ...TENANT, clusterNamespace: "a" }, { ...TENANT, clusterNamespace: "b" }],
  [USER, { ...TENANT, access: "Ranges", ranges: [{ key: "a" }] }, { ...TENANT, access: "Ranges" }],
  [USER, { ...TENANT, limits: { storage: "1Gi" } }, { ...ROOT, limits: { storage: "1Gi" } }],
  [USER, { ...TENANT, ...DELETING }, { ...ROOT, ...DELETING }],
  [
    USER,
    { ...ROOT, secret: { authorityKey: true } },
    { ...TENANT, secret: { authorityKey: true } },
  ],
  [
    USER,
    { ...ROOT, secret: { authorityKey: true, copies: { a: "ca.key" } } },
    { ...ROOT, secret: { copies: { a: "ca.key" } } },
  ],
  [`${USER}.clusterName`, "a-b", "a.b"],
  [`${USER}.ranges`, [{ prefix: "" }], [{ prefix: "a", key: "a" }]],
  [`${USER}.ranges`, [{ key: "a", end: "b" }], [{ key: "b", end: "a" }]],
  [
    `${USER}.authentication`,
    { type: "Password", passwordSecretName: "a" },
    { type: "Certificate", passwordSecretName: "a" },
  ],
  [
    `${USER}.authentication`,
    { type: "Certificate", certificateDays: 1 },
    { type: "Password", certificateDays: 1 },
  ],
  [`${USER}.secret.name`, "a.b", "../a"],
  [`${USER}.secret.copies`, { ".a": "ca.crt" }, { "..": "ca.crt" }],
  [`${USER}.secret.copies`, { a: "ca.crt" }, { password: "ca.crt" }],
];

interface FoundRule {
  readonly path: string;
  readonly rule: string;
  readonly message: string;
  readonly isAboutChange: boolean;
}

/** Finds the rules in the schema of an installed CRD, or in a generated schema. */
function rulesIn(schema: unknown, path: string): readonly FoundRule[] {
  if (!isJsonObject(schema)) {
    return [];
  }
  const own = [...listAt(schema, "x-kubernetes-validations"), ...listAt(schema, "rules")].map(
    (one) => {
      const rule = textAt(one, "rule") ?? "";
      const isAlways = valueAt(one, "optionalOldSelf") === true || textAt(one, "when") === "always";
      return {
        path,
        rule,
        message: textAt(one, "message") ?? "",
        isAboutChange: rule.includes("oldSelf") && !isAlways,
      };
    },
  );
  return [
    ...own,
    ...Object.entries(schema["properties"] ?? {}).flatMap(([name, inner]) =>
      rulesIn(inner, `${path}.${name}`),
    ),
    ...rulesIn(schema["items"] ?? schema["additionalProperties"], `${path}.*`),
  ];
}

const RULES = [
  ...readdirSync("crds")
    .flatMap((file) => parseAllDocuments(readFileSync(`crds/${file}`, "utf8")))
    .map((document): unknown => document.toJS())
    .flatMap((crd) =>
      listAt(crd, "spec", "versions").flatMap((version) =>
        rulesIn(
          valueAt(version, "schema", "openAPIV3Schema"),
          textAt(crd, "spec", "names", "kind") ?? "",
        ),
      ),
    ),
  // The generated schema adds the rules for metadata and those of the admission policy.
  ...rulesIn(RESOURCE_SCHEMA, "RaftCluster"),
];

interface Example {
  readonly path: string;
  readonly value: unknown;
  readonly before?: unknown;
}

function clusterOf({
  name = "a",
  spec,
}: {
  readonly name?: string;
  readonly spec: unknown;
}): Example {
  return {
    path: "RaftCluster",
    value: withDefaults(RESOURCE_SCHEMA, { metadata: { name }, spec }),
  };
}

const GOOD: readonly Example[] = [
  ...[...ACCEPTED, ...POD_FIELD_FORMS.filter(({ verdict }) => verdict === "accepted")].map(
    clusterOf,
  ),
  ...PAIRS.map(([path, value]) => ({ path, value, before: structuredClone(value) })),
];
const BAD_PAIRS = PAIRS.map(([path, before, value]) => ({ path, value, before }));
const BAD: readonly Example[] = [
  ...[...REFUSED, ...POD_FIELD_FORMS.filter(({ verdict }) => verdict === "refused")].map(clusterOf),
  ...BAD_PAIRS,
];

/** Evaluates a rule for each part of the example that it applies to. */
function verdictsOf(found: FoundRule, { path, value, before }: Example): readonly string[] {
  if (value === undefined || (found.isAboutChange && before === undefined)) {
    return [];
  }
  if (found.path === path) {
    return [evaluate(found.rule, value, found.isAboutChange ? before : undefined)];
  }
  if (!found.path.startsWith(`${path}.`)) {
    return [];
  }
  const [name = ""] = found.path.slice(path.length + 1).split(".");
  const parts: readonly unknown[] =
    name === "*" ? Object.values(value ?? {}) : [valueAt(value, name)];
  return parts.flatMap((part) =>
    verdictsOf(found, { path: `${path}.${name}`, value: part, before: valueAt(before, name) }),
  );
}

it("lets only keepForever change in a RaftBackup", () => {
  const [found] = RULES.filter(({ path }) => path === "RaftBackup.spec");
  const { properties } = parse(readFileSync("crds/raftbackups.raft.crabmq.io.yaml", "utf8")).spec
    .versions[0].schema.openAPIV3Schema.properties.spec;
  const changeable = Object.keys(properties).filter(
    (field) => evaluate(found!.rule, { ...BACKUP, [field]: 7 }, BACKUP) === "kept",
  );

  expect(changeable).toEqual(["keepForever"]);
});

it("finds the rules of all CRDs", () => {
  expect(RULES.map(({ path }) => path)).toEqual(
    expect.arrayContaining([CLUSTER, USER, DESTINATION]),
  );
});

// A rule that several fields share is evaluated with the examples of all of them.
it.each(
  [...new Map(RULES.map((found) => [found.rule, found])).values()].map(
    ({ path, message, rule }) => [path, message, rule],
  ),
)("evaluates a rule of %s with an accepted and a refused value: %s", (_path, _message, rule) => {
  const uses = RULES.filter((found) => found.rule === rule);
  const verdicts = (examples: readonly Example[]): readonly string[] => [
    ...new Set(uses.flatMap((found) => examples.flatMap((one) => verdictsOf(found, one)))),
  ];

  expect(verdicts(GOOD), "a new rule needs a row in PAIRS").toEqual(["kept"]);
  expect(verdicts(BAD), "a new rule needs a row in PAIRS").toContain("broken");
});

it.each(BAD_PAIRS)("refuses the value of row %# for $path", (example) => {
  const verdicts = RULES.flatMap((found) => verdictsOf(found, example));

  expect(verdicts).toContain("broken");
  expect(verdicts).not.toContain("unclear");
});
