/** The number of items that are sorted or merged between two pauses. */
const STEP_ITEMS = 4096;

export type Order<Item> = (left: Item, right: Item) => number;

/** Sorts like `Array.sort`, and pauses in between: a long list would block the event loop. */
export function* sortSteps<Item>(
  items: readonly Item[],
  order: Order<Item>,
): Generator<void, Item[], void> {
  let runs: Item[][] = [];
  for (let at = 0; at < items.length; at += STEP_ITEMS) {
    if (at > 0) {
      yield;
    }
    runs.push(items.slice(at, at + STEP_ITEMS).sort(order));
  }
  while (runs.length > 1) {
    const merged: Item[][] = [];
    for (let at = 0; at < runs.length; at += 2) {
      merged.push(yield* mergeSteps(runs[at] ?? [], runs[at + 1] ?? [], order));
    }
    runs = merged;
  }
  return runs[0] ?? [];
}

/** Merges two sorted lists, with pauses. If items are equal, those of `left` come first. */
function* mergeSteps<Item>(
  left: readonly Item[],
  right: readonly Item[],
  order: Order<Item>,
): Generator<void, Item[], void> {
  const merged: Item[] = [];
  let fromRight = 0;
  for (const item of left) {
    for (let next = right[fromRight]; next !== undefined && order(next, item) < 0;) {
      merged.push(next);
      fromRight += 1;
      next = right[fromRight];
      if (merged.length % STEP_ITEMS === 0) {
        yield;
      }
    }
    merged.push(item);
    if (merged.length % STEP_ITEMS === 0) {
      yield;
    }
  }
  return merged.concat(right.slice(fromRight));
}

/** Returns the index at which to insert an item into a sorted list, after any equal items. */
export function placeIn<Item>(sorted: readonly Item[], item: Item, order: Order<Item>): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const other = sorted[middle];
    if (other !== undefined && order(item, other) < 0) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}
