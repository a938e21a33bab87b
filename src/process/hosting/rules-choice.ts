/** Chooses the version of an application's rules, within what the cluster's owner allows. */
import { describeMissing } from "../../state-machine/rows/releases.ts";
import type { RulesVersions, VersionRange } from "../../state-machine/types.ts";

/** A module that names no releases runs every earlier version. */
export type Releases = readonly VersionRange[];

export interface RulesLimit {
  /** The highest version that the cluster may switch to, or Infinity. */
  readonly version: number;
  /** True while the operator may still put an earlier build back, which any switch would stop. */
  readonly isHeld: boolean;
}

export const NO_RULES_LIMIT: RulesLimit = { version: Infinity, isHeld: false };

/** Returns what a module lacks for a version, without the sentence's subject, or null. */
export function whyNotRun(releases: Releases, version: number): string | null {
  const isRun = releases.some(({ min, max }) => min <= version && version <= max);
  return isRun || releases.length === 0 ? null : describeMissing(releases, version);
}

/** Returns the newest version up to `limit` that a member can switch to, or else the first one. */
export function newestUpTo({ known, ranges }: RulesVersions, limit: number): number {
  return ranges === undefined
    ? Math.min(known, limit)
    : (ranges.find(({ max }) => max <= limit)?.max ?? 1);
}

/**
 * Returns the version that a member names in its handshake. The leader needs the same one from all,
 * so the option of a single member holds the switch back.
 */
export function announcedVersion(
  rules: RulesVersions,
  { maxRulesVersion }: { readonly maxRulesVersion: number },
): number {
  return newestUpTo(rules, maxRulesVersion || Infinity);
}

/**
 * Returns the version with which a new or restored cluster begins. If the module has no code within
 * the limit, that is its oldest release, because the cluster could otherwise not run at all.
 */
export function firstVersion(rules: RulesVersions, limit: number): number {
  const wanted = Math.max(rules.used(), newestUpTo(rules, limit));
  const range = rules.ranges?.findLast(({ max }) => max >= wanted);
  return range === undefined || range.min <= wanted ? wanted : range.max;
}
