import { describe, expect, it } from "vitest";
import { defineStateMachine, defineTable, defineTimer } from "../../../../src/define/index.ts";
import { switchRestored } from "../../../../src/process/identity/restored-rules.ts";
import { MemoryStateBatch } from "../../../../src/state-machine/memory-state-store.ts";
import type { StampedRowRules } from "../../../../src/state-machine/rows/types.ts";
import { createTestCluster } from "../../../../src/testing/index.ts";
import { call, T0 } from "./checked-drivers.ts";
import { RowsDriver } from "./rows-driver.ts";

const orders = defineTable<{ price: number }>("orders").indexed({ byPrice: { on: ["price"] } });
const reminder = (text: string) =>
  defineTimer("remind", (_: void, { rows }) => rows.put("r", text));

const first = defineStateMachine({
  tables: [orders],
  timers: [reminder("first")],
  freeingSpace: ["cheapest"],
  commands: {
    order(id: string, { rows, timers, now }) {
      orders.put(rows, id, { price: 100 });
      timers.set(reminder("first"), id, { at: now + 1000 });
      return 100;
    },
    cheapest: (_: void, { rows }) => orders.byPrice.first(rows)?.key,
  },
  queries: { release: () => "first", row: (key: string, { rows }) => rows.get(key) },
});
const second = defineStateMachine({
  version: 2,
  previous: first,
  commandBytesMax: 8 * 2 ** 20,
  timers: [reminder("second")],
  commands: { order: (_id: string) => 1, added: () => true },
  queries: { ...first.queries, release: () => "second" },
});
const rollback = defineStateMachine({ ...first, version: 3, previous: second });
const alone = defineStateMachine({ ...first, version: 3 });

async function clusterAt(version: number, rules: StampedRowRules): Promise<RowsDriver> {
  return await new RowsDriver(rules).checkedAt(T0).switchTo(version);
}

const indexesIn = (driver: RowsDriver): unknown =>
  driver.inspection.administration?.indexes().map(({ name }) => name);

describe("a module with earlier releases", () => {
  it("applies commands and timers with the one in force, and answers with the newest", async () => {
    const driver = await clusterAt(1, second);

    expect([await call(driver, "order", "a"), await call(driver, "cheapest")]).toEqual([100, "a"]);
    expect(await call(driver, "added")).toMatch(/^UNIMPLEMENTED: version 1 /);
    await driver.fireAt(T0 + 1000);
    expect(await driver.query({ query: "row", input: "r" })).toBe("first");
    expect(await driver.query({ query: "release" })).toBe("second");

    await call(driver, "order", "b");
    await driver.switchTo(2);
    await driver.fireAt(T0 + 2000);
    expect([await call(driver, "order", "c"), await call(driver, "added")]).toEqual([1, true]);
    expect(await driver.query({ query: "row", input: "r" })).toBe("second");
  });

  it("writes the same switch as the release of that version does", () => {
    const switchOf = (rules: StampedRowRules, version: number): unknown =>
      new RowsDriver(rules).machine.rulesVersions?.switchTo(version, { hasChecks: true });

    expect(switchOf(rollback, 1)).toEqual(switchOf(first, 1));
    expect(switchOf(rollback, 2)).toEqual(switchOf(second, 2));
  });

  it("rolls back with all parts of the definition that it spreads", async () => {
    const driver = await clusterAt(2, rollback);
    expect([await call(driver, "order", "a"), indexesIn(driver)]).toEqual([1, []]);

    await driver.switchTo(3);

    expect([await call(driver, "order", "a"), indexesIn(driver)]).toEqual([
      100,
      ["orders.byPrice"],
    ]);
    expect(rollback.freesSpace?.({ command: "cheapest" })).toBe(true);
  });

  it("reads an idempotency key as the release in force does", async () => {
    const plain: StampedRowRules = { apply: (_command, _rows, { index }) => index, query: () => 0 };
    const keyed = { ...plain, version: 2, previous: plain, idempotencyKeyOf: () => "key" };
    const driver = await clusterAt(1, keyed);

    expect(await driver.apply(0, 0)).toEqual([2, 3]);
    expect(await (await driver.switchTo(2)).apply(0, 0)).toEqual([5, 5]);
  });

  it("is tested from an earlier version without a second module", async () => {
    const cluster = createTestCluster(second, { version: 1 });
    expect(await cluster.client.order("a")).toBe(100);

    await cluster.upgrade();

    expect(await cluster.client.order("b")).toBe(1);
    expect(await createTestCluster(second).client.order("c")).toBe(1);
    expect(() => createTestCluster(alone, { version: 2 })).toThrow("has code only for version 3");
    expect(() => createTestCluster(alone, { previous: second })).toThrow('as "previous"');
  });

  it.each([
    [{ version: 2, previous: second }, "version must be above previous.version, which is 2"],
    [{ version: 3, oldestVersion: 2, previous: second }, "oldestVersion must be above previous"],
    [{ version: 2, oldestVersion: 3 }, "oldestVersion must be an integer from 1 to 2, found 3"],
    [{ version: 2, previous: { default: first } }, "previous must be the result of define"],
    [{ version: 2, previous: { ...first, version: 0 } }, "previous.version must be an integer"],
    [{ version: 1e9 }, "from 1 to 999999999"],
  ])("is refused if it is invalid: %#", (fields, message) => {
    expect(() => new RowsDriver({ ...first, ...fields } as StampedRowRules)).toThrow(message);
  });
});

