import { describe, expect, it, vi } from "vitest";
import {
  type Context,
  defineStateMachine,
  defineTable,
  defineTimer,
  type ReadContext,
  type Table,
} from "../../../src/define/index.ts";
import { whyIndexesMayDiffer } from "../../../src/process/hosting/changed-indexes.ts";
import { INDEX_STEP } from "../../../src/state-machine/rows/row-entry.ts";
import { ownRange } from "../../../src/state-machine/rows/row-layout.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { call, T0 } from "../state-machine/rows/checked-drivers.ts";
import { RowsDriver } from "../state-machine/rows/rows-driver.ts";

type User = { email?: string | null; team?: string; age?: number | string };
const plain = defineTable<User>("users");
const users = plain.indexed({
  byEmail: { on: ["email"], unique: true },
  byTeam: { on: ["team", "age"] },
});
type Bounds = Parameters<typeof users.byTeam.page>[1];

const count = defineTimer("count", (_input: void, { rows }) =>
  rows.put("count", [...users.byEmail.entries(rows)].length),
);
const FUNCTIONS = {
  timers: [count],
  commands: {
    put(all: Record<string, User>, { rows }: Context) {
      Object.entries(all).forEach(([key, user]) => rows.put(`users/${key}`, user));
    },
    remove: (key: string, { rows }: Context) => plain.delete(rows, key),
    tryPut([key, user]: [string, User], { rows }: Context) {
      try {
        users.put(rows, key, user);
        return "written";
      } catch (error) {
        return (error as { code: string }).code;
      }
    },
    find: (email: string, { rows }: Context) =>
      users.byEmail.first(rows, { where: { email } })?.key,
    later: (_input: void, { timers, now }: Context) => timers.set(count, 1, { at: now }),
  },
  queries: {
    team: (bounds: Bounds, { rows }: ReadContext) => users.byTeam.page(rows, bounds),
    all: (bounds: object, { rows }: ReadContext) => users.page(rows, bounds),
    isReady: (_input: void, { rows }: ReadContext) => users.byEmail.isReady(rows),
    count: (_input: void, { rows }: ReadContext) => rows.get("count"),
  },
};
const moduleOf = (version: number, tables = [users]) =>
  defineStateMachine({ ...FUNCTIONS, version, oldestVersion: 1, tables });

async function started(all: Record<string, User> = {}, tables = [users]): Promise<RowsDriver> {
  const driver = await new RowsDriver(moduleOf(1, tables)).checkedAt(T0).switchTo(1);
  expect(await call(driver, "put", all)).toBeNull();
  return driver;
}

/** Restarts the member with another module. */
function restarted(driver: RowsDriver, ...module: Parameters<typeof moduleOf>): RowsDriver {
  const next = new RowsDriver(moduleOf(...module), driver.store).checkedAt(T0);
  next.index = driver.index;
  return next;
}

async function build(driver: RowsDriver): Promise<number> {
  let steps = 0;
  for (; driver.inspection.administration?.indexStep() !== null; steps += 1) {
    await driver.applyBytes([INDEX_STEP]);
  }
  return steps;
}

async function keysOf(driver: RowsDriver, query: string, input: object): Promise<string[][]> {
  const pages: string[][] = [];
  for (let after: unknown; after !== null;) {
    const page = (await driver.query({ query, input: { ...input, after } })) as {
      items: { key: string }[];
      next: string | null;
    };
    pages.push(page.items.map(({ key }) => key));
    after = page.next;
  }
  return pages;
}

const reports = (driver: RowsDriver) => driver.inspection.administration?.indexes();
const many = (length: number): Record<string, User> =>
  Object.fromEntries(Array.from({ length }, (_, at) => [`u${at}`, { email: `${at}@x` }]));
const AGES = { a: 10, b: 9, c: -1.5, d: 1e21, e: "9", f: 0, g: -20, h: 9 };
const TEAM = Object.fromEntries(
  Object.entries(AGES).map(([key, age]) => [key, { team: "t", age }]),
);
const OTHERS = { x: { team: "t\0", age: 1 }, y: { team: "s", age: 1 }, z: { team: "t" } };

