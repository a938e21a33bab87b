import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";
import { hideSessionRows } from "../../../../src/state-machine/sessions/session-rows.ts";
import { SessionStateMachine } from "../../../../src/state-machine/sessions/session-state-machine.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import type { RowRules } from "../../../../src/state-machine/rows/types.ts";
import { describeStateMachine } from "../../../compliance/state-machine.ts";
import { RowsDriver } from "./rows-driver.ts";

/** Appends words to a list, one row for each. */
const LIST: RowRules = {
  apply(command, rows) {
    if (typeof command !== "object" || command === null || !("word" in command)) {
      throw new Error("a command has a word");
    }
    const count = [...rows.entries()].length;
    rows.put(`word ${String(count).padStart(6, "0")}`, command.word);
    return count;
  },
  query: (_request, rows) => [...rows.entries()],
};

const SUBJECT = {
  command: (number: number): Uint8Array => Buffer.from(JSON.stringify({ word: `w${number}` })),
  refused: Buffer.from("no JSON"),
  query: new Uint8Array(0),
};

describeStateMachine({
  ...SUBJECT,
  name: "rows",
  create: (store) => rowStateMachine(LIST)({}, { store }),
});

describeStateMachine({
  ...SUBJECT,
  name: "rows in client sessions",
  create: (store) =>
    new SessionStateMachine(
      {},
      { store, inner: rowStateMachine(LIST)({}, { store: hideSessionRows(store) }) },
    ),
});

/** Runs a command that is a function of the rows; the command's text finds it. */
function rulesOf(steps: Readonly<Record<string, RowRules["apply"]>>): RowRules {
  return {
    apply: (command, ...rest) => steps[String(command)]?.(command, ...rest),
    query: (_request, rows) => Object.fromEntries(rows.entries()),
  };
}

describe("a row-based state machine", () => {
  it("undoes what a refused command wrote, and reports why", async () => {
    const driver = new RowsDriver(
      rulesOf({
        plain: (_command, rows) => {
          rows.put("a", 1);
          throw new Error("not today");
        },
        coded: (_command, rows) => {
          rows.delete("b");
          throw Object.assign(new Error("no such thing"), { code: "NOT_FOUND" });
        },
        write: (_command, rows) => rows.put("b", { c: [2] }),
      }),
    );

    expect(await driver.apply("write", "plain", "coded")).toEqual([
      null,
      "FAILED_PRECONDITION: not today",
      "NOT_FOUND: no such thing",
    ]);
    expect(await driver.query()).toEqual({ b: { c: [2] } });
  });

  it("refuses a command that its rules did not expect, with the same words on every release of Node.js", async () => {
    const driver = new RowsDriver({
      apply: (command) => (command as { name: string }).name.length,
      query: () => null,
    });

    expect(await driver.apply(null, { name: "four" })).toEqual([
      expect.stringMatching(/^INVALID_ARGUMENT: the state machine failed with a TypeError/),
      4,
    ]);
  });

  it("stops where another member might get another result", async () => {
    const endless = (): number => endless() + 1;
    const driver = new RowsDriver({ apply: endless, query: () => null });

    await expect(driver.apply(1)).rejects.toThrow(RangeError);
  });

  it("stops if a row cannot be read, even if the rules catch the error", async () => {
    const store = new MemoryStateStore();
    const driver = new RowsDriver(
      rulesOf({
        careless: (_command, rows) => {
          try {
            return rows.get("a");
          } catch {
            return "default";
          }
        },
      }),
      store,
    );
    const view = store.view.bind(store);
    store.view = () => ({
      ...view(),
      get: (key) => {
        if (key.length > 1) {
          throw new Error("the disk is broken");
        }
        return null;
      },
    });

    await expect(driver.apply("careless")).rejects.toThrow("the disk is broken");
  });

  it.each([
    ["async", async () => 1, /TypeError/],
    ["an iterator", (_: unknown, rows: { entries(): unknown }) => rows.entries(), /TypeError/],
    ["a function", () => () => 1, /TypeError/],
    ["a bigint", () => 1n, /TypeError/],
  ])("refuses results that JSON cannot represent: %s", async (_name, apply, message) => {
    const driver = new RowsDriver({ apply, query: () => null });

    expect(await driver.apply(1)).toEqual([expect.stringMatching(message)]);
  });

  it("does not let rows be used after the command", async () => {
    const kept: { put(key: string, value: unknown): void }[] = [];
    const driver = new RowsDriver({
      apply: (_command, rows) => void kept.push(rows),
      query: () => null,
    });
    await driver.apply(1);

    expect(() => kept[0]?.put("late", 1)).toThrow(/until the command or query has returned/);
  });

  it("ends a batch before it takes too much memory, and refuses a command that does", async () => {
    const value = "x".repeat(1024 * 1024);
    const driver = new RowsDriver(
      rulesOf({
        large: (_command, rows, { index }) => rows.put(`${index}`, value),
        huge: (_command, rows) => {
          for (let at = 0; at < 70; at += 1) {
            rows.put("one key", value);
          }
        },
      }),
    );
    const commands = Array.from({ length: 20 }, () => Buffer.from('"large"'));
    const numbered = commands.map((data, at) => ({ index: at + 1, term: 1, data }));
    const taken = await driver.machine.apply(numbered, { write: () => undefined });

    expect(taken.length).toBe(8);
    expect(await driver.apply("huge", "large")).toEqual([
      expect.stringMatching(/^RESOURCE_EXHAUSTED: a command may write at most/),
      null,
    ]);
    expect(Object.keys((await driver.query()) as object)).toEqual(["2"]);
  });

  it("refuses a volume with the rows of another state machine", async () => {
    const store = new MemoryStateStore();
    store.commit({ writes: [{ op: "put", key: Buffer.from("hits"), value: Buffer.from("1") }] }, 1);

    expect(() => new RowsDriver(LIST, store)).toThrow(/rows of another state machine/);
  });

  it("refuses a command with too many levels before it is proposed", () => {
    const { machine } = new RowsDriver(LIST);
    const nested = (levels: number): Buffer =>
      Buffer.from(`${"[".repeat(levels)}${"]".repeat(levels)}`);

    expect(machine.checkProposal?.(nested(100))).toBeNull();
    expect(machine.checkProposal?.(nested(5000))).toMatchObject({ code: "INVALID_ARGUMENT" });
  });

  it("accepts on a full volume only what its rules say frees space", () => {
    const { machine } = new RowsDriver({ ...LIST, freesSpace: (command) => command === "clear" });

    expect(machine.freesSpace?.(Buffer.from('"clear"'))).toBe(true);
    expect(machine.freesSpace?.(Buffer.from('"fill"'))).toBe(false);
    expect(new RowsDriver(LIST).machine.freesSpace?.(Buffer.from('"clear"'))).toBe(false);
  });
});

