import { describe, expect, it } from "vitest";
import { type Context, defineTimer } from "../../../../src/define/index.ts";
import { encodeResolution } from "../../../../src/state-machine/rows/row-entry.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { call, driverIn, T0 } from "./checked-drivers.ts";
import type { RowsDriver } from "./rows-driver.ts";

const work = defineTimer("work", (input: string, { rows }) => {
  rows.put(`done/${input.slice(0, 9)}`, true);
  if (rows.get("isFixed") !== true) {
    throw input === "bug" ? new TypeError("differs between members") : new Error("not yet");
  }
});
const PARTS = {
  timers: [work],
  commands: {
    set({ ids, input }: { ids: number[]; input: string }, { timers, now }: Context) {
      ids.forEach((id) => timers.set(work, id, { at: now, input }));
    },
    cancel(isRefused: boolean, { timers }: Context) {
      timers.cancel(work, 1);
      if (isRefused) {
        throw new Error("refused");
      }
    },
    fix: (_input: void, { rows }: Context) => rows.put("isFixed", true),
  },
};

async function failed(input: string, mode: "off" | "refuse" = "refuse"): Promise<RowsDriver> {
  const driver = await driverIn(mode, PARTS);
  await call(driver, "set", { ids: [1], input });
  await driver.fireAt(T0 + 7);
  return driver;
}

async function resolve(driver: RowsDriver, kind: "retry" | "discard", caller = "root") {
  driver.stamp = { timeMs: T0 + 9, caller, hasChecks: true };
  return (await driver.applyBytes([encodeResolution(kind, "work/1")]))[0];
}

const kept = ({ inspection }: RowsDriver): number | undefined =>
  inspection.administration?.keptTimers();
const done = ({ inspection }: RowsDriver): number =>
  inspection.browse({ prefix: "done/", start: "", limit: 9 }).length;

describe("a timer that throws", () => {
  it("is kept with its input and a client's refusal, also in a snapshot", async () => {
    const other = await driverIn("refuse", PARTS);
    await (await failed("bug")).sendTo(other);
    const [timer] = other.inspection.administration?.failedTimers("") ?? [];

    expect({ ...timer, json: String(Buffer.from(timer?.json ?? "")) }).toEqual({
      name: "work/1",
      dueMs: T0,
      failedMs: T0 + 7,
      code: "INVALID_ARGUMENT",
      message: expect.stringMatching(/^the state machine failed with a TypeError, [^\n]*written$/),
      json: '{"timer":"work","input":"bug"}',
    });
    expect([kept(other), done(other)]).toEqual([1, 0]);
  });

  it("is dropped before format version 18, as on older releases", async () => {
    expect(kept(await failed("a", "off"))).toBe(0);
  });

  it("stays until a retry by an administrator succeeds, and then runs only once", async () => {
    const driver = await failed("a");

    expect(await resolve(driver, "retry")).toBe("FAILED_PRECONDITION: not yet");
    await call(driver, "fix");
    expect(await resolve(driver, "retry", "ann")).toMatch(/must be JSON/);
    expect(await resolve(driver, "discard", "ann")).toMatch(/must be JSON/);
    expect([kept(driver), done(driver)]).toEqual([1, 0]);
    expect([await resolve(driver, "retry"), await resolve(driver, "retry")]).toEqual([true, false]);
    expect([kept(driver), done(driver)]).toEqual([0, 1]);
  });

  it("can be discarded", async () => {
    const driver = await failed("a");
    await call(driver, "fix");

    expect(await resolve(driver, "discard")).toBe(true);
    expect([kept(driver), done(driver)]).toEqual([0, 0]);
  });

  it("is forgotten once a command has cancelled it or set it again", async () => {
    const [one, other] = [await failed("a"), await failed("a")];
    await call(one, "cancel", true);
    expect(kept(one)).toBe(1);

    await call(one, "cancel", false);
    await call(other, "set", { ids: [1], input: "b" });
    expect([kept(one), kept(other)]).toEqual([0, 0]);
  });

  it.each([
    { input: "a", batches: 11, size: 1000, count: 10_000 },
    { input: "a".repeat(4 * MIB - 400), batches: 17, size: 1, count: 16 },
  ])("is only logged beyond $count of its size", async ({ input, batches, size, count }) => {
    const driver = await driverIn("refuse", PARTS);
    for (let batch = 0; batch < batches; batch += 1) {
      const ids = Array.from({ length: size }, (_, at) => batch * size + at);
      await call(driver, "set", { ids, input });
      await driver.fireAt(T0);
    }

    expect(kept(driver)).toBe(count);
    expect(driver.logged.at(-1)?.message).toMatch(/is dropped$/);
  });
});
