import { execFile, spawnSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { makeFreshClone } from "../../suites/package/fresh-clone.ts";
import {
  type Block,
  missingLines,
  readCommands,
  readPages,
  SAMPLE_PAGES,
} from "../../support/manual.ts";
import { commandOf } from "../../support/programs.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/** When the shell of a page ends, so does everything that it left running. */
const OWN_PROCESSES = [
  "unshare",
  ...(process.getuid?.() === 0 ? [] : ["--map-root-user"]),
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
] as const;
/** The pages name port 2379, which must stay free on the machine itself. */
const OWN_LOOPBACK = [...OWN_PROCESSES, "--net"] as const;

const [unshare, ...itsArguments] = OWN_LOOPBACK;
const isPossible =
  spawnSync(unshare, [...itsArguments, "ip", "link", "set", "lo", "up"]).status === 0;
const NAME = "the commands of the manual, as they are printed";

/** What the shell of a person has, without what the tests' own runners add. */
function environmentFor(folder: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(
    ([name]) =>
      !/^(npm_(?!config_registry)|INIT_CWD|NODE_ENV|RAFT|VITEST|TEST$|KUBECONFIG)/.test(name),
  );
  const path = (process.env["PATH"] ?? "").split(delimiter);
  return {
    ...Object.fromEntries(own),
    PATH: [
      join(folder, "bin"),
      dirname(process.execPath),
      ...path.filter((folder) => !folder.includes("node_modules")),
    ].join(delimiter),
    RAFTCTL_DIR: join(folder, "raftctl"),
    // What this machine has installed once comes from npm's cache.
    npm_config_prefer_offline: "true",
  };
}

interface Shell {
  /** Holds `bin`, where a page finds raftctl, and the clusters that it starts. */
  readonly folder: string;
  readonly cwd: string;
  readonly isolation: readonly [string, ...string[]];
  /** Commands that a reader of this page has run before. */
  readonly before?: string;
}

/** Runs all blocks in one shell, as a reader does. Returns what each of them printed. */
async function runBlocks(blocks: readonly Block[], shell: Shell): Promise<readonly string[]> {
  const separator = "==== the next block ====";
  const script = [
    // Else a script would not know the aliases that it defines.
    "shopt -s expand_aliases",
    "set -e",
    shell.before ?? "",
    ...blocks.map(({ text }) => `echo '${separator}'\n${text}`),
  ].join("\n");
  const file = join(shell.folder, "commands.sh");
  await writeFile(file, script);
  const [program, ...args] = shell.isolation;
  const printed = await new Promise<string>((resolve, reject) => {
    execFile(
      program,
      [...args, "bash", "-c", `exec 2>&1; ip link set lo up; source '${file}'`],
      { cwd: shell.cwd, env: environmentFor(shell.folder), maxBuffer: 2 ** 26 },
      (error, stdout) => {
        if (error === null) {
          resolve(stdout);
        } else {
          reject(new Error(`the shell ended with ${error.code}:\n${stdout}`, { cause: error }));
        }
      },
    );
  });
  return printed.split(`${separator}\n`).slice(1);
}

async function tryPage(page: string, shell: Shell): Promise<void> {
  const blocks = readCommands(page, "local");
  const printed = await runBlocks(blocks, shell);

  expect(printed).toHaveLength(blocks.length);
  for (const [at, { output }] of blocks.entries()) {
    const text = printed[at] ?? "";
    expect(missingLines(output ?? "", text), `${page} printed:\n${text}`).toEqual([]);
  }
}

async function makeFolder(): Promise<string> {
  const folder = await createTempFolder("manual-");
  await mkdir(join(folder, "bin"));
  const words = commandOf("raftctl").map((word) => `'${word}'`);
  const raftctl = join(folder, "bin/raftctl");
  await writeFile(raftctl, `#!/bin/sh\nexec ${words.join(" ")} "$@"\n`, { mode: 0o755 });
  return folder;
}

describe.skipIf(!isPossible)(`${NAME} (needs root on Linux)`, () => {
  it("README.md, in a fresh clone", async () => {
    const folder = await makeFolder();
    const clone = join(folder, "clone");
    makeFreshClone(clone);

    // With the machine's network, where npm finds what it has not installed before.
    await tryPage("README.md", { folder, cwd: clone, isolation: OWN_PROCESSES });
  });

  const ofThisFolder = ["docs/developing.md", "docs/extending/clients.md", ...SAMPLE_PAGES];

  it.each(ofThisFolder.filter((page) => readCommands(page, "local").length > 0))(
    "%s, in this folder",
    async (page) => {
      const folder = await makeFolder();

      await tryPage(page, { folder, cwd: ROOT, isolation: OWN_LOOPBACK });
    },
  );

  const others = readPages().filter(
    (page) =>
      !["README.md", ...ofThisFolder].includes(page) && readCommands(page, "local").length > 0,
  );

  it.each(others)("%s, with a local cluster", async (page) => {
    const folder = await makeFolder();

    const before = "raftctl local up --detach && raftctl kv put greeting hello";
    await tryPage(page, { folder, cwd: folder, isolation: OWN_LOOPBACK, before });
  });
});
