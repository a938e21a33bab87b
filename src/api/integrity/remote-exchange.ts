import { MEMBER_CHECKS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { callUnary, tokenMetadata } from "../../grpc/unary-client.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import { openMemberChannel } from "../member-channel.ts";
import type { ExchangeAnswer, ExchangePeers, WriteDigest } from "./machine-port.ts";

const CALL_MS = 5000;

export interface RemoteExchangeDependencies {
  /** Returns the `host:port` of a member's peer port, or null if it is not known. */
  readonly addressOf: (nodeId: NodeId) => string | null;
  /** The `authorization` header for calls to peers. */
  readonly authorization: () => string;
  readonly security: () => OutgoingSecurity;
}

interface Connection {
  readonly address: string;
  /** The certificate with which the channel was opened, or null for plaintext. */
  readonly credentials: object | null;
  readonly channel: ReturnType<typeof openMemberChannel>;
}

/**
 * Asks other members for their clocks and digests. It keeps a connection to each of them, because a
 * TLS handshake would cost far more than the call.
 */
export class RemoteExchange implements ExchangePeers {
  readonly #clusterId: string;
  readonly #dependencies: RemoteExchangeDependencies;
  readonly #closing = new AbortController();
  readonly #connections = new Map<NodeId, Connection>();

  constructor(options: { readonly clusterId: string }, dependencies: RemoteExchangeDependencies) {
    this.#clusterId = options.clusterId;
    this.#dependencies = dependencies;
  }

  [Symbol.dispose](): void {
    this.#closing.abort(new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping"));
    for (const nodeId of this.#connections.keys()) {
      this.forget(nodeId);
    }
  }

  async ask(nodeId: NodeId, indexes: readonly LogIndex[]): Promise<ExchangeAnswer> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    try {
      const response = await callUnary(this.#connect(nodeId).channel, {
        method: MEMBER_CHECKS.Exchange,
        request: { clusterId: this.#clusterId, toNodeId: nodeId, indexes: [...indexes] },
        deadline: Date.now() + CALL_MS,
        signal,
        metadata: tokenMetadata(this.#dependencies.authorization().replace(/^Bearer /, "")),
      });
      return {
        wallMs: response.wallMs,
        agreedMs: response.agreedMs === 0 ? null : response.agreedMs,
        latest: response.latest ? digestOf(response.latest) : null,
        asked: response.asked.map(digestOf),
      };
    } catch (error) {
      // A new channel connects at once, whereas this one would wait for a growing backoff.
      this.forget(nodeId);
      throw error;
    }
  }

  forget(nodeId: NodeId): void {
    this.#connections.get(nodeId)?.channel.close();
    this.#connections.delete(nodeId);
  }

  #connect(nodeId: NodeId): Connection {
    const address = this.#dependencies.addressOf(nodeId);
    if (address === null) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, `the address of node ${nodeId} is not known yet`);
    }
    const outgoing = this.#dependencies.security();
    const credentials = outgoing.kind === "tls" ? outgoing.credentials : null;
    const open = this.#connections.get(nodeId);
    if (
      outgoing.kind !== "impossible" &&
      open?.address === address &&
      open.credentials === credentials
    ) {
      return open;
    }
    this.forget(nodeId);
    const channel = openMemberChannel(address, outgoing);
    const connection = { address, credentials, channel };
    this.#connections.set(nodeId, connection);
    return connection;
  }
}

function digestOf({ index, digest }: raft.v1.WriteDigest.$Properties): WriteDigest {
  return { index: index ?? 0, digest: digest ?? 0 };
}
