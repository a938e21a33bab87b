import { rm } from "node:fs/promises";
import { createTempFolder } from "../../support/temp-folder.ts";
import {
  checkReleasedHistory,
  NoReleasedBuildError,
  type Release,
  unpackReleasedSource,
} from "../roll/released-build.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** Several scenarios need the image of 0.7.0, and even a cached build takes half a minute. */
const loadedImages = new Set<string>();

/** A release's image in the test cluster, and the folder with its chart. */
export interface Version {
  readonly root: string;
  readonly image: string;
}

export async function withVersion(
  { testCluster, step }: ScenarioContext,
  release: Release,
  use: (version: Version) => Promise<void>,
): Promise<void> {
  check(testCluster !== null, "there is no test cluster to build an image for");
  const root = await createTempFolder("released-");
  const image = `localhost/raftcluster:${release.commit.slice(0, 7)}`;
  try {
    await step(`the image of ${release.version}`, async () => {
      await unpackReleasedSource(root, release);
      if (!loadedImages.has(image)) {
        await testCluster.buildImage(root, image);
        loadedImages.add(image);
      }
    });
    await use({ root, image });
  } finally {
    await rm(root, { recursive: true });
  }
}

export async function missingHistory(release: Release): Promise<string | null> {
  try {
    await checkReleasedHistory(release);
    return null;
  } catch (error) {
    if (error instanceof NoReleasedBuildError) {
      return error.message;
    }
    throw error;
  }
}
