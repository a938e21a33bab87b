import { type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import { hasBounds, isInKeyOrder } from "./range.ts";
import type { ReadSteps } from "./read-pacer.ts";

/**
 * Wraps the steps of a range, so that large values ("tails") are read from disk asynchronously
 * between the steps instead of blocking them.
 */
export function* withTailsLater<Answer>(
  steps: Generator<void, Answer, void>,
  { request, view }: { readonly request: KvRangeRequest; readonly view: KeyValueView },
): ReadSteps<Answer> {
  const areNeeded = !request.countOnly && (!request.keysOnly || request.sortTarget === "value");
  // A filtered or sorted range compares or copies values as it collects them, so large values
  // cannot be loaded asynchronously afterwards.
  if (areNeeded && (hasBounds(request) || !isInKeyOrder(request))) {
    return yield* steps;
  }
  for (;;) {
    const { result: step, readTails } = postponeTails(view, () => steps.next());
    const reading = areNeeded ? readTails() : null;
    if (reading !== null) {
      yield reading;
    }
    if (step.done === true) {
      return step.value;
    }
    yield;
  }
}
