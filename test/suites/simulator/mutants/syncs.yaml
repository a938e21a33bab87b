# Mutants of the work that goes on during a sync. The fields are those of mutants.yaml.
mutants:
  - name: overlap-in-a-new-term
    group: sync
    rule: "a new term or vote is stored before anything overtakes a write"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          const entries = isSteady && log.onlyGrows()
        after: |-
          const entries = (isSteady || raft.role.name === "follower") && log.onlyGrows()
  - name: overlap-with-a-truncation
    group: sync
    rule: "nothing goes on while entries are being replaced"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          unstable.offset === this.#storage.lastIndex() + 1
        after: |-
          unstable.offset <= this.#storage.lastIndex() + 1
  - name: change-stored-without-commit
    group: sync
    rule: "a change of membership is stored together with the commit index"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          entries === null || entries.some(({ type }) => type !== "normal")
        after: |-
          entries === null
  - name: acknowledged-during-the-sync
    group: sync
    rule: "an acknowledgement waits for the sync of its entries"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          messages: this.#takeImmediate(), persistedMessages: promises
        after: |-
          messages: [...this.#takeImmediate(), ...promises], persistedMessages: []
  - name: other-terms-during-a-sync
    group: sync
    rule: "only messages of the current term are stepped during a sync"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          (term === 0 || term === this.#raft.term)
        after: |-
          (term === 0 || term >= this.#raft.term)
  - name: elections-during-a-sync
    group: sync
    rule: "votes and transfers wait for the sync"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          STEADY_TYPES.has(type) && (term
        after: |-
          (STEADY_TYPES.has(type) || type !== "snapshot") && (term
  - name: unsynced-entries-applied
    group: sync
    rule: "only durable entries are applied during a sync"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          applies ? log.nextCommittedEntries(false) : []
        after: |-
          applies ? log.nextCommittedEntries(true) : []
  - name: change-applied-during-a-sync
    group: sync
    rule: "a change of membership is not applied during a sync"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          change === -1 ? committed : committed.slice(0, change)
        after: |-
          change >= -1 ? committed : []
  - name: commit-stored-beyond-the-log
    group: sync
    rule: "the stored commit index does not pass the stored log"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          Math.min(committed, unstable.offset - 1)
        after: |-
          Math.max(committed, Math.min(committed, unstable.offset - 1))
  - name: leader-commits-unsynced-entries
    group: sync
    rule: "a leader commits only what it has stored"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          log.commitMax = log.unstable.offset - 1;
        after: |-
          log.commitMax = Infinity;
  - name: stepping-through-a-hung-disk
    group: sync
    rule: "a member falls silent if its sync hangs"
    source: "docs/decisions/consensus.md"
    killedBy: sim
    profile: slow-syncs
    edits:
      - file: src/messaging/message-router.ts
        before: |-
          this.turnMs < this.#duringSyncMsMax
        after: |-
          this.#duringSyncMsMax > 0
  - name: postponed-entries-skipped
    group: sync
    rule: "entries that a turn has no time for are applied in a later one"
    source: "docs/architecture.md, The run loop"
    killedBy: sim
    profile: rows
    edits:
      - file: src/messaging/node-parts.ts
        before: |-
          postpone: (entries) => core.postponeApply(entries),
        after: |-
          postpone: () => undefined,
