/**
 * The environment variable that stands for `--raise-revision-above`, and overrides
 * `--bump-revision`. The restore Jobs of operator 0.7.0 have both.
 */
export const RAISE_REVISION_VARIABLE = "RAFTCTL_RAISE_REVISION_ABOVE";

/**
 * With the value 1, this variable stands for `--keep-revision`. A restore Job uses it because an
 * image of 0.7.0 would refuse the option, although it keeps the revision anyway.
 */
export const KEEP_REVISION_VARIABLE = "RAFTCTL_KEEP_REVISION";
