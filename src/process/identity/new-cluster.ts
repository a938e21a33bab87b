import { initialClusterState } from "../../node.ts";
import type { IdentityAssignment } from "../../storage/types.ts";
import { FORMAT_VERSION_CHECKS, FORMAT_VERSION_VALUE_FILES } from "../../model/format-versions.ts";
import type { IdentityRequest } from "../../api/identity-request.ts";
import type { StateMachineChoice } from "../options.ts";

/**
 * Returns the initial state of a new cluster with one member. A new cluster has no older release to
 * downgrade to, so it begins with the newest format that no request would switch it to.
 */
export function newClusterState(
  member: IdentityRequest & { readonly peerAddress: string },
  stateMachine: StateMachineChoice,
): NonNullable<IdentityAssignment["initial"]> {
  const { nodeId, peerAddress: address, storeId } = member;
  const initial = initialClusterState({ nodeId, address, storeId });
  const formatVersion =
    stateMachine.kind === "kv" ? FORMAT_VERSION_VALUE_FILES : FORMAT_VERSION_CHECKS;
  return { ...initial, memberBook: { ...initial.memberBook, formatVersion } };
}
