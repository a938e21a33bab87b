import { MAINTENANCE } from "../../gen/methods.ts";
import { etcdserverpb } from "../../gen/proto.js";
import {
  type RpcContext,
  type RpcService,
  nearestInteger,
  longUnaryMethod,
  streamMethod,
  unaryMethod,
} from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { alarmOfFullVolumes } from "../../storage/space/full-volume.ts";
import { tenantOfCaller } from "../../model/caller.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import type { AdminToken } from "../admin-token.ts";
import { checkRoot } from "../auth/key-rights.ts";
import { ETCD_3_7 } from "../etcd-version.ts";
import { alarmText, shortMembers, toAlarm } from "../maintenance/alarms.ts";
import { answerDowngrade } from "../maintenance/downgrade.ts";
import { tellTimeIfAsked } from "../maintenance/tell-time.ts";
import {
  REPLACED_CLUSTERS_MAX,
  SNAPSHOT_CHUNK_BYTES,
  snapshotFile,
} from "../maintenance/snapshot-file.ts";
import { SnapshotReaders } from "../maintenance/snapshot-readers.ts";
import { SerialReads } from "../maintenance/serial-reads.ts";
import {
  KEYSPACE_HEADER,
  TENANT_HEADER,
  WITH_TENANTS,
  WITHOUT_TENANTS,
} from "../auth/named-tenant.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import type { ProcessControl } from "../process-control.ts";
import { readsHeldAt } from "../holds/held-history.ts";
import { etcdClusterId, ResponseHeaders } from "../response-header.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { rejectionError, toEtcdStatus } from "../status.ts";
import { RESTORE_FACTS_TRAILER, restoreFactsFor } from "../tenants/restore-facts.ts";
import type { UserMeters } from "../tenants/user-meters.ts";

/** The most Hash and HashKV calls that may be running or queued. They run one at a time. */
const HASHES_MAX = 16;
export interface MaintenanceDependencies {
  readonly access: NodeAccess;
  readonly control: Pick<ProcessControl, "status">;
  readonly clock: Pick<Clock, "after" | "every">;
  /**
   * The cluster's admin token. A client that presents it can download a snapshot even when other
   * clients have reached the limit on concurrent downloads.
   */
  readonly token: Pick<AdminToken, "accepts">;
  readonly meters: Pick<UserMeters, "of">;
  readonly requestBytesMax: number;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  readsWithdrawn: true,
  create: (environment) =>
    createMaintenanceService(environment, { ...environment, token: environment.adminToken }),
};

/** The service `etcdserverpb.Maintenance`. */
export function createMaintenanceService(
  options: {
    /** The version of this program, which is written into snapshot files. */
    readonly version: string;
  },
  dependencies: MaintenanceDependencies,
): RpcService {
  const service = new MaintenanceService(options, dependencies);
  return {
    name: MAINTENANCE.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(MAINTENANCE.Status, async (_request, context) => service.statusFor(context)),
      unaryMethod(MAINTENANCE.Alarm, async (request, context) => service.alarm(request, context)),
      longUnaryMethod(MAINTENANCE.Hash, (_request, context) => service.hash(context)),
      longUnaryMethod(MAINTENANCE.HashKV, (request, context) => service.hashKv(request, context)),
      unaryMethod(MAINTENANCE.Defragment, () => service.defragment()),
      streamMethod({ ...MAINTENANCE.Snapshot, mayPause: true }, (_requests, context) =>
        service.snapshot(context),
      ),
      unaryMethod(MAINTENANCE.MoveLeader, (request, context) =>
        service.moveLeader(request, context),
      ),
      unaryMethod(MAINTENANCE.Downgrade, async (request) => ({
        header: service.header(),
        version: answerDowngrade(request),
      })),
    ],
  };
}

class MaintenanceService {
  readonly #version: string;
  readonly #dependencies: MaintenanceDependencies;
  readonly #headers = new ResponseHeaders();
  readonly #hashes = new SerialReads({ callersMax: HASHES_MAX });
  readonly #snapshots: SnapshotReaders;

  constructor(options: { readonly version: string }, dependencies: MaintenanceDependencies) {
    this.#version = options.version;
    this.#dependencies = dependencies;
    this.#snapshots = new SnapshotReaders(dependencies);
  }

