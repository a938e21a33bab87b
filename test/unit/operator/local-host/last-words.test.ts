import { appendFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { lastWords, logEnd } from "../../../../src/operator/local-host/last-words.ts";
import { makeFolder } from "./support.ts";

describe("the last words of a process", () => {
  it("are found at the end of a long log", async () => {
    const log = join(await makeFolder(), "log");
    await writeFile(log, `${"Error: earlier\n".repeat(10_000)}Error: last\n`);

    expect(lastWords(log, 0)).toBe("Error: last");
  });

  it("are none of an earlier process, also where the log was emptied in between", async () => {
    const log = join(await makeFolder(), "log");
    expect([logEnd(log), lastWords(log, 0)]).toEqual([0, null]);
    await writeFile(log, "earlier\n".repeat(10_000));
    const from = logEnd(log);

    expect(lastWords(log, from)).toBeNull();
    await appendFile(log, "later\n");
    expect(lastWords(log, from)).toBe("later");
    await truncate(log);
    await appendFile(log, "last\n");
    expect(lastWords(log, from)).toBe("last");
  });
});
