import { Buffer } from "node:buffer";
import { beforeEach, describe, expect, it } from "vitest";
import { proposeTxn, type TxnSteps } from "../../../../src/api/kv/large-txns.ts";
import { rejectionError } from "../../../../src/api/status.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { decodeKvResult } from "../../../../src/state-machine/kv/commands/command.ts";
import {
  LARGE_TXN_OPERATIONS_MAX,
  LARGE_TXN_RANGES_MAX,
  TXN_OPERATIONS_MAX,
} from "../../../../src/state-machine/kv/commands/command-check.ts";
import type {
  KvCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import {
  LARGE_TXN_LIMITS,
  TXN_LIMITS,
} from "../../../../src/state-machine/kv/commands/txn-limits.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

function txn(success: readonly KvTxnOperation[]): KvTxnCommand {
  return { type: "txn", compares: [], success, failure: [] };
}

function get(key: string): KvTxnOperation {
  return { type: "range", request: { ...KV_RANGE_DEFAULTS, key: Buffer.from(key) } };
}

function puts(count: number): readonly KvTxnOperation[] {
  return Array.from({ length: count }, (_, number) => put(`k${number}`));
}

describe("a transaction that writes", () => {
  let kv: KvDriver;
  /** The form of each proposal. */
  let proposed: string[];
  let steps: TxnSteps;

  beforeEach(() => {
    kv = new KvDriver();
    proposed = [];
    steps = {
      machine: kv.machine,
      call: { signal: new AbortController().signal, caller: null },
      propose: async (command) => {
        proposed.push(formOf(command));
        const [result] = await kv.apply(command);
        if (result?.kind !== "applied") {
          throw rejectionError(result!.code, result!.message);
        }
        return { header: {}, result: decodeKvResult(result.result) };
      },
    };
  });

  it("uses the form that every release knows while it can", async () => {
    await proposeTxn(txn(puts(TXN_OPERATIONS_MAX)), steps);

    expect(proposed).toEqual(["first"]);
  });

  it("may have more operations than that form allows", async () => {
    const { result } = await proposeTxn(txn(puts(LARGE_TXN_OPERATIONS_MAX)), steps);

    expect(result).toMatchObject({ type: "txn", succeeded: true, revision: 2 });
    expect(kv.range({ countOnly: true })).toMatchObject({ count: LARGE_TXN_OPERATIONS_MAX });
    expect(proposed).toEqual(["large"]);
  });

  it("may have a larger result than that form allows", async () => {
    const half = TXN_LIMITS.answerBytes / 2;
    await kv.apply(put("a", "v".repeat(half)));
    const reads = (count: number): readonly KvTxnOperation[] =>
      Array.from({ length: count }, () => get("a"));

    const { result } = await proposeTxn(txn([put("z"), ...reads(3)]), steps);

    expect(result).toMatchObject({ type: "txn", succeeded: true });
    expect(proposed).toEqual(["first", "large"]);
    // Where it cannot help, older programs can still be put back.
    proposed = [];
    await expect(proposeTxn(txn([put("z"), ...reads(4)]), steps)).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: expect.stringContaining(`${TXN_LIMITS.answerBytes} bytes`),
    });
    expect(4 * half).toBe(LARGE_TXN_LIMITS.answerBytes);
    expect(proposed).toEqual(["first"]);
  });

  it.each<[string, readonly KvTxnOperation[]]>([
    ["operations", puts(LARGE_TXN_OPERATIONS_MAX + 1)],
    [
      "operations in all branches together",
      [txn(puts(LARGE_TXN_OPERATIONS_MAX / 2)), txn(puts(LARGE_TXN_OPERATIONS_MAX / 2))],
    ],
    [
      "ranges",
      Array.from({ length: LARGE_TXN_RANGES_MAX + 1 }, (_, at) => remove(`k${at}`, `k${at}~`)),
    ],
  ])("is refused at once with too many %s", async (_what, operations) => {
    await expect(proposeTxn(txn(operations), steps)).rejects.toMatchObject({
      code: RPC_CODE.INVALID_ARGUMENT,
      message: "etcdserver: too many operations in txn request",
    });
    expect(proposed).toEqual([]);
  });
});

function formOf(command: KvCommand): string {
  if (command.type !== "txn") {
    return command.type;
  }
  return command.isLarge === true
    ? "large"
    : command.paysForReadKeys === true
      ? "counted"
      : "first";
}
