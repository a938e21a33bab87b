import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

const INTERVAL_MS = 3_600_000;
const HOSTS_MAX = 100;

/**
 * Logs the address of each client that connects in plaintext, at most once an hour, so that these
 * clients can be moved to TLS.
 */
export class PlaintextLog {
  readonly #dependencies: { readonly clock: Clock; readonly logger: Logger };
  readonly #hosts = new Set<string>();
  #endsAtMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: { readonly clock: Clock; readonly logger: Logger }) {
    this.#dependencies = dependencies;
  }

  note(host: string): void {
    const { clock, logger } = this.#dependencies;
    const now = clock.now();
    if (now >= this.#endsAtMs) {
      this.#hosts.clear();
      this.#endsAtMs = now + INTERVAL_MS;
    }
    if (!this.#hosts.has(host) && this.#hosts.size < HOSTS_MAX) {
      this.#hosts.add(host);
      logger.info("client uses plaintext", { host });
    }
  }
}
