import type { Registry } from "prom-client";
import { MetricSet } from "../utils/metric-set.ts";
import type { MirrorStatus } from "./mirror-status.ts";
import { PHASES } from "./plans.ts";

/** The metrics of `raftctl mirror`. */
export class MirrorMetrics {
  readonly #set = new MetricSet();
  readonly #phase = this.#set.gauge(
    "raft_mirror_phase",
    "1 for the mirror's current phase, and 0 for the other phases.",
    ["phase"],
  );
  readonly #healthy = this.#set.gauge(
    "raft_mirror_healthy",
    "1 while the mirror works, and 0 while it reports a problem.",
  );
  readonly #lagSeconds = this.#set.gauge(
    "raft_mirror_lag_seconds",
    "The time since the target last had all writes of the source. It is 0 before the first copy is complete, and after the promotion.",
  );
  readonly #position = this.#set.gauge(
    "raft_mirror_position",
    "The last revision of the source that the target has.",
  );
  readonly #sourceRevision = this.#set.gauge(
    "raft_mirror_source_revision",
    "The source's revision when the mirror last asked.",
  );
  readonly #sourceWritten = this.#set.gauge(
    "raft_mirror_source_written",
    "1 if the source has writes that the promoted target lacks.",
  );
  readonly copiedBytesTotal = this.#set.counter(
    "raft_mirror_copied_bytes_total",
    "The size of the changes that this process has written to the target.",
  );

  constructor({ registry }: { readonly registry: Registry }) {
    this.#set.addTo(registry);
  }

  set(status: MirrorStatus): void {
    for (const phase of PHASES) {
      this.#phase.set({ phase }, Number(phase === status.phase));
    }
    this.#healthy.set(Number(status.isHealthy));
    this.#lagSeconds.set(status.lagSeconds ?? 0);
    this.#position.set(status.position ?? 0);
    this.#sourceRevision.set(status.sourceRevision ?? 0);
    this.#sourceWritten.set(Number(status.isSourceWritten));
  }
}
