import { toKeyspaceFacts } from "../api/keyspaces/keyspace-messages.ts";
import { unless } from "../etcd-client/call-failure.ts";
import type { PinnedConnection } from "../etcd-client/pinned-connection.ts";
import { SPACES } from "../gen/methods.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { mirrorPlanOf } from "../mirror/plans.ts";
import { INCOMPLETE_COPY, isCompleteCopy, type KeyspaceFacts } from "../model/keyspaces.ts";
import { pause } from "../utils/pause.ts";
import { KeyRestoreError } from "./restore-error.ts";

/** A mirror that follows its source is only between the entries of one revision for a moment. */
const PAUSES_MS = [0, 100, 300, 1000, 2000];

/**
 * Returns a revision at which a mirror's copy of a tenant is complete. Returns null if the tenant
 * is closed for another reason, or if the caller is not root.
 *
 * @throws KeyRestoreError while the mirror is copying all keys; EtcdError.
 */
export async function copiedRevision(
  member: PinnedConnection,
  tenant: string,
  signal: AbortSignal,
): Promise<number | null> {
  const describe = async (name: string): Promise<KeyspaceFacts | null> => {
    const call = member.call(SPACES.Describe, { tenant: name });
    const response = await unless([RPC_CODE.PERMISSION_DENIED], call);
    return response && toKeyspaceFacts(response);
  };
  for (const pauseMs of PAUSES_MS) {
    await pause(pauseMs, signal);
    const own = await describe(tenant);
    const isInStandby = own?.isClusterClosed === true && own.gate.state !== "target";
    const copy = isInStandby ? await describe("") : own;
    if (copy?.gate.state !== "target" || mirrorPlanOf(copy.gate) === null) {
      return null;
    }
    // The note of a standby says nothing about a tenant that is closed at the primary.
    if (!isInStandby && copy.isClusterClosed) {
      return null;
    }
    if (isCompleteCopy(copy.progress)) {
      return copy.revision;
    }
  }
  throw new KeyRestoreError(INCOMPLETE_COPY, "busy");
}
