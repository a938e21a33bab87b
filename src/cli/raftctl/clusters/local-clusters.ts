import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import { readdir } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import {
  clusterFolder,
  hasVolumes,
  localVolumes,
  logFolder,
  readToken,
  runLock,
} from "../../../operator/local-host/local-host.ts";
import { LocalStore } from "../../../operator/local-host/local-store.ts";
import { ADMIN_PORT, CLIENT_PORT } from "../../../operator/crd/names.ts";
import { isRunning } from "../../../operator/local-host/process-identity.ts";
import type { LocalState, PodFailure } from "../../../operator/local-host/local-store.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { Command } from "../shell/command-line.ts";
import { usage } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import { quoteWord } from "../shell/invocation.ts";
import { type LocalTls, readLocalTls } from "./local-tls.ts";
import { CERTIFICATE_FILE, KEY_FILE, TRUSTED_FILE } from "../../../tls/certificate-folder.ts";
import { errorCode } from "../../../utils/thrown.ts";

/** A cluster that runs as processes on this machine, as the files in its folder describe it. */
export interface LocalCluster {
  readonly key: ClusterKey;
  readonly folder: string;
  readonly state: LocalState;
  readonly resource: RaftCluster;
  /**
   * The pid of the `raftctl local up` process that supervises the cluster, or null if there is
   * none.
   */
  readonly runBy: number | null;
  /** Node processes that still run although the program that ran the cluster was killed. */
  readonly unsupervisedPids: readonly number[];
  /** The TLS settings, or null if the members are reached in plaintext. */
  readonly tls: LocalTls | null;
}

export interface AdminEndpoint {
  readonly name: string;
  readonly address: string;
  /** The address by which the other members know this node, or null if it is unknown. */
  readonly peerAddress: string | null;
  readonly token: string;
  /** The TLS settings. Without them, the connection uses plaintext. */
  readonly security?: ChannelSecurity | null;
  /**
   * For a node that is reached through a port-forward: returns why the forwarding failed, or null
   * if it did not fail.
   */
  readonly whyAway?: () => string | null;
  /** Details of a node that `raftctl local up` runs on this machine. Absent for any other node. */
  readonly local?: {
    /**
     * Why the node's process failed. Null if the process is running, or if no program supervises
     * the cluster.
     */
    readonly failure: PodFailure | null;
    readonly dataFolder: string;
  };
}

/** Returns the folder that holds the files of all clusters that run on this machine. */
export function rootFolder(
  command: Command,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  const fromEnvironment = environment["RAFTCTL_DIR"];
  const chosen =
    command.values.get("dir") ??
    (fromEnvironment === undefined || fromEnvironment === "" ? null : fromEnvironment);
  return resolve(chosen ?? join(homedir(), ".raftctl"));
}

export function namespaceOf(command: Command): string {
  const namespace = command.values.get("namespace") ?? "default";
  requireName("--namespace", namespace);
  return namespace;
}

/**
 * Checks the name of a cluster or namespace, which becomes part of a file path. @throws CliError
 */
export function requireName(what: string, name: string): void {
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name)) {
    throw usage(
      `${what} must consist of at most 63 lower-case letters, digits and inner dashes, found ${JSON.stringify(name)}`,
    );
  }
}

/** Lists the local clusters of a namespace, without deleted clusters whose data was kept. */
export async function listClusters(
  root: string,
  namespace: string,
): Promise<readonly LocalCluster[]> {
  const names = await namesIn(join(root, namespace));
  const clusters = await Promise.all(names.map((name) => readCluster(root, { namespace, name })));
  return clusters.flatMap((cluster) => (cluster === null ? [] : [cluster]));
}

