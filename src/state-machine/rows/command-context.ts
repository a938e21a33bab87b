import { type EntryValues, seededRandom } from "./entry-globals.ts";
import { ruleError } from "./row-refusal.ts";
import type { RowTimers, StampedContext } from "./types.ts";

/** What a command has only once the cluster uses stamps. */
export interface StampedParts {
  readonly now: number;
  readonly caller: string | null;
  readonly timers: RowTimers;
  readonly timer: string | null;
}

/**
 * The context of one command. Only `index` and `version` are own properties, because a module may
 * store or return the whole context, and must then get what it gets on an older release.
 */
export class EntryContext implements StampedContext, EntryValues {
  readonly index: number;
  readonly version: number;
  readonly #parts: StampedParts | null;
  #random: (() => number) | null = null;

  constructor(index: number, version: number, parts: StampedParts | null) {
    this.index = index;
    this.version = version;
    this.#parts = parts;
  }

  get now(): number {
    return this.#stamped("now").now;
  }

  get random(): () => number {
    this.#random ??= seededRandom(this.index, this.#stamped("random").now);
    return this.#random;
  }

  get caller(): string | null {
    return this.#stamped("caller").caller;
  }

  get timers(): RowTimers {
    return this.#stamped("timers").timers;
  }

  get timer(): string | null {
    return this.#parts?.timer ?? null;
  }

  #stamped(name: string): StampedParts {
    if (this.#parts === null) {
      throw needsStamps(`context.${name}`);
    }
    return this.#parts;
  }
}

export function needsStamps(feature: string): Error {
  return ruleError(
    "FAILED_PRECONDITION",
    `${feature} needs format version 17, which this cluster does not use yet: run all members with raft-node or startMember of this release, and raise the version of the state machine`,
  );
}
