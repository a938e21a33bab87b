import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdir, rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { commandOf } from "../../support/programs.ts";
import { dataFolder, newFolder } from "../../support/test-members.ts";
import { failureOf, startFailureOf, startProbed } from "./bad-input-node.ts";

const canMount = process.platform === "linux" && process.getuid?.() === 0;

async function mountVolume(path: string): Promise<void> {
  await mkdir(path);
  const options = "size=1g,nr_inodes=200";
  expect(spawnSync("mount", ["-t", "tmpfs", "-o", options, "tmpfs", path]).status).toBe(0);
  onTestFinished(() => void spawnSync("umount", ["--lazy", path]));
}

/** Uses up the volume's inodes, and returns the folder whose files hold them. */
async function takeInodes(volume: string): Promise<string> {
  const others = join(volume, "others");
  await mkdir(others, { recursive: true });
  while ((await statfs(volume)).ffree > 0) {
    await writeFile(join(others, randomBytes(8).toString("hex")), "");
  }
  return others;
}

function expectInodesNamed(failure: { readonly code: number | null; readonly sentence: string }) {
  expect(failure.sentence).toContain("no free inodes");
  expect(failure.sentence).not.toMatch(/is full|no space/i);
  expect(failure.code).toBe(71);
}

describe.skipIf(!canMount)("a volume without inodes (needs root on Linux)", () => {
  it("is named by a member that writes or starts, which works again once some are free", async () => {
    const folder = await newFolder();
    await mountVolume(dataFolder(folder));
    const node = await startProbed(folder);
    await node.put("small", "value");
    // The member has to finish its own files first, or they would take inodes in between.
    await eventually(async () => {
      await node.status();
      await statfs(join(dataFolder(folder), "reserve"));
    });

    const others = await takeInodes(dataFolder(folder));
    await eventually(async () => {
      await node.status();
      expect(node.process.logLines.join("\n")).toContain("few free inodes");
    });
    node.process.expectExit();
    await node.put("large", randomBytes(5000));

    expectInodesNamed(await failureOf(node.process));
    expectInodesNamed(await startFailureOf(folder));
    await rm(others, { recursive: true });
    expect(await (await startProbed(folder)).get("small")).toBe("value");
  });

  it("is named by raftctl when it saves a snapshot or starts a local cluster", async () => {
    const folder = await newFolder();
    const volume = join(folder, "backups");
    await mountVolume(volume);
    const node = await startProbed(folder);
    await takeInodes(volume);
    const raftctl = (...words: readonly string[]) => {
      const [program, ...args] = commandOf("raftctl");
      const { status, stderr } = spawnSync(program, [...args, ...words], { encoding: "utf8" });
      return { code: status, sentence: stderr };
    };
    const endpoints = `--endpoints=${node.process.addresses.client}`;

    expectInodesNamed(raftctl("snapshot", "save", join(volume, "one.db"), endpoints));
    expectInodesNamed(raftctl("snapshot", "save", `${volume}/`, endpoints));
    expectInodesNamed(raftctl("local", "up", `--dir=${volume}`));
  });
});
