import { describe, expect, it } from "vitest";
import { valueAt, textAt } from "../../../../src/utils/json.ts";
import { RECOVER_FROM } from "../../../../src/operator/crd/api-types.ts";
import { RAFT_CLUSTERS } from "../../../../src/operator/kube-runtime/kube-kinds.ts";
import { POD_FIELD_FORMS } from "../../../suites/e2e/pod-fields.ts";
import { eventually } from "../../../support/eventually.ts";
import {
  errorOf,
  KEY,
  LABELS,
  makePod,
  SIGNAL,
  startWorld,
  workload,
  type World,
} from "./kubernetes-world.ts";
import { PLAIN_WORKLOAD } from "../../../support/plain-observation.ts";

describe("kubernetes host: observe", () => {
  it("is null where the resource does not exist", async () => {
    await using world = await startWorld();

    expect(await world.host.observe({ namespace: "default", name: "other" }, SIGNAL)).toBeNull();
  });

  it("sees the workload, the pods and the volumes of this cluster only", async () => {
    await using world = await startWorld();
    const before = await world.observe();
    expect([before.workload, before.pods, before.volumes]).toEqual([null, [], []]);
    await world.host.ensure(before.cluster, workload(2, "node:1"), SIGNAL);
    makePod(world, 1);
    makePod(world, 0);
    world.server.create("pods", { metadata: { name: "demo-debug", labels: LABELS } });
    world.server.create("pods", { metadata: { name: "demo-7" } });

    const seen = await world.observe();

    expect(seen.workload).toEqual({
      ...PLAIN_WORKLOAD,
      size: 2,
      claimTemplate: { storageClassName: null, bytes: 2 ** 30 },
      version: 1,
      image: "node:1",
      upToDate: true,
      whereToAsk: "kubectl describe statefulset demo --namespace default",
    });
    expect(seen.pods.map(({ name }) => name)).toEqual(["demo-0", "demo-1"]);
    expect(seen.pods[0]).toMatchObject({
      ordinal: 0,
      running: true,
      terminating: false,
      ready: true,
      restarts: 2,
      problem: null,
      adminAddress: "demo-0.demo-peers.default.svc:2382",
      peerAddress: "demo-0.demo-peers.default.svc:2380",
      peerFoundAt: "10.0.0.1:2380",
      upToDate: true,
    });
    expect(seen.volumes).toMatchObject([
      { ordinal: 0, name: "data-demo-0", terminating: false },
      { ordinal: 1, name: "data-demo-1", terminating: false },
    ]);
  });

  describe("claims that somebody restored without the cluster's label", () => {
    const claims = async (world: World): Promise<string[]> =>
      (await world.observe()).volumes.map(({ name }) => name);

    async function startRestored(ordinals: readonly number[]): Promise<World> {
      const world = await startWorld();
      for (const name of [
        ...ordinals.map((ordinal) => `data-demo-${ordinal}`),
        "data-demo-20260131",
        "data-demo-1-0",
        "data-other-1",
      ]) {
        world.server.create("persistentvolumeclaims", { metadata: { name } });
      }
      return world;
    }

    it("are found by their names while it is not known what the volumes hold", async () => {
      await using world = await startRestored([1, 8]);
      expect(await claims(world)).toEqual(["data-demo-1", "data-demo-8"]);

      const operation = {
        type: "Bootstrap",
        nodeID: "1",
        ordinal: 0,
        storeID: "s",
        startedAt: "2026-01-01T00:00:00Z",
      };
      world.server.change(
        "raftclusters",
        "demo",
        { status: { clusterID: "c", operation } },
        "status",
      );
      expect(await claims(world)).toEqual(["data-demo-1", "data-demo-8"]);
    });

    it("are the cluster's where its members are, and nowhere else", async () => {
      await using world = await startRestored([0, 1, 2]);
      const status = { clusterID: "c", members: [{ ordinal: 1 }, { ordinal: -1 }] };
      world.server.change("raftclusters", "demo", { status }, "status");

      expect((await world.observe()).volumes).toMatchObject([
        { name: "data-demo-1", claim: { isUnlabelled: true } },
      ]);
    });

    it("are nobody's where a resource is deleted that never had a cluster", async () => {
      await using world = await startRestored([0]);
      world.server.change("raftclusters", "demo", { metadata: { finalizers: ["test/hold"] } });
      world.server.remove("raftclusters", "demo");

      expect(await claims(world)).toEqual([]);
    });
  });

  it.each([
    [
      { status: { phase: "Pending" }, spec: { storageClassName: "fast" } },
      "its volume claim data-demo-0 is Pending (StorageClass fast)",
    ],
    [
      { status: { phase: "Pending" }, spec: {} },
      "its volume claim data-demo-0 is Pending, and the cluster has no default StorageClass",
    ],
    [
      { status: { phase: "Lost" }, spec: { storageClassName: "fast" } },
      "its volume claim data-demo-0 is Lost (StorageClass fast)",
    ],
    [{ status: { phase: "Bound" }, spec: { storageClassName: "fast" } }, null],
  ])("tells what is the matter with a volume claim: %j", async (claim, problem) => {
    await using world = await startWorld();
    world.server.create("persistentvolumeclaims", {
      metadata: { name: "data-demo-0", labels: LABELS },
      ...claim,
    });

    expect((await world.observe()).volumes[0]?.problem).toBe(problem);
  });

  it("knows what a volume claim has by now, not what it was asked for", async () => {
    await using world = await startWorld();
    world.server.create("persistentvolumeclaims", {
      metadata: { name: "data-demo-0", labels: LABELS },
      spec: { resources: { requests: { storage: "4Gi" } } },
      status: { phase: "Bound", capacity: { storage: "2Gi" } },
    });

    expect((await world.observe()).volumes[0]?.bytes).toBe(2 * 2 ** 30);
  });

  it("dials pods by their address where names cannot be resolved", async () => {
    await using world = await startWorld({ adminDial: "podAddress" });
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
    makePod(world, 0);
    expect((await world.observe()).pods[0]?.adminAddress).toBe("10.0.0.1:2382");

    world.server.change("pods", "demo-0", { status: { podIP: "fd00::7" } }, "status");
    expect((await world.observe()).pods[0]).toMatchObject({
      adminAddress: "[fd00::7]:2382",
      peerFoundAt: "[fd00::7]:2380",
    });
    world.server.change("pods", "demo-0", { status: { podIP: null } }, "status");
    const [pod] = (await world.observe()).pods;
    expect(pod?.adminAddress).toBe("demo-0.demo-peers.default.svc:2382");
    expect(pod).toHaveProperty("peerFoundAt", null);
  });

  it("tells a pod that is behind the spec from one that is behind this operator's defaults", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
    makePod(world, 0);

    world.server.change("pods", "demo-0", {
      metadata: { annotations: { "raft.crabmq.io/template-hash": "of an older operator" } },
    });
    expect((await world.observe()).pods[0]).toMatchObject({
      upToDate: false,
      outdatedBy: "operatorDefaults",
    });

    world.server.change("raftclusters", "demo", { spec: { logLevel: "debug" } });
    const changed = await world.observe();
    expect(changed.pods[0]).toMatchObject({ upToDate: false, outdatedBy: "spec" });
    expect(changed.workload?.upToDate).toBe(false);
  });

  it("sees no difference in what the server added to the template", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
    world.server.change("statefulsets", "demo", {
      spec: { template: { spec: { dnsPolicy: "ClusterFirst", schedulerName: "default" } } },
    });

    expect((await world.observe()).workload?.upToDate).toBe(true);
  });

  it("says which field an older CRD does not fill in", async () => {
    await using world = await startWorld();
    world.server.change("raftclusters", "demo", { spec: { raft: null } });

    const error = await errorOf(world.observe());

    expect(error.detail).toEqual({ code: "INVALID", what: "spec.raft.tickMs" });
    expect(error.message).toContain("its CRD in this cluster is older");
  });
});

