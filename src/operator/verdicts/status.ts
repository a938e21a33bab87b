import type { StepFailure } from "./step-failure.ts";
import { judgeConditions, reportConditions } from "./conditions.ts";
import type { Verdicts } from "./judge.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { isDeepStrictEqual } from "node:util";
import type {
  Condition,
  OperationStatus,
  RaftClusterStatus,
  AbandonedStatus,
} from "../crd/api-types.ts";
import { authRecord } from "./auth-mode.ts";
import { bootstrapConfirmed } from "./available.ts";
import { isSuspended } from "../crd/api-types.ts";
import { openMove } from "../members/move.ts";
import { maySkipOrdinals } from "../members/ordinals.ts";
import { replacementRecords } from "../members/replacement-records.ts";
import { nextUpcomingPods } from "../members/upcoming-pods.ts";
import { selectorText } from "../crd/names.ts";
import { keptMetricsKey } from "../crd/metrics-key.ts";
import { assignedPods } from "../members/identity.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { passedRevision } from "../facts/passed-revision.ts";
import { isSuspending } from "./suspended.ts";
import { nextRecord } from "./tls-record.ts";
import type { Transients } from "./transients.ts";
import { storageStatusOf } from "../members/volume-goal.ts";
import { withRecoverableTime } from "../crd/recoverable-time.ts";
import { secretRecords } from "./missing-secrets.ts";

/** The reasons of the conditions whose messages quote why a node is not ready. */
const QUOTING_NODES: ReadonlySet<string> = new Set([
  "MemberRestarting",
  "MembersUnhealthy",
  "NodeNotReady",
  "WaitingForMembers",
]);
const MEASUREMENT = /[\d.]+ (?:ms|s|bytes|entries)\b|index \d+(?: of \d+)?/g;

/**
 * Computes the whole status of a RaftCluster. Decisions that cannot be observed again (clusterID,
 * nextNodeID, image, compaction, the operation in progress) are kept, and everything else is
 * recomputed.
 */
export function computeStatus(
  verdicts: Verdicts,
  context: {
    /** The operator's refused action that the status conditions should report, if any. */
    readonly failure: StepFailure | null;
    readonly image: string | undefined;
    /**
     * The name of the operator that writes the status, or null if there can be only one operator.
     */
    readonly operator: string | null;
    /**
     * The filter that keeps short-lived states out of the status conditions. Without it, they
     * report what is observed at this moment.
     */
    readonly transients?: Transients | undefined;
    /** Why a rolling update cannot restart its next pod yet, as a clause for a message. */
    readonly rollWaits?: string | undefined;
  },
): RaftClusterStatus {
  const { observation, assessment, nowMs } = verdicts;
  const { failure, transients } = context;
  const { cluster, pods } = observation;
  const before = cluster.status ?? {};
  const operation = operationOf(verdicts);
  const { joinTimeout } = before;
  const replacements = replacementRecords(verdicts);
  const upcomingPods = nextUpcomingPods(verdicts);
  const move = openMove(verdicts);
  const tls = nextRecord(observation);
  const auth = authRecord(observation);
  const abandoned = stillAbandoned(observation);
  const { leader, members, quorum } = assessment;
  const formatVersion = leader?.node.formatVersion;
  const passed = passedRevision(observation);
  const storage = storageStatusOf(observation, members);
  const facts = { ...verdicts, failure };
  const judged = failure === null ? verdicts.conditions : judgeConditions(facts);
  const conditions = reportConditions(facts, judged, transients).map((condition) =>
    condition.reason === "RollingUpdate" && context.rollWaits !== undefined
      ? { ...condition, message: `${condition.message}; ${context.rollWaits}` }
      : condition,
  );
  return withRecoverableTime({
    observedGeneration: cluster.metadata.generation,
    phase: phaseOf(verdicts, conditions),
    replicas: pods.length,
    readyReplicas: pods.filter(({ pod }) => pod.ready && !pod.terminating).length,
    selector: selectorText(cluster.metadata.name),
    ...(context.image === undefined ? {} : { image: context.image }),
    ...(before.nodeImages === undefined ? {} : { nodeImages: before.nodeImages }),
    ...(before.clusterID === undefined ? {} : { clusterID: before.clusterID }),
    ...(before.clusterID === undefined && before.bootstrap && { bootstrap: before.bootstrap }),
    ...(formatVersion === undefined ? {} : { formatVersion }),
    ...(passed === undefined ? {} : { passedRevision: passed }),
    ...(before.nextNodeID === undefined ? {} : { nextNodeID: before.nextNodeID }),
    ...(before.compaction === undefined ? {} : { compaction: before.compaction }),
    ...keptMetricsKey(
      observation,
      assignedPods(observation).map(({ node }) => node),
    ),
    ...(tls === undefined ? {} : { tls }),
    ...(auth === undefined ? {} : { auth }),
    ...(storage === undefined ? {} : { storage }),
    ...(before.backup === undefined ? {} : { backup: before.backup }),
    ...(before.archive === undefined ? {} : { archive: before.archive }),
    ...(before.earlierArchives === undefined ? {} : { earlierArchives: before.earlierArchives }),
    ...(leader === null
      ? {}
      : {
          leader: {
            nodeID: String(leader.node.nodeId),
            podName: leader.pod.name,
            term: String(leader.node.term),
          },
        }),
    members,
    quorum,
    ...(operation === null ? {} : { operation }),
    ...(context.operator === null
      ? {}
      : { operator: { name: context.operator, seenAt: rfc3339(nowMs) } }),
    ...(joinTimeout?.generation === cluster.metadata.generation ? { joinTimeout } : {}),
    ...(upcomingPods === undefined ? {} : { upcomingPods }),
    ...(replacements === null ? {} : { replacements }),
    ...(move === null ? {} : { move }),
    ...(before.rollout === undefined ? {} : { rollout: before.rollout }),
    ...(before.recovery === undefined ? {} : { recovery: before.recovery }),
    ...(before.restore === undefined ? {} : { restore: before.restore }),
    ...(before.rotation === undefined ? {} : { rotation: before.rotation }),
    ...secretRecords(observation),
    ...(abandoned === undefined ? {} : { abandoned }),
    ...(maySkipOrdinals(observation) ? { supportsStartOrdinal: true } : {}),
    conditions,
  });
}

