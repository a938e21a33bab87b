import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

/**
 * The folder with the files of the web page that `raftctl ui` serves. It is next to cli/ both in
 * src and in dist, but only dist has all of the files.
 */
export const PAGE_FOLDER: string = fileURLToPath(new URL("../page/", import.meta.url));

/**
 * Reads one file of the web page that `raftctl ui` serves. The single executable of kubectl-raft
 * replaces this function, because it has the files built in.
 */
export async function readPageFile(name: string): Promise<Uint8Array> {
  return await readFile(`${PAGE_FOLDER}${name}`);
}
