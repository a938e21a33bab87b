import type { ReplacementsStatus } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { PlanFacts } from "./membership-view.ts";
import { isUnreachable } from "./replacement-cause.ts";
import { volumeChangeOf } from "./volume-change.ts";

/**
 * If a new member's disk fails this soon after a failing disk was replaced, the fault probably lies
 * in the storage system, and another replacement would not help.
 */
const DISK_PROBATION_MS = 24 * 3600_000;

/** Returns the next value of `status.replacements`, or null if there is nothing to remember. */
export function replacementRecords(facts: PlanFacts): ReplacementsStatus | null {
  const unreachable = unreachableVoters(facts);
  const failedDisk = failedDiskRecord(facts);
  const volumeChange = volumeChangeOf(facts)?.record;
  const records = {
    ...(unreachable.length === 0 ? {} : { unreachable }),
    ...(failedDisk === undefined ? {} : { failedDisk }),
    ...(volumeChange === undefined ? {} : { volumeChange }),
  };
  return Object.keys(records).length === 0 ? null : records;
}

/**
 * Lists since when each voter has been unreachable. The time starts again after a period without a
 * leader, so that the slowest member is not replaced when a whole cluster returns from an outage.
 */
function unreachableVoters({ view }: PlanFacts): NonNullable<ReplacementsStatus["unreachable"]> {
  if (view?.spec.membership.autoReplace?.unreachableAfterSeconds === undefined) {
    return [];
  }
  const { unreachable: before = [] } = view.replacements;
  return view.voters
    .filter((voter) => isUnreachable(view, voter))
    .map(
      ({ nodeID }) =>
        before.find((known) => known.nodeID === nodeID) ?? { nodeID, time: rfc3339(view.nowMs) },
    );
}

function failedDiskRecord({
  observation,
  assessment,
  nowMs,
}: PlanFacts): ReplacementsStatus["failedDisk"] {
  const { spec, status = {} } = observation.cluster;
  const { operation, nextNodeID = "1" } = status;
  const before = status.replacements?.failedDisk;
  if (spec.membership.autoReplace?.failingDisks !== true) {
    return undefined;
  }
  if (operation?.type === "RemoveMember" && operation.cause === "FailingDisk") {
    return { firstNodeID: before?.firstNodeID ?? nextNodeID, time: operation.startedAt };
  }
  const isWell = operation === undefined && assessment.members.every(({ ready }) => ready);
  const isOver = before !== undefined && nowMs - Date.parse(before.time) >= DISK_PROBATION_MS;
  return isWell && isOver ? undefined : before;
}
