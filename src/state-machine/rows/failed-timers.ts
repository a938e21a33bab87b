import { Buffer } from "node:buffer";
import type { KeyValueView } from "../../model/key-value.ts";
import { MIB } from "../../utils/byte-units.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import { asBuffer } from "../bytes.ts";
import type { FailedTimer } from "../row-inspection.ts";
import type { ProposalRefusal } from "../types.ts";
import type { DraftRows } from "./draft-rows.ts";
import { type Ledger, ownRowReader } from "./ledger.ts";
import { keyAfter, OWN_PREFIX_BYTES, ownKey, ownRange } from "./row-layout.ts";
import type { Timer } from "./timer-rows.ts";

/** Every member must keep the same timers, so these limits are part of the format. */
const TIMERS_MAX = 10_000;
const BYTES_MAX: number = 64 * MIB;
const MESSAGE_CHARACTERS_MAX = 4096;
const PAGE = { limit: 100, bytesMax: MIB };

/** The timers that have thrown, by their names. They wait for an administrator. */
export class FailedTimers {
  readonly #rows: DraftRows;
  readonly #ledger: Ledger;

  constructor(rows: DraftRows, ledger: Ledger) {
    this.#rows = rows;
    this.#ledger = ledger;
  }

  /** Returns false if there is no room. The first failures stay, because they show the cause. */
  keep(name: string, { atMs, json }: Timer, { code, message }: ProposalRefusal): boolean {
    const ledger = this.#ledger;
    const head = new ByteWriter().varint(atMs).varint(ledger.timeMs).text(code);
    head.text(message.slice(0, MESSAGE_CHARACTERS_MAX).toWellFormed());
    const [key, value] = [ownKey("failedTimers", null, name), Buffer.concat([head.finish(), json])];
    const bytes = ledger.failedBytes + key.length + value.length;
    if (ledger.failedTimers >= TIMERS_MAX || bytes > BYTES_MAX) {
      return false;
    }
    this.#rows.putRaw(key, value);
    ledger.failedTimers += 1;
    ledger.failedBytes = bytes;
    return true;
  }

  /** Removes a timer and returns it, or returns null if none with this name is kept. */
  take(name: string): Timer | null {
    const ledger = this.#ledger;
    if (ledger.failedTimers === 0) {
      return null;
    }
    const key = ownKey("failedTimers", null, name);
    const value = this.#rows.getRaw(key);
    if (value === null) {
      return null;
    }
    this.#rows.deleteRaw(key);
    ledger.failedTimers -= 1;
    ledger.failedBytes -= key.length + value.length;
    const { dueMs, json } = decode(name, value);
    return { atMs: dueMs, json };
  }
}

/** Returns some of the timers whose names sort after `after`, and none only at the end. */
export function listFailedTimers(
  view: Pick<KeyValueView, "scan">,
  after: string,
): readonly FailedTimer[] {
  const start = keyAfter(ownKey("failedTimers", null, after));
  return view
    .scan({ ...ownRange("failedTimers"), start, ...PAGE })
    .map(({ key, value }) => decode(asBuffer(key).toString("utf8", OWN_PREFIX_BYTES), value));
}

function decode(name: string, value: Uint8Array): FailedTimer {
  const reader = ownRowReader(value);
  return {
    name,
    dueMs: reader.varint("the time of a timer"),
    failedMs: reader.varint("the time of a failure"),
    code: reader.text("the code of a refusal"),
    message: reader.text("the message of a refusal"),
    json: reader.rest(),
  };
}
