import { isDeepStrictEqual } from "node:util";
import { type ClosedReason, isClosedFor, isOpen } from "../../../model/closure.ts";
import { someNames } from "../../../utils/some-names.ts";
import { type AuthState, type User } from "./auth-state.ts";
import { type AccessSources, isBackupNewer, isMark } from "./restored-access.ts";

/** The sentences go into the status of a resource, so each one shortens and counts its names. */
const NAMES_MAX = 10;
const NAME_CHARACTERS_MAX = 100;

type Finding = readonly [sentence: string, names: readonly string[]];

/** Tells the owner how the access of a restored cluster differs. It names no password or hash. */
export function accessDifferences(sources: AccessSources, restored: AuthState): readonly string[] {
  const findings = [
    ...keptFromPresent(sources, restored),
    ...takenFromBackup(sources, restored),
    ...closedTenants(sources, restored),
  ];
  return [
    ...(isBackupNewer(sources)
      ? ["the backup has newer users than that member, so they apply"]
      : []),
    ...findings
      .filter(([, names]) => names.length > 0)
      .map(([sentence, names]) => {
        const short = names.map((name) => name.slice(0, NAME_CHARACTERS_MAX));
        return `${sentence}: ${someNames(short, NAMES_MAX)}`;
      }),
  ];
}

function keptFromPresent({ saved }: AccessSources, restored: AuthState): readonly Finding[] {
  const { gone, added, changed } = compareUsers(saved, restored);
  return [
    ["these users were deleted after the backup, and stay deleted", gone],
    ["these users were created after the backup, and stay", added],
    [
      "these users have changed since the backup, and keep their present passwords and rights",
      changed,
    ],
    [
      "these roles have changed since the backup, and stay as they are",
      otherRoles(saved, restored),
    ],
  ];
}

function takenFromBackup({ present }: AccessSources, restored: AuthState): readonly Finding[] {
  const { gone, added, changed } = compareUsers(present, restored);
  return [
    ["these users are deleted, because they do not fit the backup", gone],
    ["these deleted users can log in again, with the passwords of the backup", added],
    ["these users get the passwords and roles of the backup again", changed],
    ["these roles become as they are in the backup", otherRoles(present, restored)],
  ];
}

function closedTenants({ saved, present }: AccessSources, restored: AuthState): readonly Finding[] {
  const where = (test: (prefix: string) => boolean): readonly string[] =>
    [...restored.tenants.keys()].filter(test);
  const closedFor = (reason: ClosedReason): readonly string[] =>
    where((prefix) => isClosedFor(restored.gateOf(prefix), reason));
  const isMirrored = (prefix: string): boolean => isClosedFor(present.gateOf(prefix), "copying");
  return [
    [
      "the backup has the keys of other tenants with these names, so they stay closed until you run reopen --tenant, with --discard if the keys are another team's",
      closedFor("foreign"),
    ],
    ["these tenants are fenced, and stay closed", closedFor("fenced")],
    ["these tenants are suspended, and stay closed", closedFor("suspended")],
    ["a mirror is copying into these tenants, which stay closed", where(isMirrored)],
    [
      "these tenants were receiving a copy when the backup was made, so they may be incomplete, and stay closed until you run tenant restore for them",
      where((one) => saved.gateOf(one).state === "target" && !isMirrored(one)),
    ],
    [
      "these tenants were deleted after the backup, and their keys come back without a user; delete them again if they have moved to another cluster",
      where((one) => !present.tenants.has(one)),
    ],
    [
      "these tenants are fenced in the backup but open now, and stay open",
      where((one) => isClosedFor(saved.gateOf(one), "fenced") && isOpen(restored.gateOf(one))),
    ],
  ];
}

function compareUsers(
  before: AuthState,
  after: AuthState,
): Readonly<Record<"gone" | "added" | "changed", readonly string[]>> {
  // A restored volume has no credentials of managed users, so only their access can be compared.
  const factsOf = ({ hash, roles, managed }: User): unknown => managed?.access ?? { hash, roles };
  return {
    gone: [...before.users.keys()].filter((name) => !after.users.has(name)),
    added: [...after.users.keys()].filter((name) => !before.users.has(name)),
    changed: [...after.users].flatMap(([name, user]) => {
      const other = before.users.get(name);
      return other === undefined || isDeepStrictEqual(factsOf(other), factsOf(user)) ? [] : [name];
    }),
  };
}

function otherRoles(one: AuthState, other: AuthState): readonly string[] {
  return [...new Set([...one.roles.keys(), ...other.roles.keys()])].filter(
    (name) => !isMark(name) && !isDeepStrictEqual(one.roles.get(name), other.roles.get(name)),
  );
}