/**
 * Returns the bootstrap or membership change in progress with its current phase, or null if there
 * is none or it has just completed.
 */
function operationOf({ observation, assessment, membership }: Verdicts): OperationStatus | null {
  const { operation } = observation.cluster.status ?? {};
  if (operation === undefined) {
    return null;
  }
  if (operation.type === "Bootstrap") {
    return bootstrapConfirmed({ observation, assessment }) ? null : operation;
  }
  const phase = "phase" in membership ? membership.phase : null;
  return phase === null ? operation : { ...operation, phase };
}

function phaseOf(
  facts: Verdicts,
  conditions: readonly Condition[],
): NonNullable<RaftClusterStatus["phase"]> {
  const { cluster, workload } = facts.observation;
  const isTrue = (type: Condition["type"]): boolean =>
    conditions.some((condition) => condition.type === type && condition.status === "True");
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return "Deleting";
  }
  if (isSuspended(cluster.spec)) {
    return isSuspending(facts.observation, facts.nowMs) ? "Suspending" : "Suspended";
  }
  if (isTrue("Degraded")) {
    return "Degraded";
  }
  if (!isTrue("Initialized")) {
    return workload === null ? "Pending" : "Bootstrapping";
  }
  const { kind } = facts.membership;
  if (kind === "act" || kind === "wait") {
    return "Scaling";
  }
  return isTrue("Closed") ? "Closed" : "Running";
}

/**
 * True if the status `next` differs from `before` in a way that is worth a write. Writing an
 * unchanged status would trigger the next reconcile, in an endless loop.
 */
export function differsMaterially(
  before: RaftClusterStatus | undefined,
  next: RaftClusterStatus,
): boolean {
  // An older CRD drops these fields, so their absence alone must not cause a write.
  const {
    formatVersion,
    supportsStartOrdinal,
    certificatesIssued,
    passedRevision: passed,
    ...always
  } = next;
  const storable = {
    ...always,
    ...(before?.formatVersion === undefined || formatVersion === undefined
      ? {}
      : { formatVersion }),
    ...(before?.passedRevision === undefined ? {} : { passedRevision: passed }),
    ...(before?.supportsStartOrdinal && supportsStartOrdinal && { supportsStartOrdinal }),
    ...(before?.certificatesIssued && certificatesIssued && { certificatesIssued }),
  };
  return before === undefined || !isDeepStrictEqual(comparable(before), comparable(storable));
}

/**
 * Returns the status without the parts that do not justify a write: undefined fields, the
 * transition times, which follow from the rest, the operator's heartbeat, which has its own
 * schedule, and the times of the members' last data checks, which can wait for the next heartbeat.
 * So can the use of the volumes, the reasons why members are not ready, and the measurements in
 * them, which differ in every reconcile.
 */
function comparable(status: RaftClusterStatus): unknown {
  const { conditions = [], operator: _seen, storage, ...rest } = status;
  const lasting = conditions.map(({ lastTransitionTime: _time, ...condition }) =>
    QUOTING_NODES.has(condition.reason)
      ? { ...condition, message: condition.message.replaceAll(MEASUREMENT, "") }
      : condition,
  );
  const members = status.members?.map(
    ({ lastScrubTime: _time, notReadyReason: _reason, volume: _use, ...member }) => member,
  );
  const plain: unknown = JSON.parse(
    JSON.stringify({ ...rest, grownTo: storage?.grownTo, members, conditions: lasting }),
  );
  return plain;
}

/**
 * Returns `status.abandoned`, which lists what earlier clusters left behind when they were replaced
 * after losing their quorum, without the volumes that have been deleted since. Returns undefined if
 * no cluster was ever replaced.
 */
function stillAbandoned({
  cluster,
  volumes,
}: Pick<ClusterObservation, "cluster" | "volumes">): AbandonedStatus | undefined {
  const abandoned = cluster.status?.abandoned;
  return (
    abandoned && {
      ...abandoned,
      volumes: abandoned.volumes.filter(({ uid }) => volumes.some((volume) => volume.uid === uid)),
    }
  );
}
