import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { EtcdError } from "../../../etcd-client/etcd-error.ts";
import { CLIENT } from "../../../gen/methods.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import {
  callUnary,
  type ChannelSecurity,
  isCallError,
  openChannel,
  tokenMetadata,
} from "../../../grpc/unary-client.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { isSuspended } from "../../../operator/crd/api-types.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { activeRestore } from "../../../operator/crd/restore.ts";
import { readToken } from "../../../operator/local-host/local-host.ts";
import { isRunning } from "../../../operator/local-host/process-identity.ts";
import { KvClient } from "../../../etcd-client/kv-client.ts";
import {
  adminEndpoints,
  clientEndpoints,
  clientUrls,
  readCluster,
} from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { closedAs } from "../../../operator/crd/closed-cluster.ts";
import { askNodes } from "../status/node-answers.ts";
import { conditionStatus } from "./local-get.ts";
import { isModuleInForce } from "./local-module.ts";

const LOOK_EVERY_MS = 200;
const WRITE_MAX_MS = 2000;

export interface ReadyRequest {
  readonly root: string;
  readonly key: ClusterKey;
  readonly signal: AbortSignal;
  /**
   * Called when the cluster is only partly ready: some members serve clients, but others are
   * missing or a volume is full. It is called again whenever that state changes.
   */
  readonly partly?: (sentence: string, endpoints: readonly string[]) => void;
}

/**
 * Waits until every member has accepted a write, or is ready but closed by a mirror, or until the
 * cluster is suspended. Returns the cluster, or null if it is deleted meanwhile. Rejects with the
 * signal's reason.
 */
