import { setImmediate as nextIteration } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { DraftRows } from "../../../../src/state-machine/rows/draft-rows.ts";
import { seededRandom } from "../../../../src/state-machine/rows/entry-globals.ts";
import { KeptResults, keyedCommand } from "../../../../src/state-machine/rows/kept-results.ts";
import { emptyLedger } from "../../../../src/state-machine/rows/ledger.ts";
import { encodeFiring, encodeSwitch } from "../../../../src/state-machine/rows/row-entry.ts";
import type { StampedRowRules } from "../../../../src/state-machine/rows/types.ts";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";
import { RowsDriver } from "./rows-driver.ts";

const T0 = 1_900_000_000_000;
const DAY_MS = 24 * 60 * 60 * 1000;

function driverOf(
  apply: StampedRowRules["apply"],
  more: Partial<StampedRowRules> = {},
): RowsDriver {
  return new RowsDriver({ apply, query: (key, rows) => rows.get(String(key)), ...more });
}

function allRows({ store }: RowsDriver): unknown {
  return store.view().scan({ start: new Uint8Array(0), end: null, limit: Infinity });
}

describe("time and randomness in apply", () => {
  const careless: StampedRowRules["apply"] = (_command, rows) => {
    const values = [Date.now(), new Date().getTime(), Math.random(), Math.random()];
    rows.put("values", values);
    return values;
  };

  it("come from the entry, however the commands are batched", async () => {
    const [one, other] = [driverOf(careless).at(T0), driverOf(careless).at(T0)];

    const together = await one.apply(1, 2);
    const apart = [...(await other.apply(1)), ...(await other.apply(2))];

    expect(together).toEqual(apart);
    expect(allRows(one)).toEqual(allRows(other));
    const [first = [], second = []] = together as number[][];
    expect(first.slice(0, 2)).toEqual([T0, T0]);
    expect(new Set([...first.slice(2), ...second.slice(2)]).size).toBe(4);
  });

  it("are the real ones outside apply, also after it has thrown or kept them", async () => {
    const before = [Date, Date.now, Math.random];
    let kept = { now: Date.now, Date };
    const driver = driverOf(() => {
      kept = { now: Date.now, Date };
      throw new Error("no");
    });

    await driver.at(1000).apply(1);

    expect([Date, Date.now, Math.random]).toEqual(before);
    expect(Math.min(kept.now(), new kept.Date().getTime())).toBeGreaterThan(1e12);
  });

  it("leave dates with arguments, subclasses and instanceof alone", async () => {
    const outside = new Date(5);
    const driver = driverOf(() => {
      class Later extends Date {}
      return [
        new Date(7).getTime(),
        outside instanceof Date,
        new Later().getTime(),
        Date.UTC(1970),
      ];
    });

    expect(await driver.at(T0).apply(1)).toEqual([[7, true, T0, 0]]);
  });

  it("never go back, even for a command without a stamp", async () => {
    const driver = driverOf((_command, _rows, { now }) => now);

    const times = [...(await driver.at(T0).apply(1)), ...(await driver.at(T0 - 500).apply(1))];
    driver.stamp = undefined;

    expect([...times, ...(await driver.apply(1))]).toEqual([T0, T0, T0]);
  });

  it("are left as they were until the cluster's first stamp", async () => {
    const driver = driverOf((_command, _rows, context) => [context, Date.now() > 1e12]);

    expect(await driver.apply(1)).toEqual([[{ index: 1, version: 1 }, true]]);
    expect(allRows(driver)).toEqual([]);
  });

  it("can be destructured by a new version while the old one is in force", async () => {
    const apply: StampedRowRules["apply"] = (
      _command,
      _rows,
      { version, now, random, timers, caller },
    ) => (version === 1 ? [typeof now, typeof random, typeof timers, caller] : now);
    const driver = driverOf(apply, { version: 2 });
    const missing = ["undefined", "undefined", "undefined", null];

    expect(await driver.apply(1, 2)).toEqual([missing, missing]);
    expect(driver.logged.map(({ reason }) => reason)).toEqual([
      expect.stringContaining("context.now needs format version 17"),
    ]);
  });

  it("are required by an application that cannot work without stamps", async () => {
    const driver = driverOf((_command, _rows, { now }) => now, {
      needsStamps: true,
    });

    expect(await driver.apply(1)).toEqual([
      expect.stringContaining("FAILED_PRECONDITION: context.now needs format version 17"),
    ]);
  });

  it("are spread evenly over neighbouring entries, and never change between releases", () => {
    const tenths = Array.from({ length: 10 }, () => 0);
    for (let index = 0; index < 10_000; index += 1) {
      const tenth = Math.floor(10 * seededRandom(index, T0)());
      tenths[tenth] = (tenths[tenth] ?? 0) + 1;
    }

    expect(tenths.filter((count) => Math.abs(count - 1000) < 120)).toHaveLength(10);
    expect(seededRandom(7, T0)()).toBe(0.17084705814428713);
  });
});

