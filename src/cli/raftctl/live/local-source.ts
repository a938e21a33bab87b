import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import { readToken } from "../../../operator/local-host/local-host.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { viewOfAnswers } from "../status/cluster-view.ts";
import type { CommandContext } from "../shell/context.ts";
import { KvClient } from "../../../etcd-client/kv-client.ts";
import {
  adminEndpoints,
  findCluster,
  clientEndpoints,
  type LocalCluster,
  readCluster,
  rootFolder,
} from "../clusters/local-clusters.ts";
import { askNodes } from "../status/node-answers.ts";
import { unattended } from "../clusters/local-clusters.ts";
import { askVolumes, withVolumes } from "../status/node-volumes.ts";
import { rangeOf } from "./key-store.ts";
import type { LiveSource } from "./live-state.ts";
import { conditionsOf, reportsOf } from "./operator-report.ts";

/**
 * The timeout of a status request. It is enough for a working node, and short so that a node that
 * is gone does not delay the next poll.
 */
const ANSWER_MAX_MS = 2000;
const READ_MAX_MS = 10_000;

/**
 * Returns the data source of the `raftctl ui` web page for a cluster on this machine. @throws
 * CliError if there is no such cluster.
 */
export async function localSource(context: CommandContext): Promise<LiveSource> {
  const { command, environment } = context;
  const { key, folder } = await findCluster(context);
  const find = async (): Promise<LocalCluster> => {
    const cluster = await readCluster(rootFolder(command, environment), key);
    if (cluster === null) {
      throw new CliError(`the local cluster ${key.name} was deleted`, EXIT_CODE.failure);
    }
    return cluster;
  };
  return {
    intervalMs: 1000,
    place: `on this machine, in ${folder}`,
    keys: {
      range: async (request, signal) => rangeOf(await clientOf(await find(), signal), request),
    },
    read: async (signal) => {
      const cluster = await find();
      const endpoints = await adminEndpoints(cluster);
      const options = { deadlineMs: ANSWER_MAX_MS, signal };
      const [answers, volumes] = await Promise.all([
        askNodes(endpoints, options),
        askVolumes(endpoints, options),
      ]);
      // Ignore the RaftCluster's status if no `raftctl local up` process supervises the cluster,
      // because nothing has updated the status since that process ended.
      const current = cluster.runBy === null ? null : cluster.resource;
      const full = diskProblem(cluster.folder);
      return {
        view: withVolumes(viewOfAnswers(key.name, answers, current), volumes),
        conditions: current === null ? [] : conditionsOf(current),
        reports: reportsOf(cluster.resource),
        isCustom: cluster.state.stateMachine !== undefined,
        notices: [full, unattended(context, cluster)].filter((notice) => notice !== null),
      };
    },
  };
}

/** @throws CliError if the cluster stores no keys. */
async function clientOf(cluster: LocalCluster, signal: AbortSignal): Promise<KvClient> {
  const { stateMachine } = cluster.state;
  if (stateMachine !== undefined) {
    throw new CliError(
      `this cluster has no keys: it runs the state machine ${stateMachine}`,
      EXIT_CODE.failure,
    );
  }
  return new KvClient({
    endpoints: clientEndpoints(cluster),
    timeoutMs: READ_MAX_MS,
    signal,
    token: (await readToken(cluster.folder)) ?? undefined,
    security: cluster.tls?.client ?? null,
  });
}
