import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { saveFromAnyMember } from "../../../backup/adapters/member-snapshot.ts";
import { isAbandoned } from "../../../operator/facts/abandoned-clusters.ts";
import { localVolumes } from "../../../operator/local-host/local-host.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { type AdminEndpoint, adminEndpoints, findCluster } from "../clusters/local-clusters.ts";
import { notesOf } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { Refusal } from "../shell/refusal.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import { askNodes } from "../status/node-answers.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

const ASK_DEADLINE_MS = 5000;
const LOOK_EVERY_MS = 2000;
/** How long the pods of abandoned volumes may take to start, unless `--timeout` is longer. */
const START_MAX_MS = 120_000;
const UNDO_MAX_MS = 10_000;

type Save<T> = (pieces: AsyncIterable<Uint8Array>) => Promise<T>;

/** An old volume that responds, or that can be opened. */
interface OldVolume {
  readonly name: string;
  readonly clusterId: string;
  readonly appliedIndex: number;
  snapshot<T>(save: Save<T>): Promise<T>;
}

interface OldVolumes {
  readonly volumes: readonly OldVolume[];
  /** Names each volume that could not be read, and says why. */
  readonly unread: readonly string[];
}

/**
 * Passes a snapshot of a cluster that a restore or a recovery has abandoned to `save`. It comes
 * from the volume that has applied the most entries.
 *
 * @throws CliError if a volume that cannot be read may have more, unless the user accepts that.
 */
export async function saveAbandoned<T>(
  context: CommandContext,
  clusterId: string,
  save: Save<T>,
): Promise<T> {
  const use = async ({ volumes, unread }: OldVolumes): Promise<T> => {
    for (const sentence of unread) {
      context.terminal.note(sentence);
    }
    const [best] = volumes
      .filter((volume) => volume.clusterId === clusterId)
      .toSorted((one, other) => other.appliedIndex - one.appliedIndex);
    if (best === undefined) {
      const others = [...new Set(volumes.map((volume) => volume.clusterId))].join(", ");
      throw new CliError(
        `no abandoned volume of cluster ${JSON.stringify(clusterId)} can be read${others && `: choose from ${others}`}`,
        EXIT_CODE.failure,
      );
    }
    if (unread.length > 0 && !context.command.flags.has("accept-data-loss")) {
      throw new Refusal(
        context,
        `the volumes that were not read may have later writes than ${best.name}, so keep them until they can be read`,
        { options: { "accept-data-loss": true } },
      );
    }
    context.terminal.note(
      `saving ${best.name}, which has the log up to index ${best.appliedIndex}`,
    );
    return await best.snapshot(save);
  };
  return isInKubernetes(context)
    ? await inKubernetes(context, clusterId, use)
    : await use(await localOnes(context));
}

/** Abandoned volumes have no pods, so the operator is asked to run them for a while. */
async function inKubernetes<T>(
  context: CommandContext,
  clusterId: string,
  use: (found: OldVolumes) => Promise<T>,
): Promise<T> {
  const { terminal, clock, signal, command } = context;
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesNodes } = await import("../clusters/kubernetes-nodes.ts");
  const nodes = await KubernetesNodes.find(context);
  const { clusters, resource } = nodes;
  const { clusterIDs = [], volumes = [] } = resource.status?.abandoned ?? {};
  if (resource.status?.clusterID !== undefined && !clusterIDs.includes(clusterId)) {
    const choice =
      clusterIDs.length === 0 ? "there is none" : `choose from ${clusterIDs.join(", ")}`;
    throw new CliError(
      `--abandoned must name an abandoned cluster of ${resource.metadata.name}, found ${JSON.stringify(clusterId)}: ${choice}`,
      EXIT_CODE.failure,
    );
  }
  const pods = new Set(volumes.map(({ ordinal }) => `${resource.metadata.name}-${ordinal}`));
  const endpoints = (await nodes.admins()).filter(({ name }) => pods.size === 0 || pods.has(name));
  const { runAbandonedMembers: before = null } = resource.spec.membership;
  const isStarted = before !== true && pods.size > 0;
  try {
    if (isStarted) {
      await clusters.runAbandonedMembers(resource, true, signal);
      terminal.note(`starting ${[...pods].join(", ")} on the abandoned volumes`);
    }
    const untilMs = clock.now() + Math.max(START_MAX_MS, timeoutSeconds(command) * 1000);
    for (; ; await sleep(LOOK_EVERY_MS, undefined, { signal })) {
      const answers = await askNodes(endpoints, { deadlineMs: ASK_DEADLINE_MS, signal });
      const silent = answers.filter(isStarting);
      if (silent.length === 0 || clock.now() >= untilMs) {
        const unread = silent.map(
          ({ endpoint, problem }) => `${endpoint.name} was not read: ${problem}`,
        );
        return await use({ volumes: running(context, answers), unread });
      }
    }
  } finally {
    if (isStarted) {
      using deadline = new CallDeadline({ timeoutMs: UNDO_MAX_MS });
      await clusters.runAbandonedMembers(resource, before, deadline.signal);
    }
  }
}