it("refuses a command that detaches a method of the rows, as older releases do", async () => {
  const driver = driverOf((_command, rows) =>
    Reflect.apply(Reflect.get(rows, "delete"), null, ["a"]),
  );

  expect(await driver.apply(1)).toEqual([expect.stringContaining("failed with a TypeError")]);
});

describe("promises", () => {
  const failing = async (): Promise<void> => {
    throw new Error("invalid group");
  };
  const driver = (): RowsDriver =>
    driverOf(
      (command, rows) => {
        rows.put("seen", command);
        return command === "returned" ? failing() : void failing();
      },
      { query: failing },
    );

  // Vitest fails the run if a rejection is unhandled.
  it("fail only the command that returns one, and say why", async () => {
    const stamped = driver().at(T0);

    expect(await stamped.apply("returned")).toEqual([
      "INVALID_ARGUMENT: apply returned a promise, but it must not be async or await anything; nothing was written",
    ]);
    await nextIteration();
    expect(stamped.inspection.browse({ prefix: "", start: "", limit: 1 })).toEqual([]);
    expect(stamped.logged).toMatchObject([{ err: { message: "invalid group" } }]);
  });

  it("keep the refusal of older releases until the first stamp", async () => {
    expect(await driver().apply("returned")).toEqual([expect.stringContaining("with a TypeError")]);
  });

  it("are logged if they are rejected without being returned", async () => {
    const legacy = driver();

    expect(await legacy.apply("forgotten")).toEqual([null]);
    await nextIteration();
    expect(legacy.logged).toMatchObject([{ err: { message: "invalid group" } }]);
  });

  it("fail only the query that returns one", async () => {
    await expect(driver().query()).rejects.toThrow("query returned a promise");
  });
});

describe("values that JSON would lose", () => {
  it.each([
    [{ members: new Set(["a"]) }, "members is a Set"],
    [{ owners: [{ of: new Map([[1, 2]]) }] }, "owners[0].of is a Map"],
    [NaN, "the value is NaN"],
    [[1, -Infinity], "[1] is -Infinity"],
    [{ at: new Date(NaN) }, "at is an invalid Date"],
    [{ later: Promise.resolve(1) }, "later is a promise"],
    [{ keys: [1].values() }, "keys is an iterator"],
  ])("refuse the command in a new cluster: %o", async (value, text) => {
    const driver = driverOf((_command, rows) => rows.put("group", value)).at(T0);

    expect(await driver.apply(1)).toEqual([
      expect.stringContaining(`INVALID_ARGUMENT: in the row "group", ${text}, which JSON cannot`),
    ]);
    expect(await driver.query("group")).toBeNull();
  });

  it("do not include null, empty objects, dates and whatever has toJSON", async () => {
    const set = Object.assign(new Set([1]), { toJSON: () => [1] });
    const value = { a: null, b: {}, c: new Date(0), d: undefined, set };
    const driver = driverOf((_command, rows) => rows.put("group", value)).at(T0);

    expect(await driver.apply(1)).toEqual([null]);
  });

  it("only warn in an existing cluster, until its version is raised", async () => {
    const driver = driverOf((_command, rows) => rows.put("group", new Set([1])), {
      version: 2,
      oldestVersion: 1,
    });

    expect([...(await driver.apply(1)), ...(await driver.at(T0).apply(1))]).toEqual([null, null]);
    expect(driver.logged).toMatchObject([{ sentence: expect.stringContaining("is a Set") }]);
    await driver.applyBytes([encodeSwitch(1)]);
    expect(await driver.apply(1)).toEqual([null]);
    await driver.applyBytes([encodeSwitch(2)]);
    expect(await driver.apply(1)).toEqual([expect.stringContaining("is a Set")]);
  });
});

