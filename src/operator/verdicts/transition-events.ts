import type {
  Condition,
  ConditionType,
  RaftCluster,
  RaftClusterStatus,
  ClusterEvent,
} from "../crd/api-types.ts";
import { copied } from "../crd/reasons.ts";

/** The status conditions whose changes are recorded as events, which `kubectl describe` shows. */
const REPORTED: ReadonlySet<ConditionType> = new Set([
  "Ready",
  "Initialized",
  "Degraded",
  "ScaleBlocked",
  "EvenSize",
  "ZonesBalanced",
  "Paused",
  "Closed",
  "Encrypted",
  "Authenticated",
  "SpecSupported",
  "StorageLimited",
  "RoomToGrow",
  "UsersDeclared",
  "TenantRulesApplied",
  "DeletionProtected",
  "FormatLimited",
  "MembersTooOld",
  "BackupsHealthy",
  "CertificatesLoaded",
]);

/**
 * Status conditions that are a problem when True. A change to Unknown is not reported, because it
 * happens during every start and election.
 */
const BAD_WHEN_TRUE: ReadonlySet<ConditionType> = new Set([
  "Degraded",
  "ScaleBlocked",
  "EvenSize",
  "MembersTooOld",
]);

/**
 * The reasons for not being Ready that follow from a user's request, and therefore cause no
 * warning.
 */
const ASKED_FOR: ReadonlySet<string> = new Set([
  "Deleting",
  "AdmittingClients",
  "RollingUpdate",
  "RolloutQueued",
  "MemberRestarting",
  "MovingMember",
  "AddingMember",
  "PromotingLearner",
  "RemovingMember",
  "ReplacingVolumes",
  "ResizingVolumes",
  "Restoring",
  "Suspended",
]);

/**
 * Matches the reasons of optional status conditions, such as Encrypted, that need human action.
 * They cause a warning event even if the condition is new.
 */
const NEEDS_ACTION =
  /^CanaryFailed$|^Certificate|^FormatLimit|^AuthModeRefused$|^AuthNotEnforced$|^KeyValueOnly$|^AnonymousClients$|^UsersWithoutRaftUser$|^TenantRuleRefused$|^UnknownTenant$|^UsersWithoutStorageLimit$|^MajorityInOneZone$|^HalfInOneZone$|^ProtectionNotEnforced$|^InvalidSchedule$|^BackupsNotSupported$|^BackupFailed$|^Overdue$|^ArchiveBehind$|^TrialRestoreFailed$|^GrowthLimitReached$|^VolumesNotGrowing$/;

/**
 * Returns the events that report the differences between the resource's current status and the next
 * one.
 */
export function statusEvents(
  cluster: RaftCluster,
  next: RaftClusterStatus,
): readonly ClusterEvent[] {
  return [...transitionEvents(cluster, next.conditions ?? []), ...repairEvents(cluster, next)];
}

/**
 * Returns an event for each member that has repaired damaged values since the last status. Most
 * repairs begin and end between two reconciles, so only the members' counters show them.
 */
function repairEvents(
  { status }: RaftCluster,
  { members = [] }: RaftClusterStatus,
): readonly ClusterEvent[] {
  return members.flatMap(({ nodeID, podName, repairedValues = 0 }): readonly ClusterEvent[] => {
    const before = status?.members?.find((member) => member.nodeID === nodeID);
    const count = before === undefined ? 0 : repairedValues - (before.repairedValues ?? 0);
    const message = `${podName} has repaired ${count} damaged ${count === 1 ? "value" : "values"} with copies from other members (${repairedValues} on this volume so far): if this happens again, check its disk`;
    return count > 0
      ? [{ type: "Warning", reason: "ValuesRepaired", action: "Reconcile", message }]
      : [];
  });
}

/**
 * Returns a Kubernetes event if the reason of the status condition DataIntact has changed. A
 * cluster whose data has always been intact gets none.
 */
function damageEvents(before: Condition | undefined, now: Condition): readonly ClusterEvent[] {
  const type = now.status === "True" ? "Normal" : "Warning";
  const message = `DataIntact is ${now.status}: ${now.message}`;
  return now.reason === (before?.reason ?? "NoDamageFound")
    ? []
    : [{ type, reason: copied(now.reason), action: "Reconcile", message }];
}

function restoreEvents(before: Condition | undefined, now: Condition): readonly ClusterEvent[] {
  const { reason, message } = now;
  return reason === "Restoring" && before?.reason !== reason
    ? [{ type: "Normal", reason, action: "Restore", message }]
    : [];
}

/**
 * Returns a Kubernetes event for each of the main status conditions whose value has changed, or
 * that is True for a new reason. A condition that appears for the first time and is not True gets
 * no event, unless somebody has to act.
 */
export function transitionEvents(
  cluster: RaftCluster,
  next: readonly Condition[],
): readonly ClusterEvent[] {
  return next.flatMap((condition): readonly ClusterEvent[] => {
    const before = cluster.status?.conditions?.find(({ type }) => type === condition.type);
    if (condition.type === "DataIntact") {
      return damageEvents(before, condition);
    }
    if (condition.type === "Progressing") {
      return restoreEvents(before, condition);
    }
    const isTrue = condition.status === "True";
    const needsAction = NEEDS_ACTION.test(condition.reason);
    const changed =
      before?.status !== condition.status ||
      ((isTrue || needsAction) && before.reason !== condition.reason);
    const isBad = BAD_WHEN_TRUE.has(condition.type);
    const isNews = isBad
      ? isTrue || before?.status === "True"
      : before !== undefined || isTrue || needsAction;
    if (!REPORTED.has(condition.type) || !changed || !isNews) {
      return [];
    }
    const isWarning =
      (isBad && isTrue) ||
      (condition.type === "Ready" && !isTrue && !ASKED_FOR.has(condition.reason)) ||
      needsAction;
    return [
      {
        type: isWarning ? "Warning" : "Normal",
        reason: copied(condition.reason),
        action: "Reconcile",
        message: `${condition.type} is ${condition.status}: ${condition.message}`,
      },
    ];
  });
}
