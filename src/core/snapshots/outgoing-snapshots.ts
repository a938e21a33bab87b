import type { MessageOf, NodeId } from "../../raft/index.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import type { Storage } from "../../storage/types.ts";
import {
  SNAPSHOT_CHUNK_BYTES_MAX,
  SNAPSHOTS_OUTGOING_MAX,
  type Transport,
} from "../../transport/types.ts";
import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeMetrics } from "../node-metrics.ts";
import { encodeSnapshotDescription } from "./snapshot-description.ts";

/**
 * The backoff for failed snapshot transfers. The first failure is reported to the algorithm at
 * once, and each further one in a row after a pause that doubles each time.
 */
const RETRY_PAUSE: BackoffOptions = { baseMs: 200, maxMs: 5000 };

export type SnapshotOutcome = "finished" | "failed";

export interface OutgoingSnapshotsDependencies {
  readonly storage: Pick<Storage, "appliedIndex" | "memberBook">;
  readonly stateMachine: Pick<StateMachine, "createSnapshot">;
  readonly transport: Pick<Transport, "sendSnapshot">;
  /** Reports to the Raft algorithm, before its next Ready, how a snapshot transfer ended. */
  readonly reportSnapshot: (nodeId: NodeId, outcome: SnapshotOutcome) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/** A snapshot transfer in progress, from its start until the transport reports its outcome. */
interface Sending {
  readonly startMs: number;
  readonly index: number;
  bytes: number;
}

/** The consecutive failures of snapshot transfers to one member. */
interface Failures {
  readonly count: number;
  /**
   * The backoff timer that delays telling the Raft algorithm about the last failed snapshot
   * transfer, and so delays the retry. It is null if the failure was reported at once.
   */
  readonly pause: Disposable | null;
}

/**
 * Sends snapshots of the current state to members that need one. The state is frozen when the
 * transfer starts and read as fast as the receiver takes it.
 *
 * The algorithm asks for another snapshot soon after it learns of a failure. So if a retry could
 * not succeed yet, the report is delayed: until another transfer has ended, or for a pause that
 * grows with each failure.
 */
export class OutgoingSnapshots {
  readonly #dependencies: OutgoingSnapshotsDependencies;
  readonly #closing = new AbortController();
  /** The transfers in progress, by receiver. Each member is sent only one snapshot at a time. */
  readonly #sending = new Map<NodeId, Sending>();
  /** The size of the last snapshot that was fully sent to each member. */
  readonly #sentBytes = new Map<NodeId, number>();
  /**
   * The members that need a snapshot whose transfer could not be started, because too many
   * snapshots are being sent or an older one is still on its way to the same member.
   */
  readonly #waiting = new Set<NodeId>();
  /**
   * The members for which "a snapshot waits" has been logged. It is logged only once, however often
   * the snapshot is requested meanwhile.
   */
  readonly #loggedWaiting = new Set<NodeId>();
  readonly #failures = new Map<NodeId, Failures>();

  constructor(dependencies: OutgoingSnapshotsDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Starts sending the snapshot that the Raft algorithm has asked for. The state and the member
   * list are available only at the current applied index. If that index has advanced since the
   * message was created (a configuration change was applied or a received snapshot installed),
   * there is no matching state and nothing is sent. This must be reported to the Raft algorithm, or
   * it would wait for that peer forever; it requests a newer snapshot after the peer's next
   * heartbeat response.
   */
  send(message: MessageOf<"snapshot">): void {
    const { storage, logger, metrics, reportSnapshot } = this.#dependencies;
    const { index } = message.snapshot.metadata;
    const appliedIndex = storage.appliedIndex();
    assert(
      index <= appliedIndex,
      "a snapshot is made at the applied index {} or before, found {}",
      appliedIndex,
      index,
    );
    const facts = { to: message.to, index };
    if (index < appliedIndex) {
      logger.info("a snapshot is not sent: the state has changed since the request", {
        ...facts,
        appliedIndex,
      });
      metrics.snapshotsOutdatedTotal.inc();
      reportSnapshot(message.to, "failed");
      return;
    }
    this.#failures.get(message.to)?.pause?.[Symbol.dispose]();
    if (this.#sending.size >= SNAPSHOTS_OUTGOING_MAX || this.#sending.has(message.to)) {
      this.#wait(message.to);
      return;
    }
    let chunks: AsyncIterable<Uint8Array>;
    try {
      const { formatVersion = FORMAT_VERSION_FIRST } = storage.memberBook();
      chunks = this.#dependencies.stateMachine.createSnapshot({
        chunkBytesMax: SNAPSHOT_CHUNK_BYTES_MAX,
        signal: this.#closing.signal,
        reader: { kind: "peer", formatVersion },
      });
    } catch (err) {
      // The state machine could not create a snapshot for a lagging member. That is not fatal,
      // because this node and its log are intact. Only that member must wait, and the next attempt
      // may succeed.
      logger.error("the state machine cannot make a snapshot", { ...facts, err });
      metrics.snapshotsSentTotal.inc({ outcome: "failed" });
      this.#fail(message.to);
      return;
    }
    this.#loggedWaiting.delete(message.to);
    logger.info("a snapshot is being sent", facts);
    this.#transfer(message, chunks);
  }

