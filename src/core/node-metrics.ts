import type { Registry } from "prom-client";
import { MetricSet } from "../utils/metric-set.ts";
import { BusyTime } from "../utils/busy-time.ts";
import type { Clock } from "../utils/clock.ts";

/**
 * The buckets for write durations range from a write that stays in the page cache to a disk that
 * hangs.
 */
const DURATION_BUCKETS_SECONDS = [
  0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
];

/** The outcomes that `raft_proposals_total` distinguishes. */
export type ProposalOutcome = "applied" | "rejected" | "dropped" | "failed" | "unknown";

/**
 * The metrics of one Raft node. The registry belongs to the process and is passed in; nothing is
 * registered globally.
 */
export class NodeMetrics {
  /** The time for which the run loop has waited for writes to the storage. */
  readonly diskTime = new BusyTime();
  readonly #clock: Clock | undefined;
  #observe: (() => void) | null = null;
  readonly #refresh = (): void => this.#observe?.();
  readonly #set = new MetricSet();
  readonly proposalsTotal = this.#set.tallied(
    "raft_proposals_total",
    "Proposed writes by outcome: applied, rejected, dropped (the queue was full, or the member cannot serve), failed or unknown",
    ["outcome"],
  );
  readonly messagesSentTotal = this.#set.tallied(
    "raft_messages_sent_total",
    "Raft messages handed to the transport for sending, by type",
    ["type"],
  );
  readonly messagesReceivedTotal = this.#set.tallied(
    "raft_messages_received_total",
    "Raft messages received from other members, by type",
    ["type"],
  );
  readonly persistDurationSeconds = this.#set.batched(
    "raft_persist_duration_seconds",
    "Time to write one batch of log entries and Raft state, including the sync to disk",
    { buckets: DURATION_BUCKETS_SECONDS },
  );
  readonly diskWaitSeconds = this.#set.readGauge(
    "raft_disk_wait_seconds",
    "How long the write to disk that is in progress has taken so far; 0 between writes",
    () => (this.#clock === undefined ? 0 : this.diskTime.runningMs(this.#clock.now()) / 1000),
  );
  readonly applyDurationSeconds = this.#set.batched(
    "raft_apply_duration_seconds",
    "Time to apply one batch of committed entries, including the write to the database",
    { buckets: DURATION_BUCKETS_SECONDS },
  );
  readonly messagesDroppedTotal = this.#set.counter(
    "raft_messages_dropped_total",
    "Raft messages from other members that were dropped because the input queue was full",
  );
  readonly snapshotsOutdatedTotal = this.#set.counter(
    "raft_snapshots_outdated_total",
    "Snapshots that were not sent, because they were outdated before the transfer began; this is harmless",
  );
  readonly snapshotsSentTotal = this.#set.counter(
    "raft_snapshots_sent_total",
    "Snapshots that this member began to send to other members, by outcome",
    ["outcome"],
  );
  readonly snapshotsReceivedTotal = this.#set.counter(
    "raft_snapshots_received_total",
    "Snapshots that other members began to send to this one, by outcome; the outcome arrived means that the snapshot was complete and verified",
    ["outcome"],
  );
  readonly snapshotBytesSentTotal = this.#set.counter(
    "raft_snapshot_bytes_sent_total",
    "Bytes of snapshots handed to the transport for sending",
  );
  readonly snapshotBytesReceivedTotal = this.#set.counter(
    "raft_snapshot_bytes_received_total",
    "Bytes of snapshots received from other members",
  );
  readonly readsTotal = this.#set.tallied(
    "raft_reads_total",
    "Requests for a read index, which linearizable reads need, by outcome",
    ["outcome"],
  );
  readonly turnsTotal = this.#set.tallied<never>(
    "raft_turns_total",
    "Iterations of the Raft loop; calls that arrive together share one iteration",
  );
  readonly pacedBatchesTotal = this.#set.counter(
    "raft_paced_batches_total",
    "Always 0, because the leader does not delay writes. It exists for dashboards that use it",
  );
  readonly ticksMissedTotal = this.#set.counter(
    "raft_ticks_missed_total",
    "Ticks of the Raft timer that were skipped because the process was blocked or got no CPU time",
  );
  readonly leaderChangesTotal = this.#set.counter(
    "raft_leader_changes_total",
    "Leader changes that this member has seen, including changes to having no leader",
  );
  readonly leadersFoundTotal = this.#set.counter(
    "raft_leaders_found_total",
    "Times that this member has found a new leader or regained the same one; losing a leader does not count",
  );
  readonly slowDiskHandoversTotal = this.#set.counter(
    "raft_slow_disk_handovers_total",
    "Times that this member has handed the leadership over, because its disk was much slower than its followers' disks",
  );
  readonly inboxDepth = this.#set.refreshedGauge(
    "raft_inbox_depth",
    "Inputs that wait in the queue of the Raft loop",
    this.#refresh,
  );
  readonly proposalsPending = this.#set.refreshedGauge(
    "raft_proposals_pending",
    "Proposed writes that have no result yet",
    this.#refresh,
  );
  readonly term = this.#set.refreshedGauge("raft_term", "Current Raft term", this.#refresh);
  readonly commitIndex = this.#set.refreshedGauge(
    "raft_commit_index",
    "Highest log index that this member knows to be committed",
    this.#refresh,
  );
  readonly appliedIndex = this.#set.refreshedGauge(
    "raft_applied_index",
    "Highest log index that this member has applied to its state machine",
    this.#refresh,
  );
  readonly logEntries = this.#set.refreshedGauge(
    "raft_log_entries",
    "Entries kept in the log",
    this.#refresh,
  );
  readonly logBytes = this.#set.refreshedGauge(
    "raft_log_bytes",
    "Estimated size of the entries kept in the log",
    this.#refresh,
  );
  readonly membersWithoutAddress = this.#set.refreshedGauge(
    "raft_members_without_address",
    "Members to which this member cannot connect, because it knows no address for them",
    this.#refresh,
  );
  readonly isLeader = this.#set.refreshedGauge(
    "raft_is_leader",
    "1 on the leader, else 0",
    this.#refresh,
  );
  readonly hasLeader = this.#set.refreshedGauge(
    "raft_has_leader",
    "1 while this member knows a leader, else 0",
    this.#refresh,
  );
  readonly canServe = this.#set.refreshedGauge(
    "raft_can_serve",
    "1 if this member has recently completed a round trip with the leader and applied what the leader had committed, else 0",
    this.#refresh,
  );

  constructor(dependencies: { readonly registry: Registry; readonly clock?: Clock }) {
    this.#set.addTo(dependencies.registry);
    this.#clock = dependencies.clock;
  }

  /**
   * Registers the function that sets the gauges whenever they are scraped. It replaces any function
   * registered before.
   */
  observeWith(observe: () => void): void {
    this.#observe = observe;
  }
}
