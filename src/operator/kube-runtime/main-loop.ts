import { setMaxListeners } from "node:events";
import { InvariantError } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { HostError } from "../crd/host-error.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import { pause } from "../../utils/pause.ts";
import { Informer, type InformerChange, type InformerOptions } from "./informer.ts";
import type { KubeClient } from "./kube-client.ts";
import type { KubeObject, ObjectRef, ResourceKind } from "./kube-object.ts";
import type { RuntimeMetrics } from "./runtime-metrics.ts";
import { StopSignal } from "./stop-signal.ts";
import { WorkQueue, type WorkQueueOptions } from "./work-queue.ts";

export interface Reconciler {
  /**
   * Takes one resource closer to its spec. The method receives only the resource's namespace and
   * name, so it must decide from the state that it reads, and not from the watch events that
   * triggered it.
   */
  reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }>;
}

/** A watched kind, and how to find the resource that its objects belong to. */
export interface WatchedKind {
  readonly kind: ResourceKind;
  readonly labelSelector?: string;
  /**
   * Returns a value that identifies the relevant state of an object. An update that does not change
   * this value starts no reconcile. The default is the object's resourceVersion.
   */
  readonly versionOf?: (object: KubeObject) => string;
  readonly keeps?: InformerOptions["keeps"];
  /**
   * True if the operator can work without this watch, for example because the roles of an older
   * release do not allow it.
   */
  readonly optional?: boolean;
  /**
   * True if a reconcile only writes objects of this kind, such as Services, and never reads them.
   * It then cannot see a manual change, so after a watch event it has to write the objects again to
   * undo any such change.
   */
  readonly hidden?: boolean;
  /**
   * True for the kind that this controller reconciles, such as RaftCluster. Objects of that kind
   * are also reconciled periodically.
   */
  readonly primary: boolean;
  /**
   * Returns the resource to reconcile when this object changes, or null if the object belongs to
   * none.
   */
  readonly toKey: (object: KubeObject) => ClusterKey | null;
}

export interface MainLoopOptions {
  /** The value of the label `controller` in this loop's metrics. */
  readonly controller: string;
  /** The namespaces to watch. An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  readonly workers: number;
  readonly watched: readonly WatchedKind[];
  /** Every resource is reconciled at least this often, even if events were lost. */
  readonly resyncMs: number;
  /** Timeout of one reconcile; its signal aborts then. */
  readonly reconcileTimeoutMs: number;
  /** How long running reconciles may continue after a stop; then their signal aborts. */
  readonly drainMs: number;
  readonly informer: Omit<InformerOptions, "kind" | "namespace" | "labelSelector">;
  readonly queue: Omit<WorkQueueOptions, "name" | "workers">;
}

export interface MainLoopDependencies {
  readonly client: KubeClient;
  readonly reconciler: Reconciler;
  readonly clock: Clock;
  readonly random: () => number;
  readonly logger: Logger;
  readonly metrics: RuntimeMetrics;
  /**
   * Called for every change of a watched object, even in an operator replica that is not the
   * leader.
   */
  readonly onChange?: (key: ClusterKey, watched: WatchedKind, object: KubeObject) => void;
  /**
   * Returns the cluster that the reconcile of a cached resource has to ask, or null. The resources
   * of one cluster get only some of the workers, because that cluster may not respond.
   */
  readonly clusterOf?: (object: KubeObject) => ClusterKey | null;
}

/**
 * The longest backoff between attempts to watch an optional kind, for which the operator may lack
 * permission.
 */
const OPTIONAL_BACKOFF_MS_MAX = 600_000;

/**
 * A controller's loop, which watches Kubernetes objects and reconciles resources. `watch` runs in
 * every replica of the operator, so that a standby is up to date and reports its readiness
 * correctly. `reconcile` runs only in the leader. Watch events only tell which resource to
 * reconcile. A missed event costs only latency, because every resource is also reconciled
 * periodically (the option `resyncMs`).
 */
