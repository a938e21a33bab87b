import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createTestCluster } from "../../../src/testing/index.ts";
import { readBlocks } from "../../support/manual.ts";
import { locks } from "./reshaped-rows.ts";

describe("the manual's example of changing the shape of rows", () => {
  it("is the module that these tests run", () => {
    const module = readFileSync(join(import.meta.dirname, "reshaped-rows.ts"), "utf8")
      .replace("../../../src/index.ts", "raftcluster")
      .replace("export const locks =", "export default");
    const blocks = readBlocks("docs/extending/state-machines.md");

    const printed = blocks.find(({ heading }) => heading === "Changing the shape of rows");
    expect(printed?.text.trim()).toBe(module.trim());
  });

  it("writes the old shape until the switch, and reads both afterwards", async () => {
    const cluster = createTestCluster(locks, { version: 1 });
    await cluster.client.take({ lock: "old", name: "ann" });
    await expect(cluster.client.convert("")).rejects.toMatchObject({ code: "UNIMPLEMENTED" });

    await cluster.upgrade();
    await cluster.client.take({ lock: "new", name: "bob" });

    expect(cluster.rows("holders/")).toEqual({
      "holders/old": "ann",
      "holders/new": { name: "bob", takenAt: cluster.now },
    });
    expect(await cluster.client.query.holder("old")).toBe("ann");
    expect(await cluster.client.query.holder("new")).toBe("bob");
  });

  it("converts every row, in several commands", async () => {
    const cluster = createTestCluster(locks, { version: 1 });
    const names = Array.from({ length: 1001 }, (_, number) => `holder ${number}`);
    await Promise.all(names.map((name) => cluster.client.take({ lock: name, name })));
    await cluster.upgrade();

    const next = await cluster.client.convert("");
    expect(next).toBe(names.toSorted().at(-1));
    expect(await cluster.client.convert(next!)).toBeNull();

    const converted = names.toSorted().map((name) => ({ name, takenAt: null }));
    expect(Object.values(cluster.rows("holders/"))).toEqual(converted);
  });
});
