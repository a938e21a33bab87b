import {
  checkReleasedHistory,
  NoReleasedBuildError,
  type Release,
  RELEASES,
} from "../suites/roll/released-build.ts";

/** This is release 0.6.0, the last one in which only the operator can make members use TLS. */
export const PLAINTEXT_RELEASE: Release = RELEASES.find(({ commit }) =>
  commit.startsWith("ae8b5ada"),
)!;

export const hasPlaintextRelease: boolean = await checkReleasedHistory(PLAINTEXT_RELEASE).then(
  () => true,
  (error: unknown) => (error instanceof NoReleasedBuildError ? false : Promise.reject(error)),
);
