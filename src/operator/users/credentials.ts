import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { credentialsOf } from "../../tls/certificate-folder.ts";
import { DAY_MS } from "../../tls/expiry.ts";
import { type Certificate, readCertificates } from "../../tls/pem.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import { issueLeaf, type KeyPair } from "../cluster-certificates/issue.ts";
import {
  BACKDATED_MS,
  LEAF_LIFE_MS,
  USER_LEAF_AGE_MAX_MS,
} from "../cluster-certificates/lifetimes.ts";
import { isValidFor } from "../cluster-certificates/user-certificates.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { StoredUser } from "../admin/user-admin.ts";
import {
  type CredentialsRecord,
  type RaftUser,
  type RaftUserStatus,
  userNameOf,
} from "./raft-user.ts";
import { type FoundCluster, isStandby, sharesCertificates, type UserFacts } from "./user-facts.ts";
import type { UserSecret } from "./user-host.ts";
import { recordIn } from "./user-secret.ts";
import { hasCustomMachine } from "../crd/custom-machine.ts";

/** The longest password that is accepted, because bcrypt ignores further bytes. */
export const PASSWORD_BYTES_MAX = 72;

/**
 * Returns the Secret with the RaftUser's credentials, or null if there is none or if it belongs to
 * somebody else.
 */
export function ownSecret({ secret }: UserFacts): UserSecret | null {
  return secret?.owner === "own" ? secret : null;
}

/**
 * Returns the generation of a RaftUser's credentials, and their cutoff time `validFrom`. The
 * cluster refuses every client certificate of this user whose validity starts before the cutoff.
 *
 * When `spec.authentication.generation` changes, the cutoff is moved past the start of all
 * certificates issued so far, so they are all revoked. A new RaftUser gets such a cutoff too, so
 * that the certificates of a deleted user with the same name do not work for it. If a restore of
 * the namespace has lost the RaftUser's status, the generation and the cutoff are read from its
 * Secret.
 */
export function recordOf(
  facts: UserFacts,
  nowMs: number,
  { revokes = false } = {},
): CredentialsRecord {
  const { user, leader } = facts;
  const { generation } = user.spec.authentication;
  const secret = ownSecret(facts);
  const restored = secret && recordIn(secret);
  const isPlausible = restored !== null && Date.parse(restored.validFrom) <= nowMs;
  const known = user.status?.credentials ?? (isPlausible ? restored : null);
  const knownMs = known === null ? 0 : Date.parse(known.validFrom);
  const inForceMs = leader.kind === "answered" ? leader.stored.validFromMs : 0;
  if (known?.generation === generation && !revokes) {
    // Never move `validFrom` (the time before which credentials count as revoked) back, so that an
    // older copy of the RaftUser cannot revive revoked credentials.
    return { generation, validFrom: rfc3339(Math.max(knownMs, inForceMs)) };
  }
  const latestMs = Math.max(nowMs - BACKDATED_MS, knownMs, inForceMs);
  return { generation, validFrom: rfc3339(latestMs + 1000) };
}

/**
 * Like `recordOf`, but a standby that accepts its primary's certificates takes over the primary's
 * cutoff, because a later one of its own would revoke them at the promotion. A new generation
 * counts as done once a revocation has been copied. Otherwise it takes effect at the promotion.
 * If the primary has deleted the user, every standby revokes its credentials as for a new user.
 */
export function recordAt(
  facts: UserFacts & { readonly cluster: FoundCluster; readonly leader: { stored: StoredUser } },
  nowMs: number,
): { readonly record: CredentialsRecord } & Pick<
  RaftUserStatus,
  "generationSince" | "followsPrimary"
> {
  const { user, cluster, leader } = facts;
  const {
    credentials: known,
    generationSince = known?.validFrom,
    followsPrimary,
  } = user.status ?? {};
  const revokes = followsPrimary === true && !leader.stored.exists;
  const own = recordOf(facts, nowMs, { revokes });
  const isShared = sharesCertificates(cluster);
  const follows = isStandby(cluster.observation, leader.stored) && leader.stored.exists;
  const isNew = known?.generation !== own.generation;
  if (!isShared || !follows) {
    const since = isNew || generationSince === undefined ? own.validFrom : generationSince;
    return {
      record: own,
      ...(isShared && { generationSince: since }),
      ...((follows || followsPrimary) && { followsPrimary: follows }),
    };
  }
  const validFrom = rfc3339(leader.stored.validFromMs);
  if (
    known === undefined ||
    generationSince === undefined ||
    (isNew && validFrom > generationSince)
  ) {
    return { record: { ...own, validFrom }, generationSince: validFrom, followsPrimary: true };
  }
  const since = validFrom < generationSince ? validFrom : generationSince;
  return { record: { ...known, validFrom }, generationSince: since, followsPrimary: true };
}

