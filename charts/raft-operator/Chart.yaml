apiVersion: v2
name: raft-operator
description: Runs Raft clusters (RaftCluster) with a replicated, durable key-value store that speaks the etcd v3 API
type: application
version: 0.8.0
appVersion: 0.8.0
# The rules in the CRDs (CEL with quantity and isQuantity) are generally available from here on.
kubeVersion: ">=1.30.0-0"
keywords: [raft, etcd, consensus, operator]
