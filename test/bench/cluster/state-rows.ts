/**
 * What the rows of the key-value state cost: in the layout of the first release, and where each
 * value is stored once (docs/decisions/keys-and-values.md), alternately. Each round overwrites
 * 20,000 keys in batches of 60 puts, without a log or a network, and then reads them. Half of each
 * value is random.
 *
 * Run: npx tsx test/bench/cluster/state-rows.ts [rounds]
 */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import process from "node:process";
import { initialClusterState } from "../../../src/core/members/initial-cluster-state.ts";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { Random } from "../../support/random.ts";
import { applyBatch } from "../../support/stored-kv.ts";
import { median } from "./statistics.ts";
import { formatTable } from "./table.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const KEYS = 20_000;
const BATCH = 60;
const LISTED = 500;
const SIZES = [
  { valueBytes: 256, puts: 150_000 },
  { valueBytes: 1000, puts: 100_000 },
  { valueBytes: 4000, puts: 60_000 },
];
/** As in a pod with 512 MiB. */
const DATABASE_BYTES = 100 * MIB;
const RECORDS_BYTES = 12 * MIB;

const FIGURES = ["put, us", "written, x", "disk, MiB", "get, us", "first list of 500, us"] as const;
type Result = Readonly<Record<(typeof FIGURES)[number], number>>;

const NOISE = randomBytes(4 * MIB);

function keyOf(number: number): Buffer {
  return Buffer.from(`/registry/pods/default/pod-${String(number).padStart(8, "0")}`);
}

function valueOf(number: number, bytes: number): Buffer {
  const value = Buffer.alloc(bytes, "a");
  const start = (number * 7919) % (NOISE.length - bytes);
  value.set(NOISE.subarray(start, start + bytes / 2));
  return value;
}

/** What this process has written so far, also to files that were deleted since. */
function writtenBytes(): number {
  return Number(/^wchar: (\d+)$/m.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);
}

function cpuMicroseconds(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** The mean CPU time of `count` calls, after a fifth as many that only warm up. */
function meanMicroseconds(count: number, call: () => void): number {
  for (let warmUp = 0; warmUp < count / 5; warmUp += 1) {
    call();
  }
  const before = cpuMicroseconds();
  for (let number = 0; number < count; number += 1) {
    call();
  }
  return (cpuMicroseconds() - before) / count;
}

class Subject {
  readonly #storage: RocksDbStorage;
  readonly #machine: KvStateMachine;
  #index: number;
  #putCount = 0;

  constructor(storage: RocksDbStorage, isOnce: boolean) {
    this.#storage = storage;
    this.#index = storage.appliedIndex();
    const store = {
      view: () => storage.stateView(),
      readRows: storage.readRows.bind(storage),
    };
    const options = { cacheBytesMax: RECORDS_BYTES, mayStoreOnce: () => isOnce };
    this.#machine = new KvStateMachine(options, { store });
  }

  /** One batch, with short entries in its log. */
  async put(keys: readonly number[], valueBytes: number): Promise<void> {
    const first = this.#index + 1;
    const commands = keys.map((key, at) => {
      this.#putCount += 1;
      const value = valueOf(this.#putCount, valueBytes);
      const put = { type: "put", key: keyOf(key), value, lease: 0 } as const;
      const data = encodeKvCommand({
        ...put,
        prevKv: false,
        ignoreValue: false,
        ignoreLease: false,
      });
      return { index: first + at, term: 1, data };
    });
    this.#index += commands.length;
    const nothing = new Uint8Array(1);
    await this.#storage.writeBatch({
      entries: commands.map(({ index }) => {
        return { type: "normal", term: 1, index, data: nothing, context: nothing } as const;
      }),
      hardState: null,
      snapshot: null,
      commitIndex: this.#index,
      mustSync: false,
    });
    const results = await applyBatch(commands, { machine: this.#machine, storage: this.#storage });
    if (results.length !== commands.length) {
      throw new Error(`${results.length} of ${commands.length} puts fit into a batch`);
    }
  }

  get(key: number): void {
    this.#machine.range({ ...KV_RANGE_DEFAULTS, key: keyOf(key) });
  }

  async close(): Promise<void> {
    await this.#machine.close();
    await this.#storage.close();
  }
}

/** A list whose records are not in memory, as after a restart. */
function listOnce(storage: RocksDbStorage, first: number): void {
  const store = { view: () => storage.stateView() };
  const machine = new KvStateMachine({ cacheBytesMax: 0 }, { store });
  const range = { key: keyOf(first), rangeEnd: keyOf(first + LISTED) };
  machine.range({ ...KV_RANGE_DEFAULTS, ...range });
}

async function measure(
  isOnce: boolean,
  { valueBytes, puts }: (typeof SIZES)[number],
): Promise<Result> {
  const path = await createTempFolder("state-rows-");
  const storage = await RocksDbStorage.open({
    path,
    persistIn: "worker",
    memoryBudgetBytes: DATABASE_BYTES,
    windowBytesMax: MIB,
  });
  const { storeId } = storage.identity();
  const initial = initialClusterState({ nodeId: 1, address: "h:1", storeId });
  await storage.assign({ clusterId: "c1", nodeId: 1, initial });
  const subject = new Subject(storage, isOnce);
  for (let key = 0; key < KEYS; key += BATCH) {
    await subject.put(
      Array.from({ length: BATCH }, (_, at) => (key + at) % KEYS),
      valueBytes,
    );
  }
  const random = new Random(1);
  const before = { cpu: cpuMicroseconds(), written: writtenBytes() };
  for (let done = 0; done < puts; done += BATCH) {
    await subject.put(
      Array.from({ length: BATCH }, () => random.below(KEYS)),
      valueBytes,
    );
  }
  const result = {
    "put, us": (cpuMicroseconds() - before.cpu) / puts,
    "written, x": (writtenBytes() - before.written) / puts / valueBytes,
    "disk, MiB": storage.usage().diskBytes / MIB,
    "get, us": meanMicroseconds(10_000, () => subject.get(random.below(KEYS))),
    "first list of 500, us": meanMicroseconds(200, () => {
      listOnce(storage, random.below(KEYS - LISTED));
    }),
  };
  await subject.close();
  await rm(path, { recursive: true });
  return result;
}

const rounds = Number(process.argv[2] ?? "3");
const lines = [["value, layout", ...FIGURES]];
for (const size of SIZES) {
  const results: Result[][] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    for (const [at, all] of results.entries()) {
      all.push(await measure(at === 1, size));
    }
  }
  const [first = [], once = []] = results.map((all) =>
    FIGURES.map((name) => median(all.map((result) => result[name]))),
  );
  const show = (figures: readonly number[]): string[] => figures.map((figure) => figure.toFixed(1));
  const ratios = first.map((figure, at) => (figure / (once[at] ?? Number.NaN)).toFixed(2));
  lines.push(
    [`${size.valueBytes} B, first release`, ...show(first)],
    ["each value once", ...show(once)],
    ["ratio", ...ratios],
  );
}
console.log(formatTable(lines));
