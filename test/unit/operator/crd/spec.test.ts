import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import { POD_FIELD_FORMS } from "../../../suites/e2e/pod-fields.ts";
import { parseManifest } from "../../../../src/operator/crd/spec.ts";

function manifest(spec: unknown = {}, metadata: unknown = { name: "demo" }): unknown {
  return { apiVersion: "raft.crabmq.io/v1alpha1", kind: "RaftCluster", metadata, spec };
}

function problemsOf(value: unknown): readonly string[] {
  const result = parseManifest(value);
  return result.kind === "invalid" ? result.problems.map(({ message }) => message) : [];
}

function specOf(spec: unknown): RaftClusterSpec {
  const result = parseManifest(manifest(spec));
  if (result.kind === "invalid") {
    throw new Error(result.problems[0]?.message);
  }
  return result.manifest.spec;
}

describe("a manifest", () => {
  it("gets the definition's defaults", () => {
    const result = parseManifest(manifest());

    expect(result).toEqual({
      kind: "manifest",
      manifest: {
        metadata: { name: "demo", namespace: "default", labels: {}, annotations: {} },
        spec: {
          replicas: 3,
          imagePullPolicy: "IfNotPresent",
          storage: {
            size: "10Gi",
            retentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" },
          },
          resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
          raft: { tickMs: 100, electionTicks: 10, heartbeatTicks: 1 },
          membership: { promotionMaxLagEntries: 1000, joinTimeoutSeconds: 600 },
          podDisruptionBudget: { enabled: true },
          terminationGracePeriodSeconds: 60,
          logLevel: "info",
          paused: false,
        },
      },
    });
  });

  it("keeps what is set, beside the defaults of the fields next to it", () => {
    const result = parseManifest(
      manifest({ storage: { retentionPolicy: { whenDeleted: "Delete" } }, raft: { tickMs: 50 } }),
    );

    expect(result).toMatchObject({
      manifest: {
        spec: {
          storage: {
            size: "10Gi",
            retentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" },
          },
          raft: { tickMs: 50, electionTicks: 10, heartbeatTicks: 1 },
        },
      },
    });
  });

  it("takes an empty mapping for a field that is not set", () => {
    const set = { resources: null, storage: { size: null }, image: null, podTemplate: null };

    expect(parseManifest(manifest(set))).toEqual(parseManifest(manifest({})));
  });

  it("tells again of a value that was stored only once it is changed", () => {
    const stored = { ...specOf({}), podTemplate: { metadata: { labels: { a: "b c" } } } };
    const scaled = manifest({ ...stored, replicas: 5 });

    expect(problemsOf(scaled)).toHaveLength(1);
    expect(parseManifest(scaled, { spec: stored })).toMatchObject({
      manifest: { spec: { replicas: 5 } },
    });
    const changed = manifest({ ...stored, podTemplate: { metadata: { labels: { a: "c d" } } } });
    expect(parseManifest(changed, { spec: stored })).toMatchObject({ kind: "invalid" });
  });

  it.each([
    [{ replicas: 10 }, "spec.replicas must be from 1 to 9, or 0 to suspend the cluster, found 10"],
    [{ replicas: 1.5 }, "spec.replicas must be a whole number, found 1.5"],
    [{ replicas: "1" }, 'spec.replicas must be a whole number, found "1"'],
    [{ image: "a b" }, /^spec.image must be an image reference without white space/],
    [{ image: "" }, /^spec.image must be an image reference/],
    [{ image: 1 }, "spec.image must be a text, found 1"],
    [
      { imagePullPolicy: "Often" },
      'spec.imagePullPolicy must be one of Always, IfNotPresent, Never, found "Often"',
    ],
    [{ imagePullSecrets: [{}] }, "spec.imagePullSecrets[0].name is missing"],
    [{ imagePullSecrets: {} }, "spec.imagePullSecrets must be a list, found {}"],
    [{ storage: { size: "a lot" } }, /^spec.storage.size must be a positive quantity/],
    [{ storage: { size: "0" } }, /^spec.storage.size must be a positive quantity/],
    [
      { storage: { storageClassName: "" } },
      /^spec.storage.storageClassName must be a string that is not empty/,
    ],
    [
      { storage: { retentionPolicy: { whenDeleted: "Maybe" } } },
      /whenDeleted must be one of Retain, Delete/,
    ],
    [{ storage: [] }, "spec.storage must be an object, found []"],
    [
      { resources: { limits: { memory: "100Mi" } } },
      "spec.resources.limits.memory must be at least 256Mi",
    ],
    [{ resources: { limits: { cpu: "x" } } }, /limits.cpu must be a quantity/],
    [
      { resources: { limits: { cpu: 1 }, requests: { cpu: "1500m" } } },
      'spec.resources.requests must not be above spec.resources.limits, found {"cpu":"1500m"}',
    ],
    [
      { podTemplate: { metadata: { labels: { "raft.crabmq.io/cluster": "x" } } } },
      /labels must have no such key, found {"raft.crabmq.io\/cluster":"x"}: .* the operator's own/,
    ],
    [
      { podTemplate: { metadata: { labels: { "-": "x" } } } },
      /labels must have no such key, found {"-":"x"}/,
    ],
    [
      { podTemplate: { metadata: { labels: { a: "-" } } } },
      /labels.a must be a label value, at most 63 letters/,
    ],
    [
      { podTemplate: { spec: { tolerations: [{ operator: "Like" }] } } },
      /operator must be one of Exists, Equal/,
    ],
    [
      { podTemplate: { spec: { containers: [] } } },
      /^spec.podTemplate.spec.containers is an unknown field/,
    ],
    [
      {
        podTemplate: {
          spec: {
            topologySpreadConstraints: [
              { maxSkew: 0, topologyKey: "z", whenUnsatisfiable: "DoNotSchedule" },
            ],
          },
        },
      },
      /maxSkew must be a whole number of at least 1/,
    ],
    [{ raft: { tickMs: 1 } }, "spec.raft.tickMs must be a whole number from 10 to 10000, found 1"],
    [{ raft: { heartbeatTicks: 3 } }, /^spec.raft.electionTicks must be at least 5 times/],
    [{ raft: { heartbeatTicks: "x" } }, /^spec.raft.heartbeatTicks must be a whole number/],
    [
      { podDisruptionBudget: { enabled: "yes" } },
      'spec.podDisruptionBudget.enabled must be true or false, found "yes"',
    ],
    [{ terminationGracePeriodSeconds: 5 }, /from 10 to 3600, found 5/],
    [{ logLevel: "loud" }, /^spec.logLevel must be one of/],
    [{ connectionsMax: 99 }, /^spec.connectionsMax must be a whole number from 100 to 100000/],
    [
      { compaction: { maxAgeSeconds: 1 } },
      "spec.compaction.maxAgeSeconds must be 0, which is no limit, or from 60 to 315360000",
    ],
    [
      { compaction: { maxRevisions: 999 } },
      "spec.compaction.maxRevisions must be 0, which is no limit, or from 1000 to 1000000000000",
    ],
    [{ compaction: { maxAge: "1h" } }, /^spec.compaction.maxAge is an unknown field/],
    [{ paused: 1 }, "spec.paused must be true or false, found 1"],
    [
      { tls: { client: { certificates: "Require", authoritySecretName: "x" } } },
      /^spec.tls.client.certificates can only be Require if spec.tls.client.mode is Require too/,
    ],
    [
      { tls: { client: { certificates: "Optional" } } },
      /^spec.tls.client.certificates needs spec.tls.client.authoritySecretName/,
    ],
    [{ auth: { mode: "Never" } }, /^spec.auth.mode must be one of Off, Allow, Require/],
    [
      { auth: { certificates: ["Team A"] } },
      /^spec.auth.certificates.0. must be a name of at most 64 lower-case letters/,
    ],
    [{ replica: 1 }, /^spec.replica is an unknown field: spec has replicas,/],
    [[], "spec must be an object, found []"],
    [undefined, "spec is missing"],
  ])("with spec %j is refused with a sentence", (spec, message) => {
    const value = { ...(manifest() as object), spec };
    const problems = problemsOf(value);

    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatch(message);
  });

  it.each([
    [null, /^manifest must be an object of kind RaftCluster/],
    [{ ...(manifest() as object), kind: "Pod" }, 'kind must be RaftCluster, found "Pod"'],
    [
      { ...(manifest() as object), apiVersion: "v1" },
      /^apiVersion must be raft.crabmq.io\/v1alpha1/,
    ],
    [{ ...(manifest() as object), data: {} }, /^data is an unknown field/],
    [manifest({}, {}), /^metadata.name must start with a letter/],
    [manifest({}, { name: "9lives" }), /^metadata.name must start with a letter/],
    [
      manifest({}, { name: "a".repeat(41) }),
      /^metadata.name must have at most 40 characters, found "a{41}"/,
    ],
    [manifest({}, { name: "a", namespace: "../x" }), /^metadata.namespace must hold/],
    [manifest({}, { name: "a", labels: { b: 1 } }), "metadata.labels.b must be a text, found 1"],
    [manifest({}, { name: "a", uid: "1" }), /^metadata.uid cannot be set here/],
    [manifest({}, null), /^metadata must be an object with a name/],
  ])("%j is refused with a sentence", (value, message) => {
    const problems = problemsOf(value);

    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatch(message);
  });

  it("tells all that is wrong at once", () => {
    expect(problemsOf(manifest({ replicas: 10, logLevel: "info", image: "a b" }, {}))).toHaveLength(
      3,
    );
  });

  it("tells of a value that breaks a rule beside a field that is none", () => {
    const spec = { replicas: "x", storage: { size: "lots" }, logLevel: "loud", raft: 1, no: 1 };

    expect(problemsOf(manifest(spec))).toEqual([
      expect.stringMatching(/^spec.replicas must be a whole number/),
      expect.stringMatching(/^spec.logLevel must be one of/),
      expect.stringMatching(/^spec.raft must be an object/),
      expect.stringMatching(/^spec.no is an unknown field/),
      expect.stringMatching(/^spec.storage.size must be a positive quantity/),
    ]);
  });
});

describe("what pods carry", () => {
  it.each(POD_FIELD_FORMS.map(({ what, spec, verdict }) => [what, verdict, spec] as const))(
    "%s is %s",
    (_what, verdict, spec) => {
      const problems = problemsOf(manifest(spec));

      expect(problems.length > 0 ? "refused" : "accepted").toBe(verdict);
      for (const problem of problems) {
        expect(problem).toMatch(/^spec\.\S+ .*(must .*found |is missing)/);
      }
    },
  );
});

describe("a quantity", () => {
  it.each([
    ["1", 1],
    [2, 2],
    ["100m", 0.1],
    ["1Ki", 1024],
    ["1.5G", 1.5e9],
    ["1e3", 1000],
    ["-1", null],
    ["1GB", null],
    ["", null],
    [true, null],
  ])("%j is %s", (text, value) => {
    expect(quantityValue(text)).toBe(value);
  });
});
