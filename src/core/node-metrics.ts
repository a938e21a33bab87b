import { Counter, Gauge, type Registry } from "prom-client";
import { BatchedHistogram } from "../utils/batched-histogram.ts";
import { BusyTime } from "../utils/busy-time.ts";
import type { Clock } from "../utils/clock.ts";
import { TalliedCounter } from "../utils/tallied-counter.ts";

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
  /** Counts proposals. The label `outcome` says how each one ended. */
  readonly proposalsTotal: TalliedCounter<"outcome">;
  /** Counts sent protocol messages. The label `type` is the type of the message. */
  readonly messagesSentTotal: TalliedCounter<"type">;
  readonly messagesReceivedTotal: TalliedCounter<"type">;
  readonly persistDurationSeconds: BatchedHistogram;
  readonly applyDurationSeconds: BatchedHistogram;
  /** The time for which the run loop has waited for writes to the storage. */
  readonly diskTime: BusyTime = new BusyTime();
  /** Raft messages from peers that were dropped because the run loop's input queue was full. */
  readonly messagesDroppedTotal: Counter;
  /**
   * Counts snapshots that the Raft algorithm asked for but that were not sent, because this node
   * had applied more entries in the meantime. A newer snapshot is sent instead.
   */
  readonly snapshotsOutdatedTotal: Counter;
  /** Snapshots passed to the transport; label `outcome`: finished or failed. */
  readonly snapshotsSentTotal: Counter<"outcome">;
  readonly snapshotBytesSentTotal: Counter;
  /** Snapshots that peers began to send; label `outcome`: arrived (verified) or failed. */
  readonly snapshotsReceivedTotal: Counter<"outcome">;
  readonly snapshotBytesReceivedTotal: Counter;
  /** Counts linearizable reads. The label `outcome` says how each one ended. */
  readonly readsTotal: TalliedCounter<"outcome">;
  readonly turnsTotal: TalliedCounter<never>;
  readonly pacedBatchesTotal: Counter;
  /** Ticks that were missed while the event loop was blocked; they are not repeated. */
  readonly ticksMissedTotal: Counter;
  readonly inboxDepth: Gauge;
  readonly proposalsPending: Gauge;
  readonly term: Gauge;
  readonly commitIndex: Gauge;
  readonly appliedIndex: Gauge;
  readonly isLeader: Gauge;
  readonly hasLeader: Gauge;
  readonly canServe: Gauge;
  readonly slowDiskHandoversTotal: Counter;
  readonly logEntries: Gauge;
  readonly logBytes: Gauge;
  readonly leaderChangesTotal: Counter;
  readonly leadersFoundTotal: Counter;
  /**
   * Members that cannot be reached: the committed member list has no address for them, and they
   * have not connected to announce one.
   */
  readonly membersWithoutAddress: Gauge;
  #observe: (() => void) | null = null;

  constructor(dependencies: { readonly registry: Registry; readonly clock?: Clock }) {
    const registers = [dependencies.registry];
    this.proposalsTotal = new TalliedCounter({
      name: "raft_proposals_total",
      help: "Proposed writes by outcome: applied, rejected, dropped (the queue was full, or the member cannot serve), failed or unknown",
      labelNames: ["outcome"],
      registers,
    });
    this.messagesSentTotal = new TalliedCounter({
      name: "raft_messages_sent_total",
      help: "Raft messages handed to the transport for sending, by type",
      labelNames: ["type"],
      registers,
    });
    this.messagesReceivedTotal = new TalliedCounter({
      name: "raft_messages_received_total",
      help: "Raft messages received from other members, by type",
      labelNames: ["type"],
      registers,
    });
    this.persistDurationSeconds = new BatchedHistogram({
      name: "raft_persist_duration_seconds",
      help: "Time to write one batch of log entries and Raft state, including the sync to disk",
      buckets: DURATION_BUCKETS_SECONDS,
      registers,
    });
    const diskWait: Gauge = new Gauge({
      name: "raft_disk_wait_seconds",
      help: "How long the write to disk that is in progress has taken so far; 0 between writes",
      registers,
      collect: () => {
        const { clock } = dependencies;
        diskWait.set(clock === undefined ? 0 : this.diskTime.runningMs(clock.now()) / 1000);
      },
    });
    this.applyDurationSeconds = new BatchedHistogram({
      name: "raft_apply_duration_seconds",
      help: "Time to apply one batch of committed entries, including the write to the database",
      buckets: DURATION_BUCKETS_SECONDS,
      registers,
    });
    this.messagesDroppedTotal = new Counter({
      name: "raft_messages_dropped_total",
      help: "Raft messages from other members that were dropped because the input queue was full",
      registers,
    });
    this.snapshotsOutdatedTotal = new Counter({
      name: "raft_snapshots_outdated_total",
      help: "Snapshots that were not sent, because they were outdated before the transfer began; this is harmless",
      registers,
    });
    const outcomes = (name: string, help: string): Counter<"outcome"> =>
      new Counter({ name, help, labelNames: ["outcome"], registers });
    this.snapshotsSentTotal = outcomes(
      "raft_snapshots_sent_total",
      "Snapshots that this member began to send to other members, by outcome",
    );
    this.snapshotsReceivedTotal = outcomes(
      "raft_snapshots_received_total",
      "Snapshots that other members began to send to this one, by outcome; the outcome arrived means that the snapshot was complete and verified",
    );
    this.snapshotBytesSentTotal = new Counter({
      name: "raft_snapshot_bytes_sent_total",
      help: "Bytes of snapshots handed to the transport for sending",
      registers,
    });
    this.snapshotBytesReceivedTotal = new Counter({
      name: "raft_snapshot_bytes_received_total",
      help: "Bytes of snapshots received from other members",
      registers,
    });
    this.readsTotal = new TalliedCounter({
      name: "raft_reads_total",
      help: "Requests for a read index, which linearizable reads need, by outcome",
      labelNames: ["outcome"],
      registers,
    });
    this.turnsTotal = new TalliedCounter({
      name: "raft_turns_total",
      help: "Iterations of the Raft loop; calls that arrive together share one iteration",
      registers,
    });
    this.pacedBatchesTotal = new Counter({
      name: "raft_paced_batches_total",
      help: "Always 0, because the leader does not delay writes. It exists for dashboards that use it",
      registers,
    });
    this.ticksMissedTotal = new Counter({
      name: "raft_ticks_missed_total",
      help: "Ticks of the Raft timer that were skipped because the process was blocked or got no CPU time",
      registers,
    });
    this.leaderChangesTotal = new Counter({
      name: "raft_leader_changes_total",
      help: "Leader changes that this member has seen, including changes to having no leader",
      registers,
    });
    this.leadersFoundTotal = new Counter({
      name: "raft_leaders_found_total",
      help: "Times that this member has found a new leader or regained the same one; losing a leader does not count",
      registers,
    });
    this.slowDiskHandoversTotal = new Counter({
      name: "raft_slow_disk_handovers_total",
      help: "Times that this member has handed the leadership over, because its disk was much slower than its followers' disks",
      registers,
    });
    const collect = (): void => this.#observe?.();
    const gauge = (name: string, help: string): Gauge =>
      new Gauge({ name, help, registers, collect });
    this.inboxDepth = gauge("raft_inbox_depth", "Inputs that wait in the queue of the Raft loop");
    this.proposalsPending = gauge(
      "raft_proposals_pending",
      "Proposed writes that have no result yet",
    );
    this.term = gauge("raft_term", "Current Raft term");
    this.commitIndex = gauge(
      "raft_commit_index",
      "Highest log index that this member knows to be committed",
    );
    this.appliedIndex = gauge(
      "raft_applied_index",
      "Highest log index that this member has applied to its state machine",
    );
    this.logEntries = gauge("raft_log_entries", "Entries kept in the log");
    this.logBytes = gauge("raft_log_bytes", "Estimated size of the entries kept in the log");
    this.membersWithoutAddress = gauge(
      "raft_members_without_address",
      "Members to which this member cannot connect, because it knows no address for them",
    );
    this.isLeader = gauge("raft_is_leader", "1 on the leader, else 0");
    this.hasLeader = gauge("raft_has_leader", "1 while this member knows a leader, else 0");
    this.canServe = gauge(
      "raft_can_serve",
      "1 if this member has recently completed a round trip with the leader and applied what the leader had committed, else 0",
    );
  }

  /**
   * Registers the function that sets the gauges whenever they are scraped. It replaces any function
   * registered before.
   */
  observeWith(observe: () => void): void {
    this.#observe = observe;
  }
}
