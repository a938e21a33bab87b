import { prefixRange } from "../../../etcd-client/kv-client.ts";
import { mvccpb } from "../../../gen/proto.js";
import type { SavedKeyspace, TargetKeyspace } from "../../../snapshot-files/file-fit.ts";
import { pagesOf, SortedRows } from "../../../snapshot-files/sorted-rows.ts";
import {
  type TenantKey,
  type TenantKeys,
  withPrefixKeys,
} from "../../../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../../../utils/printable.ts";
import { integerOption } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { recordPages } from "../../../key-restore/tenant-client.ts";
import { callersKeyspace } from "./callers-keyspace.ts";
import { kvClient } from "./kv.ts";

/** The keys that `kv restore` brings back. */
export interface PrefixSource {
  readonly saved: TenantKeys;
  readonly revision: number;
  /** Says for people where the keys come from. */
  readonly origin: string;
}

interface SourceRequest {
  readonly prefix: Uint8Array;
  /** The backup, or undefined for the cluster's own history. */
  readonly path: string | undefined;
  /** The folder for temporary files. */
  readonly parent: string;
}

/** Reads all keys to restore, and then passes them to `use`. */
export async function withPrefixSource<T>(
  context: CommandContext,
  { prefix, path, parent }: SourceRequest,
  use: (source: PrefixSource) => Promise<T>,
): Promise<T> {
  const { signal } = context;
  if (path !== undefined) {
    const snapshot = await readState(context, path);
    const { revision } = snapshot;
    const origin = `the backup of ${escapeControls(snapshot.origin)}`;
    const target = (file: SavedKeyspace): Promise<TargetKeyspace> => callersKeyspace(context, file);
    return await withPrefixKeys({ snapshot, parent, signal, prefix, target }, (saved) =>
      use({ saved, revision, origin }),
    );
  }
  const revision = integerOption(context.command, "to-revision");
  // The keys are copied first, because a compaction may remove them during the restore.
  using rows = new SortedRows({ parent, signal });
  const count = await copyHistory(context, { ...prefixRange(prefix), revision }, rows);
  const sorted = await rows.finish();
  async function* keys(): AsyncGenerator<TenantKey, void, void> {
    for (const page of pagesOf(sorted)) {
      for (const row of page) {
        const { key, value, modRevision, lease } = mvccpb.KeyValue.decode(row.value);
        yield { key, value, modRevision, lease: lease === 0 ? null : { id: lease, ttl: 0 } };
      }
    }
  }
  const saved = { prefix: null, count, isMirrorTarget: false, leases: new Map(), keys };
  return await use({ saved, revision, origin: "the history" });
}

async function copyHistory(
  context: CommandContext,
  request: Parameters<typeof recordPages>[1],
  rows: SortedRows,
): Promise<number> {
  const progress = progressNotes(context);
  using member = await (await kvClient(context)).open();
  let count = 0;
  for await (const page of recordPages(member, request, (keys) => progress(`read ${keys} keys`))) {
    count += page.length;
    await rows.write(
      page.map((kv) => ({ op: "put", key: kv.key, value: mvccpb.KeyValue.encode(kv).finish() })),
    );
  }
  return count;
}
