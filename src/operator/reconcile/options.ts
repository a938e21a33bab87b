import type { AdminApi } from "../admin/admin-client.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { RulesOutcome } from "../crd/tenant-rules.ts";
import type { AdmissionHost } from "../facts/admission-host.ts";
import type { UndeclaredUser, UndeclaredUsersQuestion } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import type { RestoreHost } from "../facts/restore-host.ts";
import type { ProtectionCheck, ProtectionQuestion } from "../facts/protection.ts";
import type { RotationHost } from "../rotation/rotation-host.ts";
import type { RolloutPolicy } from "../plan/rollout.ts";
import type { LeaderWatch } from "./leader-watch.ts";
import type { Logger } from "../../utils/logger.ts";

export interface ClusterReconcilerOptions {
  /** The node image if neither spec nor status names one (`--default-node-image`). */
  readonly defaultImage: string;
  /**
   * The CPU architectures that the default image runs on, named as in the label
   * `kubernetes.io/arch`. Default: amd64.
   */
  readonly defaultArchitectures?: readonly string[];
  /** Deadline of each call to a node. Default 2000. */
  readonly adminDeadlineMs?: number;
  /** Deadline of calls that wait for a commit or an election. Default 10000. */
  readonly leaderDeadlineMs?: number;
  /**
   * Interval between reconciles while nothing changes. Default 30000. Needed because no watch event
   * reports the loss of a leader.
   */
  readonly steadyRequeueMs?: number;
  /** Interval between reconciles while a change is in progress. Default 2000. */
  readonly progressRequeueMs?: number;
  /**
   * How long a state that may end by itself has to last before the resource's status conditions
   * report it. Default 6000.
   */
  readonly transientMs?: number;
  /**
   * Identifies this operator in the status, so that other operators leave its resources alone.
   * Replicas that elect a leader share one name. Default null: there is no other operator.
   */
  readonly name?: string | null;
}

export interface ClusterReconcilerDependencies {
  readonly host: Host;
  readonly admin: AdminApi;
  /** If this is left out, requests to rotate credentials are ignored. */
  readonly rotation?: RotationHost;
  /** If this is left out, requests to restore in place are ignored. */
  readonly restores?: RestoreHost;
  /** If this is left out, clients never wait for an admission. */
  readonly admissions?: AdmissionHost;
  /** If this is left out, a new pod template reaches all members without a canary. */
  readonly rollouts?: RolloutPolicy;
  readonly logger: Logger;
  /** Unix time in milliseconds. */
  readonly now: () => number;
  /** Returns a new random id with each call. */
  readonly newClusterId: () => string;
  /**
   * Called before and after each action of the operator, with the action's name. Tests and
   * RAFT_CRASH_AT kill the operator here.
   */
  readonly crashPoint?: (name: string) => void;
  /**
   * Returns whether Kubernetes watches currently report every change of every cluster to
   * `ClusterReconciler.noticeChange`. If so, reconciling a healthy cluster needs no request to the
   * API server. Leave it out if there are no watches.
   */
  readonly isWatched?: () => boolean;
  /**
   * Finds the operator-managed users that have no RaftUser resource. Returns null if that is not
   * known now.
   */
  readonly undeclaredUsers?: (
    question: UndeclaredUsersQuestion,
    signal: AbortSignal,
  ) => Promise<readonly UndeclaredUser[] | null>;
  /** Says how far the tenants follow the owner's rules, or returns null if that is not known. */
  readonly tenantRules?: (cluster: RaftCluster) => RulesOutcome | null;
  /** Checks whether `spec.deletionProtection` is enforced. Only Kubernetes can enforce it. */
  readonly checkProtection?: (
    question: ProtectionQuestion,
    signal: AbortSignal,
  ) => Promise<ProtectionCheck | null>;
  /** Throws a HostError if a new cluster must not be founded yet, because of earlier backups. */
  readonly checkFounding?: (cluster: RaftCluster, signal: AbortSignal) => Promise<void>;
  /** Polls the leaders of clusters that have no change in progress, until their next reconcile. */
  readonly leaders?: Pick<LeaderWatch, "follow" | "forget">;
  /**
   * Returns whether another operator, which a RaftCluster's status names as its manager, is still
   * running. If this function is left out, that operator is assumed to be running.
   */
  readonly isRunning?: (operator: string, signal: AbortSignal) => Promise<boolean>;
}
