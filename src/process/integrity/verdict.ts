import type { Comparison, MemberHash } from "../../api/integrity/integrity-port.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";

/** The hashes of all members at one index. */
export interface Round {
  readonly index: LogIndex;
  readonly members: readonly MemberHash[];
  /** The voters. This is null if they changed during the round, so that no majority is certain. */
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
 * The members that must stop serving: in both rounds, a majority of all voters had another hash.
 */
export function outvotedInBoth(first: Round, second: Round): readonly NodeId[] {
  const before = outvotedIn(first);
  return outvotedIn(second).filter((nodeId) => before.includes(nodeId));
}

/** Voters that gave no hash count against the majority, and so do voters with a third hash. */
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
