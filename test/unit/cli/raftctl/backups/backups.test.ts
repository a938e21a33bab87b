import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { snapshotName } from "../../../../../src/backup/snapshot-names.ts";
import { IGNORE_BACKUPS_UNTIL } from "../../../../../src/operator/crd/api-types.ts";
import { valueAt } from "../../../../../src/utils/json.ts";
import type { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { runRaftctl, startServer } from "../in-fake-kubernetes.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";

const at = (time: string): number => Date.parse(`2026-03-10T${time}Z`);
/** The name that release 0.3.0 gives to a change file. */
function changes(first: number, last: number, time: string): string {
  const revisions = [first, last].map((revision) => String(revision).padStart(16, "0"));
  const until = new Date(at(time)).toISOString().replaceAll(/[-:]/g, "");
  return `changes/${revisions.join("-")}-${until}-w.changes`;
}

it("shows the periods and gaps of a folder, and how to restore its last second", async () => {
  const folder = `${await createTempFolder("raftctl-backups-")}/`;
  onTestFinished(() => rm(folder, { recursive: true }));
  expect(await runRaftctl("backups", folder)).toEqual([1, expect.stringContaining("no snapshot")]);
  await mkdir(join(folder, "changes"));
  for (const name of [
    snapshotName(at("01:00:00"), 5),
    snapshotName(at("02:00:00"), 10),
    changes(9, 8, "01:59:59.900"),
    changes(9, 20, "02:00:05.300"),
    // Another writer's.
    changes(15, 30, "02:00:07.900"),
    changes(41, 40, "02:59:59"),
    changes(41, 50, "03:00:04"),
    snapshotName(at("03:00:00"), 45),
    changes(60, 70, "04:00:00"),
    "notes.txt",
  ]) {
    await writeFile(join(folder, name), "");
  }

  expect(await runRaftctl("backups", folder)).toEqual([
    0,
    `FROM                   UNTIL                  REVISIONS   RESTORES
2026-03-10T01:00:01Z   2026-03-10T01:00:01Z   5           one snapshot
2026-03-10T02:00:01Z   2026-03-10T02:00:07Z   10-30       every second
2026-03-10T02:00:07Z   2026-03-10T03:00:01Z               nothing: a gap
2026-03-10T03:00:01Z   2026-03-10T03:00:04Z   45-50       every second
2026-03-10T03:00:04Z   now                                nothing: a gap

To restore one of these seconds:
  raftctl snapshot restore ${folder} back --to-time 2026-03-10T03:00:04Z`,
  ]);
  expect((await runRaftctl("backups", "demo"))[0]).toBe(64);
});

const S3 = { bucket: "b", credentialsSecretName: "keys" };

function addBackup(server: FakeApiServer, name: string, clusterName: string): void {
  const spec = { clusterName, destination: { s3: S3 }, timeoutSeconds: 60 };
  server.create("raftbackups", { metadata: { name }, spec });
  server.change("raftbackups", name, { status: { phase: "Complete", revision: 7 } }, "status");
}

async function shown(): Promise<Record<"restore" | "spec", unknown> & { readonly text: string }> {
  const [code, text] = await runRaftctl("backups", "demo", "--kubernetes");
  expect(code, text).toBe(0);
  const manifest = parse(/<<'END'\n([^]*)\nEND$/.exec(text)?.[1] ?? "");
  const { raiseRevisionAbove, ...restore } = manifest.spec.bootstrap.restore;
  expect(raiseRevisionAbove).toBeGreaterThanOrEqual(0);
  return { text, restore, spec: manifest.spec };
}

it("restores above the revision that the cluster is known to have passed", async () => {
  const server = await startServer();
  server.create("raftclusters", raftCluster("demo"));
  server.change("raftclusters", "demo", { status: { passedRevision: 3e12 } }, "status");
  addBackup(server, "first", "demo");

  expect((await shown()).text).toContain("raiseRevisionAbove: 3000000000000");
});

it("shows what a cluster in Kubernetes has, with the manifest that restores it", async () => {
  const server = await startServer();
  server.create("raftclusters", raftCluster("demo"));
  addBackup(server, "foreign", "other");
  expect(await runRaftctl("backups", "demo", "--kubernetes")).toEqual([
    1,
    "demo has no complete backup: set spec.backup",
  ]);
  addBackup(server, "demo-first", "demo");
  expect((await shown()).restore).toEqual({ backupName: "demo-first" });

  const backup = { schedule: "0 3 * * *", destination: { s3: { ...S3, prefix: "all" } } };
  server.change("raftclusters", "demo", { spec: { backup } });
  const [from, until] = ["2026-03-10T02:00:01Z", "2026-03-10T14:31:59Z"];
  const periods = [{ from, until, fromRevision: 7, untilRevision: 90 }];
  const archive = { periods, reason: "DestinationUnavailable", message: "no answer" };
  server.change("raftclusters", "demo", { status: { clusterID: "c1", archive } }, "status");
  const { text, restore } = await shown();

  expect(text).toContain(`${from}   ${until}   7-90        every second`);
  expect(text).toContain("DestinationUnavailable: no answer");
  expect(text).toMatch(/demo-first .* Complete +7/);
  expect(restore).toEqual({ source: { s3: S3 }, path: "all/default/demo/c1/", toTime: until });
});

const ENCRYPTION = { secretName: "age" };
const KMS = { ...S3, endpoint: "https://s3.test", serverSideEncryption: "aws:kms", kmsKeyId: "k" };
const NIGHTLY = { schedule: "0 3 * * *", destination: { s3: { ...KMS, prefix: "all" } } };
const OLD = "all/default/demo/old/";

async function startWith(spec: object, status: object): Promise<FakeApiServer> {
  const server = await startServer();
  server.create("raftclusters", raftCluster("demo"));
  server.change("raftclusters", "demo", { spec });
  server.change("raftclusters", "demo", { status: { clusterID: "new", ...status } }, "status");
  return server;
}

function addOldBackup(server: FakeApiServer): void {
  const { destination } = NIGHTLY;
  const spec = { clusterName: "demo", destination, encryption: ENCRYPTION, timeoutSeconds: 60 };
  const location = `s3://b/${OLD}1.snapshot`;
  const status = { phase: "Complete", location, completedAt: "2026-03-10T03:00:00Z" };
  server.create("raftbackups", { metadata: { name: "demo-old" }, spec });
  server.change("raftbackups", "demo-old", { status }, "status");
}

const ENCRYPTED = { backup: { ...NIGHTLY, encryption: ENCRYPTION } };
const RESTORE_OLD = { source: { s3: KMS }, path: OLD, encryption: ENCRYPTION };

it.each([
  ["a recovery", ENCRYPTED, { abandoned: { clusterIDs: ["old"], volumes: [] } }],
  [
    "its listing has found one",
    ENCRYPTED,
    { bootstrap: { found: [{ clusterID: "old", time: "2026-03-10T03:00:00Z" }] } },
  ],
  ["its archive has moved", ENCRYPTED, { earlierArchives: [{ folder: `s3://b/${OLD}` }] }],
  ["a restore of a folder", { backup: NIGHTLY, bootstrap: { restore: RESTORE_OLD } }, {}],
  [
    "a restore of a file",
    { backup: NIGHTLY, bootstrap: { restore: { ...RESTORE_OLD, path: `${OLD}1.snapshot` } } },
    {},
  ],
])("lists a cluster's earlier folder after %s", async (_what, spec, status) => {
  await startWith(spec, status);

  const { text, restore } = await shown();

  expect(text).toMatch(new RegExp(`EARLIER FOLDER.*\ns3://b/${OLD} `));
  expect(text).not.toContain("set spec.backup");
  expect(restore).toEqual(RESTORE_OLD);
});

it("prints a manifest that keeps the spec and raises the revision", async () => {
  const kept = {
    backup: NIGHTLY,
    networkPolicy: { clients: [] },
    compaction: { maxRevisions: 1000 },
  };
  const leftOut = { clientService: { type: "NodePort" }, deletionProtection: true, suspend: true };
  const bootstrap = { restore: { backupName: "earlier", toRevision: 3 } };
  addBackup(await startWith({ ...kept, ...leftOut, bootstrap }, {}), "demo-first", "demo");

  const { text, spec } = await shown();

  const restore = { backupName: "demo-first", raiseRevisionAbove: 7 };
  expect(spec).toMatchObject(kept);
  expect(spec).toHaveProperty("bootstrap", { restore });
  for (const field of Object.keys(leftOut)) {
    expect(spec).not.toHaveProperty(field);
    expect(text).toMatch(new RegExp(`except for .*${field}`));
  }
});

it("prints a manifest that does not refer to the original's pods", async () => {
  const labelled = (key: string, name: string): object => ({
    topologyKey: "zone",
    labelSelector: { matchLabels: { [key]: name } },
  });
  const own = labelled("raft.crabmq.io/cluster", "demo");
  const foreign = labelled("raft.crabmq.io/cluster", "other");
  const expression = { key: "app.kubernetes.io/instance", operator: "In", values: ["demo"] };
  const byExpression = { topologyKey: "zone", labelSelector: { matchExpressions: [expression] } };
  const placement = (first: object, second: object): object => ({
    topologySpreadConstraints: [first, foreign],
    affinity: {
      podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [own] },
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [second, foreign],
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: first }],
      },
    },
  });
  const given = { podTemplate: { spec: placement(own, byExpression) }, tls: { secretName: "own" } };
  addBackup(await startWith(given, {}), "demo-first", "demo");

  const { text, spec } = await shown();

  const bare = { topologyKey: "zone" };
  expect(valueAt(spec, "podTemplate")).toEqual({ spec: placement(bare, bare) });
  expect(text).toMatch(/# The certificate in the Secret own .* set tls.secretName/);
});

