import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { proposeTxn } from "../../../../src/api/kv/large-txns.ts";
import { rejectionError } from "../../../../src/api/status.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import {
  decodeKvResult,
  encodeKvCommand,
} from "../../../../src/state-machine/kv/commands/command.ts";
import type {
  KvCompare,
  KvResult,
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../../src/state-machine/kv/commands/query.ts";
import { KV_BATCH_RANGE_KEYS_MAX } from "../../../../src/state-machine/kv/writing/kv-batch.ts";
import {
  PREPARED_WORK_MAX,
  UNPREPARED_WORK_MAX,
} from "../../../../src/state-machine/kv/writing/prepared-compares.ts";
import {
  HISTORY_LOOKUPS_MAX,
  READ_BYTES_MAX,
  READ_KEYS_MAX,
} from "../../../../src/state-machine/kv/writing/read-cost.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const MIB = 1024 * 1024;
const PREFIX = { key: Buffer.from("k/"), rangeEnd: Buffer.from("k0") };
const USER = { kind: "user", name: "ann", revision: 1 } as const;
const { signal } = new AbortController();
/** Holds while no key of the prefix has been overwritten. */
const UNCHANGED: KvCompare = {
  ...PREFIX,
  result: "equal",
  operand: { target: "version", number: 1 },
};

function keyOf(number: number): string {
  return `k/${String(number).padStart(6, "0")}`;
}

function times<Item>(length: number, make: (at: number) => Item): Item[] {
  return Array.from({ length }, (_, at) => make(at));
}

function txn(compares: readonly KvCompare[], reads: readonly KvTxnOperation[] = []): KvTxnCommand {
  return { type: "txn", compares, success: [put("w"), ...reads], failure: [] };
}

function read(request: Partial<KvRangeRequest>): KvTxnOperation {
  return { type: "range", request: { ...KV_RANGE_DEFAULTS, ...PREFIX, ...request } };
}

function valueAbove(key: string, value: string): KvCompare {
  const operand = { target: "value", value: Buffer.from(value) } as const;
  return { key: Buffer.from(key), rangeEnd: Buffer.alloc(0), result: "greater", operand };
}

class Member {
  pauses = 0;
  readonly kv = new KvDriver({ cacheBytesMax: 0 }, { yieldToIo: async () => await this.#pause() });
  /** For each proposal, its form and the number of rows that were scanned to apply it. */
  readonly applied: { readonly isPrepared: boolean; readonly rows: number }[] = [];
  caller: Caller | null = null;
  /** Runs between the preparation of a transaction and its entry. */
  meanwhile: (txn: KvTxnCommand) => Promise<unknown> = async () => null;

  /** Runs at the next pause of a read. */
  atNextPause: (() => Promise<unknown>) | null = null;

  async #pause(): Promise<void> {
    const run = this.atNextPause;
    this.atNextPause = null;
    this.pauses += 1;
    await run?.();
  }

  static async with(keys: number): Promise<Member> {
    const member = new Member();
    await member.kv.apply(...times(keys, (at) => put(keyOf(at))));
    return member;
  }

  get forms(): readonly string[] {
    return this.applied.map(({ isPrepared }) => (isPrepared ? "prepared" : "plain"));
  }

  async send(sent: KvTxnCommand): Promise<KvResult> {
    const { kv, caller } = this;
    const { result } = await proposeTxn(sent, {
      machine: kv.machine,
      call: { signal, caller },
      propose: async (command) => {
        await (command.type === "txn" ? this.meanwhile(command) : null);
        kv.store.forget();
        const [outcome] = await kv.apply(command);
        this.applied.push({ isPrepared: "preparedAt" in command, rows: kv.store.rowsScanned });
        if (outcome?.kind !== "applied") {
          throw rejectionError(outcome!.code, outcome!.message);
        }
        return { header: {}, result: decodeKvResult(outcome.result) };
      },
    });
    return result;
  }

  async compact(): Promise<void> {
    await this.kv.apply(put("other"));
    await this.kv.done({ type: "compact", revision: this.kv.machine.revision() });
  }
}

describe("a writing transaction that compares a range", () => {
  it("keeps the older format if the range is small", async () => {
    const member = await Member.with(UNPREPARED_WORK_MAX);

    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: true });
    expect(member.forms).toEqual(["plain"]);
  });

  it("is applied without reading a large range, and sees a put that came just before", async () => {
    const member = await Member.with(PREPARED_WORK_MAX + 1);

    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: true });
    member.meanwhile = () => member.kv.apply(put(keyOf(5000)));
    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: false });

    expect(member.forms).toEqual(["prepared", "prepared"]);
    expect(Math.max(...member.applied.map(({ rows }) => rows))).toBeLessThan(10);
  });

  it("is prepared again if it is outdated, and proposed plainly in the end", async () => {
    const member = await Member.with(PREPARED_WORK_MAX + 1);
    member.meanwhile = async () => (member.applied.length === 0 ? member.compact() : null);
    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: true });
    expect(member.forms).toEqual(["prepared", "prepared"]);

    member.meanwhile = () => member.compact();
    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: true });
    expect(member.forms.slice(2)).toEqual([...times(5, () => "prepared"), "plain"]);
  });

  it("catches up with the changes during its preparation before it is proposed", async () => {
    const member = await Member.with(PREPARED_WORK_MAX + 1);
    const others = times(1000, (at) => put(`other/${at}`));
    member.atNextPause = () => member.kv.apply(...others, put(keyOf(7)));

    expect(await member.send(txn([UNCHANGED]))).toMatchObject({ succeeded: false });
    expect(member.forms).toEqual(["prepared"]);
    expect(member.applied[0]?.rows).toBeLessThan(others.length);
  });

  it("is refused before the plain form if five preparations do not reach the end", async () => {
    const member = await Member.with(5000);

    await expect(member.send(txn(times(128, () => UNCHANGED)))).rejects.toThrow(
      "read more than 500000 keys",
    );
    expect(member.forms).not.toContain("plain");
  });

  it("does not follow a noted key out of its range", async () => {
    const { kv } = await Member.with(1);
    await kv.apply(put("a"), put("a"));
    const forged = txn([{ ...UNCHANGED, heldBefore: Buffer.from("a") }]);

    const result = await kv.done({ ...forged, preparedAt: kv.machine.revision() });

    expect(result).toMatchObject({ succeeded: true });
  });

  it("ends its batch once the batch has read many keys", async () => {
    const { kv } = await Member.with(KV_BATCH_RANGE_KEYS_MAX / 2);

    const { batchLengths } = await kv.applyBytes(times(5, () => encodeKvCommand(txn([UNCHANGED]))));

    expect(batchLengths).toEqual([2, 2, 1]);
  });
});

