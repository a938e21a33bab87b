# Mutants of the continuous backup. The fields are those of mutants.yaml.
mutants:
  - name: claims-are-ignored
    group: archive
    rule: "an archiver with another key is refused at the folder of another cluster"
    source: "findStart"
    killedBy: integration
    suites: [test/simulation/archive/owners.test.ts]
    quick: true
    edits:
      - file: src/backup/archive/recorder-start.ts
        before: |-
          newestClaims(index.claims, of)
        after: |-
          newestClaims([], of)
  - name: every-claim-admits
    group: archive
    rule: "a cluster that was replaced is refused"
    source: "newestClaims"
    killedBy: integration
    suites: [test/simulation/archive/owners.test.ts]
    edits:
      - file: src/backup/cluster-claims.ts
        before: |-
          number === highest
        after: |-
          number <= highest
  - name: holes-are-no-loss
    group: archive
    rule: "a trial restore fails for a lost change file"
    source: "lostFiles"
    killedBy: integration
    suites: [test/simulation/archive/losses.test.ts]
    edits:
      - file: src/backup/archive/lost-files.ts
        before: |-
          return [...holes, ...lostByReceipts
        after: |-
          return [...lostByReceipts
  - name: lost-run-is-no-loss
    group: archive
    rule: "a trial restore fails if all files of one archiver are lost"
    source: "lostFiles"
    killedBy: integration
    suites: [test/simulation/archive/losses.test.ts]
    edits:
      - file: src/backup/archive/lost-files.ts
        before: |-
          return isTorn ? [...lost, first] : lost;
        after: |-
          return lost;
  - name: no-last-receipt
    group: archive
    rule: "the loss of the last file of a stopped archiver is noticed"
    source: "Receipts"
    killedBy: integration
    suites: [test/simulation/archive/losses.test.ts]
    edits:
      - file: src/backup/archive/archiver.ts
        before: |-
          this.#isStopping = true;
        after: |-
          this.#isStopping = false;
  - name: jump-is-believed
    group: archive
    rule: "a clock that jumps alone does not change the recorded times"
    source: "CheckedClock"
    killedBy: integration
    suites: [test/simulation/archive/clocks.test.ts]
    edits:
      - file: src/backup/archive/checked-clock.ts
        before: |-
          aheadMs === null ? 0 : this.#correctionFor(aheadMs)
        after: |-
          aheadMs === null ? 0 : 0 * this.#correctionFor(aheadMs)
  - name: jump-ages-files
    group: archive
    rule: "a jump of all wall clocks makes no file older"
    source: "CheckedClock"
    killedBy: integration
    suites: [test/simulation/archive/clocks.test.ts]
    edits:
      - file: src/backup/archive/checked-clock.ts
        before: |-
          Math.min(offsetMs, this.#agingOffsetMs, memberMs)
        after: |-
          Math.min(offsetMs, memberMs)
  - name: name-alone-ages
    group: archive
    rule: "a snapshot is old only if the destination's clock agrees"
    source: "outdatedFiles"
    killedBy: integration
    suites: [test/simulation/archive/clocks.test.ts]
    edits:
      - file: src/backup/archive/outdated.ts
        before: |-
          timeMs <= sinceMs && (storedMs ?? -Infinity) <= storedSinceMs
        after: |-
          timeMs <= sinceMs
  - name: future-times-are-believed
    group: archive
    rule: "a file from a fast clock is not restored for the time in its name"
    source: "withCheckedTimes"
    killedBy: integration
    suites: [test/simulation/archive/clocks.test.ts]
    edits:
      - file: src/backup/archive/checked-times.ts
        before: |-
          return { ...index, snapshots: snapshots.map(correct), files: likely };
        after: |-
          return index;
  - name: late-snapshot-is-a-base
    group: archive
    rule: "a restore by time never starts from a later state"
    source: "snapshotsBefore"
    killedBy: integration
    suites: [test/simulation/archive/clocks.test.ts]
    edits:
      - file: src/backup/archive/restore-plan.ts
        before: |-
          if (at < 0) {
        after: |-
          if (at < Infinity) {
