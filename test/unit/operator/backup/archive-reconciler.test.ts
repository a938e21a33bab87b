import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { ArchiveReconciler } from "../../../../src/operator/backup/archive-reconciler.ts";
import { askArchive } from "../../../../src/operator/backup/archive-report.ts";
import type { ArchiveStatus } from "../../../../src/operator/crd/api-types.ts";
import { listAt, valueAt } from "../../../../src/utils/json.ts";
import { BackupWorld, createKeySecret, ENCRYPTION, FOLDER, S3 } from "./backup-world.ts";

const SIGNAL = new AbortController().signal;
const BACKUP = { schedule: "0 3 * * *", destination: { s3: S3 }, keep: 7, suspend: false };
const CONTINUOUS = { ...BACKUP, continuous: { days: 3 } };
const [FROM, UNTIL] = ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"];
const REPORT = {
  folder: `s3://b/${FOLDER}`,
  reason: "Archiving",
  message: "",
  recoverableFrom: FROM,
  recoverableUntil: UNTIL,
  periods: [{ from: FROM, until: UNTIL, fromRevision: 1, untilRevision: 9 }],
  byRevisionOnly: [],
  gaps: [],
};
const RUNNING = { running: {} };

/** The reconciler of archives, with a pod's `/status` on loopback. */
async function start(backup: object) {
  const world = await BackupWorld.start({ backup });
  const pod = { answer: JSON.stringify(REPORT) };
  const http = createServer((_request, response) => response.end(pod.answer));
  await once(http.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void http.close());
  const reconciler = new ArchiveReconciler({
    client: world.client,
    events: { record: (_subject, event) => world.events.push(event) },
    nowMs: () => world.nowMs,
    ask: (_address, signal) =>
      askArchive(`127.0.0.1:${(http.address() as AddressInfo).port}`, signal),
  });
  const { server } = world;
  /** Twice, because a new folder is recorded before anything is created. */
  const look = async (): Promise<ArchiveStatus | undefined> => {
    for (const _ of [1, 2]) {
      await reconciler.reconcile({ namespace: "default", name: "demo" }, SIGNAL);
    }
    return valueAt(server.get("raftclusters", "demo"), "status", "archive") as ArchiveStatus;
  };
  return {
    world,
    server,
    look,
    says: (report: object | string) => {
      pod.answer = typeof report === "string" ? report : JSON.stringify({ ...REPORT, ...report });
    },
    runPod: (state: object = RUNNING) =>
      server.create("pods", {
        metadata: { name: "pod", labels: { "raft.crabmq.io/archive-of": "demo" } },
        status: {
          phase: "Running",
          podIP: "127.0.0.1",
          containerStatuses: [{ name: "node", state }],
        },
      }),
    change: (spec: object) => server.change("raftclusters", "demo", { spec }),
    reasons: () => world.events.map(({ reason }) => reason),
  };
}

function argsOf(workload: unknown): readonly unknown[] {
  return listAt(listAt(workload, "spec", "template", "spec", "containers")[0], "args");
}

function unavailableMax(deployment: unknown): unknown {
  return valueAt(deployment, "spec", "strategy", "rollingUpdate", "maxUnavailable");
}

