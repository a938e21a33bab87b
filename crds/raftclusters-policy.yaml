# Generated from src/operator/crd/raftcluster.yaml and src/operator/crd/deletion-protection.yaml by scripts/gen-definition.mjs: change that and run npm run gen.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: raftclusters.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - raft.crabmq.io
        apiVersions:
          - v1alpha1
        resources:
          - raftclusters
        operations:
          - CREATE
          - UPDATE
        scope: "*"
  matchConditions:
    - name: changed
      expression: oldObject == null || dyn(object).?spec.?resources.orValue({}) != dyn(oldObject).?spec.?resources.orValue({}) || dyn(object).?spec.?auxiliaryPods.?resources.orValue({}) != dyn(oldObject).?spec.?auxiliaryPods.?resources.orValue({})
  variables:
    - name: resources_requests
      expression: dyn(object).?spec.?resources.?requests.orValue({})
    - name: resources_limits
      expression: dyn(object).?spec.?resources.?limits.orValue({})
    - name: resources
      expression: dyn(object).?spec.?resources.orValue({})
    - name: auxiliaryPods_resources_requests
      expression: dyn(object).?spec.?auxiliaryPods.?resources.?requests.orValue({})
    - name: auxiliaryPods_resources_limits
      expression: dyn(object).?spec.?auxiliaryPods.?resources.?limits.orValue({})
    - name: auxiliaryPods_resources
      expression: dyn(object).?spec.?auxiliaryPods.?resources.orValue({})
  validations:
    - expression: variables.resources_requests.all(name, ((type(variables.resources_requests[name]) == int || type(variables.resources_requests[name]) == double || type(variables.resources_requests[name]) == string)) && isQuantity(string(variables.resources_requests[name])) && quantity(string(variables.resources_requests[name])).compareTo(quantity('0')) >= 0)
      message: spec.resources.requests must have quantities of at least 0, such as 100m, 0.5 or 256Mi
      messageExpression: "'spec.resources.requests must have quantities of at least 0, such as 100m, 0.5 or 256Mi, found %s'.format([variables.resources_requests])"
    - expression: variables.resources_requests.all(name, (name in ['cpu', 'memory', 'ephemeral-storage'] || (name.startsWith('hugepages-') && isQuantity(name.substring(10)) && quantity(name.substring(10)).isGreaterThan(quantity('0'))) || (name.contains('/') && (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && !(((name.contains('/') && !name.contains('kubernetes.io/'))) && name.startsWith('requests.')))))
      message: "spec.resources.requests must have no such resource: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor's, such as example.com/device, are known"
      messageExpression: "'spec.resources.requests must have no such resource, found %s: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor\\'s, such as example.com/device, are known'.format([variables.resources_requests])"
    - expression: variables.resources_requests.all(name, !((name.contains('/') && !name.contains('kubernetes.io/'))) || quantity(string(variables.resources_requests[name])).isInteger())
      message: spec.resources.requests must have a whole number of a vendor's resource
      messageExpression: "'spec.resources.requests must have a whole number of a vendor\\'s resource, found %s'.format([variables.resources_requests])"
    - expression: variables.resources_requests.all(name, !name.startsWith('hugepages-') || !isQuantity(name.substring(10)) || quantity(string(variables.resources_requests[name])).isInteger() && quantity(string(variables.resources_requests[name])).asInteger() % quantity(name.substring(10)).asInteger() == 0)
      message: spec.resources.requests must have a whole number of huge pages
      messageExpression: "'spec.resources.requests must have a whole number of huge pages, found %s'.format([variables.resources_requests])"
    - expression: variables.resources_limits.all(name, ((type(variables.resources_limits[name]) == int || type(variables.resources_limits[name]) == double || type(variables.resources_limits[name]) == string)) && isQuantity(string(variables.resources_limits[name])) && quantity(string(variables.resources_limits[name])).compareTo(quantity('0')) >= 0)
      message: spec.resources.limits must have quantities of at least 0, such as 100m, 0.5 or 256Mi
      messageExpression: "'spec.resources.limits must have quantities of at least 0, such as 100m, 0.5 or 256Mi, found %s'.format([variables.resources_limits])"
    - expression: variables.resources_limits.all(name, (name in ['cpu', 'memory', 'ephemeral-storage'] || (name.startsWith('hugepages-') && isQuantity(name.substring(10)) && quantity(name.substring(10)).isGreaterThan(quantity('0'))) || (name.contains('/') && (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && !(((name.contains('/') && !name.contains('kubernetes.io/'))) && name.startsWith('requests.')))))
      message: "spec.resources.limits must have no such resource: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor's, such as example.com/device, are known"
      messageExpression: "'spec.resources.limits must have no such resource, found %s: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor\\'s, such as example.com/device, are known'.format([variables.resources_limits])"
    - expression: variables.resources_limits.all(name, !((name.contains('/') && !name.contains('kubernetes.io/'))) || quantity(string(variables.resources_limits[name])).isInteger())
      message: spec.resources.limits must have a whole number of a vendor's resource
      messageExpression: "'spec.resources.limits must have a whole number of a vendor\\'s resource, found %s'.format([variables.resources_limits])"
    - expression: variables.resources_limits.all(name, !name.startsWith('hugepages-') || !isQuantity(name.substring(10)) || quantity(string(variables.resources_limits[name])).isInteger() && quantity(string(variables.resources_limits[name])).asInteger() % quantity(name.substring(10)).asInteger() == 0)
      message: spec.resources.limits must have a whole number of huge pages
      messageExpression: "'spec.resources.limits must have a whole number of huge pages, found %s'.format([variables.resources_limits])"
    - expression: "!has(variables.resources.limits) || !('memory' in variables.resources.limits) || quantity(string(variables.resources.limits['memory'])).compareTo(quantity('256Mi')) >= 0"
      message: spec.resources.limits.memory must be at least 256Mi
      messageExpression: "'spec.resources.limits.memory must be at least 256Mi, found %s'.format([variables.resources_limits])"
    - expression: "!has(variables.resources.limits) || !has(variables.resources.requests) || variables.resources.requests.all(name, !(name in variables.resources.limits) || quantity(string(variables.resources.requests[name])).compareTo(quantity(string(variables.resources.limits[name]))) <= 0)"
      message: spec.resources.requests must not be above spec.resources.limits
      messageExpression: "'spec.resources.requests must not be above spec.resources.limits, found %s'.format([variables.resources_requests])"
    - expression: "!has(variables.resources.requests) || variables.resources.requests.all(name, !(((name.contains('/') && !name.contains('kubernetes.io/'))) || name.startsWith('hugepages-')) || (has(variables.resources.limits) && name in variables.resources.limits && quantity(string(variables.resources.requests[name])).compareTo(quantity(string(variables.resources.limits[name]))) == 0))"
      message: spec.resources.requests must have what spec.resources.limits has, of huge pages and of a vendor's resources
      messageExpression: "'spec.resources.requests must have what spec.resources.limits has, of huge pages and of a vendor\\'s resources, found %s'.format([variables.resources_requests])"
    - expression: "!(((has(variables.resources.requests) && variables.resources.requests.exists(name, name.startsWith('hugepages-')))) || ((has(variables.resources.limits) && variables.resources.limits.exists(name, name.startsWith('hugepages-'))))) || ((has(variables.resources.requests) && variables.resources.requests.exists(name, name.startsWith('cpu')))) || ((has(variables.resources.requests) && variables.resources.requests.exists(name, name.startsWith('memory')))) || ((has(variables.resources.limits) && variables.resources.limits.exists(name, name.startsWith('cpu')))) || ((has(variables.resources.limits) && variables.resources.limits.exists(name, name.startsWith('memory'))))"
      message: spec.resources must have cpu or memory where it has huge pages
      messageExpression: "'spec.resources must have cpu or memory where it has huge pages, found %s'.format([variables.resources])"
    - expression: variables.auxiliaryPods_resources_requests.all(name, ((type(variables.auxiliaryPods_resources_requests[name]) == int || type(variables.auxiliaryPods_resources_requests[name]) == double || type(variables.auxiliaryPods_resources_requests[name]) == string)) && isQuantity(string(variables.auxiliaryPods_resources_requests[name])) && quantity(string(variables.auxiliaryPods_resources_requests[name])).compareTo(quantity('0')) >= 0)
      message: spec.auxiliaryPods.resources.requests must have quantities of at least 0, such as 100m, 0.5 or 256Mi
      messageExpression: "'spec.auxiliaryPods.resources.requests must have quantities of at least 0, such as 100m, 0.5 or 256Mi, found %s'.format([variables.auxiliaryPods_resources_requests])"
    - expression: variables.auxiliaryPods_resources_requests.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])
      message: spec.auxiliaryPods.resources.requests must have only cpu, memory and ephemeral-storage
      messageExpression: "'spec.auxiliaryPods.resources.requests must have only cpu, memory and ephemeral-storage, found %s'.format([variables.auxiliaryPods_resources_requests])"
    - expression: variables.auxiliaryPods_resources_limits.all(name, ((type(variables.auxiliaryPods_resources_limits[name]) == int || type(variables.auxiliaryPods_resources_limits[name]) == double || type(variables.auxiliaryPods_resources_limits[name]) == string)) && isQuantity(string(variables.auxiliaryPods_resources_limits[name])) && quantity(string(variables.auxiliaryPods_resources_limits[name])).compareTo(quantity('0')) >= 0)
      message: spec.auxiliaryPods.resources.limits must have quantities of at least 0, such as 100m, 0.5 or 256Mi
      messageExpression: "'spec.auxiliaryPods.resources.limits must have quantities of at least 0, such as 100m, 0.5 or 256Mi, found %s'.format([variables.auxiliaryPods_resources_limits])"
    - expression: variables.auxiliaryPods_resources_limits.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])
      message: spec.auxiliaryPods.resources.limits must have only cpu, memory and ephemeral-storage
      messageExpression: "'spec.auxiliaryPods.resources.limits must have only cpu, memory and ephemeral-storage, found %s'.format([variables.auxiliaryPods_resources_limits])"
    - expression: "!has(variables.auxiliaryPods_resources.limits) || !('memory' in variables.auxiliaryPods_resources.limits) || quantity(string(variables.auxiliaryPods_resources.limits['memory'])).compareTo(quantity('256Mi')) >= 0"
      message: spec.auxiliaryPods.resources.limits.memory must be at least 256Mi
      messageExpression: "'spec.auxiliaryPods.resources.limits.memory must be at least 256Mi, found %s'.format([variables.auxiliaryPods_resources_limits])"
    - expression: "!has(variables.auxiliaryPods_resources.limits) || !has(variables.auxiliaryPods_resources.requests) || variables.auxiliaryPods_resources.requests.all(name, !(name in variables.auxiliaryPods_resources.limits) || quantity(string(variables.auxiliaryPods_resources.requests[name])).compareTo(quantity(string(variables.auxiliaryPods_resources.limits[name]))) <= 0)"
      message: spec.auxiliaryPods.resources.requests must not be above spec.auxiliaryPods.resources.limits
      messageExpression: "'spec.auxiliaryPods.resources.requests must not be above spec.auxiliaryPods.resources.limits, found %s'.format([variables.auxiliaryPods_resources_requests])"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: raftclusters.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: raftclusters.raft.crabmq.io
  validationActions:
    - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: deletion-protection.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: raft.crabmq.io/v1alpha1
    kind: RaftCluster
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - raft.crabmq.io
        apiVersions:
          - v1alpha1
        resources:
          - raftclusters
        operations:
          - UPDATE
          - DELETE
        scope: "*"
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - namespaces
          - persistentvolumeclaims
          - secrets
        operations:
          - DELETE
        scope: "*"
  variables:
    - name: deleted
      expression: "request.operation == 'DELETE' ? request.resource.resource : ''"
    - name: name
      expression: string(dyn(oldObject).metadata.name)
    - name: cluster
      expression: string(dyn(params).metadata.name)
    - name: isProtected
      expression: dyn(params).spec.?deletionProtection.orValue(false) == true
    - name: isExempt
      expression: dyn(oldObject).metadata.?annotations[?'raft.crabmq.io/deletable'].orValue('') == dyn(oldObject).metadata.uid
    - name: members
      expression: dyn(params).?status.?members.orValue([])
    - name: isMembersClaim
      expression: "size(variables.members) == 0 ? variables.name.matches('^data-' + variables.cluster + '-(0|[1-9][0-9]*)$') : variables.members.exists(member, member.role != 'Learner' && variables.name == 'data-' + variables.cluster + '-' + string(member.ordinal))"
    - name: hasVolume
      expression: dyn(oldObject).?spec.?volumeName.orValue('') != ''
    - name: isAbandoned
      expression: dyn(params).?status.?abandoned.?volumes.orValue([]).exists(volume, volume.uid == dyn(oldObject).metadata.uid)
    - name: advice
      expression: "'the RaftCluster ' + variables.cluster + ' has spec.deletionProtection. To lift the protection, run: kubectl patch raft ' + variables.cluster + ' --namespace ' + string(dyn(params).metadata.namespace) + ' --type=merge --patch \\'{\"spec\": {\"deletionProtection\": false}}\\''"
  validations:
    - expression: "!(variables.deleted == 'raftclusters' && variables.name == variables.cluster && dyn(oldObject).spec.?deletionProtection.orValue(false) == true)"
      reason: Forbidden
      messageExpression: variables.advice
    - expression: "!(variables.deleted == 'namespaces' && variables.isProtected)"
      reason: Forbidden
      messageExpression: "'in this namespace, ' + variables.advice"
    - expression: "!(variables.deleted == 'persistentvolumeclaims' && variables.isProtected && variables.isMembersClaim && variables.hasVolume && !variables.isAbandoned && !variables.isExempt)"
      reason: Forbidden
      messageExpression: "'this claim holds the data of a member, and ' + variables.advice"
    - expression: "!(variables.deleted == 'secrets' && variables.isProtected && !variables.isExempt && ['-admin-token', '-authority', '-users'].exists(suffix, variables.name == variables.cluster + suffix))"
      reason: Forbidden
      messageExpression: "'this Secret holds a CA or the admin token, and ' + variables.advice"
    - expression: "!(request.operation == 'UPDATE' && request.?dryRun.orValue(false) && 'raft.crabmq.io/protection-probe' in dyn(object).metadata.?annotations.orValue({}))"
      reason: Forbidden
      message: deletion protection is enforced
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: deletion-protection.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: deletion-protection.raft.crabmq.io
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions:
    - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: cluster-deletion-protection.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - raft.crabmq.io
        apiVersions:
          - v1alpha1
        resources:
          - raftclusters
        operations:
          - DELETE
        scope: "*"
  variables:
    - name: cluster
      expression: string(dyn(oldObject).metadata.name)
  validations:
    - expression: dyn(oldObject).?spec.?deletionProtection.orValue(false) != true
      reason: Forbidden
      messageExpression: "'the RaftCluster ' + variables.cluster + ' has spec.deletionProtection. To lift the protection, run: kubectl patch raft ' + variables.cluster + ' --namespace ' + string(dyn(oldObject).metadata.namespace) + ' --type=merge --patch \\'{\"spec\": {\"deletionProtection\": false}}\\''"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: cluster-deletion-protection.raft.crabmq.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: cluster-deletion-protection.raft.crabmq.io
  validationActions:
    - Deny
