import { Counter, Gauge, type Registry } from "prom-client";
import type { MirrorStatus } from "./mirror-status.ts";
import { PHASES } from "./plans.ts";

const GAUGES: readonly (readonly [string, string, (status: MirrorStatus) => number | null])[] = [
  [
    "healthy",
    "1 while the mirror works, and 0 while it reports a problem.",
    ({ isHealthy }) => Number(isHealthy),
  ],
  [
    "lag_seconds",
    "The time since the target last had all writes of the source. It is 0 before the first copy is complete, and after the promotion.",
    ({ lagSeconds }) => lagSeconds,
  ],
  ["position", "The last revision of the source that the target has.", ({ position }) => position],
  [
    "source_revision",
    "The source's revision when the mirror last asked.",
    ({ sourceRevision }) => sourceRevision,
  ],
  [
    "source_written",
    "1 if the source has writes that the promoted target lacks.",
    ({ isSourceWritten }) => Number(isSourceWritten),
  ],
];

/** The metrics of `raftctl mirror`. */
export class MirrorMetrics {
  readonly copiedBytesTotal: Counter;
  readonly #phase: Gauge<"phase">;
  readonly #setters: readonly ((status: MirrorStatus) => void)[];

  constructor({ registry }: { readonly registry: Registry }) {
    const registers = [registry];
    this.#phase = new Gauge({
      name: "raft_mirror_phase",
      help: "1 for the mirror's current phase, and 0 for the other phases.",
      labelNames: ["phase"],
      registers,
    });
    this.#setters = GAUGES.map(([name, help, valueOf]) => {
      const gauge = new Gauge({ name: `raft_mirror_${name}`, help, registers });
      return (status) => gauge.set(valueOf(status) ?? 0);
    });
    this.copiedBytesTotal = new Counter({
      name: "raft_mirror_copied_bytes_total",
      help: "The size of the changes that this process has written to the target.",
      registers,
    });
  }

  set(status: MirrorStatus): void {
    for (const phase of PHASES) {
      this.#phase.set({ phase }, Number(phase === status.phase));
    }
    for (const set of this.#setters) {
      set(status);
    }
  }
}
