import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import {
  decodeKvCommand,
  decodeKvResult,
  encodeKvCommand,
  encodeKvResult,
} from "../../../src/state-machine/kv/commands/command.ts";
import { KV_FORMAT_CHECKPOINTS } from "../../../src/state-machine/kv/commands/command-format.ts";
import {
  BEING_REMOVED,
  COUNTED_TOO_LONG_AGO,
} from "../../../src/state-machine/kv/writing/deletion-rules.ts";
import type { KvStateMachineOptions } from "../../../src/state-machine/kv/kv-options.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import {
  type KvCommand,
  type KvCompare,
  type KvDeleteRangeCommand,
  type KvPutCommand,
  type KvResult,
  type KvTxnCommand,
  type KvTxnOperation,
  type KvTxnOperationResult,
  LARGE_TXN,
  type LeaseId,
} from "../../../src/state-machine/kv/commands/operations.ts";
import { type KvRecord, leaseFields } from "../../../src/state-machine/kv/commands/record.ts";
import {
  decodeHistoryKey,
  historyKey,
  historyKeyAfter,
  TABLE_CHANGES,
} from "../../../src/state-machine/kv/rows/layout.ts";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { plainRows } from "../../../src/state-machine/kv/snapshots/plain-rows.ts";
import {
  decodeRecord,
  encodeRecord,
  changeOf,
  plainRecord,
  recordSize,
  referenceTo,
} from "../../../src/state-machine/kv/rows/stored-record.ts";
import {
  decodeKvQuery,
  decodeKvRange,
  encodeKvQuery,
  encodeKvRange,
  KV_RANGE_DEFAULTS,
  type KvRangeRequest,
} from "../../../src/state-machine/kv/commands/query.ts";
import {
  MemoryStateBatch,
  MemoryStateStage,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import type { Command, CommandResult } from "../../../src/state-machine/types.ts";
import { assertNever } from "../../../src/utils/assert.ts";
import type { KeyValue } from "../../../src/model/key-value.ts";
import { hex, KvModel, plain, type ModelAnswer } from "./kv-model.ts";
import { decodeChange } from "../../../src/state-machine/kv/rows/change-rows.ts";
import { keyBounds } from "../../../src/state-machine/kv/rows/key-bounds.ts";
import { sized } from "../../support/test-size.ts";

/** So few that most large deletions take several steps. */
vi.mock("../../../src/state-machine/kv/rows/large-deletions.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_DELETION_KEYS_MAX: 1,
}));

/** So short that a handful of puts needs several chains. */
vi.mock("../../../src/state-machine/kv/rows/layout.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  CHAIN_LENGTH_MAX: 3,
}));

/** So small that the cache has only references to the longer records. */
vi.mock("../../../src/model/key-value.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_VALUE_BYTES: 8,
}));

/** So few that a handful of keys has several blocks. */
vi.mock("../../../src/state-machine/kv/counting/key-counts.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  BLOCK_KEYS: 1,
}));

const anyKeys = fc
  .array(fc.constantFrom(0x00, 0x01, 0x61, 0xfe, 0xff), { maxLength: 3 })
  .map((bytes) => Buffer.from(bytes));
/**
 * So few that most writes meet a record, else hardly any history comes to be and a read at the
 * wrong side of a revision goes unseen. They are prefixes of one another and have the bytes that
 * the history escapes.
 */
const keys = fc.oneof(
  {
    weight: 9,
    arbitrary: fc
      .constantFrom("61", "6100", "610000", "6100ff", "61ff", "62")
      .map((text) => Buffer.from(text, "hex")),
  },
  { weight: 1, arbitrary: anyKeys },
);
const values = fc.oneof(
  fc.constant(Buffer.alloc(0)),
  fc.uint8Array({ maxLength: 3 }).map((bytes) => Buffer.from(bytes)),
);
const rangeEnds = fc.oneof(
  { weight: 2, arbitrary: fc.constant(Buffer.alloc(0)) },
  { weight: 2, arbitrary: fc.constant(Buffer.of(0)) },
  { weight: 3, arbitrary: keys },
);
const rarely = fc.integer({ min: 0, max: 7 }).map((number) => number === 0);

const LARGE_LEASE = 2n ** 62n + 1n;
const leases = fc.oneof(
  { weight: 4, arbitrary: fc.constant<LeaseId>(LARGE_LEASE) },
  fc.constantFrom<LeaseId>(1, -1),
);
const maybeLeases = fc.oneof(fc.constant<LeaseId>(0), leases);
/** Begins each run, since most puts with a lease would be refused without it. */
const GRANT: KvCommand = { type: "leaseGrant", id: LARGE_LEASE, ttl: 5 };

