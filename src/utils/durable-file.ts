import { fsync } from "./file-sync.ts";
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

/** Replaces a file atomically: after a crash it has either the old or the new content. */
export async function writeDurably(
  path: string,
  content: string,
  mode: number = 0o644,
): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    await writeFile(temporary, content, { mode });
    await renameDurably(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/**
 * Syncs a finished file and renames it, so that its content and its new name survive a power
 * failure.
 */
export async function renameDurably(from: string, to: string): Promise<void> {
  await syncFile(from);
  await rename(from, to);
  await syncFolder(dirname(to));
}

/** Makes renames and deletions in a folder survive a power failure. */
export async function syncFolder(path: string): Promise<void> {
  await syncFile(path);
}

export async function syncFile(path: string): Promise<void> {
  const handle = await open(path, "r");
  try {
    await fsync(handle);
  } finally {
    await handle.close();
  }
}
