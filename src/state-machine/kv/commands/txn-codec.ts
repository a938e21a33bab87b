import { assertNever } from "../../../utils/assert.ts";
import type { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import { undecodable } from "../../bytes.ts";
import { TXN_DEPTH_MAX } from "./command-check.ts";
import {
  KV_FORMAT_COMPARES,
  KV_FORMAT_COUNTED_KEYS,
  KV_FORMAT_LARGE_TXNS,
  KV_FORMAT_LEASES,
  KV_FORMAT_TXN,
} from "./command-format.ts";
import {
  readDeleteRange,
  readDeleteRangeResult,
  readPut,
  readPutResult,
  TYPE_DELETE_RANGE,
  TYPE_PUT,
  TYPE_RANGE,
  TYPE_TXN,
  writeDeleteRange,
  writeDeleteRangeResult,
  writePutHead,
  writePutResult,
} from "./command-parts.ts";
import {
  type KvCompare,
  type KvCompareOperand,
  type KvCompareResult,
  type KvTxnCommand,
  type KvTxnOperation,
  type KvTxnOperationResult,
  type KvTxnResult,
  LARGE_TXN,
} from "./operations.ts";
import { readRange, readRangeRequest, writeRange, writeRangeRequest } from "./query.ts";
import { hasCompare } from "./txn-contents.ts";

const COMPARE_RESULTS: readonly KvCompareResult[] = ["equal", "greater", "less", "notEqual"];
const COMPARE_TARGETS: readonly KvCompareOperand["target"][] = [
  "version",
  "create",
  "mod",
  "value",
  "lease",
];

/**
 * The variants of a transaction's limits. Format 10 stores the index of one, whereas each older
 * format implies one.
 */
const LIMIT_VARIANTS: readonly Pick<KvTxnCommand, "paysForReadKeys" | "isLarge">[] = [
  {},
  { paysForReadKeys: true },
  LARGE_TXN,
];

/** Returns the lowest version of the command encoding that can express the transaction. */
export function formatOfTxn(txn: KvTxnCommand): number {
  if (txn.preparedAt !== undefined || hasCompare(txn, hasSecret)) {
    return KV_FORMAT_COMPARES;
  }
  if (txn.isLarge === true) {
    return KV_FORMAT_LARGE_TXNS;
  }
  if (txn.paysForReadKeys === true) {
    return KV_FORMAT_COUNTED_KEYS;
  }
  return usesLeases(txn) ? KV_FORMAT_LEASES : KV_FORMAT_TXN;
}

function hasSecret({ operand }: KvCompare): boolean {
  return operand.target === "lease" && operand.secret !== undefined;
}

function usesLeases({ compares, success, failure }: KvTxnCommand): boolean {
  return (
    compares.some(({ operand }) => "number" in operand && typeof operand.number === "bigint") ||
    [...success, ...failure].some(
      (operation) =>
        (operation.type === "put" && operation.lease !== 0) ||
        (operation.type === "txn" && usesLeases(operation)),
    )
  );
}

export function writeTxn(writer: ByteWriter, txn: KvTxnCommand, format: number): ByteWriter {
  if (format >= KV_FORMAT_COMPARES) {
    // Revisions begin at 1, so 0 stands for a transaction that is not prepared.
    writer
      .byte(txn.isLarge === true ? 2 : Number(txn.paysForReadKeys === true))
      .varint(txn.preparedAt ?? 0);
  }
  return writeContents(writer, txn, format);
}

function writeContents(writer: ByteWriter, txn: KvTxnCommand, format: number): ByteWriter {
  writer.varint(txn.compares.length);
  for (const compare of txn.compares) {
    writeCompare(writer, compare, format);
  }
  for (const branch of [txn.success, txn.failure]) {
    writer.varint(branch.length);
    for (const operation of branch) {
      writeOperation(writer, operation, format);
    }
  }
  return writer;
}

/** @throws StateMachineError UNDECODABLE. */
export function readTxn(reader: ByteReader, { format }: { readonly format: number }): KvTxnCommand {
  if (format >= KV_FORMAT_COMPARES) {
    const limits = LIMIT_VARIANTS[reader.byte("the transaction's limits")];
    if (limits === undefined) {
      throw undecodable("a transaction has unknown limits");
    }
    const preparedAt = reader.varint("the revision of the preparation");
    const txn = { ...readContents(reader, { format, depth: 1 }), ...limits };
    return preparedAt === 0 ? txn : { ...txn, preparedAt };
  }
  const txn = readContents(reader, { format, depth: 1 });
  if (format < KV_FORMAT_COUNTED_KEYS) {
    return txn;
  }
  return { ...txn, ...(format >= KV_FORMAT_LARGE_TXNS ? LARGE_TXN : { paysForReadKeys: true }) };
}

function readContents(
  reader: ByteReader,
  { format, depth }: { readonly format: number; readonly depth: number },
): KvTxnCommand {
  if (depth > TXN_DEPTH_MAX) {
    throw undecodable(`more than ${TXN_DEPTH_MAX} transactions stand within one another`);
  }
  return {
    type: "txn",
    compares: readList(reader, "compares", () => readCompare(reader, format)),
    success: readList(reader, "operations", () => readOperation(reader, { format, depth })),
    failure: readList(reader, "operations", () => readOperation(reader, { format, depth })),
  };
}

export function writeTxnResult(writer: ByteWriter, result: KvTxnResult): ByteWriter {
  writer
    .varint(result.revision)
    .byte(result.succeeded ? 1 : 0)
    .varint(result.results.length);
  for (const inner of result.results) {
    writeOperationResult(writer, inner);
  }
  return writer;
}

/** @throws StateMachineError UNDECODABLE. */
export function readTxnResult(reader: ByteReader, depth = 1): KvTxnResult {
  if (depth > TXN_DEPTH_MAX) {
    throw undecodable(`more than ${TXN_DEPTH_MAX} results stand within one another`);
  }
  const revision = reader.varint("the revision");
  const succeeded = reader.byte("the mark of success") === 1;
  const results = readList(reader, "results", () => readOperationResult(reader, depth));
  return { type: "txn", revision, succeeded, results };
}

function writeCompare(
  writer: ByteWriter,
  { key, rangeEnd, result, operand, heldBefore }: KvCompare,
  format: number,
): void {
  writer
    .byte(COMPARE_RESULTS.indexOf(result))
    .byte(COMPARE_TARGETS.indexOf(operand.target))
    .bytes(key)
    .bytes(rangeEnd);
  if (operand.target === "value") {
    writer.bytes(operand.value);
  } else if (format >= KV_FORMAT_LEASES) {
    writer.int64(operand.number);
  } else {
    writer.signedVarint(Number(operand.number));
  }
  if (format >= KV_FORMAT_COMPARES) {
    // No key is empty, and a secret of 0 changes no id, so these values stand for absent fields.
    writer
      .bytes(heldBefore ?? new Uint8Array(0))
      .varint(operand.target === "lease" ? (operand.secret ?? 0) : 0);
  }
}

function readCompare(reader: ByteReader, format: number): KvCompare {
  const result = COMPARE_RESULTS[reader.byte("the compare's result")];
  const target = COMPARE_TARGETS[reader.byte("the compare's target")];
  if (result === undefined || target === undefined) {
    throw undecodable("a compare has an unknown result or target");
  }
  const key = reader.bytes("the key");
  const rangeEnd = reader.bytes("the range's end");
  const operand = readOperand(reader, { target, format });
  if (format < KV_FORMAT_COMPARES) {
    return { key, rangeEnd, result, operand };
  }
  const heldBefore = reader.bytes("the key before which the compare held");
  const secret = reader.varint("the secret");
  return {
    key,
    rangeEnd,
    result,
    operand: operand.target === "lease" && secret !== 0 ? { ...operand, secret } : operand,
    ...(heldBefore.length === 0 ? {} : { heldBefore }),
  };
}

function readOperand(
  reader: ByteReader,
  { target, format }: { readonly target: KvCompareOperand["target"]; readonly format: number },
): KvCompareOperand {
  const what = "the number to compare with";
  if (target === "value") {
    return { target, value: reader.bytes("the value") };
  }
  const number = format >= KV_FORMAT_LEASES ? reader.int64(what) : reader.signedVarint(what);
  if (target === "lease") {
    return { target, number };
  }
  if (typeof number === "bigint") {
    throw undecodable(`${what} is ${number}, no safe integer`);
  }
  return { target, number };
}

function writeOperation(writer: ByteWriter, operation: KvTxnOperation, format: number): void {
  switch (operation.type) {
    case "put":
      writePutHead(writer.byte(TYPE_PUT), operation).bytes(operation.value);
      break;
    case "deleteRange":
      writeDeleteRange(writer.byte(TYPE_DELETE_RANGE), operation);
      break;
    case "range":
      writeRangeRequest(writer.byte(TYPE_RANGE), operation.request);
      break;
    case "txn":
      writeContents(writer.byte(TYPE_TXN), operation, format);
      break;
    default:
      assertNever(operation);
  }
}

function readOperation(
  reader: ByteReader,
  { format, depth }: { readonly format: number; readonly depth: number },
): KvTxnOperation {
  const type = reader.byte("the operation's type");
  switch (type) {
    case TYPE_PUT:
      return readPut(reader, { format, value: "counted" });
    case TYPE_DELETE_RANGE:
      return readDeleteRange(reader);
    case TYPE_RANGE:
      return { type: "range", request: readRangeRequest(reader) };
    case TYPE_TXN:
      return readContents(reader, { format, depth: depth + 1 });
    default:
      throw undecodable(`a transaction has no operation of type ${type}`);
  }
}

function writeOperationResult(writer: ByteWriter, result: KvTxnOperationResult): void {
  switch (result.type) {
    case "put":
      writePutResult(writer.byte(TYPE_PUT), result);
      break;
    case "deleteRange":
      writeDeleteRangeResult(writer.byte(TYPE_DELETE_RANGE), result);
      break;
    case "range":
      writeRange(writer.byte(TYPE_RANGE), result.range);
      break;
    case "txn":
      writeTxnResult(writer.byte(TYPE_TXN), result);
      break;
    default:
      assertNever(result);
  }
}

function readOperationResult(reader: ByteReader, depth: number): KvTxnOperationResult {
  const type = reader.byte("the result's type");
  switch (type) {
    case TYPE_PUT:
      return readPutResult(reader);
    case TYPE_DELETE_RANGE:
      return readDeleteRangeResult(reader);
    case TYPE_RANGE:
      return { type: "range", range: readRange(reader) };
    case TYPE_TXN:
      return readTxnResult(reader, depth + 1);
    default:
      throw undecodable(`a transaction has no result of type ${type}`);
  }
}

function readList<T>(reader: ByteReader, what: string, read: () => T): readonly T[] {
  const count = reader.varint(`the number of ${what}`);
  const list: T[] = [];
  while (list.length < count) {
    list.push(read());
  }
  return list;
}
