import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueView } from "../../model/key-value.ts";
import { readUint64, writeUint64 } from "../../utils/bytes.ts";
import type { DueTimer } from "../row-inspection.ts";
import type { DraftRows } from "./draft-rows.ts";
import type { Ledger } from "./ledger.ts";
import { encodeFiring } from "./row-entry.ts";
import { OWN_PREFIX_BYTES, ownKey } from "./row-layout.ts";
import { ruleError } from "./row-refusal.ts";

/**
 * A timer has two rows. The row `timers` has its name as the key, and its time and command as the
 * value. The row `timersByTime` has its time and name as the key, so that the leader finds the next
 * timer without reading the others.
 */
const TIME_BYTES = 8;
const PRESENT: Uint8Array = Uint8Array.of(1);
const NAME_BYTES_MAX = 1024;
/** The latest time that a `Date` can have. */
const TIME_MS_MAX = 8.64e15;
const BY_TIME_START: Uint8Array = ownKey("timersByTime", 0);
const BY_TIME_END: Uint8Array = ownKey("timersByTime", TIME_MS_MAX + 1);

export interface Timer {
  readonly atMs: number;
  /** The command that the timer applies. */
  readonly json: Uint8Array;
}

export function readTimer(view: Pick<KeyValueView, "get">, name: string): Timer | null {
  const row = view.get(ownKey("timers", null, name));
  return row && { atMs: readUint64(row, 0), json: row.subarray(TIME_BYTES) };
}

/** The timers as a command sees and changes them. */
export class DraftTimers {
  readonly #rows: DraftRows;
  readonly #ledger: Ledger;

  constructor(rows: DraftRows, ledger: Ledger) {
    this.#rows = rows;
    this.#ledger = ledger;
  }

  get(name: string): Timer | null {
    return readTimer({ get: (key) => this.#rows.getRaw(key) }, name);
  }

  set(name: string, givenMs: number, command: Uint8Array): void {
    if (typeof givenMs !== "number" || !(givenMs <= TIME_MS_MAX)) {
      throw ruleError(
        "INVALID_ARGUMENT",
        `the time of the timer ${JSON.stringify(name)} must be a Unix time in milliseconds, such as context.now + 1000, found ${typeof givenMs === "number" ? givenMs : typeof givenMs}`,
      );
    }
    const atMs = Math.max(Math.ceil(givenMs), this.#ledger.timeMs);
    const value = Buffer.allocUnsafe(TIME_BYTES + command.length);
    writeUint64(value, 0, atMs);
    value.set(command, TIME_BYTES);
    const before = this.get(name);
    if (before !== null) {
      this.#rows.deleteRaw(ownKey("timersByTime", before.atMs, name));
    }
    this.#rows.putRaw(ownKey("timers", null, name), value);
    this.#rows.putRaw(ownKey("timersByTime", atMs, name), PRESENT);
    this.#ledger.timerCount += before === null ? 1 : 0;
  }

  cancel(name: string): void {
    const before = this.get(name);
    if (before !== null) {
      this.#rows.deleteRaw(ownKey("timers", null, name));
      this.#rows.deleteRaw(ownKey("timersByTime", before.atMs, name));
      this.#ledger.timerCount -= 1;
    }
  }
}

/** @throws An error that refuses the command. */
export function checkTimerName(name: unknown): void {
  const bytes = typeof name === "string" ? Buffer.byteLength(name) : 0;
  if (bytes === 0 || bytes > NAME_BYTES_MAX) {
    throw ruleError(
      "INVALID_ARGUMENT",
      `the name of a timer must be a string of 1 to ${NAME_BYTES_MAX} bytes, found ${typeof name === "string" ? `${bytes} bytes` : typeof name}`,
    );
  }
}

/** Finds the timers that are due, and reads nothing while none can be. */
export class TimerSchedule {
  /**
   * No row of `timersByTime` has a lower key. Scans begin here, because RocksDB would otherwise
   * step over all timers that were moved or have fired, again and again.
   */
  #firstKey: Uint8Array = BY_TIME_START;

  /** Forgets what is known, because the whole state was replaced. */
  reset(): void {
    this.#firstKey = BY_TIME_START;
  }

  /** Takes note of the rows of a batch, in key order, once they are stored. */
  written(changes: readonly KeyValue[]): void {
    for (const { key, value } of changes) {
      if (Buffer.compare(key, BY_TIME_END) >= 0) {
        return;
      }
      if (value.length > 0 && key[2] === BY_TIME_END[2]) {
        this.#firstKey = Buffer.compare(key, this.#firstKey) < 0 ? key : this.#firstKey;
        return;
      }
    }
  }

  mayBeDue(nowMs: number): boolean {
    return readUint64(this.#firstKey, OWN_PREFIX_BYTES) <= nowMs;
  }

  /** Returns the first timers that are due. */
  due(
    view: Pick<KeyValueView, "scan">,
    { nowMs, limit }: { readonly nowMs: number; readonly limit: number },
  ): readonly DueTimer[] {
    const end = ownKey("timersByTime", nowMs + 1);
    const rows = view.scan({ start: this.#firstKey, end, limit });
    this.#firstKey = rows[0]?.key ?? end;
    return rows.map(({ key }) => ({
      atMs: readUint64(key, OWN_PREFIX_BYTES),
      firing: encodeFiring(key.subarray(OWN_PREFIX_BYTES + TIME_BYTES)),
    }));
  }
}
