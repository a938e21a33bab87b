// Generated from src/operator/crd/raftmirror.yaml by scripts/gen-definition.mjs: change that and run npm run gen.

/** What is copied, and where to. With every default filled in. */
export interface RaftMirrorSpec {
  /** The RaftCluster in this namespace that receives the copy. It cannot be changed. */
  readonly clusterName: string;
  /** The tenant that receives the copy, as `status.userName` of its RaftUser names it, such as `team-a/vc1`. If unset, the whole cluster is the target. It cannot be changed. */
  readonly tenant?: string;
  /** The etcd or RaftCluster to copy from. You can correct these fields, which restarts the pod. */
  readonly source: {
    /** The client URLs of the source, such as `https://10.0.0.1:2379`. List the members of an etcd and not its Service, because fenced members fail their readiness probes. */
    readonly endpoints: readonly string[];
    /** A Secret in this namespace with root's credentials for the source. It may have `ca.crt`, `tls.crt` and `tls.key`, `username` and `password`, and a RaftCluster's admin token as `token`. Changes of its contents need no restart. */
    readonly secretName?: string;
    /** Copies only the keys that begin with this prefix. The keys keep the prefix. */
    readonly prefix?: string;
    /** Copies only this tenant of a RaftCluster, such as `team-a/vc1`. */
    readonly tenant?: string;
  };
  /** The most MiB per second that the mirror reads from the source while it copies or compares all keys. A low rate therefore also slows down the verification during a promotion. If unset, there is no limit. */
  readonly copyRateMiB?: number;
  /** A volume on which the pod keeps the source's data during the initial copy. It is deleted with the pod. If unset, the pod uses the disk of its Kubernetes node. */
  readonly scratch?: {
    /** The size of the volume, which must hold twice the source's data. */
    readonly size: string;
    /** The StorageClass of the volume. If unset, it is the same as for the cluster's members. */
    readonly storageClassName?: string;
  };
  /** Requests and limits of the pod's container. The pod takes its image, node selector, node affinity and tolerations from the cluster, and its labels, annotations and any other requests and limits from the cluster's `spec.auxiliaryPods`. */
  readonly resources: {
    /** What the scheduler reserves for the container, by name of the resource. */
    readonly requests?: Readonly<Record<string, number | string>>;
    /** The most that the container may use, by name of the resource. */
    readonly limits?: Readonly<Record<string, number | string>>;
  };
}

/** The state that the operator last observed. It is updated about every ten seconds, and keeps the last known progress while the pod is unreachable. */
export interface RaftMirrorStatus {
  /** The generation of the spec that the status describes, or -1 until the operator has seen the resource. */
  readonly observedGeneration?: number;
  /** Pending, Copying, Following, Verifying, Fencing or Promoted. */
  readonly phase?: string;
  /** The id of the cluster that holds the copy. */
  readonly clusterID?: string;
  /** The source's revision up to which the target has all changes. */
  readonly position?: number;
  /** The latest revision that the source has reported. */
  readonly sourceRevision?: number;
  /** When the target last had all changes of the source. If the source is lost, later writes may be missing. */
  readonly caughtUpAt?: string;
  /** How many seconds the target is behind the source. It is absent before the mirror has first caught up, and after the promotion. */
  readonly lagSeconds?: number;
  /** Ready is True once the copy is complete, as long as the mirror has no problem. Promoted is True once the target has been opened. */
  readonly conditions?: readonly {
    /** Ready or Promoted. */
    readonly type: string;
    /** Whether the condition holds. */
    readonly status: "True" | "False" | "Unknown";
    /** The reason for the condition's status, as one word for programs. */
    readonly reason: string;
    /** The reason for the condition's status, as a sentence for people. */
    readonly message: string;
    /** The generation of the spec that the condition describes. */
    readonly observedGeneration?: number;
    /** When the status last changed. */
    readonly lastTransitionTime: string;
  }[];
}
