/** Visits the items in their order, and at most `atOnce` of them at a time. */
export async function inParallel<Item>(
  items: Iterable<Item>,
  atOnce: number,
  visit: (item: Item) => Promise<unknown>,
): Promise<void> {
  // The workers share this generator. If one of them fails, it closes, so the others stop too.
  const waiting = (function* () {
    yield* items;
  })();
  const work = async (): Promise<void> => {
    for (const item of waiting) {
      await visit(item);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
}

/** Yields 0, `step`, twice `step` and so on, as long as the number is below `end`. */
export function* numbersBelow(end: number, step = 1): Generator<number> {
  for (let number = 0; number < end; number += step) {
    yield number;
  }
}
