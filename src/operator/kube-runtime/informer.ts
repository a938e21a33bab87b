import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { Backoff, type BackoffOptions } from "../../utils/backoff.ts";
import { errorText } from "../../utils/thrown.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { HostError } from "../crd/host-error.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import { pause } from "../../utils/pause.ts";
import type { WatchEvent } from "./kube-answer.ts";
import type { KubeClient, ObjectList } from "./kube-client.ts";
import { qualifiedName, type KubeObject, type ResourceKind } from "./kube-object.ts";
import type { RuntimeMetrics } from "./runtime-metrics.ts";

export interface InformerOptions {
  readonly kind: ResourceKind;
  /** The namespace to watch, or null for all namespaces. */
  readonly namespace: string | null;
  readonly labelSelector?: string;
  /**
   * Returns a value that identifies the relevant state of an object. An update that does not change
   * this value is not reported. The default is the object's resourceVersion.
   */
  readonly versionOf?: (object: KubeObject) => string;
  /**
   * Selects the fields that the informer caches for each object, besides its name, namespace,
   * labels, resourceVersion and deletionTimestamp. By default it caches no others.
   */
  readonly keeps?: (object: KubeObject) => Readonly<Record<string, unknown>>;
  /**
   * True if another informer already logs missing permissions in this namespace, so that this one
   * logs them only at debug level.
   */
  readonly isLogged?: boolean;
  /**
   * The longest interval between two complete lists. A complete list finds the changes whose watch
   * events were missed.
   */
  readonly relistMs: number;
  /**
   * The API server ends a watch after this time, and the next watch continues from the last
   * resourceVersion received.
   */
  readonly watchTimeoutSeconds: number;
  /** A watch that receives no byte for this long counts as broken. */
  readonly silenceMsMax: number;
  readonly backoff: BackoffOptions;
}

export const INFORMER_DEFAULTS: Omit<InformerOptions, "kind" | "namespace"> = {
  relistMs: 300_000,
  // A client that receives no watch events cannot tell a dead connection from a cluster in which
  // nothing changes. So the API server is asked to end each watch soon, and a watch that outlasts
  // that timeout counts as dead.
  watchTimeoutSeconds: 40,
  silenceMsMax: 45_000,
  backoff: { baseMs: 500, maxMs: 10_000 },
};

/**
 * A change of an object. If an object was deleted and created again under the same name, this is
 * reported as `deleted` and `added`, even if the watch missed it.
 */
export interface InformerChange {
  readonly type: "added" | "updated" | "deleted";
  /**
   * The changed object, reduced to its name, namespace, labels and resourceVersion. Read it from
   * the API server again before deciding anything.
   */
  readonly object: KubeObject;
}

export interface InformerDependencies {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly random: () => number;
  readonly logger: Logger;
  readonly metrics: RuntimeMetrics;
  /**
   * Called for each change of a watched object. The callback must do nothing but add to a work
   * queue. Exceptions that it throws are logged and have no other effect.
   */
  readonly onChange: (change: InformerChange) => void;
}

/** After this many failures in a row a watch is no longer resumed but begins with a new list. */
const RESUMES_MAX = 5;
/** A persistent failure is logged again after this many repetitions. */
const LOG_EVERY_FAILURES = 20;

/**
 * Tracks all objects of one kind by list and watch, and never gives up: each failure is followed by
 * another attempt with backoff and jitter, and each loss of events by a complete list. A lost event
 * costs only latency, at most `relistMs`.
 *
 *     listing -- done --> watching
 *     watching -- server's timeout, connection lost --> watching (from the last version)
 *     watching -- version expired, relist due, failed 5 times --> listing
 */
export class Informer {
  readonly #options: InformerOptions;
  readonly #client: KubeClient;
  readonly #clock: Clock;
  readonly #random: () => number;
  readonly #logger: Logger;
  readonly #metrics: RuntimeMetrics;
  readonly #onChange: (change: InformerChange) => void;
  readonly #backoff: Backoff;
  readonly #objects = new Map<string, KubeObject>();
  readonly #versions = new Map<string, string>();
  readonly #kindName: string;
  #resourceVersion = "";
  #synced = false;
  #failure: string | null = null;
  #isForbidden = false;
  /**
   * How many objects this informer has added to the object count gauge, which it shares with the
   * informers of the same kind in other namespaces.
   */
  #measured = 0;

  constructor(options: InformerOptions, dependencies: InformerDependencies) {
    this.#options = options;
    this.#client = dependencies.client;
    this.#clock = dependencies.clock;
    this.#random = dependencies.random;
    this.#logger = dependencies.logger;
    this.#metrics = dependencies.metrics;
    this.#onChange = dependencies.onChange;
    this.#backoff = new Backoff(options.backoff, { random: dependencies.random });
    this.#kindName = qualifiedName(options.kind);
  }

