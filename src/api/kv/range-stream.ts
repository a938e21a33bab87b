import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { whyNotValidKey } from "../../state-machine/kv/commands/command-check.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import { hasBounds, recordBytes } from "../../state-machine/kv/reading/range.ts";
import type { KvRecord } from "../../state-machine/kv/commands/record.ts";
import { LimitedPages } from "./divided-range.ts";
import type { LongRange } from "./range-reader.ts";
import type { RangeAnswer, RangePart } from "./range-response.ts";
import { rejectionError } from "../status.ts";

/** The size of a message, unless a single record is larger. Many clients accept at most 4 MiB. */
const MESSAGE_BYTES: number = 1024 * 1024;

/** @throws RpcError for what etcd does not stream, in its words. */
export function checkStreamed(query: KvRangeRequest): void {
  const refusal = whyNotValidKey(query.key);
  if (refusal !== null) {
    throw rejectionError(refusal.code, refusal.message);
  }
  const { sortOrder, sortTarget } = query;
  if (sortOrder === "descend" || (sortOrder === "ascend" && sortTarget !== "key")) {
    const sentence = "RangeStream does not support custom sort orders";
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, sentence);
  }
  if (hasBounds(query)) {
    const sentence = "RangeStream does not support revision filters";
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, sentence);
  }
}

/** As in etcd, only the last message has the fields that concern all of them. */
export async function* streamRange(
  range: KvRange | LongRange,
  { header, limit }: Pick<RangeAnswer, "header"> & { readonly limit: number },
): AsyncGenerator<RangePart, void, void> {
  const all =
    range.kind === "long"
      ? new LimitedPages(range, { read: (max) => range.pages(max), limit })
      : range;
  let held: readonly KvRecord[] | null = null;
  for await (const kvs of all instanceof LimitedPages ? all : messagesOf(all.kvs)) {
    if (held !== null) {
      yield { kvs: held, end: null };
    }
    held = kvs;
  }
  yield { kvs: held ?? [], end: { header, more: all.more, count: all.count } };
}

/** Divides the records of a range that is in memory. */
function* messagesOf(kvs: readonly KvRecord[]): Generator<readonly KvRecord[], void, void> {
  let bytes = 0;
  let start = 0;
  for (const [at, record] of kvs.entries()) {
    bytes += recordBytes(record);
    if (bytes >= MESSAGE_BYTES) {
      yield kvs.slice(start, at + 1);
      start = at + 1;
      bytes = 0;
    }
  }
  if (start < kvs.length) {
    yield kvs.slice(start);
  }
}
