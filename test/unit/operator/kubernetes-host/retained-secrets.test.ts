import { describe, expect, it, vi } from "vitest";
import { keepCertificates } from "../../../../src/operator/cluster-certificates/certificate-keeper.ts";
import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import {
  CLUSTER_ID_ANNOTATION,
  DELETABLE_ANNOTATION,
  retainedSecretNames,
} from "../../../../src/operator/crd/names.ts";
import { restoredFromClause } from "../../../../src/operator/crd/restored-from.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import { raftCluster } from "../kube-runtime/api-harness.ts";
import {
  errorOf,
  LABELS,
  makePod,
  SIGNAL,
  startWorld,
  workload,
  type World,
} from "./kubernetes-world.ts";
import { KubernetesRotation } from "../../../../src/operator/kubernetes-host/kubernetes-rotation.ts";

const NAMES = retainedSecretNames("demo");
const COMPACTION = { maxAgeSeconds: 86_400, maxRevisions: 5000 };
const AUTH = { auth: { mode: "Require" } };
const DELETING = { storage: { retentionPolicy: { whenDeleted: "Delete" } } };
const RESTORING = { bootstrap: { restore: { backupName: "last" } } };

/** Issues the certificates and writes the objects, and repeats both after a conflict. */
async function reconcile(world: World, attempts = 2): Promise<void> {
  const { cluster, workload: found } = await world.observe();
  const members = { host: null, needsRoot: null, reports: [] };
  const dependencies = { store: world.host.certificates, nowMs: Date.now() };
  await keepCertificates({ cluster, members }, dependencies, SIGNAL);
  const request = { ...workload(1, "node:1"), observedSize: found?.size ?? null };
  try {
    await world.host.ensure(cluster, request, SIGNAL);
  } catch (error) {
    if (attempts === 1 || !(error instanceof HostError && error.code === "CONFLICT")) {
      throw error;
    }
    await reconcile(world, attempts - 1);
  }
}

async function writeStatus(world: World, status: RaftClusterStatus): Promise<void> {
  await world.host.writeStatus((await world.observe()).cluster, status, SIGNAL);
}

function rotationOf({ api }: World): KubernetesRotation {
  return new KubernetesRotation({ client: api.client, users: () => Promise.resolve([]) });
}

function changeSpec({ server }: World, spec: object): void {
  server.change("raftclusters", "demo", { spec });
}

async function startCluster(spec: object = {}): Promise<World> {
  const world = await startWorld();
  changeSpec(world, { ...AUTH, ...spec });
  await world.host.addFinalizer((await world.observe()).cluster, SIGNAL);
  await reconcile(world);
  makePod(world, 0);
  await writeStatus(world, { clusterID: "first", compaction: COMPACTION });
  return world;
}

/** Deletes the resource, and then its dependents as the garbage collector does. */
async function deleteCluster(world: World): Promise<void> {
  const { server, host } = world;
  server.remove("raftclusters", "demo");
  const { cluster } = await world.observe();
  await host.deleteWorkload(cluster, SIGNAL);
  await host.removeFinalizer(cluster, SIGNAL);
  const objects = [
    ...[...NAMES, "demo-tls", "demo-rotation"].map((name) => ["secrets", name] as const),
    ["services", "demo-peers"],
    ["services", "demo-client"],
    ["poddisruptionbudgets", "demo"],
    ["serviceaccounts", "demo-node"],
  ] as const;
  for (const [plural, name] of objects) {
    if (listAt(server.get(plural, name), "metadata", "ownerReferences").length > 0) {
      server.remove(plural, name);
    }
  }
}

async function recreate(world: World, { spec = {}, keepsVolume = true } = {}): Promise<void> {
  await deleteCluster(world);
  if (!keepsVolume) {
    world.server.remove("persistentvolumeclaims", "data-demo-0");
  }
  world.server.create("raftclusters", raftCluster("demo"));
  changeSpec(world, { ...AUTH, ...spec });
}

/** Restores the backup at `path`, in which the Job finds this cluster id. */
async function finishRestore(world: World, path: string, clusterId?: string): Promise<void> {
  const { server } = world;
  const source = { volume: { claimName: "backups" } };
  changeSpec(world, { bootstrap: { restore: { backupName: null, source, path } } });
  expect(await errorOf(reconcile(world))).toMatchObject({ progress: "Restoring" });
  const { name, uid } = server.objects.list(server.kind("jobs"), "default")[0]!.metadata;
  const message = `/data holds revision 2${restoredFromClause(clusterId)}\n`;
  const state = { terminated: { exitCode: 0, message } };
  server.create("pods", {
    metadata: {
      name,
      labels: { "batch.kubernetes.io/job-name": name },
      ownerReferences: [{ uid }],
    },
    status: { containerStatuses: [{ name: "node", state }] },
  });
  const conditions = [{ type: "Complete", status: "True" }];
  server.change("jobs", name, { status: { conditions } }, "status");
}

