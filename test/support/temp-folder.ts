import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates an empty temporary folder whose name starts with `prefix`. The caller removes it. */
export async function createTempFolder(prefix: string): Promise<string> {
  return await mkdtemp(join(tmpdir(), prefix));
}
