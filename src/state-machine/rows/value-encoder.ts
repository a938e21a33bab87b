import type { Buffer } from "node:buffer";
import { types } from "node:util";
import type { Logger } from "../../utils/logger.ts";
import { findForbidden } from "./allowed-values.ts";
import { type CheckMode, Objections, shownKey, WARN_EVERY } from "./checks.ts";
import { encodeJson } from "./json.ts";
import { findLostValue } from "./lost-values.ts";
import { ruleError } from "./row-refusal.ts";

export type ValuePlace =
  | { readonly kind: "row" | "timer"; readonly key: string }
  /** The result of a call, which has a name such as "the command acquire". */
  | { readonly kind: "result"; readonly name: string };

export interface ValueRules {
  readonly mode: CheckMode;
  /** What happens to the values that format version 17 refuses, such as a `Map`. */
  readonly lost: "refuse" | "warn" | "ignore";
  /** It is true for a command before the switch, whose getters must be called as often as ever. */
  readonly isPassive: boolean;
  /** A value that is far larger must be refused before its JSON exhausts the heap. */
  readonly bytesMax: number;
  readonly tooLarge: () => never;
}

/** Turns rows, timers and results into JSON, and notices what would be lost in doing so. */
export class ValueEncoder {
  readonly objections: Objections;
  readonly #logger: Logger;
  #warnings = 0;

  constructor({ logger }: { readonly logger: Logger }) {
    this.objections = new Objections({ logger });
    this.#logger = logger;
  }

  /**
   * @throws An error that refuses the call if the rules do not allow the value. What they only warn
   * about is logged, because a cluster's existing commands must keep their effect.
   */
  encode(value: unknown, place: ValuePlace, rules: ValueRules): Buffer {
    const { mode, bytesMax, isPassive } = rules;
    const named = place.kind === "result" ? { result: value } : value;
    // The name of the result is not part of its JSON, and must not count towards its size.
    const search = { bytesMax: bytesMax + RESULT_NAME_BYTES, isPassive };
    const found = findForbidden(named, search);
    if (found?.kind === "tooLarge") {
      rules.tooLarge();
    }
    const objection =
      found && ({ about: "value", sentence: `in ${nameOf(place)}, ${found.sentence}` } as const);
    if (objection !== null && mode === "refuse") {
      this.objections.raise(objection, mode);
    }
    let encoded: Buffer;
    try {
      encoded = encodeJson(value);
    } catch (error) {
      // The value is refused in any case, and from the switch on the refusal may say why.
      if (objection !== null && mode !== "off" && error instanceof TypeError) {
        this.objections.raise(objection, "refuse");
      }
      throw error;
    }
    if (place.kind === "result" && encoded.length > bytesMax) {
      rules.tooLarge();
    }
    const lost =
      mode === "refuse" || rules.lost === "ignore" ? null : findLostValue(named, encoded);
    if (lost !== null) {
      this.#lose(`in ${nameOf(place)}, ${lost}`, rules);
    } else if (objection !== null) {
      this.objections.raise(objection, mode);
    }
    return encoded;
  }

  #lose(sentence: string, { lost }: ValueRules): void {
    if (lost === "refuse") {
      throw ruleError("INVALID_ARGUMENT", `${sentence}; nothing was written`);
    }
    if (this.#warnings % WARN_EVERY === 0) {
      this.#logger.warn(
        "the state machine has lost part of a value; such commands will be refused once its version is raised",
        { sentence, count: this.#warnings + 1 },
      );
    }
    this.#warnings += 1;
  }
}

const RESULT_NAME_BYTES = '{"result":}'.length;

function nameOf(place: ValuePlace): string {
  return place.kind === "result" ? place.name : `the ${place.kind} ${shownKey(place.key)}`;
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
