apiVersion: raft.crabmq.io/v1alpha1
kind: RaftCluster
metadata:
  name: coordinator
spec:
  replicas: 3
  image: coordinator:1
  storage:
    size: 1Gi
