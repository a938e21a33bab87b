/**
 * `npm run package-test -- [--npm VERSION] [--short]`: whether the package works for those who
 * install it. In folders outside the checkout it is packed in a fresh clone and installed from the
 * archive, and installed from git; each time its commands run, and once the programs that import
 * it: the library page's example, the samples, and those of an earlier release. npm, pnpm and Yarn
 * also install it as on a machine that can neither load nor compile RocksDB.
 *
 * `--npm` takes that version from the registry in place of the one on PATH. `--short` installs the
 * package only once, from the archive into a project. Exit codes: 0, 1 where something does not
 * work.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { parseArgs } from "node:util";
import {
  INSTALLERS,
  OTHER_PLATFORM,
  tryWithoutRocksDb,
  tryWithRocksDb,
} from "./package-managers.ts";
import { localEnvironment } from "../../support/local-environment.ts";
import { makeFreshClone } from "./fresh-clone.ts";
import { Shell } from "./shell.ts";
import { tryReleasedPrograms, trySamples, tryTutorial, tryTypedProgram } from "./try-programs.ts";
import {
  type Project,
  tryCluster,
  tryHelp,
  tryKubectlPlugin,
  tryLibraryExample,
  tryWithoutApiServer,
} from "./try-package.ts";

const { values } = parseArgs({
  options: { npm: { type: "string" }, short: { type: "boolean", default: false } },
});
const root = mkdtempSync(join(tmpdir(), "raftcluster-package-"));
const inRoot = (name: string): string => join(root, name);

/** Without what the npm that runs this program tells its scripts. */
const environment: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) =>
        !/^(npm_(package|lifecycle|command|execpath|node_execpath|config_local_prefix)|INIT_CWD|NODE_ENV|RAFT|KUBECONFIG)/.test(
          name,
        ),
    ),
  ),
  PATH: [
    inRoot("tools/node_modules/.bin"),
    dirname(process.execPath),
    ...(process.env["PATH"] ?? "")
      .split(delimiter)
      .filter((folder) => !folder.includes("node_modules")),
  ].join(delimiter),
};

function shellIn(folder: string, more: NodeJS.ProcessEnv = {}): Shell {
  mkdirSync(folder, { recursive: true });
  return new Shell({
    cwd: folder,
    environment: { ...environment, ...localEnvironment(join(folder, "raftctl")), ...more },
  });
}

async function step<T>(name: string, work: () => Promise<T>): Promise<T> {
  const startedMs = performance.now();
  const result = await work();
  console.log(`${name}: ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
  return result;
}

async function makeProject(name: string, source: string): Promise<Project> {
  const folder = inRoot(name);
  const shell = shellIn(folder);
  await shell.run("npm init --yes");
  await step(`npm install ${source}`, () => shell.run(`npm install '${source}'`));
  return { folder, shell };
}

async function tryPrograms(project: Project): Promise<void> {
  await step("  all four programs start", () => tryHelp(project));
  await step("  a cluster of three, a write and a read", () => tryCluster(project));
  await step("  no API server, said in a sentence", () => tryWithoutApiServer(project));
}

async function tryInstallers(server: Project, archive: string): Promise<void> {
  writeFileSync(inRoot("other-platform.cjs"), OTHER_PLATFORM);
  const otherPlatform = {
    NODE_OPTIONS: `--require ${inRoot("other-platform.cjs")}`,
    CC: "false",
    CXX: "false",
    // Otherwise node-gyp would download the headers of Node.js.
    npm_config_nodedir: join(process.execPath, "../.."),
    YARN_CACHE_FOLDER: inRoot("yarn-cache"),
    YARN_ENABLE_TELEMETRY: "0",
  };
  try {
    const started = await server.shell.run("npx --no -- raftctl local up --detach --timeout 600");
    const [endpoint = ""] = /127\.0\.0\.1:\d+/.exec(started) ?? [];
    for (const [name, installer] of Object.entries(INSTALLERS)) {
      const folder = inRoot(`with-${name.replace(" ", "-").toLowerCase()}`);
      const shell = shellIn(folder, otherPlatform);
      await step(`${name}, on a machine without RocksDB`, async () => {
        await shell.run(`npm init --yes && ${installer.add}${archive}`);
        await tryWithoutRocksDb({ folder, shell }, installer, endpoint);
      });
      await step(`${name}, installed again with RocksDB`, async () => {
        const usual = shellIn(folder, { ...otherPlatform, NODE_OPTIONS: "" });
        await usual.run(`rm -rf node_modules && ${installer.add}${archive}`);
        await tryWithRocksDb({ folder, shell: usual }, installer);
      });
    }
  } finally {
    await server.shell.ask("npx --no -- raftctl local stop");
  }
}

function checkContents(folder: string): void {
  const read = (path: string): string => readFileSync(path, "utf8");
  const links = read(join(folder, "README.md")).match(/(?<=\]\()[\w./-]+(?=[#)])/g) ?? [];
  assert.ok(links.length > 10, "the README has links to files");
  assert.deepEqual(
    links.filter((link) => !existsSync(join(folder, link))),
    [],
    "dead links",
  );
  assert.doesNotMatch(read(join(folder, "package.json")), /"prepare":/);
  assert.match(read(inRoot("clone/package.json")), /"prepare":/);
}

async function main(): Promise<void> {
  if (values.npm !== undefined) {
    await shellIn(inRoot("tools")).run(`npm install --prefix . npm@${values.npm}`);
  }
  const clone = shellIn(inRoot("clone"));
  makeFreshClone(inRoot("clone"));
  const npm = (await clone.run("npm --version")).trim();
  console.log(`Node.js ${process.versions.node}, npm ${npm}, in ${root}`);

  const packed = await step("npm pack in a fresh clone", () => clone.run("npm pack"));
  // The last line; npm says before it what it runs.
  const archive = packed.trimEnd().split("\n").at(-1) ?? "";
  const packedProject = await makeProject("packed", `../clone/${archive}`);
  checkContents(join(packedProject.folder, "node_modules/raftcluster"));
  await tryPrograms(packedProject);
  // Installs TypeScript, which the next steps need.
  await step("  the library page's example", () => tryLibraryExample(packedProject));
  await step("  the samples", () => trySamples(packedProject));
  await step("  a program in strict TypeScript", () => tryTypedProgram(packedProject));
  await step("  programs of the supported release", () => tryReleasedPrograms(packedProject));
  if (Reflect.get(process.features, "typescript")) {
    const shell = shellIn(inRoot("tutorial"));
    await step("the tutorial", () => tryTutorial({ shell }, inRoot(`clone/${archive}`)));
  } else {
    console.log("the tutorial: SKIPPED: this release of Node.js does not run TypeScript");
  }
  if (values.short) {
    return;
  }

  await tryInstallers(packedProject, inRoot(`clone/${archive}`));
  await step("  kubectl raft, installed for the machine", () =>
    tryKubectlPlugin(packedProject, `../clone/${archive}`),
  );
  // Of its own: the first one is built by now.
  makeFreshClone(inRoot("repository"));
  await tryPrograms(await makeProject("from-git", `git+file://${inRoot("repository")}`));
}

try {
  await main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
} finally {
  rmSync(root, { recursive: true, force: true });
}
