import { MIB } from "../../utils/byte-units.ts";
import type { Logger } from "../../utils/logger.ts";
import type { IndexReader, IndexSpec } from "./index-spec.ts";
import { ruleError } from "./row-refusal.ts";

/**
 * How a cluster treats the values and sizes that format version 18 forbids:
 * - `off`: it has not switched, so each command has exactly its effect of format version 17.
 * - `warn`: it has switched, but its application may rely on them.
 * - `refuse`: it was created with that format, or has raised its version since the switch.
 */
export type CheckMode = "off" | "warn" | "refuse";

/** These limits decide the results of commands, so they are part of the format. */
export const COMMAND_BYTES_DEFAULT: number = 4 * MIB;
export const COMMAND_BYTES_MAX: number = 64 * MIB;
/** A command may read this many times what it may write. */
export const READS_PER_WRITE = 4;
export const INPUT_VALUES_MAX = 100_000;

/** These limits are each member's own. A live query keeps its request for as long as it runs. */
export const QUERY_SECONDS_DEFAULT = 2;
export const LIVE_REQUEST_BYTES_MAX: number = 16 * 1024;

/** Returns the default limit of a trial run, during which a leader sends no heartbeats. */
export function trialTimeoutMs(electionTimeoutMs: number): number {
  return Math.min(1000 * QUERY_SECONDS_DEFAULT, Math.ceil(0.4 * electionTimeoutMs));
}

/** A mistake usually repeats with every command, so only every so many are logged. */
export const WARN_EVERY = 1000;
const KEY_CHARACTERS_SHOWN = 200;

/** Something that a call does, and that a cluster in the mode `refuse` does not allow. */
export interface Objection {
  readonly about: "value" | "key" | "input" | "size";
  readonly sentence: string;
}

/** Refuses a call or warns about it, as the mode demands. */
export class Objections {
  readonly #logger: Logger;
  readonly #counts = new Map<Objection["about"], number>();

  constructor({ logger }: { readonly logger: Logger }) {
    this.#logger = logger;
  }

  /** @throws An error that refuses the call if the mode is `refuse`. */
  raise({ about, sentence }: Objection, mode: CheckMode): void {
    if (mode === "refuse") {
      const code = about === "size" ? "RESOURCE_EXHAUSTED" : "INVALID_ARGUMENT";
      throw ruleError(code, `${sentence}; nothing was written`);
    }
    const count = this.#counts.get(about) ?? 0;
    this.#counts.set(about, count + 1);
    if (count % WARN_EVERY === 0) {
      this.#logger.warn(
        "such calls of the state machine will be refused once the cluster uses format version 18 and the state machine's version is then raised",
        { sentence, count: count + 1 },
      );
    }
  }
}

/** A definition may come from another copy of this package than the rows that it is given. */
export const CHECKS: unique symbol = Symbol.for("raftcluster.checks");

/** What the rows of a call offer to the code of a definition. */
export interface CallChecks {
  readonly mode: CheckMode;
  /** True if the member checks the call's result, so that the definition need not. */
  readonly coversResult: boolean;
  /** True if the member replaces a huge message, whose text the definition must then not read. */
  readonly cutsMessages?: boolean;
  /** @throws An error that refuses the call if the mode is `refuse`. */
  raise(objection: Objection): void;
  /** The reader needs these checks itself, so it is added afterwards. */
  readonly indexes?: IndexReader;
  /** Is told of a write through a table with these indexes, which the definition may not list. */
  readonly expectIndexes?: (specs: readonly IndexSpec[]) => void;
}

/** Returns undefined for rows that an application wraps. */
export function checksOf(rows: object): CallChecks | undefined {
  const checked: { readonly [CHECKS]?: CallChecks } = rows;
  return checked[CHECKS];
}

/** Different keys would become one row if they were turned into strings, or into UTF-8. */
export function checkKey(key: unknown, checks: Pick<CallChecks, "raise"> | undefined): void {
  if (typeof key !== "string") {
    const found = key === null ? "null" : typeof key;
    checks?.raise({ about: "key", sentence: `a key or an id must be a string, found ${found}` });
  } else if (!key.isWellFormed()) {
    checks?.raise({
      about: "key",
      sentence: `the key ${shownKey(key)} has half of a surrogate pair, which UTF-8 cannot hold`,
    });
  }
}

export function shownKey(key: string): string {
  return JSON.stringify(key.slice(0, KEY_CHARACTERS_SHOWN));
}
