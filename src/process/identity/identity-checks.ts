import type { IdentityRequest } from "../../api/identity-request.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Storage } from "../../storage/types.ts";

export type IdentityStep = "bootstrap" | "join";

/**
 * Returns why a volume with a restored snapshot cannot be used to bootstrap or join a cluster
 * (`step`), or null if it can. `misfit` says why the node's state machine cannot read the snapshot,
 * and `isShared` that the cluster would begin with other members, which do not have it.
 */
export function whyNotStartRestored(
  step: IdentityStep,
  { misfit, isShared }: { readonly misfit: string | null; readonly isShared: boolean },
): string | null {
  if (step === "join") {
    return "this volume holds a restored snapshot, with which only a new cluster can begin: Join would replace it by the state of the other members; to join anyway, empty the volume first";
  }
  if (misfit !== null) {
    return `this volume was restored, but ${misfit}: empty the volume, or start the node with the state machine that fits`;
  }
  return isShared
    ? "this volume holds a restored snapshot, which the other first members lack: start this member alone, and add the others afterwards"
    : null;
}

/**
 * Throws an RpcError FAILED_PRECONDITION if Bootstrap is called for a volume that got its cluster
 * id and node id from Join. Such a volume has no Raft configuration until its leader sends one, and
 * bootstrapping it would create a second cluster with the same name.
 */
export function checkSameOrigin(
  request: IdentityRequest,
  { step, storage }: { readonly step: IdentityStep; readonly storage: Storage },
): void {
  const { confState } = storage.initialState();
  if (step === "bootstrap" && confState.voters.length === 0) {
    throw new RpcError(
      RPC_CODE.FAILED_PRECONDITION,
      `this volume joined cluster ${request.clusterId} as node ${request.nodeId} and waits for its leader: it cannot bootstrap it`,
    );
  }
}

/** Returns true until the volume has founded a cluster, or has received the state of one. */
export function isNewMember(storage: Pick<Storage, "identity" | "initialState">): boolean {
  return (
    storage.identity().kind === "unassigned" || storage.initialState().confState.voters.length === 0
  );
}

export function lastTermOf(storage: Storage): number {
  const result = storage.term(storage.lastIndex());
  return result.kind === "term" ? result.term : 0;
}
