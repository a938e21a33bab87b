/**
 * A restore in place keeps the present users, roles and fences. The operator passes them from an
 * old member to the node on the new volume before it asks the owner, again when they change, and a
 * last time when the old members have stopped. Only the nodes' statuses decide whether that is due,
 * so it also happens if an outdated CRD drops `status.restore.access`.
 */
import type { RestoreAccessStatus, RestoreStatus } from "../crd/api-types.ts";
import { isBackupOf } from "../crd/restore.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { NodeStatus } from "../admin/admin-client.ts";
import type { PodObservation } from "../facts/host.ts";
import type { NodeCarriedAccess } from "../admin/node-access.ts";
import { type AssignedPod, leaderOf } from "../members/identity.ts";
import type { RestoreDecision, RestoreFacts } from "./restore-decision.ts";

/** Users that change all the time are read no more often than this before the switch. */
const REFRESH_MS = 2000;
/** How long the last check waits for a member that has just stopped responding. */
const SILENCE_MAX_MS = 30_000;

/** The pod on the new volume, which has responded. */
export interface NewPod {
  readonly pod: PodObservation;
  readonly node: Extract<NodeStatus, { state: "Unassigned" }>;
}

export function newPodOf({ observation, restore }: RestoreFacts): NewPod | null {
  const seen = observation.pods.find(({ pod }) => pod.ordinal === restore.ordinal);
  return seen?.report.kind === "answered" && seen.report.status.state === "Unassigned"
    ? { pod: seen.pod, node: seen.report.status }
    : null;
}

/** Returns the step that carries the access over, if the new volume has none or an older one. */
export function carryStep(facts: RestoreFacts, { pod, node }: NewPod): RestoreDecision | null {
  const { restore, request } = facts;
  const { carriedAccess: carried } = node;
  const source = sourceOf(facts);
  const access = source?.node.access;
  if (!carried || !source || !access || access.appliedIndex < carried.appliedIndex) {
    return null;
  }
  const choices = {
    // A later reading of the same cluster is never older than one that was current.
    isCurrent: carried.choices.isCurrent || isCurrent(facts, source),
    isOwnBackup: isBackupOf(restore, restore.replacedClusterID),
    // The owner has confirmed the choice that the plan has shown.
    usersFromBackup:
      carried.version === "" ? request?.usersFromBackup === true : carried.choices.usersFromBackup,
  };
  if (access.version === carried.version && choices.isCurrent === carried.choices.isCurrent) {
    return null;
  }
  const step = {
    kind: "carryAccess",
    from: { podName: source.pod.name, adminAddress: source.pod.adminAddress },
    to: { podName: pod.name, adminAddress: pod.adminAddress },
    storeId: node.storeId,
    pageBytesMax: carried.pageBytesMax,
    choices,
  } as const;
  return { kind: "step", step };
}

/** Keeps the new volume and the status up to date while the restore waits for its owner. */
export function refreshAccess(facts: RestoreFacts, fresh: NewPod): RestoreDecision | null {
  const { restore, nowMs } = facts;
  if (restore.access === undefined) {
    return null;
  }
  const changes = accessChanges(facts, fresh);
  if (changes.access !== restore.access) {
    return { kind: "record", fields: { restore: { ...restore, ...changes } }, events: [] };
  }
  return nowMs - Date.parse(restore.access.readAt ?? "") < REFRESH_MS
    ? null
    : carryStep(facts, fresh);
}

/** Returns the fields of the status that say what the new volume has. Unchanged ones are reused. */
export function accessChanges(
  facts: RestoreFacts,
  { node }: NewPod,
): Pick<RestoreStatus, "access" | "report"> {
  const { access, report } = facts.restore;
  if (report === undefined || report.stateMachine !== undefined) {
    return {};
  }
  const { carriedAccess: carried } = node;
  if (carried === undefined || carried.version === "") {
    return { access: access?.state === "NotRead" ? access : { state: "NotRead" } };
  }
  const { accessWarnings = 0, ...rest } = report;
  return {
    access: isRecorded(access, carried) ? access : recordOf(facts, carried),
    report: { ...rest, disabledUsers: [], warnings: report.warnings.slice(accessWarnings) },
  };
}

function isRecorded(
  access: RestoreAccessStatus | undefined,
  { version, choices }: NodeCarriedAccess,
): access is RestoreAccessStatus {
  return access?.version === version && access.isCurrent === choices.isCurrent;
}

