import { readFileSync } from "node:fs";
import { describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import {
  checkFounding,
  restoreSnapshot,
} from "../../../../src/operator/backup/restore-snapshot.ts";
import { IGNORE_BACKUPS_UNTIL } from "../../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import { OwnedObjects } from "../../../../src/operator/kubernetes-host/owned-objects.ts";
import { annotationsOf } from "../../../../src/operator/kubernetes-host/secret-record.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import {
  errorOf,
  LABELS,
  SIGNAL,
  startWorld,
  type World,
  workload,
} from "../kubernetes-host/kubernetes-world.ts";
import { createKeySecret, ENCRYPTION } from "./backup-world.ts";

const LISTING = "demo-list-backups";
const S3 = { bucket: "b", endpoint: "https://s3.test" };
const BACKUP = { schedule: "0 3 * * *", destination: { s3: { ...S3, prefix: "all" } } };
/** The fake API server creates every resource at this time. */
const CREATED_AT = "2026-01-01T00:00:00Z";
const OLD = { clusterID: "old", time: "2025-12-01T03:00:00Z", revision: 500 };
const LAST = { clusterID: "last", time: "2025-12-31T03:00:00Z", revision: 900 };
const RESTORE = { bootstrap: { ifBackupsExist: "Restore" } };

/** A new cluster with a clock of its own, for which the test plays the listing's pod. */
class NewCluster implements AsyncDisposable {
  readonly world: World;
  nowMs = Date.parse(CREATED_AT);
  listings = 0;
  /** How the pod of the next listing ends. */
  end: { readonly exitCode: number; readonly message: string } = { exitCode: 0, message: "" };

  private constructor(world: World) {
    this.world = world;
  }

  static async start(folders: readonly object[], spec: object = {}): Promise<NewCluster> {
    const cluster = new NewCluster(await startWorld());
    cluster.change({ spec: { backup: BACKUP, ...spec } });
    cluster.has(folders);
    return cluster;
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    return this.world[Symbol.asyncDispose]();
  }

  has(folders: readonly object[]): void {
    this.end = { exitCode: 0, message: JSON.stringify({ folders }) };
  }

  change(patch: Readonly<Record<string, unknown>>): void {
    this.world.server.change("raftclusters", "demo", patch);
  }

  ignoreUntil(time: string): void {
    this.change({ metadata: { annotations: { [IGNORE_BACKUPS_UNTIL]: time } } });
  }

  /** Runs the `kubectl patch` in the line of a message that begins with these words. */
  follow(message: string, words: string): void {
    this.change(JSON.parse(new RegExp(`^${words}.* --patch '(.*)'$`, "m").exec(message)![1]!));
  }

  get jobs(): readonly FakeObject[] {
    const { server } = this.world;
    return server.objects.list(server.kind("jobs"), "default");
  }

  /** Returns the container of the only Job. */
  get container(): unknown {
    expect(this.jobs).toHaveLength(1);
    return listAt(this.jobs[0], "spec", "template", "spec", "containers")[0];
  }

  /** Returns why the members may not start yet, or null. */
  async step(check = restoreSnapshot): Promise<HostError | null> {
    const { client } = this.world.api;
    const objects = new OwnedObjects({ client });
    const images = { image: "node:1", operatorImage: "operator:2" };
    const dependencies = { client, objects, ...images, nowMs: this.nowMs, event: vi.fn() };
    try {
      await check((await this.world.observe()).cluster, dependencies, SIGNAL);
      return null;
    } catch (error) {
      if (error instanceof HostError) {
        return error;
      }
      throw error;
    }
  }

  /** Repeats the step until no listing is under way. */
  async settle(check = restoreSnapshot): Promise<HostError | null> {
    const error = await this.step(check);
    return this.endListing() || error?.code === "CONFLICT" ? this.settle(check) : error;
  }

  endListing(): boolean {
    const { server } = this.world;
    const job = server.get("jobs", LISTING);
    if (job === null) {
      return false;
    }
    this.listings += 1;
    job.metadata.creationTimestamp = rfc3339(this.nowMs);
    server.create("pods", {
      metadata: {
        name: `listing-${this.listings}`,
        labels: { "batch.kubernetes.io/job-name": LISTING },
        ownerReferences: [{ uid: job.metadata.uid }],
      },
      status: { containerStatuses: [{ name: "node", state: { terminated: this.end } }] },
    });
    if (this.end.exitCode !== 0) {
      const reason = this.end.exitCode === 78 ? "PodFailurePolicy" : "BackoffLimitExceeded";
      const conditions = [{ type: "Failed", status: "True", reason }];
      server.change("jobs", LISTING, { status: { conditions } }, "status");
    }
    return true;
  }

