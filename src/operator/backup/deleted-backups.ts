import { isKeptPath } from "../../utils/kept-backups.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_BACKUPS } from "../kube-runtime/kube-kinds.ts";
import { toRaftBackup } from "./raft-backup.ts";

/**
 * Deletes the RaftBackups whose files have been pruned, which are all those in the same folder that
 * are older than `oldestKept`, and those named in `deleted`. A file from a wrong clock may be
 * deleted although its name is later than that of `oldestKept`.
 */
export async function forgetDeletedBackups(
  client: KubeClient,
  pruned: {
    readonly namespace: string;
    readonly oldestKept: string;
    readonly deleted?: readonly string[];
  },
  signal: AbortSignal,
): Promise<void> {
  const { namespace, oldestKept, deleted = [] } = pruned;
  const folder = oldestKept.slice(0, oldestKept.lastIndexOf("/") + 1);
  const { items } = await client.list(RAFT_BACKUPS, { namespace }, signal);
  for (const { metadata, spec, status } of items.map(toRaftBackup)) {
    const location = status?.location ?? "";
    const isGone = location < oldestKept || deleted.includes(location.slice(folder.length));
    // A backup that is about to be kept stays, so that it can report whether that has worked.
    const isKept = spec.keepForever === true || isKeptPath(location);
    if (location.startsWith(folder) && location !== folder && isGone && !isKept) {
      const ref = { kind: RAFT_BACKUPS, namespace, name: metadata.name };
      await client.delete(ref, { uid: metadata.uid, propagation: "Background" }, signal);
    }
  }
}
