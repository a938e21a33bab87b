import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import { readToken } from "../../../operator/local-host/local-host.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { viewOfAnswers } from "../status/cluster-view.ts";
import type { CommandContext } from "../shell/context.ts";
import {
  adminEndpoints,
  findCluster,
  awayAdvice,
  type LocalCluster,
  readCluster,
  rootFolder,
} from "../clusters/local-clusters.ts";
import { askNodes } from "../status/node-answers.ts";
import { unattended } from "../clusters/local-clusters.ts";
import { GrpcKeys, type MemberAccess } from "./grpc-keys.ts";
import type { LiveSource } from "./live-state.ts";
import { conditionsOf, reportsOf } from "./operator-report.ts";
import { podName } from "../../../operator/crd/names.ts";

/**
 * The timeout of a status request. It is enough for a working node, and short so that a node that
 * is gone does not delay the next poll.
 */
const ANSWER_MAX_MS = 2000;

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
    keys: new GrpcKeys({ accessTo: async (pod) => accessTo(await find(), pod) }),
    read: async (signal) => {
      const cluster = await find();
      const endpoints = await adminEndpoints(cluster);
      const options = { deadlineMs: ANSWER_MAX_MS, signal };
      const answers = await askNodes(endpoints, options);
      // Ignore the RaftCluster's status if no `raftctl local up` process supervises the cluster,
      // because nothing has updated the status since that process ended.
      const current = cluster.runBy === null ? null : cluster.resource;
      const full = diskProblem(cluster.folder);
      return {
        view: viewOfAnswers(key.name, answers, current),
        conditions: current === null ? [] : conditionsOf(current),
        reports: reportsOf(cluster.resource),
        awayAdvice: cluster.runBy === null ? "" : awayAdvice(context, cluster),
        isCustom: cluster.state.stateMachine !== undefined,
        notices: [full, unattended(context, cluster)].filter((notice) => notice !== null),
      };
    },
  };
}

/** @throws CliError if the cluster has no such member. */
async function accessTo(cluster: LocalCluster, pod: string): Promise<MemberAccess> {
  const { pods, ports } = cluster.state;
  const found = pods.find(({ ordinal }) => podName(cluster.key.name, ordinal) === pod);
  const port = found && ports[found.ordinal]?.client;
  if (port === undefined) {
    throw new CliError(`${pod} is not running`, EXIT_CODE.unavailable);
  }
  return {
    endpoint: `127.0.0.1:${port}`,
    token: (await readToken(cluster.folder)) ?? undefined,
    security: cluster.tls?.client ?? null,
  };
}
