import { RaftError } from "../../core/errors.ts";
import type { Party } from "../../fairness/party.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import type { KeyRange } from "../../utils/range-tree.ts";
import type { Watch, WatchHub } from "./watch-hub.ts";
import type { WatchAccount } from "./watch-memory.ts";

/**
 * How often a call that waits for a key to change wakes up to check whether this member has stopped
 * serving clients.
 */
export const CHECK_INTERVAL_MS = 10_000;

export interface InnerWatchesDependencies {
  readonly hub: Pick<WatchHub, "add" | "delete" | "memory" | "read">;
  /** On whose account the watches take memory. */
  readonly party: Party;
  readonly clock: Pick<Clock, "every">;
  /**
   * Throws if the wait for a key change must end, for example because this member has stopped
   * serving clients.
   */
  readonly check: () => void;
}

/** The revision after which an internal watch begins, and the signal that ends the watch. */
export interface Since {
  /** Only changes after this revision are reported. */
  readonly revision: number;
  readonly signal: AbortSignal;
  /** Whether deletions are reported. The default is true. */
  readonly withDeletions?: boolean;
}

/**
 * Watches that the server creates for itself, so that a call such as Observe can wait for keys to
 * change.
 */
export class InnerWatches implements Disposable {
  readonly all: readonly Watch[];
  readonly #signal: AbortSignal;
  readonly #dependencies: InnerWatchesDependencies;
  readonly #woken = new WakeUp();
  readonly #listening: Disposable;
  readonly #timer: Disposable;
  readonly #account: WatchAccount;
  #eviction: Error | null = null;

  /** @throws RaftError PROPOSAL_DROPPED (queueFull) if watches take too much memory already. */
  constructor(
    ranges: readonly KeyRange[],
    { revision, signal, withDeletions = true }: Since,
    dependencies: InnerWatchesDependencies,
  ) {
    const { hub, clock, party } = dependencies;
    const wake = (): void => this.#woken.ring();
    this.all = ranges.map((range) => ({
      range,
      party,
      withPuts: true,
      withDeletions,
      withPrevious: false,
      isFragmented: true,
      next: { revision: revision + 1, sub: 0 },
      isInFragments: false,
      last: 0,
      notify: wake,
    }));
    const account = hub.memory.openCall(party, ranges, (error) => {
      this.#eviction = error;
      wake();
    });
    if (account === null) {
      throw new RaftError("there is no memory for another call that waits for a key", {
        code: "PROPOSAL_DROPPED",
        reason: "queueFull",
      });
    }
    this.#account = account;
    this.#signal = signal;
    this.#dependencies = dependencies;
    this.#listening = onAbort(signal, wake);
    this.#timer = clock.every(CHECK_INTERVAL_MS, wake);
    for (const watch of this.all) {
      hub.add(watch);
    }
  }

  /**
   * Throws if the wait for a key change must end.
   *
   * @throws the abort reason of the wait's signal; whatever the `check` dependency throws, for
   * example because this member has stopped serving clients; RpcError UNAVAILABLE if another party
   * needed the memory.
   */
  throwIfOver(): void {
    this.#signal.throwIfAborted();
    if (this.#eviction !== null) {
      throw this.#eviction;
    }
    this.#dependencies.check();
  }

  /**
   * Resolves when a watched key may have changed, or when the caller should call `throwIfOver`
   * again.
   */
  async wait(): Promise<void> {
    await this.#woken.wait();
  }

  [Symbol.dispose](): void {
    this.#listening[Symbol.dispose]();
    this.#timer[Symbol.dispose]();
    this.#account[Symbol.dispose]();
    for (const watch of this.all) {
      this.#dependencies.hub.delete(watch);
    }
  }
}
