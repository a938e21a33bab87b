/**
 * Builds `dist/`, which the package, the image and the tests run. It is built in another folder and renamed at the end, so it is always complete.
 * Does nothing if `dist/` is up to date, because `npm ci`, `npm test` and `npm run demo` all run this script.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("..", import.meta.url));
const dist = join(root, "dist");
const require = createRequire(import.meta.url);

/** In `dist/`, but not in the package. */
const STAMP = ".built-from";
const PROGRAMS = ["raft-node", "raft-operator", "raftctl"];
/** The modules that the package contains together with all that they import. */
const BUNDLED = [
  "operator/kube-runtime/client-node",
  "operator/cluster-certificates/x509",
  "backup/buckets/proxy-client",
  "backup/encryption/age-library",
  "backup/s3/s3-client",
  "backup/azure/azure-client",
  "backup/gcs/gcs-client",
];
/** The package's entry points, as in the `exports` of package.json. */
const LIBRARIES = ["index", "client/index", "define/index", "testing/index"];
/** What is started or imported by its path. */
const ENTRIES = [
  ...LIBRARIES.map((name) => `${name}.ts`),
  ...PROGRAMS.map((name) => `cli/${name}.ts`),
  "storage/writer/batch-writer-thread.ts",
  "process/poison/watchdog-thread.ts",
  "gen/proto.js",
];

/** esbuild separates the parts of a path with slashes, even on Windows. */
const pathBelow = (folder, file) => relative(folder, file).replaceAll(sep, "/");

const manifestOf = (folder) => JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));

const filesOf = (folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();

/** A hash of the sources, the versions of their dependencies and this script. */
function stampOfSources() {
  const hash = createHash("sha256");
  const settings = [
    "package-lock.json",
    "tsconfig.json",
    "tsconfig.build.json",
    "scripts/build.mjs",
  ];
  for (const file of [...settings.map((name) => join(root, name)), ...filesOf(join(root, "src"))]) {
    const content = existsSync(file) ? readFileSync(file) : "";
    hash.update(`${relative(root, file)} ${content.length}\n`).update(content);
  }
  return hash.digest("hex");
}

/** Keeps only the types that the package's entry points need, under names that every version of TypeScript finds. */
function keepLibraryTypes(folder) {
  const reached = new Set(LIBRARIES.map((name) => join(folder, `${name}.d.ts`)));
  for (const file of reached) {
    const types = readFileSync(file, "utf8").replaceAll(
      /(\bfrom |\bimport\()"(\.[^"]+)\.(?:ts|js)"/g,
      (_all, before, path) => {
        reached.add(resolve(dirname(file), `${path}.d.ts`));
        return `${before}"${path}.js"`;
      },
    );
    // A module that is imported only for its effect has no types, and the package has no file of its name.
    writeFileSync(file, types.replaceAll(/^import "\.[^"]+";\n/gm, ""));
  }
  for (const file of filesOf(folder)) {
    if (file.endsWith(".d.ts") && !reached.has(file)) {
      rmSync(file);
    }
  }
}

export const options = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  format: "esm",
  target: "node20.19",
  logLevel: "warning",
  // The age library has no option for its cipher. The build fails if it imports another one.
  alias: { "@noble/ciphers/chacha.js": "./src/backup/encryption/node-chacha.ts" },
};

/**
 * Joins the sources into few files, because Node.js needs longer to find and read hundreds of small ones than to run them. What is imported by `import()`
 * stays apart and is loaded only when needed. Programs and library share their files, so that a state machine that imports the package gets the classes of
 * the node that runs it.
 *
 * Dependencies are not included, so that those who install the package can update them.
 */
async function joinSources(folder) {
  const esbuild = await import("esbuild");
  const { dependencies, optionalDependencies } = manifestOf(".");
  const { metafile } = await esbuild.build({
    ...options,
    entryPoints: ENTRIES.map((name) => `src/${name}`),
    outbase: "src",
    outdir: folder,
    splitting: true,
    chunkNames: "shared/[name]-[hash]",
    external: Object.keys({ ...dependencies, ...optionalDependencies }),
    metafile: true,
    plugins: [
      {
        name: "bundled-modules",
        setup(build) {
          build.onResolve(
            { filter: new RegExp(`/(?:${BUNDLED.map((one) => basename(one)).join("|")})\\.ts$`) },
            ({ path, resolveDir }) => {
              const module = pathBelow(join(root, "src"), resolve(resolveDir, path)).slice(0, -3);
              return BUNDLED.includes(module) ? { path: `../${module}.js`, external: true } : null;
            },
          );
        },
      },
    ],
  });
  // Relative to the module, a file is found from all folders of dist/, but not from dist/ itself.
  const own = metafile.outputs[pathBelow(root, join(folder, "index.js"))].inputs;
  const misplaced = Object.keys(own).filter((file) =>
    readFileSync(join(root, file), "utf8").includes("import.meta"),
  );
  if (misplaced.length > 0) {
    throw new Error(
      `these modules find files by import.meta and would land in dist/index.js: ${misplaced.join(", ")}`,
    );
  }
}

