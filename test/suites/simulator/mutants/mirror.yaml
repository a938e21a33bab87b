# Mutants of mirrors and of their log entries. The fields are those of mutants.yaml.
mutants:
  - name: target-opens-before-the-fence
    group: mirror
    rule: "a planned promotion opens the target only after the source is fenced"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    quick: true
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          const sourceAttempt = await fence.raise(number, seen);
        after: |-
          await this.#finishCopy();
          await this.#open(0);
          const sourceAttempt = await fence.raise(number, seen);
  - name: no-catch-up-after-the-fence
    group: mirror
    rule: "the writes from just before the fence are copied"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          await follower.catchUp();
          const [hasLeases,
        after: |-
          const [hasLeases,
  - name: no-leases-after-the-fence
    group: mirror
    rule: "the leases are compared while the source is fenced"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          follower.leases.align({ rereads: false }),
        after: |-
          true,
  - name: no-users-after-the-fence
    group: mirror
    rule: "the users are compared while the source is fenced"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          alignUsers(this.#run),
        after: |-
          null,
  - name: fence-lifted-while-open-is-unknown
    group: mirror
    rule: "the fence stays while a request to open the target may still arrive"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          error instanceof Overtaken && (await this.#isStillClosed())
        after: |-
          !(error instanceof Overtaken) || (await this.#isStillClosed())
  - name: dry-run-promotes
    group: mirror
    rule: "a dry run does not touch the source"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          if (request.isDryRun) {
        after: |-
          if (request.isDryRun && fence === null) {
  - name: alarm-lift-ignores-the-number
    group: mirror
    rule: "a paused pod never disarms the alarm of a later promotion"
    source: "AlarmFence"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/fences.ts
        before: |-
          .own.filter((one) => one < number)
        after: |-
          .own
  - name: gate-lift-ignores-the-number
    group: mirror
    rule: "a paused pod never opens a source that a later promotion has fenced"
    source: "GateFence"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/fences.ts
        before: |-
          own === null || own.fence >= number
        after: |-
          own === null
  - name: cancelled-fence-stays
    group: mirror
    rule: "the fence of a cancelled promotion is lifted, even if its pod has died"
    source: "liftOldFences"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/keep-up.ts
        before: |-
          liftBelow(facts.gate.attempt)
        after: |-
          liftBelow(0)
  - name: open-ignores-the-attempt
    group: mirror
    rule: "a cancelled promotion cannot open the target"
    source: "applyToKeyspace"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/state-machine/kv/writing/keyspace-batch.ts
        before: |-
          command.attempt === gate.attempt &&
        after: |-
          (command.type === "openSpace" || command.attempt === gate.attempt) &&
  - name: open-ignores-the-step
    group: mirror
    rule: "the target opens with the data that the sender of the entry has seen"
    source: "applyToKeyspace"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/state-machine/kv/writing/keyspace-batch.ts
        before: |-
          command.type === "closeSpace" || command.step
        after: |-
          command.type !== "copyToSpace" || command.step
  - name: copy-ignores-the-attempt
    group: mirror
    rule: "a change of the plan stops the copy entries of earlier runs"
    source: "applyToKeyspace"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/state-machine/kv/writing/keyspace-batch.ts
        before: |-
          command.attempt === gate.attempt &&
        after: |-
          (command.type === "copyToSpace" || command.attempt === gate.attempt) &&
  - name: copy-ignores-the-step
    group: mirror
    rule: "a late or repeated copy entry has no effect"
    source: "applyToKeyspace"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/state-machine/kv/writing/keyspace-batch.ts
        before: |-
          command.type === "closeSpace" || command.step
        after: |-
          command.type !== "openSpace" || command.step
  - name: old-records-are-no-evidence
    group: mirror
    rule: "a source whose old records differ from the copy is not copied again"
    source: "checkRecords"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/forks.ts
        before: |-
          evidence !== undefined
        after: |-
          evidence !== undefined && copied < 0
  - name: jump-is-no-evidence
    group: mirror
    rule: "a source whose revision was raised by a restore is not copied again"
    source: "checkJump"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/forks.ts
        before: |-
          Math.min(writable, JUMP_MAX)
        after: |-
          Math.min(writable, JUMP_MAX) + LOST_REVISIONS
  - name: gates-ignore-the-position
    group: mirror
    rule: "a tenant stays closed while the copy has a part of its restore"
    source: "rowsDuring"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/tenant-gates.ts
        before: |-
          ahead.size === 0
        after: |-
          ahead.size >= 0
  - name: gates-are-read-late
    group: mirror
    rule: "the gates are read before the changes of a restore are written"
    source: "ChangeCopier"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/change-copier.ts
        before: |-
          if (isFirst) {
        after: |-
          if (!isFirst) {
  - name: backlog-is-dropped
    group: mirror
    rule: "the writes during a long copy reach the target"
    source: "Backlog"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/backlog.ts
        before: |-
          keep([...changes])
        after: |-
          keep([...changes].slice(1))
  - name: caught-up-time-taken-at-the-end
    group: mirror
    rule: "the target has every write from before caughtUpAt"
    source: "Follower"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/follower.ts
        before: |-
          log.update({ caughtUpAtMs });
        after: |-
          log.update({ caughtUpAtMs: clock.now() });
  - name: half-a-revision-counts-as-complete
    group: mirror
    rule: "a target with a part of a revision cannot be promoted without its source"
    source: "ChangeCopier"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/change-copier.ts
        before: |-
          part === "head" && log.note.isComplete
        after: |-
          true
  - name: old-mirror-fences-the-returned-source
    group: mirror
    rule: "a mirror stops guarding a source that a later mirror has opened"
    source: "Guard"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/guard.ts
        before: |-
          later.fence > sourceAttempt
        after: |-
          later.fence < 0
  - name: fence-without-confirmation
    group: mirror
    rule: "a request whose command has died fences nothing"
    source: "Promotion"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          request.needsConfirmation === true && !request.isDryRun;
        after: |-
          request.needsConfirmation === true && request.isDryRun;
  - name: silence-counts-as-confirmation
    group: mirror
    rule: "a request that nobody confirms expires"
    source: "isConfirmed"
    killedBy: sim
    profile: mirror
    edits:
      - file: src/mirror/confirmation.ts
        before: |-
          return false;
        after: |-
          return true;
  - name: released-request-needs-confirmation
    group: mirror
    rule: "the request of an older raftctl is carried out without a confirmation"
    source: "Promotion"
    # The random runs repeat a request that has failed, so only a scene notices this.
    killedBy: integration
    suites: [test/simulation/mirror/promotions.test.ts]
    edits:
      - file: src/mirror/promotion.ts
        before: |-
          request.needsConfirmation === true && !request.isDryRun;
        after: |-
          !request.isDryRun;
