import type { Comparison, MemberHash } from "../../api/integrity/integrity-port.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";

/** One round of comparing the members' states: the state hashes of all members at one log index. */
export interface Round {
  readonly index: LogIndex;
  readonly members: readonly MemberHash[];
  /**
   * The voters. This is null if they changed while the state hashes were collected, so that no
   * majority is certain.
   */
  readonly voters: readonly NodeId[] | null;
}

export function outcomeOf({ members }: Round): Comparison["outcome"] {
  const hashes = new Set(members.map(({ hash }) => hash));
  const isIncomplete = hashes.delete("");
  if (hashes.size > 1) {
    return "different";
  }
  return isIncomplete ? "incomplete" : "equal";
}

/**
 * Returns the members that must stop serving, because in both rounds of comparing state hashes a
 * majority of all voters agreed on a hash that differs from theirs.
 */
export function outvotedInBoth(first: Round, second: Round): readonly NodeId[] {
  const before = outvotedIn(first);
  return outvotedIn(second).filter((nodeId) => before.includes(nodeId));
}

/**
 * Returns the members whose hash differs from the one that a majority of all voters has. Voters
 * with no hash or with a third hash count against that majority.
 */
function outvotedIn({ members, voters }: Round): readonly NodeId[] {
  if (voters === null) {
    return [];
  }
  const votes = members.filter(({ nodeId, hash }) => hash !== "" && voters.includes(nodeId));
  const majority = votes.find(
    ({ hash }) => votes.filter((other) => other.hash === hash).length > voters.length / 2,
  );
  return majority === undefined
    ? []
    : members
        .filter(({ hash }) => hash !== "" && hash !== majority.hash)
        .map(({ nodeId }) => nodeId);
}
