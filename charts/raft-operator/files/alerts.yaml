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
          max by (namespace, name) (max_over_time(leader_election_master_status{job="raft-operator"}[1d])) == 1
            unless on (namespace, name)
          leader_election_master_status{job="raft-operator"} == 1
            or on ()
          absent(leader_election_master_status{job="raft-operator"} == 1)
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
