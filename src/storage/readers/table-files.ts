import { Buffer } from "node:buffer";
import { open, readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { ByteReader } from "../../utils/bytes.ts";
import { errorCode } from "../../utils/thrown.ts";
import { BLOCK_BYTES, HEADER_BYTES, PARTS, readRecord } from "../wal/wal-records.ts";

const TABLE_FILE = /^(\d+)\.sst$/;

// The tags of RocksDB's version edits (db/version_edit.h).
const TAG_DELETED_FILE = 6;
const TAG_NEW_FILE = 103;
const TAG_COMPACT_CURSOR = 5;
const TAG_DROPPED_COLUMN = 202;
const TAGS_OF_NUMBERS: ReadonlySet<number> = new Set([2, 3, 4, 9, 10, 200, 203, 300]);
const TAGS_OF_BYTES: ReadonlySet<number> = new Set([1, 201]);
/**
 * In RocksDB's manifest, a field whose tag has this bit is followed by a length and bytes, so that
 * programs that do not know the tag can skip it.
 */
const TAG_IGNORABLE_BIT = 1 << 13;
/** The tag that ends the optional fields of a new file's record in the manifest. */
const FIELD_END = 1;

/** RocksDB's table files at one moment, by number. */
export interface Tables {
  readonly live: ReadonlySet<number>;
  /** The files that were merged into others but are still on disk, with their sizes. */
  readonly obsolete: ReadonlyMap<number, number>;
  /**
   * The SST files that RocksDB's manifest lists as live but that are not in the database folder.
   * RocksDB may have deleted them a moment ago.
   */
  readonly missing: readonly number[];
  /** The first record of the manifest that fails its check. RocksDB may still be writing it. */
  readonly unreadable: { readonly manifest: string; readonly offset: number } | null;
}

/**
 * Finds the table (SST) files that only open iterators keep on disk. The Node.js binding cannot
 * list the live files of a column family, so this follows RocksDB's manifest, which records each
 * new and deleted file.
 */
export class TableFiles {
  readonly #path: string;
  #manifest = "";
  /** The offset in RocksDB's manifest after the last complete version edit that was read. */
  #offset = 0;
  readonly #live = new Map<number, number>();
  readonly #obsolete = new Map<number, number>();

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Reads the new part of the manifest, and returns the current state of the table files.
   *
   * @throws the error of a failed read, or RangeError for an edit that is not understood.
   */
  async read(): Promise<Tables> {
    const manifest = await this.#current();
    try {
      return await this.#readFrom(manifest);
    } catch (error) {
      // RocksDB deletes a manifest once it has started the next one.
      if (errorCode(error) === "ENOENT" && manifest !== (await this.#current())) {
        return await this.read();
      }
      throw error;
    }
  }

  async #current(): Promise<string> {
    return (await readFile(join(this.#path, "CURRENT"), "utf8")).trim();
  }

  async #readFrom(manifest: string): Promise<Tables> {
    if (manifest !== this.#manifest) {
      // RocksDB has switched to a new manifest, which begins by listing all live SST files. The
      // files that were live in the old manifest count as obsolete until the new one lists them.
      for (const [number, bytes] of this.#live) {
        this.#obsolete.set(number, bytes);
      }
      this.#live.clear();
      this.#manifest = manifest;
      this.#offset = 0;
    }
    // The size of RocksDB's manifest is read before the database folder is listed. In the other
    // order, the manifest could name an SST file created after the listing, which would then seem
    // to be missing.
    const { size } = await stat(join(this.#path, manifest));
    const names = await readdir(this.#path);
    const onDisk = new Set(names.map((name) => Number(TABLE_FILE.exec(name)?.[1])));
    const offset = await this.#readEdits({ size, onDisk });
    for (const number of this.#obsolete.keys()) {
      if (!onDisk.has(number)) {
        this.#obsolete.delete(number);
      }
    }
    return {
      live: new Set(this.#live.keys()),
      obsolete: new Map(this.#obsolete),
      missing: [...this.#live.keys()].filter((number) => !onDisk.has(number)),
      unreadable: offset === null ? null : { manifest, offset },
    };
  }

  /**
   * Applies the manifest's new edits. The manifest has the same blocks and records as the
   * write-ahead log. Returns the offset of the first record that fails its check, or null if there
   * is none.
   */
  async #readEdits(facts: {
    readonly size: number;
    readonly onDisk: ReadonlySet<number>;
  }): Promise<number | null> {
    await using handle = await open(join(this.#path, this.#manifest), "r");
    let parts: Uint8Array[] = [];
    let at = this.#offset % BLOCK_BYTES;
    for (let start = this.#offset - at; start < facts.size; start += BLOCK_BYTES) {
      const block = Buffer.alloc(Math.min(BLOCK_BYTES, facts.size - start));
      await handle.read(block, { position: start });
      for (
        let record = readRecord(block, at);
        record !== null;
        record = readRecord(block, record.end)
      ) {
        at = record.end;
        parts.push(block.subarray(record.payloadStart, record.end));
        if (PARTS[record.type] === "full" || PARTS[record.type] === "last") {
          this.#apply(Buffer.concat(parts), facts.onDisk);
          parts = [];
          this.#offset = start + record.end;
        }
      }
      if (at + HEADER_BYTES <= block.length) {
        return start + at;
      }
      at = 0;
    }
    return null;
  }

  #apply(edit: Uint8Array, onDisk: ReadonlySet<number>): void {
    const reader = new ByteReader(edit, { fail: (reason) => new RangeError(reason) });
    while (reader.left() > 0) {
      const tag = reader.varint("a tag");
      if (tag === TAG_DELETED_FILE) {
        reader.varint("the level");
        const number = reader.varint("the file");
        if (onDisk.has(number)) {
          this.#obsolete.set(number, this.#live.get(number) ?? 0);
        }
        this.#live.delete(number);
      } else if (tag === TAG_NEW_FILE) {
        // When RocksDB moves an SST file to another level, one manifest record first deletes the
        // file and then adds it again. So an added file must no longer count as obsolete.
        const { number, bytes } = readNewFile(reader);
        this.#live.set(number, bytes);
        this.#obsolete.delete(number);
      } else {
        skipField(reader, tag);
      }
    }
  }
}

function readNewFile(reader: ByteReader): { readonly number: number; readonly bytes: number } {
  reader.varint("the level");
  const file = { number: reader.varint("the file"), bytes: reader.varint("the size") };
  reader.bytes("the first key");
  reader.bytes("the last key");
  // The sequence numbers of an SST file are read as 64-bit integers, because in a file with only
  // range deletions they may exceed 2^53.
  reader.int64("the first sequence number");
  reader.int64("the last sequence number");
  while (reader.varint("a field") !== FIELD_END) {
    reader.bytes("the field");
  }
  return file;
}

function skipField(reader: ByteReader, tag: number): void {
  if (TAGS_OF_NUMBERS.has(tag)) {
    reader.int64("a number");
  } else if (TAGS_OF_BYTES.has(tag) || (tag & TAG_IGNORABLE_BIT) !== 0) {
    reader.bytes("a field");
  } else if (tag === TAG_COMPACT_CURSOR) {
    reader.varint("the level");
    reader.bytes("the key");
  } else if (tag !== TAG_DROPPED_COLUMN) {
    throw new RangeError(`the manifest has an edit with the unknown tag ${tag}`);
  }
}
