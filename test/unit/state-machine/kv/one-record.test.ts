import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { MemoryStateBatch } from "../../../../src/state-machine/memory-state-store.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const only = (key: string): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } => ({
  key: Buffer.from(key),
  rangeEnd: Buffer.alloc(0),
});

describe("a read of one key", () => {
  it("reads the store once, and not at all for a key that was written lately", async () => {
    const kv = new KvDriver();
    await kv.apply(put("written", "1"));
    kv.store.forget();

    expect(kv.shown(only("written"))).toEqual(["written=1@2/2/1"]);
    expect(kv.store.gets).toBe(0);

    kv.machine.installed(kv.index);
    kv.store.forget();
    expect(kv.shown(only("written"))).toEqual(["written=1@2/2/1"]);
    expect(kv.shown(only("written"))).toEqual(["written=1@2/2/1"]);
    expect(kv.store.gets).toBe(1);
  });

  it("has the latest record, whatever was read before", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"));
    expect(kv.shown(only("a"))).toEqual(["a=1@2/2/1"]);

    await kv.apply(put("a", "2"));
    expect(kv.shown(only("a"))).toEqual(["a=2@2/3/2"]);

    await kv.apply(remove("a"));
    expect(kv.range(only("a"))).toMatchObject({ kvs: [], count: 0, revision: 4 });
  });

  it("finds no key that went with its lease or with a large range", async () => {
    const kv = new KvDriver();
    await kv.apply({ type: "leaseGrant", id: 7, ttl: 60 });
    await kv.apply(put("leased", "1", { lease: 7 }), put("z", "1"));
    expect(kv.shown(only("leased"))).toHaveLength(1);

    await kv.apply({ type: "leaseRevoke", id: 7 });
    expect(kv.range(only("leased"))).toMatchObject({ kvs: [], count: 0 });

    const revision = kv.machine.revision();
    await kv.apply({
      type: "deleteLargeRange",
      key: Buffer.from("z"),
      rangeEnd: Buffer.from("zz"),
      counted: { revision, keys: 1 },
    });
    expect(kv.range(only("z"))).toMatchObject({ kvs: [], count: 0 });
  });

  it("never goes back to an older revision while a batch is written", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"));
    const batch = new MemoryStateBatch();
    await kv.machine.apply([{ index: 2, term: 1, data: encodeKvCommand(put("a", "2")) }], batch);
    kv.store.inner.commit(batch, 2);

    expect(kv.shown(only("a"))).toEqual(["a=2@2/3/2"]);
    kv.machine.applied(2);
    expect(kv.shown(only("a"))).toEqual(["a=2@2/3/2"]);
  });

  it("is refused for a key in memory too where the store has given up its state", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"));
    kv.store.view = (): never => {
      throw new Error("the state is missing");
    };

    expect(() => kv.range(only("a"))).toThrow("the state is missing");
  });

  it("is refused like any other where its record is too large", async () => {
    const kv = new KvDriver({ rangeBytesMax: 1000 });
    await kv.apply(put("large", "x".repeat(2000)));

    expect(kv.range(only("large"))).toMatchObject({
      kind: "rejected",
      code: "RESOURCE_EXHAUSTED",
    });
  });
});
