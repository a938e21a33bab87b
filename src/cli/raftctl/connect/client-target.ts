import { readFile } from "node:fs/promises";
import { decodeText } from "../../../utils/decode-text.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import type { KvClientOptions } from "../../../etcd-client/kv-client.ts";
import {
  clientEndpoints,
  findCluster,
  listClusters,
  type LocalCluster,
  namespaceOf,
  rootFolder,
} from "../clusters/local-clusters.ts";
import { givenLogin, LOCAL_USER_VARIABLE } from "./login.ts";
import { readToken } from "../../../operator/local-host/local-host.ts";
import { ownNodeFor } from "../shell/own-node.ts";
import { parseEndpoints } from "./parse-endpoints.ts";
import { clientSecurity, localSecurity } from "./tls-options.ts";

const CONNECT_UNSUPERVISED_MS = 1000;

/** The members that a client command, such as `kv get`, is sent to. */
export interface ClientTarget {
  readonly options: KvClientOptions;
  /**
   * The local cluster that is meant. Null if the cluster is in Kubernetes or was given by its
   * endpoints.
   */
  readonly cluster: LocalCluster | null;
}

/** The cluster exists, but has no members that could be called now. */
export class NoMembersError extends CliError {
  constructor(message: string) {
    super(message, EXIT_CODE.unavailable);
  }
}

/**
 * Decides which members a command connects to, and with which credentials.
 *
 * @throws CliError if it is not clear which cluster is meant, or if it is not running.
 */
export async function clientTarget(context: CommandContext): Promise<ClientTarget> {
  const { command, signal } = context;
  const timeoutMs = timeoutSeconds(command) * 1000;
  if (isInKubernetes(context)) {
    return { options: await kubernetesOptions(context, timeoutMs), cluster: null };
  }
  const given = await givenEndpoints(context);
  if (given !== null) {
    return { options: { ...given, timeoutMs, signal }, cluster: null };
  }
  const cluster = await findCluster(context);
  const endpoints = clientEndpoints(cluster);
  const { name } = cluster.key;
  const up = hintLine(context, `local up ${name}`);
  const stopped = `local cluster ${name} is not running: start it with ${up}`;
  if (endpoints.length === 0) {
    throw new NoMembersError(
      cluster.runBy === null
        ? stopped
        : `local cluster ${name} has no pods yet: process ${cluster.runBy} is creating them`,
    );
  }
  const security = localSecurity(context, cluster.tls?.client);
  const access = await ownerAccess(context, async () => readToken(cluster.folder));
  const options = { endpoints, timeoutMs, signal, security, ...access };
  // Nodes may outlive the `raftctl local up` process that supervises them. Without that process, a
  // node that has exited is not restarted, so a short connection timeout is enough.
  const unsupervised = { connectMaxMs: CONNECT_UNSUPERVISED_MS, hint: stopped };
  return { options: cluster.runBy === null ? { ...options, ...unsupervised } : options, cluster };
}

/**
 * Returns the credentials for a cluster whose admin token raftctl can look up itself, such as a
 * local cluster. They are the user given with `--login` or `--cert`, or else that token, which
 * permits everything. etcdctl's variables are ignored, as they may be meant for another cluster.
 */
async function ownerAccess(
  { command, environment }: Pick<CommandContext, "command" | "environment">,
  findToken: () => Promise<string | null>,
): Promise<Pick<KvClientOptions, "login" | "token">> {
  const login = command.values.has("login") ? givenLogin({ command, environment }) : null;
  if (login !== null) {
    return { login };
  }
  return command.values.has("cert") ? {} : { token: (await findToken()) ?? undefined };
}

/**
 * Reads an admin token, such as the one that the operator mounts into backup pods. Returns
 * undefined if the file is empty or does not exist yet.
 */
export async function readTokenFile(path: string): Promise<string | undefined> {
  try {
    return decodeText(await readFile(path)).trim() || undefined;
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return undefined;
    }
    throw new CliError(
      `the token in ${path} cannot be read: ${errorText(error)}`,
      EXIT_CODE.configuration,
      { cause: error },
    );
  }
}

async function kubernetesOptions(
  context: CommandContext,
  timeoutMs: number,
): Promise<KvClientOptions> {
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesNodes } = await import("../clusters/kubernetes-nodes.ts");
  const nodes = await KubernetesNodes.find(context);
  const { name } = nodes.resource.metadata;
  const { endpoints, security } = await nodes.clients();
  const access = await ownerAccess(context, async () => nodes.token());
  if (endpoints.length === 0) {
    throw new NoMembersError(`RaftCluster ${name} has no members yet`);
  }
  return {
    endpoints,
    security: localSecurity(context, security),
    ...access,
    timeoutMs,
    signal: context.signal,
  };
}

