import { execFile } from "node:child_process";
import { copyFile, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EXAMPLE_OUTPUT, readLibraryExample } from "../../suites/package/library-example.ts";
import { onlyBlockWith, readBlocks } from "../../support/manual.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

let project = "";
beforeEach(async () => {
  project = await createTempFolder("library-example-");
  await mkdir(join(project, "node_modules"));
  await symlink(ROOT, join(project, "node_modules/raftcluster"));
});
afterEach(async () => {
  await rm(project, { recursive: true, force: true });
});

describe("the library's example", () => {
  it("elects, proposes, reads and ends, as printed", async () => {
    const program = join(project, "three-nodes.mjs");
    await writeFile(program, (await readLibraryExample()).program);

    const { stdout } = await promisify(execFile)(process.execPath, [program]);

    expect(stdout).toMatch(EXAMPLE_OUTPUT);
    expect(stdout.match(/leader/g)).toHaveLength(1);
  });

  it("runs plain nodes in memory, as printed", async () => {
    const example = onlyBlockWith(readBlocks("docs/extending/library.md"), "new raft.RaftNode");
    const program = join(project, "plain-nodes.mjs");
    const counter = join(ROOT, "test/suites/package/programs/released/counter.js");
    await writeFile(program, example.text);
    await writeFile(join(project, "package.json"), JSON.stringify({ type: "module" }));
    await copyFile(counter, join(project, "counter.js"));

    const { stdout } = await promisify(execFile)(process.execPath, [program]);

    expect(stdout).toBe(example.output);
  });
});