export async function untilReady(request: ReadyRequest): Promise<LocalCluster | null> {
  const { root, key, signal, partly } = request;
  let reported: string | null = null;
  let hasReportedFull = false;
  for (;;) {
    const cluster = await readCluster(root, key);
    if (cluster === null) {
      return null;
    }
    if (isAsleep(cluster) || (await isReadyButClosed(cluster, signal))) {
      return cluster;
    }
    const sentence = servingSentence(cluster.resource);
    if (isFull(cluster.resource) && areAllThere(cluster) && !hasReportedFull) {
      // A volume is full, so the cluster accepts no write and will not become ready until the user
      // frees space. Report its client endpoints now, because the user needs them to delete data.
      hasReportedFull = true;
      partly?.("serving only reads and deletions, because a volume is full", clientUrls(cluster));
    }
    if (sentence !== null && sentence !== reported) {
      const writable = await writableUrls(cluster, signal);
      const isComplete = writable.length === clientEndpoints(cluster).length;
      if (
        sentence === READY &&
        areAllThere(cluster) &&
        isComplete &&
        (await isModuleInForce(cluster, signal))
      ) {
        return cluster;
      }
      if (sentence !== READY && writable.length > 0) {
        reported = sentence;
        partly?.(sentence, writable);
      }
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
}

/** Returns true if the cluster's manifest suspends it and all its node processes have stopped. */
export function isAsleep({ resource: { metadata, spec, status }, state }: LocalCluster): boolean {
  const isObserved = status?.observedGeneration === metadata.generation;
  return isSuspended(spec) && isObserved && state.pods.length === 0;
}

/** A closed cluster accepts no trial write, so its members are asked whether they are ready. */
async function isReadyButClosed(cluster: LocalCluster, signal: AbortSignal): Promise<boolean> {
  const { resource, tls } = cluster;
  if (closedAs(resource) === null || servingSentence(resource) !== READY || !areAllThere(cluster)) {
    return false;
  }
  const endpoints = (await adminEndpoints(cluster)).map((one) => ({
    ...one,
    security: tls?.admin ?? null,
  }));
  const answers = await askNodes(endpoints, { deadlineMs: WRITE_MAX_MS, signal });
  return answers.every(
    ({ status }) => status?.state === "Assigned" && status.ready && status.closedAs !== undefined,
  );
}

function isFull({ status }: RaftCluster): boolean {
  return status?.conditions?.find(({ type }) => type === "Degraded")?.reason === "VolumesFull";
}

const READY = "ready";

/**
 * Returns a short status text about whether the cluster serves clients, for example "ready" or
 * "serving with 2 of 3 members". Returns null if there is nothing to announce yet: no member serves
 * clients, or all members exist but the cluster is not yet Ready or is still setting up TLS.
 */
export function servingSentence(resource: RaftCluster): string | null {
  if (activeRestore(resource)?.phase === "Prepared") {
    return "serving, but a restore waits: run restore with --continue or --cancel";
  }
  if (conditionStatus(resource, "Ready") === "True") {
    const encrypted = resource.status?.conditions?.find(({ type }) => type === "Encrypted");
    switch (encrypted?.reason) {
      case "CertificateProblem":
        return `serving, but not as spec.tls asks (${encrypted.message})`;
      case "Starting":
      case "Changing":
        return null;
      default:
        return READY;
    }
  }
  const voters = resource.status?.quorum?.voters ?? 0;
  const { replicas } = resource.spec;
  return conditionStatus(resource, "Available") === "True" && voters < replicas
    ? `serving with ${voters} of ${replicas} members`
    : null;
}

/**
 * Returns true if the processes of all members are running. The processes are checked directly,
 * because until the next reconcile the RaftCluster's status still dates from the last time that the
 * cluster ran.
 */
function areAllThere({ resource: { metadata, spec, status }, state }: LocalCluster): boolean {
  return (
    status?.observedGeneration === metadata.generation &&
    state.pods.length === spec.replicas &&
    state.pods.every(
      ({ process, template }) =>
        process !== null &&
        isRunning(process) &&
        (status.tls === undefined || template.hasCertificates === true),
    )
  );
}

/** Tries a write on each member, and returns the URLs of the members that accept it. */
async function writableUrls(
  cluster: LocalCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const write = cluster.state.stateMachine === undefined ? writeNothing : openSession;
  const security = cluster.tls?.client ?? null;
  const token = (await readToken(cluster.folder)) ?? undefined;
  const taken = await Promise.all(
    clientEndpoints(cluster).map((endpoint) => write(endpoint, { security, token, signal })),
  );
  return clientUrls(cluster).filter((_url, index) => taken[index] === true);
}

interface Access {
  readonly security: ChannelSecurity | null;
  readonly token: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Returns true if the member accepts a trial put that changes neither data nor revision. A put is
 * used as the readiness probe because it needs both a quorum and free space on every member's
 * volume, whereas a delete succeeds even when a volume is full.
 */
async function writeNothing(endpoint: string, access: Access): Promise<boolean> {
  const client = new KvClient({ endpoints: [endpoint], timeoutMs: WRITE_MAX_MS, ...access });
  try {
    await client.tryPut(Buffer.from(`raftctl/nobody/${randomUUID()}`));
    return true;
  } catch (error) {
    access.signal.throwIfAborted();
    if (error instanceof EtcdError) {
      return false;
    }
    throw error;
  }
}

/**
 * Tests whether a member that runs a custom state machine is ready, by opening a client session.
 * State machines that manage their own storage do not support sessions. Their UNIMPLEMENTED error
 * counts as ready too, because it shows that the member responds.
 */
async function openSession(
  endpoint: string,
  { security, token, signal }: Access,
): Promise<boolean> {
  const channel = openChannel(endpoint, { isShared: true, security });
  const deadline = Date.now() + WRITE_MAX_MS;
  try {
    const metadata = token === undefined ? {} : { metadata: tokenMetadata(token) };
    const call = { method: CLIENT.OpenSession, request: {}, deadline, signal, ...metadata };
    await callUnary(channel, call);
    return true;
  } catch (error) {
    signal.throwIfAborted();
    if (isCallError(error)) {
      return error.code === RPC_CODE.UNIMPLEMENTED;
    }
    throw error;
  } finally {
    channel.close();
  }
}
