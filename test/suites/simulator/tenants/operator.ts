import { isDeepStrictEqual } from "node:util";
import { failedCall } from "../../../../src/etcd-client/call-failure.ts";
import { FINALIZER } from "../../../../src/operator/crd/api-types.ts";
import { adminErrorFrom, type call } from "../../../../src/operator/admin/admin-client.ts";
import type { AdmissionHost } from "../../../../src/operator/facts/admission-host.ts";
import { AdmissionClient } from "../../../../src/operator/users/admission-calls.ts";
import { userNameOf } from "../../../../src/operator/users/raft-user.ts";
import { UserAdminClient } from "../../../../src/operator/admin/user-admin.ts";
import { editCommand } from "../../../../src/operator/users/managed-user.ts";
import { RulesReconciler } from "../../../../src/operator/users/rules-reconciler.ts";
import { SharedClusters } from "../../../../src/operator/users/shared-clusters.ts";
import type { UserHost } from "../../../../src/operator/users/user-host.ts";
import { UserReconciler } from "../../../../src/operator/users/user-reconciler.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { reconcileCluster } from "./cluster-job.ts";
import type { Site } from "./site.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

const { signal } = new AbortController();
/** Unchanged resources are reconciled this often. */
const STEADY_MS = 10_000;
const STOPPED_STEPS_MAX = 8;

/** Tells the model what the operator has done, at the moment at which it takes effect. */
export interface OperatorEffects {
  issued(user: string, password: string): void;
  fenced(prefix: string): void;
}

/** Runs the operator's real code for the users of one site, and for the rules of its owner. */
export class Operator {
  readonly #world: TenantWorld;
  readonly #site: Site;
  readonly #effects: OperatorEffects;
  /** The operator stays stopped for this many more steps of the run. */
  #stoppedSteps = 0;
  #seen: readonly unknown[] = [];
  #checkpoint: Checkpoint = async () => undefined;
  /** This is null after the process has died, which loses all that it remembers. */
  #process: (() => Promise<void>) | null = null;

  constructor(world: TenantWorld, site: Site, effects: OperatorEffects) {
    this.#world = world;
    this.#site = site;
    this.#effects = effects;
  }

  get isStopped(): boolean {
    return this.#stoppedSteps > 0;
  }

  /** Ends the process. No other one starts for a few steps. */
  stop(): void {
    this.#world.note(`the operator of ${this.#site.key.name} is stopped`);
    this.#process = null;
    this.#stoppedSteps = this.#world.random.between(1, STOPPED_STEPS_MAX);
  }

  /** Counts steps of the run, after enough of which a stopped operator starts again. */
  pass(steps: number): void {
    if (this.isStopped && steps >= this.#stoppedSteps) {
      this.#world.note(`the operator of ${this.#site.key.name} starts`);
    }
    this.#stoppedSteps = Math.max(0, this.#stoppedSteps - steps);
  }

  start(): void {
    this.pass(STOPPED_STEPS_MAX);
  }

