import crypto, { randomBytes, randomInt, randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { defineStateMachine, defineTimer } from "../../../../src/define/index.ts";
import { ApplicationError } from "../../../../src/state-machine/rows/application-error.ts";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";
import { createTestCluster } from "../../../../src/testing/index.ts";
import { T0 } from "./checked-drivers.ts";
import { RowsDriver } from "./rows-driver.ts";

const SOURCES: Readonly<Record<string, () => unknown>> = {
  randomUUID: () => randomUUID(),
  "randomUUID of the global": () => globalThis.crypto.randomUUID(),
  getRandomValues: () => [...crypto.getRandomValues(new Uint32Array(2))],
  randomBytes: () => randomBytes(8).toString("hex"),
  randomInt: () => randomInt(2 ** 40),
  randomFillSync: () => crypto.randomFillSync(Buffer.alloc(8)).toString("hex"),
  generateKeySync: () => crypto.generateKeySync("aes", { length: 128 }).export().toString("hex"),
};

/** Returns a cluster whose commands store and return what `run` returns. */
async function driverOf(
  run: (rows: { get(key: string): unknown }) => unknown,
  { isNew = true, store = new MemoryStateStore() } = {},
): Promise<RowsDriver> {
  const driver = new RowsDriver(
    {
      version: 2,
      oldestVersion: 1,
      apply: (_command, rows) => {
        const value = run(rows);
        rows.put("row", value);
        return value;
      },
      query: (_request, rows) => rows.get("row"),
    },
    store,
  );
  await (isNew ? driver.guardedAt(T0) : driver.checkedAt(T0)).switchTo(1);
  return driver.guardedAt(T0 + 1500);
}

describe("the clocks of Node.js in a command", () => {
  it("follow the entry's time, and only there", async () => {
    const read = () => [
      performance.timeOrigin + performance.now(),
      String(process.hrtime.bigint()),
      process.hrtime(),
      process.hrtime([T0 / 1000, 700_000_000]),
      process.uptime(),
    ];
    const seconds = T0 / 1000 + 1;

    expect(await (await driverOf(read)).apply(1)).toEqual([
      [T0 + 1500, `${T0 + 1500}000000`, [seconds, 5e8], [0, 8e8], seconds + 0.5],
    ]);
    expect(performance.now()).toBeLessThan(1e9);
    expect(process.uptime()).toBeLessThan(1e6);
  });

  it("include Temporal, where Node.js has it", async () => {
    const { Temporal } = globalThis as {
      Temporal?: { Now: Record<"instant" | "plainTimeISO", (zone?: string) => unknown> };
    };
    const read = () => [Temporal?.Now.instant(), Temporal?.Now.plainTimeISO("Asia/Tokyo")];

    expect(await (await driverOf(read)).apply(1)).toEqual([
      Temporal ? ["2030-03-17T17:46:41.5Z", "02:46:41.5"] : [null, null],
    ]);
  });

  it("end a loop that waits, however often the store reads the real ones", async () => {
    const store = new MemoryStateStore();
    const open = store.view.bind(store);
    const inStore: number[] = [];
    store.view = () => {
      const view = open();
      const get = view.get.bind(view);
      return Object.assign(view, {
        get: (key: Uint8Array) => (inStore.push(performance.now()), get(key)),
      });
    };
    const wait = (rows: { get(key: string): unknown }): number => {
      let steps = 0;
      for (const endMs = performance.now() + 2; performance.now() < endMs; steps += 1) {
        rows.get(String(steps));
      }
      return steps;
    };

    expect(await (await driverOf(wait, { store })).apply(1)).toEqual([1999]);
    expect(Math.max(...inStore)).toBeLessThan(1e9);
  });
});

describe("a cryptographic random source", () => {
  it.each(Object.entries(SOURCES))(
    "%s refuses a command, and works outside",
    async (name, draw) => {
      const driver = await driverOf(draw);
      const sentence = `FAILED_PRECONDITION: in the command, crypto.${name.split(" ")[0]}() would give each member another value: create the value in the client`;

      expect(await driver.apply(1)).toEqual([expect.stringContaining(sentence)]);
      expect(await driver.query()).toBeNull();
      expect(draw()).not.toEqual(draw());
    },
  );

  it("does not refuse a command whose library draws a seed on its first use", async () => {
    let seed: string | undefined;
    const driver = await driverOf(() => (seed ??= randomBytes(8).toString("hex")).length);

    expect(await driver.apply(1, 2)).toEqual([16, 16]);
    expect(seed).not.toBe("0".repeat(16));
  });

  it("is allowed in an older cluster until its next version, also after a restart", async () => {
    const store = new MemoryStateStore();
    const run = () => [randomUUID().length, performance.now() < 1e9];
    const driver = await driverOf(run, { isNew: false, store });
    expect(await driver.apply(1)).toEqual([[36, true]]);

    await driver.switchTo(2);
    driver.machine.installed(driver.index);

    expect(await driver.apply(1)).toEqual([expect.stringContaining("crypto.randomUUID()")]);
  });

  it("stays allowed if the version is raised before all members support format 20", async () => {
    const driver = await driverOf(() => randomUUID().length, { isNew: false });

    await driver.checkedAt(T0).switchTo(2);

    expect(await driver.guardedAt(T0).apply(1)).toEqual([36]);
  });

  it("fails a timer", async () => {
    const token = defineTimer("token", (_input: void, { rows }) => rows.put("t", randomUUID()));
    const cluster = createTestCluster(
      defineStateMachine({
        timers: [token],
        commands: { set: (_input: void, { timers, now }) => timers.set(token, 1, { at: now }) },
        queries: {},
      }),
    );
    await cluster.client.set();

    await expect(cluster.advance(1)).rejects.toThrow("in the timer token, crypto.randomUUID()");
  });
});

describe("the message that a command throws", () => {
  const definition = defineStateMachine({
    commands: {
      fail(length: number) {
        throw new ApplicationError("BAD", "x".repeat(length));
      },
    },
    queries: {},
  });
  const failWith = async (driver: RowsDriver, input: number): Promise<string> =>
    String(await driver.apply({ command: "fail", input }));

  it("is cut from format version 20 on, and not before", async () => {
    const driver = await new RowsDriver(definition).checkedAt(T0).switchTo(1);
    const start = "FAILED_PRECONDITION: [BAD] ";

    expect(await failWith(driver, 9000)).toBe(start + "x".repeat(9000));
    expect(await failWith(driver.guardedAt(T0), 9000)).toBe(start + "x".repeat(8186));
  });

  it("is replaced without being built if it is huge", async () => {
    const driver = await new RowsDriver(definition).guardedAt(T0).switchTo(1);
    const before = process.resourceUsage().maxRSS;

    expect(await failWith(driver, 500e6)).toMatch(/^RESOURCE_EXHAUSTED: .* more than 1048576 char/);
    expect(process.resourceUsage().maxRSS - before).toBeLessThan(250_000);
  });
});
