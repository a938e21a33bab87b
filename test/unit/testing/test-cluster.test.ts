import { describe, expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import {
  ApplicationError,
  defineStateMachine,
  defineTable,
  defineTimer,
  RaftClientError,
  since,
  validated,
} from "../../../src/index.ts";
import type { StampedContext } from "../../../src/state-machine/rows/types.ts";
import { createTestCluster, NondeterminismError } from "../../../src/testing/index.ts";
import { bank } from "../../support/defined-bank.ts";

describe("a definition", () => {
  it("gives its client the types of its inputs and results, as they arrive", async () => {
    const parse = validated(z.string().transform(Number), (count, { rows, now }) => {
      rows.put("count", count);
      return { count, at: new Date(now), note: undefined as string | undefined };
    });
    const definition = defineStateMachine({
      commands: {
        parse,
        nothing() {},
      },
      queries: { count: validated(z.void(), (_input, { rows }) => Number(rows.get("count"))) },
    });
    const { client } = createTestCluster(definition, { now: 0 });

    const parsed = await client.parse("5");

    expectTypeOf(parsed).toEqualTypeOf<{ count: number; at: string; note: string | undefined }>();
    expectTypeOf(client.parse).parameter(0).toEqualTypeOf<string>();
    expectTypeOf(client.nothing).returns.toEqualTypeOf<Promise<null>>();
    expectTypeOf(client.watch.count).returns.toEqualTypeOf<AsyncGenerator<number, void, void>>();
    expect(parsed).toEqual({ count: 5, at: "1970-01-01T00:00:00.000Z" });
    expect([await client.nothing(), await client.query.count()]).toEqual([null, 5]);
  });

  it("names the field of an invalid input", async () => {
    const adding = createTestCluster(bank).client.add({ account: "a", amount: 0.5 });

    await expect(adding).rejects.toBeInstanceOf(RaftClientError);
    await expect(adding).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
      outcome: "notDone",
      message: expect.stringMatching(/^input\.amount: .*int/),
    });
  });

  it("passes the application's own error codes on", async () => {
    const adding = createTestCluster(bank).client.add({ account: "a", amount: -1 });

    await expect(adding).rejects.toBeInstanceOf(ApplicationError);
    await expect(adding).rejects.toMatchObject({ code: "OVERDRAWN", message: "a has too little" });
  });

  it("refuses a new command until its version is in force, as older code does", async () => {
    const cluster = createTestCluster(bank, { version: 1 });
    const older = createTestCluster(defineStateMachine({ commands: {}, queries: {} }));
    const keyed = { idempotencyKey: "k" };
    const refusal = {
      code: "UNIMPLEMENTED",
      message: 'version 1 of the state machine has no command "reset"',
    };

    await expect(cluster.client.reset("a", keyed)).rejects.toMatchObject(refusal);
    await expect((older.client as typeof cluster.client).reset("a")).rejects.toMatchObject(refusal);
    await cluster.upgrade();
    expect(await cluster.client.reset("a", keyed)).toBeNull();
  });

  it("lets no client run a timer, or a method of Object", () => {
    const context = { timer: null, version: 2, timers: {} } as unknown as StampedContext;
    const apply = (call: unknown) => () => bank.apply(call, {} as never, context);

    expect(apply({ timer: "payment" })).toThrow('a command must be {"command": NAME');
    expect(apply({ command: "payment" })).toThrow('has no command "payment"');
    expect(apply({ command: "constructor" })).toThrow('has no command "constructor"');
  });

  it("says which commands a full volume accepts", () => {
    const frees = ["reset", "add"].map((command) => bank.freesSpace?.({ command }));

    expect(frees).toEqual([true, false]);
  });

  it("explains mistakes in commands and inputs", async () => {
    const unlisted = defineTimer("unlisted", () => {});
    const definition = defineStateMachine({
      commands: {
        // @ts-expect-error The compiler refuses an async command too.
        later: async () => 1,
        set: () => ({ ids: new Set([1]) }),
        timer: (_input: void, { timers }) => timers.cancel(unlisted, "a"),
        bug: (input: { a?: { b: number } }) => (input.a as { b: number }).b,
        take: (_input: unknown) => 1,
      },
      queries: {},
    });
    const client = createTestCluster(definition).client as unknown as Record<
      "later" | "set" | "timer" | "bug" | "take",
      (input?: unknown) => Promise<unknown>
    >;

    await expect(client.later()).rejects.toThrow("the command later returned a promise");
    await expect(client.set()).rejects.toThrow("in the command set, result.ids is a Set");
    await expect(client.timer()).rejects.toThrow('"unlisted" must be listed in the timers');
    await expect(client.bug({})).rejects.toThrow("TypeError: Cannot read properties of undefined");
    await expect(client.take({ ids: new Map() })).rejects.toThrow("input.ids is a Map");
  });

  it.each([
    [{ commands: { close: () => 1 }, queries: {} }, "cannot be named close"],
    [{ commands: { add: 1 }, queries: {} }, "commands.add must be a function, found number"],
    [
      {
        commands: {
          add: validated(
            z.string(),
            since(2, (_input, { now }) => now),
          ),
        },
        queries: {},
      },
      "the command add exists since version 2, but the definition's version is 1",
    ],
    [{ commands: {} }, "queries must be an object with functions, found undefined"],
  ])("is refused: %j", (definition, text) => {
    expect(() => defineStateMachine(definition as never)).toThrow(text);
  });

  it("keeps the rows of its tables apart", async () => {
    const [jobs, jobs2] = [defineTable<number>("jobs"), defineTable<number>("jobs2")];
    const definition = defineStateMachine({
      commands: {
        fill(_input: void, { rows }) {
          for (const key of ["a", "b", "c"]) {
            jobs.put(rows, key, 1);
            jobs2.put(rows, key, 2);
          }
          return [
            [...jobs.entries(rows, { start: "b", reverse: true })],
            [...jobs.entries(rows, { end: "b" })],
          ];
        },
      },
      queries: {},
    });

    expect(JSON.stringify(await createTestCluster(definition).client.fill())).toBe(
      '[[["c",1],["b",1]],[["a",1]]]',
    );
    expect(() => defineTable("a/b")).toThrow("without a slash");
  });
});

