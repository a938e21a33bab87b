import { areRangesWithin, commonRanges } from "../../model/user-ranges.ts";
import { exceedsLimits, toSpecLimits, toUserLimits } from "../crd/user-limits.ts";
import { copiedPasswordOf } from "./copied-password.ts";
import { ownSecret, recordOf } from "./credentials.ts";
import { reach, type ReachedFacts, type UserVerdict } from "./judge-user.ts";
import { limitsInForce, rangesOf } from "./managed-user.ts";
import { userNameOf } from "./raft-user.ts";
import { isStandby, type UserFacts } from "./user-facts.ts";
import { recordIn } from "./user-secret.ts";
import { report, type UserStep } from "./user-step.ts";
import { isNameOnly, planRevocation } from "./name-only.ts";

/**
 * Decides the next step for a RaftUser that an obstacle keeps from being put in force. Whatever its
 * spec takes away is still taken away, and only then is the obstacle reported.
 */
export function planWithdrawal(facts: UserFacts, obstacle: UserVerdict, nowMs: number): UserStep {
  const reached = reach(facts);
  if (reached.kind === "blocked") {
    return report(obstacle);
  }
  const { user, cluster, leader } = reached.facts;
  const { target, stored } = leader;
  if (isNameOnly(facts)) {
    const record = recordOf(facts, nowMs);
    const isNew = record.generation !== (user.status?.credentials ?? record).generation;
    return isNew
      ? { kind: "record", fields: { credentials: record } }
      : (planRevocation(reached.facts, record, nowMs) ?? report(obstacle));
  }
  const { declared } = stored;
  if (declared === undefined || isStandby(cluster.observation, stored)) {
    return report(obstacle);
  }
  const name = userNameOf(user);
  const credentials = recordOf(facts, nowMs);
  const validFromMs = Date.parse(credentials.validFrom);
  if (validFromMs > stored.validFromMs && mayRevoke(reached.facts)) {
    const locked = { ...declared, name, validFromMs, password: null, isLocked: true };
    return credentials.generation === user.status?.credentials?.generation
      ? { kind: "putUser", target, user: locked }
      : { kind: "record", fields: { credentials } };
  }
  if (declared.access !== user.spec.access) {
    return report(obstacle);
  }
  const wanted = limitsInForce(user, cluster.observation.cluster);
  const defaults =
    declared.access === "Root" ? {} : cluster.observation.cluster.spec.auth?.defaultLimits;
  const limits = toSpecLimits(declared.limits, wanted);
  const maxLimits = toUserLimits(wanted);
  const isAbove = exceedsLimits(toUserLimits({ ...defaults, ...limits }), maxLimits);
  if (isAbove || !areRangesWithin(declared.ranges, rangesOf(user))) {
    const ranges = commonRanges(declared.ranges, rangesOf(user));
    return { kind: "restrict", target, restriction: { name, maxLimits, ranges }, obstacle };
  }
  return { kind: "report", verdict: obstacle, fields: { limits } };
}

/**
 * A new RaftUser and a promoted standby have a later cutoff although nobody has asked for a
 * revocation. They leave the present credentials alone until they can replace them.
 */
function mayRevoke(facts: ReachedFacts): boolean {
  const { spec, status } = facts.user;
  const secret = ownSecret(facts);
  const known = status?.credentials ?? (secret && recordIn(secret));
  const copied = copiedPasswordOf(facts);
  return copied?.state === "Held"
    ? copied.generation !== spec.authentication.generation
    : known !== null;
}
