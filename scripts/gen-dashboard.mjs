// Writes the chart's Grafana dashboard from the table below, so that a panel is one entry here
// and not a page of JSON.
import { settleFiles } from "./generated-files.mjs";

const CLUSTER = 'namespace="$namespace", raftcluster="$cluster"';
const RATE = "[$__rate_interval]";
const DATASOURCE = { type: "prometheus", uid: "${datasource}" };
const COLUMNS = 24;

const quantile = (metric, by, filter = "") =>
  `histogram_quantile(0.99, sum by (le, ${by}) (rate(${metric}_bucket{${CLUSTER}${filter}}${RATE})))`;

/** The age of a check. Until the first one, whose timestamp is 0, it is the age of the process. */
const since = (metric) =>
  `time() - (${metric}{${CLUSTER}} > 0 or process_start_time_seconds{${CLUSTER}} and ${metric}{${CLUSTER}})`;

/** A panel with the ten users for which an expression is largest. */
const topUsers = (title, expression, unit) => ({
  title: `Top tenants: ${title}`,
  description:
    "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
  unit,
  queries: { "{{user}}": `topk(10, ${expression})` },
});
const stored = (metric) => `max by (user) (${metric}{${CLUSTER}})`;
const open = (metric) => `sum by (user) (${metric}{${CLUSTER}})`;
const rate = (metric, filter = "") => `sum by (user) (rate(${metric}{${CLUSTER}${filter}}${RATE}))`;

/** `queries`: the name of each line, and its expression. */
const ROWS = [
  {
    height: 4,
    panels: [
      {
        title: "Has a leader",
        type: "stat",
        queries: { "": `max(raft_has_leader{${CLUSTER}})` },
      },
      { title: "Members", type: "stat", queries: { "": `count(raft_has_leader{${CLUSTER}})` } },
      {
        title: "Least space left, of the volume's margin",
        type: "stat",
        unit: "percentunit",
        queries: {
          "": `min(raft_storage_free_bytes{${CLUSTER}} / raft_storage_margin_bytes{${CLUSTER}})`,
        },
      },
      {
        title: "Since the last backup",
        type: "stat",
        unit: "s",
        queries: {
          "": `time() - max(raft_operator_backup_last_success_timestamp_seconds{${CLUSTER}})`,
        },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Conditions",
        queries: {
          "{{condition}}: {{reason}}": `max by (condition, reason) (raft_operator_cluster_condition{${CLUSTER}, condition=~"Ready|Available|Degraded|Stalled|ScaleBlocked", status="True"})`,
        },
      },
      {
        title: "Who leads",
        queries: { "{{pod}}": `raft_is_leader{${CLUSTER}}` },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Calls",
        unit: "reqps",
        queries: {
          "{{grpc_method}}": `sum by (grpc_method) (rate(grpc_server_handled_total{${CLUSTER}, grpc_service=~"etcdserverpb.*"}${RATE}))`,
        },
      },
      {
        title: "Calls that failed",
        unit: "reqps",
        queries: {
          "{{grpc_method}} {{grpc_code}}": `sum by (grpc_method, grpc_code) (rate(grpc_server_handled_total{${CLUSTER}, grpc_service=~"etcdserverpb.*", grpc_code!="OK"}${RATE}))`,
        },
      },
      {
        title: "Time of a call, 99th percentile",
        unit: "s",
        queries: {
          "{{grpc_method}}": quantile(
            "grpc_server_handling_seconds",
            "grpc_method",
            ', grpc_service=~"etcdserverpb.*"',
          ),
        },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Time to write and sync a batch, 99th percentile",
        unit: "s",
        queries: { "{{pod}}": quantile("raft_persist_duration_seconds", "pod") },
      },
      {
        title: "Round trip to a peer, 99th percentile",
        unit: "s",
        queries: { "{{pod}} to {{peer}}": quantile("raft_peer_round_trip_seconds", "pod, peer") },
      },
      {
        title: "Elections",
        queries: { "{{pod}}": `increase(raft_leaders_found_total{${CLUSTER}}${RATE})` },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Entries behind the furthest member",
        queries: {
          "{{pod}}": `scalar(max(raft_commit_index{${CLUSTER}})) - raft_applied_index{${CLUSTER}}`,
        },
      },
      {
        title: "Space left on the volume",
        unit: "bytes",
        queries: {
          "{{pod}}": `raft_storage_free_bytes{${CLUSTER}}`,
          "{{pod}}: writes are refused below": `raft_storage_margin_bytes{${CLUSTER}}`,
        },
      },
      {
        title: "Size of the database",
        unit: "bytes",
        queries: { "{{pod}}": `rocksdb_disk_bytes{${CLUSTER}}` },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Damage and differences",
        queries: {
          "{{pod}}: damaged values": `raft_storage_damaged_values{${CLUSTER}}`,
          "{{pod}}: damaged database": `raft_storage_damage_permanent{${CLUSTER}}`,
          "{{pod}}: saw different hashes": `raft_state_hashes_differ{${CLUSTER}}`,
        },
      },
      {
        title: "Values repaired since the member started",
        queries: { "{{pod}}": `raft_storage_values_repaired_total{${CLUSTER}}` },
      },
      {
        title: "Read by scrubs",
        unit: "Bps",
        queries: { "{{pod}}": `rate(raft_scrub_bytes_total{${CLUSTER}}${RATE})` },
      },
      {
        title: "Since the last checks",
        unit: "s",
        queries: {
          "{{pod}}: scrub": since("raft_scrub_last_finished_timestamp_seconds"),
          "{{pod}}: scrub is overdue by": `raft_scrub_overdue_seconds{${CLUSTER}}`,
          comparison: `min(${since("raft_state_last_comparison_timestamp_seconds")})`,
        },
      },
    ],
  },
  {
    height: 8,
    panels: [
      {
        title: "Processors",
        queries: { "{{pod}}": `rate(process_cpu_seconds_total{${CLUSTER}}${RATE})` },
      },
      {
        title: "Memory",
        unit: "bytes",
        queries: { "{{pod}}": `process_resident_memory_bytes{${CLUSTER}}` },
      },
      {
        title: "Watches and leases",
        queries: {
          "{{pod}}: watches": `raft_kv_watches{${CLUSTER}}`,
          leases: `max(raft_kv_leases{${CLUSTER}})`,
        },
      },
    ],
  },
  {
    height: 8,
    panels: [
      topUsers("stored bytes", stored("raft_user_stored_bytes"), "bytes"),
      topUsers(
        "part of the storage limit",
        `${stored("raft_user_stored_bytes")} / ${stored("raft_user_stored_bytes_limit")}`,
        "percentunit",
      ),
      topUsers("keys", stored("raft_user_keys")),
    ],
  },
  {
    height: 8,
    panels: [
      topUsers("calls, weighted by size", rate("raft_user_calls_total"), "reqps"),
      topUsers("work a second", rate("raft_user_work_total")),
      topUsers("watches", open("raft_user_watches")),
    ],
  },
  {
    height: 8,
    panels: [
      topUsers("connections", open("raft_user_connections")),
      topUsers(
        "delayed calls",
        rate("raft_user_held_back_calls_total", ', outcome="delayed"'),
        "reqps",
      ),
      topUsers(
        "refused calls",
        rate("raft_user_held_back_calls_total", ', outcome="refused"'),
        "reqps",
      ),
    ],
  },
];

