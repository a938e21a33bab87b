import { createRequire } from "node:module";
import type * as Library from "@node-rs/crc32";
import { errorText } from "./thrown.ts";

/** Returns the checksum of `bytes`, continuing from `seed`, the checksum of the bytes before. */
type Checksum = (bytes: Uint8Array, seed: number) => number;

export type NativeChecksums =
  | { readonly kind: "loaded"; readonly crc32: Checksum; readonly crc32c: Checksum }
  | { readonly kind: "missing"; readonly reason: string };

/**
 * Native checksum functions that use the processor's CRC instructions, which is about four times as
 * fast. The package has binaries only for the usual platforms, so callers need a portable fallback.
 */
export const NATIVE_CHECKSUMS: NativeChecksums = load();

function load(): NativeChecksums {
  const require = createRequire(import.meta.url);
  try {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    const { crc32, crc32c } = require("@node-rs/crc32") as typeof Library;
    return { kind: "loaded", crc32, crc32c };
  } catch (error) {
    return { kind: "missing", reason: errorText(error) };
  }
}