describe("kubernetes host: ensure", () => {
  it("makes everything, and a second time changes nothing", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
    const version = world.server.objects.version;

    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);

    expect(world.server.objects.version).toBe(version);
    for (const [plural, name] of [
      ["statefulsets", "demo"],
      ["services", "demo-peers"],
      ["services", "demo-client"],
      ["poddisruptionbudgets", "demo"],
      ["serviceaccounts", "demo-node"],
    ] as const) {
      const owners = world.server.get(plural, name)?.metadata.ownerReferences;
      expect(owners, name).toMatchObject([{ uid: cluster.metadata.uid, controller: true }]);
    }
    expect(world.server.get("secrets", "demo-admin-token")?.metadata.ownerReferences).toEqual([]);
    const writers = world.server.requests
      .filter(({ method }) => method !== "GET")
      .map(({ query }) => query.get("fieldManager"));
    expect(new Set(writers)).toEqual(new Set(["raft-operator"]));
  });

  // Found by the simulator, seed 14533: the pod of a learner was scaled away by an operator that
  // had not seen the learner announced.
  it("does not scale back what another operator has scaled while this one was looking", async () => {
    await using world = await startWorld();
    const { host, api } = world;
    const { cluster } = await world.observe();
    await host.ensure(cluster, workload(1, "i"), SIGNAL);
    const get = api.client.get.bind(api.client);
    let reads = 0;
    api.client.get = async (...request) => {
      reads += 1;
      if (reads === 2) {
        api.client.get = get;
        await host.ensure(cluster, { ...workload(2, "i"), observedSize: 1 }, SIGNAL);
      }
      return await get(...request);
    };

    const seen = await world.observe();
    const observedSize = seen.workload?.size ?? null;
    const scaled = host.ensure(cluster, { ...workload(1, "i"), observedSize }, SIGNAL);

    expect((await errorOf(scaled)).code).toBe("CONFLICT");
  });

  it("does not scale back what somebody has scaled between its read and its write", async () => {
    await using world = await startWorld();
    const { host, api, server } = world;
    const { cluster } = await world.observe();
    await host.ensure(cluster, workload(1, "i"), SIGNAL);
    const apply = api.client.apply.bind(api.client);
    api.client.apply = async (kind, ...request) => {
      if (kind.plural === "statefulsets") {
        server.change("statefulsets", "demo", { spec: { replicas: 3 } });
      }
      return await apply(kind, ...request);
    };

    const late = host.ensure(cluster, { ...workload(1, "i"), observedSize: 1 }, SIGNAL);

    expect((await errorOf(late)).code).toBe("CONFLICT");
    expect((await world.observe()).workload?.size).toBe(3);
  });

  it("removes no pod that went away and came back since it looked", async () => {
    await using world = await startWorld();
    const { host } = world;
    const { cluster } = await world.observe();
    await host.ensure(cluster, workload(3, "i"), SIGNAL);
    const old = (await world.observe()).workload;
    const to = async (size: number, seen: typeof old): Promise<void> => {
      const { size: observedSize = 0, version: observedVersion = 0 } = seen ?? {};
      await host.ensure(cluster, { ...workload(size, "i"), observedSize, observedVersion }, SIGNAL);
    };
    await to(1, old);
    await to(3, (await world.observe()).workload);

    expect((await errorOf(to(1, old))).code).toBe("CONFLICT");
    expect((await world.observe()).workload?.size).toBe(3);
    await to(1, (await world.observe()).workload);
    expect((await world.observe()).workload?.size).toBe(1);
  });

  it("makes the token once and never another", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    expect((await world.host.sharedFiles(cluster, SIGNAL)).adminToken).toBeNull();

    await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
    await world.host.ensure(cluster, workload(1, "node:2"), SIGNAL);

    expect((await world.host.sharedFiles(cluster, SIGNAL)).adminToken).toBe("token-1");
  });

  it("lists abandoned clusters beside the token, which stays", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    const change = (clusterId: string, isOver = false): Promise<void> =>
      world.host.setAbandoned(cluster, { clusterId, isOver }, SIGNAL);
    expect((await errorOf(change("old"))).code).toBe("NOT_FOUND");
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const listed = (): string => {
      const secret = world.server.get("secrets", "demo-admin-token");
      return Buffer.from(textAt(secret, "data", "abandoned-clusters") ?? "", "base64").toString();
    };

    await change("old");
    await change("older");
    await change("old");
    expect(listed()).toBe("older\nold\n");
    await change("old", true);

    expect(listed()).toBe("older\n");
    expect((await world.host.sharedFiles(cluster, SIGNAL)).adminToken).toBe("token-1");
  });

  it("removes the request to recover from exactly the version that it has seen", async () => {
    await using world = await startWorld();
    const patch = { metadata: { annotations: { [RECOVER_FROM]: "demo-1/store", kept: "1" } } };
    await world.api.client.mergePatch({ kind: RAFT_CLUSTERS, ...KEY }, patch, SIGNAL);
    const { cluster } = await world.observe();

    await world.host.forgetRecoveryRequest(cluster, SIGNAL);

    expect((await world.observe()).cluster.metadata.annotations).toEqual({ kept: "1" });
    const again = await errorOf(world.host.forgetRecoveryRequest(cluster, SIGNAL));
    expect(again.code).toBe("CONFLICT");
  });

  it("waits for the token of a deleted cluster of the same name to be collected", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    world.server.create("secrets", {
      metadata: {
        name: "demo-admin-token",
        labels: LABELS,
        ownerReferences: [{ uid: "uid-of-before" }],
      },
    });

    const error = await errorOf(world.host.ensure(cluster, workload(1, "i"), SIGNAL));

    expect(error.code).toBe("UNAVAILABLE");
    expect(error.message).toContain("garbage collector");
  });

  it("says what to do about a token that is empty", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    world.server.create("secrets", {
      metadata: { name: "demo-admin-token", labels: LABELS },
      data: {},
    });

    const error = await errorOf(world.host.sharedFiles(cluster, SIGNAL));

    expect(error.detail).toEqual({ code: "INVALID", what: "demo-admin-token" });
  });

  it("leaves alone what somebody else made under a name that it needs", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    world.server.create("services", { metadata: { name: "demo-client" }, spec: { theirs: true } });

    const error = await errorOf(world.host.ensure(cluster, workload(1, "i"), SIGNAL));

    expect(error.code).toBe("INVALID");
    expect(error.message).toContain("services default/demo-client exists but does not belong");
    expect(world.server.get("services", "demo-client")?.["spec"]).toEqual({ theirs: true });
  });

  it("neither scales nor deletes a StatefulSet that somebody else made", async () => {
    await using world = await startWorld();
    const template = { metadata: { labels: {} }, spec: { containers: [{ image: "theirs" }] } };
    const theirs = { replicas: 5, template };
    world.server.create("statefulsets", { metadata: { name: "demo" }, spec: theirs });
    const { cluster } = await world.observe();
    const storage = { ...cluster.spec.storage, storageClassName: "fast" };

    for (const asked of [cluster, { ...cluster, spec: { ...cluster.spec, storage } }]) {
      const request = { ...workload(3, "i"), observedSize: 5 };
      const error = await errorOf(world.host.ensure(asked, request, SIGNAL));

      expect(error.code).toBe("INVALID");
      expect(error.message).toContain("statefulsets.apps default/demo exists but does not belong");
      expect(world.server.get("statefulsets", "demo")?.["spec"]).toEqual(theirs);
    }
  });

  it("leaves the StatefulSet's claims as they are where the size of volumes changes", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const claims = (): unknown =>
      valueAt(world.server.get("statefulsets", "demo"), "spec", "volumeClaimTemplates");
    const before = claims();
    const larger = {
      ...cluster,
      spec: { ...cluster.spec, storage: { ...cluster.spec.storage, size: "2Gi" } },
    };

    await world.host.ensure(larger, workload(1, "i"), SIGNAL);

    expect(claims()).toEqual(before);
  });

  it("recreates the StatefulSet for another storage class, and leaves its pods", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const storage = { ...cluster.spec.storage, storageClassName: "fast" };
    const status = { ...cluster.status, clusterID: "c" };
    const changed = { ...cluster, spec: { ...cluster.spec, storage }, status };

    const error = await errorOf(world.host.ensure(changed, workload(1, "i"), SIGNAL));

    expect(error.code).toBe("UNAVAILABLE");
    expect(world.server.requests.at(-1)).toMatchObject({
      method: "DELETE",
      body: { propagationPolicy: "Orphan" },
    });
  });

  it("refuses resources that the API server takes where it has no policies", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    const refused = POD_FIELD_FORMS.filter(
      ({ what, verdict }) => what.startsWith("resources: ") && verdict === "refused",
    );

    for (const { what, spec } of [
      { what: "too little memory", spec: { resources: { limits: { memory: "128Mi" } } } },
      ...["much", true, [1], { bytes: 1 }].map((memory) => ({
        what: JSON.stringify(memory),
        spec: { resources: { limits: { memory } } } as object,
      })),
      ...refused,
    ]) {
      const asked = { ...cluster, spec: { ...cluster.spec, ...spec } };
      const error = await errorOf(world.host.ensure(asked, workload(1, "i"), SIGNAL));

      expect(error.code, what).toBe("INVALID");
      expect(error.message, what).toMatch(/^spec\.resources\S* must .*found /);
    }
    expect(refused.length).toBeGreaterThan(10);
    expect(world.server.get("statefulsets", "demo")).toBeNull();
  });

  it("says in the StatefulSet's own words why its first missing pod was not made", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(2, "i"), SIGNAL);
    const uid = world.server.get("statefulsets", "demo")?.metadata.uid;
    const tell = (reason: string, second: number, what: string): void => {
      world.server.create("events", {
        metadata: { name: `demo.${second}` },
        regarding: { uid },
        reason,
        note: `create Pod demo-0 in StatefulSet demo ${what}`,
        deprecatedLastTimestamp: `2026-01-01T00:00:0${second}Z`,
      });
    };
    const whyMissing = async (): Promise<string | null | undefined> =>
      (await world.observe()).workload?.whyPodIsMissing;
    expect(await whyMissing()).toBeNull();

    tell("FailedCreate", 2, "failed error: exceeded quota: small");
    expect(await whyMissing()).toContain("exceeded quota: small");
    // What was the matter before a pod was made is over.
    tell("SuccessfulCreate", 3, "successful");
    expect(await whyMissing()).toBeNull();
    tell("FailedCreate", 4, "failed error: too much memory");
    expect(await whyMissing()).toContain("too much memory");

    const fault = { kind: "status", status: 403 } as const;
    world.server.fail(({ path }) => path.includes("/events"), fault);
    expect(await whyMissing()).toBeNull();
    world.server.heal();
    makePod(world, 0);
    expect(await whyMissing()).toBeNull();
  });

  it("tells which fields of the pod template somebody else has set", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const container = 'k:{"name":"node"}';
    const entry = (manager: string, template: unknown): unknown => ({
      manager,
      operation: "Update",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:spec": { "f:template": template } },
    });
    const tell = async (theirs: unknown): Promise<string | null | undefined> => {
      const ours = { "f:spec": { "f:containers": { [container]: { ".": {}, "f:image": {} } } } };
      const managedFields = [entry("raft-operator", ours), entry("kubectl-edit", theirs)];
      world.server.change("statefulsets", "demo", { metadata: { managedFields } });
      return (await world.observe()).workload?.changedByHand;
    };
    const restart = {
      "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/restartedAt": {} } },
    };

    expect(await tell(restart)).toBeNull();
    expect(
      await tell({ "f:spec": { "f:containers": { [container]: { "f:image": {} } } } }),
    ).toBeNull();
    expect(
      await tell({
        ...restart,
        "f:spec": { "f:containers": { [container]: { "f:stdin": {} } }, "f:hostNetwork": {} },
      }),
    ).toMatch(/set spec.template.spec.containers\[node\].stdin, spec.template.spec.hostNetwork of/);
  });

  it.each<[string, Record<string, unknown>]>([
    ["a rolling update", { updateStrategy: { type: "RollingUpdate", rollingUpdate: {} } }],
    ["another first ordinal", { ordinals: { start: 2 } }],
    ["a wait before a pod counts", { minReadySeconds: 30 }],
    [
      "volumes that go with the pods",
      { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } },
    ],
  ])("puts right what somebody has set of the StatefulSet: %s", async (what, change) => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const before = world.server.get("statefulsets", "demo")?.["spec"];

    world.server.change("statefulsets", "demo", { spec: change });
    expect((await world.observe()).workload?.needsRepair, what).toBe(true);
    await world.host.ensure(cluster, { ...workload(1, "i"), observedSize: 1 }, SIGNAL);

    expect(world.server.get("statefulsets", "demo")?.["spec"]).toEqual(before);
    expect((await world.observe()).workload?.needsRepair).toBe(false);
  });

  it("puts back the label that tells whose the StatefulSet is", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);

    const labels = { "raft.crabmq.io/cluster": null };
    world.server.change("statefulsets", "demo", { metadata: { labels } });
    await world.host.ensure(cluster, { ...workload(1, "i"), observedSize: 1 }, SIGNAL);

    expect(world.server.get("statefulsets", "demo")?.metadata.labels).toMatchObject(LABELS);
  });

  it("restarts the pods that `kubectl rollout restart` is about, and no others", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(2, "i"), SIGNAL);
    makePod(world, 0);

    const restartedAt = "2026-01-01T00:00:00Z";
    const metadata = { annotations: { "kubectl.kubernetes.io/restartedAt": restartedAt } };
    world.server.change("statefulsets", "demo", { spec: { template: { metadata } } });
    await world.host.ensure(cluster, { ...workload(2, "i"), observedSize: 2 }, SIGNAL);
    makePod(world, 1);

    const seen = await world.observe();
    expect(seen.workload?.upToDate).toBe(true);
    expect(seen.pods[0]).toMatchObject({ upToDate: false, outdatedBy: "spec" });
    expect(seen.pods[1]?.upToDate).toBe(true);
  });

  it("lets drains leave as many pods as it is told", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, { ...workload(1, "i"), minAvailable: 3 }, SIGNAL);

    expect(world.server.get("poddisruptionbudgets", "demo")).toMatchObject({
      spec: { minAvailable: 3 },
    });
  });

  it("removes its disruption budget when the spec wants none, and nobody else's", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    const without = {
      ...cluster,
      spec: { ...cluster.spec, podDisruptionBudget: { enabled: false } },
    };

    await world.host.ensure(without, workload(1, "i"), SIGNAL);
    expect(world.server.get("poddisruptionbudgets", "demo")).toBeNull();

    world.server.create("poddisruptionbudgets", { metadata: { name: "demo" } });
    await world.host.ensure(without, workload(1, "i"), SIGNAL);
    expect(world.server.get("poddisruptionbudgets", "demo")).not.toBeNull();
  });

  it("has a network policy while the spec wants one, and touches nobody else's", async () => {
    await using world = await startWorld();
    const { server, host } = world;
    const { cluster } = await world.observe();
    const asked = { ...cluster, spec: { ...cluster.spec, networkPolicy: {} } };
    const again = { ...workload(1, "i"), observedSize: 1 };

    await host.ensure(asked, workload(1, "i"), SIGNAL);
    expect(JSON.stringify(server.get("networkpolicies", "demo"))).toContain("raft-system");
    expect(server.get("networkpolicies", "demo.auxiliary")).not.toBeNull();
    await host.ensure(cluster, again, SIGNAL);
    expect(server.get("networkpolicies", "demo")).toBeNull();
    expect(server.get("networkpolicies", "demo.auxiliary")).toBeNull();

    server.create("networkpolicies", { metadata: { name: "demo" }, spec: { theirs: true } });
    await host.ensure(cluster, again, SIGNAL);
    expect((await errorOf(host.ensure(asked, again, SIGNAL))).code).toBe("INVALID");
    expect(server.get("networkpolicies", "demo")?.["spec"]).toEqual({ theirs: true });
  });

  it.each([403, 500, 503])(
    "passes on that a write answered %i, having made nothing twice",
    async (status) => {
      await using world = await startWorld();
      const { cluster } = await world.observe();
      world.server.fail(
        ({ path, method }) => path.endsWith("/statefulsets/demo") && method === "PATCH",
        {
          kind: "status",
          status,
        },
      );
      const error = await errorOf(world.host.ensure(cluster, workload(1, "i"), SIGNAL));
      expect(error.code).toBe(status === 403 ? "FORBIDDEN" : "UNAVAILABLE");

      world.server.heal();
      await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
      expect((await world.host.sharedFiles(cluster, SIGNAL)).adminToken).toBe("token-1");
    },
  );
});

