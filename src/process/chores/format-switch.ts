import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { type ChoreProposal, LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 1000;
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
  readonly #chore: LeaderChore;
  /** When a member without the version was last seen, or this process was started. */
  #seenOlderAtMs: number;

  constructor(
    options: { readonly version: number; readonly delayMs: number },
    dependencies: FormatSwitchDependencies,
  ) {
    this.#version = options.version;
    this.#delayMs = options.delayMs;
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
    const { used, known } = this.#dependencies.node.status().formats;
    // One that is not connected says nothing. It is asked again before the version is used.
    if ([...known.values()].some((version) => version !== null && version < this.#version)) {
      this.#seenOlderAtMs = atMs;
    }
    const isDue = used < this.#version && atMs - this.#seenOlderAtMs >= this.#delayMs;
    return isDue ? (call) => this.#switch(call) : null;
  }

  async #switch(call: { readonly deadlineMs: number }): Promise<void> {
    const { node, logger } = this.#dependencies;
    const version = this.#version;
    await node.useFormat(version, call);
    logger.info("all members store data in a new format from now on", { version });
  }

  #logRefusal(err: unknown): void {
    const { logger } = this.#dependencies;
    const level = err instanceof RaftError ? "debug" : "error";
    logger[level]("the new format is not used yet", { version: this.#version, err });
  }
}
