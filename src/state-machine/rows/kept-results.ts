import { Buffer } from "node:buffer";
import { assert } from "../../utils/assert.ts";
import { MIB } from "../../utils/byte-units.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import { decodeResult, encodeResult, toStoredResult } from "../sessions/session-rows.ts";
import type { CommandResult } from "../types.ts";
import { checksumOf } from "./command-checksum.ts";
import type { DraftRows } from "./draft-rows.ts";
import { corruptOwnRow, type Ledger, ownRowReader } from "./ledger.ts";
import { ownKey } from "./row-layout.ts";
import { ruleError } from "./row-refusal.ts";

/** Every member must forget the same keys, so these limits are part of the format. */
export const IDEMPOTENCY_LIMITS: IdempotencyLimits = {
  keptMs: 24 * 60 * 60 * 1000,
  keysMax: 1_000_000,
  bytesMax: 256 * MIB,
};
const KEY_BYTES_MAX = 256;
/** Each new key removes up to this many that have expired, so no other entry has to. */
const EXPIRED_PER_KEY = 2;

export interface IdempotencyLimits {
  readonly keptMs: number;
  readonly keysMax: number;
  readonly bytesMax: number;
}

/** A command with an idempotency key. */
export interface KeyedCommand {
  readonly key: string;
  /** The key together with its caller, so that nobody can read another caller's result. */
  readonly name: string;
  /** A checksum of the command, which reveals that a key was used for something else. */
  readonly checksum: number;
}

/** @throws An error that refuses the command if the key is invalid. */
export function keyedCommand(key: unknown, caller: string | null, command: unknown): KeyedCommand {
  const bytes = typeof key === "string" ? Buffer.byteLength(key) : 0;
  if (typeof key !== "string" || bytes === 0 || bytes > KEY_BYTES_MAX) {
    throw ruleError(
      "INVALID_ARGUMENT",
      `an idempotency key must be a string of 1 to ${KEY_BYTES_MAX} bytes, found ${typeof key === "string" ? `${bytes} bytes` : typeof key}`,
    );
  }
  return { key, name: JSON.stringify([caller, key]), checksum: checksumOf(command) };
}

/**
 * The results of commands with idempotency keys. Refusals are kept too: otherwise an attempt that
 * was delayed could still succeed after its retry was reported as refused.
 */
export class KeptResults {
  readonly #rows: DraftRows;
  readonly #ledger: Ledger;
  readonly #limits: IdempotencyLimits;

  constructor(rows: DraftRows, ledger: Ledger, limits: IdempotencyLimits = IDEMPOTENCY_LIMITS) {
    this.#rows = rows;
    this.#ledger = ledger;
    this.#limits = limits;
  }

  /** Returns the answer to a command whose key is known, or null if the key is new. */
  find({ key, name, checksum }: KeyedCommand): CommandResult | null {
    const row = this.#rows.getRaw(ownKey("results", null, name));
    if (row === null) {
      return null;
    }
    const reader = ownRowReader(row);
    const isSame = reader.uint32("the command's checksum") === checksum;
    const { index, result } = decodeResult(reader.rest());
    const used = `the idempotency key ${JSON.stringify(key)} was used at index ${index}`;
    if (!isSame) {
      const message = `${used} for another command or input; nothing was written`;
      return { kind: "rejected", code: "INVALID_ARGUMENT", message };
    }
    return result.kind === "notKept"
      ? {
          kind: "rejected",
          code: "FAILED_PRECONDITION",
          message: `${used}, so the command is not done again; its result of ${result.bytes} bytes was too large to be kept`,
          session: "result-not-kept",
        }
      : result;
  }

  keep({ name, checksum }: KeyedCommand, index: number, result: CommandResult): void {
    const ledger = this.#ledger;
    const value = Buffer.concat([
      new ByteWriter(4).uint32(checksum).finish(),
      encodeResult(index, toStoredResult(result, { hasChecks: ledger.checks !== "off" })),
    ]);
    const key = ownKey("results", null, name);
    const bytes = value.length + 2 * key.length;
    const age = new ByteWriter().varint(ledger.timeMs).varint(bytes).bytes(key).finish();
    this.#rows.putRaw(key, value);
    this.#rows.putRaw(ownKey("resultsByAge", ledger.nextResult), age);
    ledger.nextResult += 1;
    ledger.resultBytes += bytes;
    for (let count = 0; this.#forgetOldest({ ifExpired: count < EXPIRED_PER_KEY }); count += 1) {
      assert(ledger.firstResult < ledger.nextResult, "the newest idempotency key is kept");
    }
  }

  #forgetOldest({ ifExpired }: { readonly ifExpired: boolean }): boolean {
    const [ledger, limits] = [this.#ledger, this.#limits];
    const isFull =
      ledger.nextResult - ledger.firstResult > limits.keysMax ||
      ledger.resultBytes > limits.bytesMax;
    if (!isFull && !ifExpired) {
      return false;
    }
    const ageKey = ownKey("resultsByAge", ledger.firstResult);
    const row = this.#rows.getRaw(ageKey);
    if (row === null) {
      throw corruptOwnRow(`idempotency key ${ledger.firstResult} is missing`);
    }
    const reader = ownRowReader(row);
    if (ledger.timeMs - reader.varint("the time") <= limits.keptMs && !isFull) {
      return false;
    }
    ledger.resultBytes -= reader.varint("the size");
    ledger.firstResult += 1;
    this.#rows.deleteRaw(reader.bytes("the key"));
    this.#rows.deleteRaw(ageKey);
    return true;
  }
}
