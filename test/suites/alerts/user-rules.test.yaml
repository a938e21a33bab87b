# As rules.test.yaml: every fault begins at 10m.
rule_files: [../../../charts/raft-operator/files/tenant-alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: raft_user_stored_bytes{pod="demo-0", user="large"}
        values: 80+0x9 81+0x30
      - series: raft_user_stored_bytes_limit{pod="demo-0", user="large"}
        values: 100+0x40
      - series: raft_user_stored_bytes{pod="demo-0", user="unlimited"}
        values: 1000+0x40
      # At one member only.
      - series: raft_user_watches{pod="demo-0", user="watching"}
        values: 90+0x9 100+0x30
      - series: raft_user_watches{pod="demo-1", user="watching"}
        values: 0+0x40
      - series: raft_user_watches_limit{pod="demo-0", user="watching"}
        values: 100+0x40
      - series: raft_user_watches_limit{pod="demo-1", user="watching"}
        values: 100+0x40
      # The average of five minutes passes nine tenths at 13m or 14m.
      - series: raft_user_calls_total{pod="demo-0", user="busy"}
        values: 0+0x9 600+600x30
      - series: raft_user_calls_per_second_limit{pod="demo-0", user="busy"}
        values: 10+0x40
      - series: raft_operator_user_ready{pod="raft-operator-0", raftuser="lost"}
        values: 1+0x9 0+0x30
    promql_expr_test:
      - &at
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - <<: *at
        eval_time: 22m
        exp_samples:
          - &storage { labels: '{alertname="RaftUserNearStorageLimit"}', value: 1 }
          - &watches { labels: '{alertname="RaftUserNearWatchLimit"}', value: 1 }
      - <<: *at
        eval_time: 25m
        exp_samples:
          - *storage
          - *watches
          - { labels: '{alertname="RaftUserNearCallLimit"}', value: 1 }
          - { labels: '{alertname="RaftUserNotReady"}', value: 1 }
