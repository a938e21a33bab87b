import { ConfChangeDecodeError, decodeConfChange } from "./conf-change-codec.ts";
import { payloadBytesOfAll } from "./entry-size.ts";
import {
  describeConfChange,
  describeConfiguration,
  describeProgress,
  describeRefusal,
  hex,
  messageName,
} from "./formatter.ts";
import { changeMembership, isJoint, memberIds } from "./membership.ts";
import type { Message, MessageOf } from "./message.ts";
import type { Progress } from "./progress.ts";
import { jointCommittedIndex, jointVoteResult } from "./quorum.ts";
import type { Raft } from "./raft.ts";
import {
  decodeReadSequence,
  encodeReadSequence,
  receiveRead,
  releaseConfirmedReads,
  releasePostponedReads,
} from "./read-index.ts";
import { COMMIT, sendAppend, sendAppendToAll, type SendOptions } from "./replication.ts";
import {
  type ConfChangeRefusal,
  type DropReason,
  ignored,
  type ProposeResult,
  STEPPED,
  type StepResult,
} from "./results.ts";
import type { LeaderRole } from "./role.ts";
import {
  type ConfChangeRequest,
  EMPTY_BYTES,
  type Entry,
  type LogIndex,
  type NodeId,
} from "./types.ts";

/** The proposer's part of an entry; the leader adds term and index. */
export type ProposedEntry = Pick<Entry, "type" | "data" | "context">;

/** Handles a message on a leader. The message has the current term, or no term. */
export function stepLeader(raft: Raft, role: LeaderRole, message: Message): StepResult {
  switch (message.type) {
    case "propose": {
      const result = propose(raft, role, message.entries);
      return result.kind === "dropped" ? ignored(result.reason) : STEPPED;
    }
    case "readIndex":
      return receiveRead(raft, role, message);
    case "forgetLeader":
      return STEPPED;
    default:
  }
  const progress = role.progress.get(message.from);
  if (progress === undefined) {
    raft.logger.debug(`${hex(raft.id)} no progress available for ${hex(message.from)}`);
    return STEPPED;
  }
  switch (message.type) {
    case "appendResponse":
      receiveAppendResponse(raft, { role, progress, message });
      return STEPPED;
    case "heartbeatResponse":
      receiveHeartbeatResponse(raft, { role, progress, message });
      return STEPPED;
    case "snapStatus":
      receiveSnapshotStatus(raft, progress, message);
      return STEPPED;
    case "unreachable":
      // The transport has reported this peer as unreachable, so an append to it was probably lost,
      // and the peer would reject all later ones. Go back to probing, to find out which entries the
      // peer has.
      if (progress.state.name === "replicate") {
        progress.becomeProbe();
      }
      raft.logger.debug(
        `${hex(raft.id)} failed to send message to ${hex(message.from)} because it is unreachable [${describeProgress(progress)}]`,
      );
      return STEPPED;
    case "transferLeader":
      transferLeader(raft, { role, progress, transferee: message.from });
      return STEPPED;
    default:
      return STEPPED;
  }
}

export function broadcastAppend(raft: Raft, role?: LeaderRole, options?: SendOptions): void {
  const leading = role ?? raft.role;
  if (leading.name === "leader") {
    sendAppendToAll(raft, leading, options);
  }
}

/**
 * Sends a heartbeat to every peer. Heartbeats carry the sequence number of the newest waiting
 * linearizable read, so that the responses confirm all waiting reads.
 */
export function broadcastHeartbeat(
  raft: Raft,
  role: LeaderRole,
  { isForReads = false }: { readonly isForReads?: boolean } = {},
): void {
  const sequence = role.reads.newestSequence();
  role.reads.sentSequence = Math.max(role.reads.sentSequence, sequence);
  const context = encodeReadSequence(sequence);
  for (const [id, progress] of role.progress) {
    if (id !== raft.id) {
      // The commit index that is sent never exceeds what the peer is known to have, because the
      // peer may lack entries up to the leader's commit index, or have different ones.
      const commit = Math.min(progress.match, raft.log.committed);
      raft.send({
        type: "heartbeat",
        from: raft.id,
        to: id,
        term: raft.term,
        commit,
        context,
        isSpare: (isForReads && !progress.isQuick) || undefined,
      });
      progress.sentCommit(commit);
      progress.isAsked &&= isForReads;
    }
  }
}