function panelsOf({ height, panels }, row) {
  const y = ROWS.slice(0, row).reduce((sum, before) => sum + before.height, 0);
  const width = COLUMNS / panels.length;
  return panels.map(({ type = "timeseries", unit = "short", queries, ...texts }, column) => ({
    ...texts,
    type,
    datasource: DATASOURCE,
    gridPos: { h: height, w: width, x: column * width, y },
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
    targets: Object.entries(queries).map(([legendFormat, expr], index) => ({
      refId: String.fromCodePoint(65 + index),
      datasource: DATASOURCE,
      expr,
      legendFormat,
    })),
  }));
}

function variable(name, label, query) {
  return {
    name,
    label,
    type: "query",
    datasource: DATASOURCE,
    query: { query, refId: name },
    definition: query,
    refresh: 2,
    sort: 1,
  };
}

const dashboard = {
  title: "RaftCluster",
  uid: "raftcluster",
  tags: ["raftcluster"],
  schemaVersion: 39,
  refresh: "30s",
  time: { from: "now-1h", to: "now" },
  templating: {
    list: [
      { name: "datasource", label: "Data source", type: "datasource", query: "prometheus" },
      variable("namespace", "Namespace", "label_values(raft_has_leader, namespace)"),
      variable(
        "cluster",
        "Cluster",
        'label_values(raft_has_leader{namespace="$namespace"}, raftcluster)',
      ),
    ],
  },
  panels: ROWS.flatMap(panelsOf).map((panel, index) => ({ id: index + 1, ...panel })),
};
settleFiles(
  { "charts/raft-operator/files/dashboard.json": `${JSON.stringify(dashboard, null, 2)}\n` },
  "scripts/gen-dashboard.mjs",
);