const puts: fc.Arbitrary<KvPutCommand> = fc.record({
  type: fc.constant("put" as const),
  key: keys,
  value: values,
  lease: maybeLeases,
  prevKv: fc.boolean(),
  ignoreValue: rarely,
  ignoreLease: rarely,
});
const deletions: fc.Arbitrary<KvDeleteRangeCommand> = fc.record({
  type: fc.constant("deleteRange" as const),
  key: keys,
  rangeEnd: rangeEnds,
  prevKv: fc.boolean(),
});

const revisions = fc.oneof(
  { weight: 1, arbitrary: fc.constantFrom(0, -1) },
  { weight: 3, arbitrary: fc.integer({ min: 1, max: 12 }) },
  { weight: 1, arbitrary: fc.integer({ min: 13, max: 60 }) },
);
const bounds = fc.oneof({ weight: 4, arbitrary: fc.constant(0) }, fc.integer({ min: -1, max: 40 }));

const ranges: fc.Arbitrary<KvRangeRequest> = fc.record({
  key: keys,
  rangeEnd: rangeEnds,
  limit: fc.oneof(fc.constant(0), fc.integer({ min: -1, max: 6 })),
  revision: revisions,
  sortOrder: fc.constantFrom("none", "ascend", "descend"),
  sortTarget: fc.constantFrom("key", "version", "create", "mod", "value"),
  keysOnly: rarely,
  countOnly: rarely,
  minModRevision: bounds,
  maxModRevision: bounds,
  minCreateRevision: bounds,
  maxCreateRevision: bounds,
});

const compares: fc.Arbitrary<KvCompare> = fc.record({
  key: keys,
  rangeEnd: rangeEnds,
  result: fc.constantFrom("equal", "notEqual", "greater", "less"),
  operand: fc.oneof(
    fc.record({
      target: fc.constant("version" as const),
      number: fc.integer({ min: -1, max: 3 }),
    }),
    fc.record({ target: fc.constant("lease" as const), number: maybeLeases }),
    fc.record({
      target: fc.constantFrom("create" as const, "mod" as const),
      number: fc.integer({ min: 0, max: 20 }),
    }),
    fc.record({ target: fc.constant("value" as const), value: values }),
  ),
});
const { txns } = fc.letrec<{ txns: KvTxnCommand; operations: KvTxnOperation }>((tie) => ({
  txns: fc.record({
    type: fc.constant("txn" as const),
    compares: fc.array(compares, { maxLength: 2 }),
    success: fc.array(tie("operations"), { maxLength: 4 }),
    failure: fc.array(tie("operations"), { maxLength: 4 }),
  }),
  operations: fc.oneof(
    { maxDepth: 3, depthIdentifier: "txn" },
    { weight: 4, arbitrary: puts },
    { weight: 2, arbitrary: deletions },
    {
      weight: 3,
      arbitrary: fc.record({ type: fc.constant("range" as const), request: ranges }),
    },
    { weight: 2, arbitrary: tie("txns") },
  ),
}));

const commands: fc.Arbitrary<KvCommand> = fc.oneof(
  { weight: 9, arbitrary: puts },
  { weight: 3, arbitrary: deletions },
  { weight: 4, arbitrary: txns },
  { weight: 2, arbitrary: txns.map((txn) => ({ ...txn, paysForReadKeys: true as const })) },
  { weight: 1, arbitrary: txns.map((txn) => ({ ...txn, ...LARGE_TXN })) },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant("deleteLargeRange" as const),
      key: keys,
      rangeEnd: rangeEnds,
      // The subject counts for itself.
      counted: fc.constant({ revision: 0, keys: 0 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant("compact" as const),
      revision: fc.integer({ min: -1, max: 30 }),
    }),
  },
  { weight: 2, arbitrary: fc.constant({ type: "sweep" } as const) },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant("leaseGrant" as const),
      id: leases,
      ttl: fc.integer({ min: 1, max: 9 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant("leaseRevoke" as const), id: leases }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant("leaseExpire" as const),
      term: fc.constantFrom(1, 1, 2),
      leases: fc.array(fc.record({ id: leases, number: fc.integer({ min: 1, max: 4 }) }), {
        maxLength: 3,
      }),
    }),
  },
);

