import { assert, boolean, constantFrom, integer, property, record, string } from "fast-check";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { RESOURCE_SCHEMA } from "../../../../../src/gen/raftcluster.js";
import type { Schema } from "../../../../../src/gen/raftcluster.js";
import type { RaftClusterSpec } from "../../../../../src/operator/crd/api-types.ts";
import { buildResources } from "../../../../../src/operator/kubernetes-host/manifests/index.ts";
import {
  TEMPLATE_HASH_ANNOTATION,
  TEMPLATE_INPUT_HASH_ANNOTATION,
} from "../../../../../src/operator/crd/names.ts";
import { buildClientService } from "../../../../../src/operator/kubernetes-host/manifests/services.ts";
import { buildPodTemplate } from "../../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { templateInput } from "../../../../../src/operator/crd/template-input.ts";
import { buildTokenSecret } from "../../../../../src/operator/kubernetes-host/manifests/token-secret.ts";
import { MINIMAL_SPEC, sampleCluster } from "../../crd/sample-cluster.ts";

const IMAGE = "localhost/raftcluster:1";
const FULL_SPEC: Partial<RaftClusterSpec> = {
  imagePullPolicy: "Always",
  imagePullSecrets: [{ name: "registry" }],
  storage: {
    size: "2Gi",
    storageClassName: "fast",
    retentionPolicy: { whenDeleted: "Delete", whenScaled: "Retain" },
  },
  podTemplate: {
    metadata: {
      labels: { team: "a", "app.kubernetes.io/name": "orders" },
      annotations: { note: "x" },
    },
    spec: {
      nodeSelector: { disk: "ssd" },
      tolerations: [{ key: "dedicated", operator: "Exists" }],
      affinity: { nodeAffinity: {} },
      topologySpreadConstraints: [],
      priorityClassName: "high",
    },
  },
  raft: { tickMs: 50, electionTicks: 20, heartbeatTicks: 2 },
  podDisruptionBudget: { enabled: false },
  terminationGracePeriodSeconds: 30,
  logLevel: "debug",
  networkPolicy: { clients: [{ podSelector: { matchLabels: { app: "shop" } } }] },
};

function asYaml(documents: readonly unknown[]): string {
  return documents
    .map((document) => stringify(document, { lineWidth: 0, aliasDuplicateObjects: false }))
    .join("---\n");
}

