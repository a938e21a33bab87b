import type { MetricsIds } from "../api/tenants/metrics-ids.ts";
import type { Registry } from "prom-client";
import { WatchHubs } from "../api/watch/watch-hubs.ts";
import type { FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { ClientMemory } from "../grpc/client-memory.ts";
import type { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import type { Storage } from "../storage/types.ts";
import type { NodeTls } from "../tls/node-tls.ts";
import { yieldToIo } from "../utils/clock.ts";
import type { MemoryPlan } from "./memory/memory-plan.ts";
import { ProcessMetrics } from "./process-metrics.ts";
import { quotaBytesOf, spaceShortageOf } from "./space-status.ts";

// These functions create the parts that the services of a node process share.

/** The cached events take this share of the memory limit, and so do the unread ones. */
const EVENTS_MEMORY_SHARE = 0.025;

export function createWatchHubs(
  options: {
    readonly memory: MemoryPlan;
    readonly keyAnswerBytesMax: number;
    readonly watchProgressMs: number;
  },
  dependencies: { readonly fairness: FairBudgetDependencies; readonly clients: ClientMemory },
): WatchHubs {
  const eventBytesMax = options.memory.limitBytes * EVENTS_MEMORY_SHARE;
  return new WatchHubs(
    {
      historyBytesMax: eventBytesMax,
      messagesBytesMax: eventBytesMax,
      fragmentBytesMax: options.keyAnswerBytesMax,
      progressIntervalMs: options.watchProgressMs,
    },
    { ...dependencies, yieldToIo },
  );
}

export function createProcessMetrics(dependencies: {
  readonly registry: Registry;
  readonly storage: Storage;
  readonly kv: () => KvStateMachine | null;
  readonly hasDiverged: () => boolean;
  readonly tls: Pick<NodeTls, "status" | "expiringClients">;
  readonly metricsIds: Pick<MetricsIds, "ofUser">;
  readonly watchHubs: WatchHubs;
  readonly clients: ClientMemory;
  readonly version: string;
}): ProcessMetrics {
  const { registry, storage, kv, hasDiverged, tls, watchHubs, version } = dependencies;
  return new ProcessMetrics({
    registry,
    storageUsage: () => storage.usage(),
    storageSpace: () => storage.space?.(),
    quotaBytes: () => quotaBytesOf(storage),
    alarms: () => ({
      NOSPACE: spaceShortageOf(storage) !== null,
      CORRUPT: hasDiverged(),
    }),
    certificateExpiresAtMs: () => tls.status().credentials?.expiresAtMs,
    expiringClients: tls.expiringClients,
    metricsIds: dependencies.metricsIds,
    clients: dependencies.clients,
    leaseCount: () => kv()?.leases().size,
    revisions: () => {
      const machine = kv();
      return machine
        ? { latest: machine.revision(), compacted: machine.compaction().revision }
        : undefined;
    },
    watchCounts: () => watchHubs.counts,
    version,
  });
}
