import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** RocksDB ignores files with unknown names, and so does every version of this store. */
const FILE_NAME = "claim";

/**
 * The last known size of the claim that this volume was created for; null if it was never known. It
 * is stored, so that the node respects it from its next start on, even if nothing reports it again.
 */
export async function readClaim(path: string): Promise<number | null> {
  const text = await readFile(join(path, FILE_NAME), "utf8").catch(() => "");
  const bytes = Number(text);
  return text !== "" && Number.isSafeInteger(bytes) && bytes > 0 ? bytes : null;
}

/** A crash may lose it. Then it will be reported again. */
export async function writeClaim(path: string, bytes: number): Promise<void> {
  const file = join(path, FILE_NAME);
  await writeFile(`${file}.part`, String(bytes));
  await rename(`${file}.part`, file);
}
