# Every top-level field of a RaftCluster's spec. docs/reference/raftcluster.md also lists all nested fields.
# Lines that are commented out are examples. The other values are the defaults, unless their comment says otherwise.
# For a real cluster, start from production.yaml instead.
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftCluster
metadata:
  # At most 40 characters, starting with a letter. The pods are <name>-0, <name>-1, ..., and clients connect to <name>-client:2379.
  name: full
spec:
  # Number of members, 1 to 9. Members are added or removed one at a time while the cluster serves. 4 members survive no more failures than 3.
  replicas: 3

  # Image of the members. Default: the operator's own image. It is stored in status.image, so that an upgrade of the operator restarts no pod.
  # For a state machine of your own, build an image FROM ours whose entrypoint is `raft-node --state-machine=...`.
  # image: raftcluster:0.8.0
  imagePullPolicy: IfNotPresent
  # Default: none.
  # imagePullSecrets:
  #   - name: registry

  storage:
    # Size of each member's volume. You can raise it later if the StorageClass allows expansion, but volumes never shrink.
    size: 10Gi
    # Default: none. The operator enlarges the volumes before they are full, up to this size.
    # growUpTo: 100Gi
    # With Replace, a larger size moves the members to new volumes instead of expanding the old ones.
    # resizePolicy: Expand
    # Default: the default StorageClass. If you change it later, the members move to new volumes one at a time.
    # storageClassName: standard
    retentionPolicy:
      # What happens to the volumes, the CAs and the admin token when this resource is deleted. A cluster of the same name that is created later adopts retained volumes with their data.
      whenDeleted: Retain
      # What happens to the volume of a member that is removed by scaling in, once its removal is committed and its pod is gone.
      whenScaled: Delete

  # Resources of each member's container. A member sizes its heap, memtables and caches by the memory limit, which is at least 256Mi.
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi

  # Default: empty. A change replaces the pods one at a time.
  podTemplate:
    metadata:
      # Keys under raft.crabmq.io/ are reserved for the operator.
      labels:
        app.kubernetes.io/part-of: orders
      annotations:
        example.com/owner: team-a
    spec:
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - key: dedicated
          operator: Equal
          value: raft
          effect: NoSchedule
      # priorityClassName: system-cluster-critical
      # User and groups, in place of the operator's own. With `{}` the platform chooses them, as OpenShift requires.
      # securityContext:
      #   runAsUser: 65532
      #   runAsGroup: 65532
      #   fsGroup: 65532
      # Replaces the operator's own preference for different Kubernetes nodes, which is this:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
      # Replaces the operator's own spread over zones, which is this:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway

  # Members start an election after one to two times tickMs * electionTicks without a leader. electionTicks must be at least 5 times heartbeatTicks.
  # A change replaces the pods one at a time.
  raft:
    tickMs: 100
    electionTicks: 10
    heartbeatTicks: 1

  membership:
    # A new member gets its vote once it lacks at most this number of log entries.
    promotionMaxLagEntries: 1000
    # If the pod of a new member is unreachable for this long, the addition is undone. ScaleBlocked then has the reason JoinTimeout, and the addition is
    # tried again later or when the spec changes.
    joinTimeoutSeconds: 600
    # Replaces a member, and deletes its volume, if its disk keeps failing or it stays unreachable. Both are off by default.
    # autoReplace:
    #   failingDisks: true
    #   unreachableAfterSeconds: 1800
    # After a recovery from a lost quorum: if true, the abandoned volumes get pods, so that you can read their data.
    # runAbandonedMembers: true

  # Prevents drains from costing the cluster its quorum. With one or two members it blocks every drain of their Kubernetes nodes.
  podDisruptionBudget:
    enabled: true

  # Seconds that a pod has to stop before it is killed, 10 to 3600.
  terminationGracePeriodSeconds: 60

  # debug, info, warn or error.
  logLevel: info

  # Maximum number of connections to each port of a member, 100 to 100000. Default: 2000, but the client port accepts more if the memory limit allows.
  # A change replaces the pods one at a time.
  # connectionsMax: 5000

  # How much history of keys and values is kept. History beyond either limit is compacted automatically. With 0 for both, all history is kept.
  # Default: the limits in status.compaction. A new cluster gets one day, and one revision for each 8 KiB of storage.size, as here.
  # compaction:
  #   maxAgeSeconds: 86400
  #   maxRevisions: 1310720

  # How often the members check all of their data and compare their states, and how fast they read for that. A change restarts nothing.
  # By default they do it once a day, at 32 MiB per second. An interval of 0 turns the regular checks off.
  # integrityChecks:
  #   intervalSeconds: 86400
  #   bytesPerSecond: 33554432

  # Regular backups. This one is made every night, and the last seven are kept.
  # backup:
  #   schedule: "0 3 * * *"
  #   keep: 7
  #   # Every change goes to the bucket too, so that any second can be restored. Then `keep` has no effect.
  #   continuous: {days: 7}
  #   # Every Sunday, the newest backup is restored to a scratch volume and checked.
  #   trialRestore: "0 5 * * 0"
  #   destination:
  #     s3: {bucket: my-backups, region: eu-central-1, credentialsSecretName: s3-credentials}

  # The initial data of a new cluster. Name a RaftBackup in `backupName`, or locate any other snapshot with the fields `source` and `path`.
  # bootstrap:
  #   restore:
  #     backupName: demo-first
  #   # A new cluster waits if its backup destination has newer backups under its name. With Restore, it restores them.
  #   ifBackupsExist: Wait
  #   ignoreBackupsOf: [] # the ids of earlier clusters whose backups do not count

  # If true, Kubernetes refuses to delete the cluster, its namespace, its volumes and its CAs.
  # deletionProtection: true

  # If true, the operator updates only the status.
  paused: false

  # If true, every pod is stopped. Volumes, members and the cluster's identity are kept.
  # suspend: true

  # How long one member must run with a new image or pod template before the others follow. With 0, nothing waits and nothing is taken back.
  # rollout:
  #   canarySeconds: 120

  # The highest disk format that the cluster may begin to use, so that it can still be downgraded. Default: no limit.
  # maxFormatVersion: 17

  # The highest version of a custom state machine that the cluster may switch to, so that the earlier image can return. Default: no limit.
  # maxRulesVersion: 2

  # Encryption of connections. Changes restart nothing, except that an older cluster without certificates replaces its pods once to get them.
  # tls:
  #   client:
  #     # Port 2379 accepts TLS and plaintext with Allow, only TLS with Require, and only plaintext with "Off" (in quotes).
  #     # Default: the cluster keeps its mode. A new cluster gets Require, or Allow if auth.mode is "Off" or Allow.
  #     mode: Require
  #     # Whether clients need certificates: None, Optional or Require. The CAs that sign them are in ca.crt of the Secret.
  #     certificates: None
  #     authoritySecretName: client-authorities
  #   # Members and the operator require certificates of each other. Default for new clusters: true.
  #   peers:
  #     enabled: true
  #   # More names in the certificate, such as that of a load balancer.
  #   additionalNames: [db.example.com]
  #   # The certificate comes from the cluster's own CA, unless one of these is set.
  #   issuerRef: {name: my-issuer, kind: Issuer}
  #   secretName: my-certificate

  # More options of the members, as on the command line of raft-node. A change replaces the pods one at a time.
  # options:
  #   request-bytes-max: 4194304

  # More environment variables of the members. A change replaces the pods one at a time.
  # env:
  #   - {name: NODE_EXTRA_CA_CERTS, value: /etc/ssl/company.crt}

  # Labels, annotations and resources of the pods of backups, restores and mirrors. A change restarts no member.
  # auxiliaryPods:
  #   labels: {example.com/cost-center: "4711"}
  #   annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "true"}
  #   env: [{name: HTTPS_PROXY, value: "http://proxy.example.com:3128"}]
  #   resources:
  #     limits: {cpu: 1}

  # The Service for clients. If `advertisedAddress` is set, the member list shows it in place of the pods' addresses.
  # Its host name, here db.example.com, is also added to the members' certificate.
  # clientService:
  #   type: LoadBalancer
  #   annotations: {}
  #   advertisedAddress: db.example.com:2379

  # Only members and the operator can connect to ports 2380 and 2382, and only these clients to port 2379. Needs a network that enforces NetworkPolicies.
  # networkPolicy:
  #   clients:
  #     - podSelector: {matchLabels: {app: shop}}
  #   metrics:
  #     - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

  # Authentication. "Off" (in quotes) turns it off. Allow checks the permissions of users but also admits anonymous clients. Require refuses those.
  # Without `auth`, a new cluster gets a user for your application, here in the Secret full-app.
  # auth:
  #   # Default: the cluster keeps its mode, and a new cluster gets Require.
  #   mode: Require
  #   # Users that get a certificate, here in the Secret full-user-app.
  #   certificates: [app]
  #   # Other namespaces that may create a RaftUser, as a tenant.
  #   namespaceSelector:
  #     matchLabels: { example.com/tenant: "true" }
  #   # These limits apply to users that do not set their own.
  #   defaultLimits: { storage: 1Gi, watches: 1000, callsPerSecond: 500 }
  #   # No tenant of another namespace gets higher limits than these.
  #   maxLimits: { storage: 4Gi, watches: 5000, callsPerSecond: 2000 }
  #   # No RaftUser gets a certificate that is valid for longer.
  #   maxCertificateDays: 90
  #   # Another namespace gets no new tenant once this many of its deleted tenants have left data.
  #   maxRetained: 10
