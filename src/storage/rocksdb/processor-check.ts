import { closeSync, existsSync, openSync, readdirSync, readSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { StorageError } from "../types.ts";

/**
 * The CPU features that the prebuilt RocksDB binding uses, named as in /proc/cpuinfo. On a
 * processor that lacks one, SIGILL would end the process without a message.
 */
const NEEDED_FLAGS = ["avx2", "bmi2", "fma"] as const;
/**
 * How much of /proc/cpuinfo is read, which is enough for the first processor. The file is generated
 * while it is read, and is long if there are many processors.
 */
const FIRST_PROCESSOR_BYTES = 16 * 1024;

/**
 * Returns the beginning of /proc/cpuinfo on Linux x64, or an empty string if it is not available.
 */
function readFirstProcessor(): string {
  if (process.platform !== "linux" || process.arch !== "x64") {
    return "";
  }
  let file: number | null = null;
  try {
    file = openSync("/proc/cpuinfo", "r");
    const bytes = Buffer.alloc(FIRST_PROCESSOR_BYTES);
    return bytes.toString("latin1", 0, readSync(file, bytes));
  } catch {
    // A container may hide /proc/cpuinfo. Then the CPU check is skipped, and the RocksDB binding is
    // loaded anyway.
    return "";
  } finally {
    if (file !== null) {
      closeSync(file);
    }
  }
}

/**
 * Returns true if the native RocksDB binding was compiled on this machine, in which case it may not
 * need the CPU features of the prebuilt one.
 */
function isBuiltHere(bindingSpecifier: string): boolean {
  const folder = dirname(createRequire(import.meta.url).resolve(bindingSpecifier));
  const built = join(folder, "build", "Release");
  return existsSync(built) && readdirSync(built).length > 0;
}

/**
 * Checks that the processor has the instructions that the RocksDB binding needs. The check passes
 * if `cpuInfo` does not list the processor's features.
 *
 * @throws StorageError UNSUPPORTED_PLATFORM naming the missing instructions.
 */
export function checkProcessor(
  bindingSpecifier: string,
  cpuInfo: string = readFirstProcessor(),
): void {
  const flags = /^flags\s*:(.*)\n/m.exec(cpuInfo)?.[1]?.split(" ");
  const missing = flags === undefined ? [] : NEEDED_FLAGS.filter((flag) => !flags.includes(flag));
  if (missing.length === 0 || isBuiltHere(bindingSpecifier)) {
    return;
  }
  const names = missing.join(", ").toUpperCase();
  throw new StorageError(
    `cannot load RocksDB: this processor lacks ${names}; needed is one with AVX2, BMI2 and FMA (Intel since Haswell, AMD since Zen). Run on one, have the virtual machine pass on the host's processor, or build for any x86-64: the image with --build-arg PROCESSOR=x86-64-v2, a clone with npm run build:rocksdb`,
    {
      code: "UNSUPPORTED_PLATFORM",
      platform: `${process.platform}-${process.arch} without ${names}`,
    },
  );
}
