# Rules about users and their limits; see alerts.yaml.
groups:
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
