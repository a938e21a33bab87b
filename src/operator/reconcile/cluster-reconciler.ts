import { Looks } from "./looks.ts";
import type { ClusterKey } from "../crd/names.ts";
import { ClusterMemories } from "./cluster-memories.ts";
import type { ClusterReconcilerDependencies, ClusterReconcilerOptions } from "./options.ts";
import { USUAL_ARCHITECTURES } from "../crd/node-images.ts";
import { ReconcilePass, type ReconcileResult } from "./reconcile-pass.ts";

/**
 * Keeps clusters as their specs say. Between two reconciles it keeps nothing that decisions depend
 * on, so a killed operator can be replaced by a new one at any point.
 */
export class ClusterReconciler {
  readonly #options: Required<ClusterReconcilerOptions>;
  readonly #dependencies: ClusterReconcilerDependencies;
  readonly #memories: ClusterMemories;
  readonly #looks: Looks;

  constructor(options: ClusterReconcilerOptions, dependencies: ClusterReconcilerDependencies) {
    this.#options = {
      adminDeadlineMs: 2000,
      leaderDeadlineMs: 10_000,
      steadyRequeueMs: 30_000,
      progressRequeueMs: 2000,
      transientMs: 6000,
      name: null,
      defaultArchitectures: USUAL_ARCHITECTURES,
      ...options,
    };
    this.#dependencies = dependencies;
    this.#memories = new ClusterMemories(this.#options);
    const { host, isWatched = null } = dependencies;
    this.#looks = new Looks({ host, isWatched });
  }

  /** How many resources this operator leaves alone because another operator manages them. */
  get leftToOthers(): number {
    return this.#memories.leftToOthers;
  }

  /**
   * Tells the reconciler that somebody has changed a Kubernetes object of the cluster. `isHidden`
   * is true if the reconciler does not read that kind of object, as with a Service.
   */
  noticeChange(key: ClusterKey, { isHidden }: { readonly isHidden: boolean }): void {
    this.#looks.stir(key, isHidden ? "hidden" : "visible");
  }

  /**
   * Drops the cached state of all clusters' resources, pods and volumes. Call it when another
   * operator may have changed clusters in the meantime.
   */
  forgetLooks(): void {
    this.#looks.forgetAll();
  }

  /**
   * Brings one cluster as close to its spec as is possible now. Conflicts and nodes that do not
   * respond are not errors; the resource is reconciled again. If the host (such as the Kubernetes
   * API server) refuses an action, the status reports that, and the actions that do not depend on
   * it are still executed.
   *
   * @throws HostError if the host cannot be read, or refuses an action while nothing else is in
   * progress.
   */
  reconcile(key: ClusterKey, signal: AbortSignal): Promise<ReconcileResult> {
    const memory = { memories: this.#memories, looks: this.#looks };
    return new ReconcilePass({ key, signal }, this.#options, {
      ...this.#dependencies,
      ...memory,
    }).run();
  }
}
