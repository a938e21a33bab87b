/** Yarn's Plug'n'Play replaces `FileHandle` with a class whose own methods for syncing throw. */
import fs from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { promisify } from "node:util";

export async function fsync({ fd }: FileHandle): Promise<void> {
  await promisify(fs.fsync)(fd);
}

export async function fdatasync({ fd }: FileHandle): Promise<void> {
  await promisify(fs.fdatasync)(fd);
}