describe("a continuous backup", () => {
  it("is one pod that is no member, and whose report becomes the status", async () => {
    const { server, look, runPod, reasons } = await start(CONTINUOUS);

    expect(await look()).toMatchObject({ reason: "Starting" });
    const deployment = server.get("deployments", "demo-archive");
    expect(argsOf(deployment)).toEqual(expect.arrayContaining([REPORT.folder, "--keep-days=3"]));
    const labels = valueAt(deployment, "spec", "template", "metadata", "labels");
    expect(labels).toHaveProperty(["raft.crabmq.io/client-of"]);
    expect(labels).not.toHaveProperty(["raft.crabmq.io/cluster"]);
    runPod();
    expect(await look()).toEqual(REPORT);

    const { version } = server.objects;
    await look();
    expect([server.objects.version, reasons()]).toEqual([version, []]);
  });

  it.each([
    [
      "has not listed the folder",
      { reason: "DestinationUnavailable", recoverableFrom: null, periods: [] },
      "DestinationUnavailable",
    ],
    ["answers no JSON", "<html>", "NoAnswer"],
    [
      "answers without end",
      JSON.stringify({ ...REPORT, message: "x".repeat(1_000_000) }),
      "NoAnswer",
    ],
    ["still has another folder", { folder: "s3://b/old/", recoverableUntil: FROM }, "NoAnswer"],
  ])("keeps the times that it knew while the pod %s", async (_what, answer, reason) => {
    const { look, runPod, says, reasons } = await start(CONTINUOUS);
    runPod();
    await look();

    says(answer);

    expect(await look()).toMatchObject({
      reason,
      recoverableUntil: UNTIL,
      periods: REPORT.periods,
    });
    expect(reasons()).toEqual(["ArchiveDelayed"]);
  });

  it("reports timelines and outages, which a pod of release 0.3.0 does not know", async () => {
    const { look, runPod, says } = await start(CONTINUOUS);
    const period = { ...REPORT.periods[0], timeline: "2" };
    const newer = { periods: [period], byRevisionOnly: [{ ...period, untilRevision: 20 }] };
    runPod();

    says(newer);
    expect(await look()).toEqual({ ...REPORT, ...newer });
    says("<html>");
    expect(await look()).toMatchObject({ reason: "NoAnswer", ...newer });
    says({ byRevisionOnly: undefined });
    expect(await look()).toEqual(REPORT);
  });

  it("stops while a mirror fills the cluster, and warns only of later gaps", async () => {
    const { world, server, look, runPod, says, reasons } = await start(CONTINUOUS);
    const replicas = (): unknown =>
      valueAt(server.get("deployments", "demo-archive"), "spec", "replicas");
    runPod();
    await look();
    world.setClosed("MirrorTarget");
    expect([(await look())?.reason, replicas()]).toEqual(["ClusterClosed", 0]);
    expect(await world.metrics()).not.toContain("recoverable_until_timestamp_seconds{");

    world.nowMs += 60_000;
    world.setClosed("TargetOpened");
    says({ gaps: [{ from: FROM }] });
    expect([(await look())?.reason, replicas(), reasons()]).toEqual(["Archiving", 1, []]);
    expect(await world.metrics()).not.toContain("last_gap_timestamp_seconds{");
    says({ gaps: [{ from: UNTIL }] });
    await look();
    expect(reasons()).toEqual(["ArchiveGap"]);
    expect(await world.metrics()).toContain("last_gap_timestamp_seconds{");
  });

  it("is refused for a custom state machine, whose snapshots are still deleted in time", async () => {
    const { world, server, look, reasons } = await start(CONTINUOUS);
    await look();
    const conditions = [{ type: "SpecSupported", status: "False", reason: "KeyValueOnly" }];
    server.change("raftclusters", "demo", { status: { conditions } }, "status");
    expect(await look()).toEqual({
      reason: "NotSupported",
      message: expect.stringContaining("runs a custom state machine"),
    });
    expect(server.get("deployments", "demo-archive")).toBeFalsy();
    expect(reasons().at(-1)).toBe("ArchiveDelayed");
    await world.schedule();
    world.nowMs += 86_400_000;
    await world.schedule();
    const [scheduled = ""] = world.backupNames;
    expect(server.get("raftbackups", scheduled)?.["spec"]).toMatchObject({ keepDays: 3 });
  });

  it("says why its pod does not run", async () => {
    const { look, runPod } = await start(CONTINUOUS);
    await look();
    runPod({
      waiting: { reason: "CreateContainerConfigError", message: 'secret "keys" not found' },
    });

    expect(await look()).toMatchObject({
      reason: "PodNotRunning",
      message: expect.stringContaining('secret "keys" not found') as string,
    });
  });

  it("says that it may not create the Deployment, and can be switched off all the same", async () => {
    const { server, look, change } = await start(CONTINUOUS);
    server.fail(({ path }) => path.includes("/deployments/"), { kind: "status", status: 403 });

    expect(await look()).toMatchObject({ reason: "Refused" });
    change({ backup: { continuous: null } });
    expect(await look()).toBeUndefined();
  });

  it("mounts its credentials, and keeps their variables for older images", async () => {
    const { server, look } = await start(CONTINUOUS);

    await look();

    const pod = valueAt(server.get("deployments", "demo-archive"), "spec", "template", "spec");
    const [container] = listAt(pod, "containers");
    expect(listAt(container, "env").map((one) => valueAt(one, "name"))).toEqual(
      expect.arrayContaining(["RAFT_S3_CREDENTIALS_DIR", "AWS_ACCESS_KEY_ID"]),
    );
    expect(listAt(pod, "volumes").map((one) => valueAt(one, "secret", "secretName"))).toContain(
      "keys",
    );
    expect(argsOf(server.get("deployments", "demo-archive")).join(" ")).not.toMatch(
      /sse|kms|encryption/,
    );
  });

  it("gets a new pod, beside the old one, when an IAM role or a CA changes", async () => {
    const s3 = { bucket: "b", authoritySecretName: "ca" };
    const { server, look } = await start({ ...CONTINUOUS, destination: { s3 } });
    server.create("serviceaccounts", { metadata: { name: "demo-node" } });
    const templates = new Set<string>();
    const countTemplates = async (): Promise<number> => {
      await look();
      const template = valueAt(server.get("deployments", "demo-archive"), "spec", "template");
      return templates.add(JSON.stringify(template)).size;
    };
    const annotate = (key: string) =>
      server.change("serviceaccounts", "demo-node", { metadata: { annotations: { [key]: "x" } } });
    await countTemplates();

    annotate("kubectl.kubernetes.io/last-applied-configuration");
    expect(await countTemplates()).toBe(1);
    annotate("eks.amazonaws.com/role-arn");
    expect(await countTemplates()).toBe(2);
    server.create("secrets", { metadata: { name: "ca" }, data: { "ca.crt": btoa("new") } });
    expect(await countTemplates()).toBe(3);

    expect(unavailableMax(server.get("deployments", "demo-archive"))).toBe(0);
    expect(server.get("services", "demo-archive")).toHaveProperty("spec.clusterIP", "None");
  });

  it("does not take an injected sidecar for an archiver that writes plaintext", async () => {
    const { server, look, change } = await start(CONTINUOUS);
    change({ backup: { encryption: ENCRYPTION } });
    await look();
    const deployment = () => server.get("deployments", "demo-archive");
    const containers = [{ name: "proxy" }, { name: "node", args: argsOf(deployment()) }];
    server.change("deployments", "demo-archive", { spec: { template: { spec: { containers } } } });

    change({ image: "node:next" });
    await look();
    expect(JSON.stringify(deployment())).not.toContain("node:next");
    server.change("raftclusters", "demo", { status: { image: "node:next" } }, "status");
    await look();

    expect(JSON.stringify(deployment())).toContain("node:next");
    expect(unavailableMax(deployment())).toBe(0);
  });

  it("stops writing plaintext once encryption is set, even without the Secret", async () => {
    const { server, look, change, runPod, reasons } = await start(CONTINUOUS);
    runPod();
    await look();

    change({ backup: { encryption: ENCRYPTION } });

    expect(await look()).toMatchObject({
      reason: "EncryptionKeyMissing",
      message: expect.stringContaining("the Secret age of encryption.secretName") as string,
    });
    const deployment = server.get("deployments", "demo-archive");
    expect(argsOf(deployment)).toContain("--encryption-key=/etc/raft/encryption");
    expect([unavailableMax(deployment), reasons()]).toEqual([1, ["EncryptionKeyMissing"]]);
    createKeySecret(server);
    expect(await look()).toMatchObject({ reason: "Archiving" });
  });

  it("says that an older image cannot encrypt", async () => {
    const { server, look, runPod } = await start({ ...CONTINUOUS, encryption: ENCRYPTION });
    createKeySecret(server);
    await look();

    runPod({ terminated: { exitCode: 64, message: "raftctl: unknown option --encryption-key" } });

    expect((await look())?.message).toContain("set spec.image to the operator's image");
  });

  it("reports a gap once", async () => {
    const { look, runPod, says, reasons } = await start(CONTINUOUS);
    runPod();
    says({ gaps: [{ from: FROM, until: null }] });
    expect((await look())?.gaps).toEqual([{ from: FROM }]);

    says({ gaps: [{ from: FROM, until: UNTIL }] });

    expect((await look())?.gaps).toEqual([{ from: FROM, until: UNTIL }]);
    expect(reasons()).toEqual(["ArchiveGap"]);
  });

  it("begins anew in the folder of a recovered cluster", async () => {
    const { server, look, runPod } = await start(CONTINUOUS);
    runPod();
    await look();

    server.change("raftclusters", "demo", { status: { clusterID: "id-2" } }, "status");

    expect(await look()).not.toHaveProperty("recoverableUntil");
    expect(argsOf(server.get("deployments", "demo-archive"))).toContain(
      "s3://b/default/demo/id-2/",
    );
    expect(valueAt(server.get("raftclusters", "demo"), "status", "earlierArchives")).toEqual([
      { folder: REPORT.folder, recoverableFrom: FROM, recoverableUntil: UNTIL },
    ]);
  });

  it("stops with a suspension, is left alone by a pause, and goes with its field", async () => {
    const { server, look, change } = await start(CONTINUOUS);
    const replicas = () => valueAt(server.get("deployments", "demo-archive"), "spec", "replicas");
    change({ suspend: true });
    expect([(await look())?.reason, replicas()]).toEqual(["Suspended", 0]);

    change({ suspend: false, paused: true, backup: { continuous: null } });
    await look();
    expect(replicas()).toBe(0);

    change({ paused: false });
    expect([await look(), replicas()]).toEqual([undefined, undefined]);
  });

  it("alone deletes snapshots, and the operator their resources", async () => {
    const { world, look, runPod, says } = await start(CONTINUOUS);
    await world.schedule();
    world.nowMs += 86_400_000;
    await world.schedule();
    const [scheduled = ""] = world.backupNames;
    expect(world.server.get("raftbackups", scheduled)?.["spec"]).not.toHaveProperty("keep");
    for (const name of ["1", "2"]) {
      world.create(name);
      const status = { phase: "Complete", location: `${REPORT.folder}${name}.snapshot` };
      world.server.change("raftbackups", name, { status }, "status");
    }
    runPod();

    says({ oldestKept: `${REPORT.folder}2.snapshot` });
    await look();

    expect(world.backupNames.toSorted()).toEqual(["2", scheduled]);
  });
});

