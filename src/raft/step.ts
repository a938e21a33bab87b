import { assertNever } from "../utils/assert.ts";
import { stepCandidate } from "./candidate.ts";
import { followCommittedChanges } from "./committed-changes.ts";
import { campaignIfAllowed, receiveVoteRequest } from "./election.ts";
import { stepFollower } from "./follower.ts";
import { hex, messageName } from "./formatter.ts";
import { broadcastHeartbeat, checkQuorum, proposeLeavingJoint, stepLeader } from "./leader.ts";
import type { Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { ignored, type StepResult } from "./results.ts";
import type { LeaderRole } from "./role.ts";
import type { EntryId, LogIndex, Term } from "./types.ts";

/**
 * A node that has deleted its applied state to make space for a snapshot waits this many times as
 * long as usual before it starts an election, so that another node wins if it can.
 */
const PATIENCE_WITHOUT_STATE = 4;

// Time.

export function tick(raft: Raft): void {
  raft.log.retryDamaged();
  if (raft.log.isStateMissing) {
    followCommittedChanges(raft);
  }
  raft.electionElapsed += 1;
  if (raft.role.name === "leader") {
    tickLeader(raft, raft.role);
  } else if (raft.isPromotable() && raft.electionElapsed >= campaignTicks(raft)) {
    raft.electionElapsed = 0;
    startCampaign(raft);
  }
}

/**
 * The ticks without a leader after which this node starts an election. A node that has deleted
 * its applied state and waits for a snapshot waits longer, so that it leads only if nobody else
 * can. That may be necessary, because its log may hold committed entries that the others lack.
 */
function campaignTicks(raft: Raft): number {
  return raft.randomizedElectionTicks * (raft.log.isStateMissing ? PATIENCE_WITHOUT_STATE : 1);
}

function tickLeader(raft: Raft, role: LeaderRole): void {
  raft.heartbeatElapsed += 1;
  if (raft.electionElapsed >= raft.config.electionTicks) {
    raft.electionElapsed = 0;
    if (raft.config.checkQuorum) {
      checkQuorum(raft, role);
    }
    // A leadership transfer is given up after an election timeout, or proposals would be refused
    // for ever.
    role.transferee = null;
  }
  if (raft.role.name === "leader" && raft.heartbeatElapsed >= raft.config.heartbeatTicks) {
    raft.heartbeatElapsed = 0;
    broadcastHeartbeat(raft, role);
  }
}

// Messages.

export function startCampaign(raft: Raft): StepResult {
  return campaignIfAllowed(raft, raft.config.preVote ? "preElection" : "election");
}

export function step(raft: Raft, message: Message): StepResult {
  if (message.term > raft.term) {
    const refused = enterHigherTerm(raft, message);
    if (refused !== null) {
      return refused;
    }
  } else if (message.term !== 0 && message.term < raft.term) {
    return answerLowerTerm(raft, message);
  }
  switch (message.type) {
    case "requestVote":
    case "requestPreVote":
      return receiveVoteRequest(raft, message);
    default:
      return stepInRole(raft, message);
  }
}

function stepInRole(raft: Raft, message: Message): StepResult {
  const { role } = raft;
  switch (role.name) {
    case "follower":
      return stepFollower(raft, role, message);
    case "preCandidate":
    case "candidate":
      return stepCandidate(raft, role, message);
    case "leader":
      return stepLeader(raft, role, message);
    default:
      return assertNever(role);
  }
}

/**
 * Handles a message with a higher term, which usually makes this node a follower in that term.
 * Returns a result if the message needs no further processing, else null.
 */
function enterHigherTerm(raft: Raft, message: Message): StepResult | null {
  switch (message.type) {
    case "requestVote":
    case "requestPreVote": {
      // A node that has heard from a leader within an election timeout neither votes nor adopts
      // the higher term. Otherwise a node that was removed, or that cannot hear the leader, could
      // depose it (Raft section 6). It does not respond either, because the response would make
      // that node step down.
      const isLeaseValid =
        raft.config.checkQuorum &&
        raft.leader !== null &&
        raft.electionElapsed < raft.config.electionTicks;
      if (isLeaseValid && message.campaign !== "transfer") {
        const last = raft.log.lastEntryId();
        raft.logger.info(
          `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(raft.vote)}] ignored ${messageName(message.type)} from ${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${raft.term}: lease is not expired (remaining ticks: ${raft.config.electionTicks - raft.electionElapsed})`,
        );
        return ignored("lease");
      }
      if (message.type === "requestPreVote") {
        return null;
      }
      break;
    }
    case "requestPreVoteResponse":
      // A granted pre-vote carries the term of the future election; a refusal carries the term of
      // the node that refuses.
      if (!message.reject) {
        return null;
      }
      break;
    default:
  }
  raft.logger.info(
    `${hex(raft.id)} [term: ${raft.term}] received a ${messageName(message.type)} message with higher term from ${hex(message.from)} [term: ${message.term}]`,
  );
  const isFromLeader =
    message.type === "append" || message.type === "heartbeat" || message.type === "snapshot";
  const { electionElapsed } = raft;
  raft.becomeFollower(message.term, isFromLeader ? message.from : null);
  if (message.type === "requestVote" && raft.log.isStateMissing) {
    // The vote request has made this node a follower in a higher term, which reset its election
    // timer. Undo that reset if the node has deleted its applied state and waits for a snapshot.
    // Such a node has the longest election timeout, so without pre-vote, candidates that can
    // never win would keep it from ever campaigning. Granting a vote still resets the timer.
    raft.electionElapsed = electionElapsed;
  }
  return null;
}

function answerLowerTerm(raft: Raft, message: Message): StepResult {
  const { config } = raft;
  if (
    (config.checkQuorum || config.preVote) &&
    (message.type === "heartbeat" || message.type === "append")
  ) {
    // A leader of a lower term has sent a heartbeat or an append. Respond with this node's higher
    // term, which makes that leader step down, so that a new election includes this node.
    // Otherwise this node would be isolated for ever, because with checkQuorum the others ignore
    // its vote requests while they hear from their leader. With pre-vote alone, the response
    // helps if the leader was elected before the others enabled pre-vote.
    raft.acknowledgeAppend(message.from, 0);
  } else if (message.type === "requestPreVote") {
    // Reject a pre-vote request of an older term explicitly instead of ignoring it, so that the
    // candidate learns the current term. Otherwise two nodes could refuse each other their votes
    // for ever.
    const last = raft.log.lastEntryId();
    raft.logger.info(
      `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(raft.vote)}] rejected ${messageName(message.type)} from ${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${raft.term}`,
    );
    raft.send({
      type: "requestPreVoteResponse",
      from: raft.id,
      to: message.from,
      term: raft.term,
      reject: true,
      commit: 0,
      commitTerm: 0,
    });
  } else {
    raft.logger.info(
      `${hex(raft.id)} [term: ${raft.term}] ignored a ${messageName(message.type)} message with lower term from ${hex(message.from)} [term: ${message.term}]`,
    );
  }
  return ignored("lowerTerm");
}

// What the host has done.

/**
 * Records that a Ready, which was created in `term`, is durable: its entries up to `last`, and
 * its snapshot at `snapshotIndex`, which is also installed.
 *
 * If the node's term has changed since, the entries are not marked as durable, and only a later
 * report counts. Another leader may have replaced them and a third one restored them in the
 * meantime, so pending writes could still overwrite what is on disk now.
 */
export function persisted(
  raft: Raft,
  done: {
    readonly term: Term;
    readonly last: EntryId | null;
    readonly snapshotIndex: LogIndex | null;
  },
): void {
  if (done.last !== null) {
    if (done.term === raft.term) {
      raft.log.unstable.stableTo(done.last);
    } else {
      raft.logger.info(
        `${hex(raft.id)} [term: ${raft.term}] ignored entry appends from a MsgStorageAppendResp message with lower term [term: ${done.term}]`,
      );
    }
  }
  if (done.snapshotIndex !== null) {
    raft.log.unstable.stableSnapshotTo(done.snapshotIndex);
    appliedTo(raft, Math.max(done.snapshotIndex, raft.log.applied));
  }
}

export function appliedTo(raft: Raft, index: LogIndex): void {
  const payloadBytes = raft.log.appliedTo(index);
  const { role } = raft;
  if (role.name === "leader") {
    role.uncommittedBytes = Math.max(0, role.uncommittedBytes - payloadBytes);
    if (raft.confState.autoLeave && index >= role.pendingConfIndex) {
      proposeLeavingJoint(raft, role);
    }
  }
}
