{{- if .Values.crds.install }}
{{ .Files.Get "files/raftclusters.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftbackups.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftusers.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftmirrors.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftclusters-policy.yaml" }}
{{- end }}
