import { PROPOSAL_BYTES_DEFAULT } from "../model/proposal-limits.ts";
import { DEFAULT_RAFT_CONFIG, type RaftConfig } from "../raft/config.ts";
import type { NodeId } from "../raft/types.ts";
import type { Storage } from "../storage/types.ts";
import { RaftError } from "./errors.ts";

/**
 * The limits on a node's queues and batches. A request beyond a limit fails with an error of its
 * own, so nothing grows without bound.
 */
export interface RaftNodeLimits {
  /** The most protocol messages that may wait for the run loop. */
  readonly inboxMessagesMax: number;
  readonly inboxBytesMax: number;
  /** The most proposals that may be unanswered at once, whether queued or already appended. */
  readonly proposalsPendingMax: number;
  readonly proposalsPendingBytesMax: number;
  /** The largest proposal, in bytes. */
  readonly proposalBytesMax: number;
  readonly readsPendingMax: number;
  /** The most membership changes that may be unanswered at once. */
  readonly configChangesPendingMax: number;
  /** The most proposals that are appended in one turn of the run loop, and so share one fsync. */
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
}

/**
 * The default limits. The program `raft-node` uses them too, but it also limits the bytes of
 * pending proposals according to the memory that it has.
 */
export const DEFAULT_RAFT_NODE_LIMITS: RaftNodeLimits = {
  inboxMessagesMax: 4096,
  // The most bytes of Raft messages that may wait for the run loop. Together with the limit on
  // pending proposals, this fits in the memory that the program `raft-node` leaves free in a 256
  // MiB container.
  inboxBytesMax: 32 * 1024 * 1024,
  proposalsPendingMax: 5000,
  proposalsPendingBytesMax: 64 * 1024 * 1024,
  proposalBytesMax: PROPOSAL_BYTES_DEFAULT,
  readsPendingMax: 10_000,
  configChangesPendingMax: 16,
  // The most proposals that are appended to the log with one fsync. With this many the cost of the
  // fsync is already shared, and a larger batch would only take longer.
  batchEntriesMax: 2048,
  batchBytesMax: 4 * 1024 * 1024,
};

export interface RaftNodeOptions {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly tickMs: number;
  readonly raft: Partial<Omit<RaftConfig, "nodeId" | "applied">>;
  readonly limits: RaftNodeLimits;
  /** How many applied entries stay in the log for members that are slightly behind. */
  readonly logRetainEntries: number;
  /**
   * Approximate maximum size of the retained log. It may reach four times as much if a follower
   * that is being sent entries needs them.
   */
  readonly logRetainBytes: number;
  /**
   * True if this node may delete its applied state before it has received the snapshot that
   * replaces it, if its volume has no space for both. Until the snapshot arrives, `propose`, `read`
   * and `hashState` fail, and a program that reads the store itself must check `isStateMissing`
   * first. Default false.
   */
  readonly mayGiveUpState?: boolean;
  /** Returns the highest format version that this node may switch its cluster to, or 0 for any. */
  readonly formatLimit?: (() => number) | undefined;
}

/** The default options of a node. The program `raft-node` uses them too. */
export const DEFAULT_RAFT_NODE_OPTIONS: Omit<RaftNodeOptions, "nodeId" | "clusterId"> = {
  tickMs: 100,
  raft: {},
  limits: DEFAULT_RAFT_NODE_LIMITS,
  logRetainEntries: 10_000,
  logRetainBytes: 64 * 1024 * 1024,
};

/**
 * @throws RangeError with a sentence for each invalid option. RaftCore checks the options of the
 * algorithm.
 */
export function checkNodeOptions(options: RaftNodeOptions): void {
  const problems: string[] = [];
  const counts: readonly (readonly [string, number, number])[] = [
    ["nodeId", options.nodeId, 1],
    ["tickMs", options.tickMs, 1],
    ["logRetainEntries", options.logRetainEntries, 0],
    ["logRetainBytes", options.logRetainBytes, 0],
    ...Object.entries(options.limits).map(
      ([name, value]: [string, number]): readonly [string, number, number] => [
        `limits.${name}`,
        value,
        1,
      ],
    ),
  ];
  for (const [name, value, least] of counts) {
    if (!Number.isSafeInteger(value) || value < least) {
      problems.push(`${name} must be an integer from ${least} to 2^53 - 1, found ${value}`);
    }
  }
  const maxUncommittedBytes =
    options.raft.maxUncommittedBytes ?? DEFAULT_RAFT_CONFIG.maxUncommittedBytes;
  if (options.limits.batchBytesMax > maxUncommittedBytes) {
    problems.push(
      `limits.batchBytesMax must be at most raft.maxUncommittedBytes (${maxUncommittedBytes}), found ${options.limits.batchBytesMax}`,
    );
  }
  if (problems.length > 0) {
    throw new RangeError(`the node options cannot be used: ${problems.join("; ")}`);
  }
}

/** @throws RaftError STORAGE if the volume has no identity, or that of another node or cluster. */
export function checkIdentity(options: RaftNodeOptions, storage: Storage): void {
  const identity = storage.identity();
  if (identity.kind === "unassigned") {
    throw new RaftError(
      `node ${options.nodeId} cannot start on volume ${identity.storeId}, which belongs to no cluster yet: bootstrap or join it first`,
      { code: "STORAGE" },
    );
  }
  if (identity.nodeId !== options.nodeId || identity.clusterId !== options.clusterId) {
    throw new RaftError(
      `node ${options.nodeId} of cluster ${options.clusterId} cannot start on volume ${identity.storeId}, which belongs to node ${identity.nodeId} of cluster ${identity.clusterId}`,
      { code: "STORAGE" },
    );
  }
}