describe("kubernetes host: the resource itself", () => {
  it("writes the status of exactly the version that it saw", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();

    const stored = await world.host.writeStatus(cluster, { clusterID: "c1" }, SIGNAL);
    const again = await world.host.writeStatus(stored, { phase: "Running" }, SIGNAL);

    expect(again.status).toEqual({ phase: "Running" });
    const stale = world.host.writeStatus(cluster, { clusterID: "c2" }, SIGNAL);
    expect((await errorOf(stale)).code).toBe("CONFLICT");
    expect(world.server.get("raftclusters", "demo")?.["status"]).toEqual({ phase: "Running" });
  });

  it("adds its finalizer beside others, and takes only its own away", async () => {
    await using world = await startWorld();
    world.server.change("raftclusters", "demo", { metadata: { finalizers: ["other/x"] } });
    const finalizers = (): unknown => world.server.get("raftclusters", "demo")?.metadata.finalizers;

    await world.host.addFinalizer((await world.observe()).cluster, SIGNAL);
    expect(finalizers()).toEqual(["other/x", "raft.crabmq.io/cleanup"]);
    await world.host.addFinalizer((await world.observe()).cluster, SIGNAL);
    const { cluster } = await world.observe();
    await world.host.removeFinalizer(cluster, SIGNAL);
    expect(finalizers()).toEqual(["other/x"]);

    // The same again: the version is old by now, but the work is done or the resource gone.
    expect((await errorOf(world.host.removeFinalizer(cluster, SIGNAL))).code).toBe("CONFLICT");
    world.server.change("raftclusters", "demo", { metadata: { finalizers: null } });
    world.server.remove("raftclusters", "demo");
    await world.host.removeFinalizer(cluster, SIGNAL);
  });

  it("records events about the resource", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();

    world.host.recordEvent(cluster, {
      type: "Normal",
      reason: "Adopted",
      action: "A",
      message: "m",
    });

    await eventually(() => {
      const [event] = world.server.objects.list(world.server.kind("events"), "default");
      expect(event?.["regarding"]).toMatchObject({ name: "demo", uid: cluster.metadata.uid });
    });
  });
});

