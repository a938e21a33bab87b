import type { ConditionType, RaftCluster } from "../../../operator/crd/api-types.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { clusterFolder } from "../../../operator/local-host/local-host.ts";
import { isRunning } from "../../../operator/local-host/process-identity.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import {
  clientUrls,
  isKept,
  listClusters,
  listKept,
  namespaceOf,
  readCluster,
  requireName,
  rootFolder,
} from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { findTroubles, troubleSentence } from "../status/local-trouble.ts";
import { table } from "../shell/terminal.ts";

const HEAD = [
  "NAME",
  "READY",
  "DESIRED",
  "VOTERS",
  "LEADER",
  "AVAILABLE",
  "PHASE",
  "RUN BY",
  "CLIENT ENDPOINTS",
];
/** The heading of the last column, which is shown only if a cluster has a problem. */
const PROBLEM = "PROBLEM";

export async function localGet(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, environment } = context;
  const root = rootFolder(command, environment);
  const namespace = namespaceOf(command);
  const name = command.values.get("cluster");
  const clusters =
    name === undefined
      ? await listClusters(root, namespace)
      : [await requireCluster(context, { root, key: { namespace, name } })];
  const troubled = await Promise.all(
    clusters.map(async (cluster) => {
      const troubles = await findTroubles(cluster, context.signal);
      return { cluster, problem: troubles.map(troubleSentence).join("; ") };
    }),
  );
  if (command.flags.has("json")) {
    const found = troubled.map(({ cluster, problem }) => ({
      ...cluster.resource,
      runBy: cluster.runBy,
      unsupervisedPids: cluster.unsupervisedPids,
      clientEndpoints: clientUrls(cluster),
      processes: processesOf(cluster),
      problem,
    }));
    terminal.out(JSON.stringify(name === undefined ? found : found[0]));
    return EXIT_CODE.ok;
  }
  if (clusters.length === 0) {
    terminal.note(`no local cluster in namespace ${namespace} of ${root}`);
  } else {
    const rows = troubled.map(({ cluster, problem }) => [
      ...row(cluster),
      clientUrls(cluster).join(","),
      problem,
    ]);
    const isTroubled = troubled.some(({ problem }) => problem !== "");
    for (const line of table([isTroubled ? [...HEAD, PROBLEM] : HEAD, ...rows])) {
      terminal.out(line);
    }
  }
  for (const { key, unsupervisedPids } of clusters.filter(isUnsupervised)) {
    const up = hintLine(context, `local up ${key.name}`);
    terminal.note(
      `${key.name}: its nodes run unsupervised (process ${unsupervisedPids.join(", ")}): ${up} takes them over`,
    );
  }
  for (const kept of name === undefined ? await listKept(root, namespace) : []) {
    terminal.note(
      `${kept} is deleted; ${keptSentence(context, { root, key: { namespace, name: kept } })}`,
    );
  }
  return EXIT_CODE.ok;
}

/**
 * Returns a cluster's row for the table of `local get`. The resource's status is not shown for a
 * stopped cluster, because it is outdated.
 */
function row(cluster: LocalCluster): readonly string[] {
  const { key, resource, runBy, unsupervisedPids } = cluster;
  const { spec, status } = resource;
  const desired = String(spec.replicas);
  if (isUnsupervised(cluster)) {
    const pids = unsupervisedPids.join(", ");
    const runs = `nobody (node process ${pids})`;
    return [key.name, "Unknown", desired, "-", "-", "Unknown", "Unsupervised", runs];
  }
  if (runBy === null) {
    return [key.name, "False", desired, "0", "-", "False", "Stopped", "nobody"];
  }
  return [
    key.name,
    conditionStatus(resource, "Ready"),
    desired,
    String(status?.quorum?.voters ?? 0),
    status?.leader?.podName ?? "-",
    conditionStatus(resource, "Available"),
    status?.phase ?? "Pending",
    `process ${runBy}`,
  ];
}

function processesOf({ key, state }: LocalCluster): readonly object[] {
  return state.pods
    .toSorted((left, right) => left.ordinal - right.ordinal)
    .map(({ ordinal, process }) => {
      const port = state.ports[ordinal]?.client;
      return {
        podName: `${key.name}-${ordinal}`,
        pid: process !== null && isRunning(process) ? process.pid : null,
        clientAddress: port === undefined ? null : `127.0.0.1:${port}`,
      };
    });
}

function isUnsupervised({ unsupervisedPids }: LocalCluster): boolean {
  return unsupervisedPids.length > 0;
}

/**
 * Returns the message that says where a deleted cluster's volumes are kept, and how to adopt or
 * remove them.
 */
export function keptSentence(
  context: CommandContext,
  { root, key }: { readonly root: string; readonly key: ClusterKey },
): string {
  const folder = clusterFolder(root, key);
  const up = hintLine(context, `local up ${key.name}`);
  return `its volumes are kept in ${folder}: ${up} adopts them, ${hintLine(context, `local delete ${key.name} --data`)} removes them`;
}

export function conditionStatus(resource: RaftCluster, type: ConditionType): string {
  return resource.status?.conditions?.find((one) => one.type === type)?.status ?? "Unknown";
}

export async function requireCluster(
  context: CommandContext,
  { root, key }: { readonly root: string; readonly key: ClusterKey },
): Promise<LocalCluster> {
  requireName("NAME", key.name);
  const cluster = await readCluster(root, key);
  if (cluster === null) {
    const rest = (await isKept(root, key))
      ? `: it is deleted; ${keptSentence(context, { root, key })}`
      : "";
    throw new CliError(
      `no local cluster ${key.name} in namespace ${key.namespace} of ${root}${rest}`,
      EXIT_CODE.failure,
    );
  }
  return cluster;
}
