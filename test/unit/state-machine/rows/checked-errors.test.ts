import { describe, expect, it } from "vitest";
import { z } from "zod";
import {
  defineStateMachine,
  since,
  validated,
} from "../../../../src/state-machine/definition/define.ts";
import { defineTimer } from "../../../../src/state-machine/definition/timer.ts";
import type { Context } from "../../../../src/state-machine/definition/types.ts";
import { ApplicationError } from "../../../../src/state-machine/definition/wire.ts";
import { installLastingGlobals } from "../../../../src/state-machine/rows/lasting-globals.ts";
import { call, driverIn, MODES, T0 } from "./checked-drivers.ts";

const OVERFLOW = "Maximum call stack size exceeded";
const throwing =
  <Input>(make: (input: Input) => unknown) =>
  (input: Input) => {
    throw make(input);
  };

describe.each(MODES)("an error of a command, with the checks in the mode %s", (mode) => {
  class SeatError extends RangeError {}
  const recurse = (depth: number): number => recurse(depth + 1) + 1;
  const commands = {
    range: (text: string, { rows }: Context) => {
      rows.put("written", true);
      throw new RangeError(text);
    },
    called: throwing((text: string) => RangeError(text)),
    subclass: throwing((text: string) => new SeatError(text)),
    zone: (timeZone: string) => new Intl.DateTimeFormat("en", { timeZone }).format(0),
    bare: throwing((input: unknown) => input),
    assigned: throwing((input: object) => Object.assign(new Error("no"), input)),
    plain: throwing((text: string) => new Error(text)),
    coded: throwing((text: string) => new ApplicationError("OWN", text)),
    recurse: () => recurse(0),
    spread: () => Math.max(...Array.from({ length: 1_000_000 }, () => 1)),
  };

  it.each([OVERFLOW, "Array buffer allocation failed", "call stack"])(
    "is refused if a client has chosen the text %j",
    async (text) => {
      const driver = await driverIn(mode, { commands });

      for (const name of ["range", "called", "subclass", "zone"]) {
        expect(await call(driver, name, text)).toMatch(/^INVALID_ARGUMENT: .* with a RangeError/);
      }
      expect(driver.inspection.browse({ prefix: "", start: "", limit: 1 })).toEqual([]);
    },
  );

  it.each(["recurse", "spread"])("stops the member if the stack overflows in %s", async (name) => {
    await expect(call(await driverIn(mode, { commands }), name)).rejects.toThrow(OVERFLOW);
  });

  it("is refused if it is a client's value that has no text", async () => {
    const driver = await driverIn(mode, { commands });
    const mute = { toString: 1, valueOf: 1 };

    expect(await call(driver, "bare", mute)).toMatch(/^FAILED_PRECONDITION: .*without a message/);
    expect(await call(driver, "assigned", { message: mute })).toMatch(/without a message/);
  });

  it("gets no code from its text once the format has switched", async () => {
    const driver = await driverIn(mode, { commands });
    const expected = `FAILED_PRECONDITION: ${mode === "off" ? "" : "Error: "}[TAKEN] a`;

    expect(await call(driver, "plain", "[TAKEN] a")).toBe(expected);
    expect(await call(driver, "bare", "[TAKEN] a")).toBe(expected);
    expect(await call(driver, "coded", "[TAKEN] a")).toBe("FAILED_PRECONDITION: [OWN] [TAKEN] a");
  });

  it("comes before the body of an async function starts", async () => {
    let sent = 0;
    const send = async (): Promise<void> => void (sent += 1);
    const deliver = defineTimer("deliver", send);
    const again = defineTimer("again", (id: string, { timers }) =>
      timers.set(again, id, { at: 0, input: id }),
    );
    const read = defineTimer<string>("read", (id, { rows }) => rows.get(id));
    defineStateMachine({ timers: [again, read], commands: {}, queries: {} });
    // @ts-expect-error -- the compiler refuses an async timer
    defineStateMachine({ timers: [again, deliver, read], commands: {}, queries: {} });
    const driver = await driverIn(mode, {
      timers: [deliver],
      commands: {
        plan: (_input, { timers }) => timers.set(deliver, "a", { at: T0, input: undefined }),
        send,
        wrapped: since(1, validated(z.any(), send)),
      },
    });

    await call(driver, "plan");

    expect([
      ...(await driver.fireAt(T0)),
      await call(driver, "send"),
      await call(driver, "wrapped"),
    ]).toEqual(
      ["timer deliver", "command send", "command wrapped"].map(
        (name) =>
          `INVALID_ARGUMENT: the ${name} returned a promise, but it must not be async or await anything; nothing was written`,
      ),
    );
    expect(sent).toBe(0);
  });
});

describe("what a library has kept since it was imported", () => {
  installLastingGlobals();
  const { random } = Math;
  const { now } = Date;
  class Stamp extends Date {}
  const format = new Intl.DateTimeFormat("en", { year: "numeric", timeZone: "UTC" });
  const commands = {
    kept: () => [random(), now(), Number(new Stamp()), format.format()],
    own: (isFirstUse: boolean) => (isFirstUse && random(), Math.random()),
  };

  it("gets the values of the entry once the format has switched", async () => {
    const [one, other] = [
      await driverIn("warn", { commands }),
      await driverIn("warn", { commands }),
    ];

    const values = await call(one, "kept");

    expect(values).toEqual([expect.any(Number), T0, T0, "2030"]);
    expect(await call(other, "kept")).toEqual(values);
    expect(await call(one, "own", true)).toBe(await call(other, "own", false));
  });

  it("is the real one before that, and outside commands", async () => {
    expect(await call(await driverIn("off", { commands }), "kept")).not.toContain(T0);
    expect(commands.kept()).not.toContain(T0);
    expect(new Date(5).constructor).toBe(Date);
    expect(new Stamp(5)).toBeInstanceOf(Stamp);
    expect(structuredClone(new Date(5))).toBeInstanceOf(Date);
  });
});
