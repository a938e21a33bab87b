import { isDeepStrictEqual } from "node:util";
import { describeInvisibleEnds } from "../../utils/invisible-ends.ts";
import { DAY_MS, WARNING } from "../../tls/expiry.ts";
import { FINALIZER } from "../crd/api-types.ts";
import { COPY_WAIT_TEXT, mayBeIncomplete, originalOf } from "../crd/record.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { rotationForUsers } from "../crd/rotation.ts";
import { ownersEntry } from "../crd/tenant-rules.ts";
import type { ManagedUser } from "../admin/user-admin.ts";
import {
  certificateLifeMs,
  keptCertificate,
  ownSecret,
  passwordIn,
  passwordOf,
  isDerived,
  recordAt,
  recordOf,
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
  whyUnreadable,
  withNote,
} from "./judge-user.ts";
import { limitsInForce, managedUserOf } from "./managed-user.ts";
import {
  type CredentialsRecord,
  keyPrefixOf,
  type RaftUserStatus,
  secretNameOf,
  userNameOf,
} from "./raft-user.ts";
import { copiedPasswordOf, isCopied, whyPasswordIsHeld } from "./copied-password.ts";
import { planWithdrawal } from "./plan-withdrawal.ts";
import { planWithholding } from "./standby-rights.ts";
import { awaitsSuspension, dueSuspension, withClosure } from "./tenant-closure.ts";
import { lostFence, planFence, type TriedFence, whyFenceIsMissing } from "./tenant-fence.ts";
import { isStandby, sharesCertificates, type UserFacts } from "./user-facts.ts";
import { buildUserSecret, type Login } from "./user-secret.ts";
import { report, type UserStep } from "./user-step.ts";
import { reportedBytes } from "./user-status.ts";
import { isNameOnly, planRevocation, whyMoreThanName } from "./name-only.ts";

export interface UserPlanContext extends TriedFence {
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
  /** It is set once this reconcile has taken the step `applyRules`. */
  readonly rules?: { readonly refusal: string | null };
  /** It is set once the cluster has refused the whole user in this reconcile. */
  readonly refusal?: UserVerdict;
}

/** Decides the next step for a RaftUser. Has no side effects. */
export function planUser(facts: UserFacts, context: UserPlanContext): UserStep {
  const { user } = facts;
  if (user.metadata.deletionTimestamp !== undefined || context.isLastChance) {
    return planDeletion(facts, context);
  }
  const step = planOwnStep(facts, context);
  const reached = reach(facts);
  if (reached.kind === "blocked") {
    return step;
  }
  const fenceStep = planFence(reached.facts, context);
  if (fenceStep !== null) {
    return fenceStep;
  }
  // A suspension comes after the steps that may take access away, and before any new credentials.
  const isLate =
    ["writeSecret", "issue", "report"].includes(step.kind) ||
    (step.kind === "putUser" && reached.facts.leader.stored.isLocked === true);
  if (isLate && context.rules === undefined && dueSuspension(reached.facts) !== null) {
    return { kind: "applyRules" };
  }
  if (step.kind !== "record" && step.kind !== "report") {
    return step;
  }
  const copiedPassword = copiedPasswordOf(reached.facts);
  const fields = { ...step.fields, ...(copiedPassword && { copiedPassword }) };
  const refusal = context.rules?.refusal ?? null;
  return step.kind === "record"
    ? { ...step, fields }
    : { ...step, fields, verdict: withClosure(step.verdict, reached.facts, refusal) };
}

function planOwnStep(facts: UserFacts, context: UserPlanContext): UserStep {
  const { user } = facts;
  const obstacle =
    whyUnreadable(facts) ??
    whyNotAllowed(facts) ??
    whyMoreThanName(facts) ??
    whyNoPassword(facts) ??
    whyCopyWaits(facts, context.nowMs);
  const reached = reach(facts);
  if (reached.kind === "reached" && hasLostPassword(reached.facts, context.nowMs)) {
    return { kind: "revokeLost", credentials: recordOf(facts, context.nowMs, { revokes: true }) };
  }
  if (obstacle !== null) {
    // A user that a mirror has copied can log in already, so a deletion has to remove it.
    const isAdmitted = obstacle.reason === "NoPassword" && reached.kind === "reached";
    const needsFinalizer = isAdmitted && isCopied(copiedPasswordOf(reached.facts));
    return needsFinalizer && user.metadata.finalizers?.includes(FINALIZER) !== true
      ? { kind: "addFinalizer" }
      : planWithdrawal(facts, obstacle, context.nowMs);
  }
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
  return planRecorded(reached.facts, record, context);
}

