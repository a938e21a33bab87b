import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { defineTable } from "../../../../src/state-machine/definition/table.ts";
import type { Context } from "../../../../src/state-machine/definition/types.ts";
import { encodeCall } from "../../../../src/state-machine/definition/wire.ts";
import { checksumOf } from "../../../../src/state-machine/rows/command-checksum.ts";
import { crc32 } from "../../../../src/utils/crc32.ts";
import { call, driverIn, MODES, warningsOf } from "./checked-drivers.ts";

class Money {
  currency = "EUR";
  readonly #cents = 5;
  get cents(): number {
    return this.#cents;
  }
}
class Fee extends Money {}
class Point {
  static #made = "this.#x; #y;";
  static made = (): string => Point.#made;
  x = 1;
  move = (): number => this.#step();
  #step(): number {
    return this.x + 1;
  }
}
const circular: Record<string, unknown> = {};
circular["self"] = circular;

const storing = (value: unknown) => ({
  commands: {
    store: (_input: never, { rows }: Context) => (rows.put("k", { a: [value] }), rows.get("k")),
    give: () => ({ a: [value] }),
  },
});

describe("a value that would not be read back as it was written", () => {
  const values = {
    "an Error": new TypeError("x"),
    "binary data": Buffer.from("x"),
    "an instance of Money with private fields": new Money(),
    "an instance of Fee with private fields": new Fee(),
    "an instance of URLSearchParams without ordinary fields": new URLSearchParams("a=1"),
    "a function": Date.now,
    "a Set": { toJSON: () => new Set() },
    "an array with named properties": Object.assign([], { ann: 5 }),
  };

  it.each(Object.entries(values))("is refused with its path if it is %s", async (what, value) => {
    const driver = await driverIn("refuse", storing(value));

    expect(await call(driver, "store")).toContain(`in the row "k", a[0] is ${what}, which`);
    expect(await call(driver, "give")).toContain(`in the command give, result.a[0] is ${what}`);
  });

  it.each(["off", "warn"] as const)("is stored with a warning in the mode %s", async (mode) => {
    const driver = await driverIn(mode, storing(Uint8Array.of(1)));

    expect(await call(driver, "store")).toEqual({ a: [{ 0: 1 }] });
    expect(warningsOf(driver)).toContain("a[0] is binary data");
    await driver.switchTo(2);
    // Raising the version before the switch of the format changes nothing.
    expect(String(await call(driver, "store")).includes("binary data")).toBe(mode === "warn");
  });

  it.each(MODES)("has a path if it is a bigint, unless the mode %s is off", async (mode) => {
    const driver = await driverIn(mode, storing(5n));
    const text = mode === "off" ? "failed with a TypeError" : "a[0] is a bigint";

    expect(await call(driver, "store")).toContain(text);
    expect(await call(driver, "give")).toContain(text);
  });

  it.each(MODES)("has the same refusal as ever for a Map in the mode %s", async (mode) => {
    expect(await call(await driverIn(mode, storing(new Map())), "give")).toBe(
      "INVALID_ARGUMENT: in the command give, result.a[0] is a Map, which JSON cannot hold: use a plain object, as from Object.fromEntries(map); nothing was written",
    );
  });

  it("is refused if it is circular", async () => {
    expect(await call(await driverIn("refuse", storing(circular)), "store")).toMatch(
      /a\[0\]\.self\.self.*\.\.\. is circular/,
    );
  });

  it("is no instance with ordinary fields or a toJSON method", async () => {
    const allowed = [new Point(), new Date(0), new URL("a:b"), Object.create(null), undefined];

    expect(await call(await driverIn("refuse", storing(allowed)), "store")).toEqual({
      a: [[{ x: 1 }, "1970-01-01T00:00:00.000Z", "a:b", {}, null]],
    });
  });

  it("is not looked for in getters, whose calls a command of an older cluster could count", async () => {
    let calls = 0;
    const counted = {
      get calls() {
        return (calls += 1);
      },
    };

    expect(await call(await driverIn("off", storing(counted)), "store")).toEqual({
      a: [{ calls: 1 }],
    });
  });

  it("is not looked for in the getters of an array's items either", async () => {
    let calls = 0;
    const counted = Object.defineProperty([], 0, { enumerable: true, get: () => (calls += 1) });

    expect(await call(await driverIn("off", storing(counted)), "store")).toEqual({ a: [[1]] });
  });
});

describe.each(MODES)("an input or a key that would change, in the mode %s", (mode) => {
  const table = defineTable<number>("t");
  const commands = {
    echo: (input: unknown) => input,
    put: (key: string, { rows }: Context) => rows.put(key, 1),
    list: (prefix: string, { rows }: Context) => [...rows.entries({ prefix })],
    table: (key: string, { rows }: Context) => table.put(rows, key, 1),
  };
  const json = (command: string, input: string, encoding?: "latin1"): Buffer =>
    Buffer.from(`{"command": "${command}", "input": ${input}}`, encoding);

  it.each([
    ["integer -1234567890123456701 would become", json("echo", "[1, -1234567890123456701]")],
    ["integer 9007199254740993 would become", json("echo", "9007199254740993")],
    ["not valid UTF-8", json("echo", '"Zoë"', "latin1")],
    ["half of a surrogate pair", json("put", '"u\\ud800"')],
    ["half of a surrogate pair", json("list", '"u\\ud800"')],
    ["must be a string, found object", json("table", "{}")],
    ["input.file is binary data", encodeCall({ command: "echo", input: { file: Buffer.of(1) } })],
  ])("is refused or logged: %s", async (text, data) => {
    const driver = await driverIn(mode, { commands });

    const result = JSON.stringify(await driver.applyBytes([data]));

    expect(mode === "refuse" ? result : warningsOf(driver)).toContain(text);
    expect(result.includes("INVALID_ARGUMENT")).toBe(mode === "refuse");
  });

  it("is the same call for an idempotency key, whichever release has sent it", () => {
    const sent = { command: "echo", input: Buffer.of(1) };

    expect(JSON.parse(String(encodeCall(sent)))).toEqual(JSON.parse(JSON.stringify(sent)));
  });

  it("is none of the numbers that are printed as they were sent", async () => {
    const driver = await driverIn(mode, { commands });
    const input =
      '[9007199254740992, 1234567890123456800, 0.12345678901234567891, 1e21, "\\"1234567890123456701"]';

    expect(await driver.applyBytes([json("echo", input)])).toEqual([JSON.parse(input)]);
    expect(driver.logged).toEqual([]);
  });
});

describe("the checksum of a command with an idempotency key", () => {
  it("is that of release 0.5.0", () => {
    const sorted = (_name: string, value: unknown): unknown =>
      typeof value === "object" && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
        : value;
    const names = ["10", "9", "09", "-1", "4294967294", "4294967295", "b", "__proto__", "toJSON"];
    const objects = fc
      .array(fc.tuple(fc.constantFrom(...names), fc.json({ stringUnit: "binary" })))
      .map((pairs) => `{${pairs.map(([name, value]) => `"${name}":${value}`).join()}}`);

    fc.assert(
      fc.property(objects, fc.constantFrom(1, 500), (text, copies) => {
        const command: unknown = JSON.parse(
          `[${Array.from({ length: copies }, () => text).join()}]`,
        );
        expect(checksumOf(command)).toBe(crc32(Buffer.from(JSON.stringify(command, sorted))));
      }),
      { seed: 1, numRuns: 60 },
    );
  });
});
