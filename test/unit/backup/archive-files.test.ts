import { randomUUID } from "node:crypto";
import { mkdir, readdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { writeOnce } from "../../../src/backup/archive/file-buffer.ts";
import { removeLeftovers } from "../../../src/backup/archive/leftovers.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { MapDestination } from "../../simulation/archive/world.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const CONTENT = Buffer.from("changes");

/** Answers like a bucket in which another write of the same key is in progress, and then fails. */
class ConflictingBucket extends MapDestination {
  override async write(): Promise<void> {
    throw new BackupError("EXISTS", "conflict");
  }
}

class WriteOnlyBucket extends ConflictingBucket {
  override read(): never {
    throw new BackupError("NO_KEY", "there is no key to decrypt it");
  }
}

describe("writeOnce", () => {
  it.each([ConflictingBucket, WriteOnlyBucket])(
    "believes only an object that exists (%#)",
    async (Bucket) => {
      const bucket = new Bucket(new Map());
      await expect(writeOnce(bucket, "a/b", CONTENT)).rejects.toMatchObject({
        code: "UNAVAILABLE",
      });

      bucket.objects.set("a/b", CONTENT);
      await expect(writeOnce(bucket, "a/b", CONTENT)).resolves.toBeUndefined();
    },
  );

  it("replaces an object that was cut off", async () => {
    const bucket = new MapDestination(new Map([["a", CONTENT.subarray(1)]]));
    await expect(writeOnce(bucket, "a", CONTENT)).rejects.toThrow("it is different");
    await writeOnce(bucket, "a", CONTENT);

    expect(bucket.objects.get("a")).toEqual(CONTENT);
  });
});

it("removes unfinished files, except a snapshot that is being written and a user's file", async () => {
  const folder = await createTestFolder("leftovers-");
  await mkdir(join(folder, "changes"));
  const part = `${randomUUID()}.part`;
  const [old, kept] = [[`old.snapshot.${part}`, "mine.part"], `new.snapshot.${part}`];
  for (const name of [...old, kept, `changes/new.changes.${part}`]) {
    await writeFile(join(folder, name), "");
  }
  await Promise.all(old.map((name) => utimes(join(folder, name), 0, 0)));

  await removeLeftovers(folder, Date.now());

  expect((await readdir(folder, { recursive: true })).sort()).toEqual([
    "changes",
    "mine.part",
    kept,
  ]);
});