  /**
   * Handles the transport's report of how a snapshot transfer to a member ended, and passes it on
   * to the Raft algorithm.
   */
  report(nodeId: NodeId, outcome: SnapshotOutcome): void {
    const { clock, logger, metrics, reportSnapshot } = this.#dependencies;
    const sent = this.#sending.get(nodeId);
    if (sent !== undefined) {
      this.#sending.delete(nodeId);
      const seconds = (clock.now() - sent.startMs) / 1000;
      const { index, bytes } = sent;
      logger.info("a snapshot transfer has ended", { to: nodeId, index, outcome, bytes, seconds });
    }
    metrics.snapshotsSentTotal.inc({ outcome });
    if (outcome === "finished") {
      this.#failures.delete(nodeId);
      this.#sentBytes.set(nodeId, sent?.bytes ?? 0);
      reportSnapshot(nodeId, outcome);
    } else {
      this.#fail(nodeId);
    }
    this.#recallWaiting();
  }

  /**
   * Returns the bytes sent of the member's current snapshot, or the size of its last complete one,
   * whichever is more. Returns 0 if it was sent no snapshot.
   */
  bytesSent(nodeId: NodeId): number {
    return Math.max(this.#sending.get(nodeId)?.bytes ?? 0, this.#sentBytes.get(nodeId) ?? 0);
  }

  /** Stops reading the state machine's data for all outgoing snapshot transfers. */
  close(): void {
    this.#closing.abort(new Error("the node is stopping, so its snapshot transfer is cancelled"));
    for (const { pause } of this.#failures.values()) {
      pause?.[Symbol.dispose]();
    }
  }

  #wait(nodeId: NodeId): void {
    this.#waiting.add(nodeId);
    if (!this.#loggedWaiting.has(nodeId)) {
      this.#loggedWaiting.add(nodeId);
      this.#dependencies.logger.info("a snapshot waits until another one is sent", {
        to: nodeId,
        sending: [...this.#sending.keys()],
      });
    }
  }

  /**
   * Called when a snapshot transfer has ended. Members whose snapshots were postponed because of
   * other transfers may now get one. Their snapshots are reported as failed, so that the Raft
   * algorithm requests them again at the current index.
   */
  #recallWaiting(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const nodeId of waiting) {
      this.#dependencies.reportSnapshot(nodeId, "failed");
    }
  }

  #fail(nodeId: NodeId): void {
    const { clock, reportSnapshot } = this.#dependencies;
    const count = (this.#failures.get(nodeId)?.count ?? 0) + 1;
    if (count === 1) {
      this.#failures.set(nodeId, { count, pause: null });
      reportSnapshot(nodeId, "failed");
      return;
    }
    const pauseMs = exponentialMs(RETRY_PAUSE, count - 2);
    const pause = clock.after(pauseMs, () => reportSnapshot(nodeId, "failed"));
    this.#failures.set(nodeId, { count, pause });
  }

  #transfer(message: MessageOf<"snapshot">, chunks: AsyncIterable<Uint8Array>): void {
    const { storage, transport, clock, metrics } = this.#dependencies;
    const { metadata } = message.snapshot;
    const sending = { startMs: clock.now(), index: metadata.index, bytes: 0 };
    this.#sending.set(message.to, sending);
    metrics.messagesSentTotal.inc({ type: message.type });
    const data = encodeSnapshotDescription(storage.memberBook());
    transport.sendSnapshot({
      message: { ...message, snapshot: { metadata, data } },
      chunks: observed(chunks, (bytes) => {
        sending.bytes += bytes;
        metrics.snapshotBytesSentTotal.inc(bytes);
      }),
    });
  }
}

/**
 * Wraps `chunks` and reports the size of each chunk that is read. Like its source, the result must
 * be closed with `return`, whether or not it was read.
 */
function observed(
  chunks: AsyncIterable<Uint8Array>,
  onChunk: (bytes: number) => void,
): AsyncIterableIterator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  return {
    [Symbol.asyncIterator]() {
      return this;
    },
    next: async () => {
      const step = await iterator.next();
      if (step.done !== true) {
        onChunk(step.value.length);
      }
      return step;
    },
    return: async () => {
      await iterator.return?.();
      return { done: true, value: undefined };
    },
  };
}