/**
 * Returns the endpoints of `--endpoint`, or those of ETCDCTL_ENDPOINTS if there is no local
 * cluster. Inside a member's pod, the default is that member. Returns null if a local cluster is to
 * be used.
 */
async function givenEndpoints(context: CommandContext): Promise<GivenEndpoints | null> {
  const { command, environment } = context;
  for (const option of ["endpoint", "endpoints"] as const) {
    const given = command.values.get(option);
    if (given !== undefined) {
      return endpointsOf(context, `--${option}`, given);
    }
  }
  const ownNode = ownNodeFor(context);
  const fromEnvironment = environment["ETCDCTL_ENDPOINTS"] ?? "";
  if (ownNode !== null) {
    return endpointsOf(context, "ETCDCTL_ENDPOINTS", fromEnvironment || ownNode.clientAddress);
  }
  if (environment[LOCAL_USER_VARIABLE]) {
    if (fromEnvironment === "" || command.values.has("cluster")) {
      throw usage(
        `this shell acts as the user ${environment[LOCAL_USER_VARIABLE]}, which needs ETCDCTL_ENDPOINTS and excludes --cluster: to act as a cluster's owner, run unset ${LOCAL_USER_VARIABLE}`,
      );
    }
    return endpointsOf(context, "ETCDCTL_ENDPOINTS", fromEnvironment);
  }
  if (fromEnvironment === "" || command.values.has("cluster")) {
    return null;
  }
  const clusters = await listClusters(rootFolder(command, environment), namespaceOf(command));
  if (clusters.length === 0) {
    return endpointsOf(context, "ETCDCTL_ENDPOINTS", fromEnvironment);
  }
  const local = clusters.flatMap(clientEndpoints);
  const isOther = fromEnvironment
    .split(",")
    .some((endpoint) => !local.includes(endpoint.trim().replace(/^https?:\/\//, "")));
  if (isOther) {
    // ETCDCTL_ENDPOINTS names another cluster than the ones on this machine. It is ignored with a
    // warning, because it may come from the shell's profile, and a user who is trying out a local
    // cluster must not write to that other cluster by accident.
    context.terminal.note(
      `ETCDCTL_ENDPOINTS is ignored, because there is a local cluster: to use it, add --endpoints ${fromEnvironment}`,
    );
  }
  return null;
}

type GivenEndpoints = Pick<KvClientOptions, "endpoints" | "security" | "login" | "token">;

async function endpointsOf(
  context: CommandContext,
  option: string,
  text: string,
): Promise<GivenEndpoints> {
  const endpoints = parseEndpoints(option, text);
  const owner = context.environment[LOCAL_USER_VARIABLE]
    ? undefined
    : await localOwner(context, endpoints);
  const security = clientSecurity(context, text, owner?.tls?.client);
  const login = givenLogin(context);
  return login === null
    ? { endpoints, security, token: await ownToken(context, { endpoints, owner }) }
    : { endpoints, security, login };
}

/**
 * Returns the admin token to send to the given endpoints: the token of the local cluster that they
 * belong to, the token in `$RAFT_ADMIN_TOKEN_FILE` (set in backup pods), or the token of the member
 * in whose pod raftctl runs. Otherwise returns undefined, because a token must never be sent to any
 * other server. A token overrides a client certificate, so none is looked up if one is given.
 */
async function ownToken(
  {
    command,
    environment,
    ownNode = null,
  }: Pick<CommandContext, "command" | "environment" | "ownNode">,
  { endpoints, owner }: { endpoints: readonly string[]; owner: LocalCluster | undefined },
): Promise<string | undefined> {
  const hasCertificate = command.values.has("cert") || Boolean(environment["ETCDCTL_CERT"]);
  if (owner !== undefined) {
    return hasCertificate ? undefined : ((await readToken(owner.folder)) ?? undefined);
  }
  const isOwnNode =
    !hasCertificate && endpoints.every((endpoint) => endpoint === ownNode?.clientAddress);
  const path = environment["RAFT_ADMIN_TOKEN_FILE"] || (isOwnNode ? ownNode?.tokenFile : undefined);
  return path === undefined ? undefined : await readTokenFile(path);
}

/** Finds the cluster on this machine that all of these endpoints belong to, if there is one. */
async function localOwner(
  { command, environment }: CommandContext,
  endpoints: readonly string[],
): Promise<LocalCluster | undefined> {
  if (!endpoints.every((endpoint) => endpoint.startsWith("127.0.0.1:"))) {
    return undefined;
  }
  const clusters = await listClusters(rootFolder(command, environment), namespaceOf(command));
  return clusters.find((cluster) => {
    const own = clientEndpoints(cluster);
    return endpoints.every((endpoint) => own.includes(endpoint));
  });
}
