{{/* Short enough for the suffixes that are added to a name. */}}
{{- define "raft-operator.short" -}}
{{- regexReplaceAll "[-.]+$" (trunc 50 .) "" -}}
{{- end -}}

{{- define "raft-operator.name" -}}
{{- default .Chart.Name .Values.nameOverride | include "raft-operator.short" -}}
{{- end -}}

{{- define "raft-operator.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- include "raft-operator.short" .Values.fullnameOverride -}}
{{- else -}}
{{- $name := include "raft-operator.name" . -}}
{{- if contains $name .Release.Name -}}
{{- include "raft-operator.short" .Release.Name -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | include "raft-operator.short" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A Service's name begins with a letter and has no dots, unlike that of a release. */}}
{{- define "raft-operator.serviceName" -}}
{{- $name := include "raft-operator.fullname" . | replace "." "-" -}}
{{- if regexMatch "^[0-9]" $name }}raft-{{ end }}{{ $name -}}
{{- end -}}

{{- define "raft-operator.selectorLabels" -}}
app.kubernetes.io/name: {{ include "raft-operator.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: operator
{{- end -}}

{{/* A version may contain a `+` and be longer than a label. */}}
{{- define "raft-operator.labelValue" -}}
{{- regexReplaceAll "[^A-Za-z0-9]+$" (. | replace "+" "_" | trunc 63) "" -}}
{{- end -}}

{{/* Without the component: for all objects except the operator's pods. */}}
{{- define "raft-operator.labels" -}}
app.kubernetes.io/name: {{ include "raft-operator.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ include "raft-operator.labelValue" .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ include "raft-operator.labelValue" (printf "%s-%s" .Chart.Name .Chart.Version) | quote }}
{{- end -}}

{{/* The labels of `podLabels` must not replace those of the selector. */}}
{{- define "raft-operator.podLabels" -}}
{{- $selected := include "raft-operator.selectorLabels" . | fromYaml -}}
{{- $common := include "raft-operator.labels" . | fromYaml -}}
{{- merge $selected (.Values.podLabels | default dict) $common | toYaml -}}
{{- end -}}

{{/* A tag must not contain a `+`, so registries use `_`. */}}
{{- define "raft-operator.image" -}}
{{- $tag := default (.Chart.AppVersion | replace "+" "_") .Values.image.tag -}}
{{ .Values.image.repository }}{{ ternary "@" ":" (hasPrefix "sha256:" $tag) }}{{ $tag }}
{{- end -}}

{{- define "raft-operator.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "raft-operator.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Repeats the defaults: with `helm upgrade --reuse-values`, values that an older chart did not have are missing. */}}
{{- define "raft-operator.podSecurityContext" -}}
{{- .Values.podSecurityContext | default (dict "runAsNonRoot" true "runAsUser" 65532 "runAsGroup" 65532 "seccompProfile" (dict "type" "RuntimeDefault")) | toYaml -}}
{{- end -}}

{{- define "raft-operator.securityContext" -}}
{{- .Values.securityContext | default (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL"))) | toYaml -}}
{{- end -}}

{{/*
The chart cannot know what the image was built for. It only prefers amd64, which most images are for, so that the operator also starts where all Kubernetes nodes are arm64.
Its other pods follow the first one to the same architecture. Otherwise they would spread to nodes that cannot run them.
*/}}
{{- define "raft-operator.affinity" -}}
{{- $pods := dict "matchLabels" (include "raft-operator.selectorLabels" . | fromYaml) }}
{{- $apart := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $pods) }}
{{- $affinity := deepCopy (.Values.affinity | default (dict "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $apart)))) }}
{{- if not (contains "\"kubernetes.io/arch\"" (toJson (list .Values.affinity .Values.nodeSelector))) }}
{{- $expression := dict "key" "kubernetes.io/arch" "operator" "In" "values" (list "amd64") }}
{{- $usual := dict "weight" 100 "preference" (dict "matchExpressions" (list $expression)) }}
{{- $preferred := dig "nodeAffinity" "preferredDuringSchedulingIgnoredDuringExecution" list $affinity }}
{{- $affinity = mergeOverwrite $affinity (dict "nodeAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (append $preferred $usual))) }}
{{- if not .Values.affinity }}
{{- $together := dict "topologyKey" "kubernetes.io/arch" "labelSelector" $pods }}
{{- $_ := set $affinity "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $together)) }}
{{- end }}
{{- end }}
{{- toYaml $affinity }}
{{- end -}}

{{/*
Watched namespaces that do not exist or are being deleted. No Role can be created there, and one such namespace must not fail the whole release.
`helm template` finds no objects at all, so a namespace counts as missing only if another object was found.
The release's own namespace may be created after this, by --create-namespace.
*/}}
{{- define "raft-operator.missingNamespaces" -}}
{{- $found := lookup "apps/v1" "Deployment" .Release.Namespace (include "raft-operator.fullname" .) }}
{{- $missing := list }}
{{- range without (.Values.watchNamespaces | default list) .Release.Namespace }}
{{- $namespace := lookup "v1" "Namespace" "" . }}
{{- $found = $namespace | default $found }}
{{- if or (not $namespace) (dig "metadata" "deletionTimestamp" "" $namespace) }}
{{- $missing = append $missing . }}
{{- end }}
{{- end }}
{{- ternary $missing list (not (empty $found)) | toJson -}}
{{- end -}}

{{/* Whether the operator's metrics need a token. Reused values of an old release may lack the setting. */}}
{{- define "raft-operator.authenticatesMetrics" -}}
{{- if dig "authentication" true (.Values.metrics | default dict) }}true{{ end -}}
{{- end -}}

{{/* The operator's permissions in each namespace that it watches. Each verb is used. */}}
{{- define "raft-operator.rules" -}}
- apiGroups: [raft.crabmq.io]
  resources: [raftclusters]
  # patch: only for the finalizer.
  verbs: [get, list, watch, patch]
- apiGroups: [raft.crabmq.io]
  resources: [raftclusters/status]
  verbs: [update]
# Needed to set blockOwnerDeletion if OwnerReferencesPermissionEnforcement is enabled.
- apiGroups: [raft.crabmq.io]
  resources: [raftclusters/finalizers]
  verbs: [update]
# create and delete: those of a schedule. patch: the annotation that keeps a copy from running again.
- apiGroups: [raft.crabmq.io]
  resources: [raftbackups]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [raft.crabmq.io]
  resources: [raftbackups/status]
  verbs: [update]
# patch: for the finalizer, and the annotation by which a copy is recognized.
- apiGroups: [raft.crabmq.io]
  resources: [raftmirrors]
  verbs: [get, list, watch, patch]
# patch: as for mirrors. create and delete: the user that a new cluster gets for its applications.
- apiGroups: [raft.crabmq.io]
  resources: [raftusers]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [raft.crabmq.io]
  resources: [raftusers/status, raftmirrors/status]
  verbs: [update]
# delete: a Job that is done, but whose pod an injected container keeps running.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, delete]
# The pods of continuous backups and of mirrors.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# delete: the operator deletes none of them, but OwnerReferencesPermissionEnforcement requires it to
# give an existing object an owner, for example after `kubectl delete --cascade=orphan`.
- apiGroups: [""]
  resources: [services, serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# The admin token and the certificates of each cluster, the Secrets that spec.tls names, and those of
# users: read by name, never listed or deleted. Only credentials and lists of abandoned clusters are changed.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, patch]
# Of cert-manager, for clusters with spec.tls.issuerRef.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch]
# patch: only the deadline of a Job's pod.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  # create: only for a volume that a snapshot is restored to. patch: for their size.
  verbs: [list, watch, create, patch, delete]
# Shows whether another operator that is named in a cluster's status still runs. Its Lease has the
# name of its release.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get]
- apiGroups: [events.k8s.io]
  resources: [events]
  # list: only events say why a StatefulSet cannot create a pod.
  verbs: [create, list, patch]
{{- end -}}
