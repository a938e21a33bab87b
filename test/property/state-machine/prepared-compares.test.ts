import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import type {
  KvCommand,
  KvCompare,
  KvCompareOperand,
  KvTxnCommand,
} from "../../../src/state-machine/kv/commands/operations.ts";
import { MemoryStateStage } from "../../../src/state-machine/memory-state-store.ts";
import { KvDriver, put, remove } from "../../support/kv-driver.ts";
import { Random } from "../../support/random.ts";
import { sized } from "../../support/test-size.ts";

const KEYS = ["a", "b", "c", "d", "e", "f"];
const call = { signal: new AbortController().signal };

function randomCompare(random: Random, revision: number): KvCompare {
  const operand = random.pick<KvCompareOperand>([
    { target: "mod", number: revision + 1 - random.below(4) },
    { target: "create", number: random.pick([0, revision]) },
    { target: "version", number: random.below(3) },
    { target: "lease", number: random.below(2) },
    { target: "value", value: Buffer.from(random.pick(["x", "y"])) },
  ]);
  return {
    key: Buffer.from(random.pick(["a", "a", "b", "d"])),
    rangeEnd: Buffer.from(random.pick(["\0", "g", "e", "c", ""])),
    result: random.pick(["equal", "notEqual", "less", "greater"] as const),
    operand,
  };
}

function randomTxn(random: Random, revision: number): KvTxnCommand {
  const txn = (
    success: KvTxnCommand["success"],
    failure: KvTxnCommand["failure"],
  ): KvTxnCommand => {
    const compares = Array.from({ length: 1 + random.below(2) }, () =>
      randomCompare(random, revision),
    );
    return { type: "txn", compares, success, failure };
  };
  return txn([put("b", "y"), txn([put("c", "x")], [])], [remove("a"), txn([], [put("e", "x")])]);
}

function randomCommand(random: Random, revision: number): KvCommand {
  const key = random.pick(KEYS);
  const counted = { revision, keys: 1 };
  return random.pick<KvCommand>([
    put(key, "x"),
    put(key, "x"),
    put(key, "y"),
    put(key, "x", { lease: 1 }),
    remove(key),
    remove(key, random.pick(["", "g"])),
    { type: "deleteLargeRange", key: Buffer.from(key), rangeEnd: Buffer.from("f"), counted },
    { type: "leaseGrant", id: 1, ttl: 10 },
    { type: "leaseRevoke", id: 1 },
    { type: "compact", revision: revision + random.below(3) },
    { type: "sweep" },
    randomTxn(random, revision),
  ]);
}

/** Replaces the rows of a member with those of a snapshot of another one. */
async function install(kv: KvDriver, from: KvDriver): Promise<void> {
  const stage = new MemoryStateStage();
  const reader = { kind: "peer", formatVersion: FORMAT_VERSIONS.max } as const;
  const chunks = from.machine.createSnapshot({ ...call, chunkBytesMax: 65_536, reader });
  await kv.machine.applySnapshot(chunks, stage);
  kv.store.inner.install(stage, kv.index);
  kv.machine.installed(kv.index);
}

describe("a prepared transaction", () => {
  it.each(sized({ short: [1, 2], full: [1, 2, 3, 4] }))(
    "has the effect of the plain one, whatever happens in between and wherever batches end (seed %i)",
    async (seed) => {
      const random = new Random(seed);
      const options = { mayStoreOnce: () => seed % 2 === 0 };
      const plain = new KvDriver(options);
      const together = new KvDriver(options);
      let restarted = new KvDriver(options);
      for (let round = 0; round < sized({ short: 40, full: 500 }); round += 1) {
        const revision = plain.machine.revision();
        const some = (): KvCommand[] =>
          Array.from({ length: random.below(5) }, () => randomCommand(random, revision));
        const txn = randomTxn(random, revision);
        let prepared = (await together.machine.prepareCompares(txn, call)).txn;
        const [early, late] = [some(), some()];
        if (random.below(4) === 0) {
          // This removes the change that follows the preparation from the history.
          const overwrite = put(random.pick(KEYS), "y");
          early.unshift(overwrite, { type: "compact", revision: revision + 1 }, { type: "sweep" });
        }
        await Promise.all([plain, together, restarted].map((kv) => kv.apply(...early)));
        if (random.below(2) === 0) {
          prepared = (await together.machine.prepareCompares(prepared, call)).txn;
        }

        const expected = await plain.apply(...late);
        await restarted.apply(...late);
        if (random.below(4) === 0) {
          await install(restarted, plain);
        }
        const outcome = await plain.apply(txn);

        expect(await together.apply(...late, prepared)).toEqual([...expected, ...outcome]);
        restarted = new KvDriver(options, { before: restarted });
        expect(await restarted.apply(prepared)).toEqual(outcome);
      }
      expect(together.shown({})).toEqual(plain.shown({}));
      expect(restarted.shown({})).toEqual(plain.shown({}));
    },
  );
});
