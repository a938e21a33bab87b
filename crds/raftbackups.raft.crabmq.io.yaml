# Generated from src/operator/crd/raftbackup.yaml by scripts/gen-definition.mjs: change that and run npm run gen.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: raftbackups.raft.crabmq.io
  annotations:
    # Deleting the CRD deletes every record of a backup: `helm uninstall` leaves it alone.
    helm.sh/resource-policy: keep
    # Argo CD and Flux would still prune a CRD that has only Helm's annotation.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: raft.crabmq.io
  scope: Namespaced
  names:
    kind: RaftBackup
    listKind: RaftBackupList
    plural: raftbackups
    singular: raftbackup
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.clusterName
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Revision
          type: integer
          jsonPath: .status.revision
        - name: Bytes
          type: integer
          jsonPath: .status.sizeBytes
        - name: Kept
          type: boolean
          jsonPath: .status.kept
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Location
          type: string
          priority: 1
          jsonPath: .status.location
        - name: Message
          type: string
          priority: 1
          # Both conditions have the same message, and neither is True while the backup waits.
          jsonPath: .status.conditions[?(@.type=="Complete")].message
      schema:
        openAPIV3Schema:
          description: One backup of a RaftCluster. It is made once, when the resource is created. Deleting the resource does not delete the backup file.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 56
              message: "metadata.name must have at most 56 characters: the name of a Job is made from it"
          properties:
            apiVersion:
              description: raft.crabmq.io/v1alpha1.
              type: string
            kind:
              description: RaftBackup.
              type: string
            metadata:
              type: object
            spec:
              description: What is saved, and where.
              type: object
              required: [clusterName]
              x-kubernetes-validations:
                - rule: >-
                    self.clusterName == oldSelf.clusterName && has(self.destination) == has(oldSelf.destination) && (!has(self.destination) || self.destination == oldSelf.destination) && self.timeoutSeconds == oldSelf.timeoutSeconds && has(self.encryption) == has(oldSelf.encryption) && (!has(self.encryption) || self.encryption == oldSelf.encryption) && has(self.keep) == has(oldSelf.keep) && (!has(self.keep) || self.keep == oldSelf.keep) && has(self.keepDays) == has(oldSelf.keepDays) && (!has(self.keepDays) || self.keepDays == oldSelf.keepDays)
                  message: "spec cannot be changed, except for keepForever: create another RaftBackup"
              properties:
                clusterName:
                  description: The name of the RaftCluster to back up, which must be in the same namespace.
                  type: string
                  minLength: 1
                  maxLength: 40
                destination:
                  description: Where the backup is kept. If unset, the cluster's `spec.backup.destination` is used.
                  type: object
                  x-kubernetes-validations: &destinationRules
                    - rule: "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 : 0) == 1"
                      message: "must have exactly one of s3, azure, gcs and volume"
                  properties: &destinationFields
                    s3:
                      description: A bucket at AWS or on another S3-compatible server.
                      type: object
                      required: [bucket]
                      x-kubernetes-validations:
                        - rule: "!has(self.kmsKeyId) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'"
                          message: "cannot have kmsKeyId together with serverSideEncryption AES256: use aws:kms"
                      properties:
                        bucket:
                          description: The bucket, which must exist.
                          type: string
                          minLength: 1
                          maxLength: 255
                          x-kubernetes-validations:
                            - rule: "!self.contains('/')"
                              message: "must be the name of a bucket; give a folder in it as prefix"
                        prefix:
                          description: A folder in the bucket. Below it, each cluster has a folder of its own.
                          type: string
                          maxLength: 512
                        endpoint:
                          description: The URL of the S3 server. If unset, AWS is used.
                          type: string
                          maxLength: 2048
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^/ ]+')
                              message: "must be a URL such as https://minio.storage:9000"
                        region:
                          description: The bucket's region. AWS needs it.
                          type: string
                          maxLength: 63
                        forcePathStyle:
                          description: Whether requests go to HOST/BUCKET instead of BUCKET.HOST. The default is true if `endpoint` is set.
                          type: boolean
                        credentialsSecretName:
                          description: A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN if needed. If unset, the pod's own identity is used, such as that of the ServiceAccount NAME-node on EKS.
                          type: string
                          minLength: 1
                          maxLength: 253
                        authoritySecretName:
                          description: A Secret with ca.crt, the CAs that sign the S3 server's certificate.
                          type: string
                          minLength: 1
                          maxLength: 253
                        serverSideEncryption:
                          description: Asks the server to encrypt each new object, as many bucket policies require. If unset, it is aws:kms when kmsKeyId is set, and otherwise the bucket's default applies.
                          type: string
                          enum: [AES256, "aws:kms", "aws:kms:dsse"]
                        kmsKeyId:
                          description: The ID, ARN or alias of the KMS key with which the server encrypts new objects. If unset, the server chooses the key.
                          type: string
                          minLength: 1
                          maxLength: 2048
                    azure:
                      description: A container of Azure Blob Storage.
                      type: object
                      required: [account, container]
                      properties:
                        account:
                          description: The name of the storage account.
                          type: string
                          maxLength: 24
                          x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9]{3,24}$')
                              message: "must be the name of a storage account: 3 to 24 lower-case letters and digits"
                        container:
                          description: The container, which must exist.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: size(self) >= 3 && self.matches('^[a-z0-9]+(-[a-z0-9]+)*$')
                              message: "must be the name of a container: 3 to 63 lower-case letters, digits and single inner dashes; give a folder in it as prefix"
                        prefix:
                          description: A folder in the container. Below it, each cluster has a folder of its own.
                          type: string
                          maxLength: 512
                        endpoint:
                          description: The URL of the account's Blob service. If unset, it is https://ACCOUNT.blob.core.windows.net. A host that is not Azure's gets tokens only if the operator's `tokenHosts` lists it.
                          type: string
                          maxLength: 2048
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')
                              message: "must be a URL without a user or a query, such as https://ACCOUNT.blob.core.usgovcloudapi.net; put a SAS token into the Secret"
                        credentialsSecretName:
                          description: A Secret with AZURE_STORAGE_KEY, with AZURE_STORAGE_SAS_TOKEN, or with AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET. If unset, the workload identity of the ServiceAccount NAME-node is used.
                          type: string
                          minLength: 1
                          maxLength: 253
                        authoritySecretName:
                          description: A Secret with ca.crt, further CAs that may sign the server's certificate.
                          type: string
                          minLength: 1
                          maxLength: 253
                    gcs:
                      description: A bucket of Google Cloud Storage.
                      type: object
                      required: [bucket]
                      properties:
                        bucket:
                          description: The bucket, which must exist.
                          type: string
                          maxLength: 222
                          x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9][-a-z0-9_.]+[a-z0-9]$')
                              message: "must be the name of a bucket: at least 3 lower-case letters, digits, and inner dashes, dots or underscores; give a folder in it as prefix"
                        prefix:
                          description: A folder in the bucket. Below it, each cluster has a folder of its own.
                          type: string
                          maxLength: 512
                        endpoint:
                          description: The URL of the server. If unset, it is https://storage.googleapis.com. A host that is not Google's works only if the operator's `tokenHosts` lists it.
                          type: string
                          maxLength: 2048
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')
                              message: "must be a URL without a user or a query, such as https://storage.europe-west3.rep.googleapis.com"
                        credentialsSecretName:
                          description: A Secret with key.json, the key of a service account. If unset, the workload identity of the ServiceAccount NAME-node is used.
                          type: string
                          minLength: 1
                          maxLength: 253
                        authoritySecretName:
                          description: A Secret with ca.crt, further CAs that may sign the server's certificate.
                          type: string
                          minLength: 1
                          maxLength: 253
                    volume:
                      description: Stores the backups on a volume in the same namespace.
                      type: object
                      required: [claimName]
                      properties:
                        claimName:
                          description: The PersistentVolumeClaim, which must exist.
                          type: string
                          minLength: 1
                          maxLength: 253
                        path:
                          description: A folder in the volume. Below it, each cluster has a folder of its own.
                          type: string
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: "!self.matches('(^|/)[.][.](/|$)')"
                              message: "must not contain the path segment .."
                encryption:
                  description: Encrypts the backup in the age format before it leaves the pod. If unset, the cluster's `spec.backup.encryption` is used, whatever the destination. Keep a copy of the key outside the Kubernetes cluster.
                  type: object
                  required: [secretName]
                  properties:
                    secretName:
                      description: A Secret whose entry `key` is the age identity that new files are encrypted to. The optional entry `recipients` lists additional public keys, and other entries, such as `old-key`, hold earlier identities for reading.
                      type: string
                      minLength: 1
                      maxLength: 253
                timeoutSeconds:
                  description: The backup fails if it takes longer than this many seconds.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 604800
                  default: 3600
                keep:
                  description: How many of the cluster's backups to keep at this destination. After this backup, the oldest ones beyond that number are deleted. If unset, any number of backups is kept.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 10000
                keepDays:
                  description: After this backup, delete the cluster's backups that are older than this many days from this destination, but never this one. If unset, backups of any age are kept.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 36500
                keepForever:
                  description: If true, the file is kept in the subfolder kept-forever/, where no retention deletes it, even after this resource is gone. A backup that starts with this setting ignores `keep` and `keepDays`. You can set the field later, or set it to false to release the file.
                  type: boolean
            status:
              description: The progress and the result of the backup.
              type: object
              # Flux takes a resource without a status as ready. With this default, it waits for the operator.
              default: {observedGeneration: -1}
              properties:
                observedGeneration:
                  description: The generation of the spec that the status describes, or -1 until the operator has seen the resource.
                  type: integer
                  format: int64
                phase:
                  description: Pending, Running, Complete or Failed.
                  type: string
                startedAt:
                  description: When the backup's Job was created.
                  type: string
                  format: date-time
                completedAt:
                  description: When the backup completed or failed.
                  type: string
                  format: date-time
                destination:
                  description: The destination with which the backup was started, from its own spec or from the cluster's.
                  type: object
                  x-kubernetes-validations: *destinationRules
                  properties: *destinationFields
                encryption:
                  description: The key with which the backup was started, from its own spec or from the cluster's. If neither this field nor `spec.encryption` is set, the file is not encrypted.
                  type: object
                  required: [secretName]
                  properties:
                    secretName:
                      description: The Secret that a restore of this backup needs.
                      type: string
                      minLength: 1
                      maxLength: 253
                access:
                  description: What the cluster required of its clients when the backup was started. `kubectl raft backups` puts it into the manifest for a restore, even if the cluster is gone.
                  type: object
                  properties:
                    authMode:
                      description: The authentication mode that was in force.
                      type: string
                      enum: ["Off", Allow, Require]
                    clientTLS:
                      description: The TLS mode for clients that was in force.
                      type: string
                      enum: ["Off", Allow, Require]
                location:
                  description: The location of the backup file, for `raftctl snapshot restore`. For a backup on a volume, it is the path in that volume.
                  type: string
                kept:
                  description: Whether the file is protected from retention. It is absent if spec.keepForever was never true.
                  type: boolean
                keptMessage:
                  description: Why a change of spec.keepForever has not taken effect yet.
                  type: string
                sizeBytes:
                  description: The size of the backup file in bytes.
                  type: integer
                  format: int64
                durationSeconds:
                  description: How many seconds the backup took.
                  type: integer
                  format: int64
                revision:
                  description: The revision of the cluster that the backup contains.
                  type: integer
                  format: int64
                checksum:
                  description: The SHA-256 hash of the whole file, with the prefix `sha256:`.
                  type: string
                conditions:
                  description: The conditions Complete and Failed. `kubectl wait --for=condition=Complete` waits for the backup.
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type:
                        description: Complete or Failed.
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: Whether the condition holds.
                        type: string
                        enum: ["True", "False", Unknown]
                      reason:
                        description: The reason for the condition's status, as one word for programs.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: The reason for the condition's status, as a sentence for people.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
