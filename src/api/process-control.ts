import type { NodeStatus } from "../node.ts";
import type { AuthStatus } from "./auth/auth-status.ts";
import type { Divergence } from "../raft/index.ts";
import type { HistoryBounds } from "../state-machine/kv/history-window.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import type { AccessChoices } from "../state-machine/kv/auth/restored-access.ts";
import type { StoreIdentity } from "../storage/types.ts";
import type { NodeTlsStatus } from "../tls/node-tls.ts";
import type { FoundingRequest, IdentityRequest, RecoveryRequest } from "./identity-request.ts";
import type { MemberSettings } from "./member-settings.ts";

/** Whether this node should receive client traffic. */
export type ReadinessResult =
  | { readonly ready: true }
  /** `reason` is a sentence that says why the node is not ready. */
  | { readonly ready: false; readonly reason: string };

/** The point at which a member's log or state differs from the majority's. */
export interface MemberDivergence extends Pick<Divergence, "index" | "committed"> {
  /**
   * Set if the members' logs agree, but a comparison of hashes found that their state machines'
   * data differs.
   */
  readonly stateDiffers?: true;
}

/** The users, roles, tenants and fences of a member, as of one log index. */
export interface MemberAccess {
  readonly state: AuthState;
  readonly appliedIndex: number;
  /** True once the member applies no more entries. */
  readonly isFrozen: boolean;
}

/** The access of the old cluster that a restore in place carries to its new volume. */
export interface CarriedAccess {
  readonly version: string;
  readonly appliedIndex: number;
  readonly choices: AccessChoices;
  /** A result of `authToText`. */
  readonly text: string;
}

export interface CarriedAccessStatus {
  /** It is null until the node has received any. */
  readonly carried: Omit<CarriedAccess, "text"> | null;
  readonly differences: readonly string[];
}

/** The process state that the admin port reports. */
export interface ProcessStatus {
  readonly state: "unassigned" | "running" | "stopping";
  readonly identity: StoreIdentity;
  /**
   * The Raft node's status, or null while the process belongs to no cluster yet or the node is
   * starting.
   */
  readonly node: NodeStatus | null;
  readonly readiness: ReadinessResult;
  readonly diskBytes: number;
  /** The size that `diskBytes` may reach, given the free space. It is null without a volume. */
  readonly diskLimitBytes?: number | null;
  /**
   * Why this member refuses writes, or all requests, for lack of disk space; null if it does not.
   */
  readonly spaceShortage: string | null;
  /** The database size at which writes are refused, or null if there is no limit. */
  readonly quotaBytes: number | null;
  /** How many bytes a bulk write may add before the volume is nearly full, or null if unlimited. */
  readonly spareBytes: number | null;
  /** Null unless this member has other committed entries, or another state, than the majority. */
  readonly divergence: MemberDivergence | null;
  /**
   * The command line that users should run to change the number of members; null if no Kubernetes
   * operator has reported one.
   */
  readonly scaleCommand: string | null;
  /** The key prefixes of the tenants that the cluster's owner suspends. */
  readonly suspendedTenants?: readonly string[];
  /**
   * How much key-value history (old revisions) this node keeps uncompacted while it is the leader.
   */
  readonly historyBounds: HistoryBounds;
  /** A sentence that says why this process should be restarted, or null if it need not be. */
  readonly restartReason: string | null;
  readonly tls: NodeTlsStatus;
  /** The term of the last log entry on disk. */
  readonly lastTerm: number;
  /**
   * The key-value store's applied revision. It is null with another state machine, or before the
   * node runs.
   */
  readonly revision: number | null;
  /** The authentication status. It is null with another state machine, or before the node runs. */
  readonly auth: AuthStatus | null;
  /**
   * The cluster ids that cancelled disaster recoveries would have created. This member will never
   * start a cluster with one of these ids.
   */
  readonly givenUpClusterIds: readonly string[];
  /** The ids of the clusters that a recovery or a restore in place has replaced by this one. */
  readonly earlierClusterIds?: readonly string[];
  /** The highest format version that the owner allows, or 0 if there is no limit. */
  readonly formatLimit?: number;
  /** The secret for the ids of users in the metrics. It is empty if the metrics show the names. */
  readonly metricsKey?: string;
  /** The streams to other members that still use a token or certificate that is being replaced. */
  readonly outdatedStreams?: number;
  /** True while the node keeps clients out after a restore in place. */
  readonly holdsClients?: boolean;
  /** True while the node tries its state machine on a restored volume. */
  readonly isCheckingRestore?: boolean;
  /** Why the node cannot begin a cluster with its restored volume, or null. */
  readonly restoreRefusal?: string | null;
  /** It is null unless the member has a state of the key-value store that can be trusted. */
  readonly access?: MemberAccess | null;
  /** It is null unless the node waits on a restored volume of the key-value store. */
  readonly carriedAccess?: CarriedAccessStatus | null;
}

/**
 * What services can ask of the process that runs them. Bootstrap and join are idempotent, and
 * durable once they resolve.
 */
export interface ProcessControl {
  status(): ProcessStatus;
  /** Takes the settings that come with the admin call `Status`. */
  configure(settings: MemberSettings): Promise<void>;
  /** Stores the access with which a cluster begins on the restored volume `storeId`. */
  carryAccess?(storeId: string, access: CarriedAccess): Promise<void>;
  bootstrap(request: FoundingRequest): Promise<void>;
  join(request: IdentityRequest): Promise<void>;
  /**
   * Makes this member the only member of a new cluster, then restarts the process. The call is
   * idempotent, and its effect is durable once it resolves.
   */
  recover(request: RecoveryRequest): Promise<void>;
  /**
   * Cancels a recovery from a loss of quorum. Once this resolves, `recover` refuses the same
   * request permanently. Rejects if `recover` has already accepted the request.
   */
  giveUpRecovery(request: RecoveryRequest): Promise<void>;
  /** Starts a graceful restart if the status has a `restartReason`, and returns without waiting. */
  restart(): void;
}
