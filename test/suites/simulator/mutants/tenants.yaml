# Mutants of the rules on who may use a tenant. The fields are those of mutants.yaml.
mutants:
  - name: resumption-ends-every-reason
    group: tenants
    rule: "ending a suspension ends no other reason for which a tenant is closed"
    source: "Why a tenant is closed"
    killedBy: sim
    profile: tenants
    quick: true
    edits:
      - file: src/model/closure.ts
        before: |-
          one === reason ? holds : closure.reasons.includes(one),
        after: |-
          one === reason ? holds : (holds || reason !== "suspended") && closure.reasons.includes(one),
  - name: suspension-ends-the-guard
    group: tenants
    rule: "a mirror guards the old copy while its target is suspended"
    source: "Promotion"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/mirror/after-promotion.ts
        before: |-
          isRecorded && !isClosedFor(facts.gate, "fenced");
        after: |-
          isRecorded && !isClosedFor(facts.gate, "fenced") && !isClosedFor(facts.gate, "suspended");
  - name: restore-goes-by-the-name
    group: tenants
    rule: "a restore in place closes a tenant that gets the keys of another with its name"
    source: "Users and fences"
    killedBy: sim
    profile: tenants
    quick: true
    edits:
      - file: src/state-machine/kv/auth/restored-access.ts
        before: |-
          const isForeign = hasOtherKeys(keyspace, sources) ||
        after: |-
          const isForeign =
  - name: restored-source-is-a-stranger
    group: tenants
    rule: "a mirror fences its source again after a restore has lost the fence"
    source: "Promotion"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/mirror/guard.ts
        before: |-
          identity === "unknown" && gate.attempt < sourceAttempt
        after: |-
          gate.attempt < sourceAttempt
  - name: cap-needs-a-raftuser
    group: tenants
    rule: "a cap applies whatever has happened to the RaftUser"
    source: "When caps and suspensions apply"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/operator/users/plan-rules.ts
        before: |-
          steps.push({ kind: "cap", tenant, restriction: { name, maxLimits } });
        after: |-
          continue;
  - name: revocation-waits-for-a-password
    group: tenants
    rule: "a revocation does not wait for the Secret with the next password"
    source: "A user's credentials"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/operator/users/plan-withdrawal.ts
        before: |-
          && mayRevoke(reached.facts)
        after: |-
          && mayRevoke(reached.facts) && obstacle.reason !== "NoPassword"
  - name: restore-reuses-revisions
    group: tenants
    rule: "a restored cluster continues above every revision that a client can have seen"
    source: "After lost writes"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/snapshot-files/later-snapshot.ts
        before: |-
          revision > saved.revision ? revision - saved.revision : LOST_REVISIONS;
        after: |-
          revision > saved.revision ? 1 : LOST_REVISIONS;
  - name: admission-keeps-deleted-users
    group: tenants
    rule: "a managed user without a RaftUser is locked before old data serves clients"
    source: "After lost writes"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/operator/plan/admission.ts
        before: |-
          managed.filter((name) => !vouched.has(name))
        after: |-
          managed.filter(() => vouched.size < 0)
  - name: restore-forgets-the-fence
    group: tenants
    rule: "a tenant that has moved away stays closed after a restore"
    source: "After lost writes"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/operator/users/tenant-fence.ts
        before: |-
          return record === null || isClosed === true ||
        after: |-
          return record === null || record.attempt >= 0 || isClosed === true ||
  - name: leases-outlive-a-loss
    group: tenants
    rule: "a lease cannot be renewed once acknowledged writes may be lost"
    source: "After lost writes"
    killedBy: sim
    profile: tenants
    edits:
      - file: src/api/lease/reign.ts
        before: |-
          return lease !== null && !this.#leases.precedesLoss(lease);
        after: |-
          return lease !== null;
