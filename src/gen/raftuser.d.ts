// Generated from src/operator/crd/raftuser.yaml by scripts/gen-definition.mjs: change that and run npm run gen.

/** Who the user is, and what it may do. With every default filled in. */
export interface RaftUserSpec {
  /** The name of the RaftCluster. It cannot be changed. */
  readonly clusterName: string;
  /** The namespace of the RaftCluster. If unset, it is the namespace of this resource. Users in other namespaces must be tenants, and the cluster's `spec.auth.namespaceSelector` must select their namespace. This field cannot be changed. */
  readonly clusterNamespace?: string;
  /** What the user can reach. With Tenant, it has a private set of keys and sees no others. With Ranges, it can use the keys listed in `spec.ranges`. With Root, it can do everything. */
  readonly access: "Tenant" | "Root" | "Ranges";
  /** The keys that a user with `access` Ranges may use. */
  readonly ranges?: readonly {
    /** Selects all keys that begin with this prefix. An empty prefix selects all keys that belong to no tenant. */
    readonly prefix?: string;
    /** A single key or, together with `end`, the first key of a range. */
    readonly key?: string;
    /** The first key after the range. */
    readonly end?: string;
    /** What the user may do with these keys. */
    readonly permission: "Read" | "Write" | "ReadWrite";
  }[];
  /** How the user logs in. */
  readonly authentication: {
    /** Whether the user logs in with a certificate or a password. */
    readonly type: "Certificate" | "Password";
    /** How many days each certificate is valid, up to the cluster's `spec.auth.maxCertificateDays`. If unset, the lifetime is 90 days. The Secret gets a new certificate after 60 days, or after two thirds of the lifetime if that is sooner. Raise this value for programs that never reload their certificate, such as vCluster. A change issues a new certificate at once, and earlier certificates stay valid. */
    readonly certificateDays?: number;
    /** A Secret in this namespace whose key `password` holds the password, of at most 72 bytes. After a change, the previous password stays valid for a day. If unset, the operator creates a password. */
    readonly passwordSecretName?: string;
    /** Change this value to revoke the credentials. All earlier certificates and passwords stop working at once, and the Secret gets new ones. If `passwordSecretName` is set, change the password in that Secret first. While that Secret is missing, a revocation leaves the user without any password. */
    readonly generation: number;
  };
  /** The user's limits. An unset limit is taken from the cluster's `spec.auth.defaultLimits`. For a tenant outside the cluster's namespace, the cluster's `spec.auth.maxLimits` caps each limit. An entry in `spec.auth.tenants` caps a tenant of any namespace. */
  readonly limits?: {
    /** Bytes that a tenant may store, including history, such as 2Gi. A tenant that has reached the limit can read and delete data, but not add any. */
    readonly storage?: string;
    /** Maximum number of open watches on each member. Further watches are cancelled. */
    readonly watches?: number;
    /** Maximum number of calls per second on each member. Every 4 KiB of data count as one more call. Further calls are delayed, and refused if they would wait too long. */
    readonly callsPerSecond?: number;
  };
  /** The Secret with the credentials, in this namespace. It has `endpoint`, `ca.crt`, and either `tls.crt` and `tls.key` or `username` and `password`. If it is deleted, it is written again within a minute. Earlier certificates then stay valid. A generated password is revoked and replaced. */
  readonly secret?: {
    /** The name of the Secret. If unset, it is the name of this resource. */
    readonly name?: string;
    /** Additional keys of the Secret, for programs that expect other names. Each entry maps a new key to the key whose value it copies. */
    readonly copies?: Readonly<Record<string, string>>;
    /** Adds `ca.key`, the private key of the CA that signs users' certificates, and puts that CA first in `ca.crt`. This is meant for Kamaji, which signs certificates itself. */
    readonly authorityKey?: boolean;
  };
  /** What happens to a tenant's keys. */
  readonly retentionPolicy: {
    /** Whether the tenant's keys are kept or deleted when this resource is deleted. A later tenant with the same namespace and name gets the retained keys. */
    readonly whenDeleted: "Retain" | "Delete";
  };
}