  /** Settles again after the time in which a running archiver would have written a file. */
  async later(check = restoreSnapshot): Promise<HostError | null> {
    await this.settle(check);
    this.nowMs += 90_000;
    return await this.settle(check);
  }

  async expectRestoreOf(clusterID: string): Promise<void> {
    expect(await this.later()).toMatchObject({ progress: "Restoring" });
    expect(listAt(this.container, "args")).toContain(`s3://b/all/default/demo/${clusterID}/`);
  }
}

const founding: typeof restoreSnapshot = (cluster, dependencies, signal) =>
  checkFounding(cluster, { ...dependencies, operatorImage: "operator:2" }, signal);

function restoring(path: string, more: object = {}): { readonly restore: object } {
  return { restore: { source: { s3: S3 }, path: `all/default/${path}`, ...more } };
}

describe("the listing", () => {
  it.each([
    [BACKUP.destination, "s3://b/all/default/demo/"],
    [{ azure: { account: "a", container: "c" } }, "az://a/c/default/demo/"],
    [{ gcs: { bucket: "g" } }, "gs://g/default/demo/"],
    [{ volume: { claimName: "disk", path: "all" } }, "/backup/all/default/demo/"],
  ])("reads %j with the operator's image, and needs no key", async (destination, folder) => {
    const backup = { ...BACKUP, destination, encryption: ENCRYPTION };
    await using cluster = await NewCluster.start([], { backup });

    expect(await cluster.step()).toMatchObject({ progress: "CheckingBackups" });

    expect(textAt(cluster.container, "image")).toBe("operator:2");
    expect(listAt(cluster.container, "args").slice(0, 3)).toEqual(["snapshot", "folders", folder]);
    expect(JSON.stringify(cluster.container)).not.toContain("encryption");
  });

  it("runs once for an empty destination, and leaves no Job", async () => {
    await using cluster = await NewCluster.start([]);

    expect(await cluster.settle()).toBeNull();
    expect(await cluster.settle(founding)).toBeNull();

    expect([cluster.listings, cluster.jobs]).toEqual([1, []]);
  });

  it("is repeated for another destination", async () => {
    await using cluster = await NewCluster.start([]);
    await cluster.settle();
    cluster.has([LAST]);

    cluster.change({ spec: { backup: { destination: { s3: { prefix: "other" } } } } });

    expect(await cluster.settle()).toMatchObject({ progress: "BackupsExist" });
  });

  it("does not take the result of an earlier resource's Job", async () => {
    await using cluster = await NewCluster.start([]);
    await cluster.step();
    cluster.endListing();
    cluster.world.server.change("jobs", LISTING, { metadata: { ownerReferences: [] } });
    cluster.has([LAST]);

    expect(await cluster.settle()).toMatchObject({ progress: "BackupsExist" });
  });

  it.each([
    ["gets no response", { exitCode: 69, message: "raftctl: cannot connect" }, "cannot connect"],
    ["leaves no result", { exitCode: 0, message: "" }, "no result"],
    ["leaves a wrong result", { exitCode: 0, message: '{"folders":[{}]}' }, "no result"],
  ])("holds the start if it %s, and is tried again", async (_what, end, text) => {
    await using cluster = await NewCluster.start([]);
    cluster.end = end;

    const error = await cluster.settle();
    expect(error).toMatchObject({ code: "UNAVAILABLE", progress: null });
    expect(error?.message).toContain(text);
    cluster.has([]);

    expect(await cluster.later()).toBeNull();
  });

  it("names the permission if it is denied, and an annotation that skips it", async () => {
    await using cluster = await NewCluster.start([]);
    cluster.end = { exitCode: 78, message: "raftctl: access to s3://b/ is denied" };

    const { code, message = "" } = (await cluster.settle()) ?? {};
    expect([code, message]).toEqual(["INVALID", expect.stringContaining("s3:ListBucket")]);
    expect(message).toContain("To skip the check, and start with an empty store");
    cluster.ignoreUntil(message.split(`${IGNORE_BACKUPS_UNTIL}=`)[1] ?? "");

    expect(await cluster.later()).toBeNull();
    expect(cluster.listings).toBe(1);
  });

  it.each(["always", "2026-01-01T02:00:00Z"])("is not skipped by the time %s", async (time) => {
    await using cluster = await NewCluster.start([]);

    cluster.ignoreUntil(time);

    expect((await cluster.step())?.message).toContain(`in the future, found "${time}"`);
  });

  it("does not run for a cluster that has an id, or whose volumes may hold one", async () => {
    await using cluster = await NewCluster.start([LAST], RESTORE);
    const { server } = cluster.world;
    server.create("persistentvolumeclaims", { metadata: { name: "data-demo-1" } });
    expect(await cluster.settle()).toBeNull();

    server.remove("persistentvolumeclaims", "data-demo-1");
    server.change("raftclusters", "demo", { status: { clusterID: "last" } }, "status");

    expect([await cluster.settle(), cluster.listings]).toEqual([null, 0]);
  });

  it("runs after all if those volumes turn out to be empty", async () => {
    await using cluster = await NewCluster.start([LAST], RESTORE);
    cluster.world.server.create("persistentvolumeclaims", { metadata: { name: "data-demo-0" } });

    const error = await cluster.later(founding);

    expect(error?.progress).toBe("BackupsExist");
    expect(error?.message).toContain("delete this resource and its volume claims");
  });
});

