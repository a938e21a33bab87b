import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { decodeText } from "../../utils/decode-text.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import type { Environment } from "./bucket-store.ts";

const READS_MAX = 5;

/**
 * Reads files with credentials from a folder, such as a mounted Secret, until two reads in a row
 * agree. A single read during a rotation could pair the old key's id with the new secret. A file
 * that does not exist is undefined in the result.
 *
 * @throws BackupError
 */
export async function readCredentialFiles(
  folder: string,
  names: readonly string[],
): Promise<Environment> {
  let before = await readAll(folder, names);
  for (let reads = 1; reads < READS_MAX; reads += 1) {
    const now = await readAll(folder, names);
    if (isDeepStrictEqual(now, before)) {
      return now;
    }
    before = now;
  }
  throw new BackupError("UNAVAILABLE", `the credentials in ${folder} keep changing`);
}

async function readAll(folder: string, names: readonly string[]): Promise<Environment> {
  const read = async (name: string): Promise<readonly [string, string | undefined]> => {
    try {
      return [name, decodeText(await readFile(join(folder, name)))];
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return [name, undefined];
      }
      const message = `the credentials in ${folder} cannot be read: ${errorText(error)}`;
      throw new BackupError("REFUSED", message, { cause: error });
    }
  };
  return Object.fromEntries(await Promise.all(names.map(read)));
}
