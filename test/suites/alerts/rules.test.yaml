# For `promtool test rules`. Every fault begins at 10m, in a cluster of its own, and each alert must
# fire when its time is over: not before, and once.
rule_files: [../../../charts/raft-operator/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: raft_has_leader{raftcluster="leaderless", pod="leaderless-0"}
        values: 1+0x9 0+0x60
      - series: raft_operator_cluster_condition{raftcluster="suspended", condition="Available", status="False", reason="Suspended"}
        values: 1+0x70
      # One member still has a connection to node 2.
      - series: raft_peer_connected{raftcluster="down", pod="down-0", peer="3"}
        values: 1+0x9 0+0x60
      - series: raft_peer_connected{raftcluster="down", pod="down-0", peer="2"}
        values: 0+0x70
      - series: raft_peer_connected{raftcluster="down", pod="down-2", peer="2"}
        values: 1+0x70
      # Behind by 5m only at 15m.
      - series: raft_commit_index{raftcluster="behind", pod="behind-0"}
        values: 100+100x70
      - series: raft_applied_index{raftcluster="behind", pod="behind-0"}
        values: 100+100x70
      - series: raft_applied_index{raftcluster="behind", pod="behind-1"}
        values: 100+100x9 1000+0x60
      - series: raft_leaders_found_total{raftcluster="unsteady", pod="unsteady-0"}
        values: 1+0x9 6+1x60
      - series: raft_storage_margin_bytes{raftcluster="small", pod="small-0"}
        values: 100+0x70
      - series: raft_storage_free_bytes{raftcluster="small", pod="small-0"}
        values: 300+0x9 150+0x60
      - series: raft_alarm{raftcluster="small", pod="small-0", alarm="NOSPACE"}
        values: 0+0x70
      - series: raft_storage_margin_bytes{raftcluster="full", pod="full-0"}
        values: 100+0x70
      - series: raft_storage_free_bytes{raftcluster="full", pod="full-0"}
        values: 300+0x9 50+0x60
      - series: raft_alarm{raftcluster="full", pod="full-0", alarm="NOSPACE"}
        values: 0+0x9 1+0x60
      - series: raft_alarm{raftcluster="diverged", pod="diverged-0", alarm="CORRUPT"}
        values: 0+0x9 1+0x60
      # In four hours, less a second.
      - series: raft_tls_certificate_expiry_timestamp_seconds{raftcluster="old", pod="old-0"}
        values: 14999+0x70
      - series: raft_tls_certificate_expiry_timestamp_seconds{raftcluster="plaintext", pod="plaintext-0"}
        values: 0+0x70
      # Two replicas of the operator report the same.
      - series: raft_operator_cluster_condition{raftcluster="stalled", pod="a", condition="Stalled", status="True", reason="VolumeLost"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="stalled", pod="b", condition="Stalled", status="True", reason="VolumeLost"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="stalled", pod="a", condition="Degraded", status="True", reason="VolumeLost"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="degraded", condition="Degraded", status="True", reason="MembersUnhealthy"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="blocked", condition="ScaleBlocked", status="True", reason="MembersNotHealthy"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="unrenewed", condition="Encrypted", status="False", reason="CertificateExpires"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="plaintext", condition="Encrypted", status="False", reason="InForce"}
        values: 1+0x70
      - series: raft_operator_cluster_condition{raftcluster="unplanned", condition="BackupsHealthy", status="False", reason="InvalidSchedule"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="cramped", condition="RoomToGrow", status="False", reason="GrowthLimitReached"}
        values: _x10 1+0x60
      - series: raft_operator_cluster_condition{raftcluster="roomy", condition="RoomToGrow", status="True", reason="Growing"}
        values: 1+0x70
      - series: raft_operator_cluster_condition{raftcluster="unsaved", condition="BackupsHealthy", status="False", reason="BackupsSuspended"}
        values: 1+0x70
      - series: raft_operator_backup_last_success_timestamp_seconds{raftcluster="unsaved"}
        values: 50+0x70
      - series: raft_operator_backup_last_failure_timestamp_seconds{raftcluster="unsaved"}
        values: 10+0x9 100+0x60
      # An hour before 10m, less a second.
      - series: raft_operator_backup_next_timestamp_seconds{raftcluster="overdue"}
        values: -3001+0x70
      - series: leader_election_master_status{job="raft-operator", name="raft-operator"}
        values: 1+0x9 0+0x60
      # One whose pods are gone, and one that works.
      - series: leader_election_master_status{job="raft-operator", name="raft-operator", namespace="gone"}
        values: 1+0x9 stale
      - series: leader_election_master_status{job="raft-operator", name="raft-operator", namespace="other", pod="a"}
        values: 1+0x70
      - series: leader_election_master_status{job="raft-operator", name="raft-operator", namespace="other", pod="b"}
        values: 0+0x70
      # Of another operator, made with controller-runtime.
      - series: leader_election_master_status{job="other", name="other"}
        values: 1+0x70
      - series: raft_operator_ready{pod="raft-operator-0"}
        values: 1+0x9 0+0x60
      - series: controller_runtime_reconcile_errors_total{job="raft-operator", controller="raftcluster"}
        values: 0+0x9 1+1x60
      - series: raft_operator_namespace_forbidden{namespace="closed"}
        values: _x10 1+0x60
    promql_expr_test:
      - &at
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - <<: *at
        eval_time: 11m
        exp_samples:
          - &unavailable { labels: '{alertname="RaftClusterUnavailable"}', value: 1 }
          - &full { labels: '{alertname="RaftVolumeFull"}', value: 1 }
          - &diverged { labels: '{alertname="RaftMemberDiverged"}', value: 1 }
          - &expired { labels: '{alertname="RaftCertificateExpired"}', value: 1 }
          - &failed { labels: '{alertname="RaftBackupFailed"}', value: 1 }
          - &overdue { labels: '{alertname="RaftBackupOverdue"}', value: 1 }
      - <<: *at
        eval_time: 15m
        exp_samples:
          - *unavailable
          - *full
          - *diverged
          - *expired
          - *failed
          - *overdue
          - &down { labels: '{alertname="RaftMemberDown"}', value: 1 }
          - &filling { labels: '{alertname="RaftVolumeFilling"}', value: 1 }
          - &changes { labels: '{alertname="RaftLeaderChangesOften"}', value: 1 }
          - &stalled { labels: '{alertname="RaftClusterStalled"}', value: 1 }
          - &gone { labels: '{alertname="RaftOperatorDown"}', value: 2 }
          - &unplanned { labels: '{alertname="RaftBackupNotScheduled"}', value: 1 }
          - &cramped { labels: '{alertname="RaftVolumesCannotGrow"}', value: 1 }
      - <<: *at
        eval_time: 20m
        exp_samples:
          - *unavailable
          - *full
          - *diverged
          - *expired
          - *failed
          - *overdue
          - *down
          - *filling
          - *changes
          - *stalled
          - *gone
          - *unplanned
          - *cramped
          - &unready { labels: '{alertname="RaftOperatorNotReady"}', value: 1 }
      - <<: *at
        eval_time: 25m
        exp_samples:
          - *unavailable
          - *full
          - *diverged
          - *expired
          - *failed
          - *overdue
          - *down
          - *filling
          - *changes
          - *stalled
          - *gone
          - *unplanned
          - *cramped
          - *unready
          - &behind { labels: '{alertname="RaftMemberBehind"}', value: 1 }
          - &degraded { labels: '{alertname="RaftClusterDegraded"}', value: 1 }
          - &unrenewed { labels: '{alertname="RaftCertificateNotRenewed"}', value: 1 }
          - &failing { labels: '{alertname="RaftOperatorFailing"}', value: 1 }
          - &forbidden { labels: '{alertname="RaftOperatorForbidden"}', value: 1 }
      - <<: *at
        eval_time: 40m
        exp_samples:
          - *unavailable
          - *full
          - *diverged
          - *expired
          - *failed
          - *overdue
          - *down
          - *filling
          - *changes
          - *stalled
          - *gone
          - *unplanned
          - *cramped
          - *unready
          - *behind
          - *degraded
          - *unrenewed
          - *failing
          - *forbidden
          - { labels: '{alertname="RaftClusterScaleBlocked"}', value: 1 }
  # No operator was ever seen.
  - interval: 1m
    input_series:
      - series: leader_election_master_status{job="other", name="other"}
        values: 1+0x10
    promql_expr_test:
      - <<: *at
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftOperatorDown"}', value: 1 }
  # A forgotten rotation raises the alert, and one that was cancelled on purpose does not.
  - interval: 1m
    input_series:
      - series: raft_operator_cluster_condition{raftcluster="forgotten", condition="CredentialsRotated", status="False", reason="WaitingForClients"}
        values: 1+0x360
      - series: raft_operator_cluster_condition{raftcluster="cancelled", condition="CredentialsRotated", status="False", reason="Cancelled"}
        values: 1+0x360
    promql_expr_test:
      - &rotations
        expr: count by (raftcluster) (ALERTS{alertname="RaftRotationUnfinished", alertstate="firing"})
        eval_time: 359m
        exp_samples: []
      - <<: *rotations
        eval_time: 360m
        exp_samples:
          - { labels: '{raftcluster="forgotten"}', value: 1 }
  - interval: 1m
    input_series:
      - series: raft_kv_early_compactions_total{raftcluster="small"}
        values: 0+0x9 1+0x70
    promql_expr_test:
      - &early
        expr: count by (raftcluster) (ALERTS{alertname="RaftHistoryCompactedEarly"})
        eval_time: 9m
        exp_samples: []
      - <<: *early
        eval_time: 10m
        exp_samples:
          - { labels: '{raftcluster="small"}', value: 1 }
      - <<: *early
        eval_time: 75m
  - interval: 1m
    input_series:
      - series: raft_operator_cluster_condition{raftcluster="lost", condition="CredentialsRotated", status="False", reason="CaReplaced"}
        values: 1+0x5
      - series: raft_operator_cluster_condition{raftcluster="planned", condition="CredentialsRotated", status="False", reason="WaitingForClients"}
        values: 1+0x5
    promql_expr_test:
      - expr: count by (raftcluster) (ALERTS{alertname="RaftCaReplaced", alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - { labels: '{raftcluster="lost"}', value: 1 }
  - interval: 1m
    input_series:
      - series: raft_operator_claim_deleted{raftcluster="demo", claim="data-demo-1", pod="a"}
        values: 1+0x30
      - series: raft_operator_claim_deleted{raftcluster="demo", claim="data-demo-1", pod="b"}
        values: 1+0x30
      - series: raft_operator_cluster_condition{raftcluster="crowded", condition="ZonesBalanced", status="False", reason="MajorityInOneZone"}
        values: 1+0x30
      - series: raft_operator_cluster_condition{raftcluster="demo", condition="ZonesBalanced", status="True", reason="NoZoneHasMajority"}
        values: 1+0x30
    promql_expr_test:
      - &risks
        expr: count by (raftcluster, claim) (ALERTS{alertname=~"RaftClaimDeleted|RaftZonesUnbalanced", alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - <<: *risks
        eval_time: 2m
        exp_samples:
          - &claim { labels: '{raftcluster="demo", claim="data-demo-1"}', value: 1 }
      - <<: *risks
        eval_time: 30m
        exp_samples:
          - *claim
          - { labels: '{raftcluster="crowded"}', value: 1 }
  - interval: 1m
    input_series:
      - series: raft_operator_secret_missing{raftcluster="demo", secret="demo-admin-token", pod="a"}
        values: 1+0x5
      - series: raft_operator_secret_missing{raftcluster="demo", secret="demo-admin-token", pod="b"}
        values: 1+0x5
    promql_expr_test:
      - expr: count by (raftcluster, secret, severity) (ALERTS{alertname="RaftSecretMissing", alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {
              labels: '{raftcluster="demo", secret="demo-admin-token", severity="critical"}',
              value: 1,
            }
  - name: the operator cannot reach a majority, and Prometheus sees a leader in only one cluster
    interval: 1m
    input_series:
      - series: raft_operator_cluster_condition{raftcluster="dark", condition="Available", status="Unknown", reason="AdminUnreachable"}
        values: 1+0x5
      - series: raft_operator_cluster_condition{raftcluster="serving", condition="Available", status="Unknown", reason="AdminUnreachable"}
        values: 1+0x5
      - series: raft_has_leader{raftcluster="serving", pod="serving-0"}
        values: 1+0x5
    promql_expr_test:
      - expr: count by (raftcluster) (ALERTS{alertname="RaftClusterUnavailable", alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{raftcluster="dark"}', value: 1 }
  - name: a client with an expiring certificate connects to one member for a moment
    interval: 1m
    input_series:
      - series: raft_tls_expiring_client_timestamp_seconds{namespace="databases", raftcluster="shared", pod="shared-1", user="team/a", address="10.0.0.7"}
        values: _x10 604800 604800 stale
      # A long connection of a client whose Secret has been renewed.
      - series: raft_tls_client_certificate_expiry_timestamp_seconds{namespace="databases", raftcluster="renewed", pod="renewed-0"}
        values: 604800+0x40
    promql_expr_test:
      - {
          expr: 'ALERTS{alertname="RaftClientCertificateExpires", alertstate="firing"}',
          eval_time: 14m,
          exp_samples: [],
        }
      - expr: count by (raftcluster, user, address) (ALERTS{alertname="RaftClientCertificateExpires", alertstate="firing"})
        eval_time: 16m
        exp_samples:
          [{ labels: '{raftcluster="shared", user="team/a", address="10.0.0.7"}', value: 1 }]
      - {
          expr: 'ALERTS{alertname="RaftClientCertificateExpires"}',
          eval_time: 28m,
          exp_samples: [],
        }
