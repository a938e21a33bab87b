import { chmod, mkdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { prepareFolder } from "../../../../src/storage/startup/store-folder.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

let folder = "";

beforeEach(async () => {
  const root = await createTestFolder("store-folder-");
  folder = join(root, "a/b");
});

async function modeAfterPreparing(): Promise<string> {
  await prepareFolder(folder, { logger: SILENT_LOGGER });
  return ((await stat(folder)).mode & 0o7777).toString(8);
}

it("creates a folder that only its user can read", async () => {
  expect(await modeAfterPreparing()).toBe("700");
  expect((await stat(join(folder, ".."))).mode & 0o777).toBe(0o700);
});

it.each([
  ["755", "700", "as earlier releases created it"],
  ["775", "770", "whose group can run the node"],
  ["2775", "2770", "of a volume with fsGroup"],
  ["777", "777", "that everybody may write"],
  ["750", "750", "that its group shall read"],
])("changes the mode %s of a store to %s: one %s", async (before, after) => {
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, "CURRENT"), "");
  await chmod(folder, Number.parseInt(before, 8));

  expect(await modeAfterPreparing()).toBe(after);
});

it("leaves an empty folder as its user has made it", async () => {
  await mkdir(folder, { recursive: true });
  await chmod(folder, 0o755);

  expect(await modeAfterPreparing()).toBe("755");
});
