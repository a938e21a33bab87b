import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../src/state-machine/kv/commands/query.ts";
import { latestKey } from "../../../src/state-machine/kv/rows/layout.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { put, remove } from "../../support/kv-driver.ts";

/**
 * Each store has a few keys below a/, then many below b/, and a few below c/. The states differ in
 * what happened to those below b/. RocksDB does not count its steps for us, so the work is measured
 * as CPU time: a cost that depends on the store is about ten times as high in the larger one.
 */
const SMALL = 1200;
const LARGE = 10 * SMALL;
const NEIGHBOURS = 5;
const GROWTH_MAX = 3;
/** The time of a short operation also varies with things such as the number of RocksDB's files. */
const SLACK_MICROSECONDS = 300;
const REPEATS = 10;
/** Other threads and the garbage collector only ever add time, so the best round counts. */
const ROUNDS_MAX = 12;
/** The snapshot of a compacted store is a short operation, so it is repeated about as often. */
const SNAPSHOT_BYTES_MIN = 4096;

const NEIGHBOUR_LEASE = 1;
const BULK_LEASE = 2;
const SHORT_LEASE = 3;
const { signal } = new AbortController();

type State = "fresh" | "overwritten" | "deleted" | "expired" | "compacted";
const STATES: readonly State[] = ["fresh", "overwritten", "deleted", "expired", "compacted"];

function prefix(name: string): Pick<KvRangeRequest, "key" | "rangeEnd"> {
  return { key: Buffer.from(`${name}/`), rangeEnd: Buffer.from(`${name}0`) };
}

function puts(name: string, count: number, lease = 0): readonly KvCommand[] {
  return Array.from({ length: count }, (_, at) => put(`${name}/${100_000 + at}`, "v", { lease }));
}

async function compact(kv: StoredKv): Promise<void> {
  await kv.done({ type: "compact", revision: kv.machine.revision() });
  await kv.sweep();
}

async function createStore(state: State, keys: number): Promise<StoredKv> {
  const kv = await StoredKv.create({ isNewest: true });
  await kv.apply(
    { type: "leaseGrant", id: NEIGHBOUR_LEASE, ttl: 60 },
    { type: "leaseGrant", id: BULK_LEASE, ttl: 60 },
    ...puts("a", NEIGHBOURS, NEIGHBOUR_LEASE),
    ...puts("c", NEIGHBOURS),
    ...puts("b", keys, state === "expired" ? BULK_LEASE : 0),
  );
  if (state === "overwritten") {
    await kv.apply(...puts("b", keys));
  } else if (state === "expired") {
    await kv.done({ type: "leaseExpire", term: 1, leases: [{ id: BULK_LEASE, number: 2 }] });
  } else if (state !== "fresh") {
    const counted = { revision: kv.machine.revision(), keys };
    await kv.done({ type: "deleteLargeRange", ...prefix("b"), counted });
  }
  await (state === "compacted" ? compact(kv) : kv.sweep());
  // The revision before this put is the older one that some operations read.
  await kv.done(put("last"));
  while (kv.machine.countKeys()) {
    // A member does this in the background.
  }
  return kv;
}

function range(
  kv: StoredKv,
  request: Partial<KvRangeRequest> & Pick<KvRangeRequest, "key">,
): number {
  const result = kv.machine.range({ ...KV_RANGE_DEFAULTS, ...request });
  if (result.kind === "rejected") {
    throw new Error(result.message);
  }
  return result.count;
}

function rowsOf(name: string): { readonly start: Uint8Array; readonly end: Uint8Array } {
  const { key, rangeEnd } = prefix(name);
  return { start: latestKey(key), end: latestKey(rangeEnd) };
}

