import {
  askWhetherDecided,
  checkDecided,
  contradict,
  differs,
  findContradiction,
} from "./divergence.ts";
import { campaignIfAllowed } from "./election.ts";
import { hex } from "./formatter.ts";
import type { Message, MessageOf } from "./message.ts";
import type { Raft } from "./raft.ts";
import { ignored, STEPPED, type StepResult } from "./results.ts";
import type { FollowerRole } from "./role.ts";
import type { LogIndex, NodeId } from "./types.ts";

/** Handles a message on a follower. The message has the current term, or no term. */
export function stepFollower(raft: Raft, role: FollowerRole, message: Message): StepResult {
  switch (message.type) {
    case "propose":
      return forwardProposal(raft, role, message);
    case "append":
      hearLeader(raft, role, message.from);
      return receiveAppend(raft, role, message);
    case "heartbeat":
      hearLeader(raft, role, message.from);
      answerHeartbeat(raft, role, message);
      return STEPPED;
    case "snapshot":
      hearLeader(raft, role, message.from);
      restoreSnapshot(raft, role, message);
      return STEPPED;
    case "transferLeader":
      if (role.leader === null) {
        raft.logger.info(
          `${hex(raft.id)} no leader at term ${raft.term}; dropping leader transfer msg`,
        );
        return ignored("noLeader");
      }
      raft.send({ ...message, to: role.leader, term: raft.term });
      return STEPPED;
    case "forgetLeader":
      forgetLeader(raft, role);
      return STEPPED;
    case "timeoutNow":
      raft.logger.info(
        `${hex(raft.id)} [term ${raft.term}] received MsgTimeoutNow from ${hex(message.from)} and starts an election to get leadership.`,
      );
      // The leader is handing leadership to this node (MsgTimeoutNow), so the election starts
      // without a pre-vote.
      return campaignIfAllowed(raft, "transfer");
    case "readIndex":
      if (role.leader === null) {
        raft.logger.info(
          `${hex(raft.id)} no leader at term ${raft.term}; dropping index reading msg`,
        );
        return ignored("noLeader");
      }
      raft.send({ ...message, to: role.leader });
      return STEPPED;
    case "readIndexResponse":
      return receiveReadPoint(raft, role, message);
    default:
      return STEPPED;
  }
}

/**
 * Handles the leader's response to a linearizable read. The leader has committed an entry of its
 * own term at the read index. This node may serve the read only if it is known to have that entry,
 * and so all entries before it.
 */
function receiveReadPoint(
  raft: Raft,
  role: FollowerRole,
  message: MessageOf<"readIndexResponse">,
): StepResult {
  checkDecided(raft, role, message);
  if (message.index + 1 < raft.log.firstIndex()) {
    // This follower has compacted its log past the read index that the leader returned, so it can
    // no longer check that it has the leader's entry there. Ignore the response; the next ReadIndex
    // request returns a later index.
    return ignored("compacted");
  }
  raft.readStates.push({ index: message.index, context: message.context });
  return STEPPED;
}

function hearLeader(raft: Raft, role: FollowerRole, leader: NodeId): void {
  raft.electionElapsed = 0;
  role.leader = leader;
}

function forwardProposal(
  raft: Raft,
  role: FollowerRole,
  message: MessageOf<"propose">,
): StepResult {
  const id = hex(raft.id);
  if (role.leader === null) {
    raft.logger.info(`${id} no leader at term ${raft.term}; dropping proposal`);
    return ignored("noLeader");
  }
  if (raft.config.disableProposalForwarding) {
    raft.logger.info(
      `${id} not forwarding to leader ${hex(role.leader)} at term ${raft.term}; dropping proposal`,
    );
    return ignored("forwardingDisabled");
  }
  raft.send({ ...message, to: role.leader });
  return STEPPED;
}

/** Makes a follower that knows its leader to be gone grant votes at once, in the same term. */
function forgetLeader(raft: Raft, role: FollowerRole): void {
  if (raft.config.readOnly === "leaseBased") {
    raft.logger.error("ignoring MsgForgetLeader due to ReadOnlyLeaseBased");
  } else if (role.leader !== null) {
    raft.logger.info(`${hex(raft.id)} forgetting leader ${hex(role.leader)} at term ${raft.term}`);
    role.leader = null;
  }
}

