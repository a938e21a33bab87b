# Copies a running etcd into the empty RaftCluster demo, which is closed to clients until you run
# kubectl raft promote move. Only clusterName and source.endpoints are required.
# If demo requires a login and the etcd does not, give the clients the Secret demo-app, and promote
# with --accept-stricter-target.
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftMirror
metadata:
  name: move
spec:
  clusterName: demo
  # Set this to copy into one tenant instead of the whole cluster.
  # tenant: team-a/vc1
  source:
    endpoints:
      - https://etcd-0.etcd.default.svc:2379
      - https://etcd-1.etcd.default.svc:2379
      - https://etcd-2.etcd.default.svc:2379
    # kubectl create secret generic old-etcd --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
    secretName: old-etcd
    # Set one of these to copy only a prefix, or only one tenant of a RaftCluster.
    # prefix: /vc1/
    # tenant: team-a/vc1
  copyRateMiB: 20
  scratch:
    size: 10Gi
    # storageClassName: fast
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
