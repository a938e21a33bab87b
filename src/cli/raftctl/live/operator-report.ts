import type { Condition, ConditionType, RaftCluster } from "../../../operator/crd/api-types.ts";
import { transitionEvents } from "../../../operator/verdicts/transition-events.ts";
import type { Change, LiveCondition } from "./live-state.ts";

/**
 * For each type of RaftCluster status condition, the status that needs no attention. Null means
 * that any status is fine.
 */
const CALM: Readonly<Record<ConditionType, Condition["status"] | null>> = {
  Ready: "True",
  Available: "True",
  Initialized: "True",
  Progressing: null,
  Degraded: "False",
  ScaleBlocked: "False",
  EvenSize: "False",
  UpToDate: "True",
  ZonesBalanced: "True",
  StorageLimited: "True",
  RoomToGrow: "True",
  CertificatesLoaded: "True",
  Paused: "False",
  Reconciling: "False",
  Stalled: "False",
  Closed: "False",
  DataIntact: "True",
  Encrypted: null,
  Authenticated: null,
  SpecSupported: "True",
  UsersDeclared: "True",
  TenantRulesApplied: "True",
  DeletionProtected: "True",
  FormatLimited: "True",
  MembersTooOld: "False",
  CredentialsRotated: "True",
  BackupsHealthy: null,
};

/**
 * The `reason` values that need attention, for RaftCluster status conditions whose True or False
 * alone does not show whether anything is wrong.
 */
const CONCERNS: ReadonlySet<string> = new Set([
  "CertificateProblem",
  "AuthModeRefused",
  "AuthNotEnforced",
  "AnonymousClients",
  "NoBackup",
  "BackupFailed",
  "Overdue",
  "ArchiveBehind",
  "TrialRestoreFailed",
  "InvalidSchedule",
  "BackupsNotSupported",
]);

/** If one of these conditions needs attention, something is broken. */
const SERIOUS: ReadonlySet<ConditionType> = new Set([
  "Available",
  "Degraded",
  "Stalled",
  "DataIntact",
  "CertificatesLoaded",
  "MembersTooOld",
  "BackupsHealthy",
]);

export function conditionsOf({ status }: RaftCluster): readonly LiveCondition[] {
  return (status?.conditions ?? []).map(
    ({ type, status, reason, message, lastTransitionTime }) => ({
      type,
      status,
      reason,
      message,
      since: lastTransitionTime,
      concern: concernOf({ type, status, reason }),
    }),
  );
}

function concernOf({
  type,
  status,
  reason,
}: Pick<Condition, "type" | "status" | "reason">): LiveCondition["concern"] {
  if (!CONCERNS.has(reason) && (CALM[type] === null || status === CALM[type])) {
    return null;
  }
  return SERIOUS.has(type) && status !== "Unknown" ? "problem" : "notice";
}

/**
 * Derives from a RaftCluster's status conditions the events that the operator would have reported.
 * It is used where no Kubernetes events are available, for example for a cluster on this machine.
 */
export function reportsOf(cluster: RaftCluster): readonly Change[] {
  const { conditions = [], ...rest } = cluster.status ?? {};
  const before = { ...cluster, status: rest };
  return conditions.flatMap((condition) =>
    transitionEvents(before, [condition]).map(({ type, message }) => ({
      id: `${condition.type} ${condition.lastTransitionTime} ${condition.reason}`,
      unixMs: Date.parse(condition.lastTransitionTime),
      subject: "operator",
      text: message,
      isWarning: type === "Warning",
    })),
  );
}
