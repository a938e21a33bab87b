import { ConfigurationError } from "../../process/process-outcome.ts";
import {
  BBOLT_MAGIC,
  BBOLT_VERSION,
  type BboltEntry,
  BRANCH_PAGE,
  BUCKET_ELEMENT,
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  fnv64a,
  LEAF_PAGE,
  META_BYTES,
  PAGE_HEADER_BYTES,
} from "./bbolt-format.ts";
import { type OpenFile, readAt, type SeekableFile } from "../seekable-file.ts";

/** The file offset of bbolt's magic number, which is in the first of the two meta pages. */
const MAGIC_OFFSET = PAGE_HEADER_BYTES;
const PAGE_BYTES_MAX = 64 * 1024;
/**
 * The size limit of a leaf page with its overflow pages, which hold one large value. etcd's largest
 * requests are far smaller.
 */
const PAGE_GROUP_BYTES_MAX = 256 * 1024 * 1024;
/**
 * The size limit of a branch page. It is small because a branch holds only keys, of at most 32 KiB
 * each, and all branches above a leaf are in memory at the same time.
 */
const BRANCH_BYTES_MAX = 1024 * 1024;
/** A deeper B+ tree must be damaged, since it would have more leaves than any file can hold. */
const DEPTH_MAX = 32;

type BboltElement = BboltEntry & { readonly isBucket: boolean };

/**
 * The root of a B+ tree: a page number, or the bytes of a page stored inline in a bucket's value.
 */
type Root = { readonly page: number } | { readonly inline: Buffer };

/**
 * The state of one traversal of a B+ tree, used to detect damage. In an intact file, each page is
 * visited at most once and the keys are sorted. In a damaged file, pages can form a cycle.
 */
interface Walk {
  pagesLeft: number;
  lastKey: Buffer | null;
}

export function isBboltFile(start: Buffer): boolean {
  return start.length >= MAGIC_OFFSET + 4 && start.readUInt32LE(MAGIC_OFFSET) === BBOLT_MAGIC;
}

/** Reads a file of bbolt, etcd's database, page by page. No program may be writing to the file. */
export class BboltFile {
  readonly #path: string;
  readonly #file: OpenFile;
  readonly #pageBytes: number;
  readonly #pageCount: number;
  readonly #root: Root;

  private constructor(
    options: {
      readonly path: string;
      readonly pageBytes: number;
      readonly root: Root;
      readonly fileBytes: number;
    },
    file: OpenFile,
  ) {
    this.#path = options.path;
    this.#file = file;
    this.#pageBytes = options.pageBytes;
    this.#pageCount = Math.floor(options.fileBytes / options.pageBytes);
    this.#root = options.root;
  }

  /** @throws ConfigurationError if the file has no valid meta page. */
  static async open(source: SeekableFile): Promise<BboltFile> {
    const path = source.name;
    const file = await source.open();
    try {
      return new BboltFile({ path, fileBytes: file.bytes, ...(await readMeta(path, file)) }, file);
    } catch (error) {
      await file[Symbol.asyncDispose]();
      throw error;
    }
  }

  async close(): Promise<void> {
    await this.#file[Symbol.asyncDispose]();
  }

  /**
   * Yields the entries of a bucket in descending key order, or nothing if the bucket does not
   * exist. The entries are not copies: they share the memory of their page.
   *
   * @throws ConfigurationError if a page is damaged.
   */
  async *entriesReversed(bucket: string): AsyncGenerator<BboltEntry, void, void> {
    for await (const { isBucket, key, value } of this.#walk(this.#root)) {
      if (isBucket && key.toString() === bucket) {
        yield* this.#walk(this.#rootOf(value));
        return;
      }
    }
  }

  async get(bucket: string, key: string): Promise<Buffer | null> {
    for await (const entry of this.entriesReversed(bucket)) {
      if (entry.key.toString() === key) {
        return entry.value;
      }
    }
    return null;
  }

