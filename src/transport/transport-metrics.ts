import type { Registry } from "prom-client";
import { MetricSet } from "../utils/metric-set.ts";
import type { NodeId } from "../raft/index.ts";

/** The buckets for round trips range from members in one rack to a link that stalls. */
const ROUND_TRIP_BUCKETS_SECONDS = [
  0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.25, 0.5, 1,
  2.5,
];

const PEER = ["peer"] as const;

/** The counters of one peer. */
export interface PeerMetrics {
  framesSent(bytes: number): void;
  framesReceived(bytes: number): void;
  roundTrip(seconds: number): void;
  connected(): void;
  disconnected(): void;
  dropped(count: number): void;
  queued(messages: number): void;
  snapshotSent(outcome: "finished" | "failed"): void;
  snapshotBytes(bytes: number): void;
}

/** Traffic between members, by peer. The metrics registry belongs to the process. */
export class TransportMetrics {
  readonly #set = new MetricSet();
  readonly #framesSentTotal = this.#set.tallied(
    "raft_peer_frames_sent_total",
    "Frames sent to a peer; a frame is a batch of Raft messages",
    PEER,
  );
  readonly #bytesSentTotal = this.#set.tallied(
    "raft_peer_sent_bytes_total",
    "Bytes of frames sent to a peer",
    PEER,
  );
  readonly #framesReceivedTotal = this.#set.tallied(
    "raft_peer_frames_received_total",
    "Frames received from a peer",
    PEER,
  );
  readonly #bytesReceivedTotal = this.#set.tallied(
    "raft_peer_received_bytes_total",
    "Bytes of frames received from a peer",
    PEER,
  );
  readonly #roundTripSeconds = this.#set.histogram(
    "raft_peer_round_trip_seconds",
    "Time from sending a frame until the peer acknowledges it; not every frame is acknowledged",
    { buckets: ROUND_TRIP_BUCKETS_SECONDS, labels: PEER },
  );
  readonly #connectsTotal = this.#set.tallied(
    "raft_peer_connects_total",
    "Streams that this member has opened to a peer; each one after the first is a reconnection",
    PEER,
  );
  readonly #connected = this.#set.gauge(
    "raft_peer_connected",
    "1 while a stream to the peer is open, else 0",
    PEER,
  );
  readonly #droppedTotal = this.#set.tallied(
    "raft_peer_messages_dropped_total",
    "Messages that were not sent, because the queue for the peer was full or the peer was not connected",
    PEER,
  );
  readonly #queueMessages = this.#set.gauge(
    "raft_peer_queue_messages",
    "Messages that wait to be sent to a peer",
    PEER,
  );
  readonly #snapshotBytesTotal = this.#set.tallied(
    "raft_peer_snapshot_sent_bytes_total",
    "Bytes of snapshots sent to a peer",
    PEER,
  );
  readonly #snapshotsTotal = this.#set.counter(
    "raft_peer_snapshots_total",
    "Snapshots sent to a peer, by outcome",
    ["peer", "outcome"],
  );

  constructor(dependencies: { readonly registry: Registry }) {
    this.#set.addTo(dependencies.registry);
  }

  ofPeer(nodeId: NodeId): PeerMetrics {
    const peer = String(nodeId);
    const labels = { peer };
    const framesSent = this.#framesSentTotal.tally(labels);
    const bytesSent = this.#bytesSentTotal.tally(labels);
    const framesReceived = this.#framesReceivedTotal.tally(labels);
    const bytesReceived = this.#bytesReceivedTotal.tally(labels);
    const roundTrip = this.#roundTripSeconds.labels(labels);
    const connects = this.#connectsTotal.labels(labels);
    const connected = this.#connected.labels(labels);
    // Set the gauge now, so that it also exists for a peer that is never reached.
    connected.set(0);
    const dropped = this.#droppedTotal.labels(labels);
    const queue = this.#queueMessages.labels(labels);
    let queuedMessages: number | null = null;
    const snapshotBytes = this.#snapshotBytesTotal.labels(labels);
    return {
      framesSent: (bytes) => {
        framesSent();
        bytesSent(bytes);
      },
      framesReceived: (bytes) => {
        framesReceived();
        bytesReceived(bytes);
      },
      roundTrip: (seconds) => roundTrip.observe(seconds),
      connected: () => {
        connects.inc();
        connected.set(1);
      },
      disconnected: () => connected.set(0),
      dropped: (count) => dropped.inc(count),
      queued: (messages) => {
        if (messages !== queuedMessages) {
          queuedMessages = messages;
          queue.set(messages);
        }
      },
      snapshotSent: (outcome) => this.#snapshotsTotal.inc({ peer, outcome }),
      snapshotBytes: (bytes) => snapshotBytes.inc(bytes),
    };
  }

  /** Removes the metrics of a peer that has left. */
  forget(nodeId: NodeId): void {
    const labels = { peer: String(nodeId) };
    for (const counter of [
      this.#framesSentTotal,
      this.#bytesSentTotal,
      this.#framesReceivedTotal,
      this.#bytesReceivedTotal,
    ]) {
      counter.forget(labels);
    }
    for (const metric of [
      this.#roundTripSeconds,
      this.#connectsTotal,
      this.#connected,
      this.#droppedTotal,
      this.#queueMessages,
      this.#snapshotBytesTotal,
    ]) {
      metric.remove(labels);
    }
    for (const outcome of ["finished", "failed"]) {
      this.#snapshotsTotal.remove({ ...labels, outcome });
    }
  }
}
