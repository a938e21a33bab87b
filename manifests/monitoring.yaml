# Scrape jobs, alerts and a dashboard, for the Prometheus operator and Grafana: kubectl apply -f manifests/monitoring.yaml
# Generated from charts/raft-operator by scripts/render-install.mjs; change the chart, not this file.
---
# For the ServiceMonitor. It has no other right, because the port of the metrics has no TLS.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "raft-operator-metrics-reader"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
automountServiceAccountToken: false
---
# Kubernetes adds the token.
apiVersion: v1
kind: Secret
metadata:
  name: "raft-operator-metrics-reader"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
  annotations:
    kubernetes.io/service-account.name: "raft-operator-metrics-reader"
type: kubernetes.io/service-account-token
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "raft-operator-dashboard"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
    grafana_dashboard: "1"
data:
  raftcluster.json: |-
    {
      "title": "RaftCluster",
      "uid": "raftcluster",
      "tags": [
        "raftcluster"
      ],
      "schemaVersion": 39,
      "refresh": "30s",
      "time": {
        "from": "now-1h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus"
          },
          {
            "name": "namespace",
            "label": "Namespace",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(raft_has_leader, namespace)",
              "refId": "namespace"
            },
            "definition": "label_values(raft_has_leader, namespace)",
            "refresh": 2,
            "sort": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(raft_has_leader{namespace=\"$namespace\"}, raftcluster)",
              "refId": "cluster"
            },
            "definition": "label_values(raft_has_leader{namespace=\"$namespace\"}, raftcluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "title": "Has a leader",
          "type": "stat",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 6,
            "x": 0,
            "y": 0
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(raft_has_leader{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 2,
          "title": "Members",
          "type": "stat",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 6,
            "x": 6,
            "y": 0
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(raft_has_leader{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 3,
          "title": "Least space left, of the volume's margin",
          "type": "stat",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 6,
            "x": 12,
            "y": 0
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "min(raft_storage_free_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"} / raft_storage_margin_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 4,
          "title": "Since the last backup",
          "type": "stat",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 6,
            "x": 18,
            "y": 0
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - max(raft_operator_backup_last_success_timestamp_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 5,
          "title": "Conditions",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (condition, reason) (raft_operator_cluster_condition{namespace=\"$namespace\", raftcluster=\"$cluster\", condition=~\"Ready|Available|Degraded|Stalled|ScaleBlocked\", status=\"True\"})",
              "legendFormat": "{{condition}}: {{reason}}"
            }
          ]
        },
        {
          "id": 6,
          "title": "Who leads",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_is_leader{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 7,
          "title": "Calls",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 12
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (grpc_method) (rate(grpc_server_handled_total{namespace=\"$namespace\", raftcluster=\"$cluster\", grpc_service=~\"etcdserverpb.*\"}[$__rate_interval]))",
              "legendFormat": "{{grpc_method}}"
            }
          ]
        },
        {
          "id": 8,
          "title": "Calls that failed",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 12
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (grpc_method, grpc_code) (rate(grpc_server_handled_total{namespace=\"$namespace\", raftcluster=\"$cluster\", grpc_service=~\"etcdserverpb.*\", grpc_code!=\"OK\"}[$__rate_interval]))",
              "legendFormat": "{{grpc_method}} {{grpc_code}}"
            }
          ]
        },
        {
          "id": 9,
          "title": "Time of a call, 99th percentile",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 12
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le, grpc_method) (rate(grpc_server_handling_seconds_bucket{namespace=\"$namespace\", raftcluster=\"$cluster\", grpc_service=~\"etcdserverpb.*\"}[$__rate_interval])))",
              "legendFormat": "{{grpc_method}}"
            }
          ]
        },
        {
          "id": 10,
          "title": "Time to write and sync a batch, 99th percentile",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 20
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le, pod) (rate(raft_persist_duration_seconds_bucket{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 11,
          "title": "Round trip to a peer, 99th percentile",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 20
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le, pod, peer) (rate(raft_peer_round_trip_seconds_bucket{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])))",
              "legendFormat": "{{pod}} to {{peer}}"
            }
          ]
        },
        {
          "id": 12,
          "title": "Elections",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 20
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "increase(raft_leaders_found_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 13,
          "title": "Entries behind the furthest member",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 28
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "scalar(max(raft_commit_index{namespace=\"$namespace\", raftcluster=\"$cluster\"})) - raft_applied_index{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 14,
          "title": "Space left on the volume",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 28
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_storage_free_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_storage_margin_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: writes are refused below"
            }
          ]
        },
        {
          "id": 15,
          "title": "Size of the database",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 28
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "rocksdb_disk_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 16,
          "title": "Damage and differences",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 0,
            "y": 36
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_storage_damaged_values{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: damaged values"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_storage_damage_permanent{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: damaged database"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_state_hashes_differ{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: saw different hashes"
            }
          ]
        },
        {
          "id": 17,
          "title": "Values repaired since the member started",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 6,
            "y": 36
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_storage_values_repaired_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 18,
          "title": "Read by scrubs",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 12,
            "y": 36
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "rate(raft_scrub_bytes_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 19,
          "title": "Since the last checks",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 18,
            "y": 36
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - (raft_scrub_last_finished_timestamp_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"} > 0 or process_start_time_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"} and raft_scrub_last_finished_timestamp_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": "{{pod}}: scrub"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_scrub_overdue_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: scrub is overdue by"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "min(time() - (raft_state_last_comparison_timestamp_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"} > 0 or process_start_time_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"} and raft_state_last_comparison_timestamp_seconds{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "comparison"
            }
          ]
        },
        {
          "id": 20,
          "title": "Processors",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "rate(process_cpu_seconds_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 21,
          "title": "Memory",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "process_resident_memory_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 22,
          "title": "Watches and leases",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "raft_kv_watches{namespace=\"$namespace\", raftcluster=\"$cluster\"}",
              "legendFormat": "{{pod}}: watches"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(raft_kv_leases{namespace=\"$namespace\", raftcluster=\"$cluster\"})",
              "legendFormat": "leases"
            }
          ]
        },
        {
          "id": 23,
          "title": "Top tenants: stored bytes",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, max by (user) (raft_user_stored_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 24,
          "title": "Top tenants: part of the storage limit",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, max by (user) (raft_user_stored_bytes{namespace=\"$namespace\", raftcluster=\"$cluster\"}) / max by (user) (raft_user_stored_bytes_limit{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 25,
          "title": "Top tenants: keys",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, max by (user) (raft_user_keys{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 26,
          "title": "Top tenants: calls, weighted by size",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (rate(raft_user_calls_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 27,
          "title": "Top tenants: work a second",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (rate(raft_user_work_total{namespace=\"$namespace\", raftcluster=\"$cluster\"}[$__rate_interval])))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 28,
          "title": "Top tenants: watches",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (raft_user_watches{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 29,
          "title": "Top tenants: connections",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 68
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (raft_user_connections{namespace=\"$namespace\", raftcluster=\"$cluster\"}))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 30,
          "title": "Top tenants: delayed calls",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 68
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (rate(raft_user_held_back_calls_total{namespace=\"$namespace\", raftcluster=\"$cluster\", outcome=\"delayed\"}[$__rate_interval])))",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 31,
          "title": "Top tenants: refused calls",
          "description": "To find the tenant that has an id, run `kubectl raft tenant list --namespace $namespace --cluster $cluster`, or `kubectl get raftusers --all-namespaces --output=wide`.",
          "type": "timeseries",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 68
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "topk(10, sum by (user) (rate(raft_user_held_back_calls_total{namespace=\"$namespace\", raftcluster=\"$cluster\", outcome=\"refused\"}[$__rate_interval])))",
              "legendFormat": "{{user}}"
            }
          ]
        }
      ]
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "raft-operator-metrics-reader"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "raft-operator-metrics-reader"
subjects:
  - kind: ServiceAccount
    name: "raft-operator-metrics-reader"
    namespace: "raft-operator"
---
# The members of all clusters. Port 2381 has no TLS, whatever a cluster requires of its clients.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "raft-operator-members"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: raft.crabmq.io/cluster
        operator: Exists
  podMetricsEndpoints:
    - port: http
      path: /metrics
      relabelings:
        - targetLabel: job
          replacement: raftcluster
        - sourceLabels: [__meta_kubernetes_pod_label_raft_crabmq_io_cluster]
          targetLabel: raftcluster
    # The same members as rules and dashboards for etcd expect them: a job for each cluster.
    - port: http
      path: /metrics
      params:
        names: [etcd]
      relabelings:
        - sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_raft_crabmq_io_cluster]
          separator: "-"
          targetLabel: job
          replacement: etcd-$1
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        # Etcd's rules count the members of a job by removing only the label `instance`.
        - action: labeldrop
          regex: pod|container
      # The first job has them.
      metricRelabelings:
        - sourceLabels: [__name__]
          action: drop
          regex: (raft|rocksdb|nodejs)_.*
---
# The pods of continuous backups.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "raft-operator-archives"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: raft.crabmq.io/archive-of
        operator: Exists
  podMetricsEndpoints:
    - port: http
      path: /metrics
      relabelings:
        - targetLabel: job
          replacement: raft-archive
        - sourceLabels: [__meta_kubernetes_pod_label_raft_crabmq_io_archive_of]
          targetLabel: raftcluster
---
# The pods of RaftMirrors.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "raft-operator-mirrors"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: raft.crabmq.io/mirror
        operator: Exists
  podMetricsEndpoints:
    - port: http
      path: /metrics
      relabelings:
        - targetLabel: job
          replacement: raft-mirror
        - sourceLabels: [__meta_kubernetes_pod_label_raft_crabmq_io_client_of]
          targetLabel: raftcluster
        - sourceLabels: [__meta_kubernetes_pod_label_raft_crabmq_io_mirror]
          targetLabel: raftmirror
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "raft-operator"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
spec:
  # Rules for Prometheus, as they are for `rule_files`. The chart puts them into a PrometheusRule.
  # docs/operating/monitoring.md says which labels the scrape jobs must set.
  # Each description has the first steps, because runbook_url is a link only with monitoring.manualURL.
  groups:
    - name: raft-members
      rules:
        - alert: RaftClusterUnavailable
          # The second part also sees a cluster whose members are all gone, and the third one whose
          # members neither the operator nor Prometheus can reach.
          expr: |
            max by (namespace, raftcluster) (raft_has_leader) == 0
              or
            max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="Available", status="False", reason!~"Deleting|NotInitialized|Suspended"}) == 1
              or
            (
              max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="Available", status="Unknown"}) == 1
                unless on (namespace, raftcluster)
              raft_has_leader == 1
            )
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A cluster has no leader
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} has no leader with a
              healthy majority, or none that can be reached. `kubectl describe raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` names the missing
              members: bring their pods back, and delete no volume. Members that are only cut off may
              still accept writes. If a majority of the volumes is destroyed, run `kubectl raft
              recover {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`.
            runbook_url: docs/reference/alerts.md#raftclusterunavailable
        - alert: RaftMemberDown
          # The second half sees a member that others can connect to, but that cannot serve. Without
          # any leader no member can, and RaftClusterUnavailable says so once. Diverged and damaged
          # members have alerts of their own. A pod in term 0 is still waiting to become a member.
          expr: |
            max by (namespace, raftcluster, peer) (raft_peer_connected) == 0
              or
            (
              max by (namespace, raftcluster, pod) (raft_can_serve) == 0
                and on (namespace, raftcluster)
              raft_has_leader == 1
                unless on (namespace, raftcluster, pod)
              (raft_alarm{alarm="CORRUPT"} == 1 or raft_storage_damage_permanent == 1 or raft_term == 0)
            )
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A member is down or cannot serve
            description: >-
              {{ if $labels.peer }}No other member of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} can
              connect to the member with node id {{ $labels.peer }}. `kubectl describe raft {{ $labels.raftcluster }}
              --namespace {{ $labels.namespace }}` names its pod and the cause. If you are sure that
              its Kubernetes node is switched off, give that node the taint
              node.kubernetes.io/out-of-service=nodeshutdown:NoExecute.{{ else }}Member {{ $labels.pod }}
              of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} is running, but cannot
              serve. `kubectl raft status {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` names the cause. Check its disk, and its network in both
              directions. Do not restart another member meanwhile.{{ end }}
            runbook_url: docs/reference/alerts.md#raftmemberdown
        - alert: RaftMemberBehind
          # Compares with the past, because the members are scraped at different moments. A pod in
          # term 0 is still waiting to become a member.
          expr: |
            (raft_applied_index unless raft_term == 0)
              < on (namespace, raftcluster) group_left ()
            max by (namespace, raftcluster) (raft_commit_index offset 5m)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A member is behind
            description: >-
              Member {{ $labels.pod }} of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} is more than five minutes behind the
              others. Look in `kubectl logs {{ $labels.pod }} --namespace {{ $labels.namespace }}` for
              refused connections or a lack of space; otherwise give it a faster disk or more CPU.
            runbook_url: docs/reference/alerts.md#raftmemberbehind
        - alert: RaftLeaderChangesOften
          expr: max by (namespace, raftcluster) (increase(raft_leaders_found_total[15m])) > 4
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The leader changes often
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} had
              {{ $value | printf "%.0f" }} elections within 15 minutes. Each one interrupts writes.
              Check `kubectl describe raft {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` for restarts, raft_persist_duration_seconds for a slow disk,
              raft_ticks_missed_total for too little CPU, and raft_peer_round_trip_seconds for a slow
              network.
            runbook_url: docs/reference/alerts.md#raftleaderchangesoften
        - alert: RaftDiskSlow
          # A disk that hangs finishes no write, so the histogram does not show it. Nor does it show
          # a disk that is slow only under the load of a leader, once that leader has handed over.
          expr: |
            max by (namespace, raftcluster, pod) (
              histogram_quantile(0.9, rate(raft_persist_duration_seconds_bucket[5m])) > 0.25
                or
              raft_disk_wait_seconds > 5
                or
              increase(raft_slow_disk_handovers_total[1h]) >= 2
            )
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A member's disk is slow or hangs
            description: >-
              The disk of {{ $labels.pod }} in RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} is slow or hangs. Check the volume's
              limits of IOPS and throughput, and what else uses its disk. If `kubectl raft status
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` shows that the other
              members are healthy, you can replace this one.
            runbook_url: docs/reference/alerts.md#raftdiskslow
        - alert: RaftVolumeFull
          expr: raft_alarm{alarm="NOSPACE"} == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A volume is full
            description: >-
              The volume of {{ $labels.pod }} is full, so all members of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} refuse writes. Raise
              spec.storage.size, or remove all history with `kubectl raft kv compact --cluster
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`.
            runbook_url: docs/reference/alerts.md#raftvolumefull
        - alert: RaftVolumeFilling
          expr: |
            raft_storage_free_bytes < 2 * raft_storage_margin_bytes
              unless ignoring (alarm)
            raft_alarm{alarm="NOSPACE"} == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A volume is filling up
            description: >-
              The volume of {{ $labels.pod }} has {{ $value | humanize1024 }}B left. Soon all members
              of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} will refuse writes.
              Raise spec.storage.size, keep less history with spec.compaction, or remove all of it
              with `kubectl raft kv compact --cluster {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}`.
            runbook_url: docs/reference/alerts.md#raftvolumefilling
        - alert: RaftVolumesCannotGrow
          expr: max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="RoomToGrow", status="False"}) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Volumes that are filling up cannot grow
            description: >-
              The volumes of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} have
              reached spec.storage.growUpTo, or cannot be expanded. The condition RoomToGrow in
              `kubectl describe raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`
              says what to do.
            runbook_url: docs/reference/alerts.md#raftvolumescannotgrow
        - alert: RaftHistoryCompactedEarly
          expr: increase(raft_kv_early_compactions_total[1h]) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: History was compacted early to free space
            description: >-
              A volume of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} was getting
              full, so the cluster has compacted all but five minutes of its history. `kubectl raft
              status {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` shows the free space.
              Raise spec.storage.size, or keep less history with spec.compaction.
            runbook_url: docs/reference/alerts.md#rafthistorycompactedearly
        - alert: RaftMemberDiverged
          expr: raft_alarm{alarm="CORRUPT"} == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A member has different data from the majority
            description: >-
              Member {{ $labels.pod }} of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} has diverged. It may have the only
              copy of acknowledged writes, so do not delete its volume. Save its keys with `kubectl
              raft member read {{ $labels.pod }} --cluster {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` and write back what is missing. Only then replace it with
              `kubectl raft member replace --accept-data-loss`.
            runbook_url: docs/reference/alerts.md#raftmemberdiverged
        - alert: RaftCertificateExpired
          # Every renewal is due long before, also for certificates that are valid for only a day.
          expr: raft_tls_certificate_expiry_timestamp_seconds - time() < 4 * 3600 and raft_tls_certificate_expiry_timestamp_seconds > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A certificate expires within hours or has expired
            description: >-
              The certificate of {{ $labels.pod }} in RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} expires within four hours or has
              expired. Connections are then refused. The condition Encrypted in `kubectl describe raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` says why. Renew the
              Secret of spec.tls.secretName, or repair the issuer or the operator.
            runbook_url: docs/reference/alerts.md#raftcertificateexpired
        - alert: RaftClientCertificateExpires
          # Members report only the clients that have no newer certificate. The window keeps the
          # alert firing for a client that connects only for a moment.
          expr: min by (namespace, raftcluster, user, address) (min_over_time(raft_tls_expiring_client_timestamp_seconds[15m]))
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A client's certificate expires soon
            description: >-
              The client at {{ $labels.address }} connects to RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} with a certificate for
              {{ $labels.user }} that expires at {{ $value | humanizeTimestamp }}. After that, it
              cannot connect. Find its user in the column METRICS-ID of
              `kubectl get raftusers --all-namespaces --output=wide`. If the
              client has a copy of that user's Secret, copy the files again. Then restart the client.
            runbook_url: docs/reference/alerts.md#raftclientcertificateexpires
    - name: raft-operator
      rules:
        - alert: RaftClusterStalled
          expr: max by (namespace, raftcluster, reason) (raft_operator_cluster_condition{condition="Stalled", status="True"}) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A cluster needs human action
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} does not recover without
              human action: {{ $labels.reason }}. The condition Stalled in `kubectl describe raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` says what to do.
            runbook_url: docs/reference/alerts.md#raftclusterstalled
        - alert: RaftClaimDeleted
          expr: max by (namespace, raftcluster, claim) (raft_operator_claim_deleted) == 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: A member's claim is being deleted
            description: >-
              The claim {{ $labels.claim }} of RaftCluster {{ $labels.namespace }}/{{
              $labels.raftcluster }} is being deleted, and loses its data with its pod. Run `kubectl
              raft snapshot save rescue.snapshot --cluster {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` at once. Scale to at least three members. Then delete the
              affected pods one at a time, each while all other members are ready.
            runbook_url: docs/reference/alerts.md#raftclaimdeleted
        - alert: RaftSecretMissing
          expr: max by (namespace, raftcluster, secret) (raft_operator_secret_missing) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A Secret with a CA or the admin token is missing
            description: >-
              The Secret {{ $labels.secret }} of RaftCluster {{ $labels.namespace }}/{{
              $labels.raftcluster }} is missing. The operator repairs nothing, and a member that
              restarts may not come back. Put the Secret back from a copy, or replace all credentials
              with `kubectl raft rotate all --skip-client-wait --cluster {{ $labels.raftcluster }}
              --namespace {{ $labels.namespace }}`, which locks out the clients until they have the
              new ones.
            runbook_url: docs/reference/alerts.md#raftsecretmissing
        - alert: RaftZonesUnbalanced
          expr: max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="ZonesBalanced", status="False"}) == 1
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: A cluster would not survive the loss of a zone
            description: >-
              One zone holds so many voters of RaftCluster {{ $labels.namespace }}/{{
              $labels.raftcluster }} that its loss would stop all writes. The condition ZonesBalanced
              in `kubectl describe raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`
              names the zone. Make room in another zone, and replace a member of the crowded one.
            runbook_url: docs/reference/alerts.md#raftzonesunbalanced
        - alert: RaftClusterDegraded
          expr: |
            max by (namespace, raftcluster, reason) (raft_operator_cluster_condition{condition="Degraded", status="True"}) == 1
              unless on (namespace, raftcluster)
            raft_operator_cluster_condition{condition="Stalled", status="True"}
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A cluster is degraded
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} is degraded:
              {{ $labels.reason }}. The condition Degraded in `kubectl describe raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` names the cause.
              Delete no volume unless the others are a healthy majority.
            runbook_url: docs/reference/alerts.md#raftclusterdegraded
        - alert: RaftClusterScaleBlocked
          expr: |
            max by (namespace, raftcluster, reason) (raft_operator_cluster_condition{condition="ScaleBlocked", status="True"}) == 1
              unless on (namespace, raftcluster)
            raft_operator_cluster_condition{condition="Stalled", status="True"}
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: A cluster cannot be scaled
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} does not reach
              spec.replicas: {{ $labels.reason }}. The condition ScaleBlocked in `kubectl describe
              raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` names the member to
              repair.
            runbook_url: docs/reference/alerts.md#raftclusterscaleblocked
        - alert: RaftCertificateNotRenewed
          expr: max by (namespace, raftcluster, reason) (raft_operator_cluster_condition{condition="Encrypted", status="False", reason=~"CertificateExpires|CertificateProblem"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A certificate is wrong or was not renewed
            description: >-
              The certificates of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} need
              attention: {{ $labels.reason }}. The condition Encrypted in `kubectl describe raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` says why. Correct the
              Secret or the issuer that it names.
            runbook_url: docs/reference/alerts.md#raftcertificatenotrenewed
        - alert: RaftRotationUnfinished
          expr: max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="CredentialsRotated", status="False", reason!~"Cancelled|EarlierRotationUnfinished"}) == 1
          for: 6h
          labels:
            severity: warning
          annotations:
            summary: A rotation of credentials has not finished
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} may still accept its old
              credentials. `kubectl raft rotate --cluster {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` says what the rotation is waiting for, or why it has failed.
            runbook_url: docs/reference/alerts.md#raftrotationunfinished
        - alert: RaftCaReplaced
          expr: max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="CredentialsRotated", status="False", reason="CaReplaced"}) == 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A CA was lost or changed, and its clients must be prepared
            description: >-
              The operator has begun a rotation for RaftCluster {{ $labels.namespace }}/{{
              $labels.raftcluster }}. `kubectl raft rotate --cluster {{ $labels.raftcluster }}
              --namespace {{ $labels.namespace }}` says what the clients need.
            runbook_url: docs/reference/alerts.md#raftcareplaced
        - alert: RaftBackupFailed
          expr: |
            max by (namespace, raftcluster) (raft_operator_backup_last_failure_timestamp_seconds)
              > (
                max by (namespace, raftcluster) (raft_operator_backup_last_success_timestamp_seconds)
                  or
                0 * max by (namespace, raftcluster) (raft_operator_backup_last_failure_timestamp_seconds)
              )
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A scheduled backup failed
            description: >-
              The last scheduled backup of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} failed. `kubectl get raftbackup -o
              wide --namespace {{ $labels.namespace }}` says why. Correct that, and create a
              RaftBackup to try again.
            runbook_url: docs/reference/alerts.md#raftbackupfailed
        - alert: RaftBackupOverdue
          expr: time() - max by (namespace, raftcluster) (raft_operator_backup_next_timestamp_seconds) > 3600
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A scheduled backup is overdue
            description: >-
              A backup of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} was due
              {{ $value | humanizeDuration }} ago and has not started. Check that spec.paused is not
              set, that the operator runs, and that `kubectl get raftbackup -o wide --namespace
              {{ $labels.namespace }}` shows no unfinished backup.
            runbook_url: docs/reference/alerts.md#raftbackupoverdue
        - alert: RaftBackupNotScheduled
          expr: max by (namespace, raftcluster) (raft_operator_cluster_condition{condition="BackupsHealthy", status="False", reason="InvalidSchedule"}) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A backup schedule is wrong
            description: >-
              RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} gets no backups or no
              trial restores, because a schedule or time zone in spec.backup is wrong. Correct it with `kubectl edit raft
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`.
            runbook_url: docs/reference/alerts.md#raftbackupnotscheduled
        - alert: RaftOperatorDown
          # Another operator may work, so this looks for each that did, or for any if none did. The
          # chart limits it to the operator of its own release.
          expr: |
            max by (namespace, name) (max_over_time(leader_election_master_status{job="raft-operator", namespace="raft-operator", name="raft-operator"}[1d])) == 1
              unless on (namespace, name)
            leader_election_master_status{job="raft-operator", namespace="raft-operator", name="raft-operator"} == 1
              or on ()
            absent(leader_election_master_status{job="raft-operator", namespace="raft-operator", name="raft-operator"} == 1)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: No operator is active
            description: >-
              No pod of the Raft operator {{ with $labels.name }}{{ $labels.namespace }}/{{ . }}
              {{ end }}is active. Clusters serve, but are not repaired, scaled or backed up. Find its
              pods with `kubectl get pods --all-namespaces -l app.kubernetes.io/name=raft-operator`,
              and read their events and logs.
            runbook_url: docs/reference/alerts.md#raftoperatordown
        - alert: RaftOperatorNotReady
          expr: raft_operator_ready == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: An operator pod is not ready
            description: >-
              The operator's pod {{ $labels.pod }} cannot watch the API server's objects, or use its
              Lease. Read `kubectl logs {{ $labels.pod }} --namespace {{ $labels.namespace }}`. If
              permissions or CRDs are missing, repeat `helm upgrade`.
            runbook_url: docs/reference/alerts.md#raftoperatornotready
        - alert: RaftOperatorFailing
          expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{job="raft-operator"}[5m])) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The operator fails repeatedly
            description: >-
              The operator's controller {{ $labels.controller }} has failed again and again for 15
              minutes. Find its pods with `kubectl get pods --all-namespaces -l
              app.kubernetes.io/name=raft-operator`, and read the log of the active one.
            runbook_url: docs/reference/alerts.md#raftoperatorfailing
        - alert: RaftOperatorForbidden
          expr: max by (namespace) (raft_operator_namespace_forbidden) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The operator has no permissions in a namespace
            description: >-
              The operator should watch the namespace {{ $labels.namespace }}, but has no permissions there.
              Check with `kubectl get namespace {{ $labels.namespace }}` that it exists, then repeat
              `helm upgrade`.
            runbook_url: docs/reference/alerts.md#raftoperatorforbidden
    - name: raft-archives
      rules:
        - alert: RaftArchiveBehind
          # By the status, so that a missing pod counts too. An archive that works is up to two minutes behind there.
          expr: time() - max by (namespace, raftcluster) (raft_operator_archive_recoverable_until_timestamp_seconds) > 240
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Changes do not reach the archive
            description: The latest changes of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} cannot be restored. `kubectl get raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }} --output=jsonpath={.status.archive.message}` says why. Writes go on, and a gap follows if this lasts.
            runbook_url: docs/reference/alerts.md#raftarchivebehind
        - alert: RaftArchiveGap
          expr: time() - max by (namespace, raftcluster) (raft_operator_archive_last_gap_timestamp_seconds) < 3600
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: The archive has a gap
            description: A period of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} cannot be restored, because its history was compacted before it was archived. `kubectl get raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }} --output=jsonpath={.status.archive.gaps}` names it. A new snapshot ends the gap by itself; more history in spec.compaction bridges longer outages.
            runbook_url: docs/reference/alerts.md#raftarchivegap
        - alert: RaftTrialRestoreFailed
          expr: max by (namespace, raftcluster) (raft_operator_trial_restore_succeeded) == 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A trial restore has failed
            description: The newest backup of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} could not be restored and verified. `kubectl get raft {{ $labels.raftcluster }} --namespace {{ $labels.namespace }} --output=jsonpath={.status.archive.lastTrialRestore}` says why. If a file is damaged, make a new backup now.
            runbook_url: docs/reference/alerts.md#rafttrialrestorefailed
    - name: raft-damage
      rules:
        - alert: RaftValuesDamaged
          # A repair takes about a second, so a value that stays damaged has no reachable good copy.
          expr: raft_storage_damaged_values > 0 unless raft_storage_damage_permanent == 1
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: Damaged values are not repaired
            description: >-
              Member {{ $labels.pod }} of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} gets no good copy for {{ $value }} of
              its values, so it cannot serve them. `kubectl raft status {{ $labels.raftcluster }}
              --namespace {{ $labels.namespace }}` lists their keys and says what to do. Bring back
              members that are down, and delete no volume and no backup.
            runbook_url: docs/reference/alerts.md#raftvaluesdamaged
        - alert: RaftDatabaseDamaged
          expr: raft_storage_damage_permanent == 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A member's database is damaged
            description: >-
              Member {{ $labels.pod }} of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} has damage that cannot be repaired on
              its volume. The operator replaces it once the others are a healthy majority and have
              passed a new scrub. `kubectl describe raft {{ $labels.raftcluster }} --namespace
              {{ $labels.namespace }}` says what it waits for. If this is the only member, restore a
              backup.
            runbook_url: docs/reference/alerts.md#raftdatabasedamaged
        - alert: RaftValuesRepaired
          # The second half sees repairs before the first scrape, such as those of a file that a new
          # pod finds missing at its start.
          expr: |
            increase(raft_storage_values_repaired_total[1h]) > 0
              or
            (raft_storage_values_repaired_total > 0 and time() - process_start_time_seconds < 60*60)
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A volume has damaged data, which was repaired
            description: >-
              Member {{ $labels.pod }} of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} has repaired damaged values within the
              last hour. Nothing was lost, but its disk may be failing. Run `kubectl raft check
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` to look for more damage.
              If it happens again, move the member to another disk.
            runbook_url: docs/reference/alerts.md#raftvaluesrepaired
        - alert: RaftMembersDiffer
          # A member that missed the newest comparison still reports an older one, which is ignored.
          expr: |
            max by (namespace, raftcluster) (
              raft_state_hashes_differ == 1
                and
              raft_state_last_comparison_timestamp_seconds
                == on (namespace, raftcluster) group_left ()
              max by (namespace, raftcluster) (raft_state_last_comparison_timestamp_seconds)
            )
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The members have different states
            description: >-
              The last comparison found that the members of RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} have different states at the same log
              index, so clients may get different responses from them. Delete no volume yet.
              `kubectl raft check {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`
              compares them again, and shows which members agree.
            runbook_url: docs/reference/alerts.md#raftmembersdiffer
        - alert: RaftWritesDiffer
          expr: min by (namespace, raftcluster) (raft_writes_differ_index)
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The members have written different rows
            description: >-
              The members of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} have
              written different rows since log entry {{ $value | printf "%.0f" }} or an earlier one,
              so clients may get different answers from them. The state machine is not deterministic.
              `kubectl raft status {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}`
              shows which members differ.
            runbook_url: docs/reference/alerts.md#raftwritesdiffer
        - alert: RaftTimersFailed
          # Every member counts the same failure. The last part sees those before the first scrape.
          expr: |
            max by (namespace, raftcluster) (
              raft_timers_kept > 0
                or
              increase(raft_timers_failed_total[1h]) > 0
                or
              (raft_timers_failed_total > 0 and time() - process_start_time_seconds < 60*60)
            )
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A timer has failed
            description: >-
              A timer of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} has thrown an
              error, so its work was not done. `kubectl raft timers list --cluster
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` shows its input and the
              error.
            runbook_url: docs/reference/alerts.md#rafttimersfailed
        - alert: RaftIndexFailed
          expr: count by (namespace, raftcluster, index) (raft_machine_index_rows{state="failed"}) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: An index cannot be built
            description: >-
              The rows of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} do not fit the
              index {{ $labels.index }}, so the calls that read it fail. `kubectl logs --selector
              raft.crabmq.io/cluster={{ $labels.raftcluster }} --tail=-1 --namespace
              {{ $labels.namespace }}` names the rows.
            runbook_url: docs/reference/alerts.md#raftindexfailed
        - alert: RaftScrubOverdue
          expr: raft_scrub_overdue_seconds > 6*60*60
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A member does not finish its scrub
            description: >-
              The scrub of {{ $labels.pod }} in RaftCluster
              {{ $labels.namespace }}/{{ $labels.raftcluster }} has been due for
              {{ $value | humanizeDuration }}, so damage may go unnoticed. `kubectl raft status
              {{ $labels.raftcluster }} --namespace {{ $labels.namespace }}` shows its last scrub.
              Look for restarts of the pod, and for a scrub rate that is too low for its data.
            runbook_url: docs/reference/alerts.md#raftscruboverdue
    - name: raft-mirrors
      rules:
        - alert: RaftMirrorBehind
          # A mirror that reports a problem falls behind too, but has RaftMirrorStopped.
          expr: min by (namespace, raftmirror, raftcluster) (raft_mirror_lag_seconds and raft_mirror_healthy == 1) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A mirror is behind its source
            description: RaftMirror {{ $labels.namespace }}/{{ $labels.raftmirror }} is {{ $value | humanizeDuration }} behind, so the writes of that time would be lost with the source. `kubectl get raftmirror {{ $labels.raftmirror }} --namespace {{ $labels.namespace }} --output=wide` shows its progress. Check the network to the source, the CPU of the mirror's pod and the disks of the target.
            runbook_url: docs/reference/alerts.md#raftmirrorbehind
        - alert: RaftMirrorStopped
          # The operator exports this metric, so that a missing pod counts too.
          expr: max by (namespace, raftmirror, raftcluster) (raft_operator_mirror_healthy) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A mirror has stopped
            description: RaftMirror {{ $labels.namespace }}/{{ $labels.raftmirror }} has a problem or no running pod. `kubectl get raftmirror {{ $labels.raftmirror }} --namespace {{ $labels.namespace }} --output=wide` says why, and what to do.
            runbook_url: docs/reference/alerts.md#raftmirrorstopped
        - alert: RaftMirrorSourceWritten
          expr: max by (namespace, raftmirror, raftcluster) (raft_mirror_source_written) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The old source of a promoted mirror has accepted writes
            description: The source of RaftMirror {{ $labels.namespace }}/{{ $labels.raftmirror }} has writes that the promoted target lacks. Point all clients at the target, and keep the source's data until you have checked those writes. `kubectl get raftmirror {{ $labels.raftmirror }} --namespace {{ $labels.namespace }} --output=wide` has the details.
            runbook_url: docs/reference/alerts.md#raftmirrorsourcewritten
    - name: raft-users
      rules:
        - alert: RaftUserNearStorageLimit
          expr: max by (namespace, raftcluster, user) (raft_user_stored_bytes / raft_user_stored_bytes_limit) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A tenant is near its storage limit
            description: Tenant {{ $labels.user }} of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} stores {{ $value | humanizePercentage }} of its limit, at which its writes are refused. Find it in the column METRICS-ID of `kubectl get raftusers --all-namespaces --output=wide`, then raise spec.limits.storage or delete keys. The cluster's spec.auth.maxLimits caps that limit.
            runbook_url: docs/reference/alerts.md#raftusernearstoragelimit
        - alert: RaftUserNearWatchLimit
          expr: max by (namespace, raftcluster, user) (raft_user_watches / raft_user_watches_limit) > 0.9
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A user is near its limit of watches
            description: User {{ $labels.user }} of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} has {{ $value | humanizePercentage }} of its allowed watches open, and any beyond the limit are cancelled. Find it in the column METRICS-ID of `kubectl get raftusers --all-namespaces --output=wide`, then raise spec.limits.watches, or the cluster's spec.auth.defaultLimits.
            runbook_url: docs/reference/alerts.md#raftusernearwatchlimit
        - alert: RaftUserNearCallLimit
          expr: max by (namespace, raftcluster, user) (rate(raft_user_calls_total[5m]) / raft_user_calls_per_second_limit) > 0.9
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A user is near its limit of calls
            description: User {{ $labels.user }} of RaftCluster {{ $labels.namespace }}/{{ $labels.raftcluster }} makes {{ $value | humanizePercentage }} of its allowed calls per second, and any beyond the limit are delayed. Find it in the column METRICS-ID of `kubectl get raftusers --all-namespaces --output=wide`, then look for a client in a loop or raise spec.limits.callsPerSecond.
            runbook_url: docs/reference/alerts.md#raftusernearcalllimit
        - alert: RaftUserNotReady
          expr: max by (namespace, raftuser, raftcluster) (raft_operator_user_ready) == 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A RaftUser is not ready
            description: RaftUser {{ $labels.namespace }}/{{ $labels.raftuser }} is not ready, so its certificate may not be renewed. `kubectl get raftuser {{ $labels.raftuser }} --namespace {{ $labels.namespace }} --output=wide` says why.
            runbook_url: docs/reference/alerts.md#raftusernotready
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: "raft-operator"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/instance: raft-operator
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: raft-operator
    app.kubernetes.io/version: 0.8.0
spec:
  selector:
    # Argo CD replaces app.kubernetes.io/instance.
    matchLabels:
      raft.crabmq.io/operator: "raft-operator"
  endpoints:
    - port: http
      path: /metrics
      # Metrics of a cluster have its namespace, not the operator's.
      honorLabels: true
      # Not a file: the Prometheus operator may forbid those.
      authorization:
        credentials:
          name: "raft-operator-metrics-reader"
          key: token
      relabelings:
        - targetLabel: job
          replacement: raft-operator