describe("timers", () => {
  type Step = { set?: [string, number, Step]; cancel?: string; count?: string; fail?: true };
  const rules: StampedRowRules = {
    apply: (command, rows, { timers, timer, now }) => {
      const { set, cancel, count, fail } = command as Step;
      if (set !== undefined) {
        timers.set(...set);
      }
      if (cancel !== undefined) {
        timers.cancel(cancel);
      }
      if (count !== undefined) {
        rows.put(count, Number(rows.get(count) ?? 0) + 1);
      }
      if (fail) {
        throw new Error("broken");
      }
      return timer === null ? (timers.dueAt("a") ?? null) : [timer, now];
    },
    query: (key, rows) => rows.get(String(key)),
  };
  const set = (name: string, afterMs: number, step: Step = { count: name }): Step => ({
    set: [name, T0 + afterMs, step],
  });

  it("fire in the order of their times, and not before", async () => {
    const driver = new RowsDriver(rules).at(T0);
    await driver.apply(set("a", 20), set("b", 10), set("c", 30));

    expect(await driver.fireAt(T0 + 9)).toEqual([]);
    expect(await driver.fireAt(T0 + 20)).toEqual([
      ["b", T0 + 20],
      ["a", T0 + 20],
    ]);
    expect(driver.inspection.timers()).toEqual({ pending: 1, failed: 0 });
  });

  it("are found if they are set before another of the same time, which the leader has seen", async () => {
    const driver = new RowsDriver(rules).at(T0);
    await driver.apply(set("b", 10));
    expect(driver.inspection.dueTimers({ nowMs: T0 + 10, limit: 1 })).toHaveLength(1);

    await driver.apply(set("a", 10));

    expect(await driver.fireAt(T0 + 10)).toHaveLength(2);
  });

  it("take effect once, however often and early they are asked for", async () => {
    const driver = new RowsDriver(rules).at(T0);
    const firing = encodeFiring(Buffer.from("a"));
    await driver.apply(set("a", 10));

    expect(await driver.applyBytes([firing])).toEqual([null]);
    await driver.at(T0 + 10).applyBytes([firing, firing]);
    await driver.applyBytes([firing]);

    expect(await driver.query("a")).toBe(1);
  });

  it("can be moved in both directions and cancelled", async () => {
    const driver = new RowsDriver(rules).at(T0);
    await driver.apply(set("a", 10), set("b", 500), set("c", 10));
    expect(await driver.fireAt(T0 + 5)).toEqual([]);

    expect(await driver.apply(set("a", 100))).toEqual([T0 + 100]);
    await driver.apply(set("b", -1000), { cancel: "c" }, { cancel: "unknown" });

    expect(await driver.fireAt(T0 + 5)).toEqual([["b", T0 + 5]]);
    expect(await driver.fireAt(T0 + 1000)).toEqual([["a", T0 + 1000]]);
    expect(driver.inspection.timers().pending).toBe(0);
  });

  it("are undone with a command that is refused", async () => {
    const driver = new RowsDriver(rules).at(T0);

    await driver.apply(set("a", 10), { ...set("b", 10), fail: true }, { cancel: "a", fail: true });

    expect(driver.inspection.timers().pending).toBe(1);
    expect(await driver.fireAt(T0 + 10)).toEqual([["a", T0 + 10]]);
  });

  it("are dropped and reported if they throw, even after setting themselves again", async () => {
    const driver = new RowsDriver(rules).at(T0);
    await driver.apply(set("a", 10, { ...set("a", 20), count: "a", fail: true }));

    await driver.fireAt(T0 + 10);

    expect([await driver.fireAt(T0 + 100), await driver.query("a")]).toEqual([[], null]);
    expect(driver.inspection.timers()).toEqual({ pending: 0, failed: 1 });
    expect(driver.logged).toMatchObject([{ timer: "a", reason: "broken", index: 2 }]);
  });

  it("survive a restart and a snapshot", async () => {
    const driver = new RowsDriver(rules).at(T0);
    const receiver = new RowsDriver(rules).at(T0);
    await driver.apply(set("a", 10));
    await receiver.apply(set("other", 5000));
    await receiver.fireAt(T0 + 1000);

    await driver.sendTo(receiver);

    expect(await receiver.fireAt(T0 + 10)).toEqual([["a", T0 + 10]]);
    expect(await new RowsDriver(rules, driver.store).fireAt(T0 + 10)).toHaveLength(1);
  });

  it.each([
    [["", 1, {}], "the name of a timer must be a string of 1 to 1024 bytes, found 0 bytes"],
    [["a", "soon", {}], 'the time of the timer "a" must be a Unix time in milliseconds'],
    [["a", 1e17, {}], "found 100000000000000000"],
  ])("refuse %j", async (given, text) => {
    expect(await new RowsDriver(rules).at(T0).apply({ set: given })).toEqual([
      expect.stringContaining(text),
    ]);
  });
});

