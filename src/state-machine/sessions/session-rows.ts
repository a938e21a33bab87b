import { Buffer } from "node:buffer";
import { assertNever } from "../../utils/assert.ts";
import {
  getHead,
  type KeyValue,
  type KeyValueView,
  type KeyValueWrite,
  postponeTails,
  readEnds,
  type RowRead,
  type RowsRequest,
} from "../../model/key-value.ts";
import { asBuffer, compareBytes } from "../bytes.ts";
import { ByteReader, ByteWriter, readUint64, writeUint64 } from "../../utils/bytes.ts";
import { StateMachineError } from "../errors.ts";
import type {
  CommandRejection,
  CommandResult,
  Stamp,
  StateBatch,
  StateStage,
  StateStore,
} from "../types.ts";
import { checkSessionFormat, SESSION_FORMAT } from "./session-envelope.ts";

/**
 * The rows of sessions come after all rows of the inner machine, which may use every lower key:
 *
 * - `16 times 0xff, 1, client id`: format, index of the session's last command, acknowledged
 *   sequence, and from format version 18 on the name of its owner.
 * - `16 times 0xff, 2, client id, sequence`: format, index of the command, its result.
 */
export const SESSION_ROWS_START: Uint8Array = Buffer.alloc(16, 0xff);

/**
 * The largest result that a session keeps for retries. The retry of a command with a larger result
 * gets an error that says so, and is still not applied again. This limit is part of the format.
 */
export const KEPT_RESULT_BYTES_MAX: number = 8 * 1024;

const TABLE_SESSIONS = 1;
const TABLE_RESULTS = 2;
const UINT64_BYTES = 8;
const PREFIX_BYTES: number = SESSION_ROWS_START.length + 1;
const RESULT_APPLIED = 1;
const RESULT_REJECTED = 2;
const RESULT_NOT_KEPT = 3;
/** From format version 18 on: the state machine has said that an earlier command was done. */
const RESULT_DONE_BEFORE = 4;
const REJECTIONS: readonly CommandRejection[] = [
  "INVALID_ARGUMENT",
  "OUT_OF_RANGE",
  "FAILED_PRECONDITION",
  "NOT_FOUND",
  "UNIMPLEMENTED",
  "RESOURCE_EXHAUSTED",
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
];

export interface SessionRow {
  readonly clientId: number;
  readonly lastIndex: number;
  readonly acknowledged: number;
  /** The caller that has opened it. Anybody may use a session without one, which is older. */
  readonly owner?: string | null | undefined;
}

export type StoredResult = CommandResult | { readonly kind: "notKept"; readonly bytes: number };

export function isSessionKey(key: Uint8Array): boolean {
  // The rows of client sessions begin with 0xff. Checking the first byte alone rules out almost
  // every row of almost every state machine.
  return key[0] === 0xff && compareBytes(key, SESSION_ROWS_START) >= 0;
}

export function sessionKey(clientId: number): Uint8Array {
  return rowKey(TABLE_SESSIONS, [clientId]);
}

export function resultKey(clientId: number, sequence: number): Uint8Array {
  return rowKey(TABLE_RESULTS, [clientId, sequence]);
}

/**
 * Returns what is stored for retries: the result itself, or only its size if it is too large. From
 * format version 18 on, a long refusal is cut instead, so that its retry is not reported as done.
 */
export function toStoredResult(
  result: CommandResult,
  { hasChecks = false }: Pick<Stamp, "hasChecks"> = {},
): StoredResult {
  const bytes =
    result.kind === "applied" ? result.result.length : Buffer.byteLength(result.message);
  if (result.kind === "applied" || !hasChecks) {
    const plain =
      result.kind === "applied"
        ? result
        : { kind: result.kind, code: result.code, message: result.message };
    return bytes > KEPT_RESULT_BYTES_MAX ? { kind: "notKept", bytes } : plain;
  }
  if (bytes <= KEPT_RESULT_BYTES_MAX) {
    return result;
  }
  // Writing to a buffer stops before the first character that does not fit.
  const kept = Buffer.alloc(KEPT_RESULT_BYTES_MAX);
  return { ...result, message: kept.toString("utf8", 0, kept.write(result.message)) };
}

export function encodeSession({ lastIndex, acknowledged, owner }: SessionRow): Uint8Array {
  const writer = new ByteWriter().byte(SESSION_FORMAT).varint(lastIndex).varint(acknowledged);
  return (owner === undefined ? writer : writer.text(owner ?? "")).finish();
}