function credentials({ server }: World): readonly (string | null)[] {
  return [...NAMES, "demo-tls"].map((name) => {
    const secret = server.get("secrets", name);
    const key = name === "demo-tls" ? "ca.crt" : "tls.crt";
    return textAt(secret, "data", "token") ?? textAt(secret, "data", key);
  });
}

function expectAllNew(world: World, before: readonly (string | null)[]): void {
  expect(credentials(world).filter((one) => !one || before.includes(one))).toEqual([]);
}

function recordedIds({ server }: World): readonly unknown[] {
  return NAMES.map((name) =>
    textAt(server.get("secrets", name), "metadata", "annotations", CLUSTER_ID_ANNOTATION),
  );
}

function ownerCounts({ server }: World): readonly number[] {
  return NAMES.map(
    (name) => listAt(server.get("secrets", name), "metadata", "ownerReferences").length,
  );
}

describe("the CAs and the admin token", () => {
  it("have an owner only while the volumes are not retained", async () => {
    await using world = await startCluster();
    expect(ownerCounts(world)).toEqual([0, 0, 0]);

    changeSpec(world, DELETING);
    await reconcile(world);
    expect(ownerCounts(world)).toEqual([1, 1, 1]);

    changeSpec(world, { deletionProtection: true });
    await reconcile(world);
    expect(ownerCounts(world)).toEqual([0, 0, 0]);
  });

  it.each([{}, DELETING])("lack the label by which Argo CD prunes, after %j", async (spec) => {
    await using world = await startCluster(spec);

    changeSpec(world, { deletionProtection: true });
    await reconcile(world);

    for (const name of NAMES) {
      const { labels } = world.server.get("secrets", name)!.metadata;
      expect(labels).toMatchObject(LABELS);
      expect(labels).not.toHaveProperty(["app.kubernetes.io/instance"]);
    }
  });

  it.each([
    ["Retain", "Delete", 0],
    ["Delete", "Retain", 3],
  ])("follow a change from %s to %s just before the deletion", async (from, to, left) => {
    await using world = await startCluster({ storage: { retentionPolicy: { whenDeleted: from } } });
    changeSpec(world, { storage: { retentionPolicy: { whenDeleted: to } } });

    await deleteCluster(world);

    expect(NAMES.filter((name) => world.server.get("secrets", name) !== null)).toHaveLength(left);
  });

  it("keep working, with one warning each, where their owner may not be removed", async () => {
    await using world = await startCluster(DELETING);
    const { client } = world.api;
    const mergePatch = client.mergePatch.bind(client);
    client.mergePatch = (ref, patch, signal) =>
      JSON.stringify(patch).includes("ownerReferences")
        ? Promise.reject(new HostError("forbidden", { code: "FORBIDDEN", what: ref.name }))
        : mergePatch(ref, patch, signal);
    const recordEvent = vi.spyOn(world.host, "recordEvent");
    changeSpec(world, { storage: { retentionPolicy: { whenDeleted: "Retain" } } });

    await reconcile(world);
    await reconcile(world);
    const { cluster } = await world.observe();
    await world.host.certificates.writeCa(cluster, { certificate: "c", key: "k" }, SIGNAL);

    expect(ownerCounts(world)).toEqual([1, 1, 1]);
    const reasons = recordEvent.mock.calls.map(([, event]) => event.reason);
    expect(reasons).toEqual(NAMES.map(() => "SecretNotRetained"));
  });
});

