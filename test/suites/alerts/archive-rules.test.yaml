# As rules.test.yaml: every fault begins at 10m.
rule_files: [../../../charts/raft-operator/files/archive-alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: raft_operator_archive_recoverable_until_timestamp_seconds{raftcluster="stuck"}
        values: 0+60x10 600+0x80
      # Two minutes behind, as the status of a quiet cluster may be.
      - series: raft_operator_archive_recoverable_until_timestamp_seconds{raftcluster="well"}
        values: 0 0 0+60x90
      - series: raft_operator_archive_last_gap_timestamp_seconds{raftcluster="torn"}
        values: _x10 600+0x80
      - series: raft_operator_trial_restore_succeeded{raftcluster="damaged"}
        values: 1+0x9 0+0x80
    promql_expr_test:
      - &at
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - <<: *at
        eval_time: 19m
        exp_samples:
          - &gap { labels: '{alertname="RaftArchiveGap"}', value: 1 }
          - &trial { labels: '{alertname="RaftTrialRestoreFailed"}', value: 1 }
      - <<: *at
        eval_time: 20m
        exp_samples:
          - *gap
          - *trial
          - &behind { labels: '{alertname="RaftArchiveBehind"}', value: 1 }
      - <<: *at
        eval_time: 70m
        exp_samples: [*trial, *behind]
