import { describe, expect, it } from "vitest";
import { MirrorReconciler } from "../../../../src/operator/mirrors/mirror-reconciler.ts";
import type { RaftMirrorStatus } from "../../../../src/operator/mirrors/raft-mirror.ts";
import { listAt, valueAt } from "../../../../src/utils/json.ts";
import type { Json } from "../../../support/fake-api-objects.ts";
import { createCopy } from "../../../support/copied-resource.ts";
import { raftMirror } from "../../../support/raft-mirror.ts";
import { BackupWorld } from "../backup/backup-world.ts";

const SIGNAL = new AbortController().signal;
const PROGRESS = { position: 812, sourceRevision: 815, caughtUpAt: "2026-01-01T00:00:00Z" };
const FOLLOWING = {
  phase: "Following",
  reason: "Following",
  message: "",
  lagSeconds: 1.4,
  ...PROGRESS,
};
const PROMOTED = { ...FOLLOWING, phase: "Promoted", reason: "Promoted" };
const NOT_READY = { conditions: [{ type: "Ready", status: "False" }] };

function voters(count: number): Json {
  return { members: Array.from({ length: count }, (_, ordinal) => ({ role: "Voter", ordinal })) };
}

/** Starts a ready cluster with the RaftMirror `move`. The test plays the mirror's pod. */
async function start(spec: Json = {}) {
  const world = await BackupWorld.start();
  const { server, client, events } = world;
  const setCluster = (status: Json) => server.change("raftclusters", "demo", { status }, "status");
  setCluster({ ...voters(2), conditions: [{ type: "Ready", status: "True" }] });
  server.create("raftmirrors", raftMirror("move", spec));
  const pod: { answer: unknown } = { answer: FOLLOWING };
  const reconciler = new MirrorReconciler({
    client,
    events: { record: (_subject, event) => events.push(event) },
    nowMs: () => world.nowMs,
    ask: () => Promise.resolve(pod.answer),
  });
  const look = async (name = "move") => {
    await reconciler.reconcile({ namespace: "default", name }, SIGNAL);
    const status: RaftMirrorStatus = server.get("raftmirrors", name)?.["status"] ?? {};
    const [ready, promoted] = status.conditions ?? [];
    return {
      ...status,
      ready: `${ready?.status}/${ready?.reason}`,
      message: ready?.message,
      promoted: promoted?.status,
    };
  };
  const template = (...path: readonly string[]) =>
    valueAt(server.get("deployments", "move-mirror"), "spec", "template", ...path);
  const runPod = async (state: object = { running: {} }, ready = "True") => {
    await look();
    server.create("pods", {
      metadata: { ...(template("metadata") as object), name: "pod" },
      status: {
        phase: "Running",
        podIP: "127.0.0.1",
        conditions: [{ type: "Ready", status: ready }],
        containerStatuses: [{ name: "node", state }],
      },
    });
    return await look();
  };
  return {
    world,
    server,
    pod,
    look,
    template,
    runPod,
    setCluster,
    args: () => listAt(listAt(template("spec"), "containers")[0], "args"),
    events: () => events.map(({ type, reason }) => `${type}/${reason}`),
  };
}