describe("kubernetes host: deletion", () => {
  it("deletes the workload and its pods, not the volumes, and may be asked again", async () => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    await world.host.ensure(cluster, workload(1, "i"), SIGNAL);
    makePod(world, 0);
    world.server.create("pods", { metadata: { name: "demo-debug", labels: LABELS } });

    await world.host.deleteWorkload(cluster, SIGNAL);
    await world.host.deleteWorkload(cluster, SIGNAL);

    expect(world.server.get("statefulsets", "demo")).toBeNull();
    expect(world.server.get("pods", "demo-0")).toBeNull();
    expect(world.server.get("pods", "demo-debug")).not.toBeNull();
    expect(world.server.get("persistentvolumeclaims", "data-demo-0")).not.toBeNull();
  });

  it.each([
    ["deleteVolume", "persistentvolumeclaims", "data-demo-0"],
    ["deletePod", "pods", "demo-0"],
  ] as const)("%s deletes only what still has the uid", async (method, plural, name) => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    const { uid } = world.server.create(plural, { metadata: { name, labels: LABELS } }).metadata;

    await world.host[method](cluster, { ordinal: 0, uid: "another", evict: false }, SIGNAL);
    expect(world.server.get(plural, name)).not.toBeNull();
    await world.host[method](cluster, { ordinal: 0, uid, evict: false }, SIGNAL);
    expect(world.server.get(plural, name)).toBeNull();
    await world.host[method](cluster, { ordinal: 0, uid, evict: false }, SIGNAL);
  });
});
