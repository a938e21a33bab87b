import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Context,
  defineStateMachine,
  defineTable,
  defineTimer,
  type Index,
  type ReadContext,
} from "../../../src/define/index.ts";
import { INDEX_STEP } from "../../../src/state-machine/rows/row-entry.ts";
import { sized } from "../../support/test-size.ts";
import { RowsDriver } from "../../unit/state-machine/rows/rows-driver.ts";

const T0 = 1_900_000_000_000;
const STAMP = { timeMs: T0, caller: null, hasChecks: true, readsStoredIndexes: true };
/**
 * With these rows, a build takes several steps, and the others lie on both sides of its position.
 */
const FILLERS = 700;

type Value = string | number;
type Row = { a?: Value | null; b?: Value | null; u?: Value | null };
interface Change {
  readonly writes: readonly (readonly [string, Row | null])[];
  readonly throws: boolean;
  readonly catches: boolean;
  readonly isPastTable: boolean;
}

const plain = defineTable<Row>("t");
/** Each version keeps, changes, adds or drops an index. */
const VERSIONS = [
  { x: { on: ["a", "b"] } },
  { x: { on: ["a", "b"] }, y: { on: ["u"], unique: true } },
  { x: { on: ["b"] }, y: { on: ["u"], unique: true } },
  { x: { on: ["b", "a"] }, y: { on: ["u"] } },
] as const;

/** A command that removes rows which it finds in an index. The bounds need not fit that index. */
interface Take {
  readonly name: "x" | "y";
  readonly method: "first" | "entries" | "page";
  readonly bounds: object;
  readonly asksFirst: boolean;
}

function change({ writes, throws, catches, isPastTable }: Change, { rows }: Context): void {
  for (const [key, row] of writes) {
    try {
      if (row === null) {
        plain.delete(rows, key);
      } else {
        (isPastTable ? () => rows.put(`t/${key}`, row) : () => plain.put(rows, key, row))();
      }
    } catch (error) {
      if (!catches) {
        throw error;
      }
    }
  }
  if (throws) {
    throw new Error("refused");
  }
}

function moduleOf(version: number) {
  const table = plain.indexed(VERSIONS[version - 1] ?? {});
  const later = defineTimer("later", change);
  const indexOf = (name: string): Index<Row, { reverse: boolean }> => Reflect.get(table, name);
  return defineStateMachine({
    version,
    oldestVersion: 1,
    tables: [table],
    timers: [later],
    commands: {
      change,
      take({ name, method, bounds, asksFirst }: Take, { rows }) {
        // The first version lacks `y`, and does what the second does until that index is built.
        const index = indexOf(name) as Index<Row, object> | undefined;
        if (index === undefined || ((asksFirst || name === "y") && !index.isReady(rows))) {
          return "not ready";
        }
        const page = method === "page" ? index.page(rows, { ...bounds, limit: 1 }) : null;
        const found = {
          first: () => [index.first(rows, bounds)?.key ?? "none"],
          entries: () => [...index.entries(rows, bounds)].map(([key]) => key),
          page: () =>
            index.page(rows, { ...bounds, after: page?.next }).items.map(({ key }) => key),
        }[method]();
        plain.delete(rows, found[0] ?? "none");
        rows.put("taken", { found, page });
        return found;
      },
      later: (input: Change, { timers, now, index }) =>
        timers.set(later, index, { at: now, input }),
    },
    queries: {
      scan: (_input: void, { rows }: ReadContext) => [...plain.entries(rows)],
      paged({ name, reverse }: { name: string; reverse: boolean }, { rows }: ReadContext) {
        const keys: string[] = [];
        for (let after: string | null = ""; after !== null;) {
          const page = indexOf(name).page(rows, { after, reverse, limit: 3 });
          keys.push(...page.items.map(({ key }) => key));
          after = page.next;
        }
        return keys;
      },
    },
  });
}

