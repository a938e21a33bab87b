# A cluster for production, and a user for one application. Adapt the lines marked CHANGE.
# docs/operating/production.md explains how to create the Secrets s3-credentials and backup-key,
# and how to check the result.
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftCluster
metadata:
  name: prod
spec:
  replicas: 3

  # Kubernetes refuses to delete the cluster, its namespace, its volumes and its CAs.
  deletionProtection: true

  # Each member runs in a different zone. With fewer than three zones, a pod stays Pending.
  podTemplate:
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule

  # The memory request equals the limit, because a member sizes its caches by the limit.
  # There is no CPU limit, because throttling causes leader elections.
  resources:
    requests: { cpu: "1", memory: 2Gi }
    limits: { memory: 2Gi }

  storage:
    storageClassName: standard # CHANGE to a class of encrypted SSDs that allows expansion.
    size: 20Gi
    growUpTo: 100Gi # The operator enlarges the volumes before they are full.
    retentionPolicy: { whenDeleted: Retain }

  # The operator replaces a member whose disk keeps failing with I/O errors.
  membership:
    autoReplace: { failingDisks: true }

  # Clients must use TLS and log in. Members use mutual TLS with each other.
  # The operator creates the CAs and renews the certificates.
  # Because `auth` is set, the operator creates no user for all keys. The only user is the one below.
  tls:
    client: { mode: Require }
    peers: { enabled: true }
  auth:
    mode: Require

  backup:
    schedule: "0 3 * * *" # Saves a snapshot every night at 03:00 UTC.
    continuous: { days: 7 } # Allows point-in-time recovery to any second of the last week.
    trialRestore: "0 5 * * 0" # Checks every Sunday that the newest backup can be restored.
    encryption: { secretName: backup-key }
    destination:
      s3:
        bucket: my-backups # CHANGE to an existing bucket.
        region: eu-central-1 # CHANGE to the bucket's region.
        # endpoint: https://s3.example.com # Set this if the bucket is not at AWS.
        credentialsSecretName: s3-credentials

  # If the volumes are gone and the bucket has backups of this name, the cluster waits for you.
  # With Restore, it restores them by itself. Read docs/operating/gitops.md for when that is wrong.
  # bootstrap: { ifBackupsExist: Restore }

  networkPolicy:
    # Only pods in the cluster's own namespace can connect as clients.
    clients:
      - podSelector: {}
    # Only Prometheus can read the metrics. The chart's PodMonitor finds the members by itself.
    metrics:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring # CHANGE to the namespace of your Prometheus.
---
# The operator writes this user's certificate to the Secret app-etcd.
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftUser
metadata:
  name: app
spec:
  clusterName: prod
  access: Ranges
  ranges:
    - prefix: app/
  secret: { name: app-etcd }
