import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import type { V1PodSpec, V1StatefulSet } from "@kubernetes/client-node";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { restoreSnapshot } from "../../../src/operator/backup/restore-snapshot.ts";
import { REQUESTED_ANNOTATION } from "../../../src/operator/crd/names.ts";
import type { KubeClient } from "../../../src/operator/kube-runtime/kube-client.ts";
import { PODS, STATEFUL_SETS } from "../../../src/operator/kube-runtime/kube-kinds.ts";
import { KubernetesHost } from "../../../src/operator/kubernetes-host/kubernetes-host.ts";
import { KubernetesRotation } from "../../../src/operator/kubernetes-host/kubernetes-rotation.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { eventually } from "../../support/eventually.ts";
import type { KubeApiServer } from "../../support/kube-apiserver.ts";
import { poll } from "../../support/poll.ts";
import { AdmissionWebhook, type Policy } from "./admission-webhook.ts";
import { documentsOf, PROGRAM, startRealApi } from "./real-api.ts";

const SIGNAL = new AbortController().signal;
const CORE = "/api/v1/namespaces/default";
const SETS = "/apis/apps/v1/namespaces/default/statefulsets";
const CLUSTERS = "/apis/raft.crabmq.io/v1alpha1/namespaces/default/raftclusters";
const POOL = { key: "pool", value: "databases", effect: "NoSchedule" };
const PLATFORM = { "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" };
const OTHER = { key: "other", operator: "Exists" };

const cleanups: (() => Promise<void>)[] = [];
const webhook = new AdmissionWebhook();
let server: KubeApiServer;
let client: KubeClient;
let host: KubernetesHost;
/** Each test has its own cluster, and a zone of the same name. */
let name: string;

async function must(method: string, path: string, body?: object): Promise<void> {
  const answer = await server.call(method, path, body);
  expect(answer.status < 300 ? "" : answer.body).toBe("");
}

const observe = async () => (await host.observe({ namespace: "default", name }, SIGNAL))!;
const stored = async () =>
  (await client.get({ kind: STATEFUL_SETS, namespace: "default", name }, SIGNAL))!;
const change = (spec: object) => must("PATCH", `${CLUSTERS}/${name}`, { spec });
const dropRecord = () =>
  must("PATCH", `${SETS}/${name}`, { metadata: { annotations: { [REQUESTED_ANNOTATION]: null } } });

async function ensure(): Promise<void> {
  const { cluster, workload } = await observe();
  const observed = { observedSize: workload?.size ?? null, observedVersion: null };
  const wanted = { size: 1, image: cluster.spec.image!, minAvailable: 1 };
  await host.ensure(cluster, { ...wanted, ...observed }, SIGNAL);
}

async function addNode(pool: string, taints: readonly object[]): Promise<void> {
  const metadata = { name: `${name}-${pool}`, labels: { ...PLATFORM, zone: name, pool } };
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  await must("POST", "/api/v1/nodes", { metadata, status });
  await must("PATCH", `/api/v1/nodes/${metadata.name}`, { spec: { taints } });
}

