import type { Clock } from "../../utils/clock.ts";
import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { ReadyKeys } from "./ready-keys.ts";
import type { RuntimeMetrics } from "./runtime-metrics.ts";

export interface WorkQueueOptions {
  /** The value of the label `name` in this queue's metrics. */
  readonly name: string;
  /** The delay of a key's first retry, and the longest delay. */
  readonly backoff: BackoffOptions;
  /**
   * The most keys (resources to reconcile) of one namespace that may be waiting, delayed or in
   * progress. Further keys are refused, and are added again when all resources are next listed.
   */
  readonly keysMax: number;
  /** How many workers take keys from this queue. */
  readonly workers: number;
}

/**
 * Keys to work on, each at most once. Adding a key that is already waiting has no effect; one that
 * is in progress waits until its worker is done. A key is `NAMESPACE/NAME`, and namespaces are
 * served round-robin (see `ReadyKeys`).
 *
 *     absent -- add --> waiting -- take --> taken -- done --> absent
 *     taken -- add --> taken and dirty -- done --> waiting
 *     absent -- addAfter --> delayed -- time --> waiting
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions;
  readonly #clock: Clock;
  readonly #metrics: RuntimeMetrics;
  readonly #clusterOf: (key: string) => string | null;
  readonly #ready: ReadyKeys;
  /** The keys that are waiting, delayed or in progress, by namespace. */
  readonly #admitted = new Map<string, Set<string>>();
  /** The keys that are ready for a worker, each with the time when it became ready. */
  readonly #waiting = new Map<string, number>();
  /**
   * The keys that workers are currently reconciling, each with the time when a worker took it from
   * the queue.
   */
  readonly #taken = new Map<string, number>();
  readonly #dirty = new Set<string>();
  readonly #delayed = new Map<string, { readonly dueMs: number; readonly timer: Disposable }>();
  readonly #failures = new Map<string, number>();
  readonly #takers: ((key: string | null) => void)[] = [];
  #closed = false;

  constructor(
    options: WorkQueueOptions,
    dependencies: {
      readonly clock: Clock;
      readonly metrics: RuntimeMetrics;
      /** Returns the cluster that the key's reconcile may have to wait for, or null. */
      readonly clusterOf: (key: string) => string | null;
    },
  ) {
    this.#options = options;
    this.#clock = dependencies.clock;
    this.#clusterOf = dependencies.clusterOf;
    this.#ready = new ReadyKeys(options);
    this.#metrics = dependencies.metrics;
    this.#metrics.followQueue(options.name, () =>
      [...this.#taken.values()].map((takenMs) => (this.#clock.now() - takenMs) / 1000),
    );
  }

  /** Number of keys that are ready for a worker. */
  get depth(): number {
    return this.#waiting.size;
  }

  /** The number of keys that workers have taken from the queue and not finished yet. */
  get takenCount(): number {
    return this.#taken.size;
  }

  /** Queues the key for a worker without delay. Returns false if the queue is full or closed. */
  add(key: string): boolean {
    if (!this.#admit(key)) {
      return false;
    }
    if (this.#taken.has(key)) {
      this.#dirty.add(key);
    } else if (!this.#waiting.has(key)) {
      this.#undelay(key);
      this.#offer(key);
    }
    return true;
  }

  /**
   * Queues the key for a worker after the delay, unless it is already queued or scheduled for an
   * earlier time.
   */
  addAfter(key: string, delayMs: number): boolean {
    if (delayMs <= 0) {
      return this.add(key);
    }
    if (!this.#admit(key)) {
      return false;
    }
    if (this.#waiting.has(key)) {
      return true;
    }
    const dueMs = this.#clock.now() + delayMs;
    const known = this.#delayed.get(key);
    if (known !== undefined && known.dueMs <= dueMs) {
      return true;
    }
    this.#undelay(key);
    const timer = this.#clock.after(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { dueMs, timer });
    return true;
  }

  /**
   * Queues a resource's key again after a failed reconcile, and returns the delay. The delay is the
   * key's exponential backoff, which doubles with every retry until `forget` resets it, but is at
   * least `delayMsMin`.
   */
  retry(key: string, delayMsMin = 0): number {
    const failures = this.#failures.get(key) ?? 0;
    const delayMs = Math.max(delayMsMin, exponentialMs(this.#options.backoff, failures));
    if (this.addAfter(key, delayMs)) {
      this.#failures.set(key, failures + 1);
      this.#metrics.queueRetriesTotal.inc({ name: this.#options.name });
    }
    return delayMs;
  }

  /** Resets the key's backoff. */
  forget(key: string): void {
    this.#failures.delete(key);
  }

  /**
   * Returns the next key, which belongs to the caller until `done`. Null when the
   * signal aborts or the queue is closed.
   */
  take(signal: AbortSignal): Promise<string | null> {
    if (this.#closed || signal.aborted) {
      return Promise.resolve(null);
    }
    const first = this.#ready.start();
    if (first !== null) {
      return Promise.resolve(this.#assign(first));
    }
    return new Promise((resolve) => {
      const taker = (key: string | null): void => {
        listening[Symbol.dispose]();
        resolve(key);
      };
      const listening = onAbort(signal, () => {
        this.#takers.splice(this.#takers.indexOf(taker), 1);
        resolve(null);
      });
      this.#takers.push(taker);
    });
  }

  /**
   * Reports that a worker has finished with a key that it took from the queue. If the key was added
   * again meanwhile, it is now queued for the next worker.
   */
  done(key: string): void {
    const takenMs = this.#taken.get(key);
    if (takenMs === undefined) {
      return;
    }
    this.#taken.delete(key);
    this.#ready.finish(key);
    this.#metrics.queueWorkDurationSeconds.observe(
      { name: this.#options.name },
      (this.#clock.now() - takenMs) / 1000,
    );
    if (this.#dirty.delete(key) && !this.#closed) {
      this.#undelay(key);
      this.#offer(key);
    } else {
      this.#releaseIfIdle(key);
      this.#dispatch();
    }
  }

  /**
   * Removes all keys that are not in progress and resets every backoff, so that a new leader begins
   * with an empty queue. Keys may be added again afterwards.
   */
  clear(): void {
    for (const { timer } of this.#delayed.values()) {
      timer[Symbol.dispose]();
    }
    const keys = [...this.#delayed.keys(), ...this.#waiting.keys()];
    this.#delayed.clear();
    this.#waiting.clear();
    this.#ready.clear();
    for (const key of keys) {
      this.#releaseIfIdle(key);
    }
    this.#dirty.clear();
    this.#failures.clear();
    this.#measureDepth();
  }

  /**
   * Closes the queue. Every worker that is waiting in `take` gets null, and no more keys can be
   * added. It is idempotent.
   */
  close(): void {
    this.#closed = true;
    this.clear();
    for (const taker of this.#takers.splice(0)) {
      taker(null);
    }
  }

  #admit(key: string): boolean {
    if (this.#closed) {
      return false;
    }
    const namespace = namespaceOf(key);
    const keys = this.#admitted.get(namespace) ?? new Set<string>();
    if (!keys.has(key) && keys.size >= this.#options.keysMax) {
      this.#metrics.queueRefusedTotal.inc({ name: this.#options.name });
      return false;
    }
    this.#admitted.set(namespace, keys.add(key));
    return true;
  }

  /** Frees the place of a key that is not waiting, unless it is delayed or in progress. */
  #releaseIfIdle(key: string): void {
    if (this.#delayed.has(key) || this.#taken.has(key)) {
      return;
    }
    const keys = this.#admitted.get(namespaceOf(key));
    keys?.delete(key);
    if (keys?.size === 0) {
      this.#admitted.delete(namespaceOf(key));
    }
  }

  #offer(key: string): void {
    this.#metrics.queueAddsTotal.inc({ name: this.#options.name });
    this.#waiting.set(key, this.#clock.now());
    this.#ready.add(key, { namespace: namespaceOf(key), cluster: this.#clusterOf(key) });
    this.#dispatch();
  }

  /** Gives keys to the workers that are waiting, as long as there are keys that may start. */
  #dispatch(): void {
    while (this.#takers.length > 0) {
      const key = this.#ready.start();
      if (key === null) {
        break;
      }
      this.#takers.shift()?.(this.#assign(key));
    }
    this.#measureDepth();
  }

  #assign(key: string): string {
    const nowMs = this.#clock.now();
    const readyMs = this.#waiting.get(key) ?? nowMs;
    this.#waiting.delete(key);
    this.#taken.set(key, nowMs);
    this.#metrics.queueDurationSeconds.observe(
      { name: this.#options.name },
      (nowMs - readyMs) / 1000,
    );
    this.#measureDepth();
    return key;
  }

  #undelay(key: string): void {
    this.#delayed.get(key)?.timer[Symbol.dispose]();
    this.#delayed.delete(key);
  }

  #measureDepth(): void {
    this.#metrics.queueDepth.set({ name: this.#options.name }, this.#waiting.size);
  }
}

function namespaceOf(key: string): string {
  return key.slice(0, Math.max(0, key.indexOf("/")));
}
