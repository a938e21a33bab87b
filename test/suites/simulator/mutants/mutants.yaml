# One-line breakages that the checks must notice; `npm run mutants` applies one at a time to a private copy (test/suites/simulator/mutants/README.md).
#
# name      what the broken program does, for tables and for --only
# killedBy  sim: a check of the simulator; compliance, integration: a vitest suite, for what the simulator replaces by its own (RocksDB, gRPC)
# profile   of the simulated runs (test/suites/simulator/profiles.ts); without it as each seed draws it
# edits     `before` occurs exactly once in `file`, whatever its white space; further edits take out what would hide the first one's harm
# quick     of the set that every build runs
mutants:
  - name: lower-term-is-stepped
    group: core
    rule: "a message of an earlier term is never stepped"
    source: "Raft 5.1"
    killedBy: sim
    edits:
      - file: src/raft/step.ts
        before: |-
          message.term !== 0 && message.term < raft.term
        after: |-
          message.term !== 0 && message.term < raft.term - 1
  - name: leader-keeps-leading-in-higher-term
    group: core
    rule: "a leader steps down when it hears of a higher term"
    source: "Raft 5.1"
    killedBy: sim
    edits:
      - file: src/raft/step.ts
        before: |-
          raft.becomeFollower(message.term, isFromLeader ? message.from : null);
        after: |-
          if (raft.role.name === "leader") {
            raft.term = message.term;
          } else {
            raft.becomeFollower(message.term, isFromLeader ? message.from : null);
          }
  - name: votes-twice-in-a-term
    group: core
    rule: "one vote a term"
    source: "Raft 5.2"
    killedBy: sim
    quick: true
    edits:
      - file: src/raft/election.ts
        before: |-
          (raft.vote === null && raft.leader === null) ||
        after: |-
          raft.leader === null ||
  - name: vote-not-remembered
    group: core
    rule: "the vote is remembered, and stored"
    source: "Raft 5.2"
    killedBy: sim
    edits:
      - file: src/raft/election.ts
        before: |-
          raft.vote = message.from;
        after: |-
          raft.vote = null;
  - name: vote-ignores-last-term
    group: core
    rule: "a vote is given only to a log that ends in a term as late"
    source: "Raft 5.4.1"
    killedBy: sim
    profile: elections
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          candidate.term > last.term || (candidate.term === last.term && candidate.index >= last.index)
        after: |-
          candidate.index >= last.index
  - name: vote-ignores-length
    group: core
    rule: "a vote is given only to a log that is as long"
    source: "Raft 5.4.1"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          candidate.term > last.term || (candidate.term === last.term && candidate.index >= last.index)
        after: |-
          candidate.term >= last.term
  - name: half-elects
    group: core
    rule: "a majority elects, not a half"
    source: "Raft 5.2"
    killedBy: sim
    edits:
      - file: src/raft/quorum.ts
        before: |-
          const quorum = Math.floor(voters.length / 2) + 1;
        after: |-
          const quorum = Math.ceil(voters.length / 2);
  - name: half-commits
    group: core
    rule: "a majority commits, not a half"
    source: "Raft 5.3"
    killedBy: sim
    edits:
      - file: src/raft/quorum.ts
        before: |-
          ascending[count - (Math.floor(count / 2) + 1)]
        after: |-
          ascending[count - Math.ceil(count / 2)]
  - name: acked-indexes-unsorted
    group: core
    rule: "the median of what is acknowledged needs a sorted list"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/quorum.ts
        before: |-
          sortAscending(ascending);
        after: ""
  - name: earlier-term-committed-by-counting
    group: core
    rule: "only an entry of the own term is committed by counting"
    source: "Raft 5.4.2, figure 8"
    killedBy: sim
    profile: elections
    edits:
      - file: src/raft/leader.ts
        before: |-
          raft.log.maybeCommit({ term: raft.term, index })
        after: |-
          raft.log.maybeCommit({ term: raft.log.term(index) ?? 0, index })
  - name: append-after-any-entry
    group: core
    rule: "an append is checked against the entry before it"
    source: "Raft 5.3"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          if (!this.matches(previous)) {
        after: |-
          if (previous.index > this.lastIndex()) {
  - name: log-cut-by-every-append
    group: core
    rule: "the log is cut only where it conflicts: an append that comes late must not take back what came after it"
    source: "Raft 5.3"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          const conflict = this.#findConflict(entries);
        after: |-
          const conflict =
            entries.find((entry) => entry.index > this.committed)?.index ?? null;
  - name: conflict-not-cut
    group: core
    rule: "what conflicts with the leader is cut"
    source: "Raft 5.3"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          this.unstable.truncateAndAppend(entries.slice(conflict - previous.index - 1));
        after: |-
          this.unstable.truncateAndAppend(entries.filter((entry) => entry.index > this.lastIndex()));
  - name: heartbeat-commits-what-peer-lacks
    group: core
    rule: "a heartbeat's commit index is capped at what the peer is known to have"
    source: "Raft 5.3"
    killedBy: sim
    edits:
      - file: src/raft/leader.ts
        before: |-
          const commit = Math.min(progress.match, raft.log.committed);
        after: |-
          const commit = raft.log.committed;
  - name: lower-term-append-not-answered
    group: core
    rule: "a node of a higher term is heard again by its answer to an old heartbeat"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/step.ts
        before: |-
          (config.checkQuorum || config.preVote) &&
        after: |-
          config.disableConfChangeValidation &&
  - name: heartbeat-answer-does-not-resume
    group: core
    rule: "a full window or a probe whose messages were lost goes on with the next heartbeat"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/leader.ts
        before: "return;\n  }\n  progress.resume();"
        after: "return;\n  }"
  - name: failed-snapshot-not-given-up
    group: core
    rule: "a snapshot that did not arrive is given up, or its peer is sent nothing any more"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/leader.ts
        before: |-
          progress.abortSnapshot();
        after: |-
          raft.logger.debug("");
  - name: snapshot-leaves-old-configuration
    group: core
    rule: "a snapshot brings its configuration"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/raft.ts
        before: |-
          this.setConfiguration(normalizeConfState(confState));
              const restored
        after: |-
          const restored
  - name: snapshot-takes-back
    group: core
    rule: "a snapshot older than what is committed is of no use"
    source: "Raft figure 13"
    killedBy: sim
    edits:
      - file: src/raft/raft.ts
        before: |-
          if (index < log.committed || (index === log.committed && !isRequested)) {
        after: |-
          if (index < log.applied - 1_000_000) {
  - name: transfer-never-given-up
    group: core
    rule: "a transfer that takes an election timeout is given up, or no proposal is taken any more"
    source: "a known bug of other implementations"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/paper/thesis-3-10-transfer.test.ts]
    edits:
      - file: src/raft/step.ts
        before: |-
          role.transferee = null;
              }
              if (raft.role.name === "leader" && raft.heartbeat
        after: |-
          }
              if (raft.role.name === "leader" && raft.heartbeat
  - name: early-election-without-pre-votes
    group: core
    rule: "one mistaken member cannot depose its leader"
    source: "docs/decisions/consensus.md"
    killedBy: integration
    suites: [test/unit/core/early-election.test.ts]
    edits:
      - file: src/core/leadership/early-election.ts
        before: |-
          this.#options.preVote && this.#options.checkQuorum
        after: |-
          this.#options.preVote || this.#options.checkQuorum
  - name: crash-counts-as-false-alarm
    group: core
    rule: "a leader that has restarted never suspends early elections"
    source: "docs/decisions/consensus.md"
    killedBy: integration
    suites: [test/unit/core/early-election.test.ts]
    edits:
      - file: src/core/leadership/false-alarms.ts
        before: |-
          suspect !== undefined && isSameRun
        after: |-
          suspect !== undefined && (isSameRun || nodeId > 0)
  - name: second-page-never-applied
    group: core
    rule: "committed entries that did not fit into one page are in the next one"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          this.applying = last.index;
        after: |-
          this.applying = this.#maxAppliable(allowUnstable);
  - name: messages-stepped-during-a-write
    group: output
    rule: "one writer: nothing steps the algorithm while an output is being written"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/messaging/message-router.ts
        before: |-
          if (!this.#inbox.push(message, messageBytes(message))) {
        after: |-
          this.routeMessage(message);
              if (messageBytes(message) < 0) {
      - file: src/core/raft-core.ts
        before: |-
          this.#ready === null,
                "{} must wait
        after: |-
          this.#ready === null || what.length > 0,
                "{} must wait
  - name: joint-commit-by-new-half-alone
    group: membership
    rule: "in a joint configuration both halves commit"
    source: "Raft 6"
    killedBy: sim
    edits:
      - file: src/raft/quorum.ts
        before: |-
          : Math.min(incoming, majorityCommittedIndex(voters.votersOutgoing, acked));
        after: |-
          : incoming;
  - name: joint-election-by-new-half-alone
    group: membership
    rule: "in a joint configuration both halves elect"
    source: "Raft 6"
    killedBy: sim
    profile: members
    edits:
      - file: src/raft/quorum.ts
        before: |-
          const outgoing = majorityVoteResult(voters.votersOutgoing, votes);
        after: |-
          const outgoing = incoming;
  - name: learners-commit
    group: membership
    rule: "learners are not counted"
    source: "Raft 6"
    killedBy: sim
    edits:
      - file: src/raft/quorum.ts
        before: |-
          const incoming = majorityCommittedIndex(voters.voters, acked);
        after: |-
          const incoming = majorityCommittedIndex(
            "learners" in voters ? [...voters.voters, ...(voters.learners as number[])] : voters.voters,
            acked,
          );
  - name: second-change-while-one-is-pending
    group: membership
    rule: "one configuration change at a time"
    source: "thesis 4.1"
    killedBy: sim
    quick: true
    edits:
      - file: src/raft/leader.ts
        before: |-
          if (pendingConfIndex > raft.log.applied) {
        after: |-
          if (pendingConfIndex < 0) {
  - name: new-leader-forgets-pending-change
    group: membership
    rule: "a new leader takes no change before it has applied what it had when it was elected"
    source: "thesis 4.1"
    killedBy: sim
    edits:
      - file: src/raft/raft.ts
        before: |-
          const role = new LeaderRole(lastIndex, this.config);
        after: |-
          const role = new LeaderRole(0, this.config);
  - name: campaign-over-unapplied-change
    group: membership
    rule: "nobody campaigns over committed changes that it has not applied"
    source: "a known bug of other implementations"
    killedBy: sim
    profile: members
    edits:
      - file: src/raft/election.ts
        before: |-
          if (hasCommittedChange(raft, raft.configuredTo)) {
        after: |-
          if (hasCommittedChange(raft, raft.log.committed)) {
  - name: learner-refuses-to-vote
    group: membership
    rule: "a learner votes when asked: it may have been promoted without knowing it"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/election.ts
        before: |-
          const grant = canVote && raft.log.isUpToDate(candidate) && isPreferred;
        after: |-
          const grant =
            canVote && raft.log.isUpToDate(candidate) && isPreferred && !raft.confState.learners.includes(raft.id);
  - name: auto-leave-tried-once
    group: membership
    rule: "leaving a joint configuration is asked again at every apply, as it may be dropped or its leader lost"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/step.ts
        before: |-
          if (raft.confState.autoLeave && index >= role.pendingConfIndex) {
        after: |-
          if (raft.confState.autoLeave && index === role.pendingConfIndex) {
  - name: id-used-again
    group: membership
    rule: "an id is never used twice"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/core/members/membership.ts
        before: |-
          if (!isPresent && member.nodeId <= highestNodeId) {
        after: |-
          if (!isPresent && member.nodeId < 0) {
  - name: highest-id-falls
    group: membership
    rule: "the highest id ever used never falls"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/members/member-book.ts
        before: |-
          book.highestNodeId,
              ...ids,
        after: |-
          ...ids,
  - name: change-not-fenced
    group: membership
    rule: "a change is refused on another configuration than the one it was planned on"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/members/membership.ts
        before: |-
          if (facts.configurationIndex !== memberBook.configurationIndex) {
        after: |-
          if (facts.configurationIndex < 0) {
  - name: learner-promoted-unheard
    group: membership
    rule: "a learner that never answered is not made a voter"
    source: "a known bug of other implementations"
    killedBy: sim
    profile: administrator
    edits:
      - file: src/core/members/membership.ts
        before: |-
          if (progress.match === 0) {
        after: |-
          if (progress.match < 0) {
      - file: src/core/members/membership.ts
        before: |-
          if (progress.lag > learnerLagEntriesMax || progress.state === "snapshot") {
        after: |-
          if (progress.lag < 0) {
      - file: src/core/members/membership.ts
        before: |-
          if (active.length < needed) {
        after: |-
          if (active.length < 0) {
  - name: removal-gives-quorum-away
    group: membership
    rule: "no change leaves fewer active voters than a majority"
    source: "a rule of this project"
    killedBy: sim
    profile: administrator
    edits:
      - file: src/core/members/membership.ts
        before: |-
          if (active.length < needed) {
        after: |-
          if (active.length < 0) {
  - name: conf-change-not-applied
    group: membership
    rule: "a committed configuration change comes into force"
    source: "README.md, row 10"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          const confState = this.#dependencies.configuration.applyConfChange(change);
        after: |-
          const { confState } = this.#dependencies.storage.initialState();
  - name: peer-discovery-ignored
    group: membership
    rule: "a new member can answer whoever brings it the member book"
    source: "README.md, row 10"
    killedBy: sim
    edits:
      - file: src/core/members/peer-directory.ts
        before: |-
          this.#discovered.set(peer.nodeId, peer);
        after: |-
          this.#discovered.delete(peer.nodeId);
  - name: read-before-own-term-commits
    group: read
    rule: "no read before an entry of the own term is committed"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/read-index.ts
        before: |-
          if (raft.hasCommittedInTerm()) {
              numberRead(raft, role, request);
            } else
        after: |-
          if (raft.term > 0) {
              numberRead(raft, role, request);
            } else
  - name: read-without-quorum
    group: read
    rule: "a read is confirmed by a majority"
    source: "thesis 6.4"
    killedBy: sim
    profile: reads
    edits:
      - file: src/raft/read-index.ts
        before: |-
          const confirmed = jointCommittedIndex(raft.confState, role.ackedReads);
        after: |-
          const confirmed = raft.readSequence;
  - name: any-follower-confirms-its-read
    group: read
    rule: "a follower's read needs no heartbeats only if it and the leader are a majority"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/paper/thesis-6-reads.test.ts]
    edits:
      - file: src/raft/read-index.ts
        before: |-
          { ackedIndex }) === 1;
        after: |-
          { ackedIndex }) >= 0;
  - name: old-answer-confirms-new-read
    group: read
    rule: "an answer to an old heartbeat confirms no later read"
    source: "a known bug of other implementations"
    killedBy: sim
    profile: reads
    edits:
      - file: src/raft/leader.ts
        before: |-
          progress.ackedRead = sequence;
              releaseConfirmedReads
        after: |-
          progress.ackedRead = raft.readSequence;
              releaseConfirmedReads
      - file: src/raft/leader.ts
        before: |-
          if (sequence > progress.ackedRead && sequence <= raft.readSequence) {
        after: |-
          if (raft.readSequence > progress.ackedRead) {
  - name: read-index-one-short
    group: read
    rule: "a read's point is the commit index at its arrival"
    source: "thesis 6.4"
    killedBy: sim
    edits:
      - file: src/raft/read-index.ts
        before: |-
          index: raft.log.committed,
        after: |-
          index: raft.log.committed - (raft.log.term(raft.log.committed - 1) === raft.term ? 1 : 0),
  - name: read-before-apply
    group: read
    rule: "a read waits until its point is applied here"
    source: "thesis 6.4"
    killedBy: sim
    quick: true
    edits:
      - file: src/core/requests/reads.ts
        before: |-
          if (waiter.readIndex !== null && waiter.readIndex <= index) {
        after: |-
          if (waiter.readIndex !== null && index >= 0) {
  - name: old-round-serves-new-read
    group: read
    rule: "a round answers only reads that had begun before it was asked"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/core/requests/reads.ts
        before: |-
          if (waiter.readIndex === null && waiter.joinedRound !== null && waiter.joinedRound <= round) {
        after: |-
          if (waiter.readIndex === null) {
  - name: request-ids-repeat-after-restart
    group: read
    rule: "the name of a request is never used again, over restarts too"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/requests/request-id.ts
        before: |-
          return random(NONCE_BOUND_HALF) * NONCE_BOUND_HALF + random(NONCE_BOUND_HALF);
        after: |-
          return Math.min(1, random(NONCE_BOUND_HALF));
  - name: light-messages-before-disk
    group: output
    rule: "what an output makes durable is acknowledged to the core after it is durable, and no earlier"
    source: "README.md, row 1"
    killedBy: sim
    edits:
      - file: src/messaging/message-router.ts
        before: |-
          const writing = this.#process(output);
              const isOverlapped = writing !== null && output.kind === "append";
              return andThen(isOverlapped ? this.#workDuringSync(writing) : writing, () => {
                const light = core.advanceAppend();
        after: |-
          const light = core.advanceAppend();
              this.#dependencies.processor.sendImmediateMessages(light);
              const writing = this.#process(output);
              return andThen(writing !== null && light.number < 0 ? this.#workDuringSync(writing) : writing, () => {
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: leader-counts-its-unwritten-entries
    group: output
    rule: "a leader's own entries count when they are durable"
    source: "README.md, row 1"
    killedBy: sim
    edits:
      - file: src/raft/raft.ts
        before: |-
          this.acknowledgeAppend(this.id, index);
            }
        after: |-
          this.acknowledgeAppend(this.id, index);
              if (this.role.name === "leader") {
                this.role.progress.get(this.id)?.acknowledge(index);
                maybeCommit(this, this.role);
              }
            }
      - file: src/raft/raft.ts
        before: |-
          import { Progress } from "./progress.ts";
        after: |-
          import { maybeCommit } from "./leader.ts";
          import { Progress } from "./progress.ts";
  - name: empty-entries-skipped
    group: output
    rule: "the empty ConfChangeV2 that leaves a joint configuration is applied"
    source: "README.md, row 2"
    killedBy: sim
    quick: true
    edits:
      - file: src/core/output-processor.ts
        before: |-
          for (const entry of entries) {
                switch (entry.type) {
        after: |-
          for (const entry of entries.filter(({ data }) => data.length > 0)) {
                switch (entry.type) {
  - name: answer-at-append
    group: output
    rule: "a proposal is answered after commit and apply"
    source: "README.md, row 3"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          waiter.stage = { kind: "appended", entry: { term: first.term, index } };
        after: |-
          waiter.stage = { kind: "appended", entry: { term: first.term, index } };
                  this.#succeed(waiter, {
                    index: 0,
                    term: first.term,
                    result: { kind: "applied", result: new Uint8Array(0) },
                  });
  - name: answer-with-index-0
    group: output
    rule: "an answer tells the index of its entry"
    source: "README.md, rows 3 and 10"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          this.#succeed(waiter, { index: entry.index, term: entry.term, result });
        after: |-
          this.#succeed(waiter, { index: 0, term: entry.term, result });
  - name: answer-before-apply-is-written
    group: output
    rule: "an answer leaves after the batch that applies its entry"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          crashPoint("node-before-apply");
        after: |-
          crashPoint("node-before-apply");
              listener.applied(listApplied(batch), 0);
  - name: persist-error-ignored
    group: output
    rule: "a write that failed stops the node"
    source: "README.md, row 6"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          await storage.writeBatch(operations);
        after: |-
          await storage.writeBatch(operations).catch(() => undefined);
  - name: write-not-waited-for
    group: output
    rule: "promises leave when what they promise is durable"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          return andThen(this.persist(output, staged), () => {
                this.sendPersistedMessages(output);
        after: |-
          const written = this.persist(output, staged);
              this.sendPersistedMessages(output);
              return andThen(written, () => {
  - name: promises-sent-at-once
    group: output
    rule: "votes and acknowledgements wait for the disk"
    source: "a known bug of other implementations"
    killedBy: sim
    quick: true
    edits:
      - file: src/core/raft-core.ts
        before: |-
          this.#outbound(message, true)
        after: |-
          this.#outbound(message, false)
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: lone-leader-sends-before-its-vote-is-durable
    group: output
    rule: "a lone voter's own vote counts when it is durable, and nothing of its term leaves before"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/election.ts
        before: |-
          // Its own vote counts when it is durable.
                raft.send({
        after: |-
          step(raft, {
      - file: src/raft/election.ts
        before: |-
          import type { LogIndex } from "./types.ts";
        after: |-
          import { step } from "./step.ts";
          import type { LogIndex } from "./types.ts";
      - file: src/raft/raw-node.ts
        before: |-
          return this.#raft.role.name === "leader" && this.#durableTerm === this.#raft.term;
        after: |-
          return this.#raft.role.name === "leader";
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: candidate-asks-before-its-vote-is-durable
    group: output
    rule: "a candidate's requests wait for its own vote"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          return this.#raft.role.name === "leader" && this.#durableTerm === this.#raft.term;
        after: |-
          return this.#raft.role.name !== "follower";
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: term-and-vote-not-synced
    group: output
    rule: "term and vote are synced before they are told"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/raft/raw-node.ts
        before: |-
          const mustSync = entries.length > 0 || snapshot !== null || isTermOrVoteNew;
        after: |-
          const mustSync = (entries.length > 0 || snapshot !== null) && isTermOrVoteNew !== null;
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: nothing-synced
    group: output
    rule: "entries are synced before they are acknowledged"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/core/raft-core.ts
        before: |-
          mustSync: ready.mustSync || ready.snapshot !== null,
        after: |-
          mustSync: ready.number < 0,
      - file: src/core/raft-core.ts
        before: |-
          mustSync: true,
        after: |-
          mustSync: false,
      - file: src/core/output-processor.ts
        before: |-
          isSettled && output.term <= this.#durableTerm,
        after: |-
          isSettled !== null,
  - name: snapshot-outcome-not-reported
    group: output
    rule: "every snapshot that was to be sent is reported, or its peer is sent nothing any more"
    source: "what the algorithm asks of its host"
    killedBy: sim
    edits:
      - file: src/messaging/message-router.ts
        before: |-
          core.reportSnapshot(nodeId, outcome);
        after: |-
          void [nodeId, outcome];
  - name: configuration-not-stored
    group: output
    rule: "a configuration is written in the batch that applies its change"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          confState: configuration?.confState ?? null,
        after: |-
          confState: null,
  - name: member-book-not-stored
    group: output
    rule: "the member book is written in the batch that applies its change"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/output-processor.ts
        before: |-
          memberBook: configuration?.memberBook ?? null,
        after: |-
          memberBook: null,
  - name: waiter-found-by-index
    group: output
    rule: "a waiter is found by the id in its entry, never by index"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          const own = sequence === null ? undefined : this.#waiters.get(sequence);
        after: |-
          const own =
                  (sequence === null ? undefined : this.#waiters.get(sequence)) ??
                  this.#byIndex.get(entry.index);
  - name: forwarded-taken-in-any-term
    group: output
    rule: "a forwarded proposal is taken in the term in which it was forwarded or never"
    source: "a rule of this project"
    killedBy: sim
    profile: elections
    edits:
      - file: src/core/raft-core.ts
        before: |-
          return this.#rawNode.leadsIn(message.term)
        after: |-
          return this.isLeader()
  - name: replaced-by-snapshot-called-dropped
    group: output
    rule: "what a snapshot covers cannot be told apart: its outcome is unknown"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          createOutcomeUnknown(null, "the log was replaced by a snapshot"),
        after: |-
          this.#createDropped("overwritten", "the log was replaced by a snapshot"),
  - name: appended-called-stopped
    group: output
    rule: "a proposal in the log of a node that stops may still commit"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          if (waiter.stage.kind === "queued") {
            this.#fail(waiter, dropped
        after: |-
          if (["queued", "appended"].includes(waiter.stage.kind)) {
            this.#fail(waiter, dropped
  - name: persist-forgets-the-commit-index
    group: output
    rule: "a commit index alone is something to write"
    source: "README.md, row 9"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/core/output-processor.test.ts]
    edits:
      - file: src/core/raft-output.ts
        before: |-
          operations.snapshot === null &&
              operations.commitIndex === null
        after: |-
          operations.snapshot === null
  - name: applied-index-apart-from-state
    group: storage
    rule: "the applied index is in the batch of the data"
    source: "README.md, row 4"
    killedBy: sim
    quick: true
    edits:
      - file: src/storage/memory/memory-storage.ts
        before: |-
          this.#commit(image, sync));
        after: |-
          this.#commit({ ...this.#image, rows }, false).then(() => this.#commit({ ...this.#image, state }, sync)));
  - name: snapshot-applied-before-it-is-persisted
    group: storage
    rule: "a snapshot becomes the state in one batch with its index, not while it arrives"
    source: "README.md, row 5"
    killedBy: sim
    edits:
      - file: src/storage/memory/memory-storage.ts
        before: |-
          this.#image = { ...this.#image, staged };
        after: |-
          this.#image = { ...this.#image, rows: rows ?? this.#image.rows, staged };
  - name: applied-configuration-not-synced
    group: storage
    rule: "a configuration that is answered for survives a power failure: the member that left is not asked any more"
    source: "found by the simulator, seed 105"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/storage/memory/memory-storage.test.ts]
    edits:
      - file: src/storage/memory/memory-storage.ts
        before: |-
          this.#commit(image, sync));
        after: |-
          this.#commit(image, false));
  - name: rocksdb-applied-configuration-not-synced
    group: storage
    rule: "a configuration that is answered for survives a power failure"
    source: "found by the simulator, seed 105"
    killedBy: integration
    suites: [test/integration/storage/atomic-batches.test.ts]
    edits:
      - file: src/storage/rocksdb-storage.ts
        before: |-
          { sync: operations.confState !== null }
        after: |-
          { sync: false }
  - name: apply-does-not-raise-the-commit-index
    group: storage
    rule: "a restart finds applied at or below commit"
    source: "README.md, row 9"
    killedBy: sim
    edits:
      - file: src/storage/store-state.ts
        before: |-
          Math.max(state.hardState.commit, appliedIndex),
        after: |-
          state.hardState.commit,
  - name: vote-not-stored-with-term
    group: storage
    rule: "term and vote are one record"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/storage/store-state.ts
        before: |-
          : { term: next.term, vote: next.vote, commit };
        after: |-
          : { term: next.term, vote: stored.term === next.term ? stored.vote : null, commit };
  - name: failed-write-forgotten
    group: storage
    rule: "the first failed write is the last one"
    source: "README.md, row 6"
    killedBy: integration
    suites:
      [
        test/compliance/storage.ts,
        test/unit/storage/memory/memory-storage.test.ts,
        test/integration/storage/rocksdb-storage.test.ts,
        test/integration/storage/disk-full.test.ts,
      ]
    edits:
      - file: src/storage/write-latch.ts
        before: |-
          this.#failure ??= error;
        after: |-
          void error;
  - name: rocksdb-does-not-sync
    group: storage
    rule: "what must be durable is synced"
    source: "a known bug of other implementations"
    killedBy: integration
    suites: [test/integration/storage/sync.test.ts]
    edits:
      - file: src/storage/rocksdb-storage.ts
        before: |-
          const sync = operations.mustSync || snapshot !== null;
        after: |-
          const sync = operations.mustSync && snapshot !== null;
  - name: window-keeps-a-cut-tail
    group: storage
    rule: "the cache is cut with every append"
    source: "a known bug of other implementations"
    killedBy: compliance
    suites: [test/integration/storage/rocksdb-storage.test.ts]
    edits:
      - file: src/storage/log/entry-window.ts
        before: |-
          this.#truncate(first.index);
        after: |-
          this.#truncate(this.firstIndex === first.index ? first.index : Number.MAX_SAFE_INTEGER);
  - name: cut-log-comes-back
    group: storage
    rule: "what is cut from the log is deleted in the batch that replaces it"
    source: "what the algorithm asks of its host"
    killedBy: compliance
    suites: [test/integration/storage/rocksdb-storage.test.ts]
    edits:
      - file: src/storage/log/rocksdb-log.ts
        before: |-
          operations.push({ column: "log", key, value: null });
        after: |-
          void key;
  - name: cut-run-keeps-its-tail
    group: storage
    rule: "the end of a run that is cut is cut"
    source: "what the algorithm asks of its host"
    killedBy: compliance
    suites: [test/integration/storage/rocksdb-storage.test.ts]
    edits:
      - file: src/storage/log/rocksdb-log.ts
        before: |-
          if (kept.length < records.length) {
        after: |-
          if (kept.length < 0) {
  - name: staged-state-survives-a-restart
    group: storage
    rule: "what was staged and never installed is deleted at the next open"
    source: "a rule of this project"
    killedBy: compliance
    suites: [test/integration/storage/rocksdb-storage.test.ts]
    edits:
      - file: src/storage/startup/rocksdb-recovery.ts
        before: |-
          ...generationRanges(log.generation + 1, 0xffff_ffff),
        after: ""
  - name: torn-value-is-kept
    group: storage
    rule: "the log is cut where a power failure tore the data of an entry"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/storage/value-files.test.ts]
    edits:
      - file: src/storage/log/rocksdb-log.ts
        before: |-
          !files.isWhole(place)
        after: |-
          !files.sizes.has(place.file)
  - name: value-file-deleted-before-its-log
    group: storage
    rule: "a file stays as long as an entry of the log refers to it"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/storage/value-files.test.ts]
    edits:
      - file: src/storage/values/large-values.ts
        before: |-
          (last !== undefined && last >= firstIndex)
        after: |-
          (last !== undefined && last >= firstIndex + 1_000_000)
  - name: moved-values-lose-their-rows
    group: storage
    rule: "a file goes only once the rows refer to the copies of its values"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/storage/value-files.test.ts]
    edits:
      - file: src/storage/values/value-collector.ts
        before: |-
          const operations = this.#referTo(copy, facts.generation);
        after: |-
          const operations = this.#referTo(copy, facts.generation).slice(0, 0);
  - name: rocksdb-applies-in-two-batches
    group: storage
    rule: "the applied index is in the batch of the data"
    source: "README.md, row 4"
    killedBy: integration
    suites: [test/integration/storage/atomic-batches.test.ts]
    edits:
      - file: src/storage/rocksdb-storage.ts
        before: |-
          ...rowOperations(generation, operations.stateWrites, this.#values.files),
                  ...recordOperations(this.#state, next),
                ];
        after: |-
          ...recordOperations(this.#state, next),
                ];
                await this.#write(
                  rowOperations(generation, operations.stateWrites, this.#values.files),
                  { sync: false },
                );
  - name: damaged-entry-accepted
    group: storage
    rule: "a record that fails its check stops the node"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/storage/damage.test.ts]
    edits:
      - file: src/storage/log/entry-codec.ts
        before: |-
          if (readUint32(bytes, end) !== crc32c(bytes, { start: at, end })) {
        after: |-
          if (readUint32(bytes, end) !== crc32c(bytes, { start: at, end }) && end < 0) {
  - name: damaged-wal-accepted
    group: storage
    rule: "a bad record that had been synced is damage, not a torn write"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/storage/damage.test.ts]
    edits:
      - file: src/storage/wal/wal-check.ts
        before: |-
          if (wasNeverSynced(nextSequence, [walFile, ...laterFiles])) {
        after: |-
          if (wasNeverSynced(nextSequence, [walFile, ...laterFiles]) || file !== "") {
  - name: compare-always-holds
    group: state-machine
    rule: "a transaction takes the branch that its compares say"
    source: "linearizability"
    killedBy: sim
    quick: true
    edits:
      - file: src/state-machine/kv/writing/txn-steps.ts
        before: |-
          if (!holds) {
        after: |-
          if (!holds && txn.compares.length < 0) {
  - name: cache-survives-snapshot
    group: state-machine
    rule: "an installed snapshot replaces what is cached"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/kv-memory.ts
        before: |-
          this.#pending = null;
          this.#cache.clear();
        after: |-
          this.#pending = null;
  - name: revision-survives-snapshot
    group: state-machine
    rule: "an installed snapshot brings its revision"
    source: "a known bug of other implementations"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/kv-memory.ts
        before: |-
          const stored = storedState(view);
        after: |-
          const kept = snapshotIndex === null ? {} : { revision: this.#state.revision };
          const stored = { ...storedState(view), ...kept };
  - name: stale-stream-accepted
    group: transport
    rule: "a stream that is not newer than one seen before is refused: a MsgPropose is never delivered twice"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/transport/refusals.test.ts]
    edits:
      - file: src/transport/stream-registry.ts
        before: |-
          if (epoch <= seen) {
        after: |-
          if (epoch < 0) {
  - name: frame-out-of-order-accepted
    group: transport
    rule: "frames are taken in their numbers order"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/transport/refusals.test.ts]
    edits:
      - file: src/transport/message-receiver.ts
        before: |-
          if (frame.number !== lastNumber + 1) {
        after: |-
          if (frame.number < 0) {
  - name: message-of-another-sender-accepted
    group: transport
    rule: "a member speaks for itself only"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/transport/refusals.test.ts]
    edits:
      - file: src/transport/message-receiver.ts
        before: |-
          const isFromCaller = from === hello.from.nodeId || PASSED_ON.has(type);
        after: |-
          const isFromCaller = from !== 0 || PASSED_ON.has(type);
  - name: another-volume-accepted
    group: transport
    rule: "a member on another volume is another member"
    source: "a known bug of other implementations"
    killedBy: compliance
    suites: [test/compliance/transport.test.ts]
    quick: true
    edits:
      - file: src/transport/hello.ts
        before: |-
          if (hello.toStoreId !== policy.storeId) {
        after: |-
          if (hello.toStoreId === "") {
  - name: another-cluster-accepted
    group: transport
    rule: "nodes of two clusters refuse each other"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/transport/refusals.test.ts]
    edits:
      - file: src/transport/hello.ts
        before: |-
          if (hello.clusterId !== policy.clusterId) {
        after: |-
          if (hello.clusterId === "") {
  - name: removed-member-accepted
    group: transport
    rule: "a removed member is refused"
    source: "a known bug of other implementations"
    killedBy: integration
    suites: [test/integration/transport/refusals.test.ts]
    edits:
      - file: src/transport/hello.ts
        before: |-
          if (policy.isRemoved(from.nodeId)) {
        after: |-
          if (policy.isRemoved(from.nodeId) && from.nodeId < 0) {
  - name: unbounded-queue-for-a-dead-peer
    group: transport
    rule: "a bounded queue a peer: what goes beyond is dropped and reported"
    source: "README.md, row 7"
    killedBy: compliance
    suites: [test/compliance/transport.test.ts]
    edits:
      - file: src/transport/outgoing-queue.ts
        before: |-
          return lane.push({ sized, proposal }, sized.sizeBytes);
        after: |-
          lane.push({ sized, proposal }, 0);
              return true;
  - name: snapshot-cut-short-accepted
    group: transport
    rule: "a snapshot that is cut half way fails"
    source: "a known bug of other implementations"
    killedBy: integration
    suites: [test/integration/transport/snapshot-stream.test.ts]
    edits:
      - file: src/transport/snapshot-chunks.ts
        before: |-
          throw malformed("snapshot", `was cut short after ${this.#tally.chunks} chunks`);
        after: |-
          return;
      - file: src/transport/snapshot-receiver.ts
        before: |-
          if (!chunks.isComplete) {
        after: |-
          if (chunks.chunksReceived < 0) {
  - name: snapshot-damage-accepted
    group: transport
    rule: "a byte that was flipped on its way is noticed"
    source: "a rule of this project"
    killedBy: integration
    suites: [test/integration/transport/snapshot-stream.test.ts]
    edits:
      - file: src/transport/snapshot-chunks.ts
        before: |-
          if (crc32c(chunk.data) !== chunk.crc32c) {
        after: |-
          if (crc32c(chunk.data) < 0) {
  - name: id-from-the-count-of-members
    group: operator
    rule: "an id is above every one ever used or reserved"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    quick: true
    edits:
      - file: src/operator/members/scale-out.ts
        before: |-
          const nodeId = view.highestNodeId + 1;
        after: |-
          const nodeId = view.members.length + 1;
  - name: volume-deleted-before-the-removal
    group: operator
    rule: "a replaced member's removal is committed before its claim is deleted"
    source: "a rule of this project"
    killedBy: sim
    profile: replacements
    edits:
      - file: src/operator/members/guarded-replacement.ts
        before: |-
          : removeVoter(view, member))
        after: |-
          : view.volumeAt(member.ordinal)?.terminating === false ? giveUpVolume(view, operation) : removeVoter(view, member))
  - name: reserved-id-not-stored
    group: operator
    rule: "an id that was reserved is used up, whatever became of it"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/membership-view.ts
        before: |-
          return Math.max(this.#reservedNodeId, this.leader.highestNodeId, ...reported);
        after: |-
          return Math.max(this.leader.highestNodeId, ...reported.slice(0, 0), this.#reservedNodeId * 0);
  - name: snapshot-restored-to-a-volume-that-exists
    group: operator
    rule: "a restore never overwrites a volume"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/backup/restore-snapshot.ts
        before: |-
          const others = claims.filter((claim) => claim !== own)
        after: |-
          const others = claims.filter((claim) => claim.metadata.name === "")
      - file: src/operator/backup/restore-snapshot.ts
        before: |-
          if (own === undefined) {
        after: |-
          if (claims.length === 0) {
  - name: members-before-the-restored-data
    group: operator
    rule: "no member starts before the first volume is filled"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/backup/restore-snapshot.ts
        before: |-
          if (own?.metadata.annotations?.[RESTORED_ANNOTATION] !== undefined) {
        after: |-
          if (own !== undefined) {
  - name: backup-judged-after-its-end
    group: operator
    rule: "a backup ends once"
    source: "a rule of this project"
    killedBy: sim
    edits:
      - file: src/operator/backup/backup-reconciler.ts
        before: |-
          if (hasEnded(backup)) {
        after: |-
          if (backup === null) {
  - name: oldest-kept-backup-forgotten
    group: operator
    rule: "the resource of a snapshot that is kept stays"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/backup/deleted-backups.ts
        before: |-
          location < oldestKept
        after: |-
          location <= oldestKept
  - name: bootstrap-past-silent-pods
    group: operator
    rule: "nothing is bootstrapped while a pod has not said what is on its volume"
    source: "a rule of this project"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/operator/reconcile/plan.test.ts]
    edits:
      - file: src/operator/members/identity.ts
        before: |-
          if (silent.length > 0) {
              return { kind: "undecided"
        after: |-
          if (silent.length > observation.pods.length) {
              return { kind: "undecided"
      # The bootstrap itself asks once more.
      - file: src/operator/members/identity.ts
        before: |-
          if (silent.length > 0) {
                return { kind: "bootstrapUnknown"
        after: |-
          if (silent.length > observation.pods.length) {
                return { kind: "bootstrapUnknown"
  - name: bootstrap-under-a-new-id-each-time
    group: operator
    rule: "the cluster id is written before it is used"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/plan/plan.ts
        before: |-
          clusterId: facts.observation.cluster.status?.clusterID ?? "",
        after: |-
          clusterId: facts.context.newClusterId,
  - name: pods-follow-replicas
    group: operator
    rule: "a pod goes after its member, and comes before it"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/plan/workload.ts
        before: |-
          : Math.max(1, ...ordinals.map((ordinal) => ordinal + 1));
        after: |-
          : Math.max(1, observation.cluster.spec.replicas);
  - name: lowest-ordinal-leaves
    group: operator
    rule: "the highest ordinal leaves, the only one that a StatefulSet can take away"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/scale-in.ts
        before: |-
          ordinal >= firstWanted).toReversed(),
        after: |-
          ordinal >= firstWanted),
  - name: any-claim-deleted
    group: operator
    rule: "only the claim of the removed member is deleted, and only by policy"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/scale-in.ts
        before: |-
          if (volume !== null && volume.uid === volumeUID && !isKept) {
        after: |-
          if (volume !== null && (volumeUID !== "none" || !isKept)) {
  - name: lost-volume-not-replaced
    group: operator
    rule: "a voter whose volume is gone is replaced"
    source: "a known bug of other implementations"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/replace.ts
        before: |-
          .filter((voter) => view.hasLostVolume(voter))
        after: |-
          .filter((voter) => view.hasLostVolume(voter) && voter.ordinal < 0)
  - name: replacement-takes-the-old-id
    group: operator
    rule: "a new volume is a new member with a new id"
    source: "a known bug of other implementations"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/replace.ts
        before: |-
          nodeId: view.highestNodeId + 1,
        after: |-
          nodeId: lost.node.nodeId,
  - name: replaced-member-stays
    group: operator
    rule: "the lost voter leaves in the change that brings its successor"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/learner.ts
        before: |-
          replacesNodeId: replaces === null ? null : Number(replaces.nodeID),
        after: |-
          replacesNodeId: null,
  - name: finalizer-removed-before-the-pods-are-gone
    group: operator
    rule: "a deletion is over when its pods are gone"
    source: "a rule of this project"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/plan/deletion.ts
        before: |-
          if (workload !== null || pods.length > 0) {
              return "Deleting";
            }
        after: |-
          if (workload !== null || pods.length > 99) {
              return "Deleting";
            }
  - name: learner-never-made-a-voter
    group: operator
    rule: "a learner that has caught up becomes a voter"
    source: "thesis 4.2.1"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/learner.ts
        before: |-
          if (!view.hasCaughtUp(learner)) {
        after: |-
          if (!view.hasCaughtUp(learner) || replaces === null) {
  - name: leaderless-voters-rolled-at-once
    group: operator
    rule: "a pod that can vote is not replaced while another one is away, though nobody leads"
    source: "found by the simulator, seeds 10874 and 11733"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/operator/reconcile/stalled-roll.test.ts]
    edits:
      - file: src/operator/plan/roll.ts
        before: |-
          status.state === "Assigned" &&
                !status.stopping &&
        after: |-
          status.state === "Assigned" &&
                leader !== null &&
  - name: mistyped-claim-is-not-taken-back
    group: operator
    rule: "a claim that asks for more than anybody can have is taken back as far as its volume allows"
    source: "src/operator/plan/volume-growth.ts"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/plan/volume-growth.ts
        before: |-
          return requestedBytes > leastBytes ? String(leastBytes) : null;
        after: |-
          return requestedBytes > leastBytes ? size : null;
  - name: old-members-not-told-of-a-recovery
    group: operator
    rule: "members of a cluster that is replaced are told to serve nobody before the new one begins"
    source: "docs/operating/something-is-lost.md"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/reconcile/act.ts
        before: |-
          for (const clusterId of new Set([...earlier, step.call.abandonedClusterId])) {
        after: |-
          for (const clusterId of new Set(earlier)) {
  - name: recovery-keeps-old-watches
    group: operator
    rule: "a recovery raises the revision and tells old watches to start over"
    source: "docs/operating/something-is-lost.md"
    killedBy: sim
    profile: operator
    edits:
      - file: src/model/after-loss.ts
        before: |-
          hidesHistory: true,
        after: |-
          hidesHistory: false,
  - name: change-ends-with-a-majority-in-one-zone
    group: operator
    rule: "a change of volumes keeps its extra member rather than give one zone a majority"
    source: "docs/operating/production.md"
    killedBy: sim
    profile: zones
    edits:
      - file: src/operator/members/membership.ts
        before: |-
          : (whyExtraMemberStays(view, victim) ?? startRemoval(view, victim));
        after: |-
          : startRemoval(view, victim);
  - name: spread-keeps-a-member-from-its-volume
    group: operator
    rule: "spread constraints never keep a member from the volume that it has"
    source: "docs/operating/zones.md"
    killedBy: sim
    profile: zones
    edits:
      - file: src/operator/members/kept-out.ts
        before: |-
          needsItsVolume(ordinal, facts));
        after: |-
          needsItsVolume(ordinal, facts) && ordinal < 0);
  - name: restore-drops-a-fence
    group: operator
    rule: "a tenant that is fenced stays fenced after a restore in place"
    source: "docs/operating/restore.md"
    killedBy: sim
    profile: in-place
    edits:
      - file: src/state-machine/kv/auth/restored-access.ts
        before: |-
          const now = closureOf(present);
        after: |-
          const now = withReason(closureOf(present), "fenced", false);
  - name: restore-skips-the-last-check-of-access
    group: operator
    rule: "the users and fences are read again once the old members have stopped"
    source: "docs/operating/restore.md"
    killedBy: sim
    profile: in-place
    edits:
      - file: src/operator/plan/restore-access.ts
        before: |-
          const decision = carryStep(facts, fresh);
        after: |-
          const decision = access === undefined ? carryStep(facts, fresh) : null;
  - name: restore-takes-silence-for-a-stop
    group: operator
    rule: "a restored cluster begins only once each old member has stopped serving, or is known to be down"
    source: "docs/operating/restore.md"
    killedBy: sim
    profile: in-place
    edits:
      - file: src/operator/plan/abandonment.ts
        before: |-
          return report?.kind === "answered" || isLost
        after: |-
          return report !== undefined || isLost
  - name: volume-of-the-old-cluster-deleted
    group: operator
    rule: "a volume that a cluster without its quorum has left is neither deleted nor reused"
    source: "docs/operating/something-is-lost.md"
    killedBy: sim
    profile: operator
    edits:
      - file: src/operator/members/ordinals.ts
        before: |-
          volumes.filter(({ uid }) => uids.has(uid))
        after: |-
          volumes.filter(({ name }) => uids.has(name))
  - name: diverged-member-serves
    group: core
    rule: "a read is served only where the entry at the read point is the leader's"
    source: "volumes set back to older copies"
    killedBy: sim
    profile: restored
    edits:
      - file: src/raft/follower.ts
        before: |-
          checkDecided(raft, role, message);
        after: |-
          void checkDecided;
  - name: leader-that-nobody-can-follow
    group: core
    rule: "a vote counts only where the voter has committed nothing else than the candidate's log has"
    source: "found by the simulator, profile restored, seed 548"
    # Fewer than one seed in 500 meets it, so a change of the random draws could let it survive.
    killedBy: integration
    suites: [test/unit/raft/divergence.test.ts]
    edits:
      - file: src/raft/candidate.ts
        before: |-
          !message.reject && !couldNotFollow(raft, message)
        after: |-
          !message.reject && typeof couldNotFollow === "function"
  - name: compaction-forgotten-after-snapshot
    group: state-machine
    rule: "a member that got a snapshot refuses what was compacted"
    source: "etcd's Compact"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/kv-memory.ts
        before: |-
          const stored = storedState(view);
        after: |-
          const kept = snapshotIndex === null ? {} : { compaction: this.#state.compaction };
          const stored = { ...storedState(view), ...kept };
  - name: compacted-revisions-still-served
    group: state-machine
    rule: "after a compaction nobody answers a read of an older revision"
    source: "etcd's Compact"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/reading/range.ts
        before: |-
          request.revision < oldestReadable(source, request)
        after: |-
          request.revision < oldestReadable(source, request) - 1
  - name: sweep-takes-the-compacted-revision
    group: state-machine
    rule: "the compacted revision itself stays readable"
    source: "etcd's Compact"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/writing/sweep.ts
        before: |-
          const end = { revision: revision + 1, sub: 0 };
        after: |-
          const end = { revision: revision + 2, sub: 0 };
  - name: own-compaction-without-a-window
    group: state-machine
    rule: "a cluster that compacts by itself keeps as many revisions as it is told"
    source: "etcd's --auto-compaction-retention"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/history-window.ts
        before: |-
          ruler.beforeLast(maxRevisions)
        after: |-
          ruler.beforeLast(1)
  - name: own-compaction-of-young-history
    group: state-machine
    rule: "a cluster that compacts by itself keeps what was the latest within the window"
    source: "etcd's --auto-compaction-retention"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/history-window.ts
        before: |-
          now.atMs - atMs >= maxAgeMs)
        after: |-
          now.atMs - atMs >= 0)
  - name: restored-history-in-any-term
    group: core
    rule: "what is written after a restoration is of a later term than what was there before"
    source: "found by the simulator, profile restored, seed 1471"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/raft/divergence.test.ts]
    edits:
      - file: src/raft/raft.ts
        before: |-
          return byCalendar > next ? byCalendar : apart;
        after: |-
          return byCalendar > next ? apart : apart;
  - name: compacted-entries-taken-for-the-leaders
    group: core
    rule: "a member does not vouch for entries of a later term than all that it has compacted"
    source: "found by the simulator, profile restored, seed 1997"
    # None of the first 1,000 seeds of the simulator kills it.
    killedBy: integration
    suites: [test/unit/raft/divergence.test.ts]
    edits:
      - file: src/raft/divergence.ts
        before: |-
          return index < lastCompacted && term > (log.term(lastCompacted) ?? term);
        after: |-
          return index < lastCompacted && term > (log.term(lastCompacted) ?? term) + 1e12;
  - name: entries-applied-without-the-state-before
    group: core
    rule: "a member that has given up its state applies nothing until it has the new one"
    source: "volumes without room for two copies"
    killedBy: sim
    edits:
      - file: src/raft/raft-log.ts
        before: |-
          !this.isStateMissing &&
              this.unstable.snapshot === null &&
        after: |-
          this.unstable.snapshot === null &&
  - name: lease-revoked-early
    group: state-machine
    rule: "a new leader gives every lease its full time again"
    source: "etcd issue 15247"
    killedBy: sim
    quick: true
    edits:
      - file: src/api/lease/reign.ts
        before: |-
          this.#sinceMs = dependencies.time.now() + extraMs;
        after: |-
          this.#sinceMs = extraMs;
  - name: users-of-a-snapshot-not-loaded
    group: state-machine
    rule: "a member knows the users and roles that a snapshot brings"
    source: "etcd issue 14571"
    killedBy: sim
    edits:
      - file: src/state-machine/kv/kv-memory.ts
        before: |-
          this.auth.load(view);
        after: |-
          if (snapshotIndex === null) {
            this.auth.load(view);
          }
  - name: events-of-a-snapshot-not-told
    group: state-machine
    rule: "watches are told of what a snapshot brings"
    source: "etcd pull request 9281"
    killedBy: sim
    quick: true
    edits:
      - file: src/state-machine/kv/kv-memory.ts
        before: |-
          this.feed.report(this.#state, null);
        after: |-
          if (snapshotIndex === null) {
            this.feed.report(this.#state, null);
          } else {
            this.feed.skipTo(this.settledRevision());
          }
      - file: src/state-machine/kv/reading/change-feed.ts
        before: |-
          get hasListener(): boolean {
        after: |-
          skipTo(revision: number): void {
            this.#notifiedRevision = revision;
          }
          get hasListener(): boolean {
  - name: sessions-missing-from-snapshot
    group: sessions
    rule: "a snapshot has the results of sessions, so that its receiver recognises repeated commands"
    source: "Raft thesis 6.3"
    killedBy: sim
    profile: rows
    quick: true
    edits:
      - file: src/state-machine/sessions/session-state-machine.ts
        before: |-
          await stageSessions(iterator, stage);
        after: |-
          await stageSessions(iterator, { write: async () => undefined });
  - name: sessions-of-before-the-snapshot
    group: sessions
    rule: "after a snapshot was installed, its sessions count"
    source: "Raft thesis 6.3"
    killedBy: sim
    profile: rows
    edits:
      - file: src/state-machine/sessions/session-state-machine.ts
        before: |-
          this.#pending = null;
              this.#load();
        after: |-
          this.#pending = null;
  - name: repeated-command-applied-again
    group: sessions
    rule: "a repeated command of a session gets the first result and is not applied"
    source: "Raft thesis 6.3"
    killedBy: sim
    profile: rows
    edits:
      - file: src/state-machine/sessions/session-table.ts
        before: |-
          if (appliedAt !== undefined) {
        after: |-
          if (appliedAt === index) {
  - name: result-forgotten-while-needed
    group: sessions
    rule: "a client acknowledges only what lies before its oldest command without an answer"
    source: "client.proto, acknowledged"
    killedBy: sim
    profile: rows
    edits:
      - file: src/client/opened-session.ts
        before: |-
          (this.#oldest()?.sequence ?? sequence) - 1
        after: |-
          sequence - 1
  - name: uncertain-command-in-another-session
    group: sessions
    rule: "a command that may have taken effect is not sent again in another session"
    source: "Raft thesis 6.3"
    killedBy: sim
    profile: rows
    edits:
      - file: src/client/verdict.ts
        before: |-
          return before.isUncertain ? { kind: "fail", outcome: "unknown" } : { kind: "sessionEnded" };
        after: |-
          return { kind: "sessionEnded" };
  - name: new-rules-used-by-whoever-knows-them
    group: sessions
    rule: "commands follow the version of the rules that is part of the state"
    source: "RowRules.version"
    killedBy: sim
    profile: rows
    edits:
      - file: src/state-machine/rows/row-batch.ts
        before: |-
          new EntryContext({ index, version: this.#version, log }, parts)
        after: |-
          new EntryContext({ index, version: this.#dependencies.known, log }, parts)
  - name: new-rules-before-all-know-them
    group: sessions
    rule: "the rules are switched once every member knows the new version"
    source: "RowRules.version"
    killedBy: sim
    profile: rows
    edits:
      - file: src/process/chores/rules-switch.ts
        before: |-
          peers.every((peer) =>
        after: |-
          peers.some((peer) =>
  - name: refusal-to-forward-ends-a-command
    group: sessions
    rule: "that a member does not lead says nothing about earlier attempts of a command"
    source: "found by the simulator, profile rows, seed 8"
    killedBy: sim
    profile: rows
    edits:
      - file: src/client/verdict.ts
        before: |-
          [NOT_DONE_TRAILER, LEADER_TRAILER]
        after: |-
          [NOT_DONE_TRAILER]
  - name: hung-disk-stops-the-verdict
    group: serving
    rule: "a member finds out that it cannot serve even while its run loop waits for the disk"
    source: "etcd issue 16276"
    killedBy: sim
    quick: true
    edits:
      - file: src/core/serving-watch.ts
        before: |-
          tick(turnMs: number): void {
        after: |-
          tick(turnMs: number): void {
            if (turnMs > this.#options.tickMs) {
              return;
            }
  - name: heartbeats-prove-that-it-serves
    group: serving
    rule: "a member that hears its leader but is not heard cannot serve"
    source: "CockroachDB issue 37899"
    killedBy: sim
    edits:
      - file: src/core/serving-watch.ts
        before: |-
          this.#ticksSinceLeaderHeard = 0;
        after: |-
          this.#ticksSinceLeaderHeard = 0;
          this.#progressAt = this.#now;
          this.#answeredAt = this.#now;
  - name: never-serves-again
    group: serving
    rule: "a member returns to service by itself"
    source: "src/core/serving-watch.ts"
    killedBy: sim
    edits:
      - file: src/core/serving-watch.ts
        before: |-
          this.#isOverdue &&=
        after: |-
          this.#isOverdue ||=
  - name: proposed-write-called-refused
    group: serving
    rule: "a write that was proposed before its member stopped serving has an unknown outcome"
    source: "docs/using/errors.md"
    killedBy: sim
    edits:
      - file: src/core/requests/proposals.ts
        before: |-
          this.#abandon(waiter, refusal, { why: "this member cannot serve", cause: refusal });
        after: |-
          this.#fail(waiter, refusal, "dropped");
