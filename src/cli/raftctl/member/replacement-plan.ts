import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { claimName, podOrdinal } from "../../../operator/crd/names.ts";
import { activeRestore } from "../../../operator/crd/restore.ts";
import type { ObservedPod } from "../../../operator/facts/ask.ts";
import { divergedSentence } from "../../../operator/members/diverged.ts";
import {
  type MembershipView,
  namesOf,
  planFacts,
  type ViewMember,
} from "../../../operator/members/membership-view.ts";
import {
  obstacleToReplacing,
  votersToScrub,
} from "../../../operator/members/replacement-obstacles.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";

export type ReplacementPlan =
  | { readonly kind: "refused"; readonly why: string }
  | {
      readonly kind: "possible";
      readonly steps: readonly string[];
      readonly warnings: readonly string[];
    };

export interface PlanInput {
  readonly resource: RaftCluster;
  readonly answers: readonly NodeAnswer[];
  readonly isLocal: boolean;
  /** Returns the command line that runs these words on the same cluster. */
  readonly commandLine: (words: string) => string;
}

/**
 * Says what the operator would do if it were asked to replace this node now, or why it would not.
 * The decision is made by the operator's own guard, from the nodes' current answers.
 */
export function planReplacement(
  input: PlanInput,
  request: { readonly nodeID: string; readonly acceptsDataLoss: boolean },
): ReplacementPlan {
  const { resource, answers, isLocal } = input;
  const restore = activeRestore(resource);
  if (restore !== null) {
    const why = `a restore is in progress (${restore.message}), and no member is replaced until it has ended`;
    return { kind: "refused", why };
  }
  const observation = {
    cluster: resource,
    pods: answers.map((answer) => podOf(input, answer)),
    workload: null,
    volumes: [],
    orphaned: false,
    authCommand: "",
    securesByDefault: false,
    makesBackups: false,
    setsVolumesAside: isLocal,
    adminToken: null,
  };
  const { view } = planFacts(observation, Date.now());
  if (view === null) {
    const why = `the cluster has no leader that answers, so it cannot change its members: see ${input.commandLine(`status ${resource.metadata.name}`)}`;
    return { kind: "refused", why };
  }
  const member = view.voters.find(({ nodeID }) => nodeID === request.nodeID);
  if (member === undefined) {
    return { kind: "refused", why: `node ${request.nodeID} is not a voter of the cluster` };
  }
  const { acceptsDataLoss } = request;
  const obstacle = obstacleToReplacing(view, { member, cause: "Requested", acceptsDataLoss });
  if (obstacle !== null) {
    const why = view.hasDiverged(member) && !acceptsDataLoss ? divergedSentence(observation) : "";
    return { kind: "refused", why: why || obstacle.message };
  }
  return {
    kind: "possible",
    steps: stepsOf(view, member, input),
    warnings: warningsOf(view, member, acceptsDataLoss),
  };
}

function stepsOf(
  view: MembershipView,
  member: ViewMember,
  { resource, isLocal }: PlanInput,
): readonly string[] {
  const { podName, nodeID, ordinal } = member;
  const scrubbed = votersToScrub(view, member);
  const volume = claimName(resource.metadata.name, ordinal);
  const isRetained = view.spec.storage.retentionPolicy.whenScaled === "Retain";
  return [
    ...(scrubbed.length === 0 ? [] : [`verify all data of ${namesOf(scrubbed)}`]),
    ...(member.node.nodeId === view.leader.nodeId ? ["move leadership to another member"] : []),
    `remove ${podName} (node ${nodeID}) from the cluster`,
    isRetained && isLocal
      ? `stop ${podName}, and keep its folder under another name`
      : `delete ${podName} and its volume ${volume}${isRetained ? ", although whenScaled is Retain" : ""}`,
    ...(view.voters.length > view.spec.replicas && view.volumeChange === null
      ? []
      : [`add a new member on ${podName}, which copies all data from the leader`]),
  ];
}

function warningsOf(
  view: MembershipView,
  member: ViewMember,
  acceptsDataLoss: boolean,
): readonly string[] {
  const unhealthy = view.unhealthyVoters.filter(({ nodeID }) => nodeID !== member.nodeID);
  const warnings: readonly (readonly [boolean, string])[] = [
    [acceptsDataLoss, `whatever only ${member.podName} holds will be lost`],
    [
      member.isHealthy && view.voters.length === 3,
      "until the new member has caught up, the cluster tolerates no other failure",
    ],
    [
      unhealthy.length > 0,
      `the new member is only added once these are healthy or replaced too: ${namesOf(unhealthy)}`,
    ],
    [
      view.operation !== null && view.operation.nodeID !== member.nodeID,
      "another membership change is in progress, and ends first",
    ],
  ];
  return warnings.flatMap(([applies, warning]) => (applies ? [warning] : []));
}

/** Describes a pod by its node's answer alone. The guard needs nothing else from the host. */
function podOf(
  { resource, commandLine }: PlanInput,
  { endpoint, status, problem }: NodeAnswer,
): ObservedPod {
  const { name } = endpoint;
  const cluster = resource.metadata.name;
  return {
    report:
      status === null ? { kind: "unreachable", reason: problem } : { kind: "answered", status },
    pod: {
      ordinal: podOrdinal(cluster, name) ?? -1,
      name,
      uid: name,
      running: status !== null,
      ready: status !== null,
      terminating: false,
      termination: null,
      createdAt: null,
      restarts: 0,
      runsSince: null,
      problem: null,
      machine: null,
      hasBetterMachine: null,
      adminAddress: endpoint.address,
      peerAddress: endpoint.peerAddress ?? "",
      peerFoundAt: null,
      upToDate: true,
      outdatedBy: null,
      rescue: {
        read: commandLine(`member read ${name} --cluster ${cluster}`),
        replace: commandLine(`member replace ${name}`),
      },
    },
  };
}