describe("idempotency keys", () => {
  type Keyed = { key?: string; add?: number; bytes?: number };
  const counter = (): RowsDriver =>
    driverOf(
      (command, rows) => {
        const { add = 1, bytes } = command as Keyed;
        const sum = Number(rows.get("sum") ?? 0) + add;
        if (sum < 0) {
          throw new Error("negative");
        }
        rows.put("sum", sum);
        return bytes === undefined ? sum : "x".repeat(bytes);
      },
      { idempotencyKeyOf: (command) => (command as Keyed).key },
    ).at(T0);

  it("make a command count once for each caller", async () => {
    const driver = counter();

    expect(await driver.apply({ key: "a", add: 2 }, { add: 2, key: "a" }, {})).toEqual([2, 2, 3]);
    expect(await driver.apply({ key: "a", add: 2 })).toEqual([2]);
    expect(await driver.at(T0, "shop").apply({ key: "a", add: 2 })).toEqual([5]);
  });

  it("do not change other commands before the first stamp, or end the process", async () => {
    const legacy = driverOf((_command, _rows, { now }) => now ?? "none", {
      idempotencyKeyOf: (command) =>
        command === "async" ? Promise.reject(new Error()) : undefined,
    });

    expect(await legacy.apply(1, "async")).toEqual(["none", expect.stringContaining("version 17")]);
  });

  it("can begin with a version of the rules", async () => {
    const driver = driverOf((_command, _rows, { index }) => index, {
      version: 2,
      idempotencyKeyOf: (key, { version }) => (version < 2 ? undefined : key),
    }).at(T0);

    expect(await driver.apply("a", "a")).toEqual([1, 2]);
    await driver.applyBytes([encodeSwitch(2)]);
    expect(await driver.apply("a", "a")).toEqual([4, 4]);
  });

  it("keep a refusal, so that a delayed attempt cannot succeed after it", async () => {
    const refused = "FAILED_PRECONDITION: negative";

    const results = await counter().apply({ key: "a", add: -1 }, {}, { key: "a", add: -1 });

    expect(results).toEqual([refused, 1, refused]);
  });

  it("refuse another input, and an invalid key", async () => {
    expect(await counter().apply({ key: "a" }, { key: "a", add: 2 }, { key: 5 })).toEqual([
      1,
      'INVALID_ARGUMENT: the idempotency key "a" was used at index 1 for another command or input; nothing was written',
      "INVALID_ARGUMENT: an idempotency key must be a string of 1 to 256 bytes, found number",
    ]);
  });

  it("do not repeat a command whose result was too large to keep", async () => {
    const driver = counter();

    const [, again] = await driver.apply({ key: "a", bytes: 9000 }, { key: "a", bytes: 9000 });

    expect([again, await driver.query("sum")]).toEqual([expect.stringContaining("too large"), 1]);
  });

  it("are kept for a day, and then forgotten as new ones come", async () => {
    const driver = counter();
    await driver.apply({ key: "a" });

    expect(await driver.at(T0 + DAY_MS).apply({ key: "b" }, { key: "a" })).toEqual([2, 1]);
    expect(await driver.at(T0 + DAY_MS + 1).apply({ key: "c" }, { key: "a" })).toEqual([3, 4]);
  });

  it.each([
    { keptMs: DAY_MS, keysMax: 3, bytesMax: Infinity },
    { keptMs: DAY_MS, keysMax: Infinity, bytesMax: 3 * 40 },
  ])("are limited by %j, and the oldest go first", (limits) => {
    const view = new MemoryStateStore().view();
    const rows = new DraftRows({ commandBytesMax: Infinity }, { view });
    const results = new KeptResults(rows, emptyLedger(0), limits);
    const commands = ["a", "b", "c", "d", "e"].map((key) => keyedCommand(key, null, 1));

    for (const command of commands) {
      results.keep(command, 1, { kind: "applied", result: Buffer.from("1") });
    }

    expect(commands.filter((one) => results.find(one) !== null)).toEqual(commands.slice(2));
    const changes = rows.writeTo({ write: () => undefined });
    expect(changes.filter(({ value }) => value.length > 0)).toHaveLength(6);
  });
});

describe("the digest of the writes", () => {
  const writing = (odd: unknown): RowsDriver =>
    driverOf((command, rows) => (command === null ? 0 : rows.put("a", command === 2 ? odd : 1)));

  it("differs from the first entry whose writes differ, although the rows become equal", async () => {
    const [one, other] = [writing("x").at(T0), writing("y").at(T0)];

    await Promise.all([one.apply(1, null, 2, 3), other.apply(1, null, 2, 3)]);

    const isSame = (at: number): boolean =>
      one.inspection.digestAt(at) === other.inspection.digestAt(at);
    expect([1, 2, 3, 4].map(isSame)).toEqual([true, true, false, false]);
    expect([one.inspection.digestAt(0), one.inspection.digestAt(5)]).toEqual([null, null]);
  });

  it("is passed on by a snapshot", async () => {
    const [one, other] = [writing("x").at(T0), writing("y").at(T0)];
    await Promise.all([one.apply(1, 2, null), other.apply(1, 2)]);

    await one.sendTo(other);

    expect(other.inspection.latestDigest()).toEqual(one.inspection.latestDigest());
    expect(other.inspection.digestAt(3)).toBe(one.inspection.digestAt(3));
    expect(other.inspection.digestAt(1)).toBeNull();
  });
});