/**
 * Called before a Ready collects the outgoing messages, to send one round of heartbeats that
 * confirms all new linearizable reads.
 */
export function sendWaitingReads(raft: Raft, role: LeaderRole): void {
  if (role.reads.newestSequence() > role.reads.sentSequence) {
    broadcastHeartbeat(raft, role, { isForReads: true });
  }
}

/**
 * Makes the leader step down if it has not heard from a quorum since the last check (thesis 6.2).
 */
export function checkQuorum(raft: Raft, role: LeaderRole): void {
  const active = new Map<NodeId, boolean>();
  for (const [id, progress] of role.progress) {
    if (!progress.isLearner) {
      active.set(id, progress.recentActive || id === raft.id);
    }
    progress.recentActive = id === raft.id;
  }
  if (jointVoteResult(raft.confState, active) !== "won") {
    raft.logger.warning(`${hex(raft.id)} stepped down to follower since quorum is not active`);
    if (raft.config.namesSuccessor === true) {
      nameSuccessor(raft, role, active);
      standAside(raft);
    } else {
      raft.becomeFollower(raft.term, null);
    }
  }
}

/**
 * Makes a leader a follower. It waits one election timeout longer than the others before it
 * campaigns, so that one of them is elected if they can do without it.
 */
export function standAside(raft: Raft): void {
  raft.becomeFollower(raft.term, null);
  raft.electionElapsed = -raft.config.electionTicks;
}

/** Tells the silent voter with the longest known log to campaign, in case it can still hear. */
function nameSuccessor(raft: Raft, role: LeaderRole, active: ReadonlyMap<NodeId, boolean>): void {
  const [best] = [...role.progress]
    .filter(([id]) => active.get(id) === false)
    .toSorted(([, left], [, right]) => right.match - left.match);
  if (best !== undefined) {
    sendTimeoutNow(raft, best[0]);
  }
}

// Proposals.

/**
 * Appends proposals to the leader's log and sends them to the peers. Either all are appended or
 * none.
 */
export function propose(
  raft: Raft,
  role: LeaderRole,
  proposed: readonly ProposedEntry[],
): ProposeResult {
  const dropped = whyDropped(raft, role);
  if (dropped !== null) {
    return { kind: "dropped", reason: dropped };
  }
  const first = raft.log.lastIndex() + 1;
  const entries: Entry[] = [];
  let pendingConfIndex = role.pendingConfIndex;
  let refusal: ConfChangeRefusal | null = null;
  for (const { type, data, context } of proposed) {
    const index = first + entries.length;
    const refused =
      type === "normal" ? null : whyNotConfChange(raft, { type, data, pendingConfIndex });
    if (refused !== null) {
      refusal = refused;
      // The leader refuses this configuration change, and appends an empty entry with the same
      // context in its place. When that entry is applied, the proposer recognises the context and
      // learns of the refusal.
      entries.push({ type: "normal", term: raft.term, index, data: EMPTY_BYTES, context });
      continue;
    }
    if (type !== "normal") {
      pendingConfIndex = index;
    }
    entries.push({ type, term: raft.term, index, data, context });
  }
  const bytes = payloadBytesOfAll(entries);
  if (
    role.uncommittedBytes > 0 &&
    bytes > 0 &&
    role.uncommittedBytes + bytes > raft.config.maxUncommittedBytes
  ) {
    raft.logger.warning(
      `${hex(raft.id)} appending new entries to log would exceed uncommitted entry size limit; dropping proposal`,
    );
    return { kind: "dropped", reason: "logFull" };
  }
  role.uncommittedBytes += bytes;
  role.pendingConfIndex = pendingConfIndex;
  raft.appendOwn(entries);
  sendAppendToAll(raft, role);
  return { kind: "appended", entry: { term: raft.term, index: first }, refusal };
}

