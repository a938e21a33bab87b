import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Logger } from "../../utils/logger.ts";
import { type Admission, admissionVersion } from "../crd/admission.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { activeRestore } from "../crd/restore.ts";
import { type AdminApi, AdminError } from "../admin/admin-client.ts";
import type { UserStanding } from "../facts/admission-host.ts";
import type { UserOutcome } from "../facts/restore-host.ts";
import type { ManagedUser } from "../admin/user-admin.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { usersEpoch } from "./managed-user.ts";
import { certificateLifeMs, createPassword, issueCertificate } from "./credentials.ts";
import { refusalOf, type UserVerdict, whyClosed, withNote } from "./judge-user.ts";
import { CALL_DEADLINE_MS, lookAtUser, type LookDependencies } from "./look-at-user.ts";
import { planUser, type UserPlanContext } from "./plan-user.ts";
import { clusterKeyOf, keyPrefixOf, type RaftUser, userNameOf } from "./raft-user.ts";
import type { RulesReconciler } from "./rules-reconciler.ts";
import type { TriedFence } from "./tenant-fence.ts";
import type { UserStep } from "./user-step.ts";
import type { UserFacts } from "./user-facts.ts";
import { buildUserSecret } from "./user-secret.ts";
import { eventOf, isPassing, normalEvent, statusWith } from "./user-status.ts";

/**
 * How often a ready user is reconciled on Kubernetes. The operator may not watch Secrets, so a
 * deleted Secret can be missing for this long.
 */
const STEADY_MS = 60_000;
const WAITING_MS = 3000;
/**
 * How often a RaftUser is reconciled once it has not been ready for five minutes (`PATIENCE_MS`).
 */
const BLOCKED_MS = 20_000;
const PATIENCE_MS = 300_000;
/**
 * How often an unchanged user is sent to its cluster again, in case the cluster was restored to an
 * earlier state.
 */
const PUT_EVERY_MS = 600_000;
/**
 * How long the previous password stays valid after a change, so that programs have time to read the
 * new one. A revocation ends it at once.
 */
const PASSWORD_OVERLAP_MS = 24 * 3_600_000;
const STEPS_MAX = 14;
const ALREADY_EXISTS: number = RPC_CODE.ALREADY_EXISTS;

export interface UserReconcilerDependencies extends LookDependencies {
  readonly rules: Pick<RulesReconciler, "applyTo">;
  readonly admin: Pick<AdminApi, "status">;
  readonly logger: Logger;
  /** Unix time in milliseconds. */
  readonly nowMs: () => number;
  /**
   * Called when a user has been created in a cluster, because a change of its authentication mode
   * may be waiting for that.
   */
  readonly onCreated: (cluster: ClusterKey) => void;
}

type Report = Extract<UserStep, { kind: "report" }>;
type LastStep = Extract<UserStep, { kind: "report" | "nothing" }>;
type Change = Exclude<UserStep, LastStep | { kind: "applyRules" }>;
/** What one reconcile has already tried, so that a failure does not hold up its other steps. */
type Tried = {
  -readonly [Name in "rules" | "refusal" | keyof TriedFence]?: NonNullable<UserPlanContext[Name]>;
} & { freshLook?: true };

/**
 * Makes a user in a Raft cluster, and the Secret with its credentials, match a RaftUser. It
 * executes one step at a time, and reads the current state again after each.
 */
export class UserReconciler implements Reconciler {
  readonly #dependencies: UserReconcilerDependencies;
  /**
   * For each RaftUser, a hash of the user definition that was last sent to its Raft cluster, so
   * that an unchanged user is not sent in every reconcile. If an entry is lost, the user is merely
   * sent once more.
   */
  readonly #put = new Map<string, { readonly digest: string; readonly atMs: number }>();
  /** For each RaftUser, the cluster and admission in which it was last put in force or refused. */
  readonly #handled = new Map<
    string,
    {
      readonly id: string | undefined;
      readonly admission: string;
      readonly isRefused: boolean;
      readonly hasCredentials: boolean;
    }
  >();

