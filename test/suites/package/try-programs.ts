import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freeAddress } from "../../support/free-port.ts";
import { missingLines } from "../../support/manual.ts";
import { tutorialScript } from "../../support/tutorial.ts";
import type { Project } from "./try-package.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
/** Also for types in comments, and for those of the package itself. */
const SETTINGS = {
  strict: true,
  allowJs: true,
  checkJs: true,
  skipLibCheck: false,
  target: "es2022",
  module: "nodenext",
  types: ["node"],
  rewriteRelativeImportExtensions: true,
  outDir: "compiled",
};

/** Puts a folder of programs into a project that has TypeScript, and compiles it. */
async function compile({ folder, shell }: Project, source: string): Promise<string> {
  const target = join(folder, source);
  cpSync(join(ROOT, source), target, { recursive: true });
  writeFileSync(join(target, "package.json"), JSON.stringify({ type: "module" }));
  writeFileSync(join(target, "tsconfig.json"), JSON.stringify({ compilerOptions: SETTINGS }));
  for (const file of readdirSync(target, { recursive: true, encoding: "utf8" })) {
    if (/\.m?[jt]s$/.test(file)) {
      assert.doesNotMatch(readFileSync(join(target, file), "utf8"), /[:<{|(] ?any\b/, file);
    }
  }
  await shell.run(`npx --no -- tsc -p ${source}`);
  return join(source, "compiled");
}

/** Runs `commands` at a new local cluster; `$ENDPOINT` is the client address of a member. */
async function atCluster(
  { shell }: Project,
  { name, module }: { readonly name: string; readonly module: string },
  commands: string,
): Promise<string> {
  const raftctl = "npx --no -- raftctl";
  const start = `local up ${name} --detach --timeout 600 --state-machine=${module}`;
  try {
    const started = await shell.run(`${raftctl} ${start}`);
    const endpoint = /connect to ([^\s,]+)/.exec(started)?.[1] ?? "";
    return await shell.run(
      `set -e; raftctl() { ${raftctl} "$@" --timeout 60; }; ENDPOINT=${endpoint}; ${commands}`,
    );
  } finally {
    // Even if it did not become ready, it runs.
    await shell.ask(`${raftctl} local delete ${name}`);
  }
}

/** The samples, compiled strictly, and the counters at members that the package has started. */
export async function trySamples(project: Project): Promise<void> {
  await compile(project, "samples");
  const add = `raftctl propose '{"counter": "hits", "add": 5}'`;
  const client = "node samples/counter/client.js $ENDPOINT hits 2";
  const printed = await atCluster(
    project,
    { name: "sample", module: "samples/counter/counter.js" },
    `${add}; ${client}`,
  );
  assert.equal(printed, "5\n7\n");
}

/** The tutorial from its empty folder up to the bundles, with the package from `archive`. */
export async function tryTutorial(
  { shell }: Pick<Project, "shell">,
  archive: string,
): Promise<void> {
  const { script, shown } = tutorialScript(() => true);
  try {
    const printed = await shell.run(`PACKAGE='${archive}'\n${script}`);
    assert.deepEqual(missingLines(shown, printed), [], printed);
  } finally {
    await shell.ask("cd groups && npx --no -- raftctl local delete groups");
  }
}

/** A program in TypeScript that starts members and connects to them. */
export async function tryTypedProgram(project: Project): Promise<void> {
  const compiled = await compile(project, "test/suites/package/programs/typed");
  const peers = [await freeAddress(), await freeAddress(), await freeAddress()].join();
  assert.equal(
    await project.shell.run(`node ${compiled}/counter.mjs ${peers}`),
    '2\n5\nnotDone: counters only grow\n[["hits",5]]\n',
  );
}

/**
 * Programs that follow the manual of the supported release, which links to `counter.js` and
 * `own-parts.js` as its examples. They must keep working as they are.
 */
export async function tryReleasedPrograms(project: Project): Promise<void> {
  const folder = "test/suites/package/programs/released";
  await compile(project, folder);
  assert.match(
    await project.shell.run(`node ${folder}/three-nodes.js`),
    /^(entry \d+: applied\n){3}(node \d, (leader|follower): hits = 3\n){3}$/,
  );
  assert.equal(
    await project.shell.run(`node ${folder}/own-parts.js`),
    "a session: true\n".repeat(3),
  );
  const released = { name: "released", module: `${folder}/counter.js` };
  const commands = 'raftctl propose "add hits 5"; raftctl query hits';
  assert.equal(await atCluster(project, released, commands), "5\n5\n");
}
