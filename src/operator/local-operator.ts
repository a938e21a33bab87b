import type { ClusterEvent } from "./crd/api-types.ts";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import { errorText } from "../utils/thrown.ts";
import { WakeableSleep } from "../utils/wakeable-sleep.ts";
import { AdminError } from "./admin/admin-client.ts";
import type { AdminApi } from "./admin/admin-client.ts";
import { ClusterReconciler } from "./reconcile/cluster-reconciler.ts";
import { HostError } from "./crd/host-error.ts";
import { writingTo } from "./local-host/disk-space.ts";
import { secretsFolder } from "./local-host/local-certificates.ts";
import { LocalHost, clusterFolder } from "./local-host/local-host.ts";
import type { LocalHostOptions } from "./local-host/local-host.ts";
import { LocalRestores } from "./local-host/local-restores.ts";
import { LocalRotation } from "./local-host/local-rotation.ts";
import { LocalStore } from "./local-host/local-store.ts";
import { LocalUsers } from "./local-host/local-users.ts";
import { watchState } from "./local-host/state-watch.ts";
import { runRulesLoop, runUserLoop } from "./local-host/user-loop.ts";
import { UserAdminClient } from "./admin/user-admin.ts";
import { RulesReconciler } from "./users/rules-reconciler.ts";
import { SharedClusters } from "./users/shared-clusters.ts";
import { AdmissionClient } from "./users/admission-calls.ts";
import { userNameOf } from "./users/raft-user.ts";
import type { AdmissionHost } from "./facts/admission-host.ts";
import { UserReconciler } from "./users/user-reconciler.ts";

export interface LocalOperatorOptions extends LocalHostOptions {
  /** How long each node's process may take to exit when the operator stops. */
  readonly stopGraceMs: number;
}

export interface LocalOperatorDependencies {
  readonly admin: AdminApi;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Unix time in milliseconds. */
  readonly now: () => number;
  readonly event: (event: ClusterEvent) => void;
  readonly crashPoint?: (name: string) => void;
}

/**
 * The interval between reconciles while nothing is reported. A change of the resource and the exit
 * of a process wake the operator at once, but nodes do not report that they have lost their leader.
 */
const LOOK_EVERY_MS = 500;
const PROGRESS_MS = 150;
const FAILURE_FIRST_MS = 200;
const FAILURE_MAX_MS = 5000;
const LOCAL_IMAGE = "local";

/**
 * The operator of one local cluster: the same reconcilers as in Kubernetes, with processes and
 * folders instead of pods and volumes.
 */
export class LocalOperator {
  readonly #options: LocalOperatorOptions;
  readonly #dependencies: LocalOperatorDependencies;
  readonly #folder: string;
  readonly #host: LocalHost;
  readonly #reconciler: ClusterReconciler;
  #users: UserReconciler | null = null;
  #rules: RulesReconciler | null = null;
  readonly #pause = new WakeableSleep();
  #areUsersAwaited = false;

