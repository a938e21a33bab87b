import { appendFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LogReader } from "../../../../../src/cli/raftctl/local/log-reader.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";

it("returns each complete line once, also after the log was emptied or replaced", async () => {
  const path = join(await createTestFolder("log-reader-"), "demo-0.log");
  const reader = new LogReader(path, "demo-0");
  const read = async (): Promise<readonly string[]> => (await reader.read()).map(({ msg }) => msg);

  await writeFile(`${path}.1`, "trimmed\n");
  expect(await read()).toEqual(["trimmed"]);
  await writeFile(path, '{"msg":"first"}\n{"msg":"sec');
  expect(await read()).toEqual(["first"]);
  await appendFile(path, 'ond"}\n{"cut off\n');
  expect(await read()).toEqual(["second", '{"cut off']);
  expect(await read()).toEqual([]);
  await writeFile(path, "third\n");
  expect(await read()).toEqual(["third"]);
  await rename(path, `${path}.1`);
  await writeFile(path, "a longer fourth\n");
  expect(await read()).toEqual(["a longer fourth"]);
});
