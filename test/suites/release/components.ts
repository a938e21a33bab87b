import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** esbuild begins each module of a bundle with a comment that has its path. */
const PACKAGE_FOLDER = /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/;
/** The dashboard is minified, so it has no such comments. */
const IN_DASHBOARD = ["node_modules/preact/"];

/** Returns `name@version` of the package in a folder. */
export function packageIn(folder: string): string {
  const { name, version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return `${name}@${version}`;
}

/** Finds the packages in the built code itself, without trusting the list that the build writes. */
export function bundledPackages(root: string): readonly string[] {
  const folders = readdirSync(join(root, "dist"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".js"))
    .flatMap((file) => readFileSync(join(root, "dist", file), "utf8").match(/^\/\/ .*/gm) ?? [])
    .flatMap((comment) => PACKAGE_FOLDER.exec(comment)?.[0] ?? []);
  return [...new Set([...folders, ...IN_DASHBOARD])].map((one) => packageIn(join(root, one)));
}

/** Returns the version of the RocksDB whose sources are in the binding. */
export function rocksDbVersion(root: string): string {
  const header = "node_modules/rocksdb/deps/rocksdb/rocksdb/include/rocksdb/version.h";
  const text = readFileSync(join(root, header), "utf8");
  return (text.match(/(?<=^#define ROCKSDB_(?:MAJOR|MINOR|PATCH) )\d+/gm) ?? []).join(".");
}

/** Returns the package URLs of the components that an image contains, but its SBOM does not. */
export function missingComponents(sbom: string, root: string): readonly string[] {
  const about = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const installed = Object.keys({ ...about.dependencies, ...about.optionalDependencies }).map(
    (name) => packageIn(join(root, "node_modules", name)),
  );
  const urls = [...installed, ...bundledPackages(root)].map(
    (one) => `pkg:npm/${one.replace(/^@/, "%40")}`,
  );
  return [...urls, `pkg:github/facebook/rocksdb@v${rocksDbVersion(root)}`].filter(
    (url) => !sbom.includes(`"${url}"`),
  );
}
