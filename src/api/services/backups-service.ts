import { BACKUPS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, streamMethod, unaryMethod } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import type { AdminToken } from "../admin-token.ts";
import type { MemberAuth } from "../auth/member-auth.ts";
import { tellTimeIfAsked } from "../maintenance/tell-time.ts";
import { backupFile } from "../maintenance/backup-file.ts";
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
  const checkWanted = (): void => {
    signal.throwIfAborted();
    if (stopping.aborted) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping");
    }
  };
  const requiresLogin = memberAuth?.status().mode === "Require";
  yield* backupFile(access.running(), { version, requiresLogin, signal, checkWanted });
}
