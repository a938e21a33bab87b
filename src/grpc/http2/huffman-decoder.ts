import { HUFFMAN_CODE_BITS } from "./hpack-tables.ts";

const END_OF_STRING = 256;
const NIBBLES = 16;
/**
 * Each entry of the Huffman decoder's transition table is one integer: 9 bits for the next state, 8
 * bits for the decoded symbol, and two flags above them. `EMITS` says that a symbol is complete,
 * and `FAILS` that the input is invalid.
 */
const EMITS = 1 << 17;
const FAILS = 1 << 18;
const SYMBOL_SHIFT = 9;
const STATE_MASK = 0x1ff;

/** A node of the code tree: an inner node has a child for each bit, a leaf has a symbol. */
interface TreeNode {
  readonly children: [TreeNode | null, TreeNode | null];
  symbol: number | null;
  /**
   * The index of this node among the inner nodes of the Huffman code tree. The decoder's transition
   * table uses it as the number of a state.
   */
  state: number;
  /**
   * True if the path from the root of the Huffman tree to this node has fewer than 8 bits, which
   * are all 1. A string may end at such a node, because those bits are valid padding for its last
   * byte (RFC 7541 section 5.2).
   */
  readonly isPadding: boolean;
}

function newNode(isPadding: boolean): TreeNode {
  return { children: [null, null], symbol: null, state: 0, isPadding };
}

function insert(root: TreeNode, code: { bits: number; length: number; symbol: number }): void {
  let node = root;
  for (let depth = 1; depth <= code.length; depth += 1) {
    const bit = (code.bits >>> (code.length - depth)) & 1;
    const side = bit === 0 ? 0 : 1;
    const child = node.children[side] ?? newNode(node.isPadding && bit === 1 && depth < 8);
    node.children[side] = child;
    node = child;
  }
  node.symbol = code.symbol;
}

/**
 * Builds the tree of HPACK's Huffman code from the code lengths alone. The code is canonical: with
 * the symbols sorted by code length and then by value, each code is the previous one plus 1,
 * extended with zero bits to its own length.
 */
function buildTree(): TreeNode {
  const root = newNode(true);
  const symbols = HUFFMAN_CODE_BITS.map((length, symbol) => ({ length, symbol })).sort(
    (left, right) => left.length - right.length || left.symbol - right.symbol,
  );
  let bits = 0;
  let lengthBefore = symbols[0]?.length ?? 0;
  for (const { length, symbol } of symbols) {
    bits <<= length - lengthBefore;
    lengthBefore = length;
    insert(root, { bits, length, symbol });
    bits += 1;
  }
  return root;
}

function innerNodes(root: TreeNode): readonly TreeNode[] {
  const found: TreeNode[] = [root];
  for (let at = 0; at < found.length; at += 1) {
    const node = found[at] ?? root;
    node.state = at;
    for (const child of node.children) {
      if (child !== null && child.symbol === null) {
        found.push(child);
      }
    }
  }
  return found;
}

/**
 * Computes one entry of the Huffman decoder's transition table, by following four input bits from a
 * node of the code tree. Four bits complete at most one symbol, because the shortest code has five
 * bits.
 */
function transition(
  root: TreeNode,
  step: { readonly node: TreeNode; readonly nibble: number },
): number {
  let node: TreeNode = step.node;
  let emitted = 0;
  for (let shift = 3; shift >= 0; shift -= 1) {
    const child: TreeNode | null = node.children[(step.nibble >>> shift) % 2 === 0 ? 0 : 1];
    if (child === null || child.symbol === END_OF_STRING) {
      return FAILS;
    }
    node = child;
    if (child.symbol !== null) {
      emitted = EMITS | (child.symbol << SYMBOL_SHIFT);
      node = root;
    }
  }
  return emitted | node.state;
}

function buildDecoder(): { readonly transitions: Int32Array; readonly endings: Uint8Array } {
  const root = buildTree();
  const nodes = innerNodes(root);
  const transitions = new Int32Array(nodes.length * NIBBLES);
  for (const node of nodes) {
    for (let nibble = 0; nibble < NIBBLES; nibble += 1) {
      transitions[node.state * NIBBLES + nibble] = transition(root, { node, nibble });
    }
  }
  return { transitions, endings: Uint8Array.from(nodes, ({ isPadding }) => Number(isPadding)) };
}

const { transitions: TRANSITIONS, endings: ENDINGS } = buildDecoder();
/** A byte holds at most this many symbols, because the shortest Huffman code has five bits. */
const SYMBOLS_PER_OCTET_MAX = 8 / 5;

/**
 * Decodes `bytes` from `start` to `end`; returns null if they are not valid Huffman code, RFC 7541
 * section 5.2.
 */
export function decodeHuffman(
  bytes: Buffer,
  range: { readonly start: number; readonly end: number },
): string | null {
  const decoded = Buffer.allocUnsafe(Math.ceil((range.end - range.start) * SYMBOLS_PER_OCTET_MAX));
  let length = 0;
  let state = 0;
  for (let at = range.start; at < range.end; at += 1) {
    const octet = bytes[at] ?? 0;
    for (const nibble of [octet >>> 4, octet & 0xf]) {
      const next = TRANSITIONS[state * NIBBLES + nibble] ?? FAILS;
      if ((next & FAILS) !== 0) {
        return null;
      }
      if ((next & EMITS) !== 0) {
        decoded[length] = (next >>> SYMBOL_SHIFT) & 0xff;
        length += 1;
      }
      state = next & STATE_MASK;
    }
  }
  return ENDINGS[state] === 1 ? decoded.toString("latin1", 0, length) : null;
}
