import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { ArchiveState } from "./archiver.ts";

/** The metrics of `raftctl archive`. */
export class ArchiveMetrics {
  readonly #set = new MetricSet();
  readonly #lagSeconds = this.#set.gauge(
    "raft_archive_lag_seconds",
    "Age of the newest state that can be restored. It can reach a minute in an idle cluster, although no write is missing then.",
  );
  readonly #gaps = this.#set.gauge(
    "raft_archive_gaps",
    "Periods that are missing from the archive.",
  );
  readonly #lastGap = this.#set.gauge(
    "raft_archive_last_gap_timestamp_seconds",
    "When the newest gap ended. It is the current time while the gap is open, and 0 if there is no gap.",
  );
  readonly #from = this.#set.gauge(
    "raft_archive_recoverable_from_timestamp_seconds",
    "Time of the oldest state that can be restored; 0 if there is none.",
  );
  readonly #until = this.#set.gauge(
    "raft_archive_recoverable_until_timestamp_seconds",
    "Time of the newest state that can be restored; 0 if there is none.",
  );
  readonly #bufferedBytes = this.#set.gauge(
    "raft_archive_buffered_bytes",
    "Size of the change files that wait for their upload.",
  );
  readonly failuresTotal = this.#set.counter(
    "raft_archive_failures_total",
    "Failed attempts to read the cluster or to use the destination.",
    ["of"],
  );

  constructor(dependencies: { readonly registry: Registry }) {
    this.#set.addTo(dependencies.registry);
    for (const of of ["cluster", "destination"]) {
      this.failuresTotal.inc({ of }, 0);
    }
  }

  /** Updates the gauges from the archiver's state. It is called before each scrape. */
  set(
    { periods, gaps, bufferedBytes }: ArchiveState,
    { nowMs, startedMs }: { readonly nowMs: number; readonly startedMs: number },
  ): void {
    const untilMs = periods.at(-1)?.untilMs;
    const gap = gaps.at(-1);
    this.#lagSeconds.set(Math.max(0, nowMs - (untilMs ?? startedMs)) / 1000);
    this.#gaps.set(gaps.length);
    this.#lastGap.set(gap === undefined ? 0 : (gap.untilMs ?? nowMs) / 1000);
    this.#from.set((periods.toSorted((a, b) => a.fromMs - b.fromMs)[0]?.fromMs ?? 0) / 1000);
    this.#until.set((untilMs ?? 0) / 1000);
    this.#bufferedBytes.set(bufferedBytes);
  }
}
