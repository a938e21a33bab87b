import { KV } from "../../gen/methods.ts";
import type { etcdserverpb } from "../../gen/proto.js";
import { type CallKind, SMALL_BYTES_MAX } from "./call-limit.ts";

type Operation = etcdserverpb.RequestOp.$Properties;

/** Decodes the requests of the unary methods that can return values. */
const DECODERS = new Map<string, (request: Uint8Array) => Operation>([
  [KV.Range.path, (bytes) => ({ requestRange: KV.Range.request.decode(bytes) })],
  [KV.Put.path, (bytes) => ({ requestPut: KV.Put.request.decode(bytes) })],
  [KV.DeleteRange.path, (bytes) => ({ requestDeleteRange: KV.DeleteRange.request.decode(bytes) })],
  [KV.Txn.path, (bytes) => ({ requestTxn: KV.Txn.request.decode(bytes) })],
]);

/** The most values that a small call may return. Finding the size of each one costs a read. */
const VALUES_MAX = 8;

/**
 * Classifies a unary call, which is small only if its response is known to be short too.
 * `valueBytes` returns the size of the present value of one of the caller's keys.
 */
export function kindOfCall(
  { path, request }: { readonly path: string; readonly request: Uint8Array },
  valueBytes: (key: Uint8Array) => number,
): CallKind {
  const operation = request.byteLength > SMALL_BYTES_MAX ? null : decode(path, request);
  if (operation === null) {
    return "large";
  }
  const operations = flatten(operation);
  const keys = operations.flatMap((one) => keyOfReturnedValue(one) ?? []);
  if (
    operations.some(hasResultOfUnknownSize) ||
    keys.length > VALUES_MAX ||
    keys.reduce((bytes, key) => bytes + valueBytes(key), 0) > SMALL_BYTES_MAX
  ) {
    return "large";
  }
  return operations.some((one) => writeOf(one) !== null) ? "smallWrite" : "smallRead";
}

function decode(path: string, request: Uint8Array): Operation | null {
  try {
    return DECODERS.get(path)?.(request) ?? {};
  } catch {
    // A malformed request must be charged like any other. Its method then reports the error.
    return null;
  }
}

/** Returns an operation, or the operations in both branches of a transaction. */
function flatten(operation: Operation): readonly Operation[] {
  const { requestTxn: txn } = operation;
  return txn === undefined || txn === null
    ? [operation]
    : [...(txn.success ?? []), ...(txn.failure ?? [])].flatMap(flatten);
}

/** Returns true for a list, and for a value that is not the present one of a given key. */
function hasResultOfUnknownSize(operation: Operation): boolean {
  const { requestRange: range, requestDeleteRange: deletion } = operation;
  if (range === undefined || range === null) {
    return (deletion?.rangeEnd?.length ?? 0) > 0 && deletion?.prevKv === true;
  }
  const isRange = (range.rangeEnd?.length ?? 0) > 0;
  if (range.keysOnly === true) {
    return isRange && range.countOnly !== true && range.limit !== 1;
  }
  return range.countOnly !== true && (isRange || (range.revision ?? 0) !== 0);
}

function keyOfReturnedValue(operation: Operation): Uint8Array | null {
  const { requestRange: range } = operation;
  if (range !== undefined && range !== null) {
    return range.countOnly === true || range.keysOnly === true ? null : (range.key ?? null);
  }
  const write = writeOf(operation);
  return write?.prevKv === true ? (write.key ?? null) : null;
}

function writeOf({ requestPut, requestDeleteRange }: Operation) {
  return requestPut ?? requestDeleteRange ?? null;
}
