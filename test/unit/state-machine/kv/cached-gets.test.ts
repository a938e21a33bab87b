import { beforeEach, describe, expect, it, vi } from "vitest";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { MemoryStateBatch } from "../../../../src/state-machine/memory-state-store.ts";
import { KvDriver, put, show } from "../../../support/kv-driver.ts";

describe("a get of a cached key", () => {
  let driver: KvDriver;
  const get = (): readonly string[] => {
    const { result } = driver.machine.get({ ...KV_RANGE_DEFAULTS, key: Buffer.from("a") });
    return result.kind === "range" ? result.kvs.map(show) : [result.message];
  };

  beforeEach(async () => {
    driver = new KvDriver();
    await driver.applyBytes([encodeKvCommand(put("a", "old"))]);
  });

  it("opens no view of the store", () => {
    const { views } = driver.store;

    expect(get()).toEqual(["a=old@2/2/1"]);
    expect(driver.store.views).toBe(views);
  });

  it("sees a batch that the writer thread has stored but not reported yet, as a list would", async () => {
    const batch = new MemoryStateBatch();
    const data = encodeKvCommand(put("a", "new"));
    await driver.machine.apply([{ index: 2, term: 1, data }], batch);
    driver.store.inner.commit(batch, 2);
    vi.spyOn(driver.store, "appliedIndex").mockReturnValue(1);

    expect(get()).toEqual(["a=new@2/3/2"]);
  });

  it("sees rows that have replaced the machine's state, as those of a snapshot do", async () => {
    await new KvDriver({}, { before: driver }).applyBytes([encodeKvCommand(put("a", "new"))]);

    expect(get()).toEqual(["a=new@2/3/2"]);
  });
});