/**
 * The Kubernetes client depends on a version of undici that does not load on Node.js 20. Our lock file overrides that version, but overrides have no effect
 * for users who install the package. So the package contains the client, bundled in one file with its dependencies.
 *
 * The certificate library and the libraries for buckets are bundled too, because only the operator and backups need them: others would install more than 100 packages for nothing.
 * The age library is bundled so that its cipher can be replaced.
 */
async function bundleModule(folder, module) {
  const { build } = await import("esbuild");
  const file = join(folder, `${module}.js`);
  const { metafile } = await build({
    ...options,
    entryPoints: [`src/${module}.ts`],
    outfile: file,
    metafile: true,
    legalComments: "none",
    // Some dependencies are CommonJS and load Node.js's own modules by `require`.
    banner: {
      js: 'import { createRequire } from "node:module";\nconst require = createRequire(import.meta.url);',
    },
  });
  writeLicenses(file, metafile);
  writeManifests(folder, metafile);
}

/** The live page of `raftctl ui`: one script, and files that are served as they are. */
async function bundlePage(folder) {
  const { build } = await import("esbuild");
  const file = join(folder, "page/page.js");
  const { metafile } = await build({
    ...options,
    platform: "browser",
    target: "es2022",
    entryPoints: ["src/page/main.tsx"],
    outfile: file,
    tsconfig: "src/page/tsconfig.json",
    metafile: true,
    minify: true,
    legalComments: "none",
  });
  writeLicenses(file, metafile);
  writeManifests(folder, metafile);
  for (const name of ["index.html", "page.css", "icon.svg"]) {
    cpSync(join(root, "src/page", name), join(folder, "page", name));
  }
}

/** Returns the folders of the packages that a bundle contains. */
function packagesIn(metafile) {
  const folders = Object.keys(metafile.inputs).flatMap(
    (input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
  );
  return [...new Set(folders)].sort();
}

/** Vulnerability scanners recognize a package by its package.json, which a bundle does not keep. */
function writeManifests(folder, metafile) {
  for (const { name, version, license } of packagesIn(metafile).map(manifestOf)) {
    const place = join(folder, "bundled", `${name}@${version}`);
    mkdirSync(place, { recursive: true });
    writeFileSync(join(place, "package.json"), `${JSON.stringify({ name, version, license })}\n`);
  }
}

/** The licences of the packages that a bundle contains, next to it. */
export function writeLicenses(file, metafile) {
  writeFileSync(
    file.replace(/\.js$/, ".licenses.txt"),
    packagesIn(metafile)
      .map(licenseOf)
      .join(`\n${"-".repeat(80)}\n\n`),
  );
}

function licenseOf(folder) {
  const { name, version, license } = manifestOf(folder);
  const texts = readdirSync(join(root, folder))
    .filter((file) => /^(licen[cs]e|copying|notice)/i.test(file))
    .map((file) => readFileSync(join(root, folder, file), "utf8").trim());
  return `${[`${name} ${version}: ${license}`, ...texts].join("\n\n")}\n`;
}

const isBuiltFrom = (stamp) => {
  const file = join(dist, STAMP);
  return existsSync(file) && readFileSync(file, "utf8") === stamp;
};

/** An error with one of these codes is none: another build did it before. */
function renameUnless(codes, from, to) {
  try {
    renameSync(from, to);
  } catch (error) {
    if (!codes.includes(error.code)) {
      throw error;
    }
  }
}

async function build() {
  const stamp = stampOfSources();
  if (isBuiltFrom(stamp)) {
    // Git gives files that it writes again a new time. Tests compare it with that of the build.
    const now = new Date();
    for (const entry of ENTRIES) {
      utimesSync(join(dist, entry.replace(/\.ts$/, ".js")), now, now);
    }
    return;
  }
  const fresh = join(root, `dist-${process.pid}`);
  const old = `${fresh}-old`;
  try {
    const tsc = join(dirname(require.resolve("typescript/package.json")), "bin/tsc");
    const types = ["--emitDeclarationOnly", "--outDir", fresh];
    execFileSync(process.execPath, [tsc, "-p", "tsconfig.build.json", ...types], {
      cwd: root,
      stdio: ["ignore", 2, 2],
    });
    await joinSources(fresh);
    // Reflection and clients read the sources of the protocol.
    cpSync(join(root, "src/proto"), join(fresh, "proto"), { recursive: true });
    for (const module of BUNDLED) {
      await bundleModule(fresh, module);
    }
    await bundlePage(fresh);
    keepLibraryTypes(fresh);
    for (const program of PROGRAMS) {
      chmodSync(join(fresh, `cli/${program}.js`), 0o755);
    }
    writeFileSync(join(fresh, STAMP), stamp);
    // Tests build too, several at once, and what one of them built may run by now.
    if (!isBuiltFrom(stamp)) {
      renameUnless(["ENOENT"], dist, old);
      renameUnless(["ENOTEMPTY", "EEXIST"], fresh, dist);
    }
  } finally {
    rmSync(fresh, { recursive: true, force: true });
    rmSync(old, { recursive: true, force: true });
  }
}
await build();
