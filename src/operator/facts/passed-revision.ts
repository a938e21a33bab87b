import type { RaftCluster } from "../crd/api-types.ts";
import type { ClusterObservation } from "./ask.ts";
import { highestNumberOf } from "./restore-host.ts";

/**
 * The revision is recorded in steps of this size, so that it rarely changes the status. Above the
 * floor, a restore adds ten times as much, which also covers the revisions since the last step.
 */
const STEP = 100_000_000;

/** Returns the highest revision that the status shows for this cluster or for one before it. */
export function recordedRevision({ status }: RaftCluster): number {
  const { passedRevision = 0, archive, restore } = status ?? {};
  return Math.max(
    passedRevision,
    restore?.phase === "Complete" ? (restore.report?.revision ?? 0) : 0,
    ...(archive?.periods ?? []).map(({ untilRevision }) => untilRevision),
  );
}

/** Returns the highest revision that clients may have seen, as far as anything still tells. */
export function highestRevision({ cluster, pods }: ClusterObservation): number {
  return Math.max(
    recordedRevision(cluster),
    ...pods.map(({ report }) =>
      report.kind === "answered" && report.status.state === "Assigned"
        ? highestNumberOf(report.status)
        : 0,
    ),
  );
}

/**
 * Returns `status.passedRevision`. A revision can be ahead of the floor that follows from the time,
 * and then only this record keeps it from being used again once all members are lost.
 */
export function passedRevision(observation: ClusterObservation): number | undefined {
  return Math.floor(highestRevision(observation) / STEP) * STEP || undefined;
}
