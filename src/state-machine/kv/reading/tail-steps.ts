import { type KeyValueView, postponeTails } from "../../../model/key-value.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import { hasBounds, isInKeyOrder } from "./range.ts";
import type { ReadSteps } from "./read-pacer.ts";

/** The steps of a range, with pauses for values that are not in memory. */
export function* withTailsLater<Answer>(
  steps: Generator<void, Answer, void>,
  { request, view }: { readonly request: KvRangeRequest; readonly view: KeyValueView },
): ReadSteps<Answer> {
  const areNeeded = !request.countOnly && (!request.keysOnly || request.sortTarget === "value");
  // Such a range compares or copies the values while it collects them.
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