describe("an index", () => {
  it.each([
    [{ limit: 3 }, ["gcf", "bha", "de"]],
    [{ limit: 4 }, ["gcfb", "hade"]],
    [{ limit: 3, reverse: true }, ["eda", "hbf", "cg"]],
    [{ start: 0, end: 10, limit: 2 }, ["fb", "h"]],
    [{ start: 9, end: 11, limit: 1, reverse: true }, ["a", "h", "b"]],
    [{ where: { age: 9, team: "t" } }, ["bh"]],
    [{ where: { team: "" } }, [""]],
  ])("sorts numbers as numbers, and returns pages for %j", async (bounds, pages) => {
    const driver = await started({ ...TEAM, ...OTHERS });
    const found = await keysOf(driver, "team", { where: { team: "t" }, ...bounds });

    expect(found.map((keys) => keys.join(""))).toEqual(pages);
  });

  it("keeps a cursor within the bounds of the call, as a table does", async () => {
    const driver = await started({ ...TEAM, ...OTHERS });
    const next = async (query: string, input: object): Promise<unknown> =>
      ((await driver.query({ query, input: { ...input, limit: 1 } })) as { next: string }).next;
    const [low, high] = [await next("team", {}), await next("team", { reverse: true })];
    const [first, last] = [await next("all", {}), await next("all", { reverse: true })];
    const one = async (query: string, input: object): Promise<unknown> =>
      await driver.query({ query, input: { ...input, limit: 1 } });

    const where = { team: "t", age: 10 };
    const onlyA = { items: [{ key: "a" }], next: null };
    expect(await one("team", { where, after: low })).toMatchObject(onlyA);
    expect(await one("team", { where, after: high, reverse: true })).toMatchObject(onlyA);
    expect(await one("all", { start: "z", after: first })).toMatchObject({ items: [{ key: "z" }] });
    expect(await one("all", { end: "b", after: last, reverse: true })).toMatchObject(onlyA);
    await expect(one("team", { after: first })).rejects.toThrow("an earlier page of users.byTeam");
    expect(await keysOf(driver, "all", { end: "e", limit: 3 })).toEqual([["a", "b", "c"], ["d"]]);
  });

  it.each([
    [{ after: "junk" }, "after must be the next of an earlier page"],
    [{ limit: 0 }, "from 1 to 10000, found 0"],
    [{ where: { age: 1 } }, "first of its fields team, age, found age"],
    [{ where: { team: null } }, "team must be a string or a finite number"],
    [{ where: { team: "t", age: 1 }, start: 1 }, "no field left"],
  ])("refuses %j", async (input, message) => {
    await expect((await started()).query({ query: "team", input })).rejects.toThrow(message);
  });

  it("does not let a missing input select all rows", async () => {
    expect(await call(await started(many(2)), "find")).toMatch(/email must be .* found undefined/);
  });

  it.each([{ team: "a" }, "a", { where: [] }, { where: null }, { reverse: "true" }])(
    "refuses the bounds %j of a program that no compiler has checked",
    async (bounds) => {
      const { client } = createTestCluster(moduleOf(1));
      await expect(client.query.team(bounds as Bounds)).rejects.toThrow(/takes an|needs a where/);
      await expect(client.query.all({ where: { team: "a" } })).rejects.toThrow("a wrong where");
    },
  );

  it("builds, changes and deletes the entry of a row that is too large to be read", async () => {
    const wide = (_input: void, { rows }: Context): void =>
      rows.put("users/w", {
        slots: Array.from({ length: 1_300_000 }, () => ({})),
        'a":': "}",
        email: 'w"[',
        age: [1],
      });
    const commands = { ...FUNCTIONS.commands, wide };
    const previous = defineStateMachine({ ...FUNCTIONS, commands, trialRuns: false });
    const next = defineStateMachine({
      ...FUNCTIONS,
      commands,
      version: 2,
      trialRuns: false,
      previous,
      tables: [users],
    });
    const cluster = createTestCluster(next, { previous });
    await cluster.client.wide();
    using parse = vi.spyOn(JSON, "parse");
    await cluster.upgrade();
    await cluster.client.wide();

    expect(await cluster.client.tryPut(["other", { email: 'w"[' }])).toBe("NOT_UNIQUE");
    await cluster.client.remove("w");
    expect(await cluster.client.tryPut(["other", { email: 'w"[' }])).toBe("written");
    expect(Math.max(...parse.mock.calls.map(([text]) => text.length))).toBeLessThan(1000);
  });

  it("refuses a duplicate and an unfit row, without a trace if the command catches that", async () => {
    const driver = await started({ a: { email: "e" }, b: { email: null }, c: {} });
    const user = { email: "e", team: "t", age: 1 };

    expect(await call(driver, "tryPut", ["b", user])).toBe("NOT_UNIQUE");
    expect(await call(driver, "put", { b: user })).toBe(
      "FAILED_PRECONDITION: [NOT_UNIQUE] another row of users has the same email",
    );
    expect(await call(driver, "put", { b: { email: true } })).toMatch(/field email is a boolean/);
    expect(await call(driver, "put", { b: { email: "e".repeat(2041) } })).toMatch(/2049 bytes/);
    expect(await keysOf(driver, "team", {})).toEqual([[]]);
    expect(await call(driver, "put", { a: { email: "f" }, b: user })).toBeNull();
    expect(await call(driver, "find", "e")).toBe("b");
  });

  it("runs a live query again only for a change of its range or its rows", async () => {
    const driver = await started({ ...TEAM, ...OTHERS });
    const changed = vi.fn<() => void>();
    const input = { where: { team: "t" }, start: 9, end: 11 };
    using query = driver.inspection.follow(Buffer.from(JSON.stringify({ query: "team", input })), {
      changed,
    });
    const isChangedBy = async (all: Record<string, User>): Promise<boolean> => {
      query.run();
      changed.mockClear();
      await call(driver, "put", all);
      return changed.mock.calls.length > 0;
    };

    expect(await isChangedBy({ n: { team: "t", age: 11 }, y: { team: "s", age: 9 } })).toBe(false);
    expect(await isChangedBy({ n: { team: "t", age: 10.5 } })).toBe(true);
    expect(await isChangedBy({ a: { team: "t", age: 10, email: "new" } })).toBe(true);
  });
});

