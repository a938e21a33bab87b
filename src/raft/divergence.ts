import type { MessageOf } from "./message.ts";
import type { RaftLog } from "./raft-log.ts";
import type { Raft } from "./raft.ts";
import type { FollowerRole } from "./role.ts";
import type { LogIndex, NodeId, Term } from "./types.ts";

/**
 * Raft guarantees that a leader has every entry that was committed before its term. Volumes that
 * are restored from old copies can break this guarantee: a majority of old copies may elect a
 * leader that lacks committed entries. Only a newer copy, which has them, can detect this:
 *
 *     agreeing --an entry of the leader's differs from a committed one--> contradicted
 *     contradicted --the leader has committed there in its own term--> DivergedError
 *
 * While contradicted, a node acknowledges nothing. It may still win a later election, and then
 * nothing is lost. Once the majority has committed other entries it cannot win any more, and stops.
 */
export interface Divergence {
  readonly leader: NodeId;
  readonly term: Term;
  /** The first index where this node's log and the leader's are known to differ. */
  readonly index: LogIndex;
  /** This node's commit index. */
  readonly committed: LogIndex;
}

/**
 * This node has committed other entries than the elected majority. It must not serve its data, but
 * all of it is still there.
 */
export class DivergedError extends Error {
  override readonly name = "DivergedError";
  readonly divergence: Divergence;

  constructor(divergence: Divergence) {
    const { index, committed, leader, term } = divergence;
    super(
      `this member is stopped: from index ${index} on it has committed other entries than the majority that elected node ${leader} in term ${term}: volumes were set back, and this one may hold the only copy of acknowledged writes up to index ${committed}`,
    );
    this.divergence = divergence;
  }
}

const HEARTBEATS_A_QUESTION = 10;

/**
 * Returns the first committed index at which this log differs from the leader's, as far as the
 * leader's append message shows. Returns null if no difference is known.
 */
export function findContradiction(
  raft: Raft,
  { index, logTerm, entries }: Pick<MessageOf<"append">, "index" | "logTerm" | "entries">,
): LogIndex | null {
  const { log } = raft;
  if (index > log.committed) {
    return null;
  }
  if (differs(raft, index, logTerm)) {
    return index;
  }
  for (const entry of entries) {
    if (entry.index > log.committed) {
      return null;
    }
    if (differs(raft, entry.index, entry.term)) {
      return entry.index;
    }
  }
  return null;
}

export function differs({ log }: Raft, index: LogIndex, term: Term): boolean {
  return index <= log.committed && isOther(log, index, term);
}

/**
 * Returns true if this log's entry at `index` certainly has a term other than `term`. For compacted
 * entries only the term of the last one is known, but terms never decrease along a log.
 */
function isOther(log: RaftLog, index: LogIndex, term: Term): boolean {
  const own = log.term(index);
  if (own !== null) {
    return own !== term;
  }
  const lastCompacted = log.firstIndex() - 1;
  return index < lastCompacted && term > (log.term(lastCompacted) ?? term);
}

/**
 * Returns true if a voter has committed an entry that this candidate's log lacks. That voter could
 * never acknowledge anything to this node as its leader, so its vote must not count. With a
 * majority of such votes, a leader would be elected that can commit nothing.
 */
export function couldNotFollow(
  { log }: Raft,
  { commit, commitTerm }: { readonly commit: LogIndex; readonly commitTerm: Term },
): boolean {
  const isCommitKnown = commitTerm !== 0;
  return isCommitKnown && (commit > log.lastIndex() || isOther(log, commit, commitTerm));
}

export function contradict(raft: Raft, role: FollowerRole, index: LogIndex): void {
  if (role.contradictedAt === null) {
    raft.logger.warning(
      `the leader of term ${raft.term} has another entry at index ${index} than the one that is committed here`,
    );
  }
  role.contradictedAt = Math.min(index, role.contradictedAt ?? index);
}

/**
 * After volumes were restored from old copies, a follower may have committed entries that differ
 * from the leader's. Such a follower asks the leader for a read index here. The leader responds
 * only after committing an entry of its own term, so the response shows whether the majority has
 * committed the leader's conflicting entries, which makes the divergence permanent. The request is
 * repeated every few heartbeats, because messages may get lost.
 */
export function askWhetherDecided(raft: Raft, role: FollowerRole): void {
  if (role.contradictedAt === null || role.leader === null) {
    return;
  }
  role.heartbeatsContradicted += 1;
  if (role.heartbeatsContradicted % HEARTBEATS_A_QUESTION === 1) {
    const context = new Uint8Array(0);
    raft.send({ type: "readIndex", from: raft.id, to: role.leader, term: 0, context });
  }
}

/**
 * Checks the leader's read index against this follower's log. The leader has committed an entry of
 * its own term at `index`, and so everything before it.
 *
 * @throws DivergedError if this node has committed a different entry at or before that index.
 */
export function checkDecided(
  raft: Raft,
  role: FollowerRole,
  { from, index }: { readonly from: NodeId; readonly index: LogIndex },
): void {
  if (differs(raft, index, raft.term)) {
    contradict(raft, role, index);
  }
  if (role.contradictedAt !== null && role.contradictedAt <= index) {
    throw new DivergedError({
      leader: from,
      term: raft.term,
      index: role.contradictedAt,
      committed: raft.log.committed,
    });
  }
}
