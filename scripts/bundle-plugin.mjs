/**
 * `node scripts/bundle-plugin.mjs FILE.js`: joins `kubectl-raft` with everything that it needs into
 * one file, for an executable that contains Node.js. Such a program has no other files: nodes and
 * RocksDB are missing, so it refuses the commands that need them.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
// Its import also builds dist/, for the files of the live page.
import { options, root, writeLicenses } from "./build.mjs";

const [output] = process.argv.slice(2);
if (output === undefined) {
  console.error("usage: node scripts/bundle-plugin.mjs FILE.js");
  process.exit(64);
}

const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const PAGE_FILES = ["index.html", "page.js", "page.css", "icon.svg"];
const page = Object.fromEntries(
  PAGE_FILES.map((name) => [name, readFileSync(join(root, "dist/page", name), "base64")]),
);
const REFUSAL =
  "this program contains no node and no RocksDB: install the package with npm for this command";

/** A module whose one function refuses the command that it would run. */
const refusing = (name) => `import { CliError } from "../shell/cli-error.ts";
export function ${name}() { throw new CliError(${JSON.stringify(REFUSAL)}, 78); }`;

/** Instead of modules that look for files of the package. */
const REPLACED = {
  "process/version": `export const readVersion = () => ${JSON.stringify(version)};`,
  "cli/page-folder": `const files = ${JSON.stringify(page)};
export const PAGE_FOLDER = "";
export const readPageFile = async (name) => Buffer.from(files[name], "base64");`,
  "cli/program-command": "export const programCommand = () => [process.execPath];",
  "utils/native-checksums":
    'export const NATIVE_CHECKSUMS = { kind: "missing", reason: "this is a single file" };',
  "storage/rocksdb/processor-check": `import { StorageError } from "../types.ts";
export function checkProcessor() {
  throw new StorageError(${JSON.stringify(REFUSAL)}, { code: "UNSUPPORTED_PLATFORM", platform: process.platform });
}`,
  "cli/raftctl/local/local-up": refusing("localUp"),
  "cli/raftctl/local/local-scale": refusing("localScale"),
  "cli/raftctl/demo/demo": refusing("demo"),
};

const START = "process.exitCode = await run(";

const { metafile } = await build({
  ...options,
  // The only format that Node.js 24 can put into an executable.
  format: "cjs",
  entryPoints: ["src/cli/raftctl.ts"],
  outfile: output,
  external: ["rocksdb"],
  define: { "import.meta.url": "programURL" },
  banner: {
    js: 'const programURL = require("node:url").pathToFileURL(process.execPath).href;',
  },
  metafile: true,
  legalComments: "none",
  plugins: [
    {
      name: "no-other-files",
      setup(bundle) {
        bundle.onLoad({ filter: /[\\/]src[\\/].*\.ts$/ }, ({ path }) => {
          const module = path.slice(join(root, "src/").length, -".ts".length);
          const contents = REPLACED[module];
          return contents === undefined
            ? undefined
            : { contents, loader: "ts", resolveDir: join(path, "..") };
        });
        // CommonJS cannot wait outside of a function.
        bundle.onLoad({ filter: /[\\/]cli[\\/]raftctl\.ts$/ }, ({ path }) => {
          const text = readFileSync(path, "utf8");
          if (!text.includes(START)) {
            throw new Error(`${path} no longer has the line \`${START}\``);
          }
          const contents = text.replace(
            START,
            "void (async (...all) => { process.exitCode = await run(...all); })(",
          );
          return { contents, loader: "ts", resolveDir: join(path, "..") };
        });
      },
    },
  ],
});
writeLicenses(output, metafile);
