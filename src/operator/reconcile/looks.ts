import type { StoredCertificates } from "../cluster-certificates/certificate-store.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import type { Host } from "../facts/host.ts";
import { type Look, look } from "../facts/look.ts";

/**
 * Which of a cluster's Kubernetes objects somebody may have changed since the operator last began
 * to write them. `visible` means an object that the operator reads, such as a pod. `hidden` means
 * one that it does not read, such as a Service, which it can only restore by writing all objects
 * again.
 */
type Change = "none" | "visible" | "hidden";

interface Entry {
  look: Look | null;
  readonly change: Change;
}

/**
 * Reads each cluster's resource, pods and volumes from the host (Kubernetes or the local machine),
 * and caches the last observation (`Look`) until something changes. A cached observation can show
 * that there is nothing to do, without a request to the host. Every other decision needs a fresh
 * one.
 */
export class Looks {
  readonly #host: Host;
  readonly #isWatched: (() => boolean) | null;
  /**
   * The last observation of each cluster that this process has reconciled, with a note of what may
   * have changed since. The key is `namespace/name`.
   */
  readonly #entries = new Map<string, Entry>();

  /**
   * `isWatched` returns whether Kubernetes watches currently report every change, which makes the
   * cache usable. It is null where there are no watches, as in a local cluster.
   */
  constructor(dependencies: { readonly host: Host; readonly isWatched: (() => boolean) | null }) {
    this.#host = dependencies.host;
    this.#isWatched = dependencies.isWatched;
  }

  /**
   * Reads the cluster's resource, pods and volumes and caches the result. Returns null if the
   * resource does not exist.
   *
   * @throws HostError if they cannot be read.
   */
  async take(key: ClusterKey, signal: AbortSignal): Promise<Look | null> {
    // The observation that is about to be read is stored in this new cache entry. If a change is
    // reported while the cluster's objects are being read, the entry is replaced in the cache, so
    // that the outdated observation is never used again.
    const entry = this.#begin(key);
    entry.look = await look(this.#host, key, signal);
    if (entry.look === null) {
      this.#entries.delete(keyText(key));
    }
    return entry.look;
  }

  /**
   * Returns the cached observation of the cluster, or null if something may have changed since it
   * was made.
   */
  async recall(key: ClusterKey, signal: AbortSignal): Promise<Look | null> {
    const entry = this.#entries.get(keyText(key));
    const known = entry?.change === "none" && this.#isWatched?.() === true ? entry.look : null;
    const isCurrent = (await known?.isCurrent?.(signal)) ?? true;
    return isCurrent ? known : null;
  }

  /** Updates the cached observation with what this operator itself has just written or read. */
  update(
    key: ClusterKey,
    news: { readonly cluster: RaftCluster } | { readonly certificates: StoredCertificates | null },
  ): void {
    const entry = this.#entries.get(keyText(key));
    if (entry !== undefined && entry.look !== null) {
      entry.look = { ...entry.look, ...news };
    }
  }

  /** Drops the cached observation because somebody has changed an object of the cluster. */
  stir(key: ClusterKey, change: Exclude<Change, "none">): void {
    const known = this.#entries.get(keyText(key))?.change;
    this.forget(key, known === "hidden" ? "hidden" : change);
  }

  /**
   * Drops the cached observation of the cluster, as is necessary whenever the operator changes one
   * of the cluster's objects. `change` records which kind of object somebody else may have changed
   * since the operator last wrote all of them. If it is left out, the earlier record is kept.
   */
  forget(key: ClusterKey, change?: Change): void {
    if (this.#entries.has(keyText(key))) {
      this.#begin(key, change);
    }
  }

  forgetAll(): void {
    this.#entries.clear();
  }

  /**
   * Whether somebody may have changed an object that the operator does not read, such as a Service,
   * so that only writing it again can restore it.
   */
  mayBeDamaged(key: ClusterKey): boolean {
    return this.#isWatched !== null && this.#entries.get(keyText(key))?.change === "hidden";
  }

  #begin(key: ClusterKey, change = this.#entries.get(keyText(key))?.change ?? "hidden"): Entry {
    const entry = { look: null, change };
    this.#entries.set(keyText(key), entry);
    return entry;
  }
}
