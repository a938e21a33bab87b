import { Buffer } from "node:buffer";
import { beforeEach, describe, expect, it } from "vitest";
import {
  nextSweep,
  type ProposalSteps,
  proposeBehindDeletions,
  proposeDeletion,
} from "../../../../src/api/kv/large-deletions.ts";
import { rejectionError } from "../../../../src/api/status.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { decodeKvResult } from "../../../../src/state-machine/kv/commands/command.ts";
import { DELETE_KEYS_MAX } from "../../../../src/state-machine/kv/writing/deletion-rules.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

/** One more than a single entry deletes. */
const KEYS = DELETE_KEYS_MAX + 1;

describe("the deletion of very many keys", () => {
  let kv: KvDriver;
  /** What was proposed, by type. */
  let proposed: string[];
  /** Called before each proposal is applied. */
  let before: (command: KvCommand) => Promise<void>;
  let steps: ProposalSteps;

  beforeEach(async () => {
    kv = new KvDriver();
    await kv.apply(...Array.from({ length: KEYS }, (_, number) => put(`k${number}`)), put("z"));
    proposed = [];
    before = async () => await Promise.resolve();
    steps = {
      machine: kv.machine,
      call: { signal: new AbortController().signal },
      propose: async (command) => {
        proposed.push(command.type);
        await before(command);
        const [result] = await kv.apply(command);
        if (result?.kind !== "applied") {
          throw rejectionError(result!.code, result!.message);
        }
        return { header: {}, result: decodeKvResult(result.result) };
      },
    };
  });

  it("is one revision, with their exact number", async () => {
    const { result } = await proposeDeletion(remove("k", "l"), steps);

    expect(result).toEqual({ type: "deleteRange", revision: KEYS + 3, deleted: KEYS, prevKvs: [] });
    expect(kv.shown({ keysOnly: true })).toHaveLength(1);
    expect(proposed).toEqual(["deleteRange", "deleteLargeRange"]);
  });

  it("takes steps of 250 keys if several users share the cluster", async () => {
    for (const name of ["ann", "bob"]) {
      await kv.done({ type: "auth", change: { type: "userAdd", name, hash: null } });
    }
    while (kv.machine.countKeys()) {
      // Each call counts some more keys.
    }
    await proposeDeletion(remove("k", "l"), steps);
    expect(proposed).toEqual(["deleteLargeRange"]);
    let sweeps = 0;
    for (; kv.machine.settledRevision() < kv.machine.revision(); sweeps += 1) {
      await steps.propose(nextSweep(kv.machine));
    }
    expect(kv.shown({ keysOnly: true })).toHaveLength(1);
    expect(sweeps).toBe(Math.ceil(KEYS / 250));
  });

  it("is refused with a sentence where they are to be returned", async () => {
    await expect(proposeDeletion(remove("k", "l", true), steps)).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: expect.stringMatching(/too many to be returned: delete it without prev_kv/),
    });
    expect(kv.range({ countOnly: true })).toMatchObject({ count: KEYS + 1 });
  });

  it("counts again where much has changed since", async () => {
    let isFirst = true;
    before = async ({ type }) => {
      if (type === "deleteLargeRange" && isFirst) {
        isFirst = false;
        const counted = { revision: kv.machine.revision(), keys: 11 };
        const range = { key: Buffer.from("k1"), rangeEnd: Buffer.from("k11") };
        await kv.done({ type: "deleteLargeRange", ...range, counted });
      }
    };

    const left = kv.range({ key: Buffer.from("k"), countOnly: true });
    const gone = kv.range({
      key: Buffer.from("k1"),
      rangeEnd: Buffer.from("k11"),
      countOnly: true,
    });
    const { result } = await proposeDeletion(remove("k", "l"), steps);

    const count = (range: typeof left): number => (range.kind === "range" ? range.count : NaN);
    expect(result).toMatchObject({ deleted: count(left) - count(gone) - 1 });
    expect(proposed).toEqual(["deleteRange", "deleteLargeRange", "deleteLargeRange"]);
  });

  it("lets the next one go on at once, and a transaction over the same keys once they are removed", async () => {
    await proposeDeletion(remove("k", "l"), steps);
    await kv.done(put("k5", "new"));
    proposed.length = 0;

    const again = await proposeDeletion(remove("k", "l"), steps);
    expect(again.result).toMatchObject({ deleted: 1 });
    expect(proposed).toEqual(["deleteRange", "deleteLargeRange"]);

    await kv.done(put("k6", "new"));
    const range = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };
    const request = { ...KV_RANGE_DEFAULTS, ...range };
    const txn: KvCommand = {
      type: "txn",
      compares: [],
      success: [{ type: "range", request }, put("z")],
      failure: [],
    };
    const { result } = await proposeBehindDeletions(txn, steps);

    expect(result).toMatchObject({ results: [{ range: { count: 1 } }, {}] });
    expect(proposed.slice(2, 4)).toEqual(["txn", "sweep"]);
    expect(kv.machine.settledRevision()).toBe(kv.machine.revision());
  });
});
