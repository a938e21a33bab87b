import { describe, expect, it } from "vitest";
import {
  type Context,
  defineStateMachine,
  defineTable,
  type ReadContext,
  since,
} from "../../../src/define/index.ts";
import { createTestCluster, NondeterminismError } from "../../../src/testing/index.ts";

type User = { email: string };
const plain = defineTable<User>("users");
const users = plain.indexed({ byEmail: { on: ["email"], unique: true } });
const add = (email: string, { rows, index }: Context): void => plain.put(rows, index, { email });
const previous = defineStateMachine({ commands: { add }, queries: {} });
const next = defineStateMachine({
  version: 2,
  oldestVersion: 1,
  tables: [users],
  commands: {
    add(email: string, context) {
      context.log("adding", { email });
      // This is wrong for the old version, which stores the address as it is.
      users.put(context.rows, context.index, { email: email.toLowerCase() });
    },
    guarded: since(2, (_input: void) => 1),
    unguarded: () => 1,
  },
  queries: { find: (email: string, { rows }) => users.byEmail.first(rows, { where: { email } }) },
});

describe("a test cluster with the previous module", () => {
  it("reports the commands that the two apply differently, until the switch", async () => {
    const cluster = createTestCluster(next, { previous });
    await cluster.client.add("ann");

    await expect(cluster.client.add("Bob")).rejects.toThrow(
      /"Bob".* is {"email":"bob"} with the new module and {"email":"Bob"} with the previous one/,
    );
    await expect(cluster.client.unguarded()).rejects.toThrow(NondeterminismError);
    await expect(cluster.client.guarded()).rejects.toMatchObject({ code: "UNIMPLEMENTED" });
    await cluster.upgrade();
    await cluster.client.add("Bob");
    await expect(cluster.client.add("ANN")).rejects.toMatchObject({ code: "NOT_UNIQUE" });
    expect(cluster.logs[0]).toEqual({ message: "adding", fields: { email: "ann" } });
  });

  it("builds new indexes, and names the rows that violate one", async () => {
    const [good, bad] = [
      createTestCluster(next, { previous }),
      createTestCluster(next, { previous }),
    ];
    for (let at = 0; at < 600; at += 1) {
      await good.client.add(`user ${at}`);
    }
    await Promise.all([bad.client.add("ann"), bad.client.add("ann"), good.upgrade()]);

    expect(await good.client.query.find("user 599")).toMatchObject({ key: "601" });
    await expect(bad.upgrade()).rejects.toThrow('the rows "2" and "3" have the same email');
  });

  it("refuses other indexes at the same version", () => {
    const same = defineStateMachine({ tables: [users], commands: { add }, queries: {} });

    expect(() => createTestCluster(same, { previous })).toThrow("version must be at least 2");
  });

  it("refuses a version that still declares an index, but no longer lists its table", () => {
    const unlisted = plain.indexed({ byEmail: { on: ["email"], unique: true } });
    const queries = { find: (_: void, { rows }: ReadContext) => unlisted.byEmail.first(rows) };
    const third = defineStateMachine({ version: 3, previous: next, commands: { add }, queries });

    expect(() => createTestCluster(third, { previous: next })).toThrow(
      "the index users.byEmail would have no effect",
    );
  });
});

describe("a test cluster", () => {
  const definition = defineStateMachine({
    commands: {
      length: (text: string) => text.length,
      unlisted: (email: string, { rows }) => users.put(rows, 1, { email }),
    },
    queries: {
      repeat: (count: number) => "a".repeat(count),
      echo: (text: string) => text,
      endless() {
        for (;;);
      },
    },
  });

  it("enforces the limits of a member", async () => {
    const { client } = createTestCluster(definition);
    const other = createTestCluster(definition, {
      limits: { requestBytes: 4_000_000, memoryMiB: 256, querySeconds: 0 },
    }).client;
    const hurried = createTestCluster(definition, { limits: { querySeconds: 0.05 } }).client;
    const large = "a".repeat(3_000_000);

    await expect(client.length(large)).rejects.toThrow("at most 1572864 bytes");
    expect(await other.length(large)).toBe(large.length);
    await expect(other.query.repeat(7_000_000)).rejects.toThrow("more than 6291456 bytes");
    await expect(client.query.repeat(46_000_000)).rejects.toThrow("more than 45088768 bytes");
    await expect(client.watch.echo("a".repeat(17_000)).next()).rejects.toThrow("at most 16384");
    await expect(hurried.query.endless()).rejects.toThrow("took longer than 0.05 s");
  });

  it("reports a table whose indexes the definition does not list", async () => {
    await expect(createTestCluster(definition).client.unlisted("ann")).rejects.toThrow(
      /missing from the tables .*: users.byEmail/,
    );
  });
});
