import { randomUUID } from "node:crypto";
import { readdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { joinPieces, onePiece } from "../../../../../src/backup/backup-destination.ts";
import { FolderDestination } from "../../../../../src/backup/folder-destination.ts";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import { parseCommandLine } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import { SnapshotOutput } from "../../../../../src/cli/raftctl/snapshot/snapshot-output.ts";
import { processTerminal } from "../../../../../src/cli/raftctl/shell/terminal.ts";
import { largeSnapshot } from "../../../../support/large-snapshot.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";

let root: string;

beforeEach(async () => {
  root = await createTempFolder("snapshot-output-");
});
afterEach(async () => {
  await rm(root, { recursive: true, force: true });
});

async function outputTo(name: string): Promise<SnapshotOutput> {
  const path = join(root, name);
  const program = { invocation: "raftctl", commands: COMMANDS };
  const line = parseCommandLine(["snapshot", "save", path], program);
  if (line.kind !== "command") {
    throw new Error(`no command for ${path}`);
  }
  const context = {
    command: line.command,
    environment: {},
    terminal: processTerminal({}),
    signal: new AbortController().signal,
  } as const;
  return await SnapshotOutput.open(context, path, { replaces: true });
}

it("keeps two saves to the same file apart", async () => {
  async function* overtaken(): AsyncGenerator<Uint8Array, void, void> {
    const whole = await joinPieces(largeSnapshot(1));
    yield whole.subarray(0, 1000);
    await (await outputTo("latest")).save(largeSnapshot(0));
    yield whole.subarray(1000);
  }
  const { bytes } = await (await outputTo("latest")).save(overtaken());

  expect((await readFile(join(root, "latest"))).length).toBe(bytes);
  expect(await readdir(root)).toEqual(["latest"]);
});

it("deletes what killed saves have left, but no recent or foreign file", async () => {
  const partOf = (name: string): string => `${name}.${randomUUID()}.part`;
  const [foreign, recent] = [partOf("film"), partOf("latest")];
  for (const name of [partOf("latest"), partOf("1.snapshot"), foreign]) {
    await writeFile(join(root, name), "");
    await utimes(join(root, name), 1, 1);
  }
  await writeFile(join(root, recent), "");

  await (await outputTo("latest")).save(largeSnapshot(0));
  await new FolderDestination(root).write("2.snapshot", largeSnapshot(0));

  expect((await readdir(root)).sort()).toEqual(["2.snapshot", foreign, "latest", recent]);
});

it("says what is wrong with the folder", async () => {
  await expect(outputTo("typo/latest")).rejects.toThrow("typo does not exist");
  await writeFile(join(root, "file"), "");
  const writing = new FolderDestination(join(root, "file/")).write("a", onePiece(Buffer.of(1)));
  await expect(writing).rejects.toThrow("is a file, not a folder");
});