/** Decides the next step once the status says which credentials are valid. */
function planRecorded(
  facts: ReachedFacts,
  record: CredentialsRecord,
  context: UserPlanContext,
): UserStep {
  const {
    user,
    cluster: { observation },
    leader: { target, stored },
  } = facts;
  const { nowMs, refusal } = context;
  const password = passwordOf(facts, record, context.newPassword);
  const wanted = { record, password, nowMs, isSuspensionRefused: Boolean(context.rules?.refusal) };
  if (isNameOnly(facts)) {
    return planRevocation(facts, record, nowMs) ?? planSecret(facts, wanted);
  }
  const obstacle = whyPasswordIsHeld(facts) ?? refusal;
  // Without `login`, only a refusal shows that the mirror copies the users too.
  const isCopied =
    stored.login !== undefined ||
    obstacle?.reason === "ClusterClosed" ||
    obstacle?.reason === "PasswordOutdated";
  if (isStandby(observation, stored) && isCopied) {
    return planAtStandby(facts, wanted);
  }
  if (obstacle !== undefined) {
    return obstacle.reason === "ClusterClosed"
      ? report(obstacle)
      : planWithdrawal(facts, obstacle, nowMs);
  }
  const { cluster } = observation;
  const { changeCommand: command, owner } = facts;
  // A tenant can only be closed once it exists, so until then its user gets no credentials.
  const isLocked =
    lostFence(facts) !== null || (awaitsSuspension(facts) && !wanted.isSuspensionRefused);
  const managed = {
    ...managedUserOf(user, { cluster, record, password, command }),
    ...(owner && { owner }),
    ...(isLocked && { password: null, isLocked }),
  };
  // Since the user was sent, a cap may have come and gone, or a restore may have locked it.
  const isStored =
    isDeepStrictEqual(stored.declared?.limits, managed.limits) &&
    (isLocked || stored.isLocked !== true);
  if (!isStored || !context.wasPut(managed)) {
    return { kind: "putUser", target, user: managed };
  }
  const unfenced = whyFenceIsMissing(facts, context);
  return unfenced === null ? planSecret(facts, wanted) : report(unfenced);
}

/**
 * A standby cannot change its users, but still gets their Secrets, so that clients can be prepared.
 * A Secret does not change at the promotion, because it depends only on the recorded credentials,
 * which already respect the copied user's revocations.
 */
function planAtStandby(facts: ReachedFacts, wanted: WantedSecret): UserStep {
  const step = planSecret(facts, wanted);
  if (step.kind !== "report") {
    return step;
  }
  const verdict = ["Ready", "Waiting"].includes(step.verdict.reason)
    ? withNote(closedVerdict(facts.user, "target"), step.verdict.message)
    : step.verdict;
  const held = whyPasswordIsHeld(facts);
  return { ...step, verdict: held === null ? verdict : withNote(verdict, held.message) };
}

/**
 * Whether the Secret with a generated password has been deleted or emptied. People do that because
 * the password has leaked, so it gets no day of grace. A standby has nothing to revoke, because the
 * password in force there is its primary's. A new generation is recorded first.
 */
function hasLostPassword(facts: ReachedFacts, nowMs: number): boolean {
  const { user, cluster, leader } = facts;
  const { type, passwordSecretName, generation } = user.spec.authentication;
  return (
    type === "Password" &&
    passwordSecretName === undefined &&
    user.status?.secretName === secretNameOf(user) &&
    user.status.credentials?.generation === generation &&
    passwordIn(ownSecret(facts)?.texts["password"]) === "" &&
    whyUnreadable(facts) === null &&
    whyCopyWaits(facts, nowMs) === null &&
    !isStandby(cluster.observation, leader.stored)
  );
}

