import { describe, expect, it } from "vitest";
import { translationOf, PASS_THROUGH } from "../../../../src/api/tenants/key-translation.ts";
import { ANONYMOUS, CLUSTER, UNPROVEN } from "../../../../src/model/caller.ts";
import {
  formatVersionOfCommand,
  encodeKvCommand,
} from "../../../../src/state-machine/kv/commands/command.ts";
import type {
  KvCompareResult,
  KvTxnCommand,
  LeaseId,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { FORMAT_VERSION_COMPARES } from "../../../../src/model/format-versions.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";

const USER = { kind: "user", name: "ann", revision: 1 } as const;

describe("keySpaceOf", () => {
  it("gives the pass-through to every caller that is not a tenant", () => {
    for (const caller of [null, ANONYMOUS, CLUSTER, UNPROVEN, USER]) {
      expect(translationOf({ caller })).toBe(PASS_THROUGH);
    }
  });

  it("prefixes the keys of a user or the cluster that acts as a tenant", () => {
    const tenant = { prefix: "t/", secret: 7, since: 1 };
    for (const caller of [USER, { kind: "cluster" } as const]) {
      const translation = translationOf({ caller: { ...caller, tenant } });
      expect(translation.kind).toBe("tenant");
      expect(translation.storedKey(Buffer.from("a"))).toEqual(Buffer.from("t/a"));
    }
  });
});

describe("a tenant's compare of a lease", () => {
  const secret = 2 ** 45 + 0x5a5a;
  const translation = translationOf({
    caller: { ...USER, tenant: { prefix: "t/", secret, since: 1 } },
  });
  const txnOf = (result: KvCompareResult, number: LeaseId): KvTxnCommand => {
    const keys = { key: Buffer.from("k"), rangeEnd: Buffer.alloc(0) };
    const compares = [{ ...keys, result, operand: { target: "lease", number } } as const];
    return translation.storedTxn({ type: "txn", compares, success: [], failure: [] });
  };

  it("orders the ids that the tenant sees, in the log and outside it", async () => {
    const kv = new KvDriver();
    const call = { signal: new AbortController().signal };
    const ids = [-(2n ** 62n), -7, -2, 0, 1, 2, 1000, 2 ** 45, secret, 2 ** 46, 2n ** 62n];
    for (const id of ids) {
      await kv.apply({ type: "leaseGrant", id: translation.lease(id), ttl: 10 });
      await kv.done(translation.storedPut(put("k", "", { lease: id })));
      for (const other of ids) {
        const truths = [
          ["less", id < other],
          ["greater", id > other],
          ["equal", id === other],
        ] as const;
        for (const [result, succeeded] of truths) {
          const txn = txnOf(result, other);
          expect(await kv.done(txn)).toMatchObject({ succeeded });
          expect(await kv.machine.readTxnInTurns(txn, call)).toMatchObject({ succeeded });
        }
      }
    }
  });

  it("needs the newer format only if older members would get a wrong result", () => {
    const formatOf = (txn: KvTxnCommand): number => formatVersionOfCommand(encodeKvCommand(txn));
    const nested = { ...txnOf("equal", 5), failure: [txnOf("less", 5)] };

    expect(formatOf(nested)).toBe(FORMAT_VERSION_COMPARES);
    expect(formatOf(txnOf("greater", 5))).toBe(FORMAT_VERSION_COMPARES);
    expect(formatOf(txnOf("greater", 0))).toBeLessThan(FORMAT_VERSION_COMPARES);
    expect(formatOf(txnOf("notEqual", 5))).toBeLessThan(FORMAT_VERSION_COMPARES);
  });
});

it("the pass-through returns each argument itself, without a copy", () => {
  const value = {};
  for (const [name, method] of Object.entries(PASS_THROUGH)) {
    if (typeof method === "function") {
      expect(method(value), name).toBe(value);
    }
  }
});
