import { assertNever } from "../../utils/assert.ts";
import type { AdminApi, AdminCallOptions, AdminTarget } from "../admin/admin-client.ts";
import { AdminError } from "../admin/admin-client.ts";
import type { RaftCluster, ClusterEvent } from "../crd/api-types.ts";
import type { Host } from "../facts/host.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type ActingStep, crashPointName } from "./crash-points.ts";
import type { LeaderStep, NodeTarget } from "../members/intent.ts";
import type { RestoreHost } from "../facts/restore-host.ts";
import { actOnRestore, relayAccess } from "./restore-steps.ts";
import type { Step } from "../plan/step.ts";
import { getsAppUser } from "../crd/access.ts";

export interface ActDependencies {
  readonly host: Host;
  readonly admin: AdminApi;
  readonly restores?: RestoreHost | undefined;
  readonly crashPoint: (name: string) => void;
}

export interface ActRequest {
  readonly observation: ClusterObservation;
  readonly deadlineMs: number;
  /**
   * Deadline of calls that are answered only once a membership change is committed or another node
   * leads.
   */
  readonly leaderDeadlineMs: number;
  /** It is awaited before a cluster without pods gets some. */
  readonly beforeStart?: () => Promise<void>;
  readonly signal: AbortSignal;
}

/**
 * Executes one step (an action that the operator has planned). Every step may be repeated; all
 * decisions are made before. Returns the resource if only its status was written, and null after
 * every other step.
 *
 * @throws HostError, AdminError
 */
export async function act(
  step: ActingStep,
  dependencies: ActDependencies,
  request: ActRequest,
): Promise<RaftCluster | null> {
  dependencies.crashPoint(crashPointName("before", step.kind));
  let written: RaftCluster | null = null;
  if (step.kind === "writeStatus") {
    written = await writeStatus(step, dependencies.host, request);
  } else {
    await execute(step, dependencies, request);
  }
  dependencies.crashPoint(crashPointName("after", step.kind));
  return written;
}

async function writeStatus(
  { status, events }: Pick<Extract<Step, { kind: "writeStatus" }>, "status" | "events">,
  host: Host,
  { observation: { cluster }, signal }: ActRequest,
): Promise<RaftCluster> {
  const written = await host.writeStatus(cluster, status, signal);
  recordEvents(host, cluster, events);
  return written;
}

