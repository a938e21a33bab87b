import { describe, expect, it } from "vitest";
import {
  ApplicationError,
  type Context,
  defineTable,
  defineTimer,
  type ReadContext,
  validated,
} from "../../../../src/define/index.ts";
import type { EndedCall } from "../../../../src/state-machine/row-inspection.ts";
import { call, driverIn } from "./checked-drivers.ts";
import type { RowsDriver } from "./rows-driver.ts";

const unlisted = defineTable<{ a: string }>("unlisted").indexed({ byA: { on: ["a"] } });
const fail = (error: unknown): never => {
  throw error;
};
const REFUSING = { "~standard": { validate: () => ({ issues: [{ message: "is wrong" }] }) } };
const ASYNC = { "~standard": { validate: async () => ({ value: 1 }) } };
const OUTCOMES: readonly (readonly [string, (input: never, context: Context) => unknown])[] = [
  ["ok", () => 1],
  ["refused", () => fail(new ApplicationError("NOT_FOUND", "in the row of seats"))],
  ["refused", () => fail(new Error("no"))],
  ["invalid", () => fail(new ApplicationError("INVALID_ARGUMENT", "no"))],
  ["invalid", validated(REFUSING, () => 1)],
  ["invalid", (_input, { rows }) => unlisted.page(rows, { after: "junk" })],
  ["limit", (_input, { rows }) => rows.put("a", "a".repeat(5_000_000))],
  ["bug", () => fail(new TypeError("no"))],
  ["bug", () => fail(Object.create(null))],
  ["bug", (_input, { rows }) => rows.put("a", new Map())],
  ["bug", () => new Map()],
  ["bug", () => Promise.resolve()],
  ["bug", (_input, { rows }) => rows.entries()],
  ["bug", validated(ASYNC, () => 1)],
  ["bug", (_input, { timers }) => timers.set(defineTimer("other", Date), "a", { at: 1 })],
  ["bug", (_input, { rows }) => unlisted.byA.first(rows)],
];

function watched(driver: RowsDriver, hasLed: boolean): readonly EndedCall[] {
  const calls: EndedCall[] = [];
  driver.inspection.administration?.observe({
    hasLed: () => hasLed,
    called: (one) => calls.push(one),
  });
  return calls;
}

describe("the report of a call", () => {
  it.each(OUTCOMES)("has the outcome %s (%#)", async (outcome, run) => {
    const driver = await driverIn("refuse", { commands: { run } });
    const calls = watched(driver, true);
    await call(driver, "run");
    await call(driver, "unknown");

    expect(calls).toEqual([{ kind: "command", name: "run", outcome, seconds: expect.any(Number) }]);
  });

  const PARTS = {
    commands: {
      noisy(_input: void, { log, random }: Context) {
        const circular: { self?: object } = {};
        circular.self = circular;
        log<object>("drawn", { toJSON: random });
        log<object>("odd", { level: 1, big: 1n, error: new Error("no") });
        log("circular", circular);
        log("long", { text: "a".repeat(20_000) });
        Array.from({ length: 100 }, () => log("more"));
        return random();
      },
    },
    queries: { look: (_input: void, { log }: ReadContext) => log("looked") },
  };

  it("is written by the leader only, which changes nothing for the command", async () => {
    const [leader, follower] = [await driverIn("refuse", PARTS), await driverIn("refuse", PARTS)];
    const [, counted] = [watched(leader, true), watched(follower, false)];

    expect(await call(leader, "noisy")).toBe(await call(follower, "noisy"));
    expect([follower.lines, counted]).toEqual([[], []]);
    expect(leader.lines).toHaveLength(100);
    expect(leader.lines.slice(1, 4)).toMatchObject([
      { call: "the command noisy", index: 2, fields: { big: "1", error: "Error: no" } },
      { message: "circular", fields: { unprintable: expect.any(String) } },
      { message: "long", fields: { unprintable: "the fields have more than 16384 characters" } },
    ]);
    expect(leader.logged).toMatchObject([{ omitted: 4 }]);

    await follower.query({ query: "look" });
    expect(follower.lines).toMatchObject([{ message: "looked", outcome: "ok" }]);
    expect(counted).toMatchObject([{ kind: "query", name: "look" }]);
  });
});