/**
 * Appends the leader's entries if the one before them is in this log. Otherwise responds with the
 * best guess of where the logs diverge (Raft section 5.3).
 */
export function receiveAppend(
  raft: Raft,
  role: FollowerRole,
  message: MessageOf<"append">,
): StepResult {
  const { log } = raft;
  if (!isRun(message)) {
    raft.logger.warning(
      `${hex(raft.id)} ignored a MsgApp from ${hex(message.from)} whose entries are not a run after [logterm: ${message.logTerm}, index: ${message.index}]`,
    );
    return ignored("malformed");
  }
  if (role.requestedSnapshot !== 0) {
    sendSnapshotRequest(raft, role, message.from);
    return STEPPED;
  }
  if (log.isStateMissing && raft.hasCommittedInTerm()) {
    // This follower has deleted its applied state to make space for a snapshot, which it can
    // request only once its whole log is committed. So it accepts no more entries: under constant
    // writes, the end of its log would never be committed.
    return ignored("snapshotPending");
  }
  const contradiction = findContradiction(raft, message);
  if (contradiction !== null) {
    contradict(raft, role, contradiction);
    if (contradiction === message.index) {
      // The entry that precedes the leader's new entries differs from one that this follower has
      // committed. Reject the append, so that the leader searches backwards for the point where the
      // logs diverge.
      rejectAppend(raft, message);
    }
    return STEPPED;
  }
  if (message.index < log.committed) {
    const last = Math.min(message.index + message.entries.length, log.committed);
    role.agreedTo = Math.max(role.agreedTo, last);
    // The leader's append starts below this follower's commit index. Normally the follower can
    // acknowledge up to its commit index, because committed entries agree with every later leader's
    // log. But after volumes were restored from old copies, that is certain only if the last
    // committed entry has the current term. Otherwise acknowledge only what has been compared, or
    // the leader could count entries that this node lacks.
    const isCertain = log.term(log.committed) === raft.term;
    raft.acknowledgeAppend(message.from, isCertain ? log.committed : role.agreedTo);
    return STEPPED;
  }
  const previous = { term: message.logTerm, index: message.index };
  const last = log.appendFromLeader(previous, message);
  if (last !== null) {
    role.agreedTo = Math.max(role.agreedTo, last);
    if (message.isQuiet !== true) {
      raft.acknowledgeAppend(message.from, last);
    }
    return STEPPED;
  }
  rejectAppend(raft, message);
  return STEPPED;
}

function rejectAppend(raft: Raft, message: MessageOf<"append">): void {
  const { log } = raft;
  raft.logger.debug(
    `${hex(raft.id)} [logterm: ${log.term(message.index) ?? 0}, index: ${message.index}] rejected MsgApp [logterm: ${message.logTerm}, index: ${message.index}] from ${hex(message.from)}`,
  );
  // Tell the leader where to retry the rejected append. Up to the entry that precedes the append,
  // the leader's log has no term above that entry's (`message.logTerm`), so none of this node's
  // entries with a higher term can match. The hint skips all of them at once instead of one by one.
  const hint = log.findConflictByTerm(Math.min(message.index, log.lastIndex()), message.logTerm);
  reject(raft, message.from, { index: message.index, hint, requestSnapshot: 0 });
}

/** True if the entries are consecutive and their terms neither decrease nor exceed the leader's. */
function isRun(message: MessageOf<"append">): boolean {
  let { index, logTerm: term } = message;
  for (const entry of message.entries) {
    index += 1;
    if (entry.index !== index || entry.term < term || entry.term > message.term) {
      return false;
    }
    term = entry.term;
  }
  return true;
}

function reject(
  raft: Raft,
  to: NodeId,
  answer: {
    readonly index: LogIndex;
    readonly hint: { readonly index: LogIndex; readonly term: number };
    readonly requestSnapshot: LogIndex;
  },
): void {
  raft.send({
    type: "appendResponse",
    from: raft.id,
    to,
    term: raft.term,
    index: answer.index,
    logTerm: answer.hint.term,
    reject: true,
    rejectHint: answer.hint.index,
    requestSnapshot: answer.requestSnapshot,
  });
}

/**
 * Asks the leader for a snapshot instead of entries, as in raft-rs, for example after local data
 * was found to be damaged.
 */
