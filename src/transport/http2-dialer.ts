import type { Buffer } from "node:buffer";
import { connect } from "node:net";
import { TRANSPORT } from "../gen/methods.ts";
import { decodeStatusMessage, messagePrefix } from "../grpc/grpc-wire.ts";
import {
  ClientStream,
  type ClientStreamListener,
  type HeaderFields,
} from "../grpc/http2/client-stream.ts";
import { SlabPool } from "../grpc/http2/slab-pool.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { connectSecurely, type OutgoingSecurity } from "../tls/secure-socket.ts";
import { totalBytes } from "../utils/bytes.ts";
import { type HostPort, parseHostPort } from "../utils/host-port.ts";
import { errorText, toError } from "../utils/thrown.ts";
import { GrpcAnswerReader } from "./grpc-answer-reader.ts";
import type { PeerCall, PeerCallListener, PeerDialer, PeerTarget } from "./peer-dialer.ts";
import { PEER_NAMES, type PeerNames } from "./peer-names.ts";
import { TransportError } from "./transport-error.ts";

/**
 * The gRPC trailer of a refused stream that holds the newest stream epoch (a number that grows with
 * each stream that a node opens) that the receiver has seen from the caller.
 */
export const EPOCH_TRAILER = "raft-stream-epoch";
/** Trailing metadata of a refused stream: present if its sender was removed from the cluster. */
export const REMOVED_TRAILER = "raft-removed";
/**
 * A gRPC trailer that a peer sets when it refuses a stream because a disaster recovery has replaced
 * the caller's cluster by a new one. The caller believes it without authenticating the peer,
 * because whoever responds has already received the caller's authentication token with the call.
 */
export const ABANDONED_TRAILER = "raft-abandoned";

const ANSWER_BYTES_MAX = 64 * 1024;
export interface Http2DialerDependencies {
  /** Returns the `authorization` header. Called for each call, because the token may change. */
  readonly authorization: () => string;
  /** Returns true if members accept this header. It tells a rotation from a replacement. */
  readonly accepts?: ((authorization: string) => boolean) | undefined;
  /**
   * Returns the TLS settings. It is called for each call to a peer, because they may change. The
   * default is plaintext.
   */
  readonly security?: () => OutgoingSecurity;
  /** Resolves the host names of peers. By default the system's resolver is used. */
  readonly names?: PeerNames;
}

/**
 * A PeerDialer that speaks gRPC over this project's own HTTP/2 implementation. With node:http2, a
 * busy member uses 50 % more CPU to send its messages. The client of grpc-js also copies them once
 * more, and notices a dead connection only when the kernel does.
 */
export class Http2Dialer implements PeerDialer {
  readonly #authorization: () => string;
  readonly #accepts: Http2DialerDependencies["accepts"];
  readonly #security: () => OutgoingSecurity;
  readonly #names: PeerNames;
  readonly #slabs = new SlabPool();

  constructor(dependencies: Http2DialerDependencies) {
    this.#authorization = dependencies.authorization;
    this.#accepts = dependencies.accepts;
    this.#security = dependencies.security ?? ((): OutgoingSecurity => ({ kind: "plaintext" }));
    this.#names = dependencies.names ?? PEER_NAMES;
  }

  open(target: PeerTarget, listener: PeerCallListener): PeerCall {
    const endpoint = parseHostPort(target.address);
    if (endpoint === null || endpoint.port === 0) {
      return new ImpossibleCall(
        `a peer's address must be host:port, found ${JSON.stringify(target.address)}`,
        listener,
      );
    }
    const security = this.#security();
    if (security.kind === "impossible") {
      return new ImpossibleCall(security.reason, listener);
    }
    const options = { ...target, endpoint, security, authorization: this.#authorization() };
    return new Http2PeerCall(options, {
      listener,
      slabs: this.#slabs,
      names: this.#names,
      isOutdated: () => this.#isOutdated(options),
    });
  }

  /**
   * Only a change with an overlap counts, in which members accept the old and the new credentials.
   * After any other change, the peer might refuse a new call.
   */
  #isOutdated({ authorization, security }: CallOptions): boolean {
    if (authorization !== this.#authorization() && this.#accepts?.(authorization) === true) {
      return true;
    }
    const now = this.#security();
    return (
      security.kind === "tls" &&
      now.kind === "tls" &&
      now.credentials.fingerprint !== security.credentials.fingerprint &&
      now.credentials.trustedFingerprints.length > 1
    );
  }
}

/**
 * Stands in for a call to a peer that cannot even begin, for example because TLS is required but
 * cannot be used. It fails at once with UNAVAILABLE, like a call that cannot connect.
 */
class ImpossibleCall implements PeerCall {
  readonly remoteHost = null;

  constructor(reason: string, listener: PeerCallListener) {
    const error = new TransportError(reason, {
      code: "CALL_FAILED",
      grpcCode: RPC_CODE.UNAVAILABLE,
      reason,
      epoch: null,
    });
    setImmediate(() => listener.ended(error));
  }

  write(): void {
    return;
  }

  end(): void {
    return;
  }

  cancel(): void {
    return;
  }
}

