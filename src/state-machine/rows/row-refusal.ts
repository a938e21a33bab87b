import { assertNever } from "../../utils/assert.ts";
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

/** Matches the errors for running out of stack or memory, which may happen on only some members. */
const OUT_OF_RESOURCES = /call stack|allocation failed/i;

/** How an error that the user's state machine code has thrown is handled. */
type RulesFailure =
  /** The user's state machine code refuses the command or the query. */
  | { readonly kind: "refused"; readonly refusal: ProposalRefusal }
  /**
   * The user's state machine code failed unexpectedly. Every member gets the same error, so the
   * node continues.
   */
  | { readonly kind: "unexpected"; readonly refusal: ProposalRefusal }
  /**
   * The user's state machine code ran out of stack or memory. Other members may get another result,
   * so this member must stop.
   */
  | { readonly kind: "outOfResources" };

/** Returns an error that refuses a command or a query with this code and message. */
export function ruleError(code: RuleCode, message: string): Error {
  return Object.assign(new Error(message), { code });
}

/**
 * Converts an error that the user's state machine code has thrown into a refusal of the command or
 * query.
 *
 * @throws The error itself if this member must stop.
 */
export function refusalOf(error: unknown, logger: Logger): ProposalRefusal {
  const failure = explainFailure(error);
  switch (failure.kind) {
    case "refused":
      return failure.refusal;
    case "unexpected":
      logger.warn("the state machine failed", { err: error });
      return failure.refusal;
    case "outOfResources":
      throw error;
    default:
      return assertNever(failure);
  }
}

function explainFailure(error: unknown): RulesFailure {
  if (!(error instanceof Error)) {
    const message = String(error);
    return { kind: "refused", refusal: { code: "FAILED_PRECONDITION", message } };
  }
  const type = BUILT_IN.find((type) => error instanceof type);
  if (type === undefined) {
    return { kind: "refused", refusal: { code: codeOf(error), message: error.message } };
  }
  if (type === RangeError && OUT_OF_RESOURCES.test(error.message)) {
    return { kind: "outOfResources" };
  }
  const message = `the state machine failed with a ${type.name}, which the node's log explains; nothing was written`;
  return { kind: "unexpected", refusal: { code: "INVALID_ARGUMENT", message } };
}

function codeOf(error: Error): CommandRejection {
  const code: unknown = "code" in error ? error.code : undefined;
  return isRejection(code) ? code : "FAILED_PRECONDITION";
}

function isRejection(code: unknown): code is RuleCode {
  return typeof code === "string" && Object.hasOwn(CODES, code);
}