type Action =
  | { readonly type: "batch"; readonly commands: readonly KvCommand[] }
  | { readonly type: "range"; readonly request: KvRangeRequest }
  | { readonly type: "restart" }
  | { readonly type: "count"; readonly steps: number }
  | { readonly type: "move"; readonly chunkBytesMax: number };

const actions: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant("batch" as const),
      commands: fc.array(commands, { maxLength: 8 }),
    }),
  },
  { weight: 6, arbitrary: fc.record({ type: fc.constant("range" as const), request: ranges }) },
  { weight: 1, arbitrary: fc.constant({ type: "restart" } as const) },
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant("count" as const),
      steps: fc.integer({ min: 1, max: 12 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant("move" as const),
      chunkBytesMax: fc.integer({ min: 64, max: 200 }),
    }),
  },
);

const ALL_COUNTED: KvRangeRequest = {
  ...KV_RANGE_DEFAULTS,
  key: Buffer.of(0),
  rangeEnd: Buffer.of(0),
  countOnly: true,
};

/** The machine as a node drives it. */
class Subject {
  readonly #options: KvStateMachineOptions;
  #store = new MemoryStateStore();
  #machine: KvStateMachine;
  #index = 0;
  readonly #log: KvCommand[] = [];

  constructor(options: KvStateMachineOptions) {
    this.#options = options;
    this.#machine = this.#create();
  }

  /** What was applied so far, with what the services did by themselves. */
  get log(): readonly KvCommand[] {
    return this.#log;
  }

  get rows(): readonly string[] {
    return this.#plainRows().map(({ key, value }) => `${hex(key)}=${hex(value)}`);
  }

