import { Buffer } from "node:buffer";
import type { KeyValue } from "../model/key-value.ts";
import type { CopiedChange } from "../model/keyspaces.ts";
import { SortedRows, type SortedRowsOptions } from "../snapshot-files/sorted-rows.ts";
import { undecodable } from "../state-machine/bytes.ts";
import {
  readCopiedChange,
  writeCopiedChange,
} from "../state-machine/kv/commands/keyspace-commands.ts";
import { ByteReader, ByteWriter, writeUint64 } from "../utils/bytes.ts";
import { errorText } from "../utils/thrown.ts";
import { bytesOf } from "./entries.ts";
import type { Spool } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";

const NUMBER_BYTES = 8;
const METADATA_BYTES = 64;

/** Sorts changes in temporary files, which have no name and disappear with the process. */
export class FileSpool implements Spool {
  readonly #options: SortedRowsOptions;
  #rows: SortedRows | null = null;
  #count = 0;

  constructor(options: SortedRowsOptions) {
    this.#options = options;
  }

  /** The changes must be added in key order, which is kept within each revision. */
  async add(changes: readonly CopiedChange[]): Promise<void> {
    const writes = changes.map((change) => {
      const key = Buffer.allocUnsafe(2 * NUMBER_BYTES);
      writeUint64(key, 0, change.revision);
      writeUint64(key, NUMBER_BYTES, this.#count);
      this.#count += 1;
      const writer = new ByteWriter(bytesOf(change) + METADATA_BYTES);
      return { op: "put", key, value: writeCopiedChange(writer, change).finish() } as const;
    });
    await this.#use((rows) => rows.write(writes));
  }

  async sorted(): Promise<Iterable<CopiedChange>> {
    return changesIn(await this.#use(async (rows) => rows.sorted()));
  }

  [Symbol.dispose](): void {
    this.#rows?.[Symbol.dispose]();
  }

  async #use<Result>(use: (rows: SortedRows) => Promise<Result>): Promise<Result> {
    try {
      this.#rows ??= new SortedRows(this.#options);
      return await use(this.#rows);
    } catch (error) {
      throw error instanceof Error && "syscall" in error
        ? new MirrorProblem("ScratchFailed", `${this.#options.parent}: ${errorText(error)}`, {
            cause: error,
          })
        : error;
    }
  }
}

function* changesIn(rows: Iterable<KeyValue>): Generator<CopiedChange, void, void> {
  for (const { value } of rows) {
    yield readCopiedChange(new ByteReader(value, { fail: undecodable }));
  }
}
