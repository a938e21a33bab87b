import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { makeFreshClone } from "../package/fresh-clone.ts";
import { USER_CACHE } from "../../support/user-cache.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const RECIPE = "scripts/rocksdb.mk";
const BINDING = "node_modules/rocksdb/build/Release/rocksdb.node";
/**
 * This processor has only the instructions that the build for arm64 may use. QEMU's default has all
 * extensions, so it would hide the use of a newer one, and it is much slower.
 */
const EMULATED_PROCESSOR = "cortex-a72";

/** Of each kind of processor, the compiler on Debian for x64. */
export const COMPILERS = { x64: "g++", arm64: "aarch64-linux-gnu-g++" } as const;
export type Architecture = keyof typeof COMPILERS;

/** A clone of this repository with packages, Node.js and RocksDB for one kind of processor. */
export class Clone {
  readonly #folder: string;
  readonly #node: string;

  private constructor(folder: string, node: string) {
    this.#folder = folder;
    this.#node = node;
  }

  static make(architecture: Architecture, folder: string): Clone {
    makeFreshClone(folder);
    run("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund", `--cpu=${architecture}`], {
      cwd: folder,
    });
    // The same for all of them, and newer than the sources, so that no test builds it again.
    cpSync(join(ROOT, "dist"), join(folder, "dist"), { recursive: true });
    const isForeign = architecture !== process.arch;
    const node = isForeign ? installNode(architecture, folder) : process.execPath;
    compileBinding(architecture, folder);
    return new Clone(folder, node);
  }

  /** Runs a module there, with its arguments. @throws Error if it fails. */
  run(module: readonly string[]): void {
    const PATH = [dirname(this.#node), process.env["PATH"]].join(delimiter);
    const env = { PATH, QEMU_CPU: EMULATED_PROCESSOR };
    const loader = module[0]?.endsWith(".ts") === true ? ["--import", "tsx"] : [];
    run(this.#node, [...loader, ...module], { cwd: this.#folder, env });
  }
}

/** Takes minutes, so the result is kept in the user's cache until the recipe changes. */
function compileBinding(architecture: Architecture, folder: string): void {
  const { version } = JSON.parse(
    readFileSync(join(folder, "node_modules/rocksdb/package.json"), "utf8"),
  ) as { readonly version: string };
  const recipe = createHash("sha256").update(readFileSync(join(folder, RECIPE)));
  const name = `rocksdb-${version}-${architecture}-${recipe.digest("hex").slice(0, 12)}.node`;
  const kept = join(USER_CACHE, name);
  const binding = join(folder, BINDING);
  if (existsSync(kept)) {
    mkdirSync(dirname(binding), { recursive: true });
    cpSync(kept, binding);
    return;
  }
  run("make", ["--jobs=2", `--file=${RECIPE}`, `CXX=${COMPILERS[architecture]}`], { cwd: folder });
  mkdirSync(USER_CACHE, { recursive: true });
  cpSync(binding, `${kept}-${process.pid}`);
  renameSync(`${kept}-${process.pid}`, kept);
}

/**
 * This version of Node.js for other processors, from the npm registry.
 *
 * @throws Error if this machine does not run their programs.
 */
function installNode(architecture: Architecture, folder: string): string {
  const name = `node-linux-${architecture}`;
  const tools = join(folder, "node_modules/.tools");
  const source = `${name}@${process.versions.node}`;
  mkdirSync(tools);
  // Without --force, npm refuses a package for another processor.
  const options = ["--force", "--no-audit", "--no-fund", "--prefix", tools];
  run("npm", ["install", ...options, source], { cwd: tools });
  const node = join(tools, "node_modules", name, "bin/node");
  try {
    run(node, ["--version"], { cwd: folder });
  } catch (error) {
    throw new Error(
      `this machine does not run programs for ${architecture}: install qemu-user-static and binfmt-support, then run update-binfmts --enable`,
      { cause: error },
    );
  }
  return node;
}

function run(
  program: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env?: NodeJS.ProcessEnv },
): void {
  // Set by the npm that runs this suite, for its own folder.
  const env = { ...process.env, ...options.env, npm_config_local_prefix: undefined };
  execFileSync(program, args, { ...options, env, stdio: ["ignore", "inherit", "inherit"] });
}
