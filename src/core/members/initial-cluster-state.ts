import type { IdentityAssignment, MemberAddress } from "../../storage/types.ts";
import { assert } from "../../utils/assert.ts";

/**
 * Every log starts with a snapshot at this index, which all first members of the cluster share. It
 * is not 0, so that a member that joins with an empty log is never mistaken for one that has the
 * snapshot (etcd and raft-rs do the same).
 */
export const INITIAL_SNAPSHOT_INDEX = 1;
export const INITIAL_SNAPSHOT_TERM = 1;

/**
 * Returns the initial state of a new cluster's first members: they are voters and have applied an
 * empty snapshot. Every first member must be assigned exactly this state; the Bootstrap call
 * creates a cluster with a single first member. Two calls with the same members return equal
 * results, so an assignment can be repeated and the storage accepts it again.
 *
 * @throws InvariantError if there is no member, or if two have the same id.
 */
export function initialClusterState(
  ...firstMembers: readonly MemberAddress[]
): NonNullable<IdentityAssignment["initial"]> {
  const members = firstMembers.toSorted((left, right) => left.nodeId - right.nodeId);
  const voters = members.map(({ nodeId }) => nodeId);
  const highestNodeId = voters.at(-1);
  assert(highestNodeId !== undefined, "a cluster starts with at least one member");
  assert(new Set(voters).size === voters.length, "two of a cluster's first members have one id");
  return {
    metadata: {
      index: INITIAL_SNAPSHOT_INDEX,
      term: INITIAL_SNAPSHOT_TERM,
      confState: {
        voters,
        learners: [],
        votersOutgoing: [],
        learnersNext: [],
        autoLeave: false,
      },
    },
    memberBook: { members, highestNodeId, configurationIndex: INITIAL_SNAPSHOT_INDEX },
  };
}
