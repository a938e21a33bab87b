/**
 * The file format of bbolt, etcd's database. A file is a sequence of pages. A page begins with its
 * number (8 bytes), flags (2), number of elements (2) and number of further pages that belong to it
 * (4). All numbers are little-endian.
 *
 * An element of a leaf: flags (4), position of the key from the element (4), length of the key (4)
 * and of the value after it (4). Of a branch: position of the key (4), its length (4), page (8).
 * The root's values are buckets: number of the root page (8), a sequence (8), and where that number
 * is 0, the page itself.
 */
export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_HEADER_BYTES = 16;

export const BRANCH_PAGE = 0x01;
export const LEAF_PAGE = 0x02;
export const META_PAGE = 0x04;
export const FREE_LIST_PAGE = 0x10;
export const BUCKET_ELEMENT = 0x01;

/**
 * A meta page up to its end: after the page's header, magic (4 bytes), version (4), page size (4),
 * flags (4), root page (8), sequence (8), page of the free list (8), number of pages (8),
 * transaction (8), checksum (8).
 */
export const META_BYTES = 80;
export const BBOLT_MAGIC = 0xed_0c_da_ed;
export const BBOLT_VERSION = 2;

export interface BboltEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

const FNV_OFFSET = 0xcb_f2_9c_e4_84_22_23_25n;
const FNV_PRIME = 0x1_00_00_00_01_b3n;

/** The checksum of a meta. */
export function fnv64a(bytes: Buffer): bigint {
  let hash = FNV_OFFSET;
  for (const byte of bytes) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME);
  }
  return hash;
}
