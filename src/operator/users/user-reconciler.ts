import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Logger } from "../../utils/logger.ts";
import { type ClusterEvent, FINALIZER } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { AdminError } from "../facts/admin-client.ts";
import type { ManagedUser } from "../facts/user-admin.ts";
import type { EventSubject } from "../kube-runtime/event-recorder.ts";
import { RAFT_USERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { ObjectRef } from "../kube-runtime/kube-object.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { setFinalizer } from "../kube-runtime/finalizer.ts";
import type { EventReason } from "../crd/reasons.ts";
import { usersEpoch } from "./managed-user.ts";
import { certificateLifeMs, issueCertificate } from "./credentials.ts";
import { type UserVerdict, whyClosed } from "./judge-user.ts";
import {
  CALL_DEADLINE_MS,
  lookAtUser,
  type LookDependencies,
  type UserFacts,
} from "./look-at-user.ts";
import { planUser, type UserStep } from "./plan-user.ts";
import {
  clusterKeyOf,
  keyPrefixOf,
  type RaftUser,
  type RaftUserStatus,
  secretNameOf,
  userNameOf,
} from "./raft-user.ts";
import {
  buildUserSecret,
  hasController,
  type Login,
  type SecretSource,
  withoutOwner,
} from "./user-secret.ts";
import { eventOf, statusWith } from "./user-status.ts";

/**
 * How often a ready user is reconciled. The operator may not watch Secrets, so a deleted Secret can
 * be missing for this long.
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
 * new one.
 */
const PASSWORD_OVERLAP_MS = 24 * 3_600_000;
const STEPS_MAX = 10;
const ALREADY_EXISTS: number = RPC_CODE.ALREADY_EXISTS;

export interface UserReconcilerDependencies extends LookDependencies {
  readonly events: { record(subject: EventSubject, event: ClusterEvent): void };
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
type Change = Exclude<UserStep, { kind: "report" | "nothing" }>;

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
  /**
   * For each RaftUser, the uid of its Secret if the API server has forbidden restoring that
   * Secret's owner reference.
   */
  readonly #refusedOwners = new Map<string, string>();

  constructor(dependencies: UserReconcilerDependencies) {
    this.#dependencies = dependencies;
  }

  async reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }> {
    for (let steps = 0; steps < STEPS_MAX; steps += 1) {
      const facts = await lookAtUser(key, this.#dependencies, signal);
      if (facts === null) {
        this.#put.delete(keyText(key));
        this.#refusedOwners.delete(keyText(key));
        return { requeueAfterMs: null };
      }
      const step = this.#plan(facts, { isLastChance: false });
      if (step.kind === "nothing") {
        return { requeueAfterMs: BLOCKED_MS };
      }
      const report = step.kind === "report" ? step : await this.#attempt(facts, step, signal);
      if (report !== null) {
        return { requeueAfterMs: await this.#report(facts.user, report, signal) };
      }
    }
    this.#dependencies.logger.warn("reconcile did not settle", { user: keyText(key) });
    return { requeueAfterMs: BLOCKED_MS };
  }

  /**
   * Releases the RaftUsers of a namespace that is being deleted, before the operator loses its
   * permissions there. Each user is deleted from its cluster if that responds now, and its
   * finalizer is removed in any case.
   */
  async releaseAll(namespace: string, signal: AbortSignal): Promise<void> {
    const { items } = await this.#dependencies.client.list(RAFT_USERS, { namespace }, signal);
    const held = items.filter(({ metadata }) => metadata.finalizers?.includes(FINALIZER));
    await Promise.all(
      held.map(async ({ metadata: { name } }) => {
        const facts = await lookAtUser({ namespace, name }, this.#dependencies, signal);
        const step = facts && this.#plan(facts, { isLastChance: true });
        if (facts !== null && (step?.kind === "remove" || step?.kind === "release")) {
          const problem = (await this.#attempt(facts, step, signal))?.verdict.message;
          if (problem !== undefined) {
            await this.#act(facts, { kind: "release", problem }, signal);
          }
        }
      }),
    );
  }

  #plan(facts: UserFacts, { isLastChance }: { readonly isLastChance: boolean }): UserStep {
    const nowMs = this.#dependencies.nowMs();
    const last = this.#put.get(keyText(facts.user.metadata));
    const wasPut = (user: ManagedUser): boolean =>
      last?.digest === digestOf(facts, user) && nowMs - last.atMs < PUT_EVERY_MS;
    const isOwnerRefused = this.#isOwnerRefused(facts);
    return planUser(facts, { nowMs, wasPut, isLastChance, isOwnerRefused });
  }

  #isOwnerRefused({ user, secret }: Pick<UserFacts, "user" | "secret">): boolean {
    const refused = this.#refusedOwners.get(keyText(user.metadata));
    return secret !== null && !hasController(secret) && secret.metadata.uid === refused;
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
        return { kind: "report", verdict: whyClosed(error, facts) ?? verdictOf(error, facts.user) };
      }
      if (error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code)) {
        return { kind: "report", verdict: { reason: "Refused", message: error.message } };
      }
      throw error;
    }
  }

  async #act(facts: UserFacts, step: Change, signal: AbortSignal): Promise<void> {
    const { user } = facts;
    switch (step.kind) {
      case "addFinalizer":
        return await this.#setFinalizer(user, true, signal);
      case "record":
        return await this.#writeStatus(user, { ...user.status, ...step.fields }, signal);
      case "putUser":
        return await this.#putUser(facts, step, signal);
      case "writeSecret":
        return await this.#writeSecret(facts, step, signal);
      case "issue": {
        const { source, ca } = step;
        const nowMs = this.#dependencies.nowMs();
        const lifeMs = certificateLifeMs(user, source.observation.cluster);
        const login = await issueCertificate(user, { ca, record: source.record, nowMs, lifeMs });
        return await this.#writeSecret(facts, { source, login }, signal);
      }
      case "remove":
        await this.#remove(user, step, signal);
        return await this.#act(facts, { kind: "release", problem: null }, signal);
      case "release": {
        if (step.problem !== null) {
          const about = { user: keyText(user.metadata), problem: step.problem };
          this.#dependencies.logger.warn("a deleted RaftUser may still be in its cluster", about);
        }
        return await this.#setFinalizer(user, false, signal);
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
    const { users, nowMs, onCreated } = this.#dependencies;
    const put = { user, previousUntilMs: nowMs() + PASSWORD_OVERLAP_MS };
    const key = keyText(facts.user.metadata);
    // Forget which user definition was last sent to the cluster before sending the new one. If this
    // call gets no response it may still take effect, and the remembered definition would then be
    // wrong.
    this.#put.delete(key);
    await users.putUser(target, put, { deadlineMs: CALL_DEADLINE_MS, signal });
    this.#put.set(key, { digest: digestOf(facts, user), atMs: nowMs() });
    const before = facts.leader.kind === "answered" ? facts.leader.stored : null;
    if (before?.exists !== true) {
      this.#tell(facts.user, "UserCreated", `created the user ${user.name}`);
      onCreated(clusterKeyOf(facts.user));
    } else if (before.validFromMs < user.validFromMs) {
      this.#tell(facts.user, "CredentialsRevoked", "all earlier credentials are revoked");
    }
  }

  async #writeSecret(
    { user, secret }: UserFacts,
    { source, login }: { readonly source: SecretSource; readonly login: Login },
    signal: AbortSignal,
  ): Promise<void> {
    const isOwnerRefused = this.#isOwnerRefused({ user, secret });
    const owned = buildUserSecret(source, login);
    const manifest = isOwnerRefused ? withoutOwner(owned) : owned;
    const version = secret === null ? {} : { resourceVersion: secret.metadata.resourceVersion };
    const metadata = { ...manifest.metadata, ...version };
    try {
      await this.#dependencies.client.apply(SECRETS, { ...manifest, metadata }, signal);
    } catch (error) {
      const isForbidden = error instanceof HostError && error.code === "FORBIDDEN";
      if (!isForbidden || isOwnerRefused || secret === null || hasController(secret)) {
        throw error;
      }
      // The API server has forbidden adding an owner reference to the user's existing Secret. With
      // the admission plugin OwnerReferencesPermissionEnforcement, as on OpenShift, only those who
      // may delete a Secret may change its owners. Remember the refusal, so that the next step
      // writes the Secret without an owner.
      this.#refusedOwners.set(keyText(user.metadata), secret.metadata.uid);
      return;
    }
    const name = secretNameOf(user);
    if (secret === null && user.status?.secretName === name) {
      const message = `the Secret ${name} was deleted, and is written again; its earlier credentials stay valid until spec.authentication.generation changes or they expire`;
      this.#tell(user, "SecretRestored", message);
    } else {
      this.#tell(user, "SecretWritten", `wrote the credentials to the Secret ${name}`);
    }
  }

  async #remove(
    user: RaftUser,
    { target, keyPrefix }: Extract<UserStep, { kind: "remove" }>,
    signal: AbortSignal,
  ): Promise<void> {
    const { users } = this.#dependencies;
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    await users.deleteUser(target, userNameOf(user), options);
    if (keyPrefix !== null) {
      await users.deleteKeys(target, keyPrefix, options);
    }
    const prefix = keyPrefixOf(user);
    const keys = keyPrefix === null ? `; its keys stay below ${prefix}` : " and its keys";
    const message = `deleted the user ${userNameOf(user)}${prefix === null ? "" : keys}`;
    this.#tell(user, "UserDeleted", message);
  }

  /**
   * Writes the `Ready` condition to the RaftUser's status and records an event for it. Returns the
   * delay in milliseconds until the next reconcile.
   */
  async #report(user: RaftUser, report: Report, signal: AbortSignal): Promise<number> {
    const nowMs = this.#dependencies.nowMs();
    const status = statusWith(user, report, nowMs);
    if (!isDeepStrictEqual(status, user.status)) {
      await this.#writeStatus(user, status, signal);
      const event = eventOf(user, report);
      if (event !== null) {
        this.#dependencies.events.record(user, event);
      }
    }
    // When a closed cluster is opened, the watch on RaftClusters queues its users at once.
    if (["Ready", "ClusterClosed"].includes(report.verdict.reason)) {
      return STEADY_MS;
    }
    const sinceMs = Date.parse(status.conditions?.[0]?.lastTransitionTime ?? "");
    return nowMs - sinceMs < PATIENCE_MS ? WAITING_MS : BLOCKED_MS;
  }

  async #writeStatus(user: RaftUser, status: RaftUserStatus, signal: AbortSignal): Promise<void> {
    const { metadata } = user;
    await this.#dependencies.client.replaceStatus(refOf(user), { metadata, status }, signal);
  }

  async #setFinalizer(object: RaftUser, isHeld: boolean, signal: AbortSignal): Promise<void> {
    await setFinalizer(this.#dependencies.client, { kind: RAFT_USERS, object, isHeld }, signal);
  }

  #tell(user: RaftUser, reason: EventReason, message: string): void {
    this.#dependencies.events.record(user, {
      type: "Normal",
      reason,
      action: "Reconcile",
      message,
    });
  }
}

function refOf({ metadata: { namespace, name } }: RaftUser): ObjectRef {
  return { kind: RAFT_USERS, namespace, name };
}

/**
 * Returns a hash by which the operator recognizes that it has already sent this user definition to
 * the cluster.
 */
function digestOf({ cluster }: UserFacts, user: ManagedUser): string {
  const id = cluster.kind === "found" ? usersEpoch(cluster.observation.cluster) : null;
  return createHash("sha256")
    .update(JSON.stringify([id, user]))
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