function whyDropped(raft: Raft, role: LeaderRole): DropReason | null {
  if (!role.progress.has(raft.id)) {
    // This leader has been removed from the cluster. It accepts no proposals, and leads only until
    // another node is elected.
    return "notMember";
  }
  if (role.transferee !== null) {
    raft.logger.debug(
      `${hex(raft.id)} [term ${raft.term}] transfer leadership to ${hex(role.transferee)} is in progress; dropping proposal`,
    );
    return "transferring";
  }
  return null;
}

/**
 * Returns why the leader must refuse a configuration change, or null if it may be appended. An
 * accepted change is valid for the configuration that will be in force when it is applied.
 */
function whyNotConfChange(
  raft: Raft,
  proposal: {
    readonly type: "confChange" | "confChangeV2";
    readonly data: Uint8Array;
    readonly pendingConfIndex: LogIndex;
  },
): ConfChangeRefusal | null {
  let request: ConfChangeRequest;
  try {
    request = decodeConfChange(proposal.type, proposal.data);
  } catch (error) {
    if (error instanceof ConfChangeDecodeError) {
      raft.logger.warning(`${hex(raft.id)} ignoring conf change: ${error.message}`);
      return "malformed";
    }
    throw error;
  }
  if (raft.config.disableConfChangeValidation) {
    return null;
  }
  const refused = whyRefused(raft, request, proposal.pendingConfIndex);
  if (refused === null) {
    return null;
  }
  raft.logger.info(
    `${hex(raft.id)} ignoring conf change ${describeConfChange(request)} at config ${describeConfiguration(raft.confState)}: ${refused.text}`,
  );
  return refused.refusal;
}

function whyRefused(
  raft: Raft,
  request: ConfChangeRequest,
  pendingConfIndex: LogIndex,
): { readonly refusal: ConfChangeRefusal; readonly text: string } | null {
  const { confState } = raft;
  const wantsToLeave = request.version === "v2" && request.changes.length === 0;
  if (pendingConfIndex > raft.log.applied) {
    return {
      refusal: "pending",
      text: `possible unapplied conf change at index ${pendingConfIndex} (applied to ${raft.log.applied})`,
    };
  }
  if (isJoint(confState) && !wantsToLeave) {
    return { refusal: "alreadyJoint", text: "must transition out of joint config first" };
  }
  if (!isJoint(confState) && wantsToLeave) {
    return { refusal: "notJoint", text: "not in joint state; refusing empty conf change" };
  }
  const result = changeMembership(confState, request);
  return result.kind === "refused"
    ? { refusal: "invalid", text: describeRefusal(result.reason) }
    : null;
}

/**
 * Proposes to leave a joint configuration that is meant to end automatically, once the entry that
 * started it is applied. The leader calls this again whenever it has applied entries, because the
 * proposal may be dropped.
 */
export function proposeLeavingJoint(raft: Raft, role: LeaderRole): void {
  const configuration = describeConfiguration(raft.confState);
  const result = propose(raft, role, [
    { type: "confChangeV2", data: EMPTY_BYTES, context: EMPTY_BYTES },
  ]);
  if (result.kind === "dropped") {
    raft.logger.debug(
      `not initiating automatic transition out of joint configuration ${configuration}: raft proposal dropped`,
    );
  } else {
    raft.logger.info(`initiating automatic transition out of joint configuration ${configuration}`);
  }
}

export function followConfiguration(
  raft: Raft,
  role: LeaderRole,
  dropped: ReadonlySet<NodeId>,
): void {
  role.track(memberIds(raft.confState), {
    dropped,
    learners: raft.confState.learners,
    next: raft.log.lastIndex(),
    config: raft.config,
  });
}

// Responses from peers.

interface Answered<T extends Message> {
  readonly role: LeaderRole;
  readonly progress: Progress;
  readonly message: T;
}

