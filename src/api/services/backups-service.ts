import { BACKUPS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, streamMethod, unaryMethod } from "../../grpc/rpc.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import type { AdminToken } from "../admin-token.ts";
import type { MemberAuth } from "../auth/member-auth.ts";
import { tellTimeIfAsked } from "../maintenance/tell-time.ts";
import { SNAPSHOT_CHUNK_BYTES, snapshotFile } from "../maintenance/snapshot-file.ts";
import { SnapshotReaders } from "../maintenance/snapshot-readers.ts";
import type { NodeAccess } from "../node-access.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "client",
  isCustom: true,
  readsWithdrawn: true,
  create: createBackupsService,
};

interface BackupsDependencies {
  readonly access: Pick<NodeAccess, "running">;
  readonly clock: Pick<Clock, "after" | "every">;
  readonly adminToken: Pick<AdminToken, "accepts">;
  readonly memberAuth?: Pick<MemberAuth, "status"> | undefined;
  /** The version of this program, which is written into snapshot files. */
  readonly version: string;
}

/** Creates `raft.v1.Backups`, which saves snapshot files of a custom state machine. */
export function createBackupsService(dependencies: BackupsDependencies): RpcService {
  const { access, adminToken } = dependencies;
  const readers = new SnapshotReaders(dependencies);
  return {
    name: BACKUPS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(BACKUPS.CatchUp, async (_request, context) => {
        const { node } = access.running();
        await node.read({ deadlineMs: context.deadlineMs });
        tellTimeIfAsked(context);
        return { appliedIndex: node.status().applied };
      }),
      streamMethod({ ...BACKUPS.SaveBackup, mayPause: true }, (_requests, context) => {
        // A download gives data away long before it ends, and the member may die in between.
        context.trace?.announce({});
        return readers.send(responses(context, dependencies), {
          call: context,
          isProven: adminToken.accepts(context.header("authorization")),
          bytesOf: ({ blob }) => blob?.length ?? 0,
        });
      }),
    ],
  };
}

async function* responses(
  { signal, stopping }: RpcContext,
  { access, version, memberAuth }: BackupsDependencies,
): AsyncIterable<raft.v1.SaveBackupResponse.$Shape> {
  const { node, backups } = access.running();
  if (backups === undefined) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs the key-value store");
  }
  const checkWanted = (): void => {
    signal.throwIfAborted();
    if (stopping.aborted) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping");
    }
  };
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
    stateMachine: { ...backups.describe(), requiresLogin: memberAuth?.status().mode === "Require" },
  };
  for await (const piece of snapshotFile(header, backup.chunks)) {
    for (let at = 0; at < piece.length; at += SNAPSHOT_CHUNK_BYTES) {
      checkWanted();
      yield { blob: piece.subarray(at, at + SNAPSHOT_CHUNK_BYTES) };
    }
  }
  yield { stateHash: backup.hash() };
}
