apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "raft-operator.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "raft-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels:
      {{- include "raft-operator.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "raft-operator.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "raft-operator.serviceAccountName" . | quote }}
      enableServiceLinks: false
      # Otherwise the operator is process 1. The kernel drops SIGTERM for process 1 until the program handles it, so a pod deleted in its first second would stay for the whole grace period.
      shareProcessNamespace: true
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      securityContext:
        {{- include "raft-operator.podSecurityContext" . | nindent 8 }}
      # Longer than a running reconcile may still take, so that the Lease is released and the next replica takes over at once.
      terminationGracePeriodSeconds: 45
      containers:
        - name: operator
          image: {{ include "raft-operator.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [raft-operator]
          args:
            - --default-node-image={{ default (include "raft-operator.image" .) .Values.defaultNodeImage }}
            {{- with .Values.watchNamespaces }}
            - --watch-namespaces={{ join "," . }}
            {{- end }}
            {{- with .Values.tokenHosts }}
            - {{ printf "--token-hosts=%s" (join "," .) | quote }}
            {{- end }}
            - --lease-name={{ include "raft-operator.fullname" . }}
            - --lease-namespace=$(POD_NAMESPACE)
            - --listen-http=[::]:8080
            {{- if (include "raft-operator.authenticatesMetrics" .) }}
            - --metrics-authentication=true
            {{- end }}
            - --workers={{ .Values.workers }}
            - --canary-seconds={{ hasKey .Values "canarySeconds" | ternary .Values.canarySeconds 120 }}
            - --rollouts-max={{ .Values.rolloutsMax | default 20 }}
            - --log-level={{ .Values.logLevel }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- if .Values.defaultNodeImage }}
            - name: RAFT_OWN_IMAGE
              value: {{ include "raft-operator.image" . | quote }}
            {{- end }}
            {{- $own := printf "^%s([:@]|$)" (regexQuoteMeta .Values.image.repository) }}
            {{- if and .Values.defaultNodeImage (not (regexMatch $own .Values.defaultNodeImage)) }}
            # The operator's image records on which architectures it runs. Those of another image are unknown.
            - name: RAFT_DEFAULT_NODE_ARCHITECTURES
              value: amd64
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          securityContext:
            {{- include "raft-operator.securityContext" . | nindent 12 }}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 1
            failureThreshold: 60
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 3
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- include "raft-operator.affinity" . | nindent 8 }}
