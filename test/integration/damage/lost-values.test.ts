import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { CLUSTER } from "../../../src/model/caller.ts";
import { encodeCalled, encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { NO_LIMITS } from "../../../src/state-machine/kv/commands/managed-change.ts";
import type {
  KvCommand,
  KvCompare,
  KvTxnCommand,
  KvTxnOperation,
} from "../../../src/state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../src/state-machine/kv/commands/query.ts";
import {
  CENSUS_START,
  type CensusPosition,
  censusStep,
} from "../../../src/state-machine/kv/counting/census.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { isInKeyOrder } from "../../../src/state-machine/kv/reading/range.ts";
import { keyBounds } from "../../../src/state-machine/kv/rows/key-bounds.ts";
import { decodeHead, decodeRecord } from "../../../src/state-machine/kv/rows/stored-record.ts";
import type { StateStore } from "../../../src/state-machine/types.ts";
import { isValueDamaged } from "../../../src/storage/values/damage-reports.ts";
import { hex, KvDriver, put, remove } from "../../support/kv-driver.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { valueOf } from "./damage-probe.ts";

const { signal } = new AbortController();
const LEASE = 7;
const DAMAGED = "the value is damaged";

const bytes = (text: string): Buffer => Buffer.from(text);
const large = (key: string, name: string, lease = 0): KvCommand => ({
  ...put(key, "", { lease }),
  value: valueOf(name),
});
const called = (command: KvCommand): Uint8Array => encodeCalled(CLUSTER, encodeKvCommand(command));

const TENANT: KvCommand = {
  type: "auth",
  change: {
    type: "putUser",
    name: "blue",
    declaration: {
      access: { kind: "tenant", prefix: "a/" },
      limits: NO_LIMITS,
      acceptsCertificates: false,
      notBeforeSeconds: 0,
      revocation: "",
      command: "",
    },
    hash: null,
    overlapUntilSeconds: 0,
    secret: 1,
  },
};

/** The writes get the revisions from 2 to 11. */
const HISTORY: readonly KvCommand[] = [
  { type: "leaseGrant", id: LEASE, ttl: 60 },
  large("a/first", "first"),
  large("a/lost", "lost", LEASE),
  { type: "compact", revision: 3 },
  { type: "sweep" },
  large("a/old", "old 4"),
  large("a/old", "old 5"),
  large("a/old", "old 6"),
  large("a/removed", "removed"),
  remove("a/removed"),
  put("a/small", "s"),
  put("b/medium", "m".repeat(1000)),
  large("b/neighbour", "neighbour"),
];
const LOST_VALUES = [
  { name: "lost", key: bytes("a/lost"), modRevision: 3 },
  { name: "old 5", key: bytes("a/old"), modRevision: 5 },
  { name: "removed", key: bytes("a/removed"), modRevision: 7 },
];

type Keys = Pick<KvRangeRequest, "key" | "rangeEnd">;
const keys = (key: string, end = ""): Keys => ({ key: bytes(key), rangeEnd: bytes(end) });
const [LOST, OLD, PREFIX] = [keys("a/lost"), keys("a/old"), keys("a/", "a0")];
const WRITE = put("other", "1");

function get(request: Keys & Partial<KvRangeRequest>): KvTxnOperation {
  return { type: "range", request: { ...KV_RANGE_DEFAULTS, ...request } };
}

function txn(...success: readonly KvTxnOperation[]): KvTxnCommand {
  return { type: "txn", compares: [], success, failure: [] };
}

function when(range: Keys, operand: KvCompare["operand"], branches = {}): KvTxnCommand {
  return { ...txn(WRITE), compares: [{ ...range, result: "equal", operand }], ...branches };
}

/**
 * An operation "needs" a lost value, "avoids" all of them, or "risks" one: it avoids them now, but
 * would need one if other keys changed before it is applied.
 */
type Use = "needs" | "avoids" | "risks";

const RANGES: readonly (readonly [string, Use, Keys & Partial<KvRangeRequest>])[] = [
  ["a get", "needs", LOST],
  ["a list", "needs", PREFIX],
  ["a count of the key", "avoids", { ...LOST, countOnly: true }],
  ["a count of the range", "avoids", { ...PREFIX, countOnly: true }],
  ["a get of only the key", "avoids", { ...LOST, keysOnly: true }],
  ["a list of keys", "avoids", { ...PREFIX, keysOnly: true }],
  ["a sorted list of keys", "avoids", { ...PREFIX, keysOnly: true, sortTarget: "create" }],
  ["a list of keys by value", "needs", { ...PREFIX, keysOnly: true, sortTarget: "value" }],
  ["a list before the key", "avoids", keys("a/", "a/lost")],
  ["a list of another prefix", "avoids", keys("b/", "b0")],
  ["a limit that ends before the key", "risks", { ...PREFIX, limit: 1 }],
  ["a limit that includes the key", "needs", { ...PREFIX, limit: 2 }],
  ["the newest keys", "risks", { ...PREFIX, sortTarget: "mod", sortOrder: "descend", limit: 2 }],
  ["a mod filter that omits the key", "avoids", { ...PREFIX, minModRevision: 4 }],
  ["a create filter that omits the key", "avoids", { ...PREFIX, maxCreateRevision: 2 }],
  ["a filter that includes the key", "needs", { ...PREFIX, maxModRevision: 3 }],
  ["a filtered get", "avoids", { ...LOST, minModRevision: 4 }],
  ["a filtered sort by value", "avoids", { ...PREFIX, minModRevision: 4, sortTarget: "value" }],
  ["a get of a later version", "avoids", OLD],
  ["a get of an earlier version", "avoids", { ...OLD, revision: 4 }],
  ["a get of the lost version", "needs", { ...OLD, revision: 5 }],
  ["a get of a deleted value", "needs", { ...keys("a/removed"), revision: 7 }],
  ["a get before the creation", "avoids", { ...keys("a/removed"), revision: 6 }],
  ["a get at a compacted revision", "avoids", { ...LOST, revision: 2 }],
  ["a past list", "needs", { ...PREFIX, revision: 4 }],
  ["a past list of intact versions", "avoids", { ...keys("a/o", "b"), revision: 4 }],
  ["a past list of keys", "avoids", { ...PREFIX, revision: 5, keysOnly: true }],
  ["a past count of the key", "avoids", { ...OLD, revision: 5, countOnly: true }],
  ["a past count of the range", "avoids", { ...PREFIX, revision: 7, countOnly: true }],
  ["a past page", "risks", { ...PREFIX, revision: 5, limit: 1 }],
  ["a filtered past list", "avoids", { ...PREFIX, revision: 6, minModRevision: 4 }],
];

const deleteLarge = (revision: number, count: number): KvCommand => ({
  type: "deleteLargeRange",
  ...PREFIX,
  counted: { revision, keys: count },
});
const MOD_3 = { target: "mod", number: 3 } as const;
const MOD_4 = { target: "mod", number: 4 } as const;
const VALUE = { target: "value", value: bytes("x") } as const;
const UPDATE = { success: [put("a/lost", "new")], failure: [get(LOST)] };

const COMMANDS: readonly (readonly [string, Use, KvCommand])[] = [
  ...RANGES.map(
    ([name, use, range]) => [`a write and ${name}`, use, txn(WRITE, get(range))] as const,
  ),
  ["an overwrite", "avoids", put("a/lost", "new")],
  ["an overwrite that keeps the lease", "avoids", put("a/lost", "new", { ignoreLease: true })],
  ["a put with prev_kv", "needs", put("a/lost", "new", { prevKv: true })],
  ["a put with ignore_value", "needs", put("a/lost", "", { ignoreValue: true })],
  ["a put with prev_kv over a later version", "avoids", put("a/old", "new", { prevKv: true })],
  ["a deletion of the key", "avoids", remove("a/lost")],
  ["a deletion of the range", "avoids", remove("a/", "a0")],
  ["a deletion with prev_kv", "needs", remove("a/", "a0", true)],
  ["a deletion with prev_kv beside the key", "avoids", remove("a/m", "c", true)],
  ["a large deletion that was counted earlier", "avoids", deleteLarge(5, 3)],
  ["a revocation", "avoids", { type: "leaseRevoke", id: LEASE }],
  ["an expiry", "avoids", { type: "leaseExpire", term: 1, leases: [{ id: LEASE, number: 1 }] }],
  ...(["version", "create", "mod", "lease"] as const).flatMap((target) => [
    [`a ${target} compare of the key`, "avoids", when(LOST, { target, number: 1 })] as const,
    [`a ${target} compare of the range`, "avoids", when(PREFIX, { target, number: 1 })] as const,
  ]),
  ["a value compare of the key", "needs", when(LOST, VALUE)],
  ["a value compare that fails before the key", "risks", when(PREFIX, VALUE)],
  ["a value compare beside the key", "avoids", when(keys("a/m", "c"), VALUE)],
  ["an update that succeeds", "avoids", when(LOST, MOD_3, UPDATE)],
  ["an update that fails and gets the key", "needs", when(LOST, MOD_4, UPDATE)],
  ["a get in a branch that another key rules out", "risks", when(OLD, MOD_4, txnOf(get(LOST)))],
  ["a get after an overwrite", "avoids", txn(put("a/lost", "new"), get(LOST))],
  ["a list after a deletion", "avoids", txn(remove("a/lost"), get(PREFIX))],
  ["a get before an overwrite", "needs", txn(get(LOST), put("a/lost", "new"))],
  ["a past get after an overwrite", "needs", txn(put("a/lost"), get({ ...LOST, revision: 9 }))],
  ["a nested compare after an overwrite", "needs", txn(put("a/lost"), when(LOST, VALUE))],
];

function txnOf(operation: KvTxnOperation): Pick<KvTxnCommand, "success" | "failure"> {
  return { success: [operation], failure: [WRITE] };
}

/** Returns a result in a form that is cheap to compare, or `DAMAGED`. */
async function outcome(run: () => unknown): Promise<string> {
  try {
    return JSON.stringify([await run()], function (this: Record<string, unknown>, key, value) {
      const original = this[key];
      return original instanceof Uint8Array ? hex(original) : value;
    });
  } catch (error) {
    if (isValueDamaged(error)) {
      return DAMAGED;
    }
    throw error;
  }
}

/** A store with three lost values, and an intact twin in memory that has the expected results. */
class Stores {
  readonly damaged: StoredKv;
  readonly intact = new KvDriver();

  private constructor(damaged: StoredKv) {
    this.damaged = damaged;
  }

  static async create(isReceived: boolean, history = HISTORY): Promise<Stores> {
    const stores = new Stores(await StoredKv.create({ isNewest: true }));
    await stores.intact.applyBytes(history.map(called));
    if (isReceived) {
      const sender = await StoredKv.create();
      await sender.applyBytes(...history.map(called));
      await stores.damaged.install(sender);
      await sender.close();
    } else {
      await stores.damaged.applyBytes(...history.map(called));
    }
    for (const { name } of LOST_VALUES) {
      await stores.damaged.damage(valueOf(name));
    }
    return stores;
  }

  /** Returns a new state machine with empty caches, whose batches are never written. */
  machine(): KvStateMachine {
    const store: StateStore = { view: () => this.damaged.view() };
    const repairs = {
      whenRepaired: () => null,
      observe: () => new DisposableStack(),
      unrepairedValues: () => LOST_VALUES,
    };
    const options = { mayStoreOnce: () => true };
    return new KvStateMachine(options, { store, repairs });
  }

  /** Expects that `run` fails if it needs a lost value, and otherwise is not affected by them. */
  async expect(use: Use, run: (machine: KvStateMachine) => unknown): Promise<void> {
    const twin = new KvStateMachine({}, { store: this.intact.store });
    const expected = use === "needs" ? DAMAGED : await outcome(() => run(twin));
    expect(await outcome(() => run(this.machine()))).toBe(expected);
  }

  async apply(...commands: readonly KvCommand[]): Promise<void> {
    const { results } = await this.intact.applyBytes(commands.map(called));
    expect(results.map(({ kind }) => kind)).not.toContain("rejected");
    const applied = await outcome(() => this.damaged.applyBytes(...commands.map(called)));
    expect(applied).toBe(await outcome(() => results));
  }
}

function tryApply(machine: KvStateMachine, command: KvCommand): Promise<unknown> {
  return machine.apply([{ index: 100, term: 1, data: called(command) }], { write: () => {} });
}

async function joined<Item>(pages: AsyncIterable<readonly Item[]>): Promise<readonly Item[]> {
  const items: Item[] = [];
  for await (const page of pages) {
    items.push(...page);
  }
  return items;
}

/** Reads a range in pages, one record beyond its limit, as `RangeStream` does. */
async function stream(machine: KvStateMachine, request: KvRangeRequest): Promise<unknown> {
  const range = await machine.openRange(request, { signal });
  try {
    const { limit } = request;
    const heads = await joined(range.heads(0));
    const records = await joined(range.pages(limit > 0 ? limit + 1 : 0));
    return [range.count, heads, records.length, records.slice(0, limit > 0 ? limit : undefined)];
  } finally {
    range.close();
  }
}

/** Returns what a watch that catches up would send for the change at this revision. */
function event(machine: KvStateMachine, revision: number, withPrevious: boolean): unknown {
  return machine.readChanges((reader) => {
    const { changes } = reader.read({ from: { revision, sub: 0 }, end: { revision: 12, sub: 0 } });
    const { record, previous } = reader.records(changes[0]!, { withPrevious })!;
    const shown = withPrevious ? decodeRecord : (head: Uint8Array) => decodeHead(head).modRevision;
    return [record && decodeRecord(record), previous && shown(previous)];
  });
}

function census(machine: KvStateMachine): number {
  let total = 0;
  for (let next: CensusPosition | null = CENSUS_START; next !== null;) {
    const position: CensusPosition = next;
    next = machine.readRows((source) =>
      censusStep(position, { ...source, ...source.past() }, (_key, size) => void (total += size)),
    );
  }
  return total;
}

const READS: readonly (readonly [string, Use, (machine: KvStateMachine) => unknown])[] = [
  ["a watch of the lost put", "needs", (machine) => event(machine, 5, false)],
  ["a watch of the next put", "avoids", (machine) => event(machine, 6, false)],
  ["a watch of the next put with prev_kv", "needs", (machine) => event(machine, 6, true)],
  ["a watch of the deletion", "avoids", (machine) => event(machine, 8, false)],
  ["a watch of the deletion with prev_kv", "needs", (machine) => event(machine, 8, true)],
  ["a watch of an earlier put with prev_kv", "avoids", (machine) => event(machine, 4, true)],
  ["the census of prefixes", "avoids", census],
  ["the size of the value", "avoids", (machine) => machine.valueBytes(LOST.key)],
  ["a copy of an earlier version", "avoids", (kv) => kv.findValue({ ...OLD, modRevision: 4 })],
  ["a hash", "needs", (machine) => machine.hashInTurns(0, { signal })],
  [
    "the keys of the lease",
    "avoids",
    async (machine) => {
      const found: string[] = [];
      const take = (page: readonly Uint8Array[]): void => void found.push(...page.map(hex));
      await machine.readLeaseKeys(LEASE, { signal, take });
      return found;
    },
  ],
  [
    "the cost estimate of a transaction",
    "avoids",
    (machine) => machine.whyNotReadAtOnce(txn(WRITE, get(PREFIX)), { signal }),
  ],
];

const anyKeys = fc.constantFrom(LOST, OLD, PREFIX, keys("a/first"), keys("a/m", "c"));
const anyKey = fc.constantFrom("a/first", "a/lost", "a/old");
const anyCompare: fc.Arbitrary<KvCompare> = fc
  .tuple(anyKeys, fc.constantFrom(MOD_3, MOD_4, VALUE), fc.constantFrom("equal", "notEqual"))
  .map(([range, operand, result]) => ({ ...range, operand, result }));
const anyOptions = fc.record(
  {
    revision: fc.integer({ min: 3, max: 12 }),
    limit: fc.constant(1),
    keysOnly: fc.constant(true),
    countOnly: fc.constant(true),
    minModRevision: fc.constantFrom(4, 6),
    sortTarget: fc.constantFrom("value", "mod"),
  },
  { requiredKeys: [] },
);
const anySimple: fc.Arbitrary<KvTxnOperation> = fc.oneof(
  fc.tuple(anyKey, fc.boolean()).map(([key, prevKv]) => put(key, "new", { prevKv })),
  fc.tuple(anyKeys, fc.boolean()).map(([range, prevKv]) => ({ ...remove(""), ...range, prevKv })),
  fc.tuple(anyKeys, anyOptions).map(([range, options]) => get({ ...range, ...options })),
);
const anyTxnOf = (operation: fc.Arbitrary<KvTxnOperation>): fc.Arbitrary<KvTxnCommand> =>
  fc.record({
    type: fc.constant("txn"),
    compares: fc.array(anyCompare, { maxLength: 2 }),
    success: fc.array(operation, { maxLength: 3 }),
    failure: fc.array(operation, { maxLength: 2 }),
  });
const anyTxn = anyTxnOf(fc.oneof(anySimple, anySimple, anyTxnOf(anySimple)));

describe.each([
  ["has applied the log", false],
  ["has received a snapshot in the first layout", true],
])("lost values on a member that %s", (_origin, isReceived) => {
  let stores: Stores;
  beforeAll(async () => {
    stores = await Stores.create(isReceived);
  });
  afterAll(() => stores.damaged.close());

  async function createOwn(history = HISTORY): Promise<Stores> {
    const own = await Stores.create(isReceived, history);
    onTestFinished(() => own.damaged.close());
    return own;
  }

  it.each(RANGES)("%s %s one", async (_name, use, range) => {
    const request = { ...KV_RANGE_DEFAULTS, ...range };

    await stores.expect(use, async (machine) => {
      const { result, reading } = machine.get(request);
      await reading;
      return result;
    });
    await stores.expect(use, async (machine) => {
      while (machine.countKeys());
      // The second list fills the cache with a block of keys, and the third is served from it.
      const list = (): Promise<unknown> => machine.rangeInTurns(request, { signal });
      return [await list(), await list(), await list()];
    });
    await stores.expect(use, (machine) => machine.readTxnInTurns(txn(get(range)), { signal }));
    if (request.rangeEnd.length > 0 && !request.countOnly && isInKeyOrder(request)) {
      await stores.expect(use, (machine) => stream(machine, request));
    }
  });

  it.each(READS)("%s %s one", async (_name, use, read) => {
    await stores.expect(use, read);
  });

  it.each(COMMANDS)("%s %s one", async (_name, use, command) => {
    const refusal = stores.machine().checkProposal(called(command));

    expect(refusal?.code).toBe(use === "avoids" ? undefined : "FAILED_PRECONDITION");
    await stores.expect(use, (machine) => tryApply(machine, command));
  });

  it("never stop a transaction that passed the check, whatever is applied before it", async () => {
    const own = await createOwn();
    const admitted = fc
      .sample(anyTxn, { seed: 1, numRuns: 600 })
      .filter((command) => stores.machine().checkProposal(called(command)) === null);
    expect(admitted.length).toBeGreaterThan(100);

    for (const change of [WRITE, remove("a/first"), put("a/old", "x"), put("a/lost", "x")]) {
      await own.apply(change);
      for (const command of admitted) {
        await own.expect("avoids", (machine) => tryApply(machine, command));
      }
    }
  });

  it("are not loaded after an overwrite in the same batch", async () => {
    const own = await createOwn();

    await own.apply(put("a/lost", "new"), txn(WRITE, get(PREFIX)), remove("a/", "a0", true));
  });

  it("are not loaded to decide whether a watch may start at a compacted revision", async () => {
    const own = await createOwn();
    await own.apply(put("a/lost", "new"));

    await own.expect("avoids", (machine) => machine.unchangedThrough(keyBounds(LOST), 2));
  });

  it("are not loaded during a large deletion, its sweeps and the next compaction", async () => {
    const own = await createOwn();
    const commands = [put("a/lost", "new", { prevKv: true }), txn(WRITE, get(PREFIX))];

    await own.apply(deleteLarge(11, 4));

    for (const range of [LOST, PREFIX]) {
      await own.expect("avoids", (machine) => machine.range({ ...KV_RANGE_DEFAULTS, ...range }));
    }
    for (const command of commands) {
      expect(own.machine().checkProposal(called(command))).toBeNull();
      await own.expect("avoids", (machine) => tryApply(machine, command));
    }
    await own.apply({ type: "sweep" }, { type: "compact", revision: 12 }, { type: "sweep" });
    expect(own.damaged.machine.compaction().isSwept).toBe(true);
    await own.expect("avoids", (machine) => machine.hashInTurns(0, { signal }));
  });

  it("count towards their tenant's storage without being loaded", async () => {
    const own = await createOwn([TENANT, ...HISTORY]);
    const storedBytes = (machine: KvStateMachine): number | null => {
      while (machine.countKeys());
      return machine.storedBytes("a/");
    };

    await own.expect("avoids", storedBytes);
    expect(storedBytes(own.machine())).toBeGreaterThan(6 * valueOf("").length);
  });
});
