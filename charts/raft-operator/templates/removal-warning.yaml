{{- /* A warning for users who delete the operator, for example with `helm uninstall`. It refuses nothing. */}}
{{- if .Values.crds.install }}
{{- $name := include "raft-operator.fullname" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "{{ $name }}-removal"
  labels:
    {{- include "raft-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        resourceNames: [{{ $name | quote }}]
        operations: [DELETE]
  validations:
    - expression: "false"
      message: >-
        every RaftCluster keeps running, but without an operator a deleted one stays Terminating,
        and so does a namespace that contains one: install an operator again before you delete them,
        or run raftctl force-delete --namespace NAMESPACE afterwards
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "{{ $name }}-removal"
  labels:
    {{- include "raft-operator.labels" . | nindent 4 }}
spec:
  policyName: "{{ $name }}-removal"
  validationActions: [Warn]
{{- end }}
