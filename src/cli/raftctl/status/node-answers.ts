import { readFile } from "node:fs/promises";
import { AdminClient, AdminError } from "../../../operator/admin/admin-client.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { isTooOld } from "../../../operator/facts/old-members.ts";
import { tooOldText } from "../../../model/too-old.ts";
import { NOT_DONE_TRAILER } from "../../../api/status.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { isCallError } from "../../../grpc/unary-client.ts";
import { decodeText } from "../../../utils/decode-text.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { connectionText } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import type { ClientAccess, NodeAnswer } from "./cluster-view.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { connectionProblem } from "../../../etcd-client/connection-problem.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { adminsOfCluster } from "../clusters/own-cluster.ts";
import { type OwnNode, ownNodeFor } from "../shell/own-node.ts";
import { parseEndpoints } from "../connect/parse-endpoints.ts";
import { adminSecurity, localSecurity } from "../connect/tls-options.ts";
import {
  adminEndpoints,
  awayAdvice,
  clientUrls,
  endpointsLine,
  findCluster,
} from "../clusters/local-clusters.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { readCommandNote } from "../../../utils/failed-command.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";

/**
 * Asks all nodes for their status concurrently. A node that does not respond is in the result too,
 * with the reason.
 */
export async function askNodes(
  endpoints: readonly AdminEndpoint[],
  options: { readonly deadlineMs: number; readonly signal: AbortSignal },
): Promise<readonly NodeAnswer[]> {
  const admin = new AdminClient();
  const answers = endpoints.map(async (endpoint): Promise<NodeAnswer> => {
    try {
      return { endpoint, status: await admin.status(endpoint, options), problem: "" };
    } catch (error) {
      options.signal.throwIfAborted();
      if (error instanceof AdminError) {
        return { endpoint, status: null, problem: await explainFailure(error, endpoint) };
      }
      throw error;
    }
  });
  return Promise.all(answers);
}

/** Returns what to tell the user if a node runs a release that is too old, or null. */
export function whyTooOld(answers: readonly NodeAnswer[]): string | null {
  const old = answers.find(({ status }) => status !== null && isTooOld(status));
  return old === undefined ? null : tooOldText(old.endpoint.name);
}

/**
 * Asks the nodes for a command that acts on their answers. The status of an old member lacks facts
 * that such a command relies on, such as the end of its log.
 *
 * @throws CliError if a node is too old.
 */
export async function askSupportedNodes(
  ...args: Parameters<typeof askNodes>
): Promise<readonly NodeAnswer[]> {
  const answers = await askNodes(...args);
  const why = whyTooOld(answers);
  if (why !== null) {
    throw new CliError(`nothing was changed: ${why}`, EXIT_CODE.failure);
  }
  return answers;
}

/** Explains why an admin call failed, because gRPC's own message does not help the user. */
export async function explainFailure(error: AdminError, endpoint: AdminEndpoint): Promise<string> {
  const { local } = endpoint;
  return (
    local?.failure?.problem ??
    // A member that is stuck in a command cannot answer, but its watchdog has left a note.
    (local === undefined ? null : readCommandNote(local.dataFolder)) ??
    endpoint.whyAway?.() ??
    (await problemOf(error, endpoint))
  );
}

async function problemOf(error: AdminError, { security = null }: AdminEndpoint): Promise<string> {
  const { cause, detail } = error;
  if (detail.code !== "UNREACHABLE" || !isCallError(cause)) {
    return error.message;
  }
  switch (cause.code) {
    case RPC_CODE.UNAVAILABLE: {
      if (cause.metadata.get(NOT_DONE_TRAILER).length > 0) {
        return `${detail.address} answers: ${cause.details}`;
      }
      const problem = await connectionProblem(detail.address, security);
      return problem === null
        ? `the connection to ${detail.address} broke`
        : `cannot connect to ${detail.address}: ${connectionText(problem)}`;
    }
    case RPC_CODE.DEADLINE_EXCEEDED:
      return `no answer in time from ${detail.address}`;
    default:
      return error.message;
  }
}

/**
 * Summarizes the nodes' responses for an error message. `advice` is appended if any node did not
 * respond.
 */