  /**
   * The passwords that are not in their Secrets yet. If one is lost, the cluster merely gets
   * another, and no client has ever seen the first.
   */
  readonly #passwords = new Map<string, { readonly of: string; readonly password: string }>();

  constructor(dependencies: UserReconcilerDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns what the report of a restore in place says about this user. */
  outcomeOf(user: ClusterKey, { status }: RaftCluster): UserOutcome {
    const last = this.#handled.get(keyText(user));
    const isHandled = last?.id === status?.clusterID;
    return { isHandled, isRefused: isHandled && last?.isRefused === true };
  }

  /** Says whether an admission of clients has to wait for this user, or to lock it. */
  standingOf(user: ClusterKey, admission: Admission): Omit<UserStanding, "name"> {
    const last = this.#handled.get(keyText(user));
    const isHandled = last?.admission === admissionVersion(admission);
    // With a record of its credentials, even a broken RaftUser has had its revocation carried out.
    return { isHandled, isVouchedFor: isHandled && last.hasCredentials && !last.isRefused };
  }

  async reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }> {
    const tried: Tried = {};
    for (let steps = 0; steps < STEPS_MAX; steps += 1) {
      const user = await this.#dependencies.host.readUser(key, signal);
      if (user === null) {
        this.#put.delete(keyText(key));
        this.#handled.delete(keyText(key));
        this.#passwords.delete(keyText(key));
        return { requeueAfterMs: null };
      }
      const last = await this.#advance(user, tried, signal).catch(reportRefusal);
      if (last?.kind === "nothing") {
        return { requeueAfterMs: BLOCKED_MS };
      }
      if (last !== null) {
        return { requeueAfterMs: await this.#report(user, last, signal) };
      }
    }
    this.#dependencies.logger.warn("reconcile did not settle", { user: keyText(key) });
    return { requeueAfterMs: BLOCKED_MS };
  }

  /**
   * Releases RaftUsers whose namespace is being deleted, before the operator loses its
   * permissions there. Each user is deleted from its cluster if that responds now, and its
   * finalizer is removed in any case.
   */
  async releaseAll(keys: readonly ClusterKey[], signal: AbortSignal): Promise<void> {
    await Promise.all(
      keys.map(async (key) => {
        const user = await this.#dependencies.host.readUser(key, signal);
        const facts = user && (await lookAtUser(user, this.#dependencies, signal));
        const step = facts && this.#plan(facts, { isLastChance: true });
        if (
          facts !== null &&
          (step?.kind === "remove" || step?.kind === "revokeName" || step?.kind === "release")
        ) {
          const problem = (await this.#attempt(facts, step, signal))?.verdict.message;
          if (problem !== undefined) {
            await this.#act(facts, { kind: "release", problem }, signal);
          }
        }
      }),
    );
  }

  /** Executes the next change and returns null, or returns the step that ends the reconcile. */
  async #advance(user: RaftUser, tried: Tried, signal: AbortSignal): Promise<LastStep | null> {
    const facts = await lookAtUser(user, this.#dependencies, signal);
    const step = this.#plan(facts, { ...tried, isLastChance: false });
    // The cached state of the cluster does not show that its own Secrets were deleted as well.
    if (replacesLostSecret(step, facts) && tried.freshLook !== true) {
      tried.freshLook = true;
      this.#dependencies.clusters.forget(clusterKeyOf(user));
      return null;
    }
    if (step.kind === "applyRules") {
      const { rules } = this.#dependencies;
      tried.rules = { refusal: await rules.applyTo(clusterKeyOf(user), user.metadata, signal) };
      return null;
    }
    const last =
      step.kind === "report" || step.kind === "nothing"
        ? step
        : await this.#attempt(facts, step, signal);
    if (step.kind === "recordFence") {
      tried.recordedFence = { fence: step.fence };
      return null;
    }
    if (step.kind === "raiseFence" && last?.kind === "report" && !isPassing(last.verdict.reason)) {
      tried.fenceRefusal = last.verdict.message;
      return null;
    }
    if (
      step.kind === "putUser" &&
      step.user.isLocked !== true &&
      last?.kind === "report" &&
      !isPassing(last.verdict.reason)
    ) {
      tried.refusal = last.verdict;
      return null;
    }
    const reason = last?.kind === "report" ? last.verdict.reason : "Waiting";
    if (facts.cluster.kind === "found" && !isPassing(reason) && reason !== "ClusterPaused") {
      const id = facts.cluster.observation.cluster.status?.clusterID;
      const isRefused = reason === "Refused" || reason === "NameTaken";
      const admission = admissionVersion(facts.cluster.observation.admission);
      const hasCredentials = user.status?.credentials !== undefined;
      this.#handled.set(keyText(user.metadata), { id, admission, isRefused, hasCredentials });
    }
    return last;
  }

  #plan(facts: UserFacts, known: Tried & { readonly isLastChance: boolean }): UserStep {
    const nowMs = this.#dependencies.nowMs();
    const last = this.#put.get(keyText(facts.user.metadata));
    const wasPut = (user: ManagedUser): boolean =>
      last?.digest === digestOf(facts, user) && nowMs - last.atMs < PUT_EVERY_MS;
    const newPassword = this.#passwordsOf(facts.user);
    return planUser(facts, { nowMs, wasPut, newPassword, ...known });
  }

  #passwordsOf({ metadata }: RaftUser): UserPlanContext["newPassword"] {
    return ({ generation, validFrom }) => {
      const of = `${metadata.uid} ${generation} ${validFrom}`;
      const known = this.#passwords.get(keyText(metadata));
      const password = known?.of === of ? known.password : createPassword();
      this.#passwords.set(keyText(metadata), { of, password });
      return password;
    };
  }

  /**
   * Executes one step of a RaftUser's reconcile. Returns null on success, or a description of the
   * failure for the RaftUser's status.
   */
  async #attempt(facts: UserFacts, step: Change, signal: AbortSignal): Promise<Report | null> {
    try {
      await this.#act(facts, step, signal);
      return null;
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof AdminError) {
        this.#dependencies.clusters.forget(clusterKeyOf(facts.user));
        const refusal = refusalOf(error);
        const verdict =
          step.kind === "restrict" && refusal !== null
            ? withNote(step.obstacle, `until then, it keeps its limits and ranges: ${refusal}`)
            : (whyClosed(error, facts) ?? verdictOf(error, facts.user));
        return { kind: "report", verdict };
      }
      return reportRefusal(error);
    }
  }

