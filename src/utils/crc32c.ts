import { NATIVE_CHECKSUMS } from "./native-checksums.ts";

/** Castagnoli's polynomial, bits reversed. */
const POLYNOMIAL = 0x82f63b78;
const TABLE_ENTRIES = 256;
/**
 * The CRC is computed with the slicing-by-8 algorithm, which processes this many bytes in each step
 * and has one lookup table for each of them.
 */
const SLICES = 8;
const WORD_BYTES = 4;
/**
 * Below this size the checksum is computed byte by byte, because creating a word view or making a
 * native call would cost more than it saves.
 */
const WORDS_BYTES_MIN = 128;

/**
 * Builds `SLICES` consecutive CRC lookup tables: table k has the effect of a byte that is followed
 * by k more bytes.
 */
function createTables(): Int32Array {
  const tables = new Int32Array(SLICES * TABLE_ENTRIES);
  for (let byte = 0; byte < TABLE_ENTRIES; byte += 1) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit += 1) {
      crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ POLYNOMIAL;
    }
    tables[byte] = crc;
  }
  for (let slice = 1; slice < SLICES; slice += 1) {
    for (let byte = 0; byte < TABLE_ENTRIES; byte += 1) {
      const previous = tables[(slice - 1) * TABLE_ENTRIES + byte] ?? 0;
      tables[slice * TABLE_ENTRIES + byte] = (previous >>> 8) ^ (tables[previous & 0xff] ?? 0);
    }
  }
  return tables;
}

const TABLES: Int32Array = createTables();

/**
 * CRC-32C (Castagnoli) of `bytes[start, end)`, continuing from `seed`, the checksum of the bytes
 * before. `node:zlib` offers only the IEEE polynomial.
 */
export function crc32c(
  bytes: Uint8Array,
  { start = 0, end = bytes.length, seed = 0 }: { start?: number; end?: number; seed?: number } = {},
): number {
  if (end - start < WORDS_BYTES_MIN) {
    return ~addBytes(~seed, bytes, { start, end }) >>> 0;
  }
  if (NATIVE_CHECKSUMS.kind === "loaded") {
    return NATIVE_CHECKSUMS.crc32c(bytes.subarray(start, end), seed);
  }
  const offset = bytes.byteOffset + start;
  const beforeWords = -offset & (WORD_BYTES - 1);
  const wordsStart = start + beforeWords;
  const words = new Int32Array(
    bytes.buffer,
    offset + beforeWords,
    2 * Math.floor((end - wordsStart) / SLICES),
  );
  const wordsEnd = wordsStart + words.byteLength;
  const first = addBytes(~seed, bytes, { start, end: wordsStart });
  return ~addBytes(addWords(first, words), bytes, { start: wordsEnd, end }) >>> 0;
}

/** Computes the checksum of two concatenated parts from the checksums of the parts. */
export function combineCrc32c(
  first: number,
  second: { readonly checksum: number; readonly bytes: number },
): number {
  // Appending the second part multiplies the first part's CRC, as a polynomial, by x^8 for each
  // appended byte. That product is computed by repeated squaring.
  let product = first;
  let power = 0x0080_0000;
  for (let bytes = second.bytes; bytes > 0; bytes = Math.floor(bytes / 2)) {
    product = bytes % 2 === 1 ? multiply(product, power) : product;
    power = multiply(power, power);
  }
  return (product ^ second.checksum) >>> 0;
}

/** Multiplies two polynomials modulo `POLYNOMIAL`. The highest bit stands for x^0. */
function multiply(left: number, right: number): number {
  let product = 0;
  let shifted = right;
  for (let bit = 31; bit >= 0; bit -= 1) {
    product ^= ((left >>> bit) & 1) === 0 ? 0 : shifted;
    shifted = (shifted & 1) === 0 ? shifted >>> 1 : (shifted >>> 1) ^ POLYNOMIAL;
  }
  return product;
}

function addBytes(
  seed: number,
  bytes: Uint8Array,
  { start, end }: { readonly start: number; readonly end: number },
): number {
  let crc = seed;
  for (let at = start; at < end; at += 1) {
    crc = (crc >>> 8) ^ (TABLES[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return crc;
}

/**
 * Adds 32-bit words to a checksum. It assumes a little-endian processor, which holds wherever
 * RocksDB runs.
 */
function addWords(seed: number, words: Int32Array): number {
  const tables = TABLES;
  let crc = seed;
  // Every index is in range; `?? 0` satisfies the compiler and costs nothing measurable.
  for (let at = 0; at < words.length; at += 2) {
    const low = crc ^ (words[at] ?? 0);
    const high = words[at + 1] ?? 0;
    crc =
      (tables[1792 + (low & 0xff)] ?? 0) ^
      (tables[1536 + ((low >>> 8) & 0xff)] ?? 0) ^
      (tables[1280 + ((low >>> 16) & 0xff)] ?? 0) ^
      (tables[1024 + (low >>> 24)] ?? 0) ^
      (tables[768 + (high & 0xff)] ?? 0) ^
      (tables[512 + ((high >>> 8) & 0xff)] ?? 0) ^
      (tables[256 + ((high >>> 16) & 0xff)] ?? 0) ^
      (tables[high >>> 24] ?? 0);
  }
  return crc;
}
