{{- if .Values.crds.install }}
{{ .Files.Get "files/raftclusters.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftbackups.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftusers.raft.crabmq.io.yaml" }}
---
{{ .Files.Get "files/raftmirrors.raft.crabmq.io.yaml" }}
{{- /* By version, not by Capabilities.APIVersions: `helm template` alone knows no kinds. */}}
{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
---
{{ .Files.Get "files/raftclusters-policy.yaml" }}
{{- end }}
{{- end }}
