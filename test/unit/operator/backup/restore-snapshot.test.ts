import { expect, it, vi } from "vitest";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { restoreSnapshot } from "../../../../src/operator/backup/restore-snapshot.ts";
import {
  RESTORED_FOR_ANNOTATION,
  RESTORED_SPEC_ANNOTATION,
} from "../../../../src/operator/crd/names.ts";
import { eventually } from "../../../support/eventually.ts";
import { OwnedObjects } from "../../../../src/operator/kubernetes-host/owned-objects.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import {
  errorOf,
  KEY,
  LABELS,
  SIGNAL,
  startWorld,
  type World,
  workload,
} from "../kubernetes-host/kubernetes-world.ts";
import { sized } from "../../../support/test-size.ts";
import { createKeySecret, ENCRYPTION } from "./backup-world.ts";

const RESTORE = {
  source: { s3: { bucket: "backups", endpoint: "https://s3.example.com" } },
  path: "demo/1.snapshot",
  toRevision: 17,
};

async function startRestoring(): Promise<World> {
  const world = await startWorld();
  world.server.change("raftclusters", KEY.name, {
    spec: { bootstrap: { restore: RESTORE } },
  });
  return world;
}

async function ensure(world: World): Promise<void> {
  const { cluster } = await world.observe();
  await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
}

function jobsIn({ server }: World): readonly FakeObject[] {
  return server.objects.list(server.kind("jobs"), "default");
}

/** The only Job there is. */
function jobOf(world: World): { readonly name: string; readonly args: readonly string[] } {
  const [job] = jobsIn(world);
  const spec = job?.["spec"] as {
    template: { spec: { containers: readonly [{ args: readonly string[] }] } };
  };
  return { name: job?.metadata.name ?? "", args: spec.template.spec.containers[0].args };
}

function end(world: World, type: "Complete" | "Failed", message = ""): void {
  const conditions = [{ type, status: "True", message }];
  world.server.change("jobs", jobOf(world).name, { status: { conditions } }, "status");
}

it("fills the first volume by a Job before there is any member", async () => {
  await using world = await startRestoring();

  expect(await errorOf(ensure(world))).toMatchObject({
    code: "UNAVAILABLE",
    progress: "Restoring",
  });
  expect(await errorOf(ensure(world))).toMatchObject({
    code: "UNAVAILABLE",
    progress: "Restoring",
  });
  expect(world.server.get("persistentvolumeclaims", "data-demo-0")?.metadata.labels).toEqual(
    LABELS,
  );
  expect(world.server.get("statefulsets", "demo")).toBeNull();
  expect(jobOf(world).args).toEqual([
    "snapshot",
    "restore",
    "s3://backups/demo/1.snapshot",
    "--data-dir=/data",
    "--to-revision=17",
    "--raise-revision-above=0",
    "--s3-endpoint=https://s3.example.com",
  ]);
  end(world, "Complete");
  await ensure(world);

  expect(world.server.get("statefulsets", "demo")).not.toBeNull();
  expect(jobsIn(world)).toEqual([]);
});

it("reports why a snapshot cannot be restored, and tries again with a corrected spec", async () => {
  await using world = await startRestoring();
  await errorOf(ensure(world));
  end(world, "Failed", "the bucket does not exist");

  expect(await errorOf(ensure(world))).toMatchObject({
    code: "INVALID",
    message: expect.stringContaining("the bucket does not exist") as string,
  });
  world.server.change("raftclusters", KEY.name, {
    spec: { bootstrap: { restore: { path: "demo/2.snapshot" } } },
  });

  await errorOf(ensure(world));
  expect(await errorOf(ensure(world))).toMatchObject({ progress: "Restoring" });
  expect(jobsIn(world)).toHaveLength(1);
  expect(jobOf(world).args).toContain("s3://backups/demo/2.snapshot");
});

it("repeats a restore that did not fit, once its volume has grown to spec.storage.growUpTo", async () => {
  await using world = await startRestoring();
  const { server } = world;
  const setCapacity = (storage: string): unknown =>
    server.change(
      "persistentvolumeclaims",
      "data-demo-0",
      { status: { phase: "Bound", capacity: { storage } } },
      "status",
    );
  server.change("raftclusters", KEY.name, { spec: { storage: { size: "1Gi", growUpTo: "9Gi" } } });
  await errorOf(ensure(world));
  setCapacity("1Gi");
  end(world, "Failed", "the disk is full");

  expect((await errorOf(ensure(world))).message).toContain("enlarging data-demo-0 to 9Gi");
  expect((await errorOf(ensure(world))).message).toContain("waiting for data-demo-0 to grow");
  expect(jobsIn(world)).toEqual([]);
  setCapacity("9Gi");
  await errorOf(ensure(world));
  end(world, "Failed", "the disk is full");

  expect(await errorOf(ensure(world))).toMatchObject({ code: "INVALID" });
});

