/**
 * A module carries the code of earlier releases in `previous`. An entry is applied only by the
 * release whose version is in force, so members with different modules write the same rows.
 */
import { inspect } from "node:util";
import { valueAt } from "../../utils/json.ts";
import { StateMachineError } from "../errors.ts";
import type { VersionRange } from "../types.ts";
import { COMMAND_BYTES_DEFAULT, COMMAND_BYTES_MAX } from "./checks.ts";
import { indexesOf } from "./index-spec.ts";
import type { VersionTerms } from "./row-entry.ts";
import { RULES_VERSION_FIRST } from "./row-layout.ts";
import type { StampedRowRules } from "./types.ts";

/** The entry that switches the rules has room for nine digits. */
const RULES_VERSION_MAX = 999_999_999;

type Versioned = Pick<
  StampedRowRules,
  "version" | "oldestVersion" | "previous" | "commandBytesMax"
>;

export function versionOf({ version = RULES_VERSION_FIRST }: Versioned): number {
  return version;
}

/** Returns the release that applies the entries of a version, or null if the module has none. */
export function releaseAt(rules: StampedRowRules, version: number): StampedRowRules | null {
  const { min, max } = rangeOfRelease(rules);
  if (version >= min) {
    return version <= max ? rules : null;
  }
  return rules.previous === undefined ? null : releaseAt(rules.previous, version);
}

/** Returns the versions of each release, with the newest first. */
export function rangesOf(rules: Versioned): readonly VersionRange[] {
  return [rangeOfRelease(rules), ...(rules.previous === undefined ? [] : rangesOf(rules.previous))];
}

/** A release that branches on `context.version` declares only the indexes of its newest version. */
export function termsAt(rules: StampedRowRules, version: number): VersionTerms {
  const release = releaseAt(rules, version) ?? rules;
  const { commandBytesMax = COMMAND_BYTES_DEFAULT } = release;
  return { commandBytesMax, indexes: version === versionOf(release) ? indexesOf(release) : [] };
}

/**
 * Like `releaseAt`, for a version that the member must be able to apply.
 *
 * @throws StateMachineError NEWER_FORMAT, which stops the node.
 */
export function neededRelease(rules: StampedRowRules, found: number): StampedRowRules {
  const [release, supported] = [releaseAt(rules, found), versionOf(rules)];
  if (release !== null) {
    return release;
  }
  const problem =
    found > supported
      ? `and this member knows up to ${supported}: start it with the module that the other members have`
      : `but this member ${describeMissing(rangesOf(rules), found)}`;
  throw new StateMachineError(
    `the cluster uses version ${found} of the state machine's rules, ${problem}`,
    { code: "NEWER_FORMAT", found, supported },
  );
}

/** Continues a sentence whose subject is a module or a member that lacks an earlier version. */
export function describeMissing(ranges: readonly VersionRange[], version: number): string {
  const listed = ranges.map(({ min, max }) => (min === max ? `${max}` : `${min} to ${max}`));
  return `has code only for version ${listed.toReversed().join(" and ")}: add the definition of version ${version} as "previous", or set "oldestVersion" to ${version} if the code keeps that behaviour by branching on context.version`;
}

/** @throws RangeError if a release has an invalid version or limit. */
export function checkReleases(rules: Versioned, path = ""): void {
  const { previous, oldestVersion, commandBytesMax = COMMAND_BYTES_DEFAULT } = rules;
  const version = versionOf(rules);
  const name = path === "" ? "the version of a state machine's rules" : `${path}version`;
  checkInteger(name, version, { min: RULES_VERSION_FIRST, max: RULES_VERSION_MAX });
  checkInteger(`${path}commandBytesMax`, commandBytesMax, {
    min: COMMAND_BYTES_DEFAULT,
    max: COMMAND_BYTES_MAX,
  });
  const oldest = oldestVersion ?? version;
  checkInteger(`${path}oldestVersion`, oldest, { min: RULES_VERSION_FIRST, max: version });
  if (previous === undefined) {
    return;
  }
  if (typeof valueAt(previous, "apply") !== "function") {
    throw new RangeError(
      `${path}previous must be the result of defineStateMachine, or a module that exports apply, found ${inspect(previous, { depth: 0 }).slice(0, 100)}`,
    );
  }
  // This comes first, because it also ends a chain that leads back to itself.
  if (versionOf(previous) >= oldest) {
    const field = oldestVersion === undefined ? "version" : "oldestVersion";
    throw new RangeError(
      `${path}${field} must be above ${path}previous.version, which is ${versionOf(previous)}, found ${oldest}`,
    );
  }
  checkReleases(previous, `${path}previous.`);
}

function rangeOfRelease(rules: Versioned): VersionRange {
  const max = versionOf(rules);
  return { min: rules.oldestVersion ?? max, max };
}

function checkInteger(name: string, value: number, { min, max }: VersionRange): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw new RangeError(
      `${name} must be an integer from ${min} to ${max}, found ${String(value)}`,
    );
  }
}
