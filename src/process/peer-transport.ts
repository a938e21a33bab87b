import { FORMAT_VERSIONS, PEER_FORMAT_MIN } from "../model/format-versions.ts";
import type { Storage } from "../storage/types.ts";
import type { OutgoingSecurity } from "../tls/secure-socket.ts";
import { GrpcTransport, type GrpcTransportDependencies } from "../transport/grpc-transport.ts";
import { Http2Dialer } from "../transport/http2-dialer.ts";
import type { TransportMetrics } from "../transport/transport-metrics.ts";
import { MIB } from "../utils/byte-units.ts";

/**
 * The most messages that may be queued for one peer, in each of its two lanes (send queues). If a
 * peer falls further behind, the entries are sent to it again later.
 */
const PEER_QUEUE_MESSAGES_MAX = 4096;
const PEER_QUEUE_BYTES_MAX = 16 * MIB;

interface TransportOptions {
  readonly identity: { readonly clusterId: string; readonly nodeId: number };
  readonly advertisePeerAddress: string | null;
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly limits: { readonly requestBytesMax: number };
  /** The version of the user's state machine code that this node announces, if it has one. */
  readonly rulesVersion?: number | undefined;
}

interface TransportParts
  extends Omit<GrpcTransportDependencies, "dialer" | "identify" | "random" | "metrics"> {
  readonly storage: Pick<Storage, "identity" | "memberBook">;
  readonly transportMetrics: TransportMetrics;
  readonly authorization: () => string;
  /** Returns true if members accept this `authorization` header. */
  readonly accepts?: (authorization: string) => boolean;
  readonly security: () => OutgoingSecurity;
}

/** Creates the network transport of `raft-node`, of embedded members and of `listenForPeers`. */
export function createTransport(options: TransportOptions, parts: TransportParts): GrpcTransport {
  const { storage, authorization, accepts, security } = parts;
  const { nodeId, clusterId } = options.identity;
  const { rulesVersion } = options;
  const { storeId } = storage.identity();
  const known = storage.memberBook().members.find((member) => member.nodeId === nodeId);
  const address = options.advertisePeerAddress ?? known?.address ?? "";
  return new GrpcTransport(
    {
      clusterId,
      self: { nodeId, address, storeId },
      versions: { min: PEER_FORMAT_MIN, max: FORMAT_VERSIONS.max },
      ...(rulesVersion === undefined ? {} : { rulesVersion }),
      tickMs: options.tickMs,
      electionTimeoutMs: options.electionTicks * options.tickMs,
      queueMessagesMax: PEER_QUEUE_MESSAGES_MAX,
      // The send queue for each peer has extra room for one Raft message of the maximum size. Most
      // of such a message is one client's request, so the extra room is derived from the request
      // size limit.
      queueBytesMax: PEER_QUEUE_BYTES_MAX + 2 * options.limits.requestBytesMax,
      epochStart: Date.now() * 1000,
    },
    {
      ...parts,
      dialer: new Http2Dialer({ authorization, accepts, security }),
      identify: async (peer, { signal = new AbortController().signal }) => {
        // The gRPC client is loaded lazily, so that it does not delay a node's start.
        const { identifyPeer } = await import("../api/admin/describe-volume.ts");
        return await identifyPeer(peer, {
          authorization: authorization(),
          security: security(),
          signal,
        });
      },
      random: Math.random,
      metrics: parts.transportMetrics,
    },
  );
}
