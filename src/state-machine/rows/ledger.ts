import type { Buffer } from "node:buffer";
import type { KeyValueView } from "../../model/key-value.ts";
import { ByteReader, ByteWriter } from "../../utils/bytes.ts";
import { StateMachineError } from "../errors.ts";
import { type CheckMode, COMMAND_BYTES_MAX } from "./checks.ts";
import { ownKey } from "./row-layout.ts";

/**
 * The row in which a row machine keeps its totals. The first stamped entry creates it. Until then,
 * every command has exactly the effect that it had before format version 17.
 */
export interface Ledger {
  /** The latest time of all stamps so far. */
  timeMs: number;
  /** True if a command is refused when JSON would lose part of a value. */
  isStrict: boolean;
  /** A checksum of all writes of the application, and the index of the entry with the last one. */
  digest: number;
  digestIndex: number;
  timerCount: number;
  /** Idempotency keys are numbered. These are the numbers of the oldest key and of the next one. */
  firstResult: number;
  nextResult: number;
  resultBytes: number;
  /** These are stored only from the first entry of format version 18 on. */
  checks: CheckMode;
  commandBytesMax: number;
  /**
   * True if the cluster, or the version of its rules, has begun with format version 20. Commands
   * then cannot read the clocks and random sources of Node.js, and trial runs have a short limit.
   */
  isGuarded: boolean;
  /** The number and the size of the failed timers that are kept. */
  failedTimers: number;
  failedBytes: number;
}

/** The position in this list is the byte that is stored. */
const STRICTNESS = [
  { checks: "warn", isGuarded: false },
  { checks: "refuse", isGuarded: false },
  { checks: "refuse", isGuarded: true },
] as const;

export const LEDGER_KEY: Buffer = ownKey("ledger", null);

export function emptyLedger(index: number): Ledger {
  return {
    timeMs: 0,
    isStrict: false,
    digest: 0,
    digestIndex: index,
    timerCount: 0,
    firstResult: 0,
    nextResult: 0,
    resultBytes: 0,
    checks: "off",
    commandBytesMax: COMMAND_BYTES_MAX,
    isGuarded: false,
    failedTimers: 0,
    failedBytes: 0,
  };
}

export function encodeLedger(ledger: Ledger): Uint8Array {
  const writer = new ByteWriter(64)
    .varint(ledger.timeMs)
    .byte(ledger.isStrict ? 1 : 0)
    .uint32(ledger.digest)
    .varint(ledger.digestIndex)
    .varint(ledger.timerCount)
    .varint(ledger.firstResult)
    .varint(ledger.nextResult)
    .varint(ledger.resultBytes);
  if (ledger.checks !== "off") {
    const strictness = STRICTNESS.findIndex(
      ({ checks, isGuarded }) => checks === ledger.checks && isGuarded === ledger.isGuarded,
    );
    writer.byte(strictness).varint(ledger.commandBytesMax);
  }
  if (ledger.failedTimers > 0) {
    writer.varint(ledger.failedTimers).varint(ledger.failedBytes);
  }
  return writer.finish();
}

/**
 * Returns the stored ledger, or null if the cluster has not applied a stamped entry yet.
 *
 * @throws StateMachineError CORRUPT_ROW if the ledger's row is invalid.
 */
export function readLedger(view: Pick<KeyValueView, "get">): Ledger | null {
  const row = view.get(LEDGER_KEY);
  if (row === null) {
    return null;
  }
  const reader = ownRowReader(row);
  return {
    timeMs: reader.varint("the time"),
    isStrict: reader.boolean("the strictness"),
    digest: reader.uint32("the digest"),
    digestIndex: reader.varint("the digest's index"),
    timerCount: reader.varint("the number of timers"),
    firstResult: reader.varint("the first idempotency key"),
    nextResult: reader.varint("the next idempotency key"),
    resultBytes: reader.varint("the size of the kept results"),
    ...(reader.left() === 0
      ? { checks: "off", commandBytesMax: COMMAND_BYTES_MAX, isGuarded: false }
      : { ...readStrictness(reader), commandBytesMax: reader.varint("the limit of a command") }),
    failedTimers: reader.left() === 0 ? 0 : reader.varint("the number of failed timers"),
    failedBytes: reader.left() === 0 ? 0 : reader.varint("the size of the failed timers"),
  };
}

function readStrictness(reader: ByteReader): Pick<Ledger, "checks" | "isGuarded"> {
  const byte = reader.byte("the mode of the checks");
  const strictness = STRICTNESS[byte];
  if (strictness === undefined) {
    throw corruptOwnRow(`there is no mode of the checks with the number ${byte}`);
  }
  return strictness;
}

/** Reads one of the machine's own rows. If the row is invalid, the member must stop. */
export function ownRowReader(row: Uint8Array): ByteReader {
  return new ByteReader(row, { fail: corruptOwnRow });
}

export function corruptOwnRow(reason: string): StateMachineError {
  return new StateMachineError(
    `a row of the state machine is invalid (${reason}): replace this member's volume`,
    { code: "CORRUPT_ROW" },
  );
}
