import type { ConfState, LogIndex, NodeId } from "./types.ts";

/**
 * The pure functions of this file calculate majorities, and joint majorities, for which both halves
 * of a configuration must agree (Raft thesis, section 4.3).
 */

/**
 * Looks up the highest index that each voter has acknowledged. A voter that has not responded gives
 * undefined, which is not the same as index 0.
 */
export interface AckedIndexes {
  ackedIndex(id: NodeId): LogIndex | undefined;
}

export type VoteResult = "won" | "lost" | "pending";

/** The two halves of a configuration; `votersOutgoing` is empty unless it is joint. */
export type Voters = Pick<ConfState, "voters" | "votersOutgoing">;

/**
 * Returns the highest index that a majority of `voters` has acknowledged. Returns Infinity if there
 * are no voters, so that an empty half of a joint configuration never limits what the other half
 * commits.
 */
export function majorityCommittedIndex(voters: readonly NodeId[], acked: AckedIndexes): LogIndex {
  const count = voters.length;
  if (count === 0) {
    return Number.POSITIVE_INFINITY;
  }
  if (count === 1) {
    return acked.ackedIndex(voters[0] ?? 0) ?? 0;
  }
  const ascending: LogIndex[] = [];
  for (const id of voters) {
    ascending.push(acked.ackedIndex(id) ?? 0);
  }
  sortAscending(ascending);
  // The voters' acknowledged indexes are sorted in ascending order. Return the highest one that a
  // majority has reached; with three voters it is the middle one.
  return ascending[count - (Math.floor(count / 2) + 1)] ?? 0;
}

/**
 * Insertion sort: for the few members of a cluster it is much faster than a sort with a comparator.
 */
function sortAscending(values: LogIndex[]): void {
  if (values.length > 16) {
    values.sort((a, b) => a - b);
    return;
  }
  for (let end = 1; end < values.length; end += 1) {
    const value = values[end] ?? 0;
    let at = end;
    while (at > 0 && (values[at - 1] ?? 0) > value) {
      values[at] = values[at - 1] ?? 0;
      at -= 1;
    }
    values[at] = value;
  }
}

/**
 * Returns the highest index that a majority of the voters has acknowledged. In a joint
 * configuration, a majority of the outgoing voters must have acknowledged it too.
 */
export function jointCommittedIndex(voters: Voters, acked: AckedIndexes): LogIndex {
  const incoming = majorityCommittedIndex(voters.voters, acked);
  return voters.votersOutgoing.length === 0
    ? incoming
    : Math.min(incoming, majorityCommittedIndex(voters.votersOutgoing, acked));
}

/**
 * Returns whether a majority of `voters` has granted its vote, can still do so, or cannot. `votes`
 * has an entry for each node that has responded, with true for yes. Without any voters the result
 * is "won".
 */
export function majorityVoteResult(
  voters: readonly NodeId[],
  votes: ReadonlyMap<NodeId, boolean>,
): VoteResult {
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = votes.get(id);
    if (vote === undefined) {
      missing += 1;
    } else if (vote) {
      granted += 1;
    }
  }
  const quorum = Math.floor(voters.length / 2) + 1;
  if (voters.length === 0 || granted >= quorum) {
    return "won";
  }
  return granted + missing >= quorum ? "pending" : "lost";
}

export function jointVoteResult(voters: Voters, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const incoming = majorityVoteResult(voters.voters, votes);
  const outgoing = majorityVoteResult(voters.votersOutgoing, votes);
  if (incoming === outgoing) {
    return incoming;
  }
  return incoming === "lost" || outgoing === "lost" ? "lost" : "pending";
}

/** Returns true if the members for which `counts` is true are a majority of each set of voters. */
export function hasQuorum(
  { voters, votersOutgoing }: Pick<ConfState, "voters" | "votersOutgoing">,
  counts: (nodeId: NodeId) => boolean,
): boolean {
  return [voters, votersOutgoing].every(
    (half) => half.length === 0 || half.filter(counts).length > half.length / 2,
  );
}