it("prints a manifest that ignores the backups that an earlier copy has made so far", async () => {
  addBackup(await startWith({ backup: NIGHTLY }, {}), "demo-first", "demo");
  const beforeMs = Date.now() - 1000;

  const [, metadata = ""] = /^metadata: (.*)/m.exec((await shown()).text) ?? [];

  const untilMs = Date.parse(parse(metadata).annotations[IGNORE_BACKUPS_UNTIL]);
  expect(untilMs).toBeGreaterThan(beforeMs);
  expect(untilMs).toBeLessThanOrEqual(Date.now());
});

function inForce(mode: string, client: string): object {
  const policy = { client, clientCertificates: "None", peers: "Off" };
  return { auth: { mode }, tls: { policy, peersByDefault: false } };
}

it.each([
  ["an open cluster", {}, inForce("Off", "Allow"), { mode: "Off" }, "Allow"],
  ["a cluster without certificates", {}, { auth: { mode: "Off" } }, { mode: "Off" }, "Allow"],
  ["a cluster with the defaults", {}, inForce("Require", "Require"), undefined, "Require"],
  [
    "a cluster with other settings for users",
    { auth: { maxCertificateDays: 100 } },
    inForce("Require", "Allow"),
    { maxCertificateDays: 100, mode: "Require" },
    "Allow",
  ],
])("prints a manifest with the modes of %s", async (_what, given, status, auth, mode) => {
  addBackup(await startWith(given, status), "demo-first", "demo");

  const { text, spec } = await shown();

  expect(valueAt(spec, "auth", "mode")).toBe(auth?.mode);
  expect(spec).toMatchObject({ ...(auth && { auth }), tls: { client: { mode } } });
  expect(text.includes("the Secret demo-back-app")).toBe(auth === undefined);
});

