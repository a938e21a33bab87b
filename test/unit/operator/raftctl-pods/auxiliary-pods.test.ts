import { describe, expect, it } from "vitest";
import { buildArchiveDeployment } from "../../../../src/operator/backup/archive-deployment.ts";
import { buildBackupJob } from "../../../../src/operator/backup/backup-job.ts";
import { outcomeOf } from "../../../../src/operator/backup/job-outcome.ts";
import { buildRestoreJob } from "../../../../src/operator/backup/restore-job.ts";
import type { RaftCluster, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { TEMPLATE_HASH_ANNOTATION } from "../../../../src/operator/crd/names.ts";
import { parseManifest } from "../../../../src/operator/crd/spec.ts";
import { buildAuxiliaryPolicy } from "../../../../src/operator/kubernetes-host/manifests/network-policy.ts";
import { buildPodTemplate } from "../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { buildMirrorDeployment } from "../../../../src/operator/mirrors/mirror-deployment.ts";
import type { RaftMirror } from "../../../../src/operator/mirrors/raft-mirror.ts";
import { listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { MINIMAL_SPEC, sampleCluster } from "../crd/sample-cluster.ts";
import type { Pod } from "../../../../src/operator/kube-runtime/kube-types.ts";

type Settings = NonNullable<RaftClusterSpec["auxiliaryPods"]>;

const image = "node:1";
const destination = { s3: { bucket: "b" } };
const metadata = { name: "m", namespace: "team-a", uid: "u", resourceVersion: "1" };

function backup(cluster: RaftCluster): unknown {
  const spec = { clusterName: "demo", destination, timeoutSeconds: 60 };
  const resource = { apiVersion: "v", kind: "RaftBackup", metadata, spec };
  return buildBackupJob(resource, cluster, { settings: { destination }, image, clusterID: "id" });
}

function restore(cluster: RaftCluster, path = "f/1.snapshot"): unknown {
  return buildRestoreJob(cluster, { source: { destination, path }, image });
}

function archive(cluster: RaftCluster): unknown {
  const facts = { destination, encryption: undefined, folder: "s3://b/f/", days: 7, image };
  return buildArchiveDeployment(
    cluster,
    { ...facts, isSuspended: false },
    { startSettings: "s", found: null },
  );
}

function mirror(cluster: RaftCluster, more: Partial<RaftMirror["spec"]> = {}): unknown {
  const source = { endpoints: ["http://source:2379"] };
  const spec = { clusterName: "demo", source, resources: MINIMAL_SPEC.resources, ...more };
  return buildMirrorDeployment(
    { apiVersion: "v", kind: "RaftMirror", metadata, spec },
    { cluster, image },
  );
}

function resourcesOf(workload: unknown): unknown {
  return valueAt(listAt(workload, "spec", "template", "spec", "containers")[0], "resources");
}

function hashOf(workload: unknown): string | null {
  return textAt(workload, "metadata", "annotations", TEMPLATE_HASH_ANNOTATION);
}

describe("spec.auxiliaryPods", () => {
  const auxiliaryPods = {
    labels: { team: "a" },
    annotations: { note: "x" },
    resources: { limits: { cpu: 1 } },
  };

  it.each([backup, restore, archive, mirror])("adds to the defaults of the pod of %o", (build) => {
    const workload = build(sampleCluster({ auxiliaryPods }));

    expect(valueAt(workload, "spec", "template", "metadata")).toMatchObject({
      labels: { team: "a", "app.kubernetes.io/instance": "demo" },
      annotations: { note: "x" },
    });
    expect(resourcesOf(workload)).toMatchObject({ limits: { cpu: 1 } });
    expect(resourcesOf(workload)).toMatchObject(resourcesOf(build(sampleCluster())) as object);
  });

  it("restarts no member", () => {
    expect(buildPodTemplate(sampleCluster({ auxiliaryPods }), image)).toEqual(
      buildPodTemplate(sampleCluster(), image),
    );
  });

  it.each<Settings>([
    { labels: { team: "a" } },
    { annotations: { note: "x" } },
    { resources: { requests: { "ephemeral-storage": "5Gi" } } },
  ])("replaces the pods of Deployments for %j", (settings) => {
    for (const build of [archive, mirror]) {
      expect(hashOf(build(sampleCluster({ auxiliaryPods: settings })))).not.toBe(
        hashOf(build(sampleCluster())),
      );
    }
  });

  it("keeps the hashes of the operator that lacked it, so that an upgrade replaces no pod", () => {
    expect(hashOf(archive(sampleCluster()))).toBe("76d4089f836072c8");
    expect(hashOf(mirror(sampleCluster()))).toBe("3f118a88ec2c14b4");
  });

  it("never leaves a request above its limit", () => {
    const resources = { requests: { memory: "1Gi" }, limits: { cpu: "80m" } };
    const cluster = sampleCluster({ auxiliaryPods: { resources } });

    expect(resourcesOf(backup(cluster))).toEqual({
      requests: { cpu: "80m", memory: "1Gi" },
      limits: { cpu: "80m", memory: "1Gi" },
    });
    expect(resourcesOf(mirror(cluster, { resources: { requests: { cpu: 2 } } }))).toMatchObject({
      requests: { cpu: 2, memory: "1Gi" },
      limits: { cpu: 2 },
    });
  });

  it.each<[Settings, string]>([
    [
      { labels: { "app.kubernetes.io/instance": "x" } },
      "labels must not set app.kubernetes.io/name",
    ],
    [{ labels: { "raft.crabmq.io/cluster": "x" } }, "are the operator's own"],
    [{ resources: { limits: { gpu: 1 } } }, "must have only cpu, memory and ephemeral-storage"],
    [{ resources: { limits: { memory: "64Mi" } } }, "must be at least 256Mi"],
    [{ resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } }, "must not be above"],
  ])("refuses %j", (settings, message) => {
    const { apiVersion, kind } = sampleCluster();
    const manifest = {
      apiVersion,
      kind,
      metadata: { name: "demo" },
      spec: { auxiliaryPods: settings },
    };

    expect(parseManifest(manifest)).toMatchObject({
      problems: [{ message: expect.stringContaining(message) as string }],
    });
  });
});

it("requests ephemeral storage only for the pods that use it", () => {
  const cluster = sampleCluster();
  const requested = (workload: unknown): string | null =>
    textAt(resourcesOf(workload), "requests", "ephemeral-storage");

  expect([archive(cluster), mirror(cluster), restore(cluster, "etcd.db")].map(requested)).toEqual([
    "3Gi",
    "4Gi",
    "2Gi",
  ]);
  const withVolume = mirror(cluster, { scratch: { size: "1Gi" } });
  for (const workload of [backup(cluster), restore(cluster), restore(cluster, "f/"), withVolume]) {
    expect(requested(workload)).toBeNull();
  }
});

it("reports why the kubelet has evicted the pod of a Job", () => {
  const message = "Pod ephemeral local storage usage exceeds the total limit of containers 1Gi.";
  const containerStatuses = [{ name: "node", state: { terminated: { exitCode: 137 } } }];
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, ownerReferences: [{ uid: "u" }] },
    status: { phase: "Failed", reason: "Evicted", message, containerStatuses },
  };

  expect(
    outcomeOf({ apiVersion: "batch/v1", kind: "Job", metadata }, [pod as unknown as Pod]),
  ).toMatchObject({
    state: "retrying",
    problem: `Evicted: ${message}`,
  });
});