/** The state that the operator last observed. */
export interface RaftUserStatus {
  /** The generation of the spec that the status describes, or -1 until the operator has seen the resource. */
  readonly observedGeneration?: number;
  /** The uid of the RaftCluster that has admitted this user. */
  readonly clusterUID?: string;
  /** The user's name in the cluster. */
  readonly userName?: string;
  /** The value of the label `user` in the members' metrics. It is an opaque id, or the user's name if the cluster's metrics show names. */
  readonly metricsID?: string;
  /** The prefix under which a root user finds the keys of this tenant. The tenant itself does not see the prefix. */
  readonly keyPrefix?: string;
  /** The Secret with the credentials. */
  readonly secretName?: string;
  /** The `validFrom` with which the present generation began. It is only set if the cluster has `spec.tls.client.otherSiteSecretName`. */
  readonly generationSince?: string;
  /** True while the cluster is a standby that takes this user's revocations from its primary. */
  readonly followsPrimary?: boolean;
  /** What a standby remembers so that `passwordSecretName` never brings back a password that its primary has revoked. */
  readonly copiedPassword?: {
    /** At a standby, it is Absent until the primary has had this user, and then Following. After the promotion, it is Held while the password in the Secret is not used, and then Settled. */
    readonly state: "Absent" | "Following" | "Held" | "Settled";
    /** Identifies the last mirror that had copied the users when the password became Settled. Another mirror unsettles it. */
    readonly copyID?: string;
    /** Identifies the last copied password that the Secret has also had. */
    readonly knownID?: string;
    /** Identifies the password that is not used, without revealing it. */
    readonly heldID?: string;
    /** The last `spec.authentication.generation` that the primary has carried out. */
    readonly generation?: number;
    /** The time of the copied revocation with which that generation began. */
    readonly validFrom?: string;
  };
  /** Records that the tenant has moved to another cluster, so that the operator can close it again after a restore. It is removed when the fence is lifted. */
  readonly fence?: {
    /** The id of the cluster in which the fence was last seen. */
    readonly clusterID: string;
    /** How often the tenant had been closed or opened by then. A lower number shows that the cluster has gone back to older data. */
    readonly attempt: number;
    /** The mirror that has raised the fence, if the cluster reports it. */
    readonly mirror?: {
      /** The name of the mirror. */
      readonly name: string;
      /** The number by which the mirror recognizes its own fences. */
      readonly mark: number;
      /** Tells this fence from the mirror's earlier ones. */
      readonly number: number;
      /** The cluster to which the tenant has moved, as in the headers of etcd's responses, or 0 if it is unknown. */
      readonly targetClusterID: number;
      /** The key prefix of the tenant in that cluster. It is empty if the tenant has moved to a whole cluster. */
      readonly targetKeyPrefix: string;
    };
  };
  /** True if a release before 0.6.0 has derived the password from the admin token. Raise `spec.authentication.generation` to get a random one. */
  readonly hasDerivedPassword?: boolean;
  /** The id of the cluster's latest rotation of credentials that has reached the Secret. */
  readonly rotationID?: string;
  /** When the certificate in the Secret expires. */
  readonly certificateExpiresAt?: string;
  /** Bytes that the tenant stores, including history. The field is updated once the size has changed by more than 5% of the reported value, or by more than 1% of the storage limit. */
  readonly storedBytes?: number;
  /** The limits in force, after the cluster's `spec.auth.defaultLimits`, `spec.auth.maxLimits` and `spec.auth.tenants` have been applied. */
  readonly limits?: {
    /** The most bytes that the tenant may store, including history. */
    readonly storage?: string;
    /** The maximum number of open watches on each member. */
    readonly watches?: number;
    /** The maximum number of calls per second on each member. */
    readonly callsPerSecond?: number;
  };
  /** Which credentials are valid. */
  readonly credentials?: {
    /** The value of `spec.authentication.generation` for which the current credentials were issued. */
    readonly generation: number;
    /** The time from which the user's certificates are accepted. A certificate whose validity begins before this time is revoked. */
    readonly validFrom: string;
  };
  /** The condition Ready. `kubectl wait --for=condition=Ready` waits until the credentials in the Secret work. */
  readonly conditions?: readonly {
    /** The type of the condition, which is always Ready. */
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

export declare const SPEC_SCHEMA: import("./raftcluster.js").Schema;
