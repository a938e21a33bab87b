import type { NodeId } from "../raft/index.ts";

export type TransportErrorDetail =
  /** A peer sent bytes that are not a valid message, or not one that is allowed here. */
  | { readonly code: "MALFORMED"; readonly field: string }
  /** A peer's hello (the first message of a stream) names the wrong cluster, node or volume. */
  | { readonly code: "WRONG_IDENTITY"; readonly field: "clusterId" | "nodeId" | "storeId" }
  | { readonly code: "REMOVED"; readonly nodeId: NodeId }
  /**
   * A stream that the peer has already replaced by a newer one. `epoch` is the highest stream
   * number seen from that peer.
   */
  | { readonly code: "STALE_STREAM"; readonly epoch: number }
  | { readonly code: "NEWER_FORMAT"; readonly min: number; readonly max: number }
  /** The node has not started yet, or is closed. */
  | { readonly code: "NOT_RUNNING" }
  /** The stream was replaced by a newer stream of the same peer, or by a newer snapshot. */
  | { readonly code: "SUPERSEDED" }
  /** Nothing was received for too long. */
  | { readonly code: "SILENT"; readonly silenceMs: number }
  /** A limit on concurrent streams or transfers was reached. */
  | { readonly code: "TOO_MANY"; readonly limit: number }
  /** A snapshot was not accepted: damaged, cut short, or refused by the node. */
  | { readonly code: "SNAPSHOT_FAILED" }
  /**
   * A call to a peer ended with this gRPC status code and message. `epoch`: the highest stream
   * number that the peer has seen from this node, if it reports that. `isRemoved`: this node is no
   * longer a member. `isAbandoned`: a disaster recovery has replaced this node's cluster by a new
   * one.
   */
  | {
      readonly code: "CALL_FAILED";
      readonly grpcCode: number;
      readonly reason: string;
      readonly epoch: number | null;
      readonly isRemoved?: boolean;
      readonly isAbandoned?: boolean;
    };

export type TransportErrorCode = TransportErrorDetail["code"];

/** An error in the communication between two members. It is never fatal to the node. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly detail: TransportErrorDetail;

  constructor(message: string, detail: TransportErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): TransportErrorCode {
    return this.detail.code;
  }
}

export function malformed(field: string, problem: string, options?: ErrorOptions): TransportError {
  return new TransportError(`a peer's ${field} ${problem}`, { code: "MALFORMED", field }, options);
}
