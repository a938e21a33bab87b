import { beforeAll, describe, expect, it } from "vitest";
import { harmlessFolder } from "../../../src/backup/adapters/folder-takeover.ts";
import { clusterOfSnapshot } from "../../../src/backup/adapters/snapshot-cluster.ts";
import { readableCluster } from "../../../src/backup/adapters/snapshot-owners.ts";
import { type ArchiveFolder, archiveIndexOf } from "../../../src/backup/archive/archive-index.ts";
import { FileBuffer, writeOnce } from "../../../src/backup/archive/file-buffer.ts";
import { historiesOf } from "../../../src/backup/archive/histories.ts";
import { findStart } from "../../../src/backup/archive/recorder-start.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { snapshotName } from "../../../src/backup/snapshot-names.ts";
import { UnsupportedFileError } from "../../../src/backup/unreadable-file.ts";
import { newestFirst } from "../../../src/cli/raftctl/snapshot/archived-state.ts";
import { inLikelyOrder } from "../../../src/cli/raftctl/snapshot/likely-order.ts";
import { createWorld } from "../../simulation/archive/scenes.ts";
import { MapDestination } from "../../simulation/archive/world.ts";

const HOUR_MS = 3_600_000;
/** The later snapshot has the lower revision, so only their contents can tell which is newer. */
const [EARLIER, LATER] = [snapshotName(HOUR_MS, 9), snapshotName(2 * HOUR_MS, 5)];
const INDEX = archiveIndexOf([EARLIER, LATER]);
const REQUEST = { signal: new AbortController().signal, note: () => undefined };

let bytes: Buffer;

beforeAll(async () => {
  ({ bytes } = await createWorld(1).cluster.snapshot());
});

function unreadableFolder(error: BackupError): ArchiveFolder {
  const destination = new MapDestination(new Map([EARLIER, LATER].map((name) => [name, bytes])));
  destination.read = () => {
    throw error;
  };
  return { destination, key: "" };
}

const CHECKS: Readonly<Record<string, (folder: ArchiveFolder) => Promise<unknown>>> = {
  "the owner of a snapshot": (folder) => readableCluster({ ...folder, key: LATER }),
  "the owner of a folder": (folder) =>
    harmlessFolder(folder, { clusterId: "c2", hasReplaced: () => false }),
  "a repeated write": ({ destination }) => writeOnce(destination, LATER, bytes),
  "the start of an archiver": async (folder) =>
    await findStart(INDEX, {
      folder,
      buffer: await FileBuffer.open(new MapDestination(new Map()), 1),
      source: { clusterOf: (key) => clusterOfSnapshot({ ...folder, key }) },
    }),
  "a snapshot of a lagging member": (folder) => newestFirst(folder, historiesOf(INDEX), REQUEST),
  "a name from a wrong clock": (folder) => {
    const snapshots = INDEX.snapshots.map((one) => ({
      ...one,
      storedMs: one.name === EARLIER ? 5 * HOUR_MS : one.timeMs,
    }));
    return inLikelyOrder(folder, historiesOf({ ...INDEX, snapshots }), REQUEST);
  },
};

describe.each(Object.entries(CHECKS))("the check of %s", (_name, check) => {
  it.each([
    new BackupError("DENIED", "it is in cold storage"),
    new BackupError("NO_KEY", "it is encrypted"),
    new UnsupportedFileError("a later release wrote it"),
  ])("does without a backup if $message", async (error) => {
    await expect(check(unreadableFolder(error))).resolves.not.toBeInstanceOf(Error);
  });

  it.each(["UNAVAILABLE", "REFUSED"] as const)("is not skipped for %s", async (code) => {
    const error = new BackupError(code, "it cannot be read");

    await expect(check(unreadableFolder(error))).rejects.toBe(error);
  });
});
