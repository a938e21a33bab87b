import { prefixRange } from "../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../etcd-client/pinned-connection.ts";
import { mvccpb } from "../gen/proto.js";
import { SortedRows } from "../snapshot-files/sorted-rows.ts";
import type { TenantKey, TenantKeys } from "../snapshot-files/tenant-keys.ts";
import type { RestoreRun } from "./restore-run.ts";
import { recordPages } from "./tenant-client.ts";

interface History {
  readonly prefix: Uint8Array;
  readonly revision: number;
  readonly open: () => Promise<PinnedConnection>;
}

/** Reads the keys that a prefix had at an earlier revision, and then passes them to `use`. */
export async function withHistoryKeys<T>(
  run: RestoreRun,
  history: History,
  use: (saved: TenantKeys) => Promise<T>,
): Promise<T> {
  // The keys are copied first, because a compaction may remove them during the restore.
  using rows = new SortedRows(run);
  const count = await copyHistory(run, history, rows);
  const sorted = rows.sorted();
  async function* keys(): AsyncGenerator<TenantKey, void, void> {
    for (const row of sorted) {
      const record = mvccpb.KeyValue.decode(row.value);
      const { key, value, createRevision, modRevision, version } = record;
      const lease = record.lease === 0 ? null : { id: record.lease, ttl: 0 };
      yield { key, value, createRevision, modRevision, version, lease };
    }
  }
  return await use({ prefix: null, count, unfinishedCopies: [], leases: new Map(), keys });
}

async function copyHistory(
  { progress }: RestoreRun,
  { prefix, revision, open }: History,
  rows: SortedRows,
): Promise<number> {
  const request = { ...prefixRange(prefix), revision };
  using member = await open();
  let count = 0;
  for await (const page of recordPages(member, request, (keys) =>
    progress({ kind: "read", keys }),
  )) {
    count += page.length;
    await rows.write(
      page.map((kv) => ({ op: "put", key: kv.key, value: mvccpb.KeyValue.encode(kv).finish() })),
    );
  }
  return count;
}
