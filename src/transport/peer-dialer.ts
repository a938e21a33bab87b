import type { TransportError } from "./transport-error.ts";

export type PeerMethod = "Messages" | "SendSnapshot";

/**
 * Receives the events of a call to a peer. Its methods are never called from within `open` or
 * `write`.
 */
export interface PeerCallListener {
  answered(bytes: Uint8Array): void;
  /**
   * Called once, as the last event of the call. `error` is null if the peer ended the call
   * successfully.
   */
  ended(error: TransportError | null): void;
}

/** An outgoing stream of bytes to a peer, with its responses. */
export interface PeerCall {
  /** The IP address that the call is connected to; null before it is. */
  readonly remoteHost: string | null;
  /**
   * Sends one request, which consists of these pieces. `written` is called when the connection has
   * taken them, which its flow control may delay. It is not called if the call ends first.
   */
  write(pieces: readonly Uint8Array[], written: () => void): void;
  /** Returns true if the call began with a token or certificate that a rotation is replacing. */
  isOutdated?(): boolean;
  /** Ends the request stream. The peer may still respond. */
  end(): void;
  /** Ends the call and its connection at once; `ended` follows. Idempotent. */
  cancel(): void;
}

export interface PeerTarget {
  /** The peer's address as `host:port`. */
  readonly address: string;
  readonly method: PeerMethod;
  /**
   * The IP address at which the peer was last found. It is used while the name in `address` does
   * not resolve. Another node may have this IP address by now, so only an accepted handshake proves
   * that the peer was reached.
   */
  readonly lastHost?: string | null;
  /**
   * The IP addresses that accepted a connection but not the call, with the latest failure last. The
   * name's other addresses are tried first.
   */
  readonly failedHosts?: readonly string[];
}

/**
 * Opens calls to peers, each on its own connection. So names are resolved again for each call, and
 * no call waits behind another's data.
 */
export interface PeerDialer {
  open(target: PeerTarget, listener: PeerCallListener): PeerCall;
}
