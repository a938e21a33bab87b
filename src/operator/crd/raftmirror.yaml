# The CRD of RaftMirror. Files are generated from it as from src/operator/crd/raftcluster.yaml.
phrases:
  dnsName($name): $name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
  dnsLabel($name): $name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: raftmirrors.raft.crabmq.io
  annotations:
    # Deleting the CRD stops every mirror: `helm uninstall` leaves it alone.
    helm.sh/resource-policy: keep
    # Argo CD and Flux would still prune a CRD that has only Helm's annotation.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: raft.crabmq.io
  scope: Namespaced
  names:
    kind: RaftMirror
    listKind: RaftMirrorList
    plural: raftmirrors
    singular: raftmirror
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
        - name: Tenant
          type: string
          jsonPath: .spec.tenant
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Lag
          type: integer
          jsonPath: .status.lagSeconds
          description: How many seconds the target is behind the source.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Position
          type: integer
          priority: 1
          jsonPath: .status.position
        - name: Message
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].message
      schema:
        openAPIV3Schema:
          description: Copies a running etcd, RaftCluster or tenant into a RaftCluster or one of its tenants, and keeps the copy up to date. The target is closed to clients until `kubectl raft promote` opens it. Deleting the RaftMirror stops its pod, and neither opens the target nor deletes the copy.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 56
              message: "metadata.name must have at most 56 characters: the name of a Deployment is made from it"
          properties:
            apiVersion:
              description: raft.crabmq.io/v1alpha1.
              type: string
            kind:
              description: RaftMirror.
              type: string
            metadata:
              type: object
            spec:
              description: What is copied, and where to.
              type: object
              required: [clusterName, source]
              x-kubernetes-validations:
                - rule: "self.clusterName == oldSelf.clusterName && (has(self.tenant) ? has(oldSelf.tenant) && self.tenant == oldSelf.tenant : !has(oldSelf.tenant))"
                  message: "spec.clusterName and spec.tenant cannot be changed: create another RaftMirror"
              properties:
                clusterName:
                  description: The RaftCluster in this namespace that receives the copy. It cannot be changed.
                  type: string
                  maxLength: 40
                  x-kubernetes-validations:
                    - rule: dnsLabel(self)
                      message: "must be a name of lower-case letters, digits and inner dashes"
                tenant:
                  description: The tenant that receives the copy, as `status.userName` of its RaftUser names it, such as `team-a/vc1`. If unset, the whole cluster is the target. It cannot be changed.
                  type: string
                  maxLength: 64
                  x-kubernetes-validations: &tenant
                    - rule: self.matches('^[a-z0-9][-a-z0-9]*[/_][-a-z0-9._]+$')
                      message: "must be NAMESPACE/NAME, as in status.userName of the tenant's RaftUser"
                source:
                  description: The etcd or RaftCluster to copy from. You can correct these fields, which restarts the pod.
                  type: object
                  required: [endpoints]
                  x-kubernetes-validations:
                    - rule: "!has(self.prefix) || !has(self.tenant)"
                      message: "must not have both prefix and tenant: a tenant is always copied as a whole"
                  properties:
                    endpoints:
                      description: The client URLs of the source, such as `https://10.0.0.1:2379`. List the members of an etcd and not its Service, because fenced members fail their readiness probes.
                      type: array
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: self.all(one, one.startsWith('http://')) || self.all(one, !one.startsWith('http://'))
                          message: "must all begin with https://, or all with http://"
                      items:
                        type: string
                        maxLength: 300
                        x-kubernetes-validations:
                          - rule: self.matches('^https?://(\\[[0-9A-Fa-f:.]+\\]|[-A-Za-z0-9_.]+):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])/?$')
                            message: "must be one URL with a port and without a path, such as https://10.0.0.1:2379"
                    secretName:
                      description: A Secret in this namespace with root's credentials for the source. It may have `ca.crt`, `tls.crt` and `tls.key`, `username` and `password`, and a RaftCluster's admin token as `token`. Changes of its contents need no restart.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations: &dnsName
                        - rule: dnsName(self)
                          message: "must be a name of lower-case letters, digits, '-' and '.', with a letter or digit at both ends"
                    prefix:
                      description: Copies only the keys that begin with this prefix. The keys keep the prefix.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    tenant:
                      description: Copies only this tenant of a RaftCluster, such as `team-a/vc1`.
                      type: string
                      maxLength: 64
                      x-kubernetes-validations: *tenant
                copyRateMiB:
                  description: The most MiB per second that the mirror reads from the source while it copies or compares all keys. A low rate therefore also slows down the verification during a promotion. If unset, there is no limit.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 10000
                scratch:
                  description: A volume on which the pod keeps the source's data during the initial copy. It is deleted with the pod. If unset, the pod uses the disk of its Kubernetes node.
                  type: object
                  required: [size]
                  properties:
                    size:
                      description: The size of the volume, which must hold twice the source's data.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && !quantity(self).isLessThan(quantity('1Mi'))
                          message: "must be a quantity of at least 1Mi, such as 10Gi"
                    storageClassName:
                      description: The StorageClass of the volume. If unset, it is the same as for the cluster's members.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations: *dnsName
                resources:
                  description: Requests and limits of the pod's container. The pod takes its image, node selector, node affinity and tolerations from the cluster, and its labels, annotations and any other requests and limits from the cluster's `spec.auxiliaryPods`.
                  type: object
                  default:
                    requests: { cpu: 100m, memory: 256Mi }
                    limits: { memory: 1Gi }
                  properties:
                    requests:
                      description: What the scheduler reserves for the container, by name of the resource.
                      type: object
                      maxProperties: 8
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
                      additionalProperties: *quantity
            status:
              description: The state that the operator last observed. It is updated about every ten seconds, and keeps the last known progress while the pod is unreachable.
              type: object
              # Flux takes a resource without a status as ready. With this default, it waits for the operator.
              default: { observedGeneration: -1 }
              properties:
                observedGeneration:
                  description: The generation of the spec that the status describes, or -1 until the operator has seen the resource.
                  type: integer
                  format: int64
                phase:
                  description: Pending, Copying, Following, Verifying, Fencing or Promoted.
                  type: string
                clusterID:
                  description: The id of the cluster that holds the copy.
                  type: string
                position:
                  description: The source's revision up to which the target has all changes.
                  type: integer
                  format: int64
                sourceRevision:
                  description: The latest revision that the source has reported.
                  type: integer
                  format: int64
                caughtUpAt:
                  description: When the target last had all changes of the source. If the source is lost, later writes may be missing.
                  type: string
                  format: date-time
                lagSeconds:
                  description: How many seconds the target is behind the source. It is absent before the mirror has first caught up, and after the promotion.
                  type: integer
                  format: int64
                conditions:
                  description: Ready is True once the copy is complete, as long as the mirror has no problem. Promoted is True once the target has been opened.
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type:
                        description: Ready or Promoted.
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
