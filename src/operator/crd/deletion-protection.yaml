# The policies behind spec.deletionProtection. scripts/gen-definition.mjs adds them to
# crds/raftclusters-policy.yaml, with their bindings and the annotations of the CRD.
#
# The API server evaluates the first one once for each RaftCluster in the namespace of the request,
# which is then `params`. So it needs no operator, and a change of the spec takes effect at once.
name: deletion-protection.raft.crabmq.io
spec:
  # With Fail, nobody could delete any Secret, claim or namespace while the CRD is missing.
  failurePolicy: Ignore
  paramKind: { apiVersion: raft.crabmq.io/v1alpha1, kind: RaftCluster }
  # All defaults are written out, because Helm 4 takes any difference for a change by somebody else.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [raft.crabmq.io]
        apiVersions: [v1alpha1]
        resources: [raftclusters]
        operations: [UPDATE, DELETE]
        scope: "*"
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [namespaces, persistentvolumeclaims, secrets]
        operations: [DELETE]
        scope: "*"
  variables:
    - name: deleted
      expression: "request.operation == 'DELETE' ? request.resource.resource : ''"
    # The request itself has no name if a whole collection is deleted.
    - name: name
      expression: string(dyn(oldObject).metadata.name)
    - name: cluster
      expression: string(dyn(params).metadata.name)
    - name: isProtected
      expression: dyn(params).spec.?deletionProtection.orValue(false) == true
    # The operator sets this annotation on a claim before it deletes it. A copy of the object has
    # another uid, and so is protected again.
    - name: isExempt
      expression: dyn(oldObject).metadata.?annotations[?'raft.crabmq.io/deletable'].orValue('') == dyn(oldObject).metadata.uid
    - name: members
      expression: dyn(params).?status.?members.orValue([])
    # Until the status lists members, any claim with the cluster's name may hold its data.
    - name: isMembersClaim
      expression: >-
        size(variables.members) == 0
        ? variables.name.matches('^data-' + variables.cluster + '-(0|[1-9][0-9]*)$')
        : variables.members.exists(member, member.role != 'Learner'
        && variables.name == 'data-' + variables.cluster + '-' + string(member.ordinal))
    # A claim without a volume holds no data. The operator deletes it once its class is corrected.
    - name: hasVolume
      expression: dyn(oldObject).?spec.?volumeName.orValue('') != ''
    - name: isAbandoned
      expression: dyn(params).?status.?abandoned.?volumes.orValue([]).exists(volume, volume.uid == dyn(oldObject).metadata.uid)
    - name: advice
      expression: >-
        'the RaftCluster ' + variables.cluster + ' has spec.deletionProtection. To lift the protection, run: kubectl patch raft '
        + variables.cluster + ' --namespace ' + string(dyn(params).metadata.namespace)
        + ' --type=merge --patch \'{"spec": {"deletionProtection": false}}\''
  validations:
    # The old object is newer than `params` can be, which come from a cache.
    - expression: >-
        !(variables.deleted == 'raftclusters' && variables.name == variables.cluster
        && dyn(oldObject).spec.?deletionProtection.orValue(false) == true)
      reason: Forbidden
      messageExpression: variables.advice
    # The deletion of a namespace cannot be undone, and would stop the members.
    - expression: "!(variables.deleted == 'namespaces' && variables.isProtected)"
      reason: Forbidden
      messageExpression: "'in this namespace, ' + variables.advice"
    - expression: >-
        !(variables.deleted == 'persistentvolumeclaims' && variables.isProtected
        && variables.isMembersClaim && variables.hasVolume && !variables.isAbandoned && !variables.isExempt)
      reason: Forbidden
      messageExpression: "'this claim holds the data of a member, and ' + variables.advice"
    - expression: >-
        !(variables.deleted == 'secrets' && variables.isProtected && !variables.isExempt
        && ['-admin-token', '-authority', '-users'].exists(suffix, variables.name == variables.cluster + suffix))
      reason: Forbidden
      messageExpression: "'this Secret holds a CA or the admin token, and ' + variables.advice"
    # The operator sends this dry run to find out whether the policy works.
    - expression: >-
        !(request.operation == 'UPDATE' && request.?dryRun.orValue(false)
        && 'raft.crabmq.io/protection-probe' in dyn(object).metadata.?annotations.orValue({}))
      reason: Forbidden
      message: deletion protection is enforced
---
# A restarted API server needs up to half a minute to find the kind of the first policy's parameters,
# and ignores that policy meanwhile. This one has no parameters, so it works from the first request.
name: cluster-deletion-protection.raft.crabmq.io
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [raft.crabmq.io]
        apiVersions: [v1alpha1]
        resources: [raftclusters]
        operations: [DELETE]
        scope: "*"
  variables:
    - name: cluster
      expression: string(dyn(oldObject).metadata.name)
  validations:
    - expression: dyn(oldObject).?spec.?deletionProtection.orValue(false) != true
      reason: Forbidden
      messageExpression: >-
        'the RaftCluster ' + variables.cluster + ' has spec.deletionProtection. To lift the protection, run: kubectl patch raft '
        + variables.cluster + ' --namespace ' + string(dyn(oldObject).metadata.namespace)
        + ' --type=merge --patch \'{"spec": {"deletionProtection": false}}\''
