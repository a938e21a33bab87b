import type { FileHandle } from "node:fs/promises";
import {
  BBOLT_MAGIC,
  BBOLT_VERSION,
  BRANCH_PAGE,
  BUCKET_ELEMENT,
  BUCKET_HEADER_BYTES,
  type BboltEntry,
  ELEMENT_BYTES,
  fnv64a,
  FREE_LIST_PAGE,
  LEAF_PAGE,
  META_BYTES,
  META_PAGE,
  PAGE_HEADER_BYTES,
} from "./bbolt-format.ts";

const PAGE_BYTES = 4096;
/** The number of the page with the (empty) list of free pages. It follows the two meta pages. */
const FREE_LIST = 2;
const FIRST_PAGE = 3;
/** Pages are collected until they are this many, and are then written with one call. */
const PAGES_PER_WRITE = 256;
const NO_BYTES = Buffer.alloc(0);

interface Element {
  readonly key: Buffer;
  /** The value of a leaf element. It is empty in a branch element. */
  readonly value: Buffer;
  /** The child page of a branch element. It is 0 in a leaf element. */
  readonly page: number;
  readonly isBucket: boolean;
}

/** A leaf (at level 0) or a branch. It takes several pages if its elements overflow the first. */
interface TreeNode {
  readonly level: number;
  readonly elements: Element[];
  /** The size of the header and the elements. */
  bytes: number;
}

/** Writes a file of bbolt, etcd's database, sequentially. The meta pages are written last. */
export class BboltWriter {
  readonly #file: FileHandle;
  #pages = FIRST_PAGE;
  #writtenPages = FIRST_PAGE;
  #waiting: { readonly node: TreeNode; readonly page: number }[] = [];
  /** Pages are encoded here. New memory for each write would cause many garbage collections. */
  #memory = NO_BYTES;

  /** Creates a writer for an open file, which must be empty. The caller closes the file. */
  constructor(file: FileHandle) {
    this.#file = file;
  }

