import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { hashModule } from "../../../src/utils/module-hash.ts";

const FILES = {
  "main.mjs": `import { a } from "./lib/a.mjs"; import "zod"; // import "./gone.mjs"`,
  "lib/a.mjs": `export * from '../main.mjs'; await import("./b.cjs");`,
  "lib/b.cjs": `require("./c")`,
  "lib/c.json": "1",
  "unused.mjs": "",
};

async function hashOf(changes: Readonly<Record<string, string>> = {}): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "module-hash-"));
  try {
    for (const [name, text] of Object.entries({ ...FILES, ...changes })) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return await hashModule(join(folder, "main.mjs"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe("hashModule", () => {
  it("depends neither on the folder nor on files that are not imported", async () => {
    expect(await hashOf({ "unused.mjs": "2" })).toBe(await hashOf());
  });

  it.each(["main.mjs", "lib/a.mjs", "lib/b.cjs", "lib/c.json"] as const)(
    "changes with %s",
    async (name) => {
      expect(await hashOf({ [name]: `${FILES[name]} ` })).not.toBe(await hashOf());
    },
  );

  it("rejects if the module does not exist", async () => {
    await expect(hashModule(join(tmpdir(), "no-such-module.mjs"))).rejects.toThrow("ENOENT");
  });
});