async function execute(
  step: Exclude<ActingStep, { kind: "writeStatus" }>,
  dependencies: ActDependencies,
  request: ActRequest,
): Promise<void> {
  const { host, admin } = dependencies;
  const { signal, deadlineMs } = request;
  const { cluster } = request.observation;
  switch (step.kind) {
    case "addFinalizer":
      return host.addFinalizer(cluster, signal);
    case "ensure":
      return ensure(step, host, request);
    case "reserveBootstrap":
      // The user comes first, because nothing creates it once the status has recorded the cluster.
      if (getsAppUser(request.observation)) {
        await host.createAppUser?.(cluster, signal);
      }
      await writeStatus(step, host, request);
      return;
    case "recordTls":
    case "adopt":
    case "reserveAddition":
    case "reserveRemoval":
    case "reserveReplacement":
    case "recordVolumeChange":
    case "recordUpcomingPods":
    case "amendOperation":
    case "endOperation":
    case "reserveRecovery":
      await writeStatus(step, host, request);
      return;
    case "recordRollout": {
      await writeStatus(step, host, request);
      const otherwise = "the canary is not the leader yet";
      return tryHandOver({ ...step, otherwise, action: "Rollout" }, dependencies, request);
    }
    case "endRecovery":
      // At the end of a recovery from quorum loss, the old cluster's unreachable pods are deleted
      // before the status records that the recovery is over. Once it does, nothing would retry
      // their deletion.
      for (const pod of step.stale) {
        await host.deletePod(cluster, pod, signal);
      }
      await writeStatus(step, host, request);
      return;
    case "advanceRestore":
      await abandon(step.abandon, host, request);
      for (const pod of step.stale) {
        await host.deletePod(cluster, pod, signal);
      }
      await writeStatus(step, host, request);
      return;
    case "abandonCluster":
      return abandon(step.clusterIds, host, request);
    case "fillRestoreVolume":
    case "clearRestore":
    case "moveRestoredVolume":
      return actOnRestore(step, dependencies.restores, { cluster, signal });
    case "carryAccess": {
      const from = await targetOf(step.from, host, request);
      const to = await targetOf(step.to, host, request);
      return relayAccess(step, { admin, from, to }, { deadlineMs, signal });
    }
    case "bootstrap":
      return admin.bootstrap(await targetOf(step, host, request), step.call, {
        deadlineMs,
        signal,
      });
    case "recover": {
      const earlier = cluster.status?.abandoned?.clusterIDs ?? [];
      for (const clusterId of new Set([...earlier, step.call.abandonedClusterId])) {
        await host.setAbandoned(cluster, { clusterId, isOver: false }, signal);
      }
      const target = await targetOf(step.node, host, request);
      return admin.recover(target, step.call, { deadlineMs, signal });
    }
    case "forgetRecoveryRequest":
      await host.forgetRecoveryRequest(cluster, signal);
      return recordEvents(host, cluster, step.events);
    case "giveUpRecovery": {
      // To cancel a recovery from quorum loss, the operator first tells the member that was chosen
      // to start the new cluster, and only then lets the old cluster serve again. Otherwise a call
      // that starts the new cluster, possibly from another operator, could still arrive, and both
      // clusters would run.
      const target = await targetOf(step.node, host, request);
      await admin.giveUpRecovery(target, step.call, { deadlineMs, signal });
      const clusterId = step.call.abandonedClusterId;
      await host.setAbandoned(cluster, { clusterId, isOver: true }, signal);
      await writeStatus(step, host, request);
      return;
    }
    case "clearWrongAbandonment":
      if (await host.clearWrongAbandonment(cluster, step.clusterId, signal)) {
        host.recordEvent(cluster, {
          type: "Warning",
          reason: "AbandonmentCleared",
          action: "Recover",
          message: `cluster ${step.clusterId} was listed as abandoned although no recovery is in progress: the entry was removed, and the members serve again`,
        });
      }
      return;
    case "join":
      return admin.join(await targetOf(step.node, host, request), step.call, {
        deadlineMs,
        signal,
      });
    case "addLearnerNode":
    case "addNode":
    case "removeNode":
    case "transferLeadership":
      return callLeader(step, dependencies, request);
    case "deletePod":
      return deletePod(step, dependencies, request);
    case "restartNode":
      await admin.restart(await targetOf(step.node, host, request), { deadlineMs, signal });
      return recordEvents(host, cluster, [
        {
          type: "Normal",
          reason: "RestartingNode",
          action: "RestartNode",
          message: `restarting ${step.node.podName} in its container: ${step.because}`,
        },
      ]);
    case "setCounted":
      for (const pod of step.pods) {
        await host.setCounted?.(cluster, pod, signal);
      }
      return;
    case "deleteWorkload":
      return host.deleteWorkload(cluster, signal);
    case "startScrub":
      await Promise.all(
        step.scrubs.map(async ({ node, id }) =>
          admin.startScrub(await targetOf(node, host, request), id, { deadlineMs, signal }),
        ),
      );
      return;
    case "discardVolume":
    case "deleteVolume":
      recordEvents(host, cluster, [
        {
          type: "Normal",
          reason: "DeletingVolume",
          action: "DeleteVolume",
          message: `${step.kind === "discardVolume" ? "giving up" : "deleting"} ${step.name}: ${step.because}`,
        },
      ]);
      return step.kind === "discardVolume"
        ? host.discardVolume(cluster, step, signal)
        : host.deleteVolume(cluster, { ordinal: step.ordinal, uid: step.uid }, signal);
    case "resizeVolume":
      await host.resizeVolume(cluster, step, signal);
      return recordEvents(host, cluster, [
        {
          type: "Normal",
          reason: "ResizingVolume",
          action: "ResizeVolume",
          message: `${step.name} now requests ${step.size}`,
        },
      ]);
    case "removeFinalizer":
      return host.removeFinalizer(cluster, signal);
    default:
      return assertNever(step);
  }
}

/**
 * Creates or updates the StatefulSet and the cluster's other objects. Before the StatefulSet
 * shrinks, the resource's status is written back unchanged, which fails if another operator has
 * written it in the meantime. That operator may have added a member on the last pod without
 * changing the StatefulSet's size, and shrinking would stop that member.
 */
