import { crc32 as portableCrc32 } from "node:zlib";
import { NATIVE_CHECKSUMS } from "./native-checksums.ts";

const compute = NATIVE_CHECKSUMS.kind === "loaded" ? NATIVE_CHECKSUMS.crc32 : portableCrc32;

/** CRC-32 (IEEE) of `bytes`, continuing from `seed`, the checksum of the bytes before. */
export function crc32(bytes: Uint8Array, seed = 0): number {
  return compute(bytes, seed);
}
