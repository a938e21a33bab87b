import { FORMAT_VERSION_STORED_INDEXES } from "../../model/format-versions.ts";

const SAFE_STEPS =
  "keep the index as it is, add the changed one under a new name, read the old one until the new one is ready, and drop the old one in a later version";

/** Returns true if a declaration from `describeIndex` is that of the index with this name. */
export function declares(declaration: string, name: string): boolean {
  return declaration.startsWith(`${name} (`);
}

/** Returns a warning if a module changes an index, but its commands cannot read the stored one. */
export function whyIndexesMayDiffer(facts: {
  /** The module's indexes, as `describeIndex` gives them. */
  readonly declared: readonly string[];
  /** This is false if the module's definition comes from release 0.6.0 of the package. */
  readonly resolvesIndexes: boolean;
  readonly stored: readonly { readonly name: string; readonly declaration: string }[];
  readonly formatVersion: number;
}): string | null {
  const { declared, resolvesIndexes, stored, formatVersion } = facts;
  const changed = stored.filter(({ name, declaration }) =>
    declared.some((one) => declares(one, name) && one !== declaration),
  );
  if (changed.length === 0 || (resolvesIndexes && formatVersion >= FORMAT_VERSION_STORED_INDEXES)) {
    return null;
  }
  const obstacle = resolvesIndexes
    ? `the cluster does not use format version ${FORMAT_VERSION_STORED_INDEXES} yet`
    : "it is built with a release of the package before 0.7.0";
  return `the module changes ${changed.map(({ name }) => name).join(", ")} under the same name, but ${obstacle}, so a command that reads such an index during the rolling update makes the members differ: ${SAFE_STEPS}`;
}
