import type { NodeStatus } from "../node.ts";
import type { AuthStatus } from "./auth/auth-status.ts";
import type { Divergence } from "../raft/index.ts";
import type { HistoryBounds } from "../state-machine/kv/history-window.ts";
import type { StoreIdentity } from "../storage/types.ts";
import type { PeerPlace } from "../transport/types.ts";
import type { NodeTlsStatus } from "../tls/node-tls.ts";
import type { TlsPolicy } from "../tls/policy.ts";
import type { IdentityRequest } from "./identity-request.ts";

/** Whether this node should receive client traffic. */
export type ReadinessResult =
  | { readonly ready: true }
  /** A sentence. */
  | { readonly ready: false; readonly reason: string };

/** Where a member differs from the majority. */
export interface MemberDivergence extends Pick<Divergence, "index" | "committed"> {
  /** Set if the logs agree, but comparisons found that the states differ. */
  readonly stateDiffers?: true;
}

/** The process state that the admin port reports. */
export interface ProcessStatus {
  readonly state: "unassigned" | "running" | "stopping";
  readonly identity: StoreIdentity;
  /** Null where there is no identity, or the node is just starting. */
  readonly node: NodeStatus | null;
  readonly readiness: ReadinessResult;
  readonly diskBytes: number;
  /** Why this member refuses writes, or everything, for lack of disk space; null if it does not. */
  readonly spaceShortage: string | null;
  /** The size of the database from which writes are refused; null if there is no limit. */
  readonly quotaBytes: number | null;
  /** What a bulk write may add without making the volume nearly full; null if it has no limit. */
  readonly spareBytes: number | null;
  /** Null unless this member has other committed entries, or another state, than the majority. */
  readonly divergence: MemberDivergence | null;
  /** The command that changes the size of this cluster; null if no operator has reported one. */
  readonly scaleCommand: string | null;
  /** How much history this node keeps while it leads. */
  readonly historyBounds: HistoryBounds;
  /** Why this process should start again, a sentence; null if there is no reason. */
  readonly restartReason: string | null;
  readonly tls: NodeTlsStatus;
  /** Of the last entry on disk. */
  readonly lastTerm: number;
  /** Of the applied keys and values; null with another state machine or before it runs. */
  readonly revision: number | null;
  /** Null where `revision` is. */
  readonly auth: AuthStatus | null;
  /** Clusters that this member will never begin, because their recoveries were given up. */
  readonly givenUpClusterIds: readonly string[];
}

/** A checked request to begin a new cluster with this member. */
export interface RecoveryRequest {
  readonly clusterId: string;
  readonly abandonedClusterId: string;
  readonly storeId: string;
}

/**
 * What services can ask of the process that runs them. Bootstrap and join are idempotent, and
 * durable once they resolve.
 */
export interface ProcessControl {
  status(): ProcessStatus;
  /** Sets the size of the claim that the volume was made for. */
  claimVolume(bytes: number): void;
  /** Sets where members are found. Ignored before this node has an identity. */
  setPeerPlaces(places: readonly PeerPlace[]): void;
  /** An operator manages the members; `command` changes their number. */
  setScaleCommand(command: string): void;
  /** Sets how much history to keep. Without any bound, the process's own options apply. */
  setHistoryBounds(bounds: HistoryBounds, origin: { readonly areDefault: boolean }): void;
  /** Lists every cluster that was replaced by a new one. Members of these serve nobody. */
  setAbandonedClusters(clusterIds: readonly string[]): void;
  /** Sets the rules for connections. They come into force once they are stored. */
  setTlsPolicy(policy: TlsPolicy): void;
  bootstrap(request: IdentityRequest & { readonly peerAddress: string }): Promise<void>;
  join(request: IdentityRequest): Promise<void>;
  /**
   * Makes this member the only one of a new cluster, then starts the process again. Idempotent, and
   * durable once it resolves.
   */
  recover(request: RecoveryRequest): Promise<void>;
  /** Once this resolves, `recover` refuses the request for good. Rejects if it has come first. */
  giveUpRecovery(request: RecoveryRequest): Promise<void>;
  /** Stops gracefully and starts again, if there is a `restartReason`. Does not wait for it. */
  restart(): void;
}