describe("a member that lacks the version in force", () => {
  const ADVICE = /only for version 3: add .* "previous", or set "oldestVersion"/;
  const REFUSAL = { code: "NEWER_FORMAT", message: expect.stringMatching(ADVICE) };

  it.each([1, 2])(
    "refuses to start, to switch to %i, and to take its snapshot",
    async (version) => {
      const running = await clusterAt(version, second);
      const change = running.machine.rulesVersions!.switchTo(version, running.stamp);
      const [restarted, joining] = [new RowsDriver(alone, running.store), new RowsDriver(alone)];

      expect(() => restarted.machine.rulesVersions?.check?.()).toThrow(ADVICE);
      await expect(running.sendTo(joining)).rejects.toMatchObject(REFUSAL);
      expect(joining.inspection.isEmpty()).toBe(true);
      await expect(joining.checkedAt(T0).applyBytes([change])).rejects.toMatchObject(REFUSAL);
    },
  );

  it("starts on an empty store, at its own version, or if it declares oldestVersion", async () => {
    const branching = defineStateMachine({ ...first, version: 3, oldestVersion: 1 });
    const check =
      (rules: StampedRowRules, { store }: RowsDriver) =>
      () =>
        new RowsDriver(rules, store).machine.rulesVersions?.check?.();

    expect(check(alone, new RowsDriver(alone))).not.toThrow();
    expect(check(alone, await clusterAt(3, rollback))).not.toThrow();
    expect(check(branching, await clusterAt(1, first))).not.toThrow();
    expect(
      check(defineStateMachine({ ...branching, version: 4 }), await clusterAt(1, first)),
    ).toThrow("only for version 4");
  });

  it("refuses a previous definition whose indexes were changed", async () => {
    const previous = defineStateMachine({ ...first, tables: [] });
    const { store } = await clusterAt(1, first);
    const { machine } = new RowsDriver({ ...second, previous }, store);

    expect(() => machine.rulesVersions?.check?.()).toThrow("only the cluster has orders.byPrice");
  });
});

describe("a restored backup of version 1", () => {
  const fourth = { ...first, version: 4, previous: alone };

  it.each([
    ["the newest version", rollback, Infinity, false, 3],
    ["the newest version, without its own code", alone, Infinity, false, 3],
    ["the newest version within the limit", rollback, 2, false, 2],
    ["its own version during a rollout", rollback, Infinity, true, 1],
    ["the oldest release if the limit allows none", fourth, 2, false, 3],
  ] as const)("begins with %s", async (_name, rules, version, isHeld, expected) => {
    const saved = await clusterAt(1, first);
    await call(saved, "order", "a");
    const { store, index } = saved;
    const limits = { rulesLimit: { version, isHeld }, formatLimit: { version: 0 } };

    const rows = await switchRestored(new RowsDriver(rules, store).machine, index, limits);

    const batch = new MemoryStateBatch();
    rows?.writes.forEach((write) => batch.write(write));
    store.commit(batch, index + 1);
    const restored = new RowsDriver(rules, store);
    restored.machine.rulesVersions?.check?.();
    expect(restored.machine.rulesVersions?.used()).toBe(expected);
    expect(indexesIn(restored)).toEqual(expected === 2 ? [] : ["orders.byPrice"]);
    expect(restored.inspection.timeMs()).toBe(T0);
  });
});
