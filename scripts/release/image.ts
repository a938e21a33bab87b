import { join } from "node:path";
import { read, ReleaseError, run, sha256 } from "./programs.ts";
import type { Registry } from "./registry.ts";

export const ARCHITECTURES: readonly string[] = ["amd64", "arm64"];

export interface Release {
  readonly version: string;
  readonly commit: string;
  /** When the commit was made, as in an image's labels. */
  readonly time: string;
  /**
   * The address of the source repository. ghcr.io links a package to the repository that it names,
   * and only then lets that repository's workflows write to a package that was pushed by hand.
   */
  readonly source: string | null;
}

/** The image for all processors, in a folder that `skopeo` reads. */
export interface Image {
  /** The folder as `skopeo` and `syft` name it. */
  readonly layout: string;
  readonly digest: string;
  /** `HOST/PATH/raftcluster`. */
  readonly repository: string;
  readonly isPublished: boolean;
}

/**
 * Takes the image from the registry if it is there, so that a second run publishes the same one.
 *
 * @throws ReleaseError if this version was published from another commit.
 */
export function prepareImage(
  release: Release,
  place: {
    readonly registry: Registry;
    readonly scratch: string;
    readonly buildOptions: readonly string[];
  },
): Image {
  const { registry, scratch, buildOptions } = place;
  const name = `raftcluster:${release.version}`;
  const layout = `oci:${join(scratch, "image")}:${release.version}`;
  const isPublished = registry.digestOf(name) !== null;
  if (isPublished) {
    const commit = registry.commitOf(name);
    if (commit !== release.commit) {
      throw new ReleaseError(
        `${registry.place}/${name} was published from commit ${commit ?? "unknown"}, and this is ${release.commit}: raise the version in package.json and charts/raft-operator/Chart.yaml`,
      );
    }
    registry.pull(name, layout);
  } else {
    buildImage(release, layout, buildOptions);
  }
  const digest = `sha256:${sha256(read("skopeo", ["inspect", "--raw", layout]))}`;
  return { layout, digest, repository: `${registry.place}/raftcluster`, isPublished };
}

export function labelOptions({ version, commit, time, source }: Release): readonly string[] {
  return Object.entries({ version, revision: commit, created: time, source }).flatMap(
    ([name, value]) => (value === null ? [] : `--label=org.opencontainers.image.${name}=${value}`),
  );
}

function buildImage(release: Release, layout: string, options: readonly string[]): void {
  const list = `raftcluster-release-${process.pid}`;
  const own = process.arch === "x64" ? "amd64" : process.arch;
  try {
    run("buildah", [
      "build",
      "--layers",
      // All files get the same time, so the same commit gives the same digest.
      "--timestamp=0",
      `--platform=${ARCHITECTURES.map((name) => `linux/${name}`).join(",")}`,
      `--build-arg=BUILDPLATFORM=linux/${own}`,
      `--build-arg=ARCHITECTURES=${ARCHITECTURES.join(",")}`,
      "--build-arg=COMPILE_ROCKSDB=yes",
      ...labelOptions(release),
      `--manifest=${list}`,
      ...options,
      ".",
    ]);
    run("buildah", ["manifest", "push", "--all", list, layout]);
  } finally {
    run("buildah", ["manifest", "rm", list]);
  }
}
