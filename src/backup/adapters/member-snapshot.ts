import { TIME_HEADER } from "../../model/member-time.ts";
import { CLOSED_KEYSPACE_HEADER } from "../../model/keyspaces.ts";
import { BACKUPS, KV, MAINTENANCE } from "../../gen/methods.ts";
import { failedCall } from "../../etcd-client/call-failure.ts";
import { EtcdError } from "../../etcd-client/etcd-error.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import { type LongRead, readFromAnyMember } from "../../etcd-client/any-member.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";

export interface SnapshotRequest
  extends Pick<LongRead<unknown, unknown>, "options" | "startingOver" | "roundPausesMs"> {
  /**
   * If true, the member sends a snapshot of its current state, which may be outdated. If false, it
   * first applies all entries that the cluster has committed.
   */
  readonly serializable: boolean;
  /** If true, a cluster that a mirror has closed is saved too, unless its copy is incomplete. */
  readonly entersClosed?: boolean;
}

/** The member that a snapshot comes from. */
export interface SnapshotSender {
  readonly member: PinnedConnection;
  /** The hash of a custom state machine's state, which arrives after the last piece. */
  stateHash: number | null;
}

/**
 * Streams a member's snapshot to `save`, in the format of `etcdctl snapshot save`. If that member
 * fails, `save` is called again with the snapshot of another member. The stream has no deadline,
 * and continues as long as the member stays connected.
 *
 * @throws EtcdError, and the errors of `save`.
 */
export async function saveFromAnyMember<Saved>(
  { serializable, entersClosed = false, ...request }: SnapshotRequest,
  save: (pieces: AsyncIterable<Uint8Array>, sender: SnapshotSender) => Promise<Saved>,
): Promise<Saved> {
  return await readFromAnyMember({
    ...request,
    prepare: async (member, limit) => {
      if (entersClosed) {
        member.metadata.set(CLOSED_KEYSPACE_HEADER, "target");
      }
      if (!serializable) {
        await catchUp(member, limit);
      }
      return member;
    },
    read: async (member) => {
      try {
        const sender: SnapshotSender = { member, stateHash: null };
        return await save(piecesOf(sender), sender);
      } catch (error) {
        if (!(error instanceof ConfigurationError)) {
          throw error;
        }
        const facts = { endpoint: member.endpoint, details: error.message };
        throw new EtcdError({ kind: "unusableSnapshot", ...facts }, { cause: error });
      }
    },
  });
}

async function* piecesOf(sender: SnapshotSender): AsyncGenerator<Uint8Array, void, void> {
  const { member } = sender;
  try {
    for await (const { blob } of member.stream(MAINTENANCE.Snapshot, {})) {
      yield blob;
    }
  } catch (error) {
    throwUnlessCustom(error);
    for await (const { blob, stateHash } of member.stream(BACKUPS.SaveBackup, {})) {
      if (blob.length === 0) {
        sender.stateHash = stateHash;
      } else {
        yield blob;
      }
    }
  }
}

/** A member with a custom state machine refuses etcd's methods before it sends anything. */
function throwUnlessCustom(error: unknown): void {
  if (failedCall(error)?.problem.kind !== "customMachine") {
    throw error;
  }
}

/**
 * Returns the cluster's revision, or the log index of a custom state machine, by a linearizable
 * read.
 *
 * @throws EtcdError
 */
export async function currentRevision(
  member: PinnedConnection,
  limit: { readonly timeoutMs?: number } = {},
): Promise<number> {
  try {
    const request = { key: Uint8Array.of(0), countOnly: true };
    return (await member.call(KV.Range, request, limit)).header?.revision ?? 0;
  } catch (error) {
    throwUnlessCustom(error);
    return (await member.call(BACKUPS.CatchUp, {}, limit)).appliedIndex;
  }
}

/**
 * Returns by how much the member's clock is ahead of this machine's, or null if the member does not
 * tell. A backup must not fail for that reason.
 */
export async function memberAheadMs(
  member: PinnedConnection,
  { serializable }: Pick<SnapshotRequest, "serializable">,
): Promise<number | null> {
  const asking = member.with(TIME_HEADER, "?");
  try {
    const trailers = await asking.trailersOf(MAINTENANCE.Status, {}).catch((error: unknown) => {
      throwUnlessCustom(error);
      // This call needs a leader, which a serializable backup does not wait for.
      return serializable ? null : asking.trailersOf(BACKUPS.CatchUp, {});
    });
    const memberMs = Number(trailers?.get(TIME_HEADER)[0]);
    return Number.isSafeInteger(memberMs) ? memberMs - Date.now() : null;
  } catch (error) {
    if (error instanceof EtcdError) {
      return null;
    }
    throw error;
  }
}

/** Waits until the member has applied all committed entries, by sending it a linearizable read. */
async function catchUp(
  member: PinnedConnection,
  limit: { readonly timeoutMs: number },
): Promise<void> {
  try {
    await currentRevision(member, limit);
  } catch (error) {
    const call = failedCall(error);
    if (call === null || call.problem.kind === "customMachine" || call.problem.kind === "closed") {
      throw error;
    }
    throw new EtcdError({ kind: "notCaughtUp", call }, { cause: call.error });
  }
}
