import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { chartFor, replaceIn, valuesFor, writeManifests } from "../../../scripts/release/files.ts";
import { labelOptions } from "../../../scripts/release/image.ts";
import { releaseNotes } from "../../../scripts/release/notes.ts";
import { krewManifest } from "../../../scripts/release/plugin.ts";
import { repositoryPath } from "../manifests/repository.ts";

const DIGEST = `sha256:${"0a".repeat(32)}`;
const RELEASE = { version: "1.2.3", commit: "abc", time: "2026-01-01T00:00:00Z", source: null };
const IMAGE = {
  layout: "oci:/image:1.2.3",
  digest: DIGEST,
  repository: "registry.example/team/raftcluster",
  isPublished: false,
};

it("the published chart runs the published image, and changes nothing else", () => {
  const values = readFileSync(repositoryPath("charts/raft-operator/values.yaml"), "utf8");
  const before = parse(values) as { readonly image: object };
  const after = parse(valuesFor(values, "1.2.3", IMAGE)) as object;

  const image = { repository: IMAGE.repository, tag: `1.2.3@${DIGEST}` };
  expect(after).toEqual({ ...before, image: { ...before.image, ...image } });
});

it("the image and the chart name their source repository if it is known", () => {
  const chart = readFileSync(repositoryPath("charts/raft-operator/Chart.yaml"), "utf8");
  const source = "https://github.com/team/raft";
  const release = { ...RELEASE, source };

  expect(labelOptions(release)).toContain(`--label=org.opencontainers.image.source=${source}`);
  expect(parse(chartFor(chart, release))).toMatchObject({ sources: [source] });
  expect(labelOptions(RELEASE).join()).not.toContain("source");
  expect(chartFor(chart, RELEASE)).toBe(chart);
});

it("reports a text that cannot be replaced", () => {
  expect(() => replaceIn("image: other", "raftcluster", "x")).toThrow(
    "`raftcluster` was not found",
  );
});

it("Krew finds an archive for each processor where the release is", () => {
  const archives = ["amd64", "arm64"].map((architecture) => ({
    architecture,
    file: `kubectl-raft-linux-${architecture}.tar.gz`,
    sha256: `${architecture}-sum`,
  }));
  const text = krewManifest(archives, {
    version: "1.2.3",
    homepage: "https://example.com",
    uriOf: (file) => `https://example.com/v1.2.3/${file}`,
  });

  expect(parse(text)).toMatchObject({
    metadata: { name: "raft" },
    spec: {
      version: "v1.2.3",
      platforms: [
        {
          selector: { matchLabels: { os: "linux", arch: "amd64" } },
          uri: "https://example.com/v1.2.3/kubectl-raft-linux-amd64.tar.gz",
          sha256: "amd64-sum",
          bin: "kubectl-raft",
        },
        { selector: { matchLabels: { arch: "arm64" } }, sha256: "arm64-sum" },
      ],
    },
  });
});

const CHANGELOG = `# Changelog

## 1.2.30

Later.

## 1.2.3

### New

- [More](docs/more.md#it)

## 1.2.2

Earlier.
`;

it("the notes say how to install, and end with the release's section of the changelog", () => {
  const notes = releaseNotes(RELEASE, IMAGE, CHANGELOG);

  expect(notes).toContain(
    "helm install raft-operator oci://registry.example/team/charts/raft-operator --version 1.2.3",
  );
  expect(notes.split("## Changes\n\n")[1]).toBe("### New\n\n- [More](docs/more.md#it)\n");
});

it("the notes link to the manual of the released commit", () => {
  const release = { ...RELEASE, source: "https://github.com/team/raft" };

  expect(releaseNotes(release, IMAGE, CHANGELOG)).toContain(
    "[More](https://github.com/team/raft/blob/abc/docs/more.md#it)",
  );
});

it("refuses a release that the changelog does not describe", () => {
  expect(() => releaseNotes({ ...RELEASE, version: "1.2.4" }, IMAGE, CHANGELOG)).toThrow(
    'add a section "## 1.2.4" to CHANGELOG.md',
  );
});

it("ships the manifests for an installation without Helm, with the published image", () => {
  const { version } = parse(readFileSync(repositoryPath("package.json"), "utf8"));
  const folder = mkdtempSync(join(tmpdir(), "manifests-"));
  try {
    writeManifests({ version }, IMAGE, folder);
    const imagesOf = (name: string): readonly string[] => [
      ...new Set(readFileSync(join(folder, name), "utf8").match(/[^\s"=]*raftcluster:\d[^\s"]+/g)),
    ];
    const published = [`${IMAGE.repository}:${version}@${DIGEST}`];

    expect(Object.fromEntries(readdirSync(folder).map((name) => [name, imagesOf(name)]))).toEqual({
      "admission-policies.yaml": [],
      "crds.yaml": [],
      "install.yaml": published,
      "operator.yaml": published,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
});
