/**
 * Several commands may look at one cluster, which has room for one request. Each function here
 * returns the next text of that annotation, and leaves the request of another command alone.
 */
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import {
  activeRestore,
  isIrreversible,
  RESTORE,
  type RestoreRequest,
  restoreRequestOf,
} from "../../../operator/crd/restore.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";

/** The operator has not taken the restore over, or has finished cleaning up after it. */
export class NotBegun extends CliError {}

export const TAKEN_AWAY = "somebody else has withdrawn or replaced the request";

/** Returns the request that the operator has yet to begin, or null. */
export function pendingRequest(cluster: RaftCluster): RestoreRequest | null {
  const found = restoreRequestOf(cluster);
  const { restore, clusterID } = cluster.status ?? {};
  return found !== null &&
    "clusterID" in found &&
    found.id !== restore?.id &&
    found.clusterID === (clusterID ?? found.clusterID)
    ? found
    : null;
}

/** @throws NotBegun if there is another restore. */
export function withNewRequest(cluster: RaftCluster, request: RestoreRequest): string {
  if (activeRestore(cluster) !== null || pendingRequest(cluster) !== null) {
    throw new NotBegun(
      "nothing was changed: another restore has been requested; follow it with --continue, or end it with --cancel",
      EXIT_CODE.failure,
    );
  }
  return JSON.stringify(request);
}

/** @throws CliError if the request belongs to a dry run, whose owner relies on nothing changing. */
export function checkConfirmable({ dryRun }: RestoreRequest): void {
  if (dryRun === true) {
    throw new CliError(
      "a dry run is in progress, which cannot be confirmed: wait until it ends, or end it with --cancel",
      EXIT_CODE.failure,
    );
  }
}

/** @throws CliError if the request has been cancelled meanwhile. */
export function withConfirmation(cluster: RaftCluster, request: RestoreRequest): string {
  checkConfirmable(request);
  const [found, active] = [restoreRequestOf(cluster), activeRestore(cluster)];
  const goesOn = found === null && active?.id === request.id && isIrreversible(active);
  if (found?.id !== request.id && !goesOn) {
    throw new CliError(TAKEN_AWAY, EXIT_CODE.failure);
  }
  return JSON.stringify(request);
}

/** With `keepsConfirmed`, the request stays if somebody has confirmed it in the meantime. */
export function withoutRequest(
  cluster: RaftCluster,
  { id, keepsConfirmed }: { readonly id: string; readonly keepsConfirmed: boolean },
): string | null {
  const found = restoreRequestOf(cluster);
  const isKept = found?.id !== id || (keepsConfirmed && "confirm" in found);
  return isKept ? (cluster.metadata.annotations?.[RESTORE] ?? null) : null;
}
