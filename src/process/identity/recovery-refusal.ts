import { checkVolume } from "../../api/identity-request.ts";
import type { RecoveryRequest } from "../../api/identity-request.ts";
import { RECOVERY_ELECTIONS_MIN } from "../../core/leadership/election-guard.ts";
import { whyNotRecoverable } from "../../core/members/cluster-recovery.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Storage, StoreIdentity } from "../../storage/types.ts";
import { REPLACED_CLUSTER } from "../../transport/other-cluster.ts";

export const ABANDONED: string = `the cluster of this member ${REPLACED_CLUSTER}, so it serves nobody. Keep its volume while no other cluster serves: raftctl recover begins a new cluster with its data, and raftctl snapshot save --abandoned saves that data`;

export interface RecoveryFacts {
  /**
   * True if this member's cluster is already known to have been replaced in a disaster recovery, so
   * that it certainly will not regain its quorum and continue.
   */
  readonly isAbandoned: boolean;
  /** Why the member has stopped serving clients, or null if it has not. */
  readonly withdrawn: string | null;
  /**
   * How long this member has been without a leader, counted from the start of its process if it has
   * not known one since.
   */
  readonly leaderlessMs: number;
  readonly electionTimeoutMs: number;
  readonly givenUpClusterIds: readonly string[];
}

/** Returns why this member may not begin a new cluster in a recovery, or null if it may. */
export function whyNotRecovered(
  { clusterId, abandonedClusterId }: RecoveryRequest,
  storage: Storage,
  facts: RecoveryFacts,
): string | null {
  const identity = storage.identity();
  if (identity.kind === "assigned" && identity.clusterId !== abandonedClusterId) {
    return `this member belongs to cluster ${identity.clusterId}, not to ${abandonedClusterId}`;
  }
  if (facts.givenUpClusterIds.includes(clusterId)) {
    return `the recovery that was to begin cluster ${clusterId} was given up: ask for a new one`;
  }
  if (storage.recover === undefined) {
    return "this store cannot begin a new cluster";
  }
  const refusal = whyNotRecoverable(storage);
  if (refusal !== null || facts.isAbandoned) {
    return refusal;
  }
  const neededMs = RECOVERY_ELECTIONS_MIN * facts.electionTimeoutMs;
  return (
    facts.withdrawn ??
    (facts.leaderlessMs >= neededMs
      ? null
      : `this member had a leader, or was started, ${Math.round(facts.leaderlessMs)} ms ago: a new cluster can begin only after ${neededMs} ms without a leader`)
  );
}

/**
 * Checks that a disaster recovery can still be cancelled on the member that was chosen to start the
 * new cluster, which is the case until it has done so.
 *
 * @throws RpcError FAILED_PRECONDITION if this member cannot promise to stay in its old cluster.
 */
export function checkGivingUp(
  { clusterId, storeId }: RecoveryRequest,
  identity: StoreIdentity,
): void {
  checkVolume(identity, storeId);
  if (identity.kind === "assigned" && identity.clusterId === clusterId) {
    const message = `this member has already begun the new cluster ${clusterId}`;
    throw new RpcError(RPC_CODE.FAILED_PRECONDITION, message);
  }
}
