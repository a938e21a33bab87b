import { initialClusterState } from "../../node.ts";
import type { IdentityAssignment } from "../../storage/types.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../model/format-versions.ts";
import type { IdentityRequest } from "../../api/identity-request.ts";
import type { StateMachineChoice } from "../options.ts";

/**
 * Returns the initial state of a new cluster with one member. A new cluster has no older release to
 * downgrade to, so the key-value store begins with its newest storage format.
 */
export function newClusterState(
  member: IdentityRequest & { readonly peerAddress: string },
  stateMachine: StateMachineChoice,
): NonNullable<IdentityAssignment["initial"]> {
  const { nodeId, peerAddress: address, storeId } = member;
  const initial = initialClusterState({ nodeId, address, storeId });
  return stateMachine.kind === "kv"
    ? {
        ...initial,
        memberBook: { ...initial.memberBook, formatVersion: FORMAT_VERSION_VALUE_FILES },
      }
    : initial;
}
