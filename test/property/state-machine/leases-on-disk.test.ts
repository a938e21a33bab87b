import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { put, remove } from "../../support/kv-driver.ts";
import { sized } from "../../support/test-size.ts";
import { hex, KvModel, plain } from "./kv-model.ts";

/** So few that the end of most leases takes several steps. */
vi.mock("../../../src/state-machine/kv/rows/large-deletions.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_DELETION_KEYS_MAX: 2,
}));

/** So small that every value goes to a value file, where the store has them. */
vi.mock("../../../src/model/key-value.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_VALUE_BYTES: 1,
}));

const RUNS = sized({ short: 3, full: 25 });
const ALL = { ...KV_RANGE_DEFAULTS, key: Buffer.of(0), rangeEnd: Buffer.of(0) };

const keys = fc.constantFrom("a", "a\0", "b", "c", "d", "e");
const leases = fc.constantFrom(1, 2, 2n ** 60n);
const commands: fc.Arbitrary<KvCommand> = fc.oneof(
  {
    weight: 10,
    arbitrary: fc
      .tuple(keys, leases, fc.nat(9))
      .map(([key, lease, value]) => put(key, String(value), { lease: value < 2 ? 0 : lease })),
  },
  { weight: 1, arbitrary: keys.map((key) => put(key, "kept", { ignoreLease: true })) },
  { weight: 1, arbitrary: keys.map((key) => remove(key)) },
  {
    weight: 5,
    arbitrary: leases.map((id) => ({ type: "leaseGrant" as const, id, ttl: 60 })),
  },
  { weight: 2, arbitrary: leases.map((id) => ({ type: "leaseRevoke" as const, id })) },
  {
    weight: 2,
    arbitrary: fc
      .array(fc.record({ id: leases, number: fc.integer({ min: 1, max: 5 }) }), { maxLength: 3 })
      .map((ended) => ({ type: "leaseExpire" as const, term: 1, leases: ended })),
  },
  {
    weight: 2,
    arbitrary: fc.constantFrom<KvCommand>({ type: "sweep" }, { type: "sweep", isShort: true }),
  },
);

describe("leases on disk", () => {
  it("end with their keys as in the model, at every revision, and after a snapshot", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.array(commands, { minLength: 1, maxLength: 8 }), {
          minLength: 1,
          maxLength: 12,
        }),
        fc.boolean(),
        async (batches, isNewest) => {
          const [kv, other] = [await StoredKv.create({ isNewest }), await StoredKv.create()];
          try {
            const model = new KvModel();
            for (const batch of batches) {
              const expected = batch.map((command) => "error" in model.apply(command, 1));
              const found = await kv.apply(...batch);
              expect(found.map(({ kind }) => kind === "rejected")).toEqual(expected);
            }
            await other.install(kv);
            for (const { machine } of [kv, other]) {
              expect(machine.revision()).toBe(model.revision);
              for (let revision = 1; revision <= model.revision; revision += 1) {
                const answer = machine.range({ ...ALL, revision });
                const records = answer.kind === "range" ? answer.kvs.map(plain) : [];
                expect(records).toEqual(recordsOf(model, revision));
              }
            }
            await other.sweep();
            const changed = new Map<number, string[]>();
            other.machine.readChanges((reader) => {
              const { changes } = reader.read({
                from: { revision: 1, sub: 0 },
                end: { revision: model.revision + 1, sub: 0 },
              });
              for (const { revision, key } of changes) {
                const before = changed.get(revision) ?? [];
                changed.set(revision, [...before, hex(Buffer.from(key, "latin1"))].sort());
              }
            });
            expect(changed).toEqual(model.changes());
          } finally {
            await kv.close();
            await other.close();
          }
        },
      ),
      { numRuns: RUNS },
    );
  });
});

function recordsOf(model: KvModel, revision: number): unknown {
  const answer = model.range({ ...ALL, revision });
  return "error" in answer ? answer : answer.kvs;
}
