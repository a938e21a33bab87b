import type { Logger } from "../../utils/logger.ts";
import { type EntryValues, seededRandom } from "./entry-globals.ts";
import { ruleError } from "./row-refusal.ts";
import type { Log, RowTimers, StampedContext } from "./types.ts";

/** What a command has only once the cluster uses stamps. */
export interface StampedParts {
  readonly now: number;
  readonly caller: string | null;
  readonly timers: RowTimers;
  readonly timer: string | null;
}

/** What stands in for those parts until the cluster's first stamp. */
export interface MissingParts {
  /** Is called when a command reads one of the parts, and may throw to refuse the command. */
  readonly missed: (feature: string) => void;
}

/**
 * The context of one command. Only `index` and `version` are own properties, because a module may
 * store or return the whole context, and the replay of entries before format version 17 must then
 * give the same rows. For the same reason, `now`, `random` and `timers` are undefined until the
 * first stamp: a module's new version may destructure them while it still has to apply commands
 * like the old one.
 */
export class EntryContext implements StampedContext, EntryValues {
  readonly index: number;
  readonly version: number;
  readonly #parts: StampedParts | MissingParts;
  readonly #log: Log;
  #random: (() => number) | null = null;

  constructor(
    { index, version, log }: Pick<StampedContext, "index" | "version" | "log">,
    parts: StampedParts | MissingParts,
  ) {
    this.#log = log;
    this.index = index;
    this.version = version;
    this.#parts = parts;
  }

  get log(): Log {
    return this.#log;
  }

  get now(): number {
    return this.#stamped("now", ({ now }) => now);
  }

  get random(): () => number {
    return this.#stamped("random", ({ now }) => (this.#random ??= seededRandom(this.index, now)));
  }

  get caller(): string | null {
    return "missed" in this.#parts ? null : this.#parts.caller;
  }

  get timers(): RowTimers {
    return this.#stamped("timers", ({ timers }) => timers);
  }

  get timer(): string | null {
    return "missed" in this.#parts ? null : this.#parts.timer;
  }

  #stamped<Part>(name: string, read: (parts: StampedParts) => Part): Part {
    if ("missed" in this.#parts) {
      this.#parts.missed(`context.${name}`);
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- as before format 17
      return undefined as Part;
    }
    return read(this.#parts);
  }
}

/** Refuses a command if its application cannot work without stamps. Otherwise it warns once. */
export function missingParts(
  { isRefused }: { readonly isRefused: boolean },
  { logger }: { readonly logger: Logger },
): MissingParts {
  let isLogged = false;
  return {
    missed: (feature) => {
      if (isRefused) {
        throw needsStamps(feature);
      }
      if (!isLogged) {
        isLogged = true;
        const reason = needsStamps(feature).message;
        logger.warn("the state machine has read a part of its context that is still undefined", {
          reason,
        });
      }
    },
  };
}

export function needsStamps(feature: string): Error {
  return ruleError(
    "FAILED_PRECONDITION",
    `${feature} needs format version 17, which this cluster does not use yet: run all members with raft-node or startMember of this release, and raise the version of the state machine`,
  );
}