  /** Reconciles every resource once, unless the operator dies first, or has no reason to look. */
  async reconcile(): Promise<void> {
    if (this.isStopped) {
      return;
    }
    const { member, rules, resources, stage, admission } = this.#site;
    const period = Math.floor(this.#world.time.now() / STEADY_MS);
    const seen: readonly unknown[] = [
      period,
      member.auth,
      // Until its clients are admitted, a cluster is reconciled again at once.
      stage === "running" && admission?.phase === "Done" && !member.isBarred ? stage : {},
      rules,
      resources.size,
      ...[...resources.values()].flatMap(Object.values),
    ];
    if (this.#process !== null && seen.every((one, at) => one === this.#seen[at])) {
      return;
    }
    this.#seen = seen;
    const process = this.#process ?? this.#newProcess();
    this.#process = null;
    await this.#world.run({ name: "the operator", percent: 4, mayPause: false }, async (point) => {
      // Calls run side by side, and none of them may get through once the process has died.
      let passed = Promise.resolve();
      this.#checkpoint = () => (passed = passed.then(point));
      await process();
      this.#process = process;
    });
    if (this.#process === null && this.#world.random.chance(30)) {
      this.stop();
    }
    // The calls that a dead process has already sent come to their end.
    await this.#world.time.sleep(1);
  }

  #newProcess(): () => Promise<void> {
    const [world, site, host, send] = [this.#world, this.#site, this.#host(), this.#sender()];
    const users = new UserAdminClient(send);
    const nowMs = (): number => world.time.now();
    const admin = { status: async () => site.nodeStatus };
    const clusters = new SharedClusters({
      host,
      certificates: { readOwn: async () => null },
      admin,
      nowMs,
    });
    const warn = (message: string): void => world.expect(false, "operator-settles", message);
    const logger = { ...SILENT_LOGGER, warn };
    const onCreated = (): void => undefined;
    const rules = new RulesReconciler({ clusters, users, onChanged: () => undefined });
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
    const checkpoint = (): Promise<void> => this.#checkpoint();
    const admissions: AdmissionHost = {
      change: async (_cluster, change) => {
        const next = change(site.admission);
        if (!isDeepStrictEqual(next, site.admission)) {
          await checkpoint();
          world.note(`  ${site.key.name}: the admission is ${next?.phase}`);
          site.admission = next;
        }
      },
      users: async (_cluster, admission) =>
        [...site.resources.values()]
          .filter(({ user }) => user.metadata.deletionTimestamp === undefined)
          .map(({ user }) => ({
            name: userNameOf(user),
            ...reconciler.standingOf(user.metadata, admission),
          })),
      wakeUsers: () => clusters.forget(site.key),
      applyRules: async () => (await rules.reconcile(site.key, signal)).outcome,
      calls: new AdmissionClient(send),
    };
    const ofCluster = {
      admissions,
      host: { recordEvent: () => undefined },
      memory: { admission: null },
      now: nowMs,
      newClusterId: () => world.unique("admission"),
      crashPoint: () => undefined,
      checkpoint,
      signal,
    };
    return async () => {
      const jobs = [...site.resources.values()].map(
        ({ user }) =>
          (): Promise<unknown> =>
            reconciler.reconcile(user.metadata, signal),
      );
      jobs.push(
        () => rules.reconcile(site.key, signal),
        () => reconcileCluster(site, ofCluster),
      );
      for (const job of world.random.take(jobs, jobs.length)) {
        await job();
      }
    };
  }

  #sender(): typeof call {
    return async ({ address }, method, request) => {
      if (method.name !== "ListUsers") {
        await this.#checkpoint();
      }
      const note = (): void => {
        this.#world.note(`  ${this.#site.key.name}: ${method.name}`);
        if (method.name === "FenceTenant") {
          this.#effects.fenced(textAt(request, "keyPrefix")!);
        }
      };
      return await this.#site.member.call(method, request, note).catch((error: unknown) => {
        const failed = failedCall(error);
        throw failed === null ? error : adminErrorFrom(failed.error, method.name, address);
      });
    };
  }

  #host(): UserHost {
    const site = this.#site;
    const { resources } = site;
    return {
      clusterVersion: async () =>
        site.stage === "deleted" ? null : site.resource.metadata.resourceVersion,
      lookAtCluster: async () =>
        site.stage === "deleted" ? null : { seen: site.look, clientAddress: site.key.name },
      readUser: async ({ name }) => resources.get(name)?.user ?? null,
      observe: async (user) => {
        const { secret, chosenPassword } = resources.get(user.metadata.name)!;
        const holds = (wanted: unknown): boolean => isDeepStrictEqual(wanted, secret);
        return {
          user,
          secret: secret && { ...secret, owner: "own", holds },
          chosenPassword,
          namespaceLabels: {},
          secretPlace: "its Secret",
          changeCommand: editCommand(user.metadata),
        };
      },
      writeSecret: async ({ user: { metadata } }, wanted) => {
        await this.#checkpoint();
        resources.get(metadata.name)!.secret = wanted;
        this.#effects.issued(metadata.name, wanted.texts["password"]!);
      },
      writeStatus: async ({ metadata }, status) => {
        await this.#checkpoint();
        const found = resources.get(metadata.name)!;
        found.user = { ...found.user, status };
      },
      setFinalizer: async ({ metadata }, isHeld) => {
        await this.#checkpoint();
        site.patchMetadata(metadata, { finalizers: isHeld ? [FINALIZER] : [] });
      },
      recordEvent: () => undefined,
    };
  }
}
