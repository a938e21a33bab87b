import { isDeepStrictEqual } from "node:util";
import { describeInvisibleEnds } from "../../utils/invisible-ends.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import { DAY_MS, WARNING } from "../cluster-certificates/lifetimes.ts";
import { FINALIZER } from "../crd/api-types.ts";
import { COPY_WAIT_TEXT, mayBeIncomplete, originalOf } from "../crd/record.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { rotationForUsers } from "../crd/rotation.ts";
import type { AdminTarget } from "../facts/admin-client.ts";
import type { ManagedUser } from "../facts/user-admin.ts";
import {
  certificateLifeMs,
  keptCertificate,
  ownSecret,
  passwordIn,
  passwordOf,
  isDerived,
  recordAt,
} from "./credentials.ts";
import {
  closedVerdict,
  reach,
  type ReachedFacts,
  signerOf,
  type UserVerdict,
  whyNoPassword,
  whyNotAllowed,
  whyNotIsolated,
  whyNotTrusted,
  whySecretIsTaken,
  whyTooManyRetained,
} from "./judge-user.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { limitsInForce, managedUserOf, ownersEntry } from "./managed-user.ts";
import {
  type CredentialsRecord,
  isGuest,
  keyPrefixOf,
  type RaftUserStatus,
  secretNameOf,
  userNameOf,
} from "./raft-user.ts";
import type { UserFacts } from "./user-facts.ts";
import type { UserSecret } from "./user-host.ts";
import { buildUserSecret, type Login, type SecretSource } from "./user-secret.ts";
import { reportedBytes } from "./user-status.ts";

export type UserStep =
  | { readonly kind: "addFinalizer" }
  /**
   * Writes decisions that cannot be derived again later, such as when the credentials became valid,
   * to the RaftUser's status before any step relies on them.
   */
  | { readonly kind: "record"; readonly fields: RaftUserStatus }
  | { readonly kind: "putUser"; readonly target: AdminTarget; readonly user: ManagedUser }
  | {
      readonly kind: "suspend";
      readonly target: AdminTarget;
      readonly keyPrefix: string;
      readonly isSuspended: boolean;
    }
  | { readonly kind: "writeSecret"; readonly secret: UserSecret }
  | { readonly kind: "issue"; readonly source: SecretSource; readonly ca: CertificateFiles }
  /**
   * Deletes the user from its cluster, then the keys under `keyPrefix` if that is set, and then
   * removes the RaftUser's finalizer.
   */
  | { readonly kind: "remove"; readonly target: AdminTarget; readonly keyPrefix: string | null }
  /** Removes only the finalizer. `problem` says why the user may still exist in its cluster. */
  | { readonly kind: "release"; readonly problem: string | null }
  /**
   * Writes the `Ready` condition to the RaftUser's status, which is the last step of a reconcile.
   */
  | {
      readonly kind: "report";
      readonly verdict: UserVerdict;
      /** The part of the verdict's message that deserves a Warning event, although all works. */
      readonly warning?: string;
      readonly fields?: RaftUserStatus;
    }
  | { readonly kind: "nothing" };

export interface UserPlanContext {
  readonly nowMs: number;
  /**
   * Returns true if exactly this user definition was recently sent to the Raft cluster. The
   * operator has to remember what it sent, because it cannot read a password back from the cluster
   * to compare it.
   */
  readonly wasPut: (user: ManagedUser) => boolean;
  /** Returns a random password, which stays the same until it is in the user's Secret. */
  readonly newPassword: (record: CredentialsRecord) => string;
  /**
   * True if the RaftUser's namespace is being deleted, so that the operator is about to lose its
   * permissions there and cannot retry later.
   */
  readonly isLastChance: boolean;
}

