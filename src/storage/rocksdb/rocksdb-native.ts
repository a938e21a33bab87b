import process from "node:process";
import { errorCode } from "../../utils/thrown.ts";
import { checkProcessor } from "./processor-check.ts";
import { StorageError } from "../types.ts";

/**
 * The native functions of the RocksDB binding that are used here (the dependency named `rocksdb`,
 * pinned to one version). docs/decisions/storage.md says what an update must check.
 *
 * The binding's own class is not used, because it is made for asynchronous use: its batches keep
 * every operation twice, and its iterators stay registered until an asynchronous close.
 */
const BINDING_SPECIFIER = "rocksdb/binding.js";

const NATIVE_FUNCTIONS = [
  "db_init",
  "db_open",
  "db_close",
  "db_get_handle",
  "db_get_many_sync",
  "db_query",
  "db_clear",
  "db_get_property",
  "db_get_latest_sequence",
  "iterator_init",
  "iterator_seek",
  "iterator_nextv_sync",
  "iterator_close",
  "batch_init",
  "batch_put",
  "batch_del",
  "batch_clear",
  "batch_write",
] as const;

/** An opaque handle that only the native RocksDB binding can interpret. */
export type Native = object;
export type NativeRow = Uint8Array | null | undefined;

export interface NativeRows {
  /**
   * The rows that the native RocksDB binding has read, as a flat list in which keys and values
   * alternate. If the read asked for no keys or no values, their slots are undefined.
   */
  readonly rows: readonly NativeRow[];
  readonly finished: boolean;
}

export interface NativeBinding {
  db_init(pathOrHandle: string | bigint): Native;
  /**
   * Opens the database and then passes its column families to `callback`. If `db` was created from
   * the handle of a database that is already open, it returns the column families directly instead.
   */
  db_open(
    db: Native,
    options: object,
    callback: (error: unknown, columns?: Readonly<Record<string, Native>>) => void,
  ): Readonly<Record<string, Native>> | undefined;
  db_close(db: Native, callback: (error: unknown) => void): void;
  db_get_handle(db: Native): bigint;
  db_get_many_sync(db: Native, keys: readonly Uint8Array[], options: object): readonly NativeRow[];
  db_query(db: Native, options: object): NativeRows;
  db_clear(db: Native, options: object): void;
  /** Returns a RocksDB property, or an empty string for an unknown name. */
  db_get_property(db: Native, name: string): string;
  db_get_latest_sequence(db: Native): number;
  iterator_init(db: Native, options: object): Native;
  iterator_seek(iterator: Native, target: Uint8Array): void;
  iterator_nextv_sync(iterator: Native, count: number): NativeRows;
  iterator_close(iterator: Native): void;
  batch_init(): Native;
  /** Without options, this and `batch_del` write to the default column family. */
  batch_put(batch: Native, key: Uint8Array, value: Uint8Array, options: object | null): void;
  batch_del(batch: Native, key: Uint8Array, options: object | null): void;
  /** Removes all operations, and keeps the memory for others. */
  batch_clear(batch: Native): void;
  /** Returns only when the batch is written, and with `sync` only when it is durable. */
  batch_write(db: Native, batch: Native, options: { readonly sync: boolean }): void;
}

/** Loads the native RocksDB module. Tests replace it to simulate platforms without one. */
export type ImportBinding = () => Promise<unknown>;

/**
 * Imports the native module of the RocksDB binding.
 *
 * @throws StorageError UNSUPPORTED_PLATFORM if the processor is known to lack instructions that the
 * binding uses.
 */
export async function importBinding(cpuInfo?: string): Promise<unknown> {
  checkProcessor(BINDING_SPECIFIER, cpuInfo);
  return await import(BINDING_SPECIFIER);
}

function isNativeBinding(value: unknown): value is NativeBinding {
  return (
    typeof value === "object" &&
    value !== null &&
    NATIVE_FUNCTIONS.every((name) => typeof Reflect.get(value, name) === "function")
  );
}

function describePlatform(): string {
  const report: unknown = process.report.getReport();
  const header: unknown =
    typeof report === "object" && report !== null ? Reflect.get(report, "header") : null;
  const glibc: unknown =
    typeof header === "object" && header !== null
      ? Reflect.get(header, "glibcVersionRuntime")
      : null;
  const library = typeof glibc === "string" ? ` with glibc ${glibc}` : "";
  return `${process.platform}-${process.arch}${library}`;
}

const HOW_TO_GET_IT =
  "It has binaries for linux-x64 with glibc 2.34 or newer, and for darwin-arm64. On those platforms, install again with optional dependencies, as in `npm install --include=optional`. Elsewhere, use the image of this project, or compile the binding: see docs/operating/installing.md#without-a-container";

export async function loadBinding(importer: ImportBinding): Promise<NativeBinding> {
  let module: unknown;
  try {
    module = await importer();
  } catch (error) {
    if (error instanceof StorageError) {
      throw error;
    }
    const platform = describePlatform();
    const problem = String(errorCode(error)).endsWith("MODULE_NOT_FOUND")
      ? "is not installed on"
      : "has no binary that loads on";
    throw new StorageError(
      `cannot load RocksDB: the optional package rocksdb ${problem} ${platform}. ${HOW_TO_GET_IT}`,
      { code: "UNSUPPORTED_PLATFORM", platform },
      { cause: error },
    );
  }
  const binding: unknown =
    typeof module === "object" && module !== null ? Reflect.get(module, "default") : null;
  if (!isNativeBinding(binding)) {
    const platform = describePlatform();
    throw new StorageError(
      `cannot load RocksDB: the binding on ${platform} lacks one of ${NATIVE_FUNCTIONS.join(", ")}. ${HOW_TO_GET_IT}`,
      { code: "UNSUPPORTED_PLATFORM", platform },
    );
  }
  return binding;
}