  constructor(options: LocalOperatorOptions, dependencies: LocalOperatorDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#folder = clusterFolder(options.root, options.key);
    this.#host = new LocalHost(options, { ...dependencies, changed: () => this.#pause.wake() });
    this.#reconciler = new ClusterReconciler(
      {
        defaultImage: LOCAL_IMAGE,
        steadyRequeueMs: LOOK_EVERY_MS,
        progressRequeueMs: PROGRESS_MS,
      },
      {
        ...dependencies,
        host: this.#host,
        restores: new LocalRestores({
          folder: this.#folder,
          outcomeOf: (user, cluster) =>
            this.#users?.outcomeOf(user, cluster) ?? { isHandled: false },
          event: dependencies.event,
        }),
        admissions: this.#createAdmissions(),
        tenantRules: (cluster) => this.#rules?.outcomeOf(cluster) ?? null,
        rotation: new LocalRotation({ folder: this.#folder }),
        newClusterId: () => randomBytes(16).toString("hex"),
      },
    );
  }

  /**
   * Runs the cluster until the signal aborts or its resource is gone. After an abort, the processes
   * are stopped gracefully, all data stays on disk, and the result is "stopped". Otherwise the
   * result is "deleted".
   *
   * Errors of the host or of a node are retried, and any other error is a bug and is thrown. If the
   * disk fills up, the members keep serving.
   *
   * @throws HostError UNAVAILABLE if another process runs the cluster, or if the disk is full
   * before the cluster runs.
   */
  async run(signal: AbortSignal): Promise<"stopped" | "deleted"> {
    let outcome: "stopped" | "deleted" = "stopped";
    try {
      await writingTo(this.#folder, () => this.#host.open(signal));
      // If one loop ends, even because of a bug, the others end too before the nodes are stopped.
      const ended = new AbortController();
      const running = AbortSignal.any([signal, ended.signal]);
      const loops = [this.#loop(running), ...this.#loopOverUsers(running)] as const;
      await Promise.allSettled(loops.map((loop) => loop.finally(() => ended.abort())));
      [outcome] = await Promise.all(loops);
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
    } finally {
      await this.#host.close({ processes: "stop", graceMs: this.#options.stopGraceMs });
    }
    if (outcome === "deleted") {
      await this.#removeIfEmpty();
    }
    return outcome;
  }

  async #loop(signal: AbortSignal): Promise<"stopped" | "deleted"> {
    using _watch = this.#watchRequests();
    let failures = 0;
    while (!signal.aborted) {
      let delayMs = LOOK_EVERY_MS;
      try {
        const result = await writingTo(this.#folder, () =>
          this.#reconciler.reconcile(this.#options.key, signal),
        );
        failures = 0;
        if (!(await this.#host.exists())) {
          return "deleted";
        }
        delayMs = Math.min(LOOK_EVERY_MS, result.requeueAfterMs ?? LOOK_EVERY_MS);
      } catch (error) {
        if (signal.aborted) {
          break;
        }
        if (!(error instanceof HostError || error instanceof AdminError)) {
          throw error;
        }
        delayMs = Math.min(FAILURE_MAX_MS, FAILURE_FIRST_MS * 2 ** failures);
        failures = Math.min(failures + 1, 10);
        this.#dependencies.logger.warn("reconcile failed", {
          reason: error.message,
          retryInMs: delayMs,
        });
      }
      await this.#pause.sleep(delayMs, signal);
    }
    return "stopped";
  }

  /**
   * Wakes the operator when another program changes the resource or asks for a rollout. Its own
   * writes must not wake it, or a status that keeps changing would leave it no pause.
   */
  #watchRequests(): Disposable {
    const store = new LocalStore({ folder: this.#folder });
    let known = "";
    const compare = async (): Promise<void> => {
      const { resource, rollout } = await store.read();
      const request = JSON.stringify([{ ...resource?.metadata, resourceVersion: "" }, rollout]);
      if (request !== known) {
        known = request;
        this.#pause.wake();
      }
    };
    return watchState(this.#folder, {
      // The reconcile reads the file too, and reports why that fails.
      changed: () => void compare().catch(() => this.#pause.wake()),
      failed: (error) =>
        this.#dependencies.logger.warn("the state file cannot be watched, so it is polled", {
          reason: errorText(error),
        }),
    });
  }

  #createAdmissions(): AdmissionHost {
    const store = new LocalStore({ folder: this.#folder });
    return {
      change: (_cluster, change) => this.#host.changeAdmission(change),
      users: async (_cluster, admission) => {
        const { users = [] } = await store.read();
        return users
          .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
          .map((user) => ({
            name: userNameOf(user),
            isHandled: false,
            isVouchedFor: false,
            ...this.#users?.standingOf(user.metadata, admission),
          }));
      },
      wakeUsers: (_cluster, names) => {
        this.#areUsersAwaited ||= names.length > 0;
      },
      applyRules: async ({ metadata }, signal) =>
        (await this.#rules?.reconcile(metadata, signal))?.outcome ?? null,
      calls: new AdmissionClient(),
    };
  }

  #loopOverUsers(signal: AbortSignal): readonly Promise<void>[] {
    const { admin, logger, event, now: nowMs } = this.#dependencies;
    const folder = this.#folder;
    const { certificates } = this.#host;
    const host = new LocalUsers({ folder, host: this.#host, event });
    const clusters = new SharedClusters({ host, certificates, admin, nowMs });
    const users = new UserAdminClient();
    const onCreated = (): void => this.#pause.wake();
    const rules = new RulesReconciler({ clusters, users, onChanged: () => this.#pause.wake() });
    this.#rules = rules;
    const reconciler = new UserReconciler({
      host,
      admin,
      clusters,
      users,
      rules,
      logger,
      nowMs,
      onCreated,
    });
    this.#users = reconciler;
    const forgetCluster = (): void => clusters.forget(this.#options.key);
    const store = new LocalStore({ folder });
    const takeWakeUp = (): boolean => {
      const areAwaited = this.#areUsersAwaited;
      this.#areUsersAwaited = false;
      return areAwaited;
    };
    return [
      runUserLoop({ store, reconciler, forgetCluster, logger, takeWakeUp }, signal),
      runRulesLoop({ store, reconciler: rules, forgetCluster, logger }, signal),
    ];
  }

  /**
   * Removes the cluster's folder if no volume is left in it. Certificates that the user has
   * supplied are kept, as Secrets would be on Kubernetes.
   */
  async #removeIfEmpty(): Promise<void> {
    if (await this.#host.hasVolumes()) {
      return;
    }
    const secrets = secretsFolder(this.#folder);
    const paths = existsSync(secrets)
      ? (await readdir(this.#folder)).map((name) => join(this.#folder, name))
      : [this.#folder];
    for (const path of paths.filter((one) => one !== secrets)) {
      await rm(path, { recursive: true, force: true });
    }
  }
}