  #rootOf(value: Buffer): Root {
    if (value.length < BUCKET_HEADER_BYTES) {
      throw this.#damaged("a bucket is too short");
    }
    const page = Number(value.readBigUInt64LE(0));
    return page === 0 ? { inline: value.subarray(BUCKET_HEADER_BYTES) } : { page };
  }

  #walk(root: Root): AsyncGenerator<BboltElement, void, void> {
    return this.#elements(root, DEPTH_MAX, { pagesLeft: this.#pageCount, lastKey: null });
  }

  async *#elements(
    root: Root,
    depth: number,
    walk: Walk,
  ): AsyncGenerator<BboltElement, void, void> {
    const bytes = "inline" in root ? root.inline : await this.#read(root.page, walk);
    if (bytes.length < PAGE_HEADER_BYTES || depth === 0) {
      throw this.#damaged("a page is too short, or lies too deep");
    }
    const flags = bytes.readUInt16LE(8);
    const count = bytes.readUInt16LE(10);
    if (flags !== BRANCH_PAGE && flags !== LEAF_PAGE) {
      throw this.#damaged(`a page has flags ${flags} where keys are expected`);
    }
    let dataLeft = bytes.length;
    for (let number = count - 1; number >= 0; number -= 1) {
      const at = PAGE_HEADER_BYTES + number * ELEMENT_BYTES;
      if (at + ELEMENT_BYTES > bytes.length) {
        throw this.#damaged("a page has more elements than fit into it");
      }
      if (flags === BRANCH_PAGE) {
        yield* this.#elements({ page: Number(bytes.readBigUInt64LE(at + 8)) }, depth - 1, walk);
        continue;
      }
      const element = this.#leafElement(bytes, at);
      const { key, value } = element;
      dataLeft -= key.length + value.length;
      if (dataLeft < 0) {
        throw this.#damaged("elements of a page share their bytes");
      }
      if (walk.lastKey !== null && key.compare(walk.lastKey) >= 0) {
        throw this.#damaged("its keys are not sorted");
      }
      walk.lastKey = key;
      yield element;
    }
  }

  #leafElement(bytes: Buffer, at: number): BboltElement {
    const keyStart = at + bytes.readUInt32LE(at + 4);
    const valueStart = keyStart + bytes.readUInt32LE(at + 8);
    const end = valueStart + bytes.readUInt32LE(at + 12);
    if (end > bytes.length) {
      throw this.#damaged("an element ends after its page");
    }
    return {
      isBucket: bytes.readUInt32LE(at) === BUCKET_ELEMENT,
      key: bytes.subarray(keyStart, valueStart),
      value: bytes.subarray(valueStart, end),
    };
  }

  async #read(page: number, walk: Walk): Promise<Buffer> {
    if (page >= this.#pageCount) {
      throw this.#damaged(`page ${page} is missing`);
    }
    const position = page * this.#pageBytes;
    const first = await readAt(this.#file, { position, length: this.#pageBytes });
    if (first.length < this.#pageBytes || Number(first.readBigUInt64LE(0)) !== page) {
      throw this.#damaged(`page ${page} is missing`);
    }
    const pages = 1 + first.readUInt32LE(12);
    walk.pagesLeft -= pages;
    if (walk.pagesLeft < 0) {
      throw this.#damaged("its pages refer to each other in a circle");
    }
    if (pages === 1) {
      return first;
    }
    const length = pages * this.#pageBytes;
    const isBranch = first.readUInt16LE(8) === BRANCH_PAGE;
    if (length > (isBranch ? BRANCH_BYTES_MAX : PAGE_GROUP_BYTES_MAX)) {
      throw this.#damaged(`page ${page} says that it has ${length} bytes`);
    }
    return await readAt(this.#file, { position, length });
  }

  #damaged(reason: string): ConfigurationError {
    return new ConfigurationError(`${this.#path} cannot be read: ${reason}; take another copy`);
  }
}

/**
 * Reads the newer valid one of the two meta pages. bbolt writes them alternately, so one of them
 * may be incomplete.
 */
async function readMeta(
  path: string,
  file: OpenFile,
): Promise<{ readonly pageBytes: number; readonly root: Root }> {
  const start = await readAt(file, { position: 0, length: PAGE_BYTES_MAX + META_BYTES });
  const pageBytes = start.length < META_BYTES ? 0 : start.readUInt32LE(MAGIC_OFFSET + 8);
  const metas = [0, pageBytes]
    .map((page) => start.subarray(page + PAGE_HEADER_BYTES, page + META_BYTES))
    .filter(isValidMeta)
    .sort((left, right) => Number(right.readBigUInt64LE(48) - left.readBigUInt64LE(48)));
  const [newest] = metas;
  if (newest === undefined || pageBytes < 1024 || pageBytes > PAGE_BYTES_MAX) {
    throw new ConfigurationError(`${path} cannot be read: it has no valid meta page`);
  }
  // bbolt's meta page says how many pages are in use, and the file must be at least that large. A
  // plain copy of etcd's database has no digest at its end, so this is the only evidence that it is
  // complete.
  const usedBytes = Number(newest.readBigUInt64LE(40)) * pageBytes;
  if (file.bytes < usedBytes) {
    throw new ConfigurationError(
      `${path} is cut off: it has ${file.bytes} of ${usedBytes} bytes; take another copy`,
    );
  }
  return { pageBytes, root: { page: Number(newest.readBigUInt64LE(16)) } };
}

function isValidMeta(meta: Buffer): boolean {
  return (
    meta.length === META_BYTES - PAGE_HEADER_BYTES &&
    meta.readUInt32LE(0) === BBOLT_MAGIC &&
    meta.readUInt32LE(4) === BBOLT_VERSION &&
    meta.readBigUInt64LE(56) === fnv64a(meta.subarray(0, 56))
  );
}