describe("the test cluster", () => {
  it("runs each timer at its own time, and reports one that throws", async () => {
    const cluster = createTestCluster(bank, { now: 0 });
    await cluster.client.addLater({ account: "a", amount: 5, afterMs: 1000 });
    await cluster.client.addLater({ account: "b", amount: -5, afterMs: 3000 });

    await cluster.advance(999);
    expect(cluster.rows()).toEqual({});
    await cluster.advance(1);
    expect(cluster.rows("balances/")).toEqual({ "balances/a": 5 });
    await expect(cluster.advance(60_000)).rejects.toThrow(
      "the timer payment/b has failed: [OVERDRAWN] b has too little",
    );
    expect(cluster.now).toBe(3000);
  });

  it("has callers, idempotency keys and live queries", async () => {
    const cluster = createTestCluster(bank);
    const client = cluster.as("shop");
    const balances = client.watch.balance("a");
    expect((await balances.next()).value).toBeNull();

    await client.add({ account: "a", amount: 1 }, { idempotencyKey: "k" });
    await client.add({ account: "a", amount: 1 }, { idempotencyKey: "k" });
    await client.add({ account: "a", amount: 1 });

    expect((await balances.next()).value).toBe(2);
    expect([(await client.whoami()).caller, await client.query.whoami()]).toEqual(["shop", "shop"]);
    const next = balances.next();
    client.close();
    expect((await next).done).toBe(true);
  });

  it("finds commands that are not deterministic, but allows Date and Math.random", async () => {
    let calls = 0;
    const ids = ["a", "b", "c", "d"];
    const timer = defineTimer<number>("timer", () => {});
    const definition = defineStateMachine({
      trialRuns: false,
      timers: [timer],
      commands: {
        id: (_input: void, { rows }) => rows.put("id", String(ids.pop())),
        count: () => (calls += 1),
        wait: (_input: void, { timers }) => timers.set(timer, "a", { at: 0, input: (calls += 1) }),
        fine: (_input: void, { rows }) => rows.put("fine", [Date.now(), Math.random()]),
      },
      queries: {},
    });
    const cluster = createTestCluster(definition);

    await expect(cluster.client.id()).rejects.toThrow(NondeterminismError);
    await expect(cluster.client.id()).rejects.toThrow('after {"command":"id"}, the row "id" is "');
    await expect(cluster.client.count()).rejects.toThrow("the result is 1 on one member and 2");
    await expect(cluster.client.wait()).rejects.toThrow("its timers");
    await cluster.client.fine();
    expect(Object.keys(cluster.rows())).toEqual(["fine"]);
  });
});
