import { failedCall } from "../../../etcd-client/call-failure.ts";
import type { etcdserverpb } from "../../../gen/proto.js";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import type { KvClient } from "../../../etcd-client/kv-client.ts";
import { worded } from "../connect/failure-texts.ts";

export interface KeyRange {
  readonly key: Uint8Array;
  /** The exclusive end of the range. Without it, only `key` is read. */
  readonly rangeEnd?: Uint8Array;
  /** The revision to read at. 0 means the latest. */
  readonly revision: number;
  readonly limit: number;
  readonly keysOnly: boolean;
  /** If true, the member responds from its own state, which may be outdated. */
  readonly serializable: boolean;
}

export interface KeyRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The id of the key's lease, or "0" if it has none. */
  readonly lease: string;
}

export type KeyRows =
  | {
      readonly kind: "rows";
      readonly revision: number;
      readonly rows: readonly KeyRow[];
      readonly more: boolean;
    }
  /** The requested revision has been removed by compaction. */
  | { readonly kind: "compacted" };

/** Read-only access to a cluster's keys, for the web page of `raftctl ui`. */
export interface KeyStore {
  /** @throws CliError, HostError, or the signal's reason. */
  range(request: KeyRange, signal: AbortSignal): Promise<KeyRows>;
}

/** @throws CliError */
export async function rangeOf(client: KvClient, request: KeyRange): Promise<KeyRows> {
  try {
    const answer = await client.range(request);
    return {
      kind: "rows",
      revision: answer.header?.revision ?? 0,
      rows: answer.kvs.map(rowOf),
      more: answer.more,
    };
  } catch (error) {
    const cause = failedCall(error)?.error;
    if (cause !== undefined && isCompacted(cause.code, cause.details)) {
      return { kind: "compacted" };
    }
    throw worded(error);
  }
}

/**
 * Returns true if an error says that the revision was compacted. The message is checked because a
 * future revision gives the same code.
 */
export function isCompacted(code: number, message: string): boolean {
  return code === RPC_CODE.OUT_OF_RANGE && message.includes("compacted");
}

function rowOf(row: etcdserverpb.RangeResponse["kvs"][number]): KeyRow {
  return {
    key: row.key ?? new Uint8Array(),
    value: row.value ?? new Uint8Array(),
    createRevision: row.createRevision ?? 0,
    modRevision: row.modRevision ?? 0,
    version: row.version ?? 0,
    lease: String(row.lease ?? 0),
  };
}