/** Plays the controllers, which create a bound claim and a pod on the pool "databases". */
async function addPod(ordinal: number): Promise<void> {
  const { template, volumeClaimTemplates } = (await stored()).spec!;
  const claim = volumeClaimTemplates![0]!;
  const claimName = `data-${name}-${ordinal}`;
  const capacity = { storage: "1Gi" };
  const matchExpressions = [{ key: "zone", operator: "In", values: [name] }];
  await must("POST", "/api/v1/persistentvolumes", {
    metadata: { name: claimName },
    spec: {
      capacity,
      accessModes: ["ReadWriteOnce"],
      local: { path: "/data" },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
  await must("POST", `${CORE}/persistentvolumeclaims`, {
    metadata: { ...claim.metadata, name: claimName },
    spec: { ...claim.spec, volumeName: claimName },
  });
  const status = { phase: "Bound", capacity };
  await must("PATCH", `${CORE}/persistentvolumeclaims/${claimName}/status`, { status });
  const labels = { ...template.metadata?.labels, "controller-revision-hash": "first" };
  const volumes = [
    ...template.spec!.volumes!,
    { name: "data", persistentVolumeClaim: { claimName } },
  ];
  await must("POST", `${CORE}/pods?fieldManager=kube-controller-manager`, {
    metadata: { ...template.metadata, labels, name: `${name}-${ordinal}` },
    spec: { ...template.spec, volumes, nodeName: `${name}-databases` },
  });
}

async function start(policy: Policy, placement: object = {}): Promise<void> {
  webhook.policy = policy;
  await change({ podTemplate: { spec: placement } });
  await ensure();
  await addPod(0);
}

/** Checks that the operator accepts the StatefulSet, restarts no pod and has nothing to rewrite. */
async function expectSettled(): Promise<void> {
  await ensure();
  await ensure();
  const before = await stored();
  await ensure();
  expect(await stored()).toEqual(before);
  expect(await observe()).toMatchObject({
    workload: { image: "node:1", upToDate: true, needsRepair: false, changedByHand: null },
    pods: [{ upToDate: true }],
  });
}

/** Changes the image, and returns why the first pod may not be restarted for it. */
async function whyNoRoll(placement: object = {}): Promise<string | undefined> {
  await change({ image: "node:2", podTemplate: { spec: placement } });
  await ensure();
  const { workload, pods } = await observe();
  expect(workload).toMatchObject({ image: "node:2", upToDate: true });
  expect(pods[0]?.outdatedBy).toBe("spec");
  return pods[0]?.whyStrandedByRestart;
}

/** Waits until the API server, which counts in seconds, gives new objects a later creation time. */
async function nextSecond(): Promise<void> {
  const dueMs = Date.now() + 1000;
  await poll("a second has passed", () => Date.now() > dueMs);
}

function mirror({ containers }: V1PodSpec): void {
  for (const container of containers) {
    container.image = container.image!.replace(/^(mirror\/)?/, "mirror/");
  }
}

function tolerate(spec: V1PodSpec): void {
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- The library types plain JSON as classes.
  spec.tolerations = [...(spec.tolerations ?? []).filter(({ key }) => key !== POOL.key), POOL];
}

function changeEverything(spec: V1PodSpec): void {
  const node = spec.containers.find((container) => container.name === "node")!;
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- The library types plain JSON as classes.
  node.resources = { requests: { cpu: "3" }, limits: { cpu: "3" } };
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- The library types plain JSON as classes.
  spec.containers = [{ name: "proxy", image: "proxy:1" }, node];
  spec.nodeSelector = { pool: "databases" };
  mirror(spec);
  tolerate(spec);
}

const onPods = (edit: (spec: V1PodSpec) => void): Policy => ({ Pod: ({ spec }) => edit(spec!) });
const onSets = (edit: (spec: V1PodSpec) => void): Policy => ({
  StatefulSet: ({ spec }) => edit(spec!.template.spec!),
});

function setStorage({ spec }: V1StatefulSet): void {
  const resources = { requests: { storage: "20Gi" } };
  Object.assign(spec!.volumeClaimTemplates![0]!.spec!, { storageClassName: "safe", resources });
}

const naming = (field: string) => ({ code: "INVALID", message: expect.stringContaining(field) });

describe.skipIf(!existsSync(PROGRAM))("admission (needs kube-apiserver)", () => {
  beforeAll(async () => {
    ({ server, client } = await startRealApi(cleanups));
    for (const definition of documentsOf("manifests/crds.yaml")) {
      await must("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition);
    }
    await must("POST", "/apis/storage.k8s.io/v1/storageclasses", {
      metadata: { name: "plain" },
      provisioner: "example.com/disks",
      allowVolumeExpansion: true,
    });
    await webhook.install(server);
  });

  afterAll(async () => {
    webhook.close();
    for (const cleanup of cleanups) {
      await cleanup();
    }
  });

  beforeEach(async () => {
    name = `demo-${randomUUID().slice(0, 8)}`;
    host = new KubernetesHost(
      { adminDial: "podName", operatorNamespace: null },
      {
        client,
        events: { record: () => undefined },
        clock: new SystemClock(),
        unixMs: Date.now,
        newToken: randomUUID,
        hasSeen: () => false,
        restoreSnapshot,
      },
    );
    const type = { apiVersion: "raft.crabmq.io/v1alpha1", kind: "RaftCluster" };
    const spec = { replicas: 1, image: "node:1", storage: { storageClassName: "plain" } };
    await eventually(() => must("POST", CLUSTERS, { ...type, metadata: { name }, spec }));
    await must("PATCH", `${CLUSTERS}/${name}/status`, { status: { clusterID: randomUUID() } });
    await addNode("databases", [POOL]);
  });

  it.each([
    ["the StatefulSet", onSets(changeEverything)],
    ["only pods", onPods(changeEverything)],
  ])("allows a rolling update if it changes %s", async (_what, policy) => {
    await start(policy);
    await expectSettled();

    expect(await whyNoRoll()).toBeUndefined();
    expect((await observe()).pods[0]?.rescue.read).toContain(" --container node -- ");
  });

  it("restarts nothing when a policy is installed or removed", async () => {
    await start({});
    webhook.policy = onSets(changeEverything);
    await expectSettled();
    webhook.policy = {};
    await expectSettled();
  });

  it("restarts nothing for a StatefulSet of an operator that kept no record", async () => {
    await start(onSets(changeEverything));
    await dropRecord();
    const { spec } = await stored();

    expect((await observe()).pods).toMatchObject([{ upToDate: true }]);
    await expectSettled();
    expect((await stored()).spec).toEqual(spec);
  });

  it("does not hide changes by hand", async () => {
    await start(onSets(mirror));
    const { spec } = await stored();
    const containers = [{ ...spec?.template.spec?.containers[0], image: "mine:1" }];
    await must("PATCH", `${SETS}/${name}?fieldManager=kubectl-edit`, {
      spec: { minReadySeconds: 5, template: { spec: { containers } } },
    });

    expect((await observe()).workload).toMatchObject({ upToDate: false, needsRepair: true });
    await expectSettled();
    expect((await stored()).spec).toEqual(spec);
  });

  it("may set minReadySeconds, and drop the annotations of pods", async () => {
    await start({
      StatefulSet: ({ spec }) => Object.assign(spec!, { minReadySeconds: 5 }),
      Pod: ({ metadata }) => delete metadata!.annotations,
    });
    await must("PATCH", `${SETS}/${name}/status`, { status: { updateRevision: "first" } });
    await expectSettled();
  });

  it("does not get to restart the containers during a rotation", async () => {
    await start({});
    await must("PATCH", `${CORE}/pods/${name}-0/status`, { status: { phase: "Running" } });
    const rotation = new KubernetesRotation({ client, users: () => Promise.resolve([]) });
    const refreshed = async (version: string) => {
      await rotation.refreshMounts((await observe()).cluster, version, SIGNAL);
      return client.get({ kind: PODS, namespace: "default", name: `${name}-0` }, SIGNAL);
    };
    const before = await refreshed("1");
    expect(before?.metadata.annotations?.["raft.crabmq.io/secrets-version"]).toBe("1");

    webhook.policy = onPods(mirror);
    expect(await refreshed("2")).toEqual(before);
  });

  it.each<[string, (set: V1StatefulSet) => void]>([
    ["spec.replicas", ({ spec }) => Object.assign(spec!, { replicas: 2 })],
    ["spec.updateStrategy", ({ spec }) => delete spec!.updateStrategy],
    [
      "spec.template.metadata.annotations",
      ({ spec }) => delete spec!.template.metadata!.annotations,
    ],
    ["spec.volumeClaimTemplates", setStorage],
  ])("is reported if it begins to change %s", async (field, StatefulSet) => {
    await start({});
    webhook.policy = { StatefulSet };
    await expect(ensure()).rejects.toMatchObject(naming(`admission changes ${field}`));

    webhook.policy = {};
    await expectSettled();
  });

  describe("of placement rules", () => {
    it("counts a toleration that is added to those of the spec", async () => {
      await start(onPods(tolerate), { tolerations: [OTHER] });
      expect(await whyNoRoll()).toBeUndefined();
    });

    it("counts a toleration of a pod whose template was never recorded", async () => {
      await start(onPods(tolerate));
      await whyNoRoll();
      await dropRecord();
      expect(await whyNoRoll()).toBeUndefined();
    });

    it("does not count a toleration that was removed from the spec", async () => {
      await start({}, { tolerations: [POOL] });
      expect(await whyNoRoll({ tolerations: null })).toContain("podTemplate.spec.tolerations");
      await dropRecord();
      expect(await whyNoRoll()).toContain("tainted");
    });

    it("does not count a toleration that the StatefulSet no longer gets", async () => {
      await start(onSets(tolerate), { tolerations: [OTHER] });
      webhook.policy = {};
      await expectSettled();
      expect(await whyNoRoll()).toContain("tainted");
    });

    it("does not count a toleration that the pod got by hand", async () => {
      await start(onPods((spec) => delete spec.tolerations));
      webhook.policy = {};
      await must("PATCH", `${CORE}/pods/${name}-0`, { spec: { tolerations: [POOL] } });
      expect(await whyNoRoll()).toContain("tainted");
    });

    it("learns about a new policy from the newest pod", async () => {
      await start({});
      webhook.policy = onPods(tolerate);
      await nextSecond();
      await addPod(1);
      expect(await whyNoRoll()).toBeUndefined();
    });

    it("counts a selector until the spec has another one", async () => {
      await addNode("general", []);
      await start(
        onPods((spec) => (spec.nodeSelector = { pool: "databases", ...spec.nodeSelector })),
      );
      expect(await whyNoRoll()).toContain("podTemplate.spec.nodeSelector");
      expect(await whyNoRoll({ nodeSelector: { pool: "general" } })).toBeUndefined();
    });
  });

  describe("of storage", () => {
    it("keeps the StatefulSet, even after the policy is removed", async () => {
      await change({ storage: { resizePolicy: "Replace" } });
      await start({ StatefulSet: setStorage });
      await expectSettled();
      webhook.policy = {};
      await expectSettled();
      expect((await observe()).workload?.claimTemplate).toEqual({
        storageClassName: "plain",
        bytes: 10 * 2 ** 30,
        admittedClassName: "safe",
      });

      await change({ storage: { storageClassName: "fast" } });
      await expect(ensure()).rejects.toThrow("is being recreated");
    });

    it("is reported instead of recreating the StatefulSet if it drops the record", async () => {
      await start({ StatefulSet: setStorage });
      webhook.policy = { StatefulSet: ({ metadata }) => delete metadata!.annotations };
      await dropRecord();

      await expect(ensure()).rejects.toMatchObject(naming(REQUESTED_ANNOTATION));
      expect((await observe()).workload?.terminating).toBe(false);
    });

    it("is recognized in a claim that is newer than the StatefulSet", async () => {
      await start({});
      webhook.policy = {
        PersistentVolumeClaim: ({ spec }) => Object.assign(spec!, { storageClassName: "safe" }),
      };
      await nextSecond();
      await addPod(1);

      const { volumes } = await observe();
      expect(volumes[1]?.claim).toMatchObject({ storageClassName: "safe", isFromTemplate: true });
    });

    it("may raise the size of a claim, and is reported if it lowers it", async () => {
      await start({});
      const resources = { requests: { storage: "8Gi" } };
      webhook.policy = { PersistentVolumeClaim: ({ spec }) => Object.assign(spec!, { resources }) };
      const { cluster, volumes } = await observe();
      const resize = (size: string) => host.resizeVolume(cluster, { ...volumes[0]!, size }, SIGNAL);

      await resize("5Gi");
      expect((await observe()).volumes[0]?.requestedBytes).toBe(5 * 2 ** 30);
      await expect(resize("9Gi")).rejects.toMatchObject(naming("spec.resources.requests.storage"));
    });
  });
});
