import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { whyNotValidKey } from "../../state-machine/kv/commands/command-check.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import { hasBounds, recordBytes } from "../../state-machine/kv/reading/range.ts";
import type { KvRecord } from "../../state-machine/kv/commands/record.ts";
import type { LongRange } from "./range-reader.ts";
import {
  encodeStreamPart,
  endStreamPart,
  layOutStreamPart,
  type RangeAnswer,
} from "./range-response.ts";
import { rejectionError } from "../status.ts";

/**
 * The target size of one RangeStream message. A single large record can exceed it. Many clients
 * accept at most 4 MiB.
 */
const MESSAGE_BYTES: number = 1024 * 1024;

/**
 * @throws RpcError, with etcd's error text, for a request that etcd's RangeStream does not support.
 */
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

/**
 * Yields the encoded messages of a RangeStream. As in etcd, only the last message has the header,
 * `more` and `count`.
 */
export async function* streamRange(
  range: KvRange | LongRange,
  { header, limit }: Pick<RangeAnswer, "header"> & { readonly limit: number },
): AsyncGenerator<Uint8Array, void, void> {
  if (range.kind !== "long") {
    const messages = [...messagesOf(range.kvs)];
    const last = messages.pop() ?? [];
    for (const kvs of messages) {
      yield encodeStreamPart({ kvs, end: null });
    }
    yield encodeStreamPart({ kvs: last, end: { header, more: range.more, count: range.count } });
    return;
  }
  let held: Uint8Array | null = null;
  let sent = 0;
  for await (const { bytes, valueOffsets } of range.laidOut(limit, layOutStreamPart)) {
    if (valueOffsets.length > 0) {
      if (held !== null) {
        yield held;
      }
      held = bytes;
      sent += valueOffsets.length;
    }
  }
  // A stream has no filters, so only the limit can have left records out.
  const count = range.count ?? sent;
  const end = { header, more: count > sent, count };
  yield held === null ? encodeStreamPart({ kvs: [], end }) : endStreamPart(held, end);
}

/** Splits records that are already in memory into batches of about one message each. */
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
