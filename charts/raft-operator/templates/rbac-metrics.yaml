{{- if and .Values.rbac.create (include "raft-operator.authenticatesMetrics" .) }}
{{- $name := include "raft-operator.fullname" . }}
{{- $labels := include "raft-operator.labels" . }}
# Reviews belong to no namespace, so no Role can allow them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $name }}-metrics-authentication"
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ $name }}-metrics-authentication"
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ $name }}-metrics-authentication"
subjects:
  - kind: ServiceAccount
    name: {{ include "raft-operator.serviceAccountName" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
---
# Bind it to whoever else collects the metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $name }}-metrics-reader"
  labels:
    {{- $labels | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- end }}
