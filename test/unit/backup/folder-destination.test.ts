import fs from "node:fs";
import { mkdir, readdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { keysIn, onePiece } from "../../../src/backup/backup-destination.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { listFiles } from "../../../src/backup/folder-listing.ts";
import { Random } from "../../support/random.ts";
import { systemError } from "../../support/system-errors.ts";
import { createTestFolder } from "../../support/test-folder.ts";

describe("a write to a folder", () => {
  it.each([
    ["EIO", "UNAVAILABLE"],
    ["ESTALE", "UNAVAILABLE"],
    ["EACCES", "DENIED"],
    ["ENOSPC", "FULL"],
  ] as const)("reports %s as %s, and can be repeated", async (errno, code) => {
    const root = await createTestFolder("folder-");
    const destination = new FolderDestination(root);
    const fsync = vi
      .spyOn(fs, "fsync")
      .mockImplementationOnce((_fd, done) => done(systemError(errno, "fsync")));
    onTestFinished(() => fsync.mockRestore());

    await expect(destination.write("a", onePiece(Buffer.of(1)))).rejects.toMatchObject({ code });
    await destination.write("a", onePiece(Buffer.of(1)));

    expect(await readdir(root)).toEqual(["a"]);
  });

  it("does not take a system error of its source for its own", async () => {
    const destination = new FolderDestination(await createTestFolder("folder-"));
    const reason = systemError("EIO", "read");
    async function* source(): AsyncGenerator<Uint8Array, void, void> {
      yield* onePiece(Buffer.of(1));
      throw reason;
    }

    await expect(destination.write("a", source())).rejects.toBe(reason);
  });
});

describe("the listing of a folder", () => {
  it("gives the keys of any range in order, although it holds only a few at a time", async () => {
    const root = await createTestFolder("folder-");
    const random = new Random(1);
    const starts = ["", "a", "a-", "a/", "a/b/", "a0", "changes/"];
    const keys = starts.flatMap((start) => [1, 2, 3, 4, 5, 6].map((at) => `${start}${at}.x`));
    for (const key of [...random.take(keys, keys.length), "a/7.part"]) {
      await mkdir(dirname(join(root, key)), { recursive: true });
      await writeFile(join(root, key), "");
    }

    for (let round = 0; round < 40; round += 1) {
      const [prefix, after] = [random.pick(["", ...starts]), random.pick([...starts, ...keys])];
      const batchNames = random.pick([1, 2, 3, 6, 100]);
      const listed: string[] = [];
      for await (const { key } of listFiles(root, prefix, { after, batchNames })) {
        listed.push(key);
      }

      expect(listed).toEqual(keys.filter((key) => key.startsWith(prefix) && key > after).sort());
    }
  });

  it("shows a broken link, so that a restore does not silently use an older backup", async () => {
    const root = await createTestFolder("folder-");
    await symlink(join(root, "gone"), join(root, "new.snapshot"));

    expect(await keysIn(new FolderDestination(root), "")).toEqual(["new.snapshot"]);
  });
});
