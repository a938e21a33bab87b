/**
 * npm runs this after `npm ci` and `npm install`, before `npm pack`, and when the package is installed from git. If a fresh clone is packed, the compiler is
 * not installed yet, so this installs it.
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const { npm_command: command, npm_execpath: npm, npm_config_omit: omit = "" } = process.env;
const hasTools = () =>
  ["typescript", "esbuild"].every((name) => existsSync(`${root}node_modules/${name}/package.json`));

const installs = command === "install" || command === "ci";
if (!hasTools() && installs && (/\bdev\b/.test(omit) || process.env.NODE_ENV === "production")) {
  if (!existsSync(`${root}dist/index.js`)) {
    console.error(
      "raftcluster: not built, for its development dependencies were left out: npm ci --include=dev && npm run build",
    );
  }
} else {
  if (!hasTools()) {
    console.error("raftcluster: fetching what builds it (npm ci)");
    const install = ["ci", "--include=dev", "--include=optional", "--ignore-scripts"];
    // Options of the npm that runs this script must not reach the npm that it starts.
    const own = ["--no-dry-run", "--no-global", "--no-audit", "--no-fund"];
    execFileSync(
      npm === undefined ? "npm" : process.execPath,
      [...(npm === undefined ? [] : [npm]), ...install, ...own],
      { cwd: root, stdio: ["ignore", 2, 2] },
    );
  }
  await import("./build.mjs");
  if (command === "pack" || command === "publish") {
    await import("./packed-manifest.mjs");
  }
}
