import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { joinPieces, onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { offerBuffer } from "../../../src/backup/buffer-handover.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { takeOverBuffers } from "../../../src/cli/raftctl/archive/buffer-takeover.ts";
import { freePort } from "../../support/free-port.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const FILES = ["changes/1.changes", "changes/2.changes"];

/** An old archiver with two buffered files, and the means to start its successor. */
async function start(old: { readonly secret?: string; readonly folder?: string } = {}) {
  const root = await createTestFolder("handover-");
  const at = (name: string) => new FolderDestination(join(root, name));
  const [oldDisk, disk, destination] = [at("old"), at("new"), at("bucket")];
  for (const name of FILES) {
    await oldDisk.write(name, onePiece(Buffer.from(name)));
  }
  await writeFile(join(root, "token"), "token\n");
  const offered = await offerBuffer(
    { disk: oldDisk, folder: destination.locationOf(""), secret: "token", ...old },
    { host: "127.0.0.1", port: 0 },
  );
  onTestFinished(() => offered[Symbol.dispose]());
  const notes: string[] = [];
  const takeOver = async (): Promise<void> => {
    const environment = {
      RAFT_ARCHIVE_PEERS: `127.0.0.1:${offered.address.port}`,
      RAFT_ARCHIVE_HANDOVER: `127.0.0.1:${await freePort()}`,
      RAFT_ADMIN_TOKEN_FILE: join(root, "token"),
    };
    const context = { environment, terminal: { note: (text: string) => void notes.push(text) } };
    using _own = await takeOverBuffers(context, { disk, folder: { destination, key: "" } });
  };
  return { oldDisk, disk, destination, offered, notes, takeOver };
}

it("copies the old archiver's files, and after a restart only the new ones", async () => {
  const { oldDisk, disk, notes, takeOver } = await start();

  await takeOver();
  await oldDisk.write("changes/3.changes", onePiece(Buffer.from("third")));
  await takeOver();

  const names = await disk.list("");
  const texts = await Promise.all(
    names.map(async (name) => String(await joinPieces(disk.read(name)))),
  );
  expect(texts).toEqual([...FILES, "third"]);
  expect(notes.map((note) => /took over (\d)/.exec(note)?.[1])).toEqual(["2", "1"]);
});

it.each([{ secret: "another" }, { folder: "s3://another/" }])(
  "gets nothing from an archiver with %o",
  async (old) => {
    const { disk, notes, takeOver } = await start(old);

    await takeOver();

    expect(await disk.list("")).toEqual([]);
    expect(notes).toEqual([expect.stringContaining("nothing is taken over")]);
  },
);

it("refuses to start without access to the bucket only while the old archiver runs", async () => {
  const { destination, offered, takeOver } = await start();
  destination.list = () => Promise.reject(new BackupError("REFUSED", "access is denied"));

  await expect(takeOver()).rejects.toThrow("access is denied");

  offered[Symbol.dispose]();
  await expect(takeOver()).resolves.toBeUndefined();
});