function recordOf(facts: RestoreFacts, carried: NodeCarriedAccess): RestoreAccessStatus {
  const podName = sourceOf(facts)?.pod.name ?? facts.restore.access?.podName;
  return {
    state: "Carried",
    ...(podName === undefined ? {} : { podName }),
    readAt: rfc3339(facts.nowMs),
    version: carried.version,
    isCurrent: carried.choices.isCurrent,
    differences: carried.differences,
  };
}

export type LastCheck =
  | { readonly kind: "pending"; readonly decision: RestoreDecision | null }
  | { readonly kind: "done"; readonly changes: Partial<RestoreStatus>; readonly warning?: string };

/** Checks the access for the last time. Call it once no old member that responds is serving. */
export function lastCheck(facts: RestoreFacts): LastCheck {
  const { restore, request, nowMs } = facts;
  const { access } = restore;
  if (restore.report?.stateMachine !== undefined || access?.isFinal === true) {
    return { kind: "done", changes: {} };
  }
  const fresh = newPodOf(facts);
  if (fresh === null || fresh.node.isCheckingRestore === true) {
    return pending(facts, { message: "waiting for the pod of the new volume" });
  }
  const members = readableMembers(facts);
  const { podName = "", readAt } = access ?? {};
  const isSilent = podName !== "" && !members.some(({ pod }) => pod.name === podName);
  // A member may still acknowledge the batch that it was applying when it was told to stop.
  const isAwaited =
    (isSilent && request?.down?.includes(podName) !== true) ||
    members.some(({ node }) => node.access?.isFrozen === false);
  const silentSince = access?.silentSince ?? (access ? rfc3339(nowMs) : restore.since);
  if (isAwaited && nowMs - Date.parse(silentSince) < SILENCE_MAX_MS) {
    const message = "waiting for the old members, to read their users and fences a last time";
    return pending(facts, { message, ...(access && { access: { ...access, silentSince } }) });
  }
  const decision = carryStep(facts, fresh);
  if (decision !== null) {
    return { kind: "pending", decision };
  }
  const changes = accessChanges(facts, fresh);
  const { silentSince: _over, ...final } = changes.access ?? { state: "NotRead" };
  return {
    kind: "done",
    changes: { ...changes, access: { ...final, isFinal: true } },
    ...(isSilent && {
      warning: `${podName} did not respond at the switch, so changes to users and fences after ${readAt} may be missing`,
    }),
  };
}

function pending(
  { restore }: RestoreFacts,
  changes: Pick<RestoreStatus, "message" | "access">,
): LastCheck {
  const isKnown =
    changes.message === restore.message &&
    (changes.access === undefined || restore.access?.silentSince !== undefined);
  const fields = { restore: { ...restore, ...changes } };
  return { kind: "pending", decision: isKnown ? null : { kind: "record", fields, events: [] } };
}

/** Unlike `assignedPods`, this includes the members after their cluster has been abandoned. */
function oldMembers({ observation, restore }: RestoreFacts): readonly AssignedPod[] {
  return observation.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" &&
    report.status.state === "Assigned" &&
    report.status.clusterId === restore.replacedClusterID
      ? [{ pod, node: report.status }]
      : [],
  );
}

function readableMembers(facts: RestoreFacts): readonly AssignedPod[] {
  return oldMembers(facts).filter(({ node }) => node.access !== undefined);
}

/** A member that has stopped, or has missed an election, may still call itself the leader. */
function leaderAmong(members: readonly AssignedPod[]): AssignedPod | null {
  const leader = leaderOf(members.filter(({ node }) => node.ready && !node.access?.isFrozen));
  return members.every(({ node }) => node.term <= (leader?.node.term ?? 0)) ? leader : null;
}

/** Returns the leader, or else the member that has applied the most entries. */
function sourceOf(facts: RestoreFacts): AssignedPod | null {
  const members = readableMembers(facts);
  const indexOf = ({ node }: AssignedPod): number => node.access?.appliedIndex ?? 0;
  return (
    leaderAmong(members) ??
    members.toSorted((one, other) => indexOf(other) - indexOf(one))[0] ??
    null
  );
}

/** Whoever has acknowledged a change has applied it, so all members together miss none. */
function isCurrent(facts: RestoreFacts, source: AssignedPod): boolean {
  const members = readableMembers(facts);
  const responds = (id: number): boolean => members.some(({ node }) => node.nodeId === id);
  return (
    leaderAmong(members) !== null || source.node.members.every(({ nodeId }) => responds(nodeId))
  );
}