describe("the pod of a RaftMirror", () => {
  it("gets the spec as plain text, and every voter as an endpoint", async () => {
    const { look, args, template, server } = await start({
      tenant: "a/b",
      source: { prefix: "--$(RAFT_TLS_DIR) x" },
      copyRateMiB: 5,
      scratch: { size: "3Gi", storageClassName: "fast" },
    });

    expect(await look()).toMatchObject({ phase: "Pending", ready: "False/Starting" });
    expect(args()).toEqual([
      "mirror",
      "move",
      `--id=${server.get("raftmirrors", "move")?.metadata.uid}`,
      "--from=https://etcd.invalid:2379",
      "--from-prefix=--$$(RAFT_TLS_DIR) x",
      "--endpoint=demo-client.default.svc:2379,demo-0.demo-peers.default.svc:2379,demo-1.demo-peers.default.svc:2379",
      "--tenant=a/b",
      "--copy-rate-mib=5",
      "--data-dir=/scratch",
      "--listen=:2381",
      "--json",
    ]);
    expect(template("metadata", "labels")).toHaveProperty(["raft.crabmq.io/client-of"], "demo");
    expect(template("metadata", "labels")).not.toHaveProperty(["raft.crabmq.io/cluster"]);
    const spec = { storageClassName: "fast", resources: { requests: { storage: "3Gi" } } };
    expect(listAt(template("spec"), "volumes").at(-1)).toMatchObject({
      ephemeral: { volumeClaimTemplate: { spec } },
    });
  });

  it("keeps running while the cluster scales, and is replaced when the source is corrected", async () => {
    const { look, args, runPod, setCluster, server } = await start();
    await runPod();
    setCluster({ ...voters(3), ...NOT_READY });
    const { version } = server.objects;
    await look();
    expect(server.objects.version).toBe(version);

    server.change("raftmirrors", "move", { spec: { source: { prefix: "/right/" } } });
    expect(await look()).toMatchObject({ ready: "False/Starting" });
    expect(args()).toContain("--from-prefix=/right/");
  });

  it("is gone before its deleted RaftMirror is", async () => {
    const { look, runPod, server, template } = await start();
    await runPod();
    server.change("pods", "pod", { metadata: { finalizers: ["test/kubelet"] } });
    server.remove("raftmirrors", "move");
    await look();
    server.remove("pods", "pod");

    expect(template()).toBeUndefined();
    expect(await look()).toMatchObject({ ready: "False/Deleting", ...PROGRESS });
    server.change("pods", "pod", { metadata: { finalizers: [] } });
    await look();
    expect(server.get("raftmirrors", "move")).toBeNull();
  });

  it("never replaces or deletes somebody else's Deployment", async () => {
    const { look, server } = await start();
    const foreign = server.create("deployments", { metadata: { name: "move-mirror" } });

    expect(await look()).toMatchObject({ ready: "False/NameTaken" });
    server.remove("raftmirrors", "move");
    await look();
    expect(server.get("raftmirrors", "move")).toBeNull();
    expect(server.get("deployments", "move-mirror")).toEqual(foreign);
  });

  it("guards the same promotion as a copy, but never copies again", async () => {
    const { look, runPod, pod, setCluster, template, server, args } = await start();
    const id = `--id=${server.get("raftmirrors", "move")?.metadata.uid}`;
    pod.answer = PROMOTED;
    await runPod();
    await look();
    expect(args()).not.toContain("--promoted");

    createCopy(server, { plural: "raftmirrors", name: "move" });
    pod.answer = FOLLOWING;
    await look();
    expect(await look()).toMatchObject({ phase: "Promoted", promoted: "True" });
    expect(args()).toEqual(expect.arrayContaining([id, "--promoted"]));

    createCopy(server, { plural: "raftmirrors", name: "move" });
    setCluster({ clusterID: "id-2" });
    expect(await look()).toMatchObject({ ready: "False/ClusterReplaced" });
    expect(template()).toBeUndefined();
  });

  it("does not fill a new cluster after its promotion", async () => {
    const { look, runPod, pod, setCluster, template } = await start();
    pod.answer = PROMOTED;
    await runPod();
    setCluster({ clusterID: "id-2" });
    await look();

    expect(await look()).toMatchObject({ ready: "False/ClusterReplaced", phase: "Promoted" });
    expect(template()).toBeUndefined();
  });
});

