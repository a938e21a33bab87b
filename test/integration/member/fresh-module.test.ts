import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import module from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { newFolder } from "../../support/test-members.ts";

const definitionWith = (fee: string): string => `defineStateMachine({
  commands: {
    setFee: (value, { rows }) => rows.put("fee", value),
    charge: (id, { rows }) => rows.put(id, ${fee}),
  },
  queries: {},
})`;
const IMPORT = 'import { defineStateMachine } from "raftcluster";';
const CACHED = '(cache.fee ??= rows.get("fee"))';
const FILES = {
  "good.mjs": `${IMPORT} export default ${definitionWith('rows.get("fee")')};`,
  "own.mjs": `${IMPORT} const cache = {}; export default ${definitionWith(CACHED)};`,
  "cache.mjs": "export const cache = {};",
  "imported.mjs": `${IMPORT} import { cache } from "./cache.mjs"; export default ${definitionWith(CACHED)};`,
  "common.cjs": `const cache = {}; module.exports = globalThis.product.${definitionWith(CACHED)};`,
  "trial.mjs": `
    import { createTestCluster } from "raftcluster/testing";
    globalThis.product = await import("raftcluster");
    for (const name of process.argv.slice(2)) {
      const module = new URL(name, import.meta.url);
      const { client } = createTestCluster((await import(module)).default, { module });
      await client.setFee(1);
      await client.charge("first");
      await client.setFee(2);
      console.log(await client.charge("second").then(() => "agreed", (error) => error.name));
    }`,
};

describe("a test cluster that is given its module", () => {
  it("finds state that is kept in a variable", async () => {
    const folder = await newFolder();
    mkdirSync(join(folder, "node_modules"));
    const root = fileURLToPath(new URL("../../../", import.meta.url));
    symlinkSync(root, join(folder, "node_modules", "raftcluster"));
    for (const [name, text] of Object.entries(FILES)) {
      writeFileSync(join(folder, name), text);
    }

    const { stdout } = await promisify(execFile)(
      process.execPath,
      ["trial.mjs", "good.mjs", "own.mjs", "common.cjs", "imported.mjs"],
      { cwd: folder },
    );

    const found = "NondeterminismError";
    const imported = "registerHooks" in module ? found : "agreed";
    expect(stdout.trim().split("\n")).toEqual(["agreed", found, found, imported]);
  });
});
