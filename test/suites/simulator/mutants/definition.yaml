# Mutants of timers, idempotency keys and live queries. README.md describes their checks.
mutants:
  - name: moved-timer-fires-at-its-old-time
    group: timers
    rule: "only the state at the firing's entry decides whether a timer is due"
    source: "docs/extending/state-machines.md, Timers"
    killedBy: sim
    profile: definition
    quick: true
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          timer === null || timer.atMs > ledger.timeMs
        after: |-
          timer === null
  - name: fired-timer-stays-set
    group: timers
    rule: "a timer takes effect exactly once"
    source: "docs/extending/state-machines.md, Timers"
    killedBy: sim
    profile: definition
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          timers.cancel(name);
          return this.#runTimer(
        after: |-
          return this.#runTimer(
  - name: timers-stop-when-the-clock-is-set-back
    group: timers
    rule: "the cluster's time advances while it is ahead of the leader's wall clock"
    source: "application.ts, AHEAD_RATE"
    killedBy: sim
    profile: definition
    edits:
      - file: src/process/hosting/application.ts
        before: |-
          const AHEAD_RATE = 0.99;
        after: |-
          const AHEAD_RATE = 0;
  - name: time-follows-each-stamp
    group: timers
    rule: "context.now never goes back"
    source: "docs/extending/state-machines.md, Time and randomness"
    killedBy: sim
    profile: definition
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          Math.max(ledger.timeMs, timeMs)
        after: |-
          timeMs
  - name: ledger-of-before-the-snapshot
    group: timers
    rule: "after a snapshot was installed, its time and its digest count"
    source: "row-state-machine.ts, installed"
    killedBy: sim
    profile: definition
    edits:
      - file: src/state-machine/rows/row-state-machine.ts
        before: |-
          this.#ledger = this.#read(readLedger);
        after: |-
          this.#ledger ??= this.#read(readLedger);
  - name: idempotency-key-ignored
    group: idempotency
    rule: "a command whose idempotency key is known is not applied"
    source: "docs/extending/state-machines.md, Idempotency keys"
    killedBy: sim
    profile: definition
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          if (kept !== null) {
        after: |-
          if (kept !== null && kept.kind === "rejected") {
  - name: idempotency-key-forgets-refusals
    group: idempotency
    rule: "a repeated command gets the first result, even if that was an error"
    source: "docs/extending/state-machines.md, Idempotency keys"
    killedBy: sim
    profile: definition
    quick: true
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          books.results.keep(keyed, origin.index, result);
        after: |-
          if (result.kind === "applied") books.results.keep(keyed, origin.index, result);
  - name: live-query-begins-without-a-read
    group: live-queries
    rule: "a live query never goes back when it continues at another member"
    source: "docs/extending/state-machines.md, Live queries"
    killedBy: sim
    profile: definition
    quick: true
    edits:
      - file: src/api/services/live-query-streams.ts
        before: |-
          await node.read({ deadlineMs: stepDeadline(context, { ...this.#options, clock }) });
        after: |-
          void node;
  - name: live-query-misses-new-rows
    group: live-queries
    rule: "a query that has reached the end of a range depends on the whole range"
    source: "docs/extending/state-machines.md, Live queries"
    killedBy: sim
    profile: definition
    edits:
      - file: src/state-machine/rows/read-ranges.ts
        before: |-
          [read.start, read.end] = [start, end];
        after: |-
          return;