export function requestSnapshot(raft: Raft): StepResult {
  const { role, log } = raft;
  if (role.name !== "follower" || role.leader === null) {
    return ignored(role.name === "leader" ? "alreadyLeader" : "noLeader");
  }
  if (role.requestedSnapshot !== 0 && log.isStateMissing) {
    // This follower has deleted its applied state and has already asked for a snapshot. Repeat the
    // request, because it may have been lost, and a leader sends nothing by itself to a node that
    // has its whole log.
    sendSnapshotRequest(raft, role, role.leader);
    return STEPPED;
  }
  if (role.requestedSnapshot !== 0 || log.unstable.snapshot !== null) {
    return ignored("snapshotPending");
  }
  if (log.lastIndex() > log.committed || (log.isStateMissing && !raft.hasCommittedInTerm())) {
    // Do not request a snapshot while this log has uncommitted entries. The snapshot replaces the
    // log, so it must include everything that this node has acknowledged, and those entries may
    // still need this node's copy to commit. A node that has deleted its applied state also waits
    // until the leader's first entry is committed, because until then the leader may not know that
    // the earlier entries are committed.
    return ignored("logNotCommitted");
  }
  role.requestedSnapshot = Math.max(log.committed, 1);
  sendSnapshotRequest(raft, role, role.leader);
  return STEPPED;
}

function sendSnapshotRequest(raft: Raft, role: FollowerRole, to: NodeId): void {
  reject(raft, to, {
    index: raft.log.committed,
    hint: raft.log.lastEntryId(),
    requestSnapshot: role.requestedSnapshot,
  });
}

/**
 * Makes a candidate follow the sender of a heartbeat, which leads the current term, and responds to
 * the heartbeat.
 */
export function receiveHeartbeat(raft: Raft, message: MessageOf<"heartbeat">): StepResult {
  answerHeartbeat(raft, raft.becomeFollower(raft.term, message.from), message);
  return STEPPED;
}

function answerHeartbeat(raft: Raft, role: FollowerRole, message: MessageOf<"heartbeat">): void {
  if (message.commit > raft.log.lastIndex()) {
    askForLostEntries(raft, role, message);
  } else {
    raft.log.commitTo(message.commit);
  }
  askWhetherDecided(raft, role);
  raft.send({
    type: "heartbeatResponse",
    from: raft.id,
    to: message.from,
    term: raft.term,
    context: message.context,
  });
}

/**
 * Requests a snapshot because a heartbeat's commit index is beyond the end of this follower's log.
 * A leader's heartbeat never carries a commit index that the follower has not acknowledged, so the
 * follower has lost entries: its volume must have been restored from an older copy. The leader does
 * not send those entries again, but a snapshot contains them.
 */
function askForLostEntries(
  raft: Raft,
  role: FollowerRole,
  { commit, from }: MessageOf<"heartbeat">,
): void {
  raft.logger.warning(
    `${hex(raft.id)} told to commit ${commit}, but the last index is ${raft.log.lastIndex()}: this node has lost a part of its log and asks for a snapshot`,
  );
  role.requestedSnapshot = Math.max(role.requestedSnapshot, commit);
  sendSnapshotRequest(raft, role, from);
}

export function receiveSnapshot(raft: Raft, message: MessageOf<"snapshot">): StepResult {
  restoreSnapshot(raft, raft.becomeFollower(raft.term, message.from), message);
  return STEPPED;
}

function restoreSnapshot(raft: Raft, role: FollowerRole, message: MessageOf<"snapshot">): void {
  const { index, term } = message.snapshot.metadata;
  if (differs(raft, index, term)) {
    contradict(raft, role, index);
  }
  if (role.contradictedAt !== null) {
    // This follower has committed entries that differ from the leader's log, which can happen after
    // volumes were restored from old copies. Ignore the leader's snapshot, because it would replace
    // those entries, and they may exist nowhere else.
    return;
  }
  const isRestored = raft.restore(message.snapshot);
  raft.logger.info(
    `${hex(raft.id)} [commit: ${raft.log.committed}] ${isRestored ? "restored" : "ignored"} snapshot [index: ${index}, term: ${term}]`,
  );
  raft.acknowledgeAppend(message.from, isRestored ? raft.log.lastIndex() : raft.log.committed);
}
