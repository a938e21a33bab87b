import type { Counter, Registry } from "prom-client";
import type { MetricsIds } from "../api/tenants/metrics-ids.ts";
import { MetricSet } from "../utils/metric-set.ts";
import type { StorageSpace } from "../storage/types.ts";
import type { Refusal } from "../fairness/fair-budget.ts";
import type { ExpiringClients } from "../tls/expiring-clients.ts";
import { registerLogMetrics } from "../utils/log-metrics.ts";

/** The Prometheus metrics about the process's storage, keys, certificates and Node.js runtime. */
export class ProcessMetrics {
  readonly #rangesRefused: Counter<"reason">;
  #rangeBytes = 0;

  constructor(dependencies: {
    readonly registry: Registry;
    /** Returns the database's use of disk and memory, or null while it is closed. */
    readonly storageUsage: () => {
      readonly diskBytes: number;
      readonly memoryBytes: number;
    } | null;
    /** Returns the state of the volume's space, or undefined if the store has no size limit. */
    readonly storageSpace?: () => StorageSpace | undefined;
    /** Returns the database size at which writes are refused, or null if there is no limit. */
    readonly quotaBytes: () => number | null;
    /** Whether this member raises each alarm, by its name in etcd. */
    readonly alarms: () => Readonly<Record<string, boolean>>;
    /** Returns the number of leases, or undefined if no key-value state machine runs. */
    readonly leaseCount?: () => number | undefined;
    /** Returns the store's revisions, or undefined if no key-value state machine runs. */
    readonly revisions?: () => { readonly latest: number; readonly compacted: number } | undefined;
    /** Returns the number of all watches and of lagging ones, or null before the first watch. */
    readonly watchCounts?: () => { readonly all: number; readonly behind: number } | null;
    /**
     * Returns when the certificate expires, in milliseconds since 1970, or undefined without one.
     */
    readonly certificateExpiresAtMs?: () => number | undefined;
    readonly expiringClients: Pick<ExpiringClients, "earliestExpiryMs" | "list">;
    readonly metricsIds: Pick<MetricsIds, "ofUser">;
    readonly clients?: { readonly bytes: number; readonly bytesMax: number };
    readonly version: string;
  }) {
    const { registry, storageUsage, storageSpace, leaseCount, revisions, watchCounts } =
      dependencies;
    registerLogMetrics(registry);
    const metrics = new MetricSet(registry);
    metrics.readGauge(
      "raft_server_range_bytes_in_flight",
      "Bytes reserved for read responses that are being built or have not been sent yet",
      () => this.#rangeBytes,
    );
    this.#rangesRefused = metrics.counter(
      "raft_server_range_refusals_total",
      "Reads refused because the memory for responses was used up, by reason: queueFull, expired",
      ["reason"],
    );
    metrics.readGauge(
      "raft_tls_certificate_expiry_timestamp_seconds",
      "When this member's certificate expires, in seconds since 1970; 0 if it has none",
      () => (dependencies.certificateExpiresAtMs?.() ?? 0) / 1000,
    );
    const { expiringClients, metricsIds } = dependencies;
    metrics.readGauge(
      "raft_tls_client_certificate_expiry_timestamp_seconds",
      "The earliest expiry among the certificates of connected clients, in seconds since 1970; missing if no client has shown one",
      () => {
        const expiryMs = expiringClients.earliestExpiryMs();
        return expiryMs === null ? null : expiryMs / 1000;
      },
    );
    metrics.readGauge(
      "raft_tls_expiring_client_timestamp_seconds",
      "When the certificate of a client expires, in seconds since 1970; only for clients that have connected with a certificate close to its expiry, for at most 100 of them, and for at least two minutes each; user is the id of the certificate's common name, or else that name, which can be empty",
      {
        labels: ["user", "address"],
        read: () =>
          expiringClients
            .list()
            .map(({ user, address, expiresAtMs }) => [
              { user: metricsIds.ofUser(user) ?? user, address },
              expiresAtMs / 1000,
            ]),
      },
    );
    metrics.readGauge(
      "rocksdb_disk_bytes",
      "Bytes of the database on disk",
      () => storageUsage()?.diskBytes ?? 0,
    );
    metrics.readGauge(
      "rocksdb_memory_bytes",
      "Memory budgeted for RocksDB's memtables and caches, plus the log entries held in memory",
      () => storageUsage()?.memoryBytes ?? 0,
    );
    if (storageSpace !== undefined) {
      metrics.readGauge(
        "raft_storage_free_bytes",
        "Bytes that the store can still use on its volume; less if other programs fill the same disk",
        () => storageSpace()?.freeBytes ?? 0,
      );
      metrics.readGauge(
        "raft_storage_margin_bytes",
        "Free space below which writes are refused",
        () => storageSpace()?.marginBytes ?? 0,
      );
    }
    metrics.readGauge(
      "raft_storage_quota_bytes",
      "Database size at which writes are refused; missing if there is no limit",
      dependencies.quotaBytes,
    );
    metrics.readGauge(
      "raft_alarm",
      "1 while this member raises the alarm, else 0: NOSPACE for a full volume, which stops writes on all members; CORRUPT for data that differs from the majority's",
      {
        labels: ["alarm"],
        read: () =>
          Object.entries(dependencies.alarms()).map(([alarm, isRaised]) => [
            { alarm },
            Number(isRaised),
          ]),
      },
    );
    if (leaseCount !== undefined) {
      metrics.readGauge(
        "raft_kv_leases",
        "Number of leases in the key-value store",
        () => leaseCount() ?? 0,
      );
    }
    if (revisions !== undefined) {
      metrics.readGauge(
        "raft_kv_revision",
        "Revision of the key-value store at this member",
        () => revisions()?.latest ?? 0,
      );
      metrics.readGauge(
        "raft_kv_compacted_revision",
        "Revision up to which the history is compacted; 0 or less if it was never compacted",
        () => revisions()?.compacted ?? 0,
      );
    }
    const { clients } = dependencies;
    if (clients !== undefined) {
      metrics.readGauge(
        "raft_server_client_memory_bytes",
        "Memory that the connections, streams, watches, leases and calls of clients are counted for",
        () => clients.bytes,
      );
      metrics.readGauge(
        "raft_server_client_memory_limit_bytes",
        "The budget for raft_server_client_memory_bytes. From 90% of it, new streams and watches are refused",
        () => clients.bytesMax,
      );
    }
    if (watchCounts !== undefined) {
      metrics.readGauge(
        "raft_kv_watches",
        "Watches that clients have open at this member",
        () => watchCounts()?.all ?? 0,
      );
      metrics.readGauge(
        "raft_kv_watches_behind",
        "Watches with events that their clients have not received yet",
        () => watchCounts()?.behind ?? 0,
      );
    }
    metrics.readGauge("raft_build_info", "Always 1; the label has the version of the release", {
      labels: ["version"],
      read: () => [[{ version: dependencies.version }, 1]],
    });
  }

  /** Adds to the memory that is reserved for read responses. `bytes` is negative for a release. */
  rangeBytesReserved(bytes: number): void {
    this.#rangeBytes += bytes;
  }

  rangeRefused(reason: Refusal): void {
    this.#rangesRefused.inc({ reason });
  }
}
