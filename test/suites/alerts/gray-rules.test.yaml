# For `promtool test rules`. These are the alerts for members that are up but do not work properly.
# Every fault begins at 10m.
rule_files: [../../../charts/raft-operator/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: slow and hung disks
    interval: 1m
    input_series:
      # Half of the writes are synced, and those take 400 ms.
      - series: raft_persist_duration_seconds_bucket{pod="slow", le="0.25"}
        values: 0+100x9 950+50x60
      - series: raft_persist_duration_seconds_bucket{pod="slow", le="0.5"}
        values: 0+100x70
      - series: raft_persist_duration_seconds_bucket{pod="slow", le="+Inf"}
        values: 0+100x70
      # One write in twenty is slow, which a burst of large values can cause on a good disk.
      - series: raft_persist_duration_seconds_bucket{pod="busy", le="0.25"}
        values: 0+95x70
      - series: raft_persist_duration_seconds_bucket{pod="busy", le="+Inf"}
        values: 0+100x70
      - series: raft_disk_wait_seconds{pod="busy"}
        values: 0.3+0x70
      # This disk stalls for two minutes and recovers.
      - series: raft_persist_duration_seconds_bucket{pod="stalled", le="0.25"}
        values: 0+100x9 900 900 1000+100x58
      - series: raft_persist_duration_seconds_bucket{pod="stalled", le="5"}
        values: 0+100x70
      - series: raft_persist_duration_seconds_bucket{pod="stalled", le="+Inf"}
        values: 0+100x70
      - series: raft_disk_wait_seconds{pod="stalled"}
        values: 0+0x9 30 90 0+0x58
      # The histogram of a hung disk cannot be told from that of an idle one.
      - series: raft_persist_duration_seconds_bucket{pod="hung", le="0.25"}
        values: 0+100x9 900+0x60
      - series: raft_persist_duration_seconds_bucket{pod="hung", le="+Inf"}
        values: 0+100x9 900+0x60
      - series: raft_disk_wait_seconds{pod="hung"}
        values: 0+0x9 30+60x60
      - series: raft_persist_duration_seconds_bucket{pod="idle", le="0.25"}
        values: 900+0x70
      - series: raft_persist_duration_seconds_bucket{pod="idle", le="+Inf"}
        values: 900+0x70
      - series: raft_slow_disk_handovers_total{pod="once"}
        values: 0+0x9 1+0x60
      - series: raft_slow_disk_handovers_total{pod="twice"}
        values: 0+0x4 1+0x4 2+0x60
    promql_expr_test:
      - &disks
        expr: count by (pod) (ALERTS{alertname="RaftDiskSlow", alertstate="firing"})
        eval_time: 19m
        exp_samples: []
      - <<: *disks
        eval_time: 20m
        exp_samples:
          - { labels: '{pod="hung"}', value: 1 }
          - { labels: '{pod="twice"}', value: 1 }
      # The slow writes need two minutes to become a tenth of all writes in the window.
      - <<: *disks
        eval_time: 21m
        exp_samples:
          - { labels: '{pod="slow"}', value: 1 }
          - { labels: '{pod="hung"}', value: 1 }
          - { labels: '{pod="twice"}', value: 1 }
      - expr: count by (pod) (count_over_time(ALERTS{alertname="RaftDiskSlow", alertstate="firing"}[70m]))
        eval_time: 70m
        exp_samples:
          - { labels: '{pod="slow"}', value: 1 }
          - { labels: '{pod="hung"}', value: 1 }
          - { labels: '{pod="twice"}', value: 1 }
  - name: members that cannot serve
    interval: 1m
    input_series:
      # This follower hears the leader, and the leader is connected to it, but it cannot answer.
      - series: raft_can_serve{namespace="db", raftcluster="mute", pod="mute-1"}
        values: 1+0x9 0+0x20
      - series: raft_has_leader{namespace="db", raftcluster="mute", pod="mute-1"}
        values: 1+0x30
      - series: raft_can_serve{namespace="db", raftcluster="mute", pod="mute-0"}
        values: 1+0x30
      - series: raft_peer_connected{namespace="db", raftcluster="mute", pod="mute-0", peer="2"}
        values: 1+0x30
      # This member is back in service after three minutes.
      - series: raft_can_serve{raftcluster="brief", pod="brief-0"}
        values: 1+0x9 0+0x2 1+0x17
      - series: raft_has_leader{raftcluster="brief", pod="brief-0"}
        values: 1+0x30
      - series: raft_can_serve{raftcluster="leaderless", pod="leaderless-0"}
        values: 1+0x9 0+0x20
      - series: raft_has_leader{raftcluster="leaderless", pod="leaderless-0"}
        values: 1+0x9 0+0x20
      - series: raft_can_serve{raftcluster="diverged", pod="diverged-1"}
        values: 1+0x9 0+0x20
      - series: raft_alarm{raftcluster="diverged", pod="diverged-1", alarm="CORRUPT"}
        values: 0+0x9 1+0x20
      - series: raft_has_leader{raftcluster="diverged", pod="diverged-0"}
        values: 1+0x30
      - series: raft_can_serve{raftcluster="diverged", pod="damaged"}
        values: 1+0x9 0+0x20
      - series: raft_storage_damage_permanent{raftcluster="diverged", pod="damaged"}
        values: 0+0x9 1+0x20
      # During a scale-up, this pod waits for an earlier member to catch up.
      - series: raft_can_serve{raftcluster="growing", pod="growing-4"}
        values: 0+0x30
      - series: raft_term{raftcluster="growing", pod="growing-4"}
        values: 0+0x30
      - series: raft_applied_index{raftcluster="growing", pod="growing-4"}
        values: 0+0x30
      - series: raft_has_leader{raftcluster="growing", pod="growing-0"}
        values: 1+0x30
      - series: raft_commit_index{raftcluster="growing", pod="growing-0"}
        values: 100+10x30
      # The members of an older release do not have raft_can_serve.
      - series: raft_has_leader{raftcluster="old", pod="old-0"}
        values: 1+0x30
    alert_rule_test:
      - alertname: RaftMemberBehind
        eval_time: 25m
      - alertname: RaftMemberDown
        eval_time: 14m
      - alertname: RaftMemberDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: db, raftcluster: mute, pod: mute-1 }
            exp_annotations:
              summary: A member is down or cannot serve
              description: >-
                Member mute-1 of RaftCluster db/mute is running, but cannot serve. `kubectl raft
                status mute --namespace db` names the cause. Check its disk, and its network in both
                directions. Do not restart another member meanwhile.
              runbook_url: docs/reference/alerts.md#raftmemberdown
