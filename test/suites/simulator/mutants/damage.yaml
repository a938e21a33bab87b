# Mutants of the code that repairs damaged values and compares the members. The fields are those of mutants.yaml.
mutants:
  - name: damage-rejects-the-commands
    group: damage
    rule: "a command that needs a damaged value waits for its repair"
    source: "KvStateMachine.apply"
    killedBy: sim
    profile: damage
    quick: true
    edits:
      - file: src/state-machine/kv/kv-state-machine.ts
        before: |-
          await repaired;
        after: |-
          return commands.map(() => ({ kind: "rejected", code: "NOT_FOUND", message: "damaged" }));
  - name: damage-drops-the-writes
    group: damage
    rule: "a command that is applied again after a repair has the same effect as on the other members"
    source: "KvStateMachine.apply"
    killedBy: sim
    profile: damage
    edits:
      - file: src/state-machine/kv/kv-state-machine.ts
        before: |-
          await repaired;
        after: |-
          await repaired;
          batch = { write: () => undefined };
  - name: peer-sends-a-newer-version
    group: damage
    rule: "a peer sends the version of the key that was asked for"
    source: "findValue"
    killedBy: sim
    profile: damage
    edits:
      - file: src/state-machine/kv/rows/value-copies.ts
        before: |-
          decodeHead(newest).modRevision === modRevision
        after: |-
          decodeHead(newest).modRevision >= modRevision
  - name: peer-sends-the-previous-entry
    group: damage
    rule: "a peer sends the entry that was asked for"
    source: "readCopies"
    killedBy: sim
    profile: damage
    edits:
      - file: src/process/integrity/value-copies.ts
        before: |-
          storage.entries(wanted.index, wanted.index + 1, 0)
        after: |-
          storage.entries(wanted.index - 1, wanted.index, 0)
  - name: failed-repair-is-forgotten
    group: damage
    rule: "a value counts as damaged until it is repaired"
    source: "ValueRepair"
    killedBy: sim
    profile: damage
    edits:
      - file: src/process/integrity/value-repair.ts
        before: |-
          this.#judgeFailure(one, ofPeers);
        after: |-
          this.#pending.delete(one.value.id);
  - name: failed-repair-is-not-retried
    group: damage
    rule: "a repair that has failed is tried again without waiting for another read"
    source: "ValueRepair"
    killedBy: sim
    profile: damage
    edits:
      - file: src/process/integrity/value-repair.ts
        before: |-
          one.dueAtMs = now + Math.min(RETRY_MS_MIN * 2 ** one.attempts, delayMsMax);
        after: |-
          one.dueAtMs = Number.POSITIVE_INFINITY;
  - name: damaged-entry-is-skipped
    group: damage
    rule: "neither a damaged entry nor a later one is sent or applied"
    source: "EntriesResult"
    killedBy: sim
    profile: damage
    quick: true
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          if (read.kind === "damaged") {
            return NO_ENTRIES;
        after: |-
          if (read.kind === "damaged") {
            return low + 1 < high ? this.slice({ low: low + 1, high }, maxBytes) : NO_ENTRIES;
  - name: batch-runs-past-a-mark
    group: damage
    rule: "a batch of entries ends at the index at which the members are compared"
    source: "StateMarks"
    killedBy: sim
    profile: damage
    edits:
      - file: src/core/output-processor.ts
        before: |-
          (marks?.next ?? Infinity);
        after: |-
          Infinity;
      - file: src/core/state-marks.ts
        before: |-
          mark.reached(appliedIndex);
        after: |-
          mark.reached(mark.index);
  - name: later-state-is-hashed
    group: damage
    rule: "a member that has passed the index of a comparison gives no hash"
    source: "openStateAt"
    killedBy: sim
    profile: damage
    edits:
      - file: src/core/state-hash.ts
        before: |-
          appliedIndex === index
        after: |-
          appliedIndex >= index
  - name: minority-outvotes-a-member
    group: damage
    rule: "only a majority of all voters outvotes a member"
    source: "outvotedInBoth"
    killedBy: sim
    profile: damage
    edits:
      - file: src/process/integrity/verdict.ts
        before: |-
          .length > voters.length / 2
        after: |-
          .length > 0