describe("a cluster that finds backups", () => {
  it("gets no members, and keeps the retained Secrets until it may start empty", async () => {
    await using cluster = await NewCluster.start([LAST, OLD]);
    const { server, host } = cluster.world;
    const annotations = annotationsOf({ resourceUid: "gone", retained: { clusterIDs: ["last"] } });
    const metadata = { name: "demo-admin-token", labels: LABELS };
    server.create("secrets", { metadata, data: { token: btoa("retained") } });
    server.change("secrets", metadata.name, { metadata: { annotations } });
    const ensure = async (): Promise<HostError> =>
      errorOf(host.ensure((await cluster.world.observe()).cluster, workload(1, "node:1"), SIGNAL));
    const token = (): string =>
      atob(textAt(server.get("secrets", metadata.name), "data", "token") ?? "");
    await ensure();
    await cluster.settle();

    const { progress, message } = await ensure();

    expect([progress, token(), server.get("statefulsets", "demo")]).toEqual([
      "BackupsExist",
      "retained",
      null,
    ]);
    expect((await cluster.world.observe()).cluster.status?.bootstrap?.found).toMatchObject([
      LAST,
      OLD,
    ]);
    cluster.follow(message, "To start empty");
    await ensure();
    expect(token()).not.toBe("retained");
  });

  it("waits again after the next accident, in spite of the ids in its manifest", async () => {
    const bootstrap = { ignoreBackupsOf: ["old"] };
    await using cluster = await NewCluster.start([LAST, OLD], { bootstrap });

    expect((await cluster.settle())?.message).toContain('"ignoreBackupsOf":["old","last"]');
  });

  it.each([
    ["2025-12-31T03:00:00Z", undefined],
    ["2025-12-31T02:59:59Z", "BackupsExist"],
  ])("with backups ignored until %s reports %s", async (time, progress) => {
    await using cluster = await NewCluster.start([LAST, OLD]);

    cluster.ignoreUntil(time);

    expect((await cluster.settle())?.progress).toBe(progress);
  });

  it("starts by itself once they are deleted", async () => {
    await using cluster = await NewCluster.start([LAST]);
    await cluster.settle();

    cluster.has([]);
    cluster.nowMs += 300_000;

    expect(await cluster.settle()).toBeNull();
  });
});

describe("spec.bootstrap.restore", () => {
  const FILE = "20251231T030000Z-900.snapshot";

  it.each([
    ["the newest folder", restoring("demo/last/")],
    ["the newest snapshot", restoring(`demo/last/${FILE}`)],
    ["a snapshot after which nobody wrote", restoring("demo/last/20251230T030000Z-900.snapshot")],
    ["another cluster's later snapshot", restoring("other/id/20251231T040000Z-7.snapshot")],
    ["an older folder on purpose", { ...restoring("demo/old/"), ignoreBackupsOf: ["last"] }],
  ])("restores %s at once", async (_what, bootstrap) => {
    await using cluster = await NewCluster.start([LAST, OLD], { bootstrap });

    expect(await cluster.settle()).toMatchObject({ progress: "Restoring" });
  });

  it.each([
    ["an older folder", restoring("demo/old/")],
    ["an older snapshot", restoring("demo/last/20251230T030000Z-800.snapshot")],
    ["a snapshot from before a rollback", restoring("demo/last/20251230T030000Z-950.snapshot")],
    ["an earlier time", restoring("demo/last/", { toTime: "2025-12-31T02:00:00Z" })],
    ["an earlier revision", restoring("demo/last/", { toRevision: 899 })],
    ["a timeline", restoring("demo/last/", { timeline: "1" })],
    ["a file of unknown age", restoring("etcd.db")],
    ["a copy in another bucket", restoring("demo/last/", { source: { s3: { bucket: "c" } } })],
  ])("waits with %s, until it is told to go on", async (_what, bootstrap) => {
    await using cluster = await NewCluster.start([LAST, OLD], { bootstrap });

    const { progress, message = "" } = (await cluster.settle()) ?? {};
    expect([progress, cluster.jobs]).toEqual(["BackupsExist", []]);
    cluster.follow(message, "To start from");

    expect(await cluster.settle()).toMatchObject({ progress: "Restoring" });
  });

  it("gives way to the newest backup with the printed command", async () => {
    const bootstrap = restoring("demo/last/", { toRevision: 3 });
    await using cluster = await NewCluster.start([LAST], { bootstrap });

    cluster.follow((await cluster.settle())?.message ?? "", "To restore last");

    await cluster.expectRestoreOf("last");
  });

  it("restores an older backup of the same cluster with the manual's downgrade", async () => {
    const page = readFileSync("docs/operating/upgrading.md", "utf8");
    const [, list = ""] = /`spec\.bootstrap\.(ignoreBackupsOf: \[CLUSTER-ID\])`/.exec(page) ?? [];
    const kept = "demo/last/kept-forever/20251215T030000Z-600.snapshot";
    const bootstrap = {
      ...RESTORE.bootstrap,
      ...restoring(kept, { bumpRevision: 1e9 }),
      ...parse(list.replace("CLUSTER-ID", "last")),
    };
    await using cluster = await NewCluster.start([LAST, OLD], { bootstrap });

    expect(await cluster.settle()).toMatchObject({ progress: "Restoring" });
    expect(listAt(cluster.container, "args")).toContain(`s3://b/all/default/${kept}`);
  });
});

