import { describe, expect, it } from "vitest";
import { writeChecked } from "../../../src/backup/adapters/snapshot-object.ts";
import { archiveIndexOf } from "../../../src/backup/archive/archive-index.ts";
import { outdatedFiles } from "../../../src/backup/archive/outdated.ts";
import { keysIn, onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { snapshotName } from "../../../src/backup/snapshot-names.ts";
import { ConfigurationError } from "../../../src/process/process-outcome.ts";
import { createTestFolder } from "../../support/test-folder.ts";

describe("a backup whose check fails", () => {
  const KEPT = "a.snapshot was stored and is kept, but could not be read back to check it: why";

  it.each([
    ["is deleted if it is no snapshot", new ConfigurationError("why"), "why", []],
    ["is deleted if it is damaged", new BackupError("DAMAGED", "why"), "why", []],
    ["stays if the bucket is away", new BackupError("UNAVAILABLE", "why"), KEPT, ["a.snapshot"]],
    ["stays if it may not be read", new BackupError("DENIED", "why"), KEPT, ["a.snapshot"]],
    ["stays after Ctrl-C", new DOMException("why", "AbortError"), "why", ["a.snapshot"]],
  ])("%s", async (_what, error, message, left) => {
    const destination = new FolderDestination(await createTestFolder("unchecked-"));
    const object = { destination, key: "a.snapshot" };

    await expect(
      writeChecked(object, onePiece(Buffer.of(1)), () => Promise.reject(error)),
    ).rejects.toThrow(message);

    expect(await keysIn(destination, "")).toEqual(left);
  });
});

it("lets an archive delete a snapshot only for the sake of a newer one that was checked", () => {
  const [first = "", second = "", third = ""] = [1, 2, 3].map((day) =>
    snapshotName(Date.UTC(2026, 0, day), day),
  );
  const outdatedWith = (hashed: readonly string[]): readonly string[] => {
    const names = [first, second, third, ...hashed.map((name) => `${name}.hash`)];
    const { snapshots } = outdatedFiles(archiveIndexOf(names), Date.UTC(2026, 1, 1));
    return snapshots.map(({ name }) => name);
  };

  expect(outdatedWith([first])).toEqual([]);
  expect(outdatedWith([first, third])).toEqual([first, second]);
});
