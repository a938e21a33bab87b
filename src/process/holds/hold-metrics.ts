import { Gauge, type Registry } from "prom-client";
import type { NodeHolds } from "./node-holds.ts";

export function registerHoldMetrics(registry: Registry, holds: () => NodeHolds | null): void {
  const readers: Gauge = new Gauge({
    name: "raft_kv_history_holds",
    help: "Archivers and mirrors for which automatic compaction waits if they fall behind",
    registers: [registry],
    collect: () => readers.set(holds()?.shared.inForce().length ?? 0),
  });
  const revisions: Gauge = new Gauge({
    name: "raft_kv_held_revisions",
    help: "Revisions that are due for automatic compaction, but are kept for an archiver or a mirror that is behind",
    registers: [registry],
    collect: () => revisions.set(holds()?.wait.heldRevisions ?? 0),
  });
}
