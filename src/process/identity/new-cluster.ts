import { initialClusterState } from "../../node.ts";
import { formatAllowedBy } from "../../model/format-versions.ts";
import type { IdentityAssignment } from "../../storage/types.ts";
import type { OwnerLimits } from "./restored-rules.ts";
import type { IdentityRequest } from "../../api/identity-request.ts";

/** Returns the initial state of a new cluster with one member. */
export function newClusterState(
  member: IdentityRequest & { readonly peerAddress: string },
  { baseFormatVersion }: { readonly baseFormatVersion: number },
  { formatLimit }: Pick<OwnerLimits, "formatLimit">,
): NonNullable<IdentityAssignment["initial"]> {
  const { nodeId, peerAddress: address, storeId } = member;
  const formatVersion = Math.min(baseFormatVersion, formatAllowedBy(formatLimit.version));
  const initial = initialClusterState({ nodeId, address, storeId });
  return { ...initial, memberBook: { ...initial.memberBook, formatVersion } };
}
