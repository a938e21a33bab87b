import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { defineStateMachine, defineTable } from "../../../src/index.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { readBlocks } from "../../support/manual.ts";

const previous = defineStateMachine({
  commands: {
    take: ({ lock, name }: { lock: string; name: string }, { rows }) =>
      rows.put(`holders/${lock}`, name),
  },
  queries: {},
});

// Version 1 stored only the name of a lock's holder.
type Holder = { name: string; takenAt: number | null };
const holders = defineTable<string | Holder>("holders");
const toHolder = (row: string | Holder): Holder =>
  typeof row === "string" ? { name: row, takenAt: null } : row;

const locks = defineStateMachine({
  version: 2,
  previous,
  commands: {
    take({ lock, name }: { lock: string; name: string }, { rows, now }) {
      holders.put(rows, lock, { name, takenAt: now });
    },
    // Returns the key at which the next call continues, or null at the end.
    convert(start: string, { rows }) {
      let count = 0;
      for (const [lock, row] of holders.entries(rows, { start })) {
        if (++count > 1000) return lock;
        holders.put(rows, lock, toHolder(row));
      }
      return null;
    },
  },
  queries: {
    holder: (lock: string, { rows }) => {
      const row = holders.get(rows, lock);
      return row === undefined ? null : toHolder(row).name;
    },
  },
});

describe("the manual's example of changing the shape of rows", () => {
  it("is the module that these tests run", () => {
    const { text } = readBlocks("docs/extending/state-machines.md").find(
      ({ heading }) => heading === "Changing the shape of rows",
    )!;
    const module = text.replace(/^import .*\n/gm, "").replace("export default", "const locks =");

    expect(readFileSync(import.meta.filename, "utf8")).toContain(module);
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
