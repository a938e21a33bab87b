import { API_GROUP, API_VERSION, KIND, PLURAL } from "../crd/api-types.ts";
import type { ResourceKind } from "./kube-object.ts";
import type {
  Claim,
  Deployment,
  DisruptionBudget,
  IssuedCertificate,
  Job,
  KubeEvent,
  KubeNode,
  Lease,
  PersistentVolume,
  Pod,
  Secret,
  StatefulSet,
  StoredBackup,
  StoredCluster,
  StoredMirror,
  StoredUser,
} from "./kube-types.ts";

/**
 * This file lists every kind that the operator reads or writes. The RBAC rules name exactly these.
 */
export const RAFT_CLUSTERS: ResourceKind<StoredCluster> = {
  group: API_GROUP,
  version: API_VERSION,
  plural: PLURAL,
  kind: KIND,
};
export const RAFT_BACKUPS: ResourceKind<StoredBackup> = {
  group: API_GROUP,
  version: API_VERSION,
  plural: "raftbackups",
  kind: "RaftBackup",
};
export const RAFT_USERS: ResourceKind<StoredUser> = {
  group: API_GROUP,
  version: API_VERSION,
  plural: "raftusers",
  kind: "RaftUser",
};
export const RAFT_MIRRORS: ResourceKind<StoredMirror> = {
  group: API_GROUP,
  version: API_VERSION,
  plural: "raftmirrors",
  kind: "RaftMirror",
};
export const JOBS: ResourceKind<Job> = {
  group: "batch",
  version: "v1",
  plural: "jobs",
  kind: "Job",
};
export const STATEFUL_SETS: ResourceKind<StatefulSet> = {
  group: "apps",
  version: "v1",
  plural: "statefulsets",
  kind: "StatefulSet",
};
export const DEPLOYMENTS: ResourceKind<Deployment> = {
  group: "apps",
  version: "v1",
  plural: "deployments",
  kind: "Deployment",
};
export const PODS: ResourceKind<Pod> = { group: "", version: "v1", plural: "pods", kind: "Pod" };
export const VOLUME_CLAIMS: ResourceKind<Claim> = {
  group: "",
  version: "v1",
  plural: "persistentvolumeclaims",
  kind: "PersistentVolumeClaim",
};
export const NAMESPACES: ResourceKind = {
  group: "",
  version: "v1",
  plural: "namespaces",
  kind: "Namespace",
};
export const NODES: ResourceKind<KubeNode> = {
  group: "",
  version: "v1",
  plural: "nodes",
  kind: "Node",
};
export const PERSISTENT_VOLUMES: ResourceKind<PersistentVolume> = {
  group: "",
  version: "v1",
  plural: "persistentvolumes",
  kind: "PersistentVolume",
};
export const SERVICES: ResourceKind = {
  group: "",
  version: "v1",
  plural: "services",
  kind: "Service",
};
export const SECRETS: ResourceKind<Secret> = {
  group: "",
  version: "v1",
  plural: "secrets",
  kind: "Secret",
};
export const SERVICE_ACCOUNTS: ResourceKind = {
  group: "",
  version: "v1",
  plural: "serviceaccounts",
  kind: "ServiceAccount",
};
export const POD_DISRUPTION_BUDGETS: ResourceKind<DisruptionBudget> = {
  group: "policy",
  version: "v1",
  plural: "poddisruptionbudgets",
  kind: "PodDisruptionBudget",
};
/**
 * The Certificate kind of cert-manager. The API server only knows it if cert-manager is installed.
 */
export const CERTIFICATES: ResourceKind<IssuedCertificate> = {
  group: "cert-manager.io",
  version: "v1",
  plural: "certificates",
  kind: "Certificate",
};
export const NETWORK_POLICIES: ResourceKind = {
  group: "networking.k8s.io",
  version: "v1",
  plural: "networkpolicies",
  kind: "NetworkPolicy",
};
export const LEASES: ResourceKind<Lease> = {
  group: "coordination.k8s.io",
  version: "v1",
  plural: "leases",
  kind: "Lease",
};
export const EVENTS: ResourceKind<KubeEvent> = {
  group: "events.k8s.io",
  version: "v1",
  plural: "events",
  kind: "Event",
};
