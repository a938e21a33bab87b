import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { ByteWriter, toInt64 } from "../../../utils/bytes.ts";
import { asBuffer } from "../../bytes.ts";
import type { LeaseCheckpoint, LeaseId } from "../commands/operations.ts";
import {
  corruptRow,
  KV_ROW_FORMAT_FIRST,
  rowReader,
  TABLE_CHECKPOINTS,
  UINT64_BYTES,
} from "./layout.ts";
import { scanPages } from "./pages.ts";

const CLOCK_KEY: Uint8Array = Buffer.of(TABLE_CHECKPOINTS);

/** A reading of the lease clock, as a leader has written it to the log. */
export interface ClockReading {
  readonly ms: number;
}

/** What one batch of commands has changed. A null checkpoint means that its lease has ended. */
export interface CheckpointChanges {
  readonly clock: ClockReading | null;
  readonly checkpoints: ReadonlyMap<LeaseId, LeaseCheckpoint | null>;
}

/** The lease clock and the checkpoints of the applied state, in memory. */
export class CheckpointTable {
  readonly #checkpoints = new Map<LeaseId, LeaseCheckpoint>();
  #clock: ClockReading = { ms: 0 };

  get size(): number {
    return this.#checkpoints.size;
  }

  /** The latest reading of the lease clock. Each new reading is another object. */
  get clock(): ClockReading {
    return this.#clock;
  }

  get(id: LeaseId): LeaseCheckpoint | null {
    return this.#checkpoints.get(id) ?? null;
  }

  /** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
  load(view: KeyValueView): void {
    this.#checkpoints.clear();
    this.#clock = { ms: 0 };
    const bounds = { start: CLOCK_KEY, end: Uint8Array.of(TABLE_CHECKPOINTS + 1) };
    for (const page of scanPages(view, bounds)) {
      for (const row of page) {
        this.#loadRow(row);
      }
    }
  }

  take({ clock, checkpoints }: CheckpointChanges): void {
    this.#clock = clock ?? this.#clock;
    for (const [id, checkpoint] of checkpoints) {
      if (checkpoint === null) {
        this.#checkpoints.delete(id);
      } else {
        this.#checkpoints.set(id, checkpoint);
      }
    }
  }

  #loadRow({ key, value }: KeyValue): void {
    const reader = rowReader(value, "a lease checkpoint");
    if (key.length === CLOCK_KEY.length) {
      this.#clock = { ms: reader.varint("the lease clock") };
    } else if (key.length === 1 + UINT64_BYTES) {
      this.#checkpoints.set(toInt64(asBuffer(key).readBigInt64BE(1)), {
        endMs: reader.varint("the end of a lease"),
        opening: reader.varint("the opening of a lease's space"),
      });
    } else {
      throw corruptRow("a lease checkpoint has a key of the wrong form");
    }
    reader.end("a lease checkpoint");
  }
}

export function clockRow({ ms }: ClockReading): KeyValue {
  return { key: CLOCK_KEY, value: new ByteWriter().byte(KV_ROW_FORMAT_FIRST).varint(ms).finish() };
}

export function checkpointKey(id: LeaseId): Buffer {
  const row = Buffer.allocUnsafe(1 + UINT64_BYTES);
  row[0] = TABLE_CHECKPOINTS;
  row.writeBigInt64BE(BigInt(id), 1);
  return row;
}

export function checkpointRow(id: LeaseId, { endMs, opening }: LeaseCheckpoint): KeyValue {
  const value = new ByteWriter().byte(KV_ROW_FORMAT_FIRST).varint(endMs).varint(opening).finish();
  return { key: checkpointKey(id), value };
}
