import { HOLD_RENEWAL_MS } from "../../model/history-holds.ts";
import { type SourceConnection, SourceError, type WallClock } from "./change-source.ts";

/** What another archiver needs from the cluster's history to continue after a change file. */
export interface Continuation {
  /** The last revision in the file. */
  readonly last: number;
  /** The revision of the file's hash, from which the cluster is compared with the archive. */
  readonly compared: number;
}

/**
 * Asks the cluster to keep the history that the archive lacks. Files that wait for upload count as
 * lacking, because the buffer is lost with its machine.
 */
export class HistoryHolder {
  readonly #clock: Pick<WallClock, "steadyMs">;
  readonly #refused: (message: string) => void;
  #uploaded: Continuation | null = null;
  #buffered: Continuation | null = null;
  #dueMs = Number.NEGATIVE_INFINITY;
  #lastRefusal: string | null = null;
  #bug: { readonly error: unknown } | null = null;

  constructor(clock: Pick<WallClock, "steadyMs">, refused: (message: string) => void) {
    this.#clock = clock;
    this.#refused = refused;
  }

  /** Renews the hold in the background. `firstBuffered` is null if all files are uploaded. */
  renewIfDue(
    connection: SourceConnection,
    stored: Continuation,
    firstBuffered: number | null,
  ): void {
    if (this.#bug !== null) {
      throw this.#bug.error;
    }
    const isUploaded = ({ last }: Continuation): boolean => last < (firstBuffered ?? Infinity);
    this.#uploaded =
      [stored, this.#buffered].find((one) => one !== null && isUploaded(one)) ?? this.#uploaded;
    if (this.#buffered === null || isUploaded(this.#buffered)) {
      this.#buffered = stored;
    }
    if (this.#clock.steadyMs() >= this.#dueMs) {
      this.#dueMs = this.#clock.steadyMs() + HOLD_RENEWAL_MS;
      const { compared } = this.#uploaded ?? stored;
      void this.#renew(connection, [compared, stored.compared, stored.last]);
    }
  }

  async #renew(connection: SourceConnection, revisions: readonly number[]): Promise<void> {
    try {
      const refusal = (await connection.hold?.(revisions)) ?? null;
      if (refusal !== null && refusal !== this.#lastRefusal) {
        this.#refused(`the cluster's compaction does not wait for this archiver: ${refusal}`);
      }
      this.#lastRefusal = refusal;
    } catch (error) {
      // The loop that records changes reports an outage of the member.
      this.#bug = error instanceof SourceError ? null : { error };
    }
  }
}
