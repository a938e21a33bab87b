import type { NodeStatus } from "../../node.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { yieldToIo } from "../../utils/clock.ts";
import type { BackupSource } from "./backup-source.ts";
import { SNAPSHOT_CHUNK_BYTES, snapshotFile } from "./snapshot-file.ts";

interface BackupParts {
  readonly node: { status(): NodeStatus };
  readonly backups?: BackupSource | undefined;
}

interface BackupCall {
  /** The version of this program, which is written into the file. */
  readonly version: string;
  readonly requiresLogin: boolean;
  readonly signal: AbortSignal;
  /** Throws if the caller no longer wants the file. */
  readonly checkWanted: () => void;
}

/**
 * Yields the snapshot file of a custom state machine in pieces, and then the hash of its state. The
 * file has what this member has applied.
 */
export async function* backupFile(
  { node, backups }: BackupParts,
  { version, requiresLogin, signal, checkWanted }: BackupCall,
): AsyncIterable<{ readonly blob: Uint8Array } | { readonly stateHash: number }> {
  if (backups === undefined) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs the key-value store");
  }
  await using backup = await backups.open(signal);
  // A batch that is written but not yet reported as applied may be the first to use a newer format
  // or newer rules, which the file must name.
  while (node.status().applied < backup.index) {
    checkWanted();
    await yieldToIo();
  }
  const { clusterId, formats } = node.status();
  const header = {
    program: version,
    formatVersion: formats.used,
    clusterId,
    revision: backup.index,
    stateMachine: { ...backups.describe(), requiresLogin },
  };
  for await (const piece of snapshotFile(header, backup.chunks)) {
    for (let at = 0; at < piece.length; at += SNAPSHOT_CHUNK_BYTES) {
      checkWanted();
      yield { blob: piece.subarray(at, at + SNAPSHOT_CHUNK_BYTES) };
    }
  }
  yield { stateHash: backup.hash() };
}
