import { readdir } from "node:fs/promises";
import type { Entry } from "../../src/raft/types.ts";
import { RocksDbStorage } from "../../src/storage/rocksdb-storage.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../src/model/format-versions.ts";
import { splitPut } from "../../src/model/key-value.ts";
import { SILENT_LOGGER } from "../../src/utils/logger.ts";
import { CONF_STATE, MEMBER_BOOK, NOTHING } from "../compliance/storage.ts";
import { MIB } from "../../src/utils/byte-units.ts";

// Opens and writes a real store with large values, without a state machine.

export const VALUE_BYTES = 16_000;
export const HEAD: Buffer = Buffer.from("head of ");
export const NO_WRITES = {
  appliedTerm: 1,
  stateWrites: [],
  confState: null,
  memberBook: null,
} as const;

export const rowOf = (value: Uint8Array): Buffer => Buffer.concat([HEAD, value]);

export function open(
  path: string,
  { warnings = [], hasValueFiles = true }: { warnings?: string[]; hasValueFiles?: boolean } = {},
): Promise<RocksDbStorage> {
  return RocksDbStorage.open(
    {
      path,
      persistIn: "worker",
      memoryBudgetBytes: 16 * MIB,
      windowBytesMax: MIB,
      // Small files, so that there are many of them.
      diskBytesMax: 256 * MIB,
      hasValueFiles,
    },
    { logger: { ...SILENT_LOGGER, warn: (message) => void warnings.push(message) } },
  );
}

export async function openMember(path: string, hasValueFiles = true): Promise<RocksDbStorage> {
  const storage = await open(path, { hasValueFiles });
  const memberBook = { ...MEMBER_BOOK, formatVersion: FORMAT_VERSION_VALUE_FILES };
  const metadata = { index: 0, term: 0, confState: CONF_STATE };
  await storage.assign({ clusterId: "test", nodeId: 1, initial: { metadata, memberBook } });
  return storage;
}

export function entryWith(index: number, value: Uint8Array): Entry {
  const data = Buffer.concat([Buffer.from("command "), value]);
  return { type: "normal", term: 1, index, context: new Uint8Array(0), data };
}

/** Writes a value as the key-value machine does: the row has the last bytes of the entry. */
export async function put(
  storage: RocksDbStorage,
  { key, value }: { readonly key: string; readonly value: Uint8Array },
): Promise<void> {
  const entry = entryWith(storage.lastIndex() + 1, value);
  await storage.writeBatch({ ...NOTHING, entries: [entry], commitIndex: entry.index });
  await applyPut(storage, entry, key);
}

export async function applyPut(storage: RocksDbStorage, entry: Entry, key: string): Promise<void> {
  const tail = entry.data.subarray(entry.data.length - VALUE_BYTES);
  await storage.apply({
    ...NO_WRITES,
    appliedIndex: entry.index,
    stateWrites: [splitPut(Buffer.from(key), { head: HEAD, tail })],
  });
}

export function get(storage: RocksDbStorage, key: string): Buffer {
  const view = storage.stateView();
  try {
    return Buffer.from(view.get(Buffer.from(key)) ?? []);
  } finally {
    view.close();
  }
}

export async function filesIn(path: string): Promise<readonly string[]> {
  return (await readdir(path)).filter((name) => name.endsWith(".values")).toSorted();
}

/** So many values fill one file of the store that `open` returns. */
export const VALUES_PER_FILE = 68;

/** Writes the same value under each key, with one batch for each value file. */
export async function putAll(
  storage: RocksDbStorage,
  { keys, value }: { readonly keys: readonly string[]; readonly value: Uint8Array },
): Promise<void> {
  for (let first = 0; first < keys.length; first += VALUES_PER_FILE) {
    const puts = keys
      .slice(first, first + VALUES_PER_FILE)
      .map((key, at) => ({ key, entry: entryWith(storage.lastIndex() + 1 + at, value) }));
    const appliedIndex = storage.lastIndex() + puts.length;
    const entries = puts.map(({ entry }) => entry);
    await storage.writeBatch({ ...NOTHING, entries, commitIndex: appliedIndex });
    const stateWrites = puts.map(({ key, entry }) =>
      splitPut(Buffer.from(key), { head: HEAD, tail: entry.data.subarray(-value.length) }),
    );
    await storage.apply({ ...NO_WRITES, appliedIndex, stateWrites });
  }
}
