import { describe, expect, it } from "vitest";
import { SETTINGS_ANNOTATION } from "../../../../src/operator/backup/backup-settings.ts";
import { valueAt } from "../../../../src/utils/json.ts";
import { createCopy } from "../../../support/copied-resource.ts";
import { BackupWorld, createKeySecret, ENCRYPTION, FOLDER, S3 } from "./backup-world.ts";

const USED = { destination: { s3: S3 }, encryption: ENCRYPTION };
const SCHEDULE = { schedule: "0 3 * * *", keep: 1, ...USED };
const NO_DESTINATION = { destination: undefined };
const KEY_OPTION = "--encryption-key=/etc/raft/encryption";

async function startEncrypted(): Promise<BackupWorld> {
  const world = await BackupWorld.start({ backup: SCHEDULE });
  createKeySecret(world.server);
  return world;
}

function changeSchedule({ server }: BackupWorld): void {
  const backup = { destination: { s3: { bucket: "moved" } }, encryption: { secretName: "next" } };
  server.change("raftclusters", "demo", { spec: { backup } });
}

/** Returns the pod spec of a Job as JSON, which leaves out the Job's annotation. */
function podOf({ server }: BackupWorld, job = "one-backup"): string {
  return JSON.stringify(valueAt(server.get("jobs", job), "spec", "template", "spec"));
}

describe("a RaftBackup of a cluster with encrypted backups", () => {
  it.each([
    ["no destination", NO_DESTINATION, `s3://b/${FOLDER}`],
    ["another destination", { destination: { volume: { claimName: "c" } } }, `/backup/${FOLDER}`],
    ["keepForever", { keepForever: true }, `s3://b/${FOLDER}kept-forever/`],
  ])("uses the cluster's key if it has %s", async (_what, spec, folder) => {
    const world = await startEncrypted();
    world.create("one", spec);

    expect((await world.backup("one")).status).toMatchObject({ encryption: ENCRYPTION });
    expect(podOf(world)).toContain(`"save","${folder}"`);
    expect(podOf(world)).toContain(KEY_OPTION);
    expect(podOf(world)).toContain('"secretName":"age"');
    expect(podOf(world)).not.toContain("--keep");
  });

  it("prefers its own key", async () => {
    const world = await startEncrypted();
    changeSchedule(world);
    world.create("one", { ...NO_DESTINATION, encryption: ENCRYPTION });

    expect((await world.backup("one")).status).toMatchObject({
      destination: { s3: { bucket: "moved" } },
      encryption: ENCRYPTION,
    });
    expect(podOf(world)).toContain('"secretName":"age"');
  });

  it("records what its Job has used, even if the status was not written at the start", async () => {
    const world = await startEncrypted();
    world.create("one", NO_DESTINATION);
    world.server.fail(({ method }) => method === "PUT", { kind: "status", status: 500 });
    await expect(world.backup("one")).rejects.toThrow("raftbackups");
    world.server.heal();
    changeSchedule(world);
    world.complete("one", "1.snapshot");

    expect((await world.backup("one")).status).toMatchObject({ phase: "Complete", ...USED });
  });

  it("keeps that record in a restored namespace, and uses it to keep the file", async () => {
    const world = await startEncrypted();
    world.create("one", NO_DESTINATION);
    await world.backup("one");
    world.complete("one", "1.snapshot");
    await world.backup("one");
    changeSchedule(world);
    world.server.remove("jobs", "one-backup");

    createCopy(world.server, { plural: "raftbackups", name: "one" });
    expect((await world.backup("one")).status).toMatchObject({ phase: "Complete", ...USED });
    world.server.change("raftbackups", "one", { spec: { keepForever: true } });

    expect((await world.backup("one")).status).toMatchObject(USED);
    expect(podOf(world, "one-keep")).toContain(`"keep","s3://b/${FOLDER}1.snapshot"`);
  });

  it("counts as a success of the schedule, and goes when retention deletes its file", async () => {
    const world = await startEncrypted();
    world.create("one", NO_DESTINATION);
    await world.backup("one");
    expect((await world.schedule()).status).not.toHaveProperty("lastSuccessTime");
    world.complete("one", "1.snapshot");
    await world.backup("one");
    expect((await world.schedule()).status).toHaveProperty("lastSuccessTime");

    world.create("two", { ...NO_DESTINATION, keep: 1 });
    await world.backup("two");
    world.complete("two", "2.snapshot", { oldestKept: `s3://b/${FOLDER}2.snapshot` });
    await world.backup("two");

    expect(world.backupNames).toEqual(["two"]);
  });

  it("claims no key for the plaintext Job that an older operator has started", async () => {
    const world = await BackupWorld.start();
    world.create("one");
    await world.backup("one");
    const annotations = { [SETTINGS_ANNOTATION]: null };
    world.server.change("jobs", "one-backup", { metadata: { annotations } });
    world.server.change("raftbackups", "one", { status: { destination: null } }, "status");
    world.server.change("raftclusters", "demo", { spec: { backup: SCHEDULE } });
    world.complete("one", "1.snapshot");

    const { status } = await world.backup("one");

    expect(status).toMatchObject({ phase: "Complete", destination: { s3: S3 } });
    expect(status).not.toHaveProperty("encryption");
  });
});

it("records the modes that the cluster had when the backup began", async () => {
  const world = await BackupWorld.start();
  const setMode = (mode: string): unknown =>
    world.server.change("raftclusters", "demo", { status: { auth: { mode } } }, "status");
  setMode("Off");
  world.create("one");
  await world.backup("one");
  setMode("Require");
  world.complete("one", "1.snapshot");

  const access = { authMode: "Off", clientTLS: "Allow" };
  expect((await world.backup("one")).status).toMatchObject({ phase: "Complete", access });
});

it.each([
  ["the cluster's key", { backup: SCHEDULE }, "the Secret age of encryption.secretName does not"],
  ["a destination", {}, "set spec.backup in RaftCluster demo"],
])("writes nothing without %s, says so, and fails in the end", async (_what, spec, why) => {
  const world = await BackupWorld.start(spec);
  world.create("one", NO_DESTINATION);
  const conditions = [{ reason: "Refused", message: expect.stringContaining(why) as string }, {}];

  expect((await world.backup("one")).status).toMatchObject({ phase: "Pending", conditions });
  world.nowMs += 120_000;

  expect((await world.backup("one")).status).toMatchObject({ phase: "Failed", conditions });
  expect(world.server.get("jobs", "one-backup")).toBeNull();
});

it("keeps a password in an S3 endpoint out of the pod", async () => {
  const world = await BackupWorld.start();
  const endpoint = "https://me:p@ssword@minio:9000/a@b";
  world.create("one", { destination: { s3: { ...S3, endpoint } } });
  await world.backup("one");

  expect(podOf(world)).toContain('"--s3-endpoint=https://minio:9000/a@b"');
  expect(podOf(world)).not.toContain("ssword");
});
