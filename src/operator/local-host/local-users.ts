import { isDeepStrictEqual } from "node:util";
import { API_GROUP, API_VERSION, type ClusterEvent, FINALIZER } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { CREDENTIALS_ANNOTATION, keyText, USER_ANNOTATION, usersSecretName } from "../crd/names.ts";
import { type AdminApi, AdminClient, AdminError } from "../facts/admin-client.ts";
import { ask } from "../facts/ask.ts";
import { type ManagedUser, UserAdminClient } from "../facts/user-admin.ts";
import { textIn } from "../kube-runtime/secret-text.ts";
import type { LocalHost } from "./local-host.ts";
import { LocalStore, type LocalUser } from "./local-store.ts";
import { replaceFolder } from "./replace-folder.ts";
import { certificateLifeMs, issueCertificate } from "../users/credentials.ts";
import { type UserVerdict, whyClosed } from "../users/judge-user.ts";
import {
  CALL_DEADLINE_MS,
  type LeaderAnswer,
  type UserFacts,
  usersLeader,
} from "../users/look-at-user.ts";
import { usersEpoch } from "../users/managed-user.ts";
import { planUser, type UserStep } from "../users/plan-user.ts";
import { type RaftUser, secretNameOf, userNameOf } from "../users/raft-user.ts";
import type { FoundCluster } from "../users/shared-clusters.ts";
import { buildUserSecret, type UserSecret } from "../users/user-secret.ts";
import { eventOf, statusWith } from "../users/user-status.ts";
import { credentialsOf } from "../../tls/certificate-folder.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Logger } from "../../utils/logger.ts";
import { pause } from "../../cli/raftctl/shell/pause.ts";
import { USER_KIND } from "../../cli/raftctl/local/manifest-users.ts";
import {
  asSecret,
  credentialsFolder,
  type Files,
  readPasswordSecret,
  readUserFiles,
  removeUserFiles,
} from "./user-files.ts";
import { PASSING_REASONS, readinessOf } from "../../cli/raftctl/local/users-ready.ts";

const LOOK_EVERY_MS = 500;
/** How often unchanged users are reconciled, which renews certificates and restores files. */
const STEADY_MS = 10_000;
const RETRY_MS = 2000;
const STATUS_DEADLINE_MS = 2000;
/** The CRD promises that the previous password stays valid for a day after a change. */
const PASSWORD_OVERLAP_MS = 24 * 3_600_000;
const STEPS_MAX = 10;
/** A client that tries to change a managed user is told to use this command instead. */
const CHANGE_COMMAND = "raftctl local up --detach -f FILE";
/**
 * This file says which generation of credentials a user's folder holds, like the annotation of a
 * Secret. Without it, the password would be derived again, and would change with the admin token.
 */
const RECORD_FILE = ".generation";

interface LocalUsersDependencies {
  readonly folder: string;
  readonly host: LocalHost;
  readonly logger: Logger;
  readonly event: (event: ClusterEvent) => void;
}

interface LocalFacts extends UserFacts {
  readonly cluster: FoundCluster;
}

/**
 * Keeps the RaftUsers of a local cluster. The operator's `planUser` makes all decisions, and this
 * class executes them with the state file and folders instead of resources and Secrets.
 */
export class LocalUsers {
  readonly #dependencies: LocalUsersDependencies;
  readonly #store: LocalStore;
  readonly #admin = new AdminClient();
  readonly #users = new UserAdminClient();
  /** The definition that was last sent for each user and its `usersEpoch`, by the user's uid. */
  readonly #sent = new Map<string, readonly [string, ManagedUser]>();

  constructor(dependencies: LocalUsersDependencies) {
    this.#dependencies = dependencies;
    this.#store = new LocalStore({ folder: dependencies.folder });
  }

  /** Reconciles the users until the signal aborts. It rejects only because of a bug. */
  async run(signal: AbortSignal): Promise<void> {
    let allDueAtMs = 0;
    while (!signal.aborted) {
      const areAllDue = performance.now() >= allDueAtMs;
      if (areAllDue) {
        allDueAtMs = performance.now() + STEADY_MS;
      }
      try {
        await this.#reconcileDue(areAllDue, signal);
      } catch (error) {
        if (signal.aborted) {
          return;
        }
        if (!(error instanceof HostError || isFileError(error))) {
          throw error;
        }
        this.#dependencies.logger.warn("reconcile of users failed", { reason: error.message });
        await pause(RETRY_MS, signal);
      }
      await pause(LOOK_EVERY_MS, signal);
    }
  }