  async #act(facts: UserFacts, step: Change, signal: AbortSignal): Promise<void> {
    const { host, users, nowMs, logger } = this.#dependencies;
    const { user } = facts;
    switch (step.kind) {
      case "addFinalizer":
        return await host.setFinalizer(user, true, signal);
      case "record":
        return await host.writeStatus(user, { ...user.status, ...step.fields }, signal);
      case "recordFence": {
        const { fence: _before, ...status } = user.status ?? {};
        const { fence } = step;
        return await host.writeStatus(user, { ...status, ...(fence && { fence }) }, signal);
      }
      case "raiseFence": {
        await users.fenceTenant(step.target, step, { deadlineMs: CALL_DEADLINE_MS, signal });
        const message =
          "the tenant had moved away before its cluster was restored, so it is fenced again";
        return host.recordEvent(user, normalEvent("FenceRestored", message));
      }
      case "revokeLost": {
        const { secretName, ...status } = user.status ?? {};
        await host.writeStatus(user, { ...status, credentials: step.credentials }, signal);
        const message = `the Secret ${secretName} was deleted or has lost its password, so that password is revoked, and the user gets a new one`;
        return host.recordEvent(user, normalEvent("PasswordLost", message));
      }
      case "putUser":
        return await this.#putUser(facts, step, signal);
      case "revokeName":
        await this.#revokeName(user, step, signal);
        return step.releases === true ? await host.setFinalizer(user, false, signal) : undefined;
      case "writeSecret":
        await host.writeSecret(facts, step.secret, signal);
        return void this.#passwords.delete(keyText(user.metadata));
      case "restrict": {
        this.#put.delete(keyText(user.metadata));
        const options = { deadlineMs: CALL_DEADLINE_MS, signal };
        return await users.restrictUser(step.target, step.restriction, options);
      }
      case "issue": {
        const { source, ca } = step;
        const lifeMs = certificateLifeMs(user, source.cluster.observation.cluster);
        const signing = { ca, record: source.record, nowMs: nowMs(), lifeMs };
        const login = await issueCertificate(user, signing);
        return await host.writeSecret(facts, buildUserSecret(source, login), signal);
      }
      case "remove":
        await this.#remove(facts, step, signal);
        return await this.#act(facts, { kind: "release", problem: null }, signal);
      case "release": {
        if (step.problem !== null) {
          const about = { user: keyText(user.metadata), problem: step.problem };
          logger.warn("a deleted RaftUser may still be in its cluster", about);
        }
        return await host.setFinalizer(user, false, signal);
      }
      default:
        return assertNever(step);
    }
  }

  async #putUser(
    facts: UserFacts,
    { target, user }: Extract<UserStep, { kind: "putUser" }>,
    signal: AbortSignal,
  ): Promise<void> {
    const { host, users, nowMs, onCreated } = this.#dependencies;
    const before = facts.leader.kind === "answered" ? facts.leader.stored : null;
    const previousUntilMs = nowMs() + PASSWORD_OVERLAP_MS;
    const put = { user, previousUntilMs, usersCopy: before?.usersCopy };
    const key = keyText(facts.user.metadata);
    // Forget which user definition was last sent to the cluster before sending the new one. If this
    // call gets no response it may still take effect, and the remembered definition would then be
    // wrong.
    this.#put.delete(key);
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    await users.putUser(target, put, options).catch(async (error: unknown) => {
      if (!isRestoredAsAnother(facts, error)) {
        throw error;
      }
      // The user of the backup is disabled, and its deletion keeps its keys.
      await users.deleteUser(target, user.name, options);
      await users.putUser(target, put, options);
    });
    this.#put.set(key, { digest: digestOf(facts, user), atMs: nowMs() });
    if (before?.exists !== true) {
      host.recordEvent(facts.user, normalEvent("UserCreated", `created the user ${user.name}`));
      onCreated(clusterKeyOf(facts.user));
    } else if (before.validFromMs < user.validFromMs) {
      host.recordEvent(
        facts.user,
        normalEvent("CredentialsRevoked", "all earlier credentials are revoked"),
      );
    }
  }

  async #revokeName(
    user: RaftUser,
    { targets, revoked }: Extract<UserStep, { kind: "revokeName" }>,
    signal: AbortSignal,
  ): Promise<void> {
    const { host, admin, clusters } = this.#dependencies;
    const options = { deadlineMs: CALL_DEADLINE_MS, signal, revokedNames: { names: [revoked] } };
    await Promise.all(targets.map((target) => admin.status(target, options)));
    clusters.forget(clusterKeyOf(user));
    host.recordEvent(
      user,
      normalEvent("CredentialsRevoked", "all earlier credentials are revoked"),
    );
  }

  async #remove(
    { user, owner }: UserFacts,
    { target, keyPrefix }: Extract<UserStep, { kind: "remove" }>,
    signal: AbortSignal,
  ): Promise<void> {
    const { host, users } = this.#dependencies;
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    const prefix = keyPrefixOf(user);
    const claim = { ...options, keyPrefix: prefix, owner };
    const { isForeign } = await users.deleteUser(target, userNameOf(user), claim);
    // A team must not be able to delete the keys of a former namespace with the same name.
    const isKept = keyPrefix === null || isForeign;
    if (!isKept) {
      await users.deleteKeys(target, keyPrefix, options);
    }
    const why = isForeign ? ", because they may be another team's" : "";
    const keys = isKept ? `; its keys stay below ${prefix}${why}` : " and its keys";
    const message = `deleted the user ${userNameOf(user)}${prefix === null ? "" : keys}`;
    host.recordEvent(user, normalEvent("UserDeleted", message));
  }

  /**
   * Writes the `Ready` condition to the RaftUser's status and records an event for it. Returns the
   * delay in milliseconds until the next reconcile.
   */
  async #report(user: RaftUser, report: Report, signal: AbortSignal): Promise<number> {
    const { host } = this.#dependencies;
    const nowMs = this.#dependencies.nowMs();
    const status = statusWith(user, report, nowMs);
    if (!isDeepStrictEqual(status, user.status)) {
      await host.writeStatus(user, status, signal);
      const event = eventOf(user, report);
      if (event !== null) {
        host.recordEvent(user, event);
      }
    }
    // A copy that was restored with its status stays a copy until its Secret has been seen.
    if (report.fields?.secretName !== undefined) {
      await host.keepRecord?.(user, signal);
    }
    // When a closed cluster is opened, the watch on RaftClusters queues its users at once.
    if (["Ready", "ClusterClosed"].includes(report.verdict.reason)) {
      return STEADY_MS;
    }
    const sinceMs = Date.parse(status.conditions?.[0]?.lastTransitionTime ?? "");
    return nowMs - sinceMs < PATIENCE_MS ? WAITING_MS : BLOCKED_MS;
  }
}