describe("many compares", () => {
  it("read a large value only a few times, and compare all of it", async () => {
    const member = new Member();
    await member.kv.apply(put("big", "v".repeat(MIB)));
    const compares = times(1000, (at) => valueAbove("big", "v".repeat(at)));

    expect(await member.send(txn(compares))).toMatchObject({ succeeded: true });
    expect(member.kv.store.valueBytes).toBeLessThan(16 * MIB);
    const whole = valueAbove("big", "v".repeat(MIB));
    expect(await member.send(txn([...compares, whole]))).toMatchObject({ succeeded: false });
  });

  it("pause in a read-only transaction, even if no range fills a page", async () => {
    const member = new Member();
    const compares = times(10_000, (): KvCompare => ({ ...UNCHANGED, result: "notEqual" }));

    await member.kv.machine.readTxnInTurns({ ...txn(compares), success: [] }, { signal });

    expect(member.pauses).toBeGreaterThan(500);
  });
});

async function callAsOneOfTwoUsers(member: Member): Promise<void> {
  for (const name of ["ann", "bob"]) {
    await member.kv.apply({ type: "auth", change: { type: "userAdd", name, hash: null } });
  }
  member.caller = USER;
}

describe("the reads of a user's writing transaction", () => {
  it("may count many keys but not sort them, unless the user has no neighbours", async () => {
    const member = await Member.with(READ_KEYS_MAX + 1);
    const newest = txn([], [read({ sortOrder: "descend", sortTarget: "mod", limit: 1 })]);
    member.caller = USER;
    await member.send(newest);

    await callAsOneOfTwoUsers(member);
    await member.send(txn([], [read({ countOnly: true }), read({ limit: 500 })]));
    await expect(member.send(newest)).rejects.toThrow(`at most ${READ_KEYS_MAX} keys`);
    expect(member.applied).toHaveLength(2);
  });

  it("may not search the history of many deleted keys", async () => {
    const member = await Member.with(HISTORY_LOOKUPS_MAX);
    await member.kv.apply(remove("k/", "k0"), put("other"));
    await callAsOneOfTwoUsers(member);
    const revision = member.kv.machine.revision() - 1;

    await member.send(txn([], [read({ revision, rangeEnd: Buffer.from(keyOf(1000)) })]));
    await expect(member.send(txn([], [read({ revision })]))).rejects.toThrow("rows of the history");
  });

  it("may not read many large values that it does not return", async () => {
    const member = new Member();
    await member.kv.apply(put("big", "v".repeat(MIB)));
    await callAsOneOfTwoUsers(member);
    const get = read({ key: Buffer.from("big"), rangeEnd: Buffer.alloc(0), keysOnly: true });

    await member.send(
      txn(
        [],
        times(100, () => get),
      ),
    );
    await expect(
      member.send(
        txn(
          [],
          times(200, () => get),
        ),
      ),
    ).rejects.toThrow(`at most ${READ_BYTES_MAX} bytes`);
  });
});
