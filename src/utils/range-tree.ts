/** Keys from `start` to `end` (exclusive), as byte strings. */
export interface KeyRange {
  readonly start: string;
  readonly end: string;
}

/** A range end that sorts after every possible key, for ranges without an upper bound. */
export const AFTER_ALL_KEYS = "\u0100";

interface TreeNode<Item> extends KeyRange {
  readonly items: Set<Item>;
  /**
   * A random priority. No node has a higher priority than its parent, which keeps the tree
   * balanced.
   */
  readonly priority: number;
  left: TreeNode<Item> | null;
  right: TreeNode<Item> | null;
  /** The highest `end` of all key ranges in this subtree. */
  highestEnd: string;
}

/**
 * Finds the ranges that contain a key, without looking at most of the others: a treap of ranges in
 * order of their start, in which each node knows the highest end below it. Items with the same
 * range share a node.
 */
export class RangeTree<Item> {
  #root: TreeNode<Item> | null = null;

  add(range: KeyRange, item: Item): void {
    this.#root = added(this.#root, range, item);
  }

  delete(range: KeyRange, item: Item): void {
    this.#root = removed(this.#root, range, item);
  }

  /** Calls `visit` for each item whose range contains `key`. */
  visit(key: string, visit: (item: Item) => void): void {
    visitIn(this.#root, key, visit);
  }
}

function visitIn<Item>(
  node: TreeNode<Item> | null,
  key: string,
  visit: (item: Item) => void,
): void {
  if (node === null || node.highestEnd <= key) {
    return;
  }
  visitIn(node.left, key, visit);
  if (node.start > key) {
    return;
  }
  if (node.end > key) {
    for (const item of node.items) {
      visit(item);
    }
  }
  visitIn(node.right, key, visit);
}

function added<Item>(node: TreeNode<Item> | null, range: KeyRange, item: Item): TreeNode<Item> {
  if (node === null) {
    return {
      start: range.start,
      end: range.end,
      items: new Set([item]),
      priority: Math.random(),
      left: null,
      right: null,
      highestEnd: range.end,
    };
  }
  const order = compareRanges(range, node);
  if (order === 0) {
    node.items.add(item);
    return node;
  }
  if (order < 0) {
    const left = added(node.left, range, item);
    node.left = left;
    if (left.priority > node.priority) {
      node.left = left.right;
      left.right = node;
      measure(node);
      return measure(left);
    }
  } else {
    const right = added(node.right, range, item);
    node.right = right;
    if (right.priority > node.priority) {
      node.right = right.left;
      right.left = node;
      measure(node);
      return measure(right);
    }
  }
  return measure(node);
}

function removed<Item>(
  node: TreeNode<Item> | null,
  range: KeyRange,
  item: Item,
): TreeNode<Item> | null {
  if (node === null) {
    return null;
  }
  const order = compareRanges(range, node);
  if (order === 0) {
    node.items.delete(item);
    return node.items.size > 0 ? node : joined(node.left, node.right);
  }
  if (order < 0) {
    node.left = removed(node.left, range, item);
  } else {
    node.right = removed(node.right, range, item);
  }
  return measure(node);
}

/** Merges two trees into one. All ranges of `left` must come before those of `right`. */
function joined<Item>(
  left: TreeNode<Item> | null,
  right: TreeNode<Item> | null,
): TreeNode<Item> | null {
  if (left === null || right === null) {
    return left ?? right;
  }
  if (left.priority > right.priority) {
    left.right = joined(left.right, right);
    return measure(left);
  }
  right.left = joined(left, right.left);
  return measure(right);
}

function measure<Item>(node: TreeNode<Item>): TreeNode<Item> {
  let highest = node.end;
  if (node.left !== null && node.left.highestEnd > highest) {
    highest = node.left.highestEnd;
  }
  if (node.right !== null && node.right.highestEnd > highest) {
    highest = node.right.highestEnd;
  }
  node.highestEnd = highest;
  return node;
}

function compareRanges(left: KeyRange, right: KeyRange): number {
  if (left.start !== right.start) {
    return left.start < right.start ? -1 : 1;
  }
  return left.end === right.end ? 0 : left.end < right.end ? -1 : 1;
}