describe("the resources of a cluster", () => {
  it("are these for the smallest spec", async () => {
    const built = buildResources(sampleCluster(), { size: 1, image: IMAGE, minAvailable: 1 });

    await expect(
      asYaml([...Object.values(built), buildTokenSecret(sampleCluster(), "s3cret")]),
    ).toMatchFileSnapshot("minimal.golden.yaml");
  });

  it("are these for a spec that sets every field", async () => {
    const built = buildResources(
      sampleCluster(FULL_SPEC),
      { size: 3, image: IMAGE, minAvailable: 2 },
      "raft-system",
    );

    await expect(asYaml(Object.values(built))).toMatchFileSnapshot("full.golden.yaml");
  });

  it("keep Azure from requesting a page of members that require TLS, unless the user chose", () => {
    const annotationsOf = (
      given: Readonly<Record<string, string>> | undefined,
      { type = "LoadBalancer", mode = "Require" } = {},
    ) => {
      const clientService = { type, ...(given === undefined ? {} : { annotations: given }) };
      const spec = { clientService, tls: { client: { mode } } } as Partial<RaftClusterSpec>;
      return buildClientService(sampleCluster(spec)).metadata.annotations;
    };
    const one = "service.beta.kubernetes.io/port_2379_health-probe";
    const all = "service.beta.kubernetes.io/azure-load-balancer-health-probe";
    const tcp = { [`${one}_protocol`]: "tcp" };

    expect(annotationsOf(undefined)).toEqual(tcp);
    expect(annotationsOf({ note: "x" })).toEqual({ ...tcp, note: "x" });
    for (const chosen of [
      { [`${one}_protocol`]: "https" },
      { [`${one}_request-path`]: "/health" },
      { [`${all}-request-path`]: "/health" },
    ]) {
      expect(annotationsOf(chosen)).toEqual(chosen);
    }
    // Azure itself would prefer `appProtocol`.
    const chosen = { [`${all}-protocol`]: "http" };
    expect(annotationsOf(chosen)).toEqual({ ...chosen, [`${one}_protocol`]: "http" });
    expect(annotationsOf(undefined, { type: "ClusterIP" })).toBeUndefined();
    expect(annotationsOf(undefined, { mode: "Allow" })).toBeUndefined();
  });

  it.each<[Partial<RaftClusterSpec>, boolean, string]>([
    [{}, true, "tcp"],
    [{}, false, "kubernetes.io/h2c"],
    [{ tls: {} }, false, "tcp"],
    [{ tls: { client: { mode: "Off" } } }, true, "kubernetes.io/h2c"],
    [{ tls: { client: { mode: "Require" } } }, true, "https"],
    [{ clientService: { appProtocol: "kubernetes.io/h2c" } }, true, "kubernetes.io/h2c"],
  ])("declare the client port of %j (certificates: %s) as %s", (spec, isCertified, appProtocol) => {
    const cluster = { ...sampleCluster(spec), status: isCertified ? { tls: {} } : {} };

    expect(buildClientService(cluster).spec.ports).toMatchObject([{ appProtocol }]);
  });

  it("have a client Service in both address families if the spec asks for it", () => {
    const clientService = { ipFamilyPolicy: "PreferDualStack" } as const;

    expect(buildClientService(sampleCluster({ clientService })).spec).toMatchObject(clientService);
  });

  it("are owned by the cluster, all but the volume claims and retained Secrets", () => {
    const cluster = sampleCluster({ networkPolicy: {} });
    const retentionPolicy = { whenDeleted: "Delete", whenScaled: "Delete" } as const;
    const { statefulSet, ...others } = buildResources(cluster, {
      size: 1,
      image: IMAGE,
      minAvailable: 1,
    });

    for (const manifest of [
      statefulSet,
      ...Object.values(others),
      buildTokenSecret(sampleCluster({ storage: { size: "1Gi", retentionPolicy } }), "t"),
    ]) {
      expect(manifest?.metadata.ownerReferences).toMatchObject([
        { uid: sampleCluster().metadata.uid, controller: true },
      ]);
    }
    expect(JSON.stringify(statefulSet.spec["volumeClaimTemplates"])).not.toContain("ownerRef");
  });

  it("let a drain leave as many pods as the plan says", () => {
    const built = buildResources(sampleCluster(), { size: 4, image: IMAGE, minAvailable: 3 });

    expect(built.podDisruptionBudget?.spec.minAvailable).toBe(3);
  });

  it("let a user's label neither take a pod out of the selector nor be lost", () => {
    const { labels } = buildPodTemplate(
      sampleCluster({
        podTemplate: {
          metadata: {
            labels: { "raft.crabmq.io/cluster": "other", "app.kubernetes.io/name": "x" },
          },
        },
      }),
      IMAGE,
    ).metadata;

    expect(labels["raft.crabmq.io/cluster"]).toBe("demo");
    expect(labels["app.kubernetes.io/name"]).toBe("x");
  });
});

describe("the network policy", () => {
  const OPERATOR = "raft-system";
  const MEMBERS = { podSelector: { matchLabels: { "raft.crabmq.io/cluster": "demo" } } };
  const SHOP = { podSelector: { matchLabels: { app: "shop" } } };
  const BACKUPS = { podSelector: { matchLabels: { "raft.crabmq.io/client-of": "demo" } } };

  /** Who can connect to each port; null: everybody. */
  function admitted(
    networkPolicy: RaftClusterSpec["networkPolicy"],
    operatorNamespace: string | null,
  ): Readonly<Record<number, readonly unknown[] | null>> {
    const workload = { size: 1, image: IMAGE, minAvailable: 1 };
    const built = buildResources(
      sampleCluster(networkPolicy === undefined ? {} : { networkPolicy }),
      workload,
      operatorNamespace,
    );
    const rules = built.networkPolicy?.spec.ingress ?? [];
    return Object.fromEntries(
      [2379, 2380, 2381, 2382].map((port) => {
        const own = rules.filter(({ ports }) => ports!.some((one) => one.port === port));
        const isOpen = own.some(({ from }) => from === undefined);
        return [port, isOpen ? null : own.flatMap(({ from }) => from ?? [])];
      }),
    );
  }
  const operator = {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": OPERATOR } },
  };

  it.each([
    ["everybody as a client", {}, null],
    ["the named clients", { clients: [SHOP] }, [MEMBERS, SHOP, BACKUPS]],
    ["no clients but backups", { clients: [] }, [MEMBERS, BACKUPS]],
  ])("admits %s, and the operator only to its own port", (_who, spec, clients) => {
    expect(admitted(spec, OPERATOR)).toEqual({
      2379: clients,
      2380: [MEMBERS],
      2381: null,
      2382: [MEMBERS, operator],
    });
  });

  it("closes the metrics to all but those who are named, and has no rule for all ports", () => {
    const networkPolicy = { clients: [], metrics: [SHOP] };
    const workload = { size: 1, image: IMAGE, minAvailable: 1 };
    const built = buildResources(sampleCluster({ networkPolicy }), workload, OPERATOR);

    expect(admitted(networkPolicy, OPERATOR)[2381]).toEqual([SHOP, MEMBERS]);
    expect(built.networkPolicy?.spec.ingress.filter(({ ports }) => !ports?.length)).toEqual([]);
  });

  it("does not exclude an operator outside of the cluster", () => {
    expect(admitted({ clients: [SHOP] }, null)).toEqual({
      2379: [MEMBERS, SHOP, BACKUPS],
      2380: [MEMBERS],
      2381: null,
      2382: null,
    });
  });
});

