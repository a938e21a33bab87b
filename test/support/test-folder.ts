import { rm } from "node:fs/promises";
import { onTestFinished } from "vitest";
import { createTempFolder } from "./temp-folder.ts";

/** Creates an empty temporary folder that is removed when the current test has finished. */
export async function createTestFolder(prefix: string): Promise<string> {
  const folder = await createTempFolder(prefix);
  // A process that the test has just killed may still create a file.
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}
