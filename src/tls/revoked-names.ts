import { integerAt, textAt } from "../utils/json.ts";
import type { ShownCertificate } from "./expiring-clients.ts";
import type { Certificate } from "./pem.ts";

export const USERS_CA_NAME = "users of ";
/** The most revocations that a member keeps. The operators of two sites record at most half. */
export const REVOKED_NAMES_MAX = 1024;
/** The longest common name that X.509 allows. */
const NAME_LENGTH_MAX = 64;

/**
 * Revokes the certificates that the operator has issued for a name. This is a refusal, instead of a
 * list of the accepted names, because programs such as Kamaji sign other names with the same CA.
 */
export interface RevokedName {
  readonly name: string;
  /** The revoked certificates begin before this time, in seconds since 1970. */
  readonly beforeSeconds: number;
  /** The revoked certificates expire by this time, after which the entry can be dropped. */
  readonly untilSeconds: number;
}

/** Recognizes a CA that this operator, or that of another site, has created for users. */
export function isUsersCa({ subject }: Certificate): boolean {
  return subject.startsWith(`CN=${USERS_CA_NAME}`);
}

export function isRevoked(certificate: ShownCertificate, revoked: readonly RevokedName[]): boolean {
  return revoked.some(
    ({ name, beforeSeconds, untilSeconds }) =>
      name === certificate.name &&
      certificate.notBeforeMs < beforeSeconds * 1000 &&
      certificate.notAfterMs <= untilSeconds * 1000,
  );
}

/** Returns one entry for each name, with its latest times. Beyond the limit, the oldest go. */
export function mergeRevoked(entries: readonly RevokedName[]): readonly RevokedName[] {
  const merged = new Map<string, RevokedName>();
  for (const { name, beforeSeconds, untilSeconds } of entries) {
    const known = merged.get(name);
    merged.set(name, {
      name,
      beforeSeconds: Math.max(beforeSeconds, known?.beforeSeconds ?? 0),
      untilSeconds: Math.max(untilSeconds, known?.untilSeconds ?? 0),
    });
  }
  return [...merged.values()]
    .sort((one, other) => other.untilSeconds - one.untilSeconds || (one.name < other.name ? -1 : 1))
    .slice(0, REVOKED_NAMES_MAX);
}

export function unexpired(entries: readonly RevokedName[], nowMs: number): readonly RevokedName[] {
  return entries.filter(({ untilSeconds }) => untilSeconds * 1000 >= nowMs);
}

/** Whether `present` refuses every certificate that `wanted` refuses. */
export function includesRevoked(
  present: readonly RevokedName[],
  wanted: readonly RevokedName[],
): boolean {
  const byName = new Map(present.map((entry) => [entry.name, entry]));
  return wanted.every(({ name, beforeSeconds, untilSeconds }) => {
    const found = byName.get(name);
    return (
      found !== undefined &&
      found.beforeSeconds >= beforeSeconds &&
      found.untilSeconds >= untilSeconds
    );
  });
}

export const REVOKED_NAMES_RULE: string = `a list of at most ${REVOKED_NAMES_MAX} entries, each with a name of 1 to ${NAME_LENGTH_MAX} characters and two positive times in seconds`;

/** Reads a list from a message or from JSON. Returns null if it breaks `REVOKED_NAMES_RULE`. */
export function revokedNamesIn(list: unknown): readonly RevokedName[] | null {
  if (!Array.isArray(list) || list.length > REVOKED_NAMES_MAX) {
    return null;
  }
  const entries = list.map((entry: unknown) => ({
    name: textAt(entry, "name") ?? "",
    beforeSeconds: integerAt(entry, "beforeSeconds") ?? 0,
    untilSeconds: integerAt(entry, "untilSeconds") ?? 0,
  }));
  const isValid = ({ name, beforeSeconds, untilSeconds }: RevokedName): boolean =>
    name !== "" && name.length <= NAME_LENGTH_MAX && beforeSeconds > 0 && untilSeconds > 0;
  return entries.every(isValid) ? entries : null;
}