describe("the pod template", () => {
  const sizes = integer({ min: 1, max: 9 });
  /** Whatever of a resource may change while its pods stay as they are. */
  const bystanders = record({
    replicas: sizes,
    paused: boolean(),
    podDisruptionBudget: record({ enabled: boolean() }),
    storage: record({
      size: constantFrom("1Gi", "20Gi"),
      retentionPolicy: record({
        whenDeleted: constantFrom("Retain" as const, "Delete" as const),
        whenScaled: constantFrom("Retain" as const, "Delete" as const),
      }),
    }),
  });

  it("is the same for every size, member list and field that is not the pod's", () => {
    const expected = buildResources(sampleCluster(), {
      size: 1,
      image: IMAGE,
      minAvailable: 1,
    }).statefulSet;

    assert(
      property(bystanders, sizes, string(), (spec, size, image) => {
        const cluster = {
          ...sampleCluster(spec),
          status: { image, clusterID: image, nextNodeID: String(size), replicas: size },
        };
        const built = buildResources(cluster, { size, image: IMAGE, minAvailable: 1 }).statefulSet;
        expect(built.spec.template).toEqual(expected.spec.template);
        expect(built.spec.replicas).toBe(size);
      }),
    );
  });

  const changes: readonly (readonly [string, Partial<RaftClusterSpec>])[] = [
    ["imagePullPolicy", { imagePullPolicy: "Always" }],
    ["imagePullSecrets", { imagePullSecrets: [{ name: "registry" }] }],
    ["resources", { resources: { limits: { memory: "2Gi" } } }],
    ["podTemplate labels", { podTemplate: { metadata: { labels: { a: "b" } } } }],
    ["podTemplate annotations", { podTemplate: { metadata: { annotations: { a: "b" } } } }],
    ["podTemplate nodeSelector", { podTemplate: { spec: { nodeSelector: { a: "b" } } } }],
    ["raft", { raft: { ...MINIMAL_SPEC.raft, tickMs: 200 } }],
    ["terminationGracePeriodSeconds", { terminationGracePeriodSeconds: 61 }],
    ["logLevel", { logLevel: "debug" }],
    ["connectionsMax", { connectionsMax: 5000 }],
  ];

  it("is the same whatever history is kept: images of older releases know no option for it", () => {
    const compaction = { maxAgeSeconds: 600, maxRevisions: 1000 };

    expect(buildPodTemplate(sampleCluster({ compaction }), IMAGE)).toEqual(
      buildPodTemplate(sampleCluster(), IMAGE),
    );
  });

  it.each(changes)("has other hashes when %s changes", (_field, change) => {
    const before = buildPodTemplate(sampleCluster(), IMAGE).metadata.annotations;
    const after = buildPodTemplate(sampleCluster(change), IMAGE).metadata.annotations;

    for (const annotation of [TEMPLATE_HASH_ANNOTATION, TEMPLATE_INPUT_HASH_ANNOTATION]) {
      expect(after[annotation]).toMatch(/^[0-9a-f]{16}$/);
      expect(after[annotation]).not.toBe(before[annotation]);
    }
  });

  it.each([
    [10, "--shutdown-grace-ms=3200"],
    [29, "--shutdown-grace-ms=10800"],
    [30, undefined],
    [60, undefined],
  ])("tells the node when its pod has only %i s to stop", (seconds, argument) => {
    const cluster = sampleCluster({ terminationGracePeriodSeconds: seconds });
    const [node] = buildPodTemplate(cluster, IMAGE).spec.containers;

    expect(node?.args?.find((arg) => arg.startsWith("--shutdown-grace-ms"))).toBe(argument);
  });

  it("has other hashes for another image", () => {
    const before = buildPodTemplate(sampleCluster(), IMAGE).metadata.annotations;
    const after = buildPodTemplate(sampleCluster(), `${IMAGE}0`).metadata.annotations;

    expect(after[TEMPLATE_HASH_ANNOTATION]).not.toBe(before[TEMPLATE_HASH_ANNOTATION]);
  });

  it("is built from the same input once the definition has new fields with defaults", () => {
    const definition = structuredClone(RESOURCE_SCHEMA) as unknown as {
      properties: { spec: { properties: Record<string, { properties: Record<string, Schema> }> } };
    };
    const { raft, podTemplate } = definition.properties.spec.properties;
    raft!.properties["preVote"] = { type: "boolean", default: true };
    podTemplate!.properties["probes"] = {
      type: "object",
      default: {},
      properties: { periodSeconds: { type: "integer", default: 3 } },
    };
    const inputOf = (preVote: boolean, periodSeconds: number): unknown => {
      const spec = {
        ...MINIMAL_SPEC,
        raft: { ...MINIMAL_SPEC.raft, preVote },
        podTemplate: { metadata: { labels: { a: "b" } }, probes: { periodSeconds } },
      };
      return templateInput(spec, IMAGE, { definition: definition as unknown as Schema });
    };
    const before = { ...MINIMAL_SPEC, podTemplate: { metadata: { labels: { a: "b" } } } };

    expect(inputOf(true, 3)).toEqual(templateInput(before, IMAGE));
    expect(inputOf(false, 3)).toMatchObject({ raft: { preVote: false } });
    expect(inputOf(true, 4)).toMatchObject({ podTemplate: { probes: { periodSeconds: 4 } } });
  });

  it("hashes the same for fields in another order", () => {
    const { tickMs, electionTicks, heartbeatTicks } = MINIMAL_SPEC.raft;
    const reordered = sampleCluster({ raft: { heartbeatTicks, electionTicks, tickMs } });

    expect(buildPodTemplate(reordered, IMAGE)).toEqual(buildPodTemplate(sampleCluster(), IMAGE));
  });

  it.each([
    ["the operator's own", undefined, { runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532 }],
    ["the platform's", {}, {}],
    ["one user id", { runAsUser: 1000 }, { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }],
    ["the image's user in a group", { runAsGroup: 0 }, { runAsGroup: 0, fsGroup: 0 }],
    ["the image's user with a volume's group", { fsGroup: 7 }, { fsGroup: 7 }],
    [
      "three ids",
      { runAsUser: 1000, runAsGroup: 0, fsGroup: 7 },
      { runAsUser: 1000, runAsGroup: 0, fsGroup: 7 },
    ],
  ])("runs as %s, with a volume that it can write", (_what, securityContext, ids) => {
    const spec = securityContext === undefined ? {} : { securityContext };
    const template = buildPodTemplate(sampleCluster({ podTemplate: { spec } }), IMAGE);

    expect(template.spec["securityContext"]).toEqual({
      runAsNonRoot: true,
      seccompProfile: { type: "RuntimeDefault" },
      fsGroupChangePolicy: securityContext === undefined ? "OnRootMismatch" : "Always",
      ...ids,
    });
  });

  it.each([
    ["the operator's own user", {}],
    ["another user", { podTemplate: { spec: { securityContext: { runAsUser: 1000 } } } }],
    ["the platform's user", { podTemplate: { spec: { securityContext: {} } } }],
  ])("is admitted by the restricted Pod Security Standard with %s", (_who, given) => {
    const { spec } = buildPodTemplate(sampleCluster(given), IMAGE);

    expect(spec).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    });
    for (const container of spec.containers) {
      expect(container).toMatchObject({
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
      });
    }
    expect(spec).not.toHaveProperty("hostNetwork");
  });
});
