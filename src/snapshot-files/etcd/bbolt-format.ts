/**
 * The file format of bbolt, etcd's database. A file is a sequence of pages. A page begins with its
 * number (8 bytes), flags (2), number of elements (2) and number of overflow pages (4). All numbers
 * are little-endian.
 *
 * A leaf element has flags (4), the key's offset from the element (4), the key's length (4), and
 * the length of the value that follows the key (4). A branch element has the key's offset (4), its
 * length (4) and the child page (8). The values in the root tree are buckets. A bucket has the
 * number of its root page (8) and a sequence (8). If that page number is 0, the page follows
 * inline.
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
 * The used size of a meta page. The page header is followed by magic (4 bytes), version (4), page
 * size (4), flags (4), root page (8), sequence (8), page of the free list (8), number of pages (8),
 * transaction id (8) and checksum (8).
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

/** Computes the 64-bit FNV-1a hash, which bbolt uses as the checksum of a meta page. */
export function fnv64a(bytes: Buffer): bigint {
  let hash = FNV_OFFSET;
  for (const byte of bytes) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME);
  }
  return hash;
}
