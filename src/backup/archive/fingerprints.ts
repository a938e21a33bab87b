import { createHash } from "node:crypto";
import { encodeChanges, type Fingerprint } from "./change-file.ts";
import { type SourceConnection, SourceError, type WallClock } from "./change-source.ts";
import { RevisionReader } from "./revision-reader.ts";

const HASH_INTERVAL_MIN_MS = 4000;
/**
 * After each `HashKV` call, the archiver pauses this many times as long as the call took. A hash
 * reads all keys, and the pause limits that to 2% of one member's time.
 */
const PAUSE_PER_HASH_TIME = 50;
const NO_CHANGES = new Uint8Array(0);

/** The result of comparing a live cluster's data with the last archived state. */
export type Continuity =
  { readonly kind: "same" } | { readonly kind: "different" | "unknown"; readonly why: string };

/**
 * Maintains the fingerprint of the archived data. Raft's terms and indexes cannot identify a
 * history, because volumes that were rolled back count through the same numbers again. The
 * fingerprint therefore uses the content: a recent hash of all keys, and a digest of the changes
 * since.
 */
export class Fingerprints {
  readonly #clock: WallClock;
  #current: Fingerprint | null;
  /**
   * While a `HashKV` call is in progress, this collects the digest of the changes after the
   * revision that is being hashed. It is null at other times.
   */
  #next: { digest: Uint8Array } | null = null;
  #renewal: Promise<void> = Promise.resolve();
  #dueMs = -Infinity;
  #bug: { readonly error: unknown } | null = null;

  constructor(start: Fingerprint | null, dependencies: { readonly clock: WallClock }) {
    this.#current = start;
    this.#clock = dependencies.clock;
  }

  get current(): Fingerprint | null {
    return this.#current;
  }

  /**
   * Extends the running digest of the archived changes with the encoded changes of the next
   * revision. A revision without changes does not count, because two watches may divide the same
   * jump differently.
   */
  add(changes: Uint8Array): void {
    if (changes.length === 0) {
      return;
    }
    const own = digestOf(changes);
    if (this.#current !== null) {
      this.#current = { ...this.#current, digest: digestOf(this.#current.digest, own) };
    }
    if (this.#next !== null) {
      this.#next.digest = digestOf(this.#next.digest, own);
    }
  }

  /**
   * If a new `HashKV` result is due, requests one in the background for `revision`, the last
   * archived one. The hash must stay recent, because a compacted revision cannot be compared.
   */
  renewIfDue(connection: SourceConnection, revision: number): void {
    if (this.#bug !== null) {
      throw this.#bug.error;
    }
    if (this.#next === null && this.#clock.steadyMs() >= this.#dueMs) {
      this.#renewal = this.#renew(connection, revision);
    }
  }

  /**
   * Asks the cluster for a new hash of its keys (`HashKV`) at `revision`, the last archived
   * revision, without waiting until the next periodic hash is due.
   */
  async renewNow(connection: SourceConnection, revision: number): Promise<void> {
    await this.#renewal;
    await this.#renew(connection, revision);
  }

  /**
   * Checks whether the live cluster had the same data as the archive at revision `last`, the last
   * archived one. It compares a hash of all keys at an earlier revision, and a digest of the
   * changes since.
   *
   * @throws SourceError
   */
  async compare(connection: SourceConnection, last: number): Promise<Continuity> {
    if (this.#current === null) {
      return { kind: "unknown", why: "the last file has no hash to compare the cluster with" };
    }
    const { revision, hash, digest } = this.#current;
    // The comparison with the archive needs both the cluster's hash at `revision` and the changes
    // after it. The watch for those changes starts first, so that it receives them while the hash
    // is computed.
    using watch = new RevisionReader(connection.watch(revision + 1));
    const found = await connection.hash(revision);
    if (found === null) {
      return {
        kind: "unknown",
        why: `revision ${revision} is compacted, so it cannot be compared`,
      };
    }
    if (found !== hash) {
      return { kind: "different", why: `the cluster has other data at revision ${revision}` };
    }
    let foundDigest: Uint8Array = NO_CHANGES;
    for (let next = revision + 1; next <= last;) {
      const step = await watch.nextUpTo(last);
      if (step.kind === "lost" || step.revision < next) {
        return { kind: "unknown", why: `the cluster no longer has revision ${next} to compare` };
      }
      if (step.changes.length > 0) {
        foundDigest = digestOf(foundDigest, digestOf(encodeChanges(step.changes)));
      }
      next = step.revision + 1;
    }
    return Buffer.compare(foundDigest, digest) === 0
      ? { kind: "same" }
      : { kind: "different", why: `the cluster has other changes after revision ${revision}` };
  }

  async #renew(connection: SourceConnection, revision: number): Promise<void> {
    if (this.#current?.revision === revision) {
      return;
    }
    const next = { digest: NO_CHANGES };
    const begunMs = this.#clock.steadyMs();
    this.#next = next;
    try {
      const hash = await connection.hash(revision);
      this.#current = hash === null ? this.#current : { revision, hash, digest: next.digest };
    } catch (error) {
      // If the `HashKV` call fails, the archiver keeps using its previous hash of the cluster's
      // keys. The failure can be ignored here, because the loop that records changes notices by
      // itself if the member has failed. Any other error is a bug, and is kept to be thrown later.
      this.#bug = error instanceof SourceError ? null : { error };
    } finally {
      const nowMs = this.#clock.steadyMs();
      this.#next = null;
      this.#dueMs = nowMs + Math.max(HASH_INTERVAL_MIN_MS, PAUSE_PER_HASH_TIME * (nowMs - begunMs));
    }
  }
}

function digestOf(...parts: readonly Uint8Array[]): Uint8Array {
  return parts.reduce((digest, part) => digest.update(part), createHash("sha256")).digest();
}
