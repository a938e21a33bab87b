import { KV } from "../../gen/methods.ts";
import type { etcdserverpb } from "../../gen/proto.js";
import { SMALL_BYTES_MAX } from "./call-limit.ts";

type Operation = etcdserverpb.RequestOp.$Properties;

/** Decodes the requests of the unary methods that can return a range of keys. */
const DECODERS = new Map<string, (request: Uint8Array) => Operation>([
  [KV.Range.path, (bytes) => ({ requestRange: KV.Range.request.decode(bytes) })],
  [KV.DeleteRange.path, (bytes) => ({ requestDeleteRange: KV.DeleteRange.request.decode(bytes) })],
  [KV.Txn.path, (bytes) => ({ requestTxn: KV.Txn.request.decode(bytes) })],
]);

/** Returns true if a unary call has a short request and does not ask for a list of keys. */
export function isSmallCall(path: string, request: Uint8Array): boolean {
  if (request.byteLength > SMALL_BYTES_MAX) {
    return false;
  }
  try {
    return !returnsList(DECODERS.get(path)?.(request) ?? {});
  } catch {
    // A malformed request must be charged like any other. Its method then reports the error.
    return false;
  }
}

function returnsList(operation: Operation): boolean {
  const { requestRange: range, requestDeleteRange: deletion, requestTxn: txn } = operation;
  return (
    ((range?.rangeEnd?.length ?? 0) > 0 && range?.countOnly !== true && range?.limit !== 1) ||
    ((deletion?.rangeEnd?.length ?? 0) > 0 && deletion?.prevKv === true) ||
    [...(txn?.success ?? []), ...(txn?.failure ?? [])].some(returnsList)
  );
}
