import type { Logger } from "../../utils/logger.ts";
import { HostError } from "../crd/host-error.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import { assignedPods } from "../members/identity.ts";

/**
 * Adds the cluster's latest backup to the observation, so that the status condition DataIntact can
 * name it. The lookup costs a request, so it is only made while a member has damaged data that is
 * not being repaired. Nothing else depends on it.
 */
export async function withLatestBackup(
  observation: ClusterObservation,
  { host, logger }: { readonly host: Host; readonly logger: Logger },
  signal: AbortSignal,
): Promise<ClusterObservation> {
  const isNeeded = assignedPods(observation).some(
    ({ node }) => (node.integrity?.damage?.kind ?? "Repairing") !== "Repairing",
  );
  if (!isNeeded) {
    return observation;
  }
  try {
    return { ...observation, latestBackup: await host.latestBackup(observation.cluster, signal) };
  } catch (error) {
    if (!(error instanceof HostError)) {
      throw error;
    }
    const { namespace, name } = observation.cluster.metadata;
    logger.warn("the backups cannot be listed", { namespace, name, error: error.message });
    return observation;
  }
}