describe("the status of a RaftMirror", () => {
  it("keeps the progress while the pod is away, and lets the lag grow", async () => {
    const { world, look, runPod, pod, events } = await start();
    expect(await runPod()).toMatchObject({
      ready: "True/Following",
      promoted: "False",
      lagSeconds: 1,
    });
    world.nowMs += 90_000;
    const kept = { ...PROGRESS, phase: "Following", lagSeconds: 90 };

    pod.answer = null;
    expect(await look()).toMatchObject({ ...kept, ready: "False/NoAnswer" });
    pod.answer = {
      phase: "Pending",
      reason: "SourceUnreachable",
      message: "check it",
      position: null,
    };
    await look();
    expect(await look()).toMatchObject({
      ...kept,
      ready: "False/SourceUnreachable",
      message: "check it",
    });
    expect(events()).toEqual(["Normal/Following", "Warning/NoAnswer", "Warning/SourceUnreachable"]);
  });

  it("stays Promoted, whatever happens to the pod and the cluster", async () => {
    const { look, runPod, pod, server } = await start();
    pod.answer = PROMOTED;
    expect(await runPod()).not.toHaveProperty("lagSeconds");
    const kept = { ...PROGRESS, phase: "Promoted", promoted: "True" };

    pod.answer = FOLLOWING;
    expect(await look()).toMatchObject(kept);
    server.remove("pods", "pod");
    expect(await look()).toMatchObject(kept);
    server.remove("raftclusters", "demo");
    expect(await look()).toMatchObject({ ...kept, ready: "False/ClusterNotFound" });
  });

  it("forgets an unfinished copy in a cluster that was replaced", async () => {
    const { look, runPod, pod, setCluster } = await start();
    await runPod();
    pod.answer = null;
    setCluster({ clusterID: "id-2" });

    expect(await look()).not.toHaveProperty("caughtUpAt");
  });

  it("names what the first pod waits for", async () => {
    const { look, server, setCluster, template, args } = await start({
      source: { secretName: "old" },
    });
    setCluster(NOT_READY);
    expect(await look()).toMatchObject({ ready: "False/ClusterNotReady" });
    setCluster({ conditions: [{ type: "Ready", status: "True" }] });
    expect(await look()).toMatchObject({ ready: "False/SecretNotFound" });
    expect(template()).toBeUndefined();

    server.create("secrets", { metadata: { name: "old" } });
    await look();
    expect(args()).toContain("--from-secret=/etc/raft/source");
    server.change("raftclusters", "demo", { spec: { suspend: true } });
    expect(await look()).toMatchObject({ ready: "False/ClusterSuspended" });
    expect(template()).toBeUndefined();
    const conditions = [{ type: "SpecSupported", status: "True", reason: "AllFieldsSupported" }];
    server.change("raftclusters", "demo", { status: { conditions } }, "status");
    expect(await look()).toMatchObject({ ready: "False/NotSupported" });
  });

  it.each([
    ["Starting", "kubectl describe pods", { running: {} }],
    ["PodNotRunning", "ErrImageNeverPull", { waiting: { reason: "ErrImageNeverPull" } }],
    [
      "NotSupported",
      "spec.image",
      { terminated: { exitCode: 64, message: "raftctl: unknown option --id" } },
    ],
  ])("explains a silent pod as %s", async (reason, advice, state) => {
    const { runPod, pod } = await start();
    pod.answer = null;

    const { ready, message } = await runPod(state, "False");
    expect(ready).toBe(`False/${reason}`);
    expect(message).toContain(advice);
  });
});

describe("several RaftMirrors of one cluster", () => {
  it("run only if their targets do not overlap, and a running one keeps its target", async () => {
    const { look, server } = await start({ tenant: "a/b" });
    await look();
    server.create("raftmirrors", raftMirror("again", { tenant: "a/b" }));
    server.create("raftmirrors", raftMirror("all"));
    server.create("raftmirrors", raftMirror("other", { tenant: "a/c" }));

    expect((await look("again")).message).toContain("RaftMirror move already has the tenant a/b");
    expect(await look("all")).toMatchObject({ ready: "False/TargetTaken" });
    expect(await look("other")).toMatchObject({ ready: "False/Starting" });
    expect(await look()).toMatchObject({ ready: "False/Starting" });
    expect(server.get("deployments", "again-mirror")).toBeNull();
  });

  it("may fill a tenant once the whole cluster is promoted", async () => {
    const { look, server, runPod, pod } = await start();
    await runPod();
    server.create("raftmirrors", raftMirror("tenant", { tenant: "a/b" }));
    expect(await look("tenant")).toMatchObject({ ready: "False/TargetTaken" });

    pod.answer = PROMOTED;
    await look();
    expect(await look("tenant")).toMatchObject({ ready: "False/Starting" });
  });
});
