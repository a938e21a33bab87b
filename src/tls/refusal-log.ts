import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

const LOG_INTERVAL_MS = 60_000;
/**
 * The most distinct reasons for refused connections that are tracked. A reason can contain data
 * from a client, so their number would otherwise be unbounded.
 */
const REASONS_MAX = 100;

interface Tally {
  count: number;
  nextLogAtMs: number;
}

/** Logs why clients are refused: each reason at once, and then at most once a minute. */
export class RefusalLog {
  readonly #port: string;
  readonly #message: string;
  readonly #dependencies: { readonly clock: Clock; readonly logger: Logger };
  readonly #tallies = new Map<string, Tally>();

  constructor(
    options: { readonly port: string; readonly message?: string },
    dependencies: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#port = options.port;
    this.#message = options.message ?? "connection refused";
    this.#dependencies = dependencies;
  }

  note(reason: string, peer: string): void {
    const now = this.#dependencies.clock.now();
    const tally = this.#tallyOf(reason);
    tally.count += 1;
    if (now >= tally.nextLogAtMs) {
      const { count } = tally;
      this.#dependencies.logger.warn(this.#message, {
        port: this.#port,
        reason,
        peer,
        count,
      });
      tally.count = 0;
      tally.nextLogAtMs = now + LOG_INTERVAL_MS;
    }
  }

  #tallyOf(reason: string): Tally {
    const known = this.#tallies.get(reason);
    if (known !== undefined) {
      return known;
    }
    if (this.#tallies.size >= REASONS_MAX) {
      this.#tallies.clear();
    }
    const tally = { count: 0, nextLogAtMs: Number.NEGATIVE_INFINITY };
    this.#tallies.set(reason, tally);
    return tally;
  }
}