function compare(one: Value, other: Value): number {
  if (typeof one === "string" && typeof other === "string") {
    return Buffer.compare(Buffer.from(one), Buffer.from(other));
  }
  return typeof one === "string" ? 1 : typeof other === "string" ? -1 : Math.sign(one - other);
}

const values = fc.oneof(
  fc.constantFrom<Value | null>(null, 0, -1, 2, 10, "", "\0", "a", "a\0", "a\0b", "\uffff", "😀"),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.string({ unit: "binary", maxLength: 2 }),
);
const rowOf = fc.record(
  { a: values, b: values, u: fc.constantFrom(1, 2, "1", "a", null) },
  { requiredKeys: [] },
);
const keys = fc.constantFrom("", "a", "a\0", "b", "m0300", "x", "y", "😀");
const writes = fc.array(fc.tuple(keys, fc.option(rowOf, { freq: 4 })), {
  minLength: 1,
  maxLength: 4,
});
const sometimes = fc.integer({ min: 0, max: 4 }).map((number) => number === 0);
const changes = fc.record({
  writes,
  throws: sometimes,
  catches: fc.boolean(),
  isPastTable: fc.boolean(),
});
const takes = fc.record({
  name: fc.constantFrom("x", "x", "y"),
  method: fc.constantFrom("first", "entries", "page"),
  bounds: fc.oneof(
    fc.record({ reverse: fc.boolean(), start: values }, { requiredKeys: [] }),
    fc.record({ where: fc.record({ a: values, b: values, u: values }, { requiredKeys: [] }) }),
  ),
  asksFirst: fc.boolean(),
});
const events = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({ command: fc.constantFrom("change", "change", "later"), input: changes }),
  },
  { weight: 3, arbitrary: fc.record({ command: fc.constant("take"), input: takes }) },
  {
    weight: 4,
    arbitrary: fc.constantFrom(
      "step",
      "step",
      "step",
      "fire",
      "roll",
      "roll",
      "election",
      "snapshot",
    ),
  },
);

/**
 * Two members with the same log. One applies each entry alone, and the other in batches. During a
 * rolling update, one of them already runs the next module.
 */
class Pair {
  members = [new RowsDriver(moduleOf(1)), new RowsDriver(moduleOf(1))] as [RowsDriver, RowsDriver];
  version = 1;
  isRolling = false;
  #unapplied: Uint8Array[] = [];
  #results: unknown[] = [];

  async append(entries: readonly Uint8Array[]): Promise<readonly unknown[]> {
    this.members[0].stamp = STAMP;
    const results = [];
    for (const entry of entries) {
      results.push(...(await this.members[0].applyBytes([entry])));
    }
    this.#unapplied.push(...entries);
    this.#results.push(...results);
    return results;
  }

