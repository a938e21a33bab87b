import type { RaftCluster, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import type { TopologySpreadConstraint } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { integerAt, listAt, textAt } from "../../../../src/utils/json.ts";
import type { Json } from "../../../support/fake-api-objects.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";

export const KEY: ClusterKey = { namespace: "default", name: "demo" };

/** What `makeSpec` asks for. */
export const FIRST_CLAIM_BYTES: number = 1024 ** 3;

/** A StatefulSet. */
export interface StoredSet {
  readonly uid: string;
  readonly ownerUid: string;
  readonly version: number;
  /** Its replicas. */
  readonly size: number;
  readonly image: string;
  /** What its pods are made from: see `templateText`. */
  readonly template: string;
  /** Of the claims that it makes; never changed, as in a real StatefulSet. */
  readonly claimBytes: number;
  /** As it was applied, without its size. */
  readonly manifest: Json;
  readonly manifestText: string;
}

export interface StoredPod {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  readonly template: string;
  readonly annotations: Readonly<Record<string, string>>;
  /** The spread constraints of the template that it was made from. */
  readonly constraints: readonly TopologySpreadConstraint[];
  /** Whether the operator has told the scheduler not to count it. */
  readonly isUncounted?: boolean;
  /** Whether the scheduler has tried the pod, and found no zone for it. */
  readonly wasRefused?: boolean;
  /** The zone that the scheduler has chosen, if the simulation has zones. */
  readonly zone?: string;
  readonly createdUs: number;
  /** When its process was started; null before that. */
  readonly startedUs: number | null;
  /** As the kubelet last reported it, which may be a while ago. */
  readonly phase: "pending" | "running";
  readonly isReady: boolean;
  readonly restarts: number;
  /** True while its process keeps exiting with an I/O error. */
  readonly hasFailingDisk?: boolean;
  /** Of the claim that it was started with; null before its start. */
  readonly claimUid: string | null;
  /** When its grace period ends, simulated time; null where it is not being deleted. */
  readonly terminationDueUs: number | null;
}

/** A PersistentVolumeClaim. */
export interface StoredClaim {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  /** It is gone once no pod uses it. */
  readonly isTerminating: boolean;
  readonly requestedBytes: number;
  /** What its volume has. */
  readonly bytes: number;
  readonly storageClassName?: string | undefined;
  /** The zone of its first pod, if the simulation has zones. */
  readonly zone?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** All objects at one moment; never changed in place, so that an old moment can be read. */
export interface ApiState {
  readonly cluster: RaftCluster | null;
  readonly set: StoredSet | null;
  /** True if the last StatefulSet was deleted without its pods, and has no successor yet. */
  readonly arePodsOrphaned?: boolean;
  readonly pods: ReadonlyMap<number, StoredPod>;
  readonly claims: ReadonlyMap<number, StoredClaim>;
  /** Ids of clusters that were replaced, one on each line; in the Secret that the pods mount. */
  readonly abandoned: string;
}

export const EMPTY_STATE: ApiState = {
  cluster: null,
  set: null,
  pods: new Map(),
  claims: new Map(),
  abandoned: "",
};

/** The lowest ordinal that the StatefulSet runs a pod for. */
export function firstOrdinalOf(set: StoredSet | null): number {
  return integerAt(set?.manifest, "spec", "ordinals", "start") ?? 0;
}

/** The StorageClass of the claims that the StatefulSet creates. */
export function storageClassOf(set: Pick<StoredSet, "manifest"> | null): string | undefined {
  const [claim] = listAt(set?.manifest, "spec", "volumeClaimTemplates");
  return textAt(claim, "spec", "storageClassName") ?? undefined;
}

/** Two pods with the same one were made alike. */
export function templateText(image: string, logLevel: string, constraints: unknown): string {
  return `${image} ${logLevel} ${JSON.stringify(constraints ?? []).includes("DoNotSchedule")}`;
}

/** Of the pods that the spec asks for. */
export function templateOf({ spec }: RaftCluster, image: string): string {
  return templateText(image, spec.logLevel, spec.podTemplate?.spec?.topologySpreadConstraints);
}

/** The spread constraints of the pods that a StatefulSet creates. */
export function constraintsOf(manifest: Json): readonly TopologySpreadConstraint[] {
  const path = ["spec", "template", "spec", "topologySpreadConstraints"];
  return listAt(manifest, ...path) as readonly TopologySpreadConstraint[];
}

export function makeSpec(
  changes: Partial<RaftClusterSpec> & Pick<RaftClusterSpec, "replicas">,
): RaftClusterSpec {
  return {
    imagePullPolicy: "IfNotPresent",
    resources: {},
    storage: { size: "1Gi", retentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" } },
    raft: { tickMs: 100, electionTicks: 10, heartbeatTicks: 1 },
    membership: { promotionMaxLagEntries: 100, joinTimeoutSeconds: 600 },
    podDisruptionBudget: { enabled: true },
    terminationGracePeriodSeconds: 60,
    logLevel: "info",
    paused: false,
    ...changes,
  };
}
