import type { Socket } from "node:net";

/**
 * The most connections to a port that may be open without having presented a valid authentication
 * token yet. The limit is higher than the number of members, Kubernetes operators and people that
 * would connect to a node at the same moment.
 */
export const UNPROVEN_MAX = 100;

/**
 * Tracks the connections to a token-protected port that have not presented a valid token yet.
 * Beyond their limit the oldest is closed, which is safe because real clients send the token with
 * their first request. They get at most half of the port's connections, because a full port would
 * refuse new clients before it closes anything.
 */
export class UnprovenConnections {
  readonly #sockets = new Set<Socket>();
  readonly #countMax: number;
  readonly #onClosed: () => void;

  constructor(
    { connectionsMax }: { readonly connectionsMax: number },
    dependencies: { readonly onClosed: () => void },
  ) {
    this.#countMax = Math.min(UNPROVEN_MAX, Math.ceil(connectionsMax / 2));
    this.#onClosed = dependencies.onClosed;
  }

  /**
   * Tracks a new connection, and returns the function to call once it has presented a valid
   * authentication token.
   */
  add(socket: Socket): () => void {
    const forget = (): void => void this.#sockets.delete(socket);
    socket.once("close", forget);
    this.#sockets.add(socket);
    const [oldest] = this.#sockets;
    if (this.#sockets.size > this.#countMax && oldest !== undefined) {
      this.#sockets.delete(oldest);
      oldest.destroy();
      this.#onClosed();
    }
    return forget;
  }
}
