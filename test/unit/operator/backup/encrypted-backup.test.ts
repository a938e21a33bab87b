import { expect, it } from "vitest";
import { listAt } from "../../../../src/utils/json.ts";
import { BackupWorld, createKeySecret, ENCRYPTION, S3 } from "./backup-world.ts";

it("passes a schedule's key and its SSE-KMS settings to the Job", async () => {
  const s3 = { ...S3, serverSideEncryption: "aws:kms", kmsKeyId: "alias/backups" };
  const world = await BackupWorld.start({
    backup: { schedule: "0 3 * * *", destination: { s3 }, keep: 7, encryption: ENCRYPTION },
  });
  createKeySecret(world.server);
  await world.schedule();
  world.nowMs += 86_400_000;
  await world.schedule();
  const [name = ""] = world.backupNames;

  await world.backup(name);

  const [container] = listAt(world.job(name), "spec", "template", "spec", "containers");
  expect(listAt(container, "args")).toEqual(
    expect.arrayContaining([
      "--s3-sse=aws:kms",
      "--s3-kms-key-id=alias/backups",
      "--encryption-key=/etc/raft/encryption",
    ]),
  );
});

it("starts no Job while the Secret or its current key is missing, and says so", async () => {
  const world = await BackupWorld.start();
  world.create("one", { encryption: ENCRYPTION });
  const statusText = async () => JSON.stringify((await world.backup("one")).status);

  expect(await statusText()).toContain("the Secret age of encryption.secretName does not exist");
  createKeySecret(world.server, "old-key");
  expect(await statusText()).toContain("has no age identity");

  expect(world.server.get("jobs", "one-backup")).toBeNull();
});

it("starts the Job for a key that Windows PowerShell has saved as UTF-16", async () => {
  const world = await BackupWorld.start();
  const key = Buffer.from("\uFEFF# created: today\r\nAGE-SECRET-KEY-1TEST\r\n", "utf16le");
  const data = { key: key.toString("base64") };
  world.server.create("secrets", { metadata: { name: ENCRYPTION.secretName }, data });
  world.create("one", { encryption: ENCRYPTION });

  await world.backup("one");

  expect(world.server.get("jobs", "one-backup")).not.toBeNull();
});
