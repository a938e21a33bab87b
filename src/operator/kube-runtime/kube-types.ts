// Only the types of the client library are used. Its classes would drop the fields that they do not
// know, whereas these objects stay the JSON that the API server has sent.
import type { RaftBackupSpec, RaftBackupStatus } from "../../gen/raftbackup.d.ts";
import type { RaftMirrorSpec, RaftMirrorStatus } from "../../gen/raftmirror.d.ts";
import type { RaftUserSpec, RaftUserStatus } from "../../gen/raftuser.d.ts";
import type { RaftClusterSpec, RaftClusterStatus } from "../crd/api-types.ts";
import type { k8s } from "./client-node.ts";
import type { Json, KubeObject } from "./kube-object.ts";

/** An object that the API server has stored, and has therefore validated. */
type Stored<Model> = KubeObject & Omit<Json<Model>, "apiVersion" | "kind" | "metadata">;

export type Pod = Stored<k8s.V1Pod>;
export type StatefulSet = Stored<k8s.V1StatefulSet>;
export type Deployment = Stored<k8s.V1Deployment>;
export type Job = Stored<k8s.V1Job>;
export type Claim = Stored<k8s.V1PersistentVolumeClaim>;
export type PersistentVolume = Stored<k8s.V1PersistentVolume>;
export type KubeNode = Stored<k8s.V1Node>;
export type Secret = Stored<k8s.V1Secret>;
export type DisruptionBudget = Stored<k8s.V1PodDisruptionBudget>;
export type Lease = Stored<k8s.V1Lease>;
export type KubeEvent = Stored<k8s.EventsV1Event>;

export type EventFields = Omit<Json<k8s.EventsV1Event>, "apiVersion" | "kind" | "metadata">;
export type Affinity = Json<k8s.V1Affinity>;
export type ContainerStateTerminated = Json<k8s.V1ContainerStateTerminated>;
export type ContainerStatus = Json<k8s.V1ContainerStatus>;
export type EnvVar = Json<k8s.V1EnvVar>;
export type JobCondition = Json<k8s.V1JobCondition>;
export type LeaseSpec = Json<k8s.V1LeaseSpec>;
export type ManagedFieldsEntry = Json<k8s.V1ManagedFieldsEntry>;
export type NetworkPolicyIngressRule = Json<k8s.V1NetworkPolicyIngressRule>;
export type NetworkPolicySpec = Json<k8s.V1NetworkPolicySpec>;
export type NodeAffinity = Json<k8s.V1NodeAffinity>;
export type NodeSelector = Json<k8s.V1NodeSelector>;
export type NodeSelectorRequirement = Json<k8s.V1NodeSelectorRequirement>;
export type PersistentVolumeClaimSpec = Json<k8s.V1PersistentVolumeClaimSpec>;
export type PodDisruptionBudgetSpec = Json<k8s.V1PodDisruptionBudgetSpec>;
export type SecretVolumeSource = Json<k8s.V1SecretVolumeSource>;
export type ServiceSpec = Json<k8s.V1ServiceSpec>;
export type StatefulSetSpec = Json<k8s.V1StatefulSetSpec>;
export type Taint = Json<k8s.V1Taint>;
export type Toleration = Json<k8s.V1Toleration>;
export type TopologySpreadConstraint = Json<k8s.V1TopologySpreadConstraint>;
export type Volume = Json<k8s.V1Volume>;
export type VolumeMount = Json<k8s.V1VolumeMount>;

/** The API server also accepts a quantity as a number, and users may write theirs so. */
type Quantities = Readonly<Record<string, string | number>>;

export type Container = Omit<Json<k8s.V1Container>, "resources"> & {
  readonly resources?: { readonly requests?: Quantities; readonly limits?: Quantities };
};
export type PodSpec = Omit<Json<k8s.V1PodSpec>, "containers"> & {
  readonly containers: readonly Container[];
};

type WithPods<Model> = Omit<Json<Model>, "template"> & {
  readonly template: { readonly metadata?: Json<k8s.V1ObjectMeta>; readonly spec: PodSpec };
};

export type JobSpec = WithPods<k8s.V1JobSpec>;
export type DeploymentSpec = WithPods<k8s.V1DeploymentSpec>;

/** A resource of ours before `toResource` has checked it. Its CRD may be of another release. */
type Unchecked<Spec, Status> = KubeObject & {
  readonly spec?: Partial<Spec>;
  readonly status?: Status;
};

export type StoredCluster = Unchecked<RaftClusterSpec, RaftClusterStatus>;
export type StoredUser = Unchecked<RaftUserSpec, RaftUserStatus>;
export type StoredMirror = Unchecked<RaftMirrorSpec, RaftMirrorStatus>;
export type StoredBackup = Unchecked<RaftBackupSpec, RaftBackupStatus>;

/** The fields that the operator reads of a Certificate of cert-manager. */
export type IssuedCertificate = KubeObject & {
  readonly spec?: { readonly commonName?: string; readonly issuerRef?: object };
  readonly status?: {
    readonly revision?: number;
    readonly conditions?: readonly Json<k8s.V1Condition>[];
  };
};