function receiveAppendResponse(raft: Raft, answered: Answered<MessageOf<"appendResponse">>): void {
  const { progress, message } = answered;
  progress.recentActive = true;
  if (!message.reject && message.index > raft.log.lastIndex()) {
    raft.logger.warning(
      `${hex(raft.id)} ignored a MsgAppResp from ${hex(message.from)} for index ${message.index}, which is above the last index ${raft.log.lastIndex()}`,
    );
    return;
  }
  if (message.reject) {
    receiveRejection(raft, progress, message);
  } else if (
    progress.acknowledge(message.index) ||
    (progress.match === message.index && progress.hasAnswered())
  ) {
    receiveAcknowledgement(raft, answered);
  }
}

function receiveRejection(
  raft: Raft,
  progress: Progress,
  message: MessageOf<"appendResponse">,
): void {
  const id = hex(raft.id);
  raft.logger.debug(
    `${id} received ${messageName(message.type)}(rejected, hint: (index ${message.rejectHint}, term ${message.logTerm})) from ${hex(message.from)} for index ${message.index}`,
  );
  if (message.requestSnapshot !== 0) {
    // The follower asks for a snapshot. Ignore that while one is already being sent to it, because
    // responses that were on their way before the transfer began only repeat the same request.
    if (progress.state.name !== "snapshot") {
      progress.requestedSnapshot = message.requestSnapshot;
      progress.resume();
      sendAppend(raft, message.from, progress);
    }
    return;
  }
  // The follower has rejected an append; choose the index to try next. Up to the index that it
  // hints at, the follower has no entry with a term above `message.logTerm`, so skip all of the
  // leader's entries with higher terms (Raft section 5.3).
  const probe =
    message.logTerm > 0
      ? raft.log.findConflictByTerm(message.rejectHint, message.logTerm).index
      : message.rejectHint;
  if (progress.reject(message.index, probe)) {
    raft.logger.debug(
      `${id} decreased progress of ${hex(message.from)} to [${describeProgress(progress)}]`,
    );
    if (progress.state.name === "replicate") {
      progress.becomeProbe();
    }
    sendAppend(raft, message.from, progress);
  }
}

function receiveAcknowledgement(
  raft: Raft,
  { role, progress, message }: Answered<MessageOf<"appendResponse">>,
): void {
  const { from } = message;
  switch (progress.state.name) {
    case "probe":
      progress.becomeReplicate();
      break;
    case "snapshot":
      // A peer that is being sent a snapshot has acknowledged an index. If the leader's log still
      // has the entries after that index (the peer may have got there through another snapshot),
      // normal replication can continue from there.
      if (progress.match + 1 >= raft.log.firstIndex()) {
        raft.logger.debug(
          `${hex(raft.id)} recovered from needing snapshot, resumed sending replication messages to ${hex(from)} [${describeProgress(progress)}]`,
        );
        progress.becomeProbe();
        progress.becomeReplicate();
      }
      break;
    default:
      progress.inflights.freeUpTo(message.index);
  }
  if (maybeCommit(raft, role)) {
    sendAppendToAll(raft, role, COMMIT);
  } else if (from !== raft.id && progress.canBumpCommit(raft.log.committed)) {
    sendAppend(raft, from, progress, COMMIT);
  }
  if (from === raft.id) {
    return;
  }
  // The peer's acknowledgement has made room under the limit on unacknowledged append messages, so
  // send it more entries.
  while (sendAppend(raft, from, progress, { evenIfEmpty: false })) {
    // Each iteration sends one append message, until no entries are left or the limit on
    // unacknowledged messages is reached.
  }
  if (from === role.transferee && progress.match === raft.log.lastIndex()) {
    raft.logger.info(
      `${hex(raft.id)} sent MsgTimeoutNow to ${hex(from)} after received MsgAppResp`,
    );
    sendTimeoutNow(raft, from);
  }
}

