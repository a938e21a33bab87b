import { expect, it } from "vitest";
import { BackupError, type BackupErrorCode } from "../../../../src/backup/backup-error.ts";
import { FolderDestination } from "../../../../src/backup/folder-destination.ts";
import { clusterOfSnapshot } from "../../../../src/backup/adapters/snapshot-cluster.ts";

function readFailingWith(code: BackupErrorCode): Promise<string | null> {
  const destination = new FolderDestination("unused");
  destination.read = async function* () {
    yield await Promise.reject<Uint8Array>(new BackupError(code, "it cannot be decrypted"));
  };
  return clusterOfSnapshot({ destination, key: "1.snapshot" });
}

it("finds no cluster in a damaged encrypted snapshot, so that the archiver continues", async () => {
  expect(await readFailingWith("DAMAGED")).toBeNull();
});

it("does not take a wrong key for damage", async () => {
  await expect(readFailingWith("REFUSED")).rejects.toMatchObject({ code: "REFUSED" });
});
