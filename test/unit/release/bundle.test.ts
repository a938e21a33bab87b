import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { repositoryPath } from "../manifests/repository.ts";

const folder = mkdtempSync(join(tmpdir(), "bundle-"));
const program = join(folder, "kubectl-raft.js");

beforeAll(() => {
  execFileSync(process.execPath, [repositoryPath("scripts/bundle-plugin.mjs"), program]);
});
afterAll(() => rmSync(folder, { recursive: true }));

function plugin(...args: readonly string[]): readonly [code: number | null, output: string] {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
    cwd: folder,
    encoding: "utf8",
    env: { KUBECONFIG: "/no/such/file", RAFTCTL_DIR: folder },
  });
  return [status, stdout + stderr];
}

it("kubectl-raft in one file knows its version and looks for a Kubernetes", () => {
  const { version } = JSON.parse(readFileSync(repositoryPath("package.json"), "utf8")) as {
    readonly version: string;
  };

  expect(plugin("--version")).toEqual([0, `${version}\n`]);
  expect(plugin("status", "demo")).toEqual([
    78,
    expect.stringMatching(/^kubectl raft: no Kubernetes cluster to work on/) as string,
  ]);
});

it.each(["demo", "local up"])("it refuses `%s`, which needs a node", (command) => {
  expect(plugin(...command.split(" "))).toEqual([
    78,
    expect.stringContaining("this program contains no node and no RocksDB") as string,
  ]);
});

it("it encrypts with the cipher of Node.js", () => {
  const code = readFileSync(program, "utf8");

  expect(code).toContain("// src/backup/encryption/node-chacha.ts");
  expect(code).not.toContain("node_modules/@noble/ciphers/chacha.js");
});

it("it contains the licences of its packages", () => {
  expect(readFileSync(join(folder, "kubectl-raft.licenses.txt"), "utf8")).toContain("protobufjs");
});
