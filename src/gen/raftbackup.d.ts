// Generated from src/operator/crd/raftbackup.yaml by scripts/gen-definition.mjs: change that and run npm run gen.

/** What is saved, and where. With every default filled in. */
export interface RaftBackupSpec {
  /** The name of the RaftCluster to back up, which must be in the same namespace. */
  readonly clusterName: string;
  /** Where the backup is kept. If unset, the cluster's `spec.backup.destination` is used. */
  readonly destination?: {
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
  /** Encrypts the backup in the age format before it leaves the pod. If unset, the cluster's `spec.backup.encryption` is used, whatever the destination. Keep a copy of the key outside the Kubernetes cluster. */
  readonly encryption?: {
    /** A Secret whose entry `key` is the age identity that new files are encrypted to. The optional entry `recipients` lists additional public keys, and other entries, such as `old-key`, hold earlier identities for reading. */
    readonly secretName: string;
  };
  /** The backup fails if it takes longer than this many seconds. */
  readonly timeoutSeconds: number;
  /** How many of the cluster's backups to keep at this destination. After this backup, the oldest ones beyond that number are deleted. If unset, any number of backups is kept. */
  readonly keep?: number;
  /** After this backup, delete the cluster's backups that are older than this many days from this destination, but never this one. If unset, backups of any age are kept. */
  readonly keepDays?: number;
  /** If true, the file is kept in the subfolder kept-forever/, where no retention deletes it, even after this resource is gone. A backup that starts with this setting ignores `keep` and `keepDays`. You can set the field later, or set it to false to release the file. */
  readonly keepForever?: boolean;
}

/** The progress and the result of the backup. */
export interface RaftBackupStatus {
  /** The generation of the spec that the status describes, or -1 until the operator has seen the resource. */
  readonly observedGeneration?: number;
  /** Pending, Running, Complete or Failed. */
  readonly phase?: string;
  /** When the backup's Job was created. */
  readonly startedAt?: string;
  /** When the backup completed or failed. */
  readonly completedAt?: string;
  /** The destination with which the backup was started, from its own spec or from the cluster's. */
  readonly destination?: {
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
  /** The key with which the backup was started, from its own spec or from the cluster's. If neither this field nor `spec.encryption` is set, the file is not encrypted. */
  readonly encryption?: {
    /** The Secret that a restore of this backup needs. */
    readonly secretName: string;
  };
  /** What the cluster required of its clients when the backup was started. `kubectl raft backups` puts it into the manifest for a restore, even if the cluster is gone. */
  readonly access?: {
    /** The authentication mode that was in force. */
    readonly authMode?: "Off" | "Allow" | "Require";
    /** The TLS mode for clients that was in force. */
    readonly clientTLS?: "Off" | "Allow" | "Require";
  };
  /** The location of the backup file, for `raftctl snapshot restore`. For a backup on a volume, it is the path in that volume. */
  readonly location?: string;
  /** Whether the file is protected from retention. It is absent if spec.keepForever was never true. */
  readonly kept?: boolean;
  /** Why a change of spec.keepForever has not taken effect yet. */
  readonly keptMessage?: string;
  /** The size of the backup file in bytes. */
  readonly sizeBytes?: number;
  /** How many seconds the backup took. */
  readonly durationSeconds?: number;
  /** The revision of the cluster that the backup contains. */
  readonly revision?: number;
  /** The SHA-256 hash of the whole file, with the prefix `sha256:`. */
  readonly checksum?: string;
  /** The conditions Complete and Failed. `kubectl wait --for=condition=Complete` waits for the backup. */
  readonly conditions?: readonly {
    /** Complete or Failed. */
    readonly type: string;
    /** Whether the condition holds. */
    readonly status: "True" | "False" | "Unknown";
    /** The reason for the condition's status, as one word for programs. */
    readonly reason: string;
    /** The reason for the condition's status, as a sentence for people. */
    readonly message: string;
    /** When the status last changed. */
    readonly lastTransitionTime: string;
  }[];
}
