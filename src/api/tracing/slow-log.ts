import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { LogFields } from "./log-fields.ts";

const PERIOD_MS = 10_000;
const LINES_MAX = 50;
/** One user gets only some of a period's lines, so that it cannot hide the slow calls of others. */
const USER_LINES_MAX = 10;

/** Writes a limited number of lines about slow calls, and says how many it has left out. */
export class SlowLog {
  readonly #clock: Pick<Clock, "after">;
  readonly #logger: Logger;
  readonly #linesOfUsers = new Map<string, number>();
  #lines = 0;
  #skipped = 0;

  constructor(dependencies: { readonly clock: Pick<Clock, "after">; readonly logger: Logger }) {
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
  }

  /** `user` is empty for all clients that are not a user. */
  record(user: string, fields: () => LogFields): void {
    const own = this.#linesOfUsers.get(user) ?? 0;
    if (own >= USER_LINES_MAX || this.#lines >= LINES_MAX) {
      this.#skipped += 1;
      return;
    }
    if (this.#lines === 0) {
      this.#clock.after(PERIOD_MS, () => this.#endPeriod());
    }
    this.#lines += 1;
    this.#linesOfUsers.set(user, own + 1);
    this.#logger.warn("slow request", fields());
  }

  #endPeriod(): void {
    if (this.#skipped > 0) {
      this.#logger.warn("more slow requests were not logged", { count: this.#skipped });
    }
    this.#linesOfUsers.clear();
    this.#lines = 0;
    this.#skipped = 0;
  }
}
