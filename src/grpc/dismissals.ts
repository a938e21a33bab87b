import type { Clock } from "../utils/clock.ts";
import type { CallerConnection } from "./connection-shares.ts";

/**
 * The most connections that one round dismisses. Each client comes back with a TLS handshake, and
 * if the whole cluster has no leader, all members do this at the same time.
 */
const DISMISSED_AT_ONCE_MAX = 100;
/** How long a new connection is left alone, so that no client reconnects in a tight loop. */
const NEW_CONNECTION_MS = 1000;

interface Dismissible {
  readonly openedAtMs: number;
  readonly dismiss: () => void;
}

/**
 * Asks clients to reconnect while others serve and this member cannot, so that a load balancer can
 * take them there. Every connection is asked once. A Service keeps sending new connections here
 * until its probes have noticed, so a later connection is asked too, once a call on it has failed.
 * Clients that only make serializable reads are thus disturbed at most once.
 */
export class Dismissals {
  readonly #clock: Pick<Clock, "now">;
  readonly #open = new Map<CallerConnection, Dismissible>();
  /** The connections to dismiss whose calls have failed. They go before the others. */
  readonly #failed = new Set<CallerConnection>();
  /** The other connections to dismiss, or null while the member serves. */
  #others: Set<CallerConnection> | null = null;

  constructor({ clock }: { readonly clock: Pick<Clock, "now"> }) {
    this.#clock = clock;
  }

  get isActive(): boolean {
    return this.#others !== null;
  }

  add(connection: CallerConnection, dismiss: () => void): void {
    this.#open.set(connection, { openedAtMs: this.#clock.now(), dismiss });
  }

  remove(connection: CallerConnection): void {
    this.#open.delete(connection);
    this.#failed.delete(connection);
    this.#others?.delete(connection);
  }

  /** Notes that a call on the connection has failed with UNAVAILABLE. */
  callFailed(connection: CallerConnection): void {
    if (this.isActive && this.#open.has(connection)) {
      this.#failed.add(connection);
    }
  }

  /** Dismisses the next connections. It must be called a few times a second. */
  follow(isRefusing: boolean): void {
    if (!isRefusing) {
      this.#others = null;
      this.#failed.clear();
      return;
    }
    this.#others ??= new Set(this.#open.keys());
    const openedBeforeMs = this.#clock.now() - NEW_CONNECTION_MS;
    let left = DISMISSED_AT_ONCE_MAX;
    for (const connection of [...this.#failed, ...this.#others]) {
      const open = this.#open.get(connection);
      if (left > 0 && open !== undefined && open.openedAtMs <= openedBeforeMs) {
        left -= 1;
        this.remove(connection);
        open.dismiss();
      }
    }
  }
}
