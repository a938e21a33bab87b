import { describe, expect, it, vi } from "vitest";
import { onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupEncryption } from "../../../src/backup/encryption/backup-encryption.ts";
import { EncryptedDestination } from "../../../src/backup/encryption/encrypted-destination.ts";
import type { FakeS3, S3Operation, S3Refusal } from "../../support/fake-s3.ts";
import { start, useTestCredentials } from "./s3/fake-bucket.ts";

useTestCredentials();

const ENCRYPTED = "age-encryption.org/v1\n-> X25519 abc\n";
const [MONDAY, TUESDAY, NEW] = [9, 10, 11].map(
  (day) => `202603${String(day).padStart(2, "0")}T030000Z-${day}.snapshot`,
) as [string, string, string];
const ACCESS_DENIED = { status: 403, code: "AccessDenied" };

async function startWith(files: Readonly<Record<string, string>>): Promise<{
  readonly server: FakeS3;
  readonly save: () => Promise<void>;
  readonly refuse: (operations: readonly S3Operation[], refusal: S3Refusal) => void;
}> {
  const { server, destination } = await start();
  for (const [name, content] of Object.entries(files)) {
    server.objects.set(`/b/f/${name}`, { body: Buffer.from(content), metadata: {} });
  }
  const encryption = await BackupEncryption.open({ keyPath: null, recipients: [] });
  const folder = new EncryptedDestination(destination, { encryption, folder: "f/" });
  return {
    server,
    save: () => folder.write(`f/${NEW}`, onePiece(Buffer.from("plain"))),
    refuse(operations, refusal) {
      server.refuse = ({ operation }) => (operations.includes(operation) ? refusal : null);
    },
  };
}

describe("a folder of encrypted backups gets no plaintext", () => {
  it.each<[S3Operation, S3Refusal, string]>([
    ["ListObjectsV2", { status: 200, code: "PleaseLogIn" }, "UNAVAILABLE"],
    ["ListObjectsV2", { status: 403, code: "" }, "REFUSED"],
    ["ListObjectsV2", { status: 400, code: "ExpiredToken" }, "REFUSED"],
    ["GetObject", { status: 404, code: "" }, "UNAVAILABLE"],
  ])("if %s gets %j", async (operation, refusal, code) => {
    const { server, save, refuse } = await startWith({ [MONDAY]: ENCRYPTED });
    refuse([operation], refusal);

    await expect(save()).rejects.toMatchObject({ code });
    expect(server.objects.size).toBe(1);
  });

  it("if the source of the credentials fails during the check", async () => {
    vi.stubEnv("AWS_ACCESS_KEY_ID", undefined);
    vi.stubEnv("AWS_WEB_IDENTITY_TOKEN_FILE", "/no/such/token");
    const { save } = await startWith({ [MONDAY]: ENCRYPTED });

    // The location shows that the listing has ended the save, and not the upload after it.
    await expect(save()).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("no credentials for s3://b/f/ at") as string,
    });
  });

  it("after one plaintext backup has slipped in", async () => {
    const files = { [MONDAY]: ENCRYPTED, [TUESDAY]: "plain", "1-id.cluster": ENCRYPTED };

    await expect((await startWith(files)).save()).rejects.toThrow(`${MONDAY} is encrypted`);
  });

  it("from an account that may list it, but not read", async () => {
    const { save, refuse } = await startWith({ [MONDAY]: ENCRYPTED, "1-id.cluster": ENCRYPTED });
    refuse(["GetObject", "HeadObject"], ACCESS_DENIED);

    await expect(save()).rejects.toThrow("1-id.cluster marks encrypted backups");
  });
});

describe("a plaintext backup is saved", () => {
  it.each<[string, S3Operation[], S3Refusal]>([
    [
      "by an account that may only write",
      ["ListObjectsV2", "GetObject", "HeadObject"],
      ACCESS_DENIED,
    ],
    ["if the last one is in Glacier", ["GetObject"], { status: 403, code: "InvalidObjectState" }],
  ])("%s", async (_when, operations, refusal) => {
    const { server, save, refuse } = await startWith({ [MONDAY]: "plain" });
    refuse(operations, refusal);

    await save();

    expect(server.objects.has(`/b/f/${NEW}`)).toBe(true);
  });

  it("once all encrypted snapshots have been decrypted or deleted", async () => {
    const { server, save } = await startWith({ [MONDAY]: "plain", "1-id.cluster": ENCRYPTED });

    await save();

    expect(server.objects.has(`/b/f/${NEW}`)).toBe(true);
  });
});
