import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { ValueVersion } from "../../state-machine/kv/rows/value-copies.ts";

// `proto/raft/v1/integrity.proto` describes the meaning of the limits and fields in this file.

export const CHECK_INTERVAL_SECONDS_MIN = 60;
export const CHECK_INTERVAL_SECONDS_MAX = 31_536_000;
export const CHECK_BYTES_PER_SECOND_MIN: number = 1024 * 1024;
/** The most stored values that one call may fetch from a peer to repair damaged local copies. */
export const FETCHED_VALUES_MAX = 64;

export interface CheckSchedule {
  /** The time between regular integrity checks. The value 0 turns them off. */
  readonly intervalSeconds: number;
  readonly bytesPerSecond: number;
}

export interface Damage {
  readonly kind: "repairing" | "noGoodCopy" | "permanent";
  readonly description: string;
  readonly values: number;
  readonly keys: readonly ValueVersion[];
  readonly foundAtSeconds: number;
  readonly stopped: boolean;
}

export interface Scrub {
  readonly ids: readonly string[];
  readonly startedAtSeconds: number;
  readonly finishedAtSeconds: number;
  readonly bytesRead: number;
  readonly bytesExpected: number;
  readonly damagedValues: number;
  readonly passed: boolean;
}

export interface MemberHash {
  readonly nodeId: NodeId;
  /** The hash of the member's state, in hexadecimal. It is empty if the member returned no hash. */
  readonly hash: string;
  readonly problem: string;
}

export interface Comparison {
  readonly ids: readonly string[];
  readonly finishedAtSeconds: number;
  readonly outcome: "equal" | "different" | "incomplete";
  readonly index: LogIndex;
  readonly members: readonly MemberHash[];
}

export interface RunningComparison {
  readonly ids: readonly string[];
  readonly round: number;
  readonly bytesHashed: number;
}

export interface IntegrityStatus {
  readonly damage: Damage | null;
  readonly repairedValues: number;
  readonly runningScrub: Scrub | null;
  readonly lastScrub: Scrub | null;
  readonly runningComparison: RunningComparison | null;
  readonly lastComparison: Comparison | null;
}

export type WantedValue =
  | { readonly kind: "entry"; readonly index: LogIndex }
  | ({ readonly kind: "version" } & ValueVersion);

export type ValueCopy =
  | { readonly kind: "found"; readonly data: Uint8Array }
  | { readonly kind: "absent" | "damaged" | "later" };

export type HashAnswer =
  | { readonly kind: "hash"; readonly hash: string }
  | { readonly kind: "passed"; readonly appliedIndex: LogIndex };

export interface ComparisonReport {
  readonly comparison: Comparison;
  readonly outvotedNodeIds: readonly NodeId[];
}

interface Call {
  readonly signal: AbortSignal;
}

/**
 * The calls that one member makes to another to repair damaged values and to compare the hashes of
 * their states. A call that fails with UNAVAILABLE is worth retrying.
 */
export interface MemberChecks {
  fetchValues(wanted: readonly WantedValue[], call: Call): Promise<readonly ValueCopy[]>;
  hashAt(index: LogIndex, call: Call): Promise<HashAnswer>;
  report(report: ComparisonReport, call: Call): Promise<void>;
}

/**
 * The interface through which the gRPC services control this process's checks for corrupt data, and
 * read their results.
 */
export interface IntegrityPort extends MemberChecks {
  status(): IntegrityStatus;
  /**
   * Starts a scrub (a full check of this member's stored data).
   *
   * @throws RpcError if this process is not running a Raft node.
   */
  startScrub(id: string): void;
  /** Resolves when the running scrub ends or starts over, or at once if none is running. */
  whenScrubEnds(): Promise<void>;
  /**
   * Starts a comparison of the hashes of all members' states.
   *
   * @throws RpcError if this process is not running a Raft node.
   */
  startComparison(id: string): void;
}