it("starts the Job of a corrected spec only once the first Job and its pods are gone", async () => {
  await using world = await startRestoring();
  const { server } = world;
  await errorOf(ensure(world));
  const { name } = jobOf(world);
  // Kubernetes keeps this finalizer on a Job for as long as the Job has pods.
  server.change("jobs", name, { metadata: { finalizers: ["foregroundDeletion"] } });
  const deletions = vi.spyOn(world.api.client, "delete");
  const restore = { path: "demo/2.snapshot" };
  server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

  await errorOf(ensure(world));
  expect((await errorOf(ensure(world))).message).toContain(`waiting until the Job ${name}`);
  expect(jobsIn(world)).toMatchObject([{ metadata: { name } }]);
  expect(deletions.mock.calls.map(([, { propagation }]) => propagation)).toEqual(["Foreground"]);

  server.change("jobs", name, { metadata: { finalizers: [] } });
  await errorOf(ensure(world));

  expect(jobOf(world).args).toContain("s3://backups/demo/2.snapshot");
});

it.each([
  ["has no pod", null, true],
  [
    "is at work",
    { phase: "Running", containerStatuses: [{ name: "node", state: { running: {} } }] },
    false,
  ],
])(
  "replaces only a Job that is held up when spec.auxiliaryPods changes: it %s",
  async (_what, status, isReplaced) => {
    await using world = await startRestoring();
    await errorOf(ensure(world));
    const { name } = jobOf(world);
    const uid = world.server.get("jobs", name)?.metadata.uid;
    if (status !== null) {
      const labels = { "batch.kubernetes.io/job-name": name };
      world.server.create("pods", {
        metadata: { name, labels, ownerReferences: [{ uid }] },
        status,
      });
    }
    const auxiliaryPods = { resources: { limits: { cpu: "750m" } } };
    world.server.change("raftclusters", KEY.name, { spec: { auxiliaryPods } });

    for (let round = 0; round < 3; round += 1) {
      expect(await errorOf(ensure(world))).toMatchObject({ progress: "Restoring" });
    }

    expect(jobsIn(world)).toHaveLength(1);
    expect(JSON.stringify(jobsIn(world)).includes("750m")).toBe(isReplaced);
  },
);

it("restores a second from a folder", async () => {
  await using world = await startRestoring();
  const restore = { path: "demo/id/", toRevision: null, toTime: "2026-03-10T14:31:59Z" };
  world.server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

  await errorOf(ensure(world));

  expect(jobOf(world).args.slice(2, 5)).toEqual([
    "s3://backups/demo/id/",
    "--data-dir=/data",
    "--to-time=2026-03-10T14:31:59Z",
  ]);
});

it.each([
  [{ raiseRevisionAbove: 7, bumpRevision: 9 }, ["--raise-revision-above=7"]],
  [{ bumpRevision: 9 }, ["--bump-revision=9"]],
  [{ keepRevision: false }, ["--raise-revision-above=0"]],
  [{ keepRevision: true }, []],
])("passes %j on to the Job", async (restore, args) => {
  await using world = await startRestoring();
  world.server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

  await errorOf(ensure(world));

  expect(jobOf(world).args.filter((one) => /^--(raise|bump)-/.test(one))).toEqual(args);
  expect(JSON.stringify(jobsIn(world)).includes("RAFTCTL_KEEP_REVISION")).toBe(args.length === 0);
});

it("passes the timeline on to the Job", async () => {
  await using world = await startRestoring();
  const restore = { path: "demo/id/", timeline: "1-a0b1c2d3r1" };
  world.server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

  await errorOf(ensure(world));

  expect(jobOf(world).args).toContain("--timeline=1-a0b1c2d3r1");
});

it.each([true, false])("passes skipHashCheck: %s on to the Job", async (skipHashCheck) => {
  await using world = await startRestoring();
  const restore = { path: "etcd/db", skipHashCheck };
  world.server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

  await errorOf(ensure(world));

  expect(jobOf(world).args.includes("--skip-hash-check")).toBe(skipHashCheck);
});

const UNSCHEDULABLE = { conditions: [{ type: "PodScheduled", status: "False" }] };
const inState = (state: object): object => ({ containerStatuses: [{ name: "node", state }] });

