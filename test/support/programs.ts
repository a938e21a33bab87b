import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const PACKAGE = fileURLToPath(new URL("../../", import.meta.url));

export type ProgramName = "raft-node" | "raft-operator" | "raftctl";

/** A folder's own time changes when a file in it comes or goes. */
function newestMs(folder: string): number {
  const entries = readdirSync(folder, { withFileTypes: true });
  return Math.max(
    statSync(folder).mtimeMs,
    ...entries.map((entry) => {
      const path = join(folder, entry.name);
      return entry.isDirectory() ? newestMs(path) : statSync(path).mtimeMs;
    }),
  );
}

let isBuilt: boolean | null = null;

function isCurrent(): boolean {
  const built = join(PACKAGE, "dist/cli/raft-node.js");
  const builtMs = statSync(built, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return builtMs > newestMs(join(PACKAGE, "src"));
}

/** False if the sources do not compile. */
function build(): boolean {
  const script = join(PACKAGE, "scripts/build.mjs");
  return spawnSync(process.execPath, [script], { stdio: "ignore" }).status === 0;
}

function isBuiltNow(): boolean {
  isBuilt ??= isCurrent() || build();
  return isBuilt;
}

/** The URL of the package's library, as its users import it, built from the present sources. */
export function builtLibrary(): string {
  if (!isBuiltNow()) {
    throw new Error("the sources do not compile: npm run build says why");
  }
  return pathToFileURL(join(PACKAGE, "dist/index.js")).href;
}

/**
 * How to start a program: from dist/, which is built again if a source is newer. Only sources that
 * do not compile are run as they are, because each start then takes some seconds longer.
 */
export function commandOf(name: ProgramName): readonly [string, ...string[]] {
  return isBuiltNow()
    ? [process.execPath, join(PACKAGE, "dist/cli", `${name}.js`)]
    : [process.execPath, "--import", "tsx", join(PACKAGE, "src/cli", `${name}.ts`)];
}

/**
 * The environment for a program that only connects to loopback. Node.js 20 parses the certificates
 * of `NODE_EXTRA_CA_CERTS` at every start, which can take longer than a whole command of raftctl.
 */
export function programEnvironment(own: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv {
  return { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...own };
}
