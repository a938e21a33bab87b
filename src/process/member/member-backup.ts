import { randomUUID } from "node:crypto";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { backupFile } from "../../api/maintenance/backup-file.ts";
import { renameDurably } from "../../utils/durable-file.ts";
import type { NodeProcess } from "../node-process.ts";
import { readVersion } from "../version.ts";

/** Writes what the member has applied to a snapshot file, which appears whole or not at all. */
export async function writeBackup(
  file: string,
  process: Pick<NodeProcess, "running" | "requiresLogin">,
  signal: AbortSignal,
): Promise<void> {
  async function* blobs(): AsyncIterable<Uint8Array> {
    const { requiresLogin } = process;
    const checkWanted = (): void => signal.throwIfAborted();
    const call = { version: readVersion(), requiresLogin, signal, checkWanted };
    for await (const piece of backupFile(process.running().served, call)) {
      if ("blob" in piece) {
        yield piece.blob;
      }
    }
  }
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const temporary = `${file}.${randomUUID()}.tmp`;
  try {
    await writeFile(temporary, blobs(), { mode: 0o600 });
    await renameDurably(temporary, file);
  } finally {
    await rm(temporary, { force: true });
  }
}
