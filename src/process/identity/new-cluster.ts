import { initialClusterState } from "../../node.ts";
import type { IdentityAssignment } from "../../storage/types.ts";
import type { IdentityRequest } from "../../api/identity-request.ts";

/** Returns the initial state of a new cluster with one member. */
export function newClusterState(
  member: IdentityRequest & { readonly peerAddress: string },
  formatVersion: number,
): NonNullable<IdentityAssignment["initial"]> {
  const { nodeId, peerAddress: address, storeId } = member;
  const initial = initialClusterState({ nodeId, address, storeId });
  return { ...initial, memberBook: { ...initial.memberBook, formatVersion } };
}
