import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LiveQueries } from "../../../../src/state-machine/rows/live-queries.ts";
import { ReadRanges } from "../../../../src/state-machine/rows/read-ranges.ts";
import { rowKey } from "../../../../src/state-machine/rows/row-layout.ts";
import { encodeSwitch } from "../../../../src/state-machine/rows/row-entry.ts";
import type { RowBounds, RowRules } from "../../../../src/state-machine/rows/types.ts";
import { RowsDriver } from "./rows-driver.ts";

type Request = { keys?: string[]; bounds?: RowBounds; take?: number };

const RULES: RowRules = {
  version: 2,
  apply: (command, rows) => {
    const [key, value] = command as [string, unknown];
    return value === null ? rows.delete(key) : rows.put(key, value);
  },
  query: (request, rows) => {
    const { keys = [], bounds, take = Infinity } = request as Request;
    const found: unknown[] = keys.map((key) => rows.get(key));
    for (const entry of bounds === undefined ? [] : rows.entries(bounds)) {
      if (found.push(entry) >= take) {
        break;
      }
    }
    return found;
  },
};

function follow(driver: RowsDriver, request: Request) {
  const state = { changes: 0 };
  const query = driver.inspection.follow(Buffer.from(JSON.stringify(request)), {
    changed: () => (state.changes += 1),
  });
  const run = (): unknown => JSON.parse(Buffer.from(query.run().result).toString());
  return Object.assign(state, { query, run, first: run() });
}

describe("a live query", () => {
  it.each<[Request, string[]]>([
    [{ keys: ["b", "x"] }, ["b", "x"]],
    [{ bounds: { prefix: "b" } }, ["b", "b1", "b2"]],
    [{ bounds: { start: "b" }, take: 2 }, ["b", "b1"]],
    [{ bounds: { end: "x", reverse: true }, take: 1 }, ["c"]],
    [{ bounds: { start: "c", end: "b" } }, []],
  ])("%j is told only of changes to %j", async (request, expected) => {
    const driver = new RowsDriver(RULES);
    await driver.apply(["a", 0], ["b", 0], ["b1", 0], ["b2", 0], ["c", 0]);
    const live = follow(driver, request);
    const told: string[] = [];

    for (const key of ["a", "b", "b1", "b2", "c", "x"]) {
      const { changes } = live;
      await driver.apply([key, 1]);
      told.push(...(live.changes > changes ? [key] : []));
      live.run();
    }

    expect(told).toEqual(expected);
  });

  it("is told once until it runs again, and never after its end", async () => {
    const driver = new RowsDriver(RULES);
    const live = follow(driver, { keys: ["a"] });

    await driver.apply(["a", 1]);
    await driver.apply(["a", 2]);
    expect([live.changes, live.run()]).toEqual([1, [2]]);
    live.query[Symbol.dispose]();
    await driver.apply(["a", 3]);

    expect(live.changes).toBe(1);
  });

  it("is told of a new version of the rules, and of a snapshot", async () => {
    const [driver, sender] = [new RowsDriver(RULES), new RowsDriver(RULES)];
    const live = follow(driver, { keys: ["a"] });

    await driver.applyBytes([encodeSwitch(2)]);
    live.run();
    await sender.sendTo(driver);

    expect(live.changes).toBe(2);
  });

  it("misses no change if it has read more ranges than are remembered", async () => {
    const driver = new RowsDriver(RULES);
    const keys = Array.from({ length: 2501 }, (_, at) => `k${at}`);
    const live = follow(driver, { keys });

    for (const key of ["k0", "k1", "k1250", "k2500", "k998", "k999"]) {
      await driver.apply([key, 1]);
      live.run();
    }
    await driver.apply(["other", 1]);

    expect(live.changes).toBe(6);
  });

  it.each([
    { keyBytes: 10, isNarrow: true },
    { keyBytes: 1500, isNarrow: false },
  ])(
    "misses no change to keys of $keyBytes bytes when no memory is left",
    ({ keyBytes, isNarrow }) => {
      const queries = new LiveQueries({ bytesMax: 0 });
      const keys = Array.from({ length: 20 }, (_, at) => `k${at}`.padEnd(keyBytes));
      const reads = new ReadRanges();
      const rows = reads.record({ get: () => undefined, entries: () => [].values() });
      expect(keys.map((key) => rows.get(key))).toHaveLength(keys.length);
      const told: string[] = [];

      for (const key of [...keys, "z"]) {
        const follower = queries.add(() => told.push(key));
        queries.ran(follower, reads);
        queries.written([{ key: rowKey(key), value: Buffer.of() }]);
        queries.delete(follower);
      }

      expect(told).toEqual(isNarrow ? keys : [...keys, "z"]);
    },
  );

  it("is told whenever its result changes", async () => {
    const key = fc.string({ unit: fc.constantFrom("a", "b", "é", "\0", "😀"), maxLength: 2 });
    const bounds = fc.record(
      { prefix: key, start: key, end: key, reverse: fc.boolean() },
      { requiredKeys: [] },
    );
    const request = fc.record({ keys: fc.array(key, { maxLength: 2 }), bounds, take: fc.nat(4) });
    const writes = fc.array(fc.tuple(key, fc.option(fc.nat(2))), { maxLength: 30 });

    await fc.assert(
      fc.asyncProperty(request, writes, async (asked, commands) => {
        const driver = new RowsDriver(RULES);
        const live = follow(driver, asked);
        let shown = live.first;
        for (const command of commands) {
          const { changes } = live;
          await driver.apply(command);
          shown = live.changes > changes ? live.run() : shown;
          expect(shown).toEqual(await driver.query(asked));
        }
      }),
    );
  });
});
