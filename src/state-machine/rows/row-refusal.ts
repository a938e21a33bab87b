import { Buffer } from "node:buffer";
import type { Logger } from "../../utils/logger.ts";
import type { CommandRejection, ProposalRefusal } from "../types.ts";

/**
 * The error codes with which the user's state machine code may refuse a command. They are limited
 * to those of the first release, because members of different releases must refuse a command with
 * the same code.
 */
type RuleCode = Exclude<CommandRejection, "PERMISSION_DENIED" | "UNAUTHENTICATED">;

const CODES: Readonly<Record<RuleCode, true>> = {
  INVALID_ARGUMENT: true,
  OUT_OF_RANGE: true,
  FAILED_PRECONDITION: true,
  NOT_FOUND: true,
  UNIMPLEMENTED: true,
  RESOURCE_EXHAUSTED: true,
};

/**
 * The error types that JavaScript itself throws. Their messages differ between releases of V8, so
 * they must not become part of a command's result, which has to be the same on all members.
 */
const BUILT_IN = [TypeError, RangeError, SyntaxError, ReferenceError, URIError, EvalError];

/** V8's messages for running out of stack or memory, which may happen on only some members. */
const OUT_OF_RESOURCES: ReadonlySet<unknown> = new Set([
  "Maximum call stack size exceeded",
  "Array buffer allocation failed",
]);

/** To cut a string from `repeat` or `+`, V8 first builds all of it, which could fill the heap. */
export const CUT_CHARACTERS_MAX: number = 1024 * 1024;

/** Sessions and statuses hold no more of a message than this. It is part of the format. */
const MESSAGE_CHARACTERS_MAX = 8192;

/** Returns an error that refuses a command or a query with this code and message. */
export function ruleError(code: RuleCode, message: string): Error {
  return Object.assign(new Error(message), { code });
}

/**
 * Converts an error that the user's state machine code has thrown into a refusal of the command or
 * query. Every member gets the same one.
 */
export function refusalOf(error: unknown, logger: Logger): ProposalRefusal {
  const type = builtInTypeOf(error);
  if (type === undefined) {
    const code = error instanceof Error ? codeOf(error) : "FAILED_PRECONDITION";
    return { code, message: messageOf(error) };
  }
  logger.warn("the state machine failed", { err: withoutHugeMessage(error) });
  const message = `the state machine failed with a ${type.name}, which the node's log explains; nothing was written`;
  return { code: "INVALID_ARGUMENT", message };
}

/** Limits the message of a command's refusal, as members do from format version 20 on. */
export function withShortMessage({ code, message }: ProposalRefusal): ProposalRefusal {
  if (message.length > CUT_CHARACTERS_MAX) {
    // The length is left out, because it depends on the release that the definition has imported.
    const sentence = `the state machine has thrown a message of more than ${CUT_CHARACTERS_MAX} characters; nothing was written`;
    return { code: "RESOURCE_EXHAUSTED", message: sentence };
  }
  // A slice alone would keep the whole text in memory.
  return message.length > MESSAGE_CHARACTERS_MAX
    ? { code, message: Buffer.from(message.slice(0, MESSAGE_CHARACTERS_MAX)).toString() }
    : { code, message };
}

/**
 * Replaces an error whose message is too long even to be cut. This must come before anything reads
 * the message's text. It must not decide a command's result, which is the same in all releases.
 */
export function withoutHugeMessage(error: unknown): unknown {
  const { length } = messageOf(error);
  return length > CUT_CHARACTERS_MAX
    ? ruleError(
        "RESOURCE_EXHAUSTED",
        `the state machine has thrown a message of ${length} characters, but at most ${CUT_CHARACTERS_MAX} are allowed`,
      )
    : error;
}

export function builtInTypeOf(error: unknown): { readonly name: string } | undefined {
  return BUILT_IN.find((type) => error instanceof type);
}

/** An application may throw a client's input, even one that cannot be turned into a string. */
export function messageOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch (failure) {
    if (failure instanceof TypeError) {
      return "the state machine has thrown a value without a message; nothing was written";
    }
    throw failure;
  }
}

/**
 * Returns true if a command has run out of stack or memory. Other members may get another result
 * then, so this member must stop. An application may throw the same text, which can come from a
 * client. So the command is run once more, to see whether it constructs the error itself.
 */
export function isOutOfResources(error: unknown, runAgain: () => unknown): boolean {
  const real = globalThis.RangeError;
  const isAlike =
    error instanceof real &&
    Object.getPrototypeOf(error) === real.prototype &&
    OUT_OF_RESOURCES.has(error.message);
  if (!isAlike) {
    return false;
  }
  const constructed = new Set<unknown>();
  const construct = (given: readonly unknown[], newTarget: Function): object => {
    const made: object = Reflect.construct(real, given, newTarget);
    constructed.add(made);
    return made;
  };
  globalThis.RangeError = new Proxy(real, {
    construct: (_target, given, newTarget) => construct(given, newTarget),
    apply: (target, _this, given) => construct(given, target),
  });
  try {
    runAgain();
    return true;
  } catch (again) {
    return !constructed.has(again);
  } finally {
    globalThis.RangeError = real;
  }
}

function codeOf(error: Error): CommandRejection {
  const code: unknown = "code" in error ? error.code : undefined;
  return isRejection(code) ? code : "FAILED_PRECONDITION";
}

function isRejection(code: unknown): code is RuleCode {
  return typeof code === "string" && Object.hasOwn(CODES, code);
}