/** Decides the next step for a RaftUser. Has no side effects. */
export function planUser(facts: UserFacts, context: UserPlanContext): UserStep {
  const { user } = facts;
  if (user.metadata.deletionTimestamp !== undefined || context.isLastChance) {
    return planDeletion(facts, context);
  }
  // This comes first, so that a team cannot avoid its suspension by breaking its own RaftUser.
  const suspension = planSuspension(facts);
  if (suspension !== null) {
    return suspension;
  }
  const obstacle =
    whyNotAllowed(facts) ?? whyNoPassword(facts) ?? whyCopyWaits(facts, context.nowMs);
  if (obstacle !== null) {
    return report(obstacle);
  }
  const reached = reach(facts);
  if (reached.kind === "blocked") {
    const { verdict } = reached;
    return isOnlyUnavailable(facts, verdict, context.nowMs) ? { kind: "nothing" } : report(verdict);
  }
  const excess = whyTooManyRetained(reached.facts);
  if (excess !== null) {
    return report(excess);
  }
  if (user.metadata.finalizers?.includes(FINALIZER) !== true) {
    return { kind: "addFinalizer" };
  }
  const { cluster } = reached.facts.cluster.observation;
  const { record, ...origin } = recordAt(reached.facts, context.nowMs);
  const clusterUID = cluster.metadata.uid;
  if (
    !isDeepStrictEqual(record, user.status?.credentials) ||
    user.status?.clusterUID !== clusterUID ||
    (origin.followsPrimary ?? false) !== (user.status.followsPrimary ?? false)
  ) {
    const keyPrefix = keyPrefixOf(user);
    const names = { userName: userNameOf(user), ...(keyPrefix === null ? {} : { keyPrefix }) };
    return { kind: "record", fields: { ...names, ...origin, clusterUID, credentials: record } };
  }
  const { target, stored } = reached.facts.leader;
  const password = passwordOf(facts, record, context.newPassword);
  const managed = managedUserOf(user, { cluster, record, password, command: facts.changeCommand });
  return stored.exists && context.wasPut(managed)
    ? planSecret(reached.facts, { record, password, nowMs: context.nowMs })
    : { kind: "putUser", target, user: managed };
}

/** While the whole cluster or the tenant is closed for another reason, the suspension waits. */
function planSuspension(facts: UserFacts): UserStep | null {
  const reached = reach(facts);
  if (reached.kind === "blocked") {
    return null;
  }
  const { user, cluster, leader } = reached.facts;
  const { keyPrefix, closedAs } = leader.stored;
  const isSuspended = ownersEntry(user, cluster.observation.cluster)?.suspend === true;
  const isDue = closedAs === (isSuspended ? undefined : "suspended");
  const isOpen = leaderOf(assignedPods(cluster.observation))?.node.closedAs === undefined;
  return keyPrefix !== undefined && isDue && isOpen
    ? { kind: "suspend", target: leader.target, keyPrefix, isSuspended }
    : null;
}

/**
 * Decides the next step after a closed cluster has refused a user. A standby still gets the user's
 * Secret, so that clients can be prepared. The Secret does not change at the promotion, because it
 * depends only on the recorded credentials, which already respect the copied user's revocations.
 */
export function planWhileClosed(
  facts: UserFacts,
  context: Pick<UserPlanContext, "nowMs" | "newPassword"> & { readonly closed: UserVerdict },
): UserStep {
  const { closed, nowMs, newPassword } = context;
  const reached = reach(facts);
  if (reached.kind === "blocked") {
    return report(closed);
  }
  const { user, cluster, leader } = reached.facts;
  if (leaderOf(assignedPods(cluster.observation))?.node.closedAs !== "target") {
    return report(closed);
  }
  const closedAnd = (more: string): UserVerdict => ({
    ...closed,
    message: `${closed.message}; ${more}`,
  });
  // A certificate logs in as whichever user of its name the mirror has copied. Another namespace
  // must not get one for a user that may be more than its tenant.
  if (isGuest(user) && leader.stored.keyPrefix !== keyPrefixOf(user)) {
    return report(closedAnd("the Secret is created once the mirror has copied this tenant"));
  }
  const { record } = recordAt(reached.facts, nowMs);
  const password = passwordOf(facts, record, newPassword);
  const step = planSecret(reached.facts, { record, password, nowMs });
  return step.kind === "report" && ["Ready", "Waiting", "Suspended"].includes(step.verdict.reason)
    ? { ...step, verdict: closedAnd(step.verdict.message) }
    : step;
}