  #plainRows(): readonly KeyValue[] {
    const view = this.#store.view();
    const rows = [...plainRows(view)];
    view.close();
    return rows;
  }

  get revision(): number {
    return this.#machine.revision();
  }

  /** Large ranges are counted first, and deleted as a service does it. */
  async apply(batch: readonly KvCommand[]): Promise<readonly ModelAnswer[]> {
    const counted = batch.map((command) => this.#counted(command));
    const answers: ModelAnswer[] = [];
    let from = 0;
    for (const [at, command] of counted.entries()) {
      if (command.type === "deleteLargeRange" || at === counted.length - 1) {
        answers.push(...(await this.applyAll(counted.slice(from, at + 1))));
        from = at + 1;
        while (isToBeRepeated(answers.at(-1))) {
          await this.#removeDeleted();
          answers.splice(-1, 1, ...(await this.applyAll([this.#counted(command)])));
        }
      }
    }
    return answers;
  }

  #counted(command: KvCommand): KvCommand {
    if (command.type !== "deleteLargeRange" || command.key.length === 0) {
      return command;
    }
    const { key, rangeEnd } = command;
    const range = this.#machine.range({ ...ALL_COUNTED, key, rangeEnd });
    if (range.kind === "rejected") {
      throw new Error(range.message);
    }
    return { ...command, counted: { revision: range.revision, keys: range.count } };
  }

  async #removeDeleted(): Promise<void> {
    while (this.#machine.settledRevision() < this.#machine.revision()) {
      await this.applyAll([{ type: "sweep" }]);
    }
  }

  /** As the entries of the log say. */
  async applyAll(batch: readonly KvCommand[]): Promise<readonly ModelAnswer[]> {
    const results: CommandResult[] = [];
    let rest: readonly Command[] = batch.map((command, at) => ({
      index: this.#index + at + 1,
      term: 1,
      data: encodeKvCommand(command),
    }));
    while (rest.length > 0) {
      const writes = new MemoryStateBatch();
      const taken = await this.#machine.apply(rest, writes);
      this.#index += taken.length;
      this.#store.commit(writes, this.#index);
      const early = this.#machine.range(ALL_COUNTED);
      this.#machine.applied(this.#index);
      expect(early).toEqual(this.#machine.range(ALL_COUNTED));
      results.push(...taken);
      rest = rest.slice(taken.length);
    }
    this.#log.push(...batch);
    return results.map(toAnswer);
  }

  range(request: KvRangeRequest): ModelAnswer {
    const result = this.#machine.range(request);
    if (result.kind === "rejected") {
      return { error: result.message };
    }
    const { revision, kvs, more, count } = result;
    return { revision, kvs: kvs.map(plain), more, count };
  }

  unchangedThrough(range: Pick<KvRangeRequest, "key" | "rangeEnd">, from: number): number | null {
    return this.#machine.unchangedThrough(keyBounds(range), from);
  }

  /** The keys that changed at each revision that can be read, once nothing is left to sweep. */
  async changes(): Promise<ReadonlyMap<number, readonly string[]>> {
    while (!this.#machine.compaction().isSwept) {
      await this.apply([{ type: "sweep" }]);
    }
    expect(this.#machine.settledRevision()).toBe(this.#machine.revision());
    const changes = new Map<number, string[]>();
    for (const row of this.#plainRows().filter(({ key }) => key[0] === TABLE_CHANGES)) {
      const { revision, key } = decodeChange(row);
      changes.set(revision, [...(changes.get(revision) ?? []), hex(key)].sort());
    }
    return changes;
  }

  count(steps: number): void {
    for (let step = 0; step < steps && this.#machine.countKeys(); step += 1);
  }

  restart(options: KvStateMachineOptions = {}): void {
    this.#machine = this.#create(options);
  }

  /** To another volume by a snapshot. */
  async move(chunkBytesMax: number): Promise<void> {
    const { signal } = new AbortController();
    const stage = new MemoryStateStage();
    // Every other time, the rows are sent as they are stored.
    const formatVersion = this.#index % 2 === 0 ? FORMAT_VERSIONS.max : FORMAT_VERSIONS.min;
    const reader = { kind: "peer", formatVersion } as const;
    const chunks = this.#machine.createSnapshot({ chunkBytesMax, signal, reader });
    this.#store = new MemoryStateStore();
    const moved = this.#create();
    await moved.applySnapshot(chunks, stage);
    this.#store.install(stage, this.#index);
    moved.installed(this.#index);
    this.#machine = moved;
  }

  #create(options: KvStateMachineOptions = {}): KvStateMachine {
    // So short that most records are references.
    const all = { latestValueBytesMax: 0, ...this.#options, ...options };
    return new KvStateMachine(all, { store: this.#store });
  }
}

function isToBeRepeated(answer: ModelAnswer | undefined): boolean {
  return (
    answer !== undefined &&
    "error" in answer &&
    [BEING_REMOVED, COUNTED_TOO_LONG_AGO].includes(answer.error)
  );
}

function toAnswer(result: CommandResult): ModelAnswer {
  if (result.kind === "rejected") {
    return { error: result.message };
  }
  const decoded = decodeKvResult(result.result);
  return decoded.type === "compaction" ||
    decoded.type === "lease" ||
    decoded.type === "auth" ||
    decoded.type === "space"
    ? { revision: decoded.revision }
    : toModelAnswer(decoded);
}

function toModelAnswer(result: KvTxnOperationResult): ModelAnswer {
  switch (result.type) {
    case "put": {
      const { revision, prevKv } = result;
      return { revision, prev: prevKv === null ? [] : [plain(prevKv)] };
    }
    case "deleteRange": {
      const { revision, deleted, prevKvs } = result;
      return { revision, deleted, prev: prevKvs.map(plain) };
    }
    case "range": {
      const { revision, kvs, more, count } = result.range;
      return { revision, kvs: kvs.map(plain), more, count };
    }
    case "txn": {
      const { revision, succeeded, results } = result;
      return { revision, succeeded, results: results.map(toModelAnswer) };
    }
    default:
      return assertNever(result);
  }
}

describe("key-value machine", () => {
  it.each([
    { cacheBytesMax: 0, isOnce: false },
    { cacheBytesMax: 600, isOnce: false },
    { cacheBytesMax: 1 << 20, isOnce: false },
    { cacheBytesMax: 0, isOnce: true },
    { cacheBytesMax: 1 << 20, isOnce: true },
  ])(
    "answers as the model does, with $cacheBytesMax bytes of cache, values stored once: $isOnce",
    async ({ cacheBytesMax, isOnce }) => {
      await fc.assert(
        fc.asyncProperty(fc.array(actions, { maxLength: 30, size: "max" }), async (steps) => {
          const model = new KvModel();
          const subject = new Subject({ cacheBytesMax, mayStoreOnce: () => isOnce });
          for (const step of [{ type: "batch", commands: [GRANT] } as const, ...steps]) {
            if (step.type === "batch") {
              const expected = step.commands.map((command) => model.apply(command, 1));
              expect(await subject.apply(step.commands)).toEqual(expected);
            } else if (step.type === "range") {
              expect(subject.range(step.request)).toEqual(model.range(step.request));
            } else if (step.type === "count") {
              subject.count(step.steps);
            } else if (step.type === "restart") {
              subject.restart();
            } else {
              await subject.move(step.chunkBytesMax);
            }
            expect(subject.revision).toBe(model.revision);
          }
          expect(await subject.changes()).toEqual(model.changes());
        }),
        { numRuns: sized({ short: 10, full: 100 }) },
      );
    },
  );

  it.each([false, true])(
    "says that a compacted range has not changed only if so, values stored once: %s",
    async (isOnce) => {
      const batches = fc.array(fc.oneof(commands, puts, deletions), { minLength: 1, maxLength: 8 });
      const compactions = fc.record({
        /** Before the latest revision. */
        kept: fc.nat({ max: 4 }),
        sweeps: fc.nat({ max: 12 }),
      });
      const watched = fc.array(fc.record({ key: keys, rangeEnd: rangeEnds }), { minLength: 3 });
      const steps = fc.array(
        fc.record({
          batch: batches,
          compaction: fc.option(compactions),
          end: fc.constantFrom("restart", "move", "go on", "go on"),
        }),
        { maxLength: 10, size: "max" },
      );
      let ranges = 0;
      await fc.assert(
        fc.asyncProperty(steps, watched, async (run, requests) => {
          const model = new KvModel();
          const subject = new Subject({ cacheBytesMax: 600, mayStoreOnce: () => isOnce });
          const apply = async (commands: readonly KvCommand[]): Promise<void> => {
            commands.forEach((command) => model.apply(command, 1));
            await subject.apply(commands);
          };
          await apply([GRANT]);
          for (const { batch, compaction, end } of run) {
            await apply(batch);
            if (compaction !== null) {
              const { kept, sweeps } = compaction;
              await apply([{ type: "compact", revision: model.revision - kept }]);
              await apply(Array.from({ length: sweeps }, () => ({ type: "sweep" })));
            }
            if (end === "restart") {
              subject.restart();
            } else if (end === "move") {
              await subject.move(100);
            }
            for (const range of requests) {
              for (let from = 0; from <= model.revision; from += 1) {
                const through = subject.unchangedThrough(range, from);
                if (through !== null && through >= from) {
                  expect(model.hasChanged(range, { from, through })).toBe(false);
                  ranges += range.rangeEnd.length > 0 ? 1 : 0;
                }
              }
            }
          }
        }),
        { numRuns: 100 },
      );
      // Otherwise it would say nothing at all.
      expect(ranges).toBeGreaterThan(100);
    },
  );

  it("gives the same rows on every member, however their batches, starts, snapshots and layouts differ", async () => {
    const rounds = fc.record({
      length: fc.integer({ min: 1, max: 4 }),
      end: fc.constantFrom("restart", "change layout", "move", "count", "go on"),
    });
    await fc.assert(
      fc.asyncProperty(
        fc.array(commands, { maxLength: 60, size: "max" }),
        fc.array(rounds, { minLength: 1, maxLength: 20, size: "max" }),
        async (batch, schedule) => {
          const first = new Subject({ cacheBytesMax: 1 << 20 });
          await first.apply([GRANT, ...batch]);
          const other = new Subject({ cacheBytesMax: 600 });
          for (let [at, round] = [0, 0]; at < first.log.length; round += 1) {
            const { length, end } = schedule[round % schedule.length]!;
            await other.applyAll(first.log.slice(at, at + length));
            at += length;
            if (end === "restart") {
              other.restart();
            } else if (end === "change layout") {
              other.restart({ mayStoreOnce: () => true });
            } else if (end === "move") {
              await other.move(100);
            } else if (end === "count") {
              other.count(3);
            }
          }
          expect(other.rows).toEqual(first.rows);
        },
      ),
      { numRuns: sized({ short: 10, full: 100 }) },
    );
  });
});

describe("codecs", () => {
  const numbers = fc.maxSafeNat();
  const records: fc.Arbitrary<KvRecord> = fc
    .record({
      key: keys,
      value: values,
      createRevision: numbers,
      modRevision: numbers,
      version: numbers,
    })
    .chain((record) => leases.map((lease) => ({ ...record, ...leaseFields(lease) })));
  const results: fc.Arbitrary<KvResult> = fc.oneof(
    fc.record({
      type: fc.constant("put" as const),
      revision: numbers,
      prevKv: fc.option(records),
    }),
    fc.record({
      type: fc.constant("deleteRange" as const),
      revision: numbers,
      deleted: numbers,
      prevKvs: fc.array(records),
    }),
    fc.record({
      type: fc.constant("txn" as const),
      revision: numbers,
      succeeded: fc.boolean(),
      results: fc.array(
        fc.oneof(
          fc.record({
            type: fc.constant("put" as const),
            revision: numbers,
            prevKv: fc.option(records),
          }),
          fc.record({
            type: fc.constant("range" as const),
            range: fc.record({
              kind: fc.constant("range" as const),
              revision: numbers,
              kvs: fc.array(records),
              more: fc.boolean(),
              count: numbers,
            }),
          }),
          fc.constant({ type: "txn" as const, revision: 3, succeeded: true, results: [] }),
        ),
      ),
    }),
    fc.record({ type: fc.constantFrom("compaction", "lease"), revision: numbers }),
  );

  it("give back every command, result, query and answer", () => {
    fc.assert(
      fc.property(commands, results, ranges, fc.array(records), (command, result, request, kvs) => {
        expect(decodeKvCommand(encodeKvCommand(command))).toEqual(command);
        expect(decodeKvResult(encodeKvResult(result))).toEqual(result);
        const query = { type: "range", request } as const;
        expect(decodeKvQuery(encodeKvQuery(query))).toEqual(query);
        const range = { kind: "range", revision: 7, kvs, more: true, count: 9 } as const;
        expect(decodeKvRange(encodeKvRange(range))).toEqual(range);
      }),
    );
  });

  it("give the same size and the same plain record, whichever form a record has", () => {
    fc.assert(
      fc.property(numbers, numbers, numbers, leases, fc.nat(), fc.nat(300), (...fields) => {
        const [modRevision, createRevision, version, lease, sub, valueBytes] = fields;
        const record = {
          modRevision,
          createRevision,
          version,
          lease,
          value: Buffer.alloc(valueBytes, 7),
        };
        const plainForm = encodeRecord(record);
        const inChange = encodeRecord(record, sub);
        const reference = referenceTo(inChange);

        expect(plainRecord(inChange)).toEqual(plainForm);
        expect([plainForm, inChange, reference].map(recordSize)).toEqual(
          Array(3).fill(plainForm.length),
        );
        expect(decodeRecord(inChange)).toEqual(decodeRecord(plainForm));
        expect(changeOf(reference)).toEqual({ revision: modRevision, sub });
      }),
    );
  });

  it("take any bytes for a command, for undecodable, or for a newer format, and nothing else", () => {
    fc.assert(
      fc.property(commands, fc.nat(), fc.uint8Array({ maxLength: 6 }), (command, at, noise) => {
        const bytes = Buffer.concat([encodeKvCommand(command)]);
        bytes.set(
          noise.subarray(0, Math.max(bytes.length - (at % bytes.length), 0)),
          at % bytes.length,
        );
        let code = "decoded";
        try {
          decodeKvCommand(bytes);
        } catch (error) {
          code = (error as { code: string }).code;
        }
        expect(["decoded", "UNDECODABLE", "NEWER_FORMAT"]).toContain(code);
        expect(code === "NEWER_FORMAT").toBe(
          bytes[0] === 0x6b && bytes[1] === 0x76 && (bytes[2] ?? 0) > KV_FORMAT_CHECKPOINTS,
        );
      }),
      {
        // Random bytes seldom hit the last known format and the first unknown one.
        examples: [KV_FORMAT_CHECKPOINTS, KV_FORMAT_CHECKPOINTS + 1].map(
          (format): [KvCommand, number, Uint8Array<ArrayBuffer>] => [
            { type: "compact", revision: 0 },
            2,
            Uint8Array.of(format),
          ],
        ),
      },
    );
  });
});

describe("history keys", () => {
  const untils = fc.oneof(fc.nat({ max: 300 }), fc.maxSafeNat());

  it("sort by key, then by revision, and give both back", () => {
    fc.assert(
      fc.property(anyKeys, untils, anyKeys, untils, (key, until, otherKey, otherUntil) => {
        const row = historyKey(key, until);
        const other = historyKey(otherKey, otherUntil);
        const expected = Buffer.compare(key, otherKey) || Math.sign(until - otherUntil);

        expect(Buffer.compare(row, other)).toBe(expected);
        expect(decodeHistoryKey(row)).toEqual({ key, until });
        expect(Buffer.compare(historyKeyAfter(key), other)).toBe(
          Buffer.compare(key, otherKey) < 0 ? -1 : 1,
        );
      }),
    );
  });
});
