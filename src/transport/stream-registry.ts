import type { NodeId } from "../raft/index.ts";
import type { PeerRequests } from "./peer-requests.ts";
import { TransportError } from "./transport-error.ts";
import type { MemberVolume, VolumeReport } from "./types.ts";

/** A stream that a peer has opened. */
export interface IncomingStream {
  readonly from: NodeId;
  readonly epoch: number;
  /** The newest data format version that the peer supports. */
  readonly formatVersion: number;
  /** The newest version of the user's state machine code that the peer knows. */
  readonly rulesVersion?: number;
  readonly requests: PeerRequests;
  /** The nearly full volumes that the peer reported with its last batch of Raft messages. */
  tightVolumes?: readonly MemberVolume[];
}

/**
 * The streams that peers have open for one gRPC method: only the newest one of each peer. Each
 * stream has an epoch, a number that grows with every stream that the peer opens. A stream with an
 * older epoch than one seen before, even from an earlier run of the peer, is a leftover that the
 * network has delayed.
 */
export class StreamRegistry {
  readonly #streamsMax: number;
  readonly #open = new Map<NodeId, IncomingStream>();
  readonly #epochs = new Map<NodeId, number>();

  constructor(options: { readonly streamsMax: number }) {
    this.#streamsMax = options.streamsMax;
  }

  /**
   * Registers a peer's new stream, and ends its previous one.
   *
   * @throws TransportError STALE_STREAM | TOO_MANY
   */
  admit(stream: IncomingStream): void {
    const { from, epoch } = stream;
    const seen = this.#epochs.get(from) ?? 0;
    if (epoch <= seen) {
      throw new TransportError(
        `node ${from} opened a stream of epoch ${epoch}, the newest one seen is ${seen}: it is an old one`,
        { code: "STALE_STREAM", epoch: seen },
      );
    }
    if (this.#open.size >= this.#streamsMax && !this.#open.has(from)) {
      throw new TransportError(
        `${this.#streamsMax} peers have a stream open, which is the most allowed`,
        { code: "TOO_MANY", limit: this.#streamsMax },
      );
    }
    this.#epochs.set(from, epoch);
    this.#open
      .get(from)
      ?.requests.fail(
        new TransportError(`node ${from} has opened a newer stream`, { code: "SUPERSEDED" }),
      );
    this.#open.set(from, stream);
  }

  /** The peer's open stream, if any. */
  find(nodeId: NodeId): IncomingStream | undefined {
    return this.#open.get(nodeId);
  }

  volumeReports(): readonly VolumeReport[] {
    const reports: VolumeReport[] = [];
    for (const { from, tightVolumes: volumes = [] } of this.#open.values()) {
      if (volumes.length > 0) {
        reports.push({ from, volumes });
      }
    }
    return reports;
  }

  release(stream: IncomingStream): void {
    if (this.#open.get(stream.from) === stream) {
      this.#open.delete(stream.from);
    }
  }

  /** Ends the streams of removed nodes and forgets these nodes. From now on they are refused. */
  forgetRemoved(isRemoved: (nodeId: NodeId) => boolean): void {
    for (const nodeId of [...this.#epochs.keys()].filter(isRemoved)) {
      this.#epochs.delete(nodeId);
      this.#open.get(nodeId)?.requests.fail(
        new TransportError(`node ${nodeId} was removed from the cluster`, {
          code: "REMOVED",
          nodeId,
        }),
      );
    }
  }

  /** Ends the incoming streams on which nothing has arrived for `silenceMaxMs`. */
  failSilent(limits: { readonly nowMs: number; readonly silenceMaxMs: number }): void {
    for (const { from, requests } of this.#open.values()) {
      const silenceMs = limits.nowMs - (requests.waitingSinceMs ?? limits.nowMs);
      if (silenceMs >= limits.silenceMaxMs) {
        requests.fail(
          new TransportError(
            `nothing was heard from node ${from} for ${Math.round(silenceMs)} ms`,
            { code: "SILENT", silenceMs },
          ),
        );
      }
    }
  }

  failAll(error: TransportError): void {
    for (const { requests } of this.#open.values()) {
      requests.fail(error);
    }
  }
}
