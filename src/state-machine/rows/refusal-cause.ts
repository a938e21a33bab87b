import type { ProposalRefusal } from "../types.ts";
import { decodeError } from "./application-error.ts";

/**
 * Why a call of a row machine has failed:
 * - `refused`: the application has said no.
 * - `invalid`: the input is wrong, or the call does not exist.
 * - `limit`: the call takes too much time or memory.
 * - `bug`: the application's code is wrong, or its index cannot be built.
 * - `unavailable`: an index is still being built.
 */
export type RefusalCause = "refused" | "invalid" | "limit" | "bug" | "unavailable";

/** The refusals that the member words when the application's code makes a mistake. */
const BUGS: readonly RegExp[] = [
  /^the state machine (?:failed with a |has thrown a value )/,
  /^in the (?:row|timer|command|query) /,
  /^(?:apply|query|the (?:command|query|timer) .*) returned (?:a promise|an iterator)/,
  /^the input's schema must not be async/,
  /^the (?:time of the timer |timer .* must be listed in )/,
  /^the index \S.* (?:is not in force|cannot be built from |needs |has no field )/,
];
const NO_SUCH_CALL = /^version \d+ of the state machine has no /;
const BEING_BUILT = /^the index .* is still being built: /;

/**
 * Sessions and idempotency keys keep only the code and the text of a refusal, and all releases must
 * give the same ones. So the cause is recognized by them, and is never stored.
 */
export function causeOf({ code, message }: ProposalRefusal): RefusalCause {
  if (decodeError(new Error(message)) !== null) {
    return code === "INVALID_ARGUMENT" ? "invalid" : "refused";
  }
  if (BUGS.some((text) => text.test(message))) {
    return "bug";
  }
  if (waitsForIndex({ code, message })) {
    return "unavailable";
  }
  if (code === "INVALID_ARGUMENT" || isNoSuchCall({ code, message })) {
    return "invalid";
  }
  return code === "RESOURCE_EXHAUSTED" ? "limit" : "refused";
}

export function isNoSuchCall({ code, message }: ProposalRefusal): boolean {
  return code === "UNIMPLEMENTED" && NO_SUCH_CALL.test(message);
}

export function waitsForIndex({ code, message }: ProposalRefusal): boolean {
  return code === "UNIMPLEMENTED" && BEING_BUILT.test(message);
}
