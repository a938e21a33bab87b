import { explainClosure } from "../../model/closure-texts.ts";
import { ruleFor } from "../crd/tenant-rules.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { type ReachedFacts, type UserVerdict, withNote } from "./judge-user.ts";
import { isSuspensionDue } from "./plan-rules.ts";
import { clusterKeyOf, isGuest, keyPrefixOf, userNameOf } from "./raft-user.ts";

/** Returns how the tenant's suspension still has to change. In a closed cluster, none can. */
export function dueSuspension({ user, cluster, leader }: ReachedFacts): "begin" | "end" | null {
  const { isSuspended } = ruleFor(user.metadata, cluster.observation.cluster);
  const isDue =
    leader.stored.keyPrefix === keyPrefixOf(user) &&
    leaderOf(assignedPods(cluster.observation))?.node.closedAs === undefined &&
    isSuspensionDue(isSuspended, leader.stored);
  if (!isDue) {
    return null;
  }
  return isSuspended ? "begin" : "end";
}

/** Whether a suspended tenant would be open if its user, which cannot log in yet, were sent. */
export function awaitsSuspension(facts: ReachedFacts): boolean {
  const { user, cluster, leader } = facts;
  return leader.stored.exists
    ? leader.stored.isLocked === true && dueSuspension(facts) === "begin"
    : keyPrefixOf(user) !== null && ruleFor(user.metadata, cluster.observation.cluster).isSuspended;
}

/**
 * Adds each reason for which the tenant is closed. A user stays Ready during a move or a tenant
 * restore, because people and programs wait for that before they finish those.
 */
export function withClosure(
  verdict: UserVerdict,
  facts: ReachedFacts,
  refusal: string | null,
): UserVerdict {
  const { closedReasons = [] } = facts.leader.stored;
  const due = dueSuspension(facts);
  const { user, invocation } = facts;
  const { name, namespace } = clusterKeyOf(user);
  const isElsewhere = isGuest(user) && invocation !== undefined;
  const place = isElsewhere ? ` --cluster ${name} --namespace ${namespace}` : "";
  const notes = [
    ...explainClosure(closedReasons, `${userNameOf(user)}${place}`, invocation),
    ...(due === null ? [] : [`its suspension has yet to ${due}${refusal ? `: ${refusal}` : ""}`]),
  ];
  const noted = notes.length === 0 ? verdict : withNote(verdict, notes.join("; "));
  if (verdict.reason !== "Ready") {
    return noted;
  }
  if (due !== null) {
    return { ...noted, reason: refusal === null ? "Waiting" : "Refused" };
  }
  if (closedReasons.includes("suspended")) {
    return { ...noted, reason: "Suspended" };
  }
  return closedReasons.includes("foreign") ? { ...noted, reason: "TenantClosed" } : noted;
}