/** Whether a restore in place has just brought back this user with another kind of access. */
function isRestoredAsAnother({ cluster }: UserFacts, error: unknown): boolean {
  return (
    cluster.kind === "found" &&
    activeRestore(cluster.observation.cluster) !== null &&
    cluster.observation.cluster.status?.restore?.clusterID ===
      cluster.observation.cluster.status?.clusterID &&
    error instanceof AdminError &&
    error.message.includes(", and cannot become ")
  );
}

/** Describes a request that the host has refused for the RaftUser's status, and throws all else. */
function reportRefusal(error: unknown): Report {
  if (error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code)) {
    return { kind: "report", verdict: { reason: "Refused", message: error.message } };
  }
  throw error;
}

/**
 * Returns a hash by which the operator recognizes that it has already sent this user definition to
 * the cluster. A leader of a newer release gets it again, because it may store more of it.
 */
function digestOf({ cluster, leader }: UserFacts, user: ManagedUser): string {
  const seen = cluster.kind === "found" ? cluster.observation : null;
  const stored = leader.kind === "answered" ? leader.stored : null;
  const id = seen && [usersEpoch(seen.cluster, stored), leaderOf(assignedPods(seen))?.node.version];
  return createHash("sha256")
    .update(JSON.stringify([id, admissionVersion(seen?.admission), user]))
    .digest("hex");
}

/**
 * Converts a failed call to the leader's admin API to a reason and message for the RaftUser's
 * `Ready` condition. The details of an unreachable leader are left out, because they differ each
 * time and each change would be a status write.
 */
function verdictOf({ detail, message }: AdminError, user: RaftUser): UserVerdict {
  if (detail.code === "UNREACHABLE") {
    return { reason: "ClusterUnavailable", message: "the cluster's leader does not answer" };
  }
  return detail.code === "REFUSED" && detail.grpcCode === ALREADY_EXISTS
    ? {
        reason: "NameTaken",
        message: `the user ${userNameOf(user)} already exists, and was created by a client: delete it with etcdctl user delete, or give the RaftUser another name`,
      }
    : { reason: "Refused", message };
}

function replacesLostSecret({ kind }: UserStep, { user, secret }: UserFacts): boolean {
  const isLost = secret === null && user.status?.secretName !== undefined;
  return kind === "revokeLost" || (isLost && (kind === "issue" || kind === "writeSecret"));
}