describe("retained Secrets", () => {
  it("are reused with the history limits when the volumes are adopted", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world);

    await reconcile(world);
    const { retained } = await world.host.sharedFiles((await world.observe()).cluster, SIGNAL);
    await writeStatus(world, { clusterID: "first" });

    expect(retained).toEqual({ clusterIDs: ["first"], compaction: COMPACTION });
    expect(credentials(world)).toEqual(before);
  });

  it("follow a recovery, and are reused for a backup from before it", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await writeStatus(world, { clusterID: "second" });
    expect(recordedIds(world)).toEqual(NAMES.map(() => "second"));
    await recreate(world, { spec: RESTORING, keepsVolume: false });
    await finishRestore(world, "default/demo/first/1.snapshot");

    await reconcile(world);
    await writeStatus(world, { clusterID: "third" });

    expect(credentials(world)).toEqual(before);
    expect(recordedIds(world)).toEqual(NAMES.map(() => "third"));
  });

  it.each([
    ["names their cluster", "copies/monday.snapshot", "first", []],
    ["is in their cluster's folder", "default/demo/first/1.snapshot", undefined, []],
    ["is of unknown origin", "copies/monday.snapshot", undefined, ["SecretsReused"]],
  ])("are reused for a backup that %s", async (_what, path, clusterId, events) => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world, { spec: RESTORING, keepsVolume: false });
    const recordEvent = vi.spyOn(world.host, "recordEvent");
    await finishRestore(world, path, clusterId);

    await reconcile(world);
    await writeStatus(world, { clusterID: "second" });
    await reconcile(world);

    expect(credentials(world)).toEqual(before);
    expect(recordedIds(world)).toEqual(NAMES.map(() => "second"));
    expect(recordEvent.mock.calls.map(([, event]) => event.reason)).toEqual(events);
  });

  it("are reused when the volumes need a recovery before they can be adopted", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world);
    await reconcile(world);

    const ids = { clusterID: "second", abandonedClusterID: "first" };
    const recovery = { ...ids, podName: "demo-0", storeID: "s", startedAt: "2026-01-01T00:00:00Z" };
    await writeStatus(world, { recovery });

    expect(credentials(world)).toEqual(before);
  });

  it("are replaced before an empty cluster starts", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world, { keepsVolume: false });

    await reconcile(world);

    expectAllNew(world, before);
    expect(world.server.get("statefulsets", "demo")).not.toBeNull();
  });

  it("survive a failed restore, and are replaced once a foreign backup is restored", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world, { spec: { ...RESTORING, ...DELETING }, keepsVolume: false });
    expect((await errorOf(reconcile(world))).message).toContain("does not exist");
    expect([credentials(world), ownerCounts(world)]).toEqual([before, [0, 0, 0]]);

    await finishRestore(world, "default/demo/first/misplaced.snapshot", "foreign");
    await reconcile(world);

    expectAllNew(world, before);
  });

  it("are replaced, with the pods, before the volumes of another cluster are adopted", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world);
    await reconcile(world);

    const error = await errorOf(writeStatus(world, { clusterID: "foreign" }));
    expect([error.code, world.server.get("statefulsets", "demo")]).toEqual(["CONFLICT", null]);
    await reconcile(world);
    await writeStatus(world, { clusterID: "foreign" });

    expectAllNew(world, before);
    expect(recordedIds(world)).toEqual(NAMES.map(() => "foreign"));
  });

  it.each([1, 2, 3, 4])("are all replaced if the operator dies at write %i", async (fatal) => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world, { keepsVolume: false });
    const { client } = world.api;
    const mergePatch = client.mergePatch.bind(client);
    let writes = 0;
    client.mergePatch = (...request) =>
      ++writes === fatal ? Promise.reject(new Error("killed")) : mergePatch(...request);

    await expect(reconcile(world)).rejects.toThrow("killed");
    await reconcile(world);

    expectAllNew(world, before);
  });

  it("are reused by any cluster once their cluster id is removed", async () => {
    await using world = await startCluster();
    const before = credentials(world);
    await recreate(world, { keepsVolume: false });
    for (const name of NAMES) {
      const annotations = { [CLUSTER_ID_ANNOTATION]: null };
      world.server.change("secrets", name, { metadata: { annotations } });
    }

    await reconcile(world);

    expect(credentials(world)).toEqual(before);
  });

  it("are not replaced by an operator that still works on a deleted resource", async () => {
    await using world = await startCluster();
    const { status: _none, ...stale } = (await world.observe()).cluster;
    await recreate(world);
    await reconcile(world);
    await writeStatus(world, { clusterID: "first" });
    const before = credentials(world);

    const error = await errorOf(world.host.writeStatus(stale, { clusterID: "late" }, SIGNAL));

    expect([error.code, credentials(world)]).toEqual(["CONFLICT", before]);
    expect(world.server.get("statefulsets", "demo")).not.toBeNull();
  });
});