/**
 * Returns the password in a Secret's entry, or an empty text if it is missing or too long. A
 * trailing newline is removed, because `echo` and editors add one.
 */
export function passwordIn(entry: string | null | undefined): string {
  const password = (entry ?? "").replace(/\r?\n$/, "");
  return Buffer.byteLength(password) <= PASSWORD_BYTES_MAX ? password : "";
}

/** Its length differs from that of the passwords that releases before 0.6.0 have derived. */
export function createPassword(): string {
  return randomBytes(24).toString("hex");
}

/** Returns true if whoever had the admin token at its creation can compute this password. */
export function isDerived({ spec }: RaftUser, password: string): boolean {
  return spec.authentication.passwordSecretName === undefined && /^[\da-f]{64}$/.test(password);
}

/** Returns the user's password, or null if the user has a certificate instead. */
export function passwordOf(
  facts: UserFacts,
  record: CredentialsRecord,
  newPassword: (record: CredentialsRecord) => string,
): string | null {
  const { spec } = facts.user;
  if (spec.authentication.type !== "Password") {
    return null;
  }
  if (spec.authentication.passwordSecretName !== undefined) {
    return passwordIn(facts.chosenPassword);
  }
  const secret = ownSecret(facts);
  const isCurrent = secret !== null && isDeepStrictEqual(recordIn(secret), record);
  return (isCurrent ? passwordIn(secret.texts["password"]) : "") || newPassword(record);
}

/** Returns how long the user's certificates are valid, within the maximum of its cluster. */
export function certificateLifeMs(user: RaftUser, cluster: RaftCluster): number {
  const defaultDays = LEAF_LIFE_MS / DAY_MS;
  const wantedDays = user.spec.authentication.certificateDays ?? defaultDays;
  // The members of a custom state machine remember a revocation only for the default lifetime.
  const maxDays = hasCustomMachine(cluster) ? undefined : cluster.spec.auth?.maxCertificateDays;
  return Math.min(wantedDays, maxDays ?? defaultDays) * DAY_MS;
}

interface Signing {
  readonly ca: CertificateFiles;
  readonly record: CredentialsRecord;
  readonly nowMs: number;
  /** The lifetime from `certificateLifeMs`. The default is 90 days. */
  readonly lifeMs?: number;
}

/**
 * Returns the certificate in the Secret. Returns null if it is missing, damaged, revoked or due for
 * renewal, or if it was issued with another lifetime.
 */
export function keptCertificate(
  facts: UserFacts,
  { ca, record, nowMs, lifeMs = LEAF_LIFE_MS }: Signing,
): (KeyPair & { readonly leaf: Certificate }) | null {
  const { "tls.crt": certificate = "", "tls.key": key = "" } = ownSecret(facts)?.texts ?? {};
  const pair = { certificate, key };
  const files = credentialsOf({ ...pair, trusted: ca.trusted, clientAuthorities: null });
  const [leaf] = files === null ? [] : readCertificates(files.certificate);
  return files !== null &&
    leaf?.subject === `CN=${userNameOf(facts.user)}` &&
    leaf.notBeforeMs >= Date.parse(record.validFrom) &&
    nowMs - leaf.notBeforeMs < USER_LEAF_AGE_MAX_MS &&
    hasLifetime(leaf, lifeMs, ca) &&
    isValidFor(files, ca, nowMs)
    ? { ...pair, leaf }
    : null;
}

/**
 * A certificate that was cut short by the expiry of the current CA counts as having the lifetime,
 * because a new certificate would not last longer.
 */
function hasLifetime(leaf: Certificate, lifeMs: number, ca: CertificateFiles): boolean {
  const caEndMs = readCertificates(ca.certificate)[0]?.notAfterMs ?? Infinity;
  return leaf.notAfterMs === Math.min(leaf.notBeforeMs + BACKDATED_MS + lifeMs, caEndMs);
}

export function issueCertificate(
  user: RaftUser,
  { ca, record, nowMs, lifeMs = LEAF_LIFE_MS }: Signing,
): Promise<KeyPair> {
  return issueLeaf(ca, {
    commonName: userNameOf(user),
    names: null,
    lifeMs,
    nowMs: Math.max(nowMs, Date.parse(record.validFrom) + BACKDATED_MS),
  });
}
