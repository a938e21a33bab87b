import type { AdminTarget, AssignedNodeStatus } from "../admin/admin-client.ts";
import type { Admission, Loss } from "../crd/admission.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { RulesOutcome } from "../crd/tenant-rules.ts";

/** The end of the reason with which a member reports that it waits for an admission. */
export const BARRED_REASON = "serves clients once the operator has put the present users in force";

/** Whether a member is ready, or would be if its clients were admitted. */
export function isFitToServe({ ready, notReadyReason }: AssignedNodeStatus): boolean {
  return ready || notReadyReason.endsWith(BARRED_REASON);
}

/** How far a RaftUser's reconciler has got since the present admission began. */
export interface UserStanding {
  /** The user's name in the cluster. */
  readonly name: string;
  /** Whether it has done all that it can without a person. */
  readonly isHandled: boolean;
  /** Whether it has made sure that no revoked credential of this user works. */
  readonly isVouchedFor: boolean;
}

/** Returns the record as it should be. Nothing is written if that equals the stored one. */
export type AdmissionChange = (stored: Admission | undefined) => Admission | undefined;

/** The calls to the leader that an admission needs. Each may be repeated, and throws AdminError. */
export interface AdmissionCalls {
  managedUsers(leader: AdminTarget, signal: AbortSignal): Promise<readonly string[]>;
  /** Takes the credentials from a managed user, and keeps everything else. */
  lockUser(leader: AdminTarget, name: string, signal: AbortSignal): Promise<void>;
  /** Returns the raised revision, or null if the leader's release cannot raise it. */
  continueAfterLoss(leader: AdminTarget, loss: Loss, signal: AbortSignal): Promise<number | null>;
}

/** What the admission of clients needs from the rest of the operator. */
export interface AdmissionHost {
  /**
   * Changes the record, unless the admin token does not exist yet.
   * @throws HostError CONFLICT if somebody else has written it meanwhile.
   */
  change(cluster: RaftCluster, change: AdmissionChange, signal: AbortSignal): Promise<void>;
  /** Returns the cluster's RaftUsers, or null unless the operator sees all of them. */
  users(cluster: RaftCluster, admission: Admission): Promise<readonly UserStanding[] | null>;
  /** Has the RaftUsers with these names in the cluster reconciled soon. */
  wakeUsers(cluster: RaftCluster, names: readonly string[]): void;
  /** Applies the owner's rules for tenants now. Returns null if the leader gave no answer. */
  applyRules(cluster: RaftCluster, signal: AbortSignal): Promise<RulesOutcome | null>;
  readonly calls: AdmissionCalls;
}
