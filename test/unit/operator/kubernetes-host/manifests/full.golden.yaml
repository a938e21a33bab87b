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
null
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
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
  podSelector:
    matchLabels:
      raft.crabmq.io/cluster: demo
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 2379
          protocol: TCP
        - port: 2380
          protocol: TCP
        - port: 2382
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              raft.crabmq.io/cluster: demo
    - ports:
        - port: 2382
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: raft-system
    - ports:
        - port: 2381
          protocol: TCP
    - ports:
        - port: 2379
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              app: shop
        - podSelector:
            matchLabels:
              raft.crabmq.io/client-of: demo
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo.auxiliary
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
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: raft-operator
      app.kubernetes.io/instance: demo
    matchExpressions:
      - key: raft.crabmq.io/cluster
        operator: DoesNotExist
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 2380
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              raft.crabmq.io/archive-of: demo
    - ports:
        - port: 2381
          protocol: TCP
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
  replicas: 3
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
        app.kubernetes.io/name: orders
        app.kubernetes.io/instance: demo
        app.kubernetes.io/component: node
        app.kubernetes.io/managed-by: raft-operator
        raft.crabmq.io/cluster: demo
        team: a
      annotations:
        note: x
        raft.crabmq.io/template-hash: 33261a2c908501f0
        raft.crabmq.io/template-input-hash: 1199ec162497255d
    spec:
      serviceAccountName: demo-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      imagePullSecrets:
        - name: registry
      nodeSelector:
        kubernetes.io/arch: amd64
        disk: ssd
      tolerations:
        - key: dedicated
          operator: Exists
      priorityClassName: high
      affinity:
        nodeAffinity: {}
      topologySpreadConstraints: []
      containers:
        - name: node
          image: localhost/raftcluster:1
          imagePullPolicy: Always
          args:
            - --data-dir=/data
            - --listen-client=[::]:2379
            - --listen-peer=[::]:2380
            - --listen-http=[::]:2381
            - --listen-admin=[::]:2382
            - --advertise-peer-address=$(POD_NAME).demo-peers.$(POD_NAMESPACE).svc:2380
            - --admin-token-file=/etc/raft/admin-token/token
            - --tick-ms=50
            - --election-ticks=20
            - --heartbeat-ticks=2
            - --log-level=debug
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
        storageClassName: fast
        resources:
          requests:
            storage: 2Gi
