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

interface Element {
  readonly key: Buffer;
  /** The value of a leaf element. It is empty in a branch element. */
  readonly value: Buffer;
  /** The child page of a branch element. It is 0 in a leaf element. */
  readonly page: number;
  readonly isBucket: boolean;
}

/** Writes a file of bbolt, etcd's database, sequentially. The meta pages are written last. */
export class BboltWriter {
  readonly #file: FileHandle;
  #pages = FIRST_PAGE;

  /** Creates a writer for an open file, which must be empty. The caller closes the file. */
  constructor(file: FileHandle) {
    this.#file = file;
  }

  /**
   * Writes one bucket, whose entries must come in key order. Returns the value that refers to the
   * bucket, to be passed to `finish`.
   */
  async writeBucket(entries: AsyncIterable<BboltEntry>): Promise<Buffer> {
    const tree = new Tree((level, elements) => this.#write(level, elements));
    for await (const { key, value } of entries) {
      await tree.add(0, { key, value, page: 0, isBucket: false });
    }
    return bucketValue(await tree.finish());
  }

  /**
   * Completes the file by writing the root tree and the meta pages. The buckets must be sorted by
   * name.
   */
  async finish(buckets: readonly (readonly [string, Buffer])[]): Promise<void> {
    const tree = new Tree((level, elements) => this.#write(level, elements));
    for (const [name, value] of buckets) {
      await tree.add(0, { key: Buffer.from(name), value, page: 0, isBucket: true });
    }
    const root = await tree.finish();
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
    for (let done = 0; done < bytes.length; ) {
      const position = page * PAGE_BYTES + done;
      done += (await this.#file.write(bytes, done, bytes.length - done, position)).bytesWritten;
    }
  }

  async #write(level: number, elements: readonly Element[]): Promise<number> {
    const page = this.#pages;
    const bytes = encodePage(elements, { page, flags: level === 0 ? LEAF_PAGE : BRANCH_PAGE });
    this.#pages += bytes.length / PAGE_BYTES;
    await this.#writeAt(page, bytes);
    return page;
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
  const bytes = encodeElements(elements, { page: 0, flags: LEAF_PAGE });
  return Buffer.concat([bucketValue(0), bytes]);
}

function bucketValue(root: number): Buffer {
  const value = Buffer.alloc(BUCKET_HEADER_BYTES);
  value.writeBigUInt64LE(BigInt(root), 0);
  return value;
}

/** A B+ tree that is built from its leaves. Only one unfinished page of each level is in memory. */
class Tree {
  readonly #write: (level: number, elements: readonly Element[]) => Promise<number>;
  readonly #levels: { elements: Element[]; bytes: number }[] = [];

  constructor(write: (level: number, elements: readonly Element[]) => Promise<number>) {
    this.#write = write;
  }

  async add(level: number, element: Element): Promise<void> {
    const size = ELEMENT_BYTES + element.key.length + element.value.length;
    const open = (this.#levels[level] ??= { elements: [], bytes: PAGE_HEADER_BYTES });
    // A leaf takes at least one element and a branch at least two, even if they overflow the page.
    const elementsMin = level === 0 ? 1 : 2;
    if (open.bytes + size > PAGE_BYTES && open.elements.length >= elementsMin) {
      await this.#close(level);
      return await this.add(level, element);
    }
    open.elements.push(element);
    open.bytes += size;
  }

  /** Writes the remaining pages of the tree, and returns the number of its root page. */
  async finish(): Promise<number> {
    for (let level = 0; ; level += 1) {
      const isTop = level >= this.#levels.length - 1;
      const elements = this.#levels[level]?.elements ?? [];
      if (isTop) {
        const [only, another] = elements;
        // If the top branch has only one child, that child becomes the root.
        return level > 0 && only !== undefined && another === undefined
          ? only.page
          : await this.#write(level, elements);
      }
      if (elements.length > 0) {
        await this.#close(level);
      }
    }
  }

  async #close(level: number): Promise<void> {
    const elements = this.#levels[level]?.elements ?? [];
    this.#levels[level] = { elements: [], bytes: PAGE_HEADER_BYTES };
    const page = await this.#write(level, elements);
    const key = elements[0]?.key ?? Buffer.alloc(0);
    await this.add(level + 1, { key, value: Buffer.alloc(0), page, isBucket: false });
  }
}

function encodePage(
  elements: readonly Element[],
  facts: { readonly page: number; readonly flags: number },
): Buffer {
  const used = encodeElements(elements, facts);
  const pages = Math.ceil(used.length / PAGE_BYTES);
  const bytes = Buffer.alloc(pages * PAGE_BYTES);
  bytes.set(used);
  bytes.writeUInt32LE(pages - 1, 12);
  return bytes;
}

function encodeElements(
  elements: readonly Element[],
  { page, flags }: { readonly page: number; readonly flags: number },
): Buffer {
  const head = Buffer.alloc(PAGE_HEADER_BYTES + elements.length * ELEMENT_BYTES);
  writeHeader(head, { page, flags, count: elements.length });
  const parts: Buffer[] = [head];
  let end = head.length;
  for (const [number, { key, value, page: child, isBucket }] of elements.entries()) {
    const at = PAGE_HEADER_BYTES + number * ELEMENT_BYTES;
    // The offset of a key is relative to the start of its element.
    if (flags === BRANCH_PAGE) {
      head.writeUInt32LE(end - at, at);
      head.writeUInt32LE(key.length, at + 4);
      head.writeBigUInt64LE(BigInt(child), at + 8);
    } else {
      head.writeUInt32LE(isBucket ? BUCKET_ELEMENT : 0, at);
      head.writeUInt32LE(end - at, at + 4);
      head.writeUInt32LE(key.length, at + 8);
      head.writeUInt32LE(value.length, at + 12);
    }
    parts.push(key, value);
    end += key.length + value.length;
  }
  return Buffer.concat(parts);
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