  async #reconcileDue(areAllDue: boolean, signal: AbortSignal): Promise<void> {
    const { users = [] } = await this.#store.read();
    const due = users.filter((user) => areAllDue || PASSING_REASONS.has(readinessOf(user).reason));
    const cluster = due.length === 0 ? null : await this.#observe(signal);
    if (cluster === null) {
      return;
    }
    for (const stored of due) {
      const user = asResource(stored, cluster);
      try {
        await this.#reconcile(user, cluster, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof AdminError || isFileError(error))) {
          throw error;
        }
        const isAway = error instanceof AdminError && error.code === "UNREACHABLE";
        const verdict: UserVerdict = whyClosed(error, { user, cluster }) ?? {
          reason: isAway ? "ClusterUnavailable" : "Refused",
          message: error.message,
        };
        await this.#report(user, { kind: "report", verdict }, signal);
        if (isAway) {
          return;
        }
      }
    }
  }

  async #observe(signal: AbortSignal): Promise<FoundCluster | null> {
    const { host } = this.#dependencies;
    const seen = await host.peek(signal);
    if (seen === null || seen.cluster.metadata.deletionTimestamp !== undefined) {
      return null;
    }
    // No settings go with these requests, because only the cluster's reconciler knows the latest.
    const status: AdminApi["status"] = (target, { deadlineMs }) =>
      this.#admin.status(target, { deadlineMs, signal });
    const observation = await ask(
      seen,
      { admin: { status }, deadlineMs: STATUS_DEADLINE_MS },
      signal,
    );
    const files = await host.certificates.readOwn(
      seen.cluster,
      usersSecretName(seen.cluster.metadata.name),
    );
    const usersCa = files && credentialsOf({ ...files, clientAuthorities: null });
    return { kind: "found", observation, usersCa };
  }

  async #reconcile(user: RaftUser, cluster: FoundCluster, signal: AbortSignal): Promise<void> {
    const { folder } = this.#dependencies;
    const files = await readUserFiles(folder, user);
    let facts: LocalFacts | null = {
      user,
      cluster,
      secret: files && asSecret(files, annotationsOf(user, files)),
      passwordSecret: await readPasswordSecret(folder, user.spec.authentication.passwordSecretName),
      namespaceLabels: {},
      leader: await this.#askLeader(user, cluster, signal),
    };
    const wasPut = (managed: ManagedUser): boolean =>
      isDeepStrictEqual(this.#sent.get(user.metadata.uid), [
        usersEpoch(cluster.observation.cluster),
        managed,
      ]);
    for (let steps = 0; facts !== null && steps < STEPS_MAX; steps += 1) {
      const step = planUser(facts, {
        nowMs: Date.now(),
        wasPut,
        isOwnerRefused: false,
        isLastChance: false,
      });
      facts = await this.#act(facts, step, signal);
    }
    if (facts !== null) {
      this.#dependencies.logger.warn("reconcile did not settle", { user: keyText(user.metadata) });
    }
  }

  async #askLeader(
    user: RaftUser,
    { observation }: FoundCluster,
    signal: AbortSignal,
  ): Promise<LeaderAnswer> {
    const leader = usersLeader(observation);
    if (leader.kind !== "found") {
      return leader;
    }
    const { target } = leader;
    const stored = await this.#users.readUser(target, userNameOf(user), {
      deadlineMs: CALL_DEADLINE_MS,
      signal,
    });
    return { kind: "answered", target, stored, retained: null };
  }

  /** Executes a step. Returns the facts for the next step, or null if this step was the last. */
  async #act(facts: LocalFacts, step: UserStep, signal: AbortSignal): Promise<LocalFacts | null> {
    const { user, cluster } = facts;
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    switch (step.kind) {
      case "record": {
        const status = { ...user.status, ...step.fields };
        await this.#change(user, (stored) => ({ ...stored, status }), signal);
        return { ...facts, user: { ...user, status } };
      }
      case "putUser": {
        const put = {
          user: { ...step.user, command: CHANGE_COMMAND },
          previousUntilMs: Date.now() + PASSWORD_OVERLAP_MS,
        };
        // A call that gets no response may still take effect.
        this.#sent.delete(user.metadata.uid);
        await this.#users.putUser(step.target, put, options);
        this.#sent.set(user.metadata.uid, [usersEpoch(cluster.observation.cluster), step.user]);
        return { ...facts, leader: await this.#askLeader(user, cluster, signal) };
      }
      case "issue": {
        const { source, ca } = step;
        const lifeMs = certificateLifeMs(user, cluster.observation.cluster);
        const login = await issueCertificate(user, {
          ca,
          record: source.record,
          nowMs: Date.now(),
          lifeMs,
        });
        return await this.#writeFiles(facts, buildUserSecret(source, login));
      }
      case "writeSecret":
        return await this.#writeFiles(facts, buildUserSecret(step.source, step.login));
      case "remove":
        await this.#users.deleteUser(step.target, userNameOf(user), options);
        if (step.keyPrefix !== null) {
          await this.#users.deleteKeys(step.target, step.keyPrefix, options);
        }
        await this.#forget(user, signal);
        return null;
      case "release":
        await this.#forget(user, signal);
        return null;
      case "report":
        await this.#report(user, step, signal);
        return null;
      case "addFinalizer":
        throw new Error("a local user always has the finalizer");
      case "nothing":
        return null;
      default:
        return assertNever(step);
    }
  }

  async #writeFiles(facts: LocalFacts, wanted: UserSecret): Promise<LocalFacts> {
    const { folder } = this.#dependencies;
    const secret = { ...wanted, metadata: { ...wanted.metadata, uid: "", resourceVersion: "" } };
    const { pods, ports } = await this.#store.read();
    const port = ports[Math.min(...pods.map(({ ordinal }) => ordinal))]?.client;
    if (port === undefined) {
      throw new HostError("the cluster has no member", { code: "UNAVAILABLE", retryAfterMs: null });
    }
    // The endpoint and its copies name a Kubernetes Service, which a local cluster does not have.
    const service = textIn(secret, "endpoint");
    const endpoint = `${new URL(service).protocol}//127.0.0.1:${port}`;
    const files = Object.fromEntries(
      Object.keys(wanted.data).map((name) => {
        const text = textIn(secret, name);
        return [name, text === service ? endpoint : text];
      }),
    );
    files[RECORD_FILE] = wanted.metadata.annotations?.[CREDENTIALS_ANNOTATION] ?? "";
    if (!isDeepStrictEqual(files, await readUserFiles(folder, facts.user))) {
      await replaceFolder(credentialsFolder(folder, facts.user), files);
    }
    return { ...facts, secret };
  }

  async #forget(user: RaftUser, signal: AbortSignal): Promise<void> {
    await removeUserFiles(this.#dependencies.folder, user);
    this.#sent.delete(user.metadata.uid);
    // If a manifest has added the user again meanwhile, it starts over with new credentials.
    await this.#change(
      user,
      ({ metadata, spec }) =>
        metadata.deletionTimestamp === undefined ? { metadata, spec } : null,
      signal,
    );
  }

  async #report(
    user: RaftUser,
    report: Extract<UserStep, { kind: "report" }>,
    signal: AbortSignal,
  ): Promise<void> {
    const { folder, event } = this.#dependencies;
    const message = report.verdict.message.replace(
      `in the Secret ${secretNameOf(user)}`,
      () => `in ${credentialsFolder(folder, user)}`,
    );
    const local = { ...report, verdict: { ...report.verdict, message } };
    if (isDeepStrictEqual(statusWith(user, local, Date.now()), user.status)) {
      return;
    }
    // The stored status is the base, because a reconcile that failed may have recorded credentials.
    await this.#change(
      user,
      (stored) => ({
        ...stored,
        status: statusWith({ ...user, status: stored.status ?? {} }, local, Date.now()),
      }),
      signal,
    );
    const news = eventOf(user, local);
    // `local up` has checked that the spec asks for TLS, so it is only missing while it is set up.
    if (news?.type === "Warning" && news.reason !== "NoCertificates") {
      event({ ...news, message: `RaftUser ${keyText(user.metadata)}: ${news.message}` });
    }
  }

  /** Changes one user in the state file, or removes it if `change` returns null. */
  async #change(
    { metadata }: RaftUser,
    change: (stored: LocalUser) => LocalUser | null,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#store.change((state) => {
      const users = (state.users ?? []).flatMap((stored) =>
        stored.metadata.uid === metadata.uid ? (change(stored) ?? []) : stored,
      );
      return { ...state, users };
    }, signal);
  }
}

/** A user that has no credentials in its status is new, and must not inherit any from files. */
function annotationsOf({ metadata, status }: RaftUser, files: Files): Files {
  const record = status?.credentials === undefined ? "" : (files[RECORD_FILE] ?? "");
  return { [USER_ANNOTATION]: metadata.name, [CREDENTIALS_ANNOTATION]: record };
}

function asResource(
  { metadata, spec, status }: LocalUser,
  { observation }: FoundCluster,
): RaftUser {
  return {
    apiVersion: `${API_GROUP}/${API_VERSION}`,
    kind: USER_KIND,
    metadata: { ...metadata, resourceVersion: "", finalizers: [FINALIZER] },
    spec,
    // The cluster's owner wrote the manifest, so users of every namespace count as admitted.
    status: { ...status, clusterUID: observation.cluster.metadata.uid },
  };
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && "syscall" in error;
}
