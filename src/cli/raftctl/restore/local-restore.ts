import { restoreRequestOf } from "../../../operator/crd/restore.ts";
import { recordedRevision } from "../../../operator/facts/passed-revision.ts";
import { highestNumberOf, presentAccess } from "../../../operator/facts/restore-host.ts";
import { StagedRestore } from "../../../operator/local-host/local-restores.ts";
import { keyPrefixOf, userNameOf } from "../../../operator/users/raft-user.ts";
import { raisedSnapshot } from "../../../snapshot-files/later-snapshot.ts";
import { adminEndpoints, findCluster } from "../clusters/local-clusters.ts";
import { checkLocalRoom } from "../clusters/local-room.ts";
import { usage, withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { restoreInPlace } from "../snapshot/in-place-volume.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { askNodes } from "../status/node-answers.ts";

const ASK_DEADLINE_MS = 5000;

/**
 * Writes the backup to a new volume in the cluster's folder, as a Job does in Kubernetes. Returns
 * the function that removes it, for a restore that the operator has not taken over.
 */
export async function stageBackup(
  context: CommandContext,
  { name, requestId }: { readonly name: string; readonly requestId: string },
): Promise<() => Promise<void>> {
  const cluster = await findCluster({
    ...context,
    command: withValue(context.command, "cluster", name),
  });
  const { command, terminal, signal } = context;
  const path = command.values.get("from");
  if (path === undefined) {
    throw usage("a local cluster does not know its backups: name a file or FOLDER/ with --from");
  }
  terminal.note(`reading ${path}`);
  const saved = await readState(context, path);
  await StagedRestore.removeForgotten(cluster.folder, restoreRequestOf(cluster.resource)?.id);
  const { replicas } = cluster.resource.spec;
  await checkLocalRoom(cluster.folder, {
    bytes: replicas * saved.bytes,
    purpose: `the restore, which keeps the old volumes beside ${replicas} new ones,`,
  });
  const answers = await askNodes(await adminEndpoints(cluster), {
    deadlineMs: ASK_DEADLINE_MS,
    signal,
  });
  const nodes = answers.flatMap(({ status }) => (status?.state === "Assigned" ? [status] : []));
  const highestKnown = Math.max(recordedRevision(cluster.resource), ...nodes.map(highestNumberOf));
  const snapshot = command.flags.has("keep-revision")
    ? saved
    : raisedSnapshot(saved, { highestKnown, nowMs: Date.now() });
  const reporter = nodes.find(({ leading }) => leading) ?? nodes.find(({ auth }) => auth);
  const access = presentAccess(
    reporter?.auth?.mode ?? cluster.resource.spec.auth?.mode,
    (cluster.state.users ?? []).map((user) => ({
      name: userNameOf(user),
      keyPrefix: keyPrefixOf(user),
    })),
  );
  const staged = new StagedRestore(cluster.folder, requestId);
  try {
    await staged.begin();
    await staged.finish(await restoreInPlace(staged.dataFolder, { snapshot, access, signal }));
  } catch (error) {
    await staged.remove();
    throw error;
  }
  return () => staged.remove();
}
