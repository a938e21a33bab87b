import { etcdClusterId } from "../api/response-header.ts";
import { compareBytes } from "../state-machine/bytes.ts";
import {
  ANCESTORS_KEY,
  decodeAncestors,
  encodeAncestors,
} from "../state-machine/kv/rows/ancestor-row.ts";
import { TABLE_META } from "../state-machine/kv/rows/layout.ts";
import { withoutRows } from "./row-stages.ts";
import type { SnapshotContent } from "./snapshot.ts";

/**
 * Returns a snapshot whose state records the saved cluster and those before it. By them, a mirror
 * recognizes a restored cluster at its source's address. Files of etcd and of tenants name none.
 */
export function withAncestors(snapshot: SnapshotContent): SnapshotContent {
  const { clusterId = "", replacedClusterIds = [] } = snapshot;
  if (clusterId === "") {
    return snapshot;
  }
  return {
    ...snapshot,
    stageTo: async (stage) => {
      let saved: readonly number[] = [];
      const lost = await snapshot.stageTo(
        withoutRows(stage, (row) => {
          if (row.key[0] !== TABLE_META || compareBytes(row.key, ANCESTORS_KEY) !== 0) {
            return false;
          }
          saved = decodeAncestors(row.value);
          return true;
        }),
      );
      const value = encodeAncestors([...saved, ...replacedClusterIds, etcdClusterId(clusterId)]);
      await stage.write([{ op: "put", key: ANCESTORS_KEY, value }]);
      return lost;
    },
  };
}
