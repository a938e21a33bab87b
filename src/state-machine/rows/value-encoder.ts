import type { Buffer } from "node:buffer";
import { types } from "node:util";
import type { Logger } from "../../utils/logger.ts";
import { encodeJson } from "./json.ts";
import { findLostValue } from "./lost-values.ts";
import { ruleError } from "./row-refusal.ts";

/** A mistake usually repeats with every command, so only every so many are logged. */
const WARN_EVERY = 1000;
const KEY_CHARACTERS_SHOWN = 200;

/** Turns the values of rows and timers into JSON, and notices what would be lost in doing so. */
export class ValueEncoder {
  readonly #logger: Logger;
  #warnings = 0;

  constructor({ logger }: { readonly logger: Logger }) {
    this.#logger = logger;
  }

  /**
   * @throws An error that refuses the command if `isStrict` and JSON would lose part of the value.
   * Otherwise that is only logged, because a cluster's existing commands must keep their effect.
   */
  encode(value: unknown, place: ValuePlace, isStrict: boolean): Buffer {
    const encoded = encodeJson(value);
    const lost = findLostValue(value, encoded);
    if (lost === null) {
      return encoded;
    }
    const sentence = `in the ${place.kind} ${JSON.stringify(place.key.slice(0, KEY_CHARACTERS_SHOWN))}, ${lost}`;
    if (isStrict) {
      throw ruleError("INVALID_ARGUMENT", `${sentence}; nothing was written`);
    }
    if (this.#warnings % WARN_EVERY === 0) {
      this.#logger.warn(
        "the state machine has lost part of a value; such commands will be refused once its version is raised",
        { sentence, count: this.#warnings + 1 },
      );
    }
    this.#warnings += 1;
    return encoded;
  }
}

export interface ValuePlace {
  readonly kind: "row" | "timer";
  readonly key: string;
}

/** @throws An error that refuses the call if a function has returned a promise or an iterator. */
export function checkReturned(value: unknown, name: string): void {
  if (types.isPromise(value)) {
    throw ruleError(
      "INVALID_ARGUMENT",
      `${name} returned a promise, but it must not be async or await anything; nothing was written`,
    );
  }
  if (typeof value === "object" && value !== null && "next" in value && Symbol.iterator in value) {
    throw ruleError(
      "INVALID_ARGUMENT",
      `${name} returned an iterator: put its entries into an array; nothing was written`,
    );
  }
}
