{{- $monitoring := .Values.monitoring | default dict }}
{{- $name := include "raft-operator.fullname" . }}
{{- $labels := merge (include "raft-operator.labels" . | fromYaml) ($monitoring.labels | default dict) | toYaml }}
{{- if $monitoring.podMonitor }}
{{- $namespaces := ternary (dict "any" true) (dict "matchNames" .Values.watchNamespaces) (empty .Values.watchNamespaces) | toYaml }}
---
# The members of all clusters. Port 2381 has no TLS, whatever a cluster requires of its clients.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "{{ $name }}-members"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  namespaceSelector:
    {{- $namespaces | nindent 4 }}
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
  name: "{{ $name }}-archives"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  namespaceSelector:
    {{- $namespaces | nindent 4 }}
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
  name: "{{ $name }}-mirrors"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  namespaceSelector:
    {{- $namespaces | nindent 4 }}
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
{{- end }}
{{- if $monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  selector:
    # Argo CD replaces app.kubernetes.io/instance.
    matchLabels:
      raft.crabmq.io/operator: {{ $name | quote }}
  endpoints:
    - port: http
      path: /metrics
      # Metrics of a cluster have its namespace, not the operator's.
      honorLabels: true
      {{- if and (include "raft-operator.authenticatesMetrics" .) .Values.rbac.create }}
      # Not a file: the Prometheus operator may forbid those.
      authorization:
        credentials:
          name: "{{ $name }}-metrics-reader"
          key: token
      {{- else if (include "raft-operator.authenticatesMetrics" .) }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      {{- end }}
      relabelings:
        - targetLabel: job
          replacement: raft-operator
{{- if and (include "raft-operator.authenticatesMetrics" .) .Values.rbac.create }}
---
# For the ServiceMonitor. It has no other right, because the port of the metrics has no TLS.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "{{ $name }}-metrics-reader"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
automountServiceAccountToken: false
---
# Kubernetes adds the token.
apiVersion: v1
kind: Secret
metadata:
  name: "{{ $name }}-metrics-reader"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: "{{ $name }}-metrics-reader"
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ $name }}-metrics-reader"
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ $name }}-metrics-reader"
subjects:
  - kind: ServiceAccount
    name: "{{ $name }}-metrics-reader"
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}
{{- if $monitoring.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  {{- $job := "leader_election_master_status{job=\"raft-operator\"" }}
  {{- $own := printf "%s, namespace=%q, name=%q" $job .Release.Namespace $name }}
  {{- $rules := .Files.Get "files/alerts.yaml" }}
  {{- range $path, $_ := .Files.Glob "files/*-alerts.yaml" }}
  {{- $rules = print $rules ($.Files.Get $path | splitList "\ngroups:\n" | last) }}
  {{- end }}
  {{- $rules | replace $job $own | replace "runbook_url: docs/" (printf "runbook_url: %sdocs/" ($monitoring.manualURL | default "")) | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ $name }}-dashboard"
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "raft-operator.labels" . | fromYaml) ($monitoring.dashboardLabels | default (dict "grafana_dashboard" "1")) | toYaml | nindent 4 }}
data:
  raftcluster.json: |-
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
