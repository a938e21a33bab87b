import { appendFile, readFile, writeFile } from "node:fs/promises";
import { closeSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openLog, trimLogs } from "../../../../src/operator/local-host/log-file.ts";
import { makeFolder } from "./support.ts";

it("a log that grew too large is emptied under the process that writes it, and kept once", async () => {
  const folder = await makeFolder();
  const path = join(folder, "demo-0.log");
  const file = openLog(path);
  onTestFinished(() => closeSync(file));
  writeSync(file, "0123456789");
  await writeFile(join(folder, "short.log"), "short");

  await trimLogs(folder, 9);
  writeSync(file, "after");
  await appendFile(path, "!");

  expect(await readFile(path, "utf8")).toBe("after!");
  expect(await readFile(`${path}.1`, "utf8")).toBe("0123456789");
  expect(await readFile(join(folder, "short.log"), "utf8")).toBe("short");
});
