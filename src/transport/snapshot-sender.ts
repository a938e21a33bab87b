import type { NodeId } from "../raft/index.ts";
import { totalBytes } from "../utils/bytes.ts";
import type { Clock } from "../utils/clock.ts";
import { createDeferred } from "../utils/deferred.ts";
import type { Logger } from "../utils/logger.ts";
import { errorText, toError } from "../utils/thrown.ts";
import { onAbort } from "../utils/on-abort.ts";
import { endChunks } from "./chunks.ts";
import type { Hello } from "./hello.ts";
import { sizeMessage } from "./message-codec.ts";
import type { PeerCall, PeerDialer } from "./peer-dialer.ts";
import { startSilenceChecks } from "./silence-checks.ts";
import { encodeChunks } from "./snapshot-chunks.ts";
import { encodeSnapshotHello, encodeSnapshotMessage } from "./stream-codec.ts";
import { TransportError } from "./transport-error.ts";
import type { PeerMetrics } from "./transport-metrics.ts";
import type { PeerAddress, SnapshotTransfer } from "./types.ts";

export interface SnapshotSenderOptions {
  /**
   * The most concurrent snapshot transfers to all peers together. Each one holds a read view of the
   * state machine's data open.
   */
  readonly transfersMax: number;
  /** A transfer is given up if the peer neither reads a chunk nor responds for this long. */
  readonly silenceMaxMs: number;
}

export interface SnapshotSenderDependencies {
  readonly dialer: PeerDialer;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: (nodeId: NodeId) => PeerMetrics;
  readonly createHello: (peer: PeerAddress) => Hello;
  readonly sawEpoch: (epoch: number) => void;
}

/** Sends snapshots, one at a time to each peer. */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  readonly #dependencies: SnapshotSenderDependencies;
  readonly #transfers = new Map<NodeId, OutgoingTransfer>();

  constructor(options: SnapshotSenderOptions, dependencies: SnapshotSenderDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * Sends a snapshot to a peer. Resolves with "finished" if it has arrived, else with "failed";
   * never rejects. The chunks are read to their end or closed.
   */
  async send(
    transfer: SnapshotTransfer,
    peer: PeerAddress | undefined,
  ): Promise<"finished" | "failed"> {
    const { to, snapshot } = transfer.message;
    const { logger, clock, metrics } = this.#dependencies;
    const startMs = clock.now();
    const fields = { peer: to, index: snapshot.metadata.index };
    let outcome: "finished" | "failed" = "failed";
    try {
      const sent = await this.#transfer(transfer, peer);
      outcome = "finished";
      logger.info("snapshot sent", { ...fields, ...sent, durationMs: clock.now() - startMs });
    } catch (error) {
      const reason = errorText(error);
      logger.warn("snapshot not sent", { ...fields, reason });
    }
    metrics(to).snapshotSent(outcome);
    return outcome;
  }

  /** Cancels the transfer to a peer that has left, or whose address now belongs to another node. */
  cancel(nodeId: NodeId): void {
    this.#transfers.get(nodeId)?.fail(
      new TransportError(`node ${nodeId} is no longer reached at its address`, {
        code: "SNAPSHOT_FAILED",
      }),
    );
  }

  close(): void {
    for (const transfer of this.#transfers.values()) {
      transfer.fail(new TransportError("this node is stopping", { code: "NOT_RUNNING" }));
    }
  }

  async #transfer(
    { message, chunks }: SnapshotTransfer,
    peer: PeerAddress | undefined,
  ): Promise<{ readonly bytes: number }> {
    const { to } = message;
    const { transfersMax } = this.#options;
    try {
      if (peer === undefined) {
        throw new TransportError(`no address is known for node ${to}`, { code: "SNAPSHOT_FAILED" });
      }
      if (this.#transfers.has(to) || this.#transfers.size >= transfersMax) {
        throw new TransportError(
          `${this.#transfers.size} snapshots are being sent: at most ${transfersMax} are allowed, and one to each peer`,
          { code: "TOO_MANY", limit: transfersMax },
        );
      }
      const transfer = new OutgoingTransfer(
        { peer, silenceMaxMs: this.#options.silenceMaxMs },
        this.#dependencies,
      );
      this.#transfers.set(to, transfer);
      try {
        return { bytes: await transfer.run({ message, chunks }) };
      } finally {
        transfer.close();
        this.#transfers.delete(to);
      }
    } finally {
      await endChunks(chunks);
    }
  }
}

