{{- if and .Values.rbac.create .Values.rbac.aggregateToDefaultRoles }}
{{- $name := include "raft-operator.fullname" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $name }}-view"
  labels:
    {{- include "raft-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [raft.crabmq.io]
    resources: [raftclusters, raftclusters/status, raftclusters/scale, raftbackups, raftbackups/status, raftusers, raftusers/status, raftmirrors, raftmirrors/status]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ $name }}-edit"
  labels:
    {{- include "raft-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [raft.crabmq.io]
    # A RaftMirror uses its cluster's admin token and any Secret of its namespace. The roles edit
    # and admin can read those Secrets anyway.
    resources: [raftclusters, raftclusters/scale, raftbackups, raftusers, raftmirrors]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
{{- end }}