describe("a change of the indexes", () => {
  it("is refused at the same version, at a start and in a snapshot", async () => {
    const driver = await started(many(1), []);
    const other = new RowsDriver(moduleOf(1));

    const message = /version 1 \(only the module has users.byEmail \(unique on "email"\);.* to 2/;
    expect(() => restarted(driver, 1)).toThrow(message);
    await expect(driver.sendTo(other)).rejects.toThrow(message);
    const indexed = await started();
    expect(() => restarted(indexed, 1, [])).toThrow("only the cluster has users.byTeam");
  });

  it("builds in bounded steps after the switch, while commands and timers wait", async () => {
    const driver = restarted(await started(many(1200), []), 2);
    expect(await call(driver, "find", "7@x")).toMatch(/^UNIMPLEMENTED: .* is not in force/);
    await driver.switchTo(2);
    const keyed = { command: "find", input: "7@x", idempotencyKey: "k" };
    const changed = vi.fn<() => void>();
    using ready = driver.inspection.follow(Buffer.from('{"query":"isReady"}'), { changed });

    expect(String(ready.run().result)).toBe("false");
    expect(await driver.apply(keyed)).toEqual([expect.stringMatching(/still being built/)]);
    await call(driver, "later");
    await driver.fireAt(T0);
    expect(driver.inspection.timers()).toEqual({ pending: 1, failed: 0 });
    expect(reports(driver)?.[0]).toMatchObject({ state: "building", rows: 500 });
    expect(await build(driver)).toBe(4);

    expect(changed).toHaveBeenCalledOnce();
    expect(await driver.apply(keyed)).toEqual(["u7"]);
    await driver.fireAt(T0 + 5000);
    expect(await driver.query({ query: "count" })).toBe(1200);
  });

  it("names the rows that violate it, and builds again once they are corrected", async () => {
    const rows = { ...many(600), v: { email: "3@x" }, w: { email: [] as never } };
    const driver = await restarted(await started(rows, []), 2).switchTo(2);
    await build(driver);

    const problem =
      'the rows "u3" and "v" have the same email; the row "w": its field email is an array, but must be a string, a number or null';
    expect(reports(driver)).toMatchObject([{ state: "failed", problem }, { state: "ready" }]);
    expect(driver.logged).toContainEqual(expect.objectContaining({ problem }));
    expect((await keysOf(driver, "all", { limit: 1000 })).flat()).toHaveLength(602);
    expect(await call(driver, "find", "3@x")).toMatch(/cannot be built/);

    await call(driver, "put", { v: { email: "3@x", age: 1 } });
    await call(driver, "put", { v: { email: "new" }, u5: { email: "6@x" } });
    expect(await build(driver)).toBe(0);
    await call(driver, "remove", "u3");
    await call(driver, "remove", "w");
    await build(driver);
    expect(await call(driver, "find", "3@x")).toBe("v");
  });

  it("deletes the entries of a dropped index, even on a full volume", async () => {
    const driver = await restarted(await started(many(1200)), 2, []).switchTo(2);

    expect(driver.machine.freesSpace?.(INDEX_STEP)).toBe(true);
    expect(await call(driver, "put", { v: { email: "3@x" } })).toBeNull();
    expect(await build(driver)).toBe(2);
    for (const table of ["indexes", "indexEntries"] as const) {
      expect(driver.store.view().scan({ ...ownRange(table), limit: 1 })).toEqual([]);
    }
  });

  it("is an invalid entry before format version 18, as on older releases", async () => {
    const driver = await new RowsDriver(moduleOf(1, [])).at(T0).switchTo(1);

    expect(driver.machine.checkProposal?.(INDEX_STEP)).not.toBeNull();
    expect(await driver.applyBytes([INDEX_STEP])).toEqual([expect.stringMatching(/must be JSON/)]);
  });
});

describe("an index that the next version changes under the same name", () => {
  const changed = plain.indexed({ byTeam: { on: ["team", "email", "age"] } });
  const moduleWith = (version: number, table: typeof users) =>
    defineStateMachine({
      version,
      oldestVersion: 1,
      tables: [table],
      commands: {
        put: (all: Record<string, User>, context) => FUNCTIONS.commands.put(all, context),
        page: (bounds: Bounds, { rows }) => [
          table.byTeam.isReady(rows),
          table.byTeam.page(rows, bounds),
        ],
      },
      queries: {
        page: (bounds: Bounds, { rows }) => [
          table.byTeam.isReady(rows),
          table.byTeam.page(rows, bounds),
        ],
      },
    });
  const FIRST = { where: { team: "t" }, limit: 1 };

  /** Returns a member of version 1, and one on the same rows that already has version 2. */
  async function members(readsStoredIndexes: boolean): Promise<readonly [RowsDriver, RowsDriver]> {
    const old = await new RowsDriver(moduleWith(1, users)).checkedAt(T0).switchTo(1);
    await call(old, "put", {
      a: { team: "t", age: 2, email: "a" },
      b: { team: "t", age: 1, email: "b" },
    });
    const next = new RowsDriver(moduleWith(2, changed as never));
    await old.sendTo(next);
    for (const driver of [old, next]) {
      driver.stamp = { timeMs: T0, caller: null, hasChecks: true, readsStoredIndexes };
    }
    return [old, next];
  }

  it("is read as it is stored until the switch, including its cursors and refusals", async () => {
    const [old, next] = await members(true);
    const [, { next: after }] = (await call(old, "page", FIRST)) as [boolean, { next: string }];

    for (const bounds of [FIRST, { ...FIRST, after }, { where: { team: "t", email: "a" } }]) {
      expect(await call(next, "page", bounds)).toEqual(await call(old, "page", bounds));
    }
    expect(await call(next, "page", FIRST)).toMatchObject([true, { items: [{ key: "b" }] }]);
    await next.switchTo(2);
    expect(await call(next, "page", FIRST)).toMatchObject([true, { items: [{ key: "a" }] }]);
  });

  it("can be read by a query, whose isReady waits for the new fields", async () => {
    const [, next] = await members(false);

    expect(await next.query({ query: "page", input: FIRST })).toMatchObject([
      false,
      { items: [{ key: "b" }] },
    ]);
  });

  it("keeps the refusal of release 0.6.0 before format version 19, and gets a warning", async () => {
    const [, next] = await members(false);
    const declared = next.inspection.administration!.declaredIndexes;
    const warningAt = (formatVersion: number, own = declared): string | null =>
      whyIndexesMayDiffer({
        declared: own,
        resolvesIndexes: true,
        stored: reports(next) ?? [],
        formatVersion,
      });

    expect(await call(next, "page", FIRST)).toBe(
      "UNIMPLEMENTED: the index users.byTeam is not in force, because the cluster has not switched to a version that lists its table",
    );
    expect(next.inspection.administration?.resolvesIndexes).toBe(true);
    const ofOldPackage = {
      declared,
      resolvesIndexes: false,
      stored: reports(next) ?? [],
      formatVersion: 19,
    };
    expect(whyIndexesMayDiffer(ofOldPackage)).toContain("before 0.7.0");
    expect(warningAt(18)).toMatch(/^the module changes users.byTeam under .* under a new name/);
    expect([warningAt(19), warningAt(18, ['users.other (on "age")'])]).toEqual([null, null]);
  });
});

describe("the declaration of indexes", () => {
  it.each([
    [() => plain.indexed({ get: { on: ["age"] } }), "cannot be named get"],
    [() => plain.indexed({ a: { on: "age" as never } }), "users.a must be like"],
    [() => plain.indexed({ a: { on: ["age", "age"] } }), "1 to 8 different fields"],
    [() => moduleOf(1, [users, plain.indexed({ byTeam: { on: ["age"] } }) as never]), "two of"],
    [() => Reflect.apply(defineTable, null, ["a", { indexes: {} }]), ".indexed("],
  ])("is checked (%#)", (declare, message) => {
    expect(declare).toThrow(message);
  });

  it("is checked by the compiler", () => {
    const typed = defineTable<{ name: string; isOn: boolean; age?: number }>("typed");
    // Programs of earlier releases keep tables of different types in one list.
    const all: readonly Table<unknown>[] = [typed, defineTable<number>("numbers")];
    const table = typed.indexed({ byName: { on: ["name"] }, byBoth: { on: ["name", "age"] } });
    const commands = {
      wrong(_input: void, { rows, log, timers }: Context) {
        // @ts-expect-error An index cannot hold a boolean.
        typed.indexed({ a: { on: ["isOn"] } });
        // @ts-expect-error A Date would be read back as a string.
        defineTable<{ name: string; at: Date }>("dated").indexed({ a: { on: ["name"] } });
        // @ts-expect-error The index has no such field.
        table.byName.first(rows, { where: { age: 1 } });
        // @ts-expect-error A where cannot leave out the first field.
        table.byBoth.first(rows, { where: { age: 1 } });
        // @ts-expect-error A string would sort after every age.
        table.byBoth.page(rows, { where: { name: "a" }, start: "1" });
        table.byBoth.page(rows, { where: { name: "a" }, start: 1, limit: 2 });
        // @ts-expect-error A Map would be logged as {}.
        log("text", { all: new Map() });
        const withInput = defineTimer("one", (_name: string) => undefined);
        // @ts-expect-error This timer needs its input.
        timers.set(withInput, "a", { at: 1 });
        return [all.length, ...table.entries(rows, { end: undefined })];
      },
    };

    expect(defineStateMachine({ commands, queries: {} }).version).toBe(1);
  });
});
