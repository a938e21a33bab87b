/**
 * Finds the index of the first wanted item by binary search, or the length if there is none.
 * `isWanted` must be false for all items before that index, and true for all others.
 */
export function firstIndex<Item>(
  items: readonly Item[],
  isWanted: (item: Item) => boolean,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = items[middle];
    if (item === undefined || isWanted(item)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}
