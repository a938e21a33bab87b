# The operator and its rights. Deleting them leaves all clusters running.
# docs/operating/installing.md#without-helm has the commands to install the operator.
# Generated from charts/raft-operator by scripts/render-install.mjs; change the chart, not this file.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "raft-operator"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
---
# Reviews belong to no namespace, so no Role can allow them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "raft-operator-metrics-authentication"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
# Bind it to whoever else collects the metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "raft-operator-metrics-reader"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "raft-operator-view"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [raft.crabmq.io]
    resources: [raftclusters, raftclusters/status, raftclusters/scale, raftbackups, raftbackups/status, raftusers, raftusers/status, raftmirrors, raftmirrors/status]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "raft-operator-edit"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [raft.crabmq.io]
    # A RaftMirror uses its cluster's admin token and any Secret of its namespace. The roles edit
    # and admin can read those Secrets anyway.
    resources: [raftclusters, raftclusters/scale, raftbackups, raftusers, raftmirrors]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
rules:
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
  # For moving members to other Kubernetes nodes. These objects belong to no namespace, so an operator with only Roles moves no member.
  - apiGroups: [""]
    resources: [nodes, persistentvolumes]
    verbs: [list]
  # Their labels decide whether they may create tenants, and their uids identify those tenants.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "raft-operator-metrics-authentication"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "raft-operator-metrics-authentication"
subjects:
  - kind: ServiceAccount
    name: "raft-operator"
    namespace: "raft-operator"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "raft-operator"
subjects:
  - kind: ServiceAccount
    name: "raft-operator"
    namespace: "raft-operator"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "raft-operator-leader-election"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
rules:
  # The permission to create cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["raft-operator"]
    verbs: [get, patch]
  # Shows whether the operator's own namespace is being deleted. Then its clusters must lose their finalizers first.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: ["raft-operator"]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "raft-operator-leader-election"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "raft-operator-leader-election"
subjects:
  - kind: ServiceAccount
    name: "raft-operator"
    namespace: "raft-operator"
---
# Health and metrics of the operator's pods.
apiVersion: v1
kind: Service
metadata:
  name: "raft-operator"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
    raft.crabmq.io/operator: "raft-operator"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/component: operator
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "raft-operator"
  namespace: "raft-operator"
  labels:
    app.kubernetes.io/name: "raft-operator"
    app.kubernetes.io/instance: "raft-operator"
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: kubectl
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: "raft-operator"
      app.kubernetes.io/instance: "raft-operator"
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: raft-operator
        app.kubernetes.io/managed-by: kubectl
        app.kubernetes.io/name: raft-operator
        app.kubernetes.io/version: 0.8.0
    spec:
      serviceAccountName: "raft-operator"
      enableServiceLinks: false
      # Otherwise the operator is process 1. The kernel drops SIGTERM for process 1 until the program handles it, so a pod deleted in its first second would stay for the whole grace period.
      shareProcessNamespace: true
      securityContext:
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      # Longer than a running reconcile may still take, so that the Lease is released and the next replica takes over at once.
      terminationGracePeriodSeconds: 45
      containers:
        - name: operator
          image: "raftcluster:0.8.0"
          imagePullPolicy: IfNotPresent
          command: [raft-operator]
          args:
            - --default-node-image=raftcluster:0.8.0
            - --lease-name=raft-operator
            - --lease-namespace=$(POD_NAMESPACE)
            - --listen-http=[::]:8080
            - --metrics-authentication=true
            - --workers=4
            - --canary-seconds=120
            - --rollouts-max=20
            - --log-level=info
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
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
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 128Mi
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
              - key: kubernetes.io/arch
                operator: In
                values:
                - amd64
            weight: 100
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: operator
                app.kubernetes.io/instance: raft-operator
                app.kubernetes.io/name: raft-operator
            topologyKey: kubernetes.io/arch
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: operator
                  app.kubernetes.io/instance: raft-operator
                  app.kubernetes.io/name: raft-operator
              topologyKey: kubernetes.io/hostname
            weight: 100