describe("the network policy of auxiliary pods", () => {
  const scraper = { podSelector: { matchLabels: { app: "prometheus" } } };
  const operator = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "ops" } } };

  it.each([backup, restore, archive, mirror])("selects the pod of %o", (build) => {
    const { spec } = buildAuxiliaryPolicy(sampleCluster(), {}, "ops");
    const labels = valueAt(build(sampleCluster()), "spec", "template", "metadata", "labels");

    expect(labels).toMatchObject(valueAt(spec, "podSelector", "matchLabels") as object);
    expect(labels).not.toHaveProperty(["raft.crabmq.io/cluster"]);
  });

  it.each([
    [{ metrics: [scraper] }, "ops", [scraper, operator]],
    [{ metrics: [] }, "ops", [operator]],
    [{}, "ops", undefined],
    [{ metrics: [scraper] }, null, undefined],
  ])("with %j and an operator in %s admits %j to the metrics", (policy, namespace, from) => {
    const archivers = { podSelector: { matchLabels: { "raft.crabmq.io/archive-of": "demo" } } };

    expect(buildAuxiliaryPolicy(sampleCluster(), policy, namespace).spec.ingress).toEqual([
      { ports: [{ port: 2380, protocol: "TCP" }], from: [archivers] },
      { ports: [{ port: 2381, protocol: "TCP" }], from },
    ]);
  });
});

it("runs the Job of a restore in place only where the new member may run", () => {
  const cluster = sampleCluster();
  const inPlace = { name: "restore", ordinal: 3, args: [] };
  const job = buildRestoreJob(cluster, { source: { destination, path: "f/" }, image, inPlace });
  const { affinity, topologySpreadConstraints } = buildPodTemplate(cluster, image).spec;

  expect(affinity ?? topologySpreadConstraints).toBeDefined();
  expect(valueAt(job, "spec", "template", "spec", "affinity")).toEqual(affinity);
  expect(valueAt(job, "spec", "template", "spec", "topologySpreadConstraints")).toEqual(
    topologySpreadConstraints,
  );
});
