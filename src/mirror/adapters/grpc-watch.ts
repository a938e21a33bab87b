import { unless } from "../../etcd-client/call-failure.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { EtcdError } from "../../etcd-client/etcd-error.ts";
import type { WatchStep } from "../../model/changes.ts";
import type { SourceWatch, WatchNews } from "../ports.ts";
import { GrpcChangeWatch } from "../../etcd-client/change-watch.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import type { GrpcStore } from "./grpc-store.ts";

/** A watch that brings no data for this long, although the source is ahead, is given up. */
const STALLED_MS = 120_000;
/** etcd sends a watch that is behind at most this many revisions in one response. */
const BATCH_REVISIONS = 1000;
/** Cutting more events than this into fragments would cost etcd seconds or minutes of CPU time. */
const FRAGMENTED_KEYS_MAX = 10_000;

/** This watch of a mirror's source continues when its connection moves to another member. */
export class GrpcSourceWatch implements SourceWatch {
  readonly #store: GrpcStore;
  #firstRevision: number;
  /** The watch asks for fragments until it has reached this revision. */
  #fragmentedThrough: number;
  #watch: GrpcChangeWatch | null = null;
  #connection: PinnedConnection | null = null;

  /**
   * etcd needs quadratic time to cut a response with many events into fragments. So a watch of an
   * etcd begins without fragments, and asks for them only for a response that was too large.
   */
  constructor(store: GrpcStore, start: { firstRevision: number; isFragmented: boolean }) {
    this.#store = store;
    this.#firstRevision = start.firstRevision;
    this.#fragmentedThrough = start.isFragmented ? Number.POSITIVE_INFINITY : 0;
  }

  async open(): Promise<void> {
    await this.#store.link.once(({ keys }) => Promise.resolve(void this.#watchOn(keys)));
  }

  async next(): Promise<WatchNews> {
    return await this.#store.link.once(async ({ keys }) => {
      using _limit = keys.traffic.whenStalled({ timeoutMs: STALLED_MS }, () =>
        this[Symbol.dispose](),
      );
      for (;;) {
        const watch = this.#watchOn(keys);
        try {
          return this.#newsOf(await watch.next(), watch);
        } catch (error) {
          if (!(await this.#recover(error))) {
            const why = `the revisions from ${this.#firstRevision} change too many keys at once`;
            return { kind: "lost", why };
          }
        }
      }
    });
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]();
  }

  #watchOn(keys: PinnedConnection): GrpcChangeWatch {
    const { link, range } = this.#store;
    // After another call has failed, the link has closed the connection of the last watch.
    if (keys !== this.#connection) {
      this[Symbol.dispose]();
      [this.#watch, this.#connection] = [null, keys];
    }
    this.#watch ??= new GrpcChangeWatch(keys, {
      firstRevision: this.#firstRevision,
      signal: link.signal,
      range,
      isFragmented: this.#firstRevision <= this.#fragmentedThrough,
    });
    return this.#watch;
  }

  #newsOf(first: WatchStep, watch: GrpcChangeWatch): WatchNews {
    if (first.kind === "lost") {
      return first;
    }
    const steps = [first, ...watch.takeReceived()];
    const through = (steps.at(-1) ?? first).revision;
    if (this.#firstRevision <= this.#fragmentedThrough && through >= this.#fragmentedThrough) {
      this[Symbol.dispose]();
      this.#watch = null;
    }
    this.#firstRevision = through + 1;
    return { kind: "changes", changes: steps.flatMap(({ changes }) => changes), through };
  }

  /**
   * Prepares a watch with fragments after a response was too large, and throws any other error.
   * Returns false if comparing all keys is cheaper for the source.
   */
  async #recover(error: unknown): Promise<boolean> {
    const failure = error instanceof EtcdError ? error.failure : null;
    // The gRPC library reports a response above the limit only in the text of its error.
    const isTooLarge =
      failure?.kind === "watchBroken" && failure.details.includes("larger than max");
    if (this.#firstRevision <= this.#fragmentedThrough || !isTooLarge) {
      throw error;
    }
    this[Symbol.dispose]();
    const [store, first] = [this.#store, this.#firstRevision];
    const last = Math.min(await store.revision(), first + BATCH_REVISIONS - 1);
    [this.#watch, this.#fragmentedThrough] = [null, last];
    const counting = Promise.all([first - 1, first, last].map((revision) => store.count(revision)));
    const counts = await unless([RPC_CODE.OUT_OF_RANGE], counting);
    return counts !== null && Math.max(...counts) - Math.min(...counts) <= FRAGMENTED_KEYS_MAX;
  }
}
