# Mutants of the reads that are confirmed beside the run loop. The fields are those of mutants.yaml.
mutants:
  - name: early-read-at-a-new-leader
    group: early-read
    rule: "a leader confirms reads only once its commit index covers earlier terms"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/raft/read-standing.ts
        before: |-
          raft.hasCommittedInTerm();
        after: |-
          term > 0;
      - file: src/raft/read-standing.ts
        before: |-
          role.pendingConfIndex <= log.applied
        after: |-
          (role.pendingConfIndex <= log.applied || !raft.hasCommittedInTerm())
  - name: early-read-in-a-volatile-term
    group: early-read
    rule: "a member takes part only in a term that is durable"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/raft/read-standing.ts
        before: |-
          term !== durableTerm
        after: |-
          term < durableTerm
  - name: early-read-during-a-change
    group: early-read
    rule: "a leader begins no early round while a change of membership is pending"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/raft/read-standing.ts
        before: |-
          role.pendingConfIndex <= log.applied
        after: |-
          role.pendingConfIndex >= 0
  - name: early-read-during-a-transfer
    group: early-read
    rule: "a leader begins no early round while it hands over"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/raft/read-standing.ts
        before: |-
          role.transferee === null
        after: |-
          role.transferee !== raft.id
  - name: early-confirmation-of-an-old-term
    group: early-read
    rule: "a member confirms only the leader of its current term"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          if (this.#standing()?.term === term) {
        after: |-
          if ((this.#standing()?.term ?? 0) >= term) {
  - name: early-read-without-quorum
    group: early-read
    rule: "an early round is confirmed by a majority"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    quick: true
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          (id) => confirmers.has(id)
        after: |-
          (id) => id > 0
  - name: old-answer-confirms-early-round
    group: early-read
    rule: "a response to an earlier round confirms no later one"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          round.number === this.#dependencies
        after: |-
          null !== this.#dependencies
  - name: any-follower-confirms-early
    group: early-read
    rule: "a follower confirms its own read only if it and the leader are a majority"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          id === request.from || id === request.to
        after: |-
          id > 0
  - name: early-read-index-is-applied-index
    group: early-read
    rule: "an early round's read index is the commit index"
    source: "docs/decisions/reads.md"
    killedBy: sim
    profile: slow-reads
    edits:
      - file: src/raft/read-standing.ts
        before: |-
          commit: log.committed
        after: |-
          commit: log.applied
  - name: early-responses-are-signs-of-life
    group: early-read
    rule: "early responses do not count in the check of the quorum"
    source: "docs/decisions/reads.md"
    killedBy: integration
    suites: [test/unit/node/early-reads.test.ts]
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          this.#countConfirmation(message);
          return true;
        after: |-
          this.#countConfirmation(message);
          return false;
  - name: early-heartbeats-reset-timers
    group: early-read
    rule: "early heartbeats reset no election timer"
    source: "docs/decisions/reads.md"
    killedBy: integration
    suites: [test/unit/node/early-reads.test.ts]
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          this.#confirmLeader(message);
          return true;
        after: |-
          this.#confirmLeader(message);
          return false;
  - name: early-rounds-without-end
    group: early-read
    rule: "a member whose loop is stuck stops confirming reads"
    source: "docs/decisions/reads.md"
    killedBy: integration
    suites: [test/unit/node/early-reads.test.ts]
    edits:
      - file: src/core/requests/early-reads.ts
        before: |-
          this.#turnAtMs < electionMs
        after: |-
          this.#turnAtMs < 1000 * electionMs