  /** True after the first complete list. */
  get hasSynced(): boolean {
    return this.#synced;
  }

  /** Why the last list or watch failed; null while all is well. */
  get failure(): string | null {
    return this.#failure;
  }

  /** True while the operator lacks the permission to list or watch this kind in this namespace. */
  get isForbidden(): boolean {
    return this.#isForbidden;
  }

  /**
   * Returns the cached objects, which have only their name, namespace, labels, resourceVersion,
   * deletionTimestamp and the fields that `keeps` selected. They may lag behind the API server.
   */
  objects(): readonly KubeObject[] {
    return [...this.#objects.values()];
  }

  /** Returns the cached object with this namespace and name, or null if there is none. */
  get(key: ClusterKey): KubeObject | null {
    return this.#objects.get(keyText(key)) ?? null;
  }

  /** Whether the informer currently knows an object with this namespace and name. */
  has(key: ClusterKey): boolean {
    return this.#objects.has(keyText(key));
  }

  /**
   * Lists and watches until the signal aborts. Failures are retried, so this never rejects before
   * then.
   */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#relist(signal);
        await this.#watchUntilRelistDue(signal);
      } catch (error) {
        await this.#recover(error, signal);
      }
    }
  }

  async #relist(signal: AbortSignal): Promise<void> {
    const found = await this.#list(signal);
    const gone = new Map(this.#objects);
    for (const object of found.items) {
      gone.delete(keyOf(object));
      this.#put(object);
    }
    for (const object of gone.values()) {
      this.#remove(object);
    }
    this.#resourceVersion = found.resourceVersion;
    this.#synced = true;
    this.#metrics.informerRelistsTotal.inc({ kind: this.#kindName });
    this.#metrics.informerSynced.set({ kind: this.#kindName }, 1);
    this.#forgetFailure();
    this.#backoff.reset();
  }

  async #list(signal: AbortSignal): Promise<ObjectList> {
    const { kind, namespace, labelSelector } = this.#options;
    const scope = {
      namespace,
      ...(labelSelector === undefined ? {} : { labelSelector }),
      // List a state that is at least as new as the last one that this informer has seen. For the
      // first list, "0" accepts any state.
      resourceVersion: this.#resourceVersion || "0",
    };
    try {
      return await this.#client.list(kind, scope, signal);
    } catch (error) {
      if (isForbidden(error)) {
        // The operator is forbidden to list this kind, so it cannot know whether the cached objects
        // still exist. They are removed from the cache and reported as deleted, and are reported as
        // added once listing works again.
        for (const object of this.objects()) {
          this.#remove(object);
        }
      }
      throw error;
    }
  }

  /** Watches for changes, and returns when the next complete list is due. */
  async #watchUntilRelistDue(signal: AbortSignal): Promise<void> {
    // The interval between complete lists is randomized, so that not all operators list at the same
    // moment after a restart of the API server.
    const relistMs = this.#options.relistMs * (0.8 + 0.2 * this.#random());
    // This deadline ends the watch when the next complete list is due. It uses this process's own
    // clock, so that a server or proxy that never ends a watch cannot prevent that list.
    const due = new CallDeadline({ timeoutMs: relistMs }, { parent: signal, clock: this.#clock });
    const relistAtMs = this.#clock.now() + relistMs;
    try {
      while (!due.signal.aborted) {
        const startMs = this.#clock.now();
        try {
          if ((await this.#watch(relistAtMs - startMs, due.signal)) === "expired") {
            await pause(this.#backoff.nextMs(), signal, this.#clock);
            return;
          }
          // If the watch has ended within a second, wait before opening the next one. This prevents
          // a tight loop if a server or proxy closes every watch at once.
          if (this.#clock.now() - startMs < 1000) {
            await pause(this.#backoff.nextMs(), due.signal, this.#clock);
          }
        } catch (error) {
          if (due.signal.aborted) {
            return;
          }
          if (this.#backoff.failures >= RESUMES_MAX) {
            throw error;
          }
          await this.#recover(error, due.signal);
        }
      }
    } finally {
      due[Symbol.dispose]();
    }
  }

  #watch(leftMs: number, signal: AbortSignal): Promise<"closed" | "expired"> {
    const { kind, namespace, labelSelector, watchTimeoutSeconds, silenceMsMax } = this.#options;
    return this.#client.watch(
      kind,
      {
        namespace,
        ...(labelSelector === undefined ? {} : { labelSelector }),
        resourceVersion: this.#resourceVersion,
        timeoutSeconds: Math.max(1, Math.min(watchTimeoutSeconds, Math.ceil(leftMs / 1000))),
        silenceMsMax,
      },
      (event) => this.#receive(event),
      signal,
    );
  }

  #receive(event: WatchEvent): void {
    this.#forgetFailure();
    // Opening a watch does not reset the backoff. A server that accepts every watch and drops it at
    // once would otherwise be called in a tight loop.
    if (event.type === "OPENED") {
      return;
    }
    this.#backoff.reset();
    if (event.type === "BOOKMARK") {
      if (event.resourceVersion !== "") {
        this.#resourceVersion = event.resourceVersion;
      }
      return;
    }
    this.#resourceVersion = event.object.metadata.resourceVersion;
    if (event.type === "DELETED") {
      this.#remove(event.object);
    } else {
      this.#put(event.object);
    }
  }

  #put(whole: KubeObject): void {
    const object = { ...identityOf(whole), ...this.#options.keeps?.(whole) };
    const key = keyOf(object);
    const known = this.#objects.get(key);
    const knownVersion = this.#versions.get(key);
    const version = this.#options.versionOf?.(whole) ?? whole.metadata.resourceVersion;
    this.#objects.set(key, object);
    this.#versions.set(key, version);
    this.#measure();
    if (known === undefined) {
      this.#report({ type: "added", object });
    } else if (known.metadata.uid !== object.metadata.uid) {
      this.#report({ type: "deleted", object: known });
      this.#report({ type: "added", object });
    } else if (knownVersion !== version) {
      this.#report({ type: "updated", object });
    }
  }

  #remove(object: KubeObject): void {
    const key = keyOf(object);
    const known = this.#objects.get(key);
    // Remove the cached object only if it has the same uid as the deleted one. A late deletion
    // event may be about an older object that had the same name.
    if (known?.metadata.uid === object.metadata.uid) {
      this.#objects.delete(key);
      this.#versions.delete(key);
      this.#measure();
      this.#report({ type: "deleted", object: known });
    }
  }

  #report(change: InformerChange): void {
    try {
      this.#onChange(change);
    } catch (error) {
      this.#logger.error("change not processed: the next complete list repeats it", {
        kind: this.#kindName,
        object: keyOf(change.object),
        error,
      });
    }
  }

  async #recover(error: unknown, signal: AbortSignal): Promise<void> {
    if (signal.aborted) {
      return;
    }
    const failures = this.#backoff.failures;
    const delayMs = this.#backoff.nextMs();
    this.#metrics.informerErrorsTotal.inc({ kind: this.#kindName });
    const failure = errorText(error);
    const isStillForbidden = this.#isForbidden && isForbidden(error);
    const isNews =
      (failure !== this.#failure && !isStillForbidden) || failures % LOG_EVERY_FAILURES === 0;
    this.#failure = failure;
    this.#isForbidden = isForbidden(error);
    const isLogged = this.#isForbidden && this.#options.isLogged === true;
    this.#logger[isNews && !isLogged ? "warn" : "debug"]("list or watch failed: trying again", {
      kind: this.#kindName,
      namespace: this.#options.namespace,
      failure,
      failures: failures + 1,
      delayMs: Math.round(delayMs),
    });
    await pause(delayMs, signal, this.#clock);
  }

  #forgetFailure(): void {
    if (this.#failure !== null) {
      const isLogged = this.#isForbidden && this.#options.isLogged === true;
      this.#logger[isLogged ? "debug" : "info"]("list and watch work again", {
        kind: this.#kindName,
        namespace: this.#options.namespace,
      });
    }
    this.#failure = null;
    this.#isForbidden = false;
  }

  #measure(): void {
    this.#metrics.informerObjects.inc(
      { kind: this.#kindName },
      this.#objects.size - this.#measured,
    );
    this.#measured = this.#objects.size;
  }
}

function isForbidden(error: unknown): boolean {
  return error instanceof HostError && error.code === "FORBIDDEN";
}

function keyOf(object: KubeObject): string {
  return `${object.metadata.namespace ?? ""}/${object.metadata.name}`;
}

/**
 * Reduces an object to its kind, name, namespace, uid, resourceVersion and labels. By default the
 * informer caches only these, because no decision needs the rest.
 */
function identityOf({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  const { name, namespace, uid, resourceVersion, labels, deletionTimestamp } = metadata;
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      uid,
      resourceVersion,
      ...(namespace === undefined ? {} : { namespace }),
      ...(labels === undefined ? {} : { labels }),
      ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    },
  };
}
