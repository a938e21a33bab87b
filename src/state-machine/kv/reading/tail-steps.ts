import { type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import type { ReadSteps } from "./read-pacer.ts";

/**
 * Wraps the steps of a range, so that large values ("tails") are read from disk asynchronously
 * between the steps instead of blocking them.
 */
export function* withTailsLater<Answer>(
  steps: Generator<void, Answer, void>,
  { request, view }: { readonly request: KvRangeRequest; readonly view: KeyValueView },
): ReadSteps<Answer> {
  // A range that is sorted by value compares the values as it collects them, so they cannot be
  // loaded asynchronously afterwards.
  if (request.sortTarget === "value") {
    return yield* steps;
  }
  for (;;) {
    const { result: step, readTails } = postponeTails(view, () => steps.next());
    const reading = readTails();
    if (reading !== null) {
      yield reading;
    }
    if (step.done === true) {
      return step.value;
    }
    yield;
  }
}
