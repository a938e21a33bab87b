import { isDeepStrictEqual } from "node:util";
import type {
  ClusterEvent,
  RaftClusterStatus,
  RestorePhase,
  RestoreStatus,
} from "../crd/api-types.ts";
import type { EventReason } from "../crd/reasons.ts";
import type { RestoreRequest } from "../crd/restore.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { PodRemoval } from "../facts/host.ts";
import type { RestoreObservation } from "../facts/restore-host.ts";
import type { PlanFacts } from "../members/membership-view.ts";
import type { Step } from "./step.ts";

export interface RestoreInputs extends PlanFacts {
  readonly image: string;
  readonly newClusterId: string;
  /** Why the host has just refused to fill the new volume for good, or null. */
  readonly refusal: string | null;
}

export interface RestoreFacts extends RestoreInputs {
  readonly restore: RestoreStatus;
  /** The request for this restore, or null if it has been withdrawn. */
  readonly request: RestoreRequest | null;
  readonly seen: RestoreObservation;
}

/** A change of the status, which records each decision of a restore before anything follows it. */
export interface RestoreRecord {
  readonly kind: "record";
  readonly fields: Pick<
    RaftClusterStatus,
    "clusterID" | "nextNodeID" | "operation" | "members" | "abandoned" | "compaction" | "metricsKey"
  > & { readonly restore: RestoreStatus };
  readonly events: readonly ClusterEvent[];
  /** The clusters that must be listed as abandoned before the status is written. */
  readonly abandon?: readonly string[];
  /** The pods that must be deleted before the status is written. */
  readonly stale?: readonly PodRemoval[];
}

export type RestoreDecision = RestoreRecord | { readonly kind: "step"; readonly step: Step };

const EVENTS: Partial<Record<RestorePhase, readonly [ClusterEvent["type"], EventReason]>> = {
  Restoring: ["Normal", "Restoring"],
  Stopping: ["Warning", "ReplacingCluster"],
  Complete: ["Normal", "Restored"],
  Cancelled: ["Normal", "RestoreCancelled"],
  Failed: ["Warning", "RestoreFailed"],
};

export function enter(
  { restore: before, nowMs }: Pick<RestoreFacts, "restore" | "nowMs">,
  phase: RestorePhase,
  changes: Partial<RestoreStatus> & Pick<RestoreStatus, "message">,
): RestoreRecord {
  const restore = { ...before, unreachable: [], ...changes, phase, since: rfc3339(nowMs) };
  const event = EVENTS[phase];
  const { message } = restore;
  return {
    kind: "record",
    fields: { restore },
    events:
      event === undefined ? [] : [{ type: event[0], reason: event[1], action: "Restore", message }],
  };
}

/** Stays in the phase, and records what it waits for unless the status says so already. */
export function waitWith(
  { restore }: RestoreFacts,
  message: string,
  unreachable: readonly string[] = [],
): RestoreRecord | null {
  return restore.message === message && isDeepStrictEqual(restore.unreachable ?? [], unreachable)
    ? null
    : { kind: "record", fields: { restore: { ...restore, message, unreachable } }, events: [] };
}

export function hasLasted({ restore, nowMs }: RestoreFacts, limitMs: number): boolean {
  return nowMs - Date.parse(restore.since) >= limitMs;
}