async function ensure(
  { workload, observedSize, observedVersion }: Extract<Step, { kind: "ensure" }>,
  host: Host,
  { observation, beforeStart, signal }: ActRequest,
): Promise<void> {
  const { cluster } = observation;
  if (observedSize === 0 && workload.size > 0) {
    await beforeStart?.();
  }
  const shrinks =
    workload.size < (observedSize ?? 0) ||
    (workload.firstOrdinal ?? 0) > (observation.workload?.firstOrdinal ?? 0);
  if (cluster.status !== undefined && shrinks) {
    await host.writeStatus(cluster, cluster.status, signal);
  }
  const creation = observedSize === null && beforeStart && { beforeCreation: beforeStart };
  return host.ensure(cluster, { ...workload, observedSize, observedVersion, ...creation }, signal);
}

async function abandon(
  clusterIds: readonly string[],
  host: Host,
  { observation, signal }: ActRequest,
): Promise<void> {
  for (const clusterId of clusterIds) {
    await host.setAbandoned(observation.cluster, { clusterId, isOver: false }, signal);
  }
}

function recordEvents(host: Host, cluster: RaftCluster, events: readonly ClusterEvent[]): void {
  for (const event of events) {
    host.recordEvent(cluster, event);
  }
}

async function targetOf(
  { podName, adminAddress }: NodeTarget,
  host: Host,
  request: ActRequest,
): Promise<AdminTarget> {
  const { adminToken: token } = await host.sharedFiles(request.observation.cluster, request.signal);
  if (token === null) {
    throw new AdminError(`cannot call ${podName}: the cluster's admin token does not exist`, {
      code: "UNREACHABLE",
      address: adminAddress,
    });
  }
  const { pods } = request.observation;
  const security = pods.find(({ pod }) => pod.adminAddress === adminAddress)?.security;
  return { address: adminAddress, token, ...(security === undefined ? {} : { security }) };
}

/** Asks the leader to propose a ConfChange, or to transfer its leadership. */
async function callLeader(
  step: LeaderStep,
  { host, admin }: ActDependencies,
  request: ActRequest,
): Promise<void> {
  const target = await targetOf(step.leader, host, request);
  const options: AdminCallOptions = {
    deadlineMs: request.leaderDeadlineMs,
    signal: request.signal,
  };
  recordEvents(host, request.observation.cluster, [step.event]);
  switch (step.kind) {
    case "addLearnerNode":
      return admin.addLearnerNode(target, step.call, options);
    case "addNode":
      return admin.addNode(target, step.call, options);
    case "removeNode":
      return admin.removeNode(target, step.call, options);
    case "transferLeadership":
      return admin.transferLeadership(target, step.call, options);
    default:
      return assertNever(step);
  }
}

/** Transfers the leadership if a step asks for that. A failure only causes a warning event. */
async function tryHandOver(
  {
    handOver,
    otherwise,
    action,
  }: { readonly handOver: LeaderStep | null; readonly otherwise: string; readonly action: string },
  dependencies: ActDependencies,
  request: ActRequest,
): Promise<void> {
  if (handOver === null) {
    return;
  }
  try {
    await callLeader(handOver, dependencies, request);
  } catch (error) {
    request.signal.throwIfAborted();
    if (!(error instanceof AdminError)) {
      throw error;
    }
    dependencies.host.recordEvent(request.observation.cluster, {
      type: "Warning",
      reason: "LeadershipNotTransferred",
      action,
      message: `${otherwise}: ${error.message}`,
    });
  }
}

async function deletePod(
  step: Extract<Step, { kind: "deletePod" }>,
  dependencies: ActDependencies,
  request: ActRequest,
): Promise<void> {
  const { host } = dependencies;
  const { cluster } = request.observation;
  const otherwise = `${step.podName} is still the leader while its pod is replaced, and transfers leadership when it stops`;
  await tryHandOver({ ...step, otherwise, action: "DeletePod" }, dependencies, request);
  const { ordinal, uid, evict } = step;
  await host.deletePod(cluster, { ordinal, uid, evict }, request.signal);
  // The Kubernetes event about replacing the pod is only recorded after the pod was deleted,
  // because the disruption budget may refuse the eviction for now.
  recordEvents(host, cluster, [
    {
      type: "Normal",
      reason: step.reason,
      action: "DeletePod",
      message: `replacing ${step.podName}: ${step.because}`,
    },
  ]);
}
