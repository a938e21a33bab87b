import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { type CopyProgress, GATE_STATES, type Gate } from "../../../model/keyspaces.ts";
import { ByteWriter } from "../../../utils/bytes.ts";
import { compareBytes } from "../../bytes.ts";
import { oneOf, readName, writeName } from "../commands/auth-change.ts";
import { KV_ROW_FORMAT_FIRST, rowReader, TABLE_META } from "./layout.ts";

const PROGRESS_PREFIX = Buffer.concat([Buffer.of(TABLE_META), Buffer.from("copy/")]);

export interface StoredProgress extends CopyProgress {
  /** The number of changes in the cluster's last revision if more may follow, and otherwise 0. */
  readonly unfinishedChanges: number;
  /** The beginning of a change that is sent in two entries, or null. */
  readonly head: KeyValue | null;
}

const NO_PROGRESS: StoredProgress = {
  step: 0,
  isShifted: false,
  note: "",
  unfinishedChanges: 0,
  head: null,
};

export function progressKey(keyspace: string): Uint8Array {
  return Buffer.concat([PROGRESS_PREFIX, Buffer.from(keyspace)]);
}

export function isProgressKey(key: Uint8Array): boolean {
  return (
    key[0] === PROGRESS_PREFIX[0] &&
    compareBytes(key.subarray(0, PROGRESS_PREFIX.length), PROGRESS_PREFIX) === 0
  );
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function storedProgress(view: KeyValueView, keyspace: string): StoredProgress {
  const row = view.get(progressKey(keyspace));
  if (row === null) {
    return NO_PROGRESS;
  }
  const reader = rowReader(row, "the progress of a copy");
  return {
    step: reader.varint("the step"),
    isShifted: reader.boolean("whether revisions are shifted"),
    note: readName(reader),
    unfinishedChanges: reader.varint("the changes of the last revision"),
    head:
      reader.left() === 0 ? null : { key: reader.bytes("a key"), value: reader.bytes("a value") },
  };
}

export function encodeProgress(progress: StoredProgress): Uint8Array {
  const { step, isShifted, note, unfinishedChanges, head } = progress;
  const writer = new ByteWriter().byte(KV_ROW_FORMAT_FIRST).varint(step).byte(Number(isShifted));
  writeName(writer, note).varint(unfinishedChanges);
  return (head === null ? writer : writer.bytes(head.key).bytes(head.value)).finish();
}

export function encodeGate(gate: Gate): Uint8Array {
  const writer = new ByteWriter()
    .byte(KV_ROW_FORMAT_FIRST)
    .byte(GATE_STATES.indexOf(gate.state))
    .varint(gate.attempt)
    .varint(gate.closedAt)
    .varint(gate.historyFrom)
    .byte(Number(gate.copiesUsers));
  return writeName(writer, gate.plan).finish();
}

/** Decodes the row of a gate. A damaged row, or one of a newer format, throws. */
export function decodeGate(value: Uint8Array): Gate {
  const reader = rowReader(value, "the gate of a key space");
  return {
    state: oneOf(GATE_STATES, reader, "the state of a key space"),
    attempt: reader.varint("the attempt"),
    closedAt: reader.varint("the revision of the closing"),
    historyFrom: reader.varint("the first revision of the history"),
    copiesUsers: reader.boolean("whether users are copied"),
    plan: readName(reader),
  };
}
