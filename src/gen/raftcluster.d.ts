// Generated from src/operator/crd/raftcluster.yaml by scripts/gen-definition.mjs: change that and run npm run gen.

export declare const API_GROUP: "raft.crabmq.io";

export declare const API_VERSION: "v1alpha1";

export declare const KIND: "RaftCluster";

export declare const PLURAL: "raftclusters";

/** A rule of the definition, in the Common Expression Language. */
export interface Rule {
  readonly rule: string;
  /** A sentence that names the field, or what the value must be. */
  readonly message: string;
  /** `change`: looked at only where there was a value before. */
  readonly when: "always" | "change";
}

interface Common {
  readonly rules?: readonly Rule[];
}

/** The part of the definition's schema that checks values. */
export type Schema =
  | (Common & {
      readonly type: "string";
      readonly minLength?: number;
      readonly maxLength?: number;
      readonly enum?: readonly string[];
      readonly pattern?: string;
      /** What the pattern asks for, in words. */
      readonly what?: string;
      readonly default?: string;
    })
  | (Common & {
      readonly type: "integer";
      readonly format?: "int32" | "int64";
      readonly minimum?: number;
      readonly maximum?: number;
      readonly default?: number;
    })
  | (Common & { readonly type: "boolean"; readonly default?: boolean })
  /** A Kubernetes quantity: a number, or a text such as 100m or 256Mi. */
  | (Common & { readonly type: "quantity"; readonly maxLength?: number })
  | (Common & {
      readonly type: "array";
      readonly items: Schema;
      readonly minItems?: number;
      readonly maxItems?: number;
      /** Fields of the items that no two may share. */
      readonly keys?: readonly string[];
    })
  | (Common & {
      readonly type: "object";
      readonly properties?: Readonly<Record<string, Schema>>;
      /** For maps: what every value is. */
      readonly additionalProperties?: Schema;
      readonly required?: readonly string[];
      readonly maxProperties?: number;
      readonly default?: Readonly<Record<string, unknown>>;
    });

/** Of `metadata` and `spec`. */
export declare const RESOURCE_SCHEMA: Schema;