/** Without its Secret, a copy of a RaftUser would get new credentials, and revoke the old ones. */
function whyCopyWaits({ user, secret }: UserFacts, nowMs: number): UserVerdict | null {
  return originalOf(user) !== null && secret === null && mayBeIncomplete(user, nowMs)
    ? {
        reason: "Waiting",
        message: `waiting for the Secret ${secretNameOf(user)}: ${COPY_WAIT_TEXT}`,
      }
    : null;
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

interface WantedSecret {
  readonly record: CredentialsRecord;
  readonly password: string | null;
  readonly nowMs: number;
  readonly isSuspensionRefused: boolean;
}

function planSecret(facts: ReachedFacts, wanted: WantedSecret): UserStep {
  const { user, secret } = facts;
  // A tenant (a user confined to its own key prefix) gets its first credentials only once the
  // cluster requires authentication. In another mode, its keys would be stored without that prefix.
  const isFirst = user.status?.secretName === undefined && secret === null;
  const obstacle = whySecretIsTaken(facts) ?? (isFirst ? whyNotIsolated(facts) : null);
  if (obstacle !== null) {
    return report(obstacle);
  }
  if (isFirst && dueSuspension(facts) === "begin") {
    const reason = wanted.isSuspensionRefused ? "Refused" : "Waiting";
    return report({ reason, message: "the Secret is written once the tenant is suspended" });
  }
  return planWithholding(facts, wanted.record) ?? planLogin(facts, wanted);
}

function planLogin(facts: ReachedFacts, { record, password, nowMs }: WantedSecret): UserStep {
  const { user, secret, cluster } = facts;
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
  const isNamed = ownersEntry(user.metadata, cluster.observation.cluster)?.maxLimits !== undefined;
  const cap = isNamed ? "spec.auth.tenants" : "spec.auth.maxLimits";
  const note = capped.length === 0 ? "" : `; ${cap} of the cluster lowers ${capped.join(", ")}`;
  const warning = passwordWarning(facts);
  const message = `the credentials are in ${facts.secretPlace}${note}${lifetimeNote(facts)}`;
  return {
    kind: "report",
    verdict: whyStandby(facts) ??
      whyNotIsolated(facts) ?? {
        reason: "Ready",
        message: warning === null ? message : `${message}; warning: ${warning}`,
      },
    ...(warning === null ? {} : { warning }),
    fields: {
      ...fields,
      secretName,
      metricsID: leader.stored.metricsId ?? userNameOf(user),
      limits,
      ...(storedBytes === null ? {} : { storedBytes }),
      ...(rotationID === null ? {} : { rotationID }),
    },
  };
}

/** A standby that shares its primary's credentials refuses nothing, because no user changes. */
function whyStandby({ user, cluster, leader }: ReachedFacts): UserVerdict | null {
  return sharesCertificates(cluster) && isStandby(cluster.observation, leader.stored)
    ? closedVerdict(user, "target")
    : null;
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

function planDeletion(facts: UserFacts, { isLastChance, nowMs }: UserPlanContext): UserStep {
  const { user, cluster } = facts;
  if (user.metadata.finalizers?.includes(FINALIZER) !== true) {
    return { kind: "nothing" };
  }
  // If the RaftUser has no `status.credentials`, the user was never created in the cluster, unless
  // the RaftUser or its user is a copy.
  const { credentials, copiedPassword = null } = user.status ?? {};
  const wasCreated =
    credentials !== undefined || isCopied(copiedPassword) || originalOf(user) !== null;
  if (!wasCreated || cluster.kind === "missing") {
    return { kind: "release", problem: null };
  }
  const reached = reach(facts);
  if (reached.kind === "reached" && isNameOnly(facts)) {
    const step = planRevocation(reached.facts, recordOf(facts, nowMs, { revokes: true }), nowMs);
    return step?.kind === "revokeName"
      ? { ...step, releases: true }
      : { kind: "release", problem: step?.verdict.message ?? null };
  }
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