  async catchUp(): Promise<void> {
    this.members[1].stamp = STAMP;
    const results = await this.members[1].applyBytes(this.#unapplied.splice(0));
    expect(results).toEqual(this.#results.splice(0));
    const everything = { start: new Uint8Array(0), end: null, limit: Infinity };
    const [one, other] = this.members.map(({ store }) =>
      Buffer.concat(
        store
          .view()
          .scan(everything)
          .flatMap(({ key, value }) => [key, value]),
      ),
    );
    expect(one?.equals(other as Buffer)).toBe(true);
  }

  /** The other member restarts and leads, and the last leader's step is committed after all. */
  async elect(): Promise<void> {
    await this.catchUp();
    const { known } = this.members[1].machine.rulesVersions!;
    this.members = [this.#restarted(this.members[1], known), this.members[0]];
    await this.append([INDEX_STEP]);
  }

  async replaceFollower(): Promise<void> {
    [this.#unapplied, this.#results] = [[], []];
    this.members[1] = new RowsDriver(moduleOf(this.members[1].machine.rulesVersions!.known));
    await this.members[0].sendTo(this.members[1], 64 * 1024);
  }

  /** The first call restarts the follower with the next module, and the second ends the update. */
  async roll(): Promise<void> {
    if (this.isRolling) {
      await this.switchTo(this.version + 1);
    } else {
      this.members[1] = this.#restarted(this.members[1], this.version + 1);
    }
    this.isRolling = !this.isRolling;
  }

  async switchTo(version: number): Promise<void> {
    this.version = version;
    this.members = [this.#restarted(this.members[0]), this.#restarted(this.members[1])];
    const { rulesVersions } = this.members[0].machine;
    await this.append([rulesVersions!.switchTo(version, { hasChecks: true })]);
  }

  #restarted({ store, index }: RowsDriver, version = this.version): RowsDriver {
    return Object.assign(new RowsDriver(moduleOf(version), store), { index });
  }
}

describe("the indexes of a table", () => {
  const seen = { ready: 0, failed: 0, interrupted: 0, takenWhileRolling: 0 };

  async function compareWithScan({ members: [leader], version }: Pair): Promise<void> {
    const rows = (await leader.query({ query: "scan" })) as [string, Row][];
    for (const { name: fullName, state } of leader.inspection.administration?.indexes() ?? []) {
      const name = fullName.slice("t.".length);
      const { on }: { on: readonly (keyof Row)[] } = Reflect.get(VERSIONS[version - 1]!, name);
      const tuples = rows
        .map(([key, row]) => [...on.map((field) => row[field] ?? null), key])
        .filter((tuple): tuple is Value[] => !tuple.includes(null))
        .toSorted(
          (one, other) => one.map((value, at) => compare(value, other[at]!)).find(Boolean) ?? 0,
        );
      const isUnique = new Set(tuples.map(([value]) => value)).size === tuples.length;
      if (state === "failed") {
        seen.failed += 1;
        expect([name, isUnique, version < 4]).toEqual(["y", false, true]);
      } else if (state === "ready") {
        seen.ready += 1;
        const expected = tuples.map((tuple) => tuple.at(-1));
        const paged = (reverse: boolean) =>
          leader.query({ query: "paged", input: { name, reverse } });
        expect([await paged(false), await paged(true)]).toEqual([expected, expected.toReversed()]);
        expect(name === "x" || version === 4 || isUnique).toBe(true);
      }
    }
  }

  it("equal a scan, across refusals, timers, snapshots, rolling updates and builds that an election interrupts", async () => {
    const bytesOf = (command: object): Uint8Array => Buffer.from(JSON.stringify(command));
    const fillers = Array.from({ length: FILLERS }, (_, at) => [
      `m${String(at).padStart(4, "0")}`,
      {},
    ]);
    await fc.assert(
      fc.asyncProperty(fc.array(events, { minLength: 40, maxLength: 80 }), async (all) => {
        const pair = new Pair();
        const isBuilding = (): boolean =>
          pair.members[0].inspection.administration?.indexStep() !== null;
        await pair.switchTo(1);
        await pair.append([bytesOf({ command: "change", input: { writes: fillers } })]);
        for (const event of all) {
          if (typeof event === "object" || event === "step") {
            const [result] = await pair.append([event === "step" ? INDEX_STEP : bytesOf(event)]);
            seen.takenWhileRolling += Number(
              pair.isRolling && pair.version > 1 && Array.isArray(result),
            );
          } else if (event === "fire") {
            const due = pair.members[0].inspection.dueTimers({ nowMs: T0, limit: 100 });
            await pair.append(due.map(({ firing }) => firing));
          } else if (event === "election") {
            seen.interrupted += Number(isBuilding());
            await pair.elect();
          } else if (event === "snapshot") {
            await pair.replaceFollower();
          } else if (pair.version < VERSIONS.length) {
            await pair.roll();
          }
          if (typeof event === "string") {
            await compareWithScan(pair);
          }
        }
        while (isBuilding()) {
          await pair.append([INDEX_STEP]);
        }
        await pair.catchUp();
        await compareWithScan(pair);
      }),
      { seed: 90, numRuns: sized({ short: 40, full: 1000 }) },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
  });
});
