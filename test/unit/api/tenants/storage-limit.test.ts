import { describe, expect, it } from "vitest";
import { proposeWithinLimit } from "../../../../src/api/tenants/storage-limit.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import { NO_LIMITS } from "../../../../src/state-machine/kv/commands/managed-change.ts";
import type {
  KvCommand,
  KvPutCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";

const LIMIT = 100_000;

function put(bytes: number, ignoreValue = false): KvPutCommand {
  const flags = { prevKv: false, ignoreValue, ignoreLease: false };
  return { type: "put", key: Buffer.from("t/k"), value: Buffer.alloc(bytes), lease: 0, ...flags };
}

function txn(success: KvTxnOperation[], failure: KvTxnOperation[] = []): KvTxnCommand {
  return { type: "txn", compares: [], success, failure };
}

/** A member whose proposals and linearizable reads end when the test says so. */
function member(store: { storedBytes: number; valueBytes: number | null }) {
  const state = new (class extends AuthState {
    override limitsOf() {
      return { ...NO_LIMITS, storageBytes: LIMIT };
    }
  })(AuthState.EMPTY);
  const proposals: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const reads: ((index: number) => void)[] = [];
  const refusals: string[] = [];
  const machine = {
    auth: { state },
    storedBytes: () => store.storedBytes,
    valueBytes: () => store.valueBytes,
  };
  const node = { read: () => new Promise<number>((resolve) => void reads.push(resolve)) };
  const propose = () =>
    new Promise<void>((resolve, reject) => void proposals.push({ resolve, reject }));
  const write = async (command: KvCommand, prefix = "t/"): Promise<void> => {
    const tenant = { prefix, secret: 1, since: 0 };
    const caller = { kind: "user", name: prefix, revision: 1, tenant } as const;
    proposeWithinLimit({ command, caller, propose }, { machine, node }).catch((error: Error) =>
      refusals.push(error.message),
    );
    await yieldToIo();
  };
  return { store, proposals, reads, refusals, write };
}

const EXCEEDED = "etcdserver: mvcc: database space exceeded";

describe("the storage limit", () => {
  it("counts the value that a nested put with ignore_value writes again", async () => {
    const { write, refusals } = member({ storedBytes: 60_000, valueBytes: 60_000 });
    await write(txn([], [txn([put(0, true)])]));
    expect(refusals).toEqual([EXCEEDED]);
  });

  it("counts only the larger branch of a transaction", async () => {
    const { write, proposals } = member({ storedBytes: 0, valueBytes: null });
    await write(txn([put(60_000)], [put(60_000)]));
    expect(proposals).toHaveLength(1);
  });

  it("refuses a write once the writes in flight have taken its space", async () => {
    const { write, store, proposals, refusals } = member({ storedBytes: 0, valueBytes: null });
    await write(put(60_000));
    await write(put(0, true));
    expect([proposals.length, refusals]).toEqual([1, []]);
    Object.assign(store, { storedBytes: 60_000, valueBytes: 60_000 });
    proposals[0]?.resolve();
    await yieldToIo();
    expect([proposals.length, refusals]).toEqual([1, [EXCEEDED]]);
  });

  it("admits waiting writes one by one if those in flight store nothing", async () => {
    const { write, proposals, refusals } = member({ storedBytes: 0, valueBytes: null });
    await Promise.all(Array.from({ length: 20 }, () => write(txn([put(60_000)]))));
    for (let done = 0; done < 20; done += 1) {
      expect(proposals).toHaveLength(done + 1);
      proposals[done]?.resolve();
      await yieldToIo();
    }
    expect(refusals).toEqual([]);
  });

  it("lets deletions and other tenants pass a waiting write", async () => {
    const { write, proposals } = member({ storedBytes: 0, valueBytes: null });
    await Promise.all([write(put(60_000)), write(put(60_000))]);
    await write({ type: "deleteRange", key: put(0).key, rangeEnd: Buffer.of(), prevKv: false });
    await write(put(60_000), "other/");
    expect(proposals).toHaveLength(3);
  });

  it("counts a write that timed out until the member has caught up", async () => {
    const { write, proposals, reads, refusals } = member({ storedBytes: 0, valueBytes: null });
    await write(put(60_000));
    proposals[0]?.reject(new RaftError("late", { code: "OUTCOME_UNKNOWN", index: null }));
    await write(put(60_000));
    expect(refusals).toEqual(["late", EXCEEDED]);
    reads[0]?.(1);
    await yieldToIo();
    await write(put(60_000));
    expect(proposals).toHaveLength(2);
  });
});