/** Without its Secret, a copy of a RaftUser would get new credentials, and revoke the old ones. */
function whyCopyWaits({ user, secret }: UserFacts, nowMs: number): UserVerdict | null {
  const isNewCopy = user.status?.credentials === undefined && originalOf(user) !== null;
  return isNewCopy && secret === null && mayBeIncomplete(user, nowMs)
    ? {
        reason: "Waiting",
        message: `waiting for the Secret ${secretNameOf(user)}: ${COPY_WAIT_TEXT}`,
      }
    : null;
}

function report(verdict: UserVerdict): UserStep {
  return { kind: "report", verdict };
}

/**
 * Whether a RaftUser that is Ready should keep that status although its cluster is unavailable or
 * paused. An election or outage is reported on the RaftCluster, and not on each of its hundreds of
 * RaftUsers.
 */
function isOnlyUnavailable(facts: UserFacts, { reason }: UserVerdict, nowMs: number): boolean {
  const { user, cluster } = facts;
  if (cluster.kind !== "found") {
    return false;
  }
  const { metadata, status } = user;
  const lifeMs = certificateLifeMs(user, cluster.observation.cluster);
  const soonMs = Math.min(WARNING.leftMs, lifeMs * WARNING.part);
  const expiresSoon = Date.parse(status?.certificateExpiresAt ?? "") - nowMs < soonMs;
  return (
    (reason === "ClusterUnavailable" || reason === "ClusterPaused") &&
    ownSecret(facts) !== null &&
    !expiresSoon &&
    status?.observedGeneration === metadata.generation &&
    status?.conditions?.[0]?.status === "True"
  );
}

function planSecret(
  facts: ReachedFacts,
  known: {
    readonly record: CredentialsRecord;
    readonly password: string | null;
    readonly nowMs: number;
  },
): UserStep {
  const { record, password, nowMs } = known;
  const { user, secret, cluster } = facts;
  // A tenant (a user confined to its own key prefix) gets its first credentials only once the
  // cluster requires authentication. In another mode, its keys would be stored without that prefix.
  const isFirst = user.status?.secretName === undefined && secret === null;
  const obstacle = whySecretIsTaken(facts) ?? (isFirst ? whyNotIsolated(facts) : null);
  if (obstacle !== null) {
    return report(obstacle);
  }
  const source = { user, record, cluster };
  const keep = (login: Login, fields: RaftUserStatus): UserStep => {
    const wanted = buildUserSecret(source, login);
    return secret?.holds(wanted) === true
      ? reportInForce(facts, fields)
      : { kind: "writeSecret", secret: wanted };
  };
  if (password !== null) {
    const hasDerivedPassword = isDerived(user, password);
    const isKnown = hasDerivedPassword === (user.status?.hasDerivedPassword ?? false);
    return keep({ password }, isKnown ? {} : { hasDerivedPassword });
  }
  const signer = signerOf(facts);
  if (signer.kind === "blocked") {
    return report(signer.verdict);
  }
  const { ca } = signer;
  const lifeMs = certificateLifeMs(user, cluster.observation.cluster);
  const kept = keptCertificate(facts, { ca, record, nowMs, lifeMs });
  if (kept !== null) {
    const cleared = user.status?.hasDerivedPassword === true ? { hasDerivedPassword: false } : {};
    return keep(kept, { certificateExpiresAt: rfc3339(kept.leaf.notAfterMs), ...cleared });
  }
  const distrust = whyNotTrusted(cluster.observation, ca);
  return distrust === null ? { kind: "issue", source, ca } : report(distrust);
}