it.each([
  ["waits briefly for its volume", 5, UNSCHEDULABLE, "Restoring"],
  ["pulls its image", 600, inState({ waiting: { reason: "ContainerCreating" } }), "Restoring"],
  ["works", 600, { phase: "Running", ...inState({ running: {} }) }, "Restoring"],
  ["finds no Kubernetes node", 600, UNSCHEDULABLE, null],
  ["lacks a Secret", 600, inState({ waiting: { reason: "CreateContainerConfigError" } }), null],
  ["has failed once", 5, inState({ terminated: { exitCode: 1, message: "no answer" } }), null],
])("tells progress from trouble if the pod %s", async (_what, seconds, status, progress) => {
  await using world = await startRestoring();
  await errorOf(ensure(world));
  const { name } = jobOf(world);
  const { uid, creationTimestamp = "" } = world.server.get("jobs", name)?.metadata ?? {};
  const labels = { "batch.kubernetes.io/job-name": name };
  world.server.create("pods", { metadata: { name, labels, ownerReferences: [{ uid }] }, status });
  const { client } = world.api;
  const nowMs = Date.parse(creationTimestamp) + seconds * 1000;
  const dependencies = {
    client,
    objects: new OwnedObjects({ client }),
    image: "node:1",
    nowMs,
    event: vi.fn(),
  };

  const error = await errorOf(
    restoreSnapshot((await world.observe()).cluster, dependencies, SIGNAL),
  );

  expect(error).toMatchObject({ code: "UNAVAILABLE", progress });
});

it("does not try again with a wrong setting, as a backup does not", async () => {
  await using world = await startRestoring();
  await errorOf(ensure(world));

  const onExitCodes = { values: [EXIT_CODE.usage, EXIT_CODE.configuration] };
  expect(jobsIn(world)).toMatchObject([
    {
      spec: {
        podFailurePolicy: { rules: [{ action: "FailJob", onExitCodes }, { action: "Ignore" }] },
      },
    },
  ]);
});

it("reports that the restore needed more memory", async () => {
  await using world = await startRestoring();
  await errorOf(ensure(world));
  const { name } = jobOf(world);
  const terminated = { exitCode: 137, reason: "OOMKilled" };
  world.server.create("pods", {
    metadata: {
      name,
      labels: { "batch.kubernetes.io/job-name": name },
      ownerReferences: [{ uid: world.server.get("jobs", name)?.metadata.uid }],
    },
    status: { containerStatuses: [{ name: "node", state: { terminated } }] },
  });
  end(world, "Failed");

  expect((await errorOf(ensure(world))).message).toContain(
    "cannot be restored: the Job needed more memory than its limit",
  );
});

it("ends a Job that an injected container keeps running, also after a crash", async () => {
  await using world = await startRestoring();
  await errorOf(ensure(world));
  const { name } = jobOf(world);
  const proxy = { name: "istio-proxy", state: { running: {} } };
  const node = { name: "node", state: { terminated: { exitCode: 0 } } };
  world.server.create("pods", {
    metadata: {
      name,
      labels: { "batch.kubernetes.io/job-name": name },
      ownerReferences: [{ uid: world.server.get("jobs", name)?.metadata.uid }],
    },
    status: { containerStatuses: [proxy, node] },
  });
  world.server.fail(({ method }) => method === "DELETE", { kind: "status", status: 500 });
  expect((await errorOf(ensure(world))).message).toContain("jobs");
  expect(world.server.get("statefulsets", "demo")).toBeNull();
  world.server.heal();

  await ensure(world);

  expect(jobsIn(world)).toEqual([]);
  expect(world.server.get("statefulsets", "demo")).not.toBeNull();
});

it("never touches a volume that exists", async () => {
  await using world = await startRestoring();
  world.server.create("persistentvolumeclaims", {
    metadata: { name: "data-demo-1", labels: LABELS },
  });

  const { message } = await errorOf(ensure(world));

  expect(message).toMatch(
    /^the volume claims data-demo-1 exist already[^:]*: to keep their data, remove spec.bootstrap/,
  );
  expect(message).not.toContain("delete");
  expect(jobsIn(world)).toEqual([]);
});

