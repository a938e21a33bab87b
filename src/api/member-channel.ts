import { isIP } from "node:net";
import type { Client } from "@grpc/grpc-js";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import { type ClientMethod, callUnary, openChannel, tokenMetadata } from "../grpc/unary-client.ts";
import type { NodeId } from "../raft/types.ts";
import { type OutgoingSecurity, secureContextOf } from "../tls/secure-socket.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { bearerTokenIn } from "./admin-token.ts";
import { PEER_SCHEME } from "./peer-resolver.ts";

/** What a member needs in order to be heard by another, and the signal that ends its call. */
export interface MemberAccess {
  /** The `authorization` header. */
  readonly authorization: string;
  readonly security: OutgoingSecurity;
  readonly signal: AbortSignal;
}

interface MemberCall<Request, Response> {
  readonly method: ClientMethod<Request, Response>;
  readonly request: Request;
  readonly timeoutMs: number;
}

interface ChannelLimits {
  readonly answerBytesMax?: number;
  readonly silenceMaxMs?: number;
}

/**
 * Makes one call to the peer port at `address`, over a connection of its own.
 *
 * @throws CallError, the signal's abort reason, or RpcError UNAVAILABLE if members must use TLS and
 * this program cannot.
 */
export async function callMember<Request, Response>(
  address: string,
  call: MemberCall<Request, Response>,
  access: MemberAccess & ChannelLimits,
): Promise<Response> {
  const { authorization, security, signal, ...limits } = access;
  const channel = openMemberChannel(address, security, limits);
  try {
    return await send(channel, call, { authorization, signal });
  } finally {
    channel.close();
  }
}

export interface MemberChannelsDependencies {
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
  readonly channel: Client;
}

/**
 * Makes frequent calls to other members. It keeps a connection to each of them, because a TLS
 * handshake would cost far more than the call.
 */
export class MemberChannels implements Disposable {
  readonly #dependencies: MemberChannelsDependencies;
  readonly #closing = new AbortController();
  readonly #connections = new Map<NodeId, Connection>();

  constructor(dependencies: MemberChannelsDependencies) {
    this.#dependencies = dependencies;
  }

  [Symbol.dispose](): void {
    this.#closing.abort(new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping"));
    for (const nodeId of this.#connections.keys()) {
      this.forget(nodeId);
    }
  }

  /** @throws CallError, or RpcError UNAVAILABLE if the call cannot be made. */
  async call<Request, Response>(
    nodeId: NodeId,
    call: MemberCall<Request, Response>,
  ): Promise<Response> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    const connection = this.#connect(nodeId);
    try {
      return await send(connection.channel, call, {
        authorization: this.#dependencies.authorization(),
        signal,
      });
    } catch (error) {
      // A new channel connects at once, whereas this one would wait for a growing backoff.
      if (this.#connections.get(nodeId) === connection) {
        this.forget(nodeId);
      }
      throw error;
    }
  }

  /** Closes the connection to a member once its calls have ended. */
  forget(nodeId: NodeId): void {
    this.#connections.get(nodeId)?.channel.close();
    this.#connections.delete(nodeId);
  }

  #connect(nodeId: NodeId): Connection {
    const address = this.#dependencies.addressOf(nodeId);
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
    if (address === null) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, `the address of node ${nodeId} is not known yet`);
    }
    const connection = { address, credentials, channel: openMemberChannel(address, outgoing) };
    this.#connections.set(nodeId, connection);
    return connection;
  }
}

function send<Request, Response>(
  channel: Client,
  { method, request, timeoutMs }: MemberCall<Request, Response>,
  { authorization, signal }: Omit<MemberAccess, "security">,
): Promise<Response> {
  const metadata = tokenMetadata(bearerTokenIn(authorization));
  return callUnary(channel, {
    method,
    request,
    deadline: Date.now() + timeoutMs,
    signal,
    metadata,
  });
}

function openMemberChannel(
  address: string,
  outgoing: OutgoingSecurity,
  limits: ChannelLimits = {},
): Client {
  if (outgoing.kind === "impossible") {
    throw new RpcError(RPC_CODE.UNAVAILABLE, outgoing.reason);
  }
  const host = parseHostPort(address)?.host;
  return openChannel(address, {
    ...limits,
    ...(host !== undefined && isIP(host) === 0 ? { scheme: PEER_SCHEME } : {}),
    isShared: false,
    security:
      outgoing.kind === "plaintext"
        ? null
        : { secureContext: secureContextOf(outgoing.credentials), hosts: outgoing.hosts },
  });
}