/** A call that carries one snapshot. */
class OutgoingTransfer {
  readonly #peer: PeerAddress;
  readonly #silenceMaxMs: number;
  readonly #dependencies: SnapshotSenderDependencies;
  readonly #call: PeerCall;
  readonly #watch: Disposable;
  /** Resolves with the peer's first response, which accepts the stream's handshake. */
  readonly #accepted = createDeferred<void>();
  readonly #ended = createDeferred<void>();
  readonly #abort = new AbortController();
  #movedAtMs: number;

  constructor(
    options: { readonly peer: PeerAddress; readonly silenceMaxMs: number },
    dependencies: SnapshotSenderDependencies,
  ) {
    const { dialer, clock, createHello } = dependencies;
    this.#peer = options.peer;
    this.#silenceMaxMs = options.silenceMaxMs;
    this.#dependencies = dependencies;
    this.#movedAtMs = clock.now();
    // The promises for the handshake and for the end of the call may be rejected before anything
    // awaits them. Empty handlers keep that from counting as an unhandled rejection; code that
    // awaits them later still gets the error.
    this.#accepted.promise.catch(() => undefined);
    this.#ended.promise.catch(() => undefined);
    this.#call = dialer.open(
      { address: options.peer.address, method: "SendSnapshot" },
      {
        answered: () => {
          this.#movedAtMs = clock.now();
          this.#accepted.resolve();
        },
        ended: (error) => this.#end(error),
      },
    );
    this.#watch = startSilenceChecks(clock, options.silenceMaxMs / 4, (wasPaused) =>
      this.#failIfSilent(wasPaused),
    );
    this.#call.write([encodeSnapshotHello(createHello(options.peer))], () => undefined);
  }

  /**
   * Sends the snapshot's Raft message and all its chunks to the peer. Resolves with the number of
   * bytes sent, once the peer has accepted the whole snapshot.
   */
  async run({ message, chunks }: SnapshotTransfer): Promise<number> {
    await this.#accepted.promise;
    await this.#write([encodeSnapshotMessage(sizeMessage(message))]);
    const metrics = this.#dependencies.metrics(this.#peer.nodeId);
    let bytes = 0;
    for await (const request of encodeChunks(chunks)) {
      await this.#write(request);
      const requestBytes = totalBytes(request);
      bytes += requestBytes;
      metrics.snapshotBytes(requestBytes);
    }
    this.#call.end();
    await this.#ended.promise;
    return bytes;
  }

  fail(error: TransportError): void {
    this.#accepted.reject(error);
    this.#ended.reject(error);
    this.#abort.abort(error);
    this.#call.cancel();
  }

  close(): void {
    this.#watch[Symbol.dispose]();
    this.#call.cancel();
  }

  #end(error: TransportError | null): void {
    if (error === null) {
      const early = new TransportError("the peer ended the call before it had the whole snapshot", {
        code: "SNAPSHOT_FAILED",
      });
      this.#accepted.reject(early);
      this.#abort.abort(early);
      this.#ended.resolve();
      return;
    }
    if (error.detail.code === "CALL_FAILED" && error.detail.epoch !== null) {
      this.#dependencies.sawEpoch(error.detail.epoch);
    }
    this.fail(error);
  }

  #failIfSilent(wasPaused: boolean): void {
    const nowMs = this.#dependencies.clock.now();
    if (wasPaused) {
      this.#movedAtMs = nowMs;
    }
    const silenceMs = nowMs - this.#movedAtMs;
    if (silenceMs >= this.#silenceMaxMs) {
      this.fail(
        new TransportError(
          `${this.#peer.address} has neither taken a chunk nor answered for ${Math.round(silenceMs)} ms`,
          { code: "SILENT", silenceMs },
        ),
      );
    }
  }

  /**
   * Writes one request to the snapshot stream, and resolves when the connection has accepted its
   * bytes. Awaiting this keeps at most one request in memory.
   */
  async #write(pieces: readonly Uint8Array[]): Promise<void> {
    const { signal } = this.#abort;
    signal.throwIfAborted();
    const written = createDeferred<void>();
    using _listening = onAbort(signal, () => written.reject(toError(signal.reason)));
    this.#call.write(pieces, () => {
      this.#movedAtMs = this.#dependencies.clock.now();
      written.resolve();
    });
    await written.promise;
  }
}