function receiveHeartbeatResponse(
  raft: Raft,
  { role, progress, message }: Answered<MessageOf<"heartbeatResponse">>,
): void {
  progress.recentActive = true;
  askForPosition(raft, message.from, progress);
  const sequence = decodeReadSequence(message.context);
  if (sequence > progress.ackedRead && sequence <= raft.readSequence) {
    progress.ackedRead = sequence;
    releaseConfirmedReads(raft, role);
  }
}

/** Sends an append to a peer that has responded to a heartbeat, in case earlier ones were lost. */
function askForPosition(raft: Raft, to: NodeId, progress: Progress): void {
  const isAsked = raft.config.quietCommits && progress.isAsked;
  const isProbed = progress.state.name === "probe";
  // A peer that returns from a pause responds to all the heartbeats that it has missed. Each probe
  // can carry `maxAppendBytes`, so one for each response would stall the leader.
  if (isAsked && isProbed && progress.isPaused()) {
    return;
  }
  progress.resume();
  // A peer that is probed gets an append even if it has all entries, because only its response to
  // an append ends that state.
  if (isProbed || (progress.match < raft.log.lastIndex() && !isAsked)) {
    progress.isAsked = true;
    sendAppend(raft, to, progress);
  }
}

function receiveSnapshotStatus(
  raft: Raft,
  progress: Progress,
  message: MessageOf<"snapStatus">,
): void {
  if (progress.state.name !== "snapshot") {
    return;
  }
  if (message.reject) {
    progress.abortSnapshot();
  } else {
    progress.becomeProbe();
  }
  raft.logger.debug(
    `${hex(raft.id)} snapshot ${message.reject ? "failed" : "succeeded"}, resumed sending replication messages to ${hex(message.from)} [${describeProgress(progress)}]`,
  );
  // The snapshot transfer has ended, but send the peer no appends yet. After a success, the peer
  // responds once it has installed the snapshot. After a failure, its next heartbeat response
  // triggers another attempt.
  progress.pause();
}

// Transfer of leadership (thesis 3.10).

function transferLeader(
  raft: Raft,
  request: {
    readonly role: LeaderRole;
    readonly progress: Progress;
    readonly transferee: NodeId;
  },
): void {
  const { role, progress, transferee } = request;
  const id = hex(raft.id);
  const to = hex(transferee);
  if (progress.isLearner) {
    raft.logger.debug(`${id} is learner. Ignored transferring leadership`);
    return;
  }
  if (role.transferee === transferee) {
    raft.logger.info(
      `${id} [term ${raft.term}] transfer leadership to ${to} is in progress, ignores request to same node ${to}`,
    );
    return;
  }
  if (role.transferee !== null) {
    raft.logger.info(
      `${id} [term ${raft.term}] abort previous transferring leadership to ${hex(role.transferee)}`,
    );
    role.transferee = null;
  }
  if (transferee === raft.id) {
    raft.logger.debug(`${id} is already leader. Ignored transferring leadership to self`);
    return;
  }
  raft.logger.info(`${id} [term ${raft.term}] starts to transfer leadership to ${to}`);
  // Restart the timer, so that the transfer has a whole election timeout to complete.
  raft.electionElapsed = 0;
  role.transferee = transferee;
  if (progress.match === raft.log.lastIndex()) {
    sendTimeoutNow(raft, transferee);
    raft.logger.info(
      `${id} sends MsgTimeoutNow to ${to} immediately as ${to} already has up-to-date log`,
    );
  } else {
    sendAppend(raft, transferee, progress);
  }
}

function sendTimeoutNow(raft: Raft, to: NodeId): void {
  raft.send({ type: "timeoutNow", from: raft.id, to, term: raft.term });
}

/** Commits what a quorum has acknowledged; returns true if the commit index has increased. */
export function maybeCommit(raft: Raft, role: LeaderRole): boolean {
  const index = Math.min(
    jointCommittedIndex(raft.confState, role.matchIndexes),
    raft.log.commitMax,
  );
  if (!raft.log.maybeCommit({ term: raft.term, index })) {
    return false;
  }
  releasePostponedReads(raft, role);
  return true;
}
