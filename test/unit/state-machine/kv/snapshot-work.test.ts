import { describe, expect, it } from "vitest";
import { hashState, openState } from "../../../../src/core/state-hash.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { stageSnapshot } from "../../../../src/state-machine/kv/snapshots/snapshot-reader.ts";
import type { SnapshotOptions } from "../../../../src/state-machine/types.ts";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const signal = new AbortController().signal;
/** So large that no chunk becomes full: each one is sent only to keep the reader waiting. */
const chunkBytesMax: number = 16 * 1024 * 1024;
/** The 32 steps between two chunks read up to 256 rows each, and one more may look ahead. */
const ROWS_PER_CHUNK_MAX: number = 33 * 256;
const COUNT = 4500;

const READERS: readonly NonNullable<SnapshotOptions["reader"]>[] = [
  { kind: "client" },
  { kind: "peer", formatVersion: FORMAT_VERSIONS.max },
];

function puts(keyOf: (number: number) => string, count = COUNT): readonly KvCommand[] {
  return Array.from({ length: count }, (_, number) => put(keyOf(number), "v"));
}

const distinct = puts((number) => `k${String(number).padStart(6, "0")}`);
/** These keys take more memory than a snapshot spends on remembering overwritten keys. */
const long = puts((number) => `${String(number).padStart(6, "0")}${"k".repeat(900)}`);

const STATES: Readonly<Record<string, readonly KvCommand[]>> = {
  "keys that were written once": distinct,
  "more overwritten keys than it remembers": [...long, ...long],
  "one key with a long history": puts(() => "k", 2 * COUNT),
  "keys that were deleted together": [...distinct, remove("k", "l")],
  "a compaction that is not swept yet": [
    ...distinct,
    ...distinct,
    { type: "compact", revision: 2 * COUNT },
    { type: "sweep" },
  ],
};

async function storeAfter(commands: readonly KvCommand[], isOnce = true): Promise<KvDriver> {
  const kv = new KvDriver({ mayStoreOnce: () => isOnce }, { yieldToIo: () => Promise.resolve() });
  const results = await kv.apply(...commands);
  expect(results.filter(({ kind }) => kind !== "applied")).toEqual([]);
  return kv;
}

function hashOf({ machine }: KvDriver): Promise<Uint8Array> {
  return hashState(openState(machine, { signal }), { signal });
}

describe("the work of a snapshot", () => {
  it.each(Object.entries(STATES))("is limited between two chunks, for %s", async (_, commands) => {
    const kv = await storeAfter(commands);

    for (const reader of READERS) {
      const reads: number[] = [];
      async function* counted(): AsyncGenerator<Uint8Array> {
        kv.store.forget();
        for await (const chunk of kv.machine.createSnapshot({ chunkBytesMax, signal, reader })) {
          reads.push(kv.store.rowsScanned + kv.store.gets);
          kv.store.forget();
          yield chunk;
        }
      }
      await stageSnapshot(counted(), { write: () => Promise.resolve() });

      expect(Math.max(...reads)).toBeLessThanOrEqual(ROWS_PER_CHUNK_MAX);
      expect(reads.reduce((sum, rows) => sum + rows)).toBeGreaterThan(ROWS_PER_CHUNK_MAX);
    }
    expect(await hashOf(kv)).toEqual(await hashOf(await storeAfter(commands, false)));
  });

  it("includes no lookup for a key that was written once", async () => {
    const kv = await storeAfter(distinct);
    kv.store.forget();

    await hashOf(kv);

    expect(kv.store.scans + kv.store.gets).toBeLessThan(COUNT / 50);
  });
});
