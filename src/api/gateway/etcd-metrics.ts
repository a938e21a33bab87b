import { Counter, Gauge, type LabelValues, type Metric, Registry } from "prom-client";
import type { CallMetrics, MethodCalls } from "../../grpc/call-metrics.ts";
import { RPC_CODE, rpcCodeName } from "../../grpc/rpc-error.ts";
import { assert } from "../../utils/assert.ts";
import { MetricSet } from "../../utils/metric-set.ts";

type Labels = LabelValues<string>;

interface Renaming {
  readonly name: string;
  /** The name of the node's own metric that supplies the values. */
  readonly source: string;
  /** etcd's name for the label that holds the peer's id. */
  readonly peerLabel?: "To" | "From";
}

/**
 * The metrics that etcd's dashboards and alerts read, each with the node's equivalent metric. Call
 * metrics and process metrics are handled separately.
 */
const RENAMINGS: readonly Renaming[] = [
  { name: "etcd_server_has_leader", source: "raft_has_leader" },
  { name: "etcd_server_is_leader", source: "raft_is_leader" },
  { name: "etcd_server_leader_changes_seen_total", source: "raft_leaders_found_total" },
  { name: "etcd_server_proposals_committed_total", source: "raft_commit_index" },
  { name: "etcd_server_proposals_applied_total", source: "raft_applied_index" },
  { name: "etcd_server_proposals_pending", source: "raft_proposals_pending" },
  { name: "etcd_server_quota_backend_bytes", source: "raft_storage_quota_bytes" },
  { name: "etcd_mvcc_db_total_size_in_bytes", source: "rocksdb_disk_bytes" },
  // RocksDB deletes unused files, so the database size "in use" equals the total size.
  { name: "etcd_mvcc_db_total_size_in_use_in_bytes", source: "rocksdb_disk_bytes" },
  // This is etcd's older name for the database size, which many dashboards still read.
  { name: "etcd_debugging_mvcc_db_total_size_in_bytes", source: "rocksdb_disk_bytes" },
  { name: "etcd_debugging_mvcc_current_revision", source: "raft_kv_revision" },
  { name: "etcd_debugging_mvcc_compact_revision", source: "raft_kv_compacted_revision" },
  { name: "etcd_debugging_mvcc_watcher_total", source: "raft_kv_watches" },
  { name: "etcd_debugging_mvcc_slow_watcher_total", source: "raft_kv_watches_behind" },
  { name: "etcd_disk_wal_fsync_duration_seconds", source: "raft_persist_duration_seconds" },
  { name: "etcd_disk_backend_commit_duration_seconds", source: "raft_apply_duration_seconds" },
  {
    name: "etcd_network_peer_round_trip_time_seconds",
    source: "raft_peer_round_trip_seconds",
    peerLabel: "To",
  },
  {
    name: "etcd_network_peer_sent_failures_total",
    source: "raft_peer_messages_dropped_total",
    peerLabel: "To",
  },
  {
    name: "etcd_network_peer_sent_bytes_total",
    source: "raft_peer_sent_bytes_total",
    peerLabel: "To",
  },
  {
    name: "etcd_network_peer_received_bytes_total",
    source: "raft_peer_received_bytes_total",
    peerLabel: "From",
  },
];
/** The outcomes of `raft_proposals_total` that etcd counts as failures. */
const FAILED_OUTCOMES: readonly unknown[] = ["dropped", "failed", "unknown"];
const METHOD_LABELS = ["grpc_type", "grpc_service", "grpc_method"] as const;

/**
 * Creates the metrics registry of the client port. It has the node's own metrics, and etcd's
 * metrics with etcd's names, types and labels. If both sets use the same name, etcd's metric is
 * served. All values are computed from the node's own numbers at each scrape.
 */
export function createEtcdRegistry(node: Registry, calls: CallMetrics): Registry {
  const registry = new Registry();
  for (const { name, source, peerLabel } of RENAMINGS) {
    const relabel = ({ peer, ...labels }: Labels): Labels =>
      peerLabel === undefined ? labels : { ...labels, [peerLabel]: memberId(peer) };
    const labelNames = peerLabel === undefined ? [] : [peerLabel];
    registry.registerMetric(
      new RenamedMetric({ name, labelNames, relabel }, { source: find(node, source) }),
    );
  }
  registerFailedProposals(registry, find(node, "raft_proposals_total"));
  registerCalls(registry, calls);
  registerCallSeconds(registry, { node, calls });
  for (const { name } of node.getMetricsAsArray()) {
    if (registry.getSingleMetric(name) === undefined) {
      registry.registerMetric(find(node, name));
    }
  }
  return registry;
}