export async function readCluster(root: string, key: ClusterKey): Promise<LocalCluster | null> {
  const folder = clusterFolder(root, key);
  const state = await new LocalStore({ folder }).read();
  const { resource } = state;
  if (resource === null) {
    return null;
  }
  const holder = await runLock(folder).holder();
  const runBy = holder?.pid ?? null;
  const unsupervisedPids =
    runBy === null
      ? state.pods.flatMap(({ process }) =>
          process !== null && isRunning(process) ? [process.pid] : [],
        )
      : [];
  const tls = await readLocalTls(folder, state);
  return { key, folder, state, resource, runBy, unsupervisedPids, tls };
}

/** Names of deleted clusters whose data was kept. */
export async function listKept(root: string, namespace: string): Promise<readonly string[]> {
  const names = await namesIn(join(root, namespace));
  const kept = await Promise.all(names.map((name) => isKept(root, { namespace, name })));
  return names.filter((_name, at) => kept[at] === true);
}

/** Returns true if the cluster was deleted but its volumes were kept. */
export async function isKept(root: string, key: ClusterKey): Promise<boolean> {
  const folder = clusterFolder(root, key);
  return (await new LocalStore({ folder }).read()).resource === null && hasVolumes(folder, key);
}

type ChoiceContext = Pick<CommandContext, "command" | "environment" | "invocation">;

/**
 * Returns true if any of the cluster's nodes, or the `raftctl local up` process that supervises
 * them, is running.
 */
export function isUp({ runBy, unsupervisedPids }: LocalCluster): boolean {
  return runBy !== null || unsupervisedPids.length > 0;
}

/**
 * Returns advice for a local cluster that no `raftctl local up` process supervises, or null if one
 * does.
 */
export function unattended(
  context: Pick<CommandContext, "invocation" | "command">,
  cluster: LocalCluster,
): string | null {
  if (cluster.runBy !== null) {
    return null;
  }
  const up = hintLine(context, `local up ${cluster.key.name}`);
  return isUp(cluster)
    ? `the members run unsupervised, so none is restarted if it fails: run ${up}`
    : `the cluster is stopped: start it with ${up}`;
}

/** Returns what the user can do about members that do not answer. */
export function awayAdvice(
  context: Pick<CommandContext, "invocation" | "command">,
  cluster: LocalCluster,
): string {
  return unattended(context, cluster) ?? `the logs are in ${logFolder(cluster.folder)}`;
}

/**
 * Returns the cluster that the command names, or else the running one.
 *
 * @throws CliError that lists the clusters.
 */
export async function findCluster(context: ChoiceContext): Promise<LocalCluster> {
  const { command, environment } = context;
  const wanted = command.values.get("cluster");
  const root = rootFolder(command, environment);
  const namespace = namespaceOf(command);
  const clusters = await listClusters(root, namespace);
  const names = clusters.map(({ key }) => key.name).join(", ");
  if (wanted !== undefined) {
    requireName("NAME", wanted);
    const found = clusters.find(({ key }) => key.name === wanted);
    if (found !== undefined) {
      return found;
    }
    const choice = names === "" ? "" : `: choose from ${names}`;
    throw new CliError(
      `no local cluster ${JSON.stringify(wanted)} in ${join(root, namespace)}${choice}`,
      EXIT_CODE.failure,
    );
  }
  const running = clusters.filter(isUp);
  const [only, another] = running.length === 0 ? clusters : running;
  if (only === undefined) {
    throw new CliError(
      `no local cluster in ${join(root, namespace)}${noneAdvice(context)}`,
      EXIT_CODE.failure,
    );
  }
  if (another !== undefined) {
    const which = (running.length === 0 ? clusters : running).map(({ key }) => key.name).join(", ");
    throw usage(`there are several local clusters (${which}): choose one with --cluster`);
  }
  return only;
}

