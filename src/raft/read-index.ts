import { jointCommittedIndex } from "./quorum.ts";
import type { Raft } from "./raft.ts";
import type { ReadRequest } from "./read-queue.ts";
import { ignored, STEPPED, type StepResult } from "./results.ts";
import type { LeaderRole } from "./role.ts";
import { EMPTY_BYTES, type LogIndex, type NodeId } from "./types.ts";

/**
 * Linearizable reads without a log entry (Raft section 8, thesis 6.4): the leader records its
 * commit index and proves by a round of heartbeats that it still leads. The read is served once
 * that index is applied.
 *
 * Each read gets a number, in order of arrival, which is never reused; a heartbeat carries the
 * newest one. A response with number n comes from a node that heard from this leader after read n
 * had arrived, so it confirms every read up to n. A response to an older heartbeat never confirms a
 * newer read.
 */

/** Receives a read on the leader, from its own node or forwarded. */
export function receiveRead(raft: Raft, role: LeaderRole, request: ReadRequest): StepResult {
  if (role.reads.isFull()) {
    return ignored("readQueueFull");
  }
  if (raft.hasCommittedInTerm()) {
    numberRead(raft, role, request);
  } else {
    role.reads.postpone(request);
  }
  return STEPPED;
}

/**
 * Resumes the reads that waited for the leader to commit an entry of its own term, if it has now
 * done so.
 */
export function releasePostponedReads(raft: Raft, role: LeaderRole): void {
  if (role.reads.hasPostponed() && raft.hasCommittedInTerm()) {
    for (const request of role.reads.takePostponed()) {
      numberRead(raft, role, request);
    }
  }
}

/**
 * Returns true if this leader and the follower that has forwarded a read are a quorum. The follower
 * ignores a response from a lower term than its own. So if it accepts the response, neither node
 * had entered a higher term when the read began, and no other leader can have been elected. That is
 * all that the follower's response to a heartbeat would prove.
 */
function isConfirmedByRequester(raft: Raft, from: NodeId): boolean {
  if (from === raft.id || raft.config.followersConfirmReads !== true) {
    return false;
  }
  const ackedIndex = (id: NodeId): number => (id === raft.id || id === from ? 1 : 0);
  return jointCommittedIndex(raft.confState, { ackedIndex }) === 1;
}

function numberRead(raft: Raft, role: LeaderRole, request: ReadRequest): void {
  if (isConfirmedByRequester(raft, request.from)) {
    answerRead(raft, request, raft.log.committed);
    return;
  }
  raft.readSequence += 1;
  const sequence = raft.readSequence;
  role.reads.number({
    from: request.from,
    context: request.context,
    sequence,
    index: raft.log.committed,
  });
  const own = role.progress.get(raft.id);
  if (own !== undefined) {
    own.ackedRead = sequence;
  }
  releaseConfirmedReads(raft, role);
}

/** Serves every read that a quorum has confirmed. */
export function releaseConfirmedReads(raft: Raft, role: LeaderRole): void {
  if (role.reads.newestSequence() === 0) {
    return;
  }
  const confirmed = jointCommittedIndex(raft.confState, role.ackedReads);
  if (confirmed > role.reads.confirmedSequence) {
    role.reads.confirmedSequence = confirmed;
    for (const progress of role.progress.values()) {
      progress.isQuick = !progress.isLearner && progress.ackedRead >= confirmed;
    }
  }
  for (const read of role.reads.takeUpTo(confirmed)) {
    answerRead(raft, read, read.index);
  }
}

function answerRead(raft: Raft, { from, context }: ReadRequest, index: LogIndex): void {
  if (from === raft.id) {
    raft.readStates.push({ index, context });
  } else {
    raft.send({
      type: "readIndexResponse",
      from: raft.id,
      to: from,
      term: raft.term,
      index,
      context,
    });
  }
}

/**
 * Encodes the sequence number of a linearizable read as the `context` field of a heartbeat; empty
 * for 0.
 */
export function encodeReadSequence(sequence: number): Uint8Array {
  if (sequence === 0) {
    return EMPTY_BYTES;
  }
  const bytes = new Uint8Array(8);
  // A DataView would make V8 move these few bytes out of its heap, which is slow.
  for (let at = 7, rest = sequence; rest > 0; at -= 1, rest = Math.floor(rest / 256)) {
    bytes[at] = rest % 256;
  }
  return bytes;
}

/**
 * Decodes the sequence number of a linearizable read from the `context` field of a heartbeat
 * response. Returns 0 if the context holds no such number.
 */
export function decodeReadSequence(context: Uint8Array): number {
  if (context.length !== 8) {
    return 0;
  }
  return context.reduce((sequence, byte) => sequence * 256 + byte, 0);
}
