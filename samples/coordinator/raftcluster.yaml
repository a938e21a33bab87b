apiVersion: raft.crabmq.io/v1alpha1
kind: RaftCluster
metadata:
  name: coordinator
spec:
  replicas: 3
  image: coordinator:1
  storage:
    size: 1Gi
  tls:
    client: { mode: Require }
    peers: { enabled: true }
  auth:
    mode: Require
    certificates: [billing] # The operator writes it to the Secret coordinator-user-billing.
