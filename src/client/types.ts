/** The timeout and the abort signal of one request. */
export interface RequestLimits {
  /**
   * The timeout, including all retries; Infinity for none. Default: the `timeoutMs` of `connect`.
   */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A client of a cluster with any state machine. A string is sent as UTF-8. */
export interface RaftClient extends Disposable {
  /** The members' addresses that the client has learned, and the endpoints passed to `connect`. */
  readonly endpoints: readonly string[];

  /**
   * Returns the state machine's result once the command is committed and applied. The command is
   * retried only if it certainly had no effect. Use a session to also retry after a lost response.
   *
   * @throws RaftClientError, whose `outcome` says whether the command took effect.
   */
  propose(command: Uint8Array | string, limits?: RequestLimits): Promise<Buffer>;

  /**
   * Queries the state machine. The result reflects every command that completed before the query
   * began. With `serializable`, a member responds from its own state, which may be outdated.
   *
   * @throws RaftClientError
   */
  query(
    request: Uint8Array | string,
    options?: RequestLimits & { readonly serializable?: boolean | undefined },
  ): Promise<Buffer>;

  /**
   * Creates a session, in which each command takes effect only once even if it is retried. The
   * session is registered in the cluster when its first command is proposed.
   */
  session(): ClientSession;

  /** Ends all requests and connections. */
  close(): void;
}

/** The client that `connect` returns. */
export interface WatchingClient extends RaftClient {
  /**
   * Yields the result of a query, and then each newer result. Results that the loop had no time for
   * are skipped. It continues at another member after a failure, and never goes back, except after
   * a restore. `timeoutMs` limits only the wait for the first result. The iteration ends when the
   * signal is aborted or the client is closed.
   *
   * @throws RaftClientError if the state machine refuses the query.
   */
  watch(request: Uint8Array | string, limits?: RequestLimits): AsyncGenerator<Buffer, void, void>;
}

/**
 * A session makes each command take effect only once, however often the client has to resend it.
 */
export interface ClientSession {
  /**
   * Like `RaftClient.propose`, but also retries the command after a lost response. Calling this
   * twice makes two commands, so to wait longer for a command, raise its timeout instead. Commands
   * that are sent at the same time may take effect in any order.
   *
   * @throws RaftClientError. Its outcome is `unknown` only if the request has timed out, if the
   * cluster has evicted the session to make room for others, or if a new cluster has replaced the
   * old one.
   */
  propose(command: Uint8Array | string, limits?: RequestLimits): Promise<Buffer>;
}