describe("the archive of a cluster that is being suspended", () => {
  async function startSuspending() {
    const scene = await start(CONTINUOUS);
    const { world, server, look, runPod, says, change } = scene;
    const setStatus = (status: object) =>
      server.change("raftclusters", "demo", { status }, "status");
    runPod();
    says({ revision: 9, clusterRevision: 12, bufferedBytes: 0 });
    expect(await look()).toEqual(REPORT);
    change({ suspend: true });
    const lastTransitionTime = new Date(world.nowMs).toISOString();
    setStatus({
      replicas: 3,
      conditions: [{ type: "Available", status: "False", lastTransitionTime }],
    });
    const state = async () => [
      (await look())?.reason,
      valueAt(server.get("deployments", "demo-archive"), "spec", "replicas"),
    ];
    return { ...scene, setStatus, state };
  }

  it("catches up, outlives the members, and stops once everything is uploaded", async () => {
    const { look, says, setStatus, state, reasons } = await startSuspending();
    expect(await state()).toEqual(["CatchingUp", 1]);

    // Clients continue to write.
    says({ revision: 12, clusterRevision: 20, bufferedBytes: 0 });
    expect(await state()).toEqual(["Finishing", 1]);
    says({ revision: 20, clusterRevision: 20, bufferedBytes: 0 });
    expect(await state()).toEqual(["Finishing", 1]);
    setStatus({ replicas: 0 });
    says({ reason: "ClusterUnavailable", revision: 20, clusterRevision: 25, bufferedBytes: 99 });
    expect(await state()).toEqual(["Finishing", 1]);
    says({ reason: "ClusterUnavailable", revision: 25, clusterRevision: 25, bufferedBytes: 0 });

    expect(await state()).toEqual(["Suspended", 0]);
    expect((await look())?.message).toContain("up to revision 25 are archived");
    expect(await look()).not.toHaveProperty("targetRevision");
    expect(reasons()).toEqual(["ArchiveComplete"]);
  });

  it.each([
    ["cannot upload", { reason: "DestinationUnavailable", message: "denied" }, "denied"],
    [
      "has lost the cluster and knows only an old revision",
      { reason: "ClusterUnavailable", message: "no leader", revision: 9, clusterRevision: 9 },
      "no leader",
    ],
    ["does not answer", "<html>", "does not answer"],
  ])("is given up with a warning if the pod %s", async (_what, answer, why) => {
    const { world, look, says, state } = await startSuspending();
    says(answer);
    world.nowMs += 59_000;
    expect(await state()).toEqual(["CatchingUp", 1]);

    world.nowMs += 1000;

    expect(await state()).toEqual(["Suspended", 0]);
    expect(world.events).toMatchObject([{ type: "Warning", reason: "ArchiveIncomplete" }]);
    expect((await look())?.message).toMatch(new RegExp(`${why}.*after revision 9`));
  });

  it("is given up if the bucket fails after the members have stopped", async () => {
    const { world, says, setStatus, state, reasons } = await startSuspending();
    says({ revision: 12, clusterRevision: 12, bufferedBytes: 0 });
    await state();
    setStatus({ replicas: 0 });
    says({ reason: "DestinationUnavailable", revision: 12, clusterRevision: 14, bufferedBytes: 9 });
    world.nowMs += 119_000;
    expect(await state()).toEqual(["Finishing", 1]);

    world.nowMs += 1000;

    expect([await state(), reasons()]).toEqual([["Suspended", 0], ["ArchiveIncomplete"]]);
  });

  it("continues if the suspension is taken back", async () => {
    const { look, state, change } = await startSuspending();
    await state();

    change({ suspend: false });

    expect(await look()).toEqual(REPORT);
  });
});