export function describeAll(answers: readonly NodeAnswer[], advice: string): string {
  const isAway = answers.some(({ status }) => status === null);
  const sentences = answers
    .map(({ endpoint, status, problem }) => {
      const what =
        status === null ? problem : status.state === "Unassigned" ? "unassigned" : "follower";
      return `${endpoint.name}: ${what}`;
    })
    .join("; ");
  return isAway && advice !== "" ? `${sentences}; ${advice}` : sentences;
}

/** The cluster that an admin command is for, with the admin endpoints of its nodes. */
export interface Asked {
  /** The cluster's name, or a placeholder if endpoints were given. */
  readonly name: string;
  readonly endpoints: readonly AdminEndpoint[];
  /** The RaftCluster resource, or null if the cluster is known only by its endpoints. */
  readonly resource: RaftCluster | null;
  /** The folder of a local cluster. Null for any other cluster. */
  readonly folder: string | null;
  /** How clients connect to a local cluster. Null for any other cluster. */
  readonly clients: ClientAccess | null;
  /** What the user can do if nodes do not respond. It is empty if there is no advice. */
  readonly advice: string;
}

/**
 * Finds the cluster and the admin endpoints that the command line selects. @throws CliError if
 * there is no such cluster, or if its endpoints are invalid.
 */
export async function askedOf(context: CommandContext): Promise<Asked> {
  const { command } = context;
  if (isInKubernetes(context)) {
    return await askedInKubernetes(context);
  }
  const given = command.values.get("admin-endpoint");
  const tokenFile = command.values.get("admin-token-file");
  if (given === undefined) {
    if (tokenFile !== undefined) {
      throw usage("--admin-token-file is for --admin-endpoint, which is missing");
    }
    const ownNode = ownNodeFor(context);
    if (ownNode !== null) {
      return await askedFromPod(context, ownNode);
    }
    const cluster = await findCluster(context);
    const advice = awayAdvice(context, cluster);
    const security = localSecurity(context, cluster.tls?.admin);
    const endpoints = await adminEndpoints(cluster);
    return {
      name: cluster.key.name,
      endpoints: endpoints.map((endpoint) => ({ ...endpoint, security })),
      clients: { endpoints: clientUrls(cluster), line: endpointsLine(cluster) },
      resource: cluster.resource,
      folder: cluster.folder,
      advice,
    };
  }
  if (tokenFile === undefined) {
    throw usage(
      "--admin-endpoint needs --admin-token-file: every request to the admin port needs the token",
    );
  }
  const token = await readTokenFile(tokenFile);
  const security = adminSecurity(context);
  const endpoints = parseEndpoints("--admin-endpoint", given).map((address) => ({
    name: address,
    security,
    address,
    peerAddress: null,
    token,
  }));
  return { name: "cluster", endpoints, clients: null, resource: null, folder: null, advice: "" };
}

async function askedFromPod(context: CommandContext, ownNode: OwnNode): Promise<Asked> {
  const access = {
    token: await readTokenFile(ownNode.tokenFile),
    security: adminSecurity(context),
  };
  const options = { deadlineMs: timeoutSeconds(context.command) * 1000, signal: context.signal };
  return {
    name: ownNode.cluster,
    endpoints: await adminsOfCluster(ownNode, access, options),
    clients: null,
    resource: null,
    folder: null,
    advice: "",
  };
}

async function askedInKubernetes(context: CommandContext): Promise<Asked> {
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesNodes } = await import("../clusters/kubernetes-nodes.ts");
  const nodes = await KubernetesNodes.find(context);
  const { resource } = nodes;
  const endpoints = await nodes.admins();
  return {
    name: resource.metadata.name,
    endpoints: endpoints.map((endpoint) => ({
      ...endpoint,
      security: localSecurity(context, endpoint.security),
    })),
    clients: null,
    resource,
    folder: null,
    advice: "",
  };
}

/** @throws CliError if there is no node to ask. */
export function requirePods(asked: Asked): Asked {
  if (asked.endpoints.length === 0) {
    throw new CliError(`the cluster has no pods; ${asked.advice}`, EXIT_CODE.unavailable);
  }
  return asked;
}

export async function readTokenFile(path: string): Promise<string> {
  try {
    return decodeText(await readFile(path)).trim();
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      throw new CliError(`--admin-token-file: no file ${path}`, EXIT_CODE.configuration, {
        cause: error,
      });
    }
    const reason = errorText(error);
    throw new CliError(`--admin-token-file cannot be read: ${reason}`, EXIT_CODE.configuration, {
      cause: error,
    });
  }
}