  /**
   * Writes one bucket, whose entries must come in key order. Returns the value that refers to the
   * bucket, to be passed to `finish`.
   */
  async writeBucket(entries: Iterable<BboltEntry>): Promise<Buffer> {
    const tree = new Tree((node) => this.#place(node));
    for (const { key, value } of entries) {
      tree.add(0, { key, value, page: 0, isBucket: false });
      if (this.#pages - this.#writtenPages >= PAGES_PER_WRITE) {
        await this.#flush();
      }
    }
    return bucketValue(tree.finish());
  }

  /**
   * Completes the file by writing the root tree and the meta pages. The buckets must be sorted by
   * name.
   */
  async finish(buckets: readonly (readonly [string, Buffer])[]): Promise<void> {
    const tree = new Tree((node) => this.#place(node));
    for (const [name, value] of buckets) {
      tree.add(0, { key: Buffer.from(name), value, page: 0, isBucket: true });
    }
    const root = tree.finish();
    await this.#flush();
    const freeList = Buffer.alloc(PAGE_BYTES);
    writeHeader(freeList, { page: FREE_LIST, flags: FREE_LIST_PAGE, count: 0 });
    await this.#writeAt(FREE_LIST, freeList);
    for (const page of [0, 1]) {
      const meta = metaPage({ page, root, pages: this.#pages });
      await this.#writeAt(page, meta);
    }
  }

  /** Writes all bytes at a page. It loops because a write to a nearly full disk can be partial. */
  async #writeAt(page: number, bytes: Buffer): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      const position = page * PAGE_BYTES + done;
      done += (await this.#file.write(bytes, done, bytes.length - done, position)).bytesWritten;
    }
  }

  /** Gives a node the next free pages, and returns the number of the first. */
  #place(node: TreeNode): number {
    const page = this.#pages;
    this.#pages += pagesOf(node);
    this.#waiting.push({ node, page });
    return page;
  }

  async #flush(): Promise<void> {
    const first = this.#writtenPages;
    const length = (this.#pages - first) * PAGE_BYTES;
    if (this.#memory.length < length) {
      this.#memory = Buffer.allocUnsafe(2 * length);
    }
    const bytes = this.#memory.subarray(0, length).fill(0);
    for (const { node, page } of this.#waiting) {
      const target = bytes.subarray((page - first) * PAGE_BYTES);
      const flags = node.level === 0 ? LEAF_PAGE : BRANCH_PAGE;
      writeElements(target, node.elements, { page, flags });
      target.writeUInt32LE(pagesOf(node) - 1, 12);
    }
    this.#waiting = [];
    this.#writtenPages = this.#pages;
    await this.#writeAt(first, bytes);
  }
}

/** The value of a bucket without keys, which needs no page of its own. */
export function emptyBucket(): Buffer {
  return inlineBucket([]);
}

/**
 * Returns the value of a small bucket whose entries are stored inline, without a page of their own.
 */
export function inlineBucket(entries: readonly BboltEntry[]): Buffer {
  const elements = entries.map((entry) => ({ ...entry, page: 0, isBucket: false }));
  const bytes = Buffer.alloc(elements.reduce((sum, one) => sum + sizeOf(one), PAGE_HEADER_BYTES));
  writeElements(bytes, elements, { page: 0, flags: LEAF_PAGE });
  return Buffer.concat([bucketValue(0), bytes]);
}

function bucketValue(root: number): Buffer {
  const value = Buffer.alloc(BUCKET_HEADER_BYTES);
  value.writeBigUInt64LE(BigInt(root), 0);
  return value;
}

/** A B+ tree that is built from its leaves. Only one unfinished page of each level is in memory. */
class Tree {
  readonly #place: (node: TreeNode) => number;
  readonly #levels: TreeNode[] = [];

  constructor(place: (node: TreeNode) => number) {
    this.#place = place;
  }

  add(level: number, element: Element): void {
    const size = sizeOf(element);
    let open = (this.#levels[level] ??= emptyNode(level));
    // A leaf takes at least one element and a branch at least two, even if they overflow the page.
    const elementsMin = level === 0 ? 1 : 2;
    if (open.bytes + size > PAGE_BYTES && open.elements.length >= elementsMin) {
      this.#close(open);
      open = this.#levels[level] = emptyNode(level);
    }
    open.elements.push(element);
    open.bytes += size;
  }

  /** Places the remaining nodes of the tree, and returns the number of its root page. */
  finish(): number {
    for (let level = 0; ; level += 1) {
      const node = this.#levels[level] ?? emptyNode(level);
      if (level >= this.#levels.length - 1) {
        const [only, another] = node.elements;
        // If the top branch has only one child, that child becomes the root.
        return level > 0 && only !== undefined && another === undefined
          ? only.page
          : this.#place(node);
      }
      this.#close(node);
    }
  }

  #close(node: TreeNode): void {
    const key = node.elements[0]?.key ?? NO_BYTES;
    this.add(node.level + 1, { key, value: NO_BYTES, page: this.#place(node), isBucket: false });
  }
}

function emptyNode(level: number): TreeNode {
  return { level, elements: [], bytes: PAGE_HEADER_BYTES };
}

function sizeOf({ key, value }: Element): number {
  return ELEMENT_BYTES + key.length + value.length;
}

function pagesOf(node: TreeNode): number {
  return Math.ceil(node.bytes / PAGE_BYTES);
}

function writeElements(
  target: Buffer,
  elements: readonly Element[],
  { page, flags }: { readonly page: number; readonly flags: number },
): void {
  writeHeader(target, { page, flags, count: elements.length });
  let end = PAGE_HEADER_BYTES + elements.length * ELEMENT_BYTES;
  for (const [number, { key, value, page: child, isBucket }] of elements.entries()) {
    const at = PAGE_HEADER_BYTES + number * ELEMENT_BYTES;
    // The offset of a key is relative to the start of its element.
    if (flags === BRANCH_PAGE) {
      target.writeUInt32LE(end - at, at);
      target.writeUInt32LE(key.length, at + 4);
      target.writeBigUInt64LE(BigInt(child), at + 8);
    } else {
      target.writeUInt32LE(isBucket ? BUCKET_ELEMENT : 0, at);
      target.writeUInt32LE(end - at, at + 4);
      target.writeUInt32LE(key.length, at + 8);
      target.writeUInt32LE(value.length, at + 12);
    }
    target.set(key, end);
    target.set(value, end + key.length);
    end += key.length + value.length;
  }
}

function writeHeader(
  bytes: Buffer,
  header: { readonly page: number; readonly flags: number; readonly count: number },
): void {
  bytes.writeBigUInt64LE(BigInt(header.page), 0);
  bytes.writeUInt16LE(header.flags, 8);
  bytes.writeUInt16LE(header.count, 10);
}

function metaPage(facts: {
  readonly page: number;
  readonly root: number;
  readonly pages: number;
}): Buffer {
  const bytes = Buffer.alloc(PAGE_BYTES);
  writeHeader(bytes, { page: facts.page, flags: META_PAGE, count: 0 });
  const meta = bytes.subarray(PAGE_HEADER_BYTES, META_BYTES);
  meta.writeUInt32LE(BBOLT_MAGIC, 0);
  meta.writeUInt32LE(BBOLT_VERSION, 4);
  meta.writeUInt32LE(PAGE_BYTES, 8);
  meta.writeBigUInt64LE(BigInt(facts.root), 16);
  meta.writeBigUInt64LE(BigInt(FREE_LIST), 32);
  meta.writeBigUInt64LE(BigInt(facts.pages), 40);
  // This field of the meta page is the transaction id, for which the page's own number (0 or 1) is
  // written. Of the two meta pages, bbolt uses the one with the higher id.
  meta.writeBigUInt64LE(BigInt(facts.page), 48);
  meta.writeBigUInt64LE(fnv64a(meta.subarray(0, 56)), 56);
  return bytes;
}
