import { EtcdError } from "../../etcd-client/etcd-error.ts";
import type { WatchStep } from "../../model/changes.ts";
import type { SourceWatch, WatchNews } from "../ports.ts";
import { GrpcChangeWatch } from "../../etcd-client/change-watch.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import type { GrpcStore } from "./grpc-store.ts";

/** A watch that brings no data for this long, although the source is ahead, is given up. */
const STALLED_MS = 120_000;

/** This watch of a mirror's source continues when its connection moves to another member. */
export class GrpcSourceWatch implements SourceWatch {
  readonly #store: GrpcStore;
  #firstRevision: number;
  #isFragmented: boolean;
  #watch: GrpcChangeWatch | null = null;
  #connection: PinnedConnection | null = null;

  /**
   * etcd needs quadratic time to cut a response with many events into fragments. So a watch of an
   * etcd begins without fragments, and asks for them only after a response was too large.
   */
  constructor(store: GrpcStore, start: { firstRevision: number; isFragmented: boolean }) {
    this.#store = store;
    this.#firstRevision = start.firstRevision;
    this.#isFragmented = start.isFragmented;
  }

  async next(): Promise<WatchNews> {
    const { link, range } = this.#store;
    return await link.once(async ({ keys }) => {
      using _limit = keys.traffic.whenStalled({ timeoutMs: STALLED_MS }, () =>
        this[Symbol.dispose](),
      );
      // After another call has failed, the link has closed the connection of the last watch.
      if (keys !== this.#connection) {
        this[Symbol.dispose]();
        [this.#watch, this.#connection] = [null, keys];
      }
      for (;;) {
        this.#watch ??= new GrpcChangeWatch(keys, {
          firstRevision: this.#firstRevision,
          signal: link.signal,
          range,
          isFragmented: this.#isFragmented,
        });
        try {
          return this.#newsOf(await this.#watch.next(), this.#watch);
        } catch (error) {
          this.#recover(error);
        }
      }
    });
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]();
  }

  #newsOf(first: WatchStep, watch: GrpcChangeWatch): WatchNews {
    if (first.kind === "lost") {
      return first;
    }
    const steps = [first, ...watch.takeReceived()];
    const through = (steps.at(-1) ?? first).revision;
    this.#firstRevision = through + 1;
    return { kind: "changes", changes: steps.flatMap(({ changes }) => changes), through };
  }

  /** Prepares a watch with fragments if the error calls for one, and otherwise throws. */
  #recover(error: unknown): void {
    const failure = error instanceof EtcdError ? error.failure : null;
    // The gRPC library reports a response above the limit only in the text of its error.
    const isTooLarge =
      failure?.kind === "watchBroken" && failure.details.includes("larger than max");
    if (this.#isFragmented || !isTooLarge) {
      throw error;
    }
    this[Symbol.dispose]();
    [this.#watch, this.#isFragmented] = [null, true];
  }
}
