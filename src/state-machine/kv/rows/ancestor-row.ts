import { Buffer } from "node:buffer";
import { ByteWriter } from "../../../utils/bytes.ts";
import { KV_ROW_FORMAT_FIRST, rowReader, TABLE_META } from "./layout.ts";

/**
 * This row lists the clusters from whose backups the state comes, oldest first, by their ids in
 * etcd's headers. Only a restore writes it. As a part of the state, it reaches every later member
 * and backup. Unlike the list of abandoned clusters, it stops none of those clusters.
 */
export const ANCESTORS_KEY: Uint8Array = Buffer.concat([
  Buffer.of(TABLE_META),
  Buffer.from("ancestors"),
]);

const ANCESTORS_MAX = 64;

/** Keeps the latest ids, each of them once. */
export function encodeAncestors(clusterIds: readonly number[]): Uint8Array {
  const kept = [...new Set(clusterIds)].slice(-ANCESTORS_MAX);
  const writer = new ByteWriter().byte(KV_ROW_FORMAT_FIRST);
  return writer.list(kept, (id) => writer.varint(id)).finish();
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeAncestors(row: Uint8Array | null): readonly number[] {
  if (row === null) {
    return [];
  }
  const reader = rowReader(row, "the list of earlier clusters");
  return reader.list("cluster ids", () => reader.varint("a cluster id"));
}
