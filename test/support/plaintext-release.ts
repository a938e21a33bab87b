import {
  checkReleasedHistory,
  NoReleasedBuildError,
  type Release,
} from "../suites/roll/released-build.ts";

/** This is release 0.6.0, the last one in which only the operator can make members use TLS. */
export const PLAINTEXT_RELEASE: Release = {
  commit: "ae8b5adacb303b9a528133ac68ac8c7cd5e08652",
  formatVersionMax: 18,
  backups: "timelines",
};

export const hasPlaintextRelease: boolean = await checkReleasedHistory(PLAINTEXT_RELEASE).then(
  () => true,
  (error: unknown) => (error instanceof NoReleasedBuildError ? false : Promise.reject(error)),
);
