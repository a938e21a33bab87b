import type { Socket } from "node:net";
import type { Clock } from "../utils/clock.ts";
import { withoutIpv6Prefix } from "../utils/host-port.ts";
import type { Logger } from "../utils/logger.ts";
import { timeText } from "./chain.ts";
import { DAY_MS, thresholdMs, type Validity, WARNING } from "./expiry.ts";

/**
 * Certificates with a shorter lifetime are neither reported nor made to reconnect. Nobody copies
 * them by hand, and some issuers renew them only in their last tenth.
 */
const WATCHED_LIFE_MIN_MS = 7 * DAY_MS;
/** A client that connects only for a moment is reported this long, so that a scrape sees it. */
const REPORTED_MIN_MS = 120_000;
/** The most clients that are reported, because each becomes a series in Prometheus. */
const REPORTED_MAX = 100;

/** A valid certificate that a client has shown. */
export interface ShownCertificate extends Validity {
  /** The common name; null if it has none. */
  readonly name: string | null;
}

/** A client whose certificate expires soon, and which has no newer one. */
export interface ExpiringClient {
  /** The common name of its certificate; empty if it has none. */
  readonly user: string;
  /** The IP address from which it has connected. */
  readonly address: string;
  readonly expiresAtMs: number;
}

/**
 * Finds the clients that will be locked out because nothing renews their certificate.
 *
 * A connection keeps the certificate that it began with, so an old certificate alone proves
 * nothing: the client's files may have been renewed since. Therefore a client is reported only if
 * it connects with a certificate that is already close to expiry, and an older connection is ended
 * once, when its certificate reaches that point.
 */
export class ExpiringClients {
  readonly #dependencies: { readonly clock: Clock; readonly logger: Logger };
  /** When the certificate of each open connection expires. */
  readonly #expiries = new Map<Socket, number>();
  /** No certificate in `#expiries` expires before this time. */
  #nextExpiryMs = Number.POSITIVE_INFINITY;
  /** When each connection is due whose certificate was not close to expiry when it began. */
  readonly #early = new Map<Socket, number>();
  /** No connection in `#early` is due before this time. */
  #nextDueMs = Number.POSITIVE_INFINITY;
  readonly #late = new Map<Socket, ExpiringClient>();
  /** The clients that have lately connected with an expiring certificate, by user and address. */
  readonly #recent = new Map<
    string,
    { readonly client: ExpiringClient; readonly untilMs: number }
  >();

  constructor(dependencies: { readonly clock: Clock; readonly logger: Logger }) {
    this.#dependencies = dependencies;
  }

  add(socket: Socket, certificate: ShownCertificate): void {
    const { name, notBeforeMs, notAfterMs } = certificate;
    this.#expiries.set(socket, notAfterMs);
    this.#nextExpiryMs = Math.min(this.#nextExpiryMs, notAfterMs);
    if (notAfterMs - notBeforeMs < WATCHED_LIFE_MIN_MS) {
      return;
    }
    const address = withoutIpv6Prefix(socket.remoteAddress ?? "unknown");
    const client = { user: name ?? "", address, expiresAtMs: notAfterMs };
    const dueMs = notAfterMs - thresholdMs(certificate, WARNING);
    if (Date.now() < dueMs) {
      this.#early.set(socket, dueMs);
      this.#nextDueMs = Math.min(this.#nextDueMs, dueMs);
    } else {
      this.#report(socket, client);
    }
  }

  remove(socket: Socket): void {
    this.#expiries.delete(socket);
    this.#early.delete(socket);
    this.#late.delete(socket);
  }

  /**
   * Returns the connections whose clients must reconnect to show their current certificate. The
   * caller must close them, because each is returned only once.
   */
  takeDue(countMax: number): readonly Socket[] {
    const nowMs = Date.now();
    if (nowMs < this.#nextDueMs) {
      return [];
    }
    const taken: Socket[] = [];
    this.#nextDueMs = Number.POSITIVE_INFINITY;
    for (const [socket, dueMs] of this.#early) {
      if (nowMs >= dueMs && taken.length < countMax) {
        this.#early.delete(socket);
        taken.push(socket);
      } else {
        this.#nextDueMs = Math.min(this.#nextDueMs, dueMs);
      }
    }
    return taken;
  }

  /**
   * Returns the connections whose certificate has expired. The caller must close them, because each
   * is returned only once.
   */
  takeExpired(countMax: number): readonly Socket[] {
    const nowMs = Date.now();
    if (nowMs <= this.#nextExpiryMs) {
      return [];
    }
    const expired = [...this.#expiries].filter(([, atMs]) => atMs < nowMs).slice(0, countMax);
    for (const [socket] of expired) {
      this.remove(socket);
    }
    this.#nextExpiryMs = this.earliestExpiryMs() ?? Number.POSITIVE_INFINITY;
    return expired.map(([socket]) => socket);
  }

  /** Returns the earliest expiry among the open connections, or null if none has a certificate. */
  earliestExpiryMs(): number | null {
    const expiries = [...this.#expiries.values()];
    return expiries.length === 0 ? null : expiries.reduce((one, other) => Math.min(one, other));
  }

  /** Returns each expiring client once, beginning with the most urgent. */
  list(): readonly ExpiringClient[] {
    this.#forgetOld();
    const recent = [...this.#recent.values()].map(({ client }) => client);
    const all = [...this.#late.values(), ...recent].toSorted(
      (one, other) => one.expiresAtMs - other.expiresAtMs,
    );
    const distinct = new Map<string, ExpiringClient>();
    for (const client of all) {
      if (distinct.size < REPORTED_MAX && !distinct.has(keyOf(client))) {
        distinct.set(keyOf(client), client);
      }
    }
    return [...distinct.values()];
  }

  #report(socket: Socket, client: ExpiringClient): void {
    const { clock, logger } = this.#dependencies;
    this.#late.set(socket, client);
    this.#forgetOld();
    if (!this.#recent.has(keyOf(client)) && this.#recent.size < REPORTED_MAX) {
      this.#recent.set(keyOf(client), { client, untilMs: clock.now() + REPORTED_MIN_MS });
      const { user, address, expiresAtMs } = client;
      logger.warn("a client's certificate expires soon, and the client needs a new one", {
        user,
        address,
        expiresAt: timeText(expiresAtMs),
      });
    }
  }

  #forgetOld(): void {
    const now = this.#dependencies.clock.now();
    for (const [key, { untilMs }] of this.#recent) {
      if (now >= untilMs) {
        this.#recent.delete(key);
      }
    }
  }
}

function keyOf({ user, address }: ExpiringClient): string {
  return `${address} ${user}`;
}