function find(registry: Registry, name: string): Metric {
  const metric = registry.getSingleMetric(name);
  assert(metric !== undefined, "the node must have the metric {}", name);
  return metric;
}

/** Formats a peer's node id in hexadecimal, as etcd and its clients print member ids. */
function memberId(peer: string | number | undefined): string {
  return Number(peer).toString(16);
}

/**
 * The values of another metric, of any type, under another name. It is a Gauge only because a
 * registry accepts no classes but its own.
 */
class RenamedMetric extends Gauge {
  readonly #name: string;
  readonly #relabel: (labels: Labels) => Labels | null;
  readonly #source: Metric;

  constructor(
    options: {
      readonly name: string;
      readonly labelNames: readonly string[];
      /**
       * Maps the labels of one sample of the original metric. Returning null leaves that sample
       * out.
       */
      readonly relabel: (labels: Labels) => Labels | null;
    },
    { source }: { readonly source: Metric },
  ) {
    const { name, labelNames, relabel } = options;
    super({ name, help: "that of its source", labelNames, registers: [] });
    this.#name = name;
    this.#relabel = relabel;
    this.#source = source;
  }

  override async get(): ReturnType<Gauge["get"]> {
    const metric = await this.#source.get();
    const values = metric.values.flatMap((value) => {
      const labels = this.#relabel(value.labels);
      if (labels === null) {
        return [];
      }
      // The parts of a histogram have names of their own, such as NAME_bucket.
      return "metricName" in value && typeof value.metricName === "string"
        ? { ...value, labels, metricName: value.metricName.replace(metric.name, this.#name) }
        : { ...value, labels };
    });
    return { ...metric, name: this.#name, values };
  }
}

function registerFailedProposals(registry: Registry, proposals: Metric): void {
  const failed = new Counter({
    name: "etcd_server_proposals_failed_total",
    help: "Proposals that were not applied, or whose outcome is unknown",
    registers: [registry],
    collect: async () => {
      const { values } = await proposals.get();
      failed.reset();
      for (const { labels, value } of values) {
        if (FAILED_OUTCOMES.includes(labels["outcome"])) {
          failed.inc(value);
        }
      }
    },
  });
}

function registerCalls(registry: Registry, calls: CallMetrics): void {
  const metrics = new MetricSet(registry);
  metrics.readCounter("grpc_server_started_total", "Calls started on the client port", {
    labels: METHOD_LABELS,
    read: () => calls.methodsOf("client").map((method) => [methodLabels(method), method.started]),
  });
  metrics.readCounter(
    "grpc_server_handled_total",
    "Calls answered on the client port, by status code",
    {
      labels: [...METHOD_LABELS, "grpc_code"],
      // Like etcd, report codes whose count is 0, too. Started calls minus handled calls is the
      // number of open streams.
      read: () =>
        calls
          .methodsOf("client")
          .flatMap((method) =>
            Object.values(RPC_CODE).map(
              (code) =>
                [
                  { ...methodLabels(method), grpc_code: etcdCodeName(code) },
                  method.ended.get(code) ?? 0,
                ] as const,
            ),
          ),
    },
  );
  const traffic = calls.trafficOf("client");
  metrics.readCounter(
    "etcd_network_client_grpc_received_bytes_total",
    "Bytes of messages received from clients",
    () => traffic.receivedBytes,
  );
  metrics.readCounter(
    "etcd_network_client_grpc_sent_bytes_total",
    "Bytes of messages sent to clients",
    () => traffic.sentBytes,
  );
}

function registerCallSeconds(
  registry: Registry,
  { node, calls }: { readonly node: Registry; readonly calls: CallMetrics },
): void {
  const name = "grpc_server_handling_seconds";
  const relabel = (labels: Labels): Labels | null =>
    calls.isServed("client", `${labels["grpc_service"]}/${labels["grpc_method"]}`)
      ? { ...labels, grpc_type: "unary" }
      : null;
  registry.registerMetric(
    new RenamedMetric({ name, labelNames: METHOD_LABELS, relabel }, { source: find(node, name) }),
  );
}

function methodLabels({ name }: MethodCalls): Record<(typeof METHOD_LABELS)[number], string> {
  return { grpc_type: name.shape, grpc_service: name.service, grpc_method: name.method };
}

/** Returns a status code's name as Go spells it, such as `ResourceExhausted` or `Canceled`. */
function etcdCodeName(code: number): string {
  const name = rpcCodeName(code);
  if (name === "OK") {
    return name;
  }
  return name === "CANCELLED"
    ? "Canceled"
    : name
        .split("_")
        .map((word) => `${word.slice(0, 1)}${word.slice(1).toLowerCase()}`)
        .join("");
}
