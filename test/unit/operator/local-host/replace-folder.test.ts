import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { replaceFolder } from "../../../../src/operator/local-host/replace-folder.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

it("removes its earlier files, but not those of a folder whose name begins with its own", async () => {
  const folder = await createTestFolder("replace-folder-");
  await replaceFolder(join(folder, "app.eu"), { key: "neighbour" });

  await replaceFolder(join(folder, "app"), { key: "first" });
  await replaceFolder(join(folder, "app"), { key: "second" });

  expect(await readFile(join(folder, "app.eu/key"), "utf8")).toBe("neighbour");
  expect(await readdir(folder)).toHaveLength(4);
});
