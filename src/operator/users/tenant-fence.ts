/**
 * The fence of a tenant that has moved away is part of its cluster's data, so a restore can lose
 * it. The RaftUser's status therefore has a record of it, from which the operator raises it again.
 */
import { isDeepStrictEqual } from "node:util";
import type { TenantFence } from "../admin/user-admin.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { ReachedFacts, UserVerdict } from "./judge-user.ts";
import { keyPrefixOf, type RecordedFence } from "./raft-user.ts";
import { isStandby } from "./user-facts.ts";
import type { UserStep } from "./user-step.ts";

/** What one reconcile has already tried. */
export interface TriedFence {
  /** An outdated CRD drops the record, which must not be written again and again. */
  readonly recordedFence?: { readonly fence: RecordedFence | null };
  readonly fenceRefusal?: string;
}

/** Returns the step that is due for the tenant's fence. It needs neither Secrets nor admission. */
export function planFence(facts: ReachedFacts, tried: TriedFence): UserStep | null {
  const { target, stored } = facts.leader;
  const fence = recordedFenceOf(facts);
  const known = tried.recordedFence ?? { fence: facts.user.status?.fence ?? null };
  if (!isDeepStrictEqual(fence, known.fence)) {
    return { kind: "recordFence", fence };
  }
  const lost = lostFence(facts);
  const keyPrefix = keyPrefixOf(facts.user);
  return lost === null || stored.keyPrefix !== keyPrefix || tried.fenceRefusal !== undefined
    ? null
    : { kind: "raiseFence", target, keyPrefix, ...lost };
}

export function whyFenceIsMissing(facts: ReachedFacts, tried: TriedFence): UserVerdict | null {
  return lostFence(facts) === null
    ? null
    : {
        reason: "Refused",
        message: `the user cannot log in, because its tenant has moved away, and the restored cluster refuses to fence it again (${tried.fenceRefusal}): upgrade the cluster, or delete this RaftUser`,
      };
}

/** Returns the next value of `status.fence`, or null if the tenant is served by this cluster. */
function recordedFenceOf(facts: ReachedFacts): RecordedFence | null {
  const { user, cluster, leader } = facts;
  const { closedReasons = [], gateAttempt, fence } = leader.stored;
  const attempt = gateAttempt ?? 0;
  const { clusterID = "" } = cluster.observation.cluster.status ?? {};
  const known = user.status?.fence ?? null;
  if (leader.stored.keyPrefix !== keyPrefixOf(user)) {
    return known;
  }
  if (closedReasons.includes("fenced")) {
    return { clusterID, attempt, ...(fence && { mirror: fence }) };
  }
  // A tenant that is being moved back is served elsewhere until that copy is promoted.
  if (known !== null && closedReasons.includes("copying")) {
    return { ...known, clusterID, attempt };
  }
  // Lifting a fence takes an attempt, so without one the cluster has gone back to older data.
  const isLifted =
    known === null ||
    isStandby(cluster.observation, leader.stored) ||
    (hasFencesOf(cluster.observation.cluster, known.clusterID) &&
      (gateAttempt === undefined || gateAttempt > known.attempt));
  return isLifted ? null : known;
}

/** Returns the fence that the cluster has lost, or null. Its mirror may be unknown. */
export function lostFence(facts: ReachedFacts): { readonly mirror: TenantFence | null } | null {
  const { cluster, leader } = facts;
  const isClosed = leader.stored.closedReasons?.some((one) => ["fenced", "copying"].includes(one));
  const record = recordedFenceOf(facts);
  return record === null || isClosed === true || isStandby(cluster.observation, leader.stored)
    ? null
    : { mirror: record.mirror ?? null };
}

/** A restore in place that could read the present fences has missed no lifting of one. */
function hasFencesOf({ status }: RaftCluster, clusterID: string): boolean {
  const restore = status?.restore;
  return (
    status?.clusterID === clusterID ||
    (restore?.replacedClusterID === clusterID &&
      restore.clusterID === status?.clusterID &&
      restore.access?.isCurrent === true)
  );
}
