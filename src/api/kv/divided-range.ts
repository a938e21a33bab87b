import { etcdserverpb } from "../../gen/proto.js";
import type { DividedAnswer } from "../../grpc/rpc.ts";
import type { OpenRange } from "../../state-machine/kv/reading/range.ts";
import { encodedRecordsBytes, partsLayOut } from "./range-response.ts";
import { rejectionError } from "../status.ts";

/**
 * The largest message that clients can accept. etcd's Go client, like many others, stores message
 * lengths in 31 bits.
 */
const MESSAGE_BYTES_MAX: number = 2 ** 31 - 1;

/** The methods of an open range that a response needs. */
export type SentRange = Omit<OpenRange, "pages">;

/**
 * Returns a RangeResponse in parts, which are read from the store as the client receives them. A
 * gRPC message begins with its length, so a first pass over the records computes that length
 * without reading large values.
 *
 * @throws RpcError RESOURCE_EXHAUSTED if the response is too large for any client; the signal's
 * abort reason.
 */
export async function divideRange(
  range: SentRange,
  call: {
    readonly header: etcdserverpb.ResponseHeader.$Shape;
    /** The most records to return, or 0 for no limit. */
    readonly limit: number;
    readonly signal: AbortSignal;
  },
): Promise<DividedAnswer> {
  const { header, limit, signal } = call;
  const max = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  let [found, recordsBytes] = [0, 0];
  // One record beyond the limit shows that there are more.
  for await (const heads of range.heads(limit > 0 ? limit + 1 : 0)) {
    signal.throwIfAborted();
    recordsBytes += encodedRecordsBytes(heads.slice(0, max - found));
    found += heads.length;
  }
  const [more, count] = [found > max, range.count ?? found];
  const head = etcdserverpb.RangeResponse.encode({ header, more, count }).finish();
  const byteLength = head.length + recordsBytes;
  if (byteLength > MESSAGE_BYTES_MAX) {
    const message = `the range's result takes ${byteLength} bytes, and one answer has at most ${MESSAGE_BYTES_MAX}: ask for less with limit, keys_only or a smaller range`;
    throw rejectionError("RESOURCE_EXHAUSTED", message);
  }
  return { byteLength, parts: partsOf(range, { head, limit }) };
}

async function* partsOf(
  range: SentRange,
  { head, limit }: { readonly head: Uint8Array; readonly limit: number },
): AsyncGenerator<Uint8Array, void, void> {
  yield head;
  for await (const { bytes } of range.laidOut(limit, partsLayOut())) {
    yield bytes;
  }
}
