import { cpSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ARCHITECTURES, type Image, type Release } from "./image.ts";
import { pack, type Place, read, ReleaseError, ROOT, run, sha256OfFile } from "./programs.ts";

/** Replaces what must be there. @throws ReleaseError if it is not. */
export function replaceIn(text: string, found: string, replacement: string): string {
  if (!text.includes(found)) {
    throw new ReleaseError(`\`${found}\` was not found: adapt scripts/release/files.ts`);
  }
  return text.replaceAll(found, replacement);
}

/** The chart's values, with the published image as the default. */
export function valuesFor(values: string, tag: string, { repository, digest }: Image): string {
  const named = replaceIn(
    values,
    "\n  repository: raftcluster\n",
    `\n  repository: ${repository}\n`,
  );
  return replaceIn(named, '\n  tag: ""\n', `\n  tag: "${tag}@${digest}"\n`);
}

/** Adds the source repository to Chart.yaml, which Helm publishes like the label of an image. */
export function chartFor(chart: string, { source }: Release): string {
  return source === null ? chart : `${chart}sources: ${JSON.stringify([source])}\n`;
}

export function packChart(release: Release, image: Image, { folder, scratch }: Place): void {
  const chart = join(scratch, "raft-operator");
  cpSync(join(ROOT, "charts/raft-operator"), chart, { recursive: true });
  const values = join(chart, "values.yaml");
  writeFileSync(values, valuesFor(readFileSync(values, "utf8"), release.version, image));
  const about = join(chart, "Chart.yaml");
  writeFileSync(about, chartFor(readFileSync(about, "utf8"), release));
  run("helm", ["lint", "--quiet", chart]);
  const archive = join(folder, `raft-operator-${release.version}.tgz`);
  pack(archive, scratch, ["raft-operator"]);
  // Helm publishes the file's time with the chart.
  utimesSync(archive, new Date(release.time), new Date(release.time));
}

/** Writes the manifests for an installation without Helm, with the published image. */
export function writeManifests(
  { version }: Pick<Release, "version">,
  image: Pick<Image, "repository" | "digest">,
  folder: string,
): void {
  const reference = `${image.repository}:${version}@${image.digest}`;
  for (const name of ["install.yaml", "operator.yaml"]) {
    const manifest = readFileSync(join(ROOT, "manifests", name), "utf8");
    writeFileSync(join(folder, name), replaceIn(manifest, `raftcluster:${version}`, reference));
  }
  for (const name of ["crds.yaml", "admission-policies.yaml"]) {
    cpSync(join(ROOT, "manifests", name), join(folder, name));
  }
}

/** Writes the SBOM of each image, in SPDX, with nothing that would differ from run to run. */
export function listContents({ version, time }: Release, image: Image, place: Place): void {
  for (const architecture of ARCHITECTURES) {
    const single = join(place.scratch, `image-${architecture}`);
    const which = ["--quiet", "--override-os=linux", `--override-arch=${architecture}`];
    run("skopeo", ["copy", ...which, image.layout, `oci:${single}:${version}`]);
    const name = ["--source-name", image.repository, "--source-version", version];
    const list = read("syft", [
      "scan",
      "--quiet",
      ...name,
      // This reads the file in which the image declares RocksDB.
      "--select-catalogers=+sbom-cataloger",
      "--output=spdx-json",
      `oci-dir:${single}`,
    ]);
    const fixed: Readonly<Record<string, string>> = {
      created: time,
      documentNamespace: `https://${image.repository}/${architecture}/${image.digest}`,
    };
    const content: unknown = JSON.parse(
      list.toString(),
      (key, value: unknown) => fixed[key] ?? value,
    );
    const file = `raftcluster-linux-${architecture}.spdx.json`;
    writeFileSync(join(place.folder, file), `${JSON.stringify(content)}\n`);
  }
}

export function writeChecksums(folder: string): void {
  const names = readdirSync(folder).filter((name) => name !== "SHA256SUMS");
  const lines = names.sort().map((name) => `${sha256OfFile(join(folder, name))}  ${name}\n`);
  writeFileSync(join(folder, "SHA256SUMS"), lines.join(""));
}
