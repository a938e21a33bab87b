import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { RELEASES } from "../../suites/roll/released-build.ts";
import { repositoryPath } from "../manifests/repository.ts";

const INSTALL = "docs/operating/installing.md";
const UPGRADE = "docs/operating/upgrading.md";

it("the manual begins with the published chart once package.json names a registry", () => {
  const folder = mkdtempSync(join(tmpdir(), "manual-"));
  try {
    for (const name of ["package.json", "README.md", INSTALL, UPGRADE, "scripts"]) {
      cpSync(repositoryPath(name), join(folder, name), { recursive: true });
    }
    const file = join(folder, "package.json");
    const about = JSON.parse(readFileSync(file, "utf8")) as { readonly version: string };
    const write = (config: object): string => {
      writeFileSync(file, JSON.stringify({ ...about, config }));
      execFileSync(process.execPath, [join(folder, "scripts/gen-install-text.mjs")]);
      const section = readFileSync(join(folder, "README.md"), "utf8").split("## On Kubernetes")[1];
      return /```sh\n(.*)\n/.exec(section ?? "")?.[1] ?? "";
    };

    expect(write({})).toBe(`docker build -t raftcluster:${about.version} .`);
    expect(write({ registry: "registry.example/team" })).toBe(
      `helm install raft-operator oci://registry.example/team/charts/raft-operator --version ${about.version} --namespace raft-system --create-namespace`,
    );
    for (const page of [INSTALL, UPGRADE]) {
      expect(readFileSync(join(folder, page), "utf8")).toContain("oci://registry.example/team/");
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("the changelog lists every release with its newest disk format, newest first", () => {
  const { version } = JSON.parse(readFileSync(repositoryPath("package.json"), "utf8")) as {
    readonly version: string;
  };
  const [, ...sections] = readFileSync(repositoryPath("CHANGELOG.md"), "utf8").split(/^## /m);
  const listed = sections.map((section) => ({
    version: /^[\d.]+/.exec(section)?.[0],
    formatVersionMax: Number(/^The newest disk format is (\d+)/m.exec(section)?.[1]),
  }));

  expect([...RELEASES, { version, formatVersionMax: FORMAT_VERSIONS.max }]).toMatchObject(
    listed.toReversed(),
  );
});
