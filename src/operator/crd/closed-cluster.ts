import { listAt, textAt } from "../../utils/json.ts";
import type { RaftCluster } from "./api-types.ts";

/**
 * Why a mirror has closed a whole cluster to its clients. A target receives a copy, and a fenced
 * cluster is the source of a copy that is being promoted, or has been.
 */
export type ClosedAs = "target" | "fenced";

/** The reasons of the condition Closed while a cluster is closed, and afterwards. */
export const CLOSED_REASONS = {
  target: { closed: "MirrorTarget", opened: "TargetOpened" },
  fenced: { closed: "Fenced", opened: "FenceLifted" },
} as const;

/** Each text completes a sentence such as "the cluster is". */
export const CLOSED_TEXTS: Readonly<Record<ClosedAs, string>> = {
  target: "closed to clients until its mirror is promoted",
  fenced: "closed to clients, because a mirror has fenced it",
};

export const BACKUPS_WAIT: string = `backups wait, because the cluster is ${CLOSED_TEXTS.target}`;

function closedCondition(cluster: unknown): unknown {
  return listAt(cluster, "status", "conditions").find((one) => textAt(one, "type") === "Closed");
}

/** Returns why a RaftCluster is closed according to its status, or null if it is open. */
export function closedAs(cluster: unknown): ClosedAs | null {
  const reason = textAt(closedCondition(cluster), "reason");
  return (["target", "fenced"] as const).find((as) => CLOSED_REASONS[as].closed === reason) ?? null;
}

/** Returns true if the cluster is a mirror's target, or was one when it was last closed. */
export function wasMirrorTarget(cluster: RaftCluster): boolean {
  const reason = textAt(closedCondition(cluster), "reason");
  return Object.values(CLOSED_REASONS.target).some((one) => one === reason);
}

/** Returns true if the cluster makes no backups until its mirror is promoted. */
export function backupsWait(cluster: RaftCluster, closed = closedAs(cluster)): boolean {
  return closed === "target" && cluster.spec.backup?.whileStandby !== true;
}

/** Returns a text that changes whenever a RaftCluster is closed or opened; null if it never was. */
export function closureVersion(cluster: unknown): string | null {
  const condition = closedCondition(cluster);
  return condition === undefined
    ? null
    : `${textAt(condition, "reason")} ${textAt(condition, "lastTransitionTime")}`;
}

/**
 * Whether a gap of the continuous backup began before the cluster was opened as a mirror's target.
 * Such a gap is expected, because nothing is archived while a mirror fills the cluster.
 */
export function isGapOfMirror(cluster: unknown, gap: unknown): boolean {
  const condition = closedCondition(cluster);
  const openedMs = Date.parse(textAt(condition, "lastTransitionTime") ?? "");
  return (
    textAt(condition, "reason") === CLOSED_REASONS.target.opened &&
    Date.parse(textAt(gap, "from") ?? "") <= openedMs
  );
}