interface CallOptions extends PeerTarget {
  readonly endpoint: HostPort;
  readonly security: Exclude<OutgoingSecurity, { kind: "impossible" }>;
  readonly authorization: string;
}

class Http2PeerCall implements PeerCall, ClientStreamListener {
  readonly isOutdated: () => boolean;
  remoteHost: string | null = null;
  readonly #address: string;
  readonly #listener: PeerCallListener;
  readonly #stream: ClientStream;
  readonly #answers = new GrpcAnswerReader({ answerBytesMax: ANSWER_BYTES_MAX });
  /**
   * The headers that carry the status: the trailers, or the response headers if the call was
   * refused at once.
   */
  #statusHeaders: HeaderFields | null = null;
  /** The first error of the call. Later errors are only its consequences, and are ignored. */
  #failure: Error | null = null;

  constructor(
    options: CallOptions,
    dependencies: {
      readonly listener: PeerCallListener;
      readonly slabs: SlabPool;
      readonly names: PeerNames;
      readonly isOutdated: () => boolean;
    },
  ) {
    this.isOutdated = dependencies.isOutdated;
    this.#address = options.address;
    this.#listener = dependencies.listener;
    let isClosed = (): boolean => false;
    // Connect with a custom DNS lookup. It resolves the peer's host name again for each connection,
    // and falls back to the peer's last known IP address if DNS fails.
    const target = {
      ...options.endpoint,
      lookup: dependencies.names.lookupFor({
        lastHost: options.lastHost ?? null,
        failedHosts: options.failedHosts,
        isWanted: () => !isClosed(),
      }),
    };
    const { security } = options;
    const socket = security.kind === "tls" ? connectSecurely(target, security) : connect(target);
    isClosed = () => socket.destroyed;
    socket.once("connect", () => {
      // Each address is tried with a new handle, which does not inherit this setting.
      socket.setNoDelay(true);
      // The address is copied here, because a closed socket does not report it.
      this.remoteHost = socket.remoteAddress ?? null;
    });
    this.#stream = new ClientStream(
      {
        fields: [
          { name: ":method", value: "POST" },
          { name: ":scheme", value: options.security.kind === "tls" ? "https" : "http" },
          { name: ":authority", value: options.address },
          { name: ":path", value: TRANSPORT[options.method].path },
          { name: "content-type", value: "application/grpc" },
          { name: "te", value: "trailers" },
          { name: "authorization", value: options.authorization },
        ],
      },
      { socket, slabs: dependencies.slabs, listener: this },
    );
  }

  write(pieces: readonly Uint8Array[], written: () => void): void {
    this.#stream.write([messagePrefix({ byteLength: totalBytes(pieces) }), ...pieces], written);
  }

  end(): void {
    this.#stream.end();
  }

  cancel(): void {
    this.#stream.destroy();
  }

  /**
   * Handles response headers or trailers. If they carry the peer's final status, the call is
   * cancelled, because this side of the stream would not close by itself.
   */
  receiveHeaders(fields: HeaderFields): void {
    const status = fields.get(":status");
    if (fields.has("grpc-status") || (status !== undefined && status !== "200")) {
      this.#statusHeaders ??= fields;
      this.cancel();
    }
  }

  receiveData(bytes: Buffer): void {
    let answers: readonly Uint8Array[];
    try {
      answers = this.#answers.read(bytes);
    } catch (error) {
      this.#failure ??= toError(error);
      this.cancel();
      return;
    }
    for (const answer of answers) {
      this.#listener.answered(answer);
    }
  }

  closed(error: Error | null): void {
    this.#failure ??= error;
    this.#listener.ended(this.#outcome());
  }

  #outcome(): TransportError | null {
    const headers = this.#statusHeaders;
    if (headers === null) {
      const reason =
        this.#failure === null ? "the connection was closed" : errorText(this.#failure);
      return new TransportError(
        `the call to ${this.#address} ended: ${reason}`,
        { code: "CALL_FAILED", grpcCode: RPC_CODE.UNAVAILABLE, reason, epoch: null },
        this.#failure === null ? {} : { cause: this.#failure },
      );
    }
    const grpcCode = Number(headers.get("grpc-status") ?? RPC_CODE.UNKNOWN);
    if (grpcCode === RPC_CODE.OK) {
      return null;
    }
    const epoch = Number(headers.get(EPOCH_TRAILER) ?? Number.NaN);
    const reason = statusMessage(headers);
    return new TransportError(`${this.#address} ended the call: ${reason}`, {
      code: "CALL_FAILED",
      grpcCode: Number.isSafeInteger(grpcCode) ? grpcCode : RPC_CODE.UNKNOWN,
      reason,
      epoch: Number.isSafeInteger(epoch) ? epoch : null,
      isRemoved: headers.has(REMOVED_TRAILER),
      isAbandoned: headers.has(ABANDONED_TRAILER),
    });
  }
}

function statusMessage(headers: HeaderFields): string {
  const text = headers.get("grpc-message");
  return text === undefined
    ? `HTTP status ${headers.get(":status") ?? "unknown"}, no message`
    : decodeStatusMessage(text);
}
