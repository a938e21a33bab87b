import { checkVolume, type RecoveryRequest } from "../../api/identity-request.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Logger } from "../../utils/logger.ts";
import type { AbandonedClusters } from "./abandoned-clusters.ts";
import { type RecoverableStorage, recoverStorage } from "./recover-storage.ts";
import { checkGivingUp, type RecoveryFacts, whyNotRecovered } from "./recovery-refusal.ts";

/** What a recovery needs of the process whose member is to begin the new cluster. */
export interface RecoveringProcess {
  readonly dataDir: string;
  readonly storage: RecoverableStorage;
  readonly abandoned: AbandonedClusters;
  readonly kind: Pick<Parameters<typeof recoverStorage>[1], "raised">;
  /** @throws RpcError UNAVAILABLE if the process is stopping. */
  readonly checkNotEnding: () => void;
  readonly facts: () => Omit<RecoveryFacts, "givenUpClusterIds">;
  /** Takes the member out of service, and resolves when nothing uses the store any more. */
  readonly halt: (sentence: string) => Promise<void>;
  readonly fail: (error: unknown) => void;
  readonly restart: (reason: string) => void;
  readonly crashPoint: (name: string) => void;
  readonly logger: Logger;
}

/** Serves the admin call Recover: the member becomes a new cluster of one, and restarts. */
export async function recoverMember(
  request: RecoveryRequest,
  process: RecoveringProcess,
): Promise<void> {
  const { clusterId, abandonedClusterId, storeId } = request;
  const { dataDir, storage, abandoned, kind, crashPoint, logger } = process;
  const identity = storage.identity();
  checkVolume(identity, storeId);
  if (identity.kind === "assigned" && identity.clusterId === clusterId) {
    return;
  }
  process.checkNotEnding();
  const facts = { ...process.facts(), givenUpClusterIds: abandoned.givenUp };
  const refusal = whyNotRecovered(request, storage, facts);
  if (refusal !== null) {
    throw new RpcError(RPC_CODE.FAILED_PRECONDITION, refusal);
  }
  try {
    await process.halt(`this node begins the new cluster ${clusterId}`);
    await abandoned.leave(abandonedClusterId);
    const raise = request.raise === undefined ? null : { ...request.raise, nowMs: Date.now() };
    await recoverStorage(storage, { dataDir, clusterId, raised: kind.raised, raise });
  } catch (error) {
    process.fail(error);
    throw error;
  }
  logger.warn("this member is now the only one of a new cluster", {
    clusterId,
    abandonedClusterId,
  });
  crashPoint("before-recover-answer");
  process.restart("a new cluster begins with this member");
}

/** Records that a recovery was cancelled, so that a delayed call of Recover is refused. */
export async function giveUpRecovery(
  request: RecoveryRequest,
  process: RecoveringProcess,
): Promise<void> {
  checkGivingUp(request, process.storage.identity());
  // The process may be stopping because the recovery failed halfway, after it had already changed
  // the disk, and then it is too late to cancel.
  process.checkNotEnding();
  await process.abandoned.giveUp(request.clusterId);
}
