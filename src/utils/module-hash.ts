import { createHash } from "node:crypto";
import { readFile, realpath, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { MIB } from "./byte-units.ts";
import { errorCode } from "./thrown.ts";

/** Imports are no longer followed once this many files or bytes have been hashed. */
const FILES_MAX = 5000;
const BYTES_MAX = 256 * MIB;
const HASH_CHARACTERS = 12;
/** Matches the relative path in `from "./a"`, `import "./a"`, `import("./a")`, `require("./a")`. */
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*(?:\(\s*)?["'`](\.\.?\/[^"'`\n]*)["'`]/g;
const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
/** What `require` appends to a path while it looks for the file. */
const ENDINGS = ["", ".js", ".json", "/index.js"];
const NO_SUCH_FILE: readonly unknown[] = ["ENOENT", "ENOTDIR", "ENAMETOOLONG"];

/**
 * Returns a short hash of a module's code, without running it. The hash covers the file and all
 * files that it imports by a relative path, directly or not. It does not cover packages or imports
 * whose path is computed. Copies of the same code in different folders have the same hash.
 *
 * @throws the file system's error if the module or an existing import cannot be read.
 */
export async function hashModule(path: string): Promise<string> {
  const hash = createHash("sha256");
  // A Set also iterates over the entries that are added meanwhile.
  const files = new Set([await realpath(path)]);
  let bytes = 0;
  for (const file of files) {
    const content = await readFile(file);
    hash.update(`${content.length}:`).update(content);
    bytes += content.length;
    if (bytes >= BYTES_MAX) {
      break;
    }
    for (const specifier of SOURCE_FILE.test(file) ? relativeImports(content) : []) {
      const imported = await findFile(resolve(dirname(file), specifier));
      if (imported !== null && files.size < FILES_MAX) {
        files.add(imported);
      }
    }
  }
  return hash.digest("hex").slice(0, HASH_CHARACTERS);
}

/** A match in a comment or a string does no harm, because it at most adds a file to the hash. */
function relativeImports(source: Buffer): ReadonlySet<string> {
  const matches = source.toString("utf8").matchAll(RELATIVE_IMPORT);
  return new Set([...matches].map(([, path = ""]) => path).filter((path) => !path.includes("\0")));
}

async function findFile(path: string): Promise<string | null> {
  for (const ending of ENDINGS) {
    try {
      if ((await stat(path + ending)).isFile()) {
        return await realpath(path + ending);
      }
    } catch (error) {
      if (!NO_SUCH_FILE.includes(errorCode(error))) {
        throw error;
      }
    }
  }
  return null;
}
