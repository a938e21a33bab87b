apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-node
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences:
    - apiVersion: raft.crabmq.io/v1alpha1
      kind: RaftCluster
      name: demo
      uid: 11111111-2222-3333-4444-555555555555
      controller: true
      blockOwnerDeletion: true
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: demo-peers
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences:
    - apiVersion: raft.crabmq.io/v1alpha1
      kind: RaftCluster
      name: demo
      uid: 11111111-2222-3333-4444-555555555555
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    raft.crabmq.io/cluster: demo
  ports:
    - name: peer
      port: 2380
      targetPort: peer
      protocol: TCP
    - name: admin
      port: 2382
      targetPort: admin
      protocol: TCP
    - name: http
      port: 2381
      targetPort: http
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: demo-client
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences:
    - apiVersion: raft.crabmq.io/v1alpha1
      kind: RaftCluster
      name: demo
      uid: 11111111-2222-3333-4444-555555555555
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  selector:
    raft.crabmq.io/cluster: demo
  ports:
    - name: client
      port: 2379
      targetPort: client
      protocol: TCP
      appProtocol: kubernetes.io/h2c
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences:
    - apiVersion: raft.crabmq.io/v1alpha1
      kind: RaftCluster
      name: demo
      uid: 11111111-2222-3333-4444-555555555555
      controller: true
      blockOwnerDeletion: true
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      raft.crabmq.io/cluster: demo
---
null
---
null
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/instance: demo
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences:
    - apiVersion: raft.crabmq.io/v1alpha1
      kind: RaftCluster
      name: demo
      uid: 11111111-2222-3333-4444-555555555555
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 1
  serviceName: demo-peers
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      raft.crabmq.io/cluster: demo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raftcluster
        app.kubernetes.io/instance: demo
        app.kubernetes.io/component: node
        app.kubernetes.io/managed-by: raft-operator
        raft.crabmq.io/cluster: demo
      annotations:
        raft.crabmq.io/template-hash: 907c7aebeae32b48
        raft.crabmq.io/template-input-hash: b511436ba9a3d7da
    spec:
      serviceAccountName: demo-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      nodeSelector:
        kubernetes.io/arch: amd64
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    raft.crabmq.io/cluster: demo
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              raft.crabmq.io/cluster: demo
            matchExpressions:
              - key: raft.crabmq.io/uncounted
                operator: DoesNotExist
      containers:
        - name: node
          image: localhost/raftcluster:1
          imagePullPolicy: IfNotPresent
          args:
            - --data-dir=/data
            - --listen-client=[::]:2379
            - --listen-peer=[::]:2380
            - --listen-http=[::]:2381
            - --listen-admin=[::]:2382
            - --advertise-peer-address=$(POD_NAME).demo-peers.$(POD_NAMESPACE).svc:2380
            - --admin-token-file=/etc/raft/admin-token/token
            - --tick-ms=100
            - --election-ticks=10
            - --heartbeat-ticks=1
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
            - name: client
              containerPort: 2379
              protocol: TCP
            - name: peer
              containerPort: 2380
              protocol: TCP
            - name: http
              containerPort: 2381
              protocol: TCP
            - name: admin
              containerPort: 2382
              protocol: TCP
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "2"
          volumeMounts:
            - name: data
              mountPath: /data
            - name: admin-token
              mountPath: /etc/raft/admin-token
              readOnly: true
      volumes:
        - name: admin-token
          secret:
            secretName: demo-admin-token
            defaultMode: 256
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          raft.crabmq.io/cluster: demo
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
---
apiVersion: v1
kind: Secret
metadata:
  name: demo-admin-token
  namespace: team-a
  labels:
    app.kubernetes.io/name: raftcluster
    app.kubernetes.io/component: node
    app.kubernetes.io/managed-by: raft-operator
    raft.crabmq.io/cluster: demo
  ownerReferences: []
type: Opaque
data:
  token: czNjcmV0