function isStarting({ status }: NodeAnswer): boolean {
  return (
    status === null ||
    (status.state === "Assigned" && status.appliedIndex === 0 && !isAbandoned(status))
  );
}

/** A restore sets the old folders aside, and a recovery leaves them where they are. */
async function localOnes(context: CommandContext): Promise<OldVolumes> {
  const { signal } = context;
  const cluster = await findCluster(context);
  const { isUnreadableVolume, withStoppedVolume } = await import(
    "../../../process/machines/volume-snapshot.ts"
  );
  const path = cluster.state.stateMachine;
  const choice =
    path === undefined
      ? ({ kind: "kv" } as const)
      : ({ kind: "module", path, options: {} } as const);
  const answers = await askNodes(await adminEndpoints(cluster), {
    deadlineMs: ASK_DEADLINE_MS,
    signal,
  });
  const volumes = [...running(context, answers)];
  const unread: string[] = [];
  const { metadata, status } = cluster.state.resource ?? {};
  const folders = localVolumes(cluster.folder);
  const stopped = (status?.abandoned?.volumes ?? [])
    .filter(({ ordinal }) => !volumes.some(({ name }) => name === `${metadata?.name}-${ordinal}`))
    .map(({ ordinal }) => folders.dataFolder(ordinal));
  // Opening a folder that is gone would create a database in it.
  for (const dataDir of [...stopped.filter(existsSync), ...(await folders.keptDataFolders())]) {
    const from = { dataDir, choice, signal };
    try {
      const { clusterId, appliedIndex } = await withStoppedVolume(from, async (volume) => volume);
      const snapshot: OldVolume["snapshot"] = (save) =>
        withStoppedVolume(from, (volume) => volume.snapshot(save));
      volumes.push(
        ...(clusterId === null ? [] : [{ name: dataDir, clusterId, appliedIndex, snapshot }]),
      );
    } catch (error) {
      if (!isUnreadableVolume(error)) {
        throw error;
      }
      unread.push(`${dataDir} was not read: ${error.message}`);
    }
  }
  return { volumes, unread };
}

function running(context: CommandContext, answers: readonly NodeAnswer[]): readonly OldVolume[] {
  return answers.flatMap(({ endpoint, status: node }) =>
    node?.state === "Assigned" && isAbandoned(node) && node.divergence === undefined
      ? [
          {
            ...node,
            name: endpoint.name,
            snapshot: (save) => fromAdminPort(context, endpoint, save),
          },
        ]
      : [],
  );
}

async function fromAdminPort<T>(
  context: CommandContext,
  { address, token, security = null }: AdminEndpoint,
  save: Save<T>,
): Promise<T> {
  const timeoutMs = timeoutSeconds(context.command) * 1000;
  const options = { endpoints: [address], token, security, timeoutMs, signal: context.signal };
  return await saveFromAnyMember({ options, serializable: true, ...notesOf(context) }, save);
}
