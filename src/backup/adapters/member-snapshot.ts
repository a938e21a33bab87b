import { ConfigurationError } from "../../process/process-outcome.ts";
import { EXIT_CODE } from "../../cli/exit-codes.ts";
import {
  type LongRead,
  readFromAnyMember,
  UnusableDataError,
} from "../../etcd-client/any-member.ts";
import { isClosedSpace, isOtherMachine } from "../../etcd-client/call-failure.ts";
import { CliError } from "../../cli/raftctl/shell/cli-error.ts";
import { RANGE, SNAPSHOT } from "../../etcd-client/etcd-methods.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";

export interface SnapshotRequest
  extends Pick<LongRead<unknown, unknown>, "options" | "note" | "roundPausesMs"> {
  /**
   * If true, the member sends a snapshot of its current state, which may be outdated. If false, it
   * first applies all entries that the cluster has committed.
   */
  readonly serializable: boolean;
}

/**
 * Streams a member's snapshot to `save`, in the format of `etcdctl snapshot save`. If that member
 * fails, `save` is called again with the snapshot of another member. The stream has no deadline,
 * and continues as long as the member stays connected.
 *
 * @throws CliError, and the errors of `save`.
 */
export async function saveFromAnyMember<Saved>(
  { serializable, ...request }: SnapshotRequest,
  save: (pieces: AsyncIterable<Uint8Array>, member: PinnedConnection) => Promise<Saved>,
): Promise<Saved> {
  return await readFromAnyMember({
    ...request,
    prepare: async (member, limit) => {
      if (!serializable) {
        await catchUp(member, limit);
      }
      return member;
    },
    read: async (member) => {
      try {
        return await save(piecesOf(member), member);
      } catch (error) {
        if (!(error instanceof ConfigurationError)) {
          throw error;
        }
        const message = `Snapshot at ${member.endpoint}: ${error.message}`;
        throw new UnusableDataError(message, EXIT_CODE.configuration, { cause: error });
      }
    },
  });
}

async function* piecesOf(member: PinnedConnection): AsyncGenerator<Uint8Array, void, void> {
  for await (const { blob } of member.stream(SNAPSHOT, {})) {
    yield blob;
  }
}

/** Returns the cluster's revision, by a linearizable read. @throws CliError */
export async function currentRevision(
  member: PinnedConnection,
  limit: { readonly timeoutMs?: number } = {},
): Promise<number> {
  const { header } = await member.call(RANGE, { key: Uint8Array.of(0), countOnly: true }, limit);
  return header?.revision ?? 0;
}

/** Waits until the member has applied all committed entries, by sending it a linearizable read. */
async function catchUp(
  member: PinnedConnection,
  limit: { readonly timeoutMs: number },
): Promise<void> {
  try {
    await currentRevision(member, limit);
  } catch (error) {
    if (!(error instanceof CliError) || isOtherMachine(error.cause) || isClosedSpace(error.cause)) {
      throw error;
    }
    throw new CliError(
      `${error.message}; to save what this member has, which may be outdated, add --serializable`,
      error.exitCode,
      { cause: error.cause },
    );
  }
}