  header(): etcdserverpb.ResponseHeader.$Shape {
    const { node, machine } = runningKv(this.#dependencies.access);
    return this.#headers.create(node, { revision: machine.revision(), term: null });
  }

  /**
   * Returns the Status response for this caller. A tenant (a user confined to its own key prefix)
   * sees its own size and quota, and the revision in place of the Raft indexes.
   */
  statusFor(context: RpcContext): etcdserverpb.StatusResponse.$Shape {
    const { caller } = context;
    tellTimeIfAsked(context);
    const status = this.#status();
    const tenant = tenantOfCaller(caller);
    const { machine } = runningKv(this.#dependencies.access);
    if (context.header(KEYSPACE_HEADER) !== null) {
      const whole = machine.auth.state.tenants.size > 0 ? WITH_TENANTS : WITHOUT_TENANTS;
      context.setTrailer(KEYSPACE_HEADER, tenant?.prefix ?? whole);
    }
    if (tenant === null) {
      return status;
    }
    if (context.header(TENANT_HEADER) !== null) {
      const { spareBytes } = this.#dependencies.control.status();
      const facts = restoreFactsFor(caller, { ...this.#dependencies, machine, spareBytes });
      context.setTrailer(RESTORE_FACTS_TRAILER, JSON.stringify(facts));
    }
    const bytes = machine.storedBytes(tenant.prefix) ?? 0;
    const limits = caller?.kind === "user" ? machine.auth.state.limitsOf(caller.name) : null;
    return {
      ...status,
      dbSize: bytes,
      dbSizeInUse: bytes,
      dbSizeQuota: limits?.storageBytes ?? 0,
      raftIndex: machine.revision(),
      raftAppliedIndex: machine.revision(),
    };
  }

  #status(): etcdserverpb.StatusResponse.$Shape {
    const header = this.header();
    const status = runningKv(this.#dependencies.access).node.status();
    const { diskBytes, quotaBytes } = this.#dependencies.control.status();
    return {
      header,
      version: ETCD_3_7.server,
      storageVersion: ETCD_3_7.storage,
      dbSize: diskBytes,
      // RocksDB deletes unused files, so the database size "in use" equals the total size.
      dbSizeInUse: diskBytes,
      dbSizeQuota: quotaBytes ?? 0,
      leader: status.leader ?? 0,
      raftIndex: status.commit,
      raftTerm: status.term,
      raftAppliedIndex: status.applied,
      isLearner: status.confState.learners.includes(status.nodeId),
      errors: [
        ...(status.leader === null ? ["etcdserver: no leader"] : []),
        ...(status.leader !== null && status.serving.kind === "refusing"
          ? [`this member cannot serve: ${status.serving.reason}`]
          : []),
        ...this.#shortMembers().map(alarmText),
      ],
      downgradeInfo: { enabled: false },
    };
  }

  alarm(
    request: etcdserverpb.AlarmRequest,
    context: RpcContext,
  ): etcdserverpb.AlarmResponse.$Shape {
    const { AlarmType, AlarmRequest } = etcdserverpb;
    if (request.action !== AlarmRequest.AlarmAction.GET) {
      checkRoot(context, runningKv(this.#dependencies.access).machine);
    }
    const header = this.header();
    const isMeant =
      request.alarm === AlarmType.NONE || request.alarm === AlarmType.NOSPACE
        ? (nodeId: number) => request.memberID === 0 || request.memberID === nodeId
        : () => false;
    const short = this.#shortMembers().filter(isMeant);
    switch (request.action) {
      case AlarmRequest.AlarmAction.GET:
        return { header, alarms: short.map(toAlarm) };
      case AlarmRequest.AlarmAction.DEACTIVATE:
        if (short.length > 0) {
          throw new RpcError(RPC_CODE.FAILED_PRECONDITION, alarmOfFullVolumes(short));
        }
        return { header, alarms: [] };
      case AlarmRequest.AlarmAction.ACTIVATE:
        throw new RpcError(
          RPC_CODE.UNIMPLEMENTED,
          "an alarm cannot be raised by a request: a member raises NOSPACE itself while its volume is short of space",
        );
      default:
        throw new RpcError(
          RPC_CODE.INVALID_ARGUMENT,
          `action must be GET, ACTIVATE or DEACTIVATE, found ${String(request.action)}`,
        );
    }
  }

  async hash(context: RpcContext): Promise<etcdserverpb.HashResponse.$Shape> {
    const { node, machine } = runningKv(this.#dependencies.access);
    const { hash } = await this.#hashes.run(context.signal, () => {
      checkRoot(context, machine);
      return node.hashState({ signal: context.signal });
    });
    return { header: this.header(), hash: Buffer.from(hash).readUInt32BE() };
  }

  async hashKv(
    request: etcdserverpb.HashKVRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.HashKVResponse.$Shape> {
    const revision = nearestInteger(request.revision);
    const { node, machine } = runningKv(this.#dependencies.access);
    const answer = await this.#hashes.run(context.signal, () => {
      checkRoot(context, machine);
      const readsHeld = readsHeldAt(revision, context, machine.auth.state);
      return machine.hashInTurns(revision, { signal: context.signal, readsHeld });
    });
    if (answer.type === "rejected") {
      throw rejectionError(answer.code, answer.message);
    }
    return {
      header: this.#headers.create(node, { revision: answer.revision, term: null }),
      hash: answer.hash,
      compactRevision: answer.compactedRevision,
      hashRevision: answer.hashRevision,
    };
  }

  /** Starts reclaiming disk space now. RocksDB would merge its files in the background anyway. */
  async defragment(): Promise<etcdserverpb.DefragmentResponse.$Shape> {
    await runningKv(this.#dependencies.access).node.reclaimSpace();
    return {};
  }

  snapshot(context: RpcContext): AsyncIterable<etcdserverpb.SnapshotResponse.$Shape> {
    // A download gives data away long before it ends, and the member may die in between.
    context.trace?.announce({});
    return this.#snapshots.send(this.#snapshotResponses(context), {
      call: context,
      isProven: this.#dependencies.token.accepts(context.header("authorization")),
      bytesOf: ({ blob }) => blob?.length ?? 0,
    });
  }

  async moveLeader(
    { targetID }: etcdserverpb.MoveLeaderRequest,
    { deadlineMs, signal }: RpcContext,
  ): Promise<etcdserverpb.MoveLeaderResponse.$Shape> {
    const { node } = runningKv(this.#dependencies.access);
    const { nodeId, leader, confState } = node.status();
    if (leader !== nodeId) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, "etcdserver: not leader");
    }
    if (!confState.voters.includes(targetID)) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, "etcdserver: bad leader transferee");
    }
    if (targetID !== nodeId) {
      await node.transferLeadership({ nodeId: targetID, deadlineMs, signal });
    }
    return {};
  }

  async *#snapshotResponses({
    signal,
    stopping,
  }: RpcContext): AsyncIterable<etcdserverpb.SnapshotResponse.$Shape> {
    const { node, machine } = runningKv(this.#dependencies.access);
    const { chunks, revision, appliedIndex } = machine.openSnapshot({
      chunkBytesMax: SNAPSHOT_CHUNK_BYTES,
      signal,
      reader: { kind: "client" },
    });
    const head = {
      header: this.#headers.create(node, { revision, term: null }),
      version: ETCD_3_7.storage,
    };
    // Wait until the node reports the snapshot's index as applied. A batch of log entries that is
    // written but not yet reported may be the first to use a newer data format version, which the
    // snapshot file must name.
    while (node.status().applied < appliedIndex && !signal.aborted && !stopping.aborted) {
      await yieldToIo();
    }
    const { clusterId, formats } = node.status();
    const { diskBytes: expectedBytes, earlierClusterIds = [] } =
      this.#dependencies.control.status();
    const replacedClusterIds = earlierClusterIds.slice(-REPLACED_CLUSTERS_MAX).map(etcdClusterId);
    const pieces = snapshotFile(
      {
        program: this.#version,
        formatVersion: formats.used,
        clusterId,
        revision,
        ...(replacedClusterIds.length > 0 && { replacedClusterIds }),
      },
      chunks,
    );
    let sentBytes = 0;
    // One chunk of the snapshot is held back, because only the last response may say that no bytes
    // remain.
    let held: Uint8Array | null = null;
    for await (const piece of pieces) {
      if (stopping.aborted) {
        throw new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: server stopped");
      }
      if (held !== null) {
        sentBytes += held.length;
        yield { ...head, blob: held, remainingBytes: Math.max(1, expectedBytes - sentBytes) };
      }
      held = piece;
    }
    yield { ...head, blob: held ?? new Uint8Array(0), remainingBytes: 0 };
  }

  #shortMembers(): readonly number[] {
    const { access, control } = this.#dependencies;
    return shortMembers({
      status: runningKv(access).node.status(),
      spaceShortage: control.status().spaceShortage,
      volumeReports: access.transport().volumeReports(),
    });
  }
}