/** Their results have the same size in both stores. */
const SHORT_OPERATIONS: Readonly<Record<string, (kv: StoredKv) => Promise<unknown> | number>> = {
  "a get of a missing key": (kv) => range(kv, { key: Buffer.from("a/missing") }),
  "a list of the keys before": (kv) => range(kv, prefix("a")),
  "a count of the keys before": (kv) => range(kv, { ...prefix("a"), countOnly: true }),
  "a count of the many keys": (kv) => range(kv, { ...prefix("b"), countOnly: true }),
  "a list at an older revision": (kv) =>
    range(kv, { ...prefix("a"), revision: kv.machine.revision() - 1 }),
  "a list of a lease's keys": (kv) =>
    kv.machine.readLeaseKeys(NEIGHBOUR_LEASE, { signal, take: () => undefined }),
  "scans in both directions": (kv) => {
    const view = kv.view();
    const rows = [
      ...view.scan({ ...rowsOf("a"), limit: 100 }),
      ...view.scan({ ...rowsOf("c"), limit: 100, reverse: true }),
    ];
    view.close();
    expect(rows).toHaveLength(2 * NEIGHBOURS);
    return rows.length;
  },
  "a deletion of an empty range": (kv) => kv.done(remove("a/x", "a/y")),
  "a transaction that reads the first of the many keys": (kv) =>
    kv.done({
      type: "txn",
      compares: [],
      success: [
        put("last"),
        { type: "range", request: { ...KV_RANGE_DEFAULTS, ...prefix("b"), limit: 1 } },
      ],
      failure: [],
    }),
  "a lease from its grant to its end": async (kv) => {
    await kv.done({ type: "leaseGrant", id: SHORT_LEASE, ttl: 60 });
    await kv.done({ type: "leaseRevoke", id: SHORT_LEASE });
  },
  "reads of an old view after their ranges were written": async (kv) => {
    const view = kv.view();
    await kv.apply(put("a/new"), put("c/0"));
    expect(view.get(latestKey(Buffer.from("a/new")))).toBeNull();
    expect(view.scan({ ...rowsOf("a"), limit: 100 })).toHaveLength(NEIGHBOURS);
    expect(view.scan({ ...rowsOf("c"), limit: 100, reverse: true })).toHaveLength(NEIGHBOURS);
    view.close();
    await kv.apply(remove("a/new"), remove("c/0"));
  },
};

/** Returns the size of the snapshot, which is read while other keys are written. */
async function snapshotBytes(kv: StoredKv): Promise<number> {
  let bytes = 0;
  for await (const chunk of kv.machine.createSnapshot({ chunkBytesMax: 64 * 1024, signal })) {
    bytes += chunk.length;
    await kv.done(put("last"));
  }
  return bytes;
}

async function cpuMicroseconds(run: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

describe.each(STATES)("the work in a store whose many keys are %s", (state) => {
  let small: StoredKv;
  let large: StoredKv;

  beforeAll(async () => {
    small = await createStore(state, SMALL);
    large = await createStore(state, LARGE);
  });

  afterAll(async () => {
    await small.close();
    await large.close();
  });

  /** `measure` returns a cost that should be the same in both stores. */
  async function expectNoGrowth(
    measure: (kv: StoredKv) => Promise<number>,
    { slack, roundsMax }: { readonly slack: number; readonly roundsMax: number },
  ): Promise<void> {
    // The first run also compiles the code, which would make the small store look expensive.
    await measure(small);
    let [smallCost, largeCost] = [await measure(small), Number.POSITIVE_INFINITY];
    for (
      let round = 0;
      round < roundsMax && largeCost > GROWTH_MAX * smallCost + slack;
      round += 1
    ) {
      smallCost = Math.min(smallCost, await measure(small));
      largeCost = Math.min(largeCost, await measure(large));
    }
    expect(largeCost).toBeLessThanOrEqual(GROWTH_MAX * smallCost + slack);
  }

  it.each(Object.entries(SHORT_OPERATIONS))("does not grow for %s", async (_name, operation) => {
    const measure = async (kv: StoredKv): Promise<number> => {
      const total = await cpuMicroseconds(async () => {
        for (let repeat = 0; repeat < REPEATS; repeat += 1) {
          await operation(kv);
        }
      });
      return total / REPEATS;
    };
    await expectNoGrowth(measure, { slack: SLACK_MICROSECONDS, roundsMax: ROUNDS_MAX });
  });

  it("grows no faster than the size of a snapshot", async () => {
    const measure = async (kv: StoredKv): Promise<number> => {
      let bytes = 0;
      const total = await cpuMicroseconds(async () => {
        while (bytes < SNAPSHOT_BYTES_MIN) {
          bytes += await snapshotBytes(kv);
        }
      });
      return total / bytes;
    };
    await expectNoGrowth(measure, { slack: 0, roundsMax: ROUNDS_MAX });
  });

  it("does not grow for a sweep of a few changes", async () => {
    await compact(small);
    await compact(large);
    const measure = (kv: StoredKv): Promise<number> =>
      cpuMicroseconds(async () => {
        await kv.apply(put("a/swept"), remove("a/swept"));
        await compact(kv);
      });
    await expectNoGrowth(measure, { slack: SLACK_MICROSECONDS, roundsMax: ROUNDS_MAX });
  });
});
