import { differs } from "./divergence.ts";
import type { Raft } from "./raft.ts";
import type { ConfState, LogIndex, NodeId, Term } from "./types.ts";

/**
 * What a node may say about linearizable reads right now, without being stepped and whatever its
 * disk is doing. `docs/decisions/reads.md` argues why each condition suffices.
 */
export type ReadStanding =
  | {
      readonly role: "leader";
      readonly term: Term;
      readonly commit: LogIndex;
      readonly confState: ConfState;
    }
  | { readonly role: "follower"; readonly term: Term; readonly leader: NodeId };

/** Returns null if reads must take the ordinary path through a Ready. */
export function readStandingOf(raft: Raft, durableTerm: Term): ReadStanding | null {
  const { role, term, log, confState } = raft;
  if (term !== durableTerm) {
    return null;
  }
  if (role.name === "follower") {
    return role.leader === null ? null : { role: "follower", term, leader: role.leader };
  }
  const isSettled =
    role.name === "leader" &&
    role.pendingConfIndex <= log.applied &&
    role.transferee === null &&
    raft.hasCommittedInTerm();
  return isSettled ? { role: "leader", term, commit: log.committed, confState } : null;
}

/**
 * Returns true if nothing shows that this follower's log differs from the leader's up to a read
 * index. That can only happen after volumes were restored from old copies.
 */
export function agreesUpTo(raft: Raft, index: LogIndex): boolean {
  return (
    raft.role.name === "follower" &&
    raft.role.contradictedAt === null &&
    index + 1 >= raft.log.firstIndex() &&
    !differs(raft, index, raft.term)
  );
}