/** The desired state of the cluster. With every default filled in. */
export interface SpecFields {
  /** Number of members, from 1 to 9, or 0 to suspend the cluster as `spec.suspend` does. Members are added or removed one at a time while the cluster serves. An even number tolerates no more failures than the odd number below it; the condition EvenSize reports this. */
  readonly replicas: number;
  /** The image of the members. If unset, status.image is used, or the operator's default for a new cluster. */
  readonly image?: string;
  /** How a new image, or any other change that replaces the pods, is tested. A change of these fields restarts nothing. */
  readonly rollout?: {
    /** How long the first member with a new pod template must run, from the moment when it leads, before the others follow. If unset, the operator's default applies, which is normally 120. With 0, a change waits neither for a canary nor for other clusters, and is never taken back. */
    readonly canarySeconds?: number;
  };
  /** The highest disk format that the cluster may begin to use, so that it can still be downgraded. A request that needs a newer one is refused. A value below 19 counts as 19, because every format up to that one is always usable. The condition FormatLimited reports whether the cluster is within the limit. A change restarts nothing. */
  readonly maxFormatVersion?: number;
  /** The highest version of a custom state machine that the cluster may switch to, so that the earlier image can still be put back. It cannot undo a switch, and a change restarts nothing. The key-value store and members of release 0.7.0 ignore it. */
  readonly maxRulesVersion?: number;
  /** When the image is pulled, as for any container. */
  readonly imagePullPolicy: "Always" | "IfNotPresent" | "Never";
  /** Secrets of the same namespace that hold registry credentials. */
  readonly imagePullSecrets?: readonly {
    /** The name of the Secret. */
    readonly name: string;
  }[];
  /** The volume of each member. */
  readonly storage: {
    /** The size of each volume, such as 10Gi. If you raise it, the volumes of a running cluster grow, as `resizePolicy` says. They never shrink. */
    readonly size: string;
    /** Lets the operator enlarge the volumes by half whenever they are 65 % full, up to this size, such as 100Gi. Their StorageClass must allow expansion. The spec does not change, and `status.storage.grownTo` has the size that they have reached. If unset, volumes grow only when you raise `size`. */
    readonly growUpTo?: string;
    /** How volumes reach a larger `size`. With Expand, or if unset, the storage driver expands them, which their StorageClass must allow. With Replace, the operator moves the members to new volumes, one at a time. */
    readonly resizePolicy?: "Expand" | "Replace";
    /** The StorageClass of the volumes. If unset, new volumes get the default StorageClass. If you change it to another class, the operator moves the members to volumes of that class, one at a time. */
    readonly storageClassName?: string;
    /** What happens to the volume of a member that is permanently removed. */
    readonly retentionPolicy: {
      /** Whether the volumes, the CAs and the admin token are kept or deleted when the RaftCluster is deleted. A cluster of the same name that is created later adopts what was retained. */
      readonly whenDeleted: "Retain" | "Delete";
      /** Whether a volume is kept or deleted when its member is removed by scaling in, or replaced automatically. In a local cluster, the default is Retain. With Retain, the operator replaces no member by itself, except a damaged member of a local cluster, whose folder it renames. */
      readonly whenScaled: "Retain" | "Delete";
    };
  };
  /** Requests and limits of each member's container. A member sizes its caches by limits.memory. */
  readonly resources: {
    /** What the scheduler reserves for the container, by name of the resource. */
    readonly requests?: Readonly<Record<string, number | string>>;
    /** The most that the container may use, by name of the resource. */
    readonly limits?: Readonly<Record<string, number | string>>;
  };
  /** Additions to the members' pods. A change replaces the pods one at a time. For the pods of backups and mirrors, see `spec.auxiliaryPods`. */
  readonly podTemplate?: {
    /** Labels and annotations of the pods. */
    readonly metadata?: {
      /** Labels in addition to the operator's own. */
      readonly labels?: Readonly<Record<string, string>>;
      /** Annotations in addition to the operator's own. */
      readonly annotations?: Readonly<Record<string, string>>;
    };
    /** Where the pods run. Each field has the same meaning as in a pod. */
    readonly spec?: {
      /** Labels that a Kubernetes node must have. */
      readonly nodeSelector?: Readonly<Record<string, string>>;
      /** The name of a PriorityClass. */
      readonly priorityClassName?: string;
      /** The user and groups that the pods run as. The default for all of them is 65532. With `{}`, the platform chooses all of them, as OpenShift does. */
      readonly securityContext?: {
        /** The user id. If unset, the image's user id is used, or the id that the platform assigns. */
        readonly runAsUser?: number;
        /** The group id. If unset, the same number as runAsUser. */
        readonly runAsGroup?: number;
        /** The group that owns the files of the volumes. If unset, the same number as runAsGroup. */
        readonly fsGroup?: number;
      };
      /** Taints that the pods tolerate. */
      readonly tolerations?: readonly {
        /** The key of the taint. If unset, the operator must be Exists, and every taint is tolerated. */
        readonly key?: string;
        /** Exists or Equal. Equal also compares the value, and is the default. */
        readonly operator?: "Exists" | "Equal" | "";
        /** The value of the taint. */
        readonly value?: string;
        /** The effect of the taint. If unset, every effect. */
        readonly effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute" | "";
        /** How many seconds a pod stays on a Kubernetes node after it got a taint with the effect NoExecute. If unset, forever. */
        readonly tolerationSeconds?: number;
      }[];
      /** Constraints for spreading the members. They replace the default constraint, which prefers different zones but does not require them (`ScheduleAnyway`). A constraint without a `labelSelector` counts the cluster's own pods. */
      readonly topologySpreadConstraints?: readonly {
        /** How many more pods one domain may have than another. */
        readonly maxSkew: number;
        /** The label of Kubernetes nodes whose values are the domains, such as topology.kubernetes.io/zone. */
        readonly topologyKey: string;
        /** What happens to a pod that would violate the constraint. */
        readonly whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway";
        /** Minimum number of domains. With fewer, pods are spread as if there were another domain without pods. */
        readonly minDomains?: number;
        /** Whether Kubernetes nodes that the pod's affinity rules out count as domains. */
        readonly nodeAffinityPolicy?: "Honor" | "Ignore";
        /** Whether Kubernetes nodes with taints that the pod does not tolerate count as domains. */
        readonly nodeTaintsPolicy?: "Honor" | "Ignore";
        /** Keys of labels. Only pods with the same values as the new pod are counted. */
        readonly matchLabelKeys?: readonly string[];
        /** Selects pods by their labels. */
        readonly labelSelector?: {
          /** Labels that a selected object has. */
          readonly matchLabels?: Readonly<Record<string, string>>;
          /** Conditions that a selected object must all meet. */
          readonly matchExpressions?: readonly {
            /** The key of the label. */
            readonly key: string;
            /** How the label is compared with the values. */
            readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
            /** Values for In and NotIn. */
            readonly values?: readonly string[];
          }[];
        };
      }[];
      /** The affinity of the members' pods. It replaces the default anti-affinity, which prefers a different Kubernetes node for each member but does not require it. A term of `podAntiAffinity` without a `labelSelector` selects the cluster's own pods. */
      readonly affinity?: {
        /** Kubernetes nodes that the pods must or should run on. */
        readonly nodeAffinity?: {
          /** A pod is scheduled only where this is met. */
          readonly requiredDuringSchedulingIgnoredDuringExecution?: {
            /** A Kubernetes node is selected if it meets one of the terms. */
            readonly nodeSelectorTerms: readonly {
              /** Conditions on the Kubernetes node's labels, all of which it must meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. Gt and Lt compare whole numbers. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
                /** At least one value for In and NotIn, exactly one for Gt and Lt. */
                readonly values?: readonly string[];
              }[];
              /** Conditions on the Kubernetes node's fields, all of which it must meet. */
              readonly matchFields?: readonly {
                /** The name of the field, metadata.name. */
                readonly key: string;
                /** In or NotIn. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
                /** The name of one Kubernetes node. */
                readonly values?: readonly string[];
              }[];
            }[];
          };
          /** The Kubernetes nodes with the highest total weight of the terms that they meet are preferred. */
          readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly {
            /** Selects Kubernetes nodes. */
            readonly preference: {
              /** Conditions on the Kubernetes node's labels, all of which it must meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. Gt and Lt compare whole numbers. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
                /** At least one value for In and NotIn, exactly one for Gt and Lt. */
                readonly values?: readonly string[];
              }[];
              /** Conditions on the Kubernetes node's fields, all of which it must meet. */
              readonly matchFields?: readonly {
                /** The name of the field, metadata.name. */
                readonly key: string;
                /** In or NotIn. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
                /** The name of one Kubernetes node. */
                readonly values?: readonly string[];
              }[];
            };
            /** The weight of this term, compared with the others. */
            readonly weight: number;
          }[];
        };
        /** Pods that the members must or should run near, or away from. */
        readonly podAffinity?: {
          /** A pod is scheduled only where all of these are met. */
          readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly {
            /** A label of Kubernetes nodes, such as kubernetes.io/hostname. Kubernetes nodes with the same value count as near to each other. */
            readonly topologyKey: string;
            /** Selects pods by their labels. */
            readonly labelSelector?: {
              /** Labels that a selected object has. */
              readonly matchLabels?: Readonly<Record<string, string>>;
              /** Conditions that a selected object must all meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                /** Values for In and NotIn. */
                readonly values?: readonly string[];
              }[];
            };
            /** Selects pods by their labels. */
            readonly namespaceSelector?: {
              /** Labels that a selected object has. */
              readonly matchLabels?: Readonly<Record<string, string>>;
              /** Conditions that a selected object must all meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                /** Values for In and NotIn. */
                readonly values?: readonly string[];
              }[];
            };
            /** Namespaces of the other pods. If namespaceSelector is unset too, it is the cluster's own namespace. */
            readonly namespaces?: readonly string[];
          }[];
          /** The Kubernetes nodes with the highest total weight of the terms that they meet are preferred. */
          readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly {
            /** Selects other pods, and defines which Kubernetes nodes count as near to those pods. */
            readonly podAffinityTerm: {
              /** A label of Kubernetes nodes, such as kubernetes.io/hostname. Kubernetes nodes with the same value count as near to each other. */
              readonly topologyKey: string;
              /** Selects pods by their labels. */
              readonly labelSelector?: {
                /** Labels that a selected object has. */
                readonly matchLabels?: Readonly<Record<string, string>>;
                /** Conditions that a selected object must all meet. */
                readonly matchExpressions?: readonly {
                  /** The key of the label. */
                  readonly key: string;
                  /** How the label is compared with the values. */
                  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                  /** Values for In and NotIn. */
                  readonly values?: readonly string[];
                }[];
              };
              /** Selects pods by their labels. */
              readonly namespaceSelector?: {
                /** Labels that a selected object has. */
                readonly matchLabels?: Readonly<Record<string, string>>;
                /** Conditions that a selected object must all meet. */
                readonly matchExpressions?: readonly {
                  /** The key of the label. */
                  readonly key: string;
                  /** How the label is compared with the values. */
                  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                  /** Values for In and NotIn. */
                  readonly values?: readonly string[];
                }[];
              };
              /** Namespaces of the other pods. If namespaceSelector is unset too, it is the cluster's own namespace. */
              readonly namespaces?: readonly string[];
            };
            /** The weight of this term, compared with the others. */
            readonly weight: number;
          }[];
        };
        /** Pods that the members must or should run near, or away from. */
        readonly podAntiAffinity?: {
          /** A pod is scheduled only where all of these are met. */
          readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly {
            /** A label of Kubernetes nodes, such as kubernetes.io/hostname. Kubernetes nodes with the same value count as near to each other. */
            readonly topologyKey: string;
            /** Selects pods by their labels. */
            readonly labelSelector?: {
              /** Labels that a selected object has. */
              readonly matchLabels?: Readonly<Record<string, string>>;
              /** Conditions that a selected object must all meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                /** Values for In and NotIn. */
                readonly values?: readonly string[];
              }[];
            };
            /** Selects pods by their labels. */
            readonly namespaceSelector?: {
              /** Labels that a selected object has. */
              readonly matchLabels?: Readonly<Record<string, string>>;
              /** Conditions that a selected object must all meet. */
              readonly matchExpressions?: readonly {
                /** The key of the label. */
                readonly key: string;
                /** How the label is compared with the values. */
                readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                /** Values for In and NotIn. */
                readonly values?: readonly string[];
              }[];
            };
            /** Namespaces of the other pods. If namespaceSelector is unset too, it is the cluster's own namespace. */
            readonly namespaces?: readonly string[];
          }[];
          /** The Kubernetes nodes with the highest total weight of the terms that they meet are preferred. */
          readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly {
            /** Selects other pods, and defines which Kubernetes nodes count as near to those pods. */
            readonly podAffinityTerm: {
              /** A label of Kubernetes nodes, such as kubernetes.io/hostname. Kubernetes nodes with the same value count as near to each other. */
              readonly topologyKey: string;
              /** Selects pods by their labels. */
              readonly labelSelector?: {
                /** Labels that a selected object has. */
                readonly matchLabels?: Readonly<Record<string, string>>;
                /** Conditions that a selected object must all meet. */
                readonly matchExpressions?: readonly {
                  /** The key of the label. */
                  readonly key: string;
                  /** How the label is compared with the values. */
                  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                  /** Values for In and NotIn. */
                  readonly values?: readonly string[];
                }[];
              };
              /** Selects pods by their labels. */
              readonly namespaceSelector?: {
                /** Labels that a selected object has. */
                readonly matchLabels?: Readonly<Record<string, string>>;
                /** Conditions that a selected object must all meet. */
                readonly matchExpressions?: readonly {
                  /** The key of the label. */
                  readonly key: string;
                  /** How the label is compared with the values. */
                  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
                  /** Values for In and NotIn. */
                  readonly values?: readonly string[];
                }[];
              };
              /** Namespaces of the other pods. If namespaceSelector is unset too, it is the cluster's own namespace. */
              readonly namespaces?: readonly string[];
            };
            /** The weight of this term, compared with the others. */
            readonly weight: number;
          }[];
        };
      };
    };
  };
  /** Settings for the pods of backups, restores, trial restores, the continuous backup and the mirrors into this cluster. A change restarts no member, but replaces the pods of the continuous backup and of mirrors. Backups that have started keep their settings. */
  readonly auxiliaryPods?: {
    /** Labels in addition to the operator's own. */
    readonly labels?: Readonly<Record<string, string>>;
    /** Annotations in addition to the operator's own. */
    readonly annotations?: Readonly<Record<string, string>>;
    /** Additional environment variables of the pods that use a bucket, as in a container, such as HTTPS_PROXY and NO_PROXY. A variable that the operator sets from another field keeps the operator's value. */
    readonly env?: readonly {
      /** The name of the variable. */
      readonly name: string;
      /** The value of the variable. */
      readonly value?: string;
      /** The source of the variable's value. Set either secretKeyRef or configMapKeyRef. */
      readonly valueFrom?: {
        /** A key of a Secret or ConfigMap in the cluster's namespace. */
        readonly secretKeyRef?: {
          /** The name of the Secret or ConfigMap. */
          readonly name: string;
          /** The key in the data of the Secret or ConfigMap. */
          readonly key: string;
          /** Whether pods may start if the object or its key does not exist. */
          readonly optional?: boolean;
        };
        /** A key of a Secret or ConfigMap in the cluster's namespace. */
        readonly configMapKeyRef?: {
          /** The name of the Secret or ConfigMap. */
          readonly name: string;
          /** The key in the data of the Secret or ConfigMap. */
          readonly key: string;
          /** Whether pods may start if the object or its key does not exist. */
          readonly optional?: boolean;
        };
      };
    }[];
    /** Requests and limits of cpu, memory and ephemeral-storage. Each value replaces the operator's default for that resource, and the other defaults stay. The values in a RaftMirror's own `spec.resources` take precedence. */
    readonly resources?: {
      /** What the scheduler reserves for the container, by name of the resource. */
      readonly requests?: Readonly<Record<string, number | string>>;
      /** The most that the container may use, by name of the resource. */
      readonly limits?: Readonly<Record<string, number | string>>;
    };
  };
  /** Timing of heartbeats and elections. A change replaces the pods one at a time. */
  readonly raft: {
    /** Length of a tick in milliseconds. */
    readonly tickMs: number;
    /** Ticks without a leader after which a member starts an election. */
    readonly electionTicks: number;
    /** Ticks between two heartbeats of the leader. */
    readonly heartbeatTicks: number;
  };
  /** How members are added and replaced. */
  readonly membership: {
    /** A new member gets its vote once it lacks at most this number of log entries. */
    readonly promotionMaxLagEntries: number;
    /** If a new member is unreachable once this many seconds have passed since its addition began, the addition is undone. ScaleBlocked then has the reason JoinTimeout, and the addition is tried again later or when the spec changes. A cluster that needs the member to reach three voters keeps waiting for it instead. A member that responds never times out, however long its snapshot transfer takes. */
    readonly joinTimeoutSeconds: number;
    /** When the operator replaces a failed member by itself, which deletes that member's volume. It needs at least three voters, of which all others are healthy and pass a scrub. It replaces none while the cluster is paused or `spec.storage.retentionPolicy.whenScaled` is Retain. A change restarts nothing. */
    readonly autoReplace?: {
      /** If true, a member is replaced once it has restarted three times and its last exit was caused by an I/O error. A full volume does not count. If the new member's disk fails too within a day, the operator stops and reports it. */
      readonly failingDisks?: boolean;
      /** A member is replaced once neither the operator nor the leader has reached it for this many seconds. A member whose process keeps exiting does not count. If unset, an unreachable member is never replaced. */
      readonly unreachableAfterSeconds?: number;
    };
    /** If true, each volume in status.abandoned.volumes gets a pod, so that you can read its data with `kubectl raft member read`. These pods serve no clients and never become ready. A change restarts nothing. */
    readonly runAbandonedMembers?: boolean;
  };
  /** The PodDisruptionBudget, which limits evictions of pods. */
  readonly podDisruptionBudget: {
    /** Whether the operator creates a PodDisruptionBudget, which prevents drains from costing the cluster its quorum. With one or two members, the budget blocks every drain of their Kubernetes nodes. */
    readonly enabled: boolean;
  };
  /** Seconds that a pod has to stop before it is killed. */
  readonly terminationGracePeriodSeconds: number;
  /** The lowest level of the messages that the members log. */
  readonly logLevel: "debug" | "info" | "warn" | "error";
  /** Maximum number of connections to each port of a member. If unset, it is 2,000, except on the client port, where it follows from the memory limit. The client port never accepts more than the memory allows. A change replaces the pods one at a time. */
  readonly connectionsMax?: number;
  /** What the members' metrics reveal. They need no login. */
  readonly metrics?: {
    /** How the metrics label users and tenants. With IDs, they show the opaque ids that `status.metricsID` of a RaftUser and `kubectl raft tenant list` translate. With Names, everybody who can reach port 2381 reads the names. If unset, a cluster shows ids, unless it was created before 0.8.0 and this field has never been IDs. A change restarts nothing. */
    readonly userLabels?: "IDs" | "Names";
  };
  /** How much history of keys and values is kept. History beyond either limit is compacted automatically. If this field is unset, the limits in status.compaction apply, and without those all history is kept. A cluster with tenants keeps at most five minutes while this field is unset. A change restarts nothing. */
  readonly compaction?: {
    /** Seconds for which history is kept. If 0 or unset, there is no limit by age. */
    readonly maxAgeSeconds?: number;
    /** Number of revisions that are kept before the latest. If 0 or unset, there is no limit by number. */
    readonly maxRevisions?: number;
    /** Compaction waits for the continuous backup or a mirror until it is this many seconds behind, or until space gets short. If unset, it is 3600, which is one hour. With 0, compaction never waits. Setting only this field leaves the default limits in force. */
    readonly maxReaderLagSeconds?: number;
  };
  /** How often and how fast the members check their data. Each member reads all of its data (a scrub), and the members compare the hashes of their states. A change restarts nothing. */
  readonly integrityChecks?: {
    /** Seconds between two scrubs, and between two comparisons. If unset, it is 86400, which is one day. 0 turns the regular checks off. */
    readonly intervalSeconds?: number;
    /** How many bytes a scrub reads per second, at least 1048576. If unset, it is 33554432, which is 32 MiB. */
    readonly bytesPerSecond?: number;
  };
  /** Scheduled backups. The operator creates a RaftBackup resource for each backup. */
  readonly backup?: {
    /** When to make a backup, written like the schedule of a CronJob. For example, "0 3 * * *" is every night at 3, and "@every 6h" is every six hours. */
    readonly schedule: string;
    /** The time zone of the schedule, such as Europe/Berlin. The default is UTC. */
    readonly timeZone?: string;
    /** Where the backups are kept. */
    readonly destination: {
      /** A bucket at AWS or on another S3-compatible server. */
      readonly s3?: {
        /** The bucket, which must exist. */
        readonly bucket: string;
        /** A folder in the bucket. Below it, each cluster has a folder of its own. */
        readonly prefix?: string;
        /** The URL of the S3 server. If unset, AWS is used. */
        readonly endpoint?: string;
        /** The bucket's region. AWS needs it. */
        readonly region?: string;
        /** Whether requests go to HOST/BUCKET instead of BUCKET.HOST. The default is true if `endpoint` is set. */
        readonly forcePathStyle?: boolean;
        /** A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN if needed. If unset, the pod's own identity is used, such as that of the ServiceAccount NAME-node on EKS. */
        readonly credentialsSecretName?: string;
        /** A Secret with ca.crt, the CAs that sign the S3 server's certificate. */
        readonly authoritySecretName?: string;
        /** Asks the server to encrypt each new object, as many bucket policies require. If unset, it is aws:kms when kmsKeyId is set, and otherwise the bucket's default applies. */
        readonly serverSideEncryption?: "AES256" | "aws:kms" | "aws:kms:dsse";
        /** The ID, ARN or alias of the KMS key with which the server encrypts new objects. If unset, the server chooses the key. */
        readonly kmsKeyId?: string;
      };
      /** A container of Azure Blob Storage. */
      readonly azure?: {
        /** The name of the storage account. */
        readonly account: string;
        /** The container, which must exist. */
        readonly container: string;
        /** A folder in the container. Below it, each cluster has a folder of its own. */
        readonly prefix?: string;
        /** The URL of the account's Blob service. If unset, it is https://ACCOUNT.blob.core.windows.net. A host that is not Azure's gets tokens only if the operator's `tokenHosts` lists it. */
        readonly endpoint?: string;
        /** A Secret with AZURE_STORAGE_KEY, with AZURE_STORAGE_SAS_TOKEN, or with AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET. If unset, the workload identity of the ServiceAccount NAME-node is used. */
        readonly credentialsSecretName?: string;
        /** A Secret with ca.crt, further CAs that may sign the server's certificate. */
        readonly authoritySecretName?: string;
      };
      /** A bucket of Google Cloud Storage. */
      readonly gcs?: {
        /** The bucket, which must exist. */
        readonly bucket: string;
        /** A folder in the bucket. Below it, each cluster has a folder of its own. */
        readonly prefix?: string;
        /** The URL of the server. If unset, it is https://storage.googleapis.com. A host that is not Google's works only if the operator's `tokenHosts` lists it. */
        readonly endpoint?: string;
        /** A Secret with key.json, the key of a service account. If unset, the workload identity of the ServiceAccount NAME-node is used. */
        readonly credentialsSecretName?: string;
        /** A Secret with ca.crt, further CAs that may sign the server's certificate. */
        readonly authoritySecretName?: string;
      };
      /** Stores the backups on a volume in the same namespace. */
      readonly volume?: {
        /** The PersistentVolumeClaim, which must exist. */
        readonly claimName: string;
        /** A folder in the volume. Below it, each cluster has a folder of its own. */
        readonly path?: string;
      };
    };
    /** Encrypts the scheduled backups and the continuous backup in the age format. Keep a copy of the key outside the Kubernetes cluster. */
    readonly encryption?: {
      /** A Secret whose entry `key` is the age identity that new files are encrypted to. The optional entry `recipients` lists additional public keys, and other entries, such as `old-key`, hold earlier identities for reading. */
      readonly secretName: string;
    };
    /** The number of backups to keep. It does not apply if continuous is set. */
    readonly keep: number;
    /** Backups older than this many days are deleted, even if there are fewer than `keep`. The newest backup always stays. If unset, backups are not deleted because of their age. */
    readonly keepDays?: number;
    /** An attempt of a scheduled backup fails if it takes longer than this many seconds. If unset, the limit is 3600. */
    readonly timeoutSeconds?: number;
    /** How often a failed scheduled backup is repeated before the next one is due. The pauses are 1, 4, 16 and 64 minutes, and then four hours. If unset, it is repeated five times. */
    readonly retries?: number;
    /** Turns on the continuous backup, for point-in-time recovery. A pod copies every change to the bucket within seconds, so that the state of any second can be restored. */
    readonly continuous?: {
      /** For how many days in the past a state can be restored. Older snapshots and changes are deleted, but the newest state always stays. */
      readonly days: number;
    };
    /** The schedule of trial restores, written like the schedule of a CronJob. In a trial restore, a Job restores the newest backup to a scratch volume and checks its hash. */
    readonly trialRestore?: string;
    /** If true, backups are also made while the cluster is the target of a mirror. A backup fails, and is retried, while the mirror's copy is incomplete. The continuous backup still begins only after the promotion. */
    readonly whileStandby?: boolean;
    /** If true, no scheduled backups are made and the continuous backup stops. */
    readonly suspend: boolean;
  };
  /** The initial data of a new cluster. This field has no effect on an existing cluster. */
  readonly bootstrap?: {
    /** What a new cluster does if `spec.backup.destination` has backups under its namespace and name that are newer than what it would start from. With Wait, the default, it is not created. With Restore, it restores the newest of them, unless another cluster may still be the primary. */
    readonly ifBackupsExist?: "Wait" | "Restore";
    /** The ids of earlier clusters whose backups neither keep the new cluster waiting nor are restored by `ifBackupsExist`. Their files stay. `status.bootstrap.found` lists the ids. */
    readonly ignoreBackupsOf?: readonly string[];
    /** Starts the new cluster with the data of a snapshot instead of empty. The snapshot can come from a RaftCluster or from etcd. */
    readonly restore?: {
      /** The name of a completed RaftBackup in the same namespace. */
      readonly backupName?: string;
      /** Where the backups are kept. */
      readonly source?: {
        /** A bucket at AWS or on another S3-compatible server. */
        readonly s3?: {
          /** The bucket, which must exist. */
          readonly bucket: string;
          /** A folder in the bucket. Below it, each cluster has a folder of its own. */
          readonly prefix?: string;
          /** The URL of the S3 server. If unset, AWS is used. */
          readonly endpoint?: string;
          /** The bucket's region. AWS needs it. */
          readonly region?: string;
          /** Whether requests go to HOST/BUCKET instead of BUCKET.HOST. The default is true if `endpoint` is set. */
          readonly forcePathStyle?: boolean;
          /** A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN if needed. If unset, the pod's own identity is used, such as that of the ServiceAccount NAME-node on EKS. */
          readonly credentialsSecretName?: string;
          /** A Secret with ca.crt, the CAs that sign the S3 server's certificate. */
          readonly authoritySecretName?: string;
          /** Asks the server to encrypt each new object, as many bucket policies require. If unset, it is aws:kms when kmsKeyId is set, and otherwise the bucket's default applies. */
          readonly serverSideEncryption?: "AES256" | "aws:kms" | "aws:kms:dsse";
          /** The ID, ARN or alias of the KMS key with which the server encrypts new objects. If unset, the server chooses the key. */
          readonly kmsKeyId?: string;
        };
        /** A container of Azure Blob Storage. */
        readonly azure?: {
          /** The name of the storage account. */
          readonly account: string;
          /** The container, which must exist. */
          readonly container: string;
          /** A folder in the container. Below it, each cluster has a folder of its own. */
          readonly prefix?: string;
          /** The URL of the account's Blob service. If unset, it is https://ACCOUNT.blob.core.windows.net. A host that is not Azure's gets tokens only if the operator's `tokenHosts` lists it. */
          readonly endpoint?: string;
          /** A Secret with AZURE_STORAGE_KEY, with AZURE_STORAGE_SAS_TOKEN, or with AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET. If unset, the workload identity of the ServiceAccount NAME-node is used. */
          readonly credentialsSecretName?: string;
          /** A Secret with ca.crt, further CAs that may sign the server's certificate. */
          readonly authoritySecretName?: string;
        };
        /** A bucket of Google Cloud Storage. */
        readonly gcs?: {
          /** The bucket, which must exist. */
          readonly bucket: string;
          /** A folder in the bucket. Below it, each cluster has a folder of its own. */
          readonly prefix?: string;
          /** The URL of the server. If unset, it is https://storage.googleapis.com. A host that is not Google's works only if the operator's `tokenHosts` lists it. */
          readonly endpoint?: string;
          /** A Secret with key.json, the key of a service account. If unset, the workload identity of the ServiceAccount NAME-node is used. */
          readonly credentialsSecretName?: string;
          /** A Secret with ca.crt, further CAs that may sign the server's certificate. */
          readonly authoritySecretName?: string;
        };
        /** Stores the backups on a volume in the same namespace. */
        readonly volume?: {
          /** The PersistentVolumeClaim, which must exist. */
          readonly claimName: string;
          /** A folder in the volume. Below it, each cluster has a folder of its own. */
          readonly path?: string;
        };
      };
      /** The keys that decrypt the backup. If unset and backupName is set, the Secret of that RaftBackup is used. */
      readonly encryption?: {
        /** A Secret with age identities, in the entry `key` and in any other entries, such as `old-key`. */
        readonly secretName: string;
      };
      /** The snapshot within `source`, as the key of an object in the bucket or as a path in the volume. A path that ends with a slash names a cluster's backup folder, from which the snapshot and the changes after it are chosen. */
      readonly path?: string;
      /** The point in time to restore, to the second, such as "2026-03-10T14:31:59Z" or "2026-03-10 16:31:59+02". */
      readonly toTime?: string;
      /** The revision to restore. The backup folder or the history in the snapshot must contain it. If unset, the latest revision is restored. */
      readonly toRevision?: number;
      /** The timeline to restore from, in quotes, such as "1". `kubectl raft backups` lists the names. If unset, the newest timeline that has the requested state is used. */
      readonly timeline?: string;
      /** Keeps the revision, the history and the leases of the backup. Set this only if no client has used the original since the backup, or if those clients never use the copy. Otherwise the restored cluster continues far above the backup and its earlier restores, so that clients read their data again, and their leases end. */
      readonly keepRevision?: boolean;
      /** The highest revision that clients may have seen, if you know one. The restored cluster continues far above this revision too. This field overrides `bumpRevision`. */
      readonly raiseRevisionAbove?: number;
      /** Raises the revision by exactly this number, instead of above all that clients can have seen. Two restores of one backup then use the same revisions. */
      readonly bumpRevision?: number;
      /** Set this to true if the file is a copy of an etcd's member/snap/db. Unlike a snapshot, such a copy does not end with a hash that could be checked. */
      readonly skipHashCheck?: boolean;
    };
  };
  /** If true, Kubernetes refuses to delete this resource, its namespace, its members' volume claims, and the Secrets with its CAs and admin token. The operator can still scale the cluster and replace members. The condition DeletionProtected says whether it is enforced. */
  readonly deletionProtection?: boolean;
  /** Pauses the operator for this cluster. Only the status is updated. */
  readonly paused: boolean;
  /** If true, all pods are stopped. The volumes, the members and the cluster's identity are kept, and the cluster resumes once this field is unset. */
  readonly suspend?: boolean;
  /** TLS for the cluster's connections. New clusters get certificates from a CA of their own. An existing cluster without certificates gets them once this field is set, which replaces its pods once, one after another. */
  readonly tls?: {
    /** Connections of clients to port 2379. Changes restart nothing. */
    readonly client?: {
      /** Require refuses plaintext, Allow accepts TLS and plaintext, and "Off" (in quotes) refuses TLS. If unset, an existing cluster keeps its mode. A new cluster gets Require, unless it is local or `spec.auth.mode` admits anonymous clients. */
      readonly mode?: "Off" | "Allow" | "Require";
      /** Whether clients that use TLS must present a certificate. With None, no connection is refused because of its certificate. Optional refuses invalid certificates, and Require also refuses clients without one. Users can log in with a valid certificate in all three modes. If unset, a cluster that requires TLS keeps its setting, and any other or new cluster has None. */
      readonly certificates?: "None" | "Optional" | "Require";
      /** A Secret with the public CAs of this cluster's primary or standby, so that a client needs only one Secret for both. The members accept client certificates from its users-ca.crt, and the Secrets of users get its ca.crt in addition to their own. The members refuse the certificates that its optional issued-names.json lists as revoked. */
      readonly otherSiteSecretName?: string;
      /** A Secret with ca.crt, the CAs that sign the certificates of clients. */
      readonly authoritySecretName?: string;
    };
    /** Connections between members, and from the operator to them. */
    readonly peers?: {
      /** If true, the members and the operator use mutual TLS with each other. If unset, status.tls.peersByDefault applies, which is true for new clusters. You can turn this on or off in a running cluster without an outage. */
      readonly enabled?: boolean;
    };
    /** A Secret with tls.crt, tls.key and ca.crt. All members use this certificate instead of one from the cluster's own CA. */
    readonly secretName?: string;
    /** Additional DNS names and IP addresses for the members' certificate, if the cluster's own CA or issuerRef issues it. */
    readonly additionalNames?: readonly string[];
    /** An issuer of cert-manager that signs the certificate of all members, in place of the cluster's own CA. */
    readonly issuerRef?: {
      /** The name of the issuer. */
      readonly name: string;
      /** Issuer (of the cluster's namespace), ClusterIssuer, or the kind of an external issuer. */
      readonly kind: string;
      /** The API group of an external issuer. */
      readonly group: string;
    };
  };
  /** Node options for all members, named as on the command line of `raft-node` but without the leading dashes. A change replaces the pods one at a time. An image that does not know an option refuses to start with it. */
  readonly options?: {
    /** Largest request of a client, in bytes. */
    readonly "request-bytes-max"?: number;
    /** A client's call that takes longer than this many milliseconds is logged. The default is 500, and 0 turns the slow-request log off. */
    readonly "slow-request-ms"?: number;
    /** Writes to keys with these prefixes are recorded in the audit log. Separate up to 1,000 prefixes by commas, without wildcards, or give `*` alone for all keys. */
    readonly "audit-write-prefixes"?: string;
    /** Maximum number of unanswered proposals. */
    readonly "proposals-pending-max"?: number;
    /** Maximum total size of unanswered proposals, in bytes. */
    readonly "proposals-pending-bytes-max"?: number;
    /** Maximum number of unanswered linearizable reads. */
    readonly "reads-pending-max"?: number;
    /** Maximum number of queued messages from other members. */
    readonly "inbox-messages-max"?: number;
    /** Maximum number of open calls on one connection. */
    readonly "connection-streams-max"?: number;
    /** Maximum number of unanswered proposals on one ProposeStream. */
    readonly "stream-proposals-max"?: number;
    /** The timeout of a request, in milliseconds. */
    readonly "request-timeout-ms"?: number;
    /** Applied entries kept in the log for members that lag. */
    readonly "log-retain-entries"?: number;
    /** Maximum total size of the applied entries that are kept in the log, in bytes. */
    readonly "log-retain-bytes"?: number;
    /** How often an idle watch that has asked for progress notifications gets the current revision, in seconds. The default is 10. */
    readonly "watch-progress-seconds"?: number;
    /** How many seconds your own state machine may take to apply commands before the member names them and exits. The default is 45, and 0 means no limit. */
    readonly "command-timeout-seconds"?: number;
    /** How many seconds a query of your own state machine may run before it fails. The member does nothing else meanwhile. The default is 2, and 0 means no limit. */
    readonly "query-timeout-seconds"?: number;
    /** How many seconds all members must have supported a new disk format before the cluster switches to it by itself. After the switch, you cannot downgrade to a release without that format. The default is 86400, which is one day. */
    readonly "new-formats-after-seconds"?: number;
    /** Whether each batch of log entries is written and synced in the main thread or in a worker thread. */
    readonly "persist-mode"?: "thread" | "worker";
  };
  /** Additional environment variables of the members, as in a container. A change replaces the pods one at a time. */
  readonly env?: readonly {
    /** The name of the variable. */
    readonly name: string;
    /** The value of the variable. */
    readonly value?: string;
    /** The source of the variable's value. Set either secretKeyRef or configMapKeyRef. */
    readonly valueFrom?: {
      /** A key of a Secret or ConfigMap in the cluster's namespace. */
      readonly secretKeyRef?: {
        /** The name of the Secret or ConfigMap. */
        readonly name: string;
        /** The key in the data of the Secret or ConfigMap. */
        readonly key: string;
        /** Whether pods may start if the object or its key does not exist. */
        readonly optional?: boolean;
      };
      /** A key of a Secret or ConfigMap in the cluster's namespace. */
      readonly configMapKeyRef?: {
        /** The name of the Secret or ConfigMap. */
        readonly name: string;
        /** The key in the data of the Secret or ConfigMap. */
        readonly key: string;
        /** Whether pods may start if the object or its key does not exist. */
        readonly optional?: boolean;
      };
    };
  }[];
  /** The Service `NAME-client`, which is the address for clients. Only a change of `advertisedAddress` restarts pods. */
  readonly clientService?: {
    /** The type of the Service. ClusterIP is the default, and works only inside the Kubernetes cluster. */
    readonly type?: "ClusterIP" | "NodePort" | "LoadBalancer";
    /** Annotations of the Service, for example for a cloud's load balancer. */
    readonly annotations?: Readonly<Record<string, string>>;
    /** The address families of the Service in a dual-stack Kubernetes cluster, as for any Service. If unset, it has an address only in the primary family. */
    readonly ipFamilyPolicy?: "SingleStack" | "PreferDualStack" | "RequireDualStack";
    /** The protocol that service meshes and gateways assume for the port. If unset, it is https if the members require TLS, kubernetes.io/h2c if they accept only plaintext, and tcp if they accept both. */
    readonly appProtocol?: "tcp" | "https" | "kubernetes.io/h2c";
    /** The address for clients outside the Kubernetes cluster, as host:port. The member list reports it instead of the pods' addresses, and its host is added to the certificate. A change replaces the pods one at a time. */
    readonly advertisedAddress?: string;
  };
  /** Creates a NetworkPolicy that lets only members connect to port 2380, and only members and pods in the operator's namespace connect to port 2382. A second NetworkPolicy limits ingress to the pods of backups and mirrors. It only has an effect if the network of the Kubernetes cluster enforces such policies. */
  readonly networkPolicy?: {
    /** Who can connect to port 2379, as `from` of a NetworkPolicy. If unset, everybody can. */
    readonly clients?: readonly {
      /** Selects pods by their labels. */
      readonly podSelector?: {
        /** Labels that a selected object has. */
        readonly matchLabels?: Readonly<Record<string, string>>;
        /** Conditions that a selected object must all meet. */
        readonly matchExpressions?: readonly {
          /** The key of the label. */
          readonly key: string;
          /** How the label is compared with the values. */
          readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /** Values for In and NotIn. */
          readonly values?: readonly string[];
        }[];
      };
      /** Selects pods by their labels. */
      readonly namespaceSelector?: {
        /** Labels that a selected object has. */
        readonly matchLabels?: Readonly<Record<string, string>>;
        /** Conditions that a selected object must all meet. */
        readonly matchExpressions?: readonly {
          /** The key of the label. */
          readonly key: string;
          /** How the label is compared with the values. */
          readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /** Values for In and NotIn. */
          readonly values?: readonly string[];
        }[];
      };
      /** Addresses outside of the cluster. */
      readonly ipBlock?: {
        /** A range of addresses, such as 10.0.0.0/8. */
        readonly cidr: string;
        /** Ranges within `cidr` that cannot connect. */
        readonly except?: readonly string[];
      };
    }[];
    /** Who can connect to port 2381, as `from` of a NetworkPolicy. The metrics on this port show the usage of each tenant, labelled as `spec.metrics.userLabels` says. Probes can always connect. The list also applies to the pods of the continuous backup and of mirrors, which admit the operator too. */
    readonly metrics?: readonly {
      /** Selects pods by their labels. */
      readonly podSelector?: {
        /** Labels that a selected object has. */
        readonly matchLabels?: Readonly<Record<string, string>>;
        /** Conditions that a selected object must all meet. */
        readonly matchExpressions?: readonly {
          /** The key of the label. */
          readonly key: string;
          /** How the label is compared with the values. */
          readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /** Values for In and NotIn. */
          readonly values?: readonly string[];
        }[];
      };
      /** Selects pods by their labels. */
      readonly namespaceSelector?: {
        /** Labels that a selected object has. */
        readonly matchLabels?: Readonly<Record<string, string>>;
        /** Conditions that a selected object must all meet. */
        readonly matchExpressions?: readonly {
          /** The key of the label. */
          readonly key: string;
          /** How the label is compared with the values. */
          readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /** Values for In and NotIn. */
          readonly values?: readonly string[];
        }[];
      };
      /** Addresses outside of the cluster. */
      readonly ipBlock?: {
        /** A range of addresses, such as 10.0.0.0/8. */
        readonly cidr: string;
        /** Ranges within `cidr` that cannot connect. */
        readonly except?: readonly string[];
      };
    }[];
  };
  /** Authentication of clients, and the certificates of users. A custom state machine supports only `mode` and `certificates`. If a new cluster has no such field, the operator creates the RaftUser `NAME-app` for its applications, except in a local cluster. */
  readonly auth?: {
    /** Whether clients must authenticate. "Off" turns authentication off; quote it, or YAML reads it as false. Allow checks the permissions of authenticated users and lets anonymous clients do everything that does not reach the data of tenants. Require refuses anonymous clients. A change restarts nothing. While this field is set, `AuthEnable` and `AuthDisable` are refused. If unset, an existing cluster keeps its mode, and a new cluster gets Require unless it is local. */
    readonly mode?: "Off" | "Allow" | "Require";
    /** Up to 32 names of users that get a certificate, each in the Secret `NAME-user-USER` with tls.crt, tls.key and ca.crt. The operator renews the certificates. If you remove a user from this list, its certificates are revoked, its connections are closed, and its Secret is emptied. */
    readonly certificates?: readonly string[];
    /** Selects the other namespaces in which a RaftUser can be created for this cluster, as a tenant. If unset, no other namespace is selected; `{}` selects all. Existing tenants stay when their namespace is no longer selected. */
    readonly namespaceSelector?: {
      /** Labels that a selected object has. */
      readonly matchLabels?: Readonly<Record<string, string>>;
      /** Conditions that a selected object must all meet. */
      readonly matchExpressions?: readonly {
        /** The key of the label. */
        readonly key: string;
        /** How the label is compared with the values. */
        readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
        /** Values for In and NotIn. */
        readonly values?: readonly string[];
      }[];
    };
    /** The default for each limit that a user does not set itself. The storage limit applies only to tenants, and the condition StorageLimited names other users. The limits on watches and calls also apply to users that were created through the etcd API. Root users have no limits. */
    readonly defaultLimits?: {
      /** Bytes that a tenant may store, including history, such as 2Gi. */
      readonly storage?: string;
      /** Maximum number of open watches on each member. */
      readonly watches?: number;
      /** Maximum number of calls per second on each member. */
      readonly callsPerSecond?: number;
    };
    /** The highest limits that a RaftUser in another namespace gets, whatever it asks for. If unset, such a RaftUser can choose any limits. */
    readonly maxLimits?: {
      /** Bytes that a tenant may store, including history, such as 2Gi. */
      readonly storage?: string;
      /** Maximum number of open watches on each member. */
      readonly watches?: number;
      /** Maximum number of calls per second on each member. */
      readonly callsPerSecond?: number;
    };
    /** What the owner decides about single tenants, which their RaftUsers cannot override. An entry grants no access, and also applies to a later tenant with the same namespace and name. */
    readonly tenants?: readonly {
      /** The namespace of the tenant's RaftUser. */
      readonly namespace: string;
      /** The name of the tenant's RaftUser. */
      readonly name: string;
      /** The highest limits that this tenant gets. Each replaces the one in `spec.auth.maxLimits`, and also applies in the cluster's own namespace. */
      readonly maxLimits?: {
        /** Bytes that a tenant may store, including history, such as 2Gi. */
        readonly storage?: string;
        /** Maximum number of open watches on each member. */
        readonly watches?: number;
        /** Maximum number of calls per second on each member. */
        readonly callsPerSecond?: number;
      };
      /** If true, the cluster refuses the tenant's reads and writes, and ends its watches. Its keys stay, and its leases do not expire. */
      readonly suspend?: boolean;
    }[];
    /** The longest certificate lifetime in days that a RaftUser of any namespace gets, whatever its `spec.authentication.certificateDays` asks for. If unset, the maximum is 90 days. Lowering it does not revoke certificates that were already issued. */
    readonly maxCertificateDays?: number;
    /** Once this many deleted tenants of another namespace have left their data in the cluster, that namespace gets no new tenant. Existing tenants are not affected, a RaftUser can always take over retained data, and no data is deleted. If unset, the limit is 10. */
    readonly maxRetained?: number;
  };
}
