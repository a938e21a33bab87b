# Rules about damaged data, scrubs and comparisons; see alerts.yaml.
groups:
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
