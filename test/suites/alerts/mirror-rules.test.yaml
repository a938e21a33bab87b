# As rules.test.yaml: every fault begins at 10m. It ends at 30m.
rule_files: [../../../charts/raft-operator/files/mirror-alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: raft_mirror_lag_seconds{raftmirror="slow"}
        values: 1+0x9 90+10x19 1+0x10
      - series: raft_mirror_healthy{raftmirror="slow"}
        values: 1+0x40
      - series: raft_operator_mirror_healthy{raftmirror="slow"}
        values: 1+0x40
      - series: raft_mirror_lag_seconds{raftmirror="cut-off"}
        values: 1+0x9 90+60x19 1+0x10
      - series: raft_mirror_healthy{raftmirror="cut-off"}
        values: 1+0x9 0+0x19 1+0x10
      - series: raft_operator_mirror_healthy{raftmirror="cut-off"}
        values: 1+0x9 0+0x19 1+0x10
      - series: raft_operator_mirror_healthy{raftmirror="without-pod"}
        values: 1+0x9 0+0x19 1+0x10
      - series: raft_mirror_lag_seconds{raftmirror="restarted"}
        values: 1+0x9 _ _ 130 1+0x27
      - series: raft_mirror_healthy{raftmirror="restarted"}
        values: 1+0x40
      - series: raft_operator_mirror_healthy{raftmirror="restarted"}
        values: 1+0x9 0 0 1+0x28
      - series: raft_mirror_source_written{raftmirror="written"}
        values: 0+0x9 1+0x19 stale
    promql_expr_test:
      - &at
        expr: count by (alertname, raftmirror) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - <<: *at
        eval_time: 14m
        exp_samples:
          - &written {
              labels: '{alertname="RaftMirrorSourceWritten", raftmirror="written"}',
              value: 1,
            }
      - <<: *at
        eval_time: 15m
        exp_samples:
          - *written
          - { labels: '{alertname="RaftMirrorBehind", raftmirror="slow"}', value: 1 }
          - { labels: '{alertname="RaftMirrorStopped", raftmirror="cut-off"}', value: 1 }
          - { labels: '{alertname="RaftMirrorStopped", raftmirror="without-pod"}', value: 1 }
      - <<: *at
        eval_time: 30m