describe("ifBackupsExist: Restore", () => {
  it("restores the newest folder with the cluster's key, once it has stopped growing", async () => {
    const backup = { ...BACKUP, encryption: ENCRYPTION };
    await using cluster = await NewCluster.start([LAST, OLD], { ...RESTORE, backup });
    const { server } = cluster.world;
    createKeySecret(server);
    expect(await cluster.settle()).toMatchObject({ progress: "CheckingBackups" });

    await cluster.expectRestoreOf("last");

    expect(textAt(cluster.container, "image")).toBe("node:1");
    expect(listAt(cluster.container, "args")).toEqual(
      expect.arrayContaining(["--raise-revision-above=0", "--encryption-key=/etc/raft/encryption"]),
    );
    const conditions = [{ type: "Complete", status: "True" }];
    server.change("jobs", cluster.jobs[0]!.metadata.name, { status: { conditions } }, "status");
    expect([await cluster.settle(), await cluster.settle(founding)]).toEqual([null, null]);
  });

  it.each([
    ["an older folder", restoring("demo/old/")],
    ["a RaftBackup that is gone", { restore: { backupName: "gone" } }],
  ])("overrides an old spec.bootstrap.restore of %s", async (_what, restore) => {
    const bootstrap = { ...RESTORE.bootstrap, ...restore };
    await using cluster = await NewCluster.start([LAST, OLD], { bootstrap });

    await cluster.expectRestoreOf("last");
  });

  it("waits if spec.bootstrap.restore chooses an earlier state of the newest folder", async () => {
    const bootstrap = { ...RESTORE.bootstrap, ...restoring("demo/last/", { toRevision: 3 }) };
    await using cluster = await NewCluster.start([LAST], { bootstrap });

    expect((await cluster.later())?.message).toContain("an earlier state of the newest folder");
  });

  it("waits while an idle cluster still adds to the folder", async () => {
    await using cluster = await NewCluster.start([LAST], RESTORE);
    await cluster.settle();
    cluster.has([{ ...LAST, time: "2026-01-01T00:01:00Z" }]);

    expect((await cluster.later())?.message).toContain("The folder last still grows");

    await cluster.expectRestoreOf("last");
  });

  it("waits if the newest folder has a lower revision, and offers the older one", async () => {
    await using cluster = await NewCluster.start([{ ...LAST, revision: 3 }, OLD], RESTORE);

    const { progress, message = "" } = (await cluster.later()) ?? {};
    expect([progress, message]).toEqual(["BackupsExist", expect.stringContaining("lower rev")]);
    cluster.follow(message, "To restore old");

    await cluster.expectRestoreOf("old");
  });

  it("waits for a standby, which then starts empty as in the manual's failback", async () => {
    await using cluster = await NewCluster.start([LAST, OLD], RESTORE);
    const mirror = { metadata: { name: "from-west" }, spec: { clusterName: "demo" } };
    cluster.world.server.create("raftmirrors", mirror);

    const { message = "" } = (await cluster.later()) ?? {};
    expect(message).toContain("The RaftMirror from-west targets this cluster");
    cluster.follow(message, "To start empty");

    expect([await cluster.settle(), cluster.jobs]).toEqual([null, []]);
  });

  it("stops its Job if the cluster is to start empty after all", async () => {
    await using cluster = await NewCluster.start([LAST], RESTORE);
    await cluster.expectRestoreOf("last");

    cluster.change({ spec: { bootstrap: { ignoreBackupsOf: ["last"] } } });

    expect((await cluster.step())?.message).toContain("waiting until the Job");
    expect([await cluster.step(), cluster.jobs]).toEqual([null, []]);
  });
});