describe("a trial restore", () => {
  const JOB = "demo-trial-202601010500";

  async function startTrial() {
    const scene = await start({ ...BACKUP, trialRestore: "0 5 * * *" });
    const { world, server, look } = scene;
    expect((await look())?.trialRestore?.nextTime).toBe("2026-01-01T05:00:00Z");
    world.nowMs += 3 * 86_400_000;
    await look();
    expect(server.get("jobs", JOB), "there is no backup to try").toBeNull();
    server.change(
      "raftclusters",
      "demo",
      { status: { backup: { lastSuccessTime: FROM } } },
      "status",
    );
    expect((await look())?.trialRestore).toMatchObject({
      jobName: JOB,
      nextTime: "2026-01-04T05:00:00Z",
    });
    return scene;
  }

  it("runs once for all missed times, and leaves no volume behind", async () => {
    const { server, look, reasons } = await startTrial();
    expect(argsOf(server.get("jobs", JOB)).slice(0, 3)).toEqual([
      "snapshot",
      "verify",
      REPORT.folder,
    ]);

    const conditions = [{ type: "Complete", status: "True" }];
    server.change("jobs", JOB, { status: { conditions } }, "status");

    expect((await look())?.lastTrialRestore).toMatchObject({ succeeded: true });
    expect(server.objects.list(server.kind("jobs"), null)).toEqual([]);
    expect(reasons()).toEqual(["TrialRestoreComplete"]);
  });

  it("that fails keeps its Job, and says why", async () => {
    const { server, look, reasons } = await startTrial();
    const terminated = { exitCode: 1, message: "raftctl: the hash differs" };
    server.create("pods", {
      metadata: {
        name: "trial",
        labels: { "batch.kubernetes.io/job-name": JOB },
        ownerReferences: [{ uid: server.get("jobs", JOB)?.metadata.uid }],
      },
      status: { containerStatuses: [{ name: "node", state: { terminated } }] },
    });
    const conditions = [{ type: "Failed", status: "True" }];
    server.change("jobs", JOB, { status: { conditions } }, "status");

    expect((await look())?.lastTrialRestore).toMatchObject({
      succeeded: false,
      message: `the hash differs; see the Job ${JOB}`,
    });
    expect([server.get("jobs", JOB) !== null, reasons()]).toEqual([true, ["TrialRestoreFailed"]]);
  });

  it("runs once for each request, without a schedule, and names the snapshot", async () => {
    const { server, look } = await start(BACKUP);
    const names = new Set<string>();
    for (const id of ["first", "second"]) {
      const annotations = { "raft.crabmq.io/trial-restore": id };
      server.change("raftclusters", "demo", { metadata: { annotations } });
      const name = (await look())?.requestedTrial?.jobName ?? "";
      names.add(name);
      const passed = { path: `s3://b/${id}.snapshot`, revision: 7 };
      const terminated = { exitCode: 0, message: JSON.stringify(passed) };
      server.create("pods", {
        metadata: {
          name: id,
          labels: { "batch.kubernetes.io/job-name": name },
          ownerReferences: [{ uid: server.get("jobs", name)?.metadata.uid }],
        },
        status: { containerStatuses: [{ name: "node", state: { terminated } }] },
      });
      const conditions = [{ type: "Complete", status: "True" }];
      server.change("jobs", name, { status: { conditions } }, "status");

      const { requestedTrial, lastTrialRestore } = (await look()) ?? {};
      expect(requestedTrial).toEqual({ id });
      expect(lastTrialRestore).toMatchObject({
        succeeded: true,
        snapshot: passed.path,
        revision: 7,
      });
      expect(server.objects.list(server.kind("jobs"), null)).toEqual([]);
    }
    expect(names.size).toBe(2);
  });

  it("fails if its Job is deleted", async () => {
    const { server, look } = await startTrial();

    server.remove("jobs", JOB);

    expect((await look())?.lastTrialRestore).toMatchObject({ succeeded: false });
  });
});