export function encodeResult(index: number, result: StoredResult): Uint8Array {
  const writer = new ByteWriter().byte(SESSION_FORMAT).varint(index);
  switch (result.kind) {
    case "applied":
      return writer.byte(RESULT_APPLIED).bytes(result.result).finish();
    case "rejected":
      return writer
        .byte(result.session === "result-not-kept" ? RESULT_DONE_BEFORE : RESULT_REJECTED)
        .byte(REJECTIONS.indexOf(result.code))
        .bytes(Buffer.from(result.message))
        .finish();
    case "notKept":
      return writer.byte(RESULT_NOT_KEPT).varint(result.bytes).finish();
    default:
      return assertNever(result);
  }
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeResult(value: Uint8Array): {
  readonly index: number;
  readonly result: StoredResult;
} {
  const reader = rowReader(value);
  const index = reader.varint("the index");
  return { index, result: readResult(reader) };
}

/** Decodes a row of the sessions. @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeSessionRow(row: KeyValue):
  | { readonly kind: "session"; readonly session: SessionRow }
  | {
      readonly kind: "result";
      readonly clientId: number;
      readonly sequence: number;
      readonly index: number;
    } {
  const key = asBuffer(row.key);
  const table = key[PREFIX_BYTES - 1];
  if (table === TABLE_SESSIONS && key.length === PREFIX_BYTES + UINT64_BYTES) {
    const reader = rowReader(row.value);
    const session = {
      clientId: readUint64(key, PREFIX_BYTES),
      lastIndex: reader.varint("the last index"),
      acknowledged: reader.varint("the acknowledged sequence"),
      ...(reader.left() > 0 && { owner: reader.text("the owner") || null }),
    };
    reader.end("a session");
    return { kind: "session", session };
  }
  if (table === TABLE_RESULTS && key.length === PREFIX_BYTES + 2 * UINT64_BYTES) {
    return {
      kind: "result",
      clientId: readUint64(key, PREFIX_BYTES),
      sequence: readUint64(key, PREFIX_BYTES + UINT64_BYTES),
      index: decodeResult(row.value).index,
    };
  }
  throw corruptRow("a row of sessions has a key of the wrong form");
}

/**
 * Wraps the store for the application's state machine, so that it does not see the rows of the
 * client sessions.
 */
export function hideSessionRows(store: StateStore): StateStore {
  const { readRows } = store;
  return {
    ...(readRows === undefined
      ? {}
      : { readRows: (request) => withoutSessions(request, readRows(request)) }),
    appliedIndex: store.appliedIndex?.bind(store),
    view: () => {
      const view = store.view();
      const { getWrittenOnce } = view;
      return {
        getWrittenOnce:
          getWrittenOnce &&
          ((request) => withoutSessions(request, getWrittenOnce.call(view, request))),
        appliedIndex: view.appliedIndex,
        get: (key) => (isSessionKey(key) ? null : view.get(key)),
        getHead: (key) => (isSessionKey(key) ? null : getHead(view, key)),
        scan: (range) => {
          if (isSessionKey(range.start)) {
            return [];
          }
          const isOpen = range.end === null || isSessionKey(range.end);
          return view.scan(isOpen ? { ...range, end: SESSION_ROWS_START } : range);
        },
        readEnds: (ends) => !ends.some(({ key }) => isSessionKey(key)) && readEnds(view, ends),
        postponeTails: (read) => postponeTails(view, read),
        close: () => view.close(),
      };
    },
  };
}

function withoutSessions({ keys }: RowsRequest, rows: readonly RowRead[]): readonly RowRead[] {
  return rows.map((row, at) => (isSessionKey(keys[at] ?? SESSION_ROWS_START) ? null : row));
}

/**
 * Wraps a write batch for the application's state machine. A write to the rows of the client
 * sessions is a bug in that state machine, so it throws and stops the node.
 */
export function guardBatch(batch: StateBatch): StateBatch {
  return {
    write: (write) => {
      checkOwnRow(write);
      batch.write(write);
    },
    isTimeUp: batch.isTimeUp,
  };
}

/**
 * Wraps a snapshot's staging area for the application's state machine, and throws if that writes to
 * the rows of the client sessions.
 */
export function guardStage(stage: StateStage): StateStage {
  return {
    formatVersion: stage.formatVersion,
    write: async (writes) => {
      for (const write of writes) {
        checkOwnRow(write);
      }
      await stage.write(writes);
    },
  };
}

/** Yields all stored rows of the client sessions, in pages. */
export function* sessionRows(view: KeyValueView): Generator<readonly KeyValue[], void, void> {
  let start = SESSION_ROWS_START;
  for (;;) {
    const page = view.scan({ start, end: null, limit: ROWS_PAGE_MAX });
    const last = page.at(-1);
    if (last === undefined) {
      return;
    }
    yield page;
    if (page.length < ROWS_PAGE_MAX) {
      return;
    }
    start = Buffer.concat([last.key, Buffer.of(0)]);
  }
}

const ROWS_PAGE_MAX = 256;

function checkOwnRow({ key }: KeyValueWrite): void {
  if (isSessionKey(key)) {
    throw new RangeError(
      "the state machine wrote a row whose key begins with 16 bytes of 0xff: those keys belong to client sessions",
    );
  }
}

function rowKey(table: number, numbers: readonly number[]): Uint8Array {
  const key = Buffer.allocUnsafe(PREFIX_BYTES + numbers.length * UINT64_BYTES);
  key.set(SESSION_ROWS_START);
  key[PREFIX_BYTES - 1] = table;
  let at = PREFIX_BYTES;
  for (const number of numbers) {
    at = writeUint64(key, at, number);
  }
  return key;
}

function rowReader(value: Uint8Array): ByteReader {
  const reader = new ByteReader(value, { fail: corruptRow });
  const format = reader.byte("the format version");
  if (format === 0) {
    throw corruptRow("a row has no format version");
  }
  checkSessionFormat(format, "a row of sessions");
  return reader;
}

function readResult(reader: ByteReader): StoredResult {
  const kind = reader.byte("the kind of a result");
  switch (kind) {
    case RESULT_APPLIED:
      return { kind: "applied", result: reader.bytes("the result") };
    case RESULT_REJECTED:
    case RESULT_DONE_BEFORE: {
      const code = REJECTIONS[reader.byte("the code of a refusal")];
      if (code === undefined) {
        throw corruptRow("a kept refusal has an unknown code");
      }
      const message = asBuffer(reader.bytes("the message")).toString();
      const done = kind === RESULT_DONE_BEFORE && ({ session: "result-not-kept" } as const);
      return { kind: "rejected", code, message, ...done };
    }
    case RESULT_NOT_KEPT:
      return { kind: "notKept", bytes: reader.varint("the size") };
    default:
      throw corruptRow(`a kept result has the kind ${kind}`);
  }
}

function corruptRow(reason: string): StateMachineError {
  return new StateMachineError(
    `the rows of client sessions are damaged: ${reason}; replace this member's volume`,
    { code: "CORRUPT_ROW" },
  );
}
