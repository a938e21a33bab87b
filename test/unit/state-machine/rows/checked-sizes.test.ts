import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Context, ReadContext } from "../../../../src/state-machine/definition/types.ts";
import { readLedger } from "../../../../src/state-machine/rows/ledger.ts";
import { encodeSwitch } from "../../../../src/state-machine/rows/row-entry.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { call, driverIn, T0, warningsOf } from "./checked-drivers.ts";
import type { RowsDriver } from "./rows-driver.ts";

const commands = {
  /** The key takes two bytes, the quotes two, and the write itself 64. */
  write: (bytes: number, { rows }: Context) => rows.put("k", "x".repeat(bytes - 68)),
  read: (times: number, { rows }: Context) => {
    for (let count = 0; count < times; count += 1) {
      try {
        rows.get("k");
      } catch {
        return "an application cannot catch its way past a limit";
      }
    }
    return "read";
  },
  repeat: (times: number) => Array.from<string>({ length: times }).fill("x".repeat(MIB)),
  count: (values: readonly unknown[]) => values.length,
};

describe("the limits of a command", () => {
  it("are small in a new cluster", async () => {
    const driver = await driverIn("refuse", { commands });

    expect(await call(driver, "write", 4 * MIB)).toBeNull();
    expect(await call(driver, "write", 4 * MIB + 1)).toMatch(
      /^RESOURCE_EXHAUSTED: a command may write at most 4194304 bytes.*commandBytesMax/,
    );
    expect(await call(driver, "read", 3)).toBe("read");
    expect(await call(driver, "read", 5)).toMatch(/^RESOURCE_EXHAUSTED: .* read at most 16777216/);
    expect(await call(driver, "repeat", 10_000)).toMatch(/^RESOURCE_EXHAUSTED: .* return at most/);
    expect(
      await call(
        driver,
        "count",
        Array.from({ length: 99_997 }, () => ({})),
      ),
    ).toBe(99_997);
    expect(
      await call(
        driver,
        "count",
        Array.from({ length: 99_998 }, () => ({})),
      ),
    ).toMatch(/^RESOURCE_EXHAUSTED: .* at most 100000 JSON values, found 100001/);
  });

  it("refuse a call with too many values without parsing it, which could fill the heap", async () => {
    const driver = await driverIn("refuse", { commands, queries: { count: () => 0 } });
    const input = Array.from({ length: 50_000 }, () => [[]]);
    const command = Buffer.from(JSON.stringify({ command: "count", input }));
    const parse = vi.spyOn(JSON, "parse");
    onTestFinished(() => parse.mockRestore());
    const message =
      "a call may have at most 100000 JSON values, found 100003: divide it into several; nothing was written";

    expect(driver.machine.checkProposal?.(command)).toBeNull();
    expect(driver.machine.freesSpace?.(command)).toBe(false);
    expect(await driver.applyBytes([command])).toEqual([`RESOURCE_EXHAUSTED: ${message}`]);
    await expect(driver.query({ query: "count", input })).rejects.toThrow(message);
    const [unclosed] = await driver.applyBytes([Buffer.from("[".repeat(200_000))]);
    expect(unclosed).toMatch(/^RESOURCE_EXHAUSTED: .* found 200000/);
    const forged = Buffer.from(`\0rules 1 1 ${JSON.stringify([input, input])}`);
    expect(driver.machine.checkProposal?.(forged)).toMatchObject({ code: "INVALID_ARGUMENT" });

    expect(parse.mock.calls.filter(([text]) => text.length > 100_000)).toHaveLength(0);
  });

  it.each(["off", "warn"] as const)("allow any number of values in the mode %s", async (mode) => {
    const count = (values: readonly unknown[]) => values.length;
    const driver = await driverIn(mode, { commands, queries: { count } });
    const input = Array.from({ length: 100_000 }, () => 0);
    const command = Buffer.from(JSON.stringify({ command: "count", input }));

    expect(driver.machine.checkProposal?.(command)).toBeNull();
    expect(await driver.applyBytes([command])).toEqual([100_000]);
    expect(await driver.query({ query: "count", input })).toBe(100_000);
  });

  it("are only logged in an upgraded cluster, until it raises its version", async () => {
    const driver = await driverIn("warn", { commands });

    expect(await call(driver, "write", 5 * MIB)).toBeNull();
    expect(await call(driver, "read", 5)).toBe("read");
    expect(warningsOf(driver)).toContain("needs a commandBytesMax above 4194304");
    await driver.switchTo(2);

    expect(await call(driver, "write", 5 * MIB)).toMatch(/^RESOURCE_EXHAUSTED/);
  });

  it("are those of the log entry, whatever this member's module says", async () => {
    const driver = await driverIn("refuse", { commands, commandBytesMax: 6 * MIB });
    expect(await call(driver, "write", 6 * MIB)).toBeNull();

    await driver.applyBytes([switchWith(1, 64 * MIB), switchWith(2, 5 * MIB)]);

    expect(await call(driver, "write", 6 * MIB)).toMatch(/at most 5242880 bytes/);
    expect(readLedger(driver.store.view())).toMatchObject({ commandBytesMax: 5 * MIB });
  });

  it("do not apply to the rows in a snapshot", async () => {
    const [old, fresh] = [await driverIn("off", { commands }), await driverIn("refuse", {})];
    await call(old, "write", 5 * MIB);

    await old.sendTo(fresh, MIB);

    expect(fresh.inspection.browse({ prefix: "k", start: "", limit: 1 })).toHaveLength(1);
  });

  it("cannot be set by a client, or beyond 64 MiB", async () => {
    const { machine } = await driverIn("refuse", { commands });

    expect(machine.checkProposal?.(switchWith(1, 64 * MIB))).not.toBeNull();
    expect(() =>
      rowStateMachine({ apply: () => 0, query: () => 0, commandBytesMax: 64 * MIB + 1 }),
    ).toThrow("commandBytesMax must be an integer from 4194304 to 67108864, found 67108865");
  });

  it("leave the state as 0.5.0 writes it until the switch", async () => {
    const driver = await driverIn("off", { commands, commandBytesMax: 6 * MIB });
    const bytes = (): number =>
      driver.store.view().scan({ start: Uint8Array.of(0, 0), end: null, limit: 1 })[0]!.value
        .length;

    expect(bytes()).toBe(16);
    await call(driver.checkedAt(T0), "count", []);
    expect(bytes()).toBe(21);
  });
});