describe("the version of the rules", () => {
  const rules = (version: number): RowRules => ({
    version,
    oldestVersion: 1,
    apply: (_command, _rows, context) => context.version,
    query: () => null,
  });

  it("changes for all commands after the switch, and stays in restarts and snapshots", async () => {
    const driver = new RowsDriver(rules(3));
    const { rulesVersions } = driver.machine;
    const change = rulesVersions!.switchTo(2);
    const ask = Buffer.from("0");

    expect(await driver.applyBytes([ask, change, ask])).toEqual([1, 2, 2]);
    expect(new RowsDriver(rules(3), driver.store).machine.rulesVersions?.used()).toBe(2);
    expect(await driver.applyBytes([rulesVersions!.switchTo(1), ask])).toEqual([1, 2]);
    const other = new RowsDriver(rules(2));
    await driver.sendTo(other);
    expect(await other.apply(0)).toEqual([2]);
  });

  it("stops a member that does not know it", async () => {
    const newer = new RowsDriver(rules(2));
    const change = newer.machine.rulesVersions!.switchTo(2);
    const older = new RowsDriver(rules(1));

    await expect(older.applyBytes([change])).rejects.toMatchObject({ code: "NEWER_FORMAT" });
    await newer.applyBytes([change]);
    await expect(newer.sendTo(older)).rejects.toMatchObject({ code: "NEWER_FORMAT" });
    expect(() => new RowsDriver(rules(1), newer.store)).toThrow(
      /uses version 2 .* knows up to 1: start it with the module that the other members have/,
    );
  });

  it("is switched by no client", () => {
    const change = new RowsDriver(rules(2)).machine.rulesVersions!.switchTo(2);
    const { machine } = new RowsDriver(rules(2));

    expect(machine.checkProposal?.(change)).toMatchObject({ code: "INVALID_ARGUMENT" });
    machine.rulesVersions!.switchTo(2);
    expect(machine.checkProposal?.(change)).toBeNull();
  });

  it.each([0, 1.5, -1])("is not %d", (version) => {
    expect(() => new RowsDriver(rules(version))).toThrow(RangeError);
  });
});