it("takes the modes of a deleted cluster from its backups, and not from its successor", async () => {
  const server = await startWith({ backup: NIGHTLY }, inForce("Require", "Require"));
  addOldBackup(server);
  expect((await shown()).text).toMatch(/auth.mode is unknown.*\n.*tls.client.mode is unknown/);

  const access = { authMode: "Off", clientTLS: "Allow" };
  server.change("raftbackups", "demo-old", { status: { access } }, "status");
  const open = { auth: { mode: "Off" }, tls: { client: { mode: "Allow" } } };
  expect((await shown()).spec).toMatchObject(open);
  server.remove("raftclusters", "demo");
  expect((await shown()).spec).toMatchObject(open);
});

it("finds the folder of a deleted cluster by its RaftBackups", async () => {
  const server = await startWith({ backup: NIGHTLY }, {});
  addOldBackup(server);
  expect((await shown()).restore).toEqual(RESTORE_OLD);

  server.remove("raftclusters", "demo");

  expect((await shown()).restore).toEqual(RESTORE_OLD);
  expect(await runRaftctl("backups", "dem", "--kubernetes")).toEqual([
    1,
    expect.stringContaining("no RaftCluster dem "),
  ]);
});

it("restores a backup with what it has used, whatever has become of its cluster", async () => {
  const moved = { ...NIGHTLY, destination: { s3: { bucket: "moved" } } };
  const server = await startWith({ backup: moved }, { clusterID: "old" });
  const spec = { clusterName: "demo", timeoutSeconds: 60 };
  const used = { destination: NIGHTLY.destination, encryption: ENCRYPTION };
  const status = { phase: "Complete", location: `s3://b/${OLD}1.snapshot`, ...used };
  server.create("raftbackups", { metadata: { name: "waiting" }, spec });
  server.create("raftbackups", { metadata: { name: "manual" }, spec });
  server.change("raftbackups", "manual", { status }, "status");
  expect((await shown()).restore).toEqual({ backupName: "manual", encryption: ENCRYPTION });

  server.remove("raftclusters", "demo");

  expect((await shown()).restore).toEqual(RESTORE_OLD);
});

