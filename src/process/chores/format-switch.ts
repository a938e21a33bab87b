import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";

const LOOK_INTERVAL_MS = 1000;
const SWITCH_TIMEOUT_MS = 10_000;
/** After a refusal, for example while a member is not connected. */
const PAUSE_MS = 30_000;

export interface FormatSwitchDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "status" | "useFormat">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Begins the use of a format version that no request asks for, once all members have supported it
 * for some time. Until then the release before can be put back. It only counts the time since this
 * process was started, so it may begin too late, never too early. Every member counts, because any
 * of them may have to lead.
 */
export class FormatSwitch implements Disposable {
  readonly #version: number;
  readonly #delayMs: number;
  readonly #dependencies: FormatSwitchDependencies;
  readonly #timer: Disposable;
  /** When a member without the version was last seen, or this process was started. */
  #seenOlderAtMs: number;
  #isSwitching = false;
  #pausedUntilMs = -Infinity;

  constructor(
    options: { readonly version: number; readonly delayMs: number },
    dependencies: FormatSwitchDependencies,
  ) {
    this.#version = options.version;
    this.#delayMs = options.delayMs;
    this.#dependencies = dependencies;
    const { clock } = dependencies;
    this.#seenOlderAtMs = clock.now();
    this.#timer = clock.every(LOOK_INTERVAL_MS, () => this.#look());
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  #look(): void {
    const { node, clock } = this.#dependencies;
    const { used, known } = node.status().formats;
    const atMs = clock.now();
    // One that is not connected says nothing. It is asked again before the version is used.
    if ([...known.values()].some((version) => version !== null && version < this.#version)) {
      this.#seenOlderAtMs = atMs;
    }
    if (
      used < this.#version &&
      atMs - this.#seenOlderAtMs >= this.#delayMs &&
      atMs >= this.#pausedUntilMs &&
      !this.#isSwitching &&
      node.isLeader()
    ) {
      void this.#switch();
    }
  }

  async #switch(): Promise<void> {
    const { node, clock, logger } = this.#dependencies;
    const version = this.#version;
    this.#isSwitching = true;
    try {
      await node.useFormat(version, { deadlineMs: clock.now() + SWITCH_TIMEOUT_MS });
      logger.info("all members store data in a new format from now on", { version });
    } catch (err) {
      // A fatal error stops the node by itself.
      this.#pausedUntilMs = clock.now() + PAUSE_MS;
      const isUsual = err instanceof RaftError;
      logger[isUsual ? "debug" : "error"]("the new format is not used yet", { version, err });
    } finally {
      this.#isSwitching = false;
    }
  }
}
