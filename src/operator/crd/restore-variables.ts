/**
 * The environment variable that stands for `--raise-revision-above`, and overrides
 * `--bump-revision`. The restore Jobs of operator 0.7.0 have both.
 */
export const RAISE_REVISION_VARIABLE = "RAFTCTL_RAISE_REVISION_ABOVE";
