/**
 * The environment variable that stands for `--raise-revision-above`, and overrides
 * `--bump-revision`. A restore Job has both, so that an older image still bumps the revision.
 */
export const RAISE_REVISION_VARIABLE = "RAFTCTL_RAISE_REVISION_ABOVE";
