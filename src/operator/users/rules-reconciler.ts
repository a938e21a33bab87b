import { isDeepStrictEqual } from "node:util";
import type { RaftCluster } from "../crd/api-types.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import {
  hasTenantRules,
  type RuleFailure,
  type RulesOutcome,
  rulesVersion,
} from "../crd/tenant-rules.ts";
import { AdminError, type AdminTarget } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { ListedTenant, UserAdmin } from "../admin/user-admin.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { refusalOf } from "./judge-user.ts";
import { CALL_DEADLINE_MS, type LookDependencies, usersLeader } from "./look-at-user.ts";
import { planRules, type RuleStep } from "./plan-rules.ts";

/** How often the rules are checked, because tenants also change without their RaftCluster. */
const STEADY_MS = 60_000;
const REFUSED_MS = 10_000;
const WAITING_MS = 3000;
/** The most calls of each kind of step that run at once. */
const CALLS_MAX = 8;

export interface RulesReconcilerDependencies extends Pick<LookDependencies, "clusters"> {
  readonly users: Pick<UserAdmin, "listTenants" | "restrictUser" | "suspendTenant">;
  /** Called when the status of the cluster or of its RaftUsers may have become outdated. */
  readonly onChanged: (cluster: ClusterKey) => void;
}

interface Pass {
  /** Null if the cluster's tenants cannot be read or changed now. */
  readonly outcome: RulesOutcome | null;
  readonly requeueAfterMs: number | null;
}

/**
 * Applies the caps and suspensions of a cluster's owner. It reads no RaftUser, and runs beside the
 * cluster's own reconcile, so that neither can hold it up.
 */
export class RulesReconciler implements Reconciler {
  readonly #dependencies: RulesReconcilerDependencies;
  readonly #known = new Map<string, { readonly version: string; readonly outcome: RulesOutcome }>();
  readonly #passes = new Map<string, Promise<Pass>>();

  constructor(dependencies: RulesReconcilerDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns null until the present rules have been tried on the present cluster. */
  outcomeOf(cluster: RaftCluster): RulesOutcome | null {
    const known = this.#known.get(keyText(cluster.metadata));
    return known?.version === rulesVersion(cluster) ? known.outcome : null;
  }

  reconcile(key: ClusterKey, signal: AbortSignal): Promise<Pass> {
    return this.#queue(key, null, signal);
  }

  /** Applies the rules for one tenant now. Returns why its suspension is refused, or null. */
  async applyTo(key: ClusterKey, tenant: ClusterKey, signal: AbortSignal): Promise<string | null> {
    const { outcome } = await this.#queue(key, keyText(tenant), signal);
    return outcome?.failures.find(({ kind }) => kind !== "cap")?.refusal ?? null;
  }

  /** A cluster's passes never overlap, or one with an older spec could end a new suspension. */
  async #queue(key: ClusterKey, only: string | null, signal: AbortSignal): Promise<Pass> {
    const name = keyText(key);
    const run = (): Promise<Pass> => this.#run(key, only, signal);
    const pass = this.#passes.get(name)?.then(run, run) ?? run();
    this.#passes.set(name, pass);
    try {
      return await pass;
    } finally {
      if (this.#passes.get(name) === pass) {
        this.#passes.delete(name);
      }
    }
  }

  async #run(key: ClusterKey, only: string | null, signal: AbortSignal): Promise<Pass> {
    const found = await this.#dependencies.clusters.read(key, signal);
    if (found.kind !== "found") {
      this.#known.delete(keyText(key));
      return { outcome: null, requeueAfterMs: found.kind === "missing" ? null : STEADY_MS };
    }
    const { observation } = found;
    const { cluster } = observation;
    const steadyMs = hasTenantRules(cluster) ? STEADY_MS : null;
    if (cluster.spec.paused) {
      return { outcome: null, requeueAfterMs: steadyMs };
    }
    // Even without rules, a standby may open with suspensions that have to end.
    if (leaderOf(assignedPods(observation))?.node.closedAs !== undefined) {
      return { outcome: null, requeueAfterMs: STEADY_MS };
    }
    const outcome = await this.#apply(observation, only, signal);
    if (outcome !== null && only === null) {
      this.#remember(cluster, outcome);
    }
    if (outcome === null || outcome.failures.some(({ refusal }) => refusal === null)) {
      this.#dependencies.clusters.forget(key);
      const isUrgent = outcome !== null || (steadyMs !== null && observation.pods.length > 0);
      return { outcome, requeueAfterMs: isUrgent ? WAITING_MS : STEADY_MS };
    }
    return { outcome, requeueAfterMs: outcome.failures.length > 0 ? REFUSED_MS : steadyMs };
  }

  #remember(cluster: RaftCluster, outcome: RulesOutcome): void {
    if (!isDeepStrictEqual(outcome, this.outcomeOf(cluster))) {
      this.#known.set(keyText(cluster.metadata), { version: rulesVersion(cluster), outcome });
      this.#dependencies.onChanged(cluster.metadata);
    }
  }

  async #apply(
    observation: ClusterObservation,
    only: string | null,
    signal: AbortSignal,
  ): Promise<RulesOutcome | null> {
    const leader = usersLeader(observation);
    if (leader.kind !== "found") {
      const { unknown } = planRules(observation.cluster, []);
      return leader.kind === "unsupported" ? { failures: [], unknown } : null;
    }
    const tenants = await this.#list(leader.target, signal);
    if (tenants === null) {
      return null;
    }
    const { steps, unknown } = planRules(observation.cluster, tenants);
    const failed = new Map<RuleStep, RuleFailure | null>();
    const workOn = async (waiting: RuleStep[]): Promise<void> => {
      for (let step = waiting.shift(); step !== undefined; step = waiting.shift()) {
        failed.set(step, await this.#attempt(leader.target, step, signal));
      }
    };
    const due = steps.filter(({ tenant }) => only === null || tenant === only);
    await Promise.all(
      [...new Set(due.map(({ kind }) => kind))]
        .map((kind) => due.filter((step) => step.kind === kind))
        .flatMap((waiting) => Array.from({ length: CALLS_MAX }, () => workOn(waiting))),
    );
    return { failures: due.flatMap((step) => failed.get(step) ?? []), unknown };
  }

  async #list(target: AdminTarget, signal: AbortSignal): Promise<readonly ListedTenant[] | null> {
    try {
      const options = { deadlineMs: CALL_DEADLINE_MS, signal };
      return await this.#dependencies.users.listTenants(target, options);
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof AdminError) {
        return null;
      }
      throw error;
    }
  }

  async #attempt(
    target: AdminTarget,
    step: RuleStep,
    signal: AbortSignal,
  ): Promise<RuleFailure | null> {
    const { users } = this.#dependencies;
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    try {
      if (step.kind === "cap") {
        await users.restrictUser(target, step.restriction, options);
      } else {
        const wish = { keyPrefix: step.keyPrefix, isSuspended: step.kind === "suspend" };
        await users.suspendTenant(target, wish, options);
      }
      return null;
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof AdminError) {
        return { kind: step.kind, tenant: step.tenant, refusal: refusalOf(error) };
      }
      throw error;
    }
  }
}
