import { describe, expect, it } from "vitest";
import { textAt, valueAt } from "../../../../src/utils/json.ts";
import { BackupWorld, FOLDER, savedMessage } from "./backup-world.ts";

const saved = (file: string): string => `s3://b/${FOLDER}${file}`;

describe("a RaftBackup", () => {
  it("runs one Job, and reports what it saved", async () => {
    const world = await BackupWorld.start();
    world.create("one");

    expect((await world.backup("one")).status).toMatchObject({ phase: "Running" });
    await world.backup("one");
    world.nowMs += 5000;
    world.complete("one", "x.snapshot");
    const { status, requeueAfterMs } = await world.backup("one");

    expect(status).toMatchObject({
      phase: "Complete",
      location: saved("x.snapshot"),
      sizeBytes: 544,
      revision: 7,
      checksum: "sha256:ab",
      durationSeconds: 5,
      conditions: [
        { type: "Complete", status: "True" },
        { type: "Failed", status: "False" },
      ],
    });
    expect(requeueAfterMs).toBeNull();
    expect(world.events).toEqual([
      expect.objectContaining({ type: "Normal", reason: "BackupComplete" }),
    ]);
  });

  it("is not complete before its Job is, whose pod has just ended", async () => {
    const world = await BackupWorld.start();
    world.create("one");
    await world.backup("one");
    world.createPod("one", { terminated: { exitCode: 0, message: savedMessage("x.snapshot") } });

    expect((await world.backup("one")).status).toMatchObject({
      phase: "Running",
      conditions: [{ reason: "Running", message: "the snapshot is being saved" }, {}],
    });
    expect(world.job("one")).not.toBeNull();
    expect(world.events).toEqual([]);
  });

  it("gives the Job the Service and then each voter, so that it can avoid a damaged one", async () => {
    const world = await BackupWorld.start();
    const members = (["Voter", "Learner", "Voter"] as const).map((role, at) => ({
      nodeID: String(at + 1),
      podName: `demo-${at + 3}`,
      ordinal: at + 3,
      address: "a",
      storeID: `store-${at}`,
      role,
      ready: true,
    }));
    const status = { clusterID: "id-1", image: "node:1", members };
    world.server.change("raftclusters", "demo", { status }, "status");
    world.create("one");
    await world.backup("one");

    expect(JSON.stringify(world.job("one"))).toContain(
      '"--endpoint=demo-client.default.svc:2379,demo-3.demo-peers.default.svc:2379,demo-5.demo-peers.default.svc:2379"',
    );
  });

  it("backs up a cluster whose suspension is postponed", async () => {
    const world = await BackupWorld.start();
    world.server.change("raftclusters", "demo", { spec: { suspend: true } });
    const degraded = {
      type: "Degraded",
      status: "True",
      reason: "ClaimDeleted",
      message: "the claim data-demo-0 is being deleted",
      observedGeneration: 2,
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    const status = { clusterID: "id-1", image: "node:1", conditions: [degraded] };
    world.server.change("raftclusters", "demo", { status }, "status");
    world.create("one");
    await world.backup("one");

    expect(world.job("one").kind).toBe("Job");
  });

  it("gives the Job credentials as variables only, and no right to the API", async () => {
    const world = await BackupWorld.start();
    world.create("one", { keep: 3 });
    await world.backup("one");

    const pod = valueAt(world.job("one"), "spec", "template", "spec");
    expect(pod).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
      nodeSelector: { "kubernetes.io/arch": "amd64" },
      containers: [
        {
          image: "node:1",
          args: expect.arrayContaining([saved(""), "--keep=3"]) as unknown,
          env: expect.arrayContaining([
            {
              name: "AWS_SECRET_ACCESS_KEY",
              valueFrom: {
                secretKeyRef: { name: "keys", key: "AWS_SECRET_ACCESS_KEY", optional: false },
              },
            },
          ]) as unknown,
        },
      ],
    });
    const labels = valueAt(world.job("one"), "spec", "template", "metadata", "labels");
    // It would count as a member.
    expect(textAt(labels, "raft.crabmq.io/cluster")).toBeNull();
    expect(world.job("one").metadata.ownerReferences).toMatchObject([{ kind: "RaftBackup" }]);
  });

  it.each([
    [
      "its program fails",
      (world: BackupWorld) =>
        world.end(
          "one",
          { type: "Failed", reason: "PodFailurePolicy", message: "exit code 78" },
          { exitCode: 78, message: "raftctl: bucket b does not exist\n" },
        ),
      "PodFailurePolicy",
      "bucket b does not exist",
    ],
    [
      "its pod is lost",
      (world: BackupWorld) =>
        world.end(
          "one",
          { type: "Failed", reason: "BackoffLimitExceeded", message: "limit" },
          null,
        ),
      "BackoffLimitExceeded",
      "limit",
    ],
    [
      "it takes too long",
      (world: BackupWorld) =>
        world.end("one", { type: "Failed", reason: "DeadlineExceeded" }, null),
      "DeadlineExceeded",
      "the backup did not finish within spec.timeoutSeconds (60 s); last seen: its pod is starting",
    ],
    [
      "its Job is deleted",
      (world: BackupWorld) => world.server.remove("jobs", "one-backup"),
      "JobDeleted",
      "jobs.batch default/one-backup was deleted before it had ended",
    ],
  ])("fails when %s", async (_what, happen, reason, message) => {
    const world = await BackupWorld.start();
    world.create("one");
    await world.backup("one");

    happen(world);
    const { status } = await world.backup("one");

    expect(status).toMatchObject({
      phase: "Failed",
      conditions: [
        { type: "Complete", status: "False" },
        { type: "Failed", status: "True", reason, message },
      ],
    });
    expect(world.events).toEqual([
      expect.objectContaining({ type: "Warning", reason: "BackupFailed", message }),
    ]);
  });

  it("remembers why its pod did not start when its time is over, which deletes the pod", async () => {
    const world = await BackupWorld.start();
    world.create("one");
    await world.backup("one");
    const waiting = { reason: "CreateContainerConfigError", message: 'secret "keys" not found' };
    world.createPod("one", { waiting });
    await world.backup("one");

    world.server.remove("pods", "one-pod");
    world.end("one", { type: "FailureTarget", reason: "DeadlineExceeded" }, null);
    const { status } = await world.backup("one");

    const why = 'last seen: CreateContainerConfigError: secret "keys" not found';
    const message = expect.stringContaining(why) as string;
    expect(status).toMatchObject({ phase: "Failed", conditions: [{ message }, { message }] });
  });

  it("waits for its cluster, but not for ever", async () => {
    const world = await BackupWorld.start();
    world.create("one", { clusterName: "none" });

    expect((await world.backup("one")).status).toMatchObject({ phase: "Pending" });
    world.nowMs += 120_000;

    expect((await world.backup("one")).status).toMatchObject({
      phase: "Failed",
      conditions: [{}, { reason: "NoCluster", message: expect.stringContaining("none") as string }],
    });
  });

  it("waits until an older backup of the cluster has ended", async () => {
    const world = await BackupWorld.start();
    world.create("a");
    world.create("b");

    await world.backup("a");
    expect((await world.backup("b")).status).toMatchObject({ phase: "Pending" });
    world.complete("a", "x.snapshot");
    await world.backup("a");

    expect((await world.backup("b")).status).toMatchObject({ phase: "Running" });
  });

  describe("that cannot start", () => {
    const HALF_MINUTE_MS = 30_000;
    const quota = 'Error creating: pods "one-" is forbidden: exceeded quota: small';

    it.each([
      [
        "its pod is refused",
        (world: BackupWorld) =>
          world.server.create("events", {
            metadata: { name: "one.1" },
            regarding: { uid: world.job("one").metadata.uid },
            reason: "FailedCreate",
            note: quota,
          }),
        quota,
      ],
      [
        "its image cannot be pulled",
        (world: BackupWorld) =>
          world.createPod("one", { waiting: { reason: "ImagePullBackOff", message: "no node:1" } }),
        "ImagePullBackOff: no node:1",
      ],
      ["no pod is made", () => undefined, "its pod is starting"],
    ])("says so within a minute if %s, and holds up no other", async (_what, happen, message) => {
      const world = await BackupWorld.start();
      world.create("one");
      world.create("two");
      await world.backup("one");
      happen(world);
      await world.backup("one");
      expect(world.events).toEqual([]);

      world.nowMs += HALF_MINUTE_MS;
      const { status, requeueAfterMs } = await world.backup("one");
      await world.backup("one");

      expect(requeueAfterMs).toBeLessThanOrEqual(HALF_MINUTE_MS);
      expect(status).toMatchObject({
        phase: "Running",
        conditions: [{ reason: "NotStarted", message }, {}],
      });
      expect(world.events).toEqual([
        expect.objectContaining({ type: "Warning", reason: "BackupDelayed", message }),
      ]);
      expect((await world.backup("two")).status).toMatchObject({ phase: "Running" });
    });

    it.each([403, 500])("says so if its Job is refused with %i, and tries again", async (code) => {
      const world = await BackupWorld.start();
      world.create("one");
      world.create("two");
      world.server.fail(({ method, path }) => method === "POST" && path.includes("/jobs"), {
        kind: "status",
        status: code,
      });
      expect((await world.backup("one")).status).toMatchObject({
        phase: "Pending",
        conditions: [{ reason: "Refused" }, {}],
      });
      expect(world.events).toMatchObject([{ type: "Warning", reason: "BackupDelayed" }]);
      world.server.heal();

      expect((await world.backup("two")).status).toMatchObject({ phase: "Running" });
      expect((await world.backup("one")).status).toMatchObject({
        phase: "Pending",
        conditions: [
          { message: expect.stringContaining("waiting until the backup two") as string },
          {},
        ],
      });
    });
  });

  describe("with a container before ours that never ends", () => {
    const proxy = [{ name: "istio-proxy", state: { running: {} } }];

    it("is complete once ours has ended, and ends the Job", async () => {
      const world = await BackupWorld.start();
      world.create("one");
      await world.backup("one");
      world.createPod("one", { running: {} }, proxy);
      expect((await world.backup("one")).status).toMatchObject({
        phase: "Running",
        conditions: [{ message: "the snapshot is being saved" }, {}],
      });
      const terminated = { exitCode: 0, message: savedMessage("x.snapshot") };
      const containerStatuses = [...proxy, { name: "node", state: { terminated } }];
      world.server.change("pods", "one-pod", { status: { containerStatuses } }, "status");

      expect((await world.backup("one")).status).toMatchObject({
        phase: "Complete",
        location: saved("x.snapshot"),
      });
      expect(world.server.get("jobs", "one-backup")).toBeNull();
    });

    it("leaves the Job of an operator that was killed in between to the next one", async () => {
      const world = await BackupWorld.start();
      world.create("one");
      await world.backup("one");
      const terminated = { exitCode: 0, message: savedMessage("x.snapshot") };
      world.createPod("one", { terminated }, proxy);
      world.server.fail(({ method }) => method === "DELETE", { kind: "status", status: 500 });
      await expect(world.backup("one")).rejects.toThrow("jobs");
      world.server.heal();

      expect((await world.backup("one")).status).toMatchObject({ phase: "Complete" });
      expect(world.server.get("jobs", "one-backup")).toBeNull();
    });

    it("ends a pod that has failed, so that the Job tries again or fails", async () => {
      const world = await BackupWorld.start();
      world.create("one");
      await world.backup("one");
      const terminated = { exitCode: 69, message: "raftctl: no leader\n" };
      world.createPod("one", { terminated }, proxy);

      expect((await world.backup("one")).status).toMatchObject({
        phase: "Running",
        conditions: [{ reason: "Retrying", message: "no leader" }, {}],
      });
      expect(world.events).toMatchObject([{ reason: "BackupDelayed", message: "no leader" }]);
      expect(world.server.get("pods", "one-pod")).toMatchObject({
        spec: { activeDeadlineSeconds: 1 },
      });
    });
  });

  it("deletes the resources of the backups that its Job has deleted", async () => {
    const world = await BackupWorld.start();
    for (const name of ["1", "2", "3"]) {
      world.create(name);
      await world.backup(name);
      world.complete(
        name,
        `${name}.snapshot`,
        name === "3" ? { oldestKept: saved("2.snapshot") } : {},
      );
      await world.backup(name);
    }

    expect(world.backupNames).toEqual(["2", "3"]);

    // The file 3 came from a clock that was ahead, so it is deleted before the file 2.
    world.create("4", { keep: 2 });
    await world.backup("4");
    const pruned = { oldestKept: saved("2.snapshot"), deletedCount: 3, deleted: ["3.snapshot"] };
    world.complete("4", "21.snapshot", { ...pruned, warnings: ["a clock is wrong"] });

    expect(JSON.stringify((await world.backup("4")).status)).toContain(
      "warning: a clock is wrong; retention deleted 3.snapshot and 2 more",
    );
    expect(world.backupNames).toEqual(["2", "4"]);
  });
});

it("is finished by the next operator wherever one is killed", async () => {
  for (let request = 0; ; request += 1) {
    const world = await BackupWorld.start();
    world.create("one");
    let seen = 0;
    world.server.fail(() => seen++ === request, { kind: "status", status: 403 });
    const look = async (): Promise<unknown> => {
      const { status } = await world.backup("one").catch(() => world.backup("one"));
      return status["phase"];
    };
    await look();
    expect(await look()).toBe("Running");
    world.complete("one", "x.snapshot");
    await look();

    expect(await look()).toBe("Complete");
    const jobs = world.server.objects.list(world.server.kind("jobs"), "default");
    expect(jobs).toHaveLength(1);
    if (seen < request) {
      expect(request).toBeGreaterThan(5);
      return;
    }
  }
});
