/**
 * `npm run release-test -- [--kubernetes]`: publishes this checkout to a registry on this machine.
 * First a trial, which must publish nothing, then in earnest, then again, which must change
 * nothing. The files must match their checksums, and a second tool must read the SBOM. With
 * `--kubernetes`, the test cluster then installs what was published, by the README's commands.
 *
 * Exit codes: 0, 1 if something failed, 64 for a wrong option, 77 if a program is missing.
 */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { missingComponents } from "./components.ts";
import { makeFreshClone } from "../package/fresh-clone.ts";
import { LocalRegistry } from "./local-registry.ts";
import { provideNodeImage } from "./node-image.ts";
import { tryInKubernetes } from "./try-in-kubernetes.ts";
import { findTool } from "../../../scripts/tools.mjs";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const PROGRAMS = ["docker-registry", "buildah", "skopeo", "helm", "syft", "python3"] as const;
/** Knows which releases were made, and with which files. */
const GITHUB = `#!/bin/sh
case "$2" in
  list) touch "$0.tags"; cat "$0.tags" ;;
  create) echo "$3" >>"$0.tags"; echo "$@" >>"$0.files" ;;
esac
`;
/** By the authors of the format; it also checks what the format demands. */
const SBOM_READER = "spdx-tools==0.8.3";

/** Runs a program and returns what it prints; on a failure, all of it is shown. */
function read(program: string, args: readonly string[], cwd: string): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: "utf8" });
  if (status !== 0) {
    const line = [program, ...args].join(" ");
    throw new Error(`${line}: exit code ${status}\n${stdout}${stderr}`, { cause: error });
  }
  return stdout;
}

function check(title: string, work: () => void): void {
  const started = performance.now();
  work();
  console.log(`ok  ${title} (${((performance.now() - started) / 1000).toFixed(1)} s)`);
}

/** A commit of everything here, with its packages and what was built. */
function cloneTo(folder: string): void {
  makeFreshClone(folder);
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  appendFileSync(join(folder, ".git/info/exclude"), "node_modules\n");
  cpSync(join(ROOT, "dist"), join(folder, "dist"), { recursive: true });
}

async function main(withKubernetes: boolean): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), "raft-release-test-"));
  const clone = join(scratch, "clone");
  try {
    await using registry = await LocalRegistry.start(scratch);
    const host = `127.0.0.1:${registry.port}`;
    const place = `${host}/team/raft`;
    const own = provideNodeImage(host, scratch);
    cloneTo(clone);
    const { version } = JSON.parse(readFileSync(join(clone, "package.json"), "utf8")) as {
      readonly version: string;
    };
    const release = (...args: readonly string[]): string => {
      const all = ["run", "--silent", "release", "--", "--registry", place, ...args, "--", ...own];
      return read("npm", all, clone);
    };

    const github = join(scratch, "gh");
    writeFileSync(github, GITHUB, { mode: 0o755 });
    process.env["PATH"] = [scratch, process.env["PATH"]].join(delimiter);

    const before = registry.writes;
    check("a trial publishes nothing", () => {
      assert.match(release("--dry-run"), /would publish: .*raftcluster:/);
      assert.equal(registry.writes, before);
    });
    check("everything is published", () => {
      assert.match(release("--github", "team/raft"), /publish .*raftcluster:/);
      assert.ok(registry.writes > before);
    });
    const published = registry.writes;
    const folder = join(clone, "release", version);
    const sums = readFileSync(join(folder, "SHA256SUMS"), "utf8");
    check("again, nothing changes", () => {
      const output = release("--github", "team/raft");
      assert.equal(output.match(/published already: /g)?.length, 2, output);
      assert.equal(registry.writes, published);
      assert.equal(readFileSync(`${github}.tags`, "utf8"), `v${version}\n`);
      assert.equal(readFileSync(join(folder, "SHA256SUMS"), "utf8"), sums);
    });
    check("another commit is not published as the same version", () => {
      const author = ["-c", "user.name=test", "-c", "user.email=test@localhost"];
      read("git", [...author, "commit", "--allow-empty", "--message=Another"], clone);
      assert.throws(() => release(), /was published from commit \w+.* raise the version/);
      read("git", ["reset", "--quiet", "--hard", "HEAD^"], clone);
    });

    check("the files match their checksums", () => {
      read("sha256sum", ["--check", "--quiet", "SHA256SUMS"], folder);
      const uploaded = readFileSync(`${github}.files`, "utf8");
      const names = sums.matchAll(/ (\S+)\n/g);
      assert.deepEqual(
        Array.from(names, ([, name = ""]) => name).filter((name) => !uploaded.includes(name)),
        [],
      );
    });
    check("the SBOM names every component, and is read by a second tool", () => {
      const tools = join(scratch, "spdx");
      execFileSync("python3", ["-m", "venv", tools]);
      execFileSync(join(tools, "bin/pip"), ["install", "--quiet", SBOM_READER]);
      for (const architecture of ["amd64", "arm64"]) {
        const file = `raftcluster-linux-${architecture}.spdx.json`;
        assert.deepEqual(missingComponents(readFileSync(join(folder, file), "utf8"), clone), []);
        read(join(tools, "bin/pyspdxtools"), ["--infile", file], folder);
      }
    });
    const plugin = join(scratch, "plugin");
    check("kubectl-raft runs without Node.js", () => {
      mkdirSync(plugin);
      read("tar", ["-xzf", join(folder, "kubectl-raft-linux-amd64.tar.gz"), "-C", plugin], folder);
      const output = read("env", ["-i", join(plugin, "kubectl-raft"), "--version"], plugin);
      assert.equal(output.trim(), version);
    });

    if (withKubernetes) {
      nameRegistry(clone, place);
      await tryInKubernetes({
        clone,
        plugin,
        place,
        version,
        port: registry.port,
      });
      console.log("ok  Kubernetes runs what was published");
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** As the owner does, so that the manual begins with what is published. */
function nameRegistry(clone: string, registry: string): void {
  const file = join(clone, "package.json");
  const about = JSON.parse(readFileSync(file, "utf8")) as object;
  writeFileSync(file, `${JSON.stringify({ ...about, config: { registry } }, null, 2)}\n`);
  read("node", ["scripts/gen-install-text.mjs"], clone);
}

const { values } = parseArgs({ options: { kubernetes: { type: "boolean", default: false } } });
const helm: string | null = findTool("helm");
process.env["PATH"] = [process.env["PATH"], helm === null ? "" : join(helm, "..")].join(delimiter);
// Otherwise it asks its makers for a newer version.
process.env["SYFT_CHECK_FOR_APP_UPDATE"] = "false";
const missing = PROGRAMS.filter((name) => findTool(name) === null);
if (values.kubernetes && process.getuid?.() !== 0) {
  console.log("SKIPPED: --kubernetes needs root");
  process.exitCode = 77;
} else if (missing.length > 0) {
  console.log(`SKIPPED: not on the PATH: ${missing.join(", ")}`);
  process.exitCode = 77;
} else {
  await main(values.kubernetes);
}
