import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { Agent, get } from "node:https";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { joinPieces, onePiece, keysIn } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { takeOverBuffers } from "../../../src/cli/raftctl/archive/buffer-takeover.ts";
import { freeAddress } from "../../support/free-port.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const FILES = ["changes/1.changes", "changes/2.changes"];
const OLD = "the-old-admin-token";
const NEW = "the-rotated-admin-token";

/** An old archiver with two buffered files, and the means to start its successor. */
async function start() {
  const root = await createTestFolder("handover-");
  const at = (name: string) => new FolderDestination(join(root, name));
  const [oldDisk, disk, destination] = [at("old"), at("new"), at("bucket")];
  for (const name of FILES) {
    await oldDisk.write(name, onePiece(Buffer.from(name)));
  }
  const clock = new ManualClock();
  const address = await freeAddress();
  const contextOf = (tokenFile: string, own: string, notes: string[] = []) => ({
    clock,
    signal: new AbortController().signal,
    terminal: { note: (text: string) => void notes.push(text) },
    environment: {
      RAFT_ARCHIVE_PEERS: address,
      RAFT_ARCHIVE_HANDOVER: own,
      RAFT_ADMIN_TOKEN_FILE: join(root, tokenFile),
    },
  });
  /** Changes the Secret in the old archiver's pod. */
  const mount = async (current: string, ...accepted: readonly string[]): Promise<void> => {
    await writeFile(join(root, "old-token"), `${current}\n`);
    await writeFile(join(root, "old-token.accepted"), accepted.join("\n"));
    clock.advance(1000);
  };
  await mount(OLD);
  const offered = (await takeOverBuffers(contextOf("old-token", address), {
    disk: oldDisk,
    folder: { destination, key: "" },
  }))!;
  onTestFinished(() => offered[Symbol.dispose]());
  const notes: string[] = [];
  const takeOver = async ({ token = OLD, key = "" } = {}): Promise<void> => {
    await writeFile(join(root, "new-token"), token);
    const context = contextOf("new-token", await freeAddress(), notes);
    using _own = await takeOverBuffers(context, { disk, folder: { destination, key } });
  };
  return { oldDisk, disk, destination, address, offered, notes, mount, takeOver };
}

it("copies the old archiver's files, and after a restart only the new ones", async () => {
  const { oldDisk, disk, notes, takeOver } = await start();

  await takeOver();
  await oldDisk.write("changes/3.changes", onePiece(Buffer.from("third")));
  await takeOver();

  const names = await keysIn(disk, "");
  const texts = await Promise.all(
    names.map(async (name) => String(await joinPieces(disk.read(name)))),
  );
  expect(texts).toEqual([...FILES, "third"]);
  expect(notes.map((note) => /took over (\d)/.exec(note)?.[1])).toEqual(["2", "1"]);
});

it.each([{ token: NEW }, { key: "another/" }])(
  "gives nothing to a successor with %o",
  async (successor) => {
    const { disk, notes, takeOver } = await start();

    await takeOver(successor);

    expect(await keysIn(disk, "")).toEqual([]);
    expect(notes).toEqual([expect.stringContaining("skipping an address")]);
  },
);

it("refuses to start without access to the bucket only while the old archiver runs", async () => {
  const { destination, offered, takeOver } = await start();
  destination.listing = () => {
    throw new BackupError("DENIED", "access is denied");
  };

  await expect(takeOver()).rejects.toThrow("access is denied");

  offered[Symbol.dispose]();
  await expect(takeOver()).resolves.toBeUndefined();
});

function notNow(): never {
  throw new BackupError("UNAVAILABLE", "not now");
}

it("asks the old archiver again after a broken connection", async () => {
  const { oldDisk, disk, takeOver } = await start();
  vi.spyOn(oldDisk, "listing").mockImplementationOnce(notNow);

  await takeOver();

  expect(await keysIn(disk, "")).toEqual(FILES);
});

it("checks the bucket if it stays unknown whether an old archiver runs", async () => {
  const { oldDisk, destination, takeOver } = await start();
  oldDisk.listing = notNow;
  destination.listing = () => {
    throw new BackupError("DENIED", "access is denied");
  };

  await expect(takeOver()).rejects.toThrow("access is denied");
});

it("accepts both admin tokens during a rotation, and afterwards only the new one", async () => {
  const { notes, mount, takeOver } = await start();
  const accepted = async (): Promise<readonly boolean[]> => {
    await takeOver({ token: OLD });
    await takeOver({ token: NEW });
    return notes.splice(0).map((note) => note.startsWith("took over"));
  };

  await mount(OLD, OLD, NEW);
  expect(await accepted()).toEqual([true, true]);
  await mount(NEW, OLD, NEW);
  expect(await accepted()).toEqual([true, true]);
  await mount(NEW);
  expect(await accepted()).toEqual([false, true]);
});

it("lets neither a connection nor a TLS session outlast a rotation", async () => {
  const { address, destination, mount } = await start();
  const secret = `buffer handover\n${destination.locationOf("")}\n${OLD}`;
  const agent = new Agent({
    keepAlive: true,
    maxVersion: "TLSv1.2",
    ciphers: "ECDHE-PSK-CHACHA20-POLY1305",
    pskCallback: () => ({ identity: "archive", psk: createHash("sha256").update(secret).digest() }),
    checkServerIdentity: () => undefined,
  });
  onTestFinished(() => agent.destroy());
  const list = async (): Promise<string> => {
    const [response] = await once(get(`https://${address}/`, { agent }), "response");
    return String(await joinPieces(response as IncomingMessage));
  };

  expect(await list()).toBe(FILES.join("\n"));
  await mount(NEW);

  await expect(list()).rejects.toThrow("bad record mac");
});
