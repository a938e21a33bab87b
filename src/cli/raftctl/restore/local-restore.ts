import { raisedRevision } from "../../../model/raised-revision.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { RESTORE, restoreRequestOf } from "../../../operator/crd/restore.ts";
import { recordedRevision } from "../../../operator/facts/passed-revision.ts";
import { highestNumberOf, presentAccess } from "../../../operator/facts/restore-host.ts";
import { StagedRestore } from "../../../operator/local-host/local-restores.ts";
import { LocalStore, nextVersion } from "../../../operator/local-host/local-store.ts";
import { keyPrefixOf, userNameOf } from "../../../operator/users/raft-user.ts";
import { laterSnapshot } from "../../../snapshot-files/later-snapshot.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { adminEndpoints, findCluster, type LocalCluster } from "../clusters/local-clusters.ts";
import { checkLocalRoom } from "../clusters/local-room.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage, withValue } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { restoreInPlace } from "../snapshot/in-place-volume.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { askNodes } from "../status/node-answers.ts";
import type { ChosenBackup, RestoredCluster } from "./restored-cluster.ts";

const ASK_DEADLINE_MS = 5000;

export async function localRestore(context: CommandContext): Promise<RestoredCluster> {
  const { folder, key } = await findCluster(context);
  const named = { ...context, command: withValue(context.command, "cluster", key.name) };
  const running = async (): Promise<LocalCluster> => {
    const cluster = await findCluster(named);
    if (cluster.runBy === null) {
      throw new CliError(
        `local cluster ${key.name} is not running: start it with ${hintLine(context, `local up ${key.name}`)}, which also continues a confirmed restore`,
        EXIT_CODE.unavailable,
      );
    }
    return cluster;
  };
  return {
    isLocal: true,
    read: async () => (await running()).resource,
    choose: async (_resource, requestId) => await stage(context, await running(), requestId),
    endpoints: async () => await adminEndpoints(await running()),
    changeRequest: async (choose, signal) => {
      const change = (resource: RaftCluster): RaftCluster => {
        const { [RESTORE]: before = null, ...others } = resource.metadata.annotations ?? {};
        const text = choose(resource);
        const annotations = text === null ? others : { ...others, [RESTORE]: text };
        return text === before ? resource : nextVersion(resource, { annotations });
      };
      await new LocalStore({ folder }).change(
        (state) => ({ ...state, resource: state.resource && change(state.resource) }),
        signal,
      );
    },
  };
}

/** Writes the backup to a new volume in the cluster's folder, as a Job does in Kubernetes. */
async function stage(
  context: CommandContext,
  cluster: LocalCluster,
  requestId: string,
): Promise<ChosenBackup> {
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
  const highestKnown = Math.max(
    saved.revision,
    recordedRevision(cluster.resource),
    ...nodes.map(highestNumberOf),
  );
  const later = raisedRevision({ highestKnown, nowMs: Date.now() }) - saved.revision;
  const snapshot = command.flags.has("keep-revision")
    ? saved
    : { ...laterSnapshot(saved, { later }), raisedFrom: saved.revision };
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
  return { discard: () => staged.remove() };
}
