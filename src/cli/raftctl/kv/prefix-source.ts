import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { withHistoryKeys } from "../../../key-restore/history-keys.ts";
import type { RestoreRun } from "../../../key-restore/restore-run.ts";
import type { TargetKeyspace } from "../../../snapshot-files/file-fit.ts";
import { type TenantKeys, withPrefixKeys } from "../../../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../../../utils/printable.ts";
import { integerOption } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { readState } from "../snapshot/snapshot-source.ts";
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
  readonly run: RestoreRun;
}

/** Reads all keys to restore, and then passes them to `use`. */
export async function withPrefixSource<T>(
  context: CommandContext,
  { prefix, path, run }: SourceRequest,
  use: (source: PrefixSource) => Promise<T>,
): Promise<T> {
  const { parent, signal } = run;
  if (path !== undefined) {
    const snapshot = await readState(context, path);
    const { revision } = snapshot;
    const origin = `the backup of ${escapeControls(snapshot.origin)}`;
    const target = (): Promise<TargetKeyspace> => callersKeyspace(context);
    return await withPrefixKeys({ snapshot, parent, signal, prefix, target }, (saved) =>
      use({ saved, revision, origin }),
    );
  }
  const revision = integerOption(context.command, "to-revision");
  const open = async (): Promise<PinnedConnection> => await (await kvClient(context)).open();
  return await withHistoryKeys(run, { prefix, revision, open }, (saved) =>
    use({ saved, revision, origin: "the history" }),
  );
}