describe("the Secret of the admin token", () => {
  it("is created again only by a rotation, and then lists the abandoned clusters", async () => {
    await using world = await startCluster();
    const abandoned = { clusterIDs: ["first"], volumes: [] };
    await writeStatus(world, { clusterID: "second", abandoned });
    world.server.remove("secrets", "demo-admin-token");

    await reconcile(world);
    expect(world.server.get("secrets", "demo-admin-token")).toBeNull();

    const { cluster } = await world.observe();
    await rotationOf(world).replaceToken(cluster, "another", SIGNAL);
    expect(await world.host.sharedFiles(cluster, SIGNAL)).toEqual({
      adminToken: "another",
      abandonedClusterIds: ["first"],
    });
  });
});

describe("the record of a rotation", () => {
  const WAITING = {
    id: "r1",
    credentials: ["admin-token", "users-ca"],
    unfinished: ["members-ca"],
    phase: "WaitingForClients",
    since: "2026-01-01T00:00:00Z",
    message: "",
  } as const;

  async function startRotation(): Promise<World> {
    const world = await startCluster();
    await writeStatus(world, { clusterID: "first", rotation: WAITING });
    await rotationOf(world).writePending((await world.observe()).cluster, "new ones", SIGNAL);
    return world;
  }

  async function kept(world: World): Promise<readonly unknown[]> {
    const { cluster } = await world.observe();
    const { retained } = await world.host.sharedFiles(cluster, SIGNAL);
    return [retained?.rotation, await rotationOf(world).readPending(cluster, SIGNAL)];
  }

  it.each([
    ["its volumes are adopted", false],
    ["its backup is restored", true],
  ])("outlives the resource together with the new credentials if %s", async (_, isRestored) => {
    await using world = await startRotation();
    await recreate(world, isRestored ? { spec: RESTORING, keepsVolume: false } : {});
    if (isRestored) {
      await finishRestore(world, "default/demo/first/1.snapshot");
    }

    await reconcile(world);
    await writeStatus(world, { clusterID: isRestored ? "second" : "first" });

    expect(await kept(world)).toEqual([{ ...WAITING, message: expect.any(String) }, "new ones"]);
  });

  it("is wiped together with the new credentials before an empty cluster starts", async () => {
    await using world = await startRotation();
    await recreate(world, { keepsVolume: false });

    await reconcile(world);
    await writeStatus(world, { clusterID: "second" });

    expect(await kept(world)).toEqual([undefined, ""]);
  });

  it.each([
    ["before the rotation", 0, ["users-ca"]],
    ["its wait for clients", 1, ["users-ca"]],
    ["after its end", 2, []],
  ])("tells whether a copy from %s may be put back", async (_when, saved, outdated) => {
    await using world = await startCluster();
    const complete = { ...WAITING, phase: "Complete" } as const;
    const copies = [];
    for (const fields of [{}, { rotation: WAITING }, { rotation: complete }]) {
      await writeStatus(world, { clusterID: "first", ...fields });
      copies.push(world.server.get("secrets", "demo-users")!.metadata.annotations);
    }
    const missingSecrets = ["demo-users"];
    await writeStatus(world, { clusterID: "first", rotation: complete, missingSecrets });

    world.server.change("secrets", "demo-users", { metadata: { annotations: copies[saved] } });
    await reconcile(world);

    const { cluster } = await world.observe();
    expect(await rotationOf(world).outdatedCopies(cluster, SIGNAL)).toEqual(outdated);
  });

  it("says that the rotation has failed if one Secret is from before its end", async () => {
    await using world = await startRotation();
    const { annotations } = world.server.get("secrets", "demo-users")!.metadata;
    const complete = { ...WAITING, phase: "Complete", since: "2026-01-02T00:00:00Z" } as const;
    await writeStatus(world, { clusterID: "first", rotation: complete });
    await recreate(world);
    world.server.change("secrets", "demo-users", { metadata: { annotations } });

    await reconcile(world);
    await writeStatus(world, { clusterID: "first" });

    const message = expect.stringContaining("different moments");
    expect((await kept(world))[0]).toEqual({ ...complete, phase: "Failed", message });
  });
});

describe("the claim of a protected cluster", () => {
  it("is exempted from the protection before the operator deletes it", async () => {
    await using world = await startCluster({ deletionProtection: true });
    const finalizers = ["kubernetes.io/pvc-protection"];
    world.server.change("persistentvolumeclaims", "data-demo-0", { metadata: { finalizers } });
    const { cluster, volumes } = await world.observe();

    await world.host.deleteVolume(cluster, volumes[0]!, SIGNAL);

    expect(world.server.get("persistentvolumeclaims", "data-demo-0")?.metadata).toMatchObject({
      annotations: { [DELETABLE_ANNOTATION]: volumes[0]?.uid },
      deletionTimestamp: expect.any(String),
    });
  });
});