it("lists a folder once, with the latest time that is known, beside the current one", async () => {
  const [from, until] = ["2026-03-11T02:00:01Z", "2026-03-11T14:31:59Z"];
  const server = await startWith(ENCRYPTED, {
    abandoned: { clusterIDs: ["old"], volumes: [] },
    earlierArchives: [{ folder: `s3://b/${OLD}`, recoverableUntil: "2026-03-10T09:00:00Z" }],
    archive: { periods: [{ from, until, fromRevision: 7, untilRevision: 90 }] },
  });
  addOldBackup(server);

  const [, json] = await runRaftctl("backups", "demo", "--kubernetes", "--json");

  expect(JSON.parse(json)).toMatchObject({
    restore: { ...RESTORE_OLD, path: "all/default/demo/new/", toTime: until },
    earlierFolders: [{ until: "2026-03-10T09:00:00Z", restore: RESTORE_OLD }],
  });
});

it("shows a cluster's timelines, and the periods that restore only by revision", async () => {
  const period = (hour: number, fromRevision: number, timeline: string): object => ({
    from: `2026-03-11T0${hour}:00:00Z`,
    until: `2026-03-11T0${hour + 1}:00:00Z`,
    fromRevision,
    untilRevision: fromRevision + 10,
    timeline,
  });
  const archive = {
    periods: [period(1, 50, "1"), period(3, 10, "2"), period(5, 30, "2")],
    byRevisionOnly: [period(4, 20, "2")],
  };
  await startWith({ backup: NIGHTLY }, { archive });

  const { text, restore } = await shown();
  const [, json] = await runRaftctl("backups", "demo", "--kubernetes", "--json");

  expect(text).toMatch(/50-60 +1 +every second\n.*10-20 +2 .*\n.*20-30 +2 +only by revision\n/);
  expect(text).toContain('replace toTime with timeline: "1"');
  expect(restore).toMatchObject({ toTime: "2026-03-11T06:00:00Z" });
  expect(JSON.parse(json)).toMatchObject(archive);
});

it("says when the first backup is due, and takes no foreign folder for an earlier one", async () => {
  const restore = { ...RESTORE_OLD, path: "all/default/other/old/" };
  const backup = { nextTime: "2026-03-11T03:00:00Z" };
  await startWith({ backup: NIGHTLY, bootstrap: { restore } }, { backup });

  expect(await runRaftctl("backups", "demo", "--kubernetes")).toEqual([
    1,
    `demo has no complete backup yet: the next one is due at ${backup.nextTime}

Deleted clusters of this name may have left other folders in s3://b/all/default/demo/`,
  ]);
});

it("says why a backup waits, although none of its conditions is True", async () => {
  const server = await startWith({}, {});
  addBackup(server, "first", "demo");
  const conditions = ["Complete", "Failed"].map((type) => ({
    type,
    status: "False",
    message: "exceeded quota",
  }));
  server.change("raftbackups", "first", { status: { phase: "Running", conditions } }, "status");

  const [, text] = await runRaftctl("backups", "demo", "--kubernetes");

  expect(text).toMatch(/^first .*Running .*exceeded quota$/m);
});
