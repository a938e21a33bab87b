import { Buffer } from "node:buffer";
import { afterEach, describe, expect, it, vi } from "vitest";
import { hashState, openState } from "../../../src/core/state-hash.ts";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import type { SnapshotOptions } from "../../../src/state-machine/types.ts";
import { RocksDbStateView } from "../../../src/storage/state/rocksdb-state-view.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { eventually } from "../../support/eventually.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { ALL, put, remove, show } from "../../support/kv-driver.ts";

const signal = new AbortController().signal;
const PEER = { kind: "peer", formatVersion: FORMAT_VERSIONS.max } as const;
const KEYS = 40;
/** The record cache keeps records of this size, and value files take them. */
const VALUE_BYTES = 5000;

const stores: StoredKv[] = [];

afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all(stores.splice(0).map((store) => store.close()));
});

async function createStore(isNewest = true): Promise<StoredKv> {
  const store = await StoredKv.create({ isNewest });
  stores.push(store);
  return store;
}

function round(name: string, bytes = VALUE_BYTES): readonly KvCommand[] {
  return Array.from({ length: KEYS }, (_, number) =>
    put(`k${number}`, `${name}${number}.`.repeat(bytes).slice(0, bytes)),
  );
}

async function compact(store: StoredKv): Promise<void> {
  await store.done({ type: "compact", revision: store.machine.revision() });
  await store.sweep();
}

async function hashOf({ machine }: StoredKv): Promise<string> {
  return Buffer.from(await hashState(openState(machine, { signal }), { signal })).toString("hex");
}

async function list({ machine }: StoredKv, revision = 0): Promise<readonly string[] | string> {
  const found = await machine.rangeInTurns({ ...KV_RANGE_DEFAULTS, ...ALL, revision }, { signal });
  return found.kind === "rejected" ? found.message : found.kvs.map(show);
}

/** Leaves swept and unswept records, long chains, deleted keys and a compaction half done. */
async function writeHistory(store: StoredKv): Promise<void> {
  await store.apply(...round("a"), put("small", "1"));
  await compact(store);
  await store.apply(...round("b").slice(10), ...round("c").slice(20), remove("k3", "k4"));
  await store.apply(...round("d").map((_, number) => put("hot", `${number}`.repeat(number * 100))));
  await store.done({ type: "compact", revision: 50 });
}

const SENDERS: readonly { what: string; isNewest: boolean; reader?: SnapshotOptions["reader"] }[] =
  [
    { what: "a member of this release", isNewest: true, reader: PEER },
    { what: "an older release, which sends the first layout", isNewest: true },
    { what: "a member whose rows have the first layout", isNewest: false, reader: PEER },
  ];

describe.each(SENDERS)("a member that received a snapshot from $what", ({ isNewest, reader }) => {
  it("has the hash and the history of one that applied the log, then and later", async () => {
    const [sender, receiver, third] = [
      await createStore(isNewest),
      await createStore(),
      await createStore(),
    ];
    await writeHistory(sender);

    await receiver.install(sender, reader);

    // Release 0.3.0 computes this hash for the same commands.
    expect(await hashOf(sender)).toBe(
      "27c84c85c5fc41edbcb5c0762cfef5d0dc41118ff82f3f4805896510e5f914bc",
    );
    expect(await hashOf(receiver)).toBe(await hashOf(sender));
    // The later lists come from the record cache.
    for (const revision of [0, 0, 0, 0, 49, 50, 70, 100]) {
      expect(await list(receiver, revision)).toEqual(await list(sender, revision));
    }
    for (const store of [sender, receiver]) {
      await store.apply(...round("e").slice(5, 25), remove("k0"), { type: "sweep" });
    }
    await third.install(receiver, PEER);
    expect(await hashOf(receiver)).toBe(await hashOf(sender));
    expect(await hashOf(third)).toBe(await hashOf(sender));
  });

  it("keeps large values in value files, reads them only when asked, and frees them", async () => {
    const [sender, receiver] = [await createStore(isNewest), await createStore()];
    await sender.apply(...round("a"));
    await compact(sender);

    await receiver.install(sender, reader);

    const received = receiver.valueFiles();
    expect([...received.values()]).toEqual([KEYS * VALUE_BYTES]);
    const reads = vi.spyOn(ValueFiles.prototype, "readInto");
    for (const only of [{ countOnly: true }, { keysOnly: true }]) {
      const request = { ...KV_RANGE_DEFAULTS, ...ALL, ...only };
      expect(await receiver.machine.rangeInTurns(request, { signal })).toMatchObject({
        count: KEYS,
      });
    }
    await receiver.apply(remove("k0"), ...round("b", 10).slice(1));
    await compact(receiver);
    expect(reads).not.toHaveBeenCalled();
    await eventually(async () => {
      await receiver.reclaim();
      expect(receiver.valueFiles()).toEqual(new Map());
    });
  });
});

it("keeps history in value files, too", async () => {
  const [sender, receiver] = [await createStore(), await createStore()];
  await sender.apply(...round("a"), ...round("b", 10));

  for (const reader of [PEER, undefined]) {
    await receiver.install(sender, reader);

    expect([...receiver.valueFiles().values()]).toEqual([KEYS * VALUE_BYTES]);
    await sender.apply(put("next"));
  }
});

it("reads the history of many overwritten keys together, and skips that for a peer", async () => {
  const store = await createStore();
  const puts = Array.from({ length: 1000 }, (_, number) => put(`k${number}`, "v"));
  await store.apply(...puts, ...puts, ...puts);
  const spies = (["get", "scan", "getWrittenOnce"] as const).map((method) =>
    vi.spyOn(RocksDbStateView.prototype, method),
  );
  const countReads = async (reader: NonNullable<SnapshotOptions["reader"]>): Promise<number> => {
    vi.clearAllMocks();
    const chunks = store.machine.createSnapshot({ chunkBytesMax: 65_536, signal, reader });
    await hashState(chunks, { signal });
    return spies.reduce((calls, spy) => calls + spy.mock.calls.length, 0);
  };

  expect(await countReads({ kind: "client" })).toBeLessThan(120);
  expect(await countReads(PEER)).toBeLessThan(20);
});