it.each([
  ["the same restore", {}, {}, true],
  ["another revision", { toRevision: 18 }, {}, false],
  [
    "the same path, in an older release",
    { toRevision: null },
    { [RESTORED_SPEC_ANNOTATION]: null },
    true,
  ],
  [
    "a revision that an older release has not recorded",
    {},
    { [RESTORED_SPEC_ANNOTATION]: null },
    false,
  ],
])(
  "decides about the volumes of an earlier resource that has done %s",
  async (_what, restore, annotations, isAdopted) => {
    await using world = await startRestoring();
    const { server } = world;
    await errorOf(ensure(world));
    end(world, "Complete");
    await ensure(world);
    server.remove("statefulsets", "demo");
    const earlier = { ...annotations, [RESTORED_FOR_ANNOTATION]: "earlier" };
    server.change("persistentvolumeclaims", "data-demo-0", { metadata: { annotations: earlier } });
    server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });

    const [outcome] = await Promise.allSettled([ensure(world)]);

    expect([outcome.status === "fulfilled", server.get("statefulsets", "demo") !== null]).toEqual([
      isAdopted,
      isAdopted,
    ]);
    expect(jobsIn(world)).toEqual([]);
    expect(server.get("persistentvolumeclaims", "data-demo-0")).not.toBeNull();
    await eventually(() => {
      const reasons = server.objects
        .list(server.kind("events"), "default")
        .map((event) => event["reason"]);
      expect(reasons.includes("RestoreSkipped")).toBe(isAdopted);
    });
  },
);

it("restores a backup by its name, once that is complete", async () => {
  await using world = await startWorld();
  const restore = { backupName: "nightly" };
  world.server.change("raftclusters", KEY.name, { spec: { bootstrap: { restore } } });
  expect((await errorOf(ensure(world))).message).toContain("nightly of spec.bootstrap.restore");

  world.server.create("raftbackups", {
    metadata: { name: "nightly" },
    spec: { clusterName: "old", destination: { volume: { claimName: "disk" } }, timeoutSeconds: 9 },
    status: { phase: "Complete", location: "default/old/c/1.snapshot" },
  });
  await errorOf(ensure(world));

  expect(jobOf(world).args).toContain("/backup/default/old/c/1.snapshot");
});

it("is finished by the next operator wherever one is killed", async () => {
  for (let request = 0; ; request += sized({ short: 13, full: 1 })) {
    await using world = await startRestoring();
    let seen = 0;
    // Whatever one operator has done, the next sees only what the API server has.
    world.server.fail(() => seen++ === request, { kind: "status", status: 403 });
    await errorOf(ensure(world));
    await errorOf(ensure(world));
    const { length } = jobsIn(world);
    expect([request, length]).toEqual([request, 1]);
    end(world, "Complete");
    await ensure(world).catch(() => ensure(world));

    expect(jobsIn(world)).toEqual([]);
    expect(world.server.get("statefulsets", "demo")).not.toBeNull();
    if (seen < request) {
      expect(request).toBeGreaterThan(15);
      return;
    }
  }
});

/** Starts a cluster that restores a complete RaftBackup of a cluster that is gone. */
async function startFromBackup(more: {
  readonly spec?: object;
  readonly status?: object;
}): Promise<World> {
  const world = await startWorld();
  const { server } = world;
  server.create("raftbackups", {
    metadata: { name: "one" },
    spec: { clusterName: "old", timeoutSeconds: 60, ...more.spec },
  });
  const status = { phase: "Complete", location: "s3://backups/1.snapshot", ...more.status };
  server.change("raftbackups", "one", { status }, "status");
  server.change("raftclusters", KEY.name, {
    spec: { bootstrap: { restore: { backupName: "one" } } },
  });
  return world;
}

it("refuses a named backup whose destination is recorded nowhere", async () => {
  await using world = await startFromBackup({});

  expect(await errorOf(ensure(world))).toMatchObject({
    code: "INVALID",
    message: expect.stringContaining("has no record of its destination") as string,
  });
});

it.each(["spec", "status"])(
  "uses the Secret in the named backup's %s, and creates nothing while it is missing",
  async (part) => {
    await using world = await startFromBackup({
      [part]: { destination: RESTORE.source, encryption: ENCRYPTION },
    });
    const { server } = world;

    expect(await errorOf(ensure(world))).toMatchObject({
      code: "INVALID",
      message: expect.stringContaining(
        "Secret age of encryption.secretName does not exist",
      ) as string,
    });
    expect([jobsIn(world), server.get("persistentvolumeclaims", "data-demo-0")]).toEqual([
      [],
      null,
    ]);

    createKeySecret(server, "old-key");
    await errorOf(ensure(world));
    expect(jobOf(world).args).toContain("--encryption-key=/etc/raft/encryption");
    expect(jobOf(world).args).toContain("--s3-endpoint=https://s3.example.com");
  },
);
