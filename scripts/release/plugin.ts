import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { pack, type Place, ReleaseError, ROOT, run, sha256OfFile } from "./programs.ts";

/** The version of Node.js inside the plugin. Change it only together with its hashes. */
const NODE_VERSION = "24.21.0";
/**
 * The SHA-256 of `bin/node` in that version, by architecture. The executables come from npm
 * packages that the lock file does not cover, and a release runs, ships and attests them.
 */
const NODE_SHA256: Readonly<Record<string, string>> = {
  x64: "7fde7b8afa198da66257f42ee2001d874c7355631e6d1579a5fb5ef1f246df4c",
  arm64: "0f8949d1028f6d61506b2d5bc57e7e6fe893d7b1997509b7847294fc9c616584",
};
/** Marks the place for the program in the executable of Node.js. */
const FUSE = "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2";

/** The architectures, by their names in Kubernetes and in Node.js. */
const NODE_NAMES = { amd64: "x64", arm64: "arm64" } as const;

/** Platforms without an executable, and the reason. */
export const NOT_BUILT: Readonly<Record<string, string>> = {
  macOS: "it runs only signed programs, and Node.js loses its signature here; use the npm package",
  Windows: "kubectl-raft is not tested there",
};

export interface PluginArchive {
  readonly architecture: string;
  readonly file: string;
  readonly sha256: string;
}

/** `kubectl-raft` for Linux, each with Node.js inside, in archives as Krew wants them. */
export function buildPlugins({ folder, scratch }: Place): readonly PluginArchive[] {
  run(process.execPath, ["scripts/bundle-plugin.mjs", join(scratch, "kubectl-raft.js")]);
  const nodes = Object.fromEntries(
    Object.values(NODE_NAMES).map((name) => [name, fetchNode(name, scratch)]),
  );
  const own = nodes[process.arch] ?? process.execPath;
  const settings = {
    main: "kubectl-raft.js",
    output: "program",
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(join(scratch, "sea.json"), JSON.stringify(settings));
  run(own, ["--experimental-sea-config", "sea.json"], scratch);
  return Object.entries(NODE_NAMES).map(([architecture, name]) => {
    const place = join(scratch, architecture);
    mkdirSync(place);
    const program = join(place, "kubectl-raft");
    copyFileSync(nodes[name] ?? "", program);
    chmodSync(program, 0o755);
    const blob = join(scratch, "program");
    const postject = join(ROOT, "node_modules/.bin/postject");
    run(postject, [program, "NODE_SEA_BLOB", blob, "--sentinel-fuse", FUSE]);
    copyFileSync(join(ROOT, "LICENSE"), join(place, "LICENSE"));
    copyFileSync(join(scratch, "kubectl-raft.licenses.txt"), join(place, "licenses.txt"));
    copyFileSync(join(scratch, `node-${name}`, "package/LICENSE"), join(place, "node-license.txt"));
    const file = `kubectl-raft-linux-${architecture}.tar.gz`;
    pack(join(folder, file), place, [
      "kubectl-raft",
      "LICENSE",
      "licenses.txt",
      "node-license.txt",
    ]);
    return { architecture, file, sha256: sha256OfFile(join(folder, file)) };
  });
}

/**
 * Downloads the executable of Node.js for a processor from the npm registry, and returns its path.
 *
 * @throws ReleaseError if the executable does not have the pinned hash.
 */
export function fetchNode(architecture: string, scratch: string): string {
  const place = join(scratch, `node-${architecture}`);
  mkdirSync(place);
  const name = `node-linux-${architecture}`;
  run("npm", ["pack", "--silent", `--pack-destination=${place}`, `${name}@${NODE_VERSION}`]);
  run("tar", ["-xzf", join(place, `${name}-${NODE_VERSION}.tgz`), "-C", place]);
  const program = join(place, "package/bin/node");
  const [found, pinned] = [sha256OfFile(program), NODE_SHA256[architecture]];
  if (found !== pinned) {
    throw new ReleaseError(
      `bin/node of ${name}@${NODE_VERSION} has the SHA-256 ${found}, but scripts/release/plugin.ts pins ${pinned}: change NODE_SHA256 only to the hash of the executable from nodejs.org`,
    );
  }
  chmodSync(program, 0o755);
  return program;
}

/** `uriOf` gives the address that an archive will have. */
export function krewManifest(
  archives: readonly PluginArchive[],
  facts: {
    readonly version: string;
    readonly homepage: string | null;
    readonly uriOf: (file: string) => string;
  },
): string {
  return stringify({
    apiVersion: "krew.googlecontainertools.github.com/v1alpha2",
    kind: "Plugin",
    metadata: { name: "raft" },
    spec: {
      version: `v${facts.version}`,
      ...(facts.homepage === null ? {} : { homepage: facts.homepage }),
      shortDescription: "Show, read and repair Raft clusters",
      description:
        "Shows the members of a RaftCluster, reads and writes its keys, saves snapshots,\nopens a live page, and begins a new cluster after a permanent loss of quorum.\n",
      platforms: archives.map(({ architecture, file, sha256 }) => ({
        selector: { matchLabels: { os: "linux", arch: architecture } },
        uri: facts.uriOf(file),
        sha256,
        bin: "kubectl-raft",
      })),
    },
  });
}
