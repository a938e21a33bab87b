# As in rules.test.yaml, every fault begins at 10m.
rule_files: [../../../charts/raft-operator/files/damage-alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: raft_storage_damaged_values{raftcluster="lost", pod="lost-0"}
        values: 0+0x9 2+0x80
      - series: raft_storage_damage_permanent{raftcluster="lost", pod="lost-0"}
        values: 0+0x90
      # This damage is repaired after two minutes.
      - series: raft_storage_damaged_values{raftcluster="worn", pod="worn-0"}
        values: 0+0x9 1 1 0+0x78
      - series: raft_storage_values_repaired_total{raftcluster="worn", pod="worn-0"}
        values: 0+0x11 1+0x78
      - series: process_start_time_seconds{raftcluster="worn", pod="worn-0"}
        values: -86400+0x90
      # This pod has repaired a value before its first scrape.
      - series: raft_storage_values_repaired_total{raftcluster="new", pod="new-0"}
        values: _x10 1+0x80
      - series: process_start_time_seconds{raftcluster="new", pod="new-0"}
        values: _x10 590+0x80
      # Its damaged values raise no second alert.
      - series: raft_storage_damage_permanent{raftcluster="broken", pod="broken-0"}
        values: 0+0x9 1+0x80
      - series: raft_storage_damaged_values{raftcluster="broken", pod="broken-0"}
        values: 0+0x9 5+0x80
      # At 30m a new comparison finds no difference, but split-1 is not told.
      - series: raft_state_hashes_differ{raftcluster="split", pod="split-0"}
        values: 0+0x9 1+0x19 0+0x60
      - series: raft_state_last_comparison_timestamp_seconds{raftcluster="split", pod="split-0"}
        values: 0+0x9 600+0x19 1800+0x60
      - series: raft_state_hashes_differ{raftcluster="split", pod="split-1"}
        values: 0+0x9 1+0x80
      - series: raft_state_last_comparison_timestamp_seconds{raftcluster="split", pod="split-1"}
        values: 0+0x9 600+0x80
      - series: raft_scrub_overdue_seconds{raftcluster="stuck", pod="stuck-0"}
        values: 21060+60x90
      # A scrub that takes an hour and a half is normal for a large store.
      - series: raft_scrub_overdue_seconds{raftcluster="large", pod="large-0"}
        values: 0+60x90
    promql_expr_test:
      - &at
        expr: count by (alertname, raftcluster) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - <<: *at
        eval_time: 14m
        exp_samples:
          - &broken { labels: '{alertname="RaftDatabaseDamaged", raftcluster="broken"}', value: 1 }
          - &split { labels: '{alertname="RaftMembersDiffer", raftcluster="split"}', value: 1 }
          - &worn { labels: '{alertname="RaftValuesRepaired", raftcluster="worn"}', value: 1 }
          - &new { labels: '{alertname="RaftValuesRepaired", raftcluster="new"}', value: 1 }
      - <<: *at
        eval_time: 15m
        exp_samples:
          - *broken
          - *split
          - *worn
          - *new
          - &lost { labels: '{alertname="RaftValuesDamaged", raftcluster="lost"}', value: 1 }
      - <<: *at
        eval_time: 24m
        exp_samples: [*broken, *split, *worn, *new, *lost]
      - <<: *at
        eval_time: 30m
        exp_samples:
          - *broken
          - *worn
          - *new
          - *lost
          - &stuck { labels: '{alertname="RaftScrubOverdue", raftcluster="stuck"}', value: 1 }
      - <<: *at
        eval_time: 90m
        exp_samples: [*broken, *lost, *stuck]
  - interval: 1m
    input_series:
      # The odd member is replaced at 30m.
      - series: raft_writes_differ_index{raftcluster="odd", pod="odd-0", peer="3", first="true"}
        values: _x10 12345678+0x19 stale
      - series: raft_writes_differ_index{raftcluster="odd", pod="odd-2", peer="1", first="false"}
        values: _x10 12345999+0x19 stale
      - series: raft_timers_failed_total{raftcluster="late", pod="late-0"}
        values: 0+0x9 1+0x80
      - series: raft_timers_failed_total{raftcluster="late", pod="late-1"}
        values: 0+0x9 1+0x80
      - series: raft_timers_failed_total{raftcluster="well", pod="well-0"}
        values: 0+0x90
    promql_expr_test:
      - <<: *at
        eval_time: 9m
      - <<: *at
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftWritesDiffer", raftcluster="odd"}', value: 1 }
          - &late { labels: '{alertname="RaftTimersFailed", raftcluster="late"}', value: 1 }
      - <<: *at
        eval_time: 31m
        exp_samples: [*late]
      - <<: *at
        eval_time: 75m

  - interval: 1m
    input_series:
      # The timer is discarded at 120m, and the rows are corrected at 30m.
      - series: raft_timers_kept{raftcluster="kept", pod="kept-0"}
        values: 1+0x119 0+0x10
      - series: raft_machine_index_rows{raftcluster="twice", pod="twice-0", index="a.b", state="failed"}
        values: 900+0x29 stale
      - series: raft_machine_index_rows{raftcluster="twice", pod="twice-0", index="a.b", state="ready"}
        values: _x30 900+0x100
    promql_expr_test:
      - <<: *at
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftIndexFailed", raftcluster="twice"}', value: 1 }
          - &kept { labels: '{alertname="RaftTimersFailed", raftcluster="kept"}', value: 1 }
      # The description names the index.
      - expr: count by (index) (ALERTS{alertname="RaftIndexFailed"})
        eval_time: 10m
        exp_samples:
          - { labels: '{index="a.b"}', value: 1 }
      - <<: *at
        eval_time: 110m
        exp_samples: [*kept]
      - <<: *at
        eval_time: 125m