export class MainLoop {
  readonly #options: MainLoopOptions;
  readonly #reconciler: Reconciler;
  readonly #clock: Clock;
  readonly #random: () => number;
  readonly #logger: Logger;
  readonly #metrics: RuntimeMetrics;
  readonly #queue: WorkQueue;
  readonly #informers: readonly {
    readonly primary: boolean;
    readonly optional: boolean;
    readonly namespace: string | null;
    readonly kind: ResourceKind;
    readonly toKey: WatchedKind["toKey"];
    readonly informer: Informer;
  }[];
  /**
   * Whether this replica is the leader. Watch events arrive in every replica, but only the leader
   * queues them.
   */
  #leading = false;

  constructor(options: MainLoopOptions, dependencies: MainLoopDependencies) {
    this.#options = options;
    this.#reconciler = dependencies.reconciler;
    this.#clock = dependencies.clock;
    this.#random = dependencies.random;
    this.#logger = dependencies.logger;
    this.#metrics = dependencies.metrics;
    this.#queue = new WorkQueue(
      { ...options.queue, name: options.controller, workers: options.workers },
      {
        clock: dependencies.clock,
        metrics: dependencies.metrics,
        clusterOf: (key) => {
          const object = this.#cached(key);
          const cluster = object && dependencies.clusterOf?.(object);
          return cluster ? keyText(cluster) : null;
        },
      },
    );
    this.#metrics.maxConcurrentReconciles.set({ controller: options.controller }, options.workers);
    const namespaces = options.namespaces.length === 0 ? [null] : options.namespaces;
    this.#informers = options.watched.flatMap((watched) =>
      namespaces.map((namespace) => ({
        primary: watched.primary,
        optional: watched.optional === true,
        namespace,
        kind: watched.kind,
        toKey: watched.toKey,
        informer: this.#createInformer(watched, namespace, dependencies),
      })),
    );
  }

  /**
   * True once every required kind has been listed completely. Namespaces in which the operator has
   * no permissions are ignored: deleting a namespace also deletes the operator's Role there, and
   * that must not stop the work in other namespaces.
   */
  get hasSynced(): boolean {
    return this.#informers.every(
      ({ optional, namespace, informer }) =>
        optional || informer.hasSynced || (namespace !== null && informer.isForbidden),
    );
  }

  /**
   * True while all watches have synced and none is failing, so that no change is missed. Namespaces
   * in which the operator has no permissions do not count.
   */
  get seesAll(): boolean {
    const closed = this.closedNamespaces;
    return this.#informers.every(
      ({ namespace, informer }) =>
        (informer.hasSynced && informer.failure === null) ||
        (namespace !== null && closed.includes(namespace)),
    );
  }

  /**
   * The error messages of the required watches that are failing now. Missing permissions in a
   * single namespace do not count.
   */
  get failures(): readonly string[] {
    return this.#informers.flatMap(({ optional, namespace, informer }) =>
      optional || informer.failure === null || (namespace !== null && informer.isForbidden)
        ? []
        : [informer.failure],
    );
  }

  /** The watched namespaces in which the operator has no rights. */
  get closedNamespaces(): readonly string[] {
    return this.#informers.flatMap(({ primary, namespace, informer }) =>
      primary && namespace !== null && informer.isForbidden ? [namespace] : [],
    );
  }

  /**
   * The namespace and name of each resource that this controller reconciles, as far as the watches
   * currently know.
   */
  get resources(): readonly ClusterKey[] {
    return this.objects.map(({ metadata }) => ({
      namespace: metadata.namespace ?? "",
      name: metadata.name,
    }));
  }

  /**
   * The resources that this controller reconciles, as the watches have cached them, which is with
   * only some of their fields.
   */
  get objects(): readonly KubeObject[] {
    return this.#informers.flatMap(({ primary, informer }) => (primary ? informer.objects() : []));
  }

  /** Returns what the watches have kept of the objects of one kind. */
  objectsOf(kind: ResourceKind): readonly KubeObject[] {
    return this.#informers.flatMap((one) => (one.kind === kind ? one.informer.objects() : []));
  }

  /** Whether the object is among those that the watches have reported. */
  hasSeen({ kind, namespace, name }: ObjectRef): boolean {
    const key = { namespace: namespace ?? "", name };
    return this.#informers.some((one) => one.kind === kind && one.informer.has(key));
  }

  /** Watches all kinds until the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    // Lift the limit on the number of listeners of the abort signal. Every informer adds several,
    // and Node.js would warn about more than ten.
    setMaxListeners(0, signal);
    await Promise.all(this.#informers.map(({ informer }) => informer.run(signal)));
  }

  /**
   * Reconciles until `stop` aborts, and returns when no reconcile runs any more; running ones may
   * continue for `drainMs`. When `fence` aborts (the Lease is lost), every running reconcile is
   * aborted at once.
   *
   * @throws InvariantError of a reconcile: a bug, after which the program must end.
   */
  async reconcile(signals: {
    readonly stop: AbortSignal;
    readonly fence: AbortSignal;
  }): Promise<void> {
    const { stop, fence } = signals;
    const ending = new AbortController();
    const end = (): void => ending.abort();
    using _stopping = onAbort(stop, end);
    using _fencing = onAbort(fence, end);
    if (stop.aborted || fence.aborted) {
      end();
    }
    const work = new StopSignal(
      { drainMs: this.#options.drainMs },
      { stop, fence, clock: this.#clock },
    );
    this.#queue.clear();
    this.#leading = true;
    try {
      const parts = [this.#resync(ending.signal)];
      for (let worker = 0; worker < this.#options.workers; worker++) {
        parts.push(this.#work({ take: ending.signal, run: work.signal }));
      }
      // If a worker or the periodic resync fails, the others are stopped. All are awaited, so that
      // nothing writes after this method returns.
      const results = await Promise.allSettled(
        parts.map((part) =>
          part.catch((error: unknown) => {
            end();
            work.abort();
            throw error;
          }),
        ),
      );
      for (const result of results) {
        if (result.status === "rejected") {
          throw result.reason;
        }
      }
    } finally {
      this.#leading = false;
      this.#queue.clear();
      work[Symbol.dispose]();
    }
  }

  /** Queues the resource for a reconcile, if this process is the leader. */
  look(key: ClusterKey): void {
    this.#enqueue(key);
  }

  #createInformer(
    watched: WatchedKind,
    namespace: string | null,
    dependencies: MainLoopDependencies,
  ): Informer {
    return new Informer(
      {
        ...this.#options.informer,
        ...(watched.optional === true
          ? { backoff: { ...this.#options.informer.backoff, maxMs: OPTIONAL_BACKOFF_MS_MAX } }
          : {}),
        kind: watched.kind,
        namespace,
        isLogged: namespace !== null && !watched.primary,
        ...(watched.labelSelector === undefined ? {} : { labelSelector: watched.labelSelector }),
        ...(watched.versionOf === undefined ? {} : { versionOf: watched.versionOf }),
        ...(watched.keeps === undefined ? {} : { keeps: watched.keeps }),
      },
      {
        client: dependencies.client,
        clock: dependencies.clock,
        random: dependencies.random,
        logger: dependencies.logger,
        metrics: dependencies.metrics,
        onChange: ({ object }: InformerChange) => {
          const key = watched.toKey(object);
          if (key !== null) {
            dependencies.onChange?.(key, watched, object);
            this.#enqueue(key);
          }
        },
      },
    );
  }

  #enqueue(key: ClusterKey | null): void {
    if (key === null || !this.#leading) {
      return;
    }
    if (!this.#queue.add(keyText(key))) {
      this.#logger.warn("the work queue is full: the resource waits for the next resync", {
        cluster: keyText(key),
      });
    }
  }

  /** Queues all known resources at once, and again after each `resyncMs`. */
  async #resync(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const { primary, toKey, informer } of this.#informers) {
        for (const key of primary ? informer.objects().flatMap((one) => toKey(one) ?? []) : []) {
          this.#enqueue(key);
        }
      }
      const delayMs = this.#options.resyncMs * (0.9 + 0.1 * this.#random());
      await pause(delayMs, signal, this.#clock);
    }
  }

  async #work(signals: { readonly take: AbortSignal; readonly run: AbortSignal }): Promise<void> {
    for (;;) {
      const key = await this.#queue.take(signals.take);
      if (key === null) {
        return;
      }
      const controller = this.#options.controller;
      this.#metrics.activeWorkers.inc({ controller });
      const startMs = this.#clock.now();
      try {
        await this.#reconcileOne(key, signals.run);
      } finally {
        this.#queue.done(key);
        this.#metrics.activeWorkers.dec({ controller });
        this.#metrics.reconcileTimeSeconds.observe(
          { controller },
          (this.#clock.now() - startMs) / 1000,
        );
      }
    }
  }

  async #reconcileOne(key: string, signal: AbortSignal): Promise<void> {
    const deadline = new CallDeadline(
      { timeoutMs: this.#options.reconcileTimeoutMs },
      { parent: signal, clock: this.#clock },
    );
    try {
      const { requeueAfterMs } = await this.#reconciler.reconcile(keyOf(key), deadline.signal);
      this.#queue.forget(key);
      this.#count(requeueAfterMs === null ? "success" : "requeue_after");
      if (requeueAfterMs !== null) {
        this.#queue.addAfter(key, requeueAfterMs);
      }
    } catch (error) {
      if (error instanceof InvariantError) {
        this.#metrics.reconcilePanicsTotal.inc({ controller: this.#options.controller });
        throw error;
      }
      if (!signal.aborted) {
        this.#putBack(key, error);
      }
    } finally {
      deadline[Symbol.dispose]();
    }
  }

  #putBack(key: string, error: unknown): void {
    if (error instanceof HostError && error.code === "CONFLICT") {
      // Somebody else has changed the resource meanwhile. That is expected, and the next reconcile
      // sees the change.
      this.#count("requeue");
      const delayMs = this.#queue.retry(key);
      this.#logger.debug("reconcile starts over: the resource changed meanwhile", {
        cluster: key,
        delayMs,
      });
      return;
    }
    if (error instanceof HostError && error.code === "FORBIDDEN" && this.#cached(key) === null) {
      // The reconcile was forbidden, and the watches no longer know the resource. This happens when
      // its namespace was deleted, together with the operator's permissions there, so it does not
      // count as an error and is not retried.
      this.#count("success");
      this.#queue.forget(key);
      return;
    }
    this.#count("error");
    this.#metrics.reconcileErrorsTotal.inc({ controller: this.#options.controller });
    const askedMs =
      error instanceof HostError && error.detail.code === "UNAVAILABLE"
        ? error.detail.retryAfterMs
        : null;
    const delayMs = this.#queue.retry(key, askedMs ?? 0);
    this.#logger.error("reconcile failed", { cluster: key, error: textOfError(error), delayMs });
  }

  #cached(key: string): KubeObject | null {
    const found = this.#informers.map(({ primary, informer }) =>
      primary ? informer.get(keyOf(key)) : null,
    );
    return found.find((object) => object !== null) ?? null;
  }

  #count(result: string): void {
    this.#metrics.reconcileTotal.inc({ controller: this.#options.controller, result });
  }
}

function keyOf(text: string): ClusterKey {
  const slash = text.indexOf("/");
  return { namespace: text.slice(0, slash), name: text.slice(slash + 1) };
}

/**
 * Formats an error for the log. The operator's own error type, HostError, has a message that says
 * everything. For any other error, the stack trace is returned too.
 */
function textOfError(error: unknown): string {
  if (error instanceof HostError) {
    return error.message;
  }
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