function reportInForce(facts: ReachedFacts, fields: RaftUserStatus): UserStep {
  const { user, cluster, leader } = facts;
  const secretName = secretNameOf(user);
  const limits = limitsInForce(user, cluster.observation.cluster);
  const storedBytes = reportedBytes(user.status?.storedBytes, leader.stored.storedBytes, limits);
  const rotationID = rotationForUsers(cluster.observation.cluster);
  const capped = Object.entries(user.spec.limits ?? {}).flatMap(([name, value]) =>
    Object.entries(limits).some((limit) => isDeepStrictEqual(limit, [name, value])) ? [] : [name],
  );
  const isNamed = ownersEntry(user, cluster.observation.cluster)?.maxLimits !== undefined;
  const cap = isNamed ? "spec.auth.tenants" : "spec.auth.maxLimits";
  const note = capped.length === 0 ? "" : `; ${cap} of the cluster lowers ${capped.join(", ")}`;
  const warning = passwordWarning(facts);
  const message = `the credentials are in ${facts.secretPlace}${note}${lifetimeNote(facts)}`;
  return {
    kind: "report",
    verdict: whyStandby(facts) ??
      whySuspended(facts) ??
      whyNotIsolated(facts) ?? {
        reason: "Ready",
        message: warning === null ? message : `${message}; warning: ${warning}`,
      },
    ...(warning === null ? {} : { warning }),
    fields: {
      ...fields,
      secretName,
      limits,
      ...(storedBytes === null ? {} : { storedBytes }),
      ...(rotationID === null ? {} : { rotationID }),
    },
  };
}

/** A standby that shares its primary's credentials refuses nothing, because no user changes. */
function whyStandby({ user, cluster }: ReachedFacts): UserVerdict | null {
  const { observation } = cluster;
  const isShared = observation.cluster.spec.tls?.client?.otherSiteSecretName !== undefined;
  const isTarget = leaderOf(assignedPods(observation))?.node.closedAs === "target";
  return isShared && isTarget ? closedVerdict(user, cluster) : null;
}

function whySuspended({ user, cluster, leader }: ReachedFacts): UserVerdict | null {
  if (ownersEntry(user, cluster.observation.cluster)?.suspend !== true) {
    return null;
  }
  return leader.stored.closedAs === "suspended"
    ? {
        reason: "Suspended",
        message:
          "the cluster's owner has suspended this tenant in spec.auth.tenants; its keys are kept",
      }
    : { reason: "Waiting", message: "the tenant will be suspended as soon as it is open" };
}

/** Invisible characters stay in the password, because its clients may already be sending them. */
function passwordWarning({ user, chosenPassword }: ReachedFacts): string | null {
  const ends = describeInvisibleEnds(passwordIn(chosenPassword));
  return ends === null
    ? null
    : `the password in the Secret ${user.spec.authentication.passwordSecretName} ${ends}, which clients must send as part of it: save it as plain UTF-8 without that, unless it is intended`;
}

function lifetimeNote({ user, cluster }: ReachedFacts): string {
  const wantedDays = user.spec.authentication.certificateDays;
  const days = certificateLifeMs(user, cluster.observation.cluster) / DAY_MS;
  return wantedDays === undefined || wantedDays === days
    ? ""
    : `; spec.auth.maxCertificateDays of the cluster lowers certificateDays from ${wantedDays} to ${days}`;
}

function planDeletion(facts: UserFacts, { isLastChance }: UserPlanContext): UserStep {
  const { user, cluster } = facts;
  if (user.metadata.finalizers?.includes(FINALIZER) !== true) {
    return { kind: "nothing" };
  }
  // If the RaftUser has no `status.credentials`, the user was never created in the cluster, unless
  // this is a copy.
  const wasCreated = user.status?.credentials !== undefined || originalOf(user) !== null;
  if (!wasCreated || cluster.kind === "missing") {
    return { kind: "release", problem: null };
  }
  const reached = reach(facts);
  if (reached.kind === "reached") {
    const isKept = user.spec.retentionPolicy.whenDeleted === "Retain";
    const keyPrefix = isKept ? null : keyPrefixOf(user);
    return { kind: "remove", target: reached.facts.leader.target, keyPrefix };
  }
  const { reason, message } = reached.verdict;
  if (isLastChance || reason === "NotSupported") {
    return { kind: "release", problem: message };
  }
  return report({ reason, message: `the user cannot be deleted yet: ${message}` });
}