/** Returns the advice that ends the message "no local cluster", which depends on the command. */
function noneAdvice(context: ChoiceContext): string {
  const { name, spec } = context.command;
  if (name === "local stop") {
    return ": there is nothing to stop";
  }
  const place = (["endpoint", "admin-endpoint"] as const).find((option) =>
    spec.options.includes(option),
  );
  if (context.environment["KUBERNETES_SERVICE_HOST"] !== undefined && place !== undefined) {
    const [suffix, port] =
      place === "endpoint" ? ["client", CLIENT_PORT] : ["0.NAME-peers", ADMIN_PORT];
    return `: give the address of a cluster in Kubernetes with --${place} NAME-${suffix}:${port}`;
  }
  const elsewhere = place === undefined ? "" : `, or give the address of one with --${place}`;
  return `: start one with ${hintLine(context, "local up")}${elsewhere}`;
}

/**
 * Returns a shell command that exports the variables with which etcdctl and raftctl connect to the
 * cluster.
 */
export function exportLine(cluster: LocalCluster): string {
  const variables = Object.entries(clientFiles(cluster)).map(
    ([name, path]) => ` ETCDCTL_${name.toUpperCase()}=${quoteWord(path)}`,
  );
  return `export ETCDCTL_ENDPOINTS=${clientUrls(cluster).join(",")}${variables.join("")}`;
}

/** How clients connect, in a form that can be pasted into a shell. */
export function endpointsLine(cluster: LocalCluster): string {
  if (cluster.state.stateMachine === undefined) {
    return exportLine(cluster);
  }
  const options = Object.entries(clientFiles(cluster)).map(
    ([name, path]) => ` --${name} ${quoteWord(path)}`,
  );
  const place = clientEndpoints(cluster).join(",");
  const how = options.length === 0 ? "" : ` with${options.join("")}`;
  return `clients of raft.v1.Client connect to ${place}${how}`;
}

/**
 * Returns the files that clients need for TLS, by the name of the etcdctl option that takes each
 * file.
 */
export function clientFiles({ tls }: LocalCluster): Readonly<Record<string, string>> {
  if (tls === null || tls.client === null) {
    return {};
  }
  const pathOf = (file: string): string => join(tls.folder, file);
  return {
    cacert: pathOf(TRUSTED_FILE),
    ...(tls.needsCertificate ? { cert: pathOf(CERTIFICATE_FILE), key: pathOf(KEY_FILE) } : {}),
  };
}

/** The client endpoints for the user and for etcdctl: with https:// if they use TLS. */
export function clientUrls(cluster: LocalCluster): readonly string[] {
  const scheme = cluster.tls?.client ? "https://" : "";
  return clientEndpoints(cluster).map((endpoint) => `${scheme}${endpoint}`);
}

/** The addresses of the client ports, sorted by ordinal. */
export function clientEndpoints(cluster: LocalCluster): readonly string[] {
  return podsByOrdinal(cluster).flatMap(({ ordinal }) => {
    const ports = cluster.state.ports[ordinal];
    return ports === undefined ? [] : [`127.0.0.1:${ports.client}`];
  });
}

export async function adminEndpoints(cluster: LocalCluster): Promise<readonly AdminEndpoint[]> {
  const token = (await readToken(cluster.folder)) ?? "";
  const volumes = localVolumes(cluster.folder);
  return podsByOrdinal(cluster).flatMap(({ ordinal, failure = null }) => {
    const ports = cluster.state.ports[ordinal];
    const name = `${cluster.key.name}-${ordinal}`;
    return ports === undefined
      ? []
      : [
          {
            name,
            address: `127.0.0.1:${ports.admin}`,
            peerAddress: `127.0.0.1:${ports.peer}`,
            token,
            security: cluster.tls?.admin ?? null,
            local: {
              failure: cluster.runBy === null ? null : failure,
              dataFolder: volumes.dataFolder(ordinal),
            },
          },
        ];
  });
}

function podsByOrdinal({ state }: LocalCluster): LocalState["pods"] {
  return state.pods.toSorted((left, right) => left.ordinal - right.ordinal);
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    const entries = await readdir(folder, { withFileTypes: true });
    return entries
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name)
      .sort((left, right) => left.localeCompare(right));
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return [];
    }
    throw error;
  }
}
