/** What a new cluster waits for, so that it never serves a client that it must refuse. */
import { foundingModes, isInitialized } from "../crd/access.ts";
import { AUTH_MODES, type AuthMode } from "../crd/api-types.ts";
import { copiedCluster } from "../crd/cluster-record.ts";
import { activeRestore } from "../crd/restore.ts";
import { type RetainedAccess, retainedAccessFor } from "../crd/retention.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods, identify, leaderOf } from "../members/identity.ts";
import { closedNow } from "./closed.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { no, type VerdictOf } from "./verdict.ts";

/**
 * Whether a new cluster is being created. That is known only once every volume has been seen to
 * belong to no cluster, because a resource that was created again has no status either. A restore
 * in place bootstraps too, but continues the cluster that its clients know.
 */
export function isFounding(observation: ClusterObservation): boolean {
  const { cluster } = observation;
  if (isInitialized(cluster) || activeRestore(cluster) !== null) {
    return false;
  }
  return cluster.status?.clusterID === undefined
    ? identify(observation).kind === "allUnassigned" && copiedCluster(cluster) === null
    : cluster.status.operation?.type === "Bootstrap";
}

/** Returns the modes that were kept with the Secrets, for when no member can report them. */
export function retainedAccess({ cluster, retained }: ClusterObservation): RetainedAccess {
  const id = activeRestore(cluster)?.replacedClusterID ?? cluster.status?.clusterID;
  return retainedAccessFor(retained, id);
}

/** Returns the least strict authentication mode with which the first member may begin. */
export function firstAuthMode(observation: ClusterObservation): AuthMode {
  return isFounding(observation)
    ? foundingModes(observation).auth
    : (observation.cluster.status?.auth?.mode ?? retainedAccess(observation).authMode ?? "Off");
}

/** Whether the leader of a new cluster still lacks its mode, as one of 0.7.0 does at first. */
export function lacksFirstMode(observation: ClusterObservation): boolean {
  const node = leaderOf(assignedPods(observation))?.node;
  const mode = (node?.auth ?? node?.memberAuth)?.mode ?? "Off";
  return (
    isFounding(observation) &&
    AUTH_MODES.indexOf(mode) < AUTH_MODES.indexOf(foundingModes(observation).auth)
  );
}

/** Says why nobody could log in to a new cluster with the default mode, or returns null. */
export function whyLoginImpossible(observation: ClusterObservation): string | null {
  const { auth, client } = foundingModes(observation);
  return observation.cluster.spec.auth?.mode === undefined &&
    auth === "Require" &&
    client === "Off" &&
    isFounding(observation) &&
    runsCustomMachine(observation)
    ? 'the cluster is not created, because the clients of a custom state machine log in with certificates, but spec.tls.client.mode is "Off": remove that field, or set spec.auth.mode to "Off" to admit every client'
    : null;
}

/** Returns False for the condition Ready while the user for applications has never had a Secret. */
export function appUserVerdict(observation: ClusterObservation): VerdictOf<"Ready"> | null {
  const { awaitedUser = null } = observation;
  // A standby gets its users from its primary.
  return awaitedUser === null || closedNow(observation) !== null
    ? null
    : no(
        "AppSecretMissing",
        `the RaftUser ${awaitedUser.name} has no Secret yet${awaitedUser.problem === null ? "" : `: ${awaitedUser.problem}`}`,
      );
}
