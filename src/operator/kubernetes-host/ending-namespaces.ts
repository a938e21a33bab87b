import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { HostError } from "../crd/host-error.ts";
import { pause } from "../../utils/pause.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { NAMESPACES, RAFT_CLUSTERS, RAFT_MIRRORS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject, ResourceKind } from "../kube-runtime/kube-object.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { setFinalizer } from "../kube-runtime/finalizer.ts";

/**
 * How often to check whether a namespace is being deleted. Kubernetes waits 5 s before it deletes
 * anything in the namespace (`namespaceDeletionGracePeriod`), so this leaves time for several
 * attempts.
 */
const LOOK_EVERY_MS = 1000;
/**
 * How often to retry a namespace that the operator may not read, as with the roles of an older
 * release.
 */
const FORBIDDEN_EVERY_MS = 60_000;

export interface EndingNamespacesDependencies {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Returns the namespaces to poll for whether they are being deleted: those that have
   * RaftClusters, and whose deletion may remove the operator's permissions there or the operator
   * itself.
   */
  readonly namespaces: () => readonly string[];
  /** Removes the finalizers of the RaftUsers in a namespace that is being deleted. */
  readonly releaseUsers: (namespace: string, signal: AbortSignal) => Promise<void>;
}

/**
 * Removes the operator's finalizer from the resources of a namespace that is being deleted.
 *
 * Kubernetes deletes the contents of a namespace in no useful order. The operator's Role, its
 * ServiceAccount and its pods may go before the clusters, which would then wait for their finalizer
 * forever. Nothing needs cleaning up, because everything that belongs to a cluster is in the same
 * namespace. Every replica of the operator does this, since the leader may be deleted first.
 */
export class EndingNamespaces {
  readonly #client: KubeClient;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #namespaces: () => readonly string[];
  readonly #releaseUsers: EndingNamespacesDependencies["releaseUsers"];
  readonly #ending = new Set<string>();
  /** For each namespace that the operator may not read, the time of the next attempt. */
  readonly #forbiddenUntilMs = new Map<string, number>();

  constructor(dependencies: EndingNamespacesDependencies) {
    this.#client = dependencies.client;
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
    this.#namespaces = dependencies.namespaces;
    this.#releaseUsers = dependencies.releaseUsers;
  }

  /**
   * Wraps a reconciler so that it skips clusters in namespaces that are being deleted. A reconcile
   * would add their finalizer again.
   */
  spare(reconciler: Reconciler): Reconciler {
    return {
      reconcile: (key, signal) =>
        this.#ending.has(key.namespace)
          ? Promise.resolve({ requeueAfterMs: LOOK_EVERY_MS })
          : reconciler.reconcile(key, signal),
    };
  }

  /** Checks the namespaces periodically until the signal aborts, and never rejects before then. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const names = new Set(this.#namespaces());
      for (const known of [...this.#ending, ...this.#forbiddenUntilMs.keys()]) {
        if (!names.has(known)) {
          this.#ending.delete(known);
          this.#forbiddenUntilMs.delete(known);
        }
      }
      await Promise.all([...names].map((name) => this.#look(name, signal)));
      await pause(LOOK_EVERY_MS, signal, this.#clock);
    }
  }

  async #look(name: string, signal: AbortSignal): Promise<void> {
    if (this.#clock.now() < (this.#forbiddenUntilMs.get(name) ?? 0)) {
      return;
    }
    try {
      const found = await this.#client.get({ kind: NAMESPACES, namespace: null, name }, signal);
      this.#forbiddenUntilMs.delete(name);
      if (found?.metadata.deletionTimestamp === undefined) {
        this.#ending.delete(name);
        return;
      }
      if (!this.#ending.has(name)) {
        this.#ending.add(name);
        this.#logger.info("namespace is being deleted: removing the finalizers of its clusters", {
          namespace: name,
        });
      }
      await this.#releaseAll(RAFT_CLUSTERS, name, signal);
      // Users may wait for their cluster, and the CRD of either kind may be missing. Neither must
      // hold up the other kind.
      const results = await Promise.allSettled([
        this.#releaseUsers(name, signal),
        this.#releaseAll(RAFT_MIRRORS, name, signal),
      ]);
      const failure = results.find((result) => result.status === "rejected");
      if (failure !== undefined) {
        throw failure.reason;
      }
    } catch (error) {
      if (!signal.aborted) {
        this.#report(name, error);
      }
    }
  }

  async #releaseAll(kind: ResourceKind, namespace: string, signal: AbortSignal): Promise<void> {
    const { items } = await this.#client.list(kind, { namespace }, signal);
    await Promise.all(items.map((object) => this.#release(kind, object, signal)));
  }

  async #release(kind: ResourceKind, object: KubeObject, signal: AbortSignal): Promise<void> {
    try {
      await setFinalizer(this.#client, { kind, object, isHeld: false }, signal);
    } catch (error) {
      // Removing the finalizer may fail because the resource has changed or is gone.
      // Both are harmless, because its namespace is checked again a second later.
      if (!(error instanceof HostError && ["CONFLICT", "NOT_FOUND"].includes(error.code))) {
        throw error;
      }
    }
  }

  #report(namespace: string, error: unknown): void {
    const isForbidden = error instanceof HostError && error.code === "FORBIDDEN";
    // A 403 has two possible causes here. If the namespace is known to be being deleted, the
    // operator's Role there is simply gone already. Otherwise the Role does not allow reading the
    // Namespace object, as is the case with the Roles of older releases.
    const isOldRole = isForbidden && !this.#ending.has(namespace);
    const isNews = isOldRole && !this.#forbiddenUntilMs.has(namespace);
    if (isOldRole) {
      this.#forbiddenUntilMs.set(namespace, this.#clock.now() + FORBIDDEN_EVERY_MS);
    }
    // A failure to check a namespace is a warning only if the permission is newly found to be
    // missing, or if the error is unexpected. An unreachable API server is logged at debug level,
    // because all watches report it already.
    this.#logger[isNews || !(error instanceof HostError) ? "warn" : "debug"](
      "cannot read whether a namespace is being deleted: trying again",
      { namespace, error },
    );
  }
}
