import { etcdserverpb } from "../../gen/proto.js";
import type { DividedAnswer } from "../../grpc/rpc.ts";
import type { OpenRange } from "../../state-machine/kv/reading/range.ts";
import { encodedRecordsBytes, encodeRecords } from "./range-response.ts";
import { rejectionError } from "../status.ts";

/**
 * The largest message that clients can accept. etcd's Go client, like many others, stores message
 * lengths in 31 bits.
 */
const MESSAGE_BYTES_MAX: number = 2 ** 31 - 1;

/**
 * Iterates over the pages of a key range, up to a limit on the number of records. `more` and
 * `count` are final only after the iteration has ended.
 */
export class LimitedPages<Item> implements AsyncIterable<readonly Item[]> {
  readonly #range: Pick<OpenRange, "count">;
  readonly #read: (limit: number) => AsyncIterable<readonly Item[]>;
  /** The most records to yield, or 0 for no limit. */
  readonly #limit: number;
  #itemCount = 0;
  #more = false;

  constructor(
    range: Pick<OpenRange, "count">,
    options: {
      readonly read: (limit: number) => AsyncIterable<readonly Item[]>;
      readonly limit: number;
    },
  ) {
    this.#range = range;
    this.#read = options.read;
    this.#limit = options.limit;
  }

  /**
   * True if the key range has further records that were left out because of the request's limit.
   */
  get more(): boolean {
    return this.#more;
  }

  /** The number of all keys in the range, including those beyond the limit. */
  get count(): number {
    return this.#range.count ?? this.#itemCount;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<readonly Item[], void, void> {
    const max = this.#limit > 0 ? this.#limit : Number.POSITIVE_INFINITY;
    for await (const page of this.#read(this.#limit > 0 ? this.#limit + 1 : 0)) {
      const items = page.slice(0, max - this.#itemCount);
      this.#itemCount += items.length;
      this.#more ||= items.length < page.length;
      if (items.length > 0) {
        yield items;
      }
    }
  }
}

/**
 * Returns a RangeResponse in parts, which are read from the store as the client receives them. A
 * gRPC message begins with its length, so a first pass over the records computes that length
 * without reading large values.
 *
 * @throws RpcError RESOURCE_EXHAUSTED if the response is too large for any client; the signal's
 * abort reason.
 */
export async function divideRange(
  range: OpenRange,
  call: {
    readonly header: etcdserverpb.ResponseHeader.$Shape;
    /** The most records to return, or 0 for no limit. */
    readonly limit: number;
    readonly signal: AbortSignal;
  },
): Promise<DividedAnswer> {
  const { header, limit, signal } = call;
  const pages = new LimitedPages(range, { read: (max) => range.heads(max), limit });
  let recordsBytes = 0;
  for await (const heads of pages) {
    signal.throwIfAborted();
    recordsBytes += encodedRecordsBytes(heads);
  }
  const { more, count } = pages;
  const head = etcdserverpb.RangeResponse.encode({ header, more, count }).finish();
  const byteLength = head.length + recordsBytes;
  if (byteLength > MESSAGE_BYTES_MAX) {
    const message = `the range's result takes ${byteLength} bytes, and one answer has at most ${MESSAGE_BYTES_MAX}: ask for less with limit, keys_only or a smaller range`;
    throw rejectionError("RESOURCE_EXHAUSTED", message);
  }
  return { byteLength, parts: partsOf(range, { head, limit }) };
}

async function* partsOf(
  range: OpenRange,
  { head, limit }: { readonly head: Uint8Array; readonly limit: number },
): AsyncGenerator<Uint8Array, void, void> {
  yield head;
  for await (const page of range.pages(limit)) {
    yield encodeRecords(page);
  }
}
