# Generated from src/operator/crd/raftuser.yaml by scripts/gen-definition.mjs: change that and run npm run gen.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: raftusers.raft.crabmq.io
  annotations:
    # Deleting the CRD deletes every user: `helm uninstall` leaves it alone.
    helm.sh/resource-policy: keep
    # Argo CD and Flux would still prune a CRD that has only Helm's annotation.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: raft.crabmq.io
  scope: Namespaced
  names:
    kind: RaftUser
    listKind: RaftUserList
    plural: raftusers
    singular: raftuser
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
        - name: Access
          type: string
          jsonPath: .spec.access
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Bytes
          type: integer
          jsonPath: .status.storedBytes
        - name: Limit
          type: string
          jsonPath: .status.limits.storage
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Secret
          type: string
          priority: 1
          jsonPath: .status.secretName
        - name: Metrics-ID
          type: string
          priority: 1
          jsonPath: .status.metricsID
        - name: Message
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].message
      schema:
        openAPIV3Schema:
          description: A user of a RaftCluster, and a Secret with its credentials. By default it is a tenant, which has keys of its own and sees no others.
          type: object
          required: [spec]
          properties:
            apiVersion:
              description: raft.crabmq.io/v1alpha1.
              type: string
            kind:
              description: RaftUser.
              type: string
            metadata:
              type: object
            spec:
              description: Who the user is, and what it may do.
              type: object
              required: [clusterName]
              x-kubernetes-validations:
                - rule: "self.clusterName == oldSelf.clusterName && (has(self.clusterNamespace) ? has(oldSelf.clusterNamespace) && self.clusterNamespace == oldSelf.clusterNamespace : !has(oldSelf.clusterNamespace))"
                  message: "spec.clusterName and spec.clusterNamespace cannot be changed: create another RaftUser"
                - rule: (self.access == 'Ranges') == has(self.ranges)
                  message: "spec.ranges is required with spec.access Ranges, and allowed only there"
                - rule: self.access == 'Tenant' || !has(self.limits) || !has(self.limits.storage)
                  message: "spec.limits.storage needs spec.access Tenant: only a tenant has keys of its own"
                - rule: self.access != 'Root' || !has(self.limits)
                  message: "spec.limits is not allowed with spec.access Root, which has no limits"
                - rule: self.access == 'Tenant' || self.retentionPolicy.whenDeleted == 'Retain'
                  message: "spec.retentionPolicy.whenDeleted Delete needs spec.access Tenant: only a tenant has keys of its own"
                - rule: "!self.?secret.?authorityKey.orValue(false) || (self.access == 'Root' && (self.authentication.type == 'Certificate'))"
                  message: "spec.secret.authorityKey needs spec.access Root and spec.authentication.type Certificate: with that key, a program can become any user"
                - rule: >-
                    !has(self.secret) || !has(self.secret.copies) || self.secret.copies.all(name, self.secret.copies[name] in ((self.authentication.type == 'Certificate') ? ['endpoint', 'ca.crt', 'tls.crt', 'tls.key'] : ['endpoint', 'ca.crt', 'username', 'password']) || (self.secret.copies[name] == 'ca.key' && self.secret.?authorityKey.orValue(false)))
                  message: "spec.secret.copies must copy keys that the Secret has: endpoint, ca.crt, and tls.crt and tls.key or username and password"
              properties:
                clusterName:
                  description: The name of the RaftCluster. It cannot be changed.
                  type: string
                  maxLength: 40
                  x-kubernetes-validations:
                    - rule: (self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                      message: "must be a name of lower-case letters, digits and inner dashes"
                clusterNamespace:
                  description: The namespace of the RaftCluster. If unset, it is the namespace of this resource. Users in other namespaces must be tenants, and the cluster's `spec.auth.namespaceSelector` must select their namespace. This field cannot be changed.
                  type: string
                  maxLength: 63
                  x-kubernetes-validations:
                    - rule: (self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                      message: "must be a name of lower-case letters, digits and inner dashes"
                access:
                  description: What the user can reach. With Tenant, it has a private set of keys and sees no others. With Ranges, it can use the keys listed in `spec.ranges`. With Root, it can do everything.
                  type: string
                  enum: [Tenant, Root, Ranges]
                  default: Tenant
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "cannot be changed: create another RaftUser"
                ranges:
                  description: The keys that a user with `access` Ranges may use.
                  type: array
                  minItems: 1
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    x-kubernetes-validations:
                      - rule: has(self.prefix) != has(self.key)
                        message: "must have either prefix or key"
                      - rule: "!has(self.end) || (has(self.key) && self.key < self.end)"
                        message: "end needs a key that comes before it"
                    properties:
                      prefix:
                        description: Selects all keys that begin with this prefix. An empty prefix selects all keys that belong to no tenant.
                        type: string
                        maxLength: 1024
                      key:
                        description: A single key or, together with `end`, the first key of a range.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      end:
                        description: The first key after the range.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      permission:
                        description: What the user may do with these keys.
                        type: string
                        enum: [Read, Write, ReadWrite]
                        default: ReadWrite
                authentication:
                  description: How the user logs in.
                  type: object
                  default: {}
                  x-kubernetes-validations:
                    - rule: "!has(self.passwordSecretName) || self.type == 'Password'"
                      message: "spec.authentication.passwordSecretName is only allowed with the type Password"
                    - rule: "!has(self.certificateDays) || self.type == 'Certificate'"
                      message: "spec.authentication.certificateDays is only allowed with the type Certificate"
                  properties:
                    type:
                      description: Whether the user logs in with a certificate or a password.
                      type: string
                      enum: [Certificate, Password]
                      default: Certificate
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: "cannot be changed: create another RaftUser"
                    certificateDays:
                      description: How many days each certificate is valid, up to the cluster's `spec.auth.maxCertificateDays`. If unset, the lifetime is 90 days. The Secret gets a new certificate after 60 days, or after two thirds of the lifetime if that is sooner. Raise this value for programs that never reload their certificate, such as vCluster. A change issues a new certificate at once, and earlier certificates stay valid.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 730
                    passwordSecretName:
                      description: A Secret in this namespace whose key `password` holds the password, of at most 72 bytes. After a change, the previous password stays valid for a day. If unset, the operator creates a password.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations: &secretName
                        - rule: (self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))
                          message: "must be a name of lower-case letters, digits, '-' and '.', with a letter or digit at both ends"
                    generation:
                      description: Change this value to revoke the credentials. All earlier certificates and passwords stop working at once, and the Secret gets new ones. If `passwordSecretName` is set, change the password in that Secret first. While that Secret is missing, a revocation leaves the user without any password.
                      type: integer
                      format: int32
                      minimum: 1
                      default: 1
                limits:
                  description: The user's limits. An unset limit is taken from the cluster's `spec.auth.defaultLimits`. For a tenant outside the cluster's namespace, the cluster's `spec.auth.maxLimits` caps each limit. An entry in `spec.auth.tenants` caps a tenant of any namespace.
                  type: object
                  properties:
                    storage:
                      description: Bytes that a tenant may store, including history, such as 2Gi. A tenant that has reached the limit can read and delete data, but not add any.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && !quantity(self).isLessThan(quantity('1Ki')) && !quantity(self).isGreaterThan(quantity('1Pi'))
                          message: "must be a quantity from 1Ki to 1Pi"
                    watches:
                      description: Maximum number of open watches on each member. Further watches are cancelled.
                      type: integer
                      format: int32
                      minimum: 1
                    callsPerSecond:
                      description: Maximum number of calls per second on each member. Every 4 KiB of data count as one more call. Further calls are delayed, and refused if they would wait too long.
                      type: integer
                      format: int32
                      minimum: 1
                secret:
                  description: The Secret with the credentials, in this namespace. It has `endpoint`, `ca.crt`, and either `tls.crt` and `tls.key` or `username` and `password`. If it is deleted, it is written again within a minute. Earlier certificates then stay valid. A generated password is revoked and replaced.
                  type: object
                  properties:
                    name:
                      description: The name of the Secret. If unset, it is the name of this resource.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations: *secretName
                    copies:
                      description: Additional keys of the Secret, for programs that expect other names. Each entry maps a new key to the key whose value it copies.
                      type: object
                      maxProperties: 16
                      additionalProperties: {type: string, maxLength: 16}
                      x-kubernetes-validations:
                        - rule: self.all(name, name.matches('^[.]?[-\\w][-.\\w]{0,250}$'))
                          message: "must have keys of letters, digits, '-', '_' and '.'"
                        - rule: self.all(name, !(name in ['endpoint', 'ca.crt', 'ca.key', 'tls.crt', 'tls.key', 'username', 'password']))
                          message: "must not replace a key of the Secret"
                    authorityKey:
                      description: Adds `ca.key`, the private key of the CA that signs users' certificates, and puts that CA first in `ca.crt`. This is meant for Kamaji, which signs certificates itself.
                      type: boolean
                retentionPolicy:
                  description: What happens to a tenant's keys.
                  type: object
                  default: {}
                  properties:
                    whenDeleted:
                      description: Whether the tenant's keys are kept or deleted when this resource is deleted. A later tenant with the same namespace and name gets the retained keys.
                      type: string
                      enum: [Retain, Delete]
                      default: Retain
            status:
              description: The state that the operator last observed.
              type: object
              # Flux takes a resource without a status as ready. With this default, it waits for the operator.
              default: {observedGeneration: -1}
              properties:
                observedGeneration:
                  description: The generation of the spec that the status describes, or -1 until the operator has seen the resource.
                  type: integer
                  format: int64
                clusterUID:
                  description: The uid of the RaftCluster that has admitted this user.
                  type: string
                userName:
                  description: The user's name in the cluster.
                  type: string
                metricsID:
                  description: The value of the label `user` in the members' metrics. It is an opaque id, or the user's name if the cluster's metrics show names.
                  type: string
                keyPrefix:
                  description: The prefix under which a root user finds the keys of this tenant. The tenant itself does not see the prefix.
                  type: string
                secretName:
                  description: The Secret with the credentials.
                  type: string
                generationSince:
                  description: The `validFrom` with which the present generation began. It is only set if the cluster has `spec.tls.client.otherSiteSecretName`.
                  type: string
                  format: date-time
                followsPrimary:
                  description: True while the cluster is a standby that takes this user's revocations from its primary.
                  type: boolean
                copiedPassword:
                  description: What a standby remembers so that `passwordSecretName` never brings back a password that its primary has revoked.
                  type: object
                  required: [state]
                  properties:
                    state:
                      description: At a standby, it is Absent until the primary has had this user, and then Following. After the promotion, it is Held while the password in the Secret is not used, and then Settled.
                      type: string
                      enum: [Absent, Following, Held, Settled]
                    copyID:
                      description: Identifies the last mirror that had copied the users when the password became Settled. Another mirror unsettles it.
                      type: string
                    knownID:
                      description: Identifies the last copied password that the Secret has also had.
                      type: string
                    heldID:
                      description: Identifies the password that is not used, without revealing it.
                      type: string
                    generation:
                      description: The last `spec.authentication.generation` that the primary has carried out.
                      type: integer
                      format: int32
                    validFrom:
                      description: The time of the copied revocation with which that generation began.
                      type: string
                      format: date-time
                fence:
                  description: Records that the tenant has moved to another cluster, so that the operator can close it again after a restore. It is removed when the fence is lifted.
                  type: object
                  required: [clusterID, attempt]
                  properties:
                    clusterID:
                      description: The id of the cluster in which the fence was last seen.
                      type: string
                    attempt:
                      description: How often the tenant had been closed or opened by then. A lower number shows that the cluster has gone back to older data.
                      type: integer
                      format: int64
                    mirror:
                      description: The mirror that has raised the fence, if the cluster reports it.
                      type: object
                      required: [name, mark, number, targetClusterID, targetKeyPrefix]
                      properties:
                        name:
                          description: The name of the mirror.
                          type: string
                        mark:
                          description: The number by which the mirror recognizes its own fences.
                          type: integer
                          format: int64
                        number:
                          description: Tells this fence from the mirror's earlier ones.
                          type: integer
                          format: int64
                        targetClusterID:
                          description: The cluster to which the tenant has moved, as in the headers of etcd's responses, or 0 if it is unknown.
                          type: integer
                          format: int64
                        targetKeyPrefix:
                          description: The key prefix of the tenant in that cluster. It is empty if the tenant has moved to a whole cluster.
                          type: string
                hasDerivedPassword:
                  description: True if a release before 0.6.0 has derived the password from the admin token. Raise `spec.authentication.generation` to get a random one.
                  type: boolean
                rotationID:
                  description: The id of the cluster's latest rotation of credentials that has reached the Secret.
                  type: string
                certificateExpiresAt:
                  description: When the certificate in the Secret expires.
                  type: string
                  format: date-time
                storedBytes:
                  description: Bytes that the tenant stores, including history. The field is updated once the size has changed by more than 5% of the reported value, or by more than 1% of the storage limit.
                  type: integer
                  format: int64
                limits:
                  description: The limits in force, after the cluster's `spec.auth.defaultLimits`, `spec.auth.maxLimits` and `spec.auth.tenants` have been applied.
                  type: object
                  properties:
                    storage:
                      description: The most bytes that the tenant may store, including history.
                      type: string
                    watches:
                      description: The maximum number of open watches on each member.
                      type: integer
                      format: int32
                    callsPerSecond:
                      description: The maximum number of calls per second on each member.
                      type: integer
                      format: int32
                credentials:
                  description: Which credentials are valid.
                  type: object
                  required: [generation, validFrom]
                  properties:
                    generation:
                      description: The value of `spec.authentication.generation` for which the current credentials were issued.
                      type: integer
                      format: int32
                    validFrom:
                      description: The time from which the user's certificates are accepted. A certificate whose validity begins before this time is revoked.
                      type: string
                      format: date-time
                conditions:
                  description: The condition Ready. `kubectl wait --for=condition=Ready` waits until the credentials in the Secret work.
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type:
                        description: The type of the condition, which is always Ready.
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
                      observedGeneration:
                        description: The generation of the spec that the condition describes.
                        type: integer
                        format: int64
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
