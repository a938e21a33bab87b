import { rm } from "node:fs/promises";
import { onTestFinished } from "vitest";
import { createTempFolder } from "./temp-folder.ts";

/** Creates an empty temporary folder that is removed when the current test has finished. */
export async function createTestFolder(prefix: string): Promise<string> {
  const folder = await createTempFolder(prefix);
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}
