# The CRD of RaftCluster. scripts/gen-definition.mjs generates from it: crds/, the schema
# and types in src/gen/, and docs/reference/raftcluster.md.
#
# `admissionRules` are about values without a type, which the API server does not show to the rules
# of a CRD. They become a policy beside it, in crds/ too. That policy may be missing, so the
# operator checks these rules too, before it writes the StatefulSet.
#
# The first YAML document of this file is only used by this repository:
#   phrases   expressions that several rules share; each is inserted into the rules that call it
#   metadata  the checks that Kubernetes makes of any resource's metadata, for `raftctl local`
#
# Values that a StatefulSet would refuse are refused here already. These rules begin with
# `unchanged()`, so that a resource which was stored with such a value can still be corrected and
# deleted, and still gets its status. Do not add a `pattern`, or a rule without
# `unchanged()`, to a field that accepted more values before: stored resources could then not be
# written any more.
phrases:
  # `oldSelf` is an optional value, or the value itself where the API server's feature gate
  # CRDValidationRatcheting is off. dyn() lets both be written.
  unchanged(): (self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])
  dnsName($name): $name.size() <= 253 && $name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
  # At most 63 characters after a DNS name of at most 253 and a slash.
  labelKey($key): $key.size() <= 317 && $key.indexOf('/') <= 253 && $key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')
  # At most 63 characters; [^\W_] is a letter or digit. The pattern is kept short,
  # because the estimated cost of a rule grows with the length of its pattern.
  labelValue($value): $value.size() <= 63 && $value.matches('^([^\\W_]([-.\\w]*[^\\W_])?)?$')
  isSet($list): (has($list) && $list.size() > 0)
  # Five fields with any white space around them, or one of the abbreviations that a CronJob knows.
  isSchedule($text): $text.matches('^([^ ]+( [^ ]+){4}|\\s*\\S+(\\s+\\S+){4}\\s*|@(hourly|daily|midnight|weekly|monthly|yearly|annually|every [^ ]+))$')
  # Resources of a container, by name.
  isNumberOrText($value): (type($value) == int || type($value) == double || type($value) == string)
  isVendors($name): ($name.contains('/') && !$name.contains('kubernetes.io/'))
  resourceName($name): >-
    $name in ['cpu', 'memory', 'ephemeral-storage'] || ($name.startsWith('hugepages-') && isQuantity($name.substring(10)) && quantity($name.substring(10)).isGreaterThan(quantity('0')))
    || ($name.contains('/') && labelKey($name) && !(isVendors($name) && $name.startsWith('requests.')))
  resourcesOf($map, $prefix): (has($map) && $map.exists(name, name.startsWith($prefix)))
  # Selectors of pods and namespaces.
  selectorLabels($selector): >-
    (!has($selector.matchLabels) || $selector.matchLabels.all(name, labelKey(name) && labelValue($selector.matchLabels[name])))
    && (!has($selector.matchExpressions) || $selector.matchExpressions.all(e, labelKey(e.key) && (!has(e.values) || e.values.all(v, labelValue(v)))))
  selectorOperators($selector): >-
    !has($selector.matchExpressions) || $selector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == isSet(e.values))
  podTermLabels($term): >-
    labelKey($term.topologyKey) && (!has($term.labelSelector) || selectorLabels($term.labelSelector))
    && (!has($term.namespaceSelector) || selectorLabels($term.namespaceSelector))
  podTermOperators($term): >-
    (!has($term.labelSelector) || selectorOperators($term.labelSelector))
    && (!has($term.namespaceSelector) || selectorOperators($term.namespaceSelector))
  podTermNamespaces($term): >-
    !has($term.namespaces) || $term.namespaces.all(n, n.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$'))
  # Terms that select Kubernetes nodes.
  nodeTermKeys($term): >-
    !has($term.matchExpressions) || $term.matchExpressions.all(e, labelKey(e.key))
  nodeTermOperators($term): >-
    !has($term.matchExpressions) || $term.matchExpressions.all(e, e.operator in ['In', 'NotIn'] ? isSet(e.values)
    : e.operator in ['Gt', 'Lt'] ? has(e.values) && e.values.size() == 1 : !isSet(e.values))
  nodeTermFields($term): >-
    !has($term.matchFields) || $term.matchFields.all(f, f.key == 'metadata.name' && f.operator in ['In', 'NotIn']
    && has(f.values) && f.values.size() == 1 && dnsName(f.values[0]))
metadata:
  type: object
  required: [name]
  properties:
    name:
      type: string
    namespace:
      type: string
      default: default
      x-kubernetes-validations:
        - rule: self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')
          message: "metadata.namespace must hold at most 63 lower-case letters, digits and inner dashes"
    labels:
      type: object
      additionalProperties: { type: string }
      x-kubernetes-validations:
        - rule: self.all(key, labelKey(key))
          message: &labelKeys "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted"
        - rule: self.all(key, labelValue(self[key]))
          message: &labelValues "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends"
    annotations:
      type: object
      additionalProperties: { type: string }
      x-kubernetes-validations:
        - rule: self.all(key, labelKey(key.lowerAscii()))
          message: *labelKeys
        - rule: self.map(key, bytes(key).size() + bytes(self[key]).size()).sum() <= 262144
          message: "must have at most 262144 bytes in all"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: raftclusters.raft.crabmq.io
  annotations:
    # Deleting the CRD deletes every cluster: `helm uninstall` leaves it alone.
    helm.sh/resource-policy: keep
    # Argo CD and Flux would still prune a CRD that has only Helm's annotation.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: raft.crabmq.io
  scope: Namespaced
  names:
    kind: RaftCluster
    listKind: RaftClusterList
    plural: raftclusters
    singular: raftcluster
    shortNames: [raft]
    categories: [all]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the cluster runs as specified and accepts writes, unless a mirror has closed it.
        - name: Desired
          type: integer
          jsonPath: .spec.replicas
          description: Members that the spec asks for.
        - name: Voters
          type: integer
          jsonPath: .status.quorum.voters
          description: Voting members in the committed configuration.
        - name: Pods
          type: integer
          jsonPath: .status.readyReplicas
          description: Pods that serve clients.
        - name: Leader
          type: string
          jsonPath: .status.leader.podName
        - name: Available
          type: string
          jsonPath: .status.conditions[?(@.type=="Available")].status
          description: Whether a quorum of members is available to accept writes.
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Disk
          type: string
          jsonPath: .status.storage.fullest
          description: How full the fullest volume is.
        - name: Backup
          type: date
          jsonPath: .status.backup.recoverableUntil
          description: The age of the newest state that can be restored.
        - name: Rollout
          type: string
          jsonPath: .status.rollout.phase
          description: How far the last change of the pod template has come.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Reason
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Operation
          type: string
          priority: 1
          jsonPath: .status.operation.type
          description: The membership change in progress.
        - name: Tolerance
          type: integer
          priority: 1
          jsonPath: .status.quorum.faultTolerance
          description: Members that may fail while the cluster stays available.
        - name: Machine-Tolerance
          type: integer
          priority: 1
          jsonPath: .status.quorum.machineFaultTolerance
          description: Kubernetes nodes that may fail while the cluster stays available.
        - name: Image
          type: string
          priority: 1
          jsonPath: .status.image
        - name: Cluster-ID
          type: string
          priority: 1
          jsonPath: .status.clusterID
      schema:
        openAPIV3Schema:
          description: A Raft cluster. Each member is a pod with its own volume. Any etcd v3 client can connect to the Service `<name>-client` on port 2379.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40
              message: "metadata.name must have at most 40 characters: names of pods and labels are made from it"
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: "metadata.name must start with a letter and hold only lower-case letters, digits and inner dashes (RFC 1035): names of Services are made from it"
          properties:
            apiVersion:
              description: raft.crabmq.io/v1alpha1.
              type: string
            kind:
              description: RaftCluster.
              type: string
            metadata:
              type: object
            spec:
              description: The desired state of the cluster.
              type: object
              x-kubernetes-validations:
                - rule: "!has(self.tls) || !has(self.tls.client) || !has(self.tls.client.certificates) || self.tls.client.certificates == 'None' || has(self.tls.client.authoritySecretName) || has(self.auth)"
                  message: "spec.tls.client.certificates needs spec.tls.client.authoritySecretName, the CAs that sign the certificates of clients, or spec.auth, which creates one"
                  fieldPath: .tls
                - rule: "!has(self.bootstrap) || !has(self.bootstrap.ifBackupsExist) || self.bootstrap.ifBackupsExist != 'Restore' || has(self.backup)"
                  message: "spec.bootstrap.ifBackupsExist is Restore, which needs spec.backup, because the backups are looked for in its destination"
                  fieldPath: .bootstrap
              properties:
                replicas:
                  description: Number of members, from 1 to 9, or 0 to suspend the cluster as `spec.suspend` does. Members are added or removed one at a time while the cluster serves. An even number tolerates no more failures than the odd number below it; the condition EvenSize reports this.
                  type: integer
                  format: int32
                  default: 3
                  x-kubernetes-validations:
                    - rule: self >= 0 && self <= 9
                      message: "spec.replicas must be from 1 to 9, or 0 to suspend the cluster"
                image:
                  description: The image of the members. If unset, status.image is used, or the operator's default for a new cluster.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches('^[^\\s]+$')
                      message: "spec.image must be an image reference without white space; leave it out for the operator's default"
                rollout:
                  description: How a new image, or any other change that replaces the pods, is tested. A change of these fields restarts nothing.
                  type: object
                  properties:
                    canarySeconds:
                      description: How long the first member with a new pod template must run, from the moment when it leads, before the others follow. If unset, the operator's default applies, which is normally 120. With 0, a change waits neither for a canary nor for other clusters, and is never taken back.
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 3600
                maxFormatVersion:
                  description: The highest disk format that the cluster may begin to use, so that it can still be downgraded. A request that needs a newer one is refused. A value below 19 counts as 19, because every format up to that one is always usable. The condition FormatLimited reports whether the cluster is within the limit. A change restarts nothing.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1000
                maxRulesVersion:
                  description: The highest version of a custom state machine that the cluster may switch to, so that the earlier image can still be put back. It cannot undo a switch, and a change restarts nothing. The key-value store and members of release 0.7.0 ignore it.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 999999999
                imagePullPolicy:
                  description: When the image is pulled, as for any container.
                  type: string
                  enum: [Always, IfNotPresent, Never]
                  default: IfNotPresent
                imagePullSecrets:
                  description: Secrets of the same namespace that hold registry credentials.
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name:
                        description: The name of the Secret.
                        type: string
                        minLength: 1
                        maxLength: 253
                storage:
                  description: The volume of each member.
                  type: object
                  # The default is written out, because the rules below are checked on it before
                  # the nested defaults are filled in.
                  default:
                    size: 10Gi
                    retentionPolicy: { whenDeleted: Retain, whenScaled: Delete }
                  x-kubernetes-validations:
                    - rule: "!has(self.growUpTo) || !isQuantity(self.growUpTo) || !isQuantity(self.size) || !quantity(self.growUpTo).isLessThan(quantity(self.size))"
                      message: "spec.storage.growUpTo must be at least spec.storage.size"
                    - rule: "!has(self.growUpTo) || !has(self.resizePolicy) || self.resizePolicy != 'Replace'"
                      message: "spec.storage.growUpTo needs volumes that can be expanded: remove it, or remove resizePolicy Replace"
                  properties:
                    size:
                      description: The size of each volume, such as 10Gi. If you raise it, the volumes of a running cluster grow, as `resizePolicy` says. They never shrink.
                      type: string
                      maxLength: 32
                      default: 10Gi
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))
                          message: "spec.storage.size must be a positive quantity, such as 10Gi"
                    growUpTo:
                      description: Lets the operator enlarge the volumes by half whenever they are 65 % full, up to this size, such as 100Gi. Their StorageClass must allow expansion. The spec does not change, and `status.storage.grownTo` has the size that they have reached. If unset, volumes grow only when you raise `size`.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))
                          message: "spec.storage.growUpTo must be a positive quantity, such as 100Gi"
                    resizePolicy:
                      description: How volumes reach a larger `size`. With Expand, or if unset, the storage driver expands them, which their StorageClass must allow. With Replace, the operator moves the members to new volumes, one at a time.
                      type: string
                      enum: [Expand, Replace]
                    storageClassName:
                      description: The StorageClass of the volumes. If unset, new volumes get the default StorageClass. If you change it to another class, the operator moves the members to volumes of that class, one at a time.
                      type: string
                      maxLength: 253
                      minLength: 1
                      x-kubernetes-validations: &dnsName
                        - rule: unchanged() || dnsName(self)
                          message: "must be a DNS name: lower-case letters, digits, '-' and '.', with a letter or digit at both ends"
                    retentionPolicy:
                      description: What happens to the volume of a member that is permanently removed.
                      type: object
                      default: {}
                      properties:
                        whenDeleted:
                          description: Whether the volumes, the CAs and the admin token are kept or deleted when the RaftCluster is deleted. A cluster of the same name that is created later adopts what was retained.
                          type: string
                          enum: [Retain, Delete]
                          default: Retain
                        whenScaled:
                          description: Whether a volume is kept or deleted when its member is removed by scaling in, or replaced automatically. In a local cluster, the default is Retain. With Retain, the operator replaces no member by itself, except a damaged member of a local cluster, whose folder it renames.
                          type: string
                          enum: [Retain, Delete]
                          default: Delete
                resources:
                  description: Requests and limits of each member's container. A member sizes its caches by limits.memory.
                  type: object
                  default:
                    requests: { cpu: 100m, memory: 256Mi }
                    limits: { memory: 1Gi }
                  admissionRules:
                    - rule: "!has(self.limits) || !('memory' in self.limits) || quantity(string(self.limits['memory'])).compareTo(quantity('256Mi')) >= 0"
                      message: "spec.resources.limits.memory must be at least 256Mi"
                    - rule: "!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)"
                      message: "spec.resources.requests must not be above spec.resources.limits"
                    - rule: "!has(self.requests) || self.requests.all(name, !(isVendors(name) || name.startsWith('hugepages-')) || (has(self.limits) && name in self.limits && quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) == 0))"
                      message: "spec.resources.requests must have what spec.resources.limits has, of huge pages and of a vendor's resources"
                    - rule: "!(resourcesOf(self.requests, 'hugepages-') || resourcesOf(self.limits, 'hugepages-')) || resourcesOf(self.requests, 'cpu') || resourcesOf(self.requests, 'memory') || resourcesOf(self.limits, 'cpu') || resourcesOf(self.limits, 'memory')"
                      message: "spec.resources must have cpu or memory where it has huge pages"
                  properties:
                    requests:
                      description: What the scheduler reserves for the container, by name of the resource.
                      type: object
                      maxProperties: 8
                      admissionRules: &resources
                        - rule: self.all(name, isNumberOrText(self[name]) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)
                          message: "must have quantities of at least 0, such as 100m, 0.5 or 256Mi"
                        - rule: self.all(name, resourceName(name))
                          message: "must have no such resource: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor's, such as example.com/device, are known"
                        - rule: self.all(name, !isVendors(name) || quantity(string(self[name])).isInteger())
                          message: "must have a whole number of a vendor's resource"
                        - rule: self.all(name, !name.startsWith('hugepages-') || !isQuantity(name.substring(10)) || quantity(string(self[name])).isInteger() && quantity(string(self[name])).asInteger() % quantity(name.substring(10)).asInteger() == 0)
                          message: "must have a whole number of huge pages"
                      additionalProperties: &quantity
                        description: A quantity, such as 100m, 0.5 or 256Mi.
                        # The value has no type, because no type of a CRD accepts both 0.5 and 500m.
                        x-kubernetes-preserve-unknown-fields: true
                        maxLength: 32
                        pattern: ^[+]?([0-9]+|[0-9]+[.][0-9]*|[.][0-9]+)(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]+)?$
                    limits:
                      description: The most that the container may use, by name of the resource.
                      type: object
                      maxProperties: 8
                      admissionRules: *resources
                      additionalProperties: *quantity
                podTemplate:
                  description: Additions to the members' pods. A change replaces the pods one at a time. For the pods of backups and mirrors, see `spec.auxiliaryPods`.
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations of the pods.
                      type: object
                      properties:
                        labels: &podLabels
                          description: Labels in addition to the operator's own.
                          type: object
                          maxProperties: 32
                          additionalProperties:
                            description: A label value, at most 63 letters, digits, '-', '_' and '.' with a letter or digit at both ends.
                            type: string
                            maxLength: 63
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          x-kubernetes-validations:
                            - &reserved
                              rule: self.all(key, !key.startsWith('raft.crabmq.io/'))
                              message: "must have no such key: keys under raft.crabmq.io/ are the operator's own"
                            - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted"
                            - rule: unchanged() || self.all(key, !key.contains('/') || dnsName(key.substring(0, key.indexOf('/'))))
                              message: &prefix "must have no such key: what is before '/' must be a DNS name, of lower-case letters, digits, '-' and '.'"
                        annotations: &podAnnotations
                          description: Annotations in addition to the operator's own.
                          type: object
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            maxLength: 8192
                          x-kubernetes-validations:
                            - *reserved
                            - rule: self.all(key, key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted"
                            - rule: unchanged() || self.all(key, !key.contains('/') || dnsName(key.substring(0, key.indexOf('/')).lowerAscii()))
                              message: *prefix
                            - rule: unchanged() || self.map(key, bytes(key).size() + bytes(self[key]).size()).sum() <= 262000
                              message: "must have at most 262000 bytes in all"
                            - rule: unchanged() || !('kubernetes.io/config.mirror' in self)
                              message: "must have no kubernetes.io/config.mirror: a kubelet sets it"
                            - rule: unchanged() || !('controller.kubernetes.io/pod-deletion-cost' in self) || self['controller.kubernetes.io/pod-deletion-cost'].matches('^(0|-?[0-9]{1,9}|-?[12][0-9]{9})$')
                              message: "must have a whole number as controller.kubernetes.io/pod-deletion-cost"
                            - rule: unchanged() || self.all(key, !key.startsWith('container.apparmor.security.beta.kubernetes.io/') || (key.endsWith('/node') && self[key].matches('^(|unconfined|runtime/default|localhost/.*)$')))
                              message: "must name, under container.apparmor.security.beta.kubernetes.io/, the container node and runtime/default, unconfined or localhost/PROFILE"
                            - rule: unchanged() || self.all(key, key != 'seccomp.security.alpha.kubernetes.io/pod' || self[key] in ['runtime/default', 'docker/default'])
                              message: "must have runtime/default as seccomp.security.alpha.kubernetes.io/pod, as the pods have"
                    spec:
                      description: Where the pods run. Each field has the same meaning as in a pod.
                      type: object
                      properties:
                        nodeSelector:
                          description: Labels that a Kubernetes node must have.
                          type: object
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-validations:
                            - rule: unchanged() || self.all(key, labelKey(key))
                              message: &labelKeys "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted"
                            - rule: unchanged() || self.all(key, labelValue(self[key]))
                              message: &labelValues "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends"
                        priorityClassName:
                          description: The name of a PriorityClass.
                          type: string
                          minLength: 1
                          maxLength: 253
                          x-kubernetes-validations: *dnsName
                        securityContext:
                          description: >-
                            The user and groups that the pods run as. The default for all of them is 65532. With `{}`, the
                            platform chooses all of them, as OpenShift does.
                          type: object
                          properties:
                            runAsUser:
                              description: The user id. If unset, the image's user id is used, or the id that the platform assigns.
                              type: integer
                              format: int64
                              minimum: 1
                              maximum: 2147483647
                            runAsGroup:
                              description: The group id. If unset, the same number as runAsUser.
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 2147483647
                            fsGroup:
                              description: The group that owns the files of the volumes. If unset, the same number as runAsGroup.
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 2147483647
                        tolerations:
                          description: Taints that the pods tolerate.
                          type: array
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                            - rule: unchanged() || self.all(t, !has(t.key) || t.key == '' || labelKey(t.key))
                              message: "must have a key of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted"
                            - rule: unchanged() || self.all(t, (has(t.key) && t.key != '') || (has(t.operator) && t.operator == 'Exists'))
                              message: "must have the operator Exists where no key is set"
                            - rule: unchanged() || self.all(t, !has(t.tolerationSeconds) || (has(t.effect) && t.effect == 'NoExecute'))
                              message: "must have the effect NoExecute where tolerationSeconds is set"
                            - rule: unchanged() || self.all(t, !has(t.operator) || t.operator != 'Exists' || !has(t.value) || t.value == '')
                              message: "must have no value where the operator is Exists"
                            - rule: unchanged() || self.all(t, !has(t.value) || (has(t.operator) && t.operator == 'Exists') || labelValue(t.value))
                              message: "must have a value of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends"
                          items:
                            type: object
                            properties:
                              key:
                                description: The key of the taint. If unset, the operator must be Exists, and every taint is tolerated.
                                type: string
                                maxLength: 316
                              operator:
                                description: Exists or Equal. Equal also compares the value, and is the default.
                                type: string
                                enum: [Exists, Equal, ""]
                              value:
                                description: The value of the taint.
                                type: string
                                maxLength: 63
                              effect:
                                description: The effect of the taint. If unset, every effect.
                                type: string
                                enum: [NoSchedule, PreferNoSchedule, NoExecute, ""]
                              tolerationSeconds:
                                description: How many seconds a pod stays on a Kubernetes node after it got a taint with the effect NoExecute. If unset, forever.
                                type: integer
                                format: int64
                        topologySpreadConstraints:
                          description: Constraints for spreading the members. They replace the default constraint, which prefers different zones but does not require them (`ScheduleAnyway`). A constraint without a `labelSelector` counts the cluster's own pods.
                          type: array
                          maxItems: 8
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                            - rule: unchanged() || self.all(c, self.exists_one(d, c.topologyKey == d.topologyKey && c.whenUnsatisfiable == d.whenUnsatisfiable))
                              message: "must have no two constraints with one topologyKey and one whenUnsatisfiable"
                            - rule: unchanged() || self.all(c, !has(c.minDomains) || c.whenUnsatisfiable == 'DoNotSchedule')
                              message: "must have whenUnsatisfiable DoNotSchedule where minDomains is set"
                            - rule: unchanged() || self.all(c, !has(c.matchLabelKeys) || has(c.labelSelector) || c.matchLabelKeys.all(key, key != 'raft.crabmq.io/cluster'))
                              message: "must have a labelSelector where matchLabelKeys has raft.crabmq.io/cluster, because the default selector uses that label"
                            - rule: unchanged() || self.all(c, !has(c.matchLabelKeys) || c.matchLabelKeys.all(key, labelKey(key)))
                              message: "must have matchLabelKeys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted"
                            - rule: >-
                                unchanged() || self.all(c, !has(c.matchLabelKeys) || !has(c.labelSelector) || c.matchLabelKeys.all(key,
                                !(has(c.labelSelector.matchLabels) && key in c.labelSelector.matchLabels)
                                && !(has(c.labelSelector.matchExpressions) && c.labelSelector.matchExpressions.exists(e, e.key == key))))
                              message: "must have no key in both matchLabelKeys and labelSelector"
                            - rule: unchanged() || self.all(c, !has(c.labelSelector) || selectorLabels(c.labelSelector))
                              message: &selectorLabels "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends"
                            - rule: unchanged() || self.all(c, !has(c.labelSelector) || selectorOperators(c.labelSelector))
                              message: &selectorOperators "must have values with the operators In and NotIn, and none with Exists and DoesNotExist"
                          items:
                            type: object
                            required: [maxSkew, topologyKey, whenUnsatisfiable]
                            properties:
                              maxSkew:
                                description: How many more pods one domain may have than another.
                                type: integer
                                format: int32
                                minimum: 1
                              topologyKey:
                                description: The label of Kubernetes nodes whose values are the domains, such as topology.kubernetes.io/zone.
                                type: string
                                minLength: 1
                                maxLength: 316
                              whenUnsatisfiable:
                                description: What happens to a pod that would violate the constraint.
                                type: string
                                enum: [DoNotSchedule, ScheduleAnyway]
                              minDomains:
                                description: Minimum number of domains. With fewer, pods are spread as if there were another domain without pods.
                                type: integer
                                format: int32
                                minimum: 1
                              nodeAffinityPolicy:
                                description: Whether Kubernetes nodes that the pod's affinity rules out count as domains.
                                type: string
                                enum: [Honor, Ignore]
                              nodeTaintsPolicy:
                                description: Whether Kubernetes nodes with taints that the pod does not tolerate count as domains.
                                type: string
                                enum: [Honor, Ignore]
                              matchLabelKeys:
                                description: Keys of labels. Only pods with the same values as the new pod are counted.
                                type: array
                                maxItems: 8
                                x-kubernetes-list-type: atomic
                                items: { type: string, maxLength: 317 }
                              labelSelector: &labelSelector
                                description: Selects pods by their labels.
                                type: object
                                x-kubernetes-map-type: atomic
                                properties: &selectorFields
                                  matchLabels:
                                    description: Labels that a selected object has.
                                    type: object
                                    maxProperties: 32
                                    additionalProperties: { type: string, maxLength: 63 }
                                  matchExpressions:
                                    description: Conditions that a selected object must all meet.
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    items:
                                      type: object
                                      required: [key, operator]
                                      properties:
                                        key:
                                          description: The key of the label.
                                          type: string
                                          maxLength: 317
                                        operator:
                                          description: How the label is compared with the values.
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                        values:
                                          description: Values for In and NotIn.
                                          type: array
                                          maxItems: 64
                                          x-kubernetes-list-type: atomic
                                          items: { type: string, maxLength: 63 }
                        affinity:
                          description: The affinity of the members' pods. It replaces the default anti-affinity, which prefers a different Kubernetes node for each member but does not require it. A term of `podAntiAffinity` without a `labelSelector` selects the cluster's own pods.
                          type: object
                          properties:
                            nodeAffinity:
                              description: Kubernetes nodes that the pods must or should run on.
                              type: object
                              properties:
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: A pod is scheduled only where this is met.
                                  type: object
                                  required: [nodeSelectorTerms]
                                  x-kubernetes-map-type: atomic
                                  x-kubernetes-validations:
                                    - rule: unchanged() || self.nodeSelectorTerms.size() > 0
                                      message: "must have at least one term in nodeSelectorTerms"
                                    - rule: unchanged() || self.nodeSelectorTerms.all(t, nodeTermKeys(t))
                                      message: &nodeKeys "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted"
                                    - rule: unchanged() || self.nodeSelectorTerms.all(t, nodeTermOperators(t))
                                      message: &nodeOperators "must have values with In and NotIn, one with Gt and Lt, and none with Exists and DoesNotExist"
                                    - rule: unchanged() || self.nodeSelectorTerms.all(t, !has(t.matchExpressions) || t.matchExpressions.all(e, !has(e.values) || e.values.all(v, labelValue(v))))
                                      message: "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends"
                                    - rule: unchanged() || self.nodeSelectorTerms.all(t, nodeTermFields(t))
                                      message: &nodeFields "must have, in matchFields, the key metadata.name, the operator In or NotIn, and the name of one Kubernetes node"
                                  properties:
                                    nodeSelectorTerms:
                                      description: A Kubernetes node is selected if it meets one of the terms.
                                      type: array
                                      maxItems: 16
                                      x-kubernetes-list-type: atomic
                                      items: &nodeSelectorTerm
                                        description: Selects Kubernetes nodes.
                                        type: object
                                        x-kubernetes-map-type: atomic
                                        properties:
                                          matchExpressions:
                                            description: Conditions on the Kubernetes node's labels, all of which it must meet.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              type: object
                                              required: [key, operator]
                                              properties:
                                                key:
                                                  description: The key of the label.
                                                  type: string
                                                  maxLength: 317
                                                operator:
                                                  description: How the label is compared with the values. Gt and Lt compare whole numbers.
                                                  type: string
                                                  enum: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
                                                values:
                                                  description: At least one value for In and NotIn, exactly one for Gt and Lt.
                                                  type: array
                                                  maxItems: 128
                                                  x-kubernetes-list-type: atomic
                                                  items: { type: string, maxLength: 100 }
                                          matchFields:
                                            description: Conditions on the Kubernetes node's fields, all of which it must meet.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              type: object
                                              required: [key, operator]
                                              properties:
                                                key:
                                                  description: The name of the field, metadata.name.
                                                  type: string
                                                  maxLength: 317
                                                operator:
                                                  description: In or NotIn.
                                                  type: string
                                                  enum: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
                                                values:
                                                  description: The name of one Kubernetes node.
                                                  type: array
                                                  maxItems: 128
                                                  x-kubernetes-list-type: atomic
                                                  items: { type: string, maxLength: 253 }
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The Kubernetes nodes with the highest total weight of the terms that they meet are preferred.
                                  type: array
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  x-kubernetes-validations:
                                    - rule: unchanged() || self.all(p, nodeTermKeys(p.preference))
                                      message: *nodeKeys
                                    - rule: unchanged() || self.all(p, nodeTermOperators(p.preference))
                                      message: *nodeOperators
                                    - rule: unchanged() || self.all(p, nodeTermFields(p.preference))
                                      message: *nodeFields
                                  items:
                                    type: object
                                    required: [preference, weight]
                                    properties:
                                      preference: *nodeSelectorTerm
                                      weight: &weight
                                        description: The weight of this term, compared with the others.
                                        type: integer
                                        format: int32
                                        minimum: 1
                                        maximum: 100
                            podAffinity: &podAffinity
                              description: Pods that the members must or should run near, or away from.
                              type: object
                              properties:
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: A pod is scheduled only where all of these are met.
                                  type: array
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  x-kubernetes-validations:
                                    - rule: unchanged() || self.all(t, podTermLabels(t))
                                      message: *selectorLabels
                                    - rule: unchanged() || self.all(t, podTermOperators(t))
                                      message: *selectorOperators
                                    - rule: unchanged() || self.all(t, podTermNamespaces(t))
                                      message: &namespaces "must have names of namespaces: at most 63 lower-case letters, digits and inner dashes"
                                  items: &podAffinityTerm
                                    description: Selects other pods, and defines which Kubernetes nodes count as near to those pods.
                                    type: object
                                    required: [topologyKey]
                                    properties:
                                      topologyKey:
                                        description: A label of Kubernetes nodes, such as kubernetes.io/hostname. Kubernetes nodes with the same value count as near to each other.
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                      labelSelector: *labelSelector
                                      namespaceSelector: *labelSelector
                                      namespaces:
                                        description: Namespaces of the other pods. If namespaceSelector is unset too, it is the cluster's own namespace.
                                        type: array
                                        maxItems: 64
                                        x-kubernetes-list-type: atomic
                                        items: { type: string, maxLength: 253 }
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The Kubernetes nodes with the highest total weight of the terms that they meet are preferred.
                                  type: array
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  x-kubernetes-validations:
                                    - rule: unchanged() || self.all(p, podTermLabels(p.podAffinityTerm))
                                      message: *selectorLabels
                                    - rule: unchanged() || self.all(p, podTermOperators(p.podAffinityTerm))
                                      message: *selectorOperators
                                    - rule: unchanged() || self.all(p, podTermNamespaces(p.podAffinityTerm))
                                      message: *namespaces
                                  items:
                                    type: object
                                    required: [podAffinityTerm, weight]
                                    properties:
                                      podAffinityTerm: *podAffinityTerm
                                      weight: *weight
                            podAntiAffinity: *podAffinity
                auxiliaryPods:
                  description: Settings for the pods of backups, restores, trial restores, the continuous backup and the mirrors into this cluster. A change restarts no member, but replaces the pods of the continuous backup and of mirrors. Backups that have started keep their settings.
                  type: object
                  x-kubernetes-validations:
                    - rule: "!has(self.labels) || ['name', 'instance', 'component', 'managed-by'].all(key, !(('app.kubernetes.io/' + key) in self.labels))"
                      message: "spec.auxiliaryPods.labels must not set app.kubernetes.io/name, instance, component or managed-by: the operator selects the pods by them"
                  properties:
                    labels: *podLabels
                    annotations: *podAnnotations
                    env:
                      description: Additional environment variables of the pods that use a bucket, as in a container, such as HTTPS_PROXY and NO_PROXY. A variable that the operator sets from another field keeps the operator's value.
                      type: array
                      maxItems: 100
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      x-kubernetes-validations:
                        - rule: self.all(one, !one.name.startsWith('RAFT_'))
                          message: "spec.auxiliaryPods.env cannot have a name that begins with RAFT_: these names are reserved"
                        - rule: self.all(one, !has(one.value) || !has(one.valueFrom))
                          message: "spec.auxiliaryPods.env must have value or valueFrom for a variable, not both"
                      items: &variable
                        type: object
                        required: [name]
                        properties:
                          name:
                            description: The name of the variable.
                            type: string
                            minLength: 1
                            maxLength: 253
                          value:
                            description: The value of the variable.
                            type: string
                            maxLength: 32768
                          valueFrom:
                            description: The source of the variable's value. Set either secretKeyRef or configMapKeyRef.
                            type: object
                            maxProperties: 1
                            properties:
                              secretKeyRef: &keyRef
                                description: A key of a Secret or ConfigMap in the cluster's namespace.
                                type: object
                                required: [name, key]
                                properties:
                                  name:
                                    description: The name of the Secret or ConfigMap.
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                  key:
                                    description: The key in the data of the Secret or ConfigMap.
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                  optional:
                                    description: Whether pods may start if the object or its key does not exist.
                                    type: boolean
                              configMapKeyRef: *keyRef
                    resources:
                      description: Requests and limits of cpu, memory and ephemeral-storage. Each value replaces the operator's default for that resource, and the other defaults stay. The values in a RaftMirror's own `spec.resources` take precedence.
                      type: object
                      admissionRules:
                        - rule: "!has(self.limits) || !('memory' in self.limits) || quantity(string(self.limits['memory'])).compareTo(quantity('256Mi')) >= 0"
                          message: "spec.auxiliaryPods.resources.limits.memory must be at least 256Mi"
                        - rule: "!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)"
                          message: "spec.auxiliaryPods.resources.requests must not be above spec.auxiliaryPods.resources.limits"
                      properties:
                        requests:
                          description: What the scheduler reserves for the container, by name of the resource.
                          type: object
                          maxProperties: 3
                          admissionRules: &auxiliaryResources
                            - rule: self.all(name, isNumberOrText(self[name]) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)
                              message: "must have quantities of at least 0, such as 100m, 0.5 or 256Mi"
                            - rule: self.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])
                              message: "must have only cpu, memory and ephemeral-storage"
                          additionalProperties: *quantity
                        limits:
                          description: The most that the container may use, by name of the resource.
                          type: object
                          maxProperties: 3
                          admissionRules: *auxiliaryResources
                          additionalProperties: *quantity
                raft:
                  description: Timing of heartbeats and elections. A change replaces the pods one at a time.
                  type: object
                  default: { tickMs: 100, electionTicks: 10, heartbeatTicks: 1 }
                  x-kubernetes-validations:
                    - rule: self.electionTicks >= 5 * self.heartbeatTicks
                      message: "spec.raft.electionTicks must be at least 5 times spec.raft.heartbeatTicks: otherwise one late heartbeat triggers an election"
                  properties:
                    tickMs:
                      description: Length of a tick in milliseconds.
                      type: integer
                      format: int32
                      minimum: 10
                      maximum: 10000
                      default: 100
                    electionTicks:
                      description: Ticks without a leader after which a member starts an election.
                      type: integer
                      format: int32
                      minimum: 5
                      maximum: 1000
                      default: 10
                    heartbeatTicks:
                      description: Ticks between two heartbeats of the leader.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 200
                      default: 1
                membership:
                  description: How members are added and replaced.
                  type: object
                  default: {}
                  properties:
                    promotionMaxLagEntries:
                      description: A new member gets its vote once it lacks at most this number of log entries.
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 1000
                      default: 1000
                    joinTimeoutSeconds:
                      description: If a new member is unreachable once this many seconds have passed since its addition began, the addition is undone. ScaleBlocked then has the reason JoinTimeout, and the addition is tried again later or when the spec changes. A cluster that needs the member to reach three voters keeps waiting for it instead. A member that responds never times out, however long its snapshot transfer takes.
                      type: integer
                      format: int32
                      minimum: 60
                      maximum: 86400
                      default: 600
                    autoReplace:
                      description: When the operator replaces a failed member by itself, which deletes that member's volume. It needs at least three voters, of which all others are healthy and pass a scrub. It replaces none while the cluster is paused or `spec.storage.retentionPolicy.whenScaled` is Retain. A change restarts nothing.
                      type: object
                      properties:
                        failingDisks:
                          description: If true, a member is replaced once it has restarted three times and its last exit was caused by an I/O error. A full volume does not count. If the new member's disk fails too within a day, the operator stops and reports it.
                          type: boolean
                        unreachableAfterSeconds:
                          description: A member is replaced once neither the operator nor the leader has reached it for this many seconds. A member whose process keeps exiting does not count. If unset, an unreachable member is never replaced.
                          type: integer
                          format: int32
                          minimum: 60
                          maximum: 2592000
                    runAbandonedMembers:
                      description: If true, each volume in status.abandoned.volumes gets a pod, so that you can read its data with `kubectl raft member read`. These pods serve no clients and never become ready. A change restarts nothing.
                      type: boolean
                podDisruptionBudget:
                  description: The PodDisruptionBudget, which limits evictions of pods.
                  type: object
                  default: {}
                  properties:
                    enabled:
                      description: Whether the operator creates a PodDisruptionBudget, which prevents drains from costing the cluster its quorum. With one or two members, the budget blocks every drain of their Kubernetes nodes.
                      type: boolean
                      default: true
                terminationGracePeriodSeconds:
                  description: Seconds that a pod has to stop before it is killed.
                  type: integer
                  format: int64
                  minimum: 10
                  maximum: 3600
                  default: 60
                logLevel:
                  description: The lowest level of the messages that the members log.
                  type: string
                  enum: [debug, info, warn, error]
                  default: info
                connectionsMax:
                  description: Maximum number of connections to each port of a member. If unset, it is 2,000, except on the client port, where it follows from the memory limit. The client port never accepts more than the memory allows. A change replaces the pods one at a time.
                  type: integer
                  format: int32
                  minimum: 100
                  maximum: 100000
                metrics:
                  description: What the members' metrics reveal. They need no login.
                  type: object
                  properties:
                    userLabels:
                      description: How the metrics label users and tenants. With IDs, they show the opaque ids that `status.metricsID` of a RaftUser and `kubectl raft tenant list` translate. With Names, everybody who can reach port 2381 reads the names. If unset, a cluster shows ids, unless it was created before 0.8.0 and this field has never been IDs. A change restarts nothing.
                      type: string
                      enum: [IDs, Names]
                compaction:
                  description: How much history of keys and values is kept. History beyond either limit is compacted automatically. If this field is unset, the limits in status.compaction apply, and without those all history is kept. A cluster with tenants keeps at most five minutes while this field is unset. A change restarts nothing.
                  type: object
                  properties:
                    maxAgeSeconds:
                      description: Seconds for which history is kept. If 0 or unset, there is no limit by age.
                      type: integer
                      format: int64
                      x-kubernetes-validations:
                        - rule: self == 0 || (self >= 60 && self <= 315360000)
                          message: "spec.compaction.maxAgeSeconds must be 0, which is no limit, or from 60 to 315360000"
                    maxRevisions:
                      description: Number of revisions that are kept before the latest. If 0 or unset, there is no limit by number.
                      type: integer
                      format: int64
                      x-kubernetes-validations:
                        - rule: self == 0 || (self >= 1000 && self <= 1000000000000)
                          message: "spec.compaction.maxRevisions must be 0, which is no limit, or from 1000 to 1000000000000"
                    maxReaderLagSeconds:
                      description: Compaction waits for the continuous backup or a mirror until it is this many seconds behind, or until space gets short. If unset, it is 3600, which is one hour. With 0, compaction never waits. Setting only this field leaves the default limits in force.
                      type: integer
                      format: int64
                      x-kubernetes-validations:
                        - rule: self == 0 || (self >= 60 && self <= 604800)
                          message: "spec.compaction.maxReaderLagSeconds must be 0, which turns the waiting off, or from 60 to 604800"
                integrityChecks:
                  description: How often and how fast the members check their data. Each member reads all of its data (a scrub), and the members compare the hashes of their states. A change restarts nothing.
                  type: object
                  properties:
                    intervalSeconds:
                      description: Seconds between two scrubs, and between two comparisons. If unset, it is 86400, which is one day. 0 turns the regular checks off.
                      type: integer
                      format: int64
                      x-kubernetes-validations:
                        - rule: self == 0 || (self >= 60 && self <= 31536000)
                          message: "spec.integrityChecks.intervalSeconds must be 0, which turns the regular checks off, or from 60 to 31536000"
                    bytesPerSecond:
                      description: How many bytes a scrub reads per second, at least 1048576. If unset, it is 33554432, which is 32 MiB.
                      type: integer
                      format: int64
                      x-kubernetes-validations:
                        - rule: self >= 1048576 && self <= 1099511627776
                          message: "spec.integrityChecks.bytesPerSecond must be from 1048576 (1 MiB) to 1099511627776"
                backup:
                  description: Scheduled backups. The operator creates a RaftBackup resource for each backup.
                  type: object
                  required: [schedule, destination]
                  x-kubernetes-validations:
                    - rule: "!has(self.continuous) || !has(self.destination.volume)"
                      message: "spec.backup.continuous needs destination.s3, azure or gcs: a volume cannot be used from two Kubernetes nodes"
                    - rule: "!has(self.continuous) || !has(self.keepDays)"
                      message: "spec.backup has both continuous and keepDays: continuous.days decides what is kept"
                  properties:
                    schedule:
                      description: When to make a backup, written like the schedule of a CronJob. For example, "0 3 * * *" is every night at 3, and "@every 6h" is every six hours.
                      type: string
                      minLength: 1
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: isSchedule(self)
                          message: "spec.backup.schedule must have five fields: minute, hour, day of the month, month and day of the week; or use @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually or @every DURATION"
                    timeZone:
                      description: The time zone of the schedule, such as Europe/Berlin. The default is UTC.
                      type: string
                      minLength: 1
                      maxLength: 64
                    destination: &destination
                      description: Where the backups are kept.
                      type: object
                      x-kubernetes-validations:
                        - rule: "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 : 0) == 1"
                          message: "must have exactly one of s3, azure, gcs and volume"
                      properties:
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
                      description: Encrypts the scheduled backups and the continuous backup in the age format. Keep a copy of the key outside the Kubernetes cluster.
                      type: object
                      required: [secretName]
                      properties:
                        secretName:
                          description: A Secret whose entry `key` is the age identity that new files are encrypted to. The optional entry `recipients` lists additional public keys, and other entries, such as `old-key`, hold earlier identities for reading.
                          type: string
                          minLength: 1
                          maxLength: 253
                    keep:
                      description: The number of backups to keep. It does not apply if continuous is set.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                      default: 7
                    keepDays:
                      description: Backups older than this many days are deleted, even if there are fewer than `keep`. The newest backup always stays. If unset, backups are not deleted because of their age.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 36500
                    timeoutSeconds:
                      description: An attempt of a scheduled backup fails if it takes longer than this many seconds. If unset, the limit is 3600.
                      type: integer
                      format: int32
                      minimum: 10
                      maximum: 604800
                    retries:
                      description: How often a failed scheduled backup is repeated before the next one is due. The pauses are 1, 4, 16 and 64 minutes, and then four hours. If unset, it is repeated five times.
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 9
                    continuous:
                      description: Turns on the continuous backup, for point-in-time recovery. A pod copies every change to the bucket within seconds, so that the state of any second can be restored.
                      type: object
                      properties:
                        days:
                          description: For how many days in the past a state can be restored. Older snapshots and changes are deleted, but the newest state always stays.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 3650
                          default: 7
                    trialRestore:
                      description: The schedule of trial restores, written like the schedule of a CronJob. In a trial restore, a Job restores the newest backup to a scratch volume and checks its hash.
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: isSchedule(self)
                          message: "spec.backup.trialRestore must have five fields: minute, hour, day of the month, month and day of the week; or use @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually or @every DURATION"
                    whileStandby:
                      description: If true, backups are also made while the cluster is the target of a mirror. A backup fails, and is retried, while the mirror's copy is incomplete. The continuous backup still begins only after the promotion.
                      type: boolean
                    suspend:
                      description: If true, no scheduled backups are made and the continuous backup stops.
                      type: boolean
                      default: false
                bootstrap:
                  description: The initial data of a new cluster. This field has no effect on an existing cluster.
                  type: object
                  properties:
                    ifBackupsExist:
                      description: What a new cluster does if `spec.backup.destination` has backups under its namespace and name that are newer than what it would start from. With Wait, the default, it is not created. With Restore, it restores the newest of them, unless another cluster may still be the primary.
                      type: string
                      enum: [Wait, Restore]
                    ignoreBackupsOf:
                      description: The ids of earlier clusters whose backups neither keep the new cluster waiting nor are restored by `ifBackupsExist`. Their files stay. `status.bootstrap.found` lists the ids.
                      type: array
                      maxItems: 100
                      items:
                        type: string
                        minLength: 1
                        maxLength: 64
                    restore:
                      description: Starts the new cluster with the data of a snapshot instead of empty. The snapshot can come from a RaftCluster or from etcd.
                      type: object
                      x-kubernetes-validations:
                        - rule: has(self.backupName) != has(self.source)
                          message: "spec.bootstrap.restore must have either backupName or source"
                        - rule: has(self.source) == has(self.path)
                          message: "spec.bootstrap.restore must have both source and path, or neither"
                        - rule: "!has(self.toTime) || !has(self.toRevision)"
                          message: "spec.bootstrap.restore has both toTime and toRevision: name only one"
                        - rule: "!has(self.keepRevision) || !self.keepRevision || !(has(self.raiseRevisionAbove) || has(self.bumpRevision))"
                          message: "spec.bootstrap.restore.keepRevision cannot be combined with raiseRevisionAbove or bumpRevision"
                        - rule: "!has(self.toTime) || (has(self.path) && self.path.endsWith('/'))"
                          message: "spec.bootstrap.restore.toTime needs a path that ends with '/': the folder of a continuous backup"
                        - rule: "!has(self.timeline) || (has(self.path) && self.path.endsWith('/'))"
                          message: "spec.bootstrap.restore.timeline needs a path that ends with '/': the folder of a continuous backup"
                      properties:
                        backupName:
                          description: The name of a completed RaftBackup in the same namespace.
                          type: string
                          minLength: 1
                          maxLength: 253
                        source: *destination
                        encryption:
                          description: The keys that decrypt the backup. If unset and backupName is set, the Secret of that RaftBackup is used.
                          type: object
                          required: [secretName]
                          properties:
                            secretName:
                              description: A Secret with age identities, in the entry `key` and in any other entries, such as `old-key`.
                              type: string
                              minLength: 1
                              maxLength: 253
                        path:
                          description: The snapshot within `source`, as the key of an object in the bucket or as a path in the volume. A path that ends with a slash names a cluster's backup folder, from which the snapshot and the changes after it are chosen.
                          type: string
                          minLength: 1
                          maxLength: 1024
                          x-kubernetes-validations:
                            - rule: "!self.matches('(^|/)[.][.](/|$)')"
                              message: "must not contain the path segment .."
                        toTime:
                          description: The point in time to restore, to the second, such as "2026-03-10T14:31:59Z" or "2026-03-10 16:31:59+02".
                          type: string
                          pattern: '^(\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|(\d\d(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)[Tt ]([01]\d|2[0-3]):[0-5]\d:([0-5]\d|60)([.,]\d+)? ?([Zz]|UTC|[+-]([01]\d|2[0-3])(:?[0-5]\d)?)$'
                        toRevision:
                          description: The revision to restore. The backup folder or the history in the snapshot must contain it. If unset, the latest revision is restored.
                          type: integer
                          format: int64
                          minimum: 1
                        timeline:
                          description: The timeline to restore from, in quotes, such as "1". `kubectl raft backups` lists the names. If unset, the newest timeline that has the requested state is used.
                          type: string
                          maxLength: 100
                          pattern: "^[0-9]+(-[0-9A-Za-z.]+)?$"
                        keepRevision:
                          description: Keeps the revision, the history and the leases of the backup. Set this only if no client has used the original since the backup, or if those clients never use the copy. Otherwise the restored cluster continues far above the backup and its earlier restores, so that clients read their data again, and their leases end.
                          type: boolean
                        raiseRevisionAbove:
                          description: The highest revision that clients may have seen, if you know one. The restored cluster continues far above this revision too. This field overrides `bumpRevision`.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 280000000000000
                        bumpRevision:
                          description: Raises the revision by exactly this number, instead of above all that clients can have seen. Two restores of one backup then use the same revisions.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 1000000000000
                        skipHashCheck:
                          description: Set this to true if the file is a copy of an etcd's member/snap/db. Unlike a snapshot, such a copy does not end with a hash that could be checked.
                          type: boolean
                deletionProtection:
                  description: If true, Kubernetes refuses to delete this resource, its namespace, its members' volume claims, and the Secrets with its CAs and admin token. The operator can still scale the cluster and replace members. The condition DeletionProtected says whether it is enforced.
                  type: boolean
                paused:
                  description: Pauses the operator for this cluster. Only the status is updated.
                  type: boolean
                  default: false
                suspend:
                  description: If true, all pods are stopped. The volumes, the members and the cluster's identity are kept, and the cluster resumes once this field is unset.
                  type: boolean
                tls:
                  description: TLS for the cluster's connections. New clusters get certificates from a CA of their own. An existing cluster without certificates gets them once this field is set, which replaces its pods once, one after another.
                  type: object
                  x-kubernetes-validations:
                    - rule: "!has(self.client) || !has(self.client.certificates) || self.client.certificates != 'Require' || (has(self.client.mode) && self.client.mode == 'Require')"
                      message: "spec.tls.client.certificates can only be Require if spec.tls.client.mode is Require too: otherwise a client without a certificate could use plaintext"
                    - rule: "!has(self.issuerRef) || !has(self.secretName)"
                      message: "spec.tls has both issuerRef and secretName: name only one source of the certificate"
                  properties:
                    client:
                      description: Connections of clients to port 2379. Changes restart nothing.
                      type: object
                      properties:
                        mode:
                          description: Require refuses plaintext, Allow accepts TLS and plaintext, and "Off" (in quotes) refuses TLS. If unset, an existing cluster keeps its mode. A new cluster gets Require, unless it is local or `spec.auth.mode` admits anonymous clients.
                          type: string
                          enum: ["Off", Allow, Require]
                        certificates:
                          description: Whether clients that use TLS must present a certificate. With None, no connection is refused because of its certificate. Optional refuses invalid certificates, and Require also refuses clients without one. Users can log in with a valid certificate in all three modes. If unset, a cluster that requires TLS keeps its setting, and any other or new cluster has None.
                          type: string
                          enum: [None, Optional, Require]
                        otherSiteSecretName:
                          description: A Secret with the public CAs of this cluster's primary or standby, so that a client needs only one Secret for both. The members accept client certificates from its users-ca.crt, and the Secrets of users get its ca.crt in addition to their own. The members refuse the certificates that its optional issued-names.json lists as revoked.
                          type: string
                          minLength: 1
                          maxLength: 253
                        authoritySecretName:
                          description: A Secret with ca.crt, the CAs that sign the certificates of clients.
                          type: string
                          minLength: 1
                          maxLength: 253
                    peers:
                      description: Connections between members, and from the operator to them.
                      type: object
                      properties:
                        enabled:
                          description: If true, the members and the operator use mutual TLS with each other. If unset, status.tls.peersByDefault applies, which is true for new clusters. You can turn this on or off in a running cluster without an outage.
                          type: boolean
                    secretName:
                      description: A Secret with tls.crt, tls.key and ca.crt. All members use this certificate instead of one from the cluster's own CA.
                      type: string
                      minLength: 1
                      maxLength: 253
                    additionalNames:
                      description: Additional DNS names and IP addresses for the members' certificate, if the cluster's own CA or issuerRef issues it.
                      type: array
                      maxItems: 100
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    issuerRef:
                      description: An issuer of cert-manager that signs the certificate of all members, in place of the cluster's own CA.
                      type: object
                      required: [name]
                      properties:
                        name:
                          description: The name of the issuer.
                          type: string
                          minLength: 1
                          maxLength: 253
                        kind:
                          description: Issuer (of the cluster's namespace), ClusterIssuer, or the kind of an external issuer.
                          type: string
                          minLength: 1
                          maxLength: 63
                          default: Issuer
                        group:
                          description: The API group of an external issuer.
                          type: string
                          minLength: 1
                          maxLength: 253
                          default: cert-manager.io
                options:
                  description: Node options for all members, named as on the command line of `raft-node` but without the leading dashes. A change replaces the pods one at a time. An image that does not know an option refuses to start with it.
                  type: object
                  properties:
                    request-bytes-max:
                      description: Largest request of a client, in bytes.
                      type: integer
                      minimum: 1024
                      maximum: 67108864
                    slow-request-ms:
                      description: A client's call that takes longer than this many milliseconds is logged. The default is 500, and 0 turns the slow-request log off.
                      type: integer
                      minimum: 0
                      maximum: 600000
                    audit-write-prefixes:
                      description: Writes to keys with these prefixes are recorded in the audit log. Separate up to 1,000 prefixes by commas, without wildcards, or give `*` alone for all keys.
                      type: string
                      minLength: 1
                      maxLength: 30000
                      pattern: '^(\*|[^*,\x00]*(,[^*,\x00]*){0,999})$'
                    proposals-pending-max:
                      description: Maximum number of unanswered proposals.
                      type: integer
                      minimum: 1
                      maximum: 1000000
                    proposals-pending-bytes-max:
                      description: Maximum total size of unanswered proposals, in bytes.
                      type: integer
                      format: int64
                      minimum: 1024
                      maximum: 4294967296
                    reads-pending-max:
                      description: Maximum number of unanswered linearizable reads.
                      type: integer
                      minimum: 1
                      maximum: 1000000
                    inbox-messages-max:
                      description: Maximum number of queued messages from other members.
                      type: integer
                      minimum: 16
                      maximum: 1000000
                    connection-streams-max:
                      description: Maximum number of open calls on one connection.
                      type: integer
                      minimum: 1
                      maximum: 100000
                    stream-proposals-max:
                      description: Maximum number of unanswered proposals on one ProposeStream.
                      type: integer
                      minimum: 1
                      maximum: 100000
                    request-timeout-ms:
                      description: The timeout of a request, in milliseconds.
                      type: integer
                      minimum: 10
                      maximum: 600000
                    log-retain-entries:
                      description: Applied entries kept in the log for members that lag.
                      type: integer
                      minimum: 1
                      maximum: 10000000
                    log-retain-bytes:
                      description: Maximum total size of the applied entries that are kept in the log, in bytes.
                      type: integer
                      format: int64
                      minimum: 65536
                      maximum: 68719476736
                    watch-progress-seconds:
                      description: How often an idle watch that has asked for progress notifications gets the current revision, in seconds. The default is 10.
                      type: integer
                      minimum: 1
                      maximum: 86400
                    command-timeout-seconds:
                      description: How many seconds your own state machine may take to apply commands before the member names them and exits. The default is 45, and 0 means no limit.
                      type: integer
                      minimum: 0
                      maximum: 86400
                    query-timeout-seconds:
                      description: How many seconds a query of your own state machine may run before it fails. The member does nothing else meanwhile. The default is 2, and 0 means no limit.
                      type: integer
                      minimum: 0
                      maximum: 86400
                    new-formats-after-seconds:
                      description: How many seconds all members must have supported a new disk format before the cluster switches to it by itself. After the switch, you cannot downgrade to a release without that format. The default is 86400, which is one day.
                      type: integer
                      minimum: 0
                      maximum: 315360000
                    persist-mode:
                      description: Whether each batch of log entries is written and synced in the main thread or in a worker thread.
                      type: string
                      enum: [thread, worker]
                env:
                  description: Additional environment variables of the members, as in a container. A change replaces the pods one at a time.
                  type: array
                  maxItems: 100
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  x-kubernetes-validations:
                    - rule: self.all(one, !one.name.startsWith('RAFT_') && !(one.name in ['POD_NAME', 'POD_NAMESPACE']))
                      message: "spec.env cannot have POD_NAME, POD_NAMESPACE or a name that begins with RAFT_: these names are reserved, so set node options in spec.options"
                    - rule: self.all(one, !has(one.value) || !has(one.valueFrom))
                      message: "spec.env must have value or valueFrom for a variable, not both"
                  items: *variable
                clientService:
                  description: The Service `NAME-client`, which is the address for clients. Only a change of `advertisedAddress` restarts pods.
                  type: object
                  properties:
                    type:
                      description: The type of the Service. ClusterIP is the default, and works only inside the Kubernetes cluster.
                      type: string
                      enum: [ClusterIP, NodePort, LoadBalancer]
                    annotations:
                      description: Annotations of the Service, for example for a cloud's load balancer.
                      type: object
                      maxProperties: 64
                      additionalProperties: { type: string, maxLength: 65536 }
                    ipFamilyPolicy:
                      description: The address families of the Service in a dual-stack Kubernetes cluster, as for any Service. If unset, it has an address only in the primary family.
                      type: string
                      enum: [SingleStack, PreferDualStack, RequireDualStack]
                    appProtocol:
                      description: The protocol that service meshes and gateways assume for the port. If unset, it is https if the members require TLS, kubernetes.io/h2c if they accept only plaintext, and tcp if they accept both.
                      type: string
                      enum: [tcp, https, kubernetes.io/h2c]
                    advertisedAddress:
                      description: The address for clients outside the Kubernetes cluster, as host:port. The member list reports it instead of the pods' addresses, and its host is added to the certificate. A change replaces the pods one at a time.
                      type: string
                      maxLength: 260
                      x-kubernetes-validations:
                        - rule: self.matches('^[A-Za-z0-9.-]+:[0-9]{1,5}$')
                          message: "spec.clientService.advertisedAddress must be a host and a port, such as db.example.com:2379"
                networkPolicy:
                  description: Creates a NetworkPolicy that lets only members connect to port 2380, and only members and pods in the operator's namespace connect to port 2382. A second NetworkPolicy limits ingress to the pods of backups and mirrors. It only has an effect if the network of the Kubernetes cluster enforces such policies.
                  type: object
                  properties:
                    clients:
                      description: Who can connect to port 2379, as `from` of a NetworkPolicy. If unset, everybody can.
                      type: array
                      maxItems: 50
                      x-kubernetes-list-type: atomic
                      items: &policyPeer
                        type: object
                        properties:
                          podSelector: *labelSelector
                          namespaceSelector: *labelSelector
                          ipBlock:
                            description: Addresses outside of the cluster.
                            type: object
                            required: [cidr]
                            properties:
                              cidr:
                                description: A range of addresses, such as 10.0.0.0/8.
                                type: string
                                minLength: 1
                                maxLength: 64
                              except:
                                description: Ranges within `cidr` that cannot connect.
                                type: array
                                maxItems: 50
                                x-kubernetes-list-type: atomic
                                items: { type: string, minLength: 1, maxLength: 64 }
                    metrics:
                      description: Who can connect to port 2381, as `from` of a NetworkPolicy. The metrics on this port show the usage of each tenant, labelled as `spec.metrics.userLabels` says. Probes can always connect. The list also applies to the pods of the continuous backup and of mirrors, which admit the operator too.
                      type: array
                      maxItems: 50
                      x-kubernetes-list-type: atomic
                      items: *policyPeer
                auth:
                  description: Authentication of clients, and the certificates of users. A custom state machine supports only `mode` and `certificates`. If a new cluster has no such field, the operator creates the RaftUser `NAME-app` for its applications, except in a local cluster.
                  type: object
                  properties:
                    mode:
                      description: Whether clients must authenticate. "Off" turns authentication off; quote it, or YAML reads it as false. Allow checks the permissions of authenticated users and lets anonymous clients do everything that does not reach the data of tenants. Require refuses anonymous clients. A change restarts nothing. While this field is set, `AuthEnable` and `AuthDisable` are refused. If unset, an existing cluster keeps its mode, and a new cluster gets Require unless it is local.
                      type: string
                      enum: ["Off", Allow, Require]
                    certificates:
                      description: Up to 32 names of users that get a certificate, each in the Secret `NAME-user-USER` with tls.crt, tls.key and ca.crt. The operator renews the certificates. If you remove a user from this list, its certificates are revoked, its connections are closed, and its Secret is emptied.
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: dnsName(self)
                            message: "must be a name of at most 64 lower-case letters, digits, '-' and '.', with a letter or digit at both ends: it becomes a part of a Secret's name"
                    namespaceSelector:
                      description: Selects the other namespaces in which a RaftUser can be created for this cluster, as a tenant. If unset, no other namespace is selected; `{}` selects all. Existing tenants stay when their namespace is no longer selected.
                      type: object
                      x-kubernetes-map-type: atomic
                      x-kubernetes-validations:
                        - rule: selectorOperators(self)
                          message: "an entry of matchExpressions must have values for In and NotIn, and no values for Exists and DoesNotExist"
                      properties: *selectorFields
                    defaultLimits:
                      description: The default for each limit that a user does not set itself. The storage limit applies only to tenants, and the condition StorageLimited names other users. The limits on watches and calls also apply to users that were created through the etcd API. Root users have no limits.
                      type: object
                      properties: &userLimits
                        storage:
                          description: Bytes that a tenant may store, including history, such as 2Gi.
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(self) && !quantity(self).isLessThan(quantity('1Ki')) && !quantity(self).isGreaterThan(quantity('1Pi'))
                              message: "must be a quantity from 1Ki to 1Pi"
                        watches:
                          description: Maximum number of open watches on each member.
                          type: integer
                          format: int32
                          minimum: 1
                        callsPerSecond:
                          description: Maximum number of calls per second on each member.
                          type: integer
                          format: int32
                          minimum: 1
                    maxLimits:
                      description: The highest limits that a RaftUser in another namespace gets, whatever it asks for. If unset, such a RaftUser can choose any limits.
                      type: object
                      properties: *userLimits
                    tenants:
                      description: What the owner decides about single tenants, which their RaftUsers cannot override. An entry grants no access, and also applies to a later tenant with the same namespace and name.
                      type: array
                      maxItems: 1000
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [namespace, name]
                      items:
                        type: object
                        required: [namespace, name]
                        properties:
                          namespace:
                            description: The namespace of the tenant's RaftUser.
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          name:
                            description: The name of the tenant's RaftUser.
                            type: string
                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                            maxLength: 253
                          maxLimits:
                            description: The highest limits that this tenant gets. Each replaces the one in `spec.auth.maxLimits`, and also applies in the cluster's own namespace.
                            type: object
                            properties: *userLimits
                          suspend:
                            description: If true, the cluster refuses the tenant's reads and writes, and ends its watches. Its keys stay, and its leases do not expire.
                            type: boolean
                    maxCertificateDays:
                      description: The longest certificate lifetime in days that a RaftUser of any namespace gets, whatever its `spec.authentication.certificateDays` asks for. If unset, the maximum is 90 days. Lowering it does not revoke certificates that were already issued.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 730
                    maxRetained:
                      description: Once this many deleted tenants of another namespace have left their data in the cluster, that namespace gets no new tenant. Existing tenants are not affected, a RaftUser can always take over retained data, and no data is deleted. If unset, the limit is 10.
                      type: integer
                      format: int32
                      minimum: 1
            status:
              description: The state that the operator last observed.
              type: object
              # Flux takes a resource without a status as ready. With this default, it waits for the operator.
              default: { observedGeneration: -1 }
              properties:
                observedGeneration:
                  description: The generation of the spec that the status describes, or -1 until the operator has seen the resource.
                  type: integer
                  format: int64
                phase:
                  description: "A summary for people: Pending, Bootstrapping, Running, Closed (by a mirror), Scaling, Degraded, Suspending (until the last pod is gone), Suspended or Deleting. Programs should read the conditions."
                  type: string
                replicas:
                  description: The number of member pods that exist.
                  type: integer
                  format: int32
                readyReplicas:
                  description: The number of member pods that serve clients.
                  type: integer
                  format: int32
                selector:
                  description: Selects the pods, for `kubectl scale` and autoscalers.
                  type: string
                image:
                  description: The proven image, which changes when a rollout is complete. Backups, restores and mirrors use it, and so do the members while spec.image is unset.
                  type: string
                nodeImages:
                  description: The CPU architectures that the images in one image repository support. Images from other repositories are assumed to support only amd64.
                  type: object
                  required: [repository, architectures]
                  properties:
                    repository:
                      description: The name of the image without tag and digest.
                      type: string
                    architectures:
                      description: The architectures, named as in the label kubernetes.io/arch.
                      type: array
                      items:
                        type: string
                clusterID:
                  description: The id of the cluster. It is written before the cluster is bootstrapped, and prevents a second bootstrap.
                  type: string
                passedRevision:
                  description: The highest revision that this cluster or an earlier one is known to have reached, rounded down to 100 million. A restore or a recovery continues above it, even if no member responds.
                  type: integer
                  format: int64
                formatVersion:
                  description: The disk format that the cluster uses. You cannot downgrade to a release whose newest format is lower. The field is absent while the cluster has no leader.
                  type: integer
                  format: int32
                nextNodeID:
                  description: The lowest node id that was never reserved.
                  type: string
                tls:
                  description: The state of TLS. It is present if the members have certificates.
                  type: object
                  properties:
                    peersByDefault:
                      description: Whether members require certificates of each other while spec.tls.peers.enabled is unset.
                      type: boolean
                    policy:
                      description: The TLS policy that the operator last sent to the members.
                      type: object
                      required: [client, clientCertificates, peers]
                      properties:
                        client:
                          description: TLS on port 2379. One of Off, Allow and Require.
                          type: string
                        clientCertificates:
                          description: Certificates of clients. One of None, Optional and Require.
                          type: string
                        peers:
                          description: TLS between members. One of Off, Prefer and Require.
                          type: string
                auth:
                  description: The state of authentication. It is present once a member has reported its mode.
                  type: object
                  required: [mode]
                  properties:
                    mode:
                      description: The mode in force. One of Off, Allow and Require.
                      type: string
                    lastAnonymousCall:
                      description: The last call from an unauthenticated client while the mode was Allow or Require. It is updated at most every five minutes.
                      type: object
                      required: [time, method, address]
                      properties:
                        time:
                          description: The time of the call.
                          type: string
                          format: date-time
                        method:
                          description: The method that was called.
                          type: string
                        address:
                          description: The client's IP address and port.
                          type: string
                metricsKey:
                  description: The secret from which the members compute the ids of users in their metrics. It grants no access.
                  type: string
                  pattern: ^[0-9a-f]{32}$
                compaction:
                  description: The limits of history that the cluster got when it was created. They apply while spec.compaction is unset.
                  type: object
                  required: [maxAgeSeconds, maxRevisions]
                  properties:
                    maxAgeSeconds:
                      description: This limit has the same meaning as in spec.compaction.
                      type: integer
                      format: int64
                    maxRevisions:
                      description: This limit has the same meaning as in spec.compaction.
                      type: integer
                      format: int64
                storage:
                  description: The state of the members' volumes.
                  type: object
                  properties:
                    fullest:
                      description: How much of its claim the fullest member uses, such as 42%. It is about a minute old at most.
                      type: string
                    grownTo:
                      description: The size that the volumes have reached through spec.storage.growUpTo, which new volumes get too. It is absent while spec.storage.size is at least as large.
                      type: string
                backup:
                  description: The state of the scheduled backups. It is present if spec.backup is set.
                  type: object
                  properties:
                    recoverableUntil:
                      description: The time up to which the present cluster can be restored from its present destination, which is the later of lastSnapshotTime and the end of the continuous backup. Later writes would be lost with the volumes. It is absent while there is no such backup.
                      type: string
                      format: date-time
                    folder:
                      description: The folder of the present cluster's backups. It is absent until the first backup there has been started.
                      type: string
                    lastSnapshotTime:
                      description: The time of the state in the newest snapshot that a RaftBackup has saved in that folder.
                      type: string
                      format: date-time
                    schedule:
                      description: The schedule from which nextTime was computed, with its time zone.
                      type: string
                    nextTime:
                      description: When the next backup is due. It is absent if no backup is planned.
                      type: string
                      format: date-time
                    retryTime:
                      description: When the failed backup is repeated. It is absent if no retry is planned.
                      type: string
                      format: date-time
                    lastSuccessTime:
                      description: When the last successful backup completed. A backup that was made by hand counts if it went to the same destination.
                      type: string
                      format: date-time
                    lastFailureTime:
                      description: When the last backup failed.
                      type: string
                      format: date-time
                    message:
                      description: Why no backup is planned, why the present one is stuck, or why the last one failed.
                      type: string
                archive:
                  description: The state of the continuous backup and of the trial restores. It is at most a minute old.
                  type: object
                  properties:
                    folder:
                      description: The folder that holds the backups.
                      type: string
                    recoverableFrom:
                      description: The earliest time that can be restored.
                      type: string
                      format: date-time
                    recoverableUntil:
                      description: The latest time that can be restored.
                      type: string
                      format: date-time
                    reason:
                      description: The state of the continuous backup in one word, which is Archiving while it works normally. The manual's page on conditions lists all values.
                      type: string
                    message:
                      description: Explains the reason in a sentence.
                      type: string
                    periods:
                      description: The newest periods in which every second and every revision can be restored.
                      type: array
                      maxItems: 20
                      items: &period
                        type: object
                        properties:
                          from:
                            description: The first second of the period.
                            type: string
                            format: date-time
                          until:
                            description: The last second of the period.
                            type: string
                            format: date-time
                          fromRevision:
                            description: The first revision of the period.
                            type: integer
                            format: int64
                          untilRevision:
                            description: The last revision of the period.
                            type: integer
                            format: int64
                          timeline:
                            description: The timeline that the period belongs to. It is absent for a single snapshot, and if the archive pod's image does not support timelines.
                            type: string
                    byRevisionOnly:
                      description: The newest periods that can be restored with toRevision but not with toTime, because the archive pod caught up with them after an outage.
                      type: array
                      maxItems: 20
                      items: *period
                    gaps:
                      description: The newest periods that cannot be restored.
                      type: array
                      maxItems: 20
                      items:
                        type: object
                        properties:
                          from:
                            description: When the gap began.
                            type: string
                            format: date-time
                          until:
                            description: When a snapshot ended the gap. It is absent while the gap lasts.
                            type: string
                            format: date-time
                    oldestKept:
                      description: The oldest snapshot that is kept in the folder.
                      type: string
                    targetRevision:
                      description: While the cluster is being suspended, the revision that the archive has to reach before the members stop.
                      type: integer
                      format: int64
                    trialRestore:
                      description: The next trial restore.
                      type: object
                      properties:
                        schedule:
                          description: The schedule from which nextTime was computed, with its time zone.
                          type: string
                        nextTime:
                          description: When the next trial restore is due.
                          type: string
                          format: date-time
                        jobName:
                          description: The Job of the trial restore that is running.
                          type: string
                    requestedTrial:
                      description: The last trial restore that `kubectl raft trial-restore` has started.
                      type: object
                      properties:
                        id:
                          description: The value of the annotation raft.crabmq.io/trial-restore that asked for it.
                          type: string
                        jobName:
                          description: The Job of the trial restore, while it is running.
                          type: string
                    lastTrialRestore:
                      description: The result of the last trial restore that has ended.
                      type: object
                      properties:
                        time:
                          description: When the trial restore ended.
                          type: string
                          format: date-time
                        succeeded:
                          description: Whether the restored data had the hash of the cluster.
                          type: boolean
                        message:
                          description: Why the trial restore failed, if it did.
                          type: string
                        snapshot:
                          description: The snapshot that passed the trial restore.
                          type: string
                        revision:
                          description: The revision of that snapshot.
                          type: integer
                          format: int64
                earlierArchives:
                  description: The folders that the continuous backup wrote to earlier, for example before a recovery. The newest comes last.
                  type: array
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [folder]
                    properties:
                      folder:
                        description: The folder that holds the backups.
                        type: string
                      recoverableFrom:
                        description: The earliest time that could be restored when the folder was last used.
                        type: string
                        format: date-time
                      recoverableUntil:
                        description: The latest time that could be restored when the operator last checked the folder. The folder may reach about a minute further.
                        type: string
                        format: date-time
                leader:
                  description: The current leader.
                  type: object
                  required: [nodeID, podName, term]
                  properties:
                    nodeID:
                      description: The leader's id in the Raft configuration.
                      type: string
                    podName:
                      description: The leader's pod.
                      type: string
                    term:
                      description: The leader's Raft term.
                      type: string
                members:
                  description: The members in the committed Raft configuration.
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [nodeID]
                  items:
                    type: object
                    required: [nodeID, podName, ordinal, address, role, ready, storeID]
                    properties:
                      nodeID:
                        description: The member's id in the Raft configuration. It is never used for another member.
                        type: string
                      podName:
                        description: The member's pod.
                        type: string
                      ordinal:
                        description: The number at the end of the name of the member's pod, or -1 if that is not known.
                        type: integer
                        format: int32
                      address:
                        description: The address at which the other members reach this member.
                        type: string
                      role:
                        description: Voter, or Learner while the member catches up.
                        type: string
                      ready:
                        description: Whether the member's pod serves clients, and the leader sees the member keep up.
                        type: boolean
                      notReadyReason:
                        description: Why the member is not ready, according to the member itself, the leader or the scheduler. It is brought up to date whenever the status is written for another reason.
                        type: string
                      storeID:
                        description: The id of the data on the member's volume.
                        type: string
                      machine:
                        description: The Kubernetes node that the member's pod runs on.
                        type: string
                      lagEntries:
                        description: Log entries that a learner, or a member that is not ready, still lacks, rounded up to a power of two.
                        type: integer
                        format: int64
                      lastScrubTime:
                        description: When the member last finished reading and checking all of its data. It is brought up to date whenever the status is written for another reason.
                        type: string
                        format: date-time
                      volume:
                        description: How full the member's volume is. It is about a minute old at most, and absent in a local cluster.
                        type: object
                        required: [usedBytes, capacityBytes]
                        properties:
                          usedBytes:
                            description: The size of the member's files.
                            type: integer
                            format: int64
                          capacityBytes:
                            description: The capacity of the volume's claim.
                            type: integer
                            format: int64
                      repairedValues:
                        description: The number of damaged values that were repaired on the member's volume.
                        type: integer
                        format: int64
                quorum:
                  description: The voters that the cluster has and needs.
                  type: object
                  required: [voters, healthyVoters, required, faultTolerance]
                  properties:
                    voters:
                      description: The number of voting members.
                      type: integer
                      format: int32
                    healthyVoters:
                      description: The number of voting members that report themselves ready, and that the leader sees keep up.
                      type: integer
                      format: int32
                    required:
                      description: The number of healthy voters that a write needs.
                      type: integer
                      format: int32
                    faultTolerance:
                      description: The number of additional voters that can fail while the cluster stays available.
                      type: integer
                      format: int32
                    machineFaultTolerance:
                      description: The number of additional Kubernetes nodes that can fail while the cluster stays available, in the worst case. It is 0 if the loss of a single Kubernetes node could stop all writes.
                      type: integer
                      format: int32
                operation:
                  description: The change in progress. It is written before it is executed.
                  type: object
                  required: [type, startedAt]
                  properties:
                    type:
                      description: Bootstrap, AddMember, RemoveMember or ReplaceMember.
                      type: string
                    phase:
                      description: The progress of the change. It is meant for people, not for programs.
                      type: string
                    nodeID:
                      description: The id of the member that is added or removed.
                      type: string
                    ordinal:
                      description: The number at the end of the name of that member's pod.
                      type: integer
                      format: int32
                    storeID:
                      description: The id of the data on that member's volume.
                      type: string
                    volumeUID:
                      description: The uid of the member's volume claim when the change began.
                      type: string
                    staleVolumeUID:
                      description: The uid of a claim that belonged to a removed member, and has to be deleted first.
                      type: string
                    abandonedBecause:
                      description: Why the addition of a member is undone.
                      type: string
                    cause:
                      description: Why the member is removed in order to be replaced. One of Requested, Damaged, FailingDisk, Unreachable and VolumeChange.
                      type: string
                    scrub:
                      description: The scrub that the other voters must pass before a member is replaced.
                      type: object
                      required: [id, generation, configurationIndex, requestedAt]
                      properties:
                        id:
                          description: The id by which the operator recognizes the results.
                          type: string
                        generation:
                          description: The generation of the spec for which the results count.
                          type: integer
                          format: int64
                        configurationIndex:
                          description: The log index of the Raft configuration for which the results count.
                          type: string
                        requestedAt:
                          description: When the scrub was requested.
                          type: string
                          format: date-time
                    replacesNodeID:
                      description: The id of the member that the new one replaces.
                      type: string
                    startedAt:
                      description: When the operation began.
                      type: string
                      format: date-time
                operator:
                  description: The operator that manages this cluster. If `seenAt` is more than 3 minutes old, no operator manages the cluster, and the rest of the status may be outdated.
                  type: object
                  required: [name, seenAt]
                  properties:
                    name:
                      description: The namespace and name of the operator's Lease.
                      type: string
                    seenAt:
                      description: When the operator last reported that it is running.
                      type: string
                      format: date-time
                joinTimeout:
                  description: The last addition of a member that timed out, and when it is tried again.
                  type: object
                  required: [generation, attempts, retryAt, message]
                  properties:
                    generation:
                      description: The generation of the spec that asked for the new member.
                      type: integer
                      format: int64
                    attempts:
                      description: Number of attempts.
                      type: integer
                      format: int32
                    retryAt:
                      description: When the addition is tried again.
                      type: string
                      format: date-time
                    message:
                      description: Why the member did not join.
                      type: string
                upcomingPods:
                  description: The pods that a scale-up has started before it adds their members. The field exists only while the cluster grows.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [ordinal]
                    properties:
                      ordinal:
                        description: The ordinal of the pod.
                        type: integer
                        format: int32
                      volumeUID:
                        description: The uid of the claim that was created for the pod. No other claim is deleted if the scale-up is cancelled.
                        type: string
                      cancelled:
                        description: True while the pod and its claim are being deleted.
                        type: boolean
                replacements:
                  description: What the operator remembers in order to decide which members it replaces.
                  type: object
                  properties:
                    unreachable:
                      description: The voters that are unreachable. They are only listed if spec.membership.autoReplace.unreachableAfterSeconds is set.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required: [nodeID, time]
                        properties:
                          nodeID:
                            description: The id of the voter.
                            type: string
                          time:
                            description: Since when the voter has been unreachable.
                            type: string
                            format: date-time
                    failedDisk:
                      description: The last automatic replacement of a failing disk. While this record exists, the operator does not replace the disk of a newer member.
                      type: object
                      required: [firstNodeID, time]
                      properties:
                        firstNodeID:
                          description: The lowest id of the members that were added since.
                          type: string
                        time:
                          description: When the replacement began.
                          type: string
                          format: date-time
                    volumeChange:
                      description: The move of the members to other volumes that is in progress.
                      type: object
                      required: [firstNodeID]
                      properties:
                        storageClassName:
                          description: The StorageClass that all volumes are to have.
                          type: string
                        size:
                          description: The size that all volumes are to have at least.
                          type: string
                        firstNodeID:
                          description: The lowest id of the members whose claims must have been created for this move.
                          type: string
                rollout:
                  description: The proven pod template, and the rollout of another one.
                  type: object
                  # The default shows the operator that this CRD can store the record.
                  default: {}
                  properties:
                    phase:
                      description: Queued, Canary, Rolling, Complete, TakenBack, Held, Repairing or Immediate.
                      type: string
                    message:
                      description: What the rollout waits for, or why it has failed.
                      type: string
                    since:
                      description: When the phase began.
                      type: string
                      format: date-time
                    templateHash:
                      description: Identifies the settings of the new pod template.
                      type: string
                    image:
                      description: The image of the new pod template.
                      type: string
                    tlsHash:
                      description: Identifies the TLS policy with which the rollout began.
                      type: string
                    admittedUntil:
                      description: Until when other clusters with the same new image wait for this rollout.
                      type: string
                      format: date-time
                    testsImage:
                      description: True if the cluster was healthy and only its image is new, so that a failure stops the other clusters with that image.
                      type: boolean
                    canary:
                      description: The member that tests the new pod template.
                      type: object
                      required: [podName, podUID, transfers, leads, since]
                      properties:
                        podName:
                          description: The member's pod.
                          type: string
                        podUID:
                          description: The uid of that pod. The test begins again if the pod is evicted.
                          type: string
                        transfers:
                          description: How often the operator has asked the leader to hand over to this member.
                          type: integer
                          format: int32
                        leads:
                          description: True once the member has been the leader.
                          type: boolean
                        since:
                          description: When the member became the leader. Until then, it is the time of the last request.
                          type: string
                          format: date-time
                    proven:
                      description: The pod template that the operator puts back if a new one fails.
                      type: object
                      required: [templateHash, image, hasCertificates, fields]
                      properties:
                        templateHash:
                          description: Identifies its settings.
                          type: string
                        image:
                          description: Its image.
                          type: string
                        hasCertificates:
                          description: Whether it mounts TLS certificates.
                          type: boolean
                        fields:
                          description: The fields of the spec that it was built from, as JSON.
                          type: string
                move:
                  description: The last move of a member from a Kubernetes node whose loss would stop all writes. If the move did not help, this record stays, and the operator does not try the move again.
                  type: object
                  required: [podName, podUID, machine, startedAt]
                  properties:
                    podName:
                      description: The member's pod.
                      type: string
                    podUID:
                      description: The uid of the pod that was deleted for the move.
                      type: string
                    machine:
                      description: The Kubernetes node that the member was to leave.
                      type: string
                    startedAt:
                      description: When the move began.
                      type: string
                      format: date-time
                bootstrap:
                  description: The last listing of the backup destination of a new cluster. It is dropped once the cluster has an id.
                  type: object
                  required: [destinationHash, listedAt]
                  properties:
                    destinationHash:
                      description: Identifies the destination that was listed.
                      type: string
                    listedAt:
                      description: When the listing began.
                      type: string
                      format: date-time
                    found:
                      description: The backup folders of earlier clusters with this namespace and name, with the newest first. If there are more than 20, the last entry is the one with the highest revision among the oldest.
                      type: array
                      items:
                        type: object
                        required: [clusterID, time, revision, unchangedSince]
                        properties:
                          clusterID:
                            description: The id of the cluster, which is the name of its folder.
                            type: string
                          time:
                            description: The time of the folder's newest backup.
                            type: string
                            format: date-time
                          revision:
                            description: The revision of that backup, or its log index for a custom state machine.
                            type: integer
                            format: int64
                          unchangedSince:
                            description: When the operator first saw that backup.
                            type: string
                            format: date-time
                          grows:
                            description: True if the folder has got a backup since the listing before.
                            type: boolean
                    problem:
                      description: Why the listing has failed.
                      type: string
                    isRefused:
                      description: True if the problem lasts until a setting or a permission has changed.
                      type: boolean
                recovery:
                  description: The recovery from a permanent loss of quorum that is in progress.
                  type: object
                  required: [podName, storeID, clusterID, abandonedClusterID, startedAt]
                  properties:
                    podName:
                      description: The pod of the survivor.
                      type: string
                    storeID:
                      description: The id of the survivor's volume.
                      type: string
                    clusterID:
                      description: The id of the new cluster.
                      type: string
                    abandonedClusterID:
                      description: The id of the cluster that lost its quorum.
                      type: string
                    down:
                      description: The silent pods that the request has confirmed to be down.
                      type: array
                      items:
                        type: string
                    startedAt:
                      description: When the recovery began.
                      type: string
                      format: date-time
                restore:
                  description: The latest restore in place, which `kubectl raft restore` starts.
                  type: object
                  required:
                    [
                      id,
                      phase,
                      since,
                      message,
                      clusterID,
                      replacedClusterID,
                      ordinal,
                      firstOrdinal,
                      size,
                    ]
                  properties:
                    id:
                      description: The id of the request.
                      type: string
                    phase:
                      description: The current step of the restore, or how it has ended. From `Stopping` on, it cannot be cancelled.
                      type: string
                      enum:
                        - Restoring
                        - Starting
                        - Prepared
                        - Archiving
                        - Stopping
                        - Bootstrapping
                        - Opening
                        - Complete
                        - Undoing
                        - Cancelled
                        - Failed
                    since:
                      description: When the phase began.
                      type: string
                      format: date-time
                    message:
                      description: What the restore is waiting for, or why it has ended.
                      type: string
                    clusterID:
                      description: The id of the new cluster.
                      type: string
                    replacedClusterID:
                      description: The id of the old cluster.
                      type: string
                    replacedRevision:
                      description: The highest known revision of the old cluster when the restore was prepared.
                      type: integer
                      format: int64
                    ordinal:
                      description: The ordinal of the new volume and its pod.
                      type: integer
                    firstOrdinal:
                      description: The lowest ordinal of the old cluster's pods.
                      type: integer
                    size:
                      description: The highest ordinal of the old cluster's pods, plus one.
                      type: integer
                    volumeUID:
                      description: The uid of the new volume claim.
                      type: string
                    storeID:
                      description: The id of the data on the new volume.
                      type: string
                    report:
                      description: What the restore has found in the backup.
                      type: object
                      required: [backupRevision, revision, disabledUsers, missingTenants, warnings]
                      properties:
                        backupRevision:
                          description: The revision of the backup.
                          type: integer
                          format: int64
                        revision:
                          description: The revision at which the new cluster continues.
                          type: integer
                          format: int64
                        origin:
                          description: The cluster from which the backup comes.
                          type: string
                        savedAt:
                          description: When the cluster had the state of the backup, if the backup's name tells that.
                          type: string
                          format: date-time
                        fileTime:
                          description: When the backup's file was last written, if its name has no time.
                          type: string
                          format: date-time
                        bytes:
                          description: The size of the backup.
                          type: integer
                          format: int64
                        authMode:
                          description: The authentication mode on the new volume. One of Off, Allow and Require.
                          type: string
                        stateMachine:
                          description: The custom state machine of the backup. If this is set, the two revisions are log indexes.
                          type: string
                        disabledUsers:
                          description: The managed users in the backup that have no RaftUser. They cannot log in.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            type: string
                        missingTenants:
                          description: The key prefixes of the present tenants that the backup lacks.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            type: string
                        warnings:
                          description: What else the owner should know.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            type: string
                        accessWarnings:
                          description: This many of the first warnings apply only if the present users are not carried over.
                          type: integer
                    access:
                      description: How the restore keeps the present users, roles and fences.
                      type: object
                      required: [state]
                      properties:
                        state:
                          description: It is `NotRead` while no old member responds. The backup's users and fences then apply. Only earlier operators have written `NotSupported`, which has the same effect.
                          type: string
                          enum: [Carried, NotRead, NotSupported]
                        podName:
                          description: The pod from which they were read last.
                          type: string
                        readAt:
                          description: When they were read last.
                          type: string
                          format: date-time
                        version:
                          description: A text that changes whenever they do.
                          type: string
                        isCurrent:
                          description: False if that pod may have missed changes.
                          type: boolean
                        differences:
                          description: How they differ from those of the backup.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            type: string
                        silentSince:
                          description: The time since which the last check before the switch waits for that pod.
                          type: string
                          format: date-time
                        isFinal:
                          description: True once the old members have stopped, and have been checked for the last time.
                          type: boolean
                    targetRevision:
                      description: The revision that the continuous backup has to reach before the old cluster is abandoned.
                      type: integer
                      format: int64
                    unreachable:
                      description: The old pods that do not respond, and that the owner has not confirmed to be down.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                    failure:
                      description: Why the restore is being undone, unless it was cancelled.
                      type: string
                rotation:
                  description: The latest rotation of credentials, which `kubectl raft rotate` starts.
                  type: object
                  required: [id, credentials, phase, since, message]
                  properties:
                    id:
                      description: The id of the rotation.
                      type: string
                    credentials:
                      description: The credentials that are rotated.
                      type: array
                      x-kubernetes-list-type: atomic
                      maxItems: 3
                      items:
                        type: string
                        enum: [admin-token, members-ca, users-ca]
                    unfinished:
                      description: The other credentials whose last rotation was cancelled or has failed, so that their old versions may still work.
                      type: array
                      x-kubernetes-list-type: atomic
                      maxItems: 3
                      items:
                        type: string
                        enum: [admin-token, members-ca, users-ca]
                    phase:
                      description: The current step of the rotation, or how it has ended.
                      type: string
                      enum:
                        [
                          Trusting,
                          Issuing,
                          UpdatingSecrets,
                          WaitingForClients,
                          Revoking,
                          Complete,
                          Cancelled,
                          Failed,
                        ]
                    since:
                      description: When the phase began.
                      type: string
                      format: date-time
                    cause:
                      description: What has happened to a CA, if that makes this rotation necessary.
                      type: string
                    continuesAt:
                      description: When the rotation continues without its owner, because the members' certificate expires soon and its CA cannot renew it.
                      type: string
                      format: date-time
                    message:
                      description: What the rotation is waiting for, or why it has ended.
                      type: string
                certificatesIssued:
                  description: True once the members have had a certificate. From then on, only a rotation replaces a CA.
                  type: boolean
                missingSecrets:
                  description: The Secrets with a CA or the admin token that are gone. The operator waits until they are put back, or replaced by a rotation.
                  type: array
                  x-kubernetes-list-type: atomic
                  maxItems: 3
                  items:
                    type: string
                supportsStartOrdinal:
                  description: True if Kubernetes lets the StatefulSet's pods begin above ordinal 0, so that they can skip abandoned volumes. It is only set after a recovery or a restore in place.
                  type: boolean
                abandoned:
                  description: What is left of clusters that were replaced by a recovery from a lost quorum, or by a restore in place.
                  type: object
                  required: [clusterIDs, volumes]
                  properties:
                    clusterIDs:
                      description: The ids of the abandoned clusters. The members of these clusters serve no clients.
                      type: array
                      maxItems: 1000
                      items:
                        type: string
                    survivorUID:
                      description: The uid of the claim from which the last recovery began. If its member has to move to another ordinal, the claim is added to `volumes`.
                      type: string
                    volumes:
                      description: The volumes of the abandoned clusters, which the operator does not use again. To release a volume, delete its claim, and then its pod if it has one.
                      type: array
                      maxItems: 1000
                      items:
                        type: object
                        required: [name, uid, ordinal]
                        properties:
                          name:
                            description: The name of the claim.
                            type: string
                          uid:
                            description: The uid of the claim.
                            type: string
                          ordinal:
                            description: The number at the end of the name of the volume's pod.
                            type: integer
                            format: int32
                conditions:
                  description: The state of the cluster, by type. `kubectl wait --for=condition=Ready` waits until the cluster runs as specified. It then accepts writes, unless a mirror has closed it, which the condition Closed shows.
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type:
                        description: What the condition is about, such as Ready, Available, Degraded or ScaleBlocked.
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
                        description: The generation of the spec that the condition is about.
                        type: integer
                        format: int64
                        minimum: 0
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
