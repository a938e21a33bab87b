import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";

/**
 * The name of the file that stores the size of the volume's PersistentVolumeClaim. RocksDB ignores
 * files with unknown names, and so does every version of this store.
 */
const FILE_NAME = "claim";

/**
 * Returns the last known size of the volume's PersistentVolumeClaim, or null if it was never known.
 * The size is stored so that the node respects it after a restart, even if nothing reports it
 * again.
 */
export async function readClaim(path: string): Promise<number | null> {
  const text = await readFile(join(path, FILE_NAME), "utf8").catch(() => "");
  const bytes = Number(text);
  return text !== "" && Number.isSafeInteger(bytes) && bytes > 0 ? bytes : null;
}

/**
 * Stores the size of the volume's PersistentVolumeClaim, without a sync. If a crash loses it, it
 * will be reported again.
 */
export async function writeClaim(path: string, bytes: number): Promise<void> {
  const file = join(path, FILE_NAME);
  await writeFile(`${file}.part`, String(bytes));
  await rename(`${file}.part`, file);
}
