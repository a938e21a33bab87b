import { connectivityState } from "@grpc/grpc-js";
import { failedCall, unless } from "../../etcd-client/call-failure.ts";
import { EtcdError } from "../../etcd-client/etcd-error.ts";
import type { ArchiveFolder } from "../archive/archive-index.ts";
import {
  type ChangeSource,
  type ChangeWatch,
  MirrorTargetError,
  type Observation,
  type SourceConnection,
  SourceError,
} from "../archive/change-source.ts";
import { ARCHIVE, LEASE } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { hasGates } from "../../snapshot-files/gate-rows.ts";
import type { Int64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import { GrpcChangeWatch } from "../../etcd-client/change-watch.ts";
import { KvClient, type KvClientOptions, startingAt } from "../../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import { memberAheadMs } from "./member-snapshot.ts";
import { askHash, type BackupNotes, saveBackup } from "./save-backup.ts";
import { clusterOfSnapshot } from "./snapshot-cluster.ts";
import { holdHistory, holdName } from "../../etcd-client/history-holds.ts";
import { ARCHIVER_HOLD_PREFIX, HELD_HISTORY_HEADER } from "../../model/history-holds.ts";
import { packLeaseIds } from "../../etcd-client/lease-ids.ts";

/** The timeout for listing all leases. It is long enough for millions of leases. */
const LEASES_MAX_MS = 30_000;
/**
 * The timeout of the Observe RPC, which polls a member for its revision, users and leases. After
 * this time the archiver (the continuous backup process) switches to another member, well before
 * its backup is ten seconds behind.
 */
const OBSERVE_MAX_MS = 4000;

/** The cluster that is archived. */
interface Cluster extends BackupNotes {
  /**
   * Returns the members and credentials for a connection. `isFirst` is false for all later
   * connections, before which they may have changed.
   *
   * @throws SourceError
   */
  readonly options: (isFirst: boolean, signal: AbortSignal) => Promise<KvClientOptions>;
}

/** Supplies the archiver (the continuous backup process) with a cluster's changes and snapshots. */
export class ClusterSource implements ChangeSource {
  readonly #cluster: Cluster;
  readonly #folder: ArchiveFolder;
  #attempts = 0;

  constructor(cluster: Cluster, folder: ArchiveFolder) {
    this.#cluster = cluster;
    this.#folder = folder;
  }

  async connect(signal: AbortSignal): Promise<SourceConnection> {
    const client = new KvClient(await this.#nextOptions(signal));
    const { destination, key } = this.#folder;
    const name = holdName(ARCHIVER_HOLD_PREFIX, destination.locationOf(key));
    const member = (await asking(this.#cluster, client.open())).with(HELD_HISTORY_HEADER, "1");
    return new ObservedMember(member, { ...this.#cluster, holdName: name }, signal);
  }

  async saveSnapshot(
    signal: AbortSignal,
    begun: (name: string) => Promise<void>,
    now: () => number,
  ): Promise<string> {
    const saving = saveBackup(this.#folder, {
      ...this.#cluster,
      options: await this.#nextOptions(signal),
      serializable: false,
      // No retries here, because the caller (the continuous backup loop) repeats a failed snapshot
      // by itself, with growing pauses.
      roundPausesMs: [],
      begun,
      timeAt: async () => now(),
    });
    return this.#folder.destination.locationOf((await asking(this.#cluster, saving)).key);
  }

  async clusterOf(snapshotName: string): Promise<string | null> {
    return await clusterOfSnapshot({ ...this.#folder, key: `${this.#folder.key}${snapshotName}` });
  }

  /** Returns the client options for the next attempt, which begins with a different member. */
  async #nextOptions(signal: AbortSignal): Promise<KvClientOptions> {
    const options = await this.#cluster.options(this.#attempts === 0, signal);
    const endpoints = startingAt(this.#attempts, options.endpoints);
    this.#attempts += 1;
    return { ...options, endpoints, signal };
  }
}

type HeldCluster = Cluster & { readonly holdName: string };

class ObservedMember implements SourceConnection {
  readonly #member: PinnedConnection;
  readonly #cluster: HeldCluster;
  readonly #signal: AbortSignal;
  #usersVersion = "";
  #users: readonly KeyValue[] = [];
  #wasInterrupted = false;

  constructor(member: PinnedConnection, cluster: HeldCluster, signal: AbortSignal) {
    this.#member = member;
    this.#cluster = cluster;
    this.#signal = signal;
    // Remember if the connection to this member is ever lost. gRPC would reconnect silently, and
    // the address might then lead to a member with different data, for example after the cluster
    // was restored. The continuous backup must not mix that member's changes with the earlier ones.
    const channel = member.client.getChannel();
    channel.watchConnectivityState(connectivityState.READY, Infinity, () => {
      this.#wasInterrupted = true;
    });
  }

  async observe(leaseIds: readonly Int64[]): Promise<Observation> {
    const leases = packLeaseIds(leaseIds);
    const request = { usersVersion: this.#usersVersion, leases };
    const answer = await this.#asking(() =>
      this.#member.call(ARCHIVE.Observe, request, { timeoutMs: OBSERVE_MAX_MS }),
    );
    if (answer.usersVersion !== this.#usersVersion) {
      this.#usersVersion = answer.usersVersion;
      this.#users = answer.users.map(toRow);
    }
    const { clusterId, formatVersion, revision, uptimeMs } = answer;
    const rows = { users: this.#users, leases: answer.leases.map(toRow) };
    return {
      clusterId,
      formatVersion,
      revision,
      uptimeMs,
      hasGates: hasGates(this.#users),
      ...rows,
    };
  }

  async leaseIds(): Promise<readonly Int64[]> {
    const { leases } = await this.#asking(() =>
      this.#member.call(LEASE.LeaseLeases, {}, { timeoutMs: LEASES_MAX_MS }),
    );
    return leases.map(({ ID }) => ID ?? 0);
  }

  async clockAheadMs(): Promise<number | null> {
    return await this.#asking(() => memberAheadMs(this.#member, { serializable: true }));
  }

  async hash(revision: number): Promise<number | null> {
    return await this.#asking(() =>
      unless([RPC_CODE.OUT_OF_RANGE], askHash(this.#member, revision)),
    );
  }

  async hold(revisions: readonly number[]): Promise<string | null> {
    const name = this.#cluster.holdName;
    return await this.#asking(() => holdHistory(this.#member, { name, revisions }));
  }

  watch(firstRevision: number): ChangeWatch {
    return new GrpcChangeWatch(this.#member, {
      firstRevision,
      signal: this.#signal,
      toError: (error) => toSourceError(this.#cluster, error),
    });
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]();
  }

  async #asking<T>(ask: () => Promise<T>): Promise<T> {
    const answer = this.#wasInterrupted ? null : { value: await asking(this.#cluster, ask()) };
    if (answer === null || this.#wasInterrupted) {
      throw new SourceError(`the connection to ${this.#member.endpoint} was interrupted`);
    }
    return answer.value;
  }
}

function toRow({ key, value }: raft.v1.StateRow.$Properties): KeyValue {
  return { key: key ?? new Uint8Array(0), value: value ?? new Uint8Array(0) };
}

/** Awaits a request. Its failure becomes a SourceError, after which the archiver tries again. */
async function asking<T>(cluster: Cluster, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw error instanceof EtcdError ? toSourceError(cluster, error) : error;
  }
}

function toSourceError({ describe }: Cluster, cause: EtcdError): SourceError {
  const problem = failedCall(cause)?.problem;
  if (problem?.kind === "closed" && problem.state === "target") {
    return new MirrorTargetError({ cause });
  }
  return new SourceError(
    problem?.kind === "customMachine"
      ? "the member cannot be archived: it needs release 0.7.0 or later, and the default state machine"
      : describe(cause.failure),
    { cause },
  );
}