describe("a query that does not end", () => {
  const queries = {
    spin: (isEndless: boolean) => {
      for (;;) {
        if (!isEndless) {
          return "ended";
        }
      }
    },
    cycle: (_input: never, { rows }: ReadContext) => {
      for (;;) {
        try {
          rows.entries({ prefix: "none" }).next();
        } catch {
          // Not even this keeps the query alive.
        }
      }
    },
  };

  function answers(driver: RowsDriver, timeoutMs: number, ...calls: readonly object[]): string[] {
    const pending = calls.map((one) => ({ request: Buffer.from(JSON.stringify(one)) }));
    const texts: string[] = [];
    while (texts.length < calls.length) {
      const limits = { timeoutMs, roundMs: 2, clock: performance };
      for (const answer of driver.inspection.answerSome!(pending.slice(texts.length), limits)) {
        try {
          texts.push(String(answer().result));
        } catch (error) {
          texts.push(String(error));
        }
      }
    }
    return texts;
  }

  it.each(["spin", "cycle"])("fails with its name, %s, and its retry sooner", async (query) => {
    const driver = await driverIn("off", { queries });
    const endless = { query, input: true };

    expect(answers(driver, 50, endless, endless)).toEqual([
      expect.stringContaining(`the query ${query} took longer than 0.05 s, the limit of`),
      expect.stringContaining(`the query ${query} took longer than 0.005 s, which is all`),
    ]);
    expect(driver.logged).toMatchObject([{ query: `the query ${query}` }]);
    expect(answers(driver, 600_000, { query: "spin", input: false })).toEqual(['"ended"']);
  });
});

function switchWith(version: number, commandBytesMax: number): Uint8Array {
  return encodeSwitch(version, { commandBytesMax, indexes: [] });
}
