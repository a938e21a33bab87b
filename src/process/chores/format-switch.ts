import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { type ChoreProposal, LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 1000;
/**
 * How long to wait after the switch to a new storage format was refused, for example because a
 * member is not connected.
 */
const PAUSE_MS = 30_000;

export interface FormatSwitchOptions {
  readonly version: number;
  readonly delayMs: number;
}

export interface FormatSwitchDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "status" | "useFormat">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Switches the cluster to a newer storage format version once all members have supported that
 * version for `delayMs`. This is for a format that is not switched on by a client's first use of
 * some feature. Until the switch, a downgrade to the previous release is possible. The delay is
 * measured from the start of this process at the earliest, so the switch may come late, but never
 * early. Every member measures the delay, because any member may become the leader.
 */
export class FormatSwitch implements Disposable {
  readonly #options: FormatSwitchOptions;
  readonly #dependencies: FormatSwitchDependencies;
  readonly #chore: LeaderChore;
  /**
   * When this node last saw a member that does not support the new storage format, or when this
   * process started if it has seen none. The delay before the switch to that format counts from
   * this time.
   */
  #seenOlderAtMs: number;

  constructor(options: FormatSwitchOptions, dependencies: FormatSwitchDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#seenOlderAtMs = dependencies.clock.now();
    this.#chore = new LeaderChore(
      {
        pollIntervalMs: POLL_INTERVAL_MS,
        pauseMs: PAUSE_MS,
        poll: (atMs) => this.#poll(atMs),
        logFailure: (err) => this.#logRefusal(err),
      },
      dependencies,
    );
  }

  [Symbol.dispose](): void {
    this.#chore[Symbol.dispose]();
  }

  #poll(atMs: number): ChoreProposal | null {
    const { version, delayMs } = this.#options;
    const { used, known, usable } = this.#dependencies.node.status().formats;
    if (used >= version) {
      // A cluster never returns to an older format.
      this.#chore[Symbol.dispose]();
      return null;
    }
    // The switch to the new storage format is delayed anew whenever a member is seen that does not
    // support it. A disconnected member, whose supported version is unknown (null), does not
    // restart the delay, because it is asked again before the switch.
    if ([...known.values()].some((newest) => newest !== null && newest < version)) {
      this.#seenOlderAtMs = atMs;
    }
    const isDue = atMs - this.#seenOlderAtMs >= delayMs;
    // While the owner's limit or an absent member rules the version out, a lower one may be usable.
    const next = usable > used ? Math.min(usable, version) : version;
    return isDue ? (call) => this.#switch(next, call) : null;
  }

  async #switch(version: number, call: { readonly deadlineMs: number }): Promise<void> {
    const { node, logger } = this.#dependencies;
    await node.useFormat(version, call);
    logger.info("all members store data in a new format from now on", { version });
  }

  #logRefusal(err: unknown): void {
    const { logger } = this.#dependencies;
    const level = err instanceof RaftError ? "debug" : "error";
    logger[level]("the new format is not used yet", { version: this.#options.version, err });
  }
}
