import { ENTRY_OVERHEAD_BYTES, STATIC_TABLE } from "./hpack-tables.ts";
import { assert } from "../../utils/assert.ts";
import { keptCopy } from "../../utils/bytes.ts";
import { DEFAULT_HEADER_TABLE_BYTES } from "./protocol.ts";

/** We use at most this much of the peer's HPACK table, because a server repeats few fields. */
const INDEXED_BYTES_MAX = 1024;
const TABLE_SIZE_ZERO = Buffer.of(0x20);

export interface ResponseField {
  /** The field's name, in lower case. */
  readonly name: string;
  readonly value: string;
  /**
   * True for a header field that many responses repeat unchanged. It is added to HPACK's dynamic
   * table, so that it takes only one byte from its second use on.
   */
  readonly isRepeated?: boolean;
}

/**
 * The header fields of one HEADERS frame. They are HPACK-encoded in advance as literals, which do
 * not depend on a connection's dynamic table.
 */
export class HeaderBlock {
  readonly fields: readonly ResponseField[];
  readonly literal: Buffer;
  readonly hasRepeated: boolean;
  /**
   * True if many responses use this header block. Each connection's HPACK encoder then caches its
   * encoded form.
   */
  readonly isShared: boolean;

  constructor(options: { readonly fields: readonly ResponseField[]; readonly isShared: boolean }) {
    this.fields = options.fields;
    this.isShared = options.isShared;
    this.literal = Buffer.concat(options.fields.map((field) => encodeLiteral(field, 0)));
    this.hasRepeated = options.fields.some(({ isRepeated }) => isRepeated === true);
  }
}

/**
 * Encodes the header blocks of one connection with HPACK (RFC 7541). It adds only fields marked as
 * often repeated to the dynamic table, and stops adding before any entry would be evicted. So it
 * knows their indexes without keeping a copy of the peer's table.
 */
export class HpackEncoder {
  /**
   * The header fields that this encoder has added to HPACK's dynamic table, oldest first, each as
   * `name: value`.
   */
  readonly #inserted: string[] = [];
  #insertedBytes = 0;
  #isIndexing = true;
  #isSizeUpdateDue = false;
  readonly #cache = new Map<HeaderBlock, { readonly bytes: Buffer; readonly inserted: number }>();

  /**
   * Applies the peer's SETTINGS_HEADER_TABLE_SIZE. We start with the default size; if the peer
   * allows less, the table is no longer used, and the next block says so, RFC 7541 section 4.2.
   */
  limitTable(bytesMax: number): void {
    if (bytesMax < DEFAULT_HEADER_TABLE_BYTES && this.#isIndexing) {
      this.#isIndexing = false;
      this.#isSizeUpdateDue = true;
    }
  }

  /**
   * Encodes a block. Encoding can change the dynamic table, so the result must be sent, and before
   * any block that is encoded later.
   */
  encode(block: HeaderBlock): Buffer {
    if (!this.#isIndexing || !block.hasRepeated) {
      if (this.#isSizeUpdateDue) {
        this.#isSizeUpdateDue = false;
        return Buffer.concat([TABLE_SIZE_ZERO, block.literal]);
      }
      return block.literal;
    }
    const cached = this.#cache.get(block);
    if (cached?.inserted === this.#inserted.length) {
      return cached.bytes;
    }
    const before = this.#inserted.length;
    const bytes = Buffer.concat(block.fields.map((field) => this.#encodeField(field)));
    if (block.isShared && before === this.#inserted.length) {
      this.#cache.set(block, { bytes: keptCopy(bytes), inserted: before });
    }
    return bytes;
  }

  #encodeField(field: ResponseField): Buffer {
    if (field.isRepeated !== true || staticIndex(field) > 0) {
      return encodeLiteral(field, 0);
    }
    const key = `${field.name}: ${field.value}`;
    const at = this.#inserted.indexOf(key);
    if (at >= 0) {
      return encodeInteger(0x80, { prefixBits: 7, value: this.#indexOf(at) });
    }
    const bytes = field.name.length + field.value.length + ENTRY_OVERHEAD_BYTES;
    if (this.#insertedBytes + bytes > INDEXED_BYTES_MAX) {
      return encodeLiteral(field, 0);
    }
    this.#inserted.push(key);
    this.#insertedBytes += bytes;
    return encodeLiteral(field, 0x40);
  }

  #indexOf(insertedAt: number): number {
    return STATIC_TABLE.length + this.#inserted.length - insertedAt;
  }
}

/** Returns the field's index in the static table, or 0 if no entry has its name and value. */
function staticIndex(field: ResponseField): number {
  return (
    STATIC_TABLE.findIndex(({ name, value }) => name === field.name && value === field.value) + 1
  );
}

/**
 * Encodes a field without referring to the dynamic table. `pattern` is 0x40 to make the peer add
 * the field to that table, and otherwise 0 (RFC 7541 section 6.2).
 */
function encodeLiteral(field: ResponseField, pattern: 0 | 0x40): Buffer {
  const whole = staticIndex(field);
  if (whole > 0) {
    return Buffer.of(0x80 | whole);
  }
  const named = STATIC_TABLE.findIndex(({ name }) => name === field.name) + 1;
  const prefixBits = pattern === 0 ? 4 : 6;
  return Buffer.concat([
    encodeInteger(pattern, { prefixBits, value: named }),
    ...(named === 0 ? [encodeString(field.name)] : []),
    encodeString(field.value),
  ]);
}

/** Encodes a variable-length integer (RFC 7541 section 5.1). */
function encodeInteger(
  pattern: number,
  integer: { readonly prefixBits: number; readonly value: number },
): Buffer {
  assert(integer.value >= 0, "an integer of HPACK is not negative, found {}", integer.value);
  const prefixMax = (1 << integer.prefixBits) - 1;
  if (integer.value < prefixMax) {
    return Buffer.of(pattern | integer.value);
  }
  const octets = [pattern | prefixMax];
  let rest = integer.value - prefixMax;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
    octets.push(0x80 | (rest & 0x7f));
  }
  octets.push(rest);
  return Buffer.from(octets);
}

/**
 * Encodes without Huffman, which would save a fifth of the size but is not worth its time.
 * Characters that RFC 9113 section 8.2.1 forbids in a field become `?`.
 */
function encodeString(text: string): Buffer {
  const octets = Buffer.from(text.replaceAll(/[^\t -~]/g, "?"), "latin1");
  return Buffer.concat([encodeInteger(0, { prefixBits: 7, value: octets.length }), octets]);
}
