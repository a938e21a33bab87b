import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { LogFields } from "./log-fields.ts";

const PERIOD_MS = 10_000;
/** The most different events whose repeats are counted separately in one period. */
const KINDS_MAX = 1000;

export type AuditEvent = "loginFailed" | "userChange" | "admin" | "write";

/** Writes the lines of the audit log. */
export class AuditLog {
  readonly #clock: Pick<Clock, "after">;
  readonly #logger: Logger;
  readonly #repeated = new Map<string, { readonly line: LogFields; repeats: number }>();

  constructor(dependencies: { readonly clock: Pick<Clock, "after">; readonly logger: Logger }) {
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
  }

  record(event: AuditEvent, fields: LogFields): void {
    this.#logger.info("audit", { event, ...fields });
  }

  /**
   * Records an event that a client can cause in a loop. Its repeats from the same host are counted
   * and written as one line, so that they cannot flood the log.
   */
  recordRepeatable(event: AuditEvent, fields: LogFields): void {
    const full = { event, ...fields, client: String(fields["client"]).replace(/:\d+$/, "") };
    const isKept = this.#repeated.size < KINDS_MAX || this.#repeated.has(JSON.stringify(full));
    const line = isKept ? full : { event };
    const known = this.#repeated.get(JSON.stringify(line));
    if (known !== undefined) {
      known.repeats += 1;
      return;
    }
    if (this.#repeated.size === 0) {
      this.#clock.after(PERIOD_MS, () => this.flush());
    }
    this.#repeated.set(JSON.stringify(line), { line, repeats: 0 });
    this.record(event, fields);
  }

  /** Writes the repeats that were counted so far. */
  flush(): void {
    for (const { line, repeats } of this.#repeated.values()) {
      if (repeats > 0) {
        this.#logger.info("audit", { ...line, repeats });
      }
    }
    this.#repeated.clear();
  }
}
